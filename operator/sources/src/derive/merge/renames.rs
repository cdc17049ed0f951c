//! Finds files that one side renamed without changing them, so that the other side's edits follow them.
//!
//! The two *sides* of a merge are the target branch and the head of a pull request, and the *ancestor* is their merge
//! base. For example, the target renames `a.tf` to `b.tf`, and the head edits `a.tf`. [`align`] moves the file to
//! `b.tf` in the ancestor and the head too, so that `entries` sees an ordinary edit of `b.tf`.
//!
//! Git also pairs files that are only similar. Here, such a rename is a deletion and an addition, so an edit on the
//! other side becomes a conflict and is never applied to the wrong file.

use std::{
    collections::{BTreeMap, BTreeSet},
    mem::discriminant,
};

use sha2::{Digest, Sha256};

use crate::{
    derive::listing::{Entry, Listing},
    tree::{has_directory, parents, split_path},
};

/// The new path of each renamed entry, by its old path.
type Renames = BTreeMap<String, String>;

/// Gives each renamed entry its new path in all three listings. Returns the paths at which renames conflict.
pub(super) fn align(ancestor: &mut Listing, target: &mut Listing, head: &mut Listing) -> BTreeSet<String> {
    let in_target = find_renames(ancestor, target);
    let in_head = find_renames(ancestor, head);

    let mut conflicts = added_to_renamed_dirs(&in_target, ancestor, target, head);
    conflicts.extend(added_to_renamed_dirs(&in_head, ancestor, head, target));
    conflicts.extend(follow(&in_target, ancestor, head));
    conflicts.extend(follow(&in_head, ancestor, target));
    conflicts
}

fn find_renames(ancestor: &Listing, side: &Listing) -> Renames {
    let added = paths_by_content(side, ancestor);
    let mut renames = Renames::new();
    for (content, sources) in paths_by_content(ancestor, side) {
        if let Some(destinations) = added.get(&content) {
            renames.extend(pair(&sources, destinations).unwrap_or_default());
        }
    }
    renames
}

/// Groups the paths of `listing` that `other` lacks by the kind and content of their entries.
fn paths_by_content<'a>(listing: &'a Listing, other: &Listing) -> BTreeMap<(&'a str, &'a str), Vec<&'a str>> {
    // Git does not detect renames of empty files in a merge.
    let empty_digest = hex::encode(Sha256::digest(b""));
    let mut groups: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for (path, entry) in listing.iter().filter(|(path, _)| !other.contains_key(*path)) {
        let content = match entry {
            Entry::File(file) if file.digest != empty_digest => ("file", file.digest.as_str()),
            Entry::Link(target) => ("link", target.as_str()),
            Entry::File(_) | Entry::Omitted(_) => continue,
        };
        groups.entry(content).or_default().push(path.as_str());
    }
    groups
}

/// Pairs the old and new paths of files that have identical content. Returns `None` if Git's choice would depend on its
/// order of traversal.
fn pair(sources: &[&str], destinations: &[&str]) -> Option<Renames> {
    if let ([from], [to]) = (sources, destinations) {
        return Some(Renames::from([((*from).to_owned(), (*to).to_owned())]));
    }

    // Git prefers a source with the same file name.
    let mut by_name: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for &from in sources {
        let (_, name) = split_path(from);
        by_name.entry(name).or_default().push(from);
    }

    let mut renames = Renames::new();
    for &to in destinations {
        let (_, name) = split_path(to);
        // Exactly one source must have this file name.
        let [from] = by_name.remove(name)?[..] else {
            return None;
        };
        renames.insert(from.to_owned(), to.to_owned());
    }
    Some(renames)
}

/// Applies one side's renames to the ancestor and the other side. Returns the paths at which they conflict.
fn follow(renames: &Renames, ancestor: &mut Listing, other: &mut Listing) -> Vec<String> {
    let mut conflicts = Vec::new();
    for (from, to) in renames {
        let has_same_kind = ancestor.get(from).map(discriminant) == other.get(from).map(discriminant);
        let has_old_path = other.contains_key(from);
        let has_new_path = other.contains_key(to);
        match (has_old_path, has_new_path) {
            (true, false) if has_same_kind => {
                move_entry(ancestor, from, to);
                move_entry(other, from, to);
            }
            // The other side deleted the entry, or gave it another name.
            (false, false) => conflicts.push(to.clone()),
            // In the remaining cases, `entries` finds any conflict when it compares each path.
            _ => {}
        }
    }
    conflicts
}

fn move_entry(listing: &mut Listing, from: &str, to: &str) {
    if let Some(entry) = listing.remove(from) {
        listing.insert(to.to_owned(), entry);
    }
}

/// The paths that `other` added to a directory that `side` renamed. Git asks the user where they belong.
fn added_to_renamed_dirs(
    renames: &Renames,
    ancestor: &Listing,
    side: &Listing,
    other: &Listing,
) -> BTreeSet<String> {
    let sources = renames.keys().flat_map(|from| parents(from));
    let renamed_dirs: BTreeSet<&str> = sources.filter(|dir| !has_directory(side, dir)).collect();
    other
        .keys()
        .filter(|path| !ancestor.contains_key(*path) && renamed_dirs.contains(split_path(path).0))
        .cloned()
        .collect()
}
