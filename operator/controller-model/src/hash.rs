//! The byte encoding of everything that the controller hashes. It is part of the stored formats.

/// Encodes pairs unambiguously: each element is preceded by its length.
pub fn canonical<'a>(pairs: impl IntoIterator<Item = (&'a [u8], &'a [u8])>) -> Vec<u8> {
    let mut bytes = Vec::new();
    for part in pairs.into_iter().flat_map(|(name, value)| [name, value]) {
        bytes.extend((part.len() as u64).to_be_bytes());
        bytes.extend(part);
    }
    bytes
}
