//! Tracks whether a state that the Workspace did not create has been compared with its replica. Pure.
//!
//! Such a state may come from a backup, and lack later changes that only the replica has. A plan cannot show that: an
//! outdated password matches the configuration too. Until one check of the replica has found no conflict, the Workspace
//! therefore publishes no outputs, and is not ready for its dependents. A later outage or conflict does not begin
//! that wait again.
//!
//! A renamed Workspace waits too, because its predecessor may have been waiting.

use ashlar_api::{Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    reporting::bookkeeping::Bookkeeping,
    run::{request::last_applied, run_state::Run},
};
use ashlar_ownership::replica::ReplicaComparison;
use kube::ResourceExt;

use crate::workspace::observation::Observation;

/// Ends the wait if the finished `run` has found no conflict.
pub(super) fn merge_result(status: &mut WorkspaceStatus, run: &Run) {
    let report = run.result().and_then(|result| result.replica.as_ref());
    if is_awaited(status) && report.is_some_and(|report| report.rules_out_conflict()) {
        let passed = ReplicaComparison::Passed(run.info.workspace.uid.clone());
        Bookkeeping::update(status, |facts| facts.replica_comparison = Some(passed));
    }
}

/// Begins the wait for a state that is new to the Workspace, and ends it if the state or the replica is gone.
pub(super) fn track(status: &mut WorkspaceStatus, workspace: &Workspace, observed: &Observation) {
    let state = &observed.state;
    let is_read = observed.inputs.is_some() && observed.is_reliable();
    // These fields decide if there is no record, which an earlier release or an older CRD causes.
    let was_replicated = status.replica.iter().any(|replica| replica.serial.is_some());
    let is_known = !state.foreign && (was_replicated || last_applied(status).is_some());

    let own_uid = workspace.uid().unwrap_or_default();
    let recorded = Bookkeeping::read(status).replica_comparison;
    let next = match &recorded {
        _ if workspace.spec.replica().is_none() || (is_read && state.is_absent()) => None,
        Some(ReplicaComparison::Passed(uid)) if *uid == own_uid => return,
        Some(ReplicaComparison::Unnecessary(uid)) if *uid == own_uid && !state.foreign => return,
        None if state.is_absent() => return,
        None if is_known => Some(ReplicaComparison::Unnecessary(own_uid)),
        _ => Some(ReplicaComparison::Awaited),
    };
    if next != recorded {
        Bookkeeping::update(status, |facts| facts.replica_comparison = next);
    }
}

pub(crate) fn is_awaited(status: &WorkspaceStatus) -> bool {
    Bookkeeping::read(status).replica_comparison == Some(ReplicaComparison::Awaited)
}

#[cfg(test)]
mod tests {
    use ashlar_ownership::replica::awaits_comparison;
    use serde_json::{Value, json};

    use super::*;
    use crate::workspace::decide::tests::pending;

    type Edit = fn(&mut Workspace, &mut Observation);

    /// Whether a Workspace with a replica, its own state and this status waits.
    fn waits(mut status: Value, edit: Edit) -> bool {
        status["observedGeneration"] = json!(1);
        let object = json!({"metadata": {"uid": "own"}, "spec": {"source": {}, "state": {"replica": {}}}});
        let mut workspace: Workspace = serde_json::from_value(object).unwrap();
        let mut observed = pending();
        observed.state.entry_count = 1;
        edit(&mut workspace, &mut observed);

        let mut status = serde_json::from_value(status).unwrap();
        track(&mut status, &workspace, &observed);
        let is_waiting = is_awaited(&status);
        workspace.status = Some(status);
        assert!(!is_waiting || awaits_comparison(&workspace));
        is_waiting
    }

    #[test]
    fn only_a_state_that_the_workspace_did_not_create_awaits_a_comparison() {
        let recorded = |fact: Value| json!({"lastAppliedPlan": "d", "internal": {"version": 1, "replicaComparison": fact}});
        let awaited = || recorded(json!("awaited"));
        let replicated = || json!({"replica": {"phase": "Unreachable", "serial": 1}});
        let own: Edit = |_, _| {};
        let foreign: Edit = |_, observed| observed.state.foreign = true;
        let absent: Edit = |_, observed| observed.state = Default::default();
        let unread: Edit = |_, observed| (observed.state, observed.inputs) = Default::default();
        let without_replica: Edit = |workspace, _| workspace.spec.state = None;

        for (case, status, edit, expected) in [
            ("restored", json!({}), foreign, true),
            ("renamed", json!({}), own, true),
            ("restored with its status", replicated(), foreign, true),
            (
                "restored with its record",
                recorded(json!({"passed": "old"})),
                own,
                true,
            ),
            (
                "restored with its own record",
                recorded(json!({"unnecessary": "old"})),
                own,
                true,
            ),
            (
                "given another state",
                recorded(json!({"unnecessary": "own"})),
                foreign,
                true,
            ),
            (
                "with its own state",
                recorded(json!({"unnecessary": "own"})),
                own,
                false,
            ),
            ("applied during an outage", awaited(), own, true),
            ("not read during a run", awaited(), unread, true),
            (
                "compared in a read-only mode",
                recorded(json!({"passed": "own"})),
                foreign,
                false,
            ),
            ("created by an apply", json!({"lastAppliedPlan": "d"}), own, false),
            (
                "created by a failed apply",
                json!({"fallbackPlan": "d"}),
                own,
                false,
            ),
            ("replicated by an earlier release", replicated(), own, false),
            ("new", json!({}), absent, false),
            ("state removed", awaited(), absent, false),
            ("replica removed", awaited(), without_replica, false),
        ] {
            assert_eq!(waits(status, edit), expected, "{case}");
        }
    }
}
