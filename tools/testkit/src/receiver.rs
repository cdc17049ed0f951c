//! A stand-in for the receiver of a Notifier. It listens on loopback, records each request, and answers as a test chooses.

use std::collections::{BTreeMap, VecDeque};
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::Value;
use sha2::{Digest, Sha256};

const MAX_HEADERS: usize = 32;
const READ_TIMEOUT: Duration = Duration::from_secs(30);
const SHA256_BLOCK_BYTES: usize = 64;

/// How the receiver responds to a request that it has recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Responds with this status.
    Status(u16),
    /// Responds with a `Retry-After` header.
    RetryAfter {
        /// The status, usually 429 or 503.
        status: u16,
        /// The value of the header.
        seconds: u64,
    },
    /// Responds with status 307 and this location.
    Redirect(String),
    /// Responds with status 200 after this time.
    Delay(Duration),
    /// Closes the connection without a response.
    Drop,
}

/// A recorded request.
#[derive(Clone, Debug)]
pub struct Request {
    /// The path and query.
    pub path: String,
    /// The headers, by lowercase name.
    pub headers: BTreeMap<String, String>,
    /// The bytes that were sent.
    pub body: Vec<u8>,
    /// When the request was complete.
    pub received_at: Instant,
    /// The response that it got, or is about to get.
    pub answer: Answer,
}

impl Request {
    /// The `webhook-id` header, or the empty string.
    pub fn id(&self) -> &str {
        self.header("webhook-id")
    }

    /// The body, or null if it is not JSON.
    pub fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_default()
    }

    /// Whether the answer is a success. The sender may have been killed before it arrived.
    pub fn is_acknowledged(&self) -> bool {
        matches!(self.answer, Answer::Status(200..300) | Answer::Delay(_))
    }

    /// Verifies the Standard Webhooks signature. `key` is the secret after base64 decoding.
    pub fn is_signed_with(&self, key: &[u8]) -> bool {
        let prefix = format!("{}.{}.", self.id(), self.header("webhook-timestamp"));
        let mac = hmac_sha256(key, &[prefix.as_bytes(), &self.body].concat());
        let expected = format!("v1,{}", STANDARD.encode(mac));
        self.header("webhook-signature")
            .split(' ')
            .any(|signature| signature == expected)
    }

    fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", String::as_str)
    }
}

/// An HTTP server that accepts POST requests on any path, until it is dropped.
pub struct Receiver {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
}

struct State {
    requests: Vec<Request>,
    next: VecDeque<Answer>,
    otherwise: Answer,
    is_stopped: bool,
}

impl Receiver {
    /// Starts one on a free port of 127.0.0.1. It answers with status 200.
    pub fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let receiver = Self {
            address: listener.local_addr()?,
            state: Arc::new(Mutex::new(State {
                requests: Vec::new(),
                next: VecDeque::new(),
                otherwise: Answer::Status(200),
                is_stopped: false,
            })),
        };
        let state = receiver.state.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                if lock(&state).is_stopped {
                    break;
                }
                let state = state.clone();
                // An incomplete request, as from a killed sender, is not recorded.
                thread::spawn(move || drop(serve(&stream, &state)));
            }
        });
        Ok(receiver)
    }

    /// The URL of a path that begins with a slash.
    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// Queues one answer for each of the next requests.
    pub fn answer_next(&self, answers: impl IntoIterator<Item = Answer>) {
        lock(&self.state).next.extend(answers);
    }

    /// Sets the answer for the requests for which none is queued.
    pub fn answer_always(&self, answer: Answer) {
        lock(&self.state).otherwise = answer;
    }

    /// The requests so far, oldest first.
    pub fn requests(&self) -> Vec<Request> {
        lock(&self.state).requests.clone()
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        lock(&self.state).is_stopped = true;
        // A connection wakes the listening thread.
        drop(TcpStream::connect(self.address));
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

fn serve(mut stream: &TcpStream, state: &Mutex<State>) -> Result<()> {
    stream.set_read_timeout(Some(READ_TIMEOUT))?;
    let mut request = read(stream)?;
    let answer = {
        let mut state = lock(state);
        let answer = state.next.pop_front().unwrap_or_else(|| state.otherwise.clone());
        request.answer = answer.clone();
        state.requests.push(request);
        answer
    };
    let (status, header) = match answer {
        Answer::Status(status) => (status, String::new()),
        Answer::RetryAfter { status, seconds } => (status, format!("Retry-After: {seconds}\r\n")),
        Answer::Redirect(location) => (307, format!("Location: {location}\r\n")),
        Answer::Delay(delay) => {
            thread::sleep(delay);
            (200, String::new())
        }
        Answer::Drop => return Ok(()),
    };
    let response =
        format!("HTTP/1.1 {status} Answer\r\n{header}Content-Length: 0\r\nConnection: close\r\n\r\n");
    Ok(stream.write_all(response.as_bytes())?)
}

fn read(stream: &TcpStream) -> Result<Request> {
    let (mut reader, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") {
        ensure!(reader.read_line(&mut head)? > 0, "the connection was closed");
    }
    let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
    let mut parsed = httparse::Request::new(&mut headers);
    parsed.parse(head.as_bytes())?;
    ensure!(parsed.method == Some("POST"), "the method is not POST");
    let mut headers = BTreeMap::new();
    for header in parsed.headers.iter() {
        headers.insert(
            header.name.to_ascii_lowercase(),
            str::from_utf8(header.value)?.to_owned(),
        );
    }
    let length = headers
        .get("content-length")
        .context("the request has no length")?;
    let mut body = vec![0; length.parse()?];
    reader.read_exact(&mut body)?;
    Ok(Request {
        path: parsed.path.context("the request has no path")?.to_owned(),
        headers,
        body,
        received_at: Instant::now(),
        answer: Answer::Drop,
    })
}

/// RFC 2104. It does not use the operator's library, so that it is an independent check.
fn hmac_sha256(key: &[u8], message: &[u8]) -> Vec<u8> {
    let mut block = match key.len() > SHA256_BLOCK_BYTES {
        true => Sha256::digest(key).to_vec(),
        false => key.to_vec(),
    };
    block.resize(SHA256_BLOCK_BYTES, 0);
    let hash = |pad: u8, data: &[u8]| {
        let padded: Vec<u8> = block.iter().map(|byte| byte ^ pad).collect();
        Sha256::new()
            .chain_update(padded)
            .chain_update(data)
            .finalize()
            .to_vec()
    };
    hash(0x5c, &hash(0x36, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mac_matches_rfc_4231() {
        assert_eq!(
            hex::encode(hmac_sha256(b"Jefe", b"what do ya want for nothing?")),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"
        );
    }
}
