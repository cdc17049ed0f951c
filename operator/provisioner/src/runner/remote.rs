//! The `remote-exec` and `file` provisioners, which run scripts and upload files over SSH.
//!
//! Behavior reference: Terraform `builtin/provisioners/{remote-exec,file}` and `communicator/ssh/communicator.go`.
//!
//! `request.hearer` receives the progress messages and the output of scripts, line by line and after redaction.

use std::{collections::BTreeMap, path::Path};

use ashlar_funcs::{FileError, FileKind};
use ashlar_port::ProvisionRequest;
use ashlar_value::Value;
use tokio::time::timeout;

use super::ProvisionerRunner;
use crate::{
    argument::{non_empty_strings, string},
    connection::Connection,
    output::LineBuffer,
    ssh::{
        scp::{Scp, Transfer, shell_quote},
        session::{RESPONSE_TIMEOUT, Session, timeout_message},
    },
};

const MAX_DIRECTORY_DEPTH: usize = 64;

/// What the `file` provisioner uploads.
enum Payload {
    Bytes(Vec<u8>),
    /// The path of a local directory.
    Tree(String),
}

/// A pending part of a recursive transfer. Each `path` is local, and each `name` is remote.
enum Step {
    File {
        path: String,
        name: String,
    },
    /// Creates a remote directory and enters it.
    Directory {
        path: String,
        name: String,
        depth: usize,
    },
    /// Sends the entries of a directory.
    Contents {
        path: String,
        depth: usize,
    },
    /// Returns to the parent of the remote directory.
    Leave,
}

impl ProvisionerRunner {
    /// Uploads and runs each script in order.
    pub(super) async fn remote_exec(&self, request: &ProvisionRequest<'_>) -> Result<(), String> {
        let connection = Connection::read(request.connection)?;
        let scripts = self.scripts(request.config)?;

        let redact = |text: &str| (self.launch.redact)(text);
        let emit = |line: &str| (request.hearer)(&redact(line));
        self.log_connection(&connection, &emit);
        let session = Session::open(&connection, &self.policy).await?;
        emit("The SSH connection is open.");

        for script in scripts {
            let number = self.files.random().map_or(0, script_number);
            let path = connection.script_path.replace("%RAND%", &number.to_string());
            self.install_script(&session, &path, &script).await?;

            let mut output = LineBuffer::new(redact, request.hearer);
            let result = session.run(&shell_quote(&path), |bytes| output.push(bytes)).await;
            output.finish();

            // The script may contain secrets, so it is emptied even if it failed.
            let _ = write_remote(&session, &path, &[]).await;
            result.map_err(|reason| format!("The script at {path} failed: {reason}."))?;
        }
        Ok(())
    }

    /// The scripts from `inline`, or else from `script` and `scripts`.
    fn scripts(&self, config: &Value) -> Result<Vec<Vec<u8>>, String> {
        let inline = config.attr("inline").filter(|lines| !lines.is_null());
        match (inline, string(config, "script")) {
            (Some(_), _) => {
                let lines = non_empty_strings(config, "inline")?.into_iter();
                let script: String = lines.map(|line| line + "\n").collect();
                Ok(vec![script.into_bytes()])
            }
            (None, Some(path)) if path.is_empty() => Err("The script argument must not be empty.".to_owned()),
            (None, first) => {
                let paths = first.into_iter().chain(non_empty_strings(config, "scripts")?);
                paths.map(|path| self.read_file(&path)).collect()
            }
        }
    }

    /// Creates an executable script on the remote host.
    async fn install_script(&self, session: &Session, path: &str, script: &[u8]) -> Result<(), String> {
        let header = if script.starts_with(b"#!") {
            ""
        } else {
            "#!/bin/sh\n"
        };
        let written = write_remote(session, path, &[header.as_bytes(), script].concat()).await;
        written.map_err(|reason| format!("Failed to upload the script to {path}: {reason}."))?;

        let mut output = LineBuffer::new(|text| (self.launch.redact)(text), |_| {});
        let chmod = format!("chmod 0777 {}", shell_quote(path));
        let result = timeout(RESPONSE_TIMEOUT, session.run(&chmod, |bytes| output.push(bytes))).await;
        let tail = output.finish();
        result
            .unwrap_or_else(|_| Err(timeout_message()))
            .map_err(|reason| format!("Failed to make the script {path} executable: {reason}. {tail}"))
    }

