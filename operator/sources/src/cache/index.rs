//! Maps a source and revision, or the inputs of a derived tree, to cached content.
//!
//! The cache names its entries by the digest of their files, which is unknown before a download. This index lets a
//! download of a known revision find its entry. A *derived* tree is the result of a merge or of Flux's filter (see
//! [`crate::derive`]). The [`Substitutions`] of a tree are the links and invalid names that unpacking replaced or
//! omitted.

use std::{fs, sync::Arc};

use serde::{Deserialize, Serialize};

use super::{Cache, Content, digest_hex};
use crate::{
    commit::CommitMetadata,
    error::Result,
    tree::{Tree, digest::digest_of_files, substitutions::Substitutions},
};

const ATTACHMENT_FILE: &str = "attachment.json";

/// The content that a source had at one revision. Earlier releases of Ashlar read only `digest` and `revision`.
#[derive(Serialize, Deserialize)]
pub(super) struct IndexEntry {
    pub(super) digest: String,
    revision: String,
    /// False if an earlier release wrote the entry. The substitutions are then unknown, so the entry counts as missing.
    #[serde(default)]
    records_substitutions: bool,
    /// The digest of the cache entry with the [`Attachment`]. `None` if the attachment is empty.
    attachment: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    commit: Option<CommitMetadata>,
}

/// The data that the content's digest does not cover: the entries that unpacking replaced, and the conflicts of a merge.
///
/// An untrusted package can make this data large. The data is therefore not stored in the index, but as a cache entry
/// of its own, which counts against the cache's size limit.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Attachment {
    substitutions: Substitutions,
    conflicts: Vec<String>,
}

impl Cache {
    /// Records the content of a source at one revision.
    pub(crate) fn write_index(&self, key: &[&str], content: &Content) -> Result<()> {
        self.write_index_with_conflicts(key, content, &[])
    }

    /// Returns the content recorded for a source, if it is still cached.
    pub(crate) fn read_index(&self, key: &[&str]) -> Result<Option<Content>> {
        Ok(self.read_index_with_conflicts(key)?.map(|(content, _)| content))
    }

    /// Records the result of a merge.
    pub(crate) fn write_index_with_conflicts(
        &self,
        key: &[&str],
        content: &Content,
        conflicts: &[String],
    ) -> Result<()> {
        let attachment = Attachment {
            substitutions: Substitutions::clone(&content.substitutions),
            conflicts: conflicts.to_vec(),
        };
        let entry = IndexEntry {
            digest: content.digest.clone(),
            revision: content.revision.clone(),
            records_substitutions: true,
            commit: content.commit.as_deref().cloned(),
            attachment: self.write_attachment(&attachment)?,
        };
        let written = self.store.write_index(key, &entry);
        written.map_err(|error| self.access_error(&error))
    }

    /// Returns the result of a merge, if it is still cached. An invalid or incomplete entry counts as missing.
    pub(crate) fn read_index_with_conflicts(&self, key: &[&str]) -> Result<Option<(Content, Vec<String>)>> {
        let entry = self.store.read_index::<IndexEntry>(key);
        let is_valid =
            |entry: &IndexEntry| entry.records_substitutions && digest_hex(&entry.digest).is_some();
        let Some(entry) = entry.filter(is_valid) else {
            return Ok(None);
        };

        let attachment = match &entry.attachment {
            Some(digest) => self.read_attachment(digest),
            None => Some(Attachment::default()),
        };
        let content = self.find(&entry.digest, &entry.revision)?;
        let (Some(mut content), Some(attachment)) = (content, attachment) else {
            return Ok(None);
        };

        content.commit = entry.commit.map(Arc::new);
        content.substitutions = Arc::new(attachment.substitutions);
        Ok(Some((content, attachment.conflicts)))
    }

    /// Stores an attachment that is not empty, and returns its digest.
    fn write_attachment(&self, attachment: &Attachment) -> Result<Option<String>> {
        if *attachment == Attachment::default() {
            return Ok(None);
        }

        let staging = self.staging()?;
        let dir = &staging.tree_dir;
        let attempt = || {
            fs::write(dir.join(ATTACHMENT_FILE), serde_json::to_vec(attachment)?)?;
            digest_of_files(dir)
        };

        let tree = Tree {
            digest: attempt().map_err(|error| self.access_error(&error))?,
            substitutions: Substitutions::default(),
        };
        Ok(Some(self.insert(&staging, tree, "")?.digest))
    }

    fn read_attachment(&self, digest: &str) -> Option<Attachment> {
        let stored = self.find(digest, "").ok()??;
        let bytes = fs::read(stored.folder.join(ATTACHMENT_FILE)).ok()?;
        serde_json::from_slice(&bytes).ok()
    }
}
