//! Reads states from the `s3` and `http` backends, with the credentials and the address policy of one run.

use std::{collections::BTreeMap, ffi::OsString, sync::OnceLock, time::Duration};

use ashlar_addr::Provider;
use ashlar_funcs::Caps;
use ashlar_port::{HttpBackend, S3Backend};
use ashlar_provider::PrivateInputs;
use ashlar_sources::{BackendClient, Fault, Limits, Reach};

use super::{MAX_STATE_BYTES, Outputs, environment::RunEnvironment};
use crate::{filesystem::RunFiles, settings::Settings};

const BUILTIN: &str = "terraform.io/builtin/terraform";
const S3_PROVIDERS: [&str; 3] = [
    BUILTIN,
    "registry.terraform.io/hashicorp/aws",
    "registry.opentofu.org/hashicorp/aws",
];
/// Time limit for all requests for one state in a confined run.
const CONFINED_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) struct Backends {
    pub(super) environment: RunEnvironment,
    providers: BTreeMap<Provider, PrivateInputs>,
    egress: Reach,
    /// Created on first use, because loading the system's CA certificates is slow.
    client: OnceLock<Result<BackendClient, Fault>>,
}

impl Backends {
    pub(crate) fn new(settings: &Settings, files: RunFiles, variables: &[(OsString, OsString)]) -> Self {
        let credentials = settings.credentials.as_ref();
        Self {
            environment: RunEnvironment {
                files,
                variables: variables.to_vec(),
                inherits: settings.inherit_environment,
                credentials: credentials.map(|files| files.directory.clone()),
                provider: None,
            },
            providers: credentials
                .map(|files| files.providers.clone())
                .unwrap_or_default(),
            // One address policy covers all connections that a configuration makes this process open.
            egress: settings.provisioners.reach.clone(),
            client: OnceLock::new(),
        }
    }

    pub(super) async fn read_s3(&self, backend: &S3Backend, workspace: &str) -> Result<Outputs, String> {
        let environment = self.environment(&S3_PROVIDERS, "AWS_");
        self.decode(self.client()?.read_s3(backend, workspace, &environment).await)
            .await
    }

    pub(super) async fn read_http(&self, backend: &HttpBackend, workspace: &str) -> Result<Outputs, String> {
        let environment = self.environment(&[BUILTIN], "TF_HTTP_");
        self.decode(self.client()?.read_http(backend, workspace, &environment).await)
            .await
    }

    /// Adds the first configuration of these providers that sets a variable with this prefix.
    fn environment(&self, providers: &[&str], prefix: &str) -> RunEnvironment {
        let is_relevant = |inputs: &&PrivateInputs| {
            inputs
                .env
                .iter()
                .any(|(name, _)| name.to_string_lossy().starts_with(prefix))
        };
        let mut configurations = providers
            .iter()
            .filter_map(|address| self.providers.get(&address.parse().ok()?));
        RunEnvironment {
            provider: configurations.find(is_relevant).cloned(),
            ..self.environment.clone()
        }
    }

    fn is_confined(&self) -> bool {
        self.environment.files.is_confined()
    }

    fn client(&self) -> Result<&BackendClient, String> {
        let client = self.client.get_or_init(|| {
            let mut limits = Limits::default();
            if self.is_confined() {
                (limits.package_bytes, limits.time) = (MAX_STATE_BYTES as u64, CONFINED_TIMEOUT);
            }
            BackendClient::new(limits, self.egress.clone())
        });
        client.as_ref().map_err(ToString::to_string)
    }

    async fn decode(&self, downloaded: Result<Option<Vec<u8>>, Fault>) -> Result<Outputs, String> {
        let Some(bytes) = downloaded.map_err(|error| error.text)? else {
            return Ok(None);
        };
        if self.is_confined() && !self.environment.files.grant(bytes.len()) {
            return Err(
                "The remote state exceeds this run's memory limit. Pass the values as variables instead."
                    .to_owned(),
            );
        }
        let decode = move || Some(ashlar_state::read(&bytes).ok()?.marked_outputs());
        // The parser's diagnostics are omitted, because they can quote the response of any reachable server.
        match tokio::task::spawn_blocking(decode).await {
            Ok(Some(outputs)) => Ok(Some(outputs)),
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
            environment: RunEnvironment {
                files,
                variables: Vec::new(),
                inherits: false,
                credentials: None,
                provider: None,
            },
            providers: BTreeMap::new(),
            egress: Reach::guarded(Vec::new()),
            client: OnceLock::new(),
        }
    }
}
