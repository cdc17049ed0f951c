//! Arguments of `sidecar`.

use std::{ffi::OsString, path::PathBuf};

use ashlar_provider::ListenAddress;

/// `ashlar sidecar`
#[derive(clap::Args)]
pub(crate) struct SidecarArgs {
    /// Address to listen on: unix:PATH or tcp:ADDRESS:PORT.
    #[arg(long, value_parser = clap::value_parser!(ListenAddress))]
    pub(crate) listen: ListenAddress,
    /// Write the provider's complete log to standard error, for debugging. The log is not redacted and can contain secrets.
    #[arg(long, env = "ASHLAR_SIDECAR_PROVIDER_LOG")]
    pub(crate) provider_log: bool,
    /// Path of the provider executable.
    pub(crate) program: PathBuf,
    /// Arguments to pass to the provider.
    #[arg(last = true)]
    pub(crate) arguments: Vec<OsString>,
}
