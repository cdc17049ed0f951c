//! Determines whether a merge changes the files at a Repository's `manifestPaths`.

use std::{fs, io, path::Path, sync::Arc};

use super::{
    RepositoryAccess,
    reach::same_content,
    trees::{Downloads, TreeRequest},
};
use crate::{
    preview::tasks::Cancellation, repository::model::manifest_work::ComparedManifests, task::Services,
};

pub(in crate::repository) struct ManifestComparer {
    pub(in crate::repository) services: Arc<Services>,
    pub(in crate::repository) repository: RepositoryAccess,
    pub(in crate::repository) downloads: Downloads,
    pub(in crate::repository) target_branch: String,
    pub(in crate::repository) head: String,
    pub(in crate::repository) merge_base: Option<String>,
    pub(in crate::repository) paths: Vec<String>,
}

impl ManifestComparer {
    pub(in crate::repository) async fn run(self, mut cancellation: Cancellation) -> ComparedManifests {
        let result = tokio::select! {
            result = Box::pin(self.compare()) => result,
            () = cancellation.requested() => return ComparedManifests::Failed,
        };
        result.unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to compare the manifests of a pull request");
            ComparedManifests::Failed
        })
    }

    async fn compare(self) -> Result<ComparedManifests, Box<dyn std::error::Error + Send + Sync>> {
        let request = TreeRequest {
            target: self.repository.branch(&self.target_branch)?,
            flux: None,
            head: self.head,
            merge_base: self.merge_base,
        };
        let trees = self
            .downloads
            .trees(self.services.previews.fetcher(), &request)
            .await?;

        let work = move || {
            // The contents of a submodule, and the result of a rename, are unknown here.
            let is_in_submodule = |path: &String| {
                let overlaps = |other: &String| {
                    Path::new(other).starts_with(clean(path)) || Path::new(&clean(path)).starts_with(other)
                };
                trees.missing_submodules.iter().any(overlaps)
            };
            if trees.may_have_moved_conflict() || self.paths.iter().any(is_in_submodule) {
                return Ok(ComparedManifests::Different);
            }
            compare_paths(&trees.base.folder, &trees.merged.folder, &self.paths)
        };
        Ok(tokio::task::spawn_blocking(work).await??)
    }
}

/// The path without empty and `.` segments.
fn clean(path: &str) -> String {
    Vec::from_iter(path.split('/').filter(|name| !matches!(*name, "" | "."))).join("/")
}

fn compare_paths(base: &Path, merged: &Path, paths: &[String]) -> io::Result<ComparedManifests> {
    let mut result = ComparedManifests::Same;
    for path in paths.iter().map(|path| clean(path)) {
        let (before, after) = (base.join(&path), merged.join(&path));
        if path.split('/').any(|name| name == "..") || !(before.exists() || after.exists()) {
            result = ComparedManifests::MissingPath;
        } else if !is_same(&before, &after)? {
            return Ok(ComparedManifests::Different);
        }
    }
    Ok(result)
}

/// Unpacking has replaced the links, and limits the depth.
fn is_same(before: &Path, after: &Path) -> io::Result<bool> {
    if !(before.is_dir() && after.is_dir()) {
        return Ok(same_content(before, after)?.is_some());
    }

    for entry in fs::read_dir(before)? {
        let name = entry?.file_name();
        if !is_same(&before.join(&name), &after.join(&name))? {
            return Ok(false);
        }
    }
    Ok(fs::read_dir(before)?.count() == fs::read_dir(after)?.count())
}
