//! Two replicas serve one Notifier while a Workspace changes at random, writes and requests fail, and tasks are stopped or killed.

use std::{collections::BTreeSet, time::Duration};

use ashlar_api::{
    NotifierEvent::{self, Applied, AwaitingApproval, Denied, Drifted, Failed, Recovered, UncertainChanges},
    NotifierStatus, Standing,
};
use ashlar_notify::Outcome;
use serde_json::json;

use super::{App, START, at, tracker};
use crate::notifier::{sender::Sender, tracker::Tracker};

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
                app.pending(digest, "PolicyDenied")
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
    /// The ID of the last message that it sent.
    sent: String,
    /// When the request in progress ends, and how.
    request: Option<(u64, Outcome)>,
}

impl Replica {
    fn new(index: usize, now: u64) -> Self {
        Self {
            tracker: tracker(&json!({})),
            sender: Sender::new(format!("{index}/{now}"), Duration::from_secs(1), at(now)),
            sent: String::new(),
            request: None,
        }
    }
}

/// What the API server and the receiver have seen.
#[derive(Default)]
struct Ledger {
    status: NotifierStatus,
    queued: Vec<(String, NotifierEvent)>,
    failed: BTreeSet<String>,
    received: Vec<String>,
    acknowledged: BTreeSet<String>,
    /// The messages that are being sent, or whose acknowledgement a task has received without being killed since.
    unrepeatable: BTreeSet<String>,
}

impl Ledger {
    fn store(&mut self, status: NotifierStatus) {
        for message in &status.outbox {
            if !self.queued.iter().any(|(id, _)| *id == message.id) {
                self.queued.push((message.id.clone(), message.event));
            }
        }
        self.failed
            .extend(status.failures.iter().map(|failure| failure.id.clone()));
        self.status = status;
    }

    fn end_request(&mut self, replica: &mut Replica, now: u64) {
        let Some((_, outcome)) = replica.request.take() else {
            return;
        };
        match outcome {
            Outcome::Delivered => self.acknowledged.insert(replica.sent.clone()),
            _ => self.unrepeatable.remove(&replica.sent),
        };
        replica.sender.finish(outcome, at(now));
    }
}

struct Simulation {
    seed: u64,
    dice: Dice,
    now: u64,
    replicas: [Replica; 2],
    ledger: Ledger,
}

impl Simulation {
    /// One second, in which both replicas read the same status.
    fn tick(&mut self, app: &App, has_faults: bool) {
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
                ledger.unrepeatable.remove(&replica.sent);
            } else if fault == 1 {
                ledger.end_request(replica, now);
                let mut status = ledger.status.clone();
                replica.sender.record(&mut status, at(now));
                replica.sender.release(&mut status);
                ledger.store(status);
            }
            if fault <= 1 {
                *replica = Replica::new(index, now);
                continue;
            }
            let mut status = read.clone();
            replica.sender.record(&mut status, at(now));
            replica.tracker.observe(&mut status, &app.selected(), at(now));
            replica.sender.claim(&mut status, at(now));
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
            let Some(message) = replica.sender.start(&status, at(now)) else {
                continue;
            };
            assert!(
                ledger.unrepeatable.insert(message.id.clone()),
                "seed {}",
                self.seed
            );
            ledger.received.push(message.id.clone());
            replica.sent.clone_from(&message.id);
            let outcome = match self.dice.below(8) {
                0 => Outcome::Rejected(String::new()),
                1 | 2 => Outcome::of_response(503, None),
                _ => Outcome::Delivered,
            };
            replica.request = Some((now + self.dice.below(10), outcome));
        }
    }
}

#[test]
fn no_message_is_lost_or_duplicated() {
    for seed in 0..40 {
        let mut simulation = Simulation {
            seed,
            dice: Dice(seed),
            now: START,
            replicas: [0, 1].map(|index| Replica::new(index, START)),
            ledger: Ledger::default(),
        };
        let mut history = History {
            app: App::new(),
            failures: BTreeSet::new(),
            expected: Vec::new(),
        };
        simulation.tick(&history.app, false);
        for step in 0..25 {
            history.change(simulation.dice.below(8), &format!("plan-{step}"));
            // The faults pause for longer than the grace period. Retries and drift checks then interrupt the status.
            for second in 0..20 {
                let has_faults = !(6..14).contains(&second);
                match second >= 14 && simulation.dice.below(2) == 0 {
                    true => simulation.tick(&history.app.clone().planning(), has_faults),
                    false => simulation.tick(&history.app, has_faults),
                }
            }
        }
        while !simulation.ledger.status.outbox.is_empty() {
            assert!(simulation.now < START + 50_000, "seed {seed}");
            simulation.tick(&history.app, false);
        }

        let mut ledger = simulation.ledger;
        let (ids, events): (Vec<_>, Vec<_>) = ledger.queued.into_iter().unzip();
        assert_eq!(events, history.expected, "seed {seed}");
        ledger.received.dedup();
        assert_eq!(ledger.received, ids, "seed {seed}");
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
