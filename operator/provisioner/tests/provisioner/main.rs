//! Tests the provisioners with real local commands and an SSH server on the loopback interface.

#![allow(clippy::unwrap_used, reason = "test helpers may panic")]

mod fixture;
mod local;
mod remote;
mod ssh_server;
