//! A mock of S3, STS and an `http` backend on loopback. It records credentials, but does not verify signatures.
//!
//! | Path | Response |
//! |---|---|
//! | `/bucket/KEY` | For the keys in [`KEYS`], a state whose output `from` is the key and the caller's access key ID |
//! | `/` | STS. An assumed role's access key ID is the role's name, followed by the previous ID or `WEB` |
//! | `/http/state` | A state whose output `from` is the `Authorization` header |
//! | `/http/stored` | The last state that was posted |
//! | `/http/redirect?URL`, `/http/STATUS`, `/http/large` | A redirect, an empty response, and 9 MiB |
//! | `/*/oversized` | Only the headers of a response of 1 GiB |
//! | `/*/endless`, `/*/stalled` | No length, and a body that never ends or that stalls after 64 MiB |

use std::{
    collections::BTreeMap,
    io::{self, BufRead, BufReader, Read, Write},
    net::{TcpListener, TcpStream},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    thread,
};

use serde_json::json;

/// Recorded like a request when a response has stalled.
pub(crate) const STALLED: &str = "STALLED";

const KEYS: [&str; 6] = [
    "app",
    "./app",
    "env:/blue/app",
    "teams/blue/app",
    "blue/app",
    "a b+c",
];

#[derive(Default)]
struct Data {
    requests: Vec<String>,
    stored: String,
}

/// Serves until the test process ends.
#[derive(Clone)]
pub(crate) struct BackendServer {
    pub(crate) url: String,
    data: Arc<Mutex<Data>>,
}

impl BackendServer {
    pub(crate) fn start() -> io::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let server = Self {
            url: format!("http://{}", listener.local_addr()?),
            data: Arc::default(),
        };
        let copy = server.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let server = copy.clone();
                thread::spawn(move || server.serve(&stream));
            }
        });
        Ok(server)
    }

    /// Removes and returns the recorded requests, with their headers and bodies.
    pub(crate) fn take_requests(&self) -> String {
        std::mem::take(&mut self.data().requests).join("\n")
    }

    fn data(&self) -> MutexGuard<'_, Data> {
        self.data.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn serve(&self, mut stream: &TcpStream) -> io::Result<()> {
        let mut reader = BufReader::new(stream);
        let lines = reader.by_ref().lines().map_while(Result::ok);
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        let headers: BTreeMap<String, &str> = head
            .iter()
            .filter_map(|line| line.split_once(": "))
            .map(|(name, value)| (name.to_ascii_lowercase(), value))
            .collect();
        let length = headers.get("content-length").and_then(|text| text.parse().ok());
        let body = io::read_to_string(reader.take(length.unwrap_or(0)))?;
        let mut words = head.iter().flat_map(|line| line.split(' '));
        let (method, target) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        self.data()
            .requests
            .push(format!("{method} {target} {headers:?} {body}"));
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        match path.rsplit('/').next() {
            Some("oversized") => {
                return stream.write_all(b"HTTP/1.1 200 X\r\nContent-Length: 1073741824\r\n\r\n");
            }
            Some("endless") => return write_without_length(stream, usize::MAX),
            Some("stalled") => {
                write_without_length(stream, 64)?;
                self.data().requests.push(STALLED.to_owned());
                return io::copy(&mut stream, &mut io::sink()).map(drop);
            }
            _ => {}
        }
        let authorization = headers.get("authorization").copied().unwrap_or_default();
        let (status, content) = self.respond(method, path, authorization, body);
        let location = if status == 302 { query } else { "" };
        let response = format!(
            "HTTP/1.1 {status} X\r\nConnection: close\r\nLocation: {location}\r\nContent-Length: {}\r\n\r\n{}",
            content.len(),
            if method == "HEAD" { "" } else { &content }
        );
        // Send the response in one write. The AWS SDK for Go sometimes closes the connection after the headers
        // of a fast response, and then loses a body that arrives separately.
        stream.write_all(response.as_bytes())
    }

    fn respond(&self, method: &str, path: &str, authorization: &str, body: String) -> (u16, String) {
        let caller = between(authorization, "Credential=", '/').unwrap_or("WEB");
        let path = path
            .replace("%3A", ":")
            .replace("%20", " ")
            .replace("%2B", "+")
            .replace("%2F", "/");
        match (path.as_str(), path.strip_prefix("/bucket/")) {
            ("/", _) => sts(&body, caller),
            ("/bucket", _) => {
                let keys = KEYS.map(|key| format!("<Contents><Key>{key}</Key></Contents>"));
                (
                    200,
                    format!("<ListBucketResult>{}</ListBucketResult>", keys.concat()),
                )
            }
            (_, Some(key)) if KEYS.contains(&key) => (200, state(&format!("{key} as {caller}"))),
            (_, Some("denied")) => (403, error("AccessDenied")),
            (_, Some(_)) => (404, error("NoSuchKey")),
            ("/http/state", _) => (200, state(authorization)),
            ("/http/stored", _) if method == "POST" => {
                self.data().stored = body;
                (200, String::new())
            }
            ("/http/stored", _) => (200, self.data().stored.clone()),
            ("/http/redirect", _) => (302, String::new()),
            ("/http/large", _) => (200, " ".repeat(9 << 20)),
            ("/http/other", _) => (200, json!({"version": "CANARY-response"}).to_string()),
            (path, _) => match path.strip_prefix("/http/").and_then(|status| status.parse().ok()) {
                Some(status) => (status, String::new()),
                None => (404, error("NoSuchBucket")),
            },
        }
    }
}

fn between<'a>(text: &'a str, start: &str, end: char) -> Option<&'a str> {
    text.split_once(start)?.1.split(end).next()
}

fn sts(form: &str, caller: &str) -> (u16, String) {
    let action = between(form, "Action=", '&').unwrap_or_default();
    let result = match between(form, "role%2F", '&') {
        Some("DENIED") => {
            return (
                403,
                format!("<ErrorResponse>{}</ErrorResponse>", error("AccessDenied")),
            );
        }
        Some(role) => format!(
            "<Credentials><AccessKeyId>{role}{caller}</AccessKeyId><SecretAccessKey>CANARY-assumed</SecretAccessKey>\
             <SessionToken>CANARY-session</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials>"
        ),
        None => "<Account>111122223333</Account><Arn>arn:aws:iam::111122223333:user/a</Arn>".to_owned(),
    };
    (
        200,
        format!("<{action}Response><{action}Result>{result}</{action}Result></{action}Response>"),
    )
}

fn error(code: &str) -> String {
    format!("<Error><Code>{code}</Code><Message>CANARY-message</Message></Error>")
}

fn state(from: &str) -> String {
    let outputs = json!({
        "from": {"value": from, "type": "string"},
        "secret": {"value": "CANARY-output", "type": "string", "sensitive": true},
    });
    json!({"version": 4, "terraform_version": "1.5.0", "serial": 1, "lineage": "a", "outputs": outputs, "resources": []})
        .to_string()
}

fn write_without_length(mut stream: &TcpStream, mebibytes: usize) -> io::Result<()> {
    stream.write_all(b"HTTP/1.1 200 X\r\nTransfer-Encoding: chunked\r\n\r\n")?;
    let chunk = format!("100000\r\n{}\r\n", " ".repeat(0x10_0000)).into_bytes();
    (0..mebibytes).try_for_each(|_| stream.write_all(&chunk))
}
