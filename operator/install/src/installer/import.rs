//! Obtains versions and packages from an upstream cache, and decides when to use an installation method directly instead.
//!
//! This is the client side: the installer in a run's Job asks the operator's installer, which is its [`UpstreamCache`].
//! A *method* is an entry of `provider_installation`: a registry or mirror, and the providers that it serves. To use a
//! method *directly* is to contact its registry or mirror from this process. [`super::export`] is the server side.
//!
//! The cache is asked once for each method, and uses that method on this installer's behalf. If it answers that a remote
//! location lacks a package, that answer is final: the next method is tried without any network access from this process.
//! A failure of the cache never counts as such an answer, because the next method might supply a different package.

use std::{
    io::Read,
    path::PathBuf,
    sync::{Arc, OnceLock},
    time::Duration,
};

use ashlar_addr::{Provider, Version};
use ashlar_sources::FetchError;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::{Installed, Installer, request::PackageRequest};
use crate::{
    cache::unpack::UnpackError,
    error::{InstallError, Result},
    method::{Location, Method},
    mirror::record::Record,
    platform::Platform,
    remote::metadata::VersionList,
    upstream::{CacheMiss, PackageManifest, PackageQuery, ProviderQuery, UpstreamCache},
};

const CACHE_NAME: &str = "the operator's provider cache";

/// How long to wait for an unreachable cache before using a method directly. It covers the restart of a container.
const GRACE: Duration = Duration::from_secs(15);
/// How long to wait if the method cannot be used directly. It covers the replacement of a Pod.
const CACHE_WAIT_WITHOUT_FALLBACK: Duration = Duration::from_secs(120);
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

/// The connection to an upstream cache, with the state of its failures.
pub(super) struct Upstream {
    cache: Arc<dyn UpstreamCache>,
    /// When the current outage of the cache began. All waits count from then, so that they do not add up.
    outage: Mutex<Option<Instant>>,
    /// The first failure after which a method was used directly.
    failure: OnceLock<String>,
}

impl Upstream {
    /// Repeats a request while the cache is unreachable, until the outage has lasted for `limit`.
    async fn retry<T, F: Future<Output = Result<T, CacheMiss>>>(
        &self,
        limit: Duration,
        ask: &impl Fn() -> F,
    ) -> Result<T, CacheMiss> {
        loop {
            let result = ask().await;
            if !matches!(result, Err(CacheMiss::Unreachable(_))) {
                *self.outage.lock() = None;
                return result;
            }
            let began = *self.outage.lock().get_or_insert_with(Instant::now);
            if began.elapsed() >= limit {
                return result;
            }
            sleep(RETRY_INTERVAL).await;
        }
    }
}

/// What the cache is asked for: one package, or the provider's versions if `package` is `None`.
struct Subject<'a> {
    location: &'a Location,
    provider: &'a Provider,
    package: Option<&'a PackageRequest>,
}

impl Installer {
    /// Obtains versions and packages from `cache`. A method is used directly only if the cache cannot act for it.
    #[must_use]
    pub fn with_upstream(mut self, cache: Arc<dyn UpstreamCache>) -> Self {
        self.upstream = Some(Arc::new(Upstream {
            cache,
            outage: Mutex::default(),
            failure: OnceLock::new(),
        }));
        self
    }

    /// Why this installer had to continue without its upstream cache, if it did.
    pub fn upstream_failure(&self) -> Option<&str> {
        self.upstream.as_ref()?.failure.get().map(String::as_str)
    }

    pub(super) async fn import_versions(
        &self,
        upstream: &Upstream,
        method_index: usize,
        method: &Method,
        provider: &Provider,
    ) -> Result<Arc<VersionList>> {
        let location = &method.location;
        let platform = &Platform::current();
        let query = &self.query(location, provider, platform);
        let ask = || async move {
            let listed = upstream.cache.versions(query).await?;
            let versions = listed.iter().filter_map(|text| text.parse::<Version>().ok());
            Ok(Arc::new(versions.collect::<VersionList>()))
        };
        let directly = || self.list_versions(method_index, method, provider, platform);

        let subject = Subject {
            location,
            provider,
            package: None,
        };
        let listed = self.import(upstream, &subject, ask, Box::pin(directly())).await?;
        if location.is_remote() {
            return Ok(listed);
        }

        // This container can have further packages in its own copy of the mirror directory.
        let local = Box::pin(directly()).await?;
        let versions = listed.versions.keys().chain(local.versions.keys());
        Ok(Arc::new(versions.cloned().collect()))
    }

