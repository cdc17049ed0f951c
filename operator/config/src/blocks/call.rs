//! `module` blocks.
//!
//! Behavior reference: Terraform `configs/module_call.go`.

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

/// Decodes the `ignore_nested_deprecations` argument, which must be a constant bool.
fn ignores_deprecations(expr: &Expr) -> Result<bool, Diags> {
    let (value, diags) = evaluate_constant(expr);

    // Terraform reports a value that is not constant and a wrong type as separate errors.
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

/// Returns the valid entries of `providers`, or `None` if the argument is absent or not a literal map.
fn providers(block: &mut Reader<'_>) -> Option<Vec<PassedProvider>> {
    let map = block.expr("providers")?;
    let Some(items) = static_expr::items(&map) else {
        let detail = "The providers argument must be a literal map, such as { aws = aws.west }.";
        block.builder.error("Invalid expression", detail, map.start());
        return None;
    };

    let mut passed: Vec<PassedProvider> = Vec::with_capacity(items.len());
    for item in items {
        let child = references::provider_ref(block, item.key);
        let parent = references::provider_ref(block, item.value);
        let (Some(child), Some(parent)) = (child, parent) else {
            continue;
        };

        if passed.iter().any(|earlier| earlier.child.local == child.local) {
            let detail = format!(
                "The key {} appears more than once in providers. Keep a single entry for it.",
                child.local
            );
            block
                .builder
                .error("Duplicate provider address", detail, item.value.span);
        } else {
            passed.push(PassedProvider { child, parent });
        }
    }
    Some(passed)
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;

    use crate::fixture::load_files;

    #[track_caller]
    fn check(map: &str, pairs: &[&str], errors: &[&str]) {
        let text = format!("module \"m\" {{\n  source = \"./m\"\n  providers = {map}\n}}\n");
        let mut sources = Sources::new();
        let (tree, diags) = load_files(&[("main.tf", text.as_str()), ("m/main.tf", "")], &mut sources);
        let passed = tree.root().calls["m"].providers.iter();
        let passed = passed.map(|pair| format!("{} = {}", pair.child.local, pair.parent.local));
        assert_eq!(Vec::from_iter(passed), pairs, "{map}");
        let actual = diags.iter().filter(|diag| diag.is_error()).map(|diag| {
            let subject = sources.text(diag.subject.unwrap()).unwrap();
            format!("{} @ {subject}", diag.summary)
        });
        assert_eq!(Vec::from_iter(actual), errors, "{map}");
    }

    #[test]
    fn providers_must_be_a_literal_map() {
        check("[k]", &[], &["Invalid expression @ ["]);
    }

    #[test]
    fn first_entry_for_a_child_name_is_used() {
        check(
            "{ k.x = k.a, k = k.b, k.x = k.c, k.x = k.d }",
            &["k.x = k.a", "k = k.b"],
            &[
                "Duplicate provider address @ k.c",
                "Duplicate provider address @ k.d",
            ],
        );
    }

    #[test]
    fn malformed_entry_does_not_reserve_its_child_name() {
        check(
            "{ 1 = 2, k = 3, k = k.a }",
            &["k = k.a"],
            &[
                "Invalid provider configuration reference @ 1",
                "Invalid provider configuration reference @ 2",
                "Invalid provider configuration reference @ 3",
            ],
        );
    }
}
