//! Decodes `variable` blocks.
//!
//! Behavior reference: Terraform `configs/named_values.go`.

use std::sync::LazyLock;

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{Block, Expr, ExprKind, Ident, is_identifier};
use ashlar_value::{
    Type, Value,
    schema::{self, NestedBlock, Nesting},
};

use super::{ParseMode, Variable};
use crate::body::{
    content::{BlockItem, match_static_body},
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

static SCHEMA: LazyLock<schema::Block> = LazyLock::new(|| {
    let validation = NestedBlock {
        nesting: Nesting::List,
        block: schema::Block::default(),
        min_items: 0,
        max_items: 0,
    };
    schema::Block {
        blocks: [("validation".into(), validation)].into(),
        ..VARIABLE_SHAPE.schema()
    }
});

impl Variable {
    /// Decodes a `variable` block, continuing after invalid arguments. Returns `None` unless it has exactly one label.
    pub fn read(block: &Block) -> (Option<Self>, Diags) {
        let [label] = &*block.labels else {
            return (None, Diags::new());
        };
        let mut diags = Diags::new();
        diags.extend(name_error(label));
        let content = match_static_body(&block.body, &SCHEMA, block.open, &mut diags);
        let expr = |name: &str| Some(&content.attributes.get(name)?.expr);

        let mut flag = |name| decode_constant(expr(name)?, &Type::Bool, &mut diags)?.as_bool();
        let constant = flag("const");
        let ephemeral = flag("ephemeral");
        let nullable = flag("nullable");
        let sensitive = flag("sensitive");

        let mut text = |name| {
            let value = decode_constant(expr(name)?, &Type::String, &mut diags)?;
            Some(value.as_str()?.to_string())
        };
        let deprecated = text("deprecated");
        let description = text("description");

        let (ty, defaults) = expr("type")
            .and_then(|expr| diags.take(declared_type(expr)))
            .unwrap_or((Type::Dynamic, None));
        let validations = content.blocks.iter().filter_map(|item| match item {
            BlockItem::Block(block) => validation(block, label, &mut diags),
            BlockItem::Dynamic(_) => None,
        });

        let mut variable = Self {
            name: label.name.clone(),
            parse: match expr("type") {
                Some(_) if !ty.is_primitive() => ParseMode::Expression,
                _ => ParseMode::Literal,
            },
            ty,
            defaults,
            default: None,
            description,
            sensitive: sensitive == Some(true),
            ephemeral: ephemeral == Some(true),
            // The default is true, but an invalid `nullable` argument counts as false.
            nullable: nullable.unwrap_or(expr("nullable").is_none()),
            constant: constant == Some(true),
            never_constant: constant == Some(false),
            deprecated,
            deprecated_span: content.attributes.get("deprecated").map(|argument| argument.span),
            validations: validations.collect(),
            declared: block.header(),
        };
        variable.default = expr("default").map(|expr| variable.read_default(expr, &mut diags));

        if variable.constant && variable.ephemeral {
            diags.push(const_conflict("ephemeral", block));
        }
        if variable.constant && variable.sensitive {
            diags.push(const_conflict("sensitive", block));
        }
        (Some(variable), diags)
    }

    fn read_default(&self, expr: &Expr, diags: &mut Diags) -> Value {
        let (value, errors) = evaluate_constant(expr);
        diags.extend(errors);

        let (default, detail) = match self.convert_input(&value) {
            Ok(value) if self.nullable || !value.is_null() => return value,
            Ok(null) => (
                null,
                "The default value cannot be null when nullable is false.".to_owned(),
            ),
            Err(reason) => (
                Value::dynamic(),
                format!("The default value does not match the variable's type: {reason}."),
            ),
        };
        diags.push(Diag::error("Invalid default value for variable", detail).at(expr.span));
        default
    }
}

fn const_conflict(keyword: &str, block: &Block) -> Diag {
    let detail = format!(
        "A const variable is evaluated while the configuration is loaded, so it cannot be {keyword}."
    );
    Diag::error(format!("Const variable cannot be {keyword}"), detail).at(block.header())
}

fn name_error(Ident { name, span }: &Ident) -> Option<Diag> {
    let detail = if RESERVED_NAMES.contains(&&**name) {
        &format!("The name {name:?} is reserved in module blocks. Choose another variable name.")
    } else if is_identifier(name) {
        return None;
    } else {
        "Expected an identifier such as node_count: a letter or _, then any letters, digits, _ or -."
    };
    Some(Diag::error("Invalid variable name", detail).at(*span))
}

/// Parses the `type` argument. Unlike other constraints, it accepts a bare `list` or `map`, whose elements have any
/// type.
fn declared_type(expr: &Expr) -> Result<(Type, Option<Defaults>), Diags> {
    match (expr.keyword(), &expr.kind) {
        (Some("list"), _) => Ok((Type::list(Type::Dynamic), None)),
        (Some("map"), _) => Ok((Type::map(Type::Dynamic), None)),
        (_, ExprKind::Template(_) | ExprKind::Wrap(_)) => Err(quoted_type_errors(expr)),
        _ => type_constraint(expr),
    }
}

fn quoted_type_errors(expr: &Expr) -> Diags {
    let (value, errors) = evaluate_constant(expr);
    let (summary, advice) = match value.as_str().map(|text| &**text) {
        _ if errors.has_errors() => return errors,
        Some(keyword @ ("list" | "map" | "string")) => (
            "Invalid quoted type constraints",
            format!("Write type = {keyword} instead"),
        ),
        _ => (
            "Invalid legacy variable type hint",
            "Write the type directly, as in type = list(string)".to_owned(),
        ),
    };

    let detail = format!("Expected a type, but found a quoted string. {advice}.");
    Diag::error(summary, detail).at(expr.span).into()
}

fn validation(block: &Block, variable: &Ident, diags: &mut Diags) -> Option<CheckRule> {
    let (rule, errors) = CheckRule::read(block);
    diags.extend(errors);

    let condition = &block.body.decoded().attribute("condition")?.expr;
    let subject = Subject::Var(variable.name.clone());
    let (references, _) = references(condition);
    if references.iter().all(|reference| reference.subject != subject) {
        let detail = format!(
            "Use var.{} in this condition. Without it, the rule checks nothing about the variable.",
            variable.name
        );
        diags.push(Diag::error("Invalid variable validation condition", detail).at(condition.span));
    }
    rule
}
