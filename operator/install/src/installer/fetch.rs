//! Installs from a remote method: reuses a cached package, or downloads and verifies one.
//!
//! A remote method is a registry, a network mirror or an OCI mirror. A download must match both the hashes that its
//! source lists and the *locked* hashes, which come from `.terraform.lock.hcl`. A `zh:` hash covers the archive, and an
//! `h1:` hash covers the unpacked files. [`super::turns`] explains the *slots* and *turns* that limit concurrent
//! downloads.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, Weak},
    time::Instant,
};

use ashlar_addr::{Provider, Version};

use super::{
    InstallEvent, Installed, Installer,
    request::{IndexKey, PackageRequest},
    run_blocking,
};
use crate::{
    cache::{CachedPackage, IndexEntry},
    error::{InstallError, Result},
    hash::{self, Hashes},
    method::Location,
    mirror::write::write_archive,
    platform::Platform,
    remote::{
        Remote,
        metadata::{ExpectedHashes, PackageMetadata},
    },
    signature::SignatureError,
};

/// A downloaded archive and its download slot. The field order closes the file before the slot is released.
struct Archive {
    file: std::fs::File,
    _permit: tokio::sync::OwnedSemaphorePermit,
}

impl Installer {
    /// Returns a package from the cache, or downloads it once the tenant has a turn (see [`super::turns`]).
    pub(super) async fn install_remote(
        &self,
        location: &Location,
        request: &PackageRequest,
    ) -> Result<Installed> {
        let request = self.request_at(location, request);
        let mutex = self.package_lock(location, &request);
        let turns = &self.inner.download_turns;
        let tenant = self.tenant.as_deref();

        let mut turn = None;
        loop {
            // A concurrent install of the same package waits here, and then finds it in the cache.
            let guard = mutex.lock().await;
            let installer = self.clone();
            let source = location.clone();
            let lookup = request.clone();
            let cached = run_blocking(move || Ok(installer.find_cached(&source, &lookup))).await?;
            if let Some(installed) = cached {
                return Ok(installed);
            }

            if let Some(_turn) = turn.or_else(|| turns.try_take(tenant)) {
                let (installed, _) = self.fetch(location, &request).await?;
                return Ok(installed);
            }

            // Wait for a turn without the package's lock, because another tenant may need the same package and get a turn
            // sooner. Then look in the cache again.
            drop(guard);
            turn = Some(turns.take(tenant).await);
        }
    }

    /// Downloads an archive from the first remote method that has it, verifies it as for an install, and writes it to
    /// the filesystem mirror in `dir`.
    pub async fn download_to_mirror(
        &self,
        dir: &Path,
        provider: &Provider,
        version: &Version,
        platform: &Platform,
        locked: &Hashes,
    ) -> Result<PathBuf> {
        let request = PackageRequest::new(provider, version, platform, locked);
        let download = |location| self.mirror_from(location, dir, &request);
        self.try_methods(&request, Location::is_remote, download).await
    }

    async fn mirror_from(
        &self,
        location: &Location,
        dir: &Path,
        request: &PackageRequest,
    ) -> Result<PathBuf> {
        let requested = self.request_at(location, request);
        let (_, archive) = self.fetch(location, &requested).await?;

        let dir = dir.to_owned();
        let request = request.clone();
        run_blocking(move || {
            // Capture the whole struct, so that the slot is held for as long as the file.
            let mut archive = archive;
            let path = write_archive(
                &dir,
                &request.provider,
                &request.version,
                &request.platform,
                &mut archive.file,
            )?;
            Ok(path)
        })
        .await
    }

    fn needs_signature(&self, location: &Location) -> bool {
        self.inner.requires_signatures && *location == Location::Direct
    }

    /// Returns the lock that all concurrent installs of this package from this location share.
    pub(super) fn package_lock(
        &self,
        location: &Location,
        request: &PackageRequest,
    ) -> Arc<tokio::sync::Mutex<()>> {
        let key = IndexKey::new(location, request).0.join("\n");
        let mut package_locks = self.inner.package_locks.lock();
        package_locks.retain(|_, mutex| mutex.strong_count() > 0);
        let existing = package_locks.get(&key).and_then(Weak::upgrade);
        let mutex = existing.unwrap_or_default();
        package_locks.insert(key, Arc::downgrade(&mutex));
        mutex
    }

    /// Returns an earlier download if it is still cached, is intact, and matches the locked hashes.
    fn find_cached(&self, location: &Location, request: &PackageRequest) -> Option<Installed> {
        if let Some(installed) = self.find_in_plugin_cache(request) {
            return Some(installed);
        }

        let cache = &self.inner.cache;
        let entry = cache.read_index(&IndexKey::new(location, request).parts());
        // If a signature is required, ignore a download that was accepted without one.
        let entry = entry.filter(|entry| entry.key.is_some() || !self.needs_signature(location))?;
        // Treat an unreadable cache as a miss.
        let cached = cache.find(&entry.archive).ok()??;

        let h1 = self.h1(&cached.dir).ok()?;
        if cached.h1.as_deref() != Some(&*h1) {
            tracing::warn!(folder = %cached.dir.display(), "cached provider package is corrupt; replacing it");
            let _ = cache.discard(&cached);
            return None;
        }

        let hashes = Hashes::from([h1, entry.archive]);
        request.check(&hashes).ok()?;
        Some(request.installed(cached.dir, hashes, entry.trusted_hashes, Some(cached.in_use)))
    }

