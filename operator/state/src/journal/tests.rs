//! Tests of recovery from complete and torn journals.

use std::sync::Arc;

use ashlar_port::{ActionInvocation, Moved};

use super::*;
use crate::{Object, Status};

fn intent(address: &str) -> Record {
    Record::Intent(Intent {
        subject: Subject::Object(address.parse().unwrap(), None),
        action: "create".to_owned(),
    })
}

fn invoked(by: Option<&str>) -> Subject {
    Subject::Action(ActionInvocation {
        action: "action.t.f[0]".parse().unwrap(),
        by: by.map(|by| by.parse().unwrap()),
    })
}

fn object(id: &str) -> Object {
    Object {
        schema_version: 0,
        attributes: format!("{{\"id\":\"{id}\"}}").into_bytes().into(),
        sensitive: Vec::new(),
        private: Arc::from(*b"p"),
        status: Status::Ready,
        dependencies: Arc::default(),
        create_before_destroy: false,
        skip_destroy: false,
        is_flat: false,
        identity: None,
    }
}

fn outcome(address: &str, id: Option<&str>) -> Record {
    let address: ResourceInstance = address.parse().unwrap();
    let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
    let object = id.map(|id| encode_journal_object(&address, None, &provider, &object(id)).unwrap());
    Record::Outcome(Outcome {
        subject: Subject::Object(address, None),
        object,
    })
}

/// Replays records and lists the objects, followed by the pending intents with a `?`.
fn summarize(records: &[Record]) -> Vec<String> {
    let (state, uncertain) = replay(State::default(), records).unwrap();
    let objects = state
        .objects()
        .map(|(address, _, object)| format!("{address} {}", String::from_utf8_lossy(&object.attributes)));
    objects
        .chain(uncertain.iter().map(|intent| format!("{}?", intent.subject)))
        .collect()
}

fn check(records: &[Record], want: &[&str]) {
    assert_eq!(summarize(records), want);
    let bytes = Journal::default().lines(records).unwrap();
    let (read, valid_length) = Journal::read(&bytes).unwrap();
    assert_eq!(
        (summarize(&read.since(0)), valid_length),
        (summarize(records), bytes.len())
    );
}

#[test]
fn outcomes_change_the_state_and_resolve_intents() {
    check(&[], &[]);
    check(
        &[intent("t.a"), outcome("t.a", Some("1"))],
        &["t.a {\"id\":\"1\"}"],
    );
    check(
        &[intent("t.a"), intent("t.b[\"x\"]"), outcome("t.a", None)],
        &["t.b[\"x\"]?"],
    );
    check(
        &[
            outcome("t.a", Some("1")),
            intent("t.a"),
            outcome("t.a", None),
            intent("t.a"),
        ],
        &["t.a?"],
    );
}

#[test]
fn only_an_unfinished_action_is_pending() {
    let intend = |by| {
        Record::Intent(Intent {
            subject: invoked(by),
            action: line::INVOKE.to_owned(),
        })
    };
    let end = |by| {
        Record::Outcome(Outcome {
            subject: invoked(by),
            object: None,
        })
    };
    check(&[intend(None), end(None)], &[]);
    check(
        &[intend(Some("t.a")), end(None)],
        &["action.t.f[0] (triggered by t.a)?"],
    );
    check(
        &[intend(Some("t.a")), end(Some("t.a")), intend(Some("t.a"))],
        &["action.t.f[0] (triggered by t.a)?"],
    );
    let uncertain = uncertain_changes(&State::default(), &[intend(None), end(None), intend(None)]).unwrap();
    assert_eq!(uncertain.len(), 1);
}

#[test]
fn a_torn_end_is_dropped_and_other_damage_is_an_error() {
    let bytes = Journal::default()
        .lines(&[intent("t.a"), intent("t.b"), intent("t.c")])
        .unwrap();
    let ends: Vec<usize> = (0..bytes.len()).filter(|at| bytes[*at] == b'\n').collect();
    for cut in 0..bytes.len() {
        let (journal, valid_length) = Journal::read(&bytes[..cut]).unwrap();
        let whole = ends.iter().filter(|end| **end < cut).count();
        assert_eq!(journal.last(), whole as u64);
        assert_eq!(valid_length, if whole == 0 { 0 } else { ends[whole - 1] + 1 });
    }
    let mut zeros = bytes.clone();
    zeros.extend([0; 50]);
    assert_eq!(Journal::read(&zeros).unwrap().1, bytes.len());
    let mut corrupted = bytes.clone();
    let at = ends[0] + 30;
    corrupted[at] ^= 1;
    assert!(Journal::read(&corrupted).is_err());
    let mut missing = bytes[..=ends[0]].to_vec();
    missing.extend(&bytes[ends[1] + 1..]);
    missing.extend(&bytes[ends[1] + 1..]);
    assert!(Journal::read(&missing).is_err());
}

