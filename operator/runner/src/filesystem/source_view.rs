//! Which parts of a source a run received, so that a file that was left out is not mistaken for one that does not exist.
//!
//! All paths are normalized and relative to the top of the source, which is `.`. No I/O.
//!
//! The operator's fetch selects only the files that a configuration can use, and records that selection as a *view*.
//! The view reaches the run in encoded form, in the `held` field of its request. When a function finds no file,
//! `RunFiles` asks the view whether the source could have one.
//!
//! For example, with the path `app` in the view, a missing `app/a.txt` does not exist, and `fileexists` returns false.
//! A missing `shared/a.txt` may only have been left out, so the run fails.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

// The prefixes of the entries in an encoded view. They are part of stored plans. Each starts with NUL, which no path
// contains, so an entry without a prefix is a path.
const HEADER: &str = "\0view";
const SEARCH: &str = "\0search ";
const DIRECTORY: &str = "\0directory ";
const ENTRY: &str = "\0entry ";
const SUBMODULE: &str = "\0submodule ";
const UNUSED: &str = "\0unused ";

/// The characters that have a special meaning in a `fileset` pattern.
const GLOB_SYNTAX: [char; 7] = ['*', '?', '[', ']', '{', '}', '\\'];

const NOT_SELECTED: &str = "The path could not be determined before planning, so this run did not receive that part \
    of the source. Add a local value that names the file or its directory and is not used elsewhere, such as \
    locals { source_files = [\"${path.module}/../shared\"] }.";

/// The parts of a source that a run received.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceView {
    /// Files and directories that the run received completely. They may contain [`Self::WILDCARD`].
    paths: BTreeSet<String>,
    /// The `fileset` patterns whose matches the run received.
    searches: BTreeSet<String>,
    /// Directories that the run received without their contents.
    directories: BTreeSet<String>,
    /// The paths that the source has, but the run lacks.
    omitted: BTreeMap<String, Omission>,
}

/// Why a run does not receive a part of a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Omission {
    /// A file, directory or symbolic link that could not be unpacked.
    Entry,
    /// A Git submodule that was not fetched.
    Submodule,
    /// A file that the configuration does not appear to use, such as the variables of another environment.
    Unused,
}

impl SourceView {
    /// Matches any text in a path, including slashes. The names in a source contain no control characters.
    pub const WILDCARD: char = ashlar_eval::paths::UNKNOWN;

    /// Adds everything that the source has at or below `path`, which may contain [`Self::WILDCARD`].
    pub fn add_path(&mut self, path: &str) {
        self.paths.insert(path.to_owned());
    }

    /// Adds the files that match a `fileset` pattern.
    pub fn add_search(&mut self, pattern: &str) {
        self.searches.insert(pattern.to_owned());
    }

    /// Adds a directory without its contents.
    pub fn add_directory(&mut self, path: &str) {
        self.directories.insert(path.to_owned());
    }

    /// Returns the directories that were added without their contents, from an encoded view.
    pub fn directories_in(encoded: &BTreeSet<String>) -> impl Iterator<Item = &str> {
        encoded.iter().filter_map(|entry| entry.strip_prefix(DIRECTORY))
    }

    /// Records that the run lacks `path`, although the source has it.
    pub fn omit(&mut self, path: &str, cause: Omission) {
        self.omitted.insert(path.to_owned(), cause);
    }

