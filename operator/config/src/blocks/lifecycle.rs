//! `lifecycle` blocks.
//!
//! Behavior reference: Terraform `configs/resource.go`, `checks.go`.

use ashlar_addr::{Mode, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{CONDITION_SHAPE, Shape, Subject, evaluate_constant, references};
use ashlar_syntax::{Block, Expr, ExprKind, Literal, Step, Traversal};
use ashlar_value::{Dialect, Number, Path, PathStep, Type, Value, convert};

use super::{action, common::constant_bool, reader::Reader};
use crate::model::{IgnoreChanges, Lifecycle};
use crate::parse::reference_list::{Message, ReferenceList};
use crate::parse::static_expr;
use crate::rules::reference::first_reference_to;

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &[
        "create_before_destroy",
        "destroy",
        "ignore_changes",
        "prevent_destroy",
        "replace_triggered_by",
    ],
    blocks: &[
        ("action_trigger", &[]),
        ("postcondition", &[]),
        ("precondition", &[]),
    ],
};

pub(crate) const OPENTOFU_SHAPE: Shape = Shape {
    required: &[],
    optional: &[
        "create_before_destroy",
        "destroy",
        "enabled",
        "ignore_changes",
        "prevent_destroy",
        "replace_triggered_by",
    ],
    blocks: &[("postcondition", &[]), ("precondition", &[])],
};

