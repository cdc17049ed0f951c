//! Tries the installation methods in order, and verifies and caches the package that it finds.
//!
//! A *method* is a source of providers, such as a mirror or a registry, as in Terraform's `provider_installation`
//! block. The available versions are the union over all methods that serve a provider. The first method that has a
//! version supplies its package.
//!
//! | Module | Contents |
//! |---|---|
//! | `versions` | Lists the versions of a provider, and selects one |
//! | `request` | Identifies the package to install, with its locked hashes |
//! | `fetch`, `turns` | Downloads and verifies a package; divides the concurrent downloads between tenants |
//! | `public` | Redirects providers on the default host to OpenTofu's registry |
//! | `plugin_cache` | Shares packages with Terraform through `plugin_cache_dir` |
//! | `unpack` | Copies a package to the mirror of a container image |
//! | `import`, `export` | The client and the server of an upstream cache, through which a Job uses the operator's packages |
//!
//! Behavior reference: Terraform `internal/providercache/installer.go` and `internal/getproviders/multi_source.go`.

mod export;
mod fetch;
mod import;
mod plugin_cache;
mod public;
mod request;
mod turns;
mod unpack;
mod versions;

use std::{
    collections::{BTreeMap, HashMap},
    path::{Path, PathBuf},
    sync::{Arc, Weak},
    time::Duration,
};

use ashlar_addr::{Provider, Version};
use ashlar_sources::{Client, PublicRegistry};
use parking_lot::Mutex;

use self::{import::Upstream, request::PackageRequest, turns::DownloadTurns, versions::VersionCache};
use crate::{
    cache::{Cache, InUse},
    digests::Digests,
    error::{InstallError, Result, mirror::MirrorError},
    hash::{self, Hashes},
    method::{Installation, Location, Method},
    mirror::{Mirrors, find_binary},
    platform::Platform,
};

pub use self::{export::ExportedPackage, public::opentofu_address, request::portable_hashes};

/// The time limit for requests other than package downloads.
const METADATA_TIMEOUT: Duration = Duration::from_secs(30);

/// A progress event for the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InstallEvent {
    /// A download started from the described location.
    Fetching(Provider, Version, String),
    /// A download was verified and cached. Includes the ID of the signing key, if any.
    Fetched(Provider, Version, Option<String>),
    /// The registry returned a warning about the provider.
    Warning(Provider, String),
}

type Listener = dyn Fn(InstallEvent) + Send + Sync;

/// Installs providers. It is cheap to clone, and all runs of a process should share one.
#[derive(Clone)]
pub struct Installer {
    /// All clones share this part. The other fields can differ between them.
    inner: Arc<Inner>,
    /// The registry for providers on the default host.
    public_registry: PublicRegistry,
    /// The cache of another installer, which is asked before any method is used directly.
    upstream: Option<Arc<Upstream>>,
    /// The tenant against whose limit of concurrent downloads this clone counts.
    tenant: Option<Arc<str>>,
}

struct Inner {
    installation: Installation,
    cache: Cache,
    /// `None` disables network access.
    client: Option<Client>,
    /// Terraform's `plugin_cache_dir`.
    plugin_cache: Option<PathBuf>,
    digests: Digests,
    /// Whether to reject the providers for which OpenTofu's registry has no key.
    requires_signatures: bool,
    listener: Box<Listener>,
    version_lists: Mutex<VersionCache>,
    /// Limits concurrent downloads across all runs.
    download_slots: Arc<tokio::sync::Semaphore>,
    /// Prevents one tenant from taking all of the `download_slots`.
    download_turns: DownloadTurns,
    /// One lock for each package that is being installed, so that it is downloaded and unpacked only once.
    package_locks: Mutex<HashMap<String, Weak<tokio::sync::Mutex<()>>>>,
}

/// A verified, unpacked provider package.
#[derive(Clone, Debug)]
pub struct Installed {
    /// The provider address.
    pub provider: Provider,
    /// The version, or `None` for a development override.
    pub version: Option<Version>,
    /// The directory that contains the package's files.
    pub folder: PathBuf,
    /// The package's `h1:` hash, and its `zh:` hash if it came from an archive.
    pub hashes: Hashes,
    /// The hashes for all platforms, from the registry's checksum file. Empty for other sources.
    pub vouched: Hashes,
    /// Prevents eviction if the package is in the cache.
    pub in_use: Option<InUse>,
}

impl Installed {
    /// Finds the provider's executable.
    pub fn binary(&self) -> Result<PathBuf> {
        Ok(find_binary(&self.folder, &self.provider.name)?)
    }
}

