//! Loads the files and credentials with which a run reaches a backend, and limits how long it waits for one.

use std::time::Duration;

use ashlar_api::Reason;
use ashlar_controller_model::{
    run::{request::Configuration, result::RunError},
    settings::inputs::RunInputs,
    sources::bundle::Bundle,
};
use ashlar_port::StopFlag;
use ashlar_runner::until_stopped;
use ashlar_state::State;
use tokio::time::sleep;

use crate::run::{
    backend::{BackendError, ExternalObject, ExternalState},
    context::session::RunSession,
    fetch,
    inputs::credentials::Credentials,
    stored::stored_plan,
};

/// The time limit of a transfer that the run needs in order to continue.
pub(super) const TRANSFER_TIMEOUT: Duration = Duration::from_secs(120);
/// How long an unresponsive backend can delay a run that only checks it.
pub(in crate::run) const CHECK_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a request may continue after the run is stopped. A stopped apply needs this time to copy its last state to
/// the replica. The time is short, so that the apply can still release the state lock before its process is killed.
const STOP_GRACE: Duration = Duration::from_secs(3);

/// The configuration and the credentials with which a run reaches the module's backend and the *replica*, which is a
/// copy of the state in an external backend.
///
/// All credential files of a run share one directory, so drop this value before the run writes those files again.
pub(in crate::run) struct Access<'a> {
    session: &'a RunSession,
    inputs: &'a RunInputs,
    pub(super) bundle: Bundle,
    pub(super) credentials: Credentials,
}

impl<'a> Access<'a> {
    pub(in crate::run) async fn open(
        session: &'a RunSession,
        configuration: &Configuration,
        inputs: &'a RunInputs,
    ) -> Result<Self, RunError> {
        let bundle = match configuration {
            Configuration::Current(files) => fetch::load_source(session, files).await?,
            Configuration::LastApplied(digest) => {
                let stored = stored_plan::load(session, digest).await;
                let stored = stored.map_err(RunError::with_reason(Reason::BackendFailed))?;
                let missing = "The backend cannot be located, because the inputs and the last applied plan are missing. Restore the inputs.";
                stored
                    .ok_or_else(|| RunError::failed(Reason::BackendFailed, missing))?
                    .bundle
            }
        };

        let credentials = session.credentials(inputs, Reason::BackendFailed).await?;
        Ok(Self {
            session,
            inputs,
            bundle,
            credentials,
        })
    }

    pub(in crate::run) fn backend(&self) -> Result<ExternalState, RunError> {
        ExternalState::backend(self.session, &self.bundle, self.inputs, &self.credentials).map_err(run_error)
    }

    pub(in crate::run) fn replica(&self) -> Result<ExternalState, RunError> {
        ExternalState::replica(self.session, &self.bundle, self.inputs, &self.credentials).map_err(run_error)
    }

    /// Returns `None` if the object is missing or has no content.
    pub(super) async fn read(&self, external: &ExternalState) -> Result<Option<ExternalObject>, RunError> {
        let object = self.wait(external, external.read()).await?;
        Ok(object.filter(|object| !object.bytes.is_empty()))
    }

    /// Whether the location has anything but an empty state.
    pub(in crate::run) async fn is_occupied(&self, external: &ExternalState) -> Result<bool, RunError> {
        let Some(object) = self.read(external).await? else {
            return Ok(false);
        };
        let is_empty = ashlar_state::read(&object.bytes).is_ok_and(|state| state.is_empty());
        Ok(!is_empty)
    }

    /// Awaits a request to `external` within [`TRANSFER_TIMEOUT`]. If the request fails after the run was asked to
    /// stop, the error is `RunError::Abandoned`.
    pub(super) async fn wait<T>(
        &self,
        external: &ExternalState,
        request: impl Future<Output = Result<T, BackendError>>,
    ) -> Result<T, RunError> {
        let stop = &self.session.handle.stop;
        match bounded(stop, TRANSFER_TIMEOUT, external.location(), request).await {
            Err(_) if stop.is_set() => Err(RunError::Abandoned),
            result => result.map_err(run_error),
        }
    }
}

fn run_error(error: BackendError) -> RunError {
    match error {
        BackendError::Invalid(message) => RunError::failed(Reason::InvalidConfiguration, message),
        BackendError::Unavailable(message) => RunError::failed(Reason::BackendFailed, message),
    }
}

/// Abandons `request` after `limit`, or shortly after the run is stopped.
pub(in crate::run) async fn bounded<T>(
    stop: &StopFlag,
    limit: Duration,
    location: &str,
    request: impl Future<Output = Result<T, BackendError>>,
) -> Result<T, BackendError> {
    let expiry = async {
        if until_stopped(stop, sleep(limit)).await.is_none() {
            sleep(STOP_GRACE).await;
        }
    };
    tokio::select! {
        result = Box::pin(request) => result,
        () = expiry => Err(BackendError::Unavailable(format!(
            "{location} did not respond within {} seconds. Check the endpoint and the network policies. A large state \
             also waits for the other large downloads of its namespace.",
            limit.as_secs()
        ))),
    }
}

pub(super) fn missing(location: &str) -> RunError {
    let message = format!(
        "There is no state in {location}. Check the backend's arguments, spec.state and spec.terraformWorkspace."
    );
    RunError::failed(Reason::BackendFailed, message)
}

/// Decodes a state file. The decoder's message is dropped, because it could quote the content of any object.
pub(super) fn decode(location: &str, bytes: &[u8]) -> Result<State, RunError> {
    ashlar_state::read(bytes).map_err(|_| {
        let message = match ashlar_state::encryption_error(bytes) {
            Some(error) => format!("Failed to read {location}. {error}"),
            None => format!("{location} does not contain a valid Terraform state. Check the location."),
        };
        RunError::failed(Reason::BackendFailed, message)
    })
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_silent_backend_is_abandoned_sooner_by_a_stopped_run() {
        let stop = StopFlag::new();
        for expected in [TRANSFER_TIMEOUT, STOP_GRACE] {
            let start = Instant::now();
            let result = bounded::<()>(&stop, TRANSFER_TIMEOUT, "s3://a/b", std::future::pending()).await;
            assert!(matches!(result, Err(BackendError::Unavailable(_))));
            assert_eq!(start.elapsed().as_secs(), expected.as_secs());
            stop.set();
        }
    }
}
