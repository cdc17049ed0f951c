//! Collects the files of a bundle from the source cache.
//!
//! A *bundle* is the set of files that a run receives. A *package* is one download: the source itself, or a remote
//! module. Each package is *mounted* at a path in the bundle. Remote modules are mounted below the root module's
//! directory. A bundle includes that directory, and therefore includes their whole packages.

use std::{
    collections::{BTreeSet, HashSet},
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_config::{Files, source::clean};
use ashlar_controller_model::sources::{
    bundle::{Bundle, auto_tfvars_order, text_file},
    path::{parents, prefix, relative_to},
};
use ashlar_runner::SourceView;

use super::{
    error::{FetchError, MAX_BUNDLE_BYTES, MAX_EXPANDED_BYTES},
    footprint::Reads,
    listing::{Depth, is_executable},
};

/// The errors for a path that the source does not have.
const ABSENT: [ErrorKind; 4] = [
    ErrorKind::NotFound,
    ErrorKind::NotADirectory,
    ErrorKind::InvalidFilename,
    ErrorKind::InvalidInput,
];

/// A package in the cache and its position in the bundle.
#[derive(Clone, Debug, Default)]
pub(super) struct Mount {
    /// The directory in the bundle at which the package appears.
    pub(super) path: String,
    /// The directory of the package in the source cache.
    pub(super) content: PathBuf,
    /// Whether every entry of the download is known to have been unpacked into `content`.
    pub(super) is_complete: bool,
    /// The package's *footprint*: the paths that have been read or looked for. A later revision that is equal at these
    /// paths need not be loaded again.
    pub(super) reads: Reads,
}

/// The innermost package that contains `path`, and the path inside it.
///
/// This records `path` and `depth` in the package's footprint. The caller must not read deeper than `depth`, or a
/// change to the additional files would go unnoticed.
pub(super) fn find_mount<'m, 'p>(
    mounts: &'m [Mount],
    path: &'p str,
    depth: Depth,
) -> Option<(&'m Mount, &'p str)> {
    let (mount, inner) = mounts
        .iter()
        .filter_map(|mount| Some((mount, relative_to(path, &mount.path)?)))
        .max_by_key(|(mount, _)| mount.path.len())?;
    mount.reads.add(inner, depth);
    Some((mount, inner))
}

/// Reads the automatically loaded variable files. Symbolic links are skipped, as they are in a bundle.
pub fn read_auto_tfvars(directory: &Path) -> io::Result<Files> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().into_string().unwrap_or_default();
        let Some(order) = auto_tfvars_order(&name) else {
            continue;
        };
        if !entry.file_type()?.is_file() {
            continue;
        }
        if entry.metadata()?.len() > MAX_BUNDLE_BYTES {
            return Err(io::Error::other(format!(
                "{name} is larger than {} MiB",
                MAX_BUNDLE_BYTES >> 20
            )));
        }
        files.push((order, text_file(&name, &fs::read(entry.path())?)));
    }

    files.sort();
    Ok(files.into_iter().map(|(_, file)| file).collect())
}

/// The directories of the root module and all child modules, relative to the source.
pub(super) fn module_paths<'a>(children: impl Iterator<Item = &'a Arc<str>>, root: &str) -> BTreeSet<String> {
    let directories = children.map(|directory| clean(&format!("{root}/{directory}")));
    directories.chain([clean(root)]).collect()
}

/// Reads the files that `view` contains, including those of the packages that are mounted below its paths. Also reads
/// `matches`, the files that the view's `fileset` patterns have found.
pub(super) fn collect(
    mounts: &[Mount],
    view: &SourceView,
    matches: &BTreeSet<String>,
) -> Result<Bundle, FetchError> {
    let mut collector = Collector {
        mounts,
        ..Collector::default()
    };

    let starts: BTreeSet<&str> = view.paths().map(known_prefix).collect();
    for start in &starts {
        // Skip a path whose ancestor is in `starts` too, because reading the ancestor includes it.
        let mut ancestors = parents(start).chain((*start != ".").then_some("."));
        if ancestors.any(|ancestor| starts.contains(ancestor)) {
            continue;
        }

        let is_complete = view.contains(start);
        let is_wanted = |path: &str| is_complete || view.contains(path);
        let below = mounts
            .iter()
            .map(|mount| &*mount.path)
            .filter(|path| path != start && relative_to(path, start).is_some());
        for path in [*start].into_iter().chain(below) {
            collector.add(path, &is_wanted)?;
        }
    }

    for path in matches {
        collector.add(path, &|_| true)?;
    }
    Ok(collector.bundle)
}

