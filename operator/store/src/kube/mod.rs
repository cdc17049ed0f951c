//! The operator's store: states, journals and plans in Secrets, and locks in Leases.
//!
//! A run takes the lock ([`acquire`]), opens the store ([`KubeStore::open`]), journals and saves its changes, closes
//! the store and releases the lock. Each process announces its [`Presence`] once. The stored data stays consistent if a
//! process crashes between any two requests, or is disconnected from the API server while another takes over.

mod adopt;
mod blob;
mod chunks;
mod client;
mod companion;
mod encryption;
mod entry;
mod envelope;
mod guarded;
mod gzip;
mod history;
mod journal;
mod key;
mod key_copy;
mod lease;
mod listing;
mod names;
mod payload;
mod plans;
mod presence;
mod read;
mod relocate;
mod remote_state;
mod request;
mod run;
mod state;
mod stored_keys;
mod time;

pub use adopt::{MergeRecords, adopt_state, is_adopted_from};
pub use client::{ClientError, request_client, watch_client};
pub use encryption::Keyring;
pub use entry::{StateEntry, related_suffixes};
pub use history::{Attempt, History};
pub use key::{OperatorKey, WorkspaceKeys};
pub use key_copy::KeyCopy;
pub use lease::force::{UnlockOutcome, force_unlock};
pub use lease::{Holder, Lock, LockAttempt, acquire, acquire_for_cli, is_unlocked, lock_exists, lock_holder};
pub use names::{MAX_STATE_BYTES, Slot};
pub use payload::Payload;
pub use plans::PlanStore;
pub use presence::Presence;
pub use read::{owner_of, peek, peek_replica_record, pull};
pub use relocate::{
    SpareKeys, StateCopy, delete_leftovers, delete_unused_leases, is_held, move_state, move_state_with_keys,
    owned_states,
};
pub use remote_state::SecretStates;
pub use run::KubeStore;

#[doc(hidden)]
pub use self::{
    LockAttempt as Asked, UnlockOutcome as Unlocked, acquire_for_cli as acquire_by_hand,
    delete_leftovers as delete_remains,
};
