//! The messages that sequences of statuses cause.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{NotifierStatus, PlanKind, Standing};
use serde_json::{Value, json};

use super::{App, START, at, parse, tracker};
use crate::notifier::{
    outbox::{self, MAX_QUEUED},
    record::Record,
    sender::Sender,
    tracker::MAX_WORKSPACES,
};

/// Observes each status for its number of seconds, and compares the messages that it causes.
#[track_caller]
fn check_with(settings: &Value, steps: &[(App, u64, &str)]) {
    let (mut tracker, mut status, mut now) = (tracker(settings), NotifierStatus::default(), START);
    for (index, (app, seconds, expected)) in steps.iter().enumerate() {
        let mut messages = Vec::<String>::new();
        let mut due = Some(at(now));
        now += seconds;
        while let Some(time) = due.filter(|time| *time < at(now)) {
            due = tracker.observe(&mut status, &app.selected(), time);
            messages.extend(status.outbox.drain(..).map(|message| match message.reminder {
                true => "Reminder".to_owned(),
                false => format!("{:?}/{}", message.event, message.reason),
            }));
        }
        assert_eq!(messages.join(" "), *expected, "step {index}");
    }
}

#[track_caller]
fn check(steps: &[(App, u64, &str)]) {
    check_with(&json!({}), steps);
}

const AWAITING: &str = "AwaitingApproval/AwaitingApproval";
const DRIFTED: &str = "Drifted/DriftDetected";

fn awaiting(digest: &str) -> App {
    App::new().pending(digest, "AwaitingApproval")
}

#[test]
fn a_new_notifier_reports_standing_conditions_but_no_past_apply() {
    check(&[(
        App::new().applied("a").pending("b", "AwaitingApproval"),
        9,
        AWAITING,
    )]);
    let mut created_later = App::new().applied("a");
    created_later.metadata.creation_timestamp = Some(parse(json!(at(START))));
    check(&[(created_later, 9, "Applied/Applied")]);
}

#[test]
fn a_plan_is_announced_once_unless_it_is_approved_immediately() {
    check(&[
        (awaiting("a"), 4, ""),
        (App::new().applied("a"), 9, "Applied/Applied"),
        (awaiting("b"), 9, AWAITING),
        (awaiting("b").planning(), 9, ""),
        (awaiting("b"), 9, ""),
        (awaiting("c"), 9, AWAITING),
        (App::new().pending("c", "PolicyDenied"), 9, "Denied/PolicyDenied"),
        (App::new().pending("c", "PolicyDenied").planning(), 9, ""),
        (App::new().pending("c", "PolicyDenied"), 9, ""),
        (awaiting("c"), 9, AWAITING),
        (
            App::new().pending("c", "ApprovalRejected"),
            9,
            "Denied/ApprovalRejected",
        ),
    ]);
}

fn denied(digest: &str, rule: &str, address: &str) -> App {
    let mut app = App::new().pending(digest, "PolicyDenied");
    let plan = app.status.plan.as_mut().unwrap();
    let result = json!({"policy": "p", "rule": rule, "effect": "Deny", "message": digest});
    plan.rules = Some(parse(json!({"seal": digest, "results": [result]})));
    plan.changes = parse(json!([{"address": address, "action": "delete"}]));
    app
}

#[test]
fn a_denial_is_sent_again_only_if_it_differs() {
    let sent = "Denied/PolicyDenied";
    check(&[
        (denied("a", "one", "a.a"), 9, sent),
        (denied("b", "one", "a.a"), 9, ""),
        (denied("b", "two", "a.a"), 9, sent),
        (denied("c", "two", "a.b"), 9, sent),
        (App::new().in_sync(), 9, ""),
        (denied("d", "two", "a.b"), 9, sent),
        (denied("e", "two", "a.b").with_inputs("edited"), 9, sent),
    ]);
}

