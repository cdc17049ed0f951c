use std::{fs, path::Path};

use ashlar_port::{Intent, Outcome, Subject};
use ashlar_state::{Journal, Object, Status, encode_journal_object};

use super::{paths::STATE, *};
use crate::recovery::digest;

const APPLY: &str = "OperationTypeApply";

fn state(serial: u64) -> Vec<u8> {
    let state = ashlar_state::State {
        lineage: "l".to_owned(),
        serial,
        ..Default::default()
    };
    ashlar_state::write(&state, "1.15.5").unwrap()
}

fn intent(address: &str) -> Record {
    Record::Intent(Intent {
        subject: Subject::Object(address.parse().unwrap(), None),
        action: "create".to_owned(),
    })
}

fn outcome(address: &str) -> Record {
    let address: ashlar_addr::ResourceInstance = address.parse().unwrap();
    let object = Object {
        schema_version: 0,
        attributes: Arc::from(*b"{}"),
        sensitive: Vec::new(),
        private: Arc::default(),
        status: Status::Ready,
        dependencies: Arc::default(),
        create_before_destroy: false,
        skip_destroy: false,
        is_flat: false,
        identity: None,
    };
    let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
    let object = encode_journal_object(&address, None, &provider, &object).unwrap();
    Record::Outcome(Outcome {
        subject: Subject::Object(address, None),
        object: Some(object),
    })
}

/// The serial, the objects, and the uncertain changes marked with `?`.
fn summarize(recovered: &Recovered) -> String {
    let objects: Vec<String> = recovered
        .state
        .objects()
        .map(|(address, ..)| address.to_string())
        .collect();
    let uncertain: Vec<String> = recovered
        .uncertain
        .iter()
        .map(|intent| format!("{}?", intent.subject))
        .collect();
    format!(
        "{} {}",
        recovered.state.serial,
        [objects, uncertain].concat().join(" ")
    )
}

/// Checks the result of opening the store, and of reading it afterwards without a lock.
async fn check(directory: &Path, expected: &str) {
    let (store, recovered) = FileStore::open(directory, APPLY).await.unwrap();
    assert_eq!(summarize(&recovered), expected);
    drop(store);
    assert_eq!(summarize(&FileStore::peek(directory).await.unwrap()), expected);
}

#[tokio::test]
async fn an_interrupted_run_is_recovered() {
    let directory = tempfile::tempdir().unwrap();
    let (store, recovered) = FileStore::open(directory.path(), APPLY).await.unwrap();
    assert_eq!(summarize(&recovered), "0 ");
    store.save(state(1), 0).await.unwrap();
    store.journal(vec![intent("t.a"), intent("t.b")]).await.unwrap();
    store.journal(vec![outcome("t.a")]).await.unwrap();
    drop(store);
    assert_eq!(
        summarize(&FileStore::peek(directory.path()).await.unwrap()),
        "1 t.a t.b?"
    );
    // The next run saves the recovered state immediately, which makes it visible to Terraform.
    let (store, recovered) = FileStore::open(directory.path(), APPLY).await.unwrap();
    assert_eq!(
        (summarize(&recovered).as_str(), recovered.changed),
        ("2 t.a t.b?", false)
    );
    let stored = fs::read(directory.path().join(STATE)).unwrap();
    assert_eq!(ashlar_state::read(&stored).unwrap(), recovered.state);
    assert_eq!(
        fs::read(directory.path().join("terraform.tfstate.backup")).unwrap(),
        state(1)
    );
    // Uncertain changes survive a save.
    store.journal(vec![intent("t.c")]).await.unwrap();
    store.save(state(3), 1).await.unwrap();
    drop(store);
    check(directory.path(), "3 t.b? t.c?").await;
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.journal(vec![outcome("t.b"), outcome("t.c")]).await.unwrap();
    store.save(state(4), 2).await.unwrap();
    drop(store);
    check(directory.path(), "4 ").await;
    assert!(!directory.path().join(".ashlar/journal.jsonl").exists());
}

