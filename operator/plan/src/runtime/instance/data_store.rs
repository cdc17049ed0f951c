//! Adapts planning to the `store` block of `terraform_data`, whose input is write-only and therefore null in the state.
//!
//! The built-in provider saves `store.input` in `store.output` or, with `sensitive = true`, in
//! `store.sensitive_output`. Two general rules assume that the state has an argument's value: `ignore_changes`, and the
//! tracking of sensitive values. `change.rs` calls one function of this file for each.

use ashlar_value::{Mark, Marks, Path, Value};

use crate::objchange::Ignore;

fn input_path() -> Path {
    Path::root().attr("store").attr("input")
}

/// If `ignore_changes` covers the input, returns `config` with the saved output as its input. Neither value has marks.
///
/// An ignored argument normally takes its value from `prior`. The input is always null there, and that would cause an
/// update in every plan.
pub(super) fn with_ignored_input(config: &Value, prior: &Value, ignore: Ignore<'_>) -> Option<Value> {
    let stored = prior.attr("store")?;
    let is_ignored = match ignore {
        Ignore::All => true,
        Ignore::Paths(paths) => paths.iter().any(|path| input_path().starts_with(path)),
    };
    if !is_ignored {
        return None;
    }

    let saved = ["output", "sensitive_output"]
        .into_iter()
        .filter_map(|name| stored.attr(name))
        .find(|value| !value.is_null())?;
    let mut attributes = config.as_entries()?.clone();
    let mut block = attributes.get("store")?.as_entries()?.clone();
    block.insert("input".into(), saved);
    attributes.insert("store".into(), Value::object_of(block));
    Some(Value::object_of(attributes))
}

/// Returns a sensitive mark for the input if `planned` saves a secret in its unmarked `output`. The state records that
/// mark, so that later runs redact the output. `prior` and `config` have their marks.
pub(super) fn input_mark(prior: &Value, config: &Value, planned: &Value) -> Option<(Path, Marks)> {
    let output = planned
        .attr("store")?
        .attr("output")
        .filter(|output| !output.is_null())?;

    // A known output was saved by an earlier apply, so it came from the prior input. An unknown one will come from the
    // configured input.
    let source = if output.is_known() { prior } else { config };
    let marks = source.attr("store")?.attr("input")?.marks_deep();
    let is_secret = marks.contains(Mark::Sensitive) || marks.contains(Mark::Ephemeral);
    is_secret.then(|| (input_path(), Marks::SENSITIVE))
}
