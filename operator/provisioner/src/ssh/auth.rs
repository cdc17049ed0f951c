//! Authenticates an SSH user with a password, the agent, or an Ed25519, ECDSA or RSA key.
//!
//! Behavior reference: Terraform `communicator/ssh`.

use std::sync::Arc;

use ashlar_sources::rsa_key;
use russh::{
    client::{AuthResult, KeyboardInteractiveAuthResponse},
    keys::{
        Algorithm, Certificate, HashAlg, PrivateKeyWithHashAlg,
        agent::{AgentIdentity, client::AgentClient},
        decode_secret_key,
    },
};

use super::host_key::Client;
use crate::{
    connection::{Connection, Endpoint},
    policy::ProvisionerPolicy,
};

/// Limits the keyboard-interactive exchange, so that a server cannot prompt forever.
const MAX_PROMPT_ROUNDS: usize = 8;

/// A failure to connect or authenticate.
pub(super) enum ConnectError {
    /// A retry may succeed, for example because the host is still booting.
    Transient(String),
    /// A retry cannot succeed.
    Permanent(String),
}

impl ConnectError {
    fn lost(endpoint: &Endpoint, error: russh::Error) -> Self {
        Self::Transient(format!(
            "the connection to {endpoint} was lost during authentication: {error}"
        ))
    }
}

/// Tries the private key, the password and the agent, in that order.
pub(super) async fn authenticate(
    mut handle: Client,
    endpoint: &Endpoint,
    connection: &Connection,
    policy: &ProvisionerPolicy,
) -> Result<Client, ConnectError> {
    let connection_lost = |error| ConnectError::lost(endpoint, error);
    if endpoint.private_key.is_some() && try_private_key(&mut handle, endpoint).await? {
        return Ok(handle);
    }

    if let Some(password) = &endpoint.password {
        let accepted = try_password(&mut handle, &endpoint.user, password).await;
        if accepted.map_err(connection_lost)? {
            return Ok(handle);
        }
    }

    let uses_agent = connection.agent.unwrap_or(policy.agent.is_some());
    if uses_agent && try_agent(&mut handle, endpoint, connection, policy).await? {
        return Ok(handle);
    }

    // Without any credentials, try the `none` method, which succeeds if the server requires no authentication.
    if endpoint.private_key.is_none() && endpoint.password.is_none() && !uses_agent {
        let response = handle.authenticate_none(&*endpoint.user).await;
        if response.map_err(connection_lost)?.success() {
            return Ok(handle);
        }
    }

    // The failure is transient, because a host that is still booting may not have created the user yet.
    Err(ConnectError::Transient(format!(
        "authentication failed for {endpoint}; check the user and credentials in the connection block"
    )))
}

async fn try_private_key(handle: &mut Client, endpoint: &Endpoint) -> Result<bool, ConnectError> {
    let user = endpoint.user.as_str();
    let pem = endpoint.private_key.as_deref().unwrap_or_default();
    let connection_lost = |error| ConnectError::lost(endpoint, error);
    let invalid_key = || {
        ConnectError::Permanent(format!(
            "Invalid private key for {endpoint}. Use a PEM-encoded Ed25519, ECDSA or RSA key without a \
             passphrase."
        ))
    };

    if endpoint.certificate.is_none()
        && let Some(key) = rsa_key::read(pem).map_err(|_| invalid_key())?
    {
        return rsa_key::log_in(handle, user, key).await.map_err(connection_lost);
    }

    let key = Arc::new(decode_secret_key(pem, None).map_err(|_| invalid_key())?);
    let key = PrivateKeyWithHashAlg::new(key, Some(HashAlg::Sha256));
    let response = match &endpoint.certificate {
        None => handle.authenticate_publickey(user, key).await,
        Some(text) => {
            let certificate = Certificate::from_openssh(text).map_err(|_| {
                ConnectError::Permanent(format!(
                    "The certificate for {endpoint} is not in OpenSSH format."
                ))
            })?;
            handle.authenticate_openssh_cert(user, key, certificate).await
        }
    };
    Ok(response.map_err(connection_lost)?.success())
}

/// Tries password authentication, and then answers every keyboard-interactive prompt with the password.
async fn try_password(handle: &mut Client, user: &str, password: &str) -> Result<bool, russh::Error> {
    if handle.authenticate_password(user, password).await?.success() {
        return Ok(true);
    }

    let mut response = handle
        .authenticate_keyboard_interactive_start(user, None::<String>)
        .await?;
    for _ in 0..MAX_PROMPT_ROUNDS {
        let prompts = match response {
            KeyboardInteractiveAuthResponse::Success => return Ok(true),
            KeyboardInteractiveAuthResponse::Failure { .. } => return Ok(false),
            KeyboardInteractiveAuthResponse::InfoRequest { prompts, .. } => prompts,
        };
        let answers = prompts.iter().map(|_| password.to_owned()).collect();
        response = handle.authenticate_keyboard_interactive_respond(answers).await?;
    }
    Ok(false)
}

async fn try_agent(
    handle: &mut Client,
    endpoint: &Endpoint,
    connection: &Connection,
    policy: &ProvisionerPolicy,
) -> Result<bool, ConnectError> {
    let Some(socket) = &policy.agent else {
        let reason = "No SSH agent is available. Use private_key or password instead, or set SSH_AUTH_SOCK \
            for a local run.";
        return Err(ConnectError::Permanent(reason.to_owned()));
    };

    let agent_error = |error| ConnectError::Permanent(format!("Failed to query the SSH agent: {error}"));
    let mut agent = AgentClient::connect_uds(socket).await.map_err(agent_error)?;
    let mut keys = agent.request_identities().await.map_err(agent_error)?;
    if let Some(preferred) = &connection.agent_identity {
        // `false` sorts first, so the preferred key moves to the front.
        keys.sort_by_key(|key| !key.comment().ends_with(&**preferred));
    }

    for key in keys {
        let response = match key {
            AgentIdentity::PublicKey { key, .. } => {
                let hash = matches!(key.algorithm(), Algorithm::Rsa { .. }).then_some(HashAlg::Sha256);
                handle
                    .authenticate_publickey_with(&*endpoint.user, key, hash, &mut agent)
                    .await
            }
            AgentIdentity::Certificate { certificate, .. } => {
                handle
                    .authenticate_certificate_with(&*endpoint.user, certificate, None, &mut agent)
                    .await
            }
        };
        if matches!(response, Ok(AuthResult::Success)) {
            return Ok(true);
        }
    }
    Ok(false)
}
