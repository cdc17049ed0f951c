//! Finds provider packages in filesystem mirrors, in both of Terraform's layouts:
//!
//! - Unpacked: `HOST/NAMESPACE/TYPE/VERSION/OS_ARCH/`.
//! - Packed: `HOST/NAMESPACE/TYPE/terraform-provider-TYPE_VERSION_OS_ARCH.zip`, which is unpacked into the cache.
//!
//! The first mirror that has a version supplies it. Within a mirror, the unpacked layout takes precedence.

pub(crate) mod record;
pub(crate) mod write;

use std::{
    collections::BTreeMap,
    fs, io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_addr::{Constraints, Provider, Version};

use self::record::Record;
use crate::{
    cache::{Cache, InUse, unpack::UnpackError},
    digests::Digests,
    error::mirror::MirrorError,
    hash::{self, Hashes},
    platform::Platform,
};

/// A list of filesystem mirrors.
#[derive(Clone, Debug)]
pub struct Mirrors {
    /// The mirror directories, in order of precedence.
    pub folders: Vec<PathBuf>,
    /// The cache into which archives are unpacked.
    pub cache: Cache,
}

/// The directory and the hashes of an unpacked package. If the directory is in the cache, `in_use` protects it from
/// eviction.
#[derive(Clone, Debug)]
pub(crate) struct PackageFiles {
    pub(crate) dir: PathBuf,
    pub(crate) hashes: Hashes,
    pub(crate) in_use: Option<InUse>,
    /// The address under which the package was published, if it has a trusted record.
    pub(crate) published_as: Option<Provider>,
}

/// One provider package for a platform.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Package {
    /// The provider version.
    pub version: Version,
    layout: Layout,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Layout {
    Unpacked(PathBuf),
    Zip(PathBuf),
}

impl Package {
    pub(crate) fn unpacked_dir(&self) -> Option<&Path> {
        match &self.layout {
            Layout::Unpacked(dir) => Some(dir),
            Layout::Zip(_) => None,
        }
    }
}

impl Mirrors {
    /// All packages of a provider for this platform, by version.
    pub fn packages(&self, provider: &Provider) -> Result<BTreeMap<Version, Package>, MirrorError> {
        self.packages_for(provider, &Platform::current())
    }

    /// All packages of a provider for a platform, by version.
    pub(crate) fn packages_for(
        &self,
        provider: &Provider,
        platform: &Platform,
    ) -> Result<BTreeMap<Version, Package>, MirrorError> {
        let mut layouts = BTreeMap::new();
        let platform_name = platform.to_string();
        for mirror in &self.folders {
            let dir = provider_dir(mirror, provider);
            let unreadable = |error| MirrorError::Read(dir.clone(), error);
            let entries = match fs::read_dir(&dir) {
                Ok(entries) => entries,
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                Err(error) => return Err(unreadable(error)),
            };

            let mut zips = Vec::new();
            for entry in entries {
                let entry = entry.map_err(unreadable)?;
                let name = entry.file_name();
                let Some(name) = name.to_str() else { continue };
                if let Ok(version) = name.parse::<Version>() {
                    let package = entry.path().join(&platform_name);
                    if package.is_dir() {
                        layouts.entry(version).or_insert(Layout::Unpacked(package));
                    }
                } else if let Some((version, archive_platform)) = parse_archive_name(name, &provider.name)
                    && archive_platform == *platform
                {
                    zips.push((version, entry.path()));
                }
            }

            // Archives are added last, so that the unpacked layout takes precedence.
            for (version, zip) in zips {
                layouts.entry(version).or_insert(Layout::Zip(zip));
            }
        }

        let package = |(version, layout): (Version, Layout)| (version.clone(), Package { version, layout });
        Ok(layouts.into_iter().map(package).collect())
    }

    /// The newest package that meets the constraints.
    pub fn select(&self, provider: &Provider, constraints: &Constraints) -> Result<Package, MirrorError> {
        let packages = self.packages(provider)?;
        if packages.is_empty() {
            return Err(MirrorError::Absent {
                provider: provider.clone(),
                folders: self.folders.clone(),
            });
        }

        let is_allowed = |package: &&Package| constraints.allow_provider(&package.version);
        match packages.values().rfind(is_allowed) {
            Some(package) => Ok(package.clone()),
            None => Err(MirrorError::NoVersion {
                provider: provider.clone(),
                constraints: constraints.to_string(),
                versions: packages.into_keys().collect(),
                folders: self.folders.clone(),
            }),
        }
    }

    /// Returns the executable of a package. This blocks if the package must be unpacked.
    pub fn binary(&self, provider: &Provider, package: &Package) -> Result<PathBuf, MirrorError> {
        find_binary(&self.open(package, &Digests::default())?.dir, &provider.name)
    }

    /// Unpacks a package if necessary. Returns its files with their `h1:` hash, and with the `zh:` hash of the
    /// archive if that is known.
    pub(crate) fn open(&self, package: &Package, digests: &Digests) -> Result<PackageFiles, MirrorError> {
        let mut hashes = Hashes::new();
        let (dir, in_use) = match &package.layout {
            Layout::Unpacked(dir) => (dir.clone(), None),
            Layout::Zip(zip) => {
                let unpack = || {
                    let file = fs::File::open(zip).map_err(UnpackError::Read)?;
                    let sum = hash::zh_from_hex(&digests.sha256_of(&file, zip).map_err(UnpackError::Read)?);
                    Ok((self.cache.insert(&file, &sum)?, sum))
                };
                let (cached, sum) = unpack().map_err(|error| MirrorError::Unpack(zip.clone(), error))?;
                cached.share_digests(digests);
                hashes.insert(sum);
                (cached.dir, Some(cached.in_use))
            }
        };

        let unreadable = |error| MirrorError::Read(dir.clone(), error);
        let record = package.unpacked_dir().and_then(|dir| Record::load(dir, digests));
        let h1 = hash::dir_h1(&dir, |path| digests.sha256(path)).map_err(unreadable)?;
        let published_as = record.as_ref().and_then(|record| record.provider.parse().ok());
        hashes.extend(record.into_iter().flat_map(|record| record.hashes_of(&h1)));
        hashes.insert(h1);
        Ok(PackageFiles {
            dir,
            hashes,
            in_use,
            published_as,
        })
    }
}

/// Lists the providers in a mirror, for any version and platform. Unreadable directories are skipped.
pub fn providers_in(dir: &Path) -> Vec<Provider> {
    let subdirs = |dirs: Vec<PathBuf>| -> Vec<PathBuf> {
        dirs.into_iter()
            .filter_map(|dir| fs::read_dir(dir).ok())
            .flatten()
            .filter_map(|entry| Some(entry.ok()?.path()))
            .filter(|path| path.is_dir())
            .collect()
    };

    // Three levels down: the host, the namespace and the type.
    let provider_dirs = subdirs(subdirs(subdirs(vec![dir.to_owned()])));
    provider_dirs
        .into_iter()
        .filter(|path| fs::read_dir(path).is_ok_and(|mut entries| entries.next().is_some()))
        .filter_map(|path| path.strip_prefix(dir).ok()?.to_str()?.parse().ok())
        .collect()
}

/// Parses `terraform-provider-TYPE_VERSION_OS_ARCH.zip`.
pub(crate) fn parse_archive_name(file: &str, name: &str) -> Option<(Version, Platform)> {
    let rest = file
        .strip_prefix("terraform-provider-")?
        .strip_prefix(name)?
        .strip_prefix('_')?
        .strip_suffix(".zip")?;
    let (rest, arch) = rest.rsplit_once('_')?;
    let (version, os) = rest.rsplit_once('_')?;
    Some((version.parse().ok()?, format!("{os}_{arch}").parse().ok()?))
}

/// Finds an executable named `terraform-provider-TYPE`, with any suffix that starts with an underscore or a period.
pub(crate) fn find_binary(dir: &Path, name: &str) -> Result<PathBuf, MirrorError> {
    let prefix = format!("terraform-provider-{name}");
    let unreadable = |error| MirrorError::Read(dir.to_owned(), error);

    let mut candidates = Vec::new();
    for entry in fs::read_dir(dir).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        let has_prefix = entry
            .file_name()
            .to_str()
            .and_then(|file| file.strip_prefix(&prefix))
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(['_', '.']));
        if !has_prefix {
            continue;
        }

        let path = entry.path();
        // Follow symbolic links, which mirrors often contain.
        let metadata = fs::metadata(&path).map_err(unreadable)?;
        if metadata.is_file() && metadata.permissions().mode() & 0o111 != 0 {
            candidates.push(path);
        }
    }

    // A name such as `terraform-provider-TYPE.sig` is only a last resort.
    let with_extension = format!("{prefix}.");
    let rank = |path: &PathBuf| {
        let file = path.file_name().and_then(|file| file.to_str());
        let has_extension = file.is_some_and(|file| file.starts_with(&with_extension));
        (has_extension, path.clone())
    };
    let best = candidates.into_iter().min_by_key(rank);
    best.ok_or_else(|| MirrorError::NoBinary {
        folder: dir.to_owned(),
        name: prefix,
    })
}

/// `MIRROR/HOST/NAMESPACE/TYPE`.
pub(crate) fn provider_dir(mirror: &Path, provider: &Provider) -> PathBuf {
    mirror
        .join(&*provider.host)
        .join(&*provider.namespace)
        .join(&*provider.name)
}

#[cfg(test)]
mod tests;
