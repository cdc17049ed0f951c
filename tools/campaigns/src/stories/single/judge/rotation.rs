//! Promise 15: if a rotated Secret leaves the plan the same, its approvals remain valid.

use std::collections::BTreeSet;

use super::timeline::{Fact, Timeline};
use super::{Verdict, gate, replica};
use crate::stories::single::event::Event;
use crate::stories::single::history::Subject;

/// A pending plan that would be the same if it were created again.
#[derive(Clone, Copy)]
struct Pending<'a> {
    digest: &'a String,
    /// It has all its approvals, and waits for a window or for the end of a freeze.
    is_delayed: bool,
    /// It was approved before a rotation.
    has_rotated: bool,
}

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let replicas = replica::statuses(timeline);
    let mut approved = BTreeSet::new();
    let mut pending: Option<Pending<'_>> = None;
    // Whether the last run of the step is a plan that also began in it.
    let mut is_planned = false;
    for (step, setup, fact) in timeline.facts() {
        let record = &timeline.history.steps[step];
        let (event, view) = (&record.line.event, &record.view);
        match fact {
            Fact::Event(_) => {
                is_planned = false;
                if let (Event::Approve | Event::ApproveInSpec, Subject::Plan(review)) =
                    (event, &record.subject)
                {
                    approved.insert(&review.digest);
                }
            }
            // New credentials that miss an object add a hold, and with it a requirement. They also find skipped drift.
            Fact::Planned(plan) => {
                is_planned =
                    plan.is_complete && plan.step == step && !plan.misses_object() && !plan.may_miss_drift
            }
            Fact::Started(_) | Fact::Edited(_) => is_planned = false,
            Fact::Ended(_) | Fact::Moved(_) => {}
            Fact::Settled(false) => pending = None,
            Fact::Settled(true) if replicas[step].may_hold_apply() => pending = None,
            Fact::Settled(true) => {
                let earlier = pending.take();
                let is_same = earlier.is_some_and(|earlier| view.pending.as_ref() == Some(earlier.digest));
                let is_idle = is_same && record.calls.is_empty();
                let mut has_rotated = is_idle && earlier.is_some_and(|earlier| earlier.has_rotated);
                match (
                    event,
                    earlier.filter(|earlier| approved.contains(&earlier.digest)),
                ) {
                    (Event::RotateSecret, Some(earlier)) if is_planned && view.pending.is_some() => {
                        verdict.require(
                            is_same,
                            step,
                            "a rotation changed the digest of an approved plan",
                            "",
                        );
                        let is_kept = !is_same || !earlier.is_delayed || view.is_delayed;
                        verdict.require(is_kept, step, "a rotation voided an approval", &view.reason);
                        has_rotated = true;
                    }
                    // The user who opens the window can become an author, and that edit checks the source.
                    (Event::OpenWindow | Event::Unfreeze, Some(earlier))
                        if earlier.has_rotated
                            && earlier.is_delayed
                            && gate::is_open(setup)
                            && !setup.is_git_down
                            && setup.author == timeline.setups[step - 1].author =>
                    {
                        let summary = "an approved plan was not applied after a rotation";
                        verdict.require(!is_idle, step, summary, &view.reason);
                    }
                    _ => {}
                }
                let is_current = is_planned || (is_idle && affects_only_gate(event));
                pending = view
                    .pending
                    .as_ref()
                    .filter(|_| is_current)
                    .map(|digest| Pending {
                        digest,
                        is_delayed: view.is_delayed,
                        has_rotated,
                    });
            }
        }
    }
}

pub(super) fn affects_only_gate(event: &Event) -> bool {
    use Event::{
        Approval, Approve, ApproveInSpec, ClearRequire, CloseWindow, Freeze, OpenWindow, Require, Unfreeze,
    };
    matches!(
        event,
        Approve
            | ApproveInSpec
            | Approval { .. }
            | Require { .. }
            | ClearRequire
            | CloseWindow
            | OpenWindow
            | Freeze
            | Unfreeze
    )
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    const APPROVED: &str =
        "approval manual; close-window; add d; reconcile: plan; approve [create d]: delayed";

    #[test]
    fn an_approval_outlasts_two_rotations() {
        let rotated = format!("{APPROVED}; rotate-secret: plan, delayed; rotate-secret: plan");
        keeps(15, &format!("{rotated}, delayed; open-window: create d"));
        breaks(15, "a rotation voided an approval", &rotated);
        let summary = "a rotation changed the digest of an approved plan";
        breaks(15, summary, &format!("{rotated}, pending other"));
        let summary = "an approved plan was not applied after a rotation";
        breaks(15, summary, &format!("{rotated}, delayed; open-window"));
    }

    #[test]
    fn another_plan_or_author_needs_a_new_approval() {
        let rotated = format!("{APPROVED}; rotate-secret: plan, delayed");
        keeps(
            15,
            &format!("{rotated}; outside-delete a; rotate-secret: plan, pending other"),
        );
        keeps(15, &format!("{rotated}; open-window --as alice"));
    }
}
