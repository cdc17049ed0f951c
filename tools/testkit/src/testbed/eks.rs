//! A stand-in for an EKS cluster: its description, and an endpoint that checks short-lived tokens in front of a real API server.

use std::net::TcpListener;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::thread::sleep;
use std::time::Duration;

use anyhow::Result;
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use jiff::{Timestamp, civil::DateTime, tz::TimeZone};
use serde_json::json;

use super::gateway::{forward, start_kubectl_proxy};
use crate::http::{Request, Response, Server};
use crate::https;
use crate::process::ExitHook;

/// The cluster accepts two kinds of token: presigned requests to STS, and this prefix followed by a Unix time.
pub const TOKEN_PREFIX: &str = "login-token-";
const PRESIGNED_PREFIX: &str = "k8s-aws-v1.";

/// The servers stop with the process.
pub struct Eks {
    /// Answers `DescribeCluster`, and returns a new token at `/login`.
    pub api: Server,
    /// Tokens from before this Unix time have expired.
    cutoff: Arc<AtomicI64>,
    _proxy: ExitHook,
}

impl Eks {
    /// `kubectl` has the credentials with which accepted requests are passed on.
    pub fn start(kubectl: Command) -> Result<Self> {
        let (upstream, group) = start_kubectl_proxy(kubectl)?;

        let (listener, cutoff) = (TcpListener::bind("127.0.0.1:0")?, Arc::new(AtomicI64::new(0)));
        let (endpoint, oldest) = (format!("https://{}", listener.local_addr()?), cutoff.clone());
        let certificate = https::serve(listener, move |request| {
            match request.authorization("Bearer").and_then(issue_time) {
                Some(time) if time >= oldest.load(Ordering::SeqCst) => {
                    forward(request, upstream, &[]).unwrap_or_else(|_| Response::empty(502))
                }
                _ => Response::empty(401),
            }
        })?;

        let cluster = json!({"cluster": {"name": "main", "status": "ACTIVE", "endpoint": endpoint,
            "createdAt": 1, "certificateAuthority": {"data": STANDARD.encode(certificate)}}});
        let api = Server::start(move |request| {
            let now = Timestamp::now();
            let token = format!("{TOKEN_PREFIX}{}.{}", now.as_second(), now.subsec_nanosecond());
            Ok(match request.path() {
                "/login" => Response::new(200, "text/plain", token),
                _ => Response::json(200, &cluster),
            })
        })?;
        Ok(Self {
            api,
            cutoff,
            _proxy: group,
        })
    }

    /// Lets all existing tokens expire. Their times have a resolution of one second.
    pub fn expire_tokens(&self) {
        let cutoff = Timestamp::now().as_second() + 1;
        while Timestamp::now().as_second() < cutoff {
            sleep(Duration::from_millis(50));
        }
        self.cutoff.store(cutoff, Ordering::SeqCst);
    }
}

fn issue_time(token: &str) -> Option<i64> {
    if let Some(time) = token.strip_prefix(TOKEN_PREFIX) {
        return time.split('.').next()?.parse().ok();
    }
    let url = String::from_utf8(
        URL_SAFE_NO_PAD
            .decode(token.strip_prefix(PRESIGNED_PREFIX)?)
            .ok()?,
    )
    .ok()?;
    let date = Request::new("GET", &url).parameter("X-Amz-Date")?;
    let time = DateTime::strptime("%Y%m%dT%H%M%SZ", date).ok()?;
    Some(TimeZone::UTC.to_timestamp(time).ok()?.as_second())
}
