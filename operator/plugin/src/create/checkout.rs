//! Inspects a Git checkout with the user's `git`. It neither changes the checkout nor contacts a remote.

use std::{
    cell::{OnceCell, RefCell},
    collections::{BTreeMap, BTreeSet},
    fs, iter,
    path::{Path, PathBuf},
    process::Command,
    rc::Rc,
};

use anyhow::{Context, ensure};
use ashlar_config::{Files, is_config};
use ashlar_diag::decode;
use ashlar_value::Dialect;

use super::outline::Outline;
use crate::{
    generated::relative_path,
    paths::{below, canonical},
};

/// The limit of Linux.
const MAX_LINKS: usize = 40;

/// The facts that all directories of a checkout share. Each fact is determined only once.
#[derive(Default)]
pub(super) struct Repository {
    pub(super) root: PathBuf,
    /// All files that Git tracks, relative to `root`.
    pub(super) files: BTreeSet<String>,
    /// The directories that have a Terraform or Terragrunt configuration.
    pub(super) modules: BTreeSet<String>,
    /// The default Workspace name for each of those directories.
    pub(super) names: OnceCell<BTreeMap<String, String>>,
    /// The target of each link that Git has checked out as a plain file, as it usually does on Windows.
    plain_links: BTreeMap<String, String>,
    outlines: RefCell<BTreeMap<(String, Dialect), Rc<Outline>>>,
    /// The output of Git, by directory and arguments.
    outputs: RefCell<BTreeMap<(String, String), Option<String>>>,
}

/// One directory of a checkout.
#[derive(Clone)]
pub(super) struct Checkout {
    pub(super) repository: Rc<Repository>,
    pub(super) directory: PathBuf,
    /// The same directory, relative to the root of the repository.
    pub(super) path: String,
}

impl Checkout {
    pub(super) fn open(directory: &Path) -> anyhow::Result<Self> {
        let shown = directory.display();
        ensure!(
            directory.is_dir(),
            "{shown} is not a directory. Pass the directory of the root module."
        );

        let directory = canonical(directory)?;
        let root = git(&directory, &["rev-parse", "--show-toplevel"])?.with_context(|| {
            format!(
                "The directory {shown} is not in a usable Git checkout (check `git status`). The operator \
             fetches the module from Git, so commit and push it first."
            )
        })?;
        let root = canonical(&root)?;

        let path = below(&root, &directory)
            .with_context(|| format!("The directory {shown} has no UTF-8 path inside the checkout."))?;

        let files = git(&root, &["ls-files", "-z"])?.unwrap_or_default();
        let files: BTreeSet<_> = files.split_terminator('\0').map(str::to_owned).collect();
        let is_unit_file = |file: &str| file_name(file).trim_end_matches(".json") == "terragrunt.hcl";
        let configs = files
            .iter()
            .filter(|file| is_config(file, Dialect::OpenTofu) || is_unit_file(file));
        let modules = configs.map(|file| parent(file).to_owned()).collect();

        let repository = Rc::new(Repository {
            plain_links: plain_links(&root)?,
            root,
            files,
            modules,
            ..Repository::default()
        });
        Ok(Self {
            repository,
            directory,
            path,
        })
    }

    /// Another directory, whose path is relative to the root of the repository.
    pub(super) fn at(&self, path: &str) -> Self {
        Self {
            repository: self.repository.clone(),
            directory: self.repository.root.join(path),
            path: path.to_owned(),
        }
    }

    /// Resolves `path` from this directory, following links. Returns the result relative to the root of the repository,
    /// or `None` if it does not exist or is outside the repository.
    pub(super) fn resolve(&self, path: &str) -> Option<String> {
        below(
            &self.repository.root,
            &canonical(self.follow_plain_links(path)).ok()?,
        )
    }

    pub(super) fn tracks(&self, file: &str) -> bool {
        self.repository
            .files
            .contains(&relative_path("", &format!("{}/{file}", self.path)))
    }

