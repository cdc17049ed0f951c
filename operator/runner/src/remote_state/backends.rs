//! Downloads and decodes remote states within the limits of one run.
//!
//! `RemoteStates` calls this for `terraform_remote_state`. A *confined* run is one of the operator's. It shares the
//! process with other runs, so the size of a state, the download time and the memory are limited.

use std::{collections::BTreeMap, ffi::OsString, sync::Arc, time::Duration};

use ashlar_funcs::FunctionContext;
use ashlar_port::{HttpBackend, ObjectBackend};
use ashlar_sources::{BackendClient, FetchError, Limits};
use ashlar_value::Value;

use super::access::BackendAccess;
use crate::{filesystem::RunFiles, settings::Settings};

/// The largest state that a confined run can read.
pub(super) const MAX_STATE_BYTES: usize = 8 << 20;

/// Time limit for all requests for one state in a confined run.
const CONFINED_TIMEOUT: Duration = Duration::from_secs(60);

/// The outputs of a state, or `None` if the state does not exist.
pub(super) type Outputs = Option<BTreeMap<Arc<str>, Value>>;

/// Reads the backends that are reached over HTTP.
pub(crate) struct Backends {
    pub(super) files: RunFiles,
    pub(super) access: BackendAccess,
}

impl Backends {
    pub(crate) fn new(settings: &Settings, files: RunFiles, variables: &[(OsString, OsString)]) -> Self {
        let mut limits = Limits::default();
        if files.is_confined() {
            limits.package_bytes = MAX_STATE_BYTES as u64;
            limits.time = CONFINED_TIMEOUT;
        }

        let mut access =
            BackendAccess::confined(settings, Arc::new(files.clone()), variables.to_vec(), limits);
        // The CLI also uses the user's variables and home directory.
        access.environment.is_confined = files.is_confined();
        access.environment.inherits = settings.inherit_environment;
        access.environment.home.clone_from(&files.home);
        Self { files, access }
    }

    pub(super) async fn read_object(
        &self,
        backend: &ObjectBackend,
        workspace: &str,
    ) -> Result<Outputs, String> {
        let environment = self.access.environment(backend.kind());
        let object = self.client()?.read_object(backend, workspace, &environment).await;

        // Terraform treats an empty object as a missing state.
        let bytes = object.map(|object| {
            object
                .map(|object| object.bytes)
                .filter(|bytes| !bytes.is_empty())
        });
        self.decode(bytes).await
    }

    pub(super) async fn read_http(&self, backend: &HttpBackend, workspace: &str) -> Result<Outputs, String> {
        let environment = self.access.environment("http");
        let downloaded = self.client()?.read_http(backend, workspace, &environment).await;
        self.decode(downloaded).await
    }

    pub(super) fn client(&self) -> Result<&BackendClient, String> {
        self.access.client().map_err(|error| error.text)
    }

    pub(super) async fn decode(
        &self,
        downloaded: Result<Option<Vec<u8>>, FetchError>,
    ) -> Result<Outputs, String> {
        let Some(bytes) = downloaded.map_err(|error| error.text)? else {
            return Ok(None);
        };
        if self.files.is_confined() && !self.files.grant(bytes.len()) {
            return Err(
                "The remote state exceeds this run's memory limit. Pass the values as variables instead."
                    .to_owned(),
            );
        }

        let decode = move || match ashlar_state::read(&bytes) {
            Ok(state) => Ok(state.marked_outputs()),
            Err(_) => Err(ashlar_state::encryption_error(&bytes)),
        };

        // The parser's diagnostics are omitted, because they can quote the response of any reachable server.
        match tokio::task::spawn_blocking(decode).await {
            Ok(Ok(outputs)) => Ok(Some(outputs)),
            Ok(Err(Some(error))) => Err(format!("{error} Alternatively, pass the values as variables.")),
            _ => Err(
                "The backend did not return an unencrypted state in format version 4. Check the backend's \
                 configuration."
                    .to_owned(),
            ),
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(crate) fn without_credentials(files: RunFiles) -> Backends {
        Backends {
            files,
            access: crate::remote_state::access::tests::without_credentials(),
        }
    }
}
