//! Obtains and renews the tokens of a Workspace's ServiceAccount.

use std::{collections::BTreeMap, io, path::PathBuf, time::Duration};

use ashlar_api::ServiceAccountToken;
use ashlar_controller_model::{
    kubernetes::field_manager::post_params, reporting::message::api_error, run::job::token_file,
};
use jiff::Timestamp;
use k8s_openapi::api::{
    authentication::v1::{TokenRequest, TokenRequestSpec},
    core::v1::ServiceAccount,
};
use kube::Api;

const PROJECTED_POLL: Duration = Duration::from_secs(30);
const DEFAULT_TOKEN_SECONDS: i32 = 3600;
pub(super) const RENEWAL_RETRY: Duration = Duration::from_secs(10);

#[derive(Debug, thiserror::Error)]
pub(in crate::run) enum CredentialError {
    #[error("Failed to write the credential files: {0}.")]
    Io(#[from] io::Error),
    #[error("Failed to request a token for ServiceAccount {account:?}: {}.", api_error(.cause))]
    Token {
        account: String,
        cause: Box<kube::Error>,
    },
}

/// Where a process gets the tokens of a ServiceAccount.
#[derive(Clone)]
pub enum TokenSource {
    /// From the API server.
    Requested,
    /// From the directory in which the kubelet keeps those of the Pod's account current.
    Projected(PathBuf),
    /// From the operator, by file name. They last as long as the run. A Pod that runs as the apply account gets those of
    /// the ordinary account in this way.
    Given(BTreeMap<String, String>),
}

pub(super) struct Token {
    pub(super) api: Api<ServiceAccount>,
    pub(super) account: String,
    pub(super) settings: ServiceAccountToken,
    pub(super) source: TokenSource,
}

impl Token {
    /// Returns a token, and the time until it must be obtained again.
    pub(super) async fn obtain(&self) -> Result<(String, Duration), CredentialError> {
        let file = token_file(&self.settings);
        match &self.source {
            TokenSource::Requested => self.request().await,
            TokenSource::Projected(directory) => {
                Ok((std::fs::read_to_string(directory.join(file))?, PROJECTED_POLL))
            }
            TokenSource::Given(tokens) => {
                let token = tokens
                    .get(&file)
                    .ok_or_else(|| io::Error::other("a token is missing"))?;
                Ok((token.clone(), Duration::MAX))
            }
        }
    }

    async fn request(&self) -> Result<(String, Duration), CredentialError> {
        let seconds = self.settings.expiration_seconds.unwrap_or(DEFAULT_TOKEN_SECONDS);
        let request = TokenRequest {
            spec: Some(TokenRequestSpec {
                audiences: self.settings.audience.clone().map(|audience| vec![audience]),
                expiration_seconds: Some(seconds.into()),
                ..TokenRequestSpec::default()
            }),
            ..TokenRequest::default()
        };
        let issued = self
            .api
            .create_token_request(&self.account, &post_params(), &request)
            .await;
        let issued = issued.map_err(|cause| CredentialError::Token {
            account: self.account.clone(),
            cause: Box::new(cause),
        })?;
        let status = issued.status.unwrap_or_default();

        // Renew after half of the token's real lifetime, because the API server may grant less than was requested.
        #[expect(
            clippy::disallowed_methods,
            reason = "the API server verifies the token with its own clock"
        )]
        let remaining = |end: Timestamp| Duration::try_from(end.duration_since(Timestamp::now())).ok();
        let lifetime = status.expiration_timestamp.and_then(|end| remaining(end.0));
        let delay = (lifetime.unwrap_or_default() / 2).max(RENEWAL_RETRY);
        Ok((status.token.unwrap_or_default(), delay))
    }

    /// Passes each new token to `store`, until the future is dropped.
    pub(super) async fn renew(self, mut delay: Duration, store: impl Fn(&str) -> std::io::Result<()>) {
        loop {
            tokio::time::sleep(delay).await;
            let renewed = self.obtain().await.and_then(|(token, delay)| {
                store(&token)?;
                Ok(delay)
            });
            delay = renewed.unwrap_or_else(|error| {
                tracing::warn!(%error, "failed to renew a token; retrying");
                RENEWAL_RETRY
            });
        }
    }
}
