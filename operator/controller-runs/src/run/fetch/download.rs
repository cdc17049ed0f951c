//! Downloads the package that contains the root module into the source cache.

use std::{path::Path, sync::Arc};

use ashlar_api::{GitRef, OciRef};
use ashlar_config::Files;
use ashlar_controller_model::{
    hash::canonical,
    sources::{
        bundle::{Bundle, auto_tfvars_order, no_configuration, text_file},
        path::escapes,
        source::{FetchRequest, SourceLocation},
    },
};
use ashlar_runner::read_config_files;
use ashlar_sources::{Content, GitSource, OciReference, OciSource, Reference};
use ashlar_value::Dialect;
use sha2::{Digest, Sha256};

use super::{
    collect::read_auto_tfvars,
    error::FetchError,
    extra_files::{self, overlay},
    shared::SharedFetcher,
    variable_files,
};

/// The package that contains the root module.
#[derive(Clone)]
pub(super) enum RootPackage {
    Inline(Arc<Bundle>),
    Cached(Content),
}

pub(super) struct Download {
    pub(super) package: RootPackage,
    pub(super) revision: String,
    pub(super) digest: String,
}

/// Asks a Git or OCI server for the latest revision, without downloading it.
pub async fn latest_revision(
    fetcher: &SharedFetcher,
    request: &FetchRequest,
) -> Result<Option<String>, FetchError> {
    let credentials = &request.source_credentials()?;
    let revision = match &request.location {
        SourceLocation::Inline(_) | SourceLocation::Artifact(_) => return Ok(None),
        SourceLocation::Git { url, reference, .. } => {
            let repository = git_location(url, reference);
            let lookup = fetcher.git_revision(&repository, credentials);
            fetcher.share_lookup(request, Box::pin(lookup)).await?
        }
        SourceLocation::Oci { url, reference } => {
            let repository = oci_location(url, reference);
            let lookup = fetcher.oci_revision(&repository, credentials);
            fetcher.share_lookup(request, Box::pin(lookup)).await?
        }
    };
    Ok(Some(revision))
}

/// Downloads the source, or finds it in the cache. `location` is that of the request, pinned to a revision.
pub(super) async fn download(
    fetcher: &SharedFetcher,
    request: &FetchRequest,
    location: &SourceLocation,
) -> Result<Download, FetchError> {
    let credentials = &request.source_credentials()?;
    let content = match location {
        SourceLocation::Inline(bundle) => {
            let hash = Sha256::digest(canonical(bundle.parts()));
            let digest = format!("sha256:{}", hex::encode(hash));
            return Ok(Download {
                package: RootPackage::Inline(bundle.clone()),
                revision: digest.clone(),
                digest,
            });
        }
        SourceLocation::Artifact(artifact) => {
            let revision = artifact.revision.clone();
            let digest = artifact.digest.clone();
            let download = Box::pin(fetcher.artifact(&artifact.url, &digest, &revision));
            let content = fetcher.share_download(request, location, download).await?;
            return Ok(Download {
                package: RootPackage::Cached(content),
                revision,
                digest,
            });
        }
        SourceLocation::Git {
            url,
            reference,
            submodules,
        } => {
            let mut repository = git_location(url, reference);
            repository.submodules = *submodules;
            let download = Box::pin(fetcher.git(&repository, credentials));
            fetcher.share_download(request, location, download).await?
        }
        SourceLocation::Oci { url, reference } => {
            let repository = oci_location(url, reference);
            let download = Box::pin(fetcher.oci(&repository, credentials));
            fetcher.share_download(request, location, download).await?
        }
    };

    Ok(Download {
        revision: content.revision.clone(),
        digest: content.digest.clone(),
        package: RootPackage::Cached(content),
    })
}

/// Converts a Git reference of the spec. If several of its fields are set, the most specific one counts.
pub(super) fn git_location(url: &str, reference: &GitRef) -> GitSource {
    let reference = match reference.clone() {
        GitRef {
            commit: Some(commit), ..
        } => Reference::Commit(commit),
        GitRef {
            semver: Some(range), ..
        } => Reference::Semver(range),
        GitRef { tag: Some(tag), .. } => Reference::Tag(tag),
        GitRef {
            branch: Some(branch), ..
        } => Reference::Branch(branch),
        _ => Reference::Head,
    };
    GitSource::new(url, reference)
}

