//! Lists the versions of a provider across all installation methods (registries and mirrors), and selects one.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

use ashlar_addr::{Constraints, Provider, Version};
use ashlar_clock::Instant;

use super::{InstallEvent, Installer, run_blocking};
use crate::{
    error::{InstallError, Result, mirror::MirrorError},
    method::{Location, Method},
    platform::Platform,
    remote::{Remote, metadata::VersionList},
};

/// How long a version list is cached, so that frequent plans do not each query the registry.
const VERSION_LIST_TTL: Duration = Duration::from_secs(300);

const MAX_CACHED_LISTS: usize = 128;
/// Limits on the untrusted warnings in a registry response.
const MAX_WARNINGS: usize = 10;
const MAX_WARNING_CHARS: usize = 500;

/// Version lists and their download times, by method index and provider.
pub(super) type VersionCache = HashMap<(usize, Provider), (Instant, Arc<VersionList>)>;

impl Installer {
    /// Lists the available versions, oldest first.
    pub async fn versions(&self, provider: &Provider) -> Result<Vec<Version>> {
        let mut replies = Vec::new();
        for (index, method) in self.methods(provider) {
            let listed = match &self.upstream {
                Some(upstream) => Box::pin(self.import_versions(upstream, index, method, provider)).await,
                None => {
                    self.list_versions(index, method, provider, &Platform::current())
                        .await
                }
            };
            match listed {
                Err(error) if !error.is_not_found() => return Err(error),
                reply => replies.push(reply),
            }
        }

        let listed = replies.iter().flatten().flat_map(|list| list.versions.keys());
        let versions: BTreeSet<&Version> = listed.collect();
        if !versions.is_empty() {
            return Ok(versions.into_iter().cloned().collect());
        }

        // A registry's answer that it does not know the provider is the most specific error.
        let mut errors = replies.into_iter().filter_map(Result::err);
        let unknown = errors.rfind(|error| matches!(error, InstallError::Unknown { .. }));
        Err(unknown.unwrap_or_else(|| self.not_found(provider)))
    }

    /// Selects the newest matching version. `requirements` describes each module's constraint for the error message.
    pub async fn select_version(
        &self,
        provider: &Provider,
        constraints: &Constraints,
        requirements: &[String],
    ) -> Result<Version> {
        let versions = self.versions(provider).await?;
        let newest = versions
            .iter()
            .rfind(|version| constraints.allow_provider(version));
        newest.cloned().ok_or_else(|| InstallError::NoVersion {
            provider: provider.clone(),
            constraints: constraints.to_string(),
            asks: requirements.to_vec(),
            versions: versions.clone(),
        })
    }

    /// Returns the error for a provider that no method has. If all of its methods are filesystem mirrors, the error explains
    /// how to add it to a mirror.
    pub(super) fn not_found(&self, provider: &Provider) -> InstallError {
        // This is `None` if any method is not a filesystem mirror.
        let dirs: Option<Vec<_>> = self
            .methods(provider)
            .map(|(_, method)| method.mirror_dir())
            .collect();
        match dirs {
            Some(dirs) => InstallError::Mirror(MirrorError::Absent {
                provider: provider.clone(),
                folders: dirs,
            }),
            None => InstallError::NotFound {
                provider: provider.clone(),
                places: self.describe_locations(provider),
            },
        }
    }

    /// Lists the versions of one method. Only a filesystem mirror's list depends on the platform.
    pub(super) async fn list_versions(
        &self,
        method_index: usize,
        method: &Method,
        provider: &Provider,
        platform: &Platform,
    ) -> Result<Arc<VersionList>> {
        if let Location::Filesystem(dir) = &method.location {
            let mirrors = self.mirrors(dir);
            let provider = provider.clone();
            let platform = platform.clone();
            let packages = run_blocking(move || Ok(mirrors.packages_for(&provider, &platform)?)).await?;
            return Ok(Arc::new(packages.into_keys().collect()));
        }

        let provider = &self.address_at(&method.location, provider);
        let key = (method_index, provider.clone());
        if let Some((fetched_at, listed)) = self.inner.version_lists.lock().get(&key)
            && fetched_at.elapsed() < VERSION_LIST_TTL
        {
            return Ok(listed.clone());
        }

        let client = self.metadata_client(provider)?;
        let remote = Remote::open(&client, &method.location, provider).await?;
        let listed = remote.versions().await?;
        for warning in listed.warnings.iter().take(MAX_WARNINGS) {
            let warning = warning.chars().take(MAX_WARNING_CHARS).collect();
            (self.inner.listener)(InstallEvent::Warning(provider.clone(), warning));
        }

        let listed = Arc::new(listed);
        let mut version_lists = self.inner.version_lists.lock();
        // Bound the cache, because tenants can request arbitrary providers.
        version_lists.retain(|_, (fetched_at, _)| fetched_at.elapsed() < VERSION_LIST_TTL);
        if version_lists.len() >= MAX_CACHED_LISTS {
            version_lists.clear();
        }
        version_lists.insert(key, (Instant::now(), listed.clone()));
        drop(version_lists);
        Ok(listed)
    }
}
