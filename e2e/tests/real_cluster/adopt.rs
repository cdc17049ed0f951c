//! Adopting a retained state, with an interruption at each write and a pause at each request.

use std::{collections::BTreeMap, time::Duration};

use ashlar_diag::Diags;
use ashlar_port::{RunStore, StopFlag};
use ashlar_store::{
    StateOwner,
    kube::{
        History, KeyCopy, Keyring, KubeStore, OperatorKey, Slot, StateEntry, adopt_state, is_adopted_from,
        lock_exists, lock_holder, pull,
    },
};
use k8s_openapi::api::core::v1::Secret;
use kube::{Client, ResourceExt};
use serde_json::json;

use crate::{
    clients::{Pausable, interrupting},
    fixture::*,
};

const KEYS: &str = "state-keys";
const RECORD: &str = r#"{"providers":[]}"#;
const CHUNKED: usize = 1_000_000;

/// A namespace whose state is encrypted with a key that consists of this letter.
async fn encrypted(letter: &str) -> Fixture {
    let (mut fixture, key) = (fixture().await, letter.repeat(32));
    let secret = json!({"metadata": {"name": KEYS}, "stringData": {"key": key}});
    let secret: Secret = serde_json::from_value(secret).unwrap();
    fixture
        .secrets()
        .create(&Default::default(), &secret)
        .await
        .unwrap();
    let keyring = Keyring::new(KEYS, &[("key".to_owned(), key.into_bytes())].into(), Some("key"));
    let slot = Slot::new(&fixture.namespace, "default", "sample", BTreeMap::new()).unwrap();
    fixture.slot = slot.with_keyring(keyring.unwrap());
    fixture
}

/// Leaves a state with a history, a record, a copy of its keys, and a journal with a completed and an uncertain change.
async fn retain(fixture: &Fixture, size: usize) -> StateEntry {
    let owner = StateOwner {
        name: "earlier".to_owned(),
        uid: "1".to_owned(),
    };
    let lock = fixture.lock().await;
    let (store, _) = KubeStore::open(&fixture.client, &lock, Some(owner))
        .await
        .unwrap();
    let first = state(1, 0);
    store.save(first.clone(), 0).await.unwrap();
    store
        .archive(&ashlar_state::read(&first).unwrap(), 3)
        .await
        .unwrap();
    store.save(state(2, size), 0).await.unwrap();
    store.set_record(RECORD.to_owned());
    store.begin("sha256:plan").await.unwrap();
    let records = vec![intent("t.done"), outcome("t.done", 1), intent("t.open")];
    store.journal(records).await.unwrap();
    lock.release().await.unwrap();
    let copy = KeyCopy::new(&fixture.client, &OperatorKey::new([7; 32]), &fixture.slot);
    copy.save(b"keys").await.unwrap();
    StateEntry::from_metadata(&fixture.secrets().get(STATE).await.unwrap().metadata).unwrap()
}