#[tokio::test]
async fn a_journal_is_not_replayed_over_a_replaced_state() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join(STATE);
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.save(state(1), 0).await.unwrap();
    store
        .journal(vec![intent("t.a"), outcome("t.a"), intent("t.b")])
        .await
        .unwrap();
    drop(store);
    // Terraform replaces the state.
    fs::write(&path, state(7)).unwrap();
    for _ in 0..2 {
        let (store, recovered) = FileStore::open(directory.path(), APPLY).await.unwrap();
        assert_eq!(summarize(&recovered), "7 t.a? t.b?");
        drop(store);
    }
    assert_eq!(fs::read(&path).unwrap(), state(7));
    let recovered = FileStore::peek(directory.path()).await.unwrap();
    assert!(!recovered.changed);
    // A user resolves one change. The journal now applies to Terraform's state.
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.journal(vec![outcome("t.a")]).await.unwrap();
    drop(store);
    check(directory.path(), "8 t.a t.b?").await;
}

#[tokio::test]
async fn a_replaced_state_causes_a_warning() {
    let directory = tempfile::tempdir().unwrap();
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.journal(vec![intent("t.a"), outcome("t.a")]).await.unwrap();
    drop(store);
    fs::write(directory.path().join(STATE), state(7)).unwrap();
    let message = FileStore::peek(directory.path())
        .await
        .unwrap()
        .warnings
        .to_string();
    assert!(
        message.contains("after an interrupted run") && message.contains("t.a (create)"),
        "{message}"
    );
}

#[tokio::test]
async fn saved_records_are_not_replayed_after_a_crash() {
    let directory = tempfile::tempdir().unwrap();
    let journal = directory.path().join(".ashlar/journal.jsonl");
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.journal(vec![intent("t.a"), outcome("t.a")]).await.unwrap();
    let before = fs::read(&journal).unwrap();
    let mut model = Journal::read(&before).unwrap().0;
    let mark = model.saving(&digest(&state(1)), 2).unwrap();
    store.save(state(1), 2).await.unwrap();
    drop(store);
    check(directory.path(), "1 ").await;
    fs::write(&journal, [before.clone(), mark].concat()).unwrap();
    check(directory.path(), "1 ").await;
    fs::remove_file(directory.path().join(STATE)).unwrap();
    fs::write(&journal, before).unwrap();
    check(directory.path(), "1 t.a").await;
}

#[tokio::test]
async fn an_incomplete_line_is_truncated_before_appending() {
    let directory = tempfile::tempdir().unwrap();
    let journal = directory.path().join(".ashlar/journal.jsonl");
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.journal(vec![intent("t.a"), intent("t.b")]).await.unwrap();
    drop(store);
    let bytes = fs::read(&journal).unwrap();
    fs::write(&journal, &bytes[..bytes.len() - 5]).unwrap();
    check(directory.path(), "0 t.a?").await;
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.journal(vec![intent("t.c")]).await.unwrap();
    drop(store);
    check(directory.path(), "0 t.a? t.c?").await;
    // The same applies to a truncated header or first record.
    let bytes = fs::read(&journal).unwrap();
    let first = bytes.iter().position(|byte| *byte == b'\n').unwrap();
    for cut in [5, first, first + 1, first + 9] {
        fs::write(&journal, &bytes[..cut]).unwrap();
        let (store, recovered) = FileStore::open(directory.path(), APPLY).await.unwrap();
        assert_eq!(summarize(&recovered), "0 ");
        store.journal(vec![intent("t.d")]).await.unwrap();
        drop(store);
        check(directory.path(), "0 t.d?").await;
    }
}

#[tokio::test]
async fn the_lock_is_exclusive() {
    let directory = tempfile::tempdir().unwrap();
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.save(state(1), 0).await.unwrap();
    let message = fs::read_to_string(directory.path().join(".terraform.tfstate.lock.info")).unwrap();
    assert_eq!(LockInfo::from_json(&message).unwrap().operation, APPLY);
    let diags = FileStore::open(directory.path(), "OperationTypePlan")
        .await
        .map(drop)
        .unwrap_err();
    assert!(
        diags
            .iter()
            .any(|diag| diag.summary == lock::SUMMARY && diag.detail.contains(APPLY)),
        "{diags}"
    );
    drop(store);
    assert!(!directory.path().join(".terraform.tfstate.lock.info").exists());
    FileStore::open(directory.path(), APPLY).await.map(drop).unwrap();
}

