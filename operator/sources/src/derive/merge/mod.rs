//! Merges two downloaded Git trees, and stores the result in the cache.
//!
//! As in a pull request, the *head* is merged into the *target*, and the *ancestor* is their merge base. `renames` first
//! aligns renamed files, `entries` then resolves each path, and `lines` merges a file that both sides changed.

mod entries;
mod lines;
mod renames;

use std::{collections::BTreeSet, thread};

use self::entries::{Resolution, resolve};
use super::listing::{Blobs, Entry, identity, with_revision};
use crate::{
    cache::Content,
    context::FetchContext,
    error::{FetchError, FetchErrorKind, Result},
    tree::digest::FileEntry,
};

/// The size limit of a file in a line merge, which holds four versions of it in memory.
const MAX_TEXT_BYTES: u64 = 4 << 20;
/// The stack size of the thread for a line merge. The diff recurses up to once per line, which could overflow the default.
const DIFF_STACK_BYTES: usize = lines::MAX_LINES * 2048;

/// The result of [`Fetcher::merge`](crate::Fetcher::merge).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Merged {
    /// The merged files. Without conflicts, they equal a download of the merge commit.
    pub content: Content,
    /// The sorted paths that could not be merged. For each of them, `content` has the head's version, if any.
    ///
    /// In addition to Git's conflicts, they include a file that both sides changed if it exceeds 4 MiB or 20,000
    /// lines, if one side also renamed it, or if it is one of several identical files that were renamed.
    pub conflicts: Vec<String>,
}

/// Merges `head` into `target`. This blocks.
pub(crate) fn merge(
    context: &FetchContext,
    ancestor: &Content,
    target: &Content,
    head: &Content,
) -> Result<Merged> {
    let merged = |content: Content, conflicts: Vec<String>| Merged {
        content: with_revision(content, &head.revision),
        conflicts,
    };
    let [ancestor_id, target_id, head_id] = [ancestor, target, head].map(identity);
    if target_id == ancestor_id || target_id == head_id {
        return Ok(merged(head.clone(), Vec::new()));
    }
    if head_id == ancestor_id {
        return Ok(merged(target.clone(), Vec::new()));
    }

    let key = ["merge v1", &ancestor_id, &target_id, &head_id];
    if let Some((content, conflicts)) = context.cache.read_index_with_conflicts(&key)? {
        return Ok(merged(content, conflicts));
    }

    let (content, conflicts) = build(context, ancestor, target, head)?;
    let conflicts: Vec<String> = conflicts.into_iter().collect();
    context
        .cache
        .write_index_with_conflicts(&key, &content, &conflicts)?;
    Ok(merged(content, conflicts))
}

/// Writes the merged tree to the cache, and returns it with the paths that conflict.
fn build(
    context: &FetchContext,
    ancestor: &Content,
    target: &Content,
    head: &Content,
) -> Result<(Content, BTreeSet<String>)> {
    let mut blobs = Blobs::default();
    let (resolutions, mut conflicts) = resolve(blobs.list(ancestor)?, blobs.list(target)?, blobs.list(head)?);

    let staging = context.cache.staging()?;
    let mut tree = context.tree_builder(&staging);
    for (path, resolution) in resolutions {
        context.check_deadline()?;
        match resolution {
            Resolution::Take(entry) => blobs.unpack(&path, &entry, &mut tree)?,
            Resolution::MergeLines { versions, executable } => match merge_text(&blobs, &versions)? {
                Some(text) => tree.add_file(&path, executable, &mut text.as_slice())?,
                None => {
                    let [_, _, head_file] = versions;
                    blobs.unpack(&path, &Entry::File(head_file), &mut tree)?;
                    conflicts.insert(path);
                }
            },
        }
    }

    let content = context.cache.insert(&staging, tree.finish()?, &head.revision)?;
    Ok((content, conflicts))
}

/// Merges the ancestor's, target's and head's versions of a file. Returns `None` for a conflict.
fn merge_text(blobs: &Blobs, versions: &[FileEntry; 3]) -> Result<Option<Vec<u8>>> {
    let [ancestor, target, head] = versions.each_ref().map(|file| blobs.read(file, MAX_TEXT_BYTES));
    let (Some(ancestor), Some(target), Some(head)) = (ancestor?, target?, head?) else {
        return Ok(None);
    };

    let worker = thread::Builder::new()
        .stack_size(DIFF_STACK_BYTES)
        .spawn(move || lines::merge(&ancestor, &target, &head))
        .map_err(ashlar_port::explain_spawn_error)
        .map_err(|error| FetchError::local("Failed to start a thread for a merge", &error))?;
    worker.join().map_err(|_| {
        FetchError::new(
            FetchErrorKind::Local,
            "Internal error while merging a file. Please report this bug.",
        )
    })
}
