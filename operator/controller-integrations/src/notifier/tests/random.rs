//! Two replicas serve one Notifier while Workspaces change at random, writes and requests fail, and tasks are stopped or killed.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{
    Notification,
    NotifierEvent::{self, Applied, AwaitingApproval, Denied, Drifted, Failed, Recovered, UncertainChanges},
    NotifierStatus, Standing,
};
use ashlar_notify::Outcome;
use serde_json::json;

use super::{App, START, at, tracker};
use crate::notifier::{facts::WorkspaceFacts, sender::Sender, tracker::Tracker};

/// A linear congruential generator, so that a seed always gives the same run.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) % bound
    }
}

/// A Workspace, and the events that its user expects.
struct History {
    app: App,
    failures: BTreeSet<&'static str>,
    expected: Vec<NotifierEvent>,
}

impl History {
    fn change(&mut self, choice: u64, digest: &str) {
        let mut app = self.app.clone();
        app.status.run = None;
        self.app = match choice {
            0 => {
                self.recover(false);
                self.expected.push(AwaitingApproval);
                app.pending(digest, "AwaitingApproval")
            }
            1 => {
                self.expected.push(Denied);
                app.pending(digest, "PolicyDenied").with_inputs(digest)
            }
            2 => {
                self.expected.push(Applied);
                self.recover(true);
                app.applied(digest)
            }
            3 => {
                self.recover(false);
                self.expected.push(Drifted);
                let app = app.planned(digest, Standing::Pending);
                app.with_drift(digest).ready("True", "DriftDetected")
            }
            4 => {
                self.expected.push(UncertainChanges);
                app.uncertain(&[digest])
            }
            5 => self.fail(app, "PlanFailed"),
            6 => self.fail(app, "ApplyFailed"),
            _ => {
                self.recover(true);
                app.in_sync()
            }
        };
    }

    fn fail(&mut self, app: App, reason: &'static str) -> App {
        if self.failures.insert(reason) {
            self.expected.push(Failed);
        }
        app.failed(reason)
    }

    fn recover(&mut self, is_up_to_date: bool) {
        if !self.failures.is_empty() && (is_up_to_date || !self.failures.contains("ApplyFailed")) {
            self.failures.clear();
            self.expected.push(Recovered);
        }
    }
}

struct Replica {
    tracker: Tracker,
    sender: Sender,
    /// The IDs of the messages in its last request.
    sent: Vec<String>,
    /// When the request in progress ends, and how.
    request: Option<(u64, Outcome)>,
}

impl Replica {
    fn new(ty: &str, index: usize, now: u64) -> Self {
        Self {
            tracker: tracker(&json!({"type": ty})),
            sender: Sender::new(format!("{index}/{now}"), Duration::from_secs(1), at(now)),
            sent: Vec::new(),
            request: None,
        }
    }
}

/// What the API server and the receiver have seen.
#[derive(Default)]
struct Ledger {
    status: NotifierStatus,
    queued: Vec<Notification>,
    queued_ids: BTreeSet<String>,
    /// The messages that left the outbox in a write that counted failures. The status lists only the last of them.
    failed: BTreeSet<String>,
    received: Vec<Vec<String>>,
    acknowledged: BTreeSet<String>,
    /// The messages that are being sent, or whose acknowledgement a task has received without being killed since.
    unrepeatable: BTreeSet<String>,
}

impl Ledger {
    fn store(&mut self, status: NotifierStatus) {
        for message in &status.outbox {
            if self.queued_ids.insert(message.id.clone()) {
                self.queued.push(message.clone());
            }
        }
        if status.failed > self.status.failed {
            let before = self.status.outbox.iter().map(|message| message.id.clone());
            self.failed
                .extend(before.filter(|id| status.outbox.iter().all(|message| message.id != *id)));
        }
        self.status = status;
    }

    fn end_request(&mut self, replica: &mut Replica, now: u64) {
        let Some((_, outcome)) = replica.request.take() else {
            return;
        };
        match outcome {
            Outcome::Delivered => self.acknowledged.extend(replica.sent.clone()),
            _ => self.unrepeatable.retain(|id| !replica.sent.contains(id)),
        }
        replica.sender.finish(outcome, at(now));
    }
}

struct Simulation {
    ty: &'static str,
    seed: u64,
    dice: Dice,
    now: u64,
    replicas: [Replica; 2],
    ledger: Ledger,
}

