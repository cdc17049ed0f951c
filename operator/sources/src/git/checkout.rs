//! Writes the files of one commit from downloaded packs.
//!
//! Files are written as committed, without filters, line ending conversion or LFS downloads.

use gix_hash::{ObjectId, oid};
use gix_object::{CommitRefIter, Kind, TagRefIter, TreeRefIter, tree::EntryKind};
use gix_pack::{Bundle, cache::lru::MemoryCappedHashmap};

use crate::{
    context::FetchContext,
    error::{FetchError, Result, quoted},
    limits::unpacked_size_error,
    tree::{TreeBuilder, gitmodules::submodule_urls, join_path},
};

/// The maximum length of a chain of annotated tags.
const MAX_TAG_DEPTH: usize = 10;
const DELTA_CACHE_BYTES: usize = 8 << 20;

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Submodule {
    pub(crate) path: String,
    pub(crate) url: String,
    pub(crate) commit: ObjectId,
}

/// Reads objects from packs, within the size and time limits.
pub(crate) struct ObjectDatabase<'a> {
    bundles: Vec<Bundle>,
    inflate: gix_zlib::Inflate,
    /// Decoded objects, so that each file in a chain of deltas does not decode the whole chain again.
    deltas: MemoryCappedHashmap,
    context: &'a FetchContext,
    /// The remaining budget for decoded objects, in bytes.
    remaining: u64,
}

impl<'a> ObjectDatabase<'a> {
    pub(crate) fn new(context: &'a FetchContext, bundles: Vec<Bundle>) -> Self {
        Self {
            bundles,
            inflate: gix_zlib::Inflate::default(),
            deltas: MemoryCappedHashmap::new(DELTA_CACHE_BYTES),
            context,
            remaining: context.http.limits.unpacked_bytes,
        }
    }

    /// Decodes an object, and returns its kind and data.
    fn find(&mut self, id: &oid) -> Result<(Kind, Vec<u8>)> {
        let corrupt = |reason: String| {
            FetchError::refused(format!("Git object {id} from the server is corrupt: {reason}."))
        };
        self.context.check_deadline()?;
        for bundle in &self.bundles {
            let mut data = Vec::new();
            let object = bundle
                .find(id, &mut data, &mut self.inflate, &mut self.deltas)
                .map_err(|error| corrupt(error.to_string()))?;
            if let Some(kind) = object.map(|(data, _)| data.kind) {
                // Every read counts, because one tree object can appear under many paths.
                let remaining = self.remaining.checked_sub(data.len() as u64);
                self.remaining = remaining.ok_or_else(|| unpacked_size_error(&self.context.http.limits))?;
                return Ok((kind, data));
            }
        }
        Err(FetchError::absent(format!(
            "The git server did not send object {id}."
        )))
    }

    /// Follows annotated tags, and returns the ID and data of the commit.
    pub(crate) fn peel_to_commit(&mut self, id: ObjectId) -> Result<(ObjectId, Vec<u8>)> {
        let mut current = id;
        for _ in 0..MAX_TAG_DEPTH {
            let (kind, data) = self.find(&current)?;
            match kind {
                Kind::Commit => return Ok((current, data)),
                Kind::Tag => {
                    current = TagRefIter::from_bytes(&data, gix_hash::Kind::Sha1)
                        .target_id()
                        .map_err(|_| {
                            FetchError::refused(format!("Git tag {current} from the server is corrupt."))
                        })?;
                }
                kind => {
                    return Err(FetchError::invalid(format!(
                        "Git object {id} is a {kind}. The reference must point to a commit."
                    )));
                }
            }
        }
        Err(FetchError::refused(format!(
            "Git tag {id} has too many nested tags. Refer to the commit instead."
        )))
    }

    /// Finds the only commit whose ID starts with `prefix`.
    pub(crate) fn find_commit_by_prefix(&mut self, prefix: &str) -> Result<ObjectId> {
        let mut candidates = Vec::new();
        for entry in self.bundles.iter().flat_map(|bundle| bundle.index.iter()) {
            let entry = entry.map_err(|error| {
                FetchError::refused(format!("The index of the git download is corrupt: {error}."))
            })?;
            if entry.oid.to_string().starts_with(prefix) {
                candidates.push(entry.oid);
            }
        }

        let mut commits = Vec::new();
        for id in candidates {
            let (kind, _) = self.find(&id)?;
            if kind == Kind::Commit {
                commits.push(id);
            }
        }

        match &*commits {
            [id] => Ok(*id),
            [] => Err(FetchError::absent(format!(
                "The repository has no tag, branch or commit {}.",
                quoted(prefix)
            ))),
            _ => Err(FetchError::invalid(format!(
                "The commit prefix {} is ambiguous. Use the full commit ID.",
                quoted(prefix)
            ))),
        }
    }

