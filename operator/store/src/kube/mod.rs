//! The operator's store: states, journals and plans in Secrets, and locks in Leases.
//!
//! A run takes the lock ([`acquire`]), opens the store ([`KubeStore::open`]), journals and saves its changes, closes
//! the store and releases the lock. Each operator process also announces its [`Presence`] once, which shows other
//! replicas that the process is alive.
//!
//! The stored data stays consistent if a process crashes between any two requests. It also stays consistent if a
//! process is disconnected from the API server while another takes over the lock, because writes are *fenced*: those of
//! an earlier lock holder are rejected.
//!
//! A [`Slot`] names the objects of one state. Each module in this table uses only the modules below it:
//!
//! | Module | Contents |
//! |---|---|
//! | `transfer` | Moves a state to another Secret or namespace |
//! | `plans` | Plans, and the master key that encrypts them |
//! | `states` | A state, its journal and its history |
//! | `lease` | The state lock, and the liveness of replicas |
//! | `secrets` | Secrets with fenced writes, and data that spans several Secrets |
//! | `names` | The names, labels and annotations of a state's objects |
//! | `encryption` | Encrypts a state with a user's keys |
//! | `api` | Clients, and requests with timeouts and retries |

mod api;
mod encryption;
mod lease;
mod names;
mod plans;
mod secrets;
mod states;
mod transfer;

pub use api::client::{ClientError, request_client, watch_client};
pub use encryption::Keyring;
pub use lease::{
    Holder, Lock, LockAttempt, acquire, acquire_for_cli,
    force::{UnlockOutcome, force_unlock},
    is_unlocked, lock_exists, lock_holder,
    presence::Presence,
};
pub use names::{MAX_STATE_BYTES, Slot};
pub use plans::{
    key::{OperatorKey, WorkspaceKeys},
    key_copy::KeyCopy,
    store::PlanStore,
};
pub use secrets::payload::Payload;
pub use states::{
    entry::{StateEntry, related_suffixes},
    history::{Attempt, History},
    read::{owner_of, peek, peek_replica_record, pull},
    remote_state::SecretStates,
    run::KubeStore,
};
pub use transfer::{
    adopt::{MergeRecords, adopt_state, is_adopted_from},
    relocate::{
        SpareKeys, StateCopy, delete_leftovers, delete_unused_leases, is_held, move_state,
        move_state_with_keys, owned_states,
    },
};

#[doc(hidden)]
pub use self::{
    LockAttempt as Asked, UnlockOutcome as Unlocked, acquire_for_cli as acquire_by_hand,
    delete_leftovers as delete_remains,
};
