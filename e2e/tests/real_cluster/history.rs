//! Which applies add an entry to the state history, and what a superseded lock holder can do to it.

use ashlar_port::RunStore;
use ashlar_store::kube::{Attempt, History, Keyring, KubeStore};
use kube::{ResourceExt, api::ListParams};

use crate::{clients::Pausable, fixture::*};

const CHUNKED: usize = 1_000_000;

/// Saves a state, with one object if `size` is not 0, and starts an apply. Returns the serials in the history.
async fn apply(fixture: &Fixture, store: &KubeStore, serial: u64, size: usize, attempt: Attempt) -> Vec<u64> {
    let bytes = state(serial, size);
    store.save(bytes.clone(), 0).await.unwrap();
    let current = ashlar_state::read(&bytes).unwrap();
    store.archive_before(&attempt, &current, 3).await.unwrap();
    Vec::from_iter(fixture.peek().await.history.iter().map(|version| version.serial))
}

fn first(change: &str) -> Attempt {
    Attempt::new(change.to_owned())
}

fn retry(change: &str) -> Attempt {
    first(change).after_failure()
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_use_no_entry() {
    let fixture = fixture().await;
    let (_lock, store, _) = fixture.open().await;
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
            apply(&fixture, &store, serial, size, attempt).await,
            expected,
            "serial {serial}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retry_after_an_upgrade_uses_no_entry() {
    let fixture = fixture().await;
    let (_lock, store, _) = fixture.open().await;
    apply(&fixture, &store, 1, 8, first("a")).await;
    // Earlier releases do not record why a version was archived.
    let params = ListParams::default().labels("ashlar.dev/history-of");
    let mut entry = fixture.secrets().list(&params).await.unwrap().items.remove(0);
    entry.annotations_mut().remove("ashlar.dev/archived-for").unwrap();
    let name = entry.name_any();
    fixture
        .secrets()
        .replace(&name, &Default::default(), &entry)
        .await
        .unwrap();
    assert_eq!(apply(&fixture, &store, 2, 8, retry("a")).await, [1]);
    assert_eq!(apply(&fixture, &store, 3, 0, retry("a")).await, [3, 1]);
}

/// The first key is the active one.
fn use_keys(fixture: &mut Fixture, names: &[&str]) {
    let entries = names
        .iter()
        .map(|name| ((*name).to_owned(), name.repeat(32).into_bytes()));
    let keyring = Keyring::new("state-keys", &entries.collect(), Some(names[0])).unwrap();
    fixture.slot = fixture.slot.clone().with_keyring(keyring);
}

/// Checks that each stored entry has `expected` and needs only `key`, and that each listed one is stored. Returns their number.
async fn readable_entries(fixture: &mut Fixture, key: &str, expected: &[u8], request: isize) -> usize {
    use_keys(fixture, &[key]);
    let history = History::new(&fixture.client, &fixture.slot);
    let (stored, listed) = (history.list().await.unwrap(), fixture.peek().await.history);
    for version in stored.iter().chain(&listed) {
        match history.load(version).await {
            Ok(bytes) => assert!(bytes == expected, "request {request}: the entry differs"),
            Err(error) => panic!("request {request}: {error}"),
        }
    }
    stored.len()
}

// Guards: guarantee a-state-stays-readable
#[tokio::test(flavor = "multi_thread")]
async fn a_superseded_holder_neither_breaks_an_entry_nor_adds_one_with_its_old_key() {
    let bytes = state(1, CHUNKED);
    let current = ashlar_state::read(&bytes).unwrap();
    for (key, does_successor_archive) in [("a", true), ("b", false)] {
        for number in 1.. {
            let mut fixture = fixture().await;
            use_keys(&mut fixture, &["a"]);
            let (pausable, lock) = (Pausable::new(&fixture.client), fixture.lock().await);
            let (old, _) = KubeStore::open(&pausable.client, &lock, None).await.unwrap();
            old.save(bytes.clone(), 0).await.unwrap();
            use_keys(&mut fixture, &[key, "a"]);
            let superseded = async { drop(old.archive(&current, 3).await) };
            let successor = async {
                let (_lock, new, _) = fixture.take_over().await;
                if does_successor_archive {
                    new.archive(&current, 3).await.unwrap();
                }
            };
            if !pausable.interleave(number, superseded, successor).await {
                assert!(number > 8, "only {number} requests were made");
                break;
            }
            let count = readable_entries(&mut fixture, key, &bytes, number).await;
            assert!(count == 1 || !does_successor_archive, "request {number}");
        }
    }
}

// Guards: guarantee a-state-stays-readable
#[tokio::test(flavor = "multi_thread")]
async fn a_superseded_rotation_does_not_outlast_its_reversal() {
    let bytes = state(1, CHUNKED);
    for number in 1.. {
        let mut fixture = fixture().await;
        use_keys(&mut fixture, &["a"]);
        let (lock, store, _) = fixture.open().await;
        store.save(bytes.clone(), 0).await.unwrap();
        store
            .archive(&ashlar_state::read(&bytes).unwrap(), 3)
            .await
            .unwrap();
        store.save(state(2, 0), 0).await.unwrap();
        lock.release().await.unwrap();

        use_keys(&mut fixture, &["b", "a"]);
        let (pausable, lock) = (Pausable::new(&fixture.client), fixture.lock().await);
        use_keys(&mut fixture, &["a", "b"]);
        let rotation = async { drop(KubeStore::open(&pausable.client, &lock, None).await) };
        let reversal = async { drop(fixture.take_over().await) };
        if !pausable.interleave(number, rotation, reversal).await {
            assert!(number > 8, "only {number} requests were made");
            break;
        }
        let count = readable_entries(&mut fixture, "a", &bytes, number).await;
        assert_eq!(count, 1, "request {number}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_superseded_holder_does_not_delete_the_state_or_history_of_its_successor() {
    let bytes = state(1, CHUNKED);
    let current = ashlar_state::read(&bytes).unwrap();
    for number in 1.. {
        let mut fixture = fixture().await;
        use_keys(&mut fixture, &["a"]);
        let (pausable, lock) = (Pausable::new(&fixture.client), fixture.lock().await);
        let (old, _) = KubeStore::open(&pausable.client, &lock, None).await.unwrap();
        apply(&fixture, &old, 1, 0, first("a")).await;
        let deletion = async { drop(old.delete().await) };
        let successor = async {
            let (_lock, new, _) = fixture.take_over().await;
            new.save(bytes.clone(), 0).await.unwrap();
            new.archive(&current, 3).await.unwrap();
        };
        if !pausable.interleave(number, deletion, successor).await {
            assert!(number > 4, "only {number} requests were made");
            break;
        }
        let count = readable_entries(&mut fixture, "a", &bytes, number).await;
        assert_eq!(count, 1, "request {number}");
    }
}