    /// Writes the files of a commit under `prefix`, and returns its submodules.
    pub(crate) fn check_out(
        &mut self,
        commit: &[u8],
        prefix: &str,
        tree: &mut TreeBuilder,
    ) -> Result<Vec<Submodule>> {
        let root = CommitRefIter::from_bytes(commit, gix_hash::Kind::Sha1)
            .tree_id()
            .map_err(|_| FetchError::refused("The git server sent a corrupt commit."))?;

        // The path and commit of each submodule.
        let mut gitlinks = Vec::new();
        let mut gitmodules = None;
        let mut dirs = vec![(prefix.to_owned(), root)];
        while let Some((dir, id)) = dirs.pop() {
            let corrupt = || FetchError::refused(format!("Git tree {id} from the server is corrupt."));
            let (kind, data) = self.find(&id)?;
            if kind != Kind::Tree {
                return Err(corrupt());
            }
            if !dir.is_empty() {
                tree.add_dir(&dir)?;
            }

            for entry in TreeRefIter::from_bytes(&data, gix_hash::Kind::Sha1) {
                let entry = entry.map_err(|_| corrupt())?;
                let Ok(name) = std::str::from_utf8(entry.filename) else {
                    omit_non_utf8(tree, &dir, entry.filename)?;
                    continue;
                };
                check_name(name)?;

                let path = join_path(&dir, name);
                match entry.mode.kind() {
                    EntryKind::Tree => dirs.push((path, entry.oid.to_owned())),
                    EntryKind::Blob | EntryKind::BlobExecutable => {
                        let (_, content) = self.find(entry.oid)?;
                        let executable = entry.mode.kind() == EntryKind::BlobExecutable;
                        tree.add_file(&path, executable, &mut &content[..])?;
                        if name == ".gitmodules" && dir == prefix {
                            gitmodules = String::from_utf8(content).ok();
                        }
                    }
                    EntryKind::Link => {
                        let (_, target) = self.find(entry.oid)?;
                        tree.add_link(&path, &String::from_utf8_lossy(&target))?;
                    }
                    EntryKind::Commit => {
                        tree.count_entry()?;
                        gitlinks.push((path, entry.oid.to_owned()));
                    }
                }
            }
        }

        Ok(listed_submodules(
            gitlinks,
            gitmodules.as_deref().unwrap_or_default(),
            prefix,
        ))
    }
}

fn omit_non_utf8(tree: &mut TreeBuilder, dir: &str, name: &[u8]) -> Result<()> {
    let name = String::from_utf8_lossy(name);
    let message = format!(
        "The repository contains a file name that is not UTF-8: {}. Rename it.",
        quoted(&name)
    );
    tree.omit(dir, &name, &message)
}

/// Like git, rejects an entry that would create a `.git` directory or is not a single path component.
fn check_name(name: &str) -> Result<()> {
    let is_git_dir = name.trim_end_matches(['.', ' ']).eq_ignore_ascii_case(".git");
    if is_git_dir || name.contains('/') || matches!(name, "" | "." | "..") {
        let name = quoted(name);
        return Err(FetchError::refused(format!(
            "The repository contains a file with the forbidden name {name}."
        )));
    }
    Ok(())
}

/// Adds the URLs from `gitmodules` to the submodules of a commit that was written under `prefix`. Like git, skips a
/// submodule that the file does not list.
fn listed_submodules(gitlinks: Vec<(String, ObjectId)>, gitmodules: &str, prefix: &str) -> Vec<Submodule> {
    let urls = submodule_urls(gitmodules);
    let mut submodules = Vec::new();
    for (path, commit) in gitlinks {
        let relative = path.strip_prefix(prefix).unwrap_or(&path).trim_start_matches('/');
        if let Some(url) = urls.get(relative).cloned() {
            submodules.push(Submodule { path, url, commit });
        }
    }
    submodules
}
