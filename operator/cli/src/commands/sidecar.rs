//! `ashlar sidecar`: starts a provider, and serves it at a fixed address. If the sidecar or the provider exits, so does
//! the other.
//!
//! After SIGTERM, open connections are served until they close, because the operator in the same Pod receives the
//! signal at the same time and still has to finish its operations. A second SIGTERM, or SIGINT, exits immediately.

use anyhow::{Context as _, bail};
use ashlar_provider::{ProviderLog, RelayOutcome, relay_with_launcher};
use tokio::{
    signal::unix::{SignalKind, signal},
    sync::oneshot,
};

use crate::{args::SidecarArgs, local::workdir::launcher};

pub(crate) async fn run(args: &SidecarArgs) -> anyhow::Result<()> {
    let mut terminate = signal(SignalKind::terminate()).context("Failed to install the SIGTERM handler")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("Failed to install the SIGINT handler")?;

    // Dropping `stop` completes `stopped`, which starts the graceful shutdown.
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

    let forced_exit = async {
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
                RelayOutcome::Stopped => Ok(()),
                RelayOutcome::Ended(status) => bail!("Provider {program} exited: {status}"),
            }
        }
        () = forced_exit => Ok(()),
    }
}
