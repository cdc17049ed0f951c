//! The contents of a working directory, and the changes that a run made to it. No I/O.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_controller_model::sources::bundle::Bundle;
use ashlar_runner::SourceView;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_bytes::ByteBuf;
use sha2::{Digest, Sha256};

/// A directory entry. The variant names and the order of their fields are part of the stored plan format.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub(super) enum Entry {
    Directory,
    File {
        /// Permission bits.
        mode: u32,
        #[serde(
            serialize_with = "serialize_content",
            deserialize_with = "deserialize_content"
        )]
        content: Arc<[u8]>,
    },
    /// A symbolic link and its target.
    Link(String),
}

impl Entry {
    pub(super) fn size(&self) -> u64 {
        match self {
            Self::Directory => 0,
            Self::File { content, .. } => content.len() as u64,
            Self::Link(target) => target.len() as u64,
        }
    }
}

fn serialize_content<S: Serializer>(content: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_bytes(content)
}

fn deserialize_content<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<[u8]>, D::Error> {
    Ok(ByteBuf::deserialize(deserializer)?.into_vec().into())
}

/// Every entry of a directory tree, by relative path. A directory sorts before its contents.
#[derive(Default)]
pub struct Snapshot(pub(super) BTreeMap<String, Entry>);

/// The entries that were created or modified (`Some`) and deleted (`None`), by relative path.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct Changes(pub(super) BTreeMap<String, Option<Entry>>);

impl Snapshot {
    /// The source files, with the modes of a git checkout.
    pub fn of(bundle: &Bundle) -> Self {
        let mut entries = BTreeMap::new();
        for path in SourceView::directories_in(&bundle.directories) {
            let ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
            entries.extend(ends.map(|end| (path[..end].to_owned(), Entry::Directory)));
        }

        for (path, content) in &bundle.files {
            for (end, _) in path.match_indices('/') {
                entries.entry(path[..end].to_owned()).or_insert(Entry::Directory);
            }
            let mode = if bundle.executables.contains(path) {
                0o755
            } else {
                0o644
            };
            let content = content.clone();
            entries.insert(path.clone(), Entry::File { mode, content });
        }
        Self(entries)
    }

    pub fn with(mut self, changes: Changes) -> Self {
        for (path, entry) in changes.0 {
            match entry {
                Some(entry) => self.0.insert(path, entry),
                None => self.0.remove(&path),
            };
        }
        self
    }
}

impl Changes {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// A hash of every path, type, mode and content. Plan digests depend on this encoding.
    pub fn fingerprint(&self) -> [u8; 32] {
        let mut hash = Sha256::new();
        for (path, entry) in &self.0 {
            let (kind, mode, data): (&str, u32, &[u8]) = match entry {
                None => ("deleted", 0, &[]),
                Some(Entry::Directory) => ("directory", 0, &[]),
                Some(Entry::File { mode, content }) => ("file", *mode, content),
                Some(Entry::Link(target)) => ("link", 0, target.as_bytes()),
            };
            for part in [path.as_bytes(), kind.as_bytes(), &mode.to_be_bytes(), data] {
                hash.update((part.len() as u64).to_be_bytes());
                hash.update(part);
            }
        }
        hash.finalize().into()
    }
}
