//! A minimal HTTP/1 server and client. Each connection carries one request.

mod server;

use std::io::{BufRead, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use percent_encoding::percent_decode_str;
use serde_json::Value;

pub use server::Server;

const MAX_HEADERS: usize = 64;

/// A request that a server has received, or that the client will send.
#[derive(Clone)]
pub struct Request {
    /// The method, such as `GET`.
    pub method: String,
    /// The path and query, percent-encoded.
    pub target: String,
    /// The names keep their case.
    pub headers: Vec<(String, String)>,
    /// The body, without its transfer and content encodings.
    pub body: Vec<u8>,
}

impl Request {
    pub(crate) fn new(method: &str, target: &str) -> Self {
        Self {
            method: method.to_owned(),
            target: target.to_owned(),
            headers: Vec::new(),
            body: Vec::new(),
        }
    }

    pub(crate) fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.headers.push((name.to_owned(), value.to_string()));
        self
    }

    pub(crate) fn with_json(mut self, body: &Value) -> Self {
        self.body = body.to_string().into_bytes();
        self.with("Content-Type", "application/json")
    }

    /// Reads a request. Git compresses large bodies, and sends very large ones in chunks.
    pub fn read(reader: &mut impl BufRead) -> Result<Self> {
        let head = read_head(reader)?;
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut parsed = httparse::Request::new(&mut headers);
        parsed.parse(&head)?;
        let mut request = Self::new(parsed.method.unwrap_or_default(), parsed.path.unwrap_or_default());
        for header in parsed.headers.iter() {
            request = request.with(header.name, String::from_utf8_lossy(header.value));
        }
        if request.header("transfer-encoding").is_some() {
            request.body = read_chunks(reader)?;
        } else if let Some(length) = request.header("content-length") {
            let length: usize = length.parse()?;
            request.body = vec![0; length];
            reader.read_exact(&mut request.body)?;
        }
        if request.header("content-encoding") == Some("gzip") {
            let compressed = std::mem::take(&mut request.body);
            GzDecoder::new(compressed.as_slice()).read_to_end(&mut request.body)?;
        }
        Ok(request)
    }

    /// Returns the status code and the body.
    pub(crate) fn send(&self, address: SocketAddr, timeout: Duration) -> Result<(u16, Vec<u8>)> {
        self.exchange(address, timeout)
            .map(|reply| (reply.status, reply.body))
    }

    /// Sends the request on a new connection, and adds the headers `Content-Length` and `Connection`.
    pub fn exchange(&self, address: SocketAddr, timeout: Duration) -> Result<Reply> {
        let mut head = format!("{} {} HTTP/1.1\r\n", self.method, self.target);
        if self.header("host").is_none() {
            head += &format!("Host: {address}\r\n");
        }
        for (name, value) in &self.headers {
            head += &format!("{name}: {value}\r\n");
        }
        head += &format!("Content-Length: {}\r\nConnection: close\r\n\r\n", self.body.len());
        let mut stream = TcpStream::connect_timeout(&address, timeout)?;
        stream.set_read_timeout(Some(timeout))?;
        stream.write_all(&[head.as_bytes(), self.body.as_slice()].concat())?;
        Reply::read(&mut BufReader::new(stream))
            .with_context(|| format!("cannot read the response from {address}"))
    }

    /// The first value of a header.
    pub fn header(&self, name: &str) -> Option<&str> {
        let found = self
            .headers
            .iter()
            .find(|(key, _)| key.eq_ignore_ascii_case(name));
        found.map(|(_, value)| value.as_str())
    }

    /// The credentials in the `Authorization` header, if it has this scheme.
    pub(crate) fn authorization(&self, scheme: &str) -> Option<&str> {
        let (found, credentials) = self.header("authorization")?.split_once(' ')?;
        found.eq_ignore_ascii_case(scheme).then_some(credentials)
    }

    /// The password of basic authentication.
    pub(crate) fn password(&self) -> Option<String> {
        let credentials = String::from_utf8(STANDARD.decode(self.authorization("Basic")?).ok()?).ok()?;
        Some(credentials.split_once(':')?.1.to_owned())
    }

    pub(crate) fn path(&self) -> &str {
        self.target.split('?').next().unwrap_or_default()
    }

    /// The query as it was sent, without the question mark.
    pub(crate) fn raw_query(&self) -> &str {
        self.target.split_once('?').unwrap_or_default().1
    }

    /// The decoded query parameters.
    pub(crate) fn query(&self) -> Vec<(String, String)> {
        decode_query(self.raw_query()).collect()
    }

    pub(crate) fn parameter(&self, name: &str) -> Option<String> {
        let found = self.query().into_iter().rfind(|(key, _)| key == name);
        found.map(|(_, value)| value)
    }

    /// The body, or null if it is not JSON.
    pub(crate) fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_default()
    }
}

/// A response that the client has received.
pub struct Reply {
    /// The status code.
    pub status: u16,
    /// The names are in lowercase.
    pub headers: Vec<(String, String)>,
    /// It is empty for an event stream, which has no end.
    pub body: Vec<u8>,
}

