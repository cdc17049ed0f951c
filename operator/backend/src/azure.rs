//! Decodes the `config` of the `azurerm` backend.

use ashlar_port::{AzureBackend, ProviderDiag, SecretString};
use ashlar_value::Dialect;

use super::arguments::Arguments;

/// Arguments that are accepted and ignored. `endpoint` has no effect in Terraform either.
///
/// The other arguments configure authentication methods that Ashlar does not support. Those methods have a lower
/// precedence than the supported ones. Ignoring the arguments lets a block that was written for a CI pipeline work with
/// a Workspace's credentials.
const IGNORED: [&str; 8] = [
    "ado_pipeline_service_connection_id",
    "client_certificate_password",
    "endpoint",
    "msi_endpoint",
    "oidc_request_token",
    "oidc_request_url",
    "use_cli",
    "use_msi",
];
/// The string arguments that are passed on in `AzureBackend::settings`.
const STRINGS: [&str; 14] = [
    "access_key",
    "client_certificate",
    "client_certificate_path",
    "client_id",
    "client_id_file_path",
    "client_secret",
    "client_secret_file_path",
    "environment",
    "metadata_host",
    "oidc_token",
    "oidc_token_file_path",
    "sas_token",
    "subscription_id",
    "tenant_id",
];
/// The boolean arguments that are passed on in `AzureBackend::settings`, as `"true"` or `"false"`.
const BOOLS: [&str; 5] = [
    "lookup_blob_endpoint",
    "snapshot",
    "use_aks_workload_identity",
    "use_azuread_auth",
    "use_oidc",
];

pub(super) fn decode(mut arguments: Arguments<'_>, dialect: Dialect) -> Result<AzureBackend, ProviderDiag> {
    arguments.ignore(&IGNORED);
    if dialect == Dialect::OpenTofu {
        arguments.ignore(&["timeout_seconds"]);
    }

    let mut backend = AzureBackend::default();
    backend.account = arguments.required("storage_account_name")?;
    backend.container = arguments.required("container_name")?;
    backend.key = arguments.required("key")?;
    backend.resource_group = arguments.string("resource_group_name")?;

    backend.settings = arguments.secrets(&STRINGS)?;
    for name in BOOLS {
        if let Some(value) = arguments.bool(name)? {
            backend
                .settings
                .insert(name.to_owned(), SecretString(value.to_string()));
        }
    }

    arguments.finish().map(|()| backend)
}
