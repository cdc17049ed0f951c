//! Times are seconds after the first Workspace was seen.

use std::sync::LazyLock;

use super::*;

const INTERVAL: Duration = Duration::from_secs(300);
static START: LazyLock<Instant> = LazyLock::new(Instant::now);

fn at(seconds: u64) -> Now {
    let elapsed = Duration::from_secs(seconds);
    (*START + elapsed, Timestamp::UNIX_EPOCH + elapsed)
}

fn workspace(generation: i64, request: &str) -> Workspace {
    let metadata = json!({"generation": generation, "annotations": {CHECK_SOURCE: request}});
    let spec = json!({"source": {"git": {"url": "https://git.test/a"}}});
    serde_json::from_value(json!({"metadata": metadata, "spec": spec})).unwrap()
}

fn pair() -> (Lookups, Lookups) {
    let (mut first, mut second) = (Lookups::new(at(0)), Lookups::new(at(70)));
    first.note_object(&workspace(1, ""), [].iter(), at(0));
    second.note_object(&workspace(1, ""), [&first].into_iter(), at(70));
    second.note_inputs(&json!("a"), None, at(70).0);
    (first, second)
}

fn start(lookups: &mut Lookups, seconds: u64) -> u64 {
    (lookups.start(Some(INTERVAL), at(seconds)) - *START).as_secs()
}

#[test]
fn the_workspaces_of_a_source_poll_together() {
    let (mut first, mut second) = pair();
    assert_eq!(
        [&first, &second].map(|own| own.next_poll(INTERVAL)),
        [at(300).1; 2]
    );
    assert_eq!([start(&mut first, 301), start(&mut second, 320)], [300; 2]);
    assert_eq!(second.next_poll(INTERVAL), at(600).1);
    assert_eq!(start(&mut second, 800), 740);
}

#[test]
fn slow_fetches_leave_time_for_plans() {
    let (mut own, _) = pair();
    for (started, finished, next) in [(300, 610, 600), (610, 920, 1200)] {
        start(&mut own, started);
        own.finished_at = at(finished).1;
        assert_eq!(own.next_poll(INTERVAL), at(next).1);
    }
}

#[test]
fn a_push_shares_its_lookup_unless_another_event_follows_it() {
    let check = |generation, event: fn(&mut Lookups)| {
        let (mut first, mut second) = pair();
        let push = push_request("event", at(0).1);
        first.note_object(&workspace(1, &push), [&second].into_iter(), at(100));
        event(&mut second);
        second.note_object(&workspace(generation, &push), [&first].into_iter(), at(110));
        // A repeated fetch accepts nothing older.
        [start(&mut second, 111), start(&mut second, 112)]
    };
    assert_eq!(check(1, |_| {}), [100; 2]);
    assert_eq!(check(2, |_| {}), [111; 2]);
    assert_eq!(
        check(1, |own| own.note_object(
            &workspace(1, "resumed"),
            [].iter(),
            at(105)
        )),
        [111; 2]
    );
    assert_eq!(
        check(1, |own| own.note_inputs(&json!("b"), None, at(105).0)),
        [111; 2]
    );
    assert_eq!(
        check(1, |own| own.note_inputs(
            &json!("a"),
            Some(&"newer".to_owned()),
            at(105).0
        )),
        [105; 2]
    );
}
