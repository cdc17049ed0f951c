//! Decides which files of a source a run receives.
//!
//! A run receives its module directories, the files that its functions can access, and the paths in the arguments of its
//! providers and provisioners. A function reads only what it names, but a program can read more. Selecting a script
//! therefore selects its whole directory, and the paths that a provider's files mention are selected too.
//!
//! The analysis takes both branches of each condition. A part of a path that comes from a resource or data source matches
//! any text.
//!
//! `follow` searches files for further paths, `words` finds the paths in a text, and `unlisted` leaves out the variable
//! files of other environments.

mod follow;
pub(super) mod unlisted;
mod words;

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use ashlar_diag::Sources;
use ashlar_eval::paths::{Argument, MAX_DIRECTORIES, UNKNOWN, Uses};
use ashlar_funcs::{FunctionContext, clean_path};
use ashlar_runner::{Omission, SourceView};
use ashlar_sources::{missing_submodules, omitted_entries};
use ashlar_value::{Dialect, Value};

use self::words::{cancelled_directories, is_above, is_only_parents, parent, resolve, words};
use super::{
    collect::{Mount, find_mount},
    error::FetchError,
    files::EarlyFiles,
    listing::{Depth, is_executable},
};

/// The limits on selected paths and on words that are tested as paths. Above either, the whole source is selected.
const MAX_PATHS: usize = 4096;
const MAX_WORDS: usize = 200_000;
const SCRIPT_EXTENSIONS: [&str; 8] = ["sh", "bash", "py", "js", "mjs", "rb", "pl", "ps1"];

/// The files of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Selection {
    pub(super) view: SourceView,
    /// The files that the view's searches find.
    pub(super) matches: BTreeSet<String>,
}

impl Selection {
    pub(super) fn of_directories<'a>(directories: impl IntoIterator<Item = &'a str>) -> Self {
        let mut selection = Self::default();
        for directory in directories {
            selection.view.add_path(directory);
        }
        selection
    }

    pub(super) fn whole_source() -> Self {
        Self::of_directories(["."])
    }

    /// Records the selected paths that are missing from the downloaded packages: entries that could not be unpacked,
    /// and Git submodules that were not fetched.
    pub(super) fn with_omissions(mut self, mounts: &[Mount]) -> Result<Self, FetchError> {
        for mount in mounts {
            let unreadable = |error| FetchError::Unreadable(mount.path.clone(), error);
            let mut omitted = Vec::new();
            if !mount.is_complete {
                let entries = omitted_entries(&mount.content).map_err(unreadable)?;
                omitted.extend(entries.into_iter().map(|path| (path, Omission::Entry)));
            }
            // Only the Workspace's own source is checked. A module package is downloaded with its submodules, as in
            // Terraform.
            if mount.path == "." {
                let submodules = missing_submodules(&mount.content).map_err(unreadable)?;
                omitted.extend(submodules.into_iter().map(|path| (path, Omission::Submodule)));
            }

            for (path, cause) in omitted {
                let path = clean_path(&format!("{}/{path}", mount.path));
                if self.view.overlaps(&path, cause) {
                    self.view.omit(&path, cause);
                }
            }
        }
        Ok(self)
    }
}

/// Which guessed paths are selected. A *guess* is a word that may not be a path at all: one in a file, or in an argument
/// that is not a command. The loader tries fewer guesses if the selection is too large.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Guesses {
    All,
    /// Only the guesses that do not select the root module's directory or a directory above it.
    Narrow,
    None,
}

/// How a provider or provisioner reaches a path.
#[derive(Clone, Copy)]
struct Mention {
    /// Whether the path is in a command, or in a file that a command may execute.
    is_command: bool,
    /// Whether the path is in an argument itself, and not in a file that the argument leads to.
    is_direct: bool,
    /// Whether the text may not be a path at all; see [`Guesses`].
    is_guess: bool,
}

/// A file or directory to search for further paths.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Visit {
    path: String,
    /// Whether a command may execute this file, or the scripts in this directory.
    is_executed: bool,
}

