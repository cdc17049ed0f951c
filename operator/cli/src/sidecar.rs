//! `ashlar sidecar`: a provider at a fixed address. It ends with the provider, and the provider with it.
//!
//! Told to terminate, it serves whoever is connected to the end: the operator of the same Pod is told at the same time, and
//! first ends what it has begun.

use std::{ffi::OsString, path::PathBuf, process::ExitCode};

use anyhow::{Context as _, bail};
use ashlar_provider::{Listen, ProviderLog, Served, relay_with_launcher};
use tokio::{
    signal::unix::{SignalKind, signal},
    sync::oneshot,
};

use crate::local::session::launcher;

/// Where it listens and what it runs.
#[derive(clap::Args)]
pub(crate) struct SidecarArgs {
    /// Address to listen on: unix:PATH or tcp:ADDRESS:PORT.
    #[arg(long, value_parser = clap::value_parser!(Listen))]
    listen: Listen,
    /// Write the provider's complete log to standard error, for debugging. The log is not redacted and can contain secrets.
    #[arg(long, env = "ASHLAR_SIDECAR_PROVIDER_LOG")]
    provider_log: bool,
    /// Path of the provider executable.
    program: PathBuf,
    /// Arguments to pass to the provider.
    #[arg(last = true)]
    arguments: Vec<OsString>,
}

pub(crate) async fn run(args: &SidecarArgs) -> anyhow::Result<ExitCode> {
    let mut terminate = signal(SignalKind::terminate()).context("Failed to install the SIGTERM handler")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("Failed to install the SIGINT handler")?;
    let (stop, stopped) = oneshot::channel::<()>();
    let stopped = async { drop(stopped.await) };
    let log = if args.provider_log {
        ProviderLog::Unredacted
    } else {
        ProviderLog::Withheld
    };
    let launcher = launcher()?;
    let serve = relay_with_launcher(
        &launcher,
        &args.listen,
        &args.program,
        &args.arguments,
        log,
        stopped,
    );
    let told = async {
        tokio::select! {
            _ = terminate.recv() => {
                drop(stop);
                tokio::select! {
                    _ = terminate.recv() => {}
                    _ = interrupt.recv() => {}
                }
            }
            _ = interrupt.recv() => {}
        }
    };
    tokio::select! {
        served = serve => {
            let program = args.program.display();
            match served.with_context(|| format!("Failed to serve provider {program} at {}", args.listen))? {
                Served::Stopped => Ok(ExitCode::SUCCESS),
                Served::Ended(how) => bail!("Provider {program} exited: {how}"),
            }
        }
        () = told => Ok(ExitCode::SUCCESS),
    }
}
