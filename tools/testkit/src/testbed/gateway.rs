//! A proxy on loopback in front of a real server. A test uses it to begin and end outages.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use anyhow::{Context, Result};

use crate::http::{Request, Response, Server};
use crate::process::{self, ExitHook};

/// The opcode of a dynamic update (RFC 2136).
const DNS_UPDATE: u8 = 5;

/// The requests that fail. An HTTP client gets the status 503, and a DNS client loses its connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Outage {
    /// Every request succeeds.
    #[default]
    None,
    /// No request reaches the server.
    Total,
    /// Only reads reach the server.
    Writes,
    /// Writes take effect, but their responses are lost.
    WriteResponses,
}

/// It serves until the process ends.
pub struct Gateway {
    address: SocketAddr,
    switch: Switch,
    _upstream: Option<ExitHook>,
}

#[derive(Clone, Default)]
struct Switch(Arc<Mutex<Outage>>);

impl Switch {
    /// Calls `send` if the request reaches the server. Returns its result if the response reaches the client.
    fn pass<T>(&self, is_write: bool, send: impl FnOnce() -> Result<T>) -> Result<Option<T>> {
        let outage = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match (outage, is_write) {
            (Outage::Total, _) | (Outage::Writes, true) => Ok(None),
            (Outage::WriteResponses, true) => send().map(|_| None),
            _ => send().map(Some),
        }
    }
}

impl Gateway {
    /// Serves plain HTTP in front of `upstream`.
    pub fn http(upstream: SocketAddr) -> Result<Self> {
        let switch = Switch::default();
        let shared = switch.clone();
        let server = Server::start(move |request| {
            let response = shared.pass(request.method != "GET", || {
                forward(&request, upstream, &["Authorization"])
            })?;
            Ok(response.unwrap_or_else(|| Response::empty(503)))
        })?;

        let address = server.address();
        server.detach();
        Ok(Self {
            address,
            switch,
            _upstream: None,
        })
    }

    /// Serves plain HTTP in front of an API server. Every request gets the credentials of `kubectl`.
    pub fn kubernetes(kubectl: Command) -> Result<Self> {
        let (upstream, group) = start_kubectl_proxy(kubectl)?;
        Ok(Self {
            _upstream: Some(group),
            ..Self::http(upstream)?
        })
    }

    /// Serves DNS over TCP in front of `upstream`.
    pub fn dns(upstream: SocketAddr) -> Result<Self> {
        let (listener, switch) = (TcpListener::bind("127.0.0.1:0")?, Switch::default());
        let (address, shared) = (listener.local_addr()?, switch.clone());
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let switch = shared.clone();
                thread::spawn(move || forward_dns(client, upstream, &switch));
            }
        });
        Ok(Self {
            address,
            switch,
            _upstream: None,
        })
    }

    /// The address on which the gateway listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Applies `outage` to all later requests.
    pub fn set(&self, outage: Outage) {
        *self.switch.0.lock().unwrap_or_else(PoisonError::into_inner) = outage;
    }
}

/// Returns the address of the proxy, and a hook that stops it.
pub(super) fn start_kubectl_proxy(mut kubectl: Command) -> Result<(SocketAddr, ExitHook)> {
    let group = ExitHook::kill_group()?;
    kubectl.args(["proxy", "--port=0"]).stdout(Stdio::piped());
    let output = group.spawn_in_group(&mut kubectl)?.stdout;

    let mut line = String::new();
    BufReader::new(output.context("kubectl has no output")?).read_line(&mut line)?;
    Ok((line.trim().rsplit(' ').next().unwrap_or_default().parse()?, group))
}

/// Sends `request` to `upstream` with only the named headers, and those that describe its content.
pub(super) fn forward(request: &Request, upstream: SocketAddr, headers: &[&str]) -> Result<Response> {
    let mut passed = Request::new(&request.method, &request.target);
    passed.body.clone_from(&request.body);
    for name in ["Accept", "Content-Type"].iter().chain(headers) {
        if let Some(value) = request.header(name) {
            passed = passed.with(name, value);
        }
    }

    let reply = passed.exchange(upstream, process::TIMEOUT)?;
    let headers =
        ["Content-Type", "Location"].map(|name| (name, reply.header(&name.to_lowercase()).to_owned()));
    Ok(Response {
        status: reply.status,
        headers: headers
            .into_iter()
            .filter(|(_, value)| !value.is_empty())
            .collect(),
        body: reply.body,
    })
}

fn forward_dns(mut client: TcpStream, upstream: SocketAddr, switch: &Switch) -> Result<()> {
    let request = read_dns_message(&mut client)?;
    let opcode = request.get(4).context("the DNS message has no header")? >> 3 & 0xf;
    let response = switch.pass(opcode == DNS_UPDATE, || {
        let mut server = TcpStream::connect(upstream)?;
        server.write_all(&request)?;
        read_dns_message(&mut server)
    })?;
    Ok(client.write_all(&response.unwrap_or_default())?)
}

/// Returns one message, including the two bytes of its length.
fn read_dns_message(stream: &mut TcpStream) -> Result<Vec<u8>> {
    let mut length = [0; 2];
    stream.read_exact(&mut length)?;
    let mut message = vec![0; u16::from_be_bytes(length).into()];
    stream.read_exact(&mut message)?;
    Ok([&length[..], &message].concat())
}
