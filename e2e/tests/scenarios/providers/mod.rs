//! How providers are allowed, installed, configured and reused.

mod allowed_providers;
pub(crate) mod installation;
mod provider_configs;
mod shared_checks;
mod sidecars;
pub(crate) mod warm;