    /// Uploads a string, a file or a directory.
    pub(super) async fn file(&self, request: &ProvisionRequest<'_>) -> Result<(), String> {
        let connection = Connection::read(request.connection)?;
        let argument = |name| string(request.config, name);
        let source = argument("source").map(|path| self.expand_home(&path));
        let payload = match (argument("content"), source) {
            (Some(content), _) => Payload::Bytes(content.into_bytes()),
            (None, Some(path)) => match self.files.file_kind(&path) {
                Ok(FileKind::Directory) => Payload::Tree(path),
                Ok(_) => Payload::Bytes(self.read_file(&path)?),
                Err(error) => return Err(read_error(&path, &error)),
            },
            (None, None) => return Err("Either source or content must be set.".to_owned()),
        };

        let destination = argument("destination").unwrap_or_default();
        let session = Session::open(&connection, &self.policy).await?;
        let result = match payload {
            Payload::Bytes(bytes) => write_remote(&session, &destination, &bytes).await,
            Payload::Tree(source) => self.copy_tree(&session, &source, &destination).await,
        };
        result.map_err(|reason| format!("Failed to upload to {destination}: {reason}."))
    }

    /// Copies the directory `source` into `destination`. If `source` ends in a slash or has no name, as `.` does, only its
    /// contents are copied.
    async fn copy_tree(&self, session: &Session, source: &str, destination: &str) -> Result<(), String> {
        let mut scp = Scp::start(session, destination, Transfer::Recursive).await?;

        let path = source.to_owned();
        let first = match Path::new(source).file_name() {
            Some(name) if !source.ends_with('/') => Step::Directory {
                path,
                name: name.to_string_lossy().into_owned(),
                depth: 0,
            },
            _ => Step::Contents { path, depth: 0 },
        };

        // This is a stack, so steps are added in reverse order.
        let mut pending = vec![first];
        while let Some(step) = pending.pop() {
            match step {
                Step::File { path, name } => scp.file(&name, &self.read_file(&path)?).await?,
                Step::Directory { path, name, depth } => {
                    scp.enter(&name).await?;
                    pending.extend([Step::Leave, Step::Contents { path, depth }]);
                }
                Step::Contents { path, depth } => {
                    let steps = self.steps_for_entries(&path, depth)?;
                    pending.extend(steps.into_iter().rev());
                }
                Step::Leave => scp.leave().await?,
            }
        }
        scp.finish().await
    }

    /// One step for each entry of a local directory, sorted by name.
    fn steps_for_entries(&self, directory: &str, depth: usize) -> Result<Vec<Step>, String> {
        if depth > MAX_DIRECTORY_DEPTH {
            return Err(format!(
                "the directory {directory:?} is nested too deeply or contains a symbolic link cycle"
            ));
        }

        let entries = self
            .files
            .list_dir(directory)
            .map_err(|error| read_error(directory, &error))?;
        let sorted: BTreeMap<String, FileKind> = entries.into_iter().collect();
        let steps = sorted.into_iter().map(|(name, kind)| {
            let path = Path::new(directory).join(&name).display().to_string();
            match kind {
                FileKind::Directory => Step::Directory {
                    path,
                    name,
                    depth: depth + 1,
                },
                _ => Step::File { path, name },
            }
        });
        Ok(steps.collect())
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, String> {
        self.files
            .read_file(path)
            .map_err(|error| read_error(path, &error))
    }

    fn expand_home(&self, path: &str) -> String {
        match (path.strip_prefix("~/"), self.files.home()) {
            (Some(rest), Ok(home)) => format!("{home}/{rest}"),
            _ => path.to_owned(),
        }
    }

    fn log_connection(&self, connection: &Connection, emit: &dyn Fn(&str)) {
        let target = &connection.target;
        let mut names = Vec::new();
        if target.private_key.is_some() {
            names.push("private key");
        }
        if target.certificate.is_some() {
            names.push("certificate");
        }
        if target.password.is_some() {
            names.push("password");
        }
        if connection.agent.unwrap_or(self.policy.agent.is_some()) {
            names.push("agent");
        }

        emit(&format!("Opening an SSH connection to {target}"));
        emit(&format!("  Credentials: [{}]", names.join(", ")));
        emit(match target.host_key {
            Some(_) => "  Host key: must match host_key",
            None => "  Host key: not verified",
        });
        if let Some(bastion) = &connection.bastion {
            emit(&format!("  Bastion: {bastion}"));
        }
    }
}

/// Creates or replaces the remote file at `path`.
async fn write_remote(session: &Session, path: &str, content: &[u8]) -> Result<(), String> {
    let (directory, name) = path.rsplit_once('/').unwrap_or((".", path));
    let directory = if directory.is_empty() { "/" } else { directory };

    let mut scp = Scp::start(session, directory, Transfer::Files).await?;
    scp.file(name, content).await?;
    scp.finish().await
}

fn read_error(path: &str, error: &FileError) -> String {
    format!("Cannot read {path:?}: {error}.")
}

/// A random 31-bit number for `%RAND%`.
fn script_number(random: [u8; 16]) -> u32 {
    let [a, b, c, d, ..] = random;
    u32::from_be_bytes([a, b, c, d]) >> 1
}
