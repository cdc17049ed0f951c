//! Records which paths of a source a load reads. Another revision that is equal at those paths loads with the same result.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::source::clean;
use ashlar_controller_model::path::{escapes, parents};
use parking_lot::Mutex;

use super::listing::{Depth, Listing};

/// Bounds the memory of a footprint. A load that reads more paths counts as reading the whole source.
const MAX_BYTES: usize = 16 << 10;

/// The paths that a load has read or looked for so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Reads(Arc<Mutex<(BTreeMap<String, Depth>, usize)>>);

impl Reads {
    pub(super) fn add(&self, path: &str, depth: Depth) {
        let (paths, bytes) = &mut *self.0.lock();
        let path = clean(path);
        let mut above = parents(&path).chain(["."]);
        if paths.get(&path) >= Some(&depth) || above.any(|parent| paths.get(parent) == Some(&Depth::Tree)) {
            return;
        }
        drop(above);
        *bytes += path.len() + size_of::<(String, Depth)>();
        match *bytes > MAX_BYTES || path.starts_with('/') || escapes(&path) {
            true => paths.insert(".".to_owned(), Depth::Tree),
            false => paths.insert(path, depth),
        };
    }

    pub(super) fn is_whole_source(&self) -> bool {
        self.0.lock().0.get(".") == Some(&Depth::Tree)
    }

    /// `listing` describes the source that was read.
    pub(super) fn footprint(&self, listing: &Listing) -> Footprint {
        let reads = Vec::from_iter(self.0.lock().0.clone());
        Footprint {
            fingerprint: listing.fingerprint(&reads),
            reads,
        }
    }
}

/// The paths that a load has read, and a hash of what it found there.
pub(super) struct Footprint {
    reads: Vec<(String, Depth)>,
    fingerprint: blake3::Hash,
}

impl Footprint {
    pub(super) fn matches(&self, listing: &Listing) -> bool {
        listing.fingerprint(&self.reads) == self.fingerprint
    }
}
