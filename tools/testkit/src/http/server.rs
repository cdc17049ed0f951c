//! Serves plain HTTP on loopback.

use std::io::{BufReader, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result};

use super::{Request, Response};

const READ_TIMEOUT: Duration = Duration::from_secs(60);

/// Serves each connection on its own thread, until it is dropped.
pub struct Server {
    address: SocketAddr,
    is_stopped: Arc<AtomicBool>,
}

impl Server {
    /// Listens on a free port. If `respond` fails, the connection is closed without a response.
    ///
    /// `respond` does not receive an incomplete request, as from a client that was killed.
    pub fn start(respond: impl Fn(Request) -> Result<Response> + Send + Sync + 'static) -> Result<Self> {
        Self::start_at(SocketAddr::from(([127, 0, 0, 1], 0)), respond)
    }

    /// Like [`Self::start`], on this address.
    pub fn start_at(
        address: SocketAddr,
        respond: impl Fn(Request) -> Result<Response> + Send + Sync + 'static,
    ) -> Result<Self> {
        let listener = TcpListener::bind(address).with_context(|| format!("cannot listen on {address}"))?;
        let server = Self {
            address: listener.local_addr()?,
            is_stopped: Arc::default(),
        };

        let is_stopped = server.is_stopped.clone();
        let respond = Arc::new(respond);
        thread::spawn(move || {
            let clients = listener.incoming().flatten();
            for client in clients.take_while(|_| !is_stopped.load(Ordering::SeqCst)) {
                let respond = respond.clone();
                thread::spawn(move || exchange(&client, &*respond));
            }
        });
        Ok(server)
    }

    /// The address on which the server listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The base URL, without a trailing slash.
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Leaves the server running until the process ends.
    pub fn detach(self) {
        std::mem::forget(self);
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::SeqCst);
        // A connection wakes the listening thread.
        drop(TcpStream::connect(self.address));
    }
}

fn exchange(mut client: &TcpStream, respond: &dyn Fn(Request) -> Result<Response>) -> Result<()> {
    client.set_read_timeout(Some(READ_TIMEOUT))?;
    let request = Request::read(&mut BufReader::new(client))?;
    let is_head = request.method == "HEAD";

    let response = respond(request)?;
    let bytes = match is_head {
        true => response.head().into_bytes(),
        false => response.encode(),
    };
    Ok(client.write_all(&bytes)?)
}
