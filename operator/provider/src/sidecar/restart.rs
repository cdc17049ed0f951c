//! Replaces a sidecar's provider with a new process. The *relay* is the process in the sidecar's container that starts
//! the provider and forwards connections to it.
//!
//! Configuring a provider again does not empty all of its caches, but a restart does. A run calls [`request`], and the
//! relay then calls [`kill`] and starts the provider again.

use std::{io, time::Duration};

use rustix::process::{Pid, Signal, WaitOptions, kill_process_group, waitpgid};
use tokio::{
    io::{AsyncWriteExt, copy, sink},
    process::Child,
};

use crate::proto::ListenAddress;

/// The bytes that request a restart. They are sent in place of the HTTP/2 preface and have the same length, so a server
/// that is not a relay reads them as an invalid preface and closes the connection immediately.
pub(super) const REQUEST: &[u8; 24] = b"ASHLAR RESTART PROVIDER\n";
const TIMEOUT: Duration = Duration::from_secs(10);

/// Asks the relay at `address` for a restart, and returns when the relay closes the connection. Later connections can then
/// reach only the new provider.
pub(super) async fn request(address: &ListenAddress) {
    let exchange = async {
        let mut stream = address.connect().await?;
        stream.write_all(REQUEST).await?;
        copy(&mut stream, &mut sink()).await
    };
    // Errors are ignored. If the sidecar is unreachable because it is still starting, its provider is new anyway. In
    // any other case, the run's own connection will fail and report the problem.
    let _ = tokio::time::timeout(TIMEOUT, exchange).await;
}

/// Kills the provider's process group, because the program can be a script that has the provider as its child.
pub(super) async fn kill(mut child: Child, address: &ListenAddress) -> io::Result<()> {
    if let Some(group) = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
        kill_process_group(group, Signal::KILL)?;
        child.wait().await?;
        // The relay is the first process of its container, so it inherits the rest of the group and must reap them.
        tokio::task::spawn_blocking(move || while waitpgid(group, WaitOptions::empty()).is_ok() {}).await?;
    }
    if let ListenAddress::Unix(path) = address {
        let _ = std::fs::remove_file(path);
    }
    Ok(())
}
