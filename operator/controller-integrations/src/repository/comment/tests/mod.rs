//! Fixtures for the tests of whole comments.

mod examples;
mod forecasts;
mod limits;
mod untrusted;

use std::collections::BTreeMap;

use ashlar_api::{
    ApprovalProgress, Obstacle, ObstacleEffect, PlanDiff, PlanReview, PreviewPhase, PreviewPlan,
    PullRequestStatus, Remover, WorkspacePreview,
};
use serde_json::json;

use super::{Forecast, Omissions, Report, render};

const MARKER: &str = "<!-- ashlar:team/infra -->";

#[derive(Default)]
struct Fixture {
    status: PullRequestStatus,
    is_detailed: bool,
    diffs: BTreeMap<String, PlanDiff>,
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
        self.diffs
            .insert(name.to_owned(), review.prepend_to(text, json!({})));
    }

    fn render(&self) -> String {
        render(&Report {
            link: None,
            marker: MARKER,
            namespace: "team",
            number: 12,
            status: &self.status,
            is_detailed: self.is_detailed,
            diffs: &self.diffs,
            forecasts: &self.forecasts,
            omissions: &self.omissions,
        })
    }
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
