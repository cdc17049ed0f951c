//! Records the *footprint* of a load: the paths of a source that it reads or looks for. A *load* parses the modules of a
//! downloaded revision and collects the Workspace's files.
//!
//! If another revision is equal at those paths, loading it gives the same result. A load is therefore repeated only if
//! something at those paths has changed.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::source::clean;
use ashlar_controller_model::sources::path::{escapes, parents};
use parking_lot::Mutex;

use super::listing::{Depth, Listing};

/// Bounds the memory of a footprint. A load that reads more paths counts as reading the whole source.
const MAX_BYTES: usize = 16 << 10;

/// The paths that a load has read or looked for so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Reads(Arc<Mutex<ReadPaths>>);

#[derive(Debug, Default)]
struct ReadPaths {
    paths: BTreeMap<String, Depth>,
    /// The approximate memory that `paths` uses.
    bytes: usize,
}

impl ReadPaths {
    /// Whether an earlier read includes reading `path` to this depth.
    fn covers(&self, path: &str, depth: Depth) -> bool {
        let is_read_whole = |directory: &str| self.paths.get(directory) == Some(&Depth::Tree);
        self.paths.get(path).is_some_and(|read| *read >= depth)
            || parents(path).chain(["."]).any(is_read_whole)
    }
}

impl Reads {
    pub(super) fn add(&self, path: &str, depth: Depth) {
        let mut reads = self.0.lock();
        let path = clean(path);
        if reads.covers(&path, depth) {
            return;
        }

        reads.bytes += path.len() + size_of::<(String, Depth)>();
        if reads.bytes > MAX_BYTES || path.starts_with('/') || escapes(&path) {
            reads.paths.insert(".".to_owned(), Depth::Tree);
        } else {
            reads.paths.insert(path, depth);
        }
    }

    pub(super) fn is_whole_source(&self) -> bool {
        self.0.lock().paths.get(".") == Some(&Depth::Tree)
    }

    /// The paths read so far, with a hash of what they contain in `listing`, the source that was read.
    pub(super) fn footprint(&self, listing: &Listing) -> Footprint {
        let reads: Vec<_> = self.0.lock().paths.clone().into_iter().collect();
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
