//! The interface for running provisioners.

use ashlar_value::Value;
use async_trait::async_trait;

use crate::{OutputSink, ProviderDiag};

/// A request to run one provisioner. Its values are wholly known and unmarked.
#[derive(Clone, Copy)]
pub struct ProvisionRequest<'a> {
    /// The provisioner type: `local-exec`, `remote-exec` or `file`.
    pub kind: &'a str,
    /// The provisioner's arguments.
    pub config: &'a Value,
    /// The value of the `connection` block, or null if there is none.
    pub connection: &'a Value,
    /// Whether an argument is sensitive or ephemeral. If so, diagnostics must not quote the arguments or the output.
    pub is_secret: bool,
    /// Receives the provisioner's output line by line, with secrets redacted.
    pub hearer: OutputSink<'a>,
}

/// Runs provisioners.
#[async_trait]
pub trait Provisioners: Send + Sync {
    /// Runs one provisioner. It failed if any returned diagnostic is an error.
    async fn provision(&self, request: ProvisionRequest<'_>) -> Vec<ProviderDiag>;

    /// Kills the running provisioners and prevents new ones from starting.
    async fn stop(&self);
}