/// A plan with a `Deny` check in each of these phases.
fn with_checks(digest: &str, reason: &str, phases: &[&str], attempts: i32) -> App {
    let mut app = App::new()
        .planned(digest, Standing::Pending)
        .ready("False", reason);
    app.status.approval = Some(ashlar_api::ApprovalState::Denied.into());
    for (index, phase) in phases.iter().enumerate() {
        app.status.checks.push(parse(json!({
            "rule": format!("p/r{index}"), "effect": "Deny", "digest": digest, "phase": phase, "attempts": attempts,
            "retryAt": at(0), "message": "", "seal": "",
        })));
    }
    app
}

#[test]
fn a_lasting_denial_by_checks_is_sent_once() {
    let round = |digest, sent| {
        [
            (
                with_checks(digest, "CheckPending", &["Pending", "Pending"], 0),
                9,
                "",
            ),
            (
                with_checks(digest, "PolicyDenied", &["Matched", "Pending"], 1),
                9,
                "",
            ),
            (
                with_checks(digest, "PolicyDenied", &["Matched", "Matched"], 1),
                9,
                sent,
            ),
        ]
    };
    check(&[round("a", "Denied/PolicyDenied"), round("a", ""), round("b", "")].concat());
}

#[test]
fn an_inconclusive_check_is_sent_once_if_retries_do_not_help() {
    let failed = |attempts| with_checks("a", "CheckInconclusive", &["Inconclusive"], attempts);
    check(&[
        (failed(2), 9, ""),
        (failed(3), 9, "Denied/CheckInconclusive"),
        (failed(4), 9, ""),
        (
            with_checks("a", "PolicyDenied", &["Matched"], 5),
            9,
            "Denied/PolicyDenied",
        ),
    ]);
}

#[test]
fn a_check_without_an_effect_denies_as_it_does_at_the_gate() {
    let mut app = with_checks("a", "PolicyDenied", &["Matched"], 1);
    app.status.checks[0].effect = None;
    check(&[(app, 9, "Denied/PolicyDenied")]);
}

#[test]
fn a_denial_has_the_reason_of_its_obstacle() {
    let mut app = denied("a", "one", "a.a").ready("True", "DriftDetected");
    app.status.approval = Some(ashlar_api::ApprovalState::Denied.into());
    app.status.obstacles = parse(json!([
        {"effect": "Deny", "reason": "PolicyInconclusive", "message": "", "removedBy": "Editor", "remedy": ""},
    ]));
    check(&[(app, 9, "Denied/PolicyInconclusive")]);
}

#[test]
fn a_reason_of_a_newer_operator_ends_no_failure() {
    check(&[
        (App::new().failed("PlanFailed"), 9, "Failed/PlanFailed"),
        (App::new().in_sync().ready("True", "Later"), 9, ""),
    ]);
}

#[test]
fn a_suspension_that_a_sync_removed_from_the_spec_still_stops_fetches() {
    let mut app = App::new().in_sync();
    app.spec.source = parse(json!({"git": {"url": "https://example.com/all"}}));
    app.status.source = Some(parse(json!({"revision": "a"})));
    assert!(app.facts().activity.source.is_some());

    let suspended = app.condition("Suspended", "True", "Suspended");
    assert_eq!(suspended.facts().activity.source, None);
}

#[test]
fn a_lifted_denial_is_not_sent_while_ready_still_shows_it() {
    for (digest, reason) in [
        ("a", "PolicyDenied"),
        ("b", "PolicyDenied"),
        ("a", "PolicyInconclusive"),
    ] {
        check(&[
            (denied("a", "one", "a.a"), 9, "Denied/PolicyDenied"),
            (awaiting(digest).ready("False", reason), 9, ""),
        ]);
    }
}

#[test]
fn only_a_webhook_gets_each_digest_of_a_lasting_request() {
    let mut checked = awaiting("b");
    checked.status.plan.as_mut().unwrap().cause = Some("DriftCheck".to_owned());
    for (ty, expected) in [("Slack", ""), ("Webhook", AWAITING)] {
        let steps = [
            (awaiting("a"), 9, AWAITING),
            (checked.clone(), 9, expected),
            (awaiting("c"), 9, AWAITING),
        ];
        check_with(&json!({"type": ty}), &steps);
    }
}

