//! The state model, Terraform's version 4 state file, and the apply journal.
//!
//! A [`State`] maps resource addresses to instances. Each instance has at most one current [`Object`], plus any
//! deposed objects that are waiting to be destroyed.
//!
//! - [`read`] and [`write()`] convert between a state and its file. Older formats are upgraded when read.
//! - [`decode_object`] and [`encode_object`] convert between stored attributes and typed values.
//! - A [`Journal`] records changes between two saves. After a crash, [`replay`] recovers the completed changes and
//!   lists the operations whose outcome is unknown.
//! - [`edit`] implements commands such as `state mv` and `taint`.
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | [`edit`] | Moves, removes, taints and replaces parts of a state |
//! | `select` | Finds the instances that match the arguments of a command |
//! | `journal` | The journal, and recovery from it |
//! | `sensitive` | Finds the sensitive attributes of an object without its schema |
//! | `file` | Reads and writes the state file |
//! | `object` | Converts between stored attributes and typed values |
//! | `private` | Separates a provider's private data from the record of an [`UnconfirmedUpdate`] |
//! | `flat` | Decodes the attributes of Terraform 0.11 and earlier |
//! | `layout` | Compacts and indents JSON as Terraform does |
//! | `model` | The [`State`] and its parts |
//!
//! # Invariants
//!
//! - The crate performs no I/O. Storage and locking belong to `ashlar-store`.
//! - A written file has the same field order, indentation and escaping as Terraform's.
//! - Attributes stay encoded until a caller supplies a schema, so untouched objects are written back unchanged.
//! - Input is untrusted. A damaged file produces diagnostics that locate the error without quoting attribute values.
//! - An unreadable file is never treated as an empty state.
//! - A journal is replayed only over a state whose digest it has recorded.
//! - A state is encoded and decoded one resource at a time, and objects with the same dependencies share one list.

mod compat;
pub mod edit;
mod file;
mod flat;
mod journal;
mod layout;
mod model;
mod object;
mod private;
mod select;
mod sensitive;

#[doc(hidden)]
pub use compat::*;
pub use file::{
    decode::decode_journal_object,
    encode::encode_journal_object,
    encryption_error,
    portable::{portable_file, portable_state},
    read, same_content,
    unconfirmed::UnconfirmedUpdate,
    write, write_streamed,
};
pub use journal::{Journal, outcome_from_state, replay, uncertain_changes};
pub use layout::is_within_nesting_limit;
pub use model::{Identity, InstanceState, Object, OutputState, ResourceState, State, Status};
pub use object::{ObjectMetadata, decode_identity, decode_object, encode_object, sorted_dependencies};
pub use select::{instances, object_id, select};
pub use sensitive::{attributes_and_sensitivity, sensitive_texts};
