//! Sorts and deduplicates the diagnostics of a plan.

use std::collections::HashMap;

use ashlar_diag::{Diag, DiagKind, Diags};

/// The kinds that are never deduplicated. Terraform attaches extra data to these diagnostics, such as the check or
/// the function, and treats each as distinct.
const NEVER_DEDUPLICATED: [DiagKind; 16] = [
    DiagKind::UnknownFunction,
    DiagKind::AssertionFailed,
    DiagKind::AssertionUnknown,
    DiagKind::DeprecatedValue,
    DiagKind::FunctionFailed,
    DiagKind::InvalidCount,
    DiagKind::VariableValidationFailed,
    DiagKind::InvalidExpandingArgument,
    DiagKind::InvalidForEach,
    DiagKind::InvalidFunctionArgument,
    DiagKind::OutputPreconditionFailed,
    DiagKind::TooFewArguments,
    DiagKind::PostconditionFailed,
    DiagKind::PreconditionFailed,
    DiagKind::TooManyArguments,
    DiagKind::UnknownProviderFunction,
];

/// Sorts diagnostics and removes the duplicates that the instances of one block produce.
///
/// `validation` has the diagnostics from validating the configuration before the plan. Validation reports a diagnostic
/// once for each `module` block that calls the affected module, and those repetitions are retained.
///
/// Behavior reference: Terraform `internal/backend/local/backend_plan.go`, `backend_local.go`, `internal/tfdiags`.
pub(super) fn deduplicate(diags: Diags, validation: &Diags) -> Diags {
    let key = |diag: &Diag| {
        let text = (diag.summary.clone(), diag.detail.clone());
        (diag.subject, text, diag.is_error())
    };

    // How often each diagnostic may still be reported. The default is once.
    let mut remaining: HashMap<_, usize> = HashMap::new();
    for diag in validation.iter() {
        *remaining.entry(key(diag)).or_default() += 1;
    }

    let mut should_report = |diag: &Diag| {
        let is_distinct = diag.kind().is_some_and(|kind| NEVER_DEDUPLICATED.contains(&kind));
        if is_distinct || diag.subject.is_none() {
            return true;
        }
        let remaining = remaining.entry(key(diag)).or_insert(1);
        let should_report = *remaining > 0;
        *remaining = remaining.saturating_sub(1);
        should_report
    };

    in_source_order(diags)
        .into_iter()
        .filter(|diag| should_report(diag))
        .collect()
}

/// Sorts diagnostics by severity and source position. Blocks are planned concurrently, so the original order varies.
pub fn in_source_order(diags: Diags) -> Diags {
    let mut diags: Vec<_> = diags.into_iter().collect();
    let key = |diag: &Diag| (diag.severity, diag.subject.is_none(), diag.subject);
    diags.sort_by(|a, b| (key(a), &a.address).cmp(&(key(b), &b.address)));
    diags.into_iter().collect()
}
