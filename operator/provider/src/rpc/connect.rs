//! Opens the gRPC channel to a plugin, over a Unix socket or TCP.
//!
//! A plugin is either a child process or a *sidecar*, which is already running in another container. As in go-plugin,
//! child processes use mutual TLS and sidecars use no encryption.

use std::{
    io,
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    task::{Context, Poll, ready},
};

use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_rustls::TlsConnector;
use tonic::transport::{Channel, Endpoint, Error};
use tower::service_fn;

use crate::proto::{ListenAddress, address::Stream};

/// The HTTP/2 flow control window of one stream. It is large enough that a schema or a state does not wait for window
/// updates.
const STREAM_WINDOW: u32 = 4 << 20;
/// The HTTP/2 flow control window of the whole connection.
///
/// The `h2` crate charges 256 bytes for each unread frame, and closes the connection if the total exceeds half of this
/// window. This window is so large that a stream of small messages exhausts `STREAM_WINDOW` before it reaches that
/// limit. A slow reader therefore delays the provider, but does not close the connection.
const CONNECTION_WINDOW: u32 = 1 << 30;

/// Connects to a child process with mutual TLS.
pub(crate) async fn connect(address: ListenAddress, tls: TlsConnector) -> Result<Channel, Error> {
    let connector = service_fn(move |_| {
        let address = address.clone();
        let tls = tls.clone();
        async move {
            let name = ServerName::try_from("localhost").map_err(io::Error::other)?;
            let stream = address.connect().await?;
            tls.connect(name, stream).await.map(TokioIo::new)
        }
    });

    endpoint().connect_with_connector(connector).await
}

/// Connects to a sidecar. Calls `on_disconnect` when the connection closes.
pub(crate) async fn attach(address: ListenAddress, on_disconnect: OnDisconnect) -> Result<Channel, Error> {
    let has_connected = Arc::new(AtomicBool::new(false));
    let connector = service_fn(move |_| {
        let address = address.clone();
        let on_disconnect = on_disconnect.clone();
        let has_connected = has_connected.clone();
        async move {
            if has_connected.swap(true, Ordering::SeqCst) {
                // Never reconnect: the sidecar may have restarted and lost its configuration.
                return Err(io::Error::other("the connection was lost"));
            }
            let stream = address.connect().await?;
            Ok(TokioIo::new(MonitoredStream {
                stream,
                on_disconnect,
            }))
        }
    });

    endpoint().connect_with_connector(connector).await
}

pub(crate) type OnDisconnect = Arc<dyn Fn() + Send + Sync>;

/// A stream that reports when it is closed or fails.
struct MonitoredStream {
    stream: Box<dyn Stream>,
    on_disconnect: OnDisconnect,
}

impl AsyncRead for MonitoredStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let filled_before = buffer.filled().len();
        let has_capacity = buffer.remaining() > 0;
        let read = ready!(Pin::new(&mut self.stream).poll_read(context, buffer));

        let is_closed = has_capacity && buffer.filled().len() == filled_before;
        if read.is_err() || is_closed {
            (self.on_disconnect)();
        }
        Poll::Ready(read)
    }
}

impl AsyncWrite for MonitoredStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = ready!(Pin::new(&mut self.stream).poll_write(context, bytes));
        if written.is_err() {
            (self.on_disconnect)();
        }
        Poll::Ready(written)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

fn endpoint() -> Endpoint {
    // The `http` scheme disables tonic's own TLS. `localhost` is the name in both certificates.
    Endpoint::from_static("http://localhost")
        .initial_stream_window_size(STREAM_WINDOW)
        .initial_connection_window_size(CONNECTION_WINDOW)
}
