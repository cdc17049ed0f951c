//! Fetches a package from a method with a network, or takes what was fetched earlier. Nothing is unpacked that its archive's checksum
//! tells to be wrong, and nothing has a name in the cache before its checksum is right.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, Weak},
    time::Instant,
};

use ashlar_addr::{Provider, Version};

use super::{Installed, Installer, Notice, blocking, lock};
use crate::{
    cache::{Kept, Known},
    error::InstallError,
    hash::{self, Hashes},
    lay,
    method::Location,
    offer::{Offer, Proof},
    platform::Platform,
    remote::Remote,
    signature::SignatureError,
    wanted::{Source, Wanted},
};

/// An archive that was fetched, with the permit to have one in the cache's folder: the file goes first.
pub(super) struct Archive {
    file: std::fs::File,
    _permit: tokio::sync::OwnedSemaphorePermit,
}

impl Installer {
    /// Lays the archive of a version for a platform into a folder as mirrors have it, fetched anew from the first method with a network that
    /// has it; checked as for an installation.
    pub async fn lay_out(
        &self,
        folder: &Path,
        provider: &Provider,
        version: &Version,
        platform: &Platform,
        settled: &Hashes,
    ) -> Result<PathBuf, InstallError> {
        let wanted = Wanted::new(provider, version, platform, settled);
        self.of_first(&wanted, Location::is_remote, |location| {
            self.lay_from(location, folder, &wanted)
        })
        .await
    }

    async fn lay_from(
        &self,
        location: &Location,
        folder: &Path,
        wanted: &Wanted,
    ) -> Result<PathBuf, InstallError> {
        let requested = self.wanted_at(location, wanted);
        let source = Source::of(location, &requested);
        let (_, archive) = self.fetch(&source, location, &requested).await?;
        let (folder, wanted) = (folder.to_owned(), wanted.clone());
        blocking(move || {
            // All of it, so that its permit is held as long as its file.
            let mut archive = archive;
            let Wanted {
                provider,
                version,
                platform,
                settled: _,
            } = &wanted;
            Ok(lay::put(&folder, provider, version, platform, &mut archive.file)?)
        })
        .await
    }

    fn needs_signature(&self, location: &Location) -> bool {
        self.0.requires_signatures && *location == Location::Direct
    }

    /// Whoever fetches this: one at a time.
    pub(super) fn one(&self, key: &str) -> Arc<tokio::sync::Mutex<()>> {
        let mut busy = lock(&self.0.busy);
        busy.retain(|_, one| one.strong_count() > 0);
        if let Some(one) = busy.get(key).and_then(Weak::upgrade) {
            return one;
        }
        let one = Arc::default();
        busy.insert(key.to_owned(), Arc::downgrade(&one));
        one
    }

    /// What was fetched earlier, if it is still there, sound, and what is settled.
    pub(super) async fn kept(
        &self,
        source: &Source,
        location: &Location,
        wanted: &Wanted,
    ) -> Result<Option<Installed>, InstallError> {
        let needs_signature = self.needs_signature(location);
        let (own, source, wanted) = (self.clone(), source.clone(), wanted.clone());
        blocking(move || {
            if let Some(found) = own.in_plugin_cache(&wanted) {
                return Ok(Some(found));
            }
            let cache = &own.0.cache;
            let known = cache.recall(&source.parts());
            let Some(known) = known.filter(|known| known.key.is_some() || !needs_signature) else {
                return Ok(None);
            };
            // A cache that cannot be read is one without the package.
            let Ok(Some(kept)) = cache.find(&known.archive) else {
                return Ok(None);
            };
            let Ok(h1) = own.h1(&kept.folder) else {
                return Ok(None);
            };
            if kept.h1.as_deref() != Some(&*h1) {
                tracing::warn!(folder = %kept.folder.display(), "cached provider package is corrupt; replacing it");
                let _ = cache.discard(&kept);
                return Ok(None);
            }
            let hashes = Hashes::from([h1, known.archive]);
            if wanted.check(&hashes).is_err() {
                return Ok(None);
            }
            Ok(Some(wanted.installed(kept.folder, hashes, known.vouched, Some(kept.in_use))))
        })
        .await
    }