    /// Whether a file is a link whose target Git does not track. The operator does not receive such a file.
    pub(super) fn is_dangling(&self, file: &str) -> bool {
        let path = self.directory.join(file);
        (path.is_symlink() || self.follow_plain_links(file) != path)
            && self
                .resolve(file)
                .is_none_or(|target| !self.repository.files.contains(&target))
    }

    /// The tracked files in this directory and below it, relative to it.
    pub(super) fn files(&self) -> impl Iterator<Item = &str> {
        let prefix = format!("{}/", self.path).trim_start_matches('/').to_owned();
        let files = self.repository.files.range(prefix.clone()..);
        files.map_while(move |file| file.strip_prefix(prefix.as_str()))
    }

    /// The tracked files that are not in a subdirectory.
    pub(super) fn own_files(&self) -> impl Iterator<Item = &str> {
        self.files().filter(|file| !file.contains('/'))
    }

    pub(super) fn config_files(&self, dialect: Dialect) -> anyhow::Result<Files> {
        let mut files = Files::new();
        for name in self.own_files().filter(|name| is_config(name, dialect)) {
            // A deleted file remains tracked until the next commit.
            let path = self.directory.join(name);
            if path.symlink_metadata().is_ok() && !path.is_dir() {
                files.push((name.into(), decode(name, self.read_bytes(name)?).into()));
            }
        }
        Ok(files)
    }

    /// Summarizes the module in this directory. The result is cached, because many modules can call the same one.
    pub(super) fn outline(&self, dialect: Dialect) -> Rc<Outline> {
        let read = || match self.config_files(dialect) {
            Ok(files) => Rc::new(Outline::parse(&files, dialect)),
            Err(_) => Rc::default(),
        };

        let mut outlines = self.repository.outlines.borrow_mut();
        outlines
            .entry((self.path.clone(), dialect))
            .or_insert_with(read)
            .clone()
    }

    /// The local modules that the module in this directory calls, directly or not, with their paths in the repository.
    pub(super) fn descendants(&self, outline: &Outline, dialect: Dialect) -> Vec<(String, Rc<Outline>)> {
        let mut pending: Vec<_> = outline
            .calls
            .iter()
            .filter_map(|call| self.resolve(call))
            .collect();
        let mut seen = BTreeSet::from([self.path.clone()]);
        let mut found = Vec::new();
        while let Some(path) = pending.pop() {
            if seen.insert(path.clone()) {
                let child = self.at(&path);
                let outline = child.outline(dialect);
                pending.extend(outline.calls.iter().filter_map(|call| child.resolve(call)));
                found.push((path, outline));
            }
        }
        found
    }

    /// Runs Git in this directory, and caches its output. Returns `None` if the command fails or prints nothing.
    pub(super) fn git(&self, arguments: &[&str]) -> Option<String> {
        let mut outputs = self.repository.outputs.borrow_mut();
        let output = outputs.entry((self.path.clone(), arguments.join("\0")));
        output
            .or_insert_with(|| git(&self.directory, arguments).ok().flatten())
            .clone()
    }

    pub(super) fn config(&self, key: &str) -> Option<String> {
        self.git(&["config", "--get", key])
    }

    /// Reads a text file, with the line endings that it was committed with.
    pub(super) fn read(&self, file: &str) -> anyhow::Result<String> {
        let text = String::from_utf8(self.read_bytes(file)?)
            .with_context(|| format!("Failed to read file {file}"))?;
        let endings = || self.git(&["--literal-pathspecs", "ls-files", "--eol", "--", file]);
        if text.contains("\r\n") && endings().is_some_and(|line| line.starts_with("i/lf")) {
            return Ok(text.replace("\r\n", "\n"));
        }
        Ok(text)
    }

    /// Reads a file that is only searched, whatever its encoding.
    pub(super) fn read_lossy(&self, file: &str) -> anyhow::Result<String> {
        Ok(String::from_utf8_lossy(&self.read_bytes(file)?).into_owned())
    }

    fn read_bytes(&self, file: &str) -> anyhow::Result<Vec<u8>> {
        let path = self.follow_plain_links(file);
        // Reading a link to a device or a pipe may never end.
        ensure!(
            path.is_file(),
            "Failed to read file {file}: it is missing or not a regular file."
        );
        fs::read(path).with_context(|| format!("Failed to read file {file}"))
    }

