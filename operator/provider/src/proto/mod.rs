//! The plugin protocol: the code generated from `proto/`, the handshake, and the conversion of values.

pub(crate) mod address;
pub(crate) mod codec;
mod generated;
pub(crate) mod handshake;
pub(crate) mod wire;

pub use address::ListenAddress;
pub(crate) use generated::{goplugin, tfplugin, tfplugin5, tfplugin6};
