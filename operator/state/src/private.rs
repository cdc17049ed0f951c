//! Carries the record of an unconfirmed update inside [`Object::private`].
//!
//! [`Object`] is a released type, so it cannot gain a field. In memory, the record therefore precedes the provider's
//! private data. The state file has a separate field for each, and a provider receives only its own data.

use std::sync::Arc;

use crate::Object;

/// Begins private data that has a record. One line of JSON follows, and then the provider's data.
const PREFIX: &[u8] = b"\0ashlar unconfirmed update\n";

/// Returns the record, if there is one, and the provider's data.
pub(crate) fn split(private: &[u8]) -> (Option<&[u8]>, &[u8]) {
    let parts = private.strip_prefix(PREFIX).and_then(|rest| {
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        Some((Some(&rest[..end]), &rest[end + 1..]))
    });
    parts.unwrap_or((None, private))
}

/// The inverse of [`split`]. `record` must be compact JSON.
pub(crate) fn join(record: &[u8], of_provider: &[u8]) -> Arc<[u8]> {
    [PREFIX, record, b"\n", of_provider].concat().into()
}

impl Object {
    /// Whether an update of the object has started, and is not known to have succeeded.
    pub fn has_unconfirmed_update(&self) -> bool {
        split(&self.private).0.is_some()
    }

    /// The private data to send to the provider.
    pub fn provider_private(&self) -> Arc<[u8]> {
        match split(&self.private) {
            (Some(_), of_provider) => of_provider.into(),
            (None, _) => self.private.clone(),
        }
    }
}
