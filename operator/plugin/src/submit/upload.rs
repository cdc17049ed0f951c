//! Selects and packs the local files of a plan.
//!
//! An upload has the root module's directory, and each path outside it that a configuration file mentions, such as a local
//! module. It omits ignored files, states and caches. A plan that reads any other path fails, so the selection can be
//! incomplete without a wrong result.
//!
//! Paths are strings with slashes, relative to the *top*: the Git working tree, or else the root of the file system.

mod git_index;

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context, anyhow, bail, ensure};
use ashlar_api::{Upload, UploadError, UploadedFile, WorkspaceSpec, escape_line};
use ashlar_config::{
    is_config,
    paths::{EVERYTHING, referenced, resolve},
};
use ashlar_value::Dialect;
use ignore::WalkBuilder;

use self::git_index::{GitIndex, Mode, converted_files, has_crlf, with_line_feeds};
use crate::paths::{below, canonical};

/// How many files a message names.
pub(super) const NAMED_FILES: usize = 5;

pub(super) struct Packed {
    pub(super) upload: Upload,
    /// The directory of the root module, as the user would write it.
    pub(super) root: PathBuf,
    pub(super) file_count: usize,
    /// The names of the ignored files and directories in the root module's own directory.
    pub(super) ignored: Vec<String>,
}

#[derive(Clone)]
struct Tree {
    top: PathBuf,
    is_git: bool,
    root: String,
    /// `None` if Git did not list the files, so that `.gitignore` files decide.
    index: Option<Arc<GitIndex>>,
}

/// The files below `paths`, with their sizes.
struct Selection {
    paths: BTreeSet<String>,
    files: BTreeMap<String, u64>,
}

/// `directory` is the root module, or the top of the source if it has the module at `spec.source.path`.
pub(super) fn pack(directory: &Path, spec: &WorkspaceSpec) -> anyhow::Result<Packed> {
    ensure!(
        directory.is_dir(),
        "it is not a directory. Pass the directory of the root module"
    );
    let nested = spec
        .source
        .path
        .iter()
        .filter(|path| *path != ".")
        .map(|path| directory.join(path));
    let root = nested
        .chain([directory.to_owned()])
        .find(|path| has_configuration(path));
    let root = root.context("the directory has no .tf file. Pass the directory of the root module")?;

    let tree = Tree::around(&canonical(&root)?)?;
    let mut listed = spec.variable_files.clone();
    listed.extend(
        spec.backend()
            .into_iter()
            .flat_map(|backend| backend.config_files.clone()),
    );
    let in_extra_files = spec
        .source
        .extra_files
        .values()
        .flat_map(|text| referenced(&text.0, &[&tree.root]));
    let mut wanted = BTreeSet::from_iter(listed.iter().filter_map(|name| resolve(&tree.root, name)));
    wanted.extend(in_extra_files);

    // Some expressions can lead anywhere. If the whole tree is too large, the plan finds out whether it needs more.
    let mut selection = tree.select(wanted.clone(), tree.is_git)?;
    let mut upload = tree.pack(&selection)?;
    if upload.is_err() && selection.paths.contains(EVERYTHING) {
        selection = tree.select(wanted, false)?;
        upload = tree.pack(&selection)?;
    }

    Ok(Packed {
        upload: upload.map_err(|error| too_large(&error, &selection))?,
        ignored: tree.ignored_in_root(&selection),
        root,
        file_count: selection.files.len(),
    })
}

fn has_configuration(directory: &Path) -> bool {
    let mut entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.any(|entry| is_config(&entry.file_name().to_string_lossy(), Dialect::OpenTofu))
}

fn too_large(error: &UploadError, selection: &Selection) -> anyhow::Error {
    let mut files = Vec::from_iter(&selection.files);
    files.sort_by_key(|(_, size)| std::cmp::Reverse(**size));
    let largest = files.iter().take(NAMED_FILES);
    let lines =
        largest.map(|(path, size)| format!("\n  {:>8} KiB  {}", size.div_ceil(1024), escape_line(path)));
    anyhow!(
        "{error} List what the plan does not need in a .terraformignore file. The largest files are:{}",
        String::from_iter(lines)
    )
}

impl Tree {
    /// `root` is the canonical path of the root module.
    fn around(root: &Path) -> anyhow::Result<Self> {
        let working_tree = root.ancestors().find(|directory| directory.join(".git").exists());
        let top = working_tree.or(root.ancestors().last()).unwrap_or(root);
        let mut tree = Self {
            top: top.to_owned(),
            is_git: working_tree.is_some(),
            root: String::new(),
            index: working_tree.and_then(GitIndex::read).map(Arc::new),
        };
        tree.root = tree
            .name(root)
            .context("the path of the directory is not valid Unicode")?;
        Ok(tree)
    }

