//! Collects the text that is readable without access to Secrets: objects, logs and metrics.

use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::testbed::Api;

use super::api::{ASHLAR, CORE};

pub(super) const RESOURCES: [(&str, &str); 7] = [
    (ASHLAR, "workspaces"),
    (ASHLAR, "plans"),
    (ASHLAR, "runs"),
    (ASHLAR, "operations"),
    (ASHLAR, "planapprovals"),
    (CORE, "events"),
    (CORE, "configmaps"),
];
/// Exceeds any response on an overloaded machine.
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(60);

/// Text that is readable without access to Secrets.
pub(super) struct Publication {
    /// A Kubernetes resource such as `plans`, or `log` or `metrics`.
    pub(super) place: &'static str,
    pub(super) text: String,
}

/// Watches cost less than a list in each step, and also deliver the versions that exist only for a moment.
pub(super) struct Audience {
    watches: Vec<Watch>,
    logs: Vec<File>,
}

struct Watch {
    resource: &'static str,
    path: String,
    stream: BufReader<UnixStream>,
    /// The bytes after the last complete line.
    partial: Vec<u8>,
}

impl Audience {
    /// Watches `resources`, each of which has the path of its API group.
    pub(super) fn new(api: &Api, namespace: &str, resources: &[(&str, &'static str)]) -> Result<Self> {
        let mut watches = Vec::new();
        for &(group, resource) in resources {
            let path = format!("{group}/namespaces/{namespace}/{resource}?watch=true&resourceVersion=0");
            watches.push(Watch {
                resource,
                stream: open(api, &path)?,
                path,
                partial: Vec::new(),
            });
        }
        Ok(Self {
            watches,
            logs: Vec::new(),
        })
    }

    pub(super) fn follow_log(&mut self, log: File) {
        self.logs.push(log);
    }

    /// The objects and log lines since the last call.
    pub(super) fn take(&mut self, api: &Api) -> Result<Vec<Publication>> {
        let mut published = Vec::new();
        for watch in &mut self.watches {
            let lines = watch.take_lines(api)?;
            published.push(publication(watch.resource, &lines));
        }
        for log in &mut self.logs {
            let mut lines = Vec::new();
            log.read_to_end(&mut lines)?;
            published.push(publication("log", &lines));
        }
        Ok(published)
    }
}

impl Watch {
    fn take_lines(&mut self, api: &Api) -> Result<Vec<u8>> {
        match self.stream.read_to_end(&mut self.partial) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => {}
            ended => {
                ended.with_context(|| format!("the watch on {} failed", self.resource))?;
                // The API server ends watches from time to time. A new one starts with every existing object.
                self.partial.push(b'\n');
                self.stream = open(api, &self.path)?;
            }
        }
        let last_newline = self.partial.iter().rposition(|byte| *byte == b'\n');
        let rest = self.partial.split_off(last_newline.map_or(0, |index| index + 1));
        Ok(std::mem::replace(&mut self.partial, rest))
    }
}

fn open(api: &Api, path: &str) -> Result<BufReader<UnixStream>> {
    let stream = api.request("GET", path, "")?;
    stream.get_ref().set_nonblocking(true)?;
    Ok(stream)
}

pub(super) fn scrape_metrics(address: SocketAddr) -> Result<Publication> {
    let mut stream = TcpStream::connect(address).context("cannot connect to the operator's metrics")?;
    stream.set_read_timeout(Some(SCRAPE_TIMEOUT))?;
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n")?;
    let text = io::read_to_string(stream)?;
    ensure!(
        text.contains("ashlar_"),
        "the operator served no metrics: {text:.200}"
    );
    Ok(Publication {
        place: "metrics",
        text,
    })
}

fn publication(place: &'static str, bytes: &[u8]) -> Publication {
    let text = String::from_utf8_lossy(bytes).into_owned();
    Publication { place, text }
}
