//! Finds the paths that match a `fileset` pattern, with the same results as Terraform (doublestar 1.1).
//!
//! The pattern is compiled to a list of steps. Each step maps a set of paths to the next set. Hidden files match like
//! any other, and a directory that cannot be listed counts as empty.

use std::collections::BTreeSet;

use super::{
    path,
    wildcard::{BadPattern, MAX_EXPANSION, Wildcard},
};
use crate::{FileError, FileKind, FunctionContext, args::ELEMENT_BYTES};

/// Limits the depth of `**`, because symbolic links can form cycles.
const MAX_DEPTH: usize = 100;

/// Why a search failed.
#[derive(Debug, PartialEq)]
pub(super) enum GlobError {
    /// The pattern is malformed or too complex.
    BadPattern,
    /// Access to a path was denied, for the given reason.
    Denied(String),
    /// The given path matches, but is a broken symbolic link.
    BrokenLink(String),
    /// The directory listings exceed the memory budget.
    Memory,
}

impl From<BadPattern> for GlobError {
    fn from(_: BadPattern) -> Self {
        Self::BadPattern
    }
}

enum Step<'a> {
    /// Appends a name without listing the directory.
    Append(&'a str),
    /// Selects matching entries, down to this many directory levels below each path.
    Select(Wildcard, usize),
}

/// Returns the regular files that match a normalized pattern. A matching broken link is an error, unless the pattern
/// ends with `**`.
pub(super) fn matches(context: &dyn FunctionContext, pattern: &str) -> Result<Vec<String>, GlobError> {
    let steps = compile(pattern)?;
    let root = if pattern.starts_with('/') { "/" } else { "." };
    let mut paths = BTreeSet::from([root.to_owned()]);
    for step in &steps {
        paths = match step {
            Step::Append(name) => paths.iter().map(|parent| path::join(parent, name)).collect(),
            Step::Select(wildcard, depth) => select(context, paths, wildcard, *depth)?,
        };
    }

    // If the file kind of a path cannot be read, the path is either a broken link or does not exist. It is a broken
    // link if its directory lists it. That needs no check after a final `Select` step, whose paths come from listings.
    let listed = matches!(steps.last(), Some(Step::Select(..)));
    let skips_broken_links = pattern.ends_with("/**") || pattern == "**";
    // All kinds are read first, because a denied path takes precedence over a broken link.
    let kinds: Vec<_> = paths
        .iter()
        .map(|path| fail_if_denied(context.file_kind(path)))
        .collect::<Result<_, _>>()?;

    let mut files = Vec::new();
    for (path, kind) in paths.into_iter().zip(kinds) {
        match kind {
            Some(FileKind::Regular) => files.push(path),
            None if !skips_broken_links && (listed || is_listed(context, &path)) => {
                return Err(GlobError::BrokenLink(path));
            }
            _ => {}
        }
    }
    Ok(files)
}

/// Whether the parent directory has an entry for `path`, which is true of a broken link.
fn is_listed(context: &dyn FunctionContext, path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let entries = context.list_dir(&path::join(path, "..")).unwrap_or_default();
    entries.iter().any(|(entry, _)| entry == name)
}

/// Converts a pattern to steps. For example, `src/**/*.tf` becomes `Append("src")` and one `Select` of `*.tf` at any
/// depth: `**` forms a single step with the segment after it.
fn compile(pattern: &str) -> Result<Vec<Step<'_>>, GlobError> {
    let mut budget = MAX_EXPANSION;
    let mut segments = pattern.split('/').filter(|segment| !segment.is_empty());
    let mut steps = Vec::new();
    while let Some(segment) = segments.next() {
        let step = if segment == "**" {
            let name = segments.next().unwrap_or("*");
            Step::Select(Wildcard::compile(name, &mut budget)?, MAX_DEPTH)
        } else if segment.contains(['*', '?', '[', '{', '\\']) {
            Step::Select(Wildcard::compile(segment, &mut budget)?, 0)
        } else {
            Step::Append(segment)
        };
        steps.push(step);
    }
    Ok(steps)
}

/// Returns the matching entries of the directories in `level`, and of `depth` levels below them. Searches breadth
/// first.
fn select(
    context: &dyn FunctionContext,
    mut level: BTreeSet<String>,
    wildcard: &Wildcard,
    depth: usize,
) -> Result<BTreeSet<String>, GlobError> {
    let mut selected = BTreeSet::new();
    for _ in 0..=depth {
        for directory in std::mem::take(&mut level) {
            let entries = fail_if_denied(context.list_dir(&directory))?.unwrap_or_default();
            if !context.grant((ELEMENT_BYTES + directory.len()) * (entries.len() + 1)) {
                return Err(GlobError::Memory);
            }

            for (name, kind) in entries {
                if wildcard.matches(&name)? {
                    selected.insert(path::join(&directory, &name));
                }
                if kind == FileKind::Directory {
                    level.insert(path::join(&directory, &name));
                }
            }
        }
    }
    Ok(selected)
}

/// Turns a denied access into the error that fails the search. A missing or unreadable path yields `None`.
fn fail_if_denied<T>(result: Result<T, FileError>) -> Result<Option<T>, GlobError> {
    match result {
        Err(FileError::Refused(reason)) => Err(GlobError::Denied(reason)),
        other => Ok(other.ok()),
    }
}