/// Adds the paths that a configuration uses to the selection of its module directories.
pub(super) fn select(
    modules: &Selection,
    uses: &Uses,
    sources: &Sources,
    root: &str,
    mounts: &[Mount],
    guesses: Guesses,
) -> Selection {
    let mut selector = Selector {
        modules: &modules.view,
        root,
        mounts,
        guesses,
        selection: modules.clone(),
        path_count: 0,
        word_count: 0,
        pending: Vec::new(),
        followed: BTreeSet::new(),
        followed_bytes: 0,
    };

    for path in uses.files.iter().filter_map(|path| resolve(root, path)) {
        // Only `fileset` reads the contents of a directory.
        if selector.is_directory(&path) {
            selector.add_directory(&path);
        } else {
            selector.add(&path);
        }
    }
    for pattern in uses.searches.iter().filter_map(|pattern| resolve(root, pattern)) {
        selector.add_search(&pattern);
    }
    for argument in &uses.arguments {
        selector.add_argument(argument);
    }
    for path in paths_in_comments(sources).filter_map(|path| resolve(root, &path)) {
        selector.add(&path);
    }

    while let Some(visit) = selector.pending.pop() {
        selector.follow(&visit);
    }

    if selector.selection.view.contains(".") {
        Selection::whole_source()
    } else {
        selector.selection
    }
}

/// The paths that start with `${path.module}/..` in the comments of the source's own modules.
fn paths_in_comments(sources: &Sources) -> impl Iterator<Item = String> {
    let own = sources
        .iter()
        .filter(|(_, source)| !source.name.starts_with(".terraform/modules/"));
    own.flat_map(|(_, source)| {
        let comments = source
            .text
            .lines()
            .filter(|line| line.trim_start().starts_with(['#', '/']));
        let mentions = comments.flat_map(|line| line.split("${path.module}/").skip(1));
        let paths = mentions
            .filter(|rest| rest.starts_with(".."))
            .filter_map(|rest| words(rest).into_iter().next());
        paths.map(|word| format!("{}/{}", parent(&source.name), word.path))
    })
}

struct Selector<'a> {
    modules: &'a SourceView,
    root: &'a str,
    mounts: &'a [Mount],
    guesses: Guesses,
    selection: Selection,
    path_count: usize,
    word_count: usize,
    /// The files and directories that still have to be searched for paths.
    pending: Vec<Visit>,
    followed: BTreeSet<Visit>,
    followed_bytes: u64,
}

