//! Combines diagnostics. In a `Result<Diags, Diags>`, `Ok` holds the warnings of an operation that succeeded.

use ashlar_diag::{Diag, Diags};

/// Concatenates the diagnostics of several results. Fails if any of them failed.
pub(crate) fn merge_results(results: impl IntoIterator<Item = Result<Diags, Diags>>) -> Result<Diags, Diags> {
    let mut failed = false;
    let mut diags = Diags::new();
    for result in results {
        failed |= result.is_err();
        let (Ok(new_diags) | Err(new_diags)) = result;
        diags.extend(new_diags);
    }
    if failed { Err(diags) } else { Ok(diags) }
}

/// Fails if any of the diagnostics is an error.
pub(crate) fn into_result(diags: Diags) -> Result<Diags, Diags> {
    if diags.has_errors() { Err(diags) } else { Ok(diags) }
}

/// If there is an error, moves all diagnostics into the result.
pub(crate) fn fail_on_errors(diags: &mut Diags) -> Result<(), Diags> {
    *diags = into_result(std::mem::take(diags))?;
    Ok(())
}

/// Adds `more` to `diags`, then calls [`fail_on_errors`].
pub(crate) fn extend_or_fail(diags: &mut Diags, more: impl IntoIterator<Item = Diag>) -> Result<(), Diags> {
    diags.extend(more);
    fail_on_errors(diags)
}
