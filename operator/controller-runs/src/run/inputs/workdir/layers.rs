//! Combines the layers of a working directory: the source, the files of earlier applies, and the changes of a run. No I/O.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_controller_model::sources::path::parents;

use super::snapshot::{Changes, Entry, Snapshot};

impl Snapshot {
    pub fn contains(&self, path: &str) -> bool {
        self.0.contains_key(path)
    }

    /// Selects the files and links in `files` that can be added to this snapshot without replacing anything. The result
    /// also contains their missing parent directories.
    pub(crate) fn additions(&self, files: Changes) -> Changes {
        let mut added = BTreeMap::<String, Option<Entry>>::new();
        for (path, entry) in files.0 {
            if matches!(entry, None | Some(Entry::Directory)) {
                continue;
            }

            let is_blocked = parents(&path).any(|parent| {
                let existing = self.0.get(parent).or_else(|| added.get(parent)?.as_ref());
                existing.is_some_and(|entry| *entry != Entry::Directory)
            });
            let is_normal = path.split('/').all(|name| !matches!(name, "" | "." | ".."));
            if is_normal && !is_blocked && !self.contains(&path) {
                let missing = parents(&path).filter(|parent| !self.contains(parent));
                added.extend(missing.map(|parent| (parent.to_owned(), Some(Entry::Directory))));
                added.insert(path, entry);
            }
        }
        Changes(added)
    }
}

impl Changes {
    /// The paths that are written or removed, other than directories.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &String> {
        let files = self
            .0
            .iter()
            .filter(|(_, entry)| **entry != Some(Entry::Directory));
        files.map(|(path, _)| path)
    }

    pub(crate) fn contains(&self, path: &str) -> bool {
        self.0.contains_key(path)
    }

    pub fn retain(&mut self, mut is_wanted: impl FnMut(&str) -> bool) {
        self.0.retain(|path, _| is_wanted(path));
    }

    /// The effect of these changes followed by `later`.
    pub fn then(mut self, later: Self) -> Self {
        self.0.extend(later.0);
        self
    }

    /// The paths of these changes that `later` does not change again.
    pub(crate) fn untouched_by(&self, later: &Self) -> BTreeSet<String> {
        self.0
            .keys()
            .filter(|path| !later.0.contains_key(*path))
            .cloned()
            .collect()
    }

    /// The files and links that differ from `initial` in more than their mode.
    pub(crate) fn new_contents<'a>(&'a self, initial: &'a Snapshot) -> impl Iterator<Item = &'a str> {
        let changed = self.0.iter().filter(|(path, entry)| {
            let before = initial.0.get(*path);
            match (entry, before) {
                (None | Some(Entry::Directory), _) => false,
                (Some(Entry::File { content, .. }), Some(Entry::File { content: old, .. })) => content != old,
                (Some(entry), _) => Some(entry) != before,
            }
        });
        changed.map(|(path, _)| path.as_str())
    }

    /// Whether a new plan has the same files (`self`) as an `approved` plan whose apply was interrupted. Only then can
    /// the earlier approval cover the new plan.
    ///
    /// The interrupted apply may itself have written or deleted files, so two differences are accepted. Both concern
    /// the files of earlier applies, which each plan restores. A path that the new plan restored (`restored`) may have
    /// any content. A path that the approved plan restored (`approved_restored`) may be missing from the new plan.
    pub fn continues(
        &self,
        restored: &BTreeSet<String>,
        approved: &Self,
        approved_restored: &BTreeSet<String>,
    ) -> bool {
        let is_approved = |(path, entry): (&String, &Option<Entry>)| {
            restored.contains(path) || approved.0.get(path) == Some(entry)
        };
        let is_present = |path: &String| self.0.contains_key(path) || approved_restored.contains(path);
        self.0.iter().all(is_approved) && approved.0.keys().all(is_present)
    }
}
