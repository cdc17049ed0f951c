//! An S3 endpoint on loopback that stores its objects in memory.
//!
//! It serves conditional GET, HEAD, PUT and DELETE requests in path style, for any bucket and any credentials.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use sha2::{Digest as _, Sha256};

const READ_TIMEOUT: Duration = Duration::from_secs(60);

/// Serves until it is dropped. Each `path` has the form `bucket/key`, without percent-encoding.
pub struct ObjectServer {
    address: SocketAddr,
    store: Arc<Mutex<Store>>,
}

#[derive(Default)]
struct Store {
    objects: BTreeMap<String, Vec<u8>>,
    requests: Vec<(String, String)>,
    is_unavailable: bool,
    is_closed: bool,
}

struct Request {
    method: String,
    path: String,
    if_match: Option<String>,
    if_none_match: Option<String>,
    body: Vec<u8>,
}

struct Response {
    status: &'static str,
    etag: Option<String>,
    body: Vec<u8>,
}

impl ObjectServer {
    /// Listens on a free port.
    pub fn start() -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0)).context("cannot start the object server")?;
        let server = Self {
            address: listener.local_addr()?,
            store: Arc::default(),
        };
        let store = server.store.clone();
        thread::spawn(move || {
            let clients = listener.incoming().flatten();
            for client in clients.take_while(|_| !lock(&store).is_closed) {
                let store = store.clone();
                // The client sees an error as a closed connection.
                thread::spawn(move || serve(client, &store));
            }
        });
        Ok(server)
    }

    /// The address on which the server listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The endpoint, without a trailing slash.
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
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

impl Drop for ObjectServer {
    fn drop(&mut self) {
        lock(&self.store).is_closed = true;
        // Wakes the thread that accepts connections.
        drop(TcpStream::connect(self.address));
    }
}

impl Store {
    fn answer(&mut self, request: Request) -> Response {
        self.requests.push((request.method.clone(), request.path.clone()));
        let current = self.objects.get(&request.path).map(|bytes| etag(bytes));
        let matches = |condition: &str| {
            current
                .as_deref()
                .is_some_and(|etag| [etag, "*"].contains(&condition))
        };
        let is_read = matches!(request.method.as_str(), "GET" | "HEAD");
        let is_changed = request
            .if_match
            .as_deref()
            .is_some_and(|condition| !matches(condition));
        let is_excluded = request.if_none_match.as_deref().is_some_and(matches);
        let (status, body) = match request.method.as_str() {
            _ if self.is_unavailable => return error("503 Service Unavailable", "ServiceUnavailable"),
            _ if current.is_none() && (is_read || is_changed) => return error("404 Not Found", "NoSuchKey"),
            _ if is_changed || (is_excluded && !is_read) => {
                return error("412 Precondition Failed", "PreconditionFailed");
            }
            _ if is_excluded => ("304 Not Modified", Vec::new()),
            _ if is_read => ("200 OK", self.objects[&request.path].clone()),
            "PUT" => {
                self.objects.insert(request.path.clone(), request.body);
                ("200 OK", Vec::new())
            }
            "DELETE" => {
                self.objects.remove(&request.path);
                ("204 No Content", Vec::new())
            }
            _ => return error("405 Method Not Allowed", "MethodNotAllowed"),
        };
        let etag = self.objects.get(&request.path).map(|bytes| etag(bytes));
        Response { status, etag, body }
    }
}

fn error(status: &'static str, code: &str) -> Response {
    Response {
        status,
        etag: None,
        body: format!("<Error><Code>{code}</Code></Error>").into_bytes(),
    }
}

fn etag(bytes: &[u8]) -> String {
    format!("\"{}\"", hex::encode(&Sha256::digest(bytes)[..16]))
}

fn lock(store: &Mutex<Store>) -> MutexGuard<'_, Store> {
    store.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Answers one request, and closes the connection.
fn serve(mut client: TcpStream, store: &Mutex<Store>) -> Result<()> {
    client.set_read_timeout(Some(READ_TIMEOUT))?;
    let request = read_request(&client)?;
    let has_body = request.method != "HEAD";
    let Response { status, etag, body } = lock(store).answer(request);
    let etag = etag.map(|etag| format!("ETag: {etag}\r\n")).unwrap_or_default();
    let length = body.len();
    let mut response =
        format!("HTTP/1.1 {status}\r\n{etag}Content-Length: {length}\r\nConnection: close\r\n\r\n")
            .into_bytes();
    if has_body {
        response.extend(body);
    }
    Ok(client.write_all(&response)?)
}

fn read_request(client: &TcpStream) -> Result<Request> {
    let (mut reader, mut head) = (BufReader::new(client), Vec::new());
    while !head.ends_with(b"\r\n\r\n") {
        ensure!(
            reader.read_until(b'\n', &mut head)? > 0,
            "the request is incomplete"
        );
    }
    let mut headers = [httparse::EMPTY_HEADER; 64];
    let mut parsed = httparse::Request::new(&mut headers);
    parsed.parse(&head)?;
    let header = |name: &str| {
        let found = parsed
            .headers
            .iter()
            .find(|header| header.name.eq_ignore_ascii_case(name))?;
        Some(String::from_utf8_lossy(found.value).into_owned())
    };
    ensure!(
        header("transfer-encoding").is_none(),
        "chunked requests are not supported"
    );
    let mut body = vec![0; header("content-length").map_or(Ok(0), |length| length.parse::<usize>())?];
    reader.read_exact(&mut body)?;
    Ok(Request {
        method: parsed.method.unwrap_or_default().to_owned(),
        path: parsed.path.and_then(decode_path).context("the path is invalid")?,
        if_match: header("if-match"),
        if_none_match: header("if-none-match"),
        body,
    })
}

fn decode_path(target: &str) -> Option<String> {
    let mut parts = target.strip_prefix('/')?.split('?').next()?.split('%');
    let mut bytes = Vec::from(parts.next()?);
    for part in parts {
        let (code, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(code, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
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
