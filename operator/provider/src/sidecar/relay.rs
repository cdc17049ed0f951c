//! The server side of a sidecar: starts a provider, and forwards connections to it from a fixed address.
//!
//! A plugin chooses its own socket, so clients cannot know the plugin's address in advance. The *relay* gives them a
//! fixed one. It does not encrypt the traffic, and does not interpret it, except to recognize a request to restart the
//! provider. Access is controlled only by the listen address.

use std::{ffi::OsString, future::Future, io, path::Path, pin::pin, process::Stdio, time::Duration};

use tokio::{
    io::{AsyncReadExt, BufReader},
    process::{Child, ChildStdout, Command},
    task::JoinSet,
};

use super::{
    exit_report::ExitReport,
    listener::{Listener, accept_connections, bind},
    restart,
};
use crate::{
    launch::executable,
    process::{Launcher, child, first_line},
    proto::{ListenAddress, handshake},
    sandbox::{LaunchRequest, SandboxMode},
};

/// How long to read standard error after the provider exits. A child process can hold the pipe open indefinitely.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

/// How a sidecar handles its provider's standard error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProviderLog {
    /// Discard it. Startup errors and stack traces without values are reported when the provider exits.
    Withheld,
    /// Pass it through, including any secrets.
    Unredacted,
}

/// The maximum number of open connections. Further clients wait until one closes. Runs need few connections, and few runs
/// share a sidecar concurrently.
const MAX_CONNECTIONS: usize = 256;

/// The reason why a relay returned.
#[derive(Debug, PartialEq, Eq)]
pub enum RelayOutcome {
    /// The provider exited. The text describes the exit.
    Ended(String),
    /// A stop was requested, and all connections have closed.
    Stopped,
}

/// Starts a provider, and forwards connections to it until it exits. Dropping the future kills the provider.
///
/// After `stop` completes, the relay accepts no connections but continues to serve the open ones, because the operator
/// may be applying a change when the Pod that it shares with the sidecar is terminated.
pub async fn relay(
    listen: &ListenAddress,
    program: &Path,
    arguments: &[OsString],
    stop: impl Future<Output = ()>,
) -> io::Result<RelayOutcome> {
    relay_with_log(listen, program, arguments, ProviderLog::Withheld, stop).await
}

/// Like [`relay`], with a choice of how the provider's log is handled.
pub async fn relay_with_log(
    listen: &ListenAddress,
    program: &Path,
    arguments: &[OsString],
    log: ProviderLog,
    stop: impl Future<Output = ()>,
) -> io::Result<RelayOutcome> {
    serve_with_restarts(None, listen, program, arguments, log, stop).await
}

/// Like [`relay_with_log`], but starts the provider through `launcher`, without a sandbox. On Linux, the provider then exits
/// even if this process is killed.
pub async fn relay_with_launcher(
    launcher: &Launcher,
    listen: &ListenAddress,
    program: &Path,
    arguments: &[OsString],
    log: ProviderLog,
    stop: impl Future<Output = ()>,
) -> io::Result<RelayOutcome> {
    serve_with_restarts(Some(launcher), listen, program, arguments, log, stop).await
}

async fn serve_with_restarts(
    launcher: Option<&Launcher>,
    listen: &ListenAddress,
    program: &Path,
    arguments: &[OsString],
    log: ProviderLog,
    stop: impl Future<Output = ()>,
) -> io::Result<RelayOutcome> {
    let mut stop = pin!(stop);
    loop {
        let child = spawn(launcher, program, arguments, log).await?;
        if let Some(outcome) = serve_and_report(child, listen, program, &mut stop).await? {
            return Ok(outcome);
        }
    }
}

/// Serves one provider process, and adds the [`ExitReport`] to the description of its exit or failed start. Returns `None`
/// if the provider was killed for a restart.
async fn serve_and_report(
    mut child: Child,
    listen: &ListenAddress,
    program: &Path,
    stop: impl Future<Output = ()>,
) -> io::Result<Option<RelayOutcome>> {
    let stderr = child.stderr.take();
    let mut has_served = false;
    let run = async {
        // Check for a binary of another platform here, because the launcher may not notice one. If the kernel rejects a
        // binary, the C library runs it as a script with /bin/sh, so `exec` succeeds.
        let explain = |error: io::Error| executable::wrong_platform(program).map_or(error, io::Error::other);
        let (address, stdout) = read_handshake(&mut child).await.map_err(explain)?;
        let listener = bind(listen)?;
        has_served = true;
        serve(listen, listener, &address, child, stdout, stop).await
    };
    // With `ProviderLog::Unredacted`, the provider writes to this process's standard error, and there is no report.
    let Some(stderr) = stderr else {
        return run.await;
    };

    let mut report = ExitReport::default();
    let result = {
        let mut run = pin!(run);
        let mut read = pin!(report.read(stderr));
        tokio::select! {
            () = &mut read => run.await,
            result = &mut run => {
                let _ = tokio::time::timeout(DRAIN_TIMEOUT, read).await;
                result
            }
        }
    };

    match result {
        Ok(Some(RelayOutcome::Ended(status))) => {
            Ok(Some(RelayOutcome::Ended(status + &report.after_serving())))
        }
        Err(error) if !has_served => Err(io::Error::new(
            error.kind(),
            format!("{error}{}", report.before_serving()),
        )),
        other => other,
    }
}

