//! The `store` block of `terraform_data`, which saves a write-only input in the state.
//!
//! Behavior reference: Terraform 1.16. Its results were not recorded, so no test compares this block with them.

use ashlar_port::ProviderDiag;
use ashlar_value::{
    Path, Type, Value,
    schema::{NestedBlock, Nesting},
};

use crate::builtin::common::{attribute, error, get, schema, with_attributes};

/// The attributes that can hold the saved input. The `sensitive` argument selects one of them, and the other is null.
pub(super) const OUTPUTS: [&str; 2] = ["output", "sensitive_output"];

/// The schema of the `store` block.
pub(super) fn block() -> NestedBlock {
    let argument = |ty| attribute(ty, |it| it.optional = true);
    let output = attribute(Type::Dynamic, |it| it.computed = true);

    let mut input = argument(Type::Dynamic);
    input.write_only = true;
    let mut sensitive_output = output.clone();
    sensitive_output.sensitive = true;

    let attributes = [
        ("input", input),
        ("output", output),
        ("replace", argument(Type::Bool)),
        ("sensitive", argument(Type::Bool)),
        ("sensitive_output", sensitive_output),
        ("version", argument(Type::Dynamic)),
    ];
    NestedBlock {
        nesting: Nesting::Single,
        block: schema(attributes).block,
        min_items: 0,
        max_items: 0,
    }
}

/// Returns the planned block, and whether it forces a replacement of the resource.
///
/// The input is write-only, so no plan may contain it. If the input is to be saved, the output is planned as unknown,
/// and [`apply`] fills it in.
pub(super) fn plan(prior: &Value, config: &Value) -> Result<(Value, bool), ProviderDiag> {
    if config.as_entries().is_none() {
        return Ok((config.clone(), false));
    }

    let is_sensitive = flag(config, "sensitive")?;
    let replaces = flag(config, "replace")?;
    let value = planned_value(prior, config);
    let forces_replacement = replaces && !value.is_known();

    let null = || Some(Value::null(Type::Dynamic));
    let (used, unused) = if is_sensitive {
        ("sensitive_output", "output")
    } else {
        ("output", "sensitive_output")
    };
    let changes = [("input", null()), (used, Some(value)), (unused, null())];
    Ok((with_attributes(config, changes), forces_replacement))
}

/// Returns the planned output: the saved value if it is retained, or an unknown value if the apply must save the input.
///
/// With a `version`, the saved value is retained until the version changes. Without a `version`, it is retained until
/// the input changes.
fn planned_value(prior: &Value, config: &Value) -> Value {
    let input = get(config, "input");
    let version = get(config, "version");
    let is_pinned = !version.is_null() && version == get(prior, "version");
    let saved = OUTPUTS
        .iter()
        .map(|name| get(prior, name))
        .find(|value| !value.is_null());

    match saved {
        Some(saved) if is_pinned || (version.is_null() && saved == input) => saved,
        None if is_pinned || input.is_null() => Value::null(input.ty()),
        _ => Value::unknown(input.ty()),
    }
}

/// Saves the input as it is during the apply, if the plan left an output unknown.
pub(super) fn apply(planned: &Value, config: &Value) -> Value {
    let input_for = |name| (!get(planned, name).is_known()).then(|| get(config, "input"));
    with_attributes(planned, OUTPUTS.map(|name| (name, input_for(name))))
}

/// Reads a boolean argument of the block. Null counts as false, and an unknown value is an error.
fn flag(config: &Value, name: &str) -> Result<bool, ProviderDiag> {
    let value = get(config, name);
    if value.is_known() {
        return Ok(value.as_bool() == Some(true));
    }

    let detail = format!("store.{name} depends on a result of the apply. Use a constant or a variable.");
    Err(ProviderDiag {
        path: Some(Path::root().attr("store").attr(name)),
        ..error("unexpected unknown value", detail)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses words such as `input=a`, `output=?` for an unknown string, and `replace` for a true flag.
    fn object(words: &str) -> Value {
        let value = |name: &str| {
            let word = words.split(' ').find(|word| word.split('=').next() == Some(name));
            match word.map(|word| word.split_once('=')) {
                None => Value::null(Type::Dynamic),
                Some(None) => Value::bool(true),
                Some(Some((_, "?"))) => Value::unknown(Type::String),
                Some(Some((_, text))) => Value::string(text),
            }
        };
        Value::object(
            block()
                .block
                .attributes
                .into_keys()
                .map(|name| (name.clone(), value(&name))),
        )
    }

    #[test]
    fn the_version_or_else_the_input_decides_when_to_save() {
        for (prior, config, planned, replaces) in [
            ("", "", "", false),
            ("", "input=a", "output=?", false),
            ("output=a", "input=a replace", "output=a replace", false),
            ("output=a", "input=b replace", "output=? replace", true),
            ("output=a", "input=?", "output=?", false),
            (
                "output=a version=1",
                "input=b version=1",
                "output=a version=1",
                false,
            ),
            ("output=a version=1", "version=1", "output=a version=1", false),
            (
                "output=a version=1",
                "input=a version=2",
                "output=? version=2",
                false,
            ),
            (
                "output=a version=1",
                "input=a version=?",
                "output=? version=?",
                false,
            ),
            ("output=a version=1", "input=a", "output=a", false),
            (
                "output=a",
                "input=a sensitive",
                "sensitive_output=a sensitive",
                false,
            ),
            ("sensitive_output=a sensitive", "input=a", "output=a", false),
        ] {
            let actual = plan(&object(prior), &object(config)).unwrap();
            assert_eq!(actual, (object(planned), replaces), "{prior} -> {config}");
        }
    }

    #[test]
    fn flags_must_be_known() {
        for name in ["sensitive", "replace"] {
            let error = plan(&object(""), &object(&format!("{name}=?"))).unwrap_err();
            assert_eq!(error.path, Some(Path::root().attr("store").attr(name)));
        }
    }
}
