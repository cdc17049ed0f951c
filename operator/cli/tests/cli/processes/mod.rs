//! Signals, process limits, and providers that run as sidecars.

mod interrupts;
mod pid_limit;
mod sidecar;
mod sidecar_log;
