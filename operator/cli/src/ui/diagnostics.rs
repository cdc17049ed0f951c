//! Redacts and groups diagnostics before they are printed.

use std::collections::HashMap;

use ashlar_diag::{Diag, DiagKind, Diags, Sources};
use ashlar_provider::Redactor;

/// Whether this is the warning for an assertion of a `check` block that failed or is not known yet.
pub(crate) fn is_check_result(diag: &Diag) -> bool {
    matches!(
        diag.kind(),
        Some(DiagKind::AssertionFailed | DiagKind::AssertionUnknown)
    )
}

/// Returns the diagnostics to print, each with the number of later warnings that have the same summary.
/// Errors, results of check blocks and warnings without a source location are never combined.
pub(super) fn consolidate(diags: &Diags) -> Vec<(&Diag, usize)> {
    let mut groups: Vec<(&Diag, usize)> = Vec::new();
    let mut positions = HashMap::new();
    for diag in diags {
        let separate = diag.is_error() || diag.primary_span().is_none() || is_check_result(diag);
        // A diagnostic that starts a new group gets the position just past the end.
        let position = if separate {
            groups.len()
        } else {
            *positions.entry(&diag.summary).or_insert(groups.len())
        };

        match groups.get_mut(position) {
            Some((_, duplicates)) => *duplicates += 1,
            None => groups.push((diag, 0)),
        }
    }
    groups
}

pub(super) fn compact_warnings(warnings: &Diags, sources: &Sources) -> String {
    let entry = |(diag, count): (&Diag, usize)| {
        let summary = &diag.summary;
        let range = diag.primary_span().and_then(|span| sources.resolve(span));
        match range.map(|range| (range.file, range.start.line)) {
            None => format!("- {summary}\n"),
            Some((file, line)) if count == 0 => format!("- {summary}\n  on {file} line {line}\n"),
            Some((file, line)) => format!("- {summary}\n  on {file} line {line} (and {count} more)\n"),
        }
    };

    let entries: String = consolidate(warnings).into_iter().map(entry).collect();
    format!("Warnings:\n\n{entries}\nRun without --compact-warnings to see the details.\n")
}

/// Removes sensitive values from diagnostics, because a provider may quote them.
pub(crate) fn redact_diags(diags: Diags, redact: &Redactor) -> Diags {
    diags.map(|mut diag| {
        diag.summary = redact(&diag.summary).into();
        diag.detail = redact(&diag.detail);
        for value in diag.values.iter_mut().flatten() {
            value.is = redact(&value.is);
        }
        diag
    })
}
