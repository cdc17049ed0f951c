//! The `remote-exec` and `file` provisioners, which run scripts and upload files over SSH.
//!
//! Behavior reference: Terraform `builtin/provisioners/{remote-exec,file}` and `communicator/ssh/communicator.go`.

use std::path::Path;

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

impl ProvisionerRunner {
    /// Uploads and runs each script in order.
    pub(super) async fn remote_exec(&self, request: &ProvisionRequest<'_>) -> Result<(), String> {
        let connection = Connection::read(request.connection)?;
        let scripts = self.scripts(request.config)?;
        let redact = &self.launch.redact;
        let emit = |line: &str| (request.hearer)(&redact(line));
        self.log_connection(&connection, &emit);
        let session = Session::open(&connection, &self.policy).await?;
        emit("The SSH connection is open.");
        for script in scripts {
            let script_number = format!("{}", self.files.random().map_or(0, script_number));
            let path = connection.script_path.replace("%RAND%", &script_number);
            upload_file(&session, &path, &with_shebang(&script))
                .await
                .map_err(|reason| format!("Failed to upload the script to {path}: {reason}."))?;
            let mut chmod_output = LineBuffer::new(|text| redact(text), |_| {});
            let chmod = format!("chmod 0777 {}", shell_quote(&path));
            let run = session.run(&chmod, |bytes| chmod_output.push(bytes));
            let result = timeout(RESPONSE_TIMEOUT, run).await;
            let result = result.unwrap_or_else(|_| Err(timeout_message()));
            result.map_err(|reason| {
                let tail = chmod_output.finish();
                format!("Failed to make the script {path} executable: {reason}. {tail}")
            })?;
            let mut output = LineBuffer::new(|text| redact(text), request.hearer);
            let result = session.run(&shell_quote(&path), |bytes| output.push(bytes)).await;
            output.finish();
            // Try to empty the script, because it may contain secrets.
            let _ = upload_file(&session, &path, b"").await;
            result.map_err(|reason| format!("The script at {path} failed: {reason}."))?;
        }
        Ok(())
    }

    /// Uploads a string, a file or a directory.
    pub(super) async fn file(&self, request: &ProvisionRequest<'_>) -> Result<(), String> {
        let connection = Connection::read(request.connection)?;
        let destination = string(request.config, "destination").unwrap_or_default();
        let upload_error = |reason| format!("Failed to upload to {destination}: {reason}.");
        let content = if let Some(content) = string(request.config, "content") {
            content.into_bytes()
        } else {
            let source = string(request.config, "source").ok_or("Either source or content must be set.")?;
            let source = self.expand_home(&source);
            let read_error = |error: FileError| read_error(&source, &error);
            if self.files.file_kind(&source).map_err(read_error)? == FileKind::Directory {
                let session = Session::open(&connection, &self.policy).await?;
                let result = self.upload_directory(&session, &source, &destination).await;
                return result.map_err(upload_error);
            }
            self.read_file(&source)?
        };
        let session = Session::open(&connection, &self.policy).await?;
        let result = upload_file(&session, &destination, &content).await;
        result.map_err(upload_error)
    }

    /// Uploads a directory into `destination`. If `source` ends with a slash, uploads only its contents.
    async fn upload_directory(
        &self,
        session: &Session,
        source: &str,
        destination: &str,
    ) -> Result<(), String> {
        let mut scp = Scp::start(session, destination, true).await?;
        let name = Path::new(source).file_name().and_then(|name| name.to_str());
        let entered = name.filter(|_| !source.ends_with('/'));
        if let Some(name) = entered {
            scp.enter(name).await?;
        }
        self.upload_entries(&mut scp, source, 0).await?;
        if entered.is_some() {
            scp.leave().await?;
        }
        scp.finish().await
    }

    async fn upload_entries(&self, scp: &mut Scp, directory: &str, depth: usize) -> Result<(), String> {
        if depth > MAX_DIRECTORY_DEPTH {
            return Err(format!(
                "the directory {directory:?} is nested too deeply or contains a symbolic link cycle"
            ));
        }
        let listing = self.files.list_dir(directory);
        let mut entries = listing.map_err(|error| read_error(directory, &error))?;
        entries.sort_by(|(one, _), (other, _)| one.cmp(other));
        for (name, kind) in entries {
            let path = format!("{}/{name}", directory.trim_end_matches('/'));
            if kind == FileKind::Directory {
                scp.enter(&name).await?;
                Box::pin(self.upload_entries(scp, &path, depth + 1)).await?;
                scp.leave().await?;
            } else {
                scp.file(&name, &self.read_file(&path)?).await?;
            }
        }
        Ok(())
    }

    fn scripts(&self, config: &Value) -> Result<Vec<Vec<u8>>, String> {
        let is_set = |name| config.attr(name).is_some_and(|value| !value.is_null());
        if is_set("inline") {
            let mut lines = non_empty_strings(config, "inline")?;
            lines.push(String::new());
            return Ok(vec![lines.join("\n").into_bytes()]);
        }
        let mut paths: Vec<String> = string(config, "script").into_iter().collect();
        if paths.iter().any(String::is_empty) {
            return Err("The script argument must not be empty.".to_owned());
        }
        paths.extend(non_empty_strings(config, "scripts")?);
        paths.iter().map(|path| self.read_file(path)).collect()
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
        let names = Vec::from_iter(
            credentials
                .iter()
                .filter_map(|(name, is_set)| is_set.then_some(*name)),
        );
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

/// Writes `content` to the remote `path`.
async fn upload_file(session: &Session, path: &str, content: &[u8]) -> Result<(), String> {
    let (directory, name) = match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some((directory, name)) => (directory, name),
        None => (".", path),
    };
    let mut scp = Scp::start(session, directory, false).await?;
    scp.file(name, content).await?;
    scp.finish().await
}

fn read_error(path: &str, error: &FileError) -> String {
    format!("Cannot read {path:?}: {error}.")
}

/// Adds `#!/bin/sh` unless the script names an interpreter.
fn with_shebang(script: &[u8]) -> Vec<u8> {
    if script.starts_with(b"#!") {
        return script.to_vec();
    }
    [b"#!/bin/sh\n", script].concat()
}

fn script_number(random: [u8; 16]) -> u32 {
    let [a, b, c, d, ..] = random;
    u32::from_be_bytes([a, b, c, d]) >> 1
}
