//! Ways to store bytes in Secrets, without knowledge of their meaning.
//!
//! - [`guarded`] is a Secret that only the current lock holder can write.
//! - [`chunks`] splits large data across Secrets. [`blob`] and [`payload`] build on it.
//! - [`companion`] is a Secret that is deleted together with a state.

pub(super) mod blob;
pub(super) mod chunks;
pub(super) mod companion;
pub(super) mod guarded;
pub(super) mod payload;