#[tokio::test]
async fn a_held_lock_is_distinguished_from_an_unusable_lock_file() {
    let directory = tempfile::tempdir().unwrap();
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    let result = FileStore::try_open(directory.path(), APPLY).await.map(drop);
    assert!(matches!(result, Err(OpenError::Locked(_))), "{result:?}");

    let lock_file = store.inner.lock().paths.data_dir.join("lock");
    drop(store);
    fs::remove_file(&lock_file).unwrap();
    fs::create_dir(&lock_file).unwrap();
    let result = FileStore::try_open(directory.path(), APPLY).await.map(drop);
    assert!(matches!(result, Err(OpenError::Failed(_))), "{result:?}");
}

#[tokio::test]
async fn only_the_owner_can_read_the_state_and_journal() {
    use std::os::unix::fs::PermissionsExt;
    let directory = tempfile::tempdir().unwrap();
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    store.save(state(1), 0).await.unwrap();
    store.journal(vec![intent("t.a")]).await.unwrap();
    for file in ["terraform.tfstate", ".ashlar/journal.jsonl"] {
        let mode = fs::metadata(directory.path().join(file))
            .unwrap()
            .permissions()
            .mode();
        assert_eq!(mode & 0o077, 0, "{file}");
    }
}

#[tokio::test]
async fn a_corrupt_state_is_rejected_and_left_unchanged() {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join(STATE), "{").unwrap();
    assert!(FileStore::open(directory.path(), APPLY).await.is_err());
    assert_eq!(fs::read(directory.path().join(STATE)).unwrap(), b"{");
}

#[tokio::test]
async fn each_manual_edit_has_its_own_backup() {
    let directory = tempfile::tempdir().unwrap();
    for serial in 1..=4 {
        let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
        store.use_timestamped_backup().await.unwrap();
        store.save(state(serial), 0).await.unwrap();
    }
    let files = fs::read_dir(directory.path())
        .unwrap()
        .map(|file| file.unwrap().path());
    assert_eq!(
        files
            .filter(|file| file.extension().is_some_and(|end| end == "backup"))
            .count(),
        3
    );
}

#[tokio::test]
async fn a_streamed_state_replaces_the_file_only_if_it_is_complete() {
    let directory = tempfile::tempdir().unwrap();
    let read = |suffix: &str| fs::read(directory.path().join(format!("{STATE}{suffix}"))).ok();
    fs::write(directory.path().join(STATE), state(1)).unwrap();
    let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
    let encoder = |result: Result<(), Diags>| -> StateEncoder {
        Box::new(move |sink: &mut dyn FnMut(&[u8])| {
            state(2).chunks(7).for_each(sink);
            result
        })
    };
    let failure = Err(Diag::error("Failed to serialize state", "").into());
    assert!(store.save_streamed(encoder(failure), 0).await.is_err());
    assert_eq!(
        [read(""), read(".new"), read(".backup")],
        [Some(state(1)), None, None]
    );
    store.save_streamed(encoder(Ok(())), 0).await.unwrap();
    // The journal names the state by the digest of all pieces.
    store.journal(vec![outcome("t.a")]).await.unwrap();
    drop(store);
    assert_eq!([read(""), read(".backup")], [Some(state(2)), Some(state(1))]);
    check(directory.path(), "3 t.a").await;
}

#[tokio::test]
async fn an_unchanged_or_empty_state_has_no_backup() {
    for initial in [state(1), Vec::new()] {
        let directory = tempfile::tempdir().unwrap();
        fs::write(directory.path().join(STATE), initial).unwrap();
        let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
        store.save(state(1), 0).await.unwrap();
        assert!(!directory.path().join("terraform.tfstate.backup").exists());
    }
}

#[tokio::test]
async fn a_reader_holds_the_lock_and_saves_an_interrupted_run() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join(STATE);
    fs::write(&path, state(1)).unwrap();
    for (expected, serial) in [("1 ", 1), ("2 t.a", 2)] {
        let (lock, recovered) = StateLock::try_open(directory.path(), "OperationTypePlan")
            .await
            .unwrap();
        assert_eq!(summarize(&recovered), expected);
        let result = FileStore::try_open(directory.path(), APPLY).await.map(drop);
        assert!(matches!(result, Err(OpenError::Locked(_))), "{result:?}");
        drop(lock);
        assert_eq!(
            ashlar_state::read(&fs::read(&path).unwrap()).unwrap().serial,
            serial
        );
        let (store, _) = FileStore::open(directory.path(), APPLY).await.unwrap();
        store.journal(vec![outcome("t.a")]).await.unwrap();
    }
}
