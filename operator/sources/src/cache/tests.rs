use std::time::{Duration, Instant, SystemTime};

use super::*;
use crate::tree::TreeBuilder;

fn cache(dir: &Path, cache_bytes: u64) -> Cache {
    let limits = Limits {
        cache_bytes,
        ..Limits::default()
    };
    Cache::new(dir.to_owned(), limits).unwrap()
}

fn insert(cache: &Cache, text: &str) -> Content {
    let staging = cache.staging().unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    let mut tree = TreeBuilder::new(&staging.tree_dir, &Limits::default(), deadline);
    tree.add_file("sub/a", false, &mut text.as_bytes()).unwrap();
    cache.insert(&staging, tree.finish().unwrap(), text).unwrap()
}

/// Sets the time of the entry's last use to `seconds` ago.
fn backdate(content: &Content, seconds: u64) {
    let mark = File::options()
        .append(true)
        .open(content.folder.with_extension("use"))
        .unwrap();
    mark.set_modified(SystemTime::now() - Duration::from_secs(seconds))
        .unwrap();
}

#[test]
fn content_is_found_by_digest_and_by_key() {
    let root = tempfile::tempdir().unwrap();
    let first = cache(root.path(), u64::MAX);
    let content = insert(&first, "x");
    first.write_index(&["git", "r", "c"], &content).unwrap();
    // Simulate another process.
    let other = cache(root.path(), u64::MAX);
    let found = other.find(&content.digest, "r").unwrap().unwrap();
    assert_eq!((found.folder, &*found.revision), (content.folder.clone(), "r"));
    let found = other.read_index(&["git", "r", "c"]).unwrap().unwrap();
    assert_eq!((found.digest, &*found.revision), (content.digest.clone(), "x"));
    // Keys with the same concatenation are still distinct.
    assert!(other.read_index(&["git", "rc"]).unwrap().is_none());
    assert!(other.read_index(&["gitr", "", "c"]).unwrap().is_none());
    assert!(first.find("sha256:../../etc", "r").is_err());
    assert!(
        first
            .find(&format!("sha256:{}", "0".repeat(64)), "r")
            .unwrap()
            .is_none()
    );
}

#[test]
fn corrupt_entries_are_detected_and_replaced() {
    let root = tempfile::tempdir().unwrap();
    let cache = cache(root.path(), u64::MAX);
    let content = insert(&cache, "x");
    cache.write_index(&["s"], &content).unwrap();
    for damage in [
        |dir: &Path| fs::write(dir.join("sub/a"), "y").unwrap(),
        |dir: &Path| fs::write(dir.join("new"), "").unwrap(),
        |dir: &Path| fs::remove_file(dir.join("sub/a")).unwrap(),
        |dir: &Path| std::os::unix::fs::symlink("/etc", dir.join("link")).unwrap(),
    ] {
        damage(&content.folder);
        // Use a new cache instance, because each instance verifies an entry only once.
        let other = self::cache(root.path(), u64::MAX);
        assert!(other.find(&content.digest, "x").unwrap().is_none());
        assert!(other.read_index(&["s"]).unwrap().is_none());
        let again = insert(&cache, "x");
        assert_eq!(fs::read_to_string(again.folder.join("sub/a")).unwrap(), "x");
        assert!(other.read_index(&["s"]).unwrap().is_some());
        fs::write(again.folder.join("sub/a"), "y").unwrap();
        assert!(
            other.read_index(&["s"]).unwrap().is_some(),
            "a verified entry is not read again"
        );
    }
    let index_entry = fs::read_dir(root.path().join("known")).unwrap().next().unwrap();
    fs::write(index_entry.unwrap().path(), "{\"digest\":\"sha256:../..\",").unwrap();
    assert!(cache.read_index(&["s"]).unwrap().is_none());
}

