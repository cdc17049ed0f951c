//! The forecast for pull request 7, which updates `a.db` and creates `a.b`.

use ashlar_api::{
    ApprovalDecision, Hold, PlanApprovalSpec, PreviewPhase, PreviewPlan, PullRequestStatus, RuleResult,
    Standing, UnappliedPlan, WorkspaceKey, WorkspaceStatus,
};
use ashlar_controller_model::{changes::change_set::parse, reporting::time::status_time};
use ashlar_report::basis::PreviewBasis;
use serde_json::{Value, json};

use super::*;
use crate::{
    cluster::dependencies::{Blocker, Dependencies, Peer},
    workspace::tests::plan,
};

const DIGEST: &str = "sha256:aa";

struct Case {
    workspace: Workspace,
    policies: Result<Policies, String>,
    reviews: Result<Vec<Review>, String>,
    results: Vec<RuleResult>,
    checks: Vec<CheckResult>,
    changes: ChangeSet,
    /// The address of an object that the state marks as retained.
    retained: &'static str,
    drift: Option<DriftStatus>,
    upstream: Result<Upstream, String>,
    is_new_to_flux: Result<bool, String>,
    /// The entries of other Workspaces.
    previews: Vec<WorkspacePreview>,
}

impl Case {
    fn new(mut spec: Value) -> Self {
        spec["source"] = json!({"inline": {"files": {"main.tf": ""}}});
        let mut workspace = Workspace::new("app", serde_json::from_value(spec).unwrap());
        workspace.metadata.namespace = Some("team".to_owned());
        workspace.metadata.uid = Some("uid".to_owned());
        Self {
            workspace,
            policies: Ok(Policies::default()),
            reviews: Ok(Vec::new()),
            results: Vec::new(),
            checks: Vec::new(),
            changes: parse("update a.db, create a.b"),
            retained: "",
            drift: None,
            upstream: Ok(Upstream::default()),
            is_new_to_flux: Ok(false),
            previews: Vec::new(),
        }
    }

    fn auto() -> Self {
        Self::new(json!({"approval": {"policy": "Auto"}}))
    }

    /// An `Auto` Workspace that has fetched a revision, and has the dependency `db` with the same source.
    fn with_peer(is_suspended: bool, not_ready_reason: Option<&str>) -> Self {
        let mut case = Self::auto();
        case.status().source.get_or_insert_default().revision = Some("new".to_owned());
        let peer = Peer {
            key: WorkspaceKey::new("db", None, "team"),
            generation: None,
            revision: Some("old".to_owned()),
            is_suspended,
            not_ready_reason: not_ready_reason.map(str::to_owned),
        };
        let dependencies = Dependencies {
            peers: vec![peer],
            ..Dependencies::default()
        };
        case.upstream = Ok(Upstream::new(&case.workspace, dependencies));
        case
    }

    fn status(&mut self) -> &mut WorkspaceStatus {
        self.workspace.status.get_or_insert_default()
    }

    fn add_policy(&mut self, spec: Value) {
        let policy = ("p".to_owned(), serde_json::from_value(spec).unwrap());
        self.policies.as_mut().unwrap().by_name.extend([policy]);
    }

    fn decide(&mut self, user: &str, pull_request: &str, decision: ApprovalDecision) {
        self.reviews.as_mut().unwrap().push(Review {
            name: user.to_owned(),
            created: Timestamp::UNIX_EPOCH,
            spec: PlanApprovalSpec {
                workspace: "app".to_owned(),
                digest: DIGEST.to_owned(),
                pull_request: Some(pull_request.to_owned()),
                approver: user.to_owned(),
                decision,
                ..PlanApprovalSpec::default()
            },
            unverified: None,
        });
    }

