//! Exchanges Google credentials for an access token.

use ashlar_net::address::{Address, encode};
use ashlar_port::SecretString;
use http::{Method, header};
use serde_json::{Value, json};

use super::settings::{DEFAULT_DOMAIN, Settings};
use crate::{
    auth::google::{assertion, optional, required, token_form},
    backend::{
        connection::{Connection, with_bearer},
        parse_url, read_required,
    },
    error::{FetchError, Result},
    http::Request,
};

const STORAGE_SCOPE: &str = "https://www.googleapis.com/auth/devstorage.read_write";
/// Federation and impersonation need this scope.
const PLATFORM_SCOPE: &str = "https://www.googleapis.com/auth/cloud-platform";
const IMPERSONATION_URL: &str = "service_account_impersonation_url";

#[derive(Default)]
pub(super) struct Authorization {
    /// Absent only for a Cloud Storage emulator.
    pub(super) token: Option<String>,
    pub(super) quota_project: Option<String>,
}

/// Obtains the token for Cloud Storage, and impersonates a service account if the backend names one.
pub(super) async fn authorize(connection: &Connection, settings: &Settings<'_>) -> Result<Authorization> {
    let account = settings.text("impersonate_service_account");
    let mut quota_project = settings.environment.variable("GOOGLE_CLOUD_QUOTA_PROJECT");
    let mut exchange = Exchange {
        connection,
        settings,
        variable: None,
    };

    let mut token = if let Some(token) = settings.text("access_token") {
        token
    } else if settings.emulator().is_some() {
        return Ok(Authorization::default());
    } else if let Some((document, variable)) = settings.credentials()? {
        exchange.variable = variable;
        let scope = if account.is_some() {
            PLATFORM_SCOPE
        } else {
            // The quota project in the credentials is used only without impersonation, because an impersonated account
            // may lack the permission to use that project.
            quota_project = quota_project.or(optional(&document, "quota_project_id").map(str::to_owned));
            STORAGE_SCOPE
        };
        exchange.token(&document, scope).await?
    } else {
        return Err(FetchError::denied(
            "No Google credentials were found for the gcs backend. Set GOOGLE_APPLICATION_CREDENTIALS, \
             GOOGLE_CREDENTIALS or GOOGLE_OAUTH_ACCESS_TOKEN. The metadata server is never used, so GKE Workload \
             Identity has no effect. For the same identity in a Workspace, set spec.serviceAccountName and add two \
             spec.credentialFiles: a serviceAccountToken with the audience PROJECT.svc.id.goog, and an external_account \
             configuration that reads it, with env: GOOGLE_APPLICATION_CREDENTIALS. See docs/identity.md.",
        ));
    };

    if let Some(account) = account {
        let name = resource_name(&encode(&account).replace("%40", "@"));
        let url = format!(
            "https://iamcredentials.{}/v1/{name}:generateAccessToken",
            settings.domain()
        );
        let delegates = json!(settings.backend.delegates);
        token = exchange
            .impersonate(&url, &token, &delegates, STORAGE_SCOPE)
            .await?;
    }
    Ok(Authorization {
        token: Some(token),
        quota_project,
    })
}

/// Exchanges a credentials document for a token.
struct Exchange<'a> {
    connection: &'a Connection,
    settings: &'a Settings<'a>,
    /// The name of the environment variable that supplied the credentials document, if any.
    variable: Option<String>,
}

