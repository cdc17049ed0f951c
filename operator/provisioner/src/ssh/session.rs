//! Opens an SSH session, with retries and an optional bastion host, and runs commands in it.
//!
//! Behavior reference: Terraform `communicator/ssh`.

use std::{sync::Arc, time::Duration};

use ashlar_sources::{FetchError, rsa_key};
use russh::{
    Channel, ChannelMsg, Pty,
    client::{self, Msg},
    keys::{Algorithm, EcdsaCurve, PublicKey},
};
use tokio::time::{Instant, sleep_until, timeout, timeout_at};

use super::{
    auth::{ConnectError, authenticate},
    host_key::{Client, HostKeyVerifier},
};
use crate::{
    connection::{Connection, Endpoint},
    policy::ProvisionerPolicy,
};

/// The delay between connection attempts, which doubles up to the maximum.
const INITIAL_RETRY_DELAY: Duration = Duration::from_secs(1);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(20);
/// The longest connection timeout, a century. A longer one could overflow the deadline.
const MAX_CONNECT_TIMEOUT: Duration = Duration::from_secs(100 * 365 * 24 * 3600);
/// The time limit for operations that a connected server should complete immediately.
pub(crate) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(120);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(15);

/// Whether a remote command gets a pseudo-terminal.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Terminal {
    None,
    Allocated,
}

/// An authenticated SSH connection, which closes when dropped.
pub(crate) struct Session {
    handle: Client,
    /// The connection to the bastion host, which must stay open because it carries the session.
    _bastion: Option<Client>,
}

impl Session {
    /// Connects and authenticates. Retries until the connection's timeout, because the host may have just been created.
    pub(crate) async fn open(connection: &Connection, policy: &ProvisionerPolicy) -> Result<Self, String> {
        let deadline = Instant::now() + connection.timeout.min(MAX_CONNECT_TIMEOUT);
        let mut delay = INITIAL_RETRY_DELAY;
        let mut last_error = "the connection timed out".to_owned();
        loop {
            match timeout_at(deadline, Self::attempt(connection, policy)).await {
                Ok(Ok(session)) => return Ok(session),
                Ok(Err(ConnectError::Permanent(reason))) => return Err(reason),
                Ok(Err(ConnectError::Transient(reason))) => last_error = reason,
                // The deadline has passed, which is reported below with the error of the previous attempt.
                Err(_) => {}
            }

            let next = Instant::now() + delay;
            if next >= deadline {
                let target = &connection.target;
                let seconds = connection.timeout.as_secs();
                return Err(format!(
                    "Failed to connect to {target} within {seconds} s: {last_error}"
                ));
            }
            sleep_until(next).await;
            delay = (delay * 2).min(MAX_RETRY_DELAY);
        }
    }

    async fn attempt(connection: &Connection, policy: &ProvisionerPolicy) -> Result<Self, ConnectError> {
        let target = &connection.target;
        let (handle, _bastion) = match &connection.bastion {
            None => (connect_directly(target, policy).await?, None),
            Some(bastion) => {
                let tunnel = connect_directly(bastion, policy).await?;
                let tunnel = authenticate(tunnel, bastion, connection, policy).await?;
                let channel = tunnel
                    .channel_open_direct_tcpip(target.host.as_str(), u32::from(target.port), "127.0.0.1", 0)
                    .await
                    .map_err(|error| {
                        ConnectError::Transient(format!(
                            "the bastion host {bastion} could not connect to {target}: {error}"
                        ))
                    })?;
                (handshake(channel.into_stream(), target).await?, Some(tunnel))
            }
        };
        let handle = authenticate(handle, target, connection, policy).await?;
        Ok(Self { handle, _bastion })
    }

    /// Starts a command on a new channel.
    pub(crate) async fn command(&self, command: &str, terminal: Terminal) -> Result<Channel<Msg>, String> {
        let connection_lost = |error: russh::Error| format!("the connection was lost: {error}");
        let opened = timeout(RESPONSE_TIMEOUT, self.handle.channel_open_session()).await;
        let channel = opened.map_err(|_| timeout_message())?.map_err(connection_lost)?;

        if terminal == Terminal::Allocated {
            let modes = [
                (Pty::ECHO, 0),
                (Pty::TTY_OP_ISPEED, 14_400),
                (Pty::TTY_OP_OSPEED, 14_400),
            ];
            let want_reply = false;
            let (columns, rows) = (80, 40);
            channel
                .request_pty(want_reply, "xterm", columns, rows, 0, 0, &modes)
                .await
                .map_err(connection_lost)?;
        }

        // With a reply, a server that rejects the command sends `ChannelMsg::Failure`.
        let want_reply = true;
        channel.exec(want_reply, command).await.map_err(connection_lost)?;
        Ok(channel)
    }

