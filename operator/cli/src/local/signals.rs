//! Handles interrupts while a command holds a state lock.

use ashlar_port::StopFlag;
use tokio::signal::unix::{SignalKind, signal};

use crate::ui::Printer;

/// The exit status of a process that SIGINT has ended.
pub(super) const INTERRUPTED_STATUS: i32 = 130;

/// The first SIGINT or SIGTERM stops the run gracefully. The second terminates the providers.
pub(crate) async fn stop_on_interrupt(stop: StopFlag, printer: Printer) {
    if next_signal().await {
        printer.note(
            "Interrupted: waiting for providers to cancel their operations. No new changes will start. \
             Interrupt again to terminate the providers.",
        );
        stop.set();
    }

    if next_signal().await {
        printer.note(
            "Interrupted again: terminating providers and saving the state. The next run will list the \
             changes whose outcome is unknown.",
        );
        stop.end();
    }

    // Further signals are ignored, so that they cannot interrupt saving the state.
    while next_signal().await {}
}

/// Waits for SIGINT or SIGTERM. Returns false if signals cannot be received.
async fn next_signal() -> bool {
    let Ok(mut terminated) = signal(SignalKind::terminate()) else {
        return tokio::signal::ctrl_c().await.is_ok();
    };
    tokio::select! {
        caught = tokio::signal::ctrl_c() => caught.is_ok(),
        caught = terminated.recv() => caught.is_some(),
    }
}

/// Makes the first interrupt set the returned flag instead of ending the process, so that the command can release its
/// lock.
///
/// A second interrupt exits immediately. That is safe, because saving the state is atomic and the lock expires by
/// itself.
pub(crate) fn defer_interrupt(printer: Printer) -> StopFlag {
    let stop = StopFlag::new();
    let flag = stop.clone();
    tokio::spawn(async move {
        if tokio::signal::ctrl_c().await.is_err() {
            return;
        }
        flag.set();
        printer.note(
            "Interrupted: the command will exit after it releases the state lock. Interrupt it again to exit \
             now and let the lock expire.",
        );
        if tokio::signal::ctrl_c().await.is_ok() {
            std::process::exit(INTERRUPTED_STATUS);
        }
    });
    stop
}
