//! Promise 33 with pull requests. Only a full plan reads a spare object. Promise 26 covers approvals after a merge.

use super::{Moment, Verdict};
use crate::stories::refresh::{self, Access, NEW_DIGEST, NOT_FULL, NOT_MINIMAL};
use crate::stories::review::event::{Event, Stack};
use crate::stories::review::history::Step;

pub(super) fn check(moment: Moment<'_>, verdict: &mut Verdict) {
    let Moment {
        step,
        index,
        event,
        before,
        now,
        ..
    } = moment;
    if before.setup.minimal_refresh.is_none() {
        return;
    }
    refresh::check_changes(
        moment.steps.iter().map(|step| step.accesses.as_slice()),
        index,
        verdict,
    );
    for stack in Stack::ALL {
        let (old, new, name) = (before.workspace(stack), now.workspace(stack), stack.name());
        let has_read = |object: String| step.accesses.contains(&Access::Read(object));
        let has_read_all =
            has_read(stack.spare()) && (has_read(name.to_owned()) || !before.objects.contains_key(&stack));
        let is_check = *event == Event::Wait { stack };
        if is_check || *event == (Event::Reconcile { stack }) {
            verdict.require(has_read_all || !before.can_plan(stack), index, NOT_FULL, name);
        } else {
            new.refresh
                .check_schedule(&old.refresh, has_read_all, index, verdict);
        }
        if (is_check || *event == Event::MinimalRefresh)
            && old.reason == "AwaitingApproval"
            && before.can_plan(stack)
            && !before.has_drifted(stack)
        {
            verdict.require(new.digest == old.digest, index, NEW_DIGEST, name);
        }
        if is_uneventful(moment) {
            verdict.require(!has_read(stack.spare()), index, NOT_MINIMAL, name);
        }
    }
}

/// Whether only commits and approvals have followed the first `minimal-refresh`, so that no plan or preview must be full.
fn is_uneventful(moment: Moment<'_>) -> bool {
    use Event::{Approve, ApprovePreview, Commit, Manual, Merge, Open, Push, Review};
    let mut later = moment
        .history()
        .filter(|moment| moment.before.setup.minimal_refresh.is_some());
    later.all(|moment| {
        matches!(
            moment.event,
            Manual { .. }
                | Open { .. }
                | Push { .. }
                | Commit { .. }
                | Merge { .. }
                | ApprovePreview { .. }
                | Review { .. }
                | Approve { .. }
        )
    })
}

/// The number of minimal plans that a Workspace's status showed at the end of a step. Previews do not count.
pub(in crate::stories::review) fn minimal_plans(steps: &[Step]) -> usize {
    let all = steps
        .windows(2)
        .flat_map(|pair| pair[0].now.workspaces.iter().zip(&pair[1].now.workspaces));
    all.filter(|(before, now)| now.refresh.has_new_minimal_plan(&before.refresh))
        .count()
}

#[cfg(test)]
mod tests {
    use crate::stories::refresh::{NEW_DIGEST, NOT_FULL, NOT_MINIMAL, UNREAD_CHANGE};
    use crate::stories::review::judge::script::{breaks, keeps};

    #[test]
    fn a_commit_and_a_preview_read_only_the_changed_object() {
        keeps(33, "minimal-refresh; commit update app: read app, apply app d1");
        breaks(
            33,
            UNREAD_CHANGE,
            "minimal-refresh; commit update app: apply app d1",
        );
        breaks(
            33,
            NOT_MINIMAL,
            "minimal-refresh; open update app: read app spare-app",
        );
    }

    #[test]
    fn a_check_reads_everything_and_keeps_the_pending_plan() {
        let pending = "minimal-refresh; manual app; commit update app: app is AwaitingApproval d1";
        keeps(33, &format!("{pending}; wait app: read app spare-app"));
        breaks(33, NOT_FULL, &format!("{pending}; wait app: read app"));
        let replaced = "wait app: read app spare-app, app is AwaitingApproval d2";
        breaks(33, NEW_DIGEST, &format!("{pending}; {replaced}"));
        keeps(33, &format!("{pending}; drift app; {replaced}"));
    }
}
