//! Promise 13: an Operation that nothing obstructs ends, and succeeds if it is valid.

use super::timeline::{Fact, FailedEdit, Timeline};
use super::{Verdict, gate};
use crate::stories::single::event::{Event, Mode, Run};
use crate::stories::single::history::{Call, Step, Subject};
use crate::stories::single::setup::Setup;

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let steps = &timeline.history.steps;
    for edit in &timeline.failed_edits {
        let request = &steps[edit.requested].line.text;
        let may_fail = !is_undisturbed(timeline, edit.requested, edit.step) || !is_valid(timeline, edit);
        verdict.require(may_fail, edit.step, "a valid Operation failed", request);
    }
    // The step of the state edit that has not ended.
    let mut requested = None;
    let (mut is_locked, mut may_be_held) = (false, false);
    for (index, setup, fact) in timeline.facts() {
        let step = &steps[index];
        match fact {
            Fact::Event(_) => match &step.line.event {
                Event::Cancel => {
                    may_be_held = true;
                    let is_kept = matches!(step.subject, Subject::CancelledRun) || !has_run(timeline, index);
                    verdict.require(is_kept, index, "the cancellation of a run in progress failed", "");
                }
                Event::Reject | Event::RejectPrevious => may_be_held = true,
                _ if setup.provider_inputs()
                    != timeline.setups[index.saturating_sub(1)].provider_inputs() =>
                {
                    may_be_held = true
                }
                Event::Lock => is_locked = true,
                Event::ForceUnlock => is_locked = false,
                Event::DeleteOperations => requested = None,
                event if event.is_edit_operation() => requested = Some(index),
                _ => {}
            },
            Fact::Edited(edit) => {
                verdict.is_exercised = true;
                may_be_held |= edit.event == Event::Recover;
            }
            Fact::Settled(_) => {
                requested.take_if(|_| step.view.edit_succeeded.is_some());
                if step.view.is_paused || setup.is_operator_down || is_locked {
                    continue;
                }
                if step.view.has_open_request {
                    verdict.require(false, index, "a Cancel or ForceUnlock did not end", "");
                }
                if let Some(requested) = requested {
                    let is_approved = (is_approval_of_operation(step) && setup.spec.requirement.is_none())
                        || (!may_be_held && gate::is_approved(setup, &[], false));
                    let is_due =
                        is_approved && gate::is_open(setup) && is_undisturbed(timeline, requested, index);
                    let summary = "an Operation did not end although nothing held it";
                    verdict.require(!is_due, index, summary, &steps[requested].line.text);
                }
            }
            _ => {}
        }
    }
}

fn is_approval_of_operation(step: &Step) -> bool {
    step.line.event == Event::Approve && matches!(&step.subject, Subject::Plan(review) if review.is_operation)
}

/// Whether a run is certainly in progress when the event of `step` arrives. An edit may have ended a paused plan.
fn has_run(timeline: &Timeline<'_>, step: usize) -> bool {
    let previous = &timeline.history.steps[step - 1];
    previous.view.is_paused
        && (timeline.setups[step - 1].injection.pause == Some(Run::Apply)
            || previous
                .calls
                .iter()
                .any(|call| matches!(call, Call::Plan { .. })))
}

/// Whether nothing, from the request of a state edit until `step`, is a documented cause for it to fail or be retried.
fn is_undisturbed(timeline: &Timeline<'_>, requested: usize, step: usize) -> bool {
    let steps = &timeline.history.steps[requested..=step];
    let first = &timeline.setups[requested];
    let can_import = |setup: &Setup| {
        !setup.is_git_down
            && setup.injection.failing.is_none()
            && setup.spec.mode == Mode::Manage
            && (&setup.head, setup.provider_inputs()) == (&first.head, first.provider_inputs())
    };
    let imports = matches!(steps[0].line.event, Event::Import { .. } | Event::ResolveImport);
    let can_recover = |setup: &Setup| {
        setup.spec.has_replica && !setup.bucket.is_down && !setup.bucket.is_locked && !setup.is_git_down
    };
    let recovers = steps[0].line.event == Event::Recover;
    let is_stopped = |step: &Step| {
        matches!(
            step.line.event,
            Event::Reject | Event::RejectPrevious | Event::Cancel
        )
    };
    !steps.iter().any(is_stopped)
        && timeline.setups[requested..=step].iter().all(|setup| {
            setup.spec.mode != Mode::PlanOnly
                && !setup.is_operator_down
                && (!imports || can_import(setup))
                && (!recovers || can_recover(setup))
        })
}

/// Whether the state and the configuration certainly allowed the edit.
fn is_valid(timeline: &Timeline<'_>, edit: &FailedEdit) -> bool {
    let (request, setup) = (
        &timeline.history.steps[edit.requested],
        &timeline.setups[edit.requested],
    );
    let inventory = &edit.inventory;
    // An instance whose object was not found may have left the state.
    let stored = |address| {
        inventory
            .managed
            .get(address)
            .filter(|managed| managed.found.is_some())
    };
    let can_import = |address: &String, id| {
        let object = inventory.objects.get(id);
        setup.desired().contains_key(address)
            && !inventory.managed.contains_key(address)
            && !setup
                .head
                .moves_object_to(address, &timeline.history.steps[edit.step - 1].view.addresses)
            && object.is_some_and(|(account, _)| *account == setup.credentials.account)
    };
    match (&request.line.event, &request.subject) {
        (Event::Taint { address }, _) => stored(address).is_some_and(|managed| !managed.is_tainted),
        (Event::Untaint { address }, _) => stored(address).is_some_and(|managed| managed.is_tainted),
        (Event::StateRemove { address }, _) => stored(address).is_some(),
        (Event::StateMove { from, to }, _) => stored(from).is_some() && !inventory.managed.contains_key(to),
        (Event::Import { address }, Subject::Object(id)) => can_import(address, id),
        (Event::ResolveImport, Subject::Resolved(address, Some(id))) => {
            inventory.uncertain.contains(address) && can_import(address, id)
        }
        (Event::ResolveAbsent, Subject::Resolved(address, _)) => inventory.uncertain.contains(address),
        // An apply in between can push the version out of the history.
        (Event::Restore { .. }, _) => !request.view.is_paused,
        (Event::Recover, _) => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    #[test]
    fn a_valid_edit_succeeds() {
        let summary = "a valid Operation failed";
        for edit in [
            "taint a",
            "state-remove a",
            "state-move a d",
            "taint a: edited; untaint a",
        ] {
            keeps(13, &format!("{edit}: edited"));
            breaks(13, summary, &format!("{edit}: not-edited"));
        }
        keeps(13, "taint d: not-edited");
        keeps(13, "mode plan-only; taint a: not-edited");
        keeps(13, "approval manual; taint a; reject: not-edited");
    }

    #[test]
    fn an_edit_waits_only_for_the_gate() {
        let summary = "an Operation did not end although nothing held it";
        breaks(13, summary, "taint a");
        breaks(13, summary, "freeze; taint a; unfreeze");
        keeps(13, "freeze; taint a; unfreeze: edited");
    }

    #[test]
    fn a_cancellation_is_accepted_and_ends() {
        let paused = "pause apply; remove a; remove b; reconcile: plan, delete a, paused";
        keeps(13, &format!("{paused}; cancel: paused, request-open; release"));
        let summary = "the cancellation of a run in progress failed";
        breaks(13, summary, &format!("{paused}; cancel: paused, not-accepted"));
        let story = format!("{paused}; cancel: paused, request-open; release: request-open");
        breaks(13, "a Cancel or ForceUnlock did not end", &story);
    }
}
