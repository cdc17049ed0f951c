//! Adapts the engine's diagnostics to a Workspace, and converts them to the error of a failed run.

use std::fmt::Display;

use ashlar_api::Reason;
use ashlar_controller_model::{
    reporting::message::Redactor,
    run::{
        request::{Configuration, PlanParams},
        result::RunError,
    },
    sources::bundle::Bundle,
};
use ashlar_diag::{Diag, DiagKind, Diags, Sources};
use ashlar_plan::instance::conditions::terraform_address;
use ashlar_runner::{is_limit_error, is_memory_shortage};
use ashlar_store::Recovered;

use crate::run::{
    backend_warning::without_migration_advice, context::session::RunSession, fetch::variable_files,
};

/// Adapts the advice in the engine's diagnostics to the Workspace.
pub(super) fn with_advice(
    mut diags: Diags,
    session: &RunSession,
    stored: &Recovered,
    bundle: &Bundle,
) -> Diags {
    variable_files::suggest(&mut diags, &bundle.root, &bundle.variable_files, || {
        bundle.files.keys().chain(&bundle.other_files).cloned().collect()
    });

    // The warning about an unused `backend` or `cloud` block advises migrating its state. Omit it if the Workspace
    // already has a state, ignores other states, or has a backend.
    let has_state = !stored.state.lineage.is_empty();
    if has_state || session.settings.ignore_external || session.settings.backend.is_some() {
        diags = without_migration_advice(diags);
    }
    if !session.settings.plan.allow_deferral {
        diags = diags.into_iter().map(suggest_deferral).collect();
    }
    if bundle.is_reduced {
        diags.push(Diag::warning(
            "Some files of the source are not available",
            "The paths that scripts and arguments may refer to exceed 32 MiB, so Ashlar left out the uncertain ones. If a \
             script or provider needs such a path, name it in a local value.",
        ));
    }
    diags
}

/// Adds a hint about `spec.plan.allowDeferral` to the kubernetes provider's error for a missing CRD.
fn suggest_deferral(mut diag: Diag) -> Diag {
    if diag.summary.contains("CRD may not be installed") {
        let hint = "If this configuration creates the CRD, set spec.plan.allowDeferral to true.";
        diag.detail = format!("{}. {hint}", diag.detail.trim_end_matches(['.', '\n']));
    }
    diag
}

/// Whether the first error is an import into a resource that the configuration does not declare.
pub(super) fn is_undeclared_import(diags: &Diags) -> bool {
    let first_kind = diags.iter().find(|diag| diag.is_error()).and_then(Diag::kind);
    matches!(first_kind, Some(DiagKind::UndeclaredImportTarget))
}

/// The error of a plan that failed with `diags`.
pub(super) fn failure(
    params: &PlanParams,
    diags: &Diags,
    message: String,
    identity_note: Option<String>,
) -> RunError {
    // `InvalidConfiguration` is permanent, whereas `PlanFailed` is retried. A deleted Workspace uses its last applied
    // configuration because inputs are missing. They can be restored, so its errors are always retried.
    let reason = match params.configuration {
        Configuration::Current(_) => classify(diags),
        Configuration::LastApplied(_) => Reason::PlanFailed,
    };
    match identity_note {
        Some(note) if reason == Reason::PlanFailed => RunError::failed(reason, format!("{message}\n{note}")),
        _ => RunError::failed(reason, message),
    }
}

/// The error of a plan whose written files cannot be stored.
pub(super) fn storage_failure(error: &dyn Display, redactor: &Redactor, sources: &Sources) -> RunError {
    let diag = Diag::error(
        "Failed to store the files written during plan",
        format!("{error}."),
    );
    RunError::failed(Reason::PlanFailed, redactor.errors(&diag.into(), sources))
}

/// Distinguishes errors in the configuration, which a retry cannot fix, from those that may be transient.
///
/// An error from a provider carries the address of a resource or provider configuration. A language error has
/// only a source position, except for a dependency cycle, which has neither.
fn classify(diags: &Diags) -> Reason {
    // Other runs left too little memory, so a retry can succeed.
    if diags.iter().any(is_memory_shortage) {
        return Reason::PlanFailed;
    }

    let is_language_error = |diag: &Diag| {
        terraform_address(diag).is_none() && (diag.subject.is_some() || ashlar_config::is_cycle(diag))
    };
    let mut errors = diags.iter().filter(|diag| diag.is_error());
    if diags.iter().any(is_limit_error) || errors.all(is_language_error) {
        Reason::InvalidConfiguration
    } else {
        Reason::PlanFailed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_language_errors_are_permanent() {
        let span = ashlar_diag::Span::new(Sources::new().add("main.tf", "a"), 0, 1);
        let language = Diag::error("Unsupported argument", "x").at(span);
        assert_eq!(classify(&language.clone().into()), Reason::InvalidConfiguration);
        let condition = Diag::error(DiagKind::PreconditionFailed, "x")
            .at(span)
            .or_address("a.b");
        assert_eq!(classify(&condition.into()), Reason::InvalidConfiguration);
        let provider = Diag::error("Timeout", "x").at(span).or_address("a.b");
        assert_eq!(
            classify(&[language, provider].into_iter().collect()),
            Reason::PlanFailed
        );
        assert_eq!(
            classify(&Diag::error("Failed to install provider", "x").into()),
            Reason::PlanFailed
        );
    }
}