impl Exchange<'_> {
    /// The token for `document`, after any impersonation that the document itself specifies.
    async fn token(&self, document: &Value, scope: &str) -> Result<String> {
        let Some(url) = optional(document, IMPERSONATION_URL) else {
            return self.direct_token(document, scope).await;
        };
        // The JSON parser limits the depth of this recursion.
        let source = match document.get("source_credentials") {
            Some(source) => Box::pin(self.token(source, PLATFORM_SCOPE)).await?,
            None => self.direct_token(document, PLATFORM_SCOPE).await?,
        };
        self.impersonate(url, &source, &document["delegates"], scope)
            .await
    }

    /// The token for the credentials in `document` themselves, without impersonation.
    async fn direct_token(&self, document: &Value, scope: &str) -> Result<String> {
        let domain = self.settings.domain();
        let oauth_url = format!("https://oauth2.{domain}/token");
        let oauth_url = optional(document, "token_uri").unwrap_or(&oauth_url);
        let (address, request) = match required(document, "type")? {
            // A separate Google Cloud installation (a *universe*) has a domain other than `googleapis.com`. It accepts
            // the signed JWT itself as a token, so no request is needed.
            "service_account" if domain != DEFAULT_DOMAIN => {
                return assertion(document, scope, "sub", required(document, "client_email")?);
            }
            "service_account" => {
                let fields = token_form(document, scope, oauth_url)?;
                let fields = fields.each_ref().map(|(name, value)| (*name, &**value));
                (token_address(oauth_url)?, self.connection.form(&fields))
            }
            "authorized_user" => {
                let mut fields = vec![("grant_type", "refresh_token")];
                for name in ["refresh_token", "client_id", "client_secret"] {
                    fields.push((name, required(document, name)?));
                }
                (token_address(oauth_url)?, self.connection.form(&fields))
            }
            "external_account_authorized_user" => {
                let fields = [
                    ("grant_type", "refresh_token"),
                    ("refresh_token", required(document, "refresh_token")?),
                ];
                (sts_address(document, &domain)?, self.connection.form(&fields))
            }
            "external_account" => {
                let request = self.federation_request(document)?;
                (sts_address(document, &domain)?, request)
            }
            _ => {
                return Err(FetchError::invalid(
                    "The type of the Google credentials is not supported. Use service_account, external_account or \
                     authorized_user.",
                ));
            }
        };

        let advice = "Check the Google credentials and, with federation, the token's audience and subject.";
        self.connection.token(&address, request, advice).await
    }

    /// The request that exchanges the token of an external identity provider.
    fn federation_request(&self, document: &Value) -> Result<Request> {
        let token = self.subject_token(&document["credential_source"])?;
        let options = match optional(document, "workforce_pool_user_project") {
            Some(project) if optional(document, "client_id").is_none() => {
                Some(json!({"userProject": project}).to_string())
            }
            _ => None,
        };

        let mut fields = vec![
            ("grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"),
            (
                "requested_token_type",
                "urn:ietf:params:oauth:token-type:access_token",
            ),
            ("scope", PLATFORM_SCOPE),
            ("audience", required(document, "audience")?),
            ("subject_token_type", required(document, "subject_token_type")?),
            ("subject_token", &*token),
        ];
        if let Some(options) = &options {
            fields.push(("options", options));
        }
        Ok(self.connection.form(&fields))
    }

    /// Reads the external token from its file. Other kinds of `credential_source` are rejected, because they need a
    /// metadata service, a program or a client certificate.
    fn subject_token(&self, source: &Value) -> Result<String> {
        let path = optional(source, "file").ok_or_else(|| {
            FetchError::invalid(
                "The credential_source of the Google credentials must be a file. Create the configuration with \
                 --credential-source-file.",
            )
        })?;

        let environment = self.settings.environment;
        // If a provider configuration supplied the document, the token can be in one of that configuration's files. The
        // variable's name selects those files, so try it first. If that fails, look in the files of the Workspace.
        let text = read_required(environment, path, self.variable.as_deref())
            .or_else(|error| read_required(environment, path, None).map_err(|_| error))?;

        if source["format"]["type"] != "json" {
            return Ok(text.trim().to_owned());
        }
        let document: Value = serde_json::from_str(&text).unwrap_or_default();
        let field = required(&source["format"], "subject_token_field_name")?;
        optional(&document, field).map(str::to_owned).ok_or_else(|| {
            FetchError::invalid(
                "The token file of the Google credentials has no token. Check subject_token_field_name.",
            )
        })
    }

    async fn impersonate(&self, url: &str, token: &str, delegates: &Value, scope: &str) -> Result<String> {
        let delegates = delegates.as_array().into_iter().flatten();
        let delegates: Vec<String> = delegates.filter_map(Value::as_str).map(resource_name).collect();
        let body = json!({"scope": [scope], "delegates": delegates}).to_string();

        let request = self
            .connection
            .request(Method::POST, body)
            .with(header::CONTENT_TYPE, "application/json");
        let advice = "Check the permission iam.serviceAccounts.getAccessToken on the impersonated account.";
        self.connection
            .token(&token_address(url)?, with_bearer(request, token)?, advice)
            .await
    }
}

fn resource_name(account: &str) -> String {
    const PREFIX: &str = "projects/-/serviceAccounts/";
    format!("{PREFIX}{}", account.trim_start_matches(PREFIX))
}

fn token_address(url: &str) -> Result<Address> {
    parse_url(
        &SecretString(url.to_owned()),
        "token URL of the Google credentials",
    )
}

/// The URL of the token exchange. Its user and password are the document's OAuth client, if any, for basic authentication.
fn sts_address(document: &Value, domain: &str) -> Result<Address> {
    let default = format!("https://sts.{domain}/v1/token");
    Ok(Address {
        user: optional(document, "client_id").map(str::to_owned),
        password: optional(document, "client_secret").map(str::to_owned),
        ..token_address(optional(document, "token_url").unwrap_or(&default))?
    })
}