/// A path up to the first segment that has a wildcard.
fn known_prefix(path: &str) -> &str {
    match path.split_once(SourceView::WILDCARD) {
        Some((known, _)) => known.rsplit_once('/').map_or(".", |(directory, _)| directory),
        None => path,
    }
}

#[derive(Default)]
struct Collector<'a> {
    mounts: &'a [Mount],
    bundle: Bundle,
    /// Files with equal content share one allocation.
    contents: HashSet<Arc<[u8]>>,
    /// The total size of the files, counting equal contents once.
    distinct_bytes: u64,
    /// The total size of the files, counting every copy.
    expanded_bytes: u64,
}

impl Collector<'_> {
    /// Adds a file or directory, if it exists.
    fn add(&mut self, path: &str, is_wanted: &dyn Fn(&str) -> bool) -> Result<(), FetchError> {
        let Some((mount, inner)) = find_mount(self.mounts, path, Depth::Tree) else {
            return Ok(());
        };
        let content = mount.content.join(inner);
        match content.symlink_metadata() {
            Ok(metadata) => self.add_entry(&content, path, &metadata, is_wanted),
            Err(error) if ABSENT.contains(&error.kind()) => Ok(()),
            Err(error) => Err(FetchError::Unreadable(path.to_owned(), error)),
        }
    }

    fn add_entry(
        &mut self,
        content: &Path,
        path: &str,
        metadata: &fs::Metadata,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<(), FetchError> {
        let unreadable = |error| FetchError::Unreadable(path.to_owned(), error);
        if metadata.is_dir() {
            return self.add_directory(content, path, is_wanted);
        }
        if !metadata.is_file() || self.bundle.files.contains_key(path) || !is_wanted(path) {
            return Ok(());
        }

        self.expanded_bytes += metadata.len();
        if metadata.len() > MAX_BUNDLE_BYTES || self.expanded_bytes > MAX_EXPANDED_BYTES {
            return Err(FetchError::TooLarge(path.to_owned()));
        }

        let bytes = self.intern(path, fs::read(content).map_err(unreadable)?.into())?;
        if is_executable(metadata) {
            self.bundle.executables.insert(path.to_owned());
        }
        self.bundle.files.insert(path.to_owned(), bytes);
        Ok(())
    }

    fn add_directory(
        &mut self,
        content: &Path,
        path: &str,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<(), FetchError> {
        let unreadable = |error| FetchError::Unreadable(path.to_owned(), error);
        for entry in fs::read_dir(content).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let name = entry.file_name().into_string().map_err(|name| {
                unreadable(io::Error::other(format!(
                    "the file name {name:?} is not valid UTF-8"
                )))
            })?;
            let inner = format!("{}{name}", prefix(path));
            let metadata = entry.metadata().map_err(unreadable)?;

            // Files that a source has at the mount point of a module must not become part of that module.
            let is_mount_point = metadata.is_dir() && self.mounts.iter().any(|mount| mount.path == inner);
            if !is_mount_point {
                self.add_entry(&entry.path(), &inner, &metadata, is_wanted)?;
            }
        }
        Ok(())
    }

    /// Returns the shared allocation for this content. Only new content counts toward the bundle's size limit.
    fn intern(&mut self, path: &str, bytes: Arc<[u8]>) -> Result<Arc<[u8]>, FetchError> {
        if let Some(known) = self.contents.get(&bytes) {
            return Ok(known.clone());
        }

        self.distinct_bytes += bytes.len() as u64;
        if self.distinct_bytes > MAX_BUNDLE_BYTES {
            return Err(FetchError::TooLarge(path.to_owned()));
        }
        self.contents.insert(bytes.clone());
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests;
