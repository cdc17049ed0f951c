//! From a run's report about the replica to the next decision.

use ashlar_api::{
    Mode,
    ReplicaPhase::{Conflict, Current, Invalid, Locked, Pending, Unreachable},
};

use super::*;
use crate::workspace::{
    decide::{background, decide, preempts_replica_check, tests::pending},
    decision::Decision,
};

const TOKEN: &str = "settings.occasion";
const RETRY: Duration = Duration::from_secs(60);

fn reported(phases: &[ReplicaPhase]) -> Option<ReplicaStatus> {
    let (mut replica, observed) = (ReplicaStatus::default(), pending());
    for phase in phases {
        let report = ReplicaReport {
            location: "s3://a/b".to_owned(),
            version: (*phase == Current).then(|| (observed.state.lineage.clone(), observed.state.serial)),
            ..ReplicaReport::problem(*phase, "")
        };
        merge_report(&mut replica, report, TOKEN, RETRY, observed.now);
    }
    Some(replica)
}

fn next(phases: &[ReplicaPhase], token: &str, edit: impl Fn(&mut Observation)) -> Decision {
    let mut observed = pending();
    edit(&mut observed);
    observed.replica = observe(&mut reported(phases), &observed, Some(token), true);
    let decision = decide(&observed);
    background(&observed, &decision).unwrap_or(decision)
}

#[test]
fn only_a_lock_or_an_unresolved_conflict_holds_an_apply() {
    for (phases, is_held) in [
        (&[Locked][..], true),
        (&[Conflict], true),
        (&[Conflict, Unreachable], true),
        (&[Conflict, Invalid], true),
        (&[Conflict, Current], false),
        (&[Locked, Unreachable], false),
        (&[Invalid], false),
        (&[Pending], false),
    ] {
        let decision = next(phases, TOKEN, |observed| {
            observed.approval.policy = ashlar_api::ApprovalPolicy::Auto
        });
        assert_eq!(
            decision.waits_for(Reason::ReplicaLocked) || decision.waits_for(Reason::ReplicaConflict),
            is_held,
            "{phases:?}"
        );
        assert_eq!(matches!(decision, Decision::Apply { .. }), !is_held, "{phases:?}");
    }
}

#[test]
fn a_save_a_request_or_the_retry_interval_starts_a_run() {
    assert_ne!(
        next(&[Current], TOKEN, |observed| observed.now += RETRY),
        Decision::Replicate
    );
    assert_eq!(
        next(&[Current], TOKEN, |observed| {
            // Otherwise a plan for the new state comes first.
            observed.suspended = true;
            observed.state.serial += 1;
        }),
        Decision::Replicate
    );
    for phase in [Unreachable, Locked, Conflict, Invalid] {
        assert_ne!(next(&[phase], TOKEN, |_| {}), Decision::Replicate);
        assert_eq!(next(&[phase], "settings.other", |_| {}), Decision::Replicate);
        assert_eq!(
            next(&[phase], TOKEN, |observed| observed.now += RETRY),
            Decision::Replicate
        );
    }
}

#[test]
fn a_stopped_check_does_not_hide_a_problem() {
    for phase in [Unreachable, Locked, Conflict, Invalid] {
        assert_eq!(reported(&[phase, Pending]), reported(&[phase]));
    }
}

#[test]
fn a_check_yields_to_an_approval_and_during_an_outage_to_a_drift_check() {
    let is_cancelled = |phase, edit: fn(&mut Observation)| {
        let mut observed = pending();
        edit(&mut observed);
        observed.replica = observe(&mut reported(&[phase]), &observed, Some(TOKEN), true);
        preempts_replica_check(&observed)
    };
    for phase in [Pending, Unreachable, Conflict] {
        assert!(!is_cancelled(phase, |_| {}));
        assert_eq!(
            is_cancelled(phase, |observed| observed.approval.policy =
                ashlar_api::ApprovalPolicy::Auto),
            phase != Conflict
        );
        assert_eq!(
            is_cancelled(phase, |observed| observed.due = Some(observed.now)),
            phase == Unreachable
        );
    }
}

#[test]
fn a_state_that_the_workspace_does_not_manage_is_not_replicated() {
    let edits: [fn(&mut Observation); 4] = [
        |observed| observed.mode = Mode::PlanOnly,
        |observed| observed.state.foreign = true,
        |observed| observed.state = Default::default(),
        |observed| observed.unreadable = Some(String::new()),
    ];
    for edit in edits {
        let mut observed = pending();
        edit(&mut observed);
        assert_eq!(
            observe(&mut None, &observed, Some(TOKEN), true),
            ObservedReplica::default()
        );
    }
}

#[test]
fn new_settings_void_the_last_result() {
    let mut status = reported(&[Current]);
    observe(&mut status, &pending(), Some("other.occasion"), true);
    assert_eq!(
        status.map(|status| (status.phase, status.serial)),
        Some((Pending, None))
    );
}

#[test]
fn a_write_that_lacked_its_inputs_starts_when_they_return() {
    let (mut status, observed) = (reported(&[Pending]), pending());
    assert_eq!(observe(&mut status, &observed, Some(TOKEN), false).check_at, None);
    assert_eq!(status.as_ref().unwrap().phase, Unreachable);
    assert_eq!(
        observe(&mut status, &observed, Some(TOKEN), true).check_at,
        Some(observed.now)
    );
}

#[test]
fn a_deletion_tries_an_outdated_replica_once() {
    let delete = |observed: &mut Observation| observed.deleting = true;
    let finalize = Decision::Finalize { delete_state: false };
    assert_eq!(
        next(&[Unreachable], "settings.deleted", delete),
        Decision::Replicate
    );
    assert_eq!(next(&[Unreachable], TOKEN, delete), finalize);
    assert_eq!(next(&[Current], "settings.deleted", delete), finalize);
}

#[test]
fn a_move_is_reported_once_with_both_locations() {
    let old = WorkspaceStatus {
        replica: reported(&[Current]),
        ..WorkspaceStatus::default()
    };
    // After an edit of the settings, only the run knows the former location.
    for (replica, former) in [(old.replica.clone(), None), (None, Some("s3://a/b"))] {
        let report = ReplicaReport {
            location: "s3://a/c".to_owned(),
            former_location: former.map(str::to_owned),
            ..ReplicaReport::problem(Current, "")
        };
        let mut replica = replica.unwrap_or_default();
        merge_report(&mut replica, report, TOKEN, RETRY, pending().now);
        assert!(condition(&replica).message.contains("from s3://a/b to s3://a/c"));
        let new = WorkspaceStatus {
            replica: Some(replica),
            ..WorkspaceStatus::default()
        };
        assert!(move_notice(&old, &new).is_some() && move_notice(&new, &new).is_none());
    }
    assert!(move_notice(&WorkspaceStatus::default(), &old).is_none());
}
