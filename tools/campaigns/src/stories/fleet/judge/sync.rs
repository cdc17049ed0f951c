//! Promises 11 and 30: an ordinary prune needs no approval, and a sync that waits for a user names a way out that works.

use super::{Verdict, check_each_step};
use crate::stories::fleet::delivery::{Activity, ApplicationStatus};
use crate::stories::fleet::event::{ArgoEvent, Event};
use crate::stories::fleet::history::History;
use crate::stories::fleet::situation::{Overdue, Situation, Workspace};

const NEEDS_APPROVAL: &str = "an ordinary prune or cascade needs approval";
const HANGS: &str = "a sync hangs without a way out that works";
const FAILS: &str = "a command in a message failed";
const OMITS_TERMINATION: &str = "a handover does not name the termination that its sync needs";
const NOT_SYNCED: &str = "an Application is out of sync after the repairs";

pub(super) fn check_prunes(history: &History, verdict: &mut Verdict) {
    verdict.is_exercised |= history.steps.iter().any(|step| {
        let mut stacks = step.now.setup.stacks.values();
        step.now.setup.argo.is_some()
            && stacks.any(|stack| stack.must_be_destroyed() && !stack.options.manual)
    });
    check_each_step(history, Overdue::Approval, NEEDS_APPROVAL, verdict);
}

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    for (index, step) in history.steps.iter().enumerate() {
        let (before, now) = (&history.steps[index.saturating_sub(1)].now, &step.now);
        if now.is_delivering() {
            verdict.require(!now.is_hung(), index, HANGS, describe(now));
        }
        if matches!(step.line.event, Event::Argo(ArgoEvent::Follow { .. })) {
            verdict.require(
                step.error.is_none(),
                index,
                FAILS,
                step.error.as_deref().unwrap_or_default(),
            );
            // The Workspace is gone, so only the earlier message or the command's output can name it.
            if before.has_activity(Activity::Syncing) && is_abandoned_by_handover(before, now) {
                let is_named = now.instructions.contains("argocd app terminate-op");
                verdict.require(is_named, index, OMITS_TERMINATION, &now.instructions);
            }
        }
    }
    if let (Some(_), Some(last)) = (&history.ending, history.steps.last())
        && !last.now.applications.iter().all(ApplicationStatus::is_synced)
    {
        verdict.require(false, history.steps.len() - 1, NOT_SYNCED, describe(&last.now));
    }
}

/// Whether a sync has begun to wait for a missing Workspace that was terminating before.
fn is_abandoned_by_handover(before: &Situation, now: &Situation) -> bool {
    let is_handed_over = |workspace: &Workspace| {
        before.needs_handover(workspace) && now.workspaces_of(workspace.stack()).is_empty()
    };
    now.has_activity(Activity::Abandoned)
        && !before.has_activity(Activity::Abandoned)
        && before.workspaces.iter().any(is_handed_over)
}

fn describe(now: &Situation) -> String {
    let waiting = now.workspaces.iter().filter(|workspace| !workspace.is_ready);
    let applications = now.applications.iter().map(ApplicationStatus::describe);
    Vec::from_iter(applications.chain(waiting.map(Workspace::describe))).join("; ")
}

#[cfg(test)]
mod tests {
    use super::{FAILS, HANGS, NEEDS_APPROVAL, NOT_SYNCED, OMITS_TERMINATION};
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const PAIR: &str = "argo-cd; add net: create net; add app net --wave 1: create app net";
    const HANDOVER: &str = "app is AwaitingApproval, app says Run `kubectl ashlar handover app -n f1`.";

    #[test]
    fn only_a_manual_or_ambiguous_prune_needs_approval() {
        keeps(
            11,
            &format!("{PAIR}; delete-application first: delete app, delete net"),
        );
        breaks(
            11,
            NEEDS_APPROVAL,
            &format!("{PAIR}; delete app: app is AwaitingApproval"),
        );
        keeps(
            11,
            &format!("{PAIR}; replace app new: app is AwaitingApproval, new is missing"),
        );
        let manual = format!("{PAIR}; add db --manual: create db; delete app db");
        keeps(11, &format!("{manual}: delete app, db is AwaitingApproval"));
    }

    #[test]
    fn approving_the_destroy_of_a_renamed_workspace_is_no_way_out() {
        let renamed = format!("{PAIR}; rename net app: first is Syncing, app-r1 is missing");
        keeps(30, &format!("{renamed}, {HANDOVER}; follow app: checkpoint, end"));
        breaks(30, HANGS, &format!("{renamed}, app is AwaitingApproval"));
        breaks(
            30,
            FAILS,
            &format!("{renamed}, {HANDOVER}; follow app: error unknown command"),
        );
    }

    #[test]
    fn a_sync_must_not_wait_for_a_successor() {
        let advice = "net-r1 is AwaitingHandover, net-r1 says Run `kubectl delete workspace net -n f1`.";
        breaks(
            30,
            HANGS,
            &format!("{PAIR}; rename net: first is Syncing, net is Applied, {advice}"),
        );
    }

    #[test]
    fn a_way_out_names_the_application_that_waits_and_ends_the_wait() {
        let waits = "first is Syncing, net is DependentsExist";
        let advice =
            |name: &str| format!("{waits}, net says Run `argocd app terminate-op argocd/f1-{name}`.");
        let (replaced, first) = (format!("{PAIR}; replace net new"), advice("first"));
        keeps(30, &format!("{replaced}: {first}; follow net: {first}"));
        breaks(
            30,
            HANGS,
            &format!("{replaced}: {first}; follow net: {first}; follow net: {first}"),
        );
        breaks(30, HANGS, &format!("{replaced}: {}", advice("second")));
        breaks(30, HANGS, &format!("{replaced}: {waits}"));
        breaks(
            30,
            NOT_SYNCED,
            &format!("{replaced}: {first}; follow net: first is Failed, end"),
        );
    }

    #[test]
    fn a_handover_that_leaves_a_sync_waiting_names_its_termination() {
        let moved = format!("{PAIR}; move app: second is Syncing, app terminates, {HANDOVER}");
        let followed = "follow app: second is Abandoned, app is missing";
        keeps(
            30,
            &format!("{moved} Then run `argocd app terminate-op f1-second`.; {followed}"),
        );
        breaks(30, OMITS_TERMINATION, &format!("{moved}; {followed}"));
    }
}
