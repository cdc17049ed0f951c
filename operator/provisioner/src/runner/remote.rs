//! The `remote-exec` and `file` provisioners, which run scripts and upload files over SSH.
//!
//! Behavior reference: Terraform `builtin/provisioners/{remote-exec,file}` and `communicator/ssh/communicator.go`.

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
        scp::{Scp, shell_quote},
        session::{RESPONSE_TIMEOUT, Session, timeout_message},
    },
};

const MAX_DIRECTORY_DEPTH: usize = 64;

enum Payload {
    Bytes(Vec<u8>),
    Tree(String),
}

/// A pending part of a recursive transfer. The fields are the local path, the remote name and the depth.
enum Step {
    File(String, String),
    Directory(String, String, usize),
    Contents(String, usize),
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

    /// Copies a directory, or only its contents if `source` does not end in a name.
    async fn copy_tree(&self, session: &Session, source: &str, destination: &str) -> Result<(), String> {
        let mut scp = Scp::start(session, destination, true).await?;
        let name = Path::new(source).file_name().filter(|_| !source.ends_with('/'));
        let mut pending = vec![match name {
            Some(name) => Step::Directory(source.to_owned(), name.to_string_lossy().into_owned(), 0),
            None => Step::Contents(source.to_owned(), 0),
        }];
        while let Some(step) = pending.pop() {
            match step {
                Step::File(path, name) => scp.file(&name, &self.read_file(&path)?).await?,
                Step::Directory(path, name, depth) => {
                    scp.enter(&name).await?;
                    pending.extend([Step::Leave, Step::Contents(path, depth)]);
                }
                Step::Contents(directory, depth @ ..=MAX_DIRECTORY_DEPTH) => {
                    let entries = self.files.list_dir(&directory);
                    let entries =
                        BTreeMap::from_iter(entries.map_err(|error| read_error(&directory, &error))?);
                    pending.extend(entries.into_iter().rev().map(|(name, kind)| {
                        let path = Path::new(&directory).join(&name).display().to_string();
                        match kind {
                            FileKind::Directory => Step::Directory(path, name, depth + 1),
                            _ => Step::File(path, name),
                        }
                    }));
                }
                Step::Contents(directory, _) => {
                    return Err(format!(
                        "the directory {directory:?} is nested too deeply or contains a symbolic link cycle"
                    ));
                }
                Step::Leave => scp.leave().await?,
            }
        }
        scp.finish().await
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
        let credentials = [
            ("private key", target.private_key.is_some()),
            ("certificate", target.certificate.is_some()),
            ("password", target.password.is_some()),
            ("agent", connection.agent.unwrap_or(self.policy.agent.is_some())),
        ];
        let configured = credentials.iter().filter(|(_, is_set)| *is_set);
        let names: Vec<&str> = configured.map(|(name, _)| *name).collect();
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

async fn write_remote(session: &Session, path: &str, content: &[u8]) -> Result<(), String> {
    let (directory, name) = path.rsplit_once('/').unwrap_or((".", path));
    let directory = if directory.is_empty() { "/" } else { directory };
    let mut scp = Scp::start(session, directory, false).await?;
    scp.file(name, content).await?;
    scp.finish().await
}

fn read_error(path: &str, error: &FileError) -> String {
    format!("Cannot read {path:?}: {error}.")
}

fn script_number(random: [u8; 16]) -> u32 {
    let [a, b, c, d, ..] = random;
    u32::from_be_bytes([a, b, c, d]) >> 1
}
