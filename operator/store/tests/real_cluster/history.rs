//! Which applies add an entry to the state history, and what a superseded lock holder can do to it.

use ashlar_port::RunStore;
use ashlar_store::kube::{Attempt, History, Keyring, KubeStore};
use kube::{ResourceExt, api::ListParams};

use crate::{clients::Pausable, world::*};

const CHUNKED: usize = 1_000_000;

/// Saves a state, with one object if `size` is not 0, and starts an apply. Returns the serials in the history.
async fn apply(world: &World, store: &KubeStore, serial: u64, size: usize, attempt: Attempt) -> Vec<u64> {
    let bytes = state(serial, size);
    store.save(bytes.clone(), 0).await.unwrap();
    let current = ashlar_state::read(&bytes).unwrap();
    store.archive_before(&attempt, &current, 3).await.unwrap();
    Vec::from_iter(world.peek().await.history.iter().map(|version| version.serial))
}

fn first(change: &str) -> Attempt {
    Attempt::new(change.to_owned())
}

fn retry(change: &str) -> Attempt {
    first(change).after_failure()
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_use_no_entry() {
    let world = world().await;
    let (_lock, store, _) = world.open().await;
    for (serial, size, attempt, expected) in [
        (1, 0, first("a"), &[1][..]),
        // The first attempt has created an object.
        (2, 8, retry("a"), &[1]),
        (3, 8, retry("a"), &[1]),
        (4, 8, retry("fix"), &[4, 1]),
        // Only the attributes of the object differ.
        (5, 8, retry("second fix"), &[4, 1]),
        (6, 8, retry("second fix"), &[4, 1]),
        // A drift correction after a success.
        (7, 8, first("second fix"), &[7, 4, 1]),
    ] {
        assert_eq!(
            apply(&world, &store, serial, size, attempt).await,
            expected,
            "serial {serial}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retry_after_an_upgrade_uses_no_entry() {
    let world = world().await;
    let (_lock, store, _) = world.open().await;
    apply(&world, &store, 1, 8, first("a")).await;
    // Earlier releases do not record why a version was archived.
    let params = ListParams::default().labels("ashlar.dev/history-of");
    let mut entry = world.secrets().list(&params).await.unwrap().items.remove(0);
    entry.annotations_mut().remove("ashlar.dev/archived-for").unwrap();
    let name = entry.name_any();
    world
        .secrets()
        .replace(&name, &Default::default(), &entry)
        .await
        .unwrap();
    assert_eq!(apply(&world, &store, 2, 8, retry("a")).await, [1]);
    assert_eq!(apply(&world, &store, 3, 0, retry("a")).await, [3, 1]);
}

/// The first key is the active one.
fn use_keys(world: &mut World, names: &[&str]) {
    let entries = names
        .iter()
        .map(|name| ((*name).to_owned(), name.repeat(32).into_bytes()));
    let keyring = Keyring::new("state-keys", &entries.collect(), Some(names[0])).unwrap();
    world.slot = world.slot.clone().with_keyring(keyring);
}

/// Checks that each stored entry has `expected` and needs only `key`, and that each listed one is stored. Returns their number.
async fn readable_entries(world: &mut World, key: &str, expected: &[u8], request: isize) -> usize {
    use_keys(world, &[key]);
    let history = History::new(&world.client, &world.slot);
    let (stored, listed) = (history.list().await.unwrap(), world.peek().await.history);
    for version in stored.iter().chain(&listed) {
        match history.load(version).await {
            Ok(bytes) => assert!(bytes == expected, "request {request}: the entry differs"),
            Err(error) => panic!("request {request}: {error}"),
        }
    }
    stored.len()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_superseded_holder_neither_breaks_an_entry_nor_adds_one_with_its_old_key() {
    let bytes = state(1, CHUNKED);
    let current = ashlar_state::read(&bytes).unwrap();
    for (key, does_successor_archive) in [("a", true), ("b", false)] {
        for number in 1.. {
            let mut world = world().await;
            use_keys(&mut world, &["a"]);
            let (pausable, lock) = (Pausable::new(&world.client), world.lock().await);
            let (old, _) = KubeStore::open(&pausable.client, &lock, None).await.unwrap();
            old.save(bytes.clone(), 0).await.unwrap();
            use_keys(&mut world, &[key, "a"]);
            let superseded = async { drop(old.archive(&current, 3).await) };
            let successor = async {
                let (_lock, new, _) = world.take_over().await;
                if does_successor_archive {
                    new.archive(&current, 3).await.unwrap();
                }
            };
            if !pausable.interleave(number, superseded, successor).await {
                assert!(number > 8, "only {number} requests were made");
                break;
            }
            let count = readable_entries(&mut world, key, &bytes, number).await;
            assert!(count == 1 || !does_successor_archive, "request {number}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_superseded_rotation_does_not_outlast_its_reversal() {
    let bytes = state(1, CHUNKED);
    for number in 1.. {
        let mut world = world().await;
        use_keys(&mut world, &["a"]);
        let (lock, store, _) = world.open().await;
        store.save(bytes.clone(), 0).await.unwrap();
        store
            .archive(&ashlar_state::read(&bytes).unwrap(), 3)
            .await
            .unwrap();
        store.save(state(2, 0), 0).await.unwrap();
        lock.release().await.unwrap();

        use_keys(&mut world, &["b", "a"]);
        let (pausable, lock) = (Pausable::new(&world.client), world.lock().await);
        use_keys(&mut world, &["a", "b"]);
        let rotation = async { drop(KubeStore::open(&pausable.client, &lock, None).await) };
        let reversal = async { drop(world.take_over().await) };
        if !pausable.interleave(number, rotation, reversal).await {
            assert!(number > 8, "only {number} requests were made");
            break;
        }
        let count = readable_entries(&mut world, "a", &bytes, number).await;
        assert_eq!(count, 1, "request {number}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_superseded_holder_does_not_delete_the_state_or_history_of_its_successor() {
    let bytes = state(1, CHUNKED);
    let current = ashlar_state::read(&bytes).unwrap();
    for number in 1.. {
        let mut world = world().await;
        use_keys(&mut world, &["a"]);
        let (pausable, lock) = (Pausable::new(&world.client), world.lock().await);
        let (old, _) = KubeStore::open(&pausable.client, &lock, None).await.unwrap();
        apply(&world, &old, 1, 0, first("a")).await;
        let deletion = async { drop(old.delete().await) };
        let successor = async {
            let (_lock, new, _) = world.take_over().await;
            new.save(bytes.clone(), 0).await.unwrap();
            new.archive(&current, 3).await.unwrap();
        };
        if !pausable.interleave(number, deletion, successor).await {
            assert!(number > 4, "only {number} requests were made");
            break;
        }
        let count = readable_entries(&mut world, "a", &bytes, number).await;
        assert_eq!(count, 1, "request {number}");
    }
}
