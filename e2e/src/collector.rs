//! A stand-in for an OpenTelemetry collector, which records the spans that it receives as OTLP/HTTP JSON.

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{TcpListener, TcpStream},
    sync::{Arc, Mutex, PoisonError},
    thread,
};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

/// Listens on loopback until the test process ends.
pub struct Collector {
    /// The base URL.
    pub endpoint: String,
    spans: Arc<Mutex<Vec<Value>>>,
}

impl Collector {
    /// Starts one on a free port.
    pub fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let endpoint = format!("http://{}", listener.local_addr()?);
        let spans = Arc::new(Mutex::new(Vec::new()));
        let received = spans.clone();
        thread::spawn(move || {
            for batch in listener.incoming().flatten().flat_map(|stream| receive(&stream)) {
                received
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .extend(batch);
            }
        });
        Ok(Self { endpoint, spans })
    }

    /// All spans so far.
    pub fn spans(&self) -> Vec<Value> {
        self.spans.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

fn receive(mut stream: &TcpStream) -> Result<Vec<Value>> {
    let mut reader = BufReader::new(stream);
    let lines = reader.by_ref().lines().map_while(Result::ok);
    let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    let header = |prefix| head.iter().find_map(|line| line.strip_prefix(prefix));
    ensure!(header("POST /v1/traces ").is_some() && header("content-type: ") == Some("application/json"));
    let mut body = vec![0; header("content-length: ").context("no length")?.parse()?];
    reader.read_exact(&mut body)?;
    stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}")?;
    let request: Value = serde_json::from_slice(&body)?;
    let spans = request["resourceSpans"][0]["scopeSpans"][0]["spans"].as_array();
    spans.cloned().context("no spans")
}
