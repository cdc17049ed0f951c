//! A stand-in for an OpenTelemetry collector and for Flux's notification-controller, which records posted JSON.

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{TcpListener, TcpStream},
    sync::{Arc, Mutex, PoisonError},
    thread,
};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

const TRACES_PATH: &str = "/v1/traces";

/// Listens on loopback until the test process ends. It serves `/` and `/v1/traces`.
pub struct Collector {
    /// The base URL.
    pub endpoint: String,
    /// The path and body of each request.
    requests: Arc<Mutex<Vec<(String, Value)>>>,
}

impl Collector {
    /// Starts a collector on a free port.
    pub fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let endpoint = format!("http://{}", listener.local_addr()?);
        let requests = Arc::new(Mutex::new(Vec::new()));
        let received = requests.clone();
        thread::spawn(move || {
            for request in listener.incoming().flatten().flat_map(|stream| receive(&stream)) {
                received
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .push(request);
            }
        });
        Ok(Self { endpoint, requests })
    }

    /// The bodies that were posted to a path so far.
    pub fn bodies(&self, path: &str) -> Vec<Value> {
        let requests = self.requests.lock().unwrap_or_else(PoisonError::into_inner);
        let matching = requests.iter().filter(|request| request.0 == path);
        matching.map(|(_, body)| body.clone()).collect()
    }

    /// All spans so far.
    pub fn spans(&self) -> Vec<Value> {
        let bodies = self.bodies(TRACES_PATH);
        let batches = bodies
            .iter()
            .filter_map(|body| body["resourceSpans"][0]["scopeSpans"][0]["spans"].as_array());
        batches.flatten().cloned().collect()
    }
}

fn receive(mut stream: &TcpStream) -> Result<(String, Value)> {
    let mut reader = BufReader::new(stream);
    let lines = reader.by_ref().lines().map_while(Result::ok);
    let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    let header = |prefix| head.iter().find_map(|line| line.strip_prefix(prefix));
    let (path, _) = header("POST ")
        .and_then(|rest| rest.split_once(' '))
        .context("not a POST")?;
    ensure!(header("content-type: ") == Some("application/json"));
    let mut body = vec![0; header("content-length: ").context("no length")?.parse()?];
    reader.read_exact(&mut body)?;
    let status = match path {
        "/" | TRACES_PATH => "200 OK",
        _ => "503 Service Unavailable",
    };
    write!(
        stream,
        "HTTP/1.1 {status}\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{{}}"
    )?;
    Ok((path.to_owned(), serde_json::from_slice(&body)?))
}
