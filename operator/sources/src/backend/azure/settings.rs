//! Combines the arguments of the `azurerm` backend with the environment variables and files that can supply them. Sends
//! no requests.

use ashlar_net::address::{encode, encode_path};
use ashlar_port::AzureBackend;

use crate::{
    backend::{BackendEnvironment, Setting, read_required},
    error::{FetchError, Result},
};

pub(super) struct Settings<'a> {
    pub(super) backend: &'a AzureBackend,
    pub(super) environment: &'a dyn BackendEnvironment,
}

/// An Entra ID application or managed identity.
pub(super) struct Principal {
    pub(super) tenant: String,
    pub(super) client: String,
    pub(super) credential: Credential,
}

pub(super) enum Credential {
    Secret(String),
    FederatedToken(String),
}

impl Settings<'_> {
    /// The argument `name`, or else its environment variable. For example, `client_id` falls back to `ARM_CLIENT_ID`.
    fn get(&self, name: &str) -> Option<Setting> {
        let standard = format!("ARM_{}", name.to_ascii_uppercase());
        let is_aks = || self.flag("use_aks_workload_identity") == Ok(true);
        let variables = match name {
            "lookup_blob_endpoint" => vec!["ARM_USE_DNS_ZONE_ENDPOINT"],
            "metadata_host" => vec!["ARM_METADATA_HOSTNAME", &*standard],
            "use_azuread_auth" => vec!["ARM_USE_AZUREAD"],
            "client_id" if is_aks() => vec![&*standard, "AZURE_CLIENT_ID"],
            "tenant_id" if is_aks() => vec![&*standard, "AZURE_TENANT_ID"],
            "oidc_token_file_path" if is_aks() => vec![&*standard, "AZURE_FEDERATED_TOKEN_FILE"],
            _ => vec![&*standard],
        };
        Setting::find(self.backend.settings.get(name), &variables, self.environment)
    }

    pub(super) fn text(&self, name: &str) -> Option<String> {
        self.get(name).map(|setting| setting.value)
    }

    pub(super) fn flag(&self, name: &str) -> Result<bool> {
        let Some(Setting { value, variable }) = self.get(name) else {
            return Ok(false);
        };
        match &*value.to_ascii_lowercase() {
            "1" | "t" | "true" => Ok(true),
            "0" | "f" | "false" => Ok(false),
            _ => Err(FetchError::invalid(format!(
                "{} must be true or false.",
                variable.as_deref().unwrap_or(name)
            ))),
        }
    }

    /// The argument `name`, or the content of the file at `{name}_file_path`. Fails if both are set and they differ.
    fn text_or_file(&self, name: &str) -> Result<Option<String>> {
        let direct = self.text(name);
        let Some(path) = self.get(&format!("{name}_file_path")) else {
            return Ok(direct);
        };

        let content = read_required(self.environment, &path.value, path.variable.as_deref())?;
        if direct.is_some_and(|direct| direct != content.trim()) {
            return Err(FetchError::invalid(format!(
                "The {name} of the azurerm backend differs from the content of {name}_file_path. Set only one."
            )));
        }
        Ok(Some(content.trim().to_owned()))
    }

    pub(super) fn principal(&self) -> Result<Principal> {
        if self.get("client_certificate").is_some() || self.get("client_certificate_path").is_some() {
            return Err(FetchError::invalid(
                "Client certificates are not supported for the azurerm backend. Use an OIDC token file, a client \
                 secret, an access key or a SAS token.",
            ));
        }

        let credential = match self.text_or_file("client_secret")? {
            Some(secret) => Some(Credential::Secret(secret)),
            None if self.flag("use_oidc")? || self.flag("use_aks_workload_identity")? => {
                self.text_or_file("oidc_token")?.map(Credential::FederatedToken)
            }
            None => None,
        };
        let tenant = self.text("tenant_id");
        let client = self.text_or_file("client_id")?;

        match (tenant, client, credential) {
            (Some(tenant), Some(client), Some(credential)) => Ok(Principal {
                tenant,
                client,
                credential,
            }),
            _ => Err(FetchError::denied(
                "No Azure credentials were found for the azurerm backend. Set ARM_ACCESS_KEY or ARM_SAS_TOKEN. \
                 Alternatively, set ARM_TENANT_ID and ARM_CLIENT_ID, with ARM_CLIENT_SECRET or with ARM_USE_OIDC and \
                 ARM_OIDC_TOKEN_FILE_PATH. The metadata service, the Azure CLI and OIDC request URLs are never used. \
                 A Workspace does not receive the variables of AKS workload identity. Instead, set \
                 spec.serviceAccountName, put both IDs and ARM_USE_OIDC=true in spec.env, and add to spec.credentialFiles \
                 {name: azure-token, env: ARM_OIDC_TOKEN_FILE_PATH, serviceAccountToken: {audience: \
                 api://AzureADTokenExchange}}. See docs/identity.md.",
            )),
        }
    }

    /// The storage account's path in Resource Manager.
    pub(super) fn account_path(&self) -> Result<String> {
        let (Some(subscription), Some(group)) = (self.text("subscription_id"), &self.backend.resource_group)
        else {
            return Err(FetchError::invalid(
                "The azurerm backend cannot look up the storage account's key or endpoint. Set resource_group_name \
                 and ARM_SUBSCRIPTION_ID, or set use_azuread_auth.",
            ));
        };
        Ok(format!(
            "subscriptions/{}/resourceGroups/{}/providers/Microsoft.Storage/storageAccounts/{}",
            encode(&subscription),
            encode(group),
            self.backend.account
        ))
    }

    /// Validates the names, which become parts of a host name and a path, and returns `CONTAINER/BLOB`.
    pub(super) fn blob_path(&self, workspace: &str) -> Result<String> {
        let account = &self.backend.account;
        let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
        if !(3..=24).contains(&account.len()) || !account.bytes().all(is_allowed) {
            return Err(FetchError::invalid(
                "The storage_account_name of the azurerm backend must have 3 to 24 lowercase letters and digits.",
            ));
        }

        let blob = self.backend.object_name(workspace);
        let path = format!("{}/{}", encode(&self.backend.container), encode_path(&blob));
        // Such a path is rejected, because URL normalization would make it select another blob.
        if path.split('/').any(|segment| matches!(segment, "." | "..")) {
            return Err(FetchError::invalid(
                "The container_name, key and workspace of the azurerm backend must not have a \".\" or \"..\" segment.",
            ));
        }
        Ok(path)
    }
}
