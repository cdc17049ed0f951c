//! Checks that the safeguards hold the dangerous plans, and nothing else. Pure.

use super::readiness::missing_edits;
use super::timeline::{Moment, moments};
use crate::stories::mixed::event::{DriftRule, Object, Stack};
use crate::stories::mixed::history::{Operation, SPLIT_OBSTACLE, Step};
use crate::stories::verdict::Verdict;

const FOLLOWED: &str = "An object was replaced because another was missing";
const NEEDLESS: &str = "A plan needs approval without a cause";
const BLOCKED: &str = "A returning change blocks a dependent";
const SKIPPED: &str = "A check did not apply a returning change";

const HELD_SPLIT: &str = "Held: it would split a generated password";
const HELD_FOLLOWER: &str = "Held: it follows a missing object";
const PENDING_RETURNING: &str = "Only a returning change was pending";

const FOLLOWS_OBSTACLE: &str = "FollowsMissingObject";
const AUDIT: &str = "kilnv5_role.audit";

/// No edit replaces `mount`, so it is deleted only by a destroy or with an approval.
pub(in crate::stories::mixed::judge) fn check_followers(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps)
        .iter()
        .filter(|moment| moment.setup.is_managed(moment.stack))
    {
        let is_deleted = moment.database.has_call(Object::Mount, Operation::Delete);
        if is_deleted || is_volume_missing(moment) {
            moment.require(
                verdict,
                !is_deleted || moment.memory.is_approved,
                FOLLOWED,
                "mount",
            );
        }
    }
}

pub(in crate::stories::mixed::judge) fn check_obstacles(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps) {
        if moment.is_suspended() || !moment.setup.is_managed(moment.stack) {
            continue;
        }

        for obstacle in &moment.database.obstacles {
            let has_cause = match obstacle.as_str() {
                SPLIT_OBSTACLE => {
                    verdict.cases.insert(HELD_SPLIT);
                    moment.options.generated && moment.memory.may_split
                }
                FOLLOWS_OBSTACLE => {
                    verdict.cases.insert(HELD_FOLLOWER);
                    is_volume_missing(&moment)
                }
                // A failed edit is still an edit.
                "DriftDetected" => {
                    moment.is_ready() || (moment.options.reports_drift() && missing_edits(&moment).is_empty())
                }
                // The provider always finds most objects, so only unknown inputs can suggest a wrong account.
                "ObjectsMissing" => {
                    let is_missing = moment.setup.faults.hidden.is_some() || !moment.memory.lost.is_empty();
                    is_missing && moment.memory.has_new_name
                }
                // No interruption happens during a creation.
                "UncertainChanges" => false,
                // The others follow from the users' settings and pull requests.
                _ => continue,
            };
            moment.require(verdict, has_cause, NEEDLESS, obstacle);
        }
    }
}

pub(in crate::stories::mixed::judge) fn check_returning_changes(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps)
        .iter()
        .filter(|moment| moment.options.returning.is_some())
    {
        let (database, setup) = (moment.database, &moment.setup);

        let is_waiting = ["AwaitingApproval", "AwaitingWindow"].contains(&database.reason.as_str());
        if moment.stack == Stack::Net
            && is_waiting
            && moment.memory.is_applied
            && database.pending.iter().eq([AUDIT])
        {
            verdict.cases.insert(PENDING_RETURNING);
            moment.require(verdict, !database.has_waiting_dependent, BLOCKED, "audit");
        }

        let is_corrected = matches!(moment.options.drift, None | Some(DriftRule::Ignore));
        let can_apply = setup.is_unrestricted(moment.stack) && setup.faults.is_empty();
        if is_corrected && can_apply && moment.is_plain_check() && database.reason != "DependencyNotReady" {
            moment.require(
                verdict,
                database.has_call(Object::Audit, Operation::Update),
                SKIPPED,
                "audit",
            );
        }
    }
}

fn is_volume_missing(moment: &Moment<'_>) -> bool {
    moment.setup.faults.hidden == Some(Object::Volume) || moment.memory.lost.contains(&Object::Volume)
}

#[cfg(test)]
mod tests {
    use super::super::script::check;
    use super::*;

    #[test]
    fn a_follower_is_replaced_only_with_an_approval() {
        let approved = "lose volume: -volume is=AwaitingApproval; approve app: approved +volume delete=mount";
        check(
            35,
            FOLLOWED,
            "",
            approved,
            "outage volume: delete=mount is=ApplyFailed",
        );
        check(
            35,
            FOLLOWED,
            "",
            approved,
            &format!("{approved}; lose volume: delete=mount"),
        );
    }

    #[test]
    fn only_a_missing_object_has_followers() {
        let held = "is=AwaitingApproval needs=FollowsMissingObject";
        let outage = format!("outage volume: {held}");
        check(11, NEEDLESS, "", &outage, &format!("{outage}; recover: {held}"));
    }

    #[test]
    fn a_split_needs_a_generated_password_and_ends_with_a_rotation() {
        let held = "is=AwaitingApproval needs=GeneratedValueSplit";
        let lost = format!("lose copy: -copy {held}");
        check(
            11,
            NEEDLESS,
            "--generated",
            &lost,
            &format!("{lost}; commit update app rotation: {held}"),
        );
        check(
            11,
            NEEDLESS,
            "--drift report",
            "drift limit: limit=999 needs=DriftDetected",
            &lost,
        );
    }

    #[test]
    fn a_failed_edit_is_not_held_as_drift() {
        let held = "is=AwaitingApproval needs=DriftDetected";
        let (drift, edit) = (
            format!("drift limit: limit=999 {held}"),
            format!("commit update app limit: {held}"),
        );
        check(11, NEEDLESS, "--drift report", &drift, &edit);
    }

    #[test]
    fn a_returning_change_blocks_dependents_only_after_an_edit() {
        let options = "--database net --returning timestamp";
        let pending = "is=AwaitingApproval pending=audit";
        let checked = format!("manual net; check-drift: {pending}");
        let story = |stack| format!("{checked}; commit update {stack} web: {pending} blocked");
        check(11, BLOCKED, options, &story("net"), &story("app"));
    }

    #[test]
    fn auto_applies_a_returning_change_at_each_check() {
        check(
            11,
            SKIPPED,
            "--returning normalized",
            "check-drift: update=audit",
            "check-drift",
        );
    }
}
