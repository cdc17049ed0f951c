//! The plugin protocol: the code generated from `proto/`, the handshake, and the conversion of values.
//!
//! - `handshake`, `address`: how a plugin announces that it is ready, and where it listens
//! - `generated`: the messages and gRPC clients
//! - `codec`: limits the memory that a decoded message can take
//! - `wire`: converts values, paths and diagnostics to and from messages

pub(crate) mod address;
pub(crate) mod codec;
mod generated;
pub(crate) mod handshake;
pub(crate) mod wire;

pub use address::ListenAddress;
pub(crate) use generated::{goplugin, tfplugin, tfplugin5, tfplugin6};