fn oci_location(url: &str, reference: &OciRef) -> OciSource {
    let reference = match reference.clone() {
        OciRef {
            digest: Some(digest), ..
        } => OciReference::Digest(digest),
        OciRef {
            semver: Some(range), ..
        } => OciReference::Semver(range),
        OciRef { tag: Some(tag), .. } => OciReference::Tag(tag),
        _ => OciReference::Tag("latest".to_owned()),
    };
    OciSource {
        url: url.to_owned(),
        reference,
    }
}

impl RootPackage {
    /// The files that are not in the source cache: all of an inline source, or else `spec.source.extraFiles`.
    pub(super) fn in_memory(&self, request: &FetchRequest) -> Result<Arc<Bundle>, FetchError> {
        Ok(match self {
            Self::Inline(bundle) => bundle.clone(),
            Self::Cached(content) => Arc::new(extra_files::locate(request, &content.folder)?),
        })
    }

    /// Reads the configuration files and the automatic and `listed` variable files of the root module in `path`.
    pub(super) fn read_root(
        &self,
        path: &str,
        listed: &[String],
        in_memory: &Bundle,
        dialect: Dialect,
    ) -> Result<(Files, Files), FetchError> {
        // The CRD rejects such paths too, but file access must not depend on admission.
        if Path::new(path).is_absolute() || escapes(path) {
            return Err(FetchError::PathEscapes(path.to_owned()));
        }

        let content = match self {
            Self::Inline(bundle) => return Ok((bundle.root_files(dialect), bundle.tfvars_files())),
            Self::Cached(content) => content,
        };

        let directory = content.folder.join(path);
        if !directory.is_dir() {
            return Err(FetchError::NoDirectory {
                path: path.to_owned(),
                revision: content.revision.clone(),
            });
        }

        ashlar_sources::check_unpacked(&directory)?;
        let unreadable = |error| FetchError::Unreadable(path.to_owned(), error);
        let files = read_config_files(&directory, "", dialect).map_err(unreadable)?;
        // Extra files do not count as a configuration. If the module has moved to another directory, planning only the
        // extra files would destroy its resources.
        if files.is_empty() {
            return Err(FetchError::NoConfiguration {
                message: no_configuration(dialect),
                path: path.to_owned(),
                revision: content.revision.clone(),
            });
        }

        let automatic = read_auto_tfvars(&directory).map_err(unreadable)?;
        let mut tfvars = overlay(automatic, in_memory.tfvars_files());
        tfvars.sort_by_key(|(name, _)| auto_tfvars_order(name));
        tfvars.extend(read_listed(content, path, listed, in_memory)?);

        Ok((overlay(files, in_memory.root_files(dialect)), tfvars))
    }
}

/// Reads the `listed` variable files in their order. A file in memory takes the place of the source's file.
fn read_listed(
    content: &Content,
    path: &str,
    listed: &[String],
    in_memory: &Bundle,
) -> Result<Files, FetchError> {
    let mut on_disk = listed.to_vec();
    on_disk.retain(|name| in_memory.relative_file(name).is_none());
    let mut on_disk = variable_files::read(&content.folder, path, &on_disk)?.into_iter();

    let files = listed
        .iter()
        .filter_map(|name| match in_memory.relative_file(name) {
            Some(bytes) => Some(text_file(name, bytes)),
            None => on_disk.next(),
        });
    Ok(files.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_root_module_must_be_inside_the_source() {
        let package = RootPackage::Inline(Arc::new(Bundle::of_texts(
            [("main.tf".to_owned(), String::new())].into(),
        )));
        assert_eq!(
            package
                .read_root(".", &[], &Bundle::default(), Dialect::Terraform)
                .unwrap()
                .0
                .len(),
            1
        );
        for path in ["..", "../x", "/etc"] {
            let result = package.read_root(path, &[], &Bundle::default(), Dialect::Terraform);
            assert!(matches!(result, Err(FetchError::PathEscapes(_))), "{path}");
        }
    }
}