    /// The name that a commit would have for this path.
    fn name(&self, path: &Path) -> Option<String> {
        let name = below(&self.top, path)?;
        Some(
            self.index
                .as_ref()
                .map_or_else(|| name.clone(), |index| index.spell(&name)),
        )
    }

    /// Follows the paths that the configuration files mention. Those above the root module need `allows_ancestors`.
    fn select(&self, mut mentioned: BTreeSet<String>, allows_ancestors: bool) -> anyhow::Result<Selection> {
        let mut selection = Selection {
            paths: [self.root.clone()].into(),
            files: BTreeMap::new(),
        };

        loop {
            let is_ancestor = |path: &String| is_within(&self.root, path);
            mentioned.retain(|path| {
                !has_ancestor_in(&selection.paths, path) && (allows_ancestors || !is_ancestor(path))
            });
            if mentioned.is_empty() && !selection.files.is_empty() {
                return Ok(selection);
            }
            selection.paths.append(&mut mentioned);

            let files = self.walk(&selection.paths)?;
            ensure!(
                !files.is_empty(),
                "all of its files are ignored. Check .gitignore and .terraformignore"
            );
            let is_new =
                |path: &&String| !selection.files.contains_key(*path) && is_config(path, Dialect::OpenTofu);
            for path in files.keys().filter(is_new) {
                let text = String::from_utf8_lossy(&self.read(path)?).into_owned();
                mentioned.extend(referenced(&text, &[directory_of(path), &self.root]));
            }
            selection.files = files;
        }
    }

    fn walk(&self, paths: &BTreeSet<String>) -> anyhow::Result<BTreeMap<String, u64>> {
        let start = self.top.join(common_directory(paths, &self.root));
        let boundary = if self.is_git { &self.top } else { &start };
        let (tree, wanted) = (self.clone(), paths.clone());
        let is_selected = move |entry: &ignore::DirEntry| {
            tree.name(entry.path()).is_some_and(|path| {
                !is_local_data(&path)
                    && overlaps(&wanted, &path)
                    && tree.index.iter().all(|index| overlaps(&index.listed, &path))
            })
        };

        let mut walk = WalkBuilder::new(&start);
        walk.standard_filters(false)
            .parents(true)
            .git_ignore(self.index.is_none())
            .require_git(false)
            .add_custom_ignore_filename(".terraformignore")
            .follow_links(true)
            .filter_entry(is_selected);

        let mut files = BTreeMap::new();
        for entry in walk.build() {
            let entry = match entry {
                // A link without a target is a missing file.
                Err(error)
                    if error
                        .io_error()
                        .is_some_and(|error| error.kind() == std::io::ErrorKind::NotFound) =>
                {
                    continue;
                }
                entry => entry?,
            };
            if entry.path_is_symlink() && entry.depth() > 0 {
                let target = canonical(entry.path())?;
                let is_inside = target.starts_with(boundary)
                    && !below(&self.top, &target).is_none_or(|path| is_local_data(&path));
                if !is_inside {
                    bail!(
                        "the link {} leads to {}, which is outside the source, or is local data such as a state. Replace the link, or list it in .terraformignore",
                        entry.path().display(),
                        target.display()
                    );
                }
            }
            if entry.file_type().is_some_and(|kind| kind.is_file()) {
                files.extend(self.name(entry.path()).zip(Some(entry.metadata()?.len())));
            }
        }
        Ok(files)
    }

    fn ignored_in_root(&self, selection: &Selection) -> Vec<String> {
        let selected = BTreeSet::from_iter(selection.files.keys().cloned());
        let entries = fs::read_dir(self.top.join(&self.root))
            .into_iter()
            .flatten()
            .flatten();
        let ignored = entries.filter(|entry| {
            let is_empty = || fs::read_dir(entry.path()).is_ok_and(|mut entries| entries.next().is_none());
            self.name(&entry.path())
                .is_some_and(|path| !is_local_data(&path) && !overlaps(&selected, &path) && !is_empty())
        });

        let mut names = Vec::from_iter(ignored.map(|entry| entry.file_name().to_string_lossy().into_owned()));
        names.sort();
        names
    }

    fn read(&self, name: &str) -> anyhow::Result<Vec<u8>> {
        let path = self.top.join(name);
        let content = fs::read(&path).with_context(|| format!("Failed to read {}", path.display()))?;

        // A link that was replaced by a file has more than a path in it.
        let is_placeholder = || {
            std::str::from_utf8(&content).is_ok_and(|target| path.with_file_name("").join(target).exists())
        };
        ensure!(
            self.mode(name) != Some(Mode::Link) || path.is_symlink() || !is_placeholder(),
            "Git has checked out the link {name} as a plain file. Set core.symlinks to true, and check it out again"
        );
        Ok(content)
    }

