//! Administrator requests through a long-lived `kubectl proxy` on a Unix socket.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::{Value, json};

use super::quota;
use crate::process;

/// The file name of a proxy's socket.
pub(super) const SOCKET: &str = "api";
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The API server ends a request after a minute, unless it is a watch. A watch sends its headers at once.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(70);
const MAX_ATTEMPTS: u32 = 30;

/// A client that starts no process per request.
#[derive(Clone)]
pub struct Api {
    /// The socket of the proxy.
    pub socket: PathBuf,
    /// Further headers of each request, with their line ends.
    headers: String,
}

impl Api {
    /// The Workspaces of all namespaces.
    pub const WORKSPACES: &str = "/apis/ashlar.dev/v1alpha1/workspaces";

    /// The administrator's client for the control plane that has this kubeconfig.
    pub fn of(kubeconfig: &Path) -> Self {
        Self {
            socket: kubeconfig.with_file_name(SOCKET),
            headers: String::new(),
        }
    }

    /// The client of another user, who has only these groups.
    #[must_use]
    pub fn impersonate(&self, user: &str, groups: &[&str]) -> Self {
        let groups = groups
            .iter()
            .map(|group| format!("Impersonate-Group: {group}\r\n"));
        Self {
            socket: self.socket.clone(),
            headers: format!("Impersonate-User: {user}\r\n{}", String::from_iter(groups)),
        }
    }

    /// Starts another proxy, for example as another user, with its files in `directory`. The caller stops the returned process.
    pub fn start(mut kubectl: Command, directory: &Path) -> Result<(Self, Child)> {
        let (socket, log) = (directory.join(SOCKET), directory.join("proxy.log"));
        let file = File::create(&log)?;
        kubectl.args(["proxy", "--unix-socket"]).arg(&socket);
        kubectl
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file);
        let mut proxy = kubectl.spawn().context("cannot start kubectl proxy")?;
        let start = Instant::now();
        while UnixStream::connect(&socket).is_err() {
            if proxy.try_wait()?.is_some() || start.elapsed() > START_TIMEOUT {
                proxy.kill()?;
                proxy.wait()?;
                bail!("kubectl proxy did not start: {}", process::tail(&log, 2000)?);
            }
            thread::sleep(Duration::from_millis(50));
        }
        let headers = String::new();
        Ok((Self { socket, headers }, proxy))
    }

    /// Creates a Workspace with this spec.
    pub fn create_workspace(&self, namespace: &str, name: &str, spec: &Value) -> Result<()> {
        let workspace = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec,
        });
        self.post(&workspaces_in(namespace), &workspace)
    }

    /// Applies a JSON merge patch.
    pub fn patch_workspace(&self, namespace: &str, name: &str, patch: &Value) -> Result<()> {
        self.patch(&format!("{}/{name}", workspaces_in(namespace)), patch)
    }

    /// Applies a JSON merge patch.
    pub fn patch(&self, path: &str, patch: &Value) -> Result<()> {
        self.write("PATCH", path, patch)
    }

    /// Deletes an object.
    pub fn delete(&self, path: &str) -> Result<()> {
        self.write("DELETE", path, &json!({}))
    }

    /// Creates an object.
    pub fn post(&self, path: &str, body: &Value) -> Result<()> {
        self.write("POST", path, body)
    }

    /// Reads an object or a list.
    pub fn get(&self, path: &str) -> Result<Value> {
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
    pub fn request(&self, method: &str, path: &str, body: &str) -> Result<BufReader<UnixStream>> {
        let content_type = match method {
            "PATCH" => "application/merge-patch+json",
            _ => "application/json",
        };
        let request = format!(
            "{method} {path} HTTP/1.0\r\nHost: localhost\r\nContent-Type: {content_type}\r\n\
             Content-Length: {}\r\n{}\r\n{body}",
            body.len(),
            self.headers
        );
        let mut attempts = 1;
        loop {
            let (status, response) = self.send(&request)?;
            if (200..300).contains(&status) {
                return Ok(response);
            }
            let error = io::read_to_string(response)?;
            let delay = match status {
                // The API server is overloaded, or its watch cache for a new CRD is still starting.
                429 => Some(Duration::from_secs(1)),
                _ => quota::is_transient(&error).then_some(quota::RETRY_DELAY),
            };
            match delay {
                Some(delay) if attempts < MAX_ATTEMPTS => thread::sleep(delay),
                _ => bail!("{method} {path} failed ({status}): {error}"),
            }
            attempts += 1;
        }
    }

    /// Returns the status code and the body.
    fn send(&self, request: &str) -> Result<(u16, BufReader<UnixStream>)> {
        let mut stream = UnixStream::connect(&self.socket).context("cannot connect to kubectl proxy")?;
        stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
        stream.write_all(request.as_bytes())?;
        let mut response = BufReader::new(stream);
        let mut lines = (&mut response).lines();
        let status_line = lines
            .next()
            .transpose()
            .context("the API server did not respond")?
            .unwrap_or_default();
        let status = status_line
            .split(' ')
            .nth(1)
            .context("kubectl proxy sent no response")?;
        while lines.next().transpose()?.is_some_and(|header| !header.is_empty()) {}

        response.get_ref().set_read_timeout(None)?;
        Ok((status.parse()?, response))
    }
}

fn workspaces_in(namespace: &str) -> String {
    format!("/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/workspaces")
}
