//! Connects to state backends with the credentials of one run, and with its *address policy*, which limits the hosts
//! that the run may connect to.
//!
//! A backend's settings can come from the run's environment variables, or from the *private inputs* of a provider: the
//! variables and files that only this provider receives. For example, the `s3` backend can use the `AWS_` variables of
//! the `aws` provider. `BACKENDS` lists these pairs.

use std::{
    collections::BTreeMap,
    ffi::OsString,
    sync::{Arc, OnceLock},
};

use ashlar_addr::Provider;
use ashlar_funcs::FunctionContext;
use ashlar_provider::PrivateInputs;
use ashlar_sources::{BackendClient, BackendEnvironment, EgressPolicy, FetchError, Limits};

use super::environment::RunEnvironment;
use crate::settings::Settings;

const BUILTIN: &str = "terraform.io/builtin/terraform";
const REGISTRIES: [&str; 2] = ["registry.terraform.io", "registry.opentofu.org"];

/// Where one type of backend finds its credentials.
struct BackendKind {
    name: &'static str,
    /// The providers of the backend's cloud.
    providers: &'static [&'static str],
    /// The prefixes of the backend's environment variables.
    prefixes: &'static [&'static str],
}

const BACKENDS: [BackendKind; 6] = [
    BackendKind {
        name: "s3",
        providers: &["aws"],
        prefixes: &["AWS_"],
    },
    BackendKind {
        name: "gcs",
        providers: &["google", "google-beta"],
        prefixes: &["GOOGLE_"],
    },
    BackendKind {
        name: "azurerm",
        providers: &["azurerm"],
        prefixes: &["ARM_", "AZURE_"],
    },
    BackendKind {
        name: "http",
        providers: &[],
        prefixes: &["TF_HTTP_"],
    },
    BackendKind {
        name: "remote",
        providers: &[],
        prefixes: &["TF_TOKEN_"],
    },
    BackendKind {
        name: "cloud",
        providers: &[],
        prefixes: &["TF_TOKEN_", "TF_CLOUD_"],
    },
];

/// The address of the built-in provider, and then those of the named providers.
fn addresses(names: &[&str]) -> impl Iterator<Item = String> {
    let published = names
        .iter()
        .flat_map(|name| REGISTRIES.map(|host| format!("{host}/hashicorp/{name}")));
    std::iter::once(BUILTIN.to_owned()).chain(published)
}

/// The client and the credentials with which a run reaches the `s3`, `gcs`, `azurerm`, `http` and `remote` backends.
pub struct BackendAccess {
    pub(super) environment: RunEnvironment,
    providers: BTreeMap<Provider, PrivateInputs>,
    egress: EgressPolicy,
    limits: Limits,
    tenant: Option<String>,
    /// Created on first use, because loading the system's CA certificates is slow.
    client: OnceLock<Result<BackendClient, FetchError>>,
}

impl BackendAccess {
    /// Uses only `files`, `variables` and the credentials in `settings`, never those of this process.
    pub fn confined(
        settings: &Settings,
        files: Arc<dyn FunctionContext>,
        variables: Vec<(OsString, OsString)>,
        limits: Limits,
    ) -> Self {
        let credentials = settings.credentials.as_ref();
        Self {
            environment: RunEnvironment {
                variables,
                credentials: credentials.map(|files| files.directory.clone()),
                ..RunEnvironment::confined(files)
            },
            providers: credentials
                .map(|files| files.providers.clone())
                .unwrap_or_default(),
            // Backends use the address policy of provisioners, because in both cases the configuration chooses the host
            // that this process connects to.
            egress: settings.provisioners.reach.clone(),
            limits,
            tenant: None,
            client: OnceLock::new(),
        }
    }

    /// Names the tenant for which the client downloads, and enables a memory limit that all such clients in this
    /// process share. A large download then waits for free capacity. A slow server delays only the downloads of its own
    /// tenant: see [`BackendClient::with_tenant`]. Call this before [`Self::client`].
    pub fn with_tenant(mut self, tenant: &str) -> Self {
        self.tenant = Some(tenant.to_owned());
        self
    }

    /// Whether a backend can take its credentials from the configuration of the provider at `address`.
    pub fn uses_provider(address: &str) -> bool {
        BACKENDS
            .iter()
            .flat_map(|backend| addresses(backend.providers))
            .any(|known| known == address)
    }

    /// The client for all backends.
    pub fn client(&self) -> Result<&BackendClient, FetchError> {
        let client = self.client.get_or_init(|| {
            let client = BackendClient::new(self.limits.clone(), self.egress.clone())?;
            Ok(match &self.tenant {
                Some(tenant) => client.with_tenant(tenant),
                None => client,
            })
        });
        client.as_ref().map_err(Clone::clone)
    }

    /// The variables and files for a backend of type `kind`. They include the private inputs of at most one provider:
    /// the first that sets one of the backend's variables. The built-in provider is tried before the cloud's providers.
    pub fn environment(&self, kind: &str) -> impl BackendEnvironment + use<> {
        let backend = BACKENDS.iter().find(|backend| backend.name == kind);
        RunEnvironment {
            provider: backend.and_then(|backend| self.provider_inputs(backend)).cloned(),
            ..self.environment.clone()
        }
    }

    fn provider_inputs(&self, backend: &BackendKind) -> Option<&PrivateInputs> {
        let is_relevant = |name: &OsString| {
            let name = name.to_string_lossy();
            backend.prefixes.iter().any(|prefix| name.starts_with(prefix))
        };
        addresses(backend.providers)
            .filter_map(|address| self.providers.get(&address.parse().ok()?))
            .find(|inputs| inputs.env.iter().any(|(name, _)| is_relevant(name)))
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(crate) fn without_credentials() -> BackendAccess {
        BackendAccess {
            environment: RunEnvironment::confined(Arc::new(ashlar_eval::ConstantContext)),
            providers: BTreeMap::new(),
            egress: EgressPolicy::restricted(Vec::new()),
            limits: Limits::default(),
            tenant: None,
            client: OnceLock::new(),
        }
    }

    #[test]
    fn a_backend_receives_only_the_provider_configuration_of_its_cloud() {
        let mut access = without_credentials();
        let configurations = [
            (BUILTIN, "AWS_REGION", "s3"),
            ("registry.terraform.io/hashicorp/aws", "AWS_PROFILE", ""),
            (
                "registry.opentofu.org/hashicorp/google-beta",
                "GOOGLE_CREDENTIALS",
                "gcs",
            ),
            (
                "registry.terraform.io/hashicorp/azurerm",
                "ARM_ACCESS_KEY",
                "azurerm",
            ),
            ("registry.terraform.io/other/azurerm", "ARM_SAS_TOKEN", ""),
        ];
        for (address, variable, _) in configurations {
            let inputs = PrivateInputs {
                env: vec![(variable.into(), "set".into())],
                directory: "unused".into(),
            };
            access.providers.insert(address.parse().unwrap(), inputs);
        }
        for kind in ["s3", "gcs", "azurerm", "http"] {
            for (_, variable, reader) in configurations {
                assert_eq!(
                    access.environment(kind).variable(variable).is_some(),
                    kind == reader,
                    "{kind} {variable}"
                );
            }
        }
    }
}
