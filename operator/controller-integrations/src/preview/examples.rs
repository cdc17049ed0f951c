//! Objects for unit tests.

use ashlar_api::{
    Basis, CheckPhase, CheckResult, PlanStatus, PlanSummary, RuleEffect, Workspace, WorkspacePreview,
};
use serde_json::json;

pub(crate) const DIAMOND: &str = "top, left top.id, right top.zone, bottom left.id right.id";

pub(crate) fn pending_plan() -> PlanStatus {
    let plan = json!({
        "digest": "a", "kind": "Apply", "standing": "Pending", "createdAt": "2026-01-01T00:00:00Z",
        "summary": PlanSummary::default(), "basis": Basis::default(),
    });
    serde_json::from_value(plan).unwrap()
}

pub(crate) fn check(effect: RuleEffect, phase: CheckPhase) -> CheckResult {
    CheckResult {
        rule: "org/scan".to_owned(),
        effect: Some(effect),
        phase,
        message: format!("Message for {phase:?}."),
        ..CheckResult::default()
    }
}

/// Workspaces with `upstreamOutputs: Planned`, sorted by name. Each item of the list is a name, followed by the outputs that it reads.
pub(crate) fn workspaces(list: &str) -> Vec<Workspace> {
    let mut workspaces: Vec<Workspace> = list.split(',').map(workspace).collect();
    workspaces.sort_by_key(|workspace| workspace.metadata.name.clone());
    workspaces
}

fn workspace(item: &str) -> Workspace {
    let mut words = item.split_whitespace();
    let name = words.next().unwrap();
    let variables = Vec::from_iter(words.map(|word| {
        let (upstream, output) = word.split_once('.').unwrap();
        json!({"name": word, "valueFrom": {"outputRef": {"name": upstream, "output": output}}})
    }));

    let settings = json!({"repositoryRef": {"name": "infra"}, "upstreamOutputs": "Planned"});
    let spec = json!({"source": {}, "variables": variables, "pullRequests": settings});
    let mut workspace = Workspace::new(name, serde_json::from_value(spec).unwrap());
    workspace.metadata.namespace = Some("team".to_owned());
    workspace
}

/// A pending entry for each Workspace.
pub(crate) fn entries(workspaces: &[Workspace]) -> Vec<WorkspacePreview> {
    Vec::from_iter(workspaces.iter().map(|workspace| WorkspacePreview {
        name: workspace.metadata.name.clone().unwrap(),
        ..WorkspacePreview::default()
    }))
}