    /// Downloads, verifies and caches a package. Also returns its archive.
    async fn fetch(&self, location: &Location, request: &PackageRequest) -> Result<(Installed, Archive)> {
        let provider = &request.provider;
        let version = &request.version;
        let client = self.metadata_client(provider)?;
        let remote = Remote::open(&client, location, provider).await?;
        let PackageMetadata { package, expected } = remote.metadata(version, &request.platform).await?;

        if self.needs_signature(location) && expected.key().is_none() {
            return Err(InstallError::Signature {
                provider: provider.clone(),
                version: version.clone(),
                error: SignatureError::Required,
            });
        }

        let origin = location.describe(provider);
        let notify = |event| (self.inner.listener)(event);
        let permit = self.inner.download_slots.clone().acquire_owned().await;
        let permit = permit.map_err(|error| InstallError::Broken(error.to_string()))?;
        notify(InstallEvent::Fetching(provider.clone(), version.clone(), origin));
        let cache_error = |error| request.cache_error(self.inner.cache.write_error(error));
        let mut archive = Archive {
            file: self.inner.cache.temp_file().map_err(cache_error)?,
            _permit: permit,
        };

        let started = Instant::now();
        let client = self.download_client(provider)?;
        let saved = package.save(client, &mut archive.file).await;
        saved.map_err(|fault| InstallError::Fetch {
            provider: provider.clone(),
            version: version.clone(),
            fault,
        })?;
        tracing::debug!(%provider, %version, seconds = started.elapsed().as_secs_f64(), "downloaded provider");

        let installer = self.clone();
        let location = location.clone();
        let request = request.clone();
        let signing_key = expected.key();
        // The task owns the archive, so the slot is held until unpacking ends even if the caller is canceled.
        let result = run_blocking(move || {
            let installed = installer.verify_and_cache(&mut archive.file, &expected, &location, &request)?;
            Ok((installed, archive))
        });
        let result = result.await?;
        notify(InstallEvent::Fetched(
            provider.clone(),
            version.clone(),
            signing_key,
        ));
        Ok(result)
    }

    /// Checks a downloaded archive against the source's `expected` hashes and the locked hashes, and adds it to the cache.
    fn verify_and_cache(
        &self,
        file: &mut std::fs::File,
        expected: &ExpectedHashes,
        location: &Location,
        request: &PackageRequest,
    ) -> Result<Installed> {
        let cache_error = |error| request.cache_error(self.inner.cache.write_error(error));
        let archive = hash::archive_zh(file).map_err(cache_error)?;
        let mismatch = |expected| InstallError::Checksum {
            provider: request.provider.clone(),
            version: request.version.clone(),
            place: location.describe(&request.provider),
            found: archive.clone(),
            wanted: expected,
        };

        // Check `zh:` hashes before unpacking. An `h1:` hash needs the files, so it is checked after unpacking, before
        // the files enter the cache.
        expected.verify_archive(&archive).map_err(mismatch)?;
        request.check_archive(&archive)?;

        let cache = &self.inner.cache;
        let verify = |h1: &str| {
            let hashes = Hashes::from([h1.to_owned(), archive.clone()]);
            expected.verify(&hashes).map_err(mismatch)?;
            request.check(&hashes)?;
            Ok::<_, InstallError>(hashes)
        };
        let unpack = || {
            let staged = cache
                .unpack(file, &archive)
                .map_err(|error| request.cache_error(error))?;
            let hashes = verify(&staged.h1)?;
            let cached = cache.commit(staged).map_err(|error| request.cache_error(error))?;
            cached.share_digests(&self.inner.digests);
            Ok::<_, InstallError>((cached, hashes))
        };

        let (cached, hashes) = match cache.find(&archive).map_err(cache_error)? {
            None => unpack()?,
            Some(cached) => {
                let h1 = self.h1(&cached.dir).map_err(cache_error)?;
                if cached.h1.as_deref() == Some(&*h1) {
                    (cached, verify(&h1)?)
                } else {
                    // The cached copy is corrupt.
                    cache.discard(&cached).map_err(cache_error)?;
                    unpack()?
                }
            }
        };

        let entry = IndexEntry {
            archive,
            trusted_hashes: expected.trusted_hashes(),
            key: expected.key(),
        };
        let key = IndexKey::new(location, request);
        cache.write_index(&key.parts(), &entry).map_err(cache_error)?;
        self.copy_to_plugin_cache(&cached, request);
        let CachedPackage { dir, in_use, .. } = cached;
        Ok(request.installed(dir, hashes, entry.trusted_hashes, Some(in_use)))
    }
}
