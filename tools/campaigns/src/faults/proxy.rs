//! A proxy between the replicas and Jobs of one trial and the API server. It records their requests and injects one fault.

use std::io::{self, Read as _, Write as _};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::Result;

use super::http::{self, Request};
use super::point::{Fault, Point};
use super::request::{self, Client, RequestId};
use super::write::Write;

/// How long a stale watch delivers no events.
pub(super) const WATCH_DELAY: Duration = Duration::from_secs(15);

/// The request of the fault point has arrived. The proxy holds it, or its response, until this is dropped.
pub(super) struct Hit {
    /// Whether a request since the last approval has tried to acquire the state lock.
    pub(super) follows_lock: bool,
    _release: Sender<()>,
}

pub(super) struct Proxy {
    pub(super) address: SocketAddr,
    shared: Arc<Shared>,
}

struct Shared {
    upstream: PathBuf,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The labelled requests since [`Proxy::arm`].
    requests: Vec<RequestId>,
    armed: Option<(Point, Sender<Hit>)>,
    follows_lock: bool,
    /// Ordered by version.
    writes: Vec<Write>,
    stale_until: Option<Instant>,
    watches: Vec<Arc<UnixStream>>,
    /// One line for each labelled request, for diagnosis.
    transcript: Vec<String>,
    is_closed: bool,
}

impl Proxy {
    pub(super) fn start(upstream: &Path) -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0))?;
        let proxy = Self {
            address: listener.local_addr()?,
            shared: Arc::new(Shared {
                upstream: upstream.to_owned(),
                state: Mutex::default(),
            }),
        };
        let shared = proxy.shared.clone();
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                if shared.state().is_closed {
                    return;
                }
                let shared = shared.clone();
                thread::spawn(move || {
                    // A killed replica also causes errors, so they do not fail the trial.
                    if let Err(error) = shared.serve(client) {
                        shared.state().transcript.push(format!("error: {error:#}"));
                    }
                });
            }
        });
        Ok(proxy)
    }

    /// Starts to count requests, and waits for that of `point`.
    pub(super) fn arm(&self, point: Option<&Point>) -> Receiver<Hit> {
        let (sender, receiver) = mpsc::channel();
        let mut state = self.shared.state();
        state.requests.clear();
        state.armed = point.map(|point| (point.clone(), sender));
        receiver
    }

    /// Stops waiting for the point, and returns the requests since [`Self::arm`].
    pub(super) fn disarm(&self) -> Vec<RequestId> {
        let mut state = self.shared.state();
        state.armed = None;
        state.requests.clone()
    }

    /// The number of labelled requests so far. [`Self::arm`] resets it.
    pub(super) fn request_count(&self) -> usize {
        self.shared.state().requests.len()
    }

    /// Call this before each approval. See [`Hit::follows_lock`].
    pub(super) fn forget_locks(&self) {
        self.shared.state().follows_lock = false;
    }

    /// The writes that the API server has accepted, in their order.
    pub(super) fn writes(&self) -> Vec<Write> {
        self.shared.state().writes.clone()
    }

    pub(super) fn transcript(&self) -> String {
        self.shared.state().transcript.join("\n")
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let mut state = self.shared.state();
        state.is_closed = true;
        for watch in state.watches.drain(..) {
            let _ = watch.shutdown(Shutdown::Both);
        }
        // Wakes the thread that accepts connections.
        let _ = TcpStream::connect(self.address);
    }
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn serve(&self, mut client: TcpStream) -> Result<()> {
        let Some(request) = Request::read(&client)? else {
            return Ok(());
        };
        if request::is_watch(&request.target) {
            return self.relay_watch(&request, client);
        }
        let response = match self.register(&request) {
            None => self.forward(&request)?,
            Some((fault, report)) => self.inject(fault, &request, report)?,
        };
        Ok(client.write_all(&response)?)
    }

    /// Counts the request. If it is the awaited one, returns the fault and a function that blocks until the [`Hit`] is dropped.
    fn register(&self, request: &Request) -> Option<(Fault, impl FnOnce() + use<>)> {
        let label = request::label(&request.method, &request.target, &request.body)?;
        let mut state = self.state();
        let id = RequestId::after(&state.requests, Client::of(&request.authorization), label);
        let follows_lock = state.follows_lock;
        state.follows_lock |= id.writes_lock();
        let armed = state.armed.take_if(|(point, _)| point.request == id);
        let marker = if armed.is_some() { " <- fault" } else { "" };
        state.transcript.push(format!("{id} {}{marker}", request.target));
        state.requests.push(id);
        let (point, hits) = armed?;
        Some((point.fault, move || {
            let (_release, released) = mpsc::channel();
            drop(hits.send(Hit {
                follows_lock,
                _release,
            }));
            let _ = released.recv();
        }))
    }

    /// Returns the response. If it is empty, the client sees a closed connection.
    fn inject(&self, fault: Fault, request: &Request, report: impl FnOnce()) -> Result<Vec<u8>> {
        let response = match fault {
            Fault::Pause | Fault::StaleWatch => {
                if fault == Fault::StaleWatch {
                    self.state().stale_until = Some(Instant::now() + WATCH_DELAY);
                }
                report();
                return self.forward(request);
            }
            Fault::PauseAfterWrite => self.forward(request)?,
            Fault::LostResponse => self.forward(request).map(|_| Vec::new())?,
            Fault::Kill => Vec::new(),
            Fault::Conflict if request.method == "POST" => http::failure(409, "AlreadyExists"),
            Fault::Conflict => http::failure(409, "Conflict"),
            Fault::QuotaConflict => http::quota_conflict(),
            Fault::TooManyRequests => http::failure(429, "TooManyRequests"),
            Fault::ServerError => http::failure(500, "InternalError"),
        };
        report();
        Ok(response)
    }

    fn forward(&self, request: &Request) -> Result<Vec<u8>> {
        let mut response = Vec::new();
        request.send(&self.upstream)?.read_to_end(&mut response)?;
        if request.method != "GET"
            && !request.target.contains("/leases")
            && let Some(object) = http::accepted_object(&response)
            && let Some(mut write) = Write::parse(&request.method, &request.target, &object)
        {
            let mut state = self.state();
            // The response to a deletion has no version. It follows the writes that its client can have seen.
            if request.method == "DELETE" {
                write.version = state.writes.last().map_or(0, |last| last.version);
            }
            state.transcript.push(format!("accepted {write}"));
            let index = state
                .writes
                .partition_point(|other| other.version <= write.version);
            state.writes.insert(index, write);
        }
        Ok(response)
    }

    fn relay_watch(&self, request: &Request, mut client: TcpStream) -> Result<()> {
        let upstream = Arc::new(request.send(&self.upstream)?);
        self.state().watches.push(upstream.clone());
        let mut buffer = [0; 8192];
        let mut relay = || -> io::Result<()> {
            while let length @ 1.. = (&*upstream).read(&mut buffer)? {
                let stale_until = self.state().stale_until;
                if let Some(end) = stale_until {
                    thread::sleep(end.saturating_duration_since(Instant::now()));
                }
                client.write_all(&buffer[..length])?;
            }
            Ok(())
        };
        let result = relay();
        self.state()
            .watches
            .retain(|other| !Arc::ptr_eq(other, &upstream));
        Ok(result?)
    }
}
