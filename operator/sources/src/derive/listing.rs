//! Converts between cached content and the entries of the commit that it was unpacked from.
//!
//! The two differ in two ways. Unpacking replaces a symbolic link with a copy of its target, and it replaces an entry
//! that has an invalid name with a marker file. It records those changes as the content's `substitutions`.
//!
//! Merging commits and filtering files as Flux does must work on the committed entries. [`Blobs::list`] therefore
//! undoes the substitutions, and [`Blobs::unpack`] makes them again for the merged or filtered result.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read},
    path::PathBuf,
};

use crate::{
    cache::Content,
    error::{FetchError, Result},
    tree::{
        TreeBuilder,
        digest::{FileEntry, list_files},
        split_path,
    },
};

/// The entries of a commit, by path. As in Git, directories are implied.
pub(super) type Listing = BTreeMap<String, Entry>;

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Entry {
    File(FileEntry),
    /// A symbolic link, with its target.
    Link(String),
    /// An entry with an invalid name, with its error message. Its content is unknown.
    Omitted(String),
}

/// Maps the digest of each listed file to its location in the cache. Keep each listed [`Content`] alive while this is
/// in use, because the cache could otherwise evict its files.
#[derive(Default)]
pub(super) struct Blobs {
    locations: BTreeMap<String, PathBuf>,
}

impl Blobs {
    /// Lists the committed entries of `content`, and records the locations of its files.
    pub(super) fn list(&mut self, content: &Content) -> Result<Listing> {
        let substitutions = &content.substitutions;
        let mut listing = Listing::new();
        for (path, file) in list_files(&content.folder).map_err(read_error)? {
            if !substitutions.is_generated(&path) {
                self.locations
                    .insert(file.digest.clone(), content.folder.join(&path));
                listing.insert(path, Entry::File(file));
            }
        }

        for (path, target) in &substitutions.links {
            listing.insert(path.clone(), Entry::Link(target.clone()));
        }
        for (path, message) in &substitutions.omitted {
            listing.insert(path.clone(), Entry::Omitted(message.clone()));
        }
        Ok(listing)
    }

    /// Reads a listed file, or returns `None` if it is larger than `max_bytes`.
    pub(super) fn read(&self, file: &FileEntry, max_bytes: u64) -> Result<Option<Vec<u8>>> {
        read_bounded(self.open(file)?, max_bytes)
    }

    /// Adds a listed entry to a tree.
    pub(super) fn unpack(&self, path: &str, entry: &Entry, tree: &mut TreeBuilder) -> Result<()> {
        match entry {
            Entry::File(file) => tree.add_file(path, file.executable, &mut self.open(file)?),
            Entry::Link(target) => tree.add_link(path, target),
            Entry::Omitted(message) => {
                let (dir, name) = split_path(path);
                tree.omit(dir, name, message)
            }
        }
    }

    fn open(&self, file: &FileEntry) -> Result<File> {
        let location = self.locations.get(&file.digest);
        let location = location.ok_or_else(|| read_error(io::ErrorKind::NotFound.into()))?;
        File::open(location).map_err(read_error)
    }
}

/// A key that is equal for two contents only if their listings are.
pub(super) fn identity(content: &Content) -> String {
    format!("{} {}", content.digest, content.substitutions.digest())
}

/// Returns `content` as another revision. Several revisions can have the same files.
pub(super) fn with_revision(mut content: Content, revision: &str) -> Content {
    revision.clone_into(&mut content.revision);
    content
}

/// Reads a cached file, or returns `None` if it is larger than `max_bytes`.
pub(super) fn read_bounded(file: File, max_bytes: u64) -> Result<Option<Vec<u8>>> {
    let mut bytes = Vec::new();
    file.take(max_bytes.saturating_add(1))
        .read_to_end(&mut bytes)
        .map_err(read_error)?;
    Ok((bytes.len() as u64 <= max_bytes).then_some(bytes))
}

pub(super) fn read_error(error: io::Error) -> FetchError {
    FetchError::local("Failed to read the cached source", &error)
}