    /// Fetches what a method offers, checks it and keeps it; with the archive.
    pub(super) async fn fetch(
        &self,
        source: &Source,
        location: &Location,
        wanted: &Wanted,
    ) -> Result<(Installed, Archive), InstallError> {
        let (provider, version) = (&wanted.provider, &wanted.version);
        let client = self.client(provider)?;
        let remote = Remote::open(&client, location, provider).await?;
        let Offer { package, proof } = remote.offer(version, &wanted.platform).await?;
        if self.needs_signature(location) && proof.key().is_none() {
            return Err(InstallError::Signature {
                provider: provider.clone(),
                version: version.clone(),
                error: SignatureError::Required,
            });
        }
        let place = location.place(provider);
        let tell = |notice| (self.0.teller)(notice);
        let permit = self.0.fetches.clone().acquire_owned().await;
        let permit = permit.map_err(|error| InstallError::Broken(error.to_string()))?;
        tell(Notice::Fetching(provider.clone(), version.clone(), place.clone()));
        let unfetched = |fault| InstallError::Fetch {
            provider: provider.clone(),
            version: version.clone(),
            fault,
        };
        let unkept = |error| wanted.unkept(self.0.cache.unwritable(error));
        let mut archive = Archive {
            file: self.0.cache.scratch().map_err(unkept)?,
            _permit: permit,
        };
        let begun = Instant::now();
        let network = self.network(provider)?;
        package
            .save(network, &mut archive.file)
            .await
            .map_err(unfetched)?;
        tracing::debug!(%provider, %version, seconds = begun.elapsed().as_secs_f64(), "downloaded provider");
        let (own, source, owned) = (self.clone(), source.clone(), wanted.clone());
        let key = proof.key();
        // Whoever waits for it may go away; the archive and its permit stay until it is unpacked.
        let done = blocking(move || {
            let installed = own.take_in(&source, &mut archive.file, &proof, &place, &owned)?;
            Ok((installed, archive))
        });
        let done = done.await?;
        tell(Notice::Fetched(provider.clone(), version.clone(), key));
        Ok(done)
    }

    fn take_in(
        &self,
        source: &Source,
        file: &mut std::fs::File,
        proof: &Proof,
        place: &str,
        wanted: &Wanted,
    ) -> Result<Installed, InstallError> {
        let unread = |error| wanted.unkept(self.0.cache.unwritable(error));
        let archive = hash::of_archive(file).map_err(unread)?;
        let mismatch = |found: &str| {
            let (place, found) = (place.to_owned(), found.to_owned());
            move |promised: String| InstallError::Checksum {
                provider: wanted.provider.clone(),
                version: wanted.version.clone(),
                place,
                found,
                wanted: promised,
            }
        };
        // Before it is unpacked; where only its files' hash is known, before it has a name in the cache.
        proof.judge_archive(&archive).map_err(mismatch(&archive))?;
        wanted.check_archive(&archive)?;
        let cache = &self.0.cache;
        let judge = |h1: &str| {
            let hashes = Hashes::from([h1.to_owned(), archive.clone()]);
            proof.judge(&hashes).map_err(mismatch(&archive))?;
            wanted.check(&hashes)?;
            Ok::<_, InstallError>(hashes)
        };
        let keep = || {
            let draft = cache
                .unpack(file, &archive)
                .map_err(|error| wanted.unkept(error))?;
            let hashes = judge(&draft.h1)?;
            let kept = cache.keep(draft).map_err(|error| wanted.unkept(error))?;
            kept.share_digests(&self.0.digests);
            Ok::<_, InstallError>((kept, hashes))
        };
        let (kept, hashes) = match cache.find(&archive).map_err(unread)? {
            None => keep()?,
            Some(kept) => {
                let h1 = self.h1(&kept.folder).map_err(unread)?;
                if kept.h1.as_deref() == Some(&*h1) {
                    (kept, judge(&h1)?)
                } else {
                    // What lay there was damaged.
                    cache.discard(&kept).map_err(unread)?;
                    keep()?
                }
            }
        };
        let known = Known {
            archive,
            vouched: proof.vouched(),
            key: proof.key(),
        };
        self.0.cache.remember(&source.parts(), &known).map_err(unread)?;
        self.lay_in_plugin_cache(&kept, wanted);
        let Kept { folder, in_use, .. } = kept;
        Ok(wanted.installed(folder, hashes, known.vouched, Some(in_use)))
    }
}