impl Selector<'_> {
    /// Selects a path with everything below it.
    fn add(&mut self, path: &str) {
        if self.selection.view.contains(path) {
            return;
        }

        self.path_count += 1;
        let is_everything = self.path_count > MAX_PATHS || path.chars().all(|c| c == UNKNOWN);
        self.selection
            .view
            .add_path(if is_everything { "." } else { path });
    }

    /// Makes a directory of the source exist, without its contents.
    fn add_directory(&mut self, path: &str) {
        if !is_above(path, self.root) && !self.modules.contains(path) && self.is_directory(path) {
            self.selection.view.add_directory(path);
        }
    }

    /// Selects the matches of a `fileset` pattern, or its whole directory if they cannot be determined.
    fn add_search(&mut self, pattern: &str) {
        let directory = SourceView::search_directory(pattern);
        if self.selection.view.contains(directory) {
            return;
        }
        let files = EarlyFiles::new(".", None, self.mounts.to_vec());
        match search(&files, pattern) {
            Some(matches) => {
                self.selection.view.add_search(pattern);
                self.selection.matches.extend(matches);
            }
            None => self.add(directory),
        }
    }

    /// Selects the paths that an argument of a provider or provisioner can name: its whole text, and each of its words.
    fn add_argument(&mut self, argument: &Argument) {
        let text = &*argument.text.text;
        let is_command = argument.is_command;
        let directories = argument
            .directories
            .iter()
            .filter_map(|directory| resolve(self.root, &directory.text));
        // The directories in which a relative path can start.
        let mut bases: Vec<String> = directories.collect();
        if bases.is_empty() || !is_command {
            bases.push(self.root.to_owned());
        }

        let whole = text.trim();
        let mention = |is_guess| Mention {
            is_command,
            is_direct: true,
            is_guess,
        };
        // A bare `../` is often a pattern, for example in a firewall rule.
        let is_pattern = !is_command && whole.ends_with('/') && is_only_parents(whole);
        for base in &bases {
            // A path can contain spaces, but only the existence of a file distinguishes it from a sentence.
            if !whole.contains(char::is_whitespace) || self.exists(base, whole) {
                self.add_for_provider(base, whole, mention(is_pattern));
            }
        }

        // The text of a file that a provider only receives as data is not searched for words.
        if argument.text.is_from_file && !is_command {
            return;
        }
        let word_mention = mention(!is_command || argument.text.is_from_file);
        for word in words(text) {
            if self.word_count > MAX_WORDS {
                return;
            }
            for base in bases.clone() {
                self.add_for_provider(&base, &word.path, word_mention);
                // After `cd DIR`, later paths can also start in that directory.
                if word.is_entered && bases.len() < MAX_DIRECTORIES {
                    bases.extend(resolve(&base, &word.path));
                }
            }
        }
    }

    /// Selects the path `written`, which starts in the directory `base`.
    fn add_for_provider(&mut self, base: &str, written: &str, mention: Mention) {
        let Some(path) = &resolve(base, written) else {
            return;
        };
        if mention.is_guess && self.guesses == Guesses::None {
            return;
        }

        self.word_count += 1;
        if self.word_count > MAX_WORDS {
            return self.add(".");
        }
        for directory in cancelled_directories(base, written) {
            self.add_directory(&directory);
        }

        let location = self
            .on_disk(path, Depth::Entry)
            .filter(|location| location.exists());
        let is_script = location.as_ref().is_some_and(|location| is_script(location));
        let directory = parent(path);
        // A path in a module directory is selected already. Only a script that a command runs can mention further paths.
        if self.modules.contains(path) {
            if mention.is_command && is_script {
                self.pending.push(Visit {
                    path: path.clone(),
                    is_executed: true,
                });
            }
            return;
        }

        // A missing path may name a file that the provider creates, which requires the file's directory to exist. The
        // directories above the root module exist in every run, so they need not be selected.
        let needs_directory = location.is_none()
            && !path.contains(UNKNOWN)
            && !is_above(directory, self.root)
            && self.is_directory(directory);
        let mut selected = if is_script || needs_directory {
            directory
        } else {
            path
        };
        // A narrow guess must not select a directory that contains the root module. If the guess names a script in such
        // a directory, only the script is selected.
        if mention.is_guess && self.guesses == Guesses::Narrow && self.includes_root(selected) {
            if !is_script {
                return;
            }
            selected = path;
        }

        self.add(selected);

        let followed = if is_script { selected } else { path };
        self.pending.push(Visit {
            path: followed.to_owned(),
            is_executed: mention.is_command,
        });
        if is_script && mention.is_direct {
            self.pending.push(Visit {
                path: path.clone(),
                is_executed: true,
            });
        }
    }

    fn includes_root(&self, path: &str) -> bool {
        Selection::of_directories([path]).view.contains(self.root)
    }

    fn exists(&self, base: &str, path: &str) -> bool {
        let location = resolve(base, path).and_then(|path| self.on_disk(&path, Depth::Entry));
        location.is_some_and(|location| location.exists())
    }

    fn is_directory(&self, path: &str) -> bool {
        self.on_disk(path, Depth::Entry)
            .is_some_and(|location| location.is_dir())
    }

    fn on_disk(&self, path: &str, depth: Depth) -> Option<PathBuf> {
        let (mount, inner) = find_mount(self.mounts, path, depth)?;
        Some(mount.content.join(inner))
    }
}

/// The files that match a `fileset` pattern, if it is known and valid.
fn search(files: &dyn FunctionContext, pattern: &str) -> Option<Vec<String>> {
    if pattern.contains(UNKNOWN) {
        return None;
    }

    let fileset = ashlar_funcs::find("fileset", Dialect::Terraform)?;
    let matches = ashlar_funcs::call(fileset, &[Value::string("."), Value::string(pattern)], files).ok()?;
    let paths = matches.as_items()?.iter().filter_map(Value::as_str);
    Some(paths.map(ToString::to_string).collect())
}

fn is_script(location: &Path) -> bool {
    let has_extension = location
        .extension()
        .is_some_and(|suffix| SCRIPT_EXTENSIONS.iter().any(|known| suffix == *known));
    location
        .metadata()
        .is_ok_and(|entry| entry.is_file() && (has_extension || is_executable(&entry)))
}
