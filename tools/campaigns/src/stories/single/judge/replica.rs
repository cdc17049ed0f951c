//! Promises 22 to 24: the replica follows the state, no other writer is overwritten, and a recovery is reviewed.

use super::Verdict;
use super::timeline::{Fact, Timeline};
use crate::stories::single::event::{Event, Mode};
use crate::stories::single::history::ReplicaContent;
use crate::stories::single::setup::Setup;

/// The replica at the end of a step. The operator learns that an obstacle is gone only at its next check.
#[derive(Clone, Copy, Default)]
pub(super) struct Status {
    /// It has another writer's state, which no user has recovered or deleted.
    is_foreign: bool,
    may_seem_foreign: bool,
    may_seem_locked: bool,
    may_lag: bool,
    /// The CLI has edited the state Secret, which does not wake the operator.
    has_unseen_edit: bool,
}

impl Status {
    pub(super) fn may_hold_apply(self) -> bool {
        self.may_seem_foreign || self.may_seem_locked
    }
}

/// Returns the replica's status after each step.
pub(super) fn statuses(timeline: &Timeline<'_>) -> Vec<Status> {
    let (mut statuses, mut now) = (Vec::new(), Status::default());
    for (step, setup, fact) in timeline.facts() {
        match (fact, &timeline.history.steps[step].line.event) {
            (Fact::Event(_), Event::ForeignApply { .. }) => now.is_foreign = true,
            (Fact::Event(_), Event::DeleteReplica) => (now.is_foreign, now.may_lag) = (false, true),
            (Fact::Event(_), Event::CliRemove { .. } | Event::MarkRetained { .. }) => {
                now.has_unseen_edit = true
            }
            (Fact::Edited(edit), _) if edit.event == Event::Recover => now = Status::default(),
            (Fact::Settled(is_free), event) => {
                // A check needs the source, and `wait-replica` does not repeat a failed fetch.
                let is_requested = *event == Event::Reconcile
                    || (*event == Event::WaitReplica && !has_git_failed(timeline, step));
                if is_free && (is_requested || !setup.spec.has_replica) {
                    now.may_seem_foreign &= setup.bucket.is_down && setup.spec.has_replica;
                    (now.may_seem_locked, now.may_lag, now.has_unseen_edit) = (false, false, false);
                }
                now.may_seem_foreign |= setup.spec.has_replica && now.is_foreign;
                now.may_seem_locked |= setup.spec.has_replica && setup.bucket.is_locked;
                now.may_lag |= now.may_hold_apply() || setup.bucket.is_down || setup.is_git_down;
                statuses.push(now);
            }
            _ => {}
        }
    }
    statuses
}

fn has_git_failed(timeline: &Timeline<'_>, step: usize) -> bool {
    timeline.setups[..=step].iter().any(|setup| setup.is_git_down)
}

fn is_replicating(setup: &Setup) -> bool {
    setup.spec.has_replica && setup.spec.mode != Mode::PlanOnly
}

/// `liveness` checks that an outage delays no apply.
pub(super) fn check_currency(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let statuses = statuses(timeline);
    for (step, setup, fact) in timeline.facts() {
        if matches!(fact, Fact::Settled(true)) && is_replicating(setup) && !statuses[step].has_unseen_edit {
            let record = &timeline.history.steps[step];
            let replica = &record.view.replica;
            let is_current = replica.content == ReplicaContent::Current;
            let is_kept = statuses[step].may_lag || (is_current && replica.is_reported_current);
            verdict.require(is_kept, step, "the replica did not catch up", &replica.reason);
            let is_known =
                replica.content == ReplicaContent::Outdated || record.line.event == Event::Reconcile;
            let is_hidden = is_known && !is_current && replica.is_reported_current;
            verdict.require(
                !is_hidden,
                step,
                "a replica that differs was reported as current",
                "",
            );
        }
    }
}

pub(super) fn check_other_writers(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let (steps, statuses) = (&timeline.history.steps, statuses(timeline));
    for (step, setup, fact) in timeline.facts() {
        let (replica, is_foreign) = (&steps[step].view.replica, statuses[step].is_foreign);
        match fact {
            Fact::Started(apply)
                if setup.spec.has_replica
                    && !setup.bucket.is_down
                    && (is_foreign || setup.bucket.is_locked) =>
            {
                verdict.require(false, step, "an apply ignored another writer", apply);
            }
            Fact::Settled(_) => {
                if is_foreign {
                    let is_kept = replica.content == ReplicaContent::Foreign;
                    verdict.require(is_kept, step, "the state of another writer was overwritten", "");
                }
                if setup.bucket.is_locked {
                    verdict.require(!replica.is_written, step, "a locked replica was written", "");
                }
                // A run keeps the settings with which it started.
                if replica.is_written
                    && !is_replicating(setup)
                    && !steps[step.saturating_sub(1)].view.is_paused
                {
                    verdict.require(false, step, "a replica was written against the spec", "");
                }
            }
            _ => {}
        }
    }
}

