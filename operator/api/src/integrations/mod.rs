//! Connections to other systems: Git hosts, the previews of their pull requests, and receivers of notifications.

pub(crate) mod notifier;
pub(crate) mod preview;
pub(crate) mod repository;
