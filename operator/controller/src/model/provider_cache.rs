//! The ticket with which a Job uses the operator's provider cache.
//!
//! A ticket's key is derived from its claims and the operator's key. Any replica can therefore compute it from the claims
//! alone, and a Job that changes its claims no longer knows it. The key reaches the Job only through its Secret.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::job;

pub(crate) type Key = [u8; 32];

/// What the operator knows about the holder of a ticket.
#[derive(Serialize, Deserialize)]
pub(crate) struct Claims {
    pub(crate) namespace: String,
    /// The ticket is valid only while the Job's Secret exists.
    pub(crate) secret_name: String,
    pub(crate) secret_uid: String,
    pub(crate) expires_at: Timestamp,
    /// Identifies the Jobs that share schemas.
    pub(crate) schema_scope: String,
    pub(crate) may_store_schemas: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Ticket {
    pub(crate) host: String,
    pub(crate) port: u16,
    /// The encoded [`Claims`].
    #[serde(with = "serde_bytes")]
    pub(crate) claims: Vec<u8>,
    pub(crate) key: Key,
}

#[derive(Clone)]
pub(crate) struct TicketIssuer {
    /// Where Jobs reach the cache.
    pub(crate) host: String,
    pub(crate) port: u16,
    /// A key that all replicas have, and no Job.
    pub(crate) key: Key,
}

impl TicketIssuer {
    pub(crate) fn issue(&self, claims: &Claims) -> Ticket {
        let claims = job::encode(claims).0;
        Ticket {
            host: self.host.clone(),
            port: self.port,
            key: self.key_for(&claims),
            claims,
        }
    }

    pub(crate) fn key_for(&self, claims: &[u8]) -> Key {
        blake3::keyed_hash(&self.key, claims).into()
    }
}
