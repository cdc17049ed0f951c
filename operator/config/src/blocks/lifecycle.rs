//! `lifecycle` blocks.
//!
//! Behavior reference: Terraform `configs/resource.go`, `checks.go`.

use ashlar_addr::{Mode, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{CheckRule, Shape, Subject, evaluate_constant, references};
use ashlar_syntax::{Attribute, Block, Expr, Literal, Step, Traversal};
use ashlar_value::{Dialect, Number, Path, PathStep, Type, Value, convert};

use super::{common::constant_bool, overrides::override_not_allowed};
use crate::model::{ActionTrigger, IgnoreChanges, Lifecycle};
use crate::parse::{
    reference_list::{Message, ReferenceList},
    static_expr,
};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &[
        "create_before_destroy",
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

impl Lifecycle {
    /// Decodes the `lifecycle` block of a resource.
    pub(crate) fn read(
        block: Block,
        resource: &Resource,
        overriding: bool,
        dialect: Dialect,
        diags: &mut Diags,
    ) -> Self {
        let header = block.header();
        let shape = match dialect {
            Dialect::Terraform => SHAPE,
            Dialect::OpenTofu => OPENTOFU_SHAPE,
        };
        let mut content = shape.content(block.body, Some(block.open), diags);
        let mut lifecycle = Lifecycle {
            enabled: content.take("enabled"),
            ..Lifecycle::default()
        };
        if resource.mode == Mode::Managed {
            let mut flag = |name| constant_bool(&content.take_expr(name)?, diags);
            lifecycle.create_before_destroy = flag("create_before_destroy");
            if dialect == Dialect::Terraform {
                lifecycle.prevent_destroy = flag("prevent_destroy");
            } else if let Some(attribute) = content.take("prevent_destroy") {
                lifecycle.set_prevent_destroy(attribute.expr);
            }
            lifecycle.destroy = content.take_expr("destroy");
            if let Some(attribute) = content.take("replace_triggered_by") {
                lifecycle.replace_triggered_by = TRIGGERS.read(&attribute.expr, diags);
                lifecycle
                    .replace_triggered_by
                    .retain(|entry| !references(entry).1.has_errors());
            }
            if let Some(attribute) = content.take("ignore_changes") {
                lifecycle.set_ignore_changes(&attribute, diags);
            }
        } else {
            for attribute in &content.attributes {
                let detail = format!(
                    "The lifecycle argument {:?} is only valid for managed resources.",
                    &*attribute.name.name
                );
                diags.push(match (resource.mode, dialect) {
                    (Mode::Ephemeral, Dialect::OpenTofu) => {
                        Diag::error("Invalid lifecycle configuration for ephemeral resource", detail)
                            .at(header)
                    }
                    _ => {
                        let summary = format!("Invalid {} lifecycle argument", mode_name(resource.mode));
                        Diag::error(summary, detail).at(attribute.name.span)
                    }
                });
            }
        }
        for inner in &content.blocks {
            match (&*inner.kind.name, resource.mode) {
                ("action_trigger", Mode::Managed) => {
                    lifecycle
                        .action_triggers
                        .push(ActionTrigger::read(inner.clone(), diags));
                }
                ("action_trigger", mode) => {
                    let detail = "Actions can be triggered only by managed resources.";
                    let summary = format!("Invalid {} lifecycle nested block", mode_name(mode));
                    diags.push(Diag::error(summary, detail).at(inner.kind.span));
                }
                _ if overriding => diags.push(override_not_allowed(inner)),
                (kind, _) => {
                    let (rule, errors) = CheckRule::read(inner);
                    diags.extend(errors);
                    diags.extend(self_references(inner, resource));
                    let rules = if kind == "precondition" {
                        &mut lifecycle.preconditions
                    } else {
                        &mut lifecycle.postconditions
                    };
                    rules.extend(rule);
                }
            }
        }
        lifecycle
    }

    /// In OpenTofu, `prevent_destroy` can be any expression. A constant is evaluated immediately.
    fn set_prevent_destroy(&mut self, expr: Expr) {
        let (value, errors) = evaluate_constant(&expr);
        match convert(&value, &Type::Bool) {
            Ok(value) if !errors.has_errors() => self.prevent_destroy = value.as_bool(),
            _ => self.prevent_destroy_when = Some(expr),
        }
    }

    fn set_ignore_changes(&mut self, attribute: &Attribute, diags: &mut Diags) {
        let expr = &attribute.expr;
        if expr.keyword() == Some("all") {
            self.ignore_changes = IgnoreChanges::All;
            return;
        }
        let items = static_expr::list_items(expr, diags);
        let mut wildcard = None;
        let mut paths = Vec::new();
        for item in items {
            let (value, errors) = evaluate_constant(item);
            if !errors.has_errors() && value.as_str().is_some_and(|text| &**text == "*") {
                wildcard = Some(item.span);
                let detail = "Write ignore_changes = all to ignore every change.";
                diags.push(Diag::error("Invalid ignore_changes wildcard", detail).at(expr.span));
                continue;
            }
            if let Some(traversal) = static_expr::reference(item, diags) {
                paths.push((path(&traversal), traversal.span()));
                self.ignored.push(traversal);
            }
        }
        if let Some(wildcard) = wildcard.filter(|_| !paths.is_empty()) {
            let detail = "The wildcard cannot be combined with attribute names. Use ignore_changes = all, \
                or list only attributes.";
            diags.push(
                Diag::error("Invalid ignore_changes ruleset", detail)
                    .at(wildcard)
                    .within(expr.span),
            );
        }
        if !paths.is_empty() {
            self.ignore_changes = IgnoreChanges::Paths(paths);
        }
    }
}

fn mode_name(mode: Mode) -> &'static str {
    match mode {
        Mode::Managed => "resource",
        Mode::Data => "data resource",
        Mode::Ephemeral => "ephemeral resource",
        Mode::List => "list resource",
    }
}

/// The path of a relative reference.
fn path(traversal: &Traversal) -> Path {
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

/// A condition can refer to its own resource only through `self`.
fn self_references(block: &Block, resource: &Resource) -> Diags {
    let body = block.body.as_read();
    let refers_to_resource = |expr: &&Expr| {
        let (references, _) = references(expr);
        references
            .iter()
            .any(|reference| matches!(&reference.subject, Subject::Resource(other) if other == resource))
    };
    let error = |expr: &Expr| {
        let detail = format!("{resource} cannot refer to itself by name. In a postcondition, use self.");
        Diag::error(format!("Invalid reference in {}", block.kind.name), detail).at(expr.span)
    };
    ["condition", "error_message"]
        .into_iter()
        .filter_map(|name| body.attribute(name))
        .map(|attribute| &attribute.expr)
        .filter(refers_to_resource)
        .map(error)
        .collect()
}

const NOT_ONE_RESOURCE: Message = (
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
