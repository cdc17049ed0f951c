//! The client for the reference parser, a Go program in `tests/corpus` that wraps hashicorp/hcl.

use std::{
    io::{BufReader, Read, Write},
    path::Path,
    process::{Child, ChildStdin, ChildStdout, Command, Stdio},
};

use anyhow::Context;
use serde::Deserialize;
use serde_json::Value;

use super::judge::{Input, Kind};

/// A reference parser process, which exits when this value is dropped.
pub(crate) struct Peer {
    child: Child,
    requests: Option<ChildStdin>,
    responses: BufReader<ChildStdout>,
}

/// The result of parsing an input with hcl.
#[derive(Deserialize)]
pub(crate) struct Response {
    /// A list of `[summary, subject, context]`.
    pub(crate) diagnostics: Value,
    pub(crate) tree: Value,
    /// The message of a panic in hcl, or empty if there was none.
    #[serde(default)]
    pub(crate) panic: String,
}

impl Peer {
    pub(crate) fn start(program: &Path) -> anyhow::Result<Self> {
        let mut child = Command::new(program)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .with_context(|| format!("failed to start {}", program.display()))?;
        let requests = child.stdin.take();
        let responses = child
            .stdout
            .take()
            .context("the reference parser has no stdout")?;
        Ok(Self {
            child,
            requests,
            responses: BufReader::new(responses),
        })
    }

    /// Parses the input with hcl. Returns `None` if the tree is nested too deeply to decode.
    pub(crate) fn parse(&mut self, text: &Input) -> anyhow::Result<Option<Response>> {
        let kind = match text.kind {
            Kind::Native => b'n',
            Kind::Json => b'j',
            Kind::Expression => b'e',
            Kind::Template => b't',
            Kind::Path => b'p',
        };
        let length = u32::try_from(text.text.len())?;
        let mut request = vec![kind];
        request.extend(length.to_be_bytes());
        request.extend(text.text.as_bytes());
        let requests = self
            .requests
            .as_mut()
            .context("the reference parser has no stdin")?;
        requests
            .write_all(&request)
            .context("failed to write to the reference parser")?;
        let mut header = [0; 4];
        self.responses
            .read_exact(&mut header)
            .context("failed to read from the reference parser")?;
        let mut response = vec![0; u32::from_be_bytes(header) as usize];
        self.responses
            .read_exact(&mut response)
            .context("failed to read from the reference parser")?;
        match serde_json::from_slice(&response) {
            Err(error) if error.to_string().starts_with("recursion limit") => Ok(None),
            response => response
                .map(Some)
                .context("invalid response from the reference parser"),
        }
    }
}

impl Drop for Peer {
    fn drop(&mut self) {
        // The process exits when its standard input is closed.
        self.requests = None;
        let _ = self.child.wait();
    }
}
