//! Encrypted states, their journals and their history.

use std::{collections::BTreeMap, path::Path};

use ashlar_port::RunStore;
use ashlar_store::{
    CompletedOperation,
    kube::{
        History, KeyCopy, Keyring, KubeStore, OperatorKey, Slot, delete_leftovers, is_held, move_state,
        move_state_with_keys, peek,
    },
};
use k8s_openapi::{ByteString, api::core::v1::Secret};
use kube::{ResourceExt, api::ObjectMeta};

use crate::fixture::*;

const KEYS: &str = "state-keys";
const LARGE: usize = 1_000_000;

fn entries(names: &[&str]) -> BTreeMap<String, Vec<u8>> {
    names
        .iter()
        .map(|name| ((*name).to_owned(), name.repeat(32).into()))
        .collect()
}

fn use_keys(fixture: &mut Fixture, names: &[&str], active: Option<&str>) {
    fixture.slot = fixture
        .slot
        .clone()
        .with_keyring(Keyring::new(KEYS, &entries(names), active).unwrap());
}

/// A slot without a keyring, as the CLI creates it.
fn without_keys(namespace: &str) -> Slot {
    Slot::new(namespace, "default", "sample", BTreeMap::new()).unwrap()
}

async fn create(fixture: &Fixture, secret: &Secret) {
    fixture
        .secrets()
        .create(&Default::default(), secret)
        .await
        .unwrap();
}

async fn create_key_secret(fixture: &Fixture, name: &str) {
    let data = entries(&[name])
        .into_iter()
        .map(|(name, key)| (name, ByteString(key)));
    let secret = Secret {
        metadata: ObjectMeta {
            name: Some(KEYS.to_owned()),
            ..ObjectMeta::default()
        },
        data: Some(data.collect()),
        ..Secret::default()
    };
    create(fixture, &secret).await;
}

/// Stores serial 2, serial 1 in the history, and a journal with a completed and an uncertain change.
async fn populate(fixture: &Fixture, size: usize) {
    let (lock, store, _) = fixture.open().await;
    let first = state(1, size);
    store.save(first.clone(), 0).await.unwrap();
    store
        .archive(&ashlar_state::read(&first).unwrap(), 3)
        .await
        .unwrap();
    let operation = CompletedOperation {
        name: "repair".to_owned(),
        uid: "1".to_owned(),
    };
    store.save_operation(&state(2, size), 0, operation).await.unwrap();
    let records = vec![intent("t.done"), outcome("t.done", size + 16), intent("t.open")];
    store.journal(records).await.unwrap();
    lock.release().await.unwrap();
}

async fn archived_serials(fixture: &Fixture) -> Vec<u64> {
    let (history, mut serials) = (History::new(&fixture.client, &fixture.slot), Vec::new());
    for version in history.list().await.unwrap() {
        serials.push(
            ashlar_state::read(&history.load(&version).await.unwrap())
                .unwrap()
                .serial,
        );
    }
    serials
}

async fn reopen(fixture: &Fixture) {
    assert!(fixture.peek().await.needs_reencryption);
    let (lock, store, _) = fixture.open().await;
    store.close().await.unwrap();
    lock.release().await.unwrap();
    assert!(!fixture.peek().await.needs_reencryption);
}

