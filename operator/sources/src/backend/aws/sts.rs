//! Calls AWS STS to assume roles and to identify the account.

use ashlar_net::address::{Address, encode};
use ashlar_port::{AccessKey, AssumeRole, SecretString};
use serde::Deserialize;

use super::{
    Connection, MAX_XML_BYTES,
    credentials::{CredentialChain, CredentialSource},
    error_code, send_signed, service_error,
};
use crate::error::{FetchError, Result};

const DEFAULT_SESSION_NAME: &str = "ashlar";

type Parameters = Vec<(String, String)>;

pub(super) struct Sts<'a> {
    pub(super) connection: &'a Connection,
    pub(super) address: &'a Address,
    pub(super) region: &'a str,
}

#[derive(Deserialize)]
struct Document {
    #[serde(
        rename = "AssumeRoleResult",
        alias = "AssumeRoleWithWebIdentityResult",
        alias = "GetCallerIdentityResult"
    )]
    result: CallResult,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct CallResult {
    credentials: Option<TemporaryCredentials>,
    account: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct TemporaryCredentials {
    access_key_id: String,
    secret_access_key: String,
    session_token: String,
}

impl Sts<'_> {
    /// Returns the credentials of the last role in the chain.
    pub(super) async fn obtain(&self, chain: CredentialChain) -> Result<AccessKey> {
        let mut key = match chain.source {
            CredentialSource::Key(key) => key,
            CredentialSource::WebIdentity(role, token) => {
                let mut parameters = role_parameters(&role)?;
                parameters.push(("WebIdentityToken".to_owned(), token.0));
                self.assume("AssumeRoleWithWebIdentity", parameters, None).await?
            }
        };
        for role in &chain.roles {
            key = self
                .assume("AssumeRole", role_parameters(role)?, Some(&key))
                .await?;
        }
        Ok(key)
    }

    pub(super) async fn account_id(&self, key: &AccessKey) -> Result<String> {
        let result = self.call("GetCallerIdentity", Vec::new(), Some(key)).await?;
        result.account.ok_or_else(|| self.invalid_response())
    }

    async fn assume(
        &self,
        action: &str,
        parameters: Parameters,
        key: Option<&AccessKey>,
    ) -> Result<AccessKey> {
        let result = self.call(action, parameters, key).await?;
        let credentials = result.credentials.ok_or_else(|| self.invalid_response())?;
        let secret = |text: String| SecretString(text.trim().to_owned());
        Ok(AccessKey {
            id: secret(credentials.access_key_id),
            secret: secret(credentials.secret_access_key),
            token: Some(secret(credentials.session_token)),
        })
    }

    async fn call(
        &self,
        action: &str,
        parameters: Parameters,
        key: Option<&AccessKey>,
    ) -> Result<CallResult> {
        let mut body = format!("Action={action}&Version=2011-06-15");
        for (name, value) in parameters {
            body.push_str(&format!("&{name}={}", encode(&value)));
        }
        let content_type = "application/x-www-form-urlencoded";
        let request = self.connection.get().into_post(content_type, body);

        let mut response =
            send_signed(self.connection, self.address, request, "sts", self.region, key).await?;
        if response.status != 200 {
            let code = error_code(&mut response).await;
            let advice =
                format!("{action} failed. Check the credentials, and the role's ARN and trust policy.");
            return Err(service_error(&response, code.as_deref(), &advice));
        }

        let body = response.read_limited(MAX_XML_BYTES).await?;
        let document: Document = quick_xml::de::from_reader(&*body).map_err(|_| self.invalid_response())?;
        Ok(document.result)
    }

    fn invalid_response(&self) -> FetchError {
        FetchError::refused(format!(
            "{} returned an invalid STS response. Check the STS endpoint.",
            self.address
        ))
    }
}

fn role_parameters(role: &AssumeRole) -> Result<Parameters> {
    let seconds = |text: &str| match text.parse::<jiff::SignedDuration>() {
        Ok(duration) if (900..=43_200).contains(&duration.as_secs()) => Ok(duration.as_secs().to_string()),
        _ => Err(FetchError::invalid(
            "The duration of an assumed role must be from 15m to 12h.",
        )),
    };

    let session_name = role.session_name.as_deref().unwrap_or(DEFAULT_SESSION_NAME);
    let duration = role.duration.as_deref().map(seconds).transpose()?;
    let single = [
        ("RoleArn", Some(role.role_arn.clone())),
        ("RoleSessionName", Some(session_name.to_owned())),
        ("DurationSeconds", duration),
        ("ExternalId", role.external_id.clone().map(|id| id.0)),
        ("Policy", role.policy.clone()),
        ("SourceIdentity", role.source_identity.clone()),
    ];
    let mut parameters: Parameters = single
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)))
        .collect();

    add_list(&mut parameters, "PolicyArns", ".arn", &role.policy_arns);
    add_list(&mut parameters, "Tags", ".Key", role.tags.keys());
    add_list(&mut parameters, "Tags", ".Value", role.tags.values());
    add_list(
        &mut parameters,
        "TransitiveTagKeys",
        "",
        &role.transitive_tag_keys,
    );
    Ok(parameters)
}

/// Adds one field of each member of a list, as in `Tags.member.1.Key`.
fn add_list<'a>(
    parameters: &mut Parameters,
    list: &str,
    field: &str,
    values: impl IntoIterator<Item = &'a String>,
) {
    for (value, number) in values.into_iter().zip(1..) {
        parameters.push((format!("{list}.member.{number}{field}"), value.clone()));
    }
}
