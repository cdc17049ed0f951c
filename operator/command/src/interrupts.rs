//! Receives Ctrl+C, and the other requests to stop a command.

use ashlar_port::StopFlag;

/// The exit status of a process that SIGINT has ended.
pub const INTERRUPTED_STATUS: i32 = 130;

/// Waits for SIGINT or SIGTERM. Returns false if signals cannot be received.
#[cfg(unix)]
pub async fn next_signal() -> bool {
    use tokio::signal::unix::{SignalKind, signal};

    let Ok(mut terminated) = signal(SignalKind::terminate()) else {
        return tokio::signal::ctrl_c().await.is_ok();
    };
    tokio::select! {
        caught = tokio::signal::ctrl_c() => caught.is_ok(),
        caught = terminated.recv() => caught.is_some(),
    }
}

/// Waits for Ctrl+C or Ctrl+Break, or until the console window is closed. Returns false if these events cannot be received.
#[cfg(windows)]
pub async fn next_signal() -> bool {
    use tokio::signal::windows::{ctrl_break, ctrl_close};

    let (Ok(mut broken), Ok(mut closed)) = (ctrl_break(), ctrl_close()) else {
        return tokio::signal::ctrl_c().await.is_ok();
    };
    tokio::select! {
        caught = tokio::signal::ctrl_c() => caught.is_ok(),
        caught = broken.recv() => caught.is_some(),
        caught = closed.recv() => caught.is_some(),
    }
}

/// Makes the first interrupt set the returned flag instead of ending the process, so that the command can release its
/// lock.
///
/// A second interrupt exits immediately. That is safe, because saving the state is atomic and the lock expires by
/// itself.
pub fn defer_interrupt(note: impl Fn(&str) + Send + 'static) -> StopFlag {
    let stop = StopFlag::new();
    let flag = stop.clone();
    tokio::spawn(async move {
        if tokio::signal::ctrl_c().await.is_err() {
            return;
        }
        flag.set();
        note(
            "Interrupted: the command will exit after it releases the state lock. Interrupt it again to exit \
             now and let the lock expire.",
        );
        if tokio::signal::ctrl_c().await.is_ok() {
            std::process::exit(INTERRUPTED_STATUS);
        }
    });
    stop
}
