//! The hashes of an unpacked package, which are recorded when the package is built into a container image.
//!
//! Hashing a large provider is a third of the cost of a plan in a new Pod. The *record* is a file next to the package's
//! directory, and replaces that work. It is trusted only for files that nothing in the container can have changed:
//! those on a read-only root file system. Files on any other mount are hashed.
//!
//! A later layer of an image can replace a file, so the record also has each file's size and modification time.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufReader},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use ashlar_addr::Provider;
use serde::{Deserialize, Serialize};

use crate::{
    digests::Digests,
    hash::{self, Hashes},
};

/// Images outlive the release that built them, so this format must remain readable.
#[derive(Serialize, Deserialize)]
pub(crate) struct Record {
    /// The address under which the package was published. The two public registries can have different builds.
    pub(crate) provider: String,
    /// The package's `h1:` hash, and the `zh:` hash of its archive.
    hashes: Hashes,
    /// By path within the package.
    files: BTreeMap<PathBuf, FileRecord>,
}

#[derive(Serialize, Deserialize)]
struct FileRecord {
    size: u64,
    /// In seconds since the Unix epoch, because the layers of an image are no more precise.
    modified: i64,
    sha256: String,
    blake3: String,
}

impl Record {
    /// Hashes the files in `dir`, and writes their record. Fails unless they have one of the package's `hashes`.
    pub(crate) fn write(dir: &Path, provider: &Provider, hashes: &Hashes) -> io::Result<()> {
        let root = dir.canonicalize()?;
        let digests = Digests::default();
        let mut files = BTreeMap::new();
        let h1 = hash::dir_h1(&root, |path| {
            let file = File::open(path)?;
            let (sha256, blake3) = digests.sha256_and_blake3(&file, path)?;
            let metadata = file.metadata()?;
            let entry = FileRecord {
                size: metadata.len(),
                modified: metadata.mtime(),
                sha256: sha256.clone(),
                blake3,
            };
            files.insert(
                path.strip_prefix(&root).map_err(io::Error::other)?.to_owned(),
                entry,
            );
            Ok(sha256)
        })?;
        if !hashes.contains(&h1) {
            return Err(io::Error::other("the files differ from the verified package"));
        }

        let record = Self {
            provider: provider.to_string(),
            hashes: hashes.clone(),
            files,
        };
        fs::write(path_of(dir), serde_json::to_vec_pretty(&record)?)
    }

    /// Reads the record of the package in `dir`, if it has one that can be trusted, and adds the hashes of the unchanged
    /// files to `digests`.
    pub(crate) fn load(dir: &Path, digests: &Digests) -> Option<Self> {
        Self::load_if(dir, digests, is_on_read_only_root)
    }

    fn load_if(dir: &Path, digests: &Digests, is_trusted: impl Fn(&File) -> bool) -> Option<Self> {
        let file = File::open(path_of(dir)).ok().filter(&is_trusted)?;
        let record: Self = serde_json::from_reader(BufReader::new(file)).ok()?;

        for (name, entry) in &record.files {
            let path = dir.join(name);
            let is_unchanged = |metadata: fs::Metadata| {
                metadata.is_file() && metadata.len() == entry.size && metadata.mtime() == entry.modified
            };
            // The metadata is read first, because opening a FIFO would block.
            if path.metadata().is_ok_and(is_unchanged)
                && let Ok(file) = File::open(&path)
                && is_trusted(&file)
            {
                // After an error, the file is hashed.
                let _ = digests.assume(&file, &path, &entry.sha256, &entry.blake3);
            }
        }
        Some(record)
    }

    /// The recorded hashes, if they belong to files with this `h1:` hash. A lock file from another platform lists this
    /// package only by its `zh:` hash.
    pub(crate) fn hashes_of(self, h1: &str) -> Hashes {
        if self.hashes.contains(h1) {
            self.hashes
        } else {
            Hashes::new()
        }
    }
}

fn path_of(dir: &Path) -> PathBuf {
    dir.with_extension("json")
}

