//! Checks that a host's deliveries can be verified and parsed.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_githost::webhook;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost};
use http::{HeaderMap, HeaderName};

use crate::{open, provider};

const SECRET: &str = "webhook-secret";
const TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) fn check(host: &dyn GitHost) -> Result<()> {
    let listener = TcpListener::bind(("127.0.0.1", 0))?;
    let url = format!("http://{}/hook", listener.local_addr()?);
    let (sender, deliveries) = mpsc::channel();
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            if sender.send(receive(stream)).is_err() {
                break;
            }
        }
    });
    host.add_webhook(&url, SECRET)?;
    open(host, "hooked")?;

    // Other events can arrive too, and Gitea sends them in any order.
    let (mut has_push, mut has_pull_request) = (false, false);
    while !(has_push && has_pull_request) {
        let (headers, body) = deliveries
            .recv_timeout(TIMEOUT)
            .context("an event is missing")??;
        assert!(webhook::verify(
            provider(host),
            &headers,
            &body,
            SECRET.as_bytes()
        ));
        assert!(!webhook::verify(
            provider(host),
            &headers,
            &body,
            b"another-secret"
        ));
        let event = webhook::parse(provider(host), &headers, &body);
        if event.pushed_refs == ["refs/heads/hooked"] {
            assert_eq!(event.default_branch.as_deref(), Some(DEFAULT_BRANCH));
            has_push = true;
        }
        has_pull_request |= event.needs_poll && !event.is_push;
    }
    Ok(())
}

fn receive(mut stream: TcpStream) -> Result<(HeaderMap, Vec<u8>)> {
    let (mut reader, mut headers) = (BufReader::new(&stream), HeaderMap::new());
    for line in (&mut reader).lines().skip(1) {
        let line = line?;
        let Some((name, value)) = line.split_once(':') else {
            break;
        };
        headers.append(name.parse::<HeaderName>()?, value.trim().parse()?);
    }
    let length = headers
        .get("content-length")
        .context("the delivery has no length")?;
    let mut body = vec![0; length.to_str()?.parse::<usize>()?];
    reader.read_exact(&mut body)?;
    stream.write_all(b"HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")?;
    Ok((headers, body))
}
