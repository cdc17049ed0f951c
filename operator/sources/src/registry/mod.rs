//! The parts of the registry protocol that modules and providers share: choosing the host, and service discovery.

pub(crate) mod discovery;
pub(crate) mod public;