#[test]
fn the_records_of_an_earlier_release_repeat_nothing() {
    for ty in ["Slack", "Webhook"] {
        for (line, apps) in [
            ("app uid g=eb5b8d6 t=1", [awaiting("a"), awaiting("a")]),
            (
                "app uid g=be91f458 t=1",
                ["a", "b"].map(|digest| denied(digest, "one", "a.a")),
            ),
        ] {
            let mut status: NotifierStatus = parse(json!({"workspaces": [line]}));
            let mut tracker = tracker(&json!({"type": ty}));
            for (app, second) in apps.iter().zip([START, START + 9]) {
                tracker.observe(&mut status, &app.selected(), at(second));
                assert_eq!(status.outbox, [], "{line}");
            }
        }
    }
}

#[test]
fn reminders_repeat_only_while_the_plan_awaits_approval() {
    let steps = [
        (awaiting("a"), 60, AWAITING),
        (awaiting("a"), 70, "Reminder Reminder"),
        (awaiting("a").ready("Unknown", "Suspended"), 600, ""),
        (App::new().pending("a", "AwaitingWindow"), 600, ""),
    ];
    check_with(&json!({"remindAfter": "1m"}), &steps);
}

#[test]
fn a_failed_apply_is_reported_once_and_a_plan_does_not_end_it() {
    let failed = App::new().pending("a", "Applying").failed("ApplyFailed");
    check(&[
        (failed.clone(), 9, "Failed/ApplyFailed"),
        (failed.clone().planning(), 9, ""),
        (failed.clone().failed("PlanFailed"), 9, "Failed/PlanFailed"),
        (failed.clone().pending("b", "AwaitingApproval"), 9, AWAITING),
        (failed.clone(), 9, ""),
        (
            failed.clone().applied("c"),
            9,
            "Applied/Applied Recovered/Applied",
        ),
        (failed, 9, "Failed/ApplyFailed"),
    ]);
}

#[test]
fn a_lost_apply_is_not_ended_by_a_plan_either() {
    let mut lost = App::new().pending("a", "Applying").failed("RunLost");
    lost.status.spent_plans = vec!["a".to_owned()];
    check(&[
        (lost.clone(), 100, "Failed/RunLost"),
        (lost.clone().pending("b", "AwaitingWindow"), 9, ""),
        (lost.in_sync(), 9, "Recovered/NoChanges"),
    ]);
}

#[test]
fn a_successful_plan_ends_a_failure_to_plan() {
    check(&[
        (App::new().failed("PlanFailed"), 9, "Failed/PlanFailed"),
        (App::new().planning(), 9, ""),
        (App::new().ready("False", "DependencyNotReady"), 999, ""),
        (awaiting("a"), 1, "Recovered/AwaitingApproval"),
    ]);
}

#[test]
fn a_problem_that_fixes_itself_is_not_reported() {
    let missing = App::new().ready("False", "InputMissing");
    let failed_poll = App::new()
        .in_sync()
        .condition("SourceReady", "False", "SourceFailed");
    check(&[
        (missing.clone(), 80, ""),
        (App::new().in_sync(), 9, ""),
        (App::new().failed("Interrupted").planning(), 999, ""),
        (failed_poll.clone().planning(), 999, ""),
        (missing.clone(), 80, ""),
        (missing.clone().planning(), 20, ""),
        (missing, 1, "Failed/InputMissing"),
        (failed_poll, 100, "Failed/SourceFailed"),
        (App::new().in_sync(), 9, "Recovered/NoChanges"),
    ]);
}