    /// The files and directories that the run received completely. They may contain [`Self::WILDCARD`].
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.paths.iter().map(String::as_str)
    }

    /// Whether `path` is at or below one of [`Self::paths`].
    pub fn contains(&self, path: &str) -> bool {
        let is_below = |pattern: &str| {
            // Each ancestor ends at a slash, and the path itself at the end.
            let mut ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
            ends.any(|end| matches(pattern, &path[..end]))
        };
        self.paths().any(|pattern| pattern == "." || is_below(pattern))
    }

    /// Whether the view selects `path` or could select something below it. `path` names an entry that may be omitted,
    /// and `cause` distinguishes a submodule, which is always a directory, from other entries.
    pub fn overlaps(&self, path: &str, cause: Omission) -> bool {
        // Whether a selected path can be at or below `path`.
        let leads_into = |pattern: &str| match pattern.split_once(Self::WILDCARD) {
            Some((start, _)) => is_within(start, path) || path.starts_with(start),
            None => is_within(pattern, path),
        };
        let could_find = |pattern: &String| could_match(pattern, path, cause);

        self.contains(path) || self.paths().any(leads_into) || self.searches.iter().any(could_find)
    }

    /// Returns the directory that contains every match of a `fileset` pattern, such as `a/b` for `a/b/*.txt`. A literal path
    /// is returned unchanged.
    pub fn search_directory(pattern: &str) -> &str {
        match pattern.split_once(|c| c == Self::WILDCARD || GLOB_SYNTAX.contains(&c)) {
            Some((start, _)) => start.rsplit_once('/').map_or(".", |(directory, _)| directory),
            None => pattern,
        }
    }

    /// The entries for the `held` field of a request.
    pub fn encode(&self) -> BTreeSet<String> {
        let searches = self.searches.iter().map(|pattern| format!("{SEARCH}{pattern}"));
        let omitted = self.omitted.iter().map(|(path, cause)| match cause {
            Omission::Entry => format!("{ENTRY}{path}"),
            Omission::Submodule => format!("{SUBMODULE}{path}"),
            Omission::Unused => format!("{UNUSED}{path}"),
        });
        let directories = self.directories.iter().map(|path| format!("{DIRECTORY}{path}"));

        let paths = self.paths.iter().cloned();
        paths
            .chain(searches)
            .chain(directories)
            .chain(omitted)
            .chain([HEADER.to_owned()])
            .collect()
    }

    pub(crate) fn is_encoded(encoded: &[PathBuf]) -> bool {
        encoded.iter().any(|entry| entry.as_os_str() == HEADER)
    }

    /// Reverses [`Self::encode`]. Returns `None` if the entries are not an encoded view.
    pub fn decode(encoded: &[PathBuf]) -> Option<Self> {
        if !Self::is_encoded(encoded) {
            return None;
        }

        let mut view = Self::default();
        for entry in encoded.iter().filter_map(|entry| entry.to_str()) {
            if let Some(pattern) = entry.strip_prefix(SEARCH) {
                view.add_search(pattern);
            } else if let Some(path) = entry.strip_prefix(DIRECTORY) {
                view.add_directory(path);
            } else if let Some(path) = entry.strip_prefix(ENTRY) {
                view.omit(path, Omission::Entry);
            } else if let Some(path) = entry.strip_prefix(SUBMODULE) {
                view.omit(path, Omission::Submodule);
            } else if let Some(path) = entry.strip_prefix(UNUSED) {
                view.omit(path, Omission::Unused);
            } else if entry != HEADER {
                view.add_path(entry);
            }
        }
        Some(view)
    }

    /// Fails if `path`, which is missing from the run's files, might exist in the source.
    pub fn check_absent(&self, path: &str) -> Result<(), &'static str> {
        let omitted = self.omitted.iter().find(|(omitted, _)| is_within(path, omitted));
        check_received(omitted.map(|(_, cause)| *cause), self.contains(path))
    }

    /// Fails if the source could have matches for a `fileset` pattern that the run does not have.
    pub(crate) fn check_search(&self, pattern: &str) -> Result<(), &'static str> {
        let mut omitted = self.omitted.iter();
        let omitted = omitted.find(|(path, cause)| could_match(pattern, path, **cause));
        let is_selected = self.searches.contains(pattern) || self.contains(Self::search_directory(pattern));
        check_received(omitted.map(|(_, cause)| *cause), is_selected)
    }
}

