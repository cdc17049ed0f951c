//! Limits the connections of a listener and the bytes of their requests.
//!
//! At a limit, the oldest slow client is *displaced*, which closes its connection. A client counts as slow unless it is
//! waiting for the server.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use parking_lot::Mutex;
use tokio::{
    sync::oneshot,
    time::{Instant, sleep},
};

pub(crate) const MAX_CONNECTIONS: usize = 256;
/// A connection is not displaced by a new one before this age. Otherwise, clients that keep reconnecting could displace a
/// fast client before it has sent its request.
const MIN_AGE: Duration = Duration::from_millis(500);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The open connections of one listener.
pub(crate) struct Clients {
    /// The limit for the buffered bytes of all connections together.
    max_bytes: usize,
    /// The connections by ID, which is the order of their arrival.
    entries: Mutex<BTreeMap<u64, Entry>>,
}

struct Entry {
    since: Instant,
    /// The size of the request's buffer.
    bytes: usize,
    /// Whether the client is waiting for the server, and therefore cannot be displaced.
    is_waiting: bool,
    disconnect: oneshot::Sender<()>,
}

/// One connection, which counts against the limits until this is dropped.
pub(crate) struct Client {
    clients: Arc<Clients>,
    id: u64,
}

impl Clients {
    pub(crate) fn new(max_bytes: usize) -> Arc<Self> {
        Arc::new(Self {
            max_bytes,
            entries: Mutex::default(),
        })
    }

    /// Adds a connection, whose `id` exceeds all earlier ones. The receiver gets a value if the connection is displaced.
    pub(crate) async fn admit(self: &Arc<Self>, id: u64) -> (Client, oneshot::Receiver<()>) {
        while !self.free_connection() {
            sleep(POLL_INTERVAL).await;
        }

        let (disconnect, displaced) = oneshot::channel();
        let entry = Entry {
            since: Instant::now(),
            bytes: 0,
            is_waiting: false,
            disconnect,
        };
        self.entries.lock().insert(id, entry);
        let client = Client {
            clients: self.clone(),
            id,
        };
        (client, displaced)
    }

    /// Whether another connection fits, if necessary after displacing one.
    fn free_connection(&self) -> bool {
        let mut entries = self.entries.lock();
        entries.len() < MAX_CONNECTIONS || displace(&mut entries, |entry| entry.since.elapsed() >= MIN_AGE)
    }
}

impl Client {
    /// Records the size of the request's buffer, and displaces slow clients while all buffers together exceed the limit.
    /// A client within its equal share of that limit is never displaced for memory.
    pub(crate) fn set_buffered(&self, bytes: usize) {
        let mut entries = self.clients.entries.lock();
        entries.entry(self.id).and_modify(|entry| entry.bytes = bytes);

        let max_bytes = self.clients.max_bytes;
        let equal_share = max_bytes / MAX_CONNECTIONS;
        while entries.values().map(|entry| entry.bytes).sum::<usize>() > max_bytes {
            if !displace(&mut entries, |entry| entry.bytes > equal_share) {
                break;
            }
        }
    }

    /// Records whether the client is waiting for the server's response.
    pub(crate) fn set_waiting(&self, is_waiting: bool) {
        let mut entries = self.clients.entries.lock();
        entries
            .entry(self.id)
            .and_modify(|entry| entry.is_waiting = is_waiting);
    }

    /// Exempts the connection from the limits, for example while a response is streamed. The receiver from `admit` then
    /// closes without a value.
    pub(crate) fn release(&self) {
        self.clients.entries.lock().remove(&self.id);
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.release();
    }
}

/// Disconnects the oldest slow client that matches. Returns whether there was one.
fn displace(entries: &mut BTreeMap<u64, Entry>, matches: impl Fn(&Entry) -> bool) -> bool {
    let oldest = entries
        .iter()
        .find(|(_, entry)| !entry.is_waiting && matches(entry));
    let Some(entry) = oldest.map(|(id, _)| *id).and_then(|id| entries.remove(&id)) else {
        return false;
    };
    let _ = entry.disconnect.send(());
    true
}