    /// The full path of a file or directory, after replacing each of [`Repository::plain_links`] in it with its target.
    fn follow_plain_links(&self, path: &str) -> PathBuf {
        let Repository {
            root, plain_links, ..
        } = &*self.repository;
        let mut full = self.directory.join(path);
        let Some(mut name) = below(root, &full).map(|name| relative_path("", &name)) else {
            return full;
        };

        for _ in 0..MAX_LINKS {
            let Some((link, target)) = ancestors(&name).find_map(|link| plain_links.get_key_value(link))
            else {
                break;
            };
            name = relative_path("", &format!("{}/{target}{}", parent(link), &name[link.len()..]));
            full = root.join(&name);
        }
        full
    }

    /// The paths in the repository that [`Self::locate`] tries for a file, which need not exist.
    pub(super) fn readings(&self, file: &str) -> Vec<String> {
        let current = canonical(".")
            .ok()
            .and_then(|current| below(&self.repository.root, &current));
        let starts = [Some(self.path.clone()), current].into_iter().flatten();
        starts
            .map(|start| relative_path("", &format!("{start}/{file}")))
            .collect()
    }

    /// Finds the file that an option names, and returns its path relative to the root module. It looks in the module's
    /// directory, and then in the current one. Fails unless Git tracks the file.
    pub(super) fn locate(&self, option: &str, file: &str) -> anyhow::Result<String> {
        let candidates = [self.directory.join(file), Path::new(".").join(file)];
        // The error omits the argument, because a value that names no file may be a credential.
        let found = candidates.iter().find(|path| path.is_file()).with_context(|| {
            format!(
                "A file in {option} was not found. Paths are relative to {}.",
                self.directory.display()
            )
        })?;

        // Only the directory is resolved. The file itself may be a link, which the Workspace should follow at each revision.
        let resolved = canonical(found.with_file_name(""))?.join(found.file_name().unwrap_or_default());
        below(&self.repository.root, &resolved)
            .map(|path| relative_path(&self.path, &path))
            .filter(|path| self.tracks(path))
            .with_context(|| {
                format!("{option} {file}: this repository does not track the file, so the operator cannot read it. \
             Commit it if it has no secrets. Otherwise, pass its values with --vars-from, --env-from or \
             --backend-config NAME=VALUE.")
            })
    }
}

fn plain_links(root: &Path) -> anyhow::Result<BTreeMap<String, String>> {
    if git(root, &["config", "--type=bool", "core.symlinks"])?.is_none_or(|value| value != "false") {
        return Ok(BTreeMap::new());
    }

    let index = git(root, &["ls-files", "-z", "--stage"])?.unwrap_or_default();
    let records = index.split('\0').filter_map(|record| record.split_once('\t'));
    let links = records.filter(|(entry, name)| entry.starts_with("120000 ") && !root.join(name).is_symlink());
    let targets =
        links.filter_map(|(_, name)| Some((name.to_owned(), fs::read_to_string(root.join(name)).ok()?)));
    Ok(targets.collect())
}

/// The directory of a path. The root of the repository is an empty string.
pub(super) fn parent(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(parent, _)| parent)
}

pub(super) fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

/// The path and each directory above it, up to the root of the repository.
pub(super) fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    iter::successors(Some(path), |path| (!path.is_empty()).then(|| parent(path)))
}

/// Runs Git, and returns its output unless it fails or prints nothing. Git's error messages are discarded, because they can
/// quote a URL with credentials.
fn git(directory: &Path, arguments: &[&str]) -> anyhow::Result<Option<String>> {
    let output = Command::new("git")
        .arg("--no-optional-locks")
        .args(arguments)
        .current_dir(directory)
        .output()
        .context("Failed to run git, which must be on your PATH")?;
    let text = String::from_utf8_lossy(&output.stdout)
        .trim_end_matches('\n')
        .to_owned();
    Ok((output.status.success() && !text.is_empty()).then_some(text))
}
