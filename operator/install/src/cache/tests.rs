#![allow(clippy::panic, reason = "test helpers report failures by panicking")]

use ashlar_sources::content_store::disk_usage;
use zip::{ZipWriter, write::SimpleFileOptions};

use std::{io::Write, path::Path, time::SystemTime};

use super::*;

/// An archive with one file, and its hash.
fn archive(content: &[u8]) -> (File, String) {
    let mut writer = ZipWriter::new(tempfile::tempfile().unwrap());
    writer
        .start_file("program", SimpleFileOptions::default())
        .unwrap();
    writer.write_all(content).unwrap();
    let mut file = writer.finish().unwrap();
    let archive_hash = hash::archive_zh(&mut file).unwrap();
    (file, archive_hash)
}

fn names(dir: &Path, prefix: &str) -> Vec<String> {
    let entries = fs::read_dir(dir).unwrap();
    let mut names: Vec<String> = entries
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|name| name.starts_with(prefix) && !name.ends_with(".use"))
        .collect();
    names.sort();
    names
}

#[test]
fn packages_are_cached_by_archive_hash() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().join("c"), 1 << 20);
    let (file, archive_hash) = archive(b"one");
    assert!(cache.find(&archive_hash).unwrap().is_none());
    let cached = cache.insert(&file, &archive_hash).unwrap();
    assert_eq!(fs::read(cached.dir.join("program")).unwrap(), b"one");
    let again = cache.find(&archive_hash).unwrap().unwrap();
    assert_eq!((again.dir, again.h1.clone()), (cached.dir.clone(), cached.h1));
    assert_eq!(
        again.h1.unwrap(),
        hash::dir_h1(&cached.dir, |path| Digests::default().sha256(path)).unwrap()
    );
    assert!(cache.find("zh:../../etc").unwrap().is_none());
    assert!(names(&root.path().join("c"), "half-").is_empty());
}

#[test]
fn a_package_with_a_newline_in_a_file_name_is_not_cached() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 1 << 20);
    let mut writer = ZipWriter::new(tempfile::tempfile().unwrap());
    writer.start_file("a\nb", SimpleFileOptions::default()).unwrap();
    let mut file = writer.finish().unwrap();
    let archive_hash = hash::archive_zh(&mut file).unwrap();
    assert!(cache.insert(&file, &archive_hash).is_err());
    assert!(cache.find(&archive_hash).unwrap().is_none());

    let empty = crate::upstream::FileManifest {
        size: 0,
        is_executable: false,
        sha256: hex::encode(Sha256::digest("")),
        blake3: blake3::hash(b"").to_string(),
    };
    let receive = |name: &str| {
        let manifest = PackageManifest {
            provider: String::new(),
            hashes: Hashes::new(),
            trusted_hashes: Hashes::new(),
            files: [(name.to_owned(), empty.clone())].into(),
        };
        cache.receive(&manifest, io::empty(), &Digests::default())
    };
    assert!(receive("a\nb").is_err());
    assert!(receive("ab").is_ok());
}

#[test]
fn a_truncated_archive_leaves_nothing() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 1 << 20);
    let (file, _) = archive(&[7; 100_000]);
    file.set_len(file.metadata().unwrap().len() - 30).unwrap();
    let mut file = file;
    let archive_hash = hash::archive_zh(&mut file).unwrap();
    assert!(matches!(
        cache.insert(&file, &archive_hash),
        Err(UnpackError::Zip(_))
    ));
    assert_eq!(names(root.path(), ""), Vec::<String>::new());
    assert!(cache.find(&archive_hash).unwrap().is_none());
}

#[test]
fn concurrent_inserts_create_one_entry() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 1 << 20);
    std::thread::scope(|scope| {
        for _ in 0..8 {
            scope.spawn(|| {
                let (file, archive_hash) = archive(b"same");
                let cached = cache.insert(&file, &archive_hash).unwrap();
                assert_eq!(fs::read(cached.dir.join("program")).unwrap(), b"same");
            });
        }
    });
    assert_eq!(names(root.path(), "sha256-").len(), 1);
    assert!(names(root.path(), "half-").is_empty());
}

#[test]
fn the_oldest_unused_entry_is_evicted() {
    let root = tempfile::tempdir().unwrap();
    // The cache fits two packages of one block each.
    let cache = Cache::new(root.path().to_owned(), 2 * 4096);
    let (one, two, three) = (archive(b"one"), archive(b"two"), archive(b"three"));
    let used = cache.insert(&one.0, &one.1).unwrap();
    let set_last_use = |cached: &CachedPackage, seconds: u64| {
        let marker = File::options()
            .append(true)
            .open(cached.dir.with_extension("use"))
            .unwrap();
        marker
            .set_modified(SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(seconds))
            .unwrap();
    };
    let unused = cache.insert(&two.0, &two.1).unwrap();
    set_last_use(&used, 1);
    set_last_use(&unused, 2);
    drop(unused);
    let third = cache.insert(&three.0, &three.1).unwrap();
    assert!(
        cache.find(&one.1).unwrap().is_some(),
        "a package in use must stay"
    );
    assert!(
        cache.find(&two.1).unwrap().is_none(),
        "the unused package must be evicted"
    );
    assert!(third.dir.is_dir());
    assert_eq!(names(root.path(), "sha256-").len(), 2);
}

