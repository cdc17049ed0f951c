use serde_json::json;

use super::*;

fn path(suffix: &str) -> ApiPath {
    ApiPath::parse(&format!("/api/v1/namespaces/n/secrets{suffix}")).unwrap()
}

fn metadata(version: u64) -> ObjectMeta {
    serde_json::from_value(json!({"namespace": "n", "name": "a", "resourceVersion": version.to_string()}))
        .unwrap()
}

fn body(version: u64) -> Bytes {
    json!({"metadata": metadata(version)}).to_string().into()
}

fn listed() -> (Table, WatchId) {
    let mut table = Table::default();
    let id = table.register(&ApiPath::parse("/api/v1/secrets").unwrap(), true);
    assert_eq!(table.lookup(&path("/a")), Lookup::NotWatched);
    table.observe(&id, Change::ListStarted);
    table.observe(&id, Change::ListEnded);
    (table, id)
}

#[test]
fn a_write_is_visible_before_and_after_its_event() {
    let (mut table, id) = listed();
    assert_eq!(table.lookup(&path("/a")), Lookup::Absent);
    let create = table.begin(path(""), Access::Write).unwrap();
    table.found(create, body(5));
    for earlier in [
        Change::Stored(&metadata(3)),
        Change::Deleted(&metadata(4)),
        Change::Stored(&metadata(5)),
    ] {
        table.observe(&id, earlier);
        assert_eq!(table.lookup(&path("/a")), Lookup::Found(body(5)));
    }
    let _lost_update = table.begin(path("/a"), Access::Write);
    assert_eq!(table.lookup(&path("/a")), Lookup::Unknown);
}

#[test]
fn nothing_is_answered_during_a_failure_or_from_before_a_list() {
    let (mut table, id) = listed();
    let read = table.begin(path("/a"), Access::Read).unwrap();
    table.observe(&id, Change::Failed);
    assert_eq!(table.lookup(&path("/a")), Lookup::NotWatched);
    table.observe(&id, Change::ListStarted);
    table.observe(&id, Change::ListEnded);
    table.found(read, body(5));
    assert_eq!(table.lookup(&path("/a")), Lookup::Absent);
}

#[test]
fn a_list_is_valid_until_any_change() {
    let (mut table, id) = listed();
    for changes_meanwhile in [false, true] {
        let list = table.begin(path(""), Access::Read).unwrap();
        if changes_meanwhile {
            table.observe(&id, Change::Stored(&metadata(1)));
        }
        table.found(list, "list".into());
        assert_eq!(table.lookup(&path("")) == Lookup::Unknown, changes_meanwhile);
    }
}

/// Interleaves other clients' writes, own requests, delayed or lost responses, and delayed events.
#[test]
fn answers_are_correct_once_all_events_have_arrived() {
    let (object, collection) = (path("/a"), path(""));
    let versions = Vec::from_iter((0..40).map(metadata));
    let bodies = Vec::from_iter((0..40).map(body));
    let body = |version: usize| bodies[version].clone();
    for seed in 1..3000_u64 {
        let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        let mut pick = |bound: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            usize::try_from(state >> 33).unwrap() % bound
        };
        let (mut table, id) = listed();
        let (mut stored, mut events, mut responses) = (None, Vec::new(), Vec::new());
        for version in 1..versions.len() {
            match pick(7) {
                0 => {
                    stored = stored.map_or(Some(version), |_| (pick(2) == 0).then_some(version));
                    events.push((version, stored.is_some()));
                }
                1 => responses.push((table.begin(object.clone(), Access::Read).unwrap(), stored)),
                2 => {
                    let ticket = table
                        .begin(
                            if stored.is_some() {
                                object.clone()
                            } else {
                                collection.clone()
                            },
                            Access::Write,
                        )
                        .unwrap();
                    stored = Some(version);
                    events.push((version, true));
                    responses.extend((pick(4) > 0).then_some((ticket, stored)));
                }
                3 | 4 if !responses.is_empty() => match responses.swap_remove(pick(responses.len())) {
                    (ticket, Some(version)) => table.found(ticket, body(version)),
                    (ticket, None) => table.not_found(&ticket),
                },
                5 | 6 if !events.is_empty() => match events.remove(0) {
                    (version, true) => table.observe(&id, Change::Stored(&versions[version])),
                    (version, false) => table.observe(&id, Change::Deleted(&versions[version])),
                },
                _ => {}
            }
            let (answer, expected) = (
                table.lookup(&object),
                stored.map(body).map_or(Lookup::Absent, Lookup::Found),
            );
            assert!(
                !events.is_empty() || answer == Lookup::Unknown || answer == expected,
                "seed {seed}"
            );
        }
    }
}
