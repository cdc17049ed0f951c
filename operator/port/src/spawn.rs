//! The explanation for a thread or process that cannot be created, which every adapter reports in the same words.

use std::io;

/// The stack size of a thread that runs plans and applies, in bytes. In an unoptimized build, the deepest expression that
/// the parser accepts needs nearly all of Tokio's default of 2 MiB.
pub const THREAD_STACK: usize = 8 << 20;

/// The likely cause and the remedy if a thread or process cannot be created.
pub const PID_LIMIT_HINT: &str = "The likely cause is the limit on processes and threads. Raise the PID limit \
    (`ulimit -u`, the container's `pids.max` or the kubelet's `podPidsLimit`), or stop other processes";

/// Appends [`PID_LIMIT_HINT`] if the operating system refused a new thread or process with `EAGAIN`.
pub fn explain_spawn_error(error: io::Error) -> io::Error {
    if error.kind() == io::ErrorKind::WouldBlock && error.raw_os_error().is_some() {
        return io::Error::new(error.kind(), format!("{error}. {PID_LIMIT_HINT}"));
    }
    error
}
