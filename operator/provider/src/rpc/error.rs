//! The ways in which a call can fail without a response, and their diagnostics.

use std::{error::Error, sync::Arc, time::Duration};

use ashlar_port::{CallFailure, ProviderDiag};
use tonic::{Code, Status};

use crate::diagnostics::{call_error, error_chain};

/// Maximum message size in both directions. Plugins built with terraform-plugin-go have the same limit.
pub(super) const MESSAGE_LIMIT: usize = 256 << 20;

/// The reason why a call has no response.
#[derive(Debug)]
pub(crate) enum CallError {
    /// The process exited during the call. The text describes the exit.
    Exited(Arc<str>),
    /// The process had exited before the call. The text describes the exit.
    AlreadyExited(Arc<str>),
    /// The call timed out, and the process was killed.
    TimedOut(Duration),
    /// The call timed out on a sidecar, which cannot be killed and receives no further calls.
    SidecarTimedOut(Duration),
    /// The call was not sent, because an earlier call to the sidecar timed out.
    Abandoned(Duration),
    RequestTooLarge,
    ResponseTooLarge,
    TooManyFields,
    /// The plugin or the transport returned a gRPC error.
    Rpc(Status),
}

impl CallError {
    pub(crate) fn is_unimplemented(&self) -> bool {
        matches!(self, Self::Rpc(status) if status.code() == Code::Unimplemented)
    }

    /// Converts the error to a diagnostic with Terraform's summary. `fatal_call` is the call during which the process
    /// exited or timed out, if known.
    pub(crate) fn diag(&self, provider: &str, call: &str, fatal_call: Option<&str>) -> ProviderDiag {
        // An apply concludes from `NotAsked` that nothing changed, so it is used only if the request was certainly not
        // sent. A gRPC error, even `Unimplemented`, does not prove that, and is therefore `NotHeard`.
        let fault = match self {
            Self::AlreadyExited(_) | Self::Abandoned(_) | Self::RequestTooLarge => CallFailure::NotAsked,
            _ => CallFailure::NotHeard,
        };
        call_error(fault, self.summary(), self.detail(provider, call, fatal_call))
    }

    fn detail(&self, provider: &str, call: &str, fatal_call: Option<&str>) -> String {
        match self {
            Self::Exited(cause) => format!("Provider {provider} stopped during {call}: {cause}"),
            Self::AlreadyExited(cause) => match fatal_call {
                Some(fatal_call) => format!(
                    "{call} was not sent because provider {provider} stopped during {fatal_call}: {cause}"
                ),
                None => {
                    format!("{call} was not sent because provider {provider} had already stopped: {cause}")
                }
            },
            Self::TimedOut(limit) => {
                format!("Provider {provider} did not respond to {call} within {limit:?} and was killed.")
            }
            Self::SidecarTimedOut(limit) => format!(
                "Provider {provider} did not respond to {call} within {limit:?}. Ashlar cannot stop a \
                 sidecar, so the operation may still be running. This run sends it no further \
                 requests. Check the sidecar, and restart it if it is stuck."
            ),
            Self::Abandoned(limit) => format!(
                "{call} was not sent because the sidecar of provider {provider} did not respond to {} \
                 within {limit:?}.",
                fatal_call.unwrap_or("an earlier call")
            ),
            Self::RequestTooLarge => too_large(&format!("{call} request to provider {provider}")),
            Self::ResponseTooLarge => too_large(&format!("{call} response from provider {provider}")),
            Self::TooManyFields => format!(
                "The {call} response from provider {provider} contains too many diagnostics, \
                 attributes or paths. This is a bug in the provider."
            ),
            Self::Rpc(status) => match status.code() {
                Code::Cancelled => format!("Provider {provider} cancelled the {call} request."),
                Code::Unimplemented => format!(
                    "Provider {provider} does not implement {call}. Check whether a newer version supports it."
                ),
                Code::Unavailable => {
                    format!("Provider {provider} was unreachable during {call}. Check the provider's log.")
                }
                code => format!(
                    "Provider {provider} responded to {call} with an unexpected error ({code:?}): {}{}",
                    status.message(),
                    status
                        .source()
                        .map_or_else(String::new, |source| format!(": {}", error_chain(source)))
                ),
            },
        }
    }

    fn summary(&self) -> &'static str {
        match self {
            Self::Rpc(status) if status.code() == Code::Cancelled => "Request cancelled",
            Self::Rpc(_) if self.is_unimplemented() => "Unsupported plugin method",
            Self::Rpc(status) if status.code() != Code::Unavailable => "Plugin error",
            Self::RequestTooLarge | Self::ResponseTooLarge | Self::TooManyFields => "Plugin error",
            _ => "Plugin did not respond",
        }
    }
}

fn too_large(message: &str) -> String {
    let mib = MESSAGE_LIMIT >> 20;
    format!(
        "The {message} exceeds the limit of {mib} MiB. Split the resource, or store large content elsewhere."
    )
}
