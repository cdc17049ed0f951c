//! Classifies responses, to decide whether a process can be reused.
//!
//! A `Lease`, which is one run's use of a pooled process, classifies each response here. A diagnostic with a `fault`
//! means that the call itself failed, for example by a crash or timeout. Any other error was reported by the provider.

use ashlar_diag::Diags;
use ashlar_port::{ProviderDiag, ProviderFunctionError, ProviderResponse};
use ashlar_value::Value;

use super::StopReason;
use crate::diagnostics::has_errors;

/// The response to a provider call, which can make the process unfit for reuse.
pub(super) trait CallOutcome {
    /// Returns `None` if the process remains reusable. `on_error` is the reason for an error that the provider reported.
    fn stop_reason(&self, on_error: StopReason) -> Option<StopReason>;
}

impl CallOutcome for Vec<ProviderDiag> {
    fn stop_reason(&self, on_error: StopReason) -> Option<StopReason> {
        if self.iter().any(|diag| diag.fault.is_some()) {
            return Some(StopReason::Failed);
        }
        has_errors(self).then_some(on_error)
    }
}

impl<T> CallOutcome for ProviderResponse<T> {
    fn stop_reason(&self, on_error: StopReason) -> Option<StopReason> {
        self.diags.stop_reason(on_error)
    }
}

impl<T> CallOutcome for Result<T, Diags> {
    fn stop_reason(&self, _: StopReason) -> Option<StopReason> {
        self.is_err().then_some(StopReason::Failed)
    }
}

impl CallOutcome for Result<Value, ProviderFunctionError> {
    /// An error without an argument index could be a transport failure, so the process is discarded. An error with an
    /// index concerns only that argument, and functions are pure, so the process remains reusable.
    fn stop_reason(&self, _: StopReason) -> Option<StopReason> {
        matches!(self, Err(error) if error.argument.is_none()).then_some(StopReason::Failed)
    }
}