impl Simulation {
    /// One second, in which both replicas read the same status.
    fn tick(&mut self, workspaces: &BTreeMap<String, WorkspaceFacts>, has_faults: bool) {
        self.now += 1;
        let (now, ledger) = (self.now, &mut self.ledger);
        let read = ledger.status.clone();
        for (index, replica) in self.replicas.iter_mut().enumerate() {
            let fault = if has_faults { self.dice.below(20) } else { u64::MAX };
            if replica.request.as_ref().is_some_and(|(end, _)| *end <= now) {
                ledger.end_request(replica, now);
            }
            // The task is killed, or stopped in order.
            if fault == 0 && replica.sender.has_claim(&ledger.status) {
                ledger.unrepeatable.retain(|id| !replica.sent.contains(id));
            } else if fault == 1 {
                ledger.end_request(replica, now);
                let mut status = ledger.status.clone();
                replica.sender.record(&mut status, at(now));
                ledger.store(status);
            }
            if fault <= 1 {
                *replica = Replica::new(self.ty, index, now);
                continue;
            }
            let mut status = read.clone();
            replica.sender.record(&mut status, at(now));
            replica.tracker.observe(&mut status, workspaces, at(now));
            let batch = replica.tracker.batch(&status);
            replica.sender.claim(&mut status, &batch, at(now));
            if status != read {
                // A write conflicts, is lost, or takes effect without a response.
                if ledger.status != read || matches!(fault, 2..=4) {
                    continue;
                }
                ledger.store(status.clone());
                if matches!(fault, 5..=7) {
                    continue;
                }
            }
            let Some(messages) = replica.sender.start(&status, at(now)) else {
                continue;
            };
            for message in messages {
                assert!(
                    ledger.unrepeatable.insert(message.id.clone()),
                    "seed {}",
                    self.seed
                );
                assert_eq!(message.event, messages[0].event);
                if self.ty == "Slack" && message.event == AwaitingApproval {
                    let facts = &workspaces[&message.workspace];
                    assert!(facts.gate.is(AwaitingApproval) && facts.plan.digest == message.digest);
                }
            }
            replica.sent = messages.iter().map(|message| message.id.clone()).collect();
            ledger.received.push(replica.sent.clone());
            let outcome = match self.dice.below(8) {
                0 => Outcome::Rejected(String::new()),
                1 | 2 => Outcome::of_response(503, None),
                _ => Outcome::Delivered,
            };
            replica.request = Some((now + self.dice.below(10), outcome));
        }
    }
}

/// Plays a history for each name, until the outbox is empty.
fn play(ty: &'static str, names: &[&str], seed: u64) -> (Ledger, Vec<History>) {
    let mut simulation = Simulation {
        ty,
        seed,
        dice: Dice(seed),
        now: START,
        replicas: [0, 1].map(|index| Replica::new(ty, index, START)),
        ledger: Ledger::default(),
    };
    let mut histories = Vec::from_iter(names.iter().map(|name| History {
        app: App::named(name),
        failures: BTreeSet::new(),
        expected: Vec::new(),
    }));
    let select = |histories: &[History], edit: fn(App) -> App| {
        let facts = histories.iter().map(|history| edit(history.app.clone()).facts());
        BTreeMap::from_iter(facts.map(|facts| (facts.uid.clone(), facts)))
    };
    let mut resting = select(&histories, |app| app);
    simulation.tick(&resting, false);
    for step in 0..25 {
        for history in &mut histories {
            history.change(simulation.dice.below(8), &format!("plan-{step}"));
        }
        resting = select(&histories, |app| app);
        let planning = select(&histories, App::planning);
        // The faults pause for longer than the grace period. Retries and drift checks then interrupt the status.
        for second in 0..20 {
            let has_faults = !(6..14).contains(&second);
            match second >= 14 && simulation.dice.below(2) == 0 {
                true => simulation.tick(&planning, has_faults),
                false => simulation.tick(&resting, has_faults),
            }
        }
    }
    let end = simulation.now + 10;
    while simulation.now < end || !simulation.ledger.status.outbox.is_empty() {
        assert!(simulation.now < START + 50_000, "seed {seed}");
        simulation.tick(&resting, false);
    }
    (simulation.ledger, histories)
}

// Guards: guarantee no-notification-is-lost
#[test]
fn no_message_is_lost_or_duplicated() {
    for seed in 0..40 {
        let (mut ledger, histories) = play("Webhook", &["app"], seed);
        let queued = ledger.queued.into_iter();
        let (ids, events): (Vec<_>, Vec<_>) = queued.map(|message| (message.id, message.event)).unzip();
        assert_eq!(events, histories[0].expected, "seed {seed}");
        ledger.received.dedup();
        assert_eq!(ledger.received, Vec::from_iter(ids.chunks(1)), "seed {seed}");
        for id in &ids {
            assert!(
                ledger.acknowledged.contains(id) || ledger.failed.contains(id),
                "seed {seed}"
            );
        }
        let total = ledger.status.delivered + ledger.status.failed;
        assert_eq!(usize::try_from(total).unwrap(), ids.len(), "seed {seed}");
    }
}

#[test]
fn summaries_omit_only_outdated_requests() {
    let names = ["a", "b", "c", "d"];
    for seed in 0..15 {
        let (ledger, histories) = play("Slack", &names, seed);
        assert!(ledger.received.iter().any(|batch| batch.len() > 1), "seed {seed}");
        let received = ledger.received.concat();
        for (name, mut history) in names.into_iter().zip(histories) {
            let ended = ledger.queued.iter().filter(|message| {
                message.workspace == name
                    && (ledger.acknowledged.contains(&message.id) || ledger.failed.contains(&message.id))
            });
            let (requests, others): (Vec<&Notification>, Vec<_>) =
                ended.partition(|message| message.event == AwaitingApproval);
            if history.app.facts().gate.is(AwaitingApproval) {
                assert_eq!(
                    requests.last().unwrap().digest,
                    history.app.facts().plan.digest,
                    "seed {seed}"
                );
            }
            history.expected.retain(|event| *event != AwaitingApproval);
            let mut events = Vec::from_iter(others.iter().map(|message| message.event));
            events.sort();
            history.expected.sort();
            assert_eq!(events, history.expected, "seed {seed}");
            let health = others
                .iter()
                .filter(|message| matches!(message.event, Failed | Recovered));
            let positions = health.map(|message| received.iter().rposition(|id| *id == message.id).unwrap());
            assert!(positions.is_sorted(), "seed {seed}");
        }
    }
}