    pub(super) async fn import_package(
        &self,
        upstream: &Upstream,
        location: &Location,
        request: &PackageRequest,
    ) -> Result<Installed> {
        let query = &PackageQuery {
            source: self.query(location, &request.provider, &request.platform),
            version: request.version.to_string(),
            locked: request.locked.clone(),
        };
        let ask = || async move {
            // Concurrent runs in one Job would otherwise each receive or verify the files. The lock moves to the thread
            // that does so, which continues if this future is dropped.
            let lock = Arc::new(self.package_lock(location, request).lock_owned().await);
            if let Some(dir) = self.unpacked_dir(location, request) {
                // The connection closes here, so that the cache does not wait while the files are verified.
                let (manifest, _) = upstream.cache.package(query).await?;
                let installer = self.clone();
                let request = request.clone();
                let lock = lock.clone();
                let adopt = move || {
                    let _lock = lock;
                    installer.adopt(&request, manifest, dir)
                };
                if let Some(installed) = blocking(adopt).await? {
                    return Ok(installed);
                }
            }

            let (manifest, content) = upstream.cache.package(query).await?;
            let installer = self.clone();
            let request = request.clone();
            blocking(move || {
                let _lock = lock;
                installer.receive(&request, manifest, content)
            })
            .await
        };

        let subject = Subject {
            location,
            provider: &request.provider,
            package: Some(request),
        };
        let directly = Box::pin(self.install_directly(location, request));
        self.import(upstream, &subject, ask, directly).await
    }

    fn query(&self, location: &Location, provider: &Provider, platform: &Platform) -> ProviderQuery {
        ProviderQuery {
            provider: provider.to_string(),
            platform: platform.to_string(),
            location: location.describe(provider),
            public_registry: self.public_registry().to_string(),
            requires_signatures: self.inner.requires_signatures,
        }
    }

    /// The package's directory, if the location is a filesystem mirror that has it unpacked in this container too.
    fn unpacked_dir(&self, location: &Location, request: &PackageRequest) -> Option<PathBuf> {
        let mirrors = self.mirrors(location.mirror_dir()?);
        let packages = mirrors.packages_for(&request.provider, &request.platform).ok()?;
        Some(packages.get(&request.version)?.unpacked_dir()?.to_owned())
    }

    /// Uses the files in `dir` without a transfer. Returns `None` if they differ from the files in the manifest.
    fn adopt(
        &self,
        request: &PackageRequest,
        manifest: PackageManifest,
        dir: PathBuf,
    ) -> Result<Option<Installed>, CacheMiss> {
        let request = check_manifest(request, &manifest)?;
        Record::load(&dir, &self.inner.digests);
        let is_identical = manifest.describes(&dir, &self.inner.digests);
        Ok(is_identical.then(|| request.installed(dir, manifest.hashes, manifest.trusted_hashes, None)))
    }

    fn receive(
        &self,
        request: &PackageRequest,
        manifest: PackageManifest,
        content: Box<dyn Read + Send>,
    ) -> Result<Installed, CacheMiss> {
        let request = check_manifest(request, &manifest)?;
        let cached = self.inner.cache.receive(&manifest, content, &self.inner.digests);
        let cached = cached.map_err(|error| match error {
            UnpackError::Read(error) => CacheMiss::Unreachable(format!("the transfer failed: {error}")),
            error => CacheMiss::Failed(request.cache_error(error).with_causes()),
        })?;
        let in_use = Some(cached.in_use);
        Ok(request.installed(cached.dir, manifest.hashes, manifest.trusted_hashes, in_use))
    }

