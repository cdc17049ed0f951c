//! Dispatches provisioner requests, and handles cancellation and error redaction.

mod local_exec;
mod remote;

use std::{path::PathBuf, sync::Arc};

use ashlar_diag::Severity;
use ashlar_funcs::FunctionContext;
use ashlar_port::{ProviderDiag, ProvisionRequest, Provisioners};
use ashlar_provider::LaunchOptions;
use async_trait::async_trait;
use tokio::sync::watch;

use crate::{argument::string, policy::ProvisionerPolicy};

/// The provisioners of one run.
pub struct ProvisionerRunner {
    policy: ProvisionerPolicy,
    launch: LaunchOptions,
    /// The default working directory of local commands.
    directory: PathBuf,
    /// Reads scripts and uploads with the restrictions of the `file` function.
    files: Arc<dyn FunctionContext>,
    stopped: watch::Sender<bool>,
}

impl ProvisionerRunner {
    /// Creates the runner. Local commands start with the `launch` options, by default in `directory`. Scripts and
    /// uploads are read through `files`.
    pub fn new(
        policy: ProvisionerPolicy,
        launch: LaunchOptions,
        directory: PathBuf,
        files: Arc<dyn FunctionContext>,
    ) -> Self {
        Self {
            policy,
            launch,
            directory,
            files,
            stopped: watch::Sender::new(false),
        }
    }

    /// Completes when the run is asked to stop.
    async fn stop_requested(&self) {
        let mut stopped = self.stopped.subscribe();
        // This cannot fail, because `self` owns the sender.
        let _ = stopped.wait_for(|stopped| *stopped).await;
    }

    /// Runs `work`, unless the run is stopped first. `work` is then dropped, which closes its SSH connection.
    async fn until_stopped(&self, work: impl Future<Output = Result<(), String>>) -> Result<(), String> {
        tokio::select! {
            result = work => result,
            () = self.stop_requested() => Err("The provisioner was canceled because the run was interrupted.".to_owned()),
        }
    }

    /// Creates an error diagnostic with a redacted detail.
    fn error(&self, summary: &str, detail: &str) -> ProviderDiag {
        ProviderDiag {
            severity: Severity::Error,
            summary: summary.to_owned(),
            detail: (self.launch.redact)(detail),
            path: None,
            fault: None,
        }
    }
}

#[async_trait]
impl Provisioners for ProvisionerRunner {
    async fn provision(&self, request: ProvisionRequest<'_>) -> Vec<ProviderDiag> {
        let summary = format!("{} provisioner error", request.kind);
        if *self.stopped.borrow() {
            let detail = "The provisioner did not start because the run was interrupted.";
            return vec![self.error(&summary, detail)];
        }
        if request.kind == "local-exec" && string(request.config, "command").unwrap_or_default().is_empty() {
            let detail = "Found an empty command. Set the command that local-exec should run.";
            return vec![self.error("Invalid local-exec provisioner command", detail)];
        }

        let result = match request.kind {
            // `local-exec` handles a stop itself, because it must wait until its processes have been killed.
            "local-exec" => self.local_exec(&request).await,
            "remote-exec" => self.until_stopped(self.remote_exec(&request)).await,
            "file" => self.until_stopped(self.file(&request)).await,
            kind => Err(format!(
                "Unknown provisioner {kind:?}. Use local-exec, remote-exec or file."
            )),
        };

        let detail = match &result {
            Ok(()) => return Vec::new(),
            // `local-exec` omits the sensitive parts of its errors itself.
            Err(_) if request.is_secret && request.kind != "local-exec" => {
                "The provisioner failed. Details are hidden because its configuration contains a sensitive \
                 or ephemeral value."
            }
            Err(detail) => detail,
        };
        vec![self.error(&summary, detail)]
    }

    async fn stop(&self) {
        self.stopped.send_replace(true);
    }
}
