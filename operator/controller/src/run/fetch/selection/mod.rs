//! Decides which files of a source a run receives.
//!
//! A run receives its module directories, the files that its functions can access, and the paths in the arguments of its
//! providers and provisioners. A function reads only what it names, but a program can read more. A script therefore brings
//! its directory, and the paths that a provider's files mention are selected too.

mod words;

use std::{
    collections::BTreeSet,
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_diag::Sources;
use ashlar_funcs::{Caps, clean_path};
use ashlar_runner::{Omission, SourceView};
use ashlar_sources::{missing_submodules, omitted_entries};
use ashlar_value::{Dialect, Value};

use self::words::{is_above, parent, resolve, words};
use super::{
    collect::{Mount, find_mount},
    error::{FetchError, MAX_BUNDLE_BYTES},
    files::EarlyFiles,
    paths::{Argument, MAX_DIRECTORIES, UNKNOWN, Uses},
};
use crate::model::path::prefix;

/// Larger files are not searched for paths.
const MAX_TEXT_BYTES: u64 = 1 << 20;
/// If more paths are selected, or more words are tested, the whole source is selected.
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
        directories
            .into_iter()
            .for_each(|directory| selection.view.add_path(directory));
        selection
    }

    pub(super) fn whole_source() -> Self {
        Self::of_directories(["."])
    }

    /// Records the selected entries that the downloaded packages lack.
    pub(super) fn with_omissions(mut self, mounts: &[Mount]) -> Result<Self, FetchError> {
        for mount in mounts {
            let unreadable = |error| FetchError::Unreadable(mount.path.clone(), error);
            let entries = omitted_entries(&mount.content).map_err(unreadable)?;
            let mut omitted = Vec::from_iter(entries.into_iter().map(|path| (path, Omission::Entry)));
            // A module package has the same submodules as in Terraform.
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

/// Adds the paths that a configuration uses to the selection of its module directories.
pub(super) fn select(
    modules: &Selection,
    uses: &Uses,
    sources: &Sources,
    root: &str,
    mounts: &[Mount],
) -> Selection {
    let mut selector = Selector {
        modules: &modules.view,
        root,
        mounts,
        selection: modules.clone(),
        path_count: 0,
        word_count: 0,
        pending: Vec::new(),
        followed: BTreeSet::new(),
        followed_bytes: 0,
    };
    for path in uses.files.iter().filter_map(|path| resolve(root, path)) {
        selector.add(&path);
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
    while let Some(path) = selector.pending.pop() {
        selector.follow(&path);
    }
    match selector.selection.view.contains(".") {
        true => Selection::whole_source(),
        false => selector.selection,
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
    selection: Selection,
    path_count: usize,
    word_count: usize,
    /// The files and directories that still have to be searched for paths.
    pending: Vec<String>,
    followed: BTreeSet<String>,
    followed_bytes: u64,
}

impl Selector<'_> {
    fn add(&mut self, path: &str) {
        if !self.selection.view.contains(path) {
            self.path_count += 1;
            let is_everything = self.path_count > MAX_PATHS || path.chars().all(|c| c == UNKNOWN);
            self.selection
                .view
                .add_path(if is_everything { "." } else { path });
        }
    }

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

    fn add_argument(&mut self, argument: &Argument) {
        let (text, is_command) = (&*argument.text.text, argument.is_command);
        let directories = argument
            .directories
            .iter()
            .filter_map(|directory| resolve(self.root, &directory.text));
        let mut bases: Vec<String> = directories.collect();
        if bases.is_empty() || !is_command {
            bases.push(self.root.to_owned());
        }
        // A path can contain spaces, but only the existence of a file distinguishes it from a sentence.
        for path in Vec::from_iter(bases.iter().filter_map(|base| resolve(base, text.trim()))) {
            if !text.trim().contains(char::is_whitespace)
                || self.on_disk(&path).is_some_and(|path| path.exists())
            {
                self.add_for_provider(&path, is_command);
            }
        }
        if argument.text.is_from_file && !is_command {
            return;
        }
        for word in words(text) {
            if self.word_count > MAX_WORDS {
                return;
            }
            for path in Vec::from_iter(bases.iter().filter_map(|base| resolve(base, &word.path))) {
                self.add_for_provider(&path, is_command);
                if word.is_entered && bases.len() < MAX_DIRECTORIES {
                    bases.push(path);
                }
            }
        }
    }

    fn add_for_provider(&mut self, path: &str, is_command: bool) {
        self.word_count += 1;
        if self.word_count > MAX_WORDS {
            return self.add(".");
        }
        let location = self.on_disk(path).filter(|location| location.exists());
        let is_script = location.as_ref().is_some_and(|location| is_script(location));
        let directory = parent(path);
        if self.modules.contains(path) {
            self.pending
                .extend((is_command && is_script).then(|| path.to_owned()));
            return;
        }
        // A provider can create a file only if its directory exists. Those above the root module always do.
        let needs_directory = location.is_none()
            && !path.contains(UNKNOWN)
            && !is_above(directory, self.root)
            && self
                .on_disk(directory)
                .is_some_and(|directory| directory.is_dir());
        self.add(if is_script || needs_directory {
            directory
        } else {
            path
        });
        self.pending
            .push(if is_script { directory } else { path }.to_owned());
    }

    /// Selects the paths with `..` that are mentioned in a file, or in the files below a directory.
    fn follow(&mut self, path: &str) {
        let Some(location) = self.on_disk(path) else {
            return;
        };
        if self.selection.view.contains(".") || !self.followed.insert(path.to_owned()) {
            return;
        }
        for entry in fs::read_dir(&location).into_iter().flatten().flatten() {
            let inner = format!("{}{}", prefix(path), entry.file_name().to_string_lossy());
            self.pending
                .extend((!self.modules.contains(&inner)).then_some(inner));
        }
        let size = location
            .metadata()
            .ok()
            .filter(|found| found.is_file())
            .map(|found| found.len());
        let Some(size) =
            size.filter(|size| *size <= MAX_TEXT_BYTES && self.followed_bytes <= MAX_BUNDLE_BYTES)
        else {
            return;
        };
        self.followed_bytes += size;
        let text = fs::read_to_string(&location).unwrap_or_default();
        let (is_script, is_in_module) = (is_script(&location), self.modules.contains(path));
        for word in words(&text)
            .into_iter()
            .filter(|word| word.path.split('/').any(|name| name == ".."))
        {
            // A script's relative paths start in the working directory, unless it enters its own directory.
            let from_root = (is_script && !word.follows_variable).then_some(self.root);
            for found in Vec::from_iter(
                from_root
                    .into_iter()
                    .chain([parent(path)])
                    .filter_map(|base| resolve(base, &word.path)),
            ) {
                // Usually, `cd ..` in a module's own script only returns from a subdirectory.
                if !(is_in_module && word.path == "..") {
                    self.add_for_provider(&found, is_script);
                }
            }
        }
    }

    fn on_disk(&self, path: &str) -> Option<PathBuf> {
        let (mount, inner) = find_mount(self.mounts, path)?;
        Some(mount.content.join(inner))
    }
}

/// The files that match a `fileset` pattern, if it is known and valid.
fn search(files: &dyn Caps, pattern: &str) -> Option<Vec<String>> {
    let fileset = ashlar_funcs::find("fileset", Dialect::Terraform).filter(|_| !pattern.contains(UNKNOWN))?;
    let found = ashlar_funcs::call(fileset, &[Value::string("."), Value::string(pattern)], files).ok()?;
    Some(
        found
            .as_items()?
            .iter()
            .filter_map(|path| Some(path.as_str()?.to_string()))
            .collect(),
    )
}

fn is_script(location: &Path) -> bool {
    let has_extension = location
        .extension()
        .is_some_and(|found| SCRIPT_EXTENSIONS.iter().any(|known| found == *known));
    location
        .metadata()
        .is_ok_and(|found| found.is_file() && (has_extension || found.permissions().mode() & 0o100 != 0))
}