#[test]
fn index_entries_are_read_back_by_key() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 1 << 20);
    let entry = IndexEntry {
        archive: hash::zh_from_hex(&"ab".repeat(32)),
        trusted_hashes: ["zh:x".to_owned()].into(),
        key: Some("K".to_owned()),
    };
    assert_eq!(cache.read_index(&["r", "p"]), None);
    cache.write_index(&["r", "p"], &entry).unwrap();
    assert_eq!(cache.read_index(&["r", "p"]), Some(entry));
    assert_eq!(cache.read_index(&["rp", ""]), None);
    let index_entry = fs::read_dir(root.path().join("known")).unwrap().next().unwrap();
    fs::write(index_entry.unwrap().path(), "{").unwrap();
    assert_eq!(cache.read_index(&["r", "p"]), None);
}

#[test]
fn a_discarded_package_can_be_inserted_again() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 1 << 20);
    let (file, archive_hash) = archive(b"one");
    let cached = cache.insert(&file, &archive_hash).unwrap();
    fs::write(cached.dir.join("program"), "other").unwrap();
    cache.discard(&cached).unwrap();
    cache.discard(&cached).unwrap();
    assert!(cache.find(&archive_hash).unwrap().is_none());
    let cached = cache.insert(&file, &archive_hash).unwrap();
    assert_eq!(fs::read(cached.dir.join("program")).unwrap(), b"one");
}

#[test]
fn a_package_over_the_unpack_limit_is_rejected() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 16 << 20).with_unpack_limit(3 << 20);
    let (file, archive_hash) = archive(&vec![0; (3 << 20) + 1]);
    let error = cache.insert(&file, &archive_hash).unwrap_err().to_string();
    assert!(
        error.starts_with("the package unpacks to 4 MiB, but the limit is 3 MiB"),
        "{error}"
    );
    assert_eq!(names(root.path(), ""), Vec::<String>::new());
    let (file, archive_hash) = archive(&vec![0; 3 << 20]);
    cache.insert(&file, &archive_hash).unwrap();
}

#[test]
fn concurrent_unpacking_stays_within_the_cache_limit() {
    let root = tempfile::tempdir().unwrap();
    let limit = 8 << 20;
    let cache = Cache::new(root.path().to_owned(), limit).with_unpack_limit(3 << 20);
    let done = std::sync::atomic::AtomicBool::new(false);
    let watch = || {
        let mut largest = 0;
        while !done.load(std::sync::atomic::Ordering::Relaxed) {
            // The scan fails if a file is removed during it.
            largest = largest.max(disk_usage(root.path()).unwrap_or(0));
            std::thread::yield_now();
        }
        largest
    };
    let largest = std::thread::scope(|scope| {
        let watching = scope.spawn(watch);
        let unpacking: Vec<_> = (0..8u8)
            .map(|byte| {
                let cache = &cache;
                scope.spawn(move || {
                    let (file, archive_hash) = archive(&vec![byte; 2 << 20]);
                    cache.insert(&file, &archive_hash).map(drop)
                })
            })
            .collect();
        for one in unpacking {
            one.join().unwrap().unwrap();
        }
        done.store(true, std::sync::atomic::Ordering::Relaxed);
        watching.join().unwrap()
    });
    // A package that is renamed during a scan counts twice, and the markers add a little.
    assert!(largest < limit + (3 << 20), "{largest}");
    assert!(names(root.path(), "sha256-").len() <= 4);
}

#[test]
fn a_full_cache_rejects_a_package_and_reports_the_sizes() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 4 << 20);
    let (file, archive_hash) = archive(&vec![1; 3 << 20]);
    let used = cache.insert(&file, &archive_hash).unwrap();
    let (next, next_sum) = archive(&vec![2; 2 << 20]);
    let error = cache.insert(&next, &next_sum).unwrap_err();
    let UnpackError::Full { wanted, most, taken } = error else {
        panic!("{error}");
    };
    assert_eq!((wanted, most, taken), (2 << 20, 4 << 20, 3 << 20));
    assert_eq!(
        names(root.path(), ""),
        [used.dir.file_name().unwrap().to_str().unwrap()]
    );
    drop(used);
    cache.insert(&next, &next_sum).unwrap();
    assert!(
        cache.find(&archive_hash).unwrap().is_none(),
        "the unused package must be evicted"
    );
}

#[test]
fn abandoned_staging_directories_count_until_they_expire() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 4 << 20);
    let abandoned = root.path().join("half-left");
    fs::create_dir(&abandoned).unwrap();
    fs::write(abandoned.join("zeros"), vec![0; 3 << 20]).unwrap();
    let (file, archive_hash) = archive(&vec![2; 2 << 20]);
    let error = cache.insert(&file, &archive_hash).unwrap_err();
    assert!(matches!(error, UnpackError::Full { .. }), "{error}");
    let long_ago = SystemTime::now() - std::time::Duration::from_secs(STAGING_TTL_SECONDS + 60);
    File::open(&abandoned).unwrap().set_modified(long_ago).unwrap();
    cache.insert(&file, &archive_hash).unwrap();
    assert!(!abandoned.exists());
}

#[test]
fn an_uncommitted_package_leaves_nothing() {
    let root = tempfile::tempdir().unwrap();
    let cache = Cache::new(root.path().to_owned(), 1 << 20);
    let (file, archive_hash) = archive(b"one");
    let staged = cache.unpack(&file, &archive_hash).unwrap();
    assert!(staged.h1.starts_with("h1:"));
    drop(staged);
    assert_eq!(names(root.path(), ""), Vec::<String>::new());
}
