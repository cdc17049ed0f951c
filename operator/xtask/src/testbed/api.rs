//! Administrator requests through a long-lived `kubectl proxy` on a Unix socket.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use ashlar_xtask::process;
use serde_json::{Value, json};

use super::ExitHook;

/// The Workspaces of all namespaces.
pub(super) const WORKSPACES: &str = "/apis/ashlar.dev/v1alpha1/workspaces";
const START_TIMEOUT: Duration = Duration::from_secs(60);
const MAX_ATTEMPTS: u32 = 30;

#[derive(Clone)]
pub(crate) struct Api {
    pub(super) socket: PathBuf,
}

impl Api {
    pub(super) fn start(mut kubectl: Command, directory: &Path, group: &ExitHook) -> Result<Self> {
        let (socket, log) = (directory.join("api"), directory.join("proxy.log"));
        let file = File::create(&log)?;
        let mut proxy = group.spawn_in_group(
            kubectl
                .args(["proxy", "--unix-socket"])
                .arg(&socket)
                .stdout(file.try_clone()?)
                .stderr(file),
        )?;
        let start = Instant::now();
        while UnixStream::connect(&socket).is_err() {
            ensure!(
                proxy.try_wait()?.is_none() && start.elapsed() < START_TIMEOUT,
                "kubectl proxy did not start: {}",
                process::tail(&log, 2000)?
            );
            thread::sleep(Duration::from_millis(50));
        }
        // Reaps the proxy after its process group is killed.
        thread::spawn(move || proxy.wait());
        Ok(Self { socket })
    }

    pub(crate) fn create_workspace(&self, namespace: &str, name: &str, spec: &Value) -> Result<()> {
        let workspace = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec,
        });
        self.post(&workspaces_in(namespace), &workspace)
    }

    /// Applies a JSON merge patch.
    pub(crate) fn patch_workspace(&self, namespace: &str, name: &str, patch: &Value) -> Result<()> {
        self.patch(&format!("{}/{name}", workspaces_in(namespace)), patch)
    }

    /// Applies a JSON merge patch.
    pub(crate) fn patch(&self, path: &str, patch: &Value) -> Result<()> {
        self.write("PATCH", path, patch)
    }

    pub(crate) fn delete(&self, path: &str) -> Result<()> {
        self.write("DELETE", path, &json!({}))
    }

    pub(crate) fn post(&self, path: &str, body: &Value) -> Result<()> {
        self.write("POST", path, body)
    }

    pub(crate) fn get(&self, path: &str) -> Result<Value> {
        Ok(serde_json::from_reader(self.request("GET", path, "")?)?)
    }

    fn write(&self, method: &str, path: &str, body: &Value) -> Result<()> {
        io::copy(
            &mut self.request(method, path, &body.to_string())?,
            &mut io::sink(),
        )?;
        Ok(())
    }

    /// Returns the body of a successful response. With HTTP/1.0 it is not chunked, and ends with the connection.
    pub(super) fn request(&self, method: &str, path: &str, body: &str) -> Result<BufReader<UnixStream>> {
        let content_type = match method {
            "PATCH" => "application/merge-patch+json",
            _ => "application/json",
        };
        let request = format!(
            "{method} {path} HTTP/1.0\r\nHost: localhost\r\nContent-Type: {content_type}\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        let mut attempts = 1;
        loop {
            let (status, response) = self.send(&request)?;
            match status {
                200..300 => return Ok(response),
                // The API server is overloaded, or its watch cache for a new CRD is still starting.
                429 if attempts < MAX_ATTEMPTS => thread::sleep(Duration::from_secs(1)),
                _ => bail!(
                    "{method} {path} failed ({status}): {}",
                    io::read_to_string(response)?
                ),
            }
            attempts += 1;
        }
    }

    /// Returns the status code and the body.
    fn send(&self, request: &str) -> Result<(u16, BufReader<UnixStream>)> {
        let mut stream = UnixStream::connect(&self.socket).context("cannot connect to kubectl proxy")?;
        stream.write_all(request.as_bytes())?;
        let mut response = BufReader::new(stream);
        let mut lines = (&mut response).lines();
        let status_line = lines.next().transpose()?.unwrap_or_default();
        let status = status_line
            .split(' ')
            .nth(1)
            .context("kubectl proxy sent no response")?;
        while lines.next().transpose()?.is_some_and(|header| !header.is_empty()) {}
        Ok((status.parse()?, response))
    }
}

fn workspaces_in(namespace: &str) -> String {
    format!("/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/workspaces")
}