pub(super) fn shape(parent: &Reader<'_>) -> &'static Shape {
    parent.builder.by_dialect(&SHAPE, &OPENTOFU_SHAPE)
}

/// Decodes the `lifecycle` block of `resource`. For any mode but a managed resource, only conditions and `enabled` are
/// allowed.
pub(super) fn decode(mut block: Reader<'_>, resource: &Resource) -> Lifecycle {
    let inspect = |rule: &Block, diags: &mut Diags| check_self_references(rule, resource, diags);
    let mut lifecycle = Lifecycle {
        enabled: block.content.take("enabled"),
        preconditions: block.conditions("precondition", inspect),
        postconditions: block.conditions("postcondition", inspect),
        ..Lifecycle::default()
    };

    if resource.mode != Mode::Managed {
        reject_remaining(block, resource.mode);
        return lifecycle;
    }

    for argument in block.content.attributes {
        let expr = argument.expr;
        let diags = &mut block.builder.diags;
        match (&*argument.name.name, block.dialect) {
            ("create_before_destroy", _) => lifecycle.create_before_destroy = constant_bool(&expr, diags),
            ("destroy", Dialect::OpenTofu) => lifecycle.destroy = Some(expr),
            // Terraform also accepts a string that converts to a bool.
            ("destroy", Dialect::Terraform) => {
                lifecycle.destroy = constant_bool(&expr, diags).map(|destroys| Expr {
                    kind: ExprKind::Literal(Literal::Bool(destroys)),
                    span: expr.span,
                });
            }
            ("ignore_changes", _) if expr.keyword() == Some("all") => {
                lifecycle.ignore_changes = IgnoreChanges::All
            }
            ("ignore_changes", _) => lifecycle.set_ignored(&expr, diags),
            ("prevent_destroy", Dialect::OpenTofu) => lifecycle.set_prevent_destroy(expr),
            ("prevent_destroy", Dialect::Terraform) => {
                lifecycle.prevent_destroy = constant_bool(&expr, diags)
            }
            ("replace_triggered_by", _) => lifecycle.replace_triggered_by = TRIGGERS.read(&expr, diags),
            _ => {}
        }
    }

    // The result of `TRIGGERS.read` includes the first invalid entry. Drop that entry if its reference is malformed.
    // The error has been reported already.
    lifecycle
        .replace_triggered_by
        .retain(|entry| !references(entry).1.has_errors());

    // Only `action_trigger` blocks remain unread.
    for inner in block.content.blocks {
        let inner = Reader::new(block.builder, inner, &action::TRIGGER);
        lifecycle.action_triggers.push(action::trigger(inner));
    }
    lifecycle
}

/// Reports the unread items, which only a managed resource can have.
fn reject_remaining(mut block: Reader<'_>, mode: Mode) {
    let invalid = |item| format!("Invalid {} resource lifecycle {item}", mode.as_str());
    let summary = invalid("nested block");
    let detail = "Actions can be triggered only by managed resources.";
    block.forbid("action_trigger", |inner| inner.kind.span, &summary, detail);

    for argument in std::mem::take(&mut block.content.attributes) {
        let name = &argument.name.name;
        let detail =
            format!("Remove {name:?} from this lifecycle block. The setting requires a resource block.");
        if mode == Mode::Ephemeral && block.dialect == Dialect::OpenTofu {
            block.error("Invalid lifecycle configuration for ephemeral resource", detail);
        } else {
            block
                .builder
                .error(invalid("argument"), detail, argument.name.span);
        }
    }
}

/// Reports a precondition or postcondition that refers to its own resource by name.
fn check_self_references(rule: &Block, resource: &Resource, diags: &mut Diags) {
    for name in CONDITION_SHAPE.required {
        if let Some(argument) = rule.body.decoded().attribute(name)
            && first_reference_to(resource, &argument.expr).is_some()
        {
            let summary = format!("Invalid reference in {}", rule.kind.name);
            let detail = format!("{resource} cannot refer to itself by name. In a postcondition, use self.");
            diags.push(Diag::error(summary, detail).at(argument.expr.span));
        }
    }
}

impl Lifecycle {
    /// Sets `ignore_changes` from a list of attributes. The legacy wildcard `"*"` is an error.
    fn set_ignored(&mut self, list: &Expr, diags: &mut Diags) {
        let (wildcards, entries): (Vec<_>, Vec<_>) = static_expr::list_items(list, diags)
            .iter()
            .partition(|entry| static_expr::text(entry).as_deref() == Some("*"));

        let detail = "Write ignore_changes = all to ignore every change.";
        for _ in &wildcards {
            diags.push(Diag::error("Invalid ignore_changes wildcard", detail).at(list.span));
        }

        for entry in entries {
            self.ignored.extend(static_expr::reference(entry, diags));
        }
        if self.ignored.is_empty() {
            return;
        }

        let paths = self.ignored.iter().map(|entry| (path(entry), entry.span()));
        self.ignore_changes = IgnoreChanges::Paths(paths.collect());
        if let Some(wildcard) = wildcards.last() {
            let detail = "The wildcard cannot be combined with attribute names. Use ignore_changes = all, \
                or list only attributes.";
            let error = Diag::error("Invalid ignore_changes ruleset", detail);
            diags.push(error.at(wildcard.span).with_context(list.span));
        }
    }

    /// Stores OpenTofu's `prevent_destroy`, which can be any expression. A constant that converts to a bool is stored as
    /// its value. Any other expression is stored in `prevent_destroy_when`, for planning to evaluate.
    fn set_prevent_destroy(&mut self, expr: Expr) {
        let (value, errors) = evaluate_constant(&expr);
        match convert(&value, &Type::Bool) {
            Ok(value) if !errors.has_errors() => self.prevent_destroy = value.as_bool(),
            _ => self.prevent_destroy_when = Some(expr),
        }
    }
}

/// Converts an entry of `ignore_changes`, such as `tags["Name"]`, to a path within the resource's object.
pub(crate) fn path(traversal: &Traversal) -> Path {
    let step = |step: &Step| match step {
        Step::Attr { name, .. } => PathStep::Attr(name.clone()),
        Step::Index { key, .. } => PathStep::Index(match key {
            Literal::String(text) => Value::string(text),
            Literal::Number(text) => Number::parse(text).map_or_else(|| Value::string(text), Value::number),
            Literal::Bool(_) | Literal::Null => Value::null(Type::Dynamic),
        }),
    };
    std::iter::once(PathStep::Attr(traversal.root.name.clone()))
        .chain(traversal.steps.iter().map(step))
        .collect()
}

pub(crate) const NOT_ONE_RESOURCE: Message = (
    "Invalid replace_triggered_by expression",
    "Each entry must refer to exactly one resource, resource instance or resource attribute.",
);

/// An entry of `replace_triggered_by` refers to one resource, and can use `each.key` or `count.index`.
const TRIGGERS: ReferenceList = ReferenceList {
    is_target: |subject| matches!(subject, Subject::Resource(_)),
    forbidden: |subject| match subject {
        Subject::Resource(_) => None,
        Subject::Each(name) => (&**name != "key").then_some((
            "Invalid each reference in replace_triggered_by expression",
            "replace_triggered_by can use each.key, but no other attribute of each.",
        )),
        Subject::Count(name) => (&**name != "index").then_some((
            "Invalid count reference in replace_triggered_by expression",
            "replace_triggered_by can use count.index, but no other attribute of count.",
        )),
        _ => Some((
            "Invalid reference in replace_triggered_by expression",
            "Refer to a resource. Its instance key can use each.key or count.index.",
        )),
    },
    no_target: NOT_ONE_RESOURCE,
    several_targets: NOT_ONE_RESOURCE,
};
