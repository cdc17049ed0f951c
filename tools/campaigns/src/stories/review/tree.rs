//! The content of a commit, and the result of a merge. Pure.

use std::collections::BTreeMap;

use super::event::{Edit, Stack};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum File {
    Readme,
    /// The shared module.
    Module,
    /// The part of a root module that never changes.
    Root(Stack),
    /// The call of the shared module.
    Call(Stack),
}

pub(super) const FILES: [File; 6] = [
    File::Readme,
    File::Module,
    File::Root(Stack::App),
    File::Root(Stack::Net),
    File::Call(Stack::App),
    File::Call(Stack::Net),
];

/// The version of each file. No two edits have the same version, so an object shows from which commits it comes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Tree {
    files: BTreeMap<File, usize>,
    /// Whether the object of `app` contains the output of `net`.
    pub(super) is_linked: bool,
}

impl Tree {
    pub(super) fn initial() -> Self {
        Self {
            files: FILES.map(|file| (file, 0)).into(),
            is_linked: false,
        }
    }

    pub(super) fn version(&self, file: File) -> Option<usize> {
        self.files.get(&file).copied()
    }

    /// The value that the stack's object should have, or `None` if it should not exist.
    pub(super) fn content(&self, stack: Stack) -> Option<String> {
        let own = self.own_content(stack)?;
        Some(match self.output() {
            _ if stack == Stack::Net || !self.is_linked => own,
            Some(0) => own,
            Some(version) => format!("{own}c{version}"),
            // No plan can have this value.
            None => format!("{own} without the output"),
        })
    }

    /// The version of the outputs of `net`.
    pub(super) fn output(&self) -> Option<usize> {
        self.version(File::Call(Stack::Net))
    }

    /// Whether `app` needs an output that `net` does not declare.
    pub(super) fn lacks_output(&self) -> bool {
        self.is_linked && self.output().is_none()
    }

    /// The part of [`Self::content`] that comes from the stack's own files.
    pub(super) fn own_content(&self, stack: Stack) -> Option<String> {
        let (module, call) = (self.version(File::Module)?, self.version(File::Call(stack))?);
        Some(format!("m{module}-c{call}"))
    }

    /// Returns `None` if the edit does not apply.
    pub(super) fn edited(&self, edit: Edit, version: usize) -> Option<Self> {
        let (file, existed, exists) = match edit {
            Edit::Module => (File::Module, true, true),
            Edit::Readme => (File::Readme, true, true),
            Edit::Add { stack } => (File::Call(stack), false, true),
            Edit::Update { stack } => (File::Call(stack), true, true),
            Edit::Remove { stack } => (File::Call(stack), true, false),
        };
        let mut files = self.files.clone();
        let old = files.remove(&file);
        files.extend(exists.then_some((file, version)));
        (old.is_some() == existed).then_some(Self { files, ..*self })
    }

    /// This tree with the files that `head` has changed since `base`, even if they conflict.
    pub(super) fn merged(&self, base: &Self, head: &Self) -> Self {
        let files = FILES.into_iter().filter_map(|file| {
            let is_changed = head.version(file) != base.version(file);
            let source = if is_changed { head } else { self };
            Some((file, source.version(file)?))
        });
        Self {
            files: files.collect(),
            ..*self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_merge_has_the_changes_of_both_sides() {
        let base = Tree::initial();
        let main = base.edited(Edit::Module, 1).unwrap();
        let head = base.edited(Edit::Remove { stack: Stack::App }, 2).unwrap();
        let merged = main.merged(&base, &head);
        assert_eq!(merged.content(Stack::App), None);
        assert_eq!(merged.content(Stack::Net).as_deref(), Some("m1-c0"));
        assert_eq!(merged.edited(Edit::Update { stack: Stack::App }, 3), None);
    }
}