impl Reply {
    fn read(reader: &mut impl BufRead) -> Result<Self> {
        let (head, mut headers) = (read_head(reader)?, [httparse::EMPTY_HEADER; MAX_HEADERS]);
        let mut parsed = httparse::Response::new(&mut headers);
        parsed.parse(&head)?;
        let headers = parsed.headers.iter().map(|header| {
            (
                header.name.to_lowercase(),
                String::from_utf8_lossy(header.value).into(),
            )
        });
        let mut reply = Self {
            status: parsed.code.unwrap_or_default(),
            headers: headers.collect(),
            body: Vec::new(),
        };
        if reply.header("content-type") == "text/event-stream" {
            return Ok(reply);
        }
        match reply.header("content-length").parse() {
            Ok(length) => drop(reader.take(length).read_to_end(&mut reply.body)?),
            _ if reply.header("transfer-encoding") == "chunked" => reply.body = read_chunks(reader)?,
            _ => drop(reader.read_to_end(&mut reply.body)?),
        }
        Ok(reply)
    }

    /// The first value of a header, or an empty string.
    pub fn header(&self, name: &str) -> &str {
        self.headers
            .iter()
            .find(|(own, _)| own == name)
            .map_or("", |(_, value)| value)
    }

    /// The body as text.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }
}

/// Sends a request to a port on loopback. `line` is the method and the target, such as `GET /`.
pub fn send(port: u16, line: &str, headers: &[(&str, &str)], body: &str) -> Result<Reply> {
    let (method, target) = line.split_once(' ').context("the request has no target")?;
    let mut request = headers
        .iter()
        .fold(Request::new(method, target), |request, (name, value)| {
            request.with(name, value)
        });
    request.body = body.into();
    request.exchange(([127, 0, 0, 1], port).into(), Duration::from_secs(180))
}

fn read_head(reader: &mut impl BufRead) -> Result<Vec<u8>> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        ensure!(
            reader.read_until(b'\n', &mut head)? > 0,
            "the message is incomplete"
        );
    }
    Ok(head)
}

fn read_chunks(reader: &mut impl BufRead) -> Result<Vec<u8>> {
    let mut body = Vec::new();
    loop {
        let mut line = String::new();
        reader.read_line(&mut line)?;
        let size = usize::from_str_radix(line.trim(), 16).context("invalid chunk size")?;
        let mut chunk = vec![0; size + "\r\n".len()];
        reader.read_exact(&mut chunk)?;
        if size == 0 {
            return Ok(body);
        }
        body.extend_from_slice(&chunk[..size]);
    }
}

/// A response that a server will send.
pub struct Response {
    pub(crate) status: u16,
    pub(crate) headers: Vec<(&'static str, String)>,
    pub(crate) body: Vec<u8>,
}

impl Response {
    pub(crate) fn new(status: u16, content_type: &str, body: impl Into<Vec<u8>>) -> Self {
        Self {
            status,
            headers: vec![("Content-Type", content_type.to_owned())],
            body: body.into(),
        }
    }

    /// A response without a body or a content type.
    pub fn empty(status: u16) -> Self {
        Self {
            status,
            headers: Vec::new(),
            body: Vec::new(),
        }
    }

    /// A response with a JSON body.
    pub fn json(status: u16, body: &Value) -> Self {
        Self::new(status, "application/json", body.to_string())
    }

    pub(crate) fn with(mut self, name: &'static str, value: impl ToString) -> Self {
        self.headers.push((name, value.to_string()));
        self
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        [self.head().as_bytes(), self.body.as_slice()].concat()
    }

    fn head(&self) -> String {
        let mut head = format!("HTTP/1.1 {} \r\n", self.status);
        for (name, value) in &self.headers {
            head += &format!("{name}: {value}\r\n");
        }
        head + &format!("Content-Length: {}\r\nConnection: close\r\n\r\n", self.body.len())
    }
}

pub(crate) fn decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// The decoded parameters of a query without its question mark.
pub(crate) fn decode_query(query: &str) -> impl Iterator<Item = (String, String)> {
    let component = |text: &str| decode(&text.replace('+', " "));
    let pairs = query.split('&').filter(|pair| !pair.is_empty());
    pairs
        .map(|pair| pair.split_once('=').unwrap_or((pair, "")))
        .map(move |(name, value)| (component(name), component(value)))
}

/// The value of an `Authorization` header.
pub(crate) fn basic_authorization(user: &str, password: &str) -> String {
    format!("Basic {}", STANDARD.encode(format!("{user}:{password}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chunked_request_is_decoded() {
        let text = format!(
            "POST /a%2Fb?refs%5B%5D=x+y&flag HTTP/1.1\r\nAuthorization: {}\r\nTransfer-Encoding: chunked\r\n\r\n\
             2\r\nab\r\n1\r\nc\r\n0\r\n\r\n",
            basic_authorization("user", "pass:word")
        );
        let request = Request::read(&mut text.as_bytes()).unwrap();
        assert_eq!(request.body, b"abc");
        assert_eq!(request.path(), "/a%2Fb");
        assert_eq!(request.parameter("refs[]").unwrap(), "x y");
        assert_eq!(request.parameter("flag").unwrap(), "");
        assert_eq!(request.password().unwrap(), "pass:word");
    }
}
