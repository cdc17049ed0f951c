use ashlar_api::{Basis, PlanKind, SourceStatus, UncertainChange, Workspace};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    run::request::{Cause, HandledAnnotations, RunId},
};

use super::*;
use crate::workspace::tests::plan;

fn merged(
    status: WorkspaceStatus,
    outcome: Outcome,
    uncertain: Option<Vec<UncertainChange>>,
) -> WorkspaceStatus {
    merge(
        status,
        RunResult {
            uncertain,
            ..Ok(outcome).into()
        },
    )
}

fn merged_error(
    status: WorkspaceStatus,
    error: RunError,
    uncertain: Option<Vec<UncertainChange>>,
) -> WorkspaceStatus {
    merge(
        status,
        RunResult {
            uncertain,
            ..Err(error).into()
        },
    )
}

fn merge(mut status: WorkspaceStatus, result: RunResult) -> WorkspaceStatus {
    let (workspace, now) = (
        Workspace::new("app", Default::default()),
        Timestamp::from_second(1000).unwrap(),
    );
    let run = RunInfo {
        id: RunId {
            workspace_uid: "uid".to_owned(),
            requested_at: now,
        },
        workspace: WorkspaceRef::of(&workspace),
        generation: 1,
        kind: RunKind::Plan(PlanKind::Apply, Cause::Requested),
        cause: None,
        revision: None,
        inputs_digest: Some("i".to_owned()),
        precondition: None,
        annotations: HandledAnnotations {
            requested_at: Some("now".to_owned()),
            ..HandledAnnotations::default()
        },
        preview: None,
        is_low_priority: false,
        attribution: None,
    };
    let schedule = Schedule {
        jitter: 0.0,
        ..Schedule::of(&workspace)
    };
    merge_result(&mut status, &run, &result, &workspace.spec, schedule, now);
    status
}

fn due(status: &WorkspaceStatus) -> Option<i64> {
    status.next_run_at.as_ref().map(|time| time.0.as_second())
}

#[test]
fn deferred_rounds_follow_immediately_while_they_make_progress() {
    let planned = |status, standing, address: &str| {
        let mut plan = Box::new(plan("d", standing));
        plan.deferred.push(ashlar_api::DeferredStatus {
            address: address.to_owned(),
            reason: "absent_prereq".to_owned(),
        });
        merged(
            status,
            Outcome::Planned {
                remainder_of: None,
                contents: None,
                providers: Vec::new(),
                plan,
                outputs: None,
            },
            None,
        )
    };
    let round = |status, address| {
        let applied = Outcome::Applied {
            digest: "d".to_owned(),
            basis: Basis::default(),
            outputs: Vec::new(),
            summary: String::new(),
        };
        merged(planned(status, Standing::Pending, address), applied, None)
    };
    let mut status = WorkspaceStatus::default();
    for (address, expected) in [
        ("a.a", 1000),
        ("a.b", 1000),
        ("a.b", 1600),
        ("a.b", 1600),
        ("a.c", 1000),
    ] {
        status = round(status, address);
        assert_eq!(due(&status), Some(expected), "{address}");
    }
    assert_eq!(due(&planned(status, Standing::Empty, "a.c")), Some(1060));
}

#[test]
fn only_an_empty_plan_resets_the_failure_count() {
    let failed = WorkspaceStatus {
        failures: 3,
        ..WorkspaceStatus::default()
    };
    let planned = |standing| Outcome::Planned {
        remainder_of: None,
        contents: None,
        providers: Vec::new(),
        plan: Box::new(plan("d", standing)),
        outputs: None,
    };
    let status = merged(failed.clone(), planned(Standing::Empty), None);
    assert_eq!((status.failures, due(&status)), (0, Some(1600)));
    let status = merged(failed, planned(Standing::Pending), None);
    assert_eq!((status.failures, due(&status)), (3, Some(1600)));
}

#[test]
fn a_failed_run_completes_a_request_and_a_cancelled_one_does_not() {
    let handled = |outcome| merged_error(WorkspaceStatus::default(), outcome, None).last_handled_reconcile_at;
    assert_eq!(
        handled(RunError::failed(Reason::PlanFailed, "m")).as_deref(),
        Some("now")
    );
    assert_eq!(handled(RunError::Abandoned), None);
    assert_eq!(handled(RunError::Cancelled("m".to_owned())), None);
}