    /// Runs a command without a time limit, and streams its output to `on_output`.
    pub(crate) async fn run(&self, command: &str, mut on_output: impl FnMut(&[u8])) -> Result<(), String> {
        let mut channel = self.command(command, Terminal::Allocated).await?;

        // The exit status and the end of the output can arrive in either order.
        let mut result = None;
        let mut saw_eof = false;
        while !(saw_eof && result.is_some())
            && let Some(message) = channel.wait().await
        {
            match message {
                ChannelMsg::Data { data } | ChannelMsg::ExtendedData { data, .. } => on_output(&data),
                ChannelMsg::ExitStatus { exit_status: 0 } => result = Some(Ok(())),
                ChannelMsg::ExitStatus { exit_status } => {
                    result = Some(Err(format!("the command exited with status {exit_status}")));
                }
                ChannelMsg::ExitSignal { signal_name, .. } => {
                    result = Some(Err(format!(
                        "the command was terminated by signal {signal_name:?}"
                    )));
                }
                ChannelMsg::Failure => return Err(COMMAND_REJECTED.to_owned()),
                ChannelMsg::Eof => saw_eof = true,
                ChannelMsg::Close => break,
                _ => {}
            }
        }
        result.unwrap_or_else(|| Err("the connection was lost before the command finished".to_owned()))
    }
}

pub(crate) const COMMAND_REJECTED: &str = "the SSH server rejected the request to run a command";

pub(crate) fn timeout_message() -> String {
    let seconds = RESPONSE_TIMEOUT.as_secs();
    format!("the remote host did not respond within {seconds} s")
}

/// Connects to a host if the egress policy allows it.
async fn connect_directly(endpoint: &Endpoint, policy: &ProvisionerPolicy) -> Result<Client, ConnectError> {
    match policy.reach.connect(&endpoint.host, endpoint.port).await {
        Ok(stream) => handshake(stream, endpoint).await,
        Err(error) => match error
            .get_ref()
            .and_then(|inner| inner.downcast_ref::<FetchError>())
        {
            // The egress policy denied the address, so a retry cannot succeed.
            Some(denied) => Err(ConnectError::Permanent(denied.text.clone())),
            None => Err(ConnectError::Transient(error.to_string())),
        },
    }
}

/// Performs the SSH handshake on `stream`, and verifies the host key.
async fn handshake<S>(stream: S, endpoint: &Endpoint) -> Result<Client, ConnectError>
where
    S: tokio::io::AsyncRead + tokio::io::AsyncWrite + Unpin + Send + 'static,
{
    let mut config = client::Config::default();
    config.keepalive_interval = Some(KEEPALIVE_INTERVAL);

    let key = endpoint.host_key.as_deref().map(PublicKey::from_openssh);
    let Ok(key) = key.transpose() else {
        let reason = format!("The host key configured for {endpoint} is not a public key in OpenSSH format.");
        return Err(ConnectError::Permanent(reason));
    };
    if let Some(key) = &key {
        // A server can have several host keys. Offer only the algorithms of the configured key, so that the server
        // presents that key. The configured key can also be that of a CA, so accept host certificates too.
        config.preferred.key = rsa_key::host_key_algorithms(key).into();
        let curves = [EcdsaCurve::NistP256, EcdsaCurve::NistP384, EcdsaCurve::NistP521];
        let ecdsa = curves.map(|curve| Algorithm::Ecdsa { curve });
        config.preferred.host_key_certificates = [Algorithm::Ed25519].into_iter().chain(ecdsa).collect();
    }

    let host = endpoint.host.clone();
    let client = client::connect_stream(Arc::new(config), stream, HostKeyVerifier { host, key }).await;
    client.map_err(|error| match error {
        russh::Error::UnknownKey => ConnectError::Permanent(format!(
            "Host key verification failed for {endpoint}. The server presented neither the configured key \
             nor a valid host certificate signed by that key. Check host_key or bastion_host_key. If \
             the key is correct, another server may be impersonating the host."
        )),
        error => ConnectError::Transient(error.to_string()),
    })
}