impl Installer {
    /// The maximum number of concurrent downloads. It bounds the disk space for archives, which stay in the cache directory
    /// until they are unpacked.
    pub const MAX_CONCURRENT_DOWNLOADS: usize = 4;

    /// Creates an installer. Without a client, it does not use the network.
    pub fn new(installation: Installation, cache: Cache, client: Option<Client>) -> Self {
        let inner = Inner {
            installation,
            cache,
            client,
            plugin_cache: None,
            digests: Digests::default(),
            requires_signatures: false,
            listener: Box::new(|_| ()),
            version_lists: Mutex::default(),
            download_slots: Arc::new(tokio::sync::Semaphore::new(Self::MAX_CONCURRENT_DOWNLOADS)),
            download_turns: DownloadTurns::default(),
            package_locks: Mutex::default(),
        };
        Self {
            inner: Arc::new(inner),
            public_registry: PublicRegistry::default(),
            upstream: None,
            tenant: None,
        }
    }

    /// Creates an installer with only filesystem mirrors, in order of precedence.
    pub fn from_mirror_dirs(dirs: Vec<PathBuf>, cache: Cache) -> Self {
        Self::new(Installation::from_mirror_dirs(dirs), cache, None)
    }

    /// Sets the callback for progress events. Call this before cloning the installer.
    #[must_use]
    pub fn with_listener(self, listener: impl Fn(InstallEvent) + Send + Sync + 'static) -> Self {
        self.configure(|inner| inner.listener = Box::new(listener))
    }

    /// Reuses locked packages from Terraform's `plugin_cache_dir`, and copies downloads there. Call this before cloning
    /// the installer.
    #[must_use]
    pub fn with_plugin_cache(self, dir: Option<PathBuf>) -> Self {
        self.configure(|inner| inner.plugin_cache = dir)
    }

    /// Stores file digests in `dir` for later processes. Call this before cloning the installer.
    #[must_use]
    pub fn with_digests_in(self, dir: PathBuf) -> Self {
        self.configure(|inner| inner.digests = Digests::persistent(dir))
    }

    /// Rejects the providers for which OpenTofu's registry has no signing key. Call this before cloning the installer.
    #[must_use]
    pub fn with_required_signatures(self, required: bool) -> Self {
        self.configure(|inner| inner.requires_signatures = required)
    }

    /// Names the tenant for which this clone installs. A tenant has at most two concurrent downloads, so that its
    /// hanging downloads cannot block other tenants.
    #[must_use]
    pub fn with_tenant(mut self, tenant: &str) -> Self {
        self.tenant = Some(tenant.into());
        self
    }

    /// Changes the shared part. This has no effect once the installer has been cloned.
    fn configure(mut self, change: impl FnOnce(&mut Inner)) -> Self {
        if let Some(inner) = Arc::get_mut(&mut self.inner) {
            change(inner);
        }
        self
    }

    /// The cache of file digests.
    pub fn digests(&self) -> &Digests {
        &self.inner.digests
    }

    /// The filesystem mirrors, in order of precedence.
    pub fn mirror_dirs(&self) -> Vec<PathBuf> {
        let methods = self.inner.installation.methods.iter();
        methods.filter_map(Method::mirror_dir).collect()
    }

    /// The directories of the development overrides, which ignore version constraints.
    pub fn overrides(&self) -> &BTreeMap<Provider, PathBuf> {
        &self.inner.installation.overrides
    }

    /// Describes the locations that are searched for a provider, for use in messages.
    pub fn describe_locations(&self, provider: &Provider) -> Vec<String> {
        let describe = |location: &Location| location.describe(&self.address_at(location, provider));
        let methods = self.methods(provider);
        methods.map(|(_, method)| describe(&method.location)).collect()
    }

