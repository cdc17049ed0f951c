//! Evaluates `check` blocks. A failed assertion is a warning and never stops a run.
//!
//! Behavior reference: Terraform `internal/terraform/node_check.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags, Severity};

use crate::{
    model::{Check, CheckStatus},
    runtime::{instance::conditions, module_nodes::checked_address, values::ModuleValues},
};

/// Evaluates the assertions of a check in one module instance. `data` is the result of reading its nested data source.
/// An unknown assertion causes a warning and is evaluated again during apply.
pub fn decide(module: &ModuleValues<'_>, name: &Arc<str>, data: Option<&Check>) -> (Check, Diags) {
    if let Some(failed) = data.filter(|check| check.status != CheckStatus::Pass) {
        return (failed.clone(), Diags::new());
    }
    let Some(check) = module.module().checks.get(name) else {
        return (Check::of(CheckStatus::Pass), Diags::new());
    };
    let mut whole = Check::of(CheckStatus::Pass);
    let mut diags = Diags::new();
    for assert in &check.asserts {
        let summary = "Check block assertion failed";
        let rule = std::slice::from_ref(assert);
        let (found, told) = conditions::check(rule, &module.scope(), summary, Severity::Warning);
        diags.extend(told);
        if found.status == CheckStatus::Unknown {
            let detail = "The condition depends on unknown values and will be checked during apply.";
            let diag = Diag::warning("Check block assertion known after apply", detail);
            diags.push(diag.at(assert.condition.span));
        }
        whole = whole.and(found);
    }
    (whole, diags)
}

/// The address under which the check's result is recorded.
pub fn address(module: &ModuleValues<'_>, name: &str) -> String {
    checked_address(&module.address, "check", name)
}

/// Converts the errors of a nested data source to warnings and a failed check, so that the run continues.
pub fn tolerated(faults: Diags) -> (Check, Diags) {
    let mut check = Check::of(CheckStatus::Fail);
    let told = faults
        .into_iter()
        .map(|mut diag| {
            if diag.severity == Severity::Error {
                check.problems.push(format!("{}: {}", diag.summary, diag.detail));
                diag.severity = Severity::Warning;
            }
            diag
        })
        .collect();
    (check, told)
}
