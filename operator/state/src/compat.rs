//! The released names of renamed exports.

#[doc(hidden)]
pub use crate::{
    ObjectMetadata as ObjectParts, decode_journal_object as read_outcome_object,
    encode_journal_object as outcome_object, is_within_nesting_limit as can_hold,
    outcome_from_state as settled_as, uncertain_changes as doubts,
};
