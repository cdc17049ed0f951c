//! Accepts connections at a sidecar's address, and forwards them to the provider.
//!
//! This is part of the *relay*, the process that runs a provider in a sidecar's container. A client normally sends
//! gRPC, which is forwarded unchanged. It can instead send `restart::REQUEST` as its first bytes, to ask for a new
//! provider process.

use std::{future::Future, io, os::unix::fs::PermissionsExt, pin::pin, time::Duration};

use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, copy, split},
    net::{TcpListener, UnixListener},
    task::JoinSet,
};

use super::restart;
use crate::proto::{ListenAddress, address::Stream};

const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

/// The connection of a client that waits for a restart of the provider.
pub(super) type RestartRequest = Box<dyn Stream>;

pub(super) enum Listener {
    Unix(UnixListener),
    Tcp(TcpListener),
}

impl Listener {
    async fn accept(&self) -> io::Result<Box<dyn Stream>> {
        Ok(match self {
            Self::Unix(listener) => Box::new(listener.accept().await?.0),
            Self::Tcp(listener) => Box::new(listener.accept().await?.0),
        })
    }
}

pub(super) fn bind(listen: &ListenAddress) -> io::Result<Listener> {
    match listen {
        ListenAddress::Unix(path) => {
            // An earlier relay may have left the socket behind. Removing it does not affect open connections.
            match std::fs::remove_file(path) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
            let listener = UnixListener::bind(path)?;
            std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o660))?;
            Ok(Listener::Unix(listener))
        }
        ListenAddress::Tcp(address) => {
            let listener = std::net::TcpListener::bind(address)?;
            listener.set_nonblocking(true)?;
            Ok(Listener::Tcp(TcpListener::from_std(listener)?))
        }
    }
}

/// Accepts up to `limit` concurrent connections, and forwards each to the provider at `address`. Returns `None` when
/// `stop` completes, or the request of a client that asks for a restart.
pub(super) async fn accept_connections(
    listener: &Listener,
    address: &ListenAddress,
    limit: usize,
    connections: &mut JoinSet<Option<RestartRequest>>,
    stop: impl Future<Output = ()>,
) -> Option<RestartRequest> {
    let stop = pin!(stop);
    let accept = async {
        loop {
            let accepted = tokio::select! {
                Some(finished) = connections.join_next() => match finished {
                    Ok(Some(request)) => return request,
                    _ => continue,
                },
                accepted = listener.accept(), if connections.len() < limit => accepted,
            };
            match accepted {
                Ok(stream) => {
                    connections.spawn(forward(stream, address.clone()));
                }
                // The cause may be temporary, such as a lack of descriptors, and exiting could interrupt an apply.
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a sidecar connection");
                    tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
                }
            }
        }
    };

    tokio::select! {
        request = accept => Some(request),
        () = stop => None,
    }
}

/// Copies bytes in both directions until either side closes. If the client requests a restart instead, returns its
/// connection.
///
/// This does not wait for both sides to close. Otherwise, a hung provider would keep the connections of departed
/// clients open, and they would count against the connection limit.
async fn forward(client: Box<dyn Stream>, address: ListenAddress) -> Option<RestartRequest> {
    // The client sees a failure as a closed connection.
    let provider = address.connect().await.ok()?;
    let (mut from_client, mut to_client) = split(client);
    let (mut from_provider, mut to_provider) = split(provider);

    // The first bytes are held back for as long as they could be a restart request.
    let mut preface = Vec::new();
    let requests = async {
        while preface.len() < restart::REQUEST.len() && restart::REQUEST.starts_with(&preface) {
            preface.push(from_client.read_u8().await?);
        }
        if preface != *restart::REQUEST {
            to_provider.write_all(&preface).await?;
            copy(&mut from_client, &mut to_provider).await?;
        }
        io::Result::Ok(())
    };

    tokio::select! {
        _ = requests => {}
        _ = copy(&mut from_provider, &mut to_client) => {}
    }

    (preface == *restart::REQUEST).then(|| from_client.unsplit(to_client))
}

#[cfg(test)]
mod tests {
    use tokio::net::UnixStream;

    use super::*;

    #[tokio::test]
    async fn limits_connections_and_stops_accepting_on_request() {
        let directory = tempfile::tempdir().unwrap();
        let (path, plugin_path) = (directory.path().join("s"), directory.path().join("inside"));
        // The fake plugin sends one byte on each connection, and leaves it open.
        let plugin = UnixListener::bind(&plugin_path).unwrap();
        tokio::spawn(async move {
            let mut open = Vec::new();
            while let Ok((mut stream, _)) = plugin.accept().await {
                tokio::io::AsyncWriteExt::write_all(&mut stream, b"x")
                    .await
                    .unwrap();
                open.push(stream);
            }
        });
        let listener = bind(&ListenAddress::Unix(path.clone())).unwrap();
        let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
        let accepting = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            let stop = async { drop(stopped.await) };
            accept_connections(
                &listener,
                &ListenAddress::Unix(plugin_path),
                2,
                &mut connections,
                stop,
            )
            .await;
            connections.len()
        });
        let mut first = UnixStream::connect(&path).await.unwrap();
        let mut second = UnixStream::connect(&path).await.unwrap();
        let mut third = UnixStream::connect(&path).await.unwrap();
        assert_eq!(first.read_u8().await.unwrap(), b'x');
        assert_eq!(second.read_u8().await.unwrap(), b'x');
        let timeout = Duration::from_millis(50);
        assert!(
            tokio::time::timeout(timeout, third.read_u8()).await.is_err(),
            "the third client must wait"
        );
        drop(first);
        assert_eq!(third.read_u8().await.unwrap(), b'x');
        stop.send(()).unwrap();
        assert!(
            (1..=2).contains(&accepting.await.unwrap()),
            "open connections remain"
        );
    }
}
