//! Fixtures for the tests of whole comments.

mod checks;
mod examples;
mod forecasts;
mod groups;
mod limits;
mod untrusted;

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalProgress, Obstacle, ObstacleEffect, PlanRef, PlanReview, PreviewPhase, PreviewPlan,
    PullRequestStatus, Remover, WorkspacePreview,
};
use serde_json::json;

use super::{CheckOutputs, Extract, Extracts, Forecast, Omissions, Report, render};

const MARKER: &str = "<!-- ashlar:team/infra -->";
/// The sign, the verb of the heading, and the action in the JSON.
const ACTIONS: [(char, &str, &str); 3] = [
    ('+', "created", "create"),
    ('~', "updated in-place", "update"),
    ('-', "destroyed", "delete"),
];

#[derive(Default)]
struct Fixture {
    status: PullRequestStatus,
    is_detailed: bool,
    extracts: Extracts,
    check_outputs: CheckOutputs,
    forecasts: BTreeMap<String, Forecast>,
    omissions: Omissions,
}

impl Fixture {
    fn new(workspaces: impl IntoIterator<Item = WorkspacePreview>) -> Self {
        let status = PullRequestStatus {
            head_commit: "0123456789abcdef0123456789abcdef01234567".to_owned(),
            workspaces: workspaces.into_iter().collect(),
            ..PullRequestStatus::default()
        };
        Self {
            status,
            ..Self::default()
        }
    }

    fn add_diff(&mut self, name: &str, review: &PlanReview, text: &str) {
        self.is_detailed = true;
        let changes = text.lines().filter_map(|line| {
            let (address, verb) = line.strip_prefix("  # ")?.split_once(" will be ")?;
            let (_, _, action) = ACTIONS.iter().find(|known| known.1 == verb)?;
            Some(json!({"address": address, "change": {"actions": [action]}}))
        });
        let diff = review.prepend_to(text, json!({"resource_changes": Vec::from_iter(changes)}));
        self.extracts
            .insert(name.to_owned(), Extract::of(diff, true).unwrap().into());
    }

    fn add_output(&mut self, text: String) -> PlanRef {
        let checksum = self.check_outputs.len().to_string();
        self.check_outputs.insert(checksum.clone(), text);
        PlanRef {
            name: String::new(),
            parts: 1,
            checksum,
        }
    }

    fn render(&self) -> String {
        render(&Report {
            link: None,
            marker: MARKER,
            namespace: "team",
            number: Some(12),
            status: &self.status,
            is_detailed: self.is_detailed,
            extracts: &self.extracts,
            check_outputs: &self.check_outputs,
            forecasts: &self.forecasts,
            omissions: &self.omissions,
        })
    }
}

/// The diff of one object.
fn resource(address: &str, sign: char, attributes: &[&str]) -> String {
    let (_, verb, _) = ACTIONS.iter().find(|known| known.0 == sign).unwrap();
    let lines = attributes.join(&format!("\n      {sign} "));
    format!("  # {address} will be {verb}\n  {sign} resource {{\n      {sign} {lines}\n    }}\n\n")
}

fn entry(name: &str, phase: PreviewPhase) -> WorkspacePreview {
    WorkspacePreview {
        name: name.to_owned(),
        phase,
        ..WorkspacePreview::default()
    }
}

fn obstacle(effect: ObstacleEffect, reason: &str) -> Obstacle {
    Obstacle {
        effect,
        reason: reason.to_owned(),
        message: "private".to_owned(),
        removed_by: Remover::Editor,
        remedy: "private".to_owned(),
        commands: Vec::new(),
        until: None,
        approvals: None,
    }
}

fn needs_approvals(present: i32, required: i32) -> Obstacle {
    Obstacle {
        commands: vec!["private".to_owned()],
        approvals: Some(ApprovalProgress {
            present,
            required,
            excluded_users: vec!["private".to_owned()],
            ..ApprovalProgress::default()
        }),
        ..obstacle(ObstacleEffect::NeedsApproval, "ManualApproval")
    }
}

/// A plan that needs one approval.
fn planned(name: &str, summary: &str, destroys: i64) -> WorkspacePreview {
    WorkspacePreview {
        plan: Some(PreviewPlan {
            digest: format!("sha256:{}", "ab12".repeat(16)),
            summary: summary.to_owned(),
            destroys,
            ..PreviewPlan::default()
        }),
        obstacles: vec![needs_approvals(0, 1)],
        ..entry(name, PreviewPhase::Planned)
    }
}
