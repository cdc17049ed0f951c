//! `module` blocks.
//!
//! Behavior reference: Terraform `configs/module_call.go`.

use std::collections::BTreeSet;

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, evaluate_constant};
use ashlar_syntax::{Attribute, Block, Expr};
use ashlar_value::{Data, Dialect, Type};

use super::ModuleBuilder;
use super::common::{
    check_name, conflicting_repetition, declared_twice, depends_on, duplicate_lifecycle,
    merge_special_blocks, provider_reference,
};
use crate::model::{ModuleCall, PassedProvider};
use crate::parse::static_expr;

pub(crate) const SHAPE: Shape = Shape {
    required: &["source"],
    optional: &[
        "count",
        "depends_on",
        "for_each",
        "ignore_nested_deprecations",
        "providers",
        "version",
    ],
    blocks: &[
        ("_", &[]),
        ("lifecycle", &[]),
        ("locals", &[]),
        ("provider", &["type"]),
    ],
};

pub(crate) const OPENTOFU_SHAPE: Shape = Shape {
    required: SHAPE.required,
    optional: &["count", "depends_on", "for_each", "providers", "version"],
    blocks: SHAPE.blocks,
};

pub(crate) const LIFECYCLE: Shape = Shape {
    required: &[],
    optional: &["enabled"],
    blocks: &[],
};

impl ModuleBuilder {
    pub(crate) fn module_block(&mut self, block: Block) {
        let header = block.header();
        let Some(label) = block.labels.first() else { return };
        let required = !self.overriding;
        let dialect = self.module.dialect;
        let shape = match dialect {
            Dialect::Terraform => SHAPE,
            Dialect::OpenTofu => OPENTOFU_SHAPE,
        };
        let diags = &mut self.diags;
        let mut content = shape.split_with_required(block.body, Some(block.open), required, diags);
        check_name(label, "Invalid module instance name", diags);
        let (source, version) = (content.take_expr("source"), content.take_expr("version"));
        let (count, for_each) = (content.take("count"), content.take("for_each"));
        let mut blocks = std::mem::take(&mut content.blocks);
        let mut enabled = None;
        if dialect == Dialect::OpenTofu {
            let lifecycles = blocks.extract_if(.., |block| &*block.kind.name == "lifecycle");
            enabled = enabled_argument(lifecycles.collect(), diags);
        }
        let repetition = [count.as_ref(), for_each.as_ref(), enabled.as_ref()];
        diags.extend(conflicting_repetition(repetition, dialect));
        let dependencies = content.take("depends_on").map(|list| depends_on(&list, diags));
        let (depends_on, depends_on_faults) = match dependencies {
            Some((entries, errors)) => (Some(entries), errors),
            None => (None, Diags::new()),
        };
        let providers = content
            .take("providers")
            .map(|attribute| passed_providers(&attribute.expr, dialect, diags))
            .unwrap_or_default();
        let ignore_nested_deprecations = content
            .take("ignore_nested_deprecations")
            .is_some_and(|attribute| ignores_deprecations(&attribute.expr, diags));
        let body = merge_special_blocks(content.rest, blocks, "module", diags);
        let call = ModuleCall {
            source,
            version,
            count: count.map(|attribute| attribute.expr),
            for_each: for_each.map(|attribute| attribute.expr),
            enabled,
            providers,
            depends_on,
            depends_on_faults,
            ignore_nested_deprecations,
            body,
            open: block.open,
            header,
        };
        if self.overriding {
            return self.override_call(label.name.clone(), call);
        }
        if self.module.calls.contains_key(&label.name) {
            let detail = declared_twice(format_args!("Module call {:?}", label.name));
            self.error("Duplicate module call", detail, header);
        }
        self.module.calls.insert(label.name.clone(), call);
    }
}

/// Returns the `enabled` argument of a module call's only `lifecycle` block (OpenTofu).
fn enabled_argument(blocks: Vec<Block>, diags: &mut Diags) -> Option<Attribute> {
    let mut blocks = blocks.into_iter();
    let first = blocks.next()?;
    let mut content = LIFECYCLE.content(first.body, Some(first.open), diags);
    diags.extend(blocks.map(|block| duplicate_lifecycle(&block)));
    content.take("enabled")
}

fn ignores_deprecations(expr: &Expr, diags: &mut Diags) -> bool {
    let (value, errors) = evaluate_constant(expr);
    let detail = "ignore_nested_deprecations must be the constant true or false.";
    if errors.has_errors() {
        let summary = "Invalid value for ignore_nested_deprecations";
        diags.push(Diag::error(summary, detail).at(expr.span));
    }
    if !matches!(value.data(), Data::Bool(_)) && value.ty() != Type::Bool {
        let summary = "Invalid type for ignore_nested_deprecations";
        diags.push(Diag::error(summary, detail).at(expr.span));
    }
    value.as_bool() == Some(true)
}

/// Decodes `providers = { CHILD = PARENT }`.
fn passed_providers(expr: &Expr, dialect: Dialect, diags: &mut Diags) -> Vec<PassedProvider> {
    let Some(items) = static_expr::items(expr) else {
        let detail = "The providers argument must be a literal map, such as { aws = aws.west }.";
        diags.push(Diag::error("Invalid expression", detail).at(expr.start()));
        return Vec::new();
    };
    let mut passed = Vec::new();
    let mut seen = BTreeSet::new();
    for item in items {
        let child = provider_reference(item.key, dialect, diags);
        let parent = provider_reference(item.value, dialect, diags);
        let (Some(child), Some(parent)) = (child, parent) else {
            continue;
        };
        if !seen.insert(child.local.clone()) {
            let detail = format!(
                "A provider configuration is already passed as {}. Remove one of the entries.",
                child.local
            );
            diags.push(Diag::error("Duplicate provider address", detail).at(item.value.span));
            continue;
        }
        passed.push(PassedProvider { child, parent });
    }
    passed
}
