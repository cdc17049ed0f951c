//! A fast stand-in for the AWS API on this machine, which replays moto's responses.
//!
//! Only the original stack exists in moto, and its requests are forwarded. A copy's request is rewritten to name the
//! original, and moto's first response to it is replayed to every copy under that copy's name. Copies can only read.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufReader, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use ashlar_testkit::http::{self, Reply, Request};
use ashlar_testkit::testbed::moto::Moto;
use ashlar_testkit::tools::Tools;
use serde_json::json;

use super::workload::Stack;

const MOTO_TIMEOUT: Duration = Duration::from_secs(120);
/// The headers that moto needs. It builds the URLs of queues from `Host`.
const FORWARDED_HEADERS: [&str; 4] = ["host", "authorization", "content-type", "x-amz-target"];

pub(crate) struct StandIn {
    address: SocketAddr,
    server: Arc<Server>,
    pub(super) moto: Moto,
}

struct Server {
    moto: SocketAddr,
    latency: Duration,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Responses by action and request body, in terms of the original stack.
    recorded: BTreeMap<(String, String), Arc<Reply>>,
    /// The copies that see moto's current objects instead of the recorded responses.
    drifted: BTreeSet<Stack>,
    traffic: Traffic,
    /// The first request that could not be served.
    error: Option<String>,
}

/// The requests so far.
#[derive(Clone, Default)]
pub(super) struct Traffic {
    pub(super) requests: usize,
    /// Requests by stack and access key.
    pub(super) by_sender: BTreeMap<(Stack, String), usize>,
}

impl StandIn {
    pub(crate) fn start(tools: &Tools, address: Ipv4Addr, latency: Duration) -> Result<Self> {
        let moto = Moto::start(tools)?;
        let listener = TcpListener::bind((address, 0))?;
        let stand_in = Self {
            address: listener.local_addr()?,
            server: Arc::new(Server {
                moto: moto.address,
                latency,
                state: Mutex::default(),
            }),
            moto,
        };
        let server = stand_in.server.clone();
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let server = server.clone();
                thread::spawn(move || server.serve(&client));
            }
        });
        Ok(stand_in)
    }

    pub(crate) fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    pub(crate) fn requests(&self) -> usize {
        self.server.state().traffic.requests
    }

    pub(super) fn traffic(&self) -> Traffic {
        self.server.state().traffic.clone()
    }

    /// Fails if a request could not be served.
    pub(crate) fn check_health(&self) -> Result<()> {
        match &self.server.state().error {
            Some(error) => bail!("the stand-in for AWS rejected a request: {error}"),
            None => Ok(()),
        }
    }

    /// Changes a resource for one copy only. The requests of a check must have been recorded before.
    pub(super) fn add_drift(&self, stack: Stack) -> Result<()> {
        let headers = [
            (
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=drift/20250101/us-east-1/logs/aws4_request",
            ),
            ("Content-Type", "application/x-amz-json-1.1"),
            ("X-Amz-Target", "Logs_20140328.PutRetentionPolicy"),
        ];
        let body = json!({"logGroupName": format!("/{}/api", Stack::ORIGINAL.name()), "retentionInDays": 1});
        let reply = http::send(self.server.moto.port(), "POST /", &headers, &body.to_string())?;
        ensure!(
            reply.status == 200,
            "moto rejected the change of a log group: {}",
            reply.text()
        );
        self.server.state().drifted.insert(stack);
        Ok(())
    }

    pub(super) fn remove_drift(&self, stack: Stack) {
        self.server.state().drifted.remove(&stack);
    }
}

impl Server {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps the connection open, as AWS does.
    fn serve(&self, mut client: &TcpStream) {
        let mut reader = BufReader::new(client);
        while let Ok(request) = Request::read(&mut reader) {
            let response = self.respond(request).unwrap_or_else(|error| {
                self.state().error.get_or_insert(format!("{error:#}"));
                "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n".to_owned()
            });
            thread::sleep(self.latency);
            if client.write_all(response.as_bytes()).is_err() {
                return;
            }
        }
    }

    fn respond(&self, request: Request) -> Result<String> {
        let call = Call::parse(&request)?;
        let stack = call.stack.unwrap_or(Stack::ORIGINAL);
        let key = (call.action.clone(), stack.rename(&call.body, Stack::ORIGINAL));
        let mut state = self.state();
        state.traffic.requests += 1;
        if call.stack.is_some() {
            *state
                .traffic
                .by_sender
                .entry((stack, call.access_key))
                .or_default() += 1;
        }
        let is_live = call.stack == Some(Stack::ORIGINAL) || state.drifted.contains(&stack);
        if let Some(reply) = state.recorded.get(&key).filter(|_| !is_live).cloned() {
            drop(state);
            return Ok(encode(&reply, stack));
        }
        drop(state);
        let reply = Arc::new(self.forward(request, &key.1)?);
        if !is_live && reply.status < 500 {
            self.state().recorded.insert(key, reply.clone());
        }
        Ok(encode(&reply, stack))
    }

