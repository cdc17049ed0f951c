//! Finds the endpoint of a storage account and the credentials for it, through Entra ID and Resource Manager.

use ashlar_net::address::{Address, encode};
use ashlar_port::SecretString;
use http::Method;
use serde_json::Value;

use super::{
    cache::CachedConnection,
    settings::{Credential, Principal, Settings},
    shared_key::SharedKey,
};
use crate::{
    backend::{
        connection::{invalid_response, with_bearer},
        parse_url,
    },
    error::{FetchError, Result},
};

const STORAGE_RESOURCE: &str = "https://storage.azure.com";
const API_VERSION: &str = "api-version=2023-01-01";

pub(super) enum Authorization {
    Key(SharedKey),
    Sas(String),
    Bearer(String),
}

/// Returns the URL of the Blob service, and the first credentials that apply in Terraform's order.
pub(super) async fn resolve(
    api: &CachedConnection<'_>,
    settings: &Settings<'_>,
) -> Result<(String, Authorization)> {
    let cloud = match settings.text("metadata_host") {
        Some(host) => Cloud::discover(api, &host).await?,
        None => Cloud::named(settings.text("environment").as_deref().unwrap_or("public"))?,
    };

    let account = &settings.backend.account;
    let configured = if let Some(key) = settings.text("access_key") {
        Some(Authorization::Key(SharedKey::new(account, &key)?))
    } else if let Some(token) = settings.text("sas_token") {
        Some(Authorization::Sas(token.trim_start_matches('?').to_owned()))
    } else if settings.flag("use_azuread_auth")? {
        let principal = settings.principal()?;
        let token = cloud.token(api, &principal, STORAGE_RESOURCE).await?;
        Some(Authorization::Bearer(token))
    } else {
        None
    };

    let needs_lookup = settings.flag("lookup_blob_endpoint")?;
    match configured {
        Some(authorization) if !needs_lookup => {
            let endpoint = format!("https://{account}.blob.{}", cloud.storage_suffix);
            Ok((endpoint, authorization))
        }
        configured => look_up(api, settings, &cloud, configured).await,
    }
}

/// Asks Resource Manager for the endpoint and, unless other credentials are configured, for a key.
async fn look_up(
    api: &CachedConnection<'_>,
    settings: &Settings<'_>,
    cloud: &Cloud,
    configured: Option<Authorization>,
) -> Result<(String, Authorization)> {
    const ADVICE: &str = "Check the subscription, the resource group, and the permissions to read the storage account \
                          and list its keys. With use_azuread_auth, no key is needed.";
    let principal = settings.principal()?;
    let path = settings.account_path()?;
    let manager = &cloud.resource_manager;
    let token = cloud.token(api, &principal, manager).await?;

    let address = below(manager, &format!("{path}?{API_VERSION}"))?;
    let request = with_bearer(api.connection.get(), &token)?;
    let account = api.json(&address, request, ADVICE).await?;
    let endpoint = account["properties"]["primaryEndpoints"]["blob"]
        .as_str()
        .map(str::to_owned);
    let endpoint = endpoint.ok_or_else(|| invalid_response(&address, ADVICE))?;
    if let Some(authorization) = configured {
        return Ok((endpoint, authorization));
    }

    let address = below(manager, &format!("{path}/listKeys?{API_VERSION}"))?;
    let request = with_bearer(api.connection.request(Method::POST, ""), &token)?;
    let keys = api.json(&address, request, ADVICE).await?;
    let key = full_key(&keys).ok_or_else(|| invalid_response(&address, ADVICE))?;
    let key = SharedKey::new(&settings.backend.account, key)?;
    Ok((endpoint, Authorization::Key(key)))
}

/// The first of an account's keys that has full permissions.
fn full_key(document: &Value) -> Option<&str> {
    let is_full = |permissions: &str| permissions.eq_ignore_ascii_case("full");
    let mut keys = document["keys"].as_array()?.iter();
    let key = keys.find(|key| key["permissions"].as_str().is_some_and(is_full))?;
    key["value"].as_str()
}

