//! Evaluates `check` blocks. A failed assertion is a warning and never stops a run.
//!
//! Behavior reference: Terraform `internal/terraform/node_check.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, DiagKind, Diags, Severity};

use super::{ModuleValues, instance::conditions};
use crate::model::{Check, CheckStatus, check_address};

/// Evaluates the assertions of a check in one module instance. An unknown assertion causes a warning and is evaluated
/// again during apply.
///
/// `data` is the result of reading the check's nested data source, if it has one. If that result is not a pass, it
/// becomes the check's result, and no assertion is evaluated.
pub fn evaluate(module: &ModuleValues<'_>, name: &Arc<str>, data: Option<&Check>) -> (Check, Diags) {
    if let Some(failed) = data.filter(|check| check.status != CheckStatus::Pass) {
        return (failed.clone(), Diags::new());
    }
    let Some(check) = module.module().checks.get(name) else {
        return (Check::of(CheckStatus::Pass), Diags::new());
    };

    let mut total = Check::of(CheckStatus::Pass);
    let mut diags = Diags::new();
    for assert in &check.asserts {
        let summary = DiagKind::AssertionFailed.summary();
        let rule = std::slice::from_ref(assert);
        let (result, new_diags) = conditions::check(rule, &module.scope(), summary, Severity::Warning);
        diags.extend(new_diags);

        if result.status == CheckStatus::Unknown {
            let detail = "The condition depends on unknown values and will be checked during apply.";
            let diag = Diag::warning(DiagKind::AssertionUnknown, detail);
            diags.push(diag.at(assert.condition.span));
        }
        total = total.and(result);
    }
    (total, conditions::with_address(diags, &address(module, name)))
}

/// The address under which the check's result is recorded.
pub fn address(module: &ModuleValues<'_>, name: &str) -> String {
    check_address(&module.address, "check", name)
}

/// Converts the errors of a nested data source to warnings and a failed check, so that the run continues.
pub fn downgrade_errors(errors: Diags) -> (Check, Diags) {
    let mut check = Check::of(CheckStatus::Fail);
    let new_diags = errors
        .into_iter()
        .map(|mut diag| {
            if diag.severity == Severity::Error {
                check.problems.push(format!("{}: {}", diag.summary, diag.detail));
                diag.severity = Severity::Warning;
            }
            diag
        })
        .collect();
    (check, new_diags)
}
