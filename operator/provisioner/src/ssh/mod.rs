//! The SSH client: host key verification, authentication, commands and file uploads.

mod auth;
mod host_key;
pub(crate) mod scp;
pub(crate) mod session;
