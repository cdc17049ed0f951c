//! The ticket with which a Job uses the operator's provider cache.
//!
//! A *ticket* has *claims*, which describe the Job, and a key, with which the Job authenticates its requests. That key
//! is derived from the claims and the operator's key, so any replica can compute it. A Job that alters its claims does
//! not know the key for the new claims. The ticket's key reaches the Job only through the Job's Secret.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::run::job;

pub type Key = [u8; 32];

/// What the operator knows about the holder of a ticket.
#[derive(Serialize, Deserialize)]
pub struct Claims {
    pub namespace: String,
    /// The ticket is valid only while the Job's Secret exists.
    pub secret_name: String,
    pub secret_uid: String,
    pub expires_at: Timestamp,
    /// Identifies the Jobs that trust each other. A Job receives only the provider schemas that Jobs with the same
    /// value have stored.
    pub schema_scope: String,
    pub may_store_schemas: bool,
}

/// The address of the cache, and what a Job needs to authenticate to it.
#[derive(Serialize, Deserialize)]
pub struct Ticket {
    pub host: String,
    pub port: u16,
    /// The encoded [`Claims`].
    #[serde(with = "serde_bytes")]
    pub claims: Vec<u8>,
    pub key: Key,
}

#[derive(Clone)]
pub struct TicketIssuer {
    /// Where Jobs reach the cache.
    pub host: String,
    pub port: u16,
    /// A key that all replicas have, and no Job.
    pub key: Key,
}

impl TicketIssuer {
    pub fn issue(&self, claims: &Claims) -> Ticket {
        let claims = job::encode(claims).0;
        Ticket {
            host: self.host.clone(),
            port: self.port,
            key: self.key_for(&claims),
            claims,
        }
    }

    pub fn key_for(&self, claims: &[u8]) -> Key {
        blake3::keyed_hash(&self.key, claims).into()
    }
}