async fn has_plaintext(fixture: &Fixture) -> bool {
    let secrets = fixture.secrets().list(&Default::default()).await.unwrap();
    let mut values = secrets
        .into_iter()
        .flat_map(|secret| secret.data.unwrap_or_default().into_values());
    values.any(|value| {
        value.0.starts_with(&[0x1f, 0x8b, 8, 0]) || String::from_utf8_lossy(&value.0).contains("t.open")
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn encrypting_rotating_and_decrypting_cover_the_journal_and_history() {
    for (size, big) in [(0, ""), (LARGE, "t.big ")] {
        let mut fixture = fixture().await;
        populate(&fixture, size).await;
        assert!(has_plaintext(&fixture).await);
        for (names, active) in [(&["a"][..], Some("a")), (&["a", "b"], Some("b")), (&["b"], None)] {
            use_keys(&mut fixture, names, active);
            reopen(&fixture).await;
            // Only the active key is needed from now on.
            use_keys(&mut fixture, active.as_slice(), active);
            let recovered = fixture.peek().await;
            assert_eq!(summarize(&recovered), format!("3 {big}t.done t.open?"));
            assert_eq!(recovered.encryption_key.as_deref(), active);
            assert_eq!(archived_serials(&fixture).await, [1]);
            assert_eq!(has_plaintext(&fixture).await, active.is_none());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_key_is_an_error_even_before_the_first_save() {
    let mut fixture = fixture().await;
    use_keys(&mut fixture, &["a"], Some("a"));
    let (lock, store, _) = fixture.open().await;
    store.journal(vec![intent("t.open")]).await.unwrap();
    lock.release().await.unwrap();
    let cli = without_keys(&fixture.namespace);
    use_keys(&mut fixture, &["b"], Some("b"));
    for slot in [&fixture.slot, &cli, &cli.clone().with_keyring(Keyring::default())] {
        let error = format!("{:?}", peek(&fixture.client, slot).await.unwrap_err());
        assert!(error.contains("it is encrypted"), "{error}");
    }
    let lock = fixture.lock().await;
    assert!(KubeStore::open(&fixture.client, &lock, None).await.is_err());
    lock.release().await.unwrap();

    create_key_secret(&fixture, "a").await;
    fixture.slot = cli;
    let (_lock, store, recovered) = fixture.open().await;
    assert_eq!(summarize(&recovered), "0 t.open?");
    store.save(state(1, 0), 0).await.unwrap();
    assert!(!has_plaintext(&fixture).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_encrypted_state_is_moved_with_or_without_its_key() {
    for has_key in [true, false] {
        let (mut origin, mut target) = (fixture().await, fixture().await);
        use_keys(&mut origin, &["a"], Some("a"));
        populate(&origin, LARGE).await;
        if has_key {
            create_key_secret(&origin, "a").await;
        }
        let (from, to) = (without_keys(&origin.namespace), without_keys(&target.namespace));
        assert!(
            move_state(&origin.client, &origin.presence, &from, &to)
                .await
                .unwrap()
        );
        assert_eq!(peek(&target.client, &to).await.is_ok(), has_key);
        use_keys(&mut target, &["a"], Some("a"));
        assert_eq!(summarize(&target.peek().await), "2 t.big t.done t.open?");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn spare_keys_open_a_moved_state_whose_key_was_deleted_or_replaced() {
    let key = OperatorKey::new([7; 32]);
    for replacement in [None, Some("b")] {
        let (mut origin, target) = (fixture().await, fixture().await);
        use_keys(&mut origin, &["a"], Some("a"));
        populate(&origin, 0).await;
        if let Some(name) = replacement {
            create_key_secret(&origin, name).await;
        }
        let (from, to) = (without_keys(&origin.namespace), without_keys(&target.namespace));
        let copy = KeyCopy::new(&origin.client, &key, &from);
        copy.save(b"content").await.unwrap();
        let spare = entries(&["a"]);
        let moved = move_state_with_keys(&origin.client, &origin.presence, &from, &to, &spare).await;
        assert!(moved.unwrap());
        delete_leftovers(&origin.client, &origin.namespace).await.unwrap();

        assert_eq!(
            summarize(&peek(&target.client, &to).await.unwrap()),
            "2 t.done t.open?"
        );
        assert_eq!(copy.load().await.unwrap(), None);
        assert_eq!(copy.moved_to(to).load().await.unwrap(), Some(b"content".to_vec()));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_copy_of_the_keys_is_held_and_opens_only_for_its_state_and_installation() {
    let (fixture, key) = (fixture().await, OperatorKey::new([7; 32]));
    let copy = KeyCopy::new(&fixture.client, &key, &fixture.slot);
    for content in ["first", "second"] {
        copy.save(content.as_bytes()).await.unwrap();
        assert_eq!(copy.load().await.unwrap(), Some(content.as_bytes().to_vec()));
    }
    let secrets = fixture.secrets().list(&Default::default()).await.unwrap().items;
    assert!(matches!(&secrets[..], [secret] if is_held(&secret.metadata)));

    for other in [
        KeyCopy::new(&fixture.client, &OperatorKey::new([8; 32]), &fixture.slot),
        KeyCopy::new(&fixture.client, &key, &without_keys("other")).moved_to(fixture.slot.clone()),
    ] {
        assert_eq!(other.load().await.unwrap(), None);
    }
    for _ in 0..2 {
        copy.remove().await.unwrap();
        assert_eq!(copy.load().await.unwrap(), None);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_history_retains_the_newest_states_and_is_deleted_with_the_state() {
    let fixture = fixture().await;
    let (_lock, store, _) = fixture.open().await;
    for (serial, size, limit, expected) in [
        (1, LARGE, 2, &[1][..]),
        (1, 0, 2, &[1]),
        (2, LARGE, 2, &[2, 1]),
        (3, 0, 2, &[3, 2]),
        (4, 0, 0, &[]),
        (5, LARGE, 1, &[5]),
    ] {
        let bytes = state(serial, size);
        store.save(bytes.clone(), 0).await.unwrap();
        store
            .archive(&ashlar_state::read(&bytes).unwrap(), limit)
            .await
            .unwrap();
        assert_eq!(archived_serials(&fixture).await, expected);
        assert_eq!(
            Vec::from_iter(fixture.peek().await.history.iter().map(|version| version.serial)),
            expected
        );
    }
    store.delete().await.unwrap();
    assert_eq!(
        fixture.secrets().list(&Default::default()).await.unwrap().items,
        []
    );
}

/// Records the fixture if it does not exist. It must never be recorded again.
// Guards: format v3/encrypted-state.json
#[tokio::test(flavor = "multi_thread")]
async fn the_first_encrypted_format_opens() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/upgrade/v3/encrypted-state.json");
    if std::env::var_os("ASHLAR_RECORD_FIXTURE").is_some() && !path.exists() {
        let mut fixture = fixture().await;
        use_keys(&mut fixture, &["a"], Some("a"));
        populate(&fixture, 0).await;
        let mut secrets = fixture.secrets().list(&Default::default()).await.unwrap().items;
        for secret in &mut secrets {
            secret.metadata = ObjectMeta {
                name: Some(secret.name_any()),
                labels: secret.metadata.labels.take(),
                annotations: secret.metadata.annotations.take(),
                ..ObjectMeta::default()
            };
        }
        std::fs::write(&path, serde_json::to_string_pretty(&secrets).unwrap() + "\n").unwrap();
    }
    let mut fixture = fixture().await;
    for secret in serde_json::from_slice::<Vec<Secret>>(&std::fs::read(path).unwrap()).unwrap() {
        create(&fixture, &secret).await;
    }
    use_keys(&mut fixture, &["a"], Some("a"));
    let recovered = fixture.peek().await;
    assert_eq!(summarize(&recovered), "2 t.done t.open?");
    assert_eq!(
        (
            &*recovered.operations[0].name,
            recovered.history[0].serial,
            recovered.needs_reencryption
        ),
        ("repair", 1, false)
    );
    assert_eq!(archived_serials(&fixture).await, [1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_owner_references_of_format_1_are_removed() {
    let fixture = fixture().await;
    let (lock, store, _) = fixture.open().await;
    store.save(state(1, LARGE), 0).await.unwrap();
    store.journal(vec![intent("t.open")]).await.unwrap();
    lock.release().await.unwrap();
    let owner = fixture.owner().await;
    for mut secret in fixture.secrets().list(&Default::default()).await.unwrap() {
        if secret.name_any() != STATE {
            secret.owner_references_mut().push(owner.clone());
            fixture
                .secrets()
                .replace(&secret.name_any(), &Default::default(), &secret)
                .await
                .unwrap();
        }
    }
    let (_lock, store, _) = fixture.open().await;
    store.close().await.unwrap();
    let secrets = fixture.secrets().list(&Default::default()).await.unwrap();
    assert!(secrets.items.len() > 3 && secrets.iter().all(|secret| secret.owner_references().is_empty()));
}
