//! The [holds](super) that begin when a plan may lose something by accident, such as an object that only seems to be
//! missing. A *hold* makes a change need approval in every plan that contains it. The module `end` calls this one after
//! each plan.
//!
//! - `ObjectsMissing`: objects are *lost*, which means that they may only seem to be missing because their provider
//!   uses the wrong account. The plan would create them again, or drop them from the state.
//! - `FilesLost`: the operator has lost a generated file or could not keep it, and the plan has deletions that may
//!   result from that.
//! - `FollowsMissingObject`: the plan destroys existing objects only because another one is missing.
//! - `GeneratedValueSplit`: a retry or a drift correction writes a generated value to only some of its users.
//! - `ObjectsRetained`: the plan destroys objects for which the state records `lifecycle { destroy = false }`.
//!
//! Every plan that can change objects decides about the last three again, so they hold only changes of that plan.

use ashlar_api::{ChangeSet, PlanKind, Reason, WorkspaceStatus};
use ashlar_controller_model::{changes::change_set, run::result::PlanContents};
use jiff::Timestamp;

use super::begin;

/// Removes the objects that are no longer missing from the `ObjectsMissing` holds. This requires a plan, in any mode,
/// that refreshed every object and deferred nothing.
///
/// A *dropped* object is a lost object that has since been removed from the state. No refresh can find it, so it stays
/// held.
///
/// There is no such step for `FilesLost`. An apply can write the file again and then fail, so the file's existence does
/// not prove that the held deletions are intended.
pub(super) fn narrow(status: &mut WorkspaceStatus, contents: &PlanContents) {
    if !contents.is_exhaustive {
        return;
    }

    let mut missing = contents.lost_objects.clone();
    change_set::extend(&mut missing, &contents.dropped_objects);

    let holds = status.holds.iter_mut();
    for hold in holds.filter(|hold| hold.reason == Reason::ObjectsMissing.as_str()) {
        hold.changes = change_set::intersection(&hold.changes, &missing);
    }
}

/// Holds the changes that follow from the objects and files that the plan found missing.
pub(super) fn hold(status: &mut WorkspaceStatus, contents: &PlanContents, now: Timestamp) {
    let of_objects = begin::new(Reason::ObjectsMissing, None, &contents.lost_objects, now);
    begin::add(status, of_objects);

    let of_files = begin::new(Reason::FilesLost, None, &contents.lost_files, now);
    begin::add(status, of_files);

    if status
        .plan
        .as_ref()
        .is_some_and(|plan| plan.kind == PlanKind::Refresh)
    {
        return;
    }
    for (reason, changes) in [
        (Reason::FollowsMissingObject, &contents.following_missing),
        (Reason::GeneratedValueSplit, &contents.splitting_values),
        (Reason::ObjectsRetained, &contents.retained_deletions),
    ] {
        replace(status, reason, changes, now);
    }
}

/// Holds exactly `changes` for this reason. A change that was already held keeps the start of its hold.
pub(super) fn replace(status: &mut WorkspaceStatus, reason: Reason, changes: &ChangeSet, now: Timestamp) {
    let holds = status.holds.iter_mut();
    for hold in holds.filter(|hold| hold.reason == reason.as_str()) {
        hold.changes = change_set::intersection(&hold.changes, changes);
    }
    begin::add(status, begin::new(reason, None, changes, now));
}