#[test]
fn the_oldest_unused_entry_is_evicted() {
    let root = tempfile::tempdir().unwrap();
    // The cache fits two entries, because each file counts as at least 4 KiB.
    let cache = cache(root.path(), 9000);
    let names = || {
        let mut names: Vec<String> = fs::read_dir(root.path().join("content"))
            .unwrap()
            .map(|entry| entry.unwrap().path())
            .filter(|path| path.is_dir())
            .map(|path| fs::read_to_string(path.join("sub/a")).unwrap())
            .collect();
        names.sort();
        names.concat()
    };
    let in_use = insert(&cache, "a");
    backdate(&in_use, 1000);
    let old = insert(&cache, "b");
    backdate(&old, 500);
    drop(old);
    let newer = insert(&cache, "c");
    assert_eq!(names(), "ac", "the oldest unused entry must be evicted");
    backdate(&newer, 100);
    drop(newer);
    let _other = insert(&cache, "d");
    assert_eq!(names(), "ad");
    let _more = insert(&cache, "e");
    assert_eq!(names(), "ade", "entries in use may exceed the limit");
    // A reader in another process also prevents eviction.
    drop(in_use);
    let other_process = Cache::new(root.path().to_owned(), Limits::default()).unwrap();
    let digest = insert(&other_process, "a").digest;
    let held = other_process.find(&digest, "a").unwrap().unwrap();
    backdate(&held, 1000);
    let _last = insert(&cache, "f");
    assert!(names().contains('a'));
    drop(held);
}

#[test]
fn only_abandoned_staging_directories_are_removed() {
    let root = tempfile::tempdir().unwrap();
    let cache = cache(root.path(), u64::MAX);
    let old = root.path().join("half-old");
    fs::create_dir(&old).unwrap();
    let before = SystemTime::now() - Duration::from_secs(3600);
    let active = cache.staging().unwrap();
    for dir in [old.as_path(), active.scratch()] {
        File::open(dir).unwrap().set_modified(before).unwrap();
    }
    insert(&cache, "x");
    assert!(!old.exists() && active.tree_dir.exists());
    let scratch = active.scratch().to_owned();
    drop(active);
    assert!(!scratch.exists());
}

#[test]
fn concurrent_inserts_leave_valid_content() {
    let root = tempfile::tempdir().unwrap();
    std::thread::scope(|scope| {
        for n in 0..8 {
            let dir = root.path();
            scope.spawn(move || {
                let cache = cache(dir, 5000);
                for _ in 0..10 {
                    let content = insert(&cache, "same");
                    assert_eq!(fs::read_to_string(content.folder.join("sub/a")).unwrap(), "same");
                    drop(content);
                    drop(insert(&cache, &format!("other {n}")));
                }
            });
        }
    });
}

#[test]
fn a_verified_entry_that_is_evicted_before_the_lock_is_missing() {
    let root = tempfile::tempdir().unwrap();
    let cache = cache(root.path(), u64::MAX);
    let digest = insert(&cache, "x").digest;
    let dir = cache.find(&digest, "x").unwrap().unwrap().folder;
    fs::remove_dir_all(&dir).unwrap();
    assert!(cache.lock_and_verify(dir, &digest, "x").unwrap().is_none());
}

#[test]
fn an_index_entry_is_found_only_with_its_substitutions() {
    let root = tempfile::tempdir().unwrap();
    let cache = cache(root.path(), u64::MAX);
    let staging = cache.staging().unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    let mut tree = TreeBuilder::new(&staging.tree_dir, &Limits::default(), deadline);
    tree.add_file("sub/a", false, &mut &b"x"[..]).unwrap();
    tree.add_link("dangling", "nothing").unwrap();
    let linked = cache.insert(&staging, tree.finish().unwrap(), "x").unwrap();
    let plain = insert(&cache, "x");
    assert_eq!(linked.folder, plain.folder);
    cache.write_index(&["linked"], &linked).unwrap();
    cache.write_index(&["plain"], &plain).unwrap();
    let link_count = |key: &str| {
        let content = cache.read_index(&[key]).unwrap();
        content.map(|content| content.substitutions.links.len())
    };
    assert_eq!((link_count("linked"), link_count("plain")), (Some(1), Some(0)));

    let released = serde_json::json!({"digest": plain.digest, "revision": "x"});
    cache.store.write_index(&["released"], &released).unwrap();
    assert_eq!(link_count("released"), None);

    // Evict the attachment. The content is in use, so it remains.
    cache.store.evict_for(0, 0).unwrap();
    assert_eq!((link_count("linked"), link_count("plain")), (None, Some(0)));
}