async fn adopt(client: &Client, source: &StateEntry, target: &Fixture) -> Result<(), Diags> {
    let merge = |adopted: Option<&str>, _: Option<&str>| adopted.map(str::to_owned);
    adopt_state(
        client,
        source,
        &target.slot,
        "later",
        Duration::ZERO,
        &StopFlag::new(),
        &merge,
    )
    .await
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test(flavor = "multi_thread")]
async fn an_adoption_can_be_repeated_after_any_write() {
    let rival = encrypted("r").await;
    for allowed in 0.. {
        let (from, to) = (encrypted("a").await, encrypted("b").await);
        let source = retain(&from, CHUNKED).await;
        let before = pull(&from.client, &from.slot).await.unwrap();
        let result = adopt(&interrupting(&from.client, allowed), &source, &to).await;
        if let Err(error) = &result {
            assert!(error.to_string().contains("interrupted"), "{error}");
            let copy = to.peek().await;
            if !copy.state.lineage.is_empty() {
                assert_eq!(
                    copy.uncertain, before.recovered.uncertain,
                    "after {allowed} writes"
                );
                let error = adopt(&from.client, &source, &rival).await.unwrap_err();
                assert!(error.to_string().contains("Repeat that command"), "{error}");
            }
            adopt(&from.client, &source, &to).await.unwrap();
        }

        let after = pull(&to.client, &to.slot).await.unwrap();
        assert!(
            after.bytes == before.bytes,
            "the state differs after {allowed} writes"
        );
        let after = after.recovered;
        assert_eq!(after.uncertain, before.recovered.uncertain);
        assert_eq!(after.record.as_deref(), Some(RECORD));
        assert_eq!(after.begun.as_deref(), Some("sha256:plan"));
        assert_eq!(after.owner.unwrap().name, "later");
        assert!(after.encryption_key.is_some() && !after.needs_reencryption);
        assert!(
            is_adopted_from(&to.client, &to.slot, &from.namespace, STATE)
                .await
                .unwrap()
        );
        let left = from.secrets().list_metadata(&Default::default()).await.unwrap();
        assert_eq!(Vec::from_iter(left.iter().map(ResourceExt::name_any)), [KEYS]);
        assert!(!lock_exists(&from.client, &from.slot).await.unwrap());
        if result.is_ok() {
            assert!(allowed > 8, "only {allowed} writes were interrupted");
            break;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_adoption_changes_neither_state() {
    let (from, occupied, plain) = (encrypted("a").await, encrypted("b").await, fixture().await);
    let source = retain(&from, 0).await;
    retain(&occupied, 16).await;
    let before = (
        summarize(&from.peek().await),
        occupied.peek().await.state.objects().count(),
    );
    let rejection = async |target: &Fixture| {
        adopt(&from.client, &source, target)
            .await
            .unwrap_err()
            .to_string()
    };
    assert!(rejection(&occupied).await.contains("never overwritten"));
    assert!(rejection(&plain).await.contains("is encrypted"));
    assert!(rejection(&from).await.contains("both the source and the target"));
    let free = encrypted("c").await;
    for locked in [&from, &free] {
        let lock = locked.lock().await;
        assert!(rejection(&free).await.contains(lock.id()));
        lock.release().await.unwrap();
    }
    assert_eq!(
        (
            summarize(&from.peek().await),
            occupied.peek().await.state.objects().count()
        ),
        before
    );
    adopt(&from.client, &source, &free).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_key_can_be_in_the_targets_secret_alone() {
    let (from, other, same) = (encrypted("a").await, encrypted("b").await, encrypted("a").await);
    let source = retain(&from, 0).await;
    from.secrets().delete(KEYS, &Default::default()).await.unwrap();
    let error = adopt(&from.client, &source, &other).await.unwrap_err();
    assert!(error.to_string().contains("Restore the original key"), "{error}");
    adopt(&from.client, &source, &same).await.unwrap();
    assert!(summarize(&same.peek().await).ends_with("t.done t.open?"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paused_adoption_deletes_nothing_that_a_successor_has_written() {
    let (archived, current) = (state(8, 0), state(9, CHUNKED));
    let mut expiring_locks = 0;
    for number in 1.. {
        let (from, to) = (encrypted("a").await, encrypted("b").await);
        let source = retain(&from, 0).await;
        let pausable = Pausable::new(&from.client);
        let adoption = async { drop(adopt(&pausable.client, &source, &to).await) };
        let successor = async {
            for locked in [&from, &to] {
                if let Some(holder) = lock_holder(&locked.client, &locked.slot).await.unwrap() {
                    assert!(holder.can_expire(), "{holder}");
                    expiring_locks += 1;
                }
            }
            let (_lock, store, _) = from.take_over().await;
            store.save(archived.clone(), 0).await.unwrap();
            store
                .archive(&ashlar_state::read(&archived).unwrap(), 1)
                .await
                .unwrap();
            store.save(current.clone(), 0).await.unwrap();
            store.journal(vec![intent("t.new")]).await.unwrap();
        };
        if !pausable.interleave(number, adoption, successor).await {
            break;
        }
        let recovered = from.peek().await;
        let summary = summarize(&recovered);
        assert!(
            summary.starts_with("9 t.big") && summary.contains("t.new?"),
            "request {number}: {summary}"
        );
        let history = History::new(&from.client, &from.slot);
        assert_eq!(
            history.load(&recovered.history[0]).await.unwrap(),
            archived,
            "request {number}"
        );
    }
    assert!(expiring_locks > 20, "only {expiring_locks} locks were seen");
}
