//! Providers that run in another container, which are called *sidecars*.
//!
//! A provider chooses a new socket each time that it starts, so a run cannot know where to connect. The container
//! therefore runs the *relay* (`ashlar sidecar`): a process that starts the provider, listens on a fixed address, and
//! forwards each connection to the provider. A run can also ask the relay to replace the provider with a new process.
//!
//! ```text
//!  operator's container |  sidecar's container
//!                       |
//!          run ---------|---> relay ---------------> provider
//!                 fixed address       the provider's own socket
//! ```
//!
//! - `config`, `locks`: the run's side. The address of each sidecar, and the locks that admit one run at a time
//! - `relay`, `listener`: the relay's side. Starting the provider, and forwarding connections
//! - `exit_report`: the part of the provider's output that the relay may log
//! - `restart`: both sides of the request for a new process

mod config;
mod exit_report;
mod listener;
mod locks;
mod relay;
mod restart;

pub use config::{REATTACH_VARIABLE, Sidecar};
pub use locks::{SidecarGuard, SidecarLocks};
pub use relay::{ProviderLog, RelayOutcome, relay, relay_with_launcher, relay_with_log};
