//! A stand-in for the receiver of a Notifier. It listens on loopback, records each request, and answers as a test chooses.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::http::{self, Response, Server};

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
    server: Server,
    state: Arc<Mutex<State>>,
}

struct State {
    requests: Vec<Request>,
    next: VecDeque<Answer>,
    otherwise: Answer,
}

impl State {
    /// Records a request, and returns the answer for it.
    fn record(&mut self, request: http::Request) -> Answer {
        let answer = self.next.pop_front().unwrap_or_else(|| self.otherwise.clone());
        let headers = request.headers.into_iter();
        self.requests.push(Request {
            path: request.target,
            headers: headers
                .map(|(name, value)| (name.to_ascii_lowercase(), value))
                .collect(),
            body: request.body,
            received_at: Instant::now(),
            answer: answer.clone(),
        });
        answer
    }
}

impl Receiver {
    /// Starts one on a free port of 127.0.0.1. It answers with status 200.
    pub fn start() -> Result<Self> {
        let state = Arc::new(Mutex::new(State {
            requests: Vec::new(),
            next: VecDeque::new(),
            otherwise: Answer::Status(200),
        }));
        let shared = state.clone();
        let server = Server::start(move |request| respond(request, &shared))?;
        Ok(Self { server, state })
    }

    /// The URL of a path that begins with a slash.
    pub fn url(&self, path: &str) -> String {
        self.server.url() + path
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

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

fn respond(request: http::Request, state: &Mutex<State>) -> Result<Response> {
    ensure!(request.method == "POST", "the method is not POST");
    ensure!(
        request.header("content-length").is_some(),
        "the request has no length"
    );

    let answer = lock(state).record(request);
    Ok(match answer {
        Answer::Status(status) => Response::empty(status),
        Answer::RetryAfter { status, seconds } => Response::empty(status).with("Retry-After", seconds),
        Answer::Redirect(location) => Response::empty(307).with("Location", location),
        Answer::Delay(delay) => {
            thread::sleep(delay);
            Response::empty(200)
        }
        Answer::Drop => bail!("the test drops this connection"),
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