    fn forecast(&self) -> Forecast {
        let mut entry = WorkspacePreview {
            name: "app".to_owned(),
            plan: Some(PreviewPlan {
                digest: DIGEST.to_owned(),
                changes: self.changes.clone(),
                ..PreviewPlan::default()
            }),
            rules: self.results.clone(),
            checks: self.checks.clone(),
            ..WorkspacePreview::default()
        };
        let retained = RetainedDeletions::select(&self.changes, |address| address == self.retained);
        PreviewBasis::edit(&mut entry, |basis| basis.retained = retained);
        let spec = PullRequestSpec {
            repository: "infra".to_owned(),
            number: 7,
        };
        let mut request = PullRequest::new("infra-7", spec.clone());
        request.metadata.creation_timestamp = Some(status_time(Timestamp::UNIX_EPOCH));
        request.status = Some(PullRequestStatus {
            workspaces: vec![entry.clone()],
            ..PullRequestStatus::default()
        });
        let facts = ForecastFacts {
            workspace: &self.workspace,
            admission: &Admission::default(),
            policies: &self.policies,
            reviews: &self.reviews,
            upstream: &self.upstream,
            is_new_to_flux: &self.is_new_to_flux,
            requests: vec![request],
            now: Timestamp::from_second(3600).unwrap(),
        };
        let subject = ForecastSubject {
            request: Some(&spec),
            entry: &entry,
            drift: self.drift.clone(),
            previews: &self.previews,
        };
        facts.forecast(subject)
    }

    fn reasons(&self) -> Vec<String> {
        Vec::from_iter(
            self.forecast()
                .obstacles
                .into_iter()
                .map(|obstacle| obstacle.reason),
        )
    }
}

#[test]
fn the_spec_and_the_policies_decide_what_the_merge_does() {
    assert_eq!(Case::auto().reasons(), [""; 0]);
    for (spec, reason) in [
        (json!({"approval": {"policy": "Manual"}}), "ManualApproval"),
        (
            json!({"approval": {"policy": "Manual"}, "mode": "PlanOnly"}),
            "PlanOnly",
        ),
        (
            json!({"approval": {"policy": "Auto"}, "suspend": true}),
            "Suspended",
        ),
    ] {
        assert_eq!(Case::new(spec).reasons(), [reason]);
    }
    let mut frozen = Case::auto();
    frozen.add_policy(json!({"freeze": true}));
    assert_eq!(frozen.reasons(), ["Frozen"]);
}

#[test]
fn only_approvals_on_the_pull_request_count_towards_a_rule() {
    let mut case = Case::auto();
    case.add_policy(json!({"rules": [{"name": "r", "effect": "RequireApproval", "require": {"count": 2}}]}));
    let result =
        json!({"policy": "p", "rule": "r", "effect": "RequireApproval", "message": "Rule p/r matches."});
    case.results.push(serde_json::from_value(result).unwrap());
    case.decide("bob", "infra-7", ApprovalDecision::Approve);
    case.decide("eve", "infra-8", ApprovalDecision::Approve);
    let obstacle = case.forecast().obstacles.remove(0);
    let progress = obstacle.approvals.unwrap();
    assert_eq!((progress.present, progress.required), (1, 2));
    assert_eq!(
        obstacle.commands,
        ["kubectl ashlar approve app --pull-request 7 --digest sha256:aa -n team"]
    );
    case.decide("carol", "infra-7", ApprovalDecision::Approve);
    assert_eq!(case.reasons(), [""; 0]);
    case.decide("dave", "infra-7", ApprovalDecision::Reject);
    assert_eq!(case.reasons()[0], "ApprovalRejected");
}

#[test]
fn unreadable_facts_are_an_obstacle() {
    let (mut policies, mut reviews) = (Case::auto(), Case::auto());
    policies.policies = Err("timeout".to_owned());
    reviews.reviews = Err("timeout".to_owned());
    assert_eq!([policies.reasons(), reviews.reasons()], [["Unreadable"]; 2]);
    let (mut upstream, mut state) = (Case::auto(), Case::auto());
    upstream.upstream = Err("timeout".to_owned());
    state.is_new_to_flux = Err("timeout".to_owned());
    assert_eq!([upstream.reasons(), state.reasons()], [["Unreadable"]; 2]);
}