    fn mode(&self, name: &str) -> Option<Mode> {
        self.index.as_ref()?.mode(name)
    }

    /// The name of the file that has the content. It differs from `name` if a link leads there.
    fn target(&self, name: &str) -> String {
        let target = canonical(self.top.join(name)).ok();
        target
            .and_then(|target| self.name(&target))
            .unwrap_or_else(|| name.to_owned())
    }

    fn converted_files(&self, selection: &Selection) -> BTreeSet<String> {
        let targets = selection.files.keys().map(|name| self.target(name));
        let outside = targets.filter(|target| !has_ancestor_in(&selection.paths, target));
        // A path for each file could exceed the length of a command line.
        let directories = outside.map(|target| directory_of(&target).to_owned());
        converted_files(&self.top, &directories.chain(selection.paths.clone()).collect())
    }

    /// The file as a commit would have it. `converted` is filled when the first file needs it.
    fn committed_form(
        &self,
        name: &str,
        selection: &Selection,
        converted: &OnceCell<BTreeSet<String>>,
    ) -> anyhow::Result<UploadedFile> {
        let (target, mut content) = (self.target(name), self.read(name)?);

        let converted = || converted.get_or_init(|| self.converted_files(selection));
        if self.index.is_some() && has_crlf(&content) && converted().contains(&target) {
            content = with_line_feeds(&content);
        }

        let is_executable = match (&self.index, is_executable(&self.top.join(name))) {
            (Some(index), on_disk) if index.ignores_permissions || on_disk.is_none() => {
                index.mode(&target) == Some(Mode::Executable)
            }
            (_, on_disk) => on_disk.unwrap_or(content.starts_with(b"#!")),
        };
        Ok(UploadedFile::new(content, is_executable))
    }

    /// The inner error says that the files are too large.
    fn pack(&self, selection: &Selection) -> anyhow::Result<Result<Upload, UploadError>> {
        if let Err(error) = Upload::check_size(selection.files.len(), selection.files.values().sum()) {
            return Ok(Err(error));
        }

        // Without Git, the directories above the files are not part of the source.
        let prefix = if self.is_git {
            String::new()
        } else {
            common_directory(&selection.paths, &self.root)
        };
        let shorten = |path: &String| match path
            .get(prefix.len()..)
            .unwrap_or_default()
            .trim_start_matches('/')
        {
            "" => ".".to_owned(),
            rest => rest.to_owned(),
        };

        let (mut files, converted) = (BTreeMap::new(), OnceCell::new());
        for path in selection.files.keys() {
            files.insert(shorten(path), self.committed_form(path, selection, &converted)?);
        }
        Ok(Upload::pack(
            &files,
            shorten(&self.root),
            selection.paths.iter().map(shorten).collect(),
        ))
    }
}

/// Whether the path is in a state, or in a directory that Git, Terraform or Terragrunt manages.
fn is_local_data(path: &str) -> bool {
    path.split('/').any(|name| {
        matches!(name, ".git" | ".terraform" | ".terragrunt-cache")
            || name.ends_with(".tfstate")
            || name.contains(".tfstate.")
    })
}

#[cfg(unix)]
fn is_executable(path: &Path) -> Option<bool> {
    use std::os::unix::fs::PermissionsExt;
    Some(fs::metadata(path).ok()?.permissions().mode() & 0o100 != 0)
}

/// The file system has no such permission.
#[cfg(not(unix))]
fn is_executable(_: &Path) -> Option<bool> {
    None
}

fn directory_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(directory, _)| directory)
}

fn is_within(path: &str, directory: &str) -> bool {
    directory.is_empty()
        || path
            .strip_prefix(directory)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Whether `paths` has `path`, or one of its directories.
fn has_ancestor_in(paths: &BTreeSet<String>, path: &str) -> bool {
    let mut ends = path.match_indices('/').map(|(end, _)| end).chain([0, path.len()]);
    ends.any(|end| paths.contains(&path[..end]))
}

/// Whether `path` is at, below or above one of `paths`.
fn overlaps(paths: &BTreeSet<String>, path: &str) -> bool {
    let prefix = format!("{path}/");
    has_ancestor_in(paths, path)
        || paths
            .range(prefix.clone()..)
            .next()
            .is_some_and(|next| next.starts_with(&prefix))
}

/// The lowest directory, at or above `root`, that contains all `paths`.
fn common_directory(paths: &BTreeSet<String>, root: &str) -> String {
    let mut directory = root;
    while !paths.iter().all(|path| is_within(path, directory)) {
        directory = directory_of(directory);
    }
    directory.to_owned()
}

#[cfg(test)]
mod tests;