#[test]
fn drift_is_reported_once_for_each_occurrence() {
    let drifted = |digest: &str, address: &str| {
        let app = App::new().planned(digest, Standing::Pending);
        app.with_drift(address).ready("True", "DriftDetected")
    };
    let corrected = |digest: &str| App::new().applied(digest).with_drift("a.b");
    check(&[
        (drifted("a", "a.a"), 9, DRIFTED),
        (drifted("b", "a.a"), 9, ""),
        (drifted("c", "a.b"), 9, DRIFTED),
        (corrected("c"), 9, "Applied/Applied"),
        (corrected("c"), 9, ""),
        (corrected("d"), 9, "Drifted/DriftDetected Applied/Applied"),
        (drifted("e", "a.b"), 9, DRIFTED),
    ]);
}

#[test]
fn resolving_an_uncertain_change_repeats_nothing() {
    let reported = "UncertainChanges/UncertainChanges";
    check(&[
        (App::new().uncertain(&["a", "b", "c"]).planning(), 9, ""),
        (App::new().uncertain(&["a", "b"]), 9, reported),
        (App::new().uncertain(&["b"]), 9, ""),
        (App::new().in_sync(), 9, ""),
        (App::new().uncertain(&["b"]), 9, reported),
    ]);
}

#[test]
fn fewer_uncertain_changes_of_another_apply_are_reported() {
    let reported = "UncertainChanges/UncertainChanges";
    let mut later = App::new().uncertain(&["d"]);
    later.status.spent_plans = vec!["later".to_owned()];
    check(&[
        (App::new().uncertain(&["a", "b", "c"]), 9, reported),
        (later, 9, reported),
    ]);
}

#[test]
fn the_destroy_of_a_deleted_workspace_is_reported() {
    let mut destroyed = App::new().applied("b").ready("Unknown", "Progressing");
    destroyed.metadata.deletion_timestamp = Some(parse(json!(at(START))));
    destroyed.status.plan.as_mut().unwrap().kind = PlanKind::Destroy;
    check(&[
        (
            App::new().applied("a").failed("ApplyFailed"),
            9,
            "Failed/ApplyFailed",
        ),
        (destroyed, 9, "Applied/Destroyed Recovered/Destroyed"),
    ]);
}

#[test]
fn only_the_selected_events_are_queued() {
    let steps = [
        (awaiting("a"), 9, ""),
        (App::new().failed("PlanFailed"), 9, ""),
        (App::new().applied("a"), 9, "Recovered/Applied"),
    ];
    check_with(&json!({"events": ["Recovered"]}), &steps);
}

#[test]
fn the_largest_status_fits_in_one_object() {
    let mut app = App::new().pending(&"d".repeat(71), "PolicyDenied");
    app.status.source = Some(parse(json!({"revision": "r".repeat(999)})));
    app.status.inputs = Some(parse(json!({"digest": ""})));
    let workspaces: BTreeMap<_, _> = (0..=MAX_WORKSPACES)
        .map(|index| {
            app.metadata.uid = Some(format!("{index:036}"));
            (format!("{index:0253}"), app.facts())
        })
        .collect();
    let mut status = NotifierStatus::default();
    tracker(&json!({})).observe(&mut status, &workspaces, at(START));
    assert_eq!(
        (status.workspaces.len(), status.outbox.len()),
        (MAX_WORKSPACES, MAX_QUEUED)
    );
    assert_eq!(status.failed, 0);

    let queued = status.outbox.clone();
    outbox::fail(&mut status, |_| true, &"e".repeat(9999), at(START));
    status.outbox = queued;
    let all = status.outbox.iter().map(|message| message.id.clone()).collect();
    Sender::new("s".repeat(100), Duration::ZERO, at(START)).claim(&mut status, &all, at(START));
    let fields = ["a", "g", "c", "b", "t", "d", "u", "r", "f"].map(|key| format!("{key}=ffffffff"));
    let (_, full) = Record::decode(&format!("a u n=32 {}", fields.join(" "))).unwrap();
    status
        .workspaces
        .fill(full.encode(&"n".repeat(253), &"u".repeat(36)));
    assert!(serde_json::to_vec(&status).unwrap().len() < 1_450_000);
}
