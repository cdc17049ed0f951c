//! The holds that a plan itself begins, because objects or files are missing for a reason that no user
//! intended.

use ashlar_api::{Reason, WorkspaceStatus};
use ashlar_controller_model::{changes::change_set, run::result::PlanContents};
use jiff::Timestamp;

use super::begin;

/// In any mode, a plan that reads all objects narrows their holds to the objects that are still missing.
///
/// The hold after a lost file remains, because an apply can write the file again and then fail.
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
}
