//! Decides between an update and a replacement, from the provider's `requires_replace` paths.
//!
//! All values are unmarked. Behavior reference: Terraform `getRequiredReplaces`.

use ashlar_value::{Path, Value, ops};

use super::Problem;

/// Returns the paths that force a replacement. The result is empty for a create.
///
/// `required` has the provider's `requires_replace` paths. Such a path forces a replacement if its value may have
/// changed. A write-only value is never stored, so it always counts as changed.
///
/// # Errors
/// One problem for each path in `required` that exists in neither `prior` nor `planned`.
pub fn required_replaces(
    prior: &Value,
    planned: &Value,
    write_only: &[Path],
    required: &[Path],
) -> Result<Vec<Path>, Vec<Problem>> {
    if prior.is_null() {
        return Ok(Vec::new());
    }

    let values_at = |path: &Path| -> Vec<Value> {
        [prior, planned]
            .into_iter()
            .filter_map(|object| path.apply(object).ok())
            .collect()
    };
    let dangling: Vec<Problem> = required
        .iter()
        .filter(|path| values_at(path).is_empty())
        .map(|path| {
            Problem::new(
                path,
                "replacement was requested for an attribute that does not exist",
            )
        })
        .collect();
    if !dangling.is_empty() {
        return Err(dangling);
    }

    let is_stable = |path: &Path| match &*values_at(path) {
        _ if write_only.contains(path) => false,
        [old, new] => ops::equal(old, new).as_bool() == Some(true),
        // The path exists in only one object. An absent value is equivalent to null.
        present => present.iter().all(Value::is_null),
    };
    let distinct = required
        .iter()
        .enumerate()
        .filter(|(index, path)| !required[..*index].contains(path));
    Ok(distinct
        .map(|(_, path)| path)
        .filter(|path| !is_stable(path))
        .cloned()
        .collect())
}
