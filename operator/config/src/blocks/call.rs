//! `module` blocks.
//!
//! Behavior reference: Terraform `configs/module_call.go`.

use std::collections::BTreeSet;

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, evaluate_constant};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Type};

use super::{reader::Reader, references};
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

pub(super) fn decode(block: &mut Reader<'_>) {
    let [name] = block.names(["module instance name"]);
    let lifecycle = match block.dialect {
        Dialect::Terraform => None,
        Dialect::OpenTofu => block.lifecycle(&LIFECYCLE),
    };
    let enabled = lifecycle.and_then(|mut lifecycle| lifecycle.content.take("enabled"));
    let [count, for_each] = block.repetition(enabled.as_ref());
    let (depends_on, depends_on_faults) = references::depends_on(block);
    let call = ModuleCall {
        source: block.expr("source"),
        version: block.expr("version"),
        count,
        for_each,
        enabled,
        providers: providers(block).unwrap_or_default(),
        depends_on,
        depends_on_faults,
        ignore_nested_deprecations: block.parse(IGNORE_DEPRECATIONS, ignores_deprecations) == Some(true),
        body: block.body(),
        open: block.open,
        header: block.header,
    };
    if block.builder.overriding {
        block.builder.override_call(name, call);
    } else if block.builder.module.calls.insert(name.clone(), call).is_some() {
        block.duplicate("module call", format!("Module call {name:?}"));
    }
}

const IGNORE_DEPRECATIONS: &str = "ignore_nested_deprecations";

fn ignores_deprecations(expr: &Expr) -> Result<bool, Diags> {
    let (value, diags) = evaluate_constant(expr);
    let problems: &[&str] = match (diags.has_errors(), value.ty()) {
        (false, Type::Bool) => return Ok(value.as_bool() == Some(true)),
        (false, _) => &["type"],
        (true, Type::Bool) => &["value"],
        (true, _) => &["value", "type"],
    };
    let detail = format!("{IGNORE_DEPRECATIONS} must be the constant true or false.");
    let error =
        |problem| Diag::error(format!("Invalid {problem} for {IGNORE_DEPRECATIONS}"), &detail).at(expr.span);
    Err(problems.iter().map(error).collect())
}

fn providers(block: &mut Reader<'_>) -> Option<Vec<PassedProvider>> {
    let expr = block.expr("providers")?;
    let Some(items) = static_expr::items(&expr) else {
        let detail = "The providers argument must be a literal map, such as { aws = aws.west }.";
        block.builder.error("Invalid expression", detail, expr.start());
        return None;
    };
    let mut seen = BTreeSet::new();
    let passed = items.iter().filter_map(|item| {
        let [child, parent] = [item.key, item.value].map(|side| references::provider_ref(block, side));
        let (child, parent) = child.zip(parent)?;
        if seen.insert(child.local.clone()) {
            return Some(PassedProvider { child, parent });
        }
        let detail = format!(
            "A provider configuration is already passed as {}. Remove one of the entries.",
            child.local
        );
        block
            .builder
            .error("Duplicate provider address", detail, item.value.span);
        None
    });
    Some(passed.collect())
}
