//! A stand-in for an OpenTelemetry collector and for Flux's notification-controller, which records posted JSON.

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Result, ensure};
use ashlar_testkit::http::{Request, Response, Server};
use serde_json::{Value, json};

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
        let requests = Arc::default();
        let received = Arc::clone(&requests);
        let server = Server::start(move |request| receive(request, &received))?;

        let endpoint = server.url();
        server.detach();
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

fn receive(request: Request, received: &Mutex<Vec<(String, Value)>>) -> Result<Response> {
    ensure!(request.method == "POST", "the method is not POST");
    ensure!(request.header("content-type") == Some("application/json"));
    let body = serde_json::from_slice(&request.body)?;

    let status = match request.target.as_str() {
        "/" | TRACES_PATH => 200,
        _ => 503,
    };

    let mut received = received.lock().unwrap_or_else(PoisonError::into_inner);
    received.push((request.target, body));
    Ok(Response::json(status, &json!({})))
}
