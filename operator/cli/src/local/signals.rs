//! Handles interrupts while a command holds a state lock.

use ashlar_command::interrupts::next_signal;
use ashlar_port::StopFlag;

use crate::ui::Printer;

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