    /// Returns the result of `ask`, which queries the cache. If that query fails, this may fall back to `directly`,
    /// which uses the method from this process:
    ///
    /// - If the cache declines the query, the method is used directly.
    /// - If the cache fails or is unreachable, the method is used directly if this container can reach its location.
    /// - If the cache reports that the location lacks the package, only a mirror that is mounted here is searched too.
    ///
    /// If the cache is unreachable and the fallback is impossible or lacks access, the cache is retried for longer.
    async fn import<T, F: Future<Output = Result<T, CacheMiss>>>(
        &self,
        upstream: &Upstream,
        subject: &Subject<'_>,
        ask: impl Fn() -> F,
        directly: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let miss = match upstream.retry(GRACE, &ask).await {
            Ok(found) => return Ok(found),
            Err(miss) => miss,
        };

        // A filesystem mirror may exist only in the cache's container.
        let is_mounted = subject.location.mirror_dir().is_some_and(|dir| dir.is_dir());
        let can_fall_back = is_mounted || subject.location.is_remote();
        let error = match &miss {
            CacheMiss::Declined => return directly.await,
            CacheMiss::Failed(reason) | CacheMiss::Unreachable(reason) if can_fall_back => {
                tracing::warn!(provider = %subject.provider, reason, "continuing without the provider cache");
                upstream.failure.get_or_init(|| reason.clone());
                match directly.await {
                    Err(error) if lacks_access(&error) => {
                        let text = format!("{reason}. Without the cache: {error}");
                        cache_error(subject.provider, text)
                    }
                    result => return result,
                }
            }
            // This container's copy of the mirror can have further packages.
            _ if is_mounted => match directly.await {
                Err(error) if error.is_not_found() => self.miss_error(subject, &miss),
                result => return result,
            },
            _ => self.miss_error(subject, &miss),
        };
        if !matches!(miss, CacheMiss::Unreachable(_)) {
            return Err(error);
        }

        // Only the cache can supply the result, so wait longer for it to return.
        match upstream.retry(CACHE_WAIT_WITHOUT_FALLBACK, &ask).await {
            Ok(found) => Ok(found),
            Err(CacheMiss::Unreachable(_) | CacheMiss::Declined) => Err(error),
            Err(miss) => Err(self.miss_error(subject, &miss)),
        }
    }

    fn miss_error(&self, subject: &Subject<'_>, miss: &CacheMiss) -> InstallError {
        let provider = self.address_at(subject.location, subject.provider);
        let place = subject.location.describe(&provider);
        match (miss, subject.package) {
            (CacheMiss::Failed(reason) | CacheMiss::Unreachable(reason), _) => {
                cache_error(subject.provider, reason.clone())
            }
            (CacheMiss::UnknownProvider, _) => InstallError::Unknown { provider },
            (CacheMiss::Locked, Some(request)) => InstallError::Locked {
                provider,
                version: request.version.clone(),
            },
            (_, Some(request)) => request.published_as(provider).not_found(place),
            (_, None) => InstallError::NotFound {
                provider,
                places: vec![place],
            },
        }
    }
}

/// Checks a manifest against the locked hashes. Returns the request with the address that supplied the package.
fn check_manifest(request: &PackageRequest, manifest: &PackageManifest) -> Result<PackageRequest, CacheMiss> {
    let invalid = || CacheMiss::Failed("the package's manifest is invalid".to_owned());
    let provider: Provider = manifest.provider.parse().map_err(|_| invalid())?;
    if !manifest.h1().is_ok_and(|h1| manifest.hashes.contains(&h1)) {
        return Err(invalid());
    }

    let request = request.published_as(provider);
    request.check(&manifest.hashes).map_err(|_| CacheMiss::Locked)?;
    Ok(request)
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, CacheMiss> + Send + 'static,
) -> Result<T, CacheMiss> {
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|error| CacheMiss::Failed(error.to_string()))?
}

/// Whether the error may be due to missing network access or credentials, which the upstream cache may have.
fn lacks_access(error: &InstallError) -> bool {
    matches!(
        error,
        InstallError::Host { .. }
            | InstallError::Query { .. }
            | InstallError::Fetch { .. }
            | InstallError::Unknown { .. }
    )
}

fn cache_error(provider: &Provider, text: String) -> InstallError {
    InstallError::Query {
        provider: provider.clone(),
        place: CACHE_NAME.to_owned(),
        fault: FetchError::unreachable(text),
    }
}
