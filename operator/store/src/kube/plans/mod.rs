//! Plans, and other data that is encrypted with the operator's master key.
//!
//! [`key`] derives the keys, [`envelope`] encrypts, and [`store`] writes the result to Secrets. [`key_copy`] stores the
//! keys of an encrypted state in the same way.

mod envelope;
pub(super) mod key;
pub(super) mod key_copy;
pub(super) mod store;
