//! Answers the queries of an installer that uses this one as its upstream cache.
//!
//! This is the server side: the operator's installer supplies packages to the installers in Jobs. The client side is
//! [`super::import`]. A query names one installation method, which is a registry or a mirror.
//!
//! Queries are untrusted, so a query can install only what a run in this process could. The provider must be allowed,
//! and the method must be one of this installer's. This installer's credentials, checks and limits apply.

use std::{
    collections::BTreeMap,
    fs::File,
    io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_addr::Provider;
use ashlar_sources::PublicRegistry;

use super::{Installed, Installer, opentofu_address, request::PackageRequest, run_blocking};
use crate::{
    error::{InstallError, mirror::MirrorError},
    hash,
    method::{Location, Method},
    platform::Platform,
    upstream::{CacheMiss, FileManifest, PackageManifest, PackageQuery, ProviderQuery},
};

/// A package to send. It cannot be evicted while this value exists.
#[derive(Debug)]
pub struct ExportedPackage {
    installed: Installed,
    manifest: PackageManifest,
}

impl ExportedPackage {
    /// The manifest, which must reach the receiver unaltered.
    pub fn manifest(&self) -> &PackageManifest {
        &self.manifest
    }

    /// The path and size of each file, in the order in which the receiver expects them.
    pub fn files(&self) -> Vec<(PathBuf, u64)> {
        let dir = &self.installed.folder;
        let files = self.manifest.files.iter();
        files.map(|(name, file)| (dir.join(name), file.size)).collect()
    }
}

/// A query that this installer accepts.
struct Accepted<'a> {
    /// A clone of this installer, switched to the query's public registry (Terraform's or OpenTofu's).
    installer: Installer,
    method_index: usize,
    method: &'a Method,
    provider: Provider,
    platform: Platform,
}

impl Installer {
    /// Lists versions for [`UpstreamCache::versions`](crate::UpstreamCache::versions).
    pub async fn export_versions(
        &self,
        query: &ProviderQuery,
        is_allowed: impl Fn(&Provider) -> bool,
    ) -> Result<Vec<String>, CacheMiss> {
        let accepted = self.accept(query, is_allowed).ok_or(CacheMiss::Declined)?;
        let listed = accepted.installer.list_versions(
            accepted.method_index,
            accepted.method,
            &accepted.provider,
            &accepted.platform,
        );
        let listed = listed.await.map_err(into_miss)?;
        Ok(listed.versions.keys().map(ToString::to_string).collect())
    }

    /// Installs a package for [`UpstreamCache::package`](crate::UpstreamCache::package). The provider is not started.
    pub async fn export_package(
        &self,
        query: &PackageQuery,
        is_allowed: impl Fn(&Provider) -> bool,
    ) -> Result<ExportedPackage, CacheMiss> {
        let accepted = self
            .accept(&query.source, is_allowed)
            .ok_or(CacheMiss::Declined)?;
        let version = query.version.parse().ok().ok_or(CacheMiss::Declined)?;
        let request = PackageRequest::new(&accepted.provider, &version, &accepted.platform, &query.locked);

        let installer = accepted.installer;
        let installed = installer
            .install_directly(&accepted.method.location, &request)
            .await;
        let installed = installed.map_err(into_miss)?;

        let exported = run_blocking(move || {
            let manifest = installer.manifest(&installed);
            let manifest = manifest.map_err(|error| MirrorError::Read(installed.folder.clone(), error))?;
            Ok(ExportedPackage { installed, manifest })
        });
        exported.await.map_err(into_miss)
    }

    /// Returns `None` unless the query names one of this installer's methods, and an allowed provider that this method
    /// serves.
    fn accept(&self, query: &ProviderQuery, is_allowed: impl Fn(&Provider) -> bool) -> Option<Accepted<'_>> {
        let provider: Provider = query.provider.parse().ok()?;
        let registry: PublicRegistry = query.public_registry.parse().ok()?;
        let installer = self.clone().with_public_registry(registry);

        let mut methods = self.inner.installation.methods.iter().enumerate();
        let (method_index, method) = methods.find(|(_, method)| {
            method.serves(&provider) && method.location.describe(&provider) == query.location
        })?;

        let is_acceptable = if method.location == Location::Direct {
            let meets_signature_policy = self.inner.requires_signatures || !query.requires_signatures;
            is_allowed(&provider) && self.may_use_registry(registry, &provider) && meets_signature_policy
        } else {
            // If OpenTofu wrote the lock file, a Job also searches mirrors for the provider under OpenTofu's registry
            // host. Such a query is acceptable if the same provider on the default host is allowed.
            let on_default_host = Provider {
                host: Provider::DEFAULT_HOST.into(),
                ..provider.clone()
            };
            let is_opentofu_address = opentofu_address(&on_default_host).as_ref() == Some(&provider);
            is_allowed(&provider) || (is_opentofu_address && is_allowed(&on_default_host))
        };
        is_acceptable.then_some(Accepted {
            installer,
            method_index,
            method,
            provider,
            platform: query.platform.parse().ok()?,
        })
    }

    /// Whether a query may select `registry` for `provider`. It may select this installer's own registry. It may also select
    /// OpenTofu's, as a lock file can, unless the installation methods exclude that registry.
    fn may_use_registry(&self, registry: PublicRegistry, provider: &Provider) -> bool {
        if registry == self.public_registry() {
            return true;
        }
        match opentofu_address(provider) {
            Some(address) => registry == PublicRegistry::OpenTofu && self.uses_registry_for(&address),
            // The choice of a public registry does not affect a provider on another host.
            None => true,
        }
    }

    /// Describes each file of a package. Fails if the files no longer have the `h1:` hash that was verified.
    fn manifest(&self, installed: &Installed) -> io::Result<PackageManifest> {
        let root = installed.folder.canonicalize()?;
        let mut files = BTreeMap::new();
        let describe = |path: &Path| {
            let file = File::open(path)?;
            let (sha256, blake3) = self.inner.digests.sha256_and_blake3(&file, path)?;
            let metadata = file.metadata()?;
            let name = path.strip_prefix(&root).map_err(io::Error::other)?;
            let entry = FileManifest {
                size: metadata.len(),
                is_executable: metadata.permissions().mode() & 0o111 != 0,
                sha256: sha256.clone(),
                blake3,
            };
            files.insert(name.to_string_lossy().into_owned(), entry);
            Ok(sha256)
        };

        if !installed.hashes.contains(&hash::dir_h1(&root, describe)?) {
            return Err(io::Error::other("the package changed after it was verified"));
        }
        Ok(PackageManifest {
            provider: installed.provider.to_string(),
            hashes: installed.hashes.clone(),
            trusted_hashes: installed.vouched.clone(),
            files,
        })
    }
}

fn into_miss(error: InstallError) -> CacheMiss {
    match error {
        InstallError::Unknown { .. } => CacheMiss::UnknownProvider,
        InstallError::Locked { .. } => CacheMiss::Locked,
        error if error.is_not_found() => CacheMiss::NotFound,
        error => CacheMiss::Failed(error.with_causes()),
    }
}
