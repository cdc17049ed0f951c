//! TCP relays that notice when an operator is waiting for a server. They do not read or alter the data.

use std::io::{Read as _, Write as _};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::Result;

/// The interval at which the count of transfers is checked.
const POLL: Duration = Duration::from_millis(10);
/// Exceeds the delay of a watch event on an overloaded machine.
const WATCH_TIMEOUT: Duration = Duration::from_secs(15);
/// The last message of a TLS handshake gets no response. It is shorter than this, and a request is longer.
const HANDSHAKE_END_BYTES: usize = 128;

#[derive(Default)]
pub(super) struct Traffic {
    shared: Arc<Shared>,
    listeners: Vec<SocketAddr>,
}

#[derive(Default)]
struct Shared {
    transfers: AtomicUsize,
    /// For each open connection, whether the client was the last to send. With HTTP/1.1, it then awaits a response.
    connections: Mutex<Vec<Weak<AtomicBool>>>,
    is_closed: AtomicBool,
}

impl Traffic {
    /// Returns an address whose connections are forwarded to `server`.
    pub(super) fn relay(&mut self, server: SocketAddr) -> Result<SocketAddr> {
        let listener = TcpListener::bind(("127.0.0.1", 0))?;
        let (address, shared) = (listener.local_addr()?, self.shared.clone());
        self.listeners.push(address);
        thread::spawn(move || {
            let clients = listener.incoming().flatten();
            for client in clients.take_while(|_| !shared.is_closed.load(SeqCst)) {
                // The client sees the error as a closed connection.
                let _ = connect(client, server, &shared);
            }
        });
        Ok(address)
    }

    pub(super) fn transfers(&self) -> usize {
        self.shared.transfers.load(SeqCst)
    }

    /// An operator that has not received a write yet is as quiet as one that has handled it. `transfers` is the count
    /// before the write.
    pub(super) fn wait_for_transfer(&self, transfers: usize) {
        let start = Instant::now();
        while self.transfers() == transfers && start.elapsed() < WATCH_TIMEOUT {
            thread::sleep(POLL);
        }
    }

    /// A number that changes with each transfer, or `None` while a request is unanswered.
    pub(super) fn version(&self) -> Option<usize> {
        let mut connections = self
            .shared
            .connections
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        connections.retain(|connection| connection.strong_count() > 0);
        let mut open = connections.iter().filter_map(Weak::upgrade);
        (!open.any(|is_waiting| is_waiting.load(SeqCst))).then(|| self.transfers())
    }
}

impl Drop for Traffic {
    fn drop(&mut self) {
        self.shared.is_closed.store(true, SeqCst);
        // Wakes the threads that accept connections.
        self.listeners
            .iter()
            .for_each(|address| drop(TcpStream::connect(address)));
    }
}

fn connect(client: TcpStream, server: SocketAddr, shared: &Arc<Shared>) -> Result<()> {
    let is_waiting = Arc::new(AtomicBool::new(false));
    let mut connections = shared.connections.lock().unwrap_or_else(PoisonError::into_inner);
    connections.push(Arc::downgrade(&is_waiting));
    let server = TcpStream::connect(server)?;
    let directions = [
        (client.try_clone()?, server.try_clone()?, true),
        (server, client, false),
    ];
    for (mut from, mut to, is_request) in directions {
        to.set_nodelay(true)?;
        let (shared, is_waiting) = (shared.clone(), is_waiting.clone());
        thread::spawn(move || {
            let mut buffer = [0; 16384];
            while let Ok(length @ 1..) = from.read(&mut buffer) {
                if !is_request || length > HANDSHAKE_END_BYTES {
                    is_waiting.store(is_request, SeqCst);
                }
                shared.transfers.fetch_add(1, SeqCst);
                if to.write_all(&buffer[..length]).is_err() {
                    break;
                }
            }
            let _ = (from.shutdown(Shutdown::Both), to.shutdown(Shutdown::Both));
        });
    }
    Ok(())
}