    fn forward(&self, mut request: Request, body: &str) -> Result<Reply> {
        request.body = body.into();
        request
            .headers
            .retain(|(name, _)| FORWARDED_HEADERS.contains(&name.to_ascii_lowercase().as_str()));
        request.exchange(self.moto, MOTO_TIMEOUT).context("moto failed")
    }
}

/// A request in AWS's JSON or query protocol.
#[derive(Debug, PartialEq)]
struct Call {
    action: String,
    access_key: String,
    /// Absent if the request names no resource, like `GetCallerIdentity`.
    stack: Option<Stack>,
    body: String,
}

impl Call {
    fn parse(request: &Request) -> Result<Self> {
        ensure!(
            request.target == "/",
            "the provider sent `{} {}`, which is not for the configured endpoint",
            request.method,
            request.target
        );
        let body = str::from_utf8(&request.body)?;
        let action = request
            .header("x-amz-target")
            .or_else(|| body.split('&').find_map(|pair| pair.strip_prefix("Action=")))
            .context("the request has no action")?;
        let (access_key, _) = request
            .header("authorization")
            .and_then(|header| header.split_once("Credential=")?.1.split_once('/'))
            .context("the request is not signed")?;
        let stack = Stack::find(body);
        let name = action.rsplit('.').next().unwrap_or(action);
        let is_read = ["Get", "List", "Describe"]
            .iter()
            .any(|verb| name.starts_with(verb));
        ensure!(
            is_read || stack == Some(Stack::ORIGINAL),
            "a plan called {action}, which is not a read"
        );
        Ok(Self {
            action: action.to_owned(),
            access_key: access_key.to_owned(),
            stack,
            body: body.to_owned(),
        })
    }
}

/// Omits moto's checksum header, which does not match the renamed body.
fn encode(reply: &Reply, stack: Stack) -> String {
    let body = Stack::ORIGINAL.rename(&reply.text(), stack);
    let mut response = format!("HTTP/1.1 {} \r\n", reply.status);
    for (name, value) in &reply.headers {
        if name == "content-type" || name.starts_with("x-amzn-") {
            response += &format!("{name}: {value}\r\n");
        }
    }
    response + &format!("Content-Length: {}\r\n\r\n{body}", body.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(line: &str, headers: &str, body: &str) -> Request {
        let text = format!(
            "{line} HTTP/1.1\r\nAuthorization: AWS4-HMAC-SHA256 Credential=KEY/1/us-east-1/iam/aws4_request\r\n\
             {headers}Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        Request::read(&mut text.as_bytes()).unwrap()
    }

    #[test]
    fn only_the_original_stack_can_write_and_no_other_host_is_served() {
        let put = "X-Amz-Target: AmazonSSM.PutParameter\r\n";
        let parse = |line, headers, body| Call::parse(&request(line, headers, body));
        assert!(parse("POST /", put, "/fleet0000/api").is_ok());
        let error = parse("POST /", put, "/fleet0001/api").unwrap_err();
        assert!(error.to_string().contains("not a read"), "{error}");
        let error = parse("CONNECT sts.example.com:443", "", "").unwrap_err();
        assert!(error.to_string().contains("sts.example.com"), "{error}");
    }

    #[test]
    fn a_response_is_replayed_under_the_name_of_each_copy() {
        let body = |stack: Stack| format!("Action=GetRole&RoleName={}-api", stack.name());
        let server = Server {
            moto: ([127, 0, 0, 1], 0).into(),
            latency: Duration::ZERO,
            state: Mutex::default(),
        };
        let reply = Reply {
            status: 200,
            headers: vec![("x-amz-crc32".into(), "1".into())],
            body: "role/fleet0000-api".into(),
        };
        let key = ("GetRole".to_owned(), body(Stack::ORIGINAL));
        server.state().recorded.insert(key, Arc::new(reply));
        for index in [1, 1, 2] {
            let response = server.respond(request("POST /", "", &body(Stack(index))));
            let expected = format!("HTTP/1.1 200 \r\nContent-Length: 18\r\n\r\nrole/fleet000{index}-api");
            assert_eq!(response.unwrap(), expected);
        }
        let traffic = server.state().traffic.clone();
        assert_eq!(traffic.requests, 3);
        assert_eq!(traffic.by_sender[&(Stack(1), "KEY".to_owned())], 2);
    }
}
