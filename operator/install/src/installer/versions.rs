//! Lists the versions of a provider across all methods, and selects one.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_addr::{Constraints, Provider, Version};

use super::{InstallEvent, Installer, run_blocking};
use crate::{
    error::{InstallError, Result, mirror::MirrorError},
    method::{Location, Method},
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
        let mut versions = BTreeSet::new();
        let mut unknown = None;
        for (method_index, method) in self.methods(provider) {
            match self.list_versions(method_index, method, provider).await {
                Ok(listed) => versions.extend(listed.versions.keys().cloned()),
                Err(error @ InstallError::Unknown { .. }) => unknown = Some(error),
                Err(error) if error.is_not_found() => {}
                Err(error) => return Err(error),
            }
        }
        if versions.is_empty() {
            return Err(unknown.unwrap_or_else(|| self.not_found(provider)));
        }
        Ok(versions.into_iter().collect())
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
            .rev()
            .find(|version| constraints.allow_provider(version));
        newest.cloned().ok_or_else(|| InstallError::NoVersion {
            provider: provider.clone(),
            constraints: constraints.to_string(),
            asks: requirements.to_vec(),
            versions: versions.clone(),
        })
    }

    pub(super) fn not_found(&self, provider: &Provider) -> InstallError {
        let dirs = self.methods(provider).map(|(_, method)| method.mirror_dir());
        match dirs.collect() {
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

    async fn list_versions(
        &self,
        method_index: usize,
        method: &Method,
        provider: &Provider,
    ) -> Result<Arc<VersionList>> {
        if let Location::Filesystem(dir) = &method.location {
            let (mirrors, provider) = (self.mirrors(dir), provider.clone());
            let packages = run_blocking(move || Ok(mirrors.packages(&provider)?)).await?;
            return Ok(Arc::new(packages.into_keys().collect()));
        }
        let provider = &self.address_at(&method.location, provider);
        let key = (method_index, provider.clone());
        if let Some((fetched_at, listed)) = self.0.version_lists.lock().get(&key)
            && fetched_at.elapsed() < VERSION_LIST_TTL
        {
            return Ok(listed.clone());
        }
        let (client, location) = (self.metadata_client(provider)?, &method.location);
        let listed = Remote::open(&client, location, provider)
            .await?
            .versions()
            .await?;
        for warning in listed.warnings.iter().take(MAX_WARNINGS) {
            let warning = warning.chars().take(MAX_WARNING_CHARS).collect();
            (self.0.listener)(InstallEvent::Warning(provider.clone(), warning));
        }
        let listed = Arc::new(listed);
        let mut version_lists = self.0.version_lists.lock();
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
