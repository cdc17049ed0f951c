//! Calls a plugin over gRPC.
//!
//! A call passes through `provider` (the engine's trait), `calls` (value encoding) and `client` (the RPC and its timeout).

mod calls;
mod client;
mod connect;
mod error;
mod options;
mod plugin;
mod provider;
mod secrets;
mod tls;

pub use options::{PluginOptions, SecretListener, Timeouts};
pub(crate) use plugin::{Plugin, SidecarConfigDigest};