/// Fails, with advice for the user, unless the run received all that the source has for a path or pattern. `omitted` says
/// why a part of it was left out, and `is_selected` whether the view covers it.
fn check_received(omitted: Option<Omission>, is_selected: bool) -> Result<(), &'static str> {
    match omitted {
        Some(Omission::Entry) => Err(
            "It can refer to a symbolic link that leaves the source or forms a cycle, or to a file with an invalid \
             name. Replace the link with a copy of its target, or rename the file.",
        ),
        Some(Omission::Submodule) => Err(
            "It can refer to files in a Git submodule that was not fetched. Set \
             spec.source.git.recurseSubmodules to true, or use a path or pattern that excludes the submodule.",
        ),
        None if is_selected => Ok(()),
        None | Some(Omission::Unused) => Err(NOT_SELECTED),
    }
}

fn is_within(path: &str, directory: &str) -> bool {
    let rest = path.strip_prefix(directory);
    directory == "." || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Whether `text` matches a pattern in which only [`SourceView::WILDCARD`] is special.
fn matches(pattern: &str, text: &str) -> bool {
    let Some((start, rest)) = pattern.split_once(SourceView::WILDCARD) else {
        return pattern == text;
    };

    // The text before the first wildcard and after the last one is anchored.
    let (middle, end) = rest.rsplit_once(SourceView::WILDCARD).unwrap_or(("", rest));
    let Some(mut remaining) = text.strip_prefix(start).and_then(|text| text.strip_suffix(end)) else {
        return false;
    };

    // The parts between wildcards only have to occur in order.
    for part in middle.split(SourceView::WILDCARD) {
        let Some((_, after)) = remaining.split_once(part) else {
            return false;
        };
        remaining = after;
    }
    true
}

/// Whether a `fileset` pattern could match a file at or below an omitted path. Special characters match any text.
fn could_match(pattern: &str, path: &str, cause: Omission) -> bool {
    let mut segments = pattern.split('/');
    for name in path.split('/').filter(|name| *name != ".") {
        let is_match = match segments.next() {
            None => false,
            Some("**") => return true,
            Some(segment) => could_match_name(segment, name),
        };
        if !is_match {
            return false;
        }
    }

    // The pattern matches the omitted path itself, or leads below it. A submodule is a directory, and `fileset` returns
    // only files, so for a submodule the pattern must lead below it.
    cause != Omission::Submodule || segments.next().is_some()
}

/// Whether one segment of a pattern could match `name`. Only the text before and after its special characters is compared.
fn could_match_name(segment: &str, name: &str) -> bool {
    match (segment.split_once(GLOB_SYNTAX), segment.rsplit_once(GLOB_SYNTAX)) {
        (Some((start, _)), Some((_, end))) => name.starts_with(start) && name.ends_with(end),
        _ => name == segment,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn view() -> SourceView {
        let mut view = SourceView::default();
        for path in ["app", "shared/a.txt", "env/\u{1}/x-\u{1}.json"] {
            view.add_path(path);
        }
        view.add_search("*/stack.json");
        view.omit("app/theme", Omission::Submodule);
        view.omit("app/data/link.txt", Omission::Entry);
        view
    }

    #[test]
    fn a_view_round_trips() {
        let encoded: Vec<PathBuf> = view().encode().into_iter().map(PathBuf::from).collect();
        assert_eq!(SourceView::decode(&encoded), Some(view()));
        assert_eq!(SourceView::decode(&["app".into()]), None);
    }

    #[test]
    fn only_received_paths_can_be_absent() {
        for path in ["app/x", "app/themes", "shared/a.txt", "env/a/b/x-1.json"] {
            assert_eq!(view().check_absent(path), Ok(()), "{path}");
        }
        for path in [
            "apps",
            "shared/b.txt",
            "env/a/y-1.json",
            "app/theme/x",
            "app/data/link.txt",
        ] {
            assert!(view().check_absent(path).is_err(), "{path}");
        }
    }

    #[test]
    fn a_search_needs_all_of_its_matches() {
        for pattern in [
            "app/*",
            "app/data/*.json",
            "app/other/**",
            "shared/a.txt",
            "*/stack.json",
        ] {
            assert_eq!(view().check_search(pattern), Ok(()), "{pattern}");
        }
        for pattern in ["*", "shared/*", "app/**/*.json", "app/*/x", "app/data/*.txt"] {
            assert!(view().check_search(pattern).is_err(), "{pattern}");
        }
    }
}
