//! Plans, and other data that is encrypted with the operator's master key.
//!
//! | Module | Contents |
//! |---|---|
//! | [`key`] | The master key, and the keys that are derived from it for each Workspace |
//! | [`envelope`] | Compresses and encrypts a plan |
//! | [`store`] | Writes encrypted plans to Secrets |
//! | [`key_copy`] | A backup of the user's keys for an encrypted state, which is encrypted like a plan |

mod envelope;
pub(super) mod key;
pub(super) mod key_copy;
pub(super) mod store;