/// Appends an encoded path to a service's URL.
pub(super) fn below(service: &str, path: &str) -> Result<Address> {
    let url = format!("{}/{path}", service.trim_end_matches('/'));
    parse_url(&SecretString(url), "endpoint of the azurerm backend")
}

/// The endpoints of one Azure cloud.
struct Cloud {
    storage_suffix: String,
    login: String,
    resource_manager: String,
}

impl Cloud {
    fn named(name: &str) -> Result<Self> {
        let (storage, login, management) = match &*name.to_ascii_lowercase() {
            "public" | "global" | "canary" => ("windows.net", "microsoftonline.com", "azure.com"),
            "usgovernment" | "usgovernmentl4" | "usgovernmentl5" | "dod" => {
                ("usgovcloudapi.net", "microsoftonline.us", "usgovcloudapi.net")
            }
            "china" => ("chinacloudapi.cn", "chinacloudapi.cn", "chinacloudapi.cn"),
            _ => {
                return Err(FetchError::invalid(
                    "The environment of the azurerm backend must be public, usgovernment or china. For another \
                     cloud, set metadata_host.",
                ));
            }
        };
        Ok(Self {
            storage_suffix: format!("core.{storage}"),
            login: format!("https://login.{login}"),
            resource_manager: format!("https://management.{management}"),
        })
    }

    /// Downloads a cloud's public description. Despite its name, `metadata_host` is not an instance metadata service.
    async fn discover(api: &CachedConnection<'_>, host: &str) -> Result<Self> {
        const ADVICE: &str = "Check metadata_host.";
        let path = "metadata/endpoints?api-version=2022-09-01";
        let address = below(&format!("https://{host}"), path)?;
        let document = api.json(&address, api.connection.get(), ADVICE).await?;

        let field = |path: &str| {
            let text = document.pointer(path).and_then(Value::as_str);
            text.map(|text| text.trim_end_matches('/').to_owned())
                .ok_or_else(|| invalid_response(&address, ADVICE))
        };
        Ok(Self {
            storage_suffix: field("/suffixes/storage")?,
            login: field("/authentication/loginEndpoint")?,
            resource_manager: field("/resourceManager")?,
        })
    }

    /// Requests an access token for `resource` from Entra ID.
    async fn token(
        &self,
        api: &CachedConnection<'_>,
        principal: &Principal,
        resource: &str,
    ) -> Result<String> {
        let scope = format!("{resource}/.default");
        let mut fields = vec![
            ("grant_type", "client_credentials"),
            ("client_id", &*principal.client),
            ("scope", &*scope),
        ];
        match &principal.credential {
            Credential::Secret(secret) => fields.push(("client_secret", secret.as_str())),
            Credential::FederatedToken(token) => fields.extend([
                (
                    "client_assertion_type",
                    "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
                ),
                ("client_assertion", token.as_str()),
            ]),
        }

        let path = format!("{}/oauth2/v2.0/token", encode(&principal.tenant));
        let address = below(&self.login, &path)?;
        let advice =
            "Check the tenant and client IDs, and the client secret or federated identity credential.";
        let document = api.json(&address, api.connection.form(&fields), advice).await?;
        let token = document["access_token"].as_str().map(str::to_owned);
        token.ok_or_else(|| invalid_response(&address, advice))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_environment_selects_the_hosts() {
        let public = Cloud::named("Public").unwrap();
        assert_eq!(public.storage_suffix, "core.windows.net");
        assert_eq!(public.login, "https://login.microsoftonline.com");
        assert_eq!(public.resource_manager, "https://management.azure.com");
        assert_eq!(
            Cloud::named("china").unwrap().storage_suffix,
            "core.chinacloudapi.cn"
        );
        assert!(Cloud::named("german").is_err());
    }
}