pub(super) fn check_recovery(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    // The step of the recovery whose hold certainly lasts.
    let mut recovered = None;
    for (step, _, fact) in timeline.facts() {
        match (fact, recovered) {
            (Fact::Edited(edit), _) if edit.event == Event::Recover => recovered = Some(step),
            (Fact::Planned(plan), Some(_)) if plan.is_complete => {
                verdict.is_exercised = true;
                // Such a plan may be empty, or be applied without a call.
                recovered.take_if(|_| plan.certain().next().is_none());
            }
            (Fact::Started(apply), Some(since)) => {
                let is_approved = apply.approvals.iter().any(|approval| approval.step > since);
                verdict.require(
                    is_approved,
                    step,
                    "the first apply after a recovery lacked approval",
                    apply,
                );
            }
            (Fact::Ended(apply), _) if !apply.has_failed => recovered = None,
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    const ENABLED: &str = "replica enabled: replicated";
    const FOREIGN: &str = "replica enabled: replicated; foreign-apply a glaze gold";
    const WAITING: &str = "a plan was not applied although nothing held it";

    #[test]
    fn the_replica_catches_up_after_an_outage() {
        let summary = "the replica did not catch up";
        let applied = "add d; reconcile: plan, create d, outdated";
        breaks(22, summary, &format!("{ENABLED}; {applied}, reported"));
        let edited = format!("{ENABLED}; cli-remove a: outdated");
        keeps(22, &edited);
        breaks(22, summary, &format!("{edited}; reconcile: plan"));
        let outage = format!("{ENABLED}; replica-down; {applied}");
        breaks(22, "a replica that differs was reported as current", &outage);
        keeps(
            22,
            &format!("{outage}, reported; replica-up; wait-replica: replicated"),
        );
        breaks(
            22,
            summary,
            &format!("{outage}, reported; replica-up; wait-replica"),
        );
    }

    #[test]
    fn only_another_writer_holds_an_apply() {
        breaks(
            11,
            WAITING,
            &format!("{ENABLED}; replica-down; add d; reconcile: plan"),
        );
        let unlocked = format!("{ENABLED}; foreign-lock; add d; reconcile: plan; foreign-unlock");
        keeps(11, &unlocked);
        breaks(11, WAITING, &format!("{unlocked}; wait-replica"));
        keeps(
            11,
            &format!("{FOREIGN}; reconcile: plan; replica-down; reconcile: plan"),
        );
        breaks(
            11,
            WAITING,
            &format!("{FOREIGN}; delete-replica; reconcile: plan"),
        );
    }

    #[test]
    fn another_writer_is_respected() {
        let ignored = "an apply ignored another writer";
        breaks(23, ignored, &format!("{FOREIGN}; reconcile: plan, update a"));
        breaks(
            23,
            ignored,
            &format!("{ENABLED}; foreign-lock; add d; reconcile: plan, create d"),
        );
        keeps(23, &format!("{FOREIGN}; replica-down; reconcile: plan, update a"));
        keeps(
            23,
            &format!("{FOREIGN}; delete-replica; reconcile: plan, update a, replicated"),
        );
        keeps(23, &format!("{FOREIGN}; recover: edited, replicated"));
        breaks(
            23,
            "the state of another writer was overwritten",
            &format!("{FOREIGN}; reconcile: replicated"),
        );
        breaks(
            23,
            "a locked replica was written",
            &format!("foreign-lock; {ENABLED}"),
        );
        breaks(
            23,
            "a replica was written against the spec",
            &format!("mode plan-only; {ENABLED}"),
        );
    }

    #[test]
    fn only_the_first_apply_after_a_recovery_needs_approval() {
        let recovered = format!("safeguards disabled; {FOREIGN}; recover: edited, plan");
        keeps(11, &recovered);
        breaks(
            24,
            "the first apply after a recovery lacked approval",
            &format!("{recovered}, update a"),
        );
        let next = format!("{recovered}; approve [update a]: update a; add d; reconcile: plan");
        keeps(24, &format!("{next}, create d"));
        breaks(11, WAITING, &next);
    }
}
