//! Moves states between the Secret and a backend. The Secret remains the state of record.
//!
//! A *cut-over* copies the state from the module's backend into the Secret. The *replica* is a copy in the other direction,
//! which Ashlar keeps current, and from which a `Recover` Operation restores the Secret.
//!
//! | Module | Purpose |
//! |---|---|
//! | `trial` | Reads the module's backend for a Workspace that only plans |
//! | `copy` | Reads the state that a `Cutover` or `Recover` Operation copies into the Secret |
//! | `replica`, `replicate` | Write saved states to the replica, during an apply and between applies |
//! | `backend_check` | Notices that another tool has written the backend since the cut-over |
//! | `ledger` | Remembers, by content hash, the external versions that Ashlar has read or written |
//! | `access` | Loads the configuration and credentials for the others, and limits their waits |
//!
//! # Invariants
//!
//! - A backend is reached with only the Workspace's credentials. Its lock is respected and never taken.
//! - Every write to the replica is conditional. Its hash is first stored in the ledger, which is the state Secret's
//!   annotation `ashlar.dev/replica`.
//! - A failure to replicate never fails an apply.
//! - The replica omits what older Terraform versions reject, and states are compared with it in that form.
//! - Plans and applies compare the backend with the ledger, and a plan's digest covers another writer's version.

pub(super) mod access;
pub(super) mod backend_check;
pub(super) mod copy;
pub(super) mod ledger;
pub(super) mod replica;
pub(super) mod replicate;
pub(super) mod trial;