/// Whether the file is on the mount at `/`, and that mount is read-only.
///
/// Device numbers cannot show that: those of an overlay file system can differ between its files.
#[cfg(target_os = "linux")]
fn is_on_read_only_root(file: &File) -> bool {
    use rustix::fs::{AtFlags, CWD, StatVfsMountFlags, Statx, StatxFlags, fstatvfs, statx};

    // Linux reports the mount since version 5.8.
    let mount = |result: rustix::io::Result<Statx>| {
        let found = result.ok()?;
        (found.stx_mask & StatxFlags::MNT_ID.bits() != 0).then_some(found.stx_mnt_id)
    };
    let own = mount(statx(file, "", AtFlags::EMPTY_PATH, StatxFlags::MNT_ID));
    let root = mount(statx(CWD, "/", AtFlags::empty(), StatxFlags::MNT_ID));
    let is_read_only = fstatvfs(file).is_ok_and(|mount| mount.f_flag.contains(StatVfsMountFlags::RDONLY));
    own.is_some() && own == root && is_read_only
}

#[cfg(not(target_os = "linux"))]
fn is_on_read_only_root(_: &File) -> bool {
    false
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::*;

    struct Package {
        dir: PathBuf,
        h1: String,
        _root: tempfile::TempDir,
    }

    impl Package {
        /// A recorded package with one file.
        fn new() -> Self {
            let root = tempfile::tempdir().unwrap();
            let dir = root.path().join("linux_amd64");
            fs::create_dir(&dir).unwrap();
            let mut package = Self {
                dir,
                h1: String::new(),
                _root: root,
            };
            package.replace("first", 0);
            package.h1 = package.hash(&Digests::default());
            let provider = "registry.terraform.io/hashicorp/random".parse().unwrap();
            Record::write(
                &package.dir,
                &provider,
                &[package.h1.clone(), "zh:1".to_owned()].into(),
            )
            .unwrap();
            package
        }

        fn replace(&self, content: &str, modified: u64) {
            let path = self.dir.join("provider");
            fs::write(&path, content).unwrap();
            let file = File::options().write(true).open(path).unwrap();
            file.set_modified(SystemTime::UNIX_EPOCH + Duration::from_secs(modified))
                .unwrap();
        }

        fn hash(&self, digests: &Digests) -> String {
            hash::dir_h1(&self.dir, |path| digests.sha256(path)).unwrap()
        }

        /// Whether the package still counts as the recorded one.
        fn matches(&self, is_trusted: impl Fn(&File) -> bool) -> bool {
            let digests = Digests::default();
            let record = Record::load_if(&self.dir, &digests, is_trusted);
            let h1 = self.hash(&digests);
            let has_archive_hash = record.is_some_and(|record| record.hashes_of(&h1).contains("zh:1"));
            assert!(!has_archive_hash || h1 == self.h1);
            has_archive_hash
        }
    }

    #[test]
    fn a_file_is_hashed_unless_it_is_trusted_and_looks_unchanged() {
        let package = Package::new();
        // Only a file that is not read can match with another content.
        package.replace("other", 0);
        assert!(package.matches(|_| true));

        let is_record = |file: &File| file.metadata().unwrap().len() > 100;
        assert!(!package.matches(is_record));
        assert!(!package.matches(|file| !is_record(file)));

        for (content, modified) in [("other", 1), ("longer", 0)] {
            package.replace(content, modified);
            assert!(!package.matches(|_| true));
        }
        package.replace("first", 1);
        assert!(package.matches(|_| true));
    }

    // Guards: format v15/provider-record.json
    #[test]
    fn the_record_of_an_earlier_image_is_read() {
        let package = Package::new();
        let recorded = include_str!("../../../../tests/upgrade/v15/provider-record.json");
        fs::write(path_of(&package.dir), recorded).unwrap();
        package.replace("other", 0);
        assert!(package.matches(|_| true));
    }

    #[test]
    fn an_added_file_changes_the_package() {
        let package = Package::new();
        fs::write(package.dir.join("added"), "").unwrap();
        assert!(!package.matches(|_| true));
    }

    #[test]
    fn a_record_on_a_writable_file_system_is_ignored() {
        assert!(Record::load(&Package::new().dir, &Digests::default()).is_none());
    }
}
