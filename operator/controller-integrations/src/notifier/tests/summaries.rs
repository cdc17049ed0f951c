//! The requests that a chat service gets for many Workspaces.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{Notification, NotifierStatus};
use ashlar_notify::Outcome;
use jiff::Timestamp;
use serde_json::{Value, json};

use super::{App, START, at, parse, tracker};
use crate::notifier::{facts::WorkspaceFacts, sender::Sender, tracker::Tracker};

/// A Notifier's task, which wakes only for changes and at the times that it asks for.
struct Channel {
    settings: Value,
    tracker: Tracker,
    sender: Sender,
    status: NotifierStatus,
    workspaces: BTreeMap<String, WorkspaceFacts>,
    now: Timestamp,
    answer: Outcome,
    received: Vec<Vec<Notification>>,
}

impl Channel {
    fn new(count: usize, app: &App) -> Self {
        Self::with(json!({"type": "Slack"}), count, app)
    }

    fn with(settings: Value, count: usize, app: &App) -> Self {
        let mut channel = Self {
            tracker: tracker(&settings),
            settings,
            sender: Sender::new("one".to_owned(), Duration::ZERO, at(START)),
            status: NotifierStatus::default(),
            workspaces: BTreeMap::new(),
            now: at(START),
            answer: Outcome::Delivered,
            received: Vec::new(),
        };
        channel.set(0..count, app, 60);
        channel
    }

    /// Changes Workspaces, and then waits.
    fn set(&mut self, indexes: impl IntoIterator<Item = usize>, app: &App, seconds: u64) {
        for index in indexes {
            let mut facts = app.facts();
            facts.uid = index.to_string();
            self.workspaces.insert(index.to_string(), facts);
        }
        self.wait(seconds);
    }

    fn wait(&mut self, seconds: u64) {
        let end = self.now + Duration::from_secs(seconds);
        while self.now < end {
            let (now, status) = (self.now, &mut self.status);
            self.sender.record(status, now);
            let observe_at = self.tracker.observe(status, &self.workspaces, now);
            let batch = self.tracker.batch(status);
            self.sender.claim(status, &batch, now);
            if let Some(messages) = self.sender.start(status, now) {
                self.received
                    .extend(matches!(self.answer, Outcome::Delivered).then(|| messages.to_vec()));
                self.sender.finish(self.answer.clone(), now);
                continue;
            }
            let send_at = self.sender.next_due(status).filter(|_| !batch.is_empty());
            self.now = observe_at.into_iter().chain(send_at).fold(end, Timestamp::min);
            assert!(self.now > now);
        }
    }

    fn restart(&mut self) {
        self.tracker = tracker(&self.settings);
    }

    /// Compares the size and event of each request since the last call.
    #[track_caller]
    fn check(&mut self, expected: &str) {
        let requests = self
            .received
            .drain(..)
            .map(|batch| format!("{} {:?}", batch.len(), batch[0].event));
        assert_eq!(Vec::from_iter(requests).join(", "), expected);
    }
}

fn idle() -> App {
    App::new().in_sync()
}

fn fetched(revision: &str) -> App {
    let mut app = idle();
    app.spec.source = parse(json!({"git": {"url": "https://example.com/all"}}));
    app.status.source = Some(parse(json!({"revision": revision})));
    app
}

fn dependent(index: usize) -> App {
    let mut app = idle();
    app.spec.depends_on = parse(json!([{"name": index.to_string()}]));
    app
}

fn awaiting(digest: &str) -> App {
    idle().pending(digest, "AwaitingApproval")
}

#[test]
fn a_merge_sends_two_messages_at_any_pace() {
    let new = || fetched("2");
    for (count, seconds, result, event) in [
        (200, 1, new().applied("a"), "Applied"),
        (20, 900, new().applied("a"), "Applied"),
        (
            20,
            100,
            new().pending("a", "AwaitingApproval"),
            "AwaitingApproval",
        ),
        (20, 100, new().failed("PlanFailed"), "Failed"),
        (20, 40, new().ready("False", "InputMissing"), "Failed"),
    ] {
        for has_webhook in [false, true] {
            let mut channel = Channel::new(count, &fetched("1"));
            if has_webhook {
                channel.set(0..count, &new().planning(), 1);
            }
            for index in 0..count {
                channel.set([index], &result, seconds);
                if index == count / 2 {
                    channel.restart();
                }
            }
            channel.wait(90);
            channel.check(&format!("1 {event}, {} {event}", count - 1));
        }
    }
}

#[test]
fn slow_dependents_share_a_summary() {
    let mut channel = Channel::new(10, &idle());
    for index in 0..10_usize {
        let app = index.checked_sub(1).map_or_else(idle, dependent);
        channel.set([index], &app.clone().planning(), 1200);
        channel.set([index], &app.applied("a"), 5);
    }
    channel.wait(20);
    channel.check("1 Applied, 9 Applied");
}

#[test]
fn requests_do_not_wait_for_the_workspaces_that_they_block() {
    let mut channel = Channel::new(5, &idle().planning());
    for index in [3, 4] {
        channel.set(
            [index],
            &dependent(index - 1).ready("False", "DependencyNotReady"),
            1,
        );
    }
    for index in 0..3 {
        channel.set([index], &awaiting("a"), 30);
    }
    channel.check("1 AwaitingApproval, 2 AwaitingApproval");
}

