//! Closes connections to the local console that come from other users of this computer.
//!
//! The session cookie alone does not keep them out. A browser sends it to every port of the loopback address, so another
//! user's server could receive and reuse it. The listener therefore asks the operating system who owns the *peer*, which is the
//! socket at the other end of a connection. A connection whose owner is unknown is closed.

#[cfg(target_os = "linux")]
mod linux;
#[cfg(all(unix, any(test, not(target_os = "linux"))))]
mod lsof;
#[cfg(windows)]
mod windows;

use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

use axum::serve::Listener;
use tokio::{
    io::AsyncWriteExt as _,
    net::{TcpListener, TcpStream},
    task::spawn_blocking,
    time::timeout,
};

#[cfg(target_os = "linux")]
use self::linux::is_own;
#[cfg(all(unix, not(target_os = "linux")))]
use self::lsof::is_own;
#[cfg(windows)]
use self::windows::is_own;

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);
const REFUSAL: &str = "HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n\
                       The console accepts only programs of the user who started it, and could not confirm that for this \
                       connection. Run the browser as that user, and without a proxy for 127.0.0.1.\n";

pub(crate) struct OwnUserListener(pub(crate) TcpListener);

impl Listener for OwnUserListener {
    type Io = TcpStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (TcpStream, SocketAddr) {
        loop {
            let (stream, peer) = Listener::accept(&mut self.0).await;
            let ports = [peer.port(), self.local_addr().map_or(0, |address| address.port())];
            // The lookups compare ports, and another address can have a socket with the same port.
            let is_accepted = move || peer.ip() == Ipv4Addr::LOCALHOST && is_own(ports);
            let lookup = timeout(LOOKUP_TIMEOUT, spawn_blocking(is_accepted));
            if matches!(lookup.await, Ok(Ok(true))) {
                return (stream, peer);
            }
            tokio::spawn(timeout(LOOKUP_TIMEOUT, refuse(stream)));
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.0.local_addr()
    }
}

/// Closing a socket with unread data would discard the response, so this reads until the peer has closed its end.
async fn refuse(mut stream: TcpStream) -> io::Result<u64> {
    stream.write_all(REFUSAL.as_bytes()).await?;
    stream.shutdown().await?;
    tokio::io::copy(&mut stream, &mut tokio::io::sink()).await
}

#[cfg(all(test, unix))]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn only_a_known_socket_is_accepted() -> io::Result<()> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let stream = TcpStream::connect(listener.local_addr()?)?;
        let port = listener.local_addr()?.port();

        assert!(is_own([stream.local_addr()?.port(), port]));
        assert_eq!(is_own([1, port]), std::env::var_os("WSL_DISTRO_NAME").is_some());
        Ok(())
    }

    /// Only Linux has further loopback addresses by default.
    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn a_connection_from_another_address_is_refused() -> io::Result<()> {
        let mut listener = OwnUserListener(tokio::net::TcpListener::bind("127.0.0.1:0").await?);
        let mut streams = Vec::new();
        for address in [[127, 0, 0, 2], [127, 0, 0, 1]] {
            let socket = tokio::net::TcpSocket::new_v4()?;
            socket.bind((address, 0).into())?;
            streams.push(socket.connect(listener.local_addr()?).await?);
        }

        assert_eq!(listener.accept().await.1, streams[1].local_addr()?);
        Ok(())
    }

    #[test]
    fn lsof_finds_only_the_connecting_socket() -> io::Result<()> {
        if ashlar_testkit::process::find("lsof").is_none() {
            ashlar_testkit::skip::report("needs lsof");
            return Ok(());
        }

        let listener = TcpListener::bind("127.0.0.1:0")?;
        let stream = TcpStream::connect(listener.local_addr()?)?;
        let ports = [stream.local_addr()?.port(), listener.local_addr()?.port()];
        let _accepted = listener.accept()?;
        assert!(lsof::is_own(ports));

        // Only the console's own end remains, as if the peer were in another user's process.
        drop(stream);
        assert!(!lsof::is_own(ports));
        Ok(())
    }
}