#[test]
fn dependencies_that_are_not_ready_delay_the_merge() {
    for (blocker, reason) in [
        (Blocker::NotReady("Waiting.".to_owned()), "DependencyNotReady"),
        (Blocker::Cycle(Vec::new()), "DependencyCycle"),
    ] {
        let mut case = Case::auto();
        let dependencies = Dependencies {
            blocker: Some(blocker),
            ..Dependencies::default()
        };
        case.upstream = Ok(Upstream::new(&case.workspace, dependencies));
        assert_eq!(case.reasons(), [reason]);
    }
    assert_eq!(Case::with_peer(false, None).reasons(), [""; 0]);
    assert_eq!(Case::with_peer(true, None).reasons(), ["DependencyNotReady"]);
    assert_eq!(
        Case::with_peer(false, Some("is not ready")).reasons(),
        ["DependencyNotReady"]
    );
}

#[test]
fn a_dependency_that_the_same_merge_leaves_waiting_delays_it() {
    let manual = Case::new(json!({"approval": {"policy": "Manual"}}))
        .forecast()
        .obstacles;
    let plan_only = Case::new(json!({"mode": "PlanOnly"})).forecast().obstacles;
    for (name, phase, obstacles, expected) in [
        (
            "db",
            PreviewPhase::Planned,
            manual.clone(),
            &["DependencyNotReady"][..],
        ),
        ("db", PreviewPhase::Failed, Vec::new(), &["DependencyNotReady"]),
        ("db", PreviewPhase::Planned, Vec::new(), &[]),
        ("db", PreviewPhase::Planned, plan_only, &["DependencyNotReady"]),
        ("other", PreviewPhase::Planned, manual, &[]),
    ] {
        let mut case = Case::with_peer(false, None);
        case.previews.push(WorkspacePreview {
            name: name.to_owned(),
            phase,
            obstacles,
            ..WorkspacePreview::default()
        });
        assert_eq!(case.reasons(), expected, "{name} {phase:?}");
    }
}

#[test]
fn drift_needs_approval_as_in_the_plan_after_the_merge() {
    for (mode, drift, expected) in [
        (
            "Report",
            json!({"count": 1, "explainsPlan": true}),
            &["DriftDetected"][..],
        ),
        ("Report", json!({"count": 1}), &["DriftDetected"]),
        ("Report", json!({"count": 1, "accompaniesEdit": true}), &[]),
        ("Correct", json!({"count": 1, "explainsPlan": true}), &[]),
        (
            "Correct",
            json!({"count": 0, "explainsPlan": true}),
            &["DriftDetected"],
        ),
    ] {
        let mut case = Case::new(json!({"approval": {"policy": "Auto"}, "driftDetection": {"mode": mode}}));
        case.status().synced_inputs = Some("before the merge".to_owned());
        case.drift = serde_json::from_value(drift).unwrap();
        assert_eq!(case.reasons(), expected, "{mode} {:?}", case.drift);
    }
}

#[test]
fn the_first_deletion_from_a_flux_source_needs_approval() {
    let mut case = Case::auto();
    case.is_new_to_flux = Ok(true);
    assert_eq!(case.reasons(), [""; 0]);
    case.changes = parse("delete a.db");
    assert_eq!(case.reasons(), ["SourceChanged"]);
}

// Guards: guarantee a-retained-object-is-not-destroyed-silently
#[test]
fn the_deletion_of_a_retained_object_is_held_after_the_merge() {
    let mut case = Case::auto();
    case.retained = "a.db";
    assert_eq!(case.reasons(), [""; 0]);
    case.changes = parse("delete a.cache, delete a.db, delete a.web");
    assert_eq!(case.reasons(), ["ChangesHeld"]);
    assert_eq!(case.forecast().held, parse("delete a.db"));

    // The plan after the merge decides again about the hold of the Workspace's own plan.
    let hold = json!({"reason": "ObjectsRetained", "since": "1970-01-01T00:00:00Z", "changes": {"delete": ["a.db"]}});
    case.status().holds.push(serde_json::from_value(hold).unwrap());
    case.retained = "";
    assert_eq!(case.reasons(), [""; 0]);
}

