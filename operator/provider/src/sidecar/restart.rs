//! Replaces the provider behind a relay, which empties the caches that outlast a new configuration.

use std::{io, time::Duration};

use rustix::process::{Pid, Signal, WaitOptions, kill_process_group, waitpgid};
use tokio::{
    io::{AsyncWriteExt, copy, sink},
    process::Child,
};

use crate::proto::ListenAddress;

/// Takes the place of the HTTP/2 preface and has its length, so any other server closes the connection immediately.
pub(super) const REQUEST: &[u8; 24] = b"ASHLAR RESTART PROVIDER\n";
const TIMEOUT: Duration = Duration::from_secs(10);

/// Returns when the relay closes the connection. Later connections can then reach only the new provider.
pub(super) async fn request(address: &ListenAddress) {
    let exchange = async {
        let mut stream = address.connect().await?;
        stream.write_all(REQUEST).await?;
        copy(&mut stream, &mut sink()).await
    };
    // A sidecar that is unreachable is either starting, or fails the run's own connection.
    let _ = tokio::time::timeout(TIMEOUT, exchange).await;
}

/// Kills the provider's process group, because the program can be a script that has the provider as its child.
pub(super) async fn kill(mut child: Child, address: &ListenAddress) -> io::Result<()> {
    if let Some(group) = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
        kill_process_group(group, Signal::KILL)?;
        child.wait().await?;
        // As the first process of its container, the relay inherits the rest of the group.
        tokio::task::spawn_blocking(move || while waitpgid(group, WaitOptions::empty()).is_ok() {}).await?;
    }
    if let ListenAddress::Unix(path) = address {
        let _ = std::fs::remove_file(path);
    }
    Ok(())
}
