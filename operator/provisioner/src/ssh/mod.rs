//! The SSH client: host key verification, authentication, commands and file uploads.
//!
//! - `session`: connects, with retries and a bastion host, and runs commands
//! - `host_key`: verifies the server
//! - `auth`: authenticates the user
//! - `scp`: uploads files

mod auth;
mod host_key;
pub(crate) mod scp;
pub(crate) mod session;
