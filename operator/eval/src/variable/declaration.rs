//! Decodes `variable` blocks.
//!
//! Behavior reference: Terraform `configs/named_values.go`.

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Block, Body, Expr, ExprKind};
use ashlar_value::{
    Type, Value,
    schema::{self, Nesting},
};

use super::{ParseMode, Variable};
use crate::body::{
    content::{BlockItem, interpret_static, match_static_body},
    shape::Shape,
};
use crate::condition::CheckRule;
use crate::expr::{decode_constant, evaluate_constant, type_constraint};
use crate::reference::{Subject, find::references};
use crate::types::defaults::Defaults;

/// Names of variables that would clash with arguments of a `module` block.
const RESERVED_NAMES: &[&str] = &[
    "_",
    "count",
    "depends_on",
    "for_each",
    "lifecycle",
    "locals",
    "provider",
    "providers",
    "source",
    "version",
];

/// The arguments and nested blocks of a `variable` block.
pub const VARIABLE_SHAPE: Shape = Shape {
    required: &[],
    optional: &[
        "const",
        "default",
        "deprecated",
        "description",
        "ephemeral",
        "nullable",
        "sensitive",
        "type",
    ],
    blocks: &[("validation", &[])],
};

impl Variable {
    /// Decodes a `variable` block, continuing after invalid arguments. Returns `None` unless it has exactly one label.
    pub fn read(block: &Block) -> (Option<Self>, Diags) {
        let mut diags = Diags::new();
        let [label] = &*block.labels else {
            return (None, diags);
        };
        let mut schema = VARIABLE_SHAPE.schema();
        for (kind, _) in VARIABLE_SHAPE.blocks {
            let nested = schema::NestedBlock {
                nesting: Nesting::List,
                block: schema::Block::default(),
                min_items: 0,
                max_items: 0,
            };
            schema.blocks.insert((*kind).into(), nested);
        }
        let body = interpret_static(&block.body, &schema);
        let content = match_static_body(body, &schema, block.open, &mut diags);
        check_name(&label.name, label.span, &mut diags);
        let mut variable = Variable {
            name: label.name.clone(),
            ty: Type::Dynamic,
            defaults: None,
            parse: ParseMode::Literal,
            default: None,
            description: None,
            sensitive: false,
            ephemeral: false,
            nullable: true,
            constant: false,
            never_constant: false,
            deprecated: None,
            deprecated_span: None,
            validations: Vec::new(),
            declared: block.header(),
        };
        variable.decode_arguments(body, &mut diags);
        for item in &content.blocks {
            if let BlockItem::Block(validation) = item {
                let (rule, errors) = CheckRule::read(validation);
                diags.extend(errors);
                if let Some(rule) = rule {
                    diags.extend(variable.check_condition(&rule.condition));
                    variable.validations.push(rule);
                } else if let Some(condition) = validation.body.as_read().attribute("condition") {
                    diags.extend(variable.check_condition(&condition.expr));
                }
            }
        }
        (Some(variable), diags)
    }

    fn decode_arguments(&mut self, body: &Body, diags: &mut Diags) {
        let argument = |name| body.attribute(name).map(|attribute| &attribute.expr);
        let text = |name, diags: &mut Diags| {
            decode_constant(argument(name)?, &Type::String, diags)?
                .as_str()
                .map(|text| text.to_string())
        };
        let flag = |name, diags: &mut Diags| decode_constant(argument(name)?, &Type::Bool, diags)?.as_bool();
        self.description = text("description", diags);
        self.deprecated = text("deprecated", diags);
        self.deprecated_span = body.attribute("deprecated").map(|attribute| attribute.span);
        if let Some(expr) = argument("type") {
            self.parse = ParseMode::Expression;
            match variable_type(expr) {
                Ok((ty, defaults)) => {
                    if ty.is_primitive() {
                        self.parse = ParseMode::Literal;
                    }
                    self.ty = ty;
                    self.defaults = defaults;
                }
                Err(errors) => diags.extend(errors),
            }
        }
        self.sensitive = flag("sensitive", diags).unwrap_or(false);
        self.ephemeral = flag("ephemeral", diags).unwrap_or(false);
        let constant = flag("const", diags);
        self.constant = constant == Some(true);
        self.never_constant = constant == Some(false);
        self.nullable = flag("nullable", diags).unwrap_or(argument("nullable").is_none());
        for (is_set, keyword) in [(self.sensitive, "sensitive"), (self.ephemeral, "ephemeral")] {
            if self.constant && is_set {
                let detail = format!(
                    "A const variable is evaluated while the configuration is loaded, so it cannot be {keyword}."
                );
                diags.push(
                    Diag::error(format!("Const variable cannot be {keyword}"), detail).at(self.declared),
                );
            }
        }
        if let Some(expr) = argument("default") {
            let (value, errors) = evaluate_constant(expr);
            diags.extend(errors);
            let summary = "Invalid default value for variable";
            let value = self.convert_input(&value).unwrap_or_else(|reason| {
                let detail = format!("The default value does not match the variable's type: {reason}.");
                diags.push(Diag::error(summary, detail).at(expr.span));
                Value::dynamic()
            });
            if value.is_null() && !self.nullable {
                let detail = "The default value cannot be null when nullable is false.";
                diags.push(Diag::error(summary, detail).at(expr.span));
            }
            self.default = Some(value);
        }
    }

    /// Requires a validation condition to refer to this variable.
    fn check_condition(&self, condition: &Expr) -> Option<Diag> {
        let subject = Subject::Var(self.name.clone());
        let (references, _) = references(condition);
        let refers_to_variable = references.iter().any(|reference| reference.subject == subject);
        (!refers_to_variable).then(|| {
            let detail = format!("The validation condition must refer to var.{0}.", self.name);
            Diag::error("Invalid variable validation condition", detail).at(condition.span)
        })
    }
}

fn check_name(name: &str, span: Span, diags: &mut Diags) {
    let summary = "Invalid variable name";
    if !ashlar_syntax::is_identifier(name) {
        let detail = "Use only letters, digits, underscores and hyphens in a name, and start it with a \
            letter or underscore.";
        diags.push(Diag::error(summary, detail).at(span));
    }
    if RESERVED_NAMES.contains(&name) {
        let detail = format!("The name {name:?} is reserved in module blocks. Choose another variable name.");
        diags.push(Diag::error(summary, detail).at(span));
    }
}

/// Parses the `type` argument. Legacy quoted types have their own errors, and bare `list` and `map` accept any
/// elements.
fn variable_type(expr: &Expr) -> Result<(Type, Option<Defaults>), Diags> {
    if let ExprKind::Template(_) | ExprKind::Wrap(_) = &expr.kind {
        let (value, errors) = evaluate_constant(expr);
        if errors.has_errors() {
            return Err(errors);
        }
        let keyword = value.as_str().map_or("", |keyword| &**keyword);
        return Err(match keyword {
            "string" | "list" | "map" => {
                let detail =
                    format!("Type constraints must not be quoted. Remove the quotes around {keyword}.");
                Diag::error("Invalid quoted type constraints", detail)
            }
            _ => Diag::error(
                "Invalid legacy variable type hint",
                "Type constraints must not be quoted. Use a type expression such as list(string).",
            ),
        }
        .at(expr.span)
        .into());
    }
    match expr.keyword() {
        Some("list") => Ok((Type::list(Type::Dynamic), None)),
        Some("map") => Ok((Type::map(Type::Dynamic), None)),
        _ => type_constraint(expr),
    }
}
