//! Providers that run in another container. A run connects to a sidecar, and can ask its relay for a new process.

mod config;
mod exit_report;
mod listener;
mod locks;
mod relay;
mod restart;

pub use config::{REATTACH_VARIABLE, Sidecar};
pub use locks::{SidecarGuard, SidecarLocks};
pub use relay::{ProviderLog, RelayOutcome, relay, relay_with_launcher, relay_with_log};