#[test]
fn a_source_that_stopped_working_makes_the_result_unknown() {
    let mut case = Case::auto();
    let condition = json!({
        "type": "SourceReady", "status": "False", "reason": "SourceFailed", "message": "",
        "lastTransitionTime": "2026-01-01T00:00:00Z",
    });
    case.status()
        .conditions
        .push(serde_json::from_value(condition).unwrap());
    assert_eq!(case.reasons(), [""; 0]);
    case.status().source.get_or_insert_default().revision = Some("abc".to_owned());
    assert_eq!(case.reasons(), ["Unreadable"]);
}

#[test]
fn reviews_on_the_host_are_offered_only_if_they_would_count() {
    let reviews = json!({"url": "https://git.test/a/b", "users": [1]});
    for (approval, expected) in [
        (json!({"policy": "Manual", "pullRequestReviews": reviews}), true),
        (
            json!({"policy": "Manual", "pullRequestReviews": reviews, "require": {"count": 1}}),
            false,
        ),
        (json!({"policy": "Auto", "pullRequestReviews": reviews}), false),
        (json!({"policy": "Manual"}), false),
    ] {
        let forecast = Case::new(json!({"approval": approval})).forecast();
        let is_named = forecast
            .obstacles
            .iter()
            .any(|obstacle| obstacle.message.contains(Forecast::REVIEWS));
        assert_eq!([forecast.accepts_reviews, is_named], [expected; 2], "{approval}");
    }
}

#[test]
fn held_and_pending_changes_are_found() {
    let mut case = Case::auto();
    let changes = parse("update a.db, delete a.other");
    case.workspace.status = Some(WorkspaceStatus {
        plan: Some(plan("sha256:bb", Standing::Pending)),
        unapplied_plans: vec![UnappliedPlan {
            digest: "sha256:bb".to_owned(),
            changes: changes.clone(),
        }],
        holds: vec![Hold {
            reason: "ApprovalRejected".to_owned(),
            user: None,
            since: status_time(Timestamp::UNIX_EPOCH),
            changes,
            earlier_requests: Vec::new(),
        }],
        holds_version: 1,
        ..WorkspaceStatus::default()
    });
    let (forecast, shared) = (case.forecast(), parse("update a.db"));
    assert_eq!((&forecast.held, &forecast.pending), (&shared, &shared));
    assert_eq!(case.reasons(), ["ChangesHeld"]);
}

#[test]
fn the_checks_of_the_preview_stand_for_those_of_the_merge() {
    let masked = json!({"count": 1, "attributes": ["a.db.acl"]});
    for (effect, phase, masked, expected) in [
        ("Deny", "Passed", Value::Null, ""),
        ("Deny", "Passed", masked, "CheckMaskedValues"),
        ("Deny", "Matched", Value::Null, "PolicyDenied"),
        ("Deny", "Inconclusive", Value::Null, "CheckInconclusive"),
        (
            "RequireApproval",
            "Matched",
            Value::Null,
            "PolicyRequiresApproval",
        ),
        ("Warn", "Pending", Value::Null, "CheckPending"),
    ] {
        let mut case = Case::auto();
        case.add_policy(
            json!({"rules": [{"name": "r", "effect": effect, "check": {"image": "i", "command": ["c"]}}]}),
        );
        let result = json!({"rule": "p/r", "digest": DIGEST, "phase": phase, "masked": masked, "message": "", "seal": ""});
        case.checks = vec![serde_json::from_value(result).unwrap()];
        assert_eq!(case.reasons().concat(), expected);
        assert!(!format!("{:?}", case.forecast()).contains("a.db.acl"));
    }
}

#[test]
fn a_denial_by_a_check_refers_to_the_output_of_the_preview() {
    let mut case = Case::auto();
    case.add_policy(
        json!({"rules": [{"name": "r", "effect": "Deny", "check": {"image": "i", "command": ["c"]}}]}),
    );
    let output = json!({"name": "app-1", "parts": 1, "checksum": ""});
    let result = json!({"rule": "p/r", "digest": DIGEST, "phase": "Matched", "output": output, "message": "", "seal": ""});
    case.checks = vec![serde_json::from_value(result).unwrap()];
    let command = case.forecast().obstacles[0].commands.concat();
    assert!(
        command.starts_with("kubectl ashlar plan ") && command.contains("--pull-request"),
        "{command}"
    );
}
