//! The HTTP messages that pass through the proxy. Each connection carries one request.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::os::unix::net::UnixStream;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

const MAX_HEADERS: usize = 32;

pub(super) struct Request {
    pub(super) method: String,
    pub(super) target: String,
    pub(super) body: Vec<u8>,
    /// The value of the `Authorization` header.
    pub(super) authorization: String,
    /// The header lines, including the empty one that ends them.
    headers: String,
}

impl Request {
    /// Returns `None` if the client closes the connection first.
    pub(super) fn read(client: &TcpStream) -> Result<Option<Self>> {
        let (mut reader, mut head) = (BufReader::new(client), String::new());
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Ok(None);
            }
        }
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut parsed = httparse::Request::new(&mut headers);
        parsed.parse(head.as_bytes())?;
        let header = |name: &str| {
            let mut headers = parsed.headers.iter();
            headers.find(|header| header.name.eq_ignore_ascii_case(name))
        };
        ensure!(
            header("transfer-encoding").is_none(),
            "the proxy does not support chunked requests"
        );
        let length = match header("content-length") {
            Some(header) => str::from_utf8(header.value)?.parse()?,
            None => 0,
        };
        let authorization = match header("authorization") {
            Some(header) => str::from_utf8(header.value)?.to_owned(),
            None => String::new(),
        };
        let mut body = vec![0; length];
        reader.read_exact(&mut body)?;
        Ok(Some(Self {
            method: parsed.method.context("the request has no method")?.to_owned(),
            target: parsed.path.context("the request has no path")?.to_owned(),
            body,
            authorization,
            headers: head.split_once("\r\n").unwrap_or_default().1.to_owned(),
        }))
    }

    /// Sends the request as HTTP/1.0, so that the response ends with the connection and can be relayed unchanged.
    pub(super) fn send(&self, upstream: &Path) -> Result<UnixStream> {
        let mut stream = UnixStream::connect(upstream).context("cannot connect to kubectl proxy")?;
        let head = format!("{} {} HTTP/1.0\r\n{}", self.method, self.target, self.headers);
        stream.write_all(&[head.as_bytes(), &self.body].concat())?;
        Ok(stream)
    }
}

/// The body of a successful response.
pub(super) fn accepted_object(response: &[u8]) -> Option<Value> {
    let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
    let mut parsed = httparse::Response::new(&mut headers);
    match (parsed.parse(response).ok()?, parsed.code?) {
        (httparse::Status::Complete(length), 200..300) => serde_json::from_slice(&response[length..]).ok(),
        _ => None,
    }
}

/// An error response in the API server's format.
pub(super) fn failure(code: u16, reason: &str) -> Vec<u8> {
    status(code, reason, "injected fault", &Value::Null)
}

/// The response to a create if admission cannot update the usage of a ResourceQuota.
pub(super) fn quota_conflict() -> Vec<u8> {
    let message = "Operation cannot be fulfilled on resourcequotas \"injected\": the object has been modified; please \
                   apply your changes to the latest version and try again";
    status(
        409,
        "Conflict",
        message,
        &json!({"name": "injected", "kind": "resourcequotas"}),
    )
}

fn status(code: u16, reason: &str, message: &str, details: &Value) -> Vec<u8> {
    let mut body = json!({
        "apiVersion": "v1", "kind": "Status", "status": "Failure",
        "code": code, "reason": reason, "message": message,
    });
    if !details.is_null() {
        body["details"] = details.clone();
    }
    let retry = if code == 429 { "Retry-After: 1\r\n" } else { "" };
    format!("HTTP/1.0 {code} {reason}\r\nContent-Type: application/json\r\n{retry}\r\n{body}").into_bytes()
}
