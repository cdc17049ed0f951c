//! Promise 29: each lasting transition has one message, which is delivered or reported as failed.

use std::collections::BTreeSet;

use super::{Moment, Verdict};
use crate::stories::review::event::{Event, ReceiverOutage, Stack};
use crate::stories::review::history::{Message, Step};

pub(super) fn check(moment: Moment<'_>, verdict: &mut Verdict) {
    for stack in Stack::ALL {
        let missing = missing_message(moment, stack);
        let detail = format!("{} lacks {}", stack.name(), missing.unwrap_or_default());
        verdict.require(
            missing.is_none(),
            moment.index,
            "a transition has no message",
            detail,
        );
        for pair in messages(moment.steps, stack).windows(2) {
            let [first, second] =
                [pair[0], pair[1]].map(|message| (&message.event, &message.reason, &message.digest));
            verdict.require(
                first != second,
                moment.index,
                "a transition has two messages",
                format!("{pair:?}"),
            );
        }
    }
    check_delivery(moment, verdict);
    check_repetitions(moment, verdict);
}

fn messages(steps: &[Step], stack: Stack) -> Vec<&Message> {
    let all = steps.iter().flat_map(|step| &step.messages);
    all.filter(|message| message.workspace == stack.name()).collect()
}

/// The event of a message that the Workspace's status calls for.
fn missing_message(moment: Moment<'_>, stack: Stack) -> Option<&'static str> {
    let (workspace, all) = (moment.now.workspace(stack), messages(moment.steps, stack));
    let latest = |events: &[&str]| {
        all.iter()
            .rfind(|message| events.contains(&message.event.as_str()))
            .copied()
    };
    // A denial outlasts its plan's digest, but not an edit.
    let is_lasting_denial = |message: &Message| {
        let mut steps = moment.steps.iter();
        let sent = steps.find(|step| step.messages.iter().any(|other| other.id == message.id));
        sent.map(|step| step.now.workspace(stack)).is_some_and(|then| {
            then.is_blocked() && then.reason == workspace.reason && then.inputs == workspace.inputs
        })
    };
    let has_gate = |event: &str| {
        let gate = latest(&["AwaitingApproval", "Denied"]).filter(|message| message.event == event);
        gate.is_some_and(|message| message.digest == workspace.digest || is_lasting_denial(message))
    };
    let applied = latest(&["Applied"]).map_or("", |message| message.digest.as_str());
    let has_failure = latest(&["Failed", "Recovered"]).is_some_and(|message| message.event == "Failed");
    let was_ready = moment
        .steps
        .iter()
        .rposition(|step| step.now.workspace(stack).is_ready());
    let recent = messages(&moment.steps[was_ready.map_or(0, |index| index + 1)..], stack);
    let has_drift = recent.iter().any(|message| message.event == "Drifted");
    let missing = [
        (
            "AwaitingApproval",
            workspace.reason == "AwaitingApproval" && !has_gate("AwaitingApproval"),
        ),
        ("Denied", workspace.is_blocked() && !has_gate("Denied")),
        ("Applied", applied != workspace.last_applied),
        ("Drifted", workspace.reports_drift && !has_drift),
        // A failure that discards the plan has a grace period.
        (
            "Failed",
            workspace.is_failing() && !workspace.digest.is_empty() && !has_failure,
        ),
        // An unreachable source is a failure too.
        (
            "Recovered",
            workspace.is_ready() && !moment.now.setup.is_git_down && has_failure,
        ),
    ];
    missing
        .into_iter()
        .find_map(|(event, is_missing)| is_missing.then_some(event))
}

/// A message may wait only while the receiver has an outage that is worth a retry.
fn check_delivery(moment: Moment<'_>, verdict: &mut Verdict) {
    let Moment { steps, now, .. } = moment;
    let attempts = steps.iter().flat_map(|step| &step.attempts);
    let delivered = BTreeSet::from_iter(
        attempts
            .filter(|attempt| attempt.is_acknowledged)
            .map(|attempt| &attempt.id),
    );
    let may_wait = now
        .setup
        .receiver_outage
        .is_some_and(|outage| outage != ReceiverOutage::Gone);
    for message in steps.iter().flat_map(|step| &step.messages) {
        let id = &message.id;
        let is_kept =
            delivered.contains(&id) || now.failed.contains(id) || (may_wait && now.outbox.contains(id));
        let summary = "a message was neither delivered nor reported as failed";
        verdict.require(is_kept, moment.index, summary, format!("{message:?}"));
    }
}

/// A killed operator may not have recorded an acknowledgement.
fn check_repetitions(moment: Moment<'_>, verdict: &mut Verdict) {
    let mut delivered = BTreeSet::<String>::new();
    let since_kill = moment.steps.rsplit(|step| step.line.event == Event::Kill).next();
    for attempt in since_kill.into_iter().flatten().flat_map(|step| &step.attempts) {
        let is_new = !delivered.contains(&attempt.id);
        verdict.require(
            is_new,
            moment.index,
            "a delivered message was repeated",
            &attempt.id,
        );
        delivered.extend(attempt.is_acknowledged.then(|| attempt.id.clone()));
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::review::judge::script::{breaks, keeps};

    const APPLIED: &str = "commit update app: apply app d1, queue m1 app Applied d1";
    const MISSING: &str = "a transition has no message";

    #[test]
    fn each_transition_has_one_message() {
        for (result, event) in [
            ("apply app d1", "Applied"),
            ("app is AwaitingApproval d1", "AwaitingApproval"),
            ("app is PolicyDenied d1", "Denied"),
            ("app is ApplyFailed d1", "Failed"),
            ("app reports drift", "Drifted"),
        ] {
            let changed = format!("commit update app: {result}");
            let sent = format!("{changed}, queue m1 app {event} d1, deliver m1");
            keeps(29, &sent);
            breaks(29, MISSING, &changed);
            let repeated = format!("{sent}; restart: queue m2 app {event} d1, deliver m2");
            breaks(29, "a transition has two messages", &repeated);
        }
    }

    #[test]
    fn only_a_different_denial_needs_another_message() {
        let denied = "commit update app: app is PolicyDenied d1, queue m1 app Denied d1, deliver m1";
        let replanned = format!("{denied}; reconcile app: app is PolicyDenied d2");
        keeps(29, &replanned);
        breaks(29, MISSING, &format!("{replanned}, app has inputs i2"));
        breaks(29, MISSING, &format!("{replanned}, app is ApprovalRejected d2"));
    }

    #[test]
    fn a_failure_ends_with_a_recovery() {
        let failed = "fail plan; reconcile app: app is PlanFailed d1, queue m1 app Failed d1, deliver m1";
        let repaired = format!("{failed}; repair: app is NoChanges d2");
        keeps(29, &format!("{repaired}, queue m2 app Recovered d2, deliver m2"));
        breaks(29, MISSING, &repaired);
    }

    #[test]
    fn a_message_waits_only_during_an_outage() {
        let summary = "a message was neither delivered nor reported as failed";
        let waiting = format!("receiver-down 500; {APPLIED}, refuse m1");
        keeps(29, &format!("{waiting}; receiver-up: deliver m1"));
        breaks(29, summary, &format!("{waiting}; receiver-up"));
        breaks(29, summary, &format!("{waiting}; restart: forget m1"));
        keeps(29, &format!("receiver-down 410; {APPLIED}, refuse m1, report m1"));
    }

    #[test]
    fn only_a_kill_repeats_a_delivered_message() {
        keeps(29, &format!("{APPLIED}, deliver m1; kill: deliver m1"));
        let summary = "a delivered message was repeated";
        breaks(
            29,
            summary,
            &format!("{APPLIED}, deliver m1; restart: deliver m1"),
        );
    }
}