#[test]
fn a_saved_state_covers_records_but_not_open_intents() {
    let mut journal = Journal::default();
    let first = [intent("t.a"), intent("t.b"), outcome("t.a", Some("1"))];
    journal.rebase("base", &[], 0);
    let mut bytes = journal.bytes().unwrap();
    bytes.extend(journal.lines(&first).unwrap());
    journal.push(first.to_vec());
    bytes.extend(journal.saving("digest", 3).unwrap());
    bytes.extend(journal.lines(&[intent("t.c")]).unwrap());
    let (mut journal, _) = Journal::read(&bytes).unwrap();
    assert_eq!(journal.covered_by("digest"), Some(3));
    assert_eq!(journal.covered_by("base"), Some(0));
    assert_eq!(journal.covered_by("other"), None);
    assert_eq!(summarize(&journal.since(3)), ["t.b?", "t.c?"]);
    journal.drop_covered("digest", 3);
    assert_eq!(journal.last(), 4);
    let (mut journal, _) = Journal::read(&journal.bytes().unwrap()).unwrap();
    assert_eq!(
        (summarize(&journal.since(3)), journal.last()),
        (vec!["t.b?".to_owned(), "t.c?".to_owned()], 4)
    );
    journal.push(vec![outcome("t.b", None)]);
    journal.drop_covered("next", 5);
    assert_eq!(summarize(&journal.since(5)), ["t.c?"]);
    journal.push(vec![outcome("t.c", Some("2"))]);
    journal.drop_covered("last", 6);
    assert!(journal.is_empty());
}

#[test]
fn numbering_continues_in_an_emptied_journal() {
    let mut journal = Journal::default();
    journal.rebase("base", &[], 0);
    journal.push(vec![intent("t.a"), outcome("t.a", Some("1"))]);
    journal.drop_covered("saved", 2);
    let mut bytes = journal.bytes().unwrap();
    let (mut journal, _) = Journal::read(&bytes).unwrap();
    assert_eq!((journal.last(), journal.covered_by("saved")), (2, Some(2)));
    let more = [intent("t.b"), outcome("t.b", Some("2"))];
    bytes.extend(journal.lines(&more).unwrap());
    journal = Journal::read(&bytes).unwrap().0;
    // The new records have numbers 3 and 4, so a state that covers two records does not hide them.
    assert_eq!(summarize(&journal.since(2)), ["t.b {\"id\":\"2\"}"]);
    journal.rebase("other", &[], 9);
    assert_eq!(Journal::read(&journal.bytes().unwrap()).unwrap().0.last(), 9);
}

#[test]
fn interrupted_replacement_neither_loses_nor_duplicates_an_object() {
    let address: ResourceInstance = "t.a".parse().unwrap();
    let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
    let key = DeposedKey(7);
    let moved = |from: Option<DeposedKey>, to: Option<DeposedKey>, id: &str| {
        let object = encode_journal_object(&address, from, &provider, &object(id)).unwrap();
        Record::Moved(Moved {
            address: address.clone(),
            from,
            to,
            object,
        })
    };
    let mut saved = State::default();
    saved.set(&address, None, &provider, Some(object("before").into()));
    let recover = |records: &[Record]| {
        let bytes = Journal::default().lines(records).unwrap();
        let (journal, _) = Journal::read(&bytes).unwrap();
        let (state, _) = replay(saved.clone(), &journal.since(0)).unwrap();
        let objects = state.objects().map(|(_, deposed, object)| {
            let slot = deposed.map_or("current".to_owned(), |key| key.to_string());
            format!("{slot} {}", String::from_utf8_lossy(&object.attributes))
        });
        objects.collect::<Vec<_>>().join(" ")
    };
    let records = [
        moved(None, Some(key), "old"),
        intent("t.a"),
        outcome("t.a", Some("new")),
    ];
    let deposed = r#"00000007 {"id":"old"}"#;
    assert_eq!(recover(&records[..1]), deposed);
    assert_eq!(recover(&records[..2]), deposed);
    assert_eq!(recover(&records), format!(r#"current {{"id":"new"}} {deposed}"#));
    let back = moved(Some(key), None, "old");
    let failed = [records[0].clone(), records[1].clone(), outcome("t.a", None), back];
    assert_eq!(recover(&failed), r#"current {"id":"old"}"#);
}

#[test]
fn a_move_that_the_saved_state_contains_does_not_duplicate_the_object() {
    let address: ResourceInstance = "t.a".parse().unwrap();
    let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
    let key = Some(DeposedKey(7));
    for (from, to) in [(None, key), (key, None)] {
        let mut saved = State::default();
        saved.set(&address, to, &provider, Some(object("old").into()));
        let record = Record::Moved(Moved {
            address: address.clone(),
            from,
            to,
            object: encode_journal_object(&address, from, &provider, &object("old")).unwrap(),
        });
        let (state, _) = replay(saved, &[record]).unwrap();
        let keys = Vec::from_iter(state.objects().map(|(_, deposed, _)| deposed));
        assert_eq!(keys, [to]);
    }
}

#[test]
fn changes_missing_from_an_unrelated_state_are_uncertain() {
    let check = |records: &[Record], stored: &[(&str, &str)], want: &[&str]| {
        let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
        let mut state = State::default();
        for (address, id) in stored {
            state.set(
                &address.parse().unwrap(),
                None,
                &provider,
                Some(object(id).into()),
            );
        }
        let uncertain = uncertain_changes(&state, records).unwrap();
        let uncertain: Vec<String> = uncertain
            .iter()
            .map(|intent| intent.subject.to_string())
            .collect();
        assert_eq!(uncertain, want);
    };
    let created = [intent("t.a"), outcome("t.a", Some("1")), intent("t.b")];
    check(&created, &[], &["t.a", "t.b"]);
    check(&created, &[("t.a", "1")], &["t.b"]);
    check(&created, &[("t.a", "2"), ("t.b", "1")], &["t.a", "t.b"]);
    let deleted = [intent("t.a"), outcome("t.a", None), intent("t.a")];
    check(&deleted[..2], &[], &[]);
    check(&deleted[..2], &[("t.a", "1")], &["t.a"]);
    check(&deleted, &[], &["t.a"]);
}
