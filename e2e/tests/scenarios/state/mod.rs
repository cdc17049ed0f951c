//! A Workspace's own state: its locks, encryption, history, replica and recovery.

mod adoption;
mod cli_locks;
mod encryption;
mod interchange;
mod module_backend;
mod moved_resources;
mod required_encryption;
mod restore;
mod restored_replica;
mod state_guard;
mod state_history;
mod state_replica;
mod succession;