#[test]
fn backoff_doubles_up_to_an_hour() {
    let mut status = WorkspaceStatus::default();
    let waits: Vec<i64> = (0..8)
        .map(|_| {
            status = merged_error(status.clone(), RunError::failed(Reason::PlanFailed, "m"), None);
            due(&status).unwrap() - 1000
        })
        .collect();
    assert_eq!(waits, [60, 120, 240, 480, 960, 1920, 3600, 3600]);
    let status = merged_error(
        WorkspaceStatus::default(),
        RunError::Cancelled("m".to_owned()),
        None,
    );
    assert_eq!((status.failures, due(&status)), (0, Some(1000)));
    assert_eq!(
        due(&merged_error(
            WorkspaceStatus::default(),
            RunError::failed(Reason::InvalidConfiguration, "m"),
            None
        )),
        Some(4600)
    );
}

#[test]
fn clearing_the_invoke_list_allows_invoking_again() {
    let status = WorkspaceStatus {
        invoked: vec!["action.a.b".to_owned()],
        ..WorkspaceStatus::default()
    };
    let planned = Outcome::Planned {
        remainder_of: None,
        contents: None,
        providers: Vec::new(),
        plan: Box::new(plan("d", Standing::Empty)),
        outputs: None,
    };
    assert!(merged(status, planned, None).invoked.is_empty());
}

#[test]
fn an_applied_plan_is_based_on_the_resulting_state() {
    let before = WorkspaceStatus {
        plan: Some(plan("d", Standing::Pending)),
        ..WorkspaceStatus::default()
    };
    let basis = Basis {
        serial: 4,
        begun_plan: Some("d".to_owned()),
        ..Basis::default()
    };
    let outcome = Outcome::Applied {
        digest: "d".to_owned(),
        basis: basis.clone(),
        outputs: Vec::new(),
        summary: String::new(),
    };
    let status = merged(before, outcome, Some(Vec::new()));
    let plan = status.plan.unwrap();
    assert_eq!(
        (plan.standing, plan.basis, status.last_applied_plan.as_deref()),
        (Standing::Applied, basis, Some("d"))
    );
}

#[test]
fn uncertain_changes_remain_until_a_run_reads_the_state() {
    let change = UncertainChange {
        address: "a.b".to_owned(),
        action: "create".to_owned(),
    };
    let status = merged_error(
        WorkspaceStatus::default(),
        RunError::failed(Reason::PlanFailed, "m"),
        Some(vec![change.clone()]),
    );
    let status = merged_error(status, RunError::Abandoned, None);
    assert_eq!(
        status.run.as_ref().map(|run| run.uncertain.clone()),
        Some(vec![change])
    );
    assert_eq!(merged(status, Outcome::Settled, Some(Vec::new())).run, None);
}

#[test]
fn only_the_superseded_plan_is_removed() {
    let before = WorkspaceStatus {
        plan: Some(plan("new", Standing::Pending)),
        ..WorkspaceStatus::default()
    };
    let superseded = |digest: &str| RunError::Superseded {
        digest: digest.to_owned(),
        message: String::new(),
    };
    assert!(
        merged_error(before.clone(), superseded("old"), None)
            .plan
            .is_some()
    );
    let after = merged_error(before, superseded("new"), None);
    assert_eq!(
        (after.plan, after.failures, after.next_run_at.is_some()),
        (None, 1, true)
    );
}

#[test]
fn a_failed_fetch_backs_off_and_retains_the_last_revision() {
    let known = SourceStatus {
        revision: Some("r".to_owned()),
        seal: Some("s".to_owned()),
        ..SourceStatus::default()
    };
    let fetched = |before: Option<&str>, source: SourceStatus| Outcome::Fetched {
        source: Box::new(source),
        previous_mac: before.map(str::to_owned),
        branches: Default::default(),
    };
    let failed = || {
        RunError::FetchFailed(Box::new(FetchFailure {
            previous_mac: Some("s".to_owned()),
            message: "no".to_owned(),
            revision: None,
            attempt: "a".to_owned(),
        }))
    };
    let mut status = merged(WorkspaceStatus::default(), fetched(None, known), None);
    let mut waits = Vec::new();
    for _ in 0..3 {
        status = merged_error(status, failed(), None);
        let failure = status.source.clone().and_then(|source| source.failure).unwrap();
        waits.push(failure.retry_at.0.as_second() - 1000);
    }
    assert_eq!(waits, [60, 120, 240]);
    let source = status.source.clone().unwrap();
    assert_eq!((source.revision.as_deref(), status.failures), (Some("r"), 0));
    // The request is complete for the source, but the plan is still to come.
    assert_eq!(source.last_handled_reconcile_at.as_deref(), Some("now"));
    assert_eq!(status.last_handled_reconcile_at, None);
    // The result of an older fetch is discarded.
    let late = merged(status.clone(), fetched(None, SourceStatus::default()), None);
    assert_eq!(late.source, status.source);
}
