//! An S3 endpoint on loopback that stores its objects in memory.
//!
//! It serves conditional GET, HEAD, PUT and DELETE requests in path style, for any bucket and any credentials.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::Result;
use sha2::{Digest as _, Sha256};

use crate::http::{self, Request, Response, Server};

/// Serves until it is dropped. Each `path` has the form `bucket/key`, without percent-encoding.
pub struct ObjectServer {
    server: Server,
    store: Arc<Mutex<Store>>,
}

#[derive(Default)]
struct Store {
    objects: BTreeMap<String, Vec<u8>>,
    requests: Vec<(String, String)>,
    is_unavailable: bool,
}

impl ObjectServer {
    /// Listens on a free port.
    pub fn start() -> Result<Self> {
        let store = Arc::default();
        let shared = Arc::clone(&store);
        let server = Server::start(move |request| Ok(lock(&shared).answer(request)))?;
        Ok(Self { server, store })
    }

    /// The address on which the server listens.
    pub fn address(&self) -> SocketAddr {
        self.server.address()
    }

    /// The endpoint, without a trailing slash.
    pub fn url(&self) -> String {
        self.server.url()
    }

    /// Reads an object directly, also during an outage.
    pub fn get(&self, path: &str) -> Option<Vec<u8>> {
        lock(&self.store).objects.get(path).cloned()
    }

    /// Writes an object directly, also during an outage.
    pub fn put(&self, path: &str, bytes: Vec<u8>) {
        lock(&self.store).objects.insert(path.to_owned(), bytes);
    }

    /// Deletes an object directly, also during an outage.
    pub fn delete(&self, path: &str) {
        lock(&self.store).objects.remove(path);
    }

    /// During an outage, every request fails with status 503.
    pub fn set_unavailable(&self, is_unavailable: bool) {
        lock(&self.store).is_unavailable = is_unavailable;
    }

    /// The method and path of each HTTP request so far, including those that failed.
    pub fn requests(&self) -> Vec<(String, String)> {
        lock(&self.store).requests.clone()
    }
}

impl Store {
    fn answer(&mut self, request: Request) -> Response {
        let path = http::decode(request.path().trim_start_matches('/'));
        self.requests.push((request.method.clone(), path.clone()));

        let current = self.objects.get(&path).map(|bytes| etag(bytes));
        let matches = |condition: &str| {
            current
                .as_deref()
                .is_some_and(|etag| [etag, "*"].contains(&condition))
        };
        let is_read = matches!(request.method.as_str(), "GET" | "HEAD");
        let is_changed = request
            .header("if-match")
            .is_some_and(|condition| !matches(condition));
        let is_excluded = request.header("if-none-match").is_some_and(matches);

        let response = match request.method.as_str() {
            _ if self.is_unavailable => return error(503, "ServiceUnavailable"),
            _ if current.is_none() && (is_read || is_changed) => return error(404, "NoSuchKey"),
            _ if is_changed || (is_excluded && !is_read) => return error(412, "PreconditionFailed"),
            _ if is_excluded => Response::empty(304),
            _ if is_read => Response::new(200, "application/json", self.objects[&path].clone()),
            "PUT" => {
                self.objects.insert(path.clone(), request.body);
                Response::empty(200)
            }
            "DELETE" => {
                self.objects.remove(&path);
                Response::empty(204)
            }
            _ => return error(405, "MethodNotAllowed"),
        };

        match self.objects.get(&path) {
            Some(bytes) => response.with("ETag", etag(bytes)),
            None => response,
        }
    }
}

fn error(status: u16, code: &str) -> Response {
    Response::new(
        status,
        "application/xml",
        format!("<Error><Code>{code}</Code></Error>"),
    )
}

fn etag(bytes: &[u8]) -> String {
    format!("\"{}\"", hex::encode(&Sha256::digest(bytes)[..16]))
}

fn lock(store: &Mutex<Store>) -> MutexGuard<'_, Store> {
    store.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;
    use std::net::TcpStream;

    use super::*;

    const PATH: &str = "states/env:/a";

    /// Returns the status code and the body.
    fn send(server: &ObjectServer, method: &str, header: &str, body: &str) -> String {
        let mut stream = TcpStream::connect(server.address()).unwrap();
        let length = body.len();
        write!(
            stream,
            "{method} /states/env%3A/a?x-id=1 HTTP/1.1\r\n{header}\r\nContent-Length: {length}\r\n\r\n{body}"
        )
        .unwrap();
        let response = std::io::read_to_string(stream).unwrap();
        format!(
            "{} {}",
            &response[9..12],
            response.split_once("\r\n\r\n").unwrap().1
        )
    }

    #[test]
    fn requests_are_conditional() {
        let server = ObjectServer::start().unwrap();
        let if_first = format!("If-Match: {}", etag(b"first"));
        let missing = "404 <Error><Code>NoSuchKey</Code></Error>";
        let failed = "412 <Error><Code>PreconditionFailed</Code></Error>";
        for (method, header, body, expected) in [
            ("GET", "Host: s3", "", missing),
            ("PUT", if_first.as_str(), "first", missing),
            ("PUT", "If-None-Match: *", "first", "200 "),
            ("PUT", "If-None-Match: *", "second", failed),
            ("PUT", &if_first, "second", "200 "),
            ("PUT", &if_first, "third", failed),
            ("DELETE", &if_first, "", failed),
            ("GET", "Host: s3", "", "200 second"),
            ("GET", "If-None-Match: *", "", "304 "),
            ("HEAD", "Host: s3", "", "200 "),
            ("DELETE", "Host: s3", "", "204 "),
            ("GET", "Host: s3", "", missing),
        ] {
            assert_eq!(send(&server, method, header, body), expected, "{method} {header}");
        }
    }

    #[test]
    fn an_outage_rejects_and_records_requests() {
        let server = ObjectServer::start().unwrap();
        server.put(PATH, b"first".to_vec());
        server.set_unavailable(true);
        assert!(send(&server, "PUT", "Host: s3", "second").starts_with("503"));
        assert_eq!(server.requests(), [("PUT".to_owned(), PATH.to_owned())]);
        server.set_unavailable(false);
        assert_eq!(send(&server, "GET", "Host: s3", ""), "200 first");
    }
}
