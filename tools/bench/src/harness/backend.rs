//! An `http` state backend on loopback, for Terraform and OpenTofu.
//!
//! With the local backend, the peers rewrite the state file after each resource. With a remote backend, they write it at
//! intervals. The state is streamed to and from a file, because this process's memory counts towards the peak of its children.

use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use anyhow::{Context, Result, bail};

/// In bytes. The states of the benchmarks are much smaller.
const MAX_BODY: u64 = 1 << 30;
const MAX_HEAD: u64 = 1 << 16;

/// Serves until it is dropped.
pub(super) struct Backend {
    address: SocketAddr,
    stopped: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Backend {
    /// Serves the file `state`, which need not exist yet, on a free port.
    pub(super) fn start(state: PathBuf) -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0)).context("no free port on loopback")?;
        let address = listener.local_addr()?;
        let store = Arc::new(Mutex::new(Store { state, lock: None }));
        let stopped = Arc::new(AtomicBool::new(false));
        let thread = thread::spawn({
            let stopped = stopped.clone();
            move || accept(&listener, &store, &stopped)
        });
        Ok(Self {
            address,
            stopped,
            thread: Some(thread),
        })
    }

    /// The `terraform` block that selects this backend.
    pub(super) fn configuration(&self) -> String {
        let url = format!("http://{}/state", self.address);
        format!(
            "terraform {{\n  backend \"http\" {{\n    address        = \"{url}\"\n    lock_address   = \"{url}\"\n    \
             unlock_address = \"{url}\"\n  }}\n}}\n"
        )
    }
}

impl Drop for Backend {
    fn drop(&mut self) {
        self.stopped.store(true, Ordering::SeqCst);
        // Wakes the thread, which waits for a connection. If connecting fails, the thread has already exited.
        let _ = TcpStream::connect(self.address);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// The state file and its lock.
struct Store {
    state: PathBuf,
    /// The body of the request that acquired the lock.
    lock: Option<Vec<u8>>,
}

impl Store {
    /// Handles one request and writes the response.
    fn handle(&mut self, method: &str, mut body: impl Read, out: &mut impl Write) -> io::Result<()> {
        let mut respond = |status: u16, length: u64, content: &mut dyn Read| {
            let head =
                format!("HTTP/1.1 {status} -\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n");
            out.write_all(head.as_bytes())?;
            io::copy(content, out).map(drop)
        };
        if method == "POST" {
            io::copy(&mut body, &mut File::create(&self.state)?)?;
        }
        let mut request = Vec::new();
        body.read_to_end(&mut request)?;
        let status = match (method, &self.lock) {
            ("GET", _) if self.state.exists() => {
                let mut file = File::open(&self.state)?;
                return respond(200, file.metadata()?.len(), &mut file);
            }
            ("GET", _) => 404,
            ("POST", _) => 200,
            ("DELETE", _) => fs::remove_file(&self.state).map(|()| 200)?,
            ("LOCK", Some(holder)) => return respond(423, holder.len() as u64, &mut holder.as_slice()),
            ("LOCK", None) => {
                self.lock = Some(request);
                200
            }
            ("UNLOCK", _) => {
                self.lock = None;
                200
            }
            _ => 405,
        };
        respond(status, 0, &mut io::empty())
    }
}

fn lock(store: &Mutex<Store>) -> MutexGuard<'_, Store> {
    store.lock().unwrap_or_else(PoisonError::into_inner)
}

fn accept(listener: &TcpListener, store: &Arc<Mutex<Store>>, stopped: &AtomicBool) {
    for connection in listener.incoming() {
        if stopped.load(Ordering::SeqCst) {
            return;
        }
        let Ok(stream) = connection else { continue };
        let store = store.clone();
        thread::spawn(move || {
            if let Err(error) = serve(&stream, &store) {
                eprintln!("state backend: {error:#}");
            }
        });
    }
}

/// Serves one request, and then closes the connection.
fn serve(mut stream: &TcpStream, store: &Mutex<Store>) -> Result<()> {
    stream.set_read_timeout(Some(Duration::from_secs(60)))?;
    let mut reader = BufReader::new(stream);
    let mut head = Vec::new();
    loop {
        let before = head.len();
        (&mut reader).take(MAX_HEAD).read_until(b'\n', &mut head)?;
        match &head[before..] {
            // The client opened the connection but never used it.
            [] if before == 0 => return Ok(()),
            [] => bail!("the connection closed in the middle of the request's headers"),
            b"\r\n" | b"\n" => break,
            _ if head.len() as u64 > MAX_HEAD => bail!("the request's headers exceed {MAX_HEAD} bytes"),
            _ => {}
        }
    }
    let head = String::from_utf8(head).context("the request's headers are not UTF-8")?;
    let (method, length) = parse_head(&head)?;
    if length > MAX_BODY {
        bail!("the request's body has {length} bytes, but the limit is {MAX_BODY}");
    }
    Ok(lock(store).handle(method, reader.take(length), &mut stream)?)
}

/// Returns the method and the length of the body.
fn parse_head(head: &str) -> Result<(&str, u64)> {
    let mut lines = head.lines();
    let method = lines
        .next()
        .and_then(|line| line.split_once(' '))
        .map(|(method, _)| method)
        .context("the request has no method")?;
    let mut length = 0;
    for (name, value) in lines.filter_map(|line| line.split_once(':')) {
        if name.eq_ignore_ascii_case("content-length") {
            length = value
                .trim()
                .parse()
                .context("the request's Content-Length is not a number")?;
        } else if name.eq_ignore_ascii_case("transfer-encoding") {
            bail!("Transfer-Encoding is not supported; the request needs a Content-Length");
        }
    }
    Ok((method, length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stores_and_locks_a_state() {
        let dir = tempfile::tempdir().unwrap();
        let mut store = Store {
            state: dir.path().join("state"),
            lock: None,
        };
        let mut check = |method: &str, body: &str, status: u16, expected: &str| {
            let mut response = Vec::new();
            store.handle(method, body.as_bytes(), &mut response).unwrap();
            let response = String::from_utf8(response).unwrap();
            let head = format!("HTTP/1.1 {status} -\r\nContent-Length: {}\r\n", expected.len());
            assert!(response.starts_with(&head), "{method} {body}: {response}");
            assert!(
                response.ends_with(&format!("\r\n\r\n{expected}")),
                "{method} {body}: {response}"
            );
        };
        check("GET", "", 404, "");
        check("LOCK", "first", 200, "");
        check("LOCK", "second", 423, "first");
        check("POST", "state", 200, "");
        check("GET", "", 200, "state");
        check("UNLOCK", "first", 200, "");
        check("LOCK", "second", 200, "");
        check("DELETE", "", 200, "");
        check("GET", "", 404, "");
        check("PUT", "state", 405, "");
    }

    #[test]
    fn parses_request_heads() {
        assert_eq!(
            parse_head("POST /state?ID=1 HTTP/1.1\r\nHost: a:1\r\ncontent-length: 12\r\n\r\n").unwrap(),
            ("POST", 12)
        );
        assert_eq!(parse_head("GET /state HTTP/1.1\r\n\r\n").unwrap(), ("GET", 0));
        for head in [
            "",
            "GET",
            "POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
            "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n",
        ] {
            assert!(parse_head(head).is_err(), "{head}");
        }
    }
}
