//! Converts a list of changes one at a time, so that their stored forms are never all in memory.

use std::{cell::Cell, fmt};

use ashlar_diag::Diags;
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{SeqAccess, Visitor},
    ser::{Error as _, SerializeSeq as _},
};

use super::change::{ChangeDecoder, ChangeWire, encode_change};
use crate::model::Change;

/// Serializes changes as a sequence of [`ChangeWire`]s.
pub(super) struct ChangeListEncoder<'a> {
    pub(super) changes: &'a [Change],
    /// Receives the reason why a change could not be converted.
    pub(super) error: &'a Cell<Option<Diags>>,
}

impl Serialize for ChangeListEncoder<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let mut list = to.serialize_seq(Some(self.changes.len()))?;
        for change in self.changes {
            let wire = encode_change(change).map_err(|diags| {
                self.error.set(Some(diags));
                S::Error::custom("invalid change")
            })?;
            list.serialize_element(&wire)?;
        }
        list.end()
    }
}

/// The decoded changes, or the error for the first change that cannot be decoded.
///
/// Such an error does not stop the parser. The plan may have an unsupported format version, and the caller can then
/// report that version instead.
pub(super) struct DecodedChanges(pub(super) Result<Vec<Change>, Diags>);

impl<'de> Deserialize<'de> for DecodedChanges {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_seq(Self(Ok(Vec::new())))
    }
}

impl<'de> Visitor<'de> for DecodedChanges {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a sequence")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut list: A) -> Result<Self, A::Error> {
        let mut decoder = ChangeDecoder::default();
        while let Some(wire) = list.next_element::<ChangeWire>()? {
            if let Ok(changes) = &mut self.0 {
                match decoder.decode(&wire) {
                    Ok(change) => changes.push(change),
                    Err(errors) => self.0 = Err(errors),
                }
            }
        }
        Ok(self)
    }
}
