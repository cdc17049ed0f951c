//! Durable storage of a run: the journal and the state.
//!
//! The journal is a write-ahead log. An intent is durable before a provider is asked to make a change, and the outcome
//! is written afterwards with the new object. After a crash, the state is the last saved state plus the later outcomes.
//! An intent without an outcome is an *uncertain change* until a refresh or a user resolves it.
//!
//! A save is atomic. A journal identifies the saved state that it continues, and is never replayed over another one. If
//! saving fails, no further change starts.

use std::fmt;

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_diag::Diags;
use async_trait::async_trait;

use crate::ActionInvocation;

/// The object or action that a journal record refers to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    /// The current object of an instance, or the deposed object with the given key.
    Object(ResourceInstance, Option<DeposedKey>),
    /// An action invocation, which leaves no trace in the state.
    Action(ActionInvocation),
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::Object(address, None) => write!(f, "{address}"),
            Subject::Object(address, Some(key)) => write!(f, "{address} (deposed {key})"),
            Subject::Action(invoked) => write!(f, "{invoked}"),
        }
    }
}

/// Records that a provider call is about to start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Intent {
    /// The object to change, or the action to invoke.
    pub subject: Subject,
    /// `create`, `update`, `delete` or `invoke`.
    pub action: String,
}

/// Records the result of a provider call, and resolves all earlier intents with the same subject.
#[derive(Clone, PartialEq, Eq)]
pub struct Outcome {
    /// The changed object, or the invoked action.
    pub subject: Subject,
    /// A resource in state file format that contains only this object. It may contain secrets. `None` for an action, or
    /// if the object does not exist.
    pub object: Option<Vec<u8>>,
}

/// Records that an object was deposed or restored. It is a single record, so that a crash neither duplicates nor loses
/// the object.
#[derive(Clone, PartialEq, Eq)]
pub struct DeposedKeyChange {
    /// The instance.
    pub address: ResourceInstance,
    /// The deposed key before the move, or `None` if the object was current.
    pub from: Option<DeposedKey>,
    /// The deposed key after the move, or `None` if the object is now current.
    pub to: Option<DeposedKey>,
    /// The object before the move, encoded like [`Outcome::object`].
    pub object: Vec<u8>,
}

/// One line of the journal.
#[derive(Clone, PartialEq, Eq)]
pub enum Record {
    /// Written before a provider call.
    Intent(Intent),
    /// Written after a provider call.
    Outcome(Outcome),
    /// Written when an object is deposed or restored, which needs no provider call. It precedes any call that depends
    /// on the move.
    Moved(DeposedKeyChange),
}

/// A function that encodes a state as version 4 JSON. It calls the given callback with each consecutive piece of that
/// file. After an error, the pieces must be discarded.
pub type StateEncoder = Box<dyn FnOnce(&mut dyn FnMut(&[u8])) -> Result<(), Diags> + Send>;

/// Durable storage for one run. Only the holder of the state lock may use it.
#[async_trait]
pub trait RunStore: Send + Sync {
    /// Appends records to the journal in order. They must be durable when this returns `Ok`.
    ///
    /// After an error, such as a lost lock or a full disk, the caller must start no new change. None of the records
    /// counts as written, and the caller may retry with the same or different records.
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags>;

    /// Saves the whole state, as version 4 JSON. It must be durable when this returns `Ok`. May be retried after an
    /// error.
    ///
    /// The state already includes the effects of the first `covered` records of this run's journal. The store may drop
    /// those records, except for intents without an outcome. A remote store can retry for minutes: it continues for as
    /// long as the run may still hold the lock.
    async fn save(&self, state: Vec<u8>, covered: usize) -> Result<(), Diags>;

    /// Like [`Self::save`]. A store can override this to save a large state without holding its file in memory.
    async fn save_streamed(&self, encode: StateEncoder, covered: usize) -> Result<(), Diags> {
        let mut state = Vec::new();
        encode(&mut |piece| state.extend_from_slice(piece))?;
        self.save(state, covered).await
    }
}
