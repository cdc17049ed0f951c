//! Creates and converts the diagnostics of failed provider calls.
//!
//! If a call has no valid response, an apply must know whether the provider may have changed something. The `fault`
//! field of a diagnostic records that: `NotAsked` if the request was certainly not sent, and `NotHeard` if its outcome
//! is unknown. A diagnostic that the provider itself returned has no `fault`.

use std::error::Error;

use ashlar_diag::{Diag, Diags, Severity};
use ashlar_port::{CallFailure, ProviderDiag, ProviderFunctionError};

use crate::proto::wire::truncate;

const MAX_ERROR_DETAIL_BYTES: usize = 16 << 10;

/// The result of a provider call. On failure, at least one of the diagnostics is an error.
pub(crate) type CallResult<T> = Result<T, Vec<ProviderDiag>>;

/// Creates an error for a call that may have reached the plugin, so its outcome is unknown.
pub(crate) fn error(summary: impl Into<String>, detail: impl Into<String>) -> ProviderDiag {
    call_error(CallFailure::NotHeard, summary, detail)
}

/// Creates an error for a call that certainly did not reach the plugin.
pub(crate) fn not_sent(summary: impl Into<String>, detail: impl Into<String>) -> ProviderDiag {
    call_error(CallFailure::NotAsked, summary, detail)
}

/// Changes the `fault` of failed calls to "not sent". Use it when a prerequisite of a call, such as the schema request,
/// has failed: whatever became of that request, the call itself never reached the plugin.
pub(crate) fn mark_not_sent(mut diags: Vec<ProviderDiag>) -> Vec<ProviderDiag> {
    for diag in &mut diags {
        if diag.fault.is_some() {
            diag.fault = Some(CallFailure::NotAsked);
        }
    }
    diags
}

/// Creates an error for a call that has no valid response. `fault` says whether the request may have been sent.
pub(crate) fn call_error(
    fault: CallFailure,
    summary: impl Into<String>,
    detail: impl Into<String>,
) -> ProviderDiag {
    ProviderDiag {
        fault: Some(fault),
        severity: Severity::Error,
        summary: summary.into(),
        // The detail can include text from the plugin.
        detail: truncate(detail.into(), MAX_ERROR_DETAIL_BYTES),
        path: None,
    }
}

/// Reports a failure of the plugin itself, as opposed to a failure of the requested operation.
pub(crate) fn plugin_error(detail: String) -> Vec<ProviderDiag> {
    vec![error("Plugin error", detail)]
}

/// Formats an error with its chain of sources.
pub(crate) fn error_chain(error: &dyn Error) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    let messages: Vec<String> = causes.map(ToString::to_string).collect();
    messages.join(": ")
}

pub(crate) fn to_function_error(diags: &[ProviderDiag]) -> ProviderFunctionError {
    let messages = diags.iter().map(|diag| match &*diag.detail {
        "" => diag.summary.clone(),
        detail => format!("{}: {detail}", diag.summary),
    });
    ProviderFunctionError {
        argument: None,
        message: messages.collect::<Vec<_>>().join("; "),
    }
}

/// Converts provider diagnostics to diagnostics without a source range.
pub(crate) fn to_diags(diags: Vec<ProviderDiag>) -> Diags {
    diags
        .into_iter()
        .map(|diag| Diag {
            severity: diag.severity,
            ..Diag::error(diag.summary, diag.detail)
        })
        .collect()
}

pub(crate) fn has_errors(diags: &[ProviderDiag]) -> bool {
    diags.iter().any(|diag| diag.severity == Severity::Error)
}
