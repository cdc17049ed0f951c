//! The hashes of all files and directories of a downloaded source.
//!
//! The module `known` uses a [`Listing`] to find out whether a new revision differs from an earlier one at the paths
//! that a Workspace reads. If it does not, the Workspace's modules need not be loaded again.

use std::{collections::HashMap, fs, io, os::unix::fs::PermissionsExt, path::Path};

use ashlar_controller_model::sources::path::{parents, prefix};
use ashlar_sources::{missing_submodules, omitted_entries};
use blake3::{Hash, Hasher, hash};
use serde_json::json;

use super::flights::{Key, key_of};

/// How much of a directory a Workspace reads. For a file, the depth is ignored: its content and executable bit always
/// count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Depth {
    /// Only whether it exists.
    Entry,
    /// The names and types of its entries.
    Names,
    /// Everything below it.
    Tree,
}

/// Whether the owner of a file may execute it, which is the only permission that Git records.
pub(super) fn is_executable(metadata: &fs::Metadata) -> bool {
    metadata.permissions().mode() & 0o100 != 0
}

/// The hashes of an entry, for each [`Depth`] at which it can be read.
enum Node {
    File(Hash),
    Directory { names: Hash, tree: Hash },
}

pub(super) struct Listing {
    /// The entries, keyed by the hash of their path, so that long paths do not use more memory.
    nodes: HashMap<Key, Node>,
    /// A hash of the entries that could not be unpacked, and of the submodules that the download lacks.
    omissions: Key,
}

impl Listing {
    pub(super) fn read(top: &Path) -> io::Result<Self> {
        let mut listing = Self {
            nodes: HashMap::new(),
            omissions: key_of(&json!([omitted_entries(top)?, missing_submodules(top)?])),
        };
        listing.add_directory(top, ".")?;
        Ok(listing)
    }

    fn add_directory(&mut self, location: &Path, path: &str) -> io::Result<Hash> {
        let mut entries = fs::read_dir(location)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_cached_key(fs::DirEntry::file_name);

        let mut names = Hasher::new();
        let mut tree = Hasher::new();
        for entry in entries {
            let inner = format!("{}{}", prefix(path), entry.file_name().to_string_lossy());
            let is_directory = entry.file_type()?.is_dir();
            names.update(inner.as_bytes()).update(&[0, is_directory.into()]);
            let content = if is_directory {
                self.add_directory(&entry.path(), &inner)?
            } else {
                self.add_file(&entry.path(), &inner)?
            };
            tree.update(content.as_bytes());
        }

        let names = names.finalize();
        let tree = tree.update(names.as_bytes()).finalize();
        self.nodes
            .insert(hash(path.as_bytes()).into(), Node::Directory { names, tree });
        Ok(tree)
    }

    fn add_file(&mut self, location: &Path, path: &str) -> io::Result<Hash> {
        let mut file = fs::File::open(location)?;
        let mut content = Hasher::new();
        content.update(&[u8::from(is_executable(&file.metadata()?))]);
        io::copy(&mut file, &mut content)?;
        let content = content.finalize();

        self.nodes
            .insert(hash(path.as_bytes()).into(), Node::File(content));
        Ok(content)
    }

    /// A hash of everything that reading these paths reveals, including their absence.
    pub(super) fn fingerprint(&self, reads: &[(String, Depth)]) -> Hash {
        let node = |path: &str| self.nodes.get(hash(path.as_bytes()).as_bytes());
        let mut all = Hasher::new();
        all.update(&self.omissions);
        // Each case starts with a different letter, so that no two cases can have the same hash.
        for (path, depth) in reads {
            match (node(path), depth) {
                (Some(Node::File(content)), _) => all.update(b"f").update(content.as_bytes()),
                (Some(Node::Directory { .. }), Depth::Entry) => all.update(b"d"),
                (Some(Node::Directory { names, .. }), Depth::Names) => {
                    all.update(b"n").update(names.as_bytes())
                }
                (Some(Node::Directory { tree, .. }), Depth::Tree) => all.update(b"t").update(tree.as_bytes()),
                // Reading a path below a file fails with a different error than reading a missing path, so the hashes
                // differ too.
                (None, _) if parents(path).any(|parent| matches!(node(parent), Some(Node::File(_)))) => {
                    all.update(b"b")
                }
                (None, _) => all.update(b"-"),
            };
        }
        all.finalize()
    }
}