async fn spawn(
    launcher: Option<&Launcher>,
    program: &Path,
    arguments: &[OsString],
    log: ProviderLog,
) -> io::Result<Child> {
    let path = launcher.map_or(program, |launcher| launcher.program.as_path());
    let mut command = Command::new(path);
    if let Some(launcher) = launcher {
        let request = LaunchRequest {
            mode: SandboxMode::Off,
            parent: std::process::id(),
            binary: program.to_owned(),
            ..LaunchRequest::default()
        };
        command.args(&launcher.arguments).args(request.arguments());
    }

    command
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(match log {
            ProviderLog::Withheld => Stdio::piped(),
            ProviderLog::Unredacted => Stdio::inherit(),
        })
        .env(handshake::COOKIE.0, handshake::COOKIE.1)
        .env(handshake::VERSIONS.0, handshake::VERSIONS.1)
        .env_remove(handshake::CLIENT_CERTIFICATE)
        .process_group(0)
        .kill_on_drop(true);

    child::spawn(command)
        .await
        .map_err(|error| executable::explain(path, std::env::var_os("PATH").as_deref(), error))
}

async fn read_handshake(child: &mut Child) -> io::Result<(ListenAddress, BufReader<ChildStdout>)> {
    let stdout = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
    let mut stdout = BufReader::new(stdout);
    let Some(line) = first_line(&mut stdout).await? else {
        return Err(io::Error::other(
            "the provider exited or closed its output before the plugin handshake",
        ));
    };
    let address = parse_address(&line).map_err(io::Error::other)?;
    Ok((address, stdout))
}

/// Forwards connections to the provider at `address`. Returns `None` if the provider was killed for a restart.
async fn serve(
    listen: &ListenAddress,
    listener: Listener,
    address: &ListenAddress,
    mut child: Child,
    mut stdout: BufReader<ChildStdout>,
    stop: impl Future<Output = ()>,
) -> io::Result<Option<RelayOutcome>> {
    // Completes after a stop or a restart request, and returns whether it was a restart.
    let accept = async {
        let mut connections = JoinSet::new();
        let restart_request =
            accept_connections(&listener, address, MAX_CONNECTIONS, &mut connections, stop).await;
        // Close the listener, so that new clients fail instead of waiting.
        drop(listener);
        if let ListenAddress::Unix(path) = listen {
            let _ = std::fs::remove_file(path);
        }

        // A stop waits for the open connections, but a restart does not.
        while restart_request.is_none() && connections.join_next().await.is_some() {}
        restart_request.is_some()
    };

    // Discard further output, because a full pipe would block the provider.
    let drain = async {
        let mut buffer = [0; 4096];
        while stdout.read(&mut buffer).await.is_ok_and(|count| count > 0) {}
        std::future::pending::<()>().await
    };

    let restarts = tokio::select! {
        restarts = accept => restarts,
        () = drain => false,
        status = child.wait() => return Ok(Some(RelayOutcome::Ended(status?.to_string()))),
    };
    if !restarts {
        return Ok(Some(RelayOutcome::Stopped));
    }
    restart::kill(child, address).await?;
    Ok(None)
}

/// Returns the address in a handshake line. The relay's provider uses no TLS and sends no certificate, but
/// [`handshake::parse`] requires one, so a placeholder is added.
fn parse_address(line: &str) -> Result<ListenAddress, String> {
    let fields: Vec<&str> = line.trim().split('|').take(5).collect();
    let padded = format!("{}|AAAA", fields.join("|"));
    handshake::parse(&padded).map(|handshake| handshake.address)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn handshakes_without_a_certificate() {
        for line in [
            "1|6|unix|/tmp/x|grpc",
            "1|5|unix|/tmp/x|grpc|",
            "1|5|unix|/tmp/x|grpc||true\n",
        ] {
            assert_eq!(
                parse_address(line),
                Ok(ListenAddress::Unix("/tmp/x".into())),
                "{line}"
            );
        }
        assert!(parse_address("usage: x").is_err());
    }
}
