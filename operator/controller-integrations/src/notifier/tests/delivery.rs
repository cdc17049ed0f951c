//! Claims, retries and failures of queued messages.

use std::time::Duration;

use ashlar_api::{Notification, NotifierStatus};
use ashlar_notify::Outcome;
use jiff::Timestamp;
use serde_json::json;

use super::{at, parse, tracker};
use crate::notifier::{outbox, sender::Sender};

fn message(workspace: &str) -> Notification {
    parse(json!({"id": "", "workspace": workspace, "event": "AwaitingApproval", "reason": "", "time": at(0)}))
}

fn queue(workspaces: &[&str]) -> NotifierStatus {
    let mut status = NotifierStatus::default();
    for workspace in workspaces {
        outbox::push(&mut status, "notifier", message(workspace));
    }
    status
}

fn sender(id: &str) -> Sender {
    Sender::new(id.to_owned(), Duration::from_secs(1), at(0))
}

fn unavailable(retry_after: Option<u64>) -> Outcome {
    Outcome::Unavailable {
        error: "Busy.".to_owned(),
        retry_after: retry_after.map(Duration::from_secs),
    }
}

fn claim(sender: &Sender, status: &mut NotifierStatus, now: Timestamp) {
    sender.record(status, now);
    let batch = tracker(&json!({})).batch(status);
    sender.claim(status, &batch, now);
}

/// Makes the next attempt as early as possible. Returns its Workspace and second.
fn attempt(sender: &mut Sender, status: &mut NotifierStatus, outcome: Outcome) -> (String, i64) {
    let now = sender.next_due(status).unwrap();
    claim(sender, status, now);
    let workspace = sender.start(status, now).unwrap()[0].workspace.clone();
    sender.finish(outcome, now);
    sender.record(status, now);
    (workspace, now.as_second())
}

#[test]
fn retries_are_bounded_and_preserve_the_order() {
    let (mut sender, mut status) = (sender("one"), queue(&["a", "b"]));
    for second in [1, 3, 7, 15, 31, 63, 127, 255, 511, 811] {
        assert_eq!(
            attempt(&mut sender, &mut status, unavailable(None)),
            ("a".to_owned(), second)
        );
    }
    assert_eq!(status.failures[0].error, "All 10 attempts failed. Busy.");
    assert_eq!(
        attempt(&mut sender, &mut status, Outcome::Delivered),
        ("b".to_owned(), 812)
    );
    assert_eq!((status.delivered, status.failed, status.last_error), (1, 1, None));
}

#[test]
fn retry_after_is_bounded_and_a_new_configuration_ends_it() {
    let (mut sender, mut status) = (sender("one"), queue(&["a"]));
    attempt(&mut sender, &mut status, unavailable(Some(30)));
    assert_eq!(
        attempt(&mut sender, &mut status, unavailable(Some(u64::MAX))).1,
        31
    );
    assert_eq!(sender.next_due(&status), Some(at(631)));
    outbox::retry_now(&mut status);
    let rejected = Outcome::Rejected("Gone.".to_owned());
    assert_eq!(attempt(&mut sender, &mut status, rejected).1, 32);
    assert_eq!((status.failed, status.outbox.len()), (1, 0));
}

#[test]
fn another_task_waits_until_a_claim_expires() {
    let (mut killed, mut next, mut status) = (sender("one"), sender("two"), queue(&["a"]));
    claim(&killed, &mut status, at(1));
    assert!(killed.start(&status, at(1)).is_some());
    outbox::retry_now(&mut status);
    claim(&next, &mut status, at(45));
    assert!(next.start(&status, at(45)).is_none());
    assert_eq!(attempt(&mut next, &mut status, Outcome::Delivered).1, 46);
}

#[test]
fn a_claim_that_is_about_to_expire_is_renewed_before_it_is_used() {
    let (mut sender, mut status) = (sender("one"), queue(&["a"]));
    claim(&sender, &mut status, at(1));
    assert!(sender.start(&status, at(20)).is_none());
    claim(&sender, &mut status, at(20));
    assert_eq!(sender.start(&status, at(20)).unwrap()[0].attempts, 1);
}

#[test]
fn reminders_do_not_accumulate() {
    let mut status = queue(&["a"]);
    for workspace in ["a", "b", "b"] {
        let reminder = Notification {
            reminder: true,
            ..message(workspace)
        };
        outbox::push(&mut status, "notifier", reminder);
    }
    assert_eq!(status.outbox.len(), 2);
    assert_ne!(status.outbox[0].id, status.outbox[1].id);
}
