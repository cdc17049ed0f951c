//! Collects the files of a bundle from the source cache.
//!
//! A bundle holds everything below the root module and each child module, because functions and providers read there. It
//! holds the whole source if one of the source's own files has a path with `..` outside a module's `source`.
//!
//! Downloaded packages are mounted below the root module, so a bundle always holds them completely.

use std::{
    collections::{BTreeSet, HashSet},
    fs, io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_config::{Files, Tree, source::clean};
use ashlar_diag::{Sources, Span};

use super::error::{FetchError, MAX_BUNDLE_BYTES, MAX_EXPANDED_BYTES};
use crate::model::{
    bundle::{Bundle, auto_tfvars_order, text_file},
    path::{prefix, relative_to},
};

/// A package in the cache and its position in the bundle.
#[derive(Clone, Debug)]
pub(super) struct Mount {
    pub(super) path: String,
    pub(super) content: PathBuf,
}

/// The innermost package that contains `path`, and the path inside it.
pub(super) fn find_mount<'m, 'p>(mounts: &'m [Mount], path: &'p str) -> Option<(&'m Mount, &'p str)> {
    mounts
        .iter()
        .filter_map(|mount| Some((mount, relative_to(path, &mount.path)?)))
        .max_by_key(|(mount, _)| mount.path.len())
}

/// Reads the files that [`Bundle::auto_tfvars`] would return. Symbolic links are skipped, as they are in a bundle.
pub(crate) fn read_auto_tfvars(directory: &Path) -> io::Result<Files> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name();
        let Some((name, order)) = name
            .to_str()
            .and_then(|name| Some((name, auto_tfvars_order(name)?)))
        else {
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
        files.push((order, text_file(name, &fs::read(entry.path())?)));
    }
    files.sort();
    Ok(files.into_iter().map(|(_, file)| file).collect())
}

/// The directories that a plan of `tree` can read. If the tree did not load completely, that is the whole source.
pub(super) fn readable_directories(
    tree: &Tree,
    root: &str,
    sources: &Sources,
    complete: bool,
) -> BTreeSet<String> {
    let calls = tree
        .members
        .values()
        .flat_map(|member| member.module.calls.values());
    let local_sources: Vec<Span> = calls
        .filter_map(|call| call.source.as_ref())
        .map(|source| source.span)
        .filter(|span| {
            sources
                .text(*span)
                .is_some_and(|text| text.starts_with("\"./") || text.starts_with("\"../"))
        })
        .collect();
    let reads_parent = sources.iter().any(|(file, source)| {
        let is_downloaded = source.name.starts_with(".terraform/modules/");
        parent_segments(&source.text)
            .filter(|&offset| !is_downloaded || follows_root_path(&source.text, offset))
            .any(|offset| {
                !local_sources.iter().any(|span| {
                    span.file == file && (span.start as usize..span.end as usize).contains(&offset)
                })
            })
    });
    if !complete || reads_parent {
        return [".".to_owned()].into();
    }
    module_paths(tree, root)
}

/// The directories of the root module and all child modules, relative to the source.
pub(super) fn module_paths(tree: &Tree, root: &str) -> BTreeSet<String> {
    let directories = tree
        .members
        .values()
        .map(|member| clean(&format!("{root}/{}", member.folder)));
    directories.chain([clean(root)]).collect()
}

/// The offsets of every `..` that can be a path segment. Three dots are HCL's expansion symbol.
fn parent_segments(text: &str) -> impl Iterator<Item = usize> {
    let in_name = |offset: usize| {
        let byte = text.as_bytes().get(offset);
        byte.is_some_and(|byte| *byte == b'.' || byte.is_ascii_alphanumeric())
    };
    text.match_indices("..")
        .map(|(offset, _)| offset)
        .filter(move |&offset| !in_name(offset + 2) && !offset.checked_sub(1).is_some_and(in_name))
}

/// Whether the path segment at `offset` starts in the root module's directory.
fn follows_root_path(text: &str, offset: usize) -> bool {
    let before = text.get(..offset).unwrap_or_default();
    ["${path.root}/", "${path.cwd}/", "file(\"", "fileset(\""]
        .iter()
        .any(|start| before.ends_with(start))
}

/// Reads all files below `directories`, including the packages that are mounted below them.
pub(super) fn collect(mounts: &[Mount], directories: &BTreeSet<String>) -> Result<Bundle, FetchError> {
    let mut collector = Collector {
        mounts,
        ..Collector::default()
    };
    for directory in directories {
        let (mount, inner) = find_mount(mounts, directory)
            .ok_or_else(|| FetchError::Unreadable(directory.clone(), io::ErrorKind::NotFound.into()))?;
        collector.add_directory(&mount.content.join(inner), directory)?;
        for mount in mounts {
            if mount.path != *directory && relative_to(&mount.path, directory).is_some() {
                collector.add_directory(&mount.content, &mount.path)?;
            }
        }
    }
    Ok(collector.bundle)
}

#[derive(Default)]
struct Collector<'a> {
    mounts: &'a [Mount],
    bundle: Bundle,
    /// Files with equal content share one allocation.
    contents: HashSet<Arc<[u8]>>,
    distinct_bytes: u64,
    expanded_bytes: u64,
}

impl Collector<'_> {
    fn add_directory(&mut self, content: &Path, directory: &str) -> Result<(), FetchError> {
        let unreadable = |error| FetchError::Unreadable(directory.to_owned(), error);
        for entry in fs::read_dir(content).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let name = entry.file_name().into_string().map_err(|name| {
                unreadable(io::Error::other(format!(
                    "the file name {name:?} is not valid UTF-8"
                )))
            })?;
            let path = format!("{}{name}", prefix(directory));
            let metadata = entry.metadata().map_err(unreadable)?;
            // Files that a source has at the mount point of a module must not become part of that module.
            if metadata.is_dir() && !self.mounts.iter().any(|mount| mount.path == path) {
                self.add_directory(&entry.path(), &path)?;
            } else if metadata.is_file() && !self.bundle.files.contains_key(&path) {
                self.expanded_bytes += metadata.len();
                if metadata.len() > MAX_BUNDLE_BYTES || self.expanded_bytes > MAX_EXPANDED_BYTES {
                    return Err(FetchError::TooLarge);
                }
                let bytes = self.intern(fs::read(entry.path()).map_err(unreadable)?.into())?;
                if metadata.permissions().mode() & 0o100 != 0 {
                    self.bundle.executables.insert(path.clone());
                }
                self.bundle.files.insert(path, bytes);
            }
        }
        Ok(())
    }

    fn intern(&mut self, bytes: Arc<[u8]>) -> Result<Arc<[u8]>, FetchError> {
        if let Some(known) = self.contents.get(&bytes) {
            return Ok(known.clone());
        }
        self.distinct_bytes += bytes.len() as u64;
        if self.distinct_bytes > MAX_BUNDLE_BYTES {
            return Err(FetchError::TooLarge);
        }
        self.contents.insert(bytes.clone());
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests;
