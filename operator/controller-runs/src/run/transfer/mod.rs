//! Moves states between the Secret and a backend. The Secret remains the state of record.
//!
//! `trial` reads the module's backend for a plan, `copy` serves the `Cutover` and `Recover` Operations, and `replica` writes
//! saved states out. `backend_check` notices later writes to the backend. None of them takes the backend's lock.

pub(super) mod access;
pub(super) mod backend_check;
pub(super) mod copy;
pub(super) mod ledger;
pub(super) mod replica;
pub(super) mod replicate;
pub(super) mod trial;
