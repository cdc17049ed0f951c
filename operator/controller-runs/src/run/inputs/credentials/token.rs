//! Obtains and renews the tokens of a Workspace's ServiceAccount.

use std::{io, path::PathBuf, time::Duration};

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

pub(super) struct Token {
    pub(super) api: Api<ServiceAccount>,
    pub(super) account: String,
    pub(super) settings: ServiceAccountToken,
    /// In a Job, the directory in which the kubelet keeps the tokens current.
    pub(super) projected: Option<PathBuf>,
}

impl Token {
    /// Returns a token, and the time until it must be obtained again.
    pub(super) async fn obtain(&self) -> Result<(String, Duration), CredentialError> {
        if let Some(directory) = &self.projected {
            let token = std::fs::read_to_string(directory.join(token_file(&self.settings)))?;
            return Ok((token, PROJECTED_POLL));
        }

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
