//! Providers that run in another container. A run connects to a sidecar, but never starts or stops its process.

mod config;
mod exit_report;
mod listener;
mod locks;
mod relay;

pub use config::{REATTACH_VARIABLE, Sidecar};
pub use locks::{SidecarGuard, SidecarLocks};
pub use relay::{ProviderLog, RelayOutcome, relay, relay_with_launcher, relay_with_log};
