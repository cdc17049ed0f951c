//! A `kubectl ashlar ui` process.

use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

use anyhow::{Context, Result, ensure};

use crate::http;

/// Dropping it stops the console.
pub struct LocalConsole {
    /// Its port on 127.0.0.1.
    pub port: u16,
    child: Child,
    links: BufReader<ChildStdout>,
}

impl LocalConsole {
    /// Starts the console with further `arguments`, such as `--as`.
    pub fn start(ashlar: &Path, kubeconfig: &Path, arguments: &[&str]) -> Result<Self> {
        let mut command = Command::new(ashlar);
        command.arg0("kubectl-ashlar").env("KUBECONFIG", kubeconfig);
        Self::start_with(command.args(arguments))
    }

    /// Starts the console with a command that runs the plugin.
    pub fn start_with(command: &mut Command) -> Result<Self> {
        command.args(["ui", "--no-browser", "--port=0"]);
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn()?;
        let links = BufReader::new(child.stdout.take().context("the console has no output")?);
        let mut console = Self {
            port: 0,
            child,
            links,
        };
        let link = console.read_link()?;
        console.port = link.split([':', '/']).nth(4).unwrap_or_default().parse()?;
        Ok(console)
    }

    fn read_link(&mut self) -> Result<String> {
        let mut line = String::new();
        ensure!(self.links.read_line(&mut line)? > 0, "the console has exited");
        Ok(line.trim().to_owned())
    }

    /// Presses Enter, and returns the link that signs in one browser.
    pub fn new_link(&mut self) -> Result<String> {
        self.child
            .stdin
            .as_mut()
            .context("the console has no input")?
            .write_all(b"\n")?;
        self.read_link()
    }

    /// Signs in without a browser, and returns the value for the header `Cookie`.
    pub fn sign_in(&mut self) -> Result<String> {
        let line = self.new_link()?.replace(&self.url(""), "GET ");
        let reply = http::send(self.port, &line, &[], "")?;
        Ok(reply
            .header("set-cookie")
            .split(';')
            .next()
            .unwrap_or_default()
            .to_owned())
    }

    /// The address of a page.
    pub fn url(&self, path: &str) -> String {
        format!("http://127.0.0.1:{}{path}", self.port)
    }

    /// The process ID.
    pub fn pid(&self) -> u32 {
        self.child.id()
    }
}

impl Drop for LocalConsole {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
