//! Opens authenticated SSH connections. Host keys and user keys can be Ed25519, ECDSA or RSA.

mod known_hosts;

use std::{sync::Arc, time::Duration};

use ashlar_net::address::Address;
use russh::{
    client,
    keys::{Algorithm, HashAlg, PrivateKeyWithHashAlg, PublicKey, PublicKeyOrCertificate, decode_secret_key},
};

use crate::{
    auth::{Credentials, rsa_key},
    egress::EgressPolicy,
    error::{FetchError, Result, chain, wrapped_error},
};

/// Connects to an allowed address, verifies the host key and authenticates.
pub(crate) async fn connect(
    egress: &EgressPolicy,
    credentials: &Credentials,
    address: &Address,
) -> Result<client::Handle<HostKeyVerifier>> {
    let known = credentials.known_hosts.as_deref().ok_or_else(|| {
        FetchError::denied(format!(
            "Cannot verify the SSH server of {address} because the credentials have no known_hosts key. \
             Run `ssh-keyscan {}`, verify the fingerprints, and add the output as known_hosts.",
            address.host
        ))
    })?;
    let keys = known_hosts::host_keys(known, &address.host, address.port())?;

    let mut config = client::Config::default();
    config.keepalive_interval = Some(Duration::from_secs(15));
    let mut algorithms: Vec<Algorithm> = keys.iter().flat_map(rsa_key::host_key_algorithms).collect();
    algorithms.dedup();
    config.preferred.key = algorithms.into();

    let stream = egress.connect(&address.host, address.port()).await;
    let stream = stream
        .map_err(|error| wrapped_error(&error).unwrap_or_else(|| connection_failed(address, &error)))?;

    let verifier = HostKeyVerifier {
        keys,
        address: address.to_string(),
    };
    let handshake_error = |error: HandshakeError| match error {
        HandshakeError::HostKey(error) => error,
        HandshakeError::Ssh(error @ russh::Error::NoCommonAlgo { .. }) => FetchError::denied(format!(
            "SSH negotiation with {address} failed: {error}. Check that known_hosts has a key type that \
             the server offers."
        )),
        HandshakeError::Ssh(error) => connection_failed(address, &error),
    };
    let mut session = client::connect_stream(Arc::new(config), stream, verifier)
        .await
        .map_err(handshake_error)?;

    if !log_in(&mut session, credentials, address).await? {
        return Err(FetchError::denied(format!(
            "SSH authentication to {address} failed. Check the user name and the private key (identity) or \
             password."
        )));
    }
    Ok(session)
}

pub(crate) fn connection_failed(address: &Address, error: &dyn std::error::Error) -> FetchError {
    FetchError::unreachable(format!("Failed to connect to {address}: {}.", chain(error)))
}

/// Authenticates with the private key, the password or nothing, and returns whether the server accepted that.
async fn log_in(
    session: &mut client::Handle<HostKeyVerifier>,
    credentials: &Credentials,
    address: &Address,
) -> Result<bool> {
    let connection_error = |error: russh::Error| {
        FetchError::unreachable(format!(
            "The connection to {address} failed during SSH authentication: {error}."
        ))
    };
    let user = credentials.username.clone().unwrap_or_else(|| "git".to_owned());

    let result = match (&credentials.identity, &credentials.password) {
        (Some(identity), passphrase) => {
            if let Some(key) = rsa_key::read(identity)? {
                return rsa_key::log_in(session, &user, key)
                    .await
                    .map_err(connection_error);
            }
            let key = decode_secret_key(identity, passphrase.as_deref()).map_err(|_| {
                FetchError::invalid(format!(
                    "Failed to read the private key (identity) for {address}. Use an Ed25519, ECDSA or \
                     unencrypted RSA key in PEM format, and check its passphrase (password)."
                ))
            })?;
            let key = PrivateKeyWithHashAlg::new(Arc::new(key), Some(HashAlg::Sha256));
            session.authenticate_publickey(user, key).await
        }
        (None, Some(password)) => session.authenticate_password(user, password.clone()).await,
        (None, None) => session.authenticate_none(user).await,
    };
    Ok(result.map_err(connection_error)?.success())
}

/// Accepts only the listed host keys. The check precedes authentication, so an unknown server never receives
/// credentials.
pub(crate) struct HostKeyVerifier {
    keys: Vec<PublicKey>,
    address: String,
}

#[derive(Debug)]
pub(crate) enum HandshakeError {
    HostKey(FetchError),
    Ssh(russh::Error),
}

impl From<russh::Error> for HandshakeError {
    fn from(error: russh::Error) -> Self {
        Self::Ssh(error)
    }
}

impl client::Handler for HostKeyVerifier {
    type Error = HandshakeError;

    async fn check_server_key(&mut self, presented: &PublicKeyOrCertificate) -> Result<bool, HandshakeError> {
        let known = match presented {
            PublicKeyOrCertificate::PublicKey { key, .. } => {
                self.keys.iter().any(|known| known.key_data() == key.key_data())
            }
            PublicKeyOrCertificate::Certificate(_) => false,
        };
        if known {
            return Ok(true);
        }
        Err(HandshakeError::HostKey(FetchError::denied(format!(
            "The host key of {} does not match known_hosts. The connection may have been intercepted. If \
             the key was rotated, verify the new key and update known_hosts.",
            self.address
        ))))
    }
}
