//! The [hold](super) after another tool has written the state in the module's backend.
//!
//! After a cut-over has copied the state into the cluster, the former Terraform pipeline may still be running. A plan
//! reports whether the state in the backend has changed since. If so, the pipeline can have changed any object. The
//! hold therefore covers every change, and a plan that lacks a change does not remove it from the hold.
//!
//! An unreadable backend neither begins nor ends the hold.

use ashlar_api::{Hold, Reason, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::run::result::PlanContents;
use jiff::Timestamp;

use super::{begin, recovery};

pub(super) fn is_backend_change(hold: &Hold) -> bool {
    hold.reason == Reason::BackendChanged.as_str()
}

/// Begins or ends the hold, if a plan has compared the backend.
pub(super) fn planned(status: &mut WorkspaceStatus, contents: &PlanContents, now: Timestamp) {
    match contents.is_backend_changed {
        Some(true) => begin::add(status, begin::of_everything(Reason::BackendChanged, None, now)),
        Some(false) => end(status),
        None => {}
    }
}

pub(super) fn end(status: &mut WorkspaceStatus) {
    status.holds.retain(|hold| !is_backend_change(hold));
}

/// Ends the hold if `spec.state.backend` was removed. It also ends after a recovery, whose own hold covers every
/// change.
pub(super) fn end_if_obsolete(status: &mut WorkspaceStatus, spec: &WorkspaceSpec) {
    if spec.backend().is_none() || status.holds.iter().any(recovery::covers_everything) {
        end(status);
    }
}