#[test]
fn a_hung_workspace_delays_only_its_own_wave_and_not_for_long() {
    let mut channel = Channel::new(9, &idle());
    channel.set(0..8, &idle().planning(), 1);
    channel.set([0], &idle().applied("a"), 1);
    channel.set(1..6, &idle().applied("a"), 60);
    channel.set([6], &idle().failed("ApplyFailed"), 1);
    channel.set([8], &idle().applied("a"), 1);
    channel.check("1 Applied, 1 Failed, 1 Applied");
    channel.wait(300);
    channel.check("5 Applied");
}

#[test]
fn each_commit_to_one_workspace_is_reported_before_the_others_poll() {
    let mut channel = Channel::new(9, &fetched("0"));
    for index in 1..4 {
        channel.set([index], &fetched(&index.to_string()).applied("a"), 1);
        channel.check("1 Applied");
        channel.wait(30);
    }
}

#[test]
fn periodic_checks_share_a_summary_that_no_recovery_overtakes() {
    let mut channel = Channel::new(9, &idle());
    for index in 0..9 {
        channel.set([index], &idle().failed("PlanFailed"), 10);
    }
    channel.set([5], &idle(), 1);
    channel.check("1 Failed, 8 Failed, 1 Recovered");
}

#[test]
fn reminders_arrive_together() {
    let settings = json!({"type": "Teams", "remindAfter": "1h"});
    let mut channel = Channel::with(settings, 9, &idle().planning());
    for index in 0..9 {
        channel.set([index], &awaiting("a"), 60);
    }
    channel.check("1 AwaitingApproval, 8 AwaitingApproval");
    channel.wait(7200);
    channel.check("9 AwaitingApproval, 9 AwaitingApproval");
}

#[test]
fn no_request_or_reminder_outlasts_its_plan() {
    for first_answer in [200, 429] {
        let settings = json!({"type": "Slack", "remindAfter": "5m", "events": ["AwaitingApproval"]});
        let mut channel = Channel::with(settings, 4, &idle());
        let answer = |status| Outcome::of_response(status, Some(Duration::from_secs(400)));
        channel.answer = answer(first_answer);
        channel.set(0..4, &awaiting("a"), 10);
        channel.answer = answer(429);
        channel.wait(400);
        channel.received.clear();
        channel.answer = Outcome::Delivered;
        channel.workspaces.remove("0");
        channel.set([1], &idle().applied("a"), 1);
        channel.set([3], &awaiting("a").planning(), 200);
        channel.check("");
        channel.set([2], &awaiting("b"), 200);
        assert_eq!(channel.received[0][0].digest.as_deref(), Some("b"));
        channel.check("1 AwaitingApproval");
        channel.workspaces.remove("2");
        channel.set([3], &awaiting("a"), 30);
        channel.check("1 AwaitingApproval");
    }
}

#[test]
fn events_beyond_a_full_outbox_follow_after_an_outage() {
    let mut channel = Channel::new(1000, &idle());
    channel.answer = Outcome::of_response(429, None);
    channel.set(0..1000, &idle().applied("a"), 5);
    channel.restart();
    channel.answer = Outcome::Delivered;
    channel.wait(60);
    channel.check("500 Applied, 500 Applied");
    assert_eq!((channel.status.delivered, channel.status.failed), (1000, 0));
}

#[test]
fn a_webhook_overflows_only_during_an_outage() {
    let mut channel = Channel::with(json!({}), 510, &idle());
    for facts in channel.workspaces.values_mut() {
        facts.last_apply = idle().applied("a").facts().last_apply;
    }
    channel
        .tracker
        .observe(&mut channel.status, &channel.workspaces, channel.now);
    assert_eq!(channel.status.failed, 0);
    channel.answer = Outcome::of_response(503, None);
    channel.wait(1);
    assert_eq!((channel.status.outbox.len(), channel.status.failed), (500, 10));
}

#[test]
fn a_failure_does_not_overtake_an_earlier_apply() {
    let mut channel = Channel::new(4, &idle().planning());
    channel.set([0], &idle().applied("a"), 1);
    channel.set([1, 2], &idle().applied("a"), 1);
    channel.set([2], &idle().failed("PlanFailed"), 1);
    channel.check("1 Applied, 2 Applied, 1 Failed");
}

#[test]
fn a_dependency_that_stays_missing_delays_no_later_merge() {
    let waiting = |revision| fetched(revision).ready("False", "DependencyNotReady");
    let mut channel = Channel::new(4, &fetched("1"));
    channel.set([3], &waiting("1"), 3600);
    channel.set([3], &fetched("2").planning(), 1);
    channel.set([3], &waiting("2"), 1);
    for index in 0..3 {
        channel.set([index], &fetched("2").applied("a"), 30);
    }
    channel.check("1 Applied, 2 Applied");
}

#[test]
fn a_plan_that_keeps_changing_does_not_extend_the_wait() {
    let mut channel = Channel::new(4, &idle());
    channel.set(0..4, &idle().planning(), 1);
    channel.set([0], &awaiting("a"), 9);
    channel.set([1], &awaiting("a"), 9);
    for round in 0..40 {
        channel.set([2], &awaiting(&round.to_string()), 10);
    }
    assert!(
        channel
            .received
            .concat()
            .iter()
            .any(|message| message.workspace == "1")
    );
}
