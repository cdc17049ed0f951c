//! Decides between an update and a replacement, from the provider's `requires_replace` paths.
//!
//! All values are unmarked. Behavior reference: Terraform `getRequiredReplaces`.

use ashlar_value::{Path, Value, ops};

use super::Problem;

/// Returns the `required` paths whose value may have changed, which includes all write-only ones. Empty for a create.
///
/// # Errors
/// The paths that exist in neither object.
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
        // An absent value is equivalent to null.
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
