//! The forecast for pull request 7, which updates `a.db` and creates `a.b`.

use ashlar_api::{ApprovalDecision, Hold, PlanApprovalSpec, PullRequestStatus};
use ashlar_controller_model::change_set::parse;
use serde_json::{Value, json};

use super::*;
use crate::workspace::tests::plan;

const DIGEST: &str = "sha256:aa";

struct Case {
    workspace: Workspace,
    policies: Result<Policies, String>,
    reviews: Result<Vec<Review>, String>,
    results: Vec<RuleResult>,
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
        }
    }

    fn auto() -> Self {
        Self::new(json!({"approval": {"policy": "Auto"}}))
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
        let entry = WorkspacePreview {
            name: "app".to_owned(),
            plan: Some(PreviewPlan {
                digest: DIGEST.to_owned(),
                changes: parse("update a.db, create a.b"),
                ..PreviewPlan::default()
            }),
            rules: self.results.clone(),
            ..WorkspacePreview::default()
        };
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
            policies: &self.policies,
            reviews: &self.reviews,
            requests: vec![request],
            now: Timestamp::from_second(3600).unwrap(),
        };
        facts.forecast_with(&Options::default(), &OperatorKey::new([1; 32]), &spec, &entry)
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
