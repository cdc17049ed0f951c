//! Access to the API server: the clients, requests with timeouts and retries, and lists of metadata.

pub(super) mod client;
pub(super) mod listing;
pub(super) mod request;
