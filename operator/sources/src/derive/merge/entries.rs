//! Decides what each path of a merge contains, without reading any file.
//!
//! The *head* is merged into the *target*, and the *ancestor* is their merge base.

use std::collections::{BTreeMap, BTreeSet};

use super::renames;
use crate::{
    derive::listing::{Entry, Listing},
    tree::{digest::FileEntry, has_directory, parents},
};

pub(super) enum Resolution {
    Take(Entry),
    /// Both sides changed the content of a file.
    MergeLines {
        /// The file in the ancestor, the target and the head.
        versions: [FileEntry; 3],
        executable: bool,
    },
}

/// Returns the entries of the result, and the paths with conflicts.
pub(super) fn resolve(
    mut ancestor: Listing,
    mut target: Listing,
    mut head: Listing,
) -> (BTreeMap<String, Resolution>, BTreeSet<String>) {
    // The head's paths decide the collisions between files and directories below. Record them before `align` applies
    // the renames of both sides, because afterwards `head` itself can have a file and a directory at the same path.
    let head_paths: BTreeSet<String> = head.keys().cloned().collect();
    let mut conflicts = renames::align(&mut ancestor, &mut target, &mut head);

    let mut resolutions = BTreeMap::new();
    let paths: BTreeSet<&String> = target.keys().chain(head.keys()).collect();
    for path in paths {
        let versions = [&ancestor, &target, &head].map(|listing| listing.get(path));
        let resolution = match resolve_path(versions) {
            Ok(resolution) if !conflicts.contains(path) => resolution,
            Ok(_) | Err(Conflict) => {
                conflicts.insert(path.clone());
                head.get(path).cloned().map(Resolution::Take)
            }
        };
        if let Some(resolution) = resolution {
            resolutions.insert(path.clone(), resolution);
        }
    }

    // A *collision* is a path at which one side has a file and the other has a directory. It is a conflict, and only
    // the head's entries at or below that path are retained.
    let collisions: BTreeSet<String> = resolutions
        .keys()
        .filter(|path| has_directory(&resolutions, path))
        .cloned()
        .collect();
    resolutions.retain(|path, _| {
        let collides = collisions.contains(path) || parents(path).any(|dir| collisions.contains(dir));
        !collides || head_paths.contains(path)
    });
    conflicts.extend(collisions);
    (resolutions, conflicts)
}

struct Conflict;

/// Resolves one path from its entries in the ancestor, the target and the head. `None` is an absent entry.
fn resolve_path(versions: [Option<&Entry>; 3]) -> Result<Option<Resolution>, Conflict> {
    if let Some(entry) = changed_side(versions) {
        return Ok(entry.cloned().map(Resolution::Take));
    }
    let [
        Some(Entry::File(ancestor)),
        Some(Entry::File(target)),
        Some(Entry::File(head)),
    ] = versions
    else {
        return Err(Conflict);
    };

    // The mode and the content are merged independently.
    let files = [ancestor, target, head];
    let executable = changed_side(files.map(|file| file.executable)).ok_or(Conflict)?;
    Ok(Some(match changed_side(files.map(|file| &file.digest)) {
        Some(digest) => Resolution::Take(Entry::File(FileEntry {
            digest: digest.clone(),
            executable,
        })),
        None => Resolution::MergeLines {
            versions: files.map(FileEntry::clone),
            executable,
        },
    }))
}

/// Merges one value. Returns the changed value if one side changed it, or the common value if the sides agree. Returns
/// `None` if the sides changed it differently.
fn changed_side<T: PartialEq>([ancestor, target, head]: [T; 3]) -> Option<T> {
    if target == ancestor || target == head {
        Some(head)
    } else if head == ancestor {
        Some(target)
    } else {
        None
    }
}