    /// The methods that serve `provider`, in order of precedence, each with its index among all methods.
    fn methods<'a>(&'a self, provider: &'a Provider) -> impl Iterator<Item = (usize, &'a Method)> {
        let methods = self.inner.installation.methods.iter().enumerate();
        methods.filter(|(_, method)| method.serves(provider))
    }

    /// Loads the development override of a provider, if it has one.
    pub async fn load_override(&self, provider: &Provider) -> Option<Result<Installed>> {
        let dir = self.inner.installation.overrides.get(provider)?.clone();
        let installer = self.clone();
        let provider = provider.clone();

        let task = run_blocking(move || {
            let override_error = |error: MirrorError| InstallError::Override {
                provider: provider.clone(),
                folder: dir.clone(),
                error: Box::new(error),
            };
            find_binary(&dir, &provider.name).map_err(override_error)?;

            let unreadable = |error| override_error(MirrorError::Read(dir.clone(), error));
            let h1 = installer.h1(&dir).map_err(unreadable)?;
            Ok(Installed {
                provider: provider.clone(),
                version: None,
                folder: dir.clone(),
                hashes: Hashes::from([h1]),
                vouched: Hashes::new(),
                in_use: None,
            })
        });
        Some(task.await)
    }

    /// Returns the HTTP client. Without one, no remote method can supply `provider`, so it counts as not found.
    fn download_client(&self, provider: &Provider) -> Result<&Client> {
        self.inner.client.as_ref().ok_or_else(|| self.not_found(provider))
    }

    fn metadata_client(&self, provider: &Provider) -> Result<Client> {
        Ok(self.download_client(provider)?.with_timeout(METADATA_TIMEOUT))
    }

    /// Like [`Self::install_for`], for the current platform.
    pub async fn install(
        &self,
        provider: &Provider,
        version: &Version,
        locked: &Hashes,
    ) -> Result<Installed> {
        self.install_for(provider, version, &Platform::current(), locked)
            .await
    }

    /// Installs a version for a platform. The package must match one of the `locked` hashes, unless that set is empty.
    pub async fn install_for(
        &self,
        provider: &Provider,
        version: &Version,
        platform: &Platform,
        locked: &Hashes,
    ) -> Result<Installed> {
        let request = PackageRequest::new(provider, version, platform, locked);
        let install = |location| self.install_from(location, &request);
        self.try_methods(&request, |_| true, install).await
    }

    /// Returns the result of the first eligible method that has the package. Any other failure ends the search, because
    /// the next method might supply a different package.
    async fn try_methods<'a, T, F: Future<Output = Result<T>>>(
        &'a self,
        request: &'a PackageRequest,
        is_eligible: impl Fn(&Location) -> bool,
        attempt: impl Fn(&'a Location) -> F,
    ) -> Result<T> {
        let mut not_found = None;
        let methods = self.methods(&request.provider);
        for (_, method) in methods.filter(|(_, method)| is_eligible(&method.location)) {
            match attempt(&method.location).await {
                Err(error) if error.is_not_found() => not_found = Some(error),
                result => return result,
            }
        }
        Err(not_found.unwrap_or_else(|| self.not_found(&request.provider)))
    }

    async fn install_from(&self, location: &Location, request: &PackageRequest) -> Result<Installed> {
        match &self.upstream {
            Some(upstream) => Box::pin(self.import_package(upstream, location, request)).await,
            None => self.install_directly(location, request).await,
        }
    }

    async fn install_directly(&self, location: &Location, request: &PackageRequest) -> Result<Installed> {
        match location {
            Location::Filesystem(dir) => self.install_from_dir(dir, request).await,
            location => self.install_remote(location, request).await,
        }
    }

    fn mirrors(&self, dir: &Path) -> Mirrors {
        Mirrors {
            folders: vec![dir.to_owned()],
            cache: self.inner.cache.clone(),
        }
    }

    async fn install_from_dir(&self, dir: &Path, request: &PackageRequest) -> Result<Installed> {
        let lock = self.package_lock(&Location::Filesystem(dir.to_owned()), request);
        let guard = lock.lock_owned().await;

        let installer = self.clone();
        let mirrors = self.mirrors(dir);
        let request = request.clone();
        let origin = dir.display().to_string();
        run_blocking(move || {
            // The task owns the lock, because unpacking continues if the caller is canceled.
            let _guard = guard;
            let mut packages = mirrors.packages_for(&request.provider, &request.platform)?;
            let package = packages
                .remove(&request.version)
                .ok_or_else(|| request.not_found(format!("the directory {origin}")))?;
            let files = mirrors.open(&package, &installer.inner.digests)?;

            let request = match files.published_as {
                Some(address) => request
                    .for_build(address, installer.public_registry)
                    .ok_or_else(|| {
                        request.not_found(format!(
                            "the directory {origin}, which has another registry's build"
                        ))
                    })?,
                None => request,
            };
            request.check(&files.hashes)?;
            Ok(request.installed(files.dir, files.hashes, Hashes::new(), files.in_use))
        })
        .await
    }

    fn h1(&self, dir: &Path) -> std::io::Result<String> {
        hash::dir_h1(dir, |path| self.inner.digests.sha256(path))
    }
}

async fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|error| InstallError::Broken(error.to_string()))?
}
