//! Calls a plugin over gRPC.
//!
//! A call passes through `provider` (the engine's trait), `calls` (value encoding) and `client` (the RPC and its timeout).
//!
//! The other modules support those three:
//!
//! - `plugin`: starts or attaches to a plugin, and loads its schema
//! - `connect`, `tls`: open the gRPC channel
//! - `error`: the ways in which a call can fail without a response
//! - `secrets`: finds the sensitive values in a response
//! - `options`: settings and time limits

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
