//! What the review template shows. Pure.
//!
//! `review.html` and its partial templates call the methods of [`Review`]. The *subject* is the plan under review, and
//! its *stage* says what can still happen to it; see `subject`.

use std::sync::Arc;

use ashlar_api::{
    ApprovalState, ChangeCause, Hold, Obstacle, ObstacleEffect, PROVISIONAL_NOTICE, PROVISIONAL_PREFIX,
    PlanKind, PlanReview, RuleResult, WorkspaceKey, plugin_command,
};
use ashlar_client::{plan, workspace};
use ashlar_review::{ChangeList, cause_names};
use ashlar_status::{ReasonClass, StatusView, Veto};
use askama::Template;
use jiff::Timestamp;
use kube::ResourceExt;

use super::{
    decisions::Decision,
    rows::Row,
    selection::{ROOT, ReviewQuery, Selection},
    subject::{Stage, Subject},
};
use crate::{
    cluster::diffs::Differences,
    model::{checks, diff_lines::excerpt, text},
    pages::{
        checks::CheckView,
        layout::{Layout, link},
        tone::Tone,
        workspace::Header,
    },
    problem::Result,
};

/// The maximum number of inputs, provisioners or actions on the page. The plain-text view lists all of them.
const MAX_LISTED: usize = 100;
/// Up to this many selected changes are shown with their diffs expanded.
const MAX_EXPANDED: usize = 5;
/// The maximum number of outliers in the summary. An *outlier* is a small group of instances that change differently
/// from the rest of their block. The list of changes marks every outlier.
const MAX_OUTLIERS: usize = 5;

#[derive(Template)]
#[template(path = "review.html")]
pub(super) struct Review<'a> {
    pub(super) layout: Layout,
    pub(super) header: &'a Header,
    pub(super) subject: &'a Subject<'a>,
    pub(super) query: &'a ReviewQuery,
    pub(super) url: String,
    pub(super) list: &'a ChangeList,
    /// Why the diff is not shown. This is unrelated to the gate's obstacles, which are in `subject`.
    pub(super) obstacle: Option<String>,
    pub(super) selection: Selection<'a>,
    pub(super) checks: Vec<CheckView<'a>>,
    pub(super) decisions: Vec<Decision>,
    pub(super) comparison: Option<Comparison>,
    pub(super) may_decide: bool,
    pub(super) may_approve: bool,
    /// Why the user's approval would not count, and who can approve.
    pub(super) objection: Option<String>,
}

/// How the plan differs from an earlier one.
pub(super) struct Comparison {
    pub(super) digest: String,
    /// The number of the pull request on which the earlier plan was approved.
    pub(super) pull_request: Option<i64>,
    /// `None` if the plan is so large that it is compared only when the user requests it.
    pub(super) differences: Option<Result<Arc<Differences>>>,
}

impl Review<'_> {
    /// The label and the CSS class of the plan's badge.
    fn badge(&self) -> (&'static str, &'static str) {
        // The approval state describes only the plan in the Workspace's status, not a preview or an earlier plan.
        let state = match self.subject.status {
            Some(_) => StatusView::of(&self.header.workspace).approval_state(),
            None => None,
        };
        if let Some(badge) = checks::badge(&self.subject.checks)
            && self.subject.stage == Stage::Open
            && state != Some(ApprovalState::Rejected)
        {
            return badge;
        }

        let needs_approval = |obstacle: &Obstacle| obstacle.effect == ObstacleEffect::NeedsApproval;
        match (self.subject.stage, state) {
            (Stage::Open, None) if self.subject.pull_request.is_some() => ("Preview", "accent"),
            (Stage::Open, Some(ApprovalState::Approved)) => ("Approved", "success"),
            (Stage::Open, Some(ApprovalState::Rejected)) => ("Rejected", "danger"),
            // The status requests no approval, but an obstacle still needs one, so the plan cannot be applied.
            (Stage::Open, Some(ApprovalState::NotRequired))
                if self.subject.obstacles.iter().any(needs_approval) =>
            {
                ("Blocked", "danger")
            }
            (Stage::Open, Some(ApprovalState::NotRequired)) => ("Needs no approval", "info"),
            (Stage::Open, _) => ("Needs approval", "warning"),
            (Stage::Denied, _) => ("Denied", "danger"),
            (Stage::Provisional, _) => ("Provisional", "warning"),
            (Stage::Submitted, _) => ("Submitted manifest", "accent"),
            (Stage::PlanOnly, _) => ("Plan only", "neutral"),
            (Stage::NoChanges, _) => ("No changes", "success"),
            (Stage::Started, _) => ("Apply started", "info"),
            (Stage::Incomplete, _) => ("Apply incomplete", "danger"),
            (Stage::Applied, _) => ("Applied", "success"),
            (Stage::Replaced, _) => ("Replaced", "neutral"),
            (Stage::Closed, _) => ("Pull request ended", "neutral"),
        }
    }

    fn title(&self) -> String {
        match (self.subject.pull_request, self.subject.kind) {
            (Some(object), _) => format!("Preview of pull request {}", object.spec.number),
            (_, PlanKind::Apply) => "Plan".to_owned(),
            (_, PlanKind::Destroy) => "Destroy plan".to_owned(),
            (_, PlanKind::Refresh) => "Refresh-only plan".to_owned(),
            (_, PlanKind::Operation) => "State edit".to_owned(),
        }
    }

    /// A sentence on what happens to the plan next, or on how many approvals it has.
    fn outlook(&self) -> String {
        if let Some(outlook) = &self.subject.outlook {
            return outlook.clone();
        }
        if self.subject.stage == Stage::Open && self.subject.awaits_checks() {
            return "The plan waits for the results of its checks.".to_owned();
        }
        let is_counted = self.subject.stage == Stage::Open && self.subject.pull_request.is_none();
        match self.header.summary.progress().filter(|_| is_counted) {
            Some(progress) => format!("The plan has {progress}."),
            None => self.describe_stage().to_owned(),
        }
    }

    fn describe_stage(&self) -> &str {
        match (self.subject.stage, self.subject.pull_request) {
            (Stage::Open, Some(_)) => "An approval counts after the merge, if the plan is then the same.",
            (Stage::Denied, _) => "A PlanPolicy denies this plan, so it cannot be approved.",
            (Stage::Open, None) => workspace::ready(&self.header.status).map_or("", |ready| &ready.message),
            (Stage::PlanOnly, _) => "The Workspace is in PlanOnly mode, so it applies no plan.",
            (Stage::Provisional | Stage::Submitted, _) => {
                "There is nothing to approve yet. Review the Workspace's own plan after the merge."
            }
            (Stage::NoChanges, _) => "There is nothing to approve.",
            (Stage::Started, _) => "The apply has started, which uses up the approvals.",
            (Stage::Incomplete, _) => {
                "The apply failed or was stopped. The remaining changes need a new plan."
            }
            (Stage::Applied, _) => "This plan was applied.",
            (Stage::Replaced, _) => {
                "Approvals of this plan do not count for another. A rejection holds its changes in later plans."
            }
            (Stage::Closed, _) => {
                "The pull request is merged or closed. Any further decision is on the Workspace's own plan."
            }
        }
    }

    /// When all objects were last read, if the plan's refresh read only some of them.
    fn last_full_check(&self) -> Option<Timestamp> {
        plan::last_full_check(
            &self.header.workspace,
            self.subject.status,
            self.list.review.as_ref(),
        )
    }

    /// The plan's warnings, without those for which the page has a notice of its own.
    fn warnings(&self) -> Vec<&String> {
        let notice = self.last_full_check().map(PlanReview::minimal_refresh_notice);
        let repeats_notice = |warning: &str| {
            warning.contains(PROVISIONAL_NOTICE)
                || notice.as_ref().is_some_and(|notice| warning.contains(notice))
        };

        self.subject
            .warnings
            .iter()
            .filter(|warning| !repeats_notice(warning))
            .collect()
    }

    /// The plan's obstacles, without what the approval card already shows: the comments of rejections, and the command to approve.
    fn obstacles(&self) -> Vec<Obstacle> {
        let rejections = self
            .decisions
            .iter()
            .filter(|decision| !decision.is_approval && decision.obstacle.is_none());
        let users: Vec<_> = rejections.map(|decision| &*decision.user).collect();
        let users = users.join(", ");
        let approve = self.command().filter(|_| self.subject.stage == Stage::Open);

        let mut obstacles = self.subject.obstacles.to_vec();
        for obstacle in &mut obstacles {
            obstacle
                .commands
                .retain(|command| Some(command) != approve.as_ref());
            let is_rejection = ReasonClass::parse(&obstacle.reason) == ReasonClass::Vetoed(Veto::Rejection);
            if is_rejection && !users.is_empty() {
                obstacle.message = format!("The plan was rejected by {users}.");
            }
        }
        obstacles
    }

    /// The rule results that no obstacle includes, such as warnings.
    fn other_results(&self) -> Vec<&RuleResult> {
        plan::other_results(self.subject.rules, self.subject.obstacles)
    }

    /// The Workspace's holds, if the obstacles may not mention them. A *hold* makes certain changes need approval.
    fn unlisted_holds(&self) -> &[Hold] {
        if self.subject.is_decidable() {
            plan::unlisted_holds(&self.header.workspace, self.subject.obstacles)
        } else {
            &[]
        }
    }

    /// Whether each row shows its diff from the start. The rows of a long list start collapsed.
    fn is_expanded(&self) -> bool {
        self.obstacle.is_none() && self.selection.count <= MAX_EXPANDED
    }

    /// The label for the cause of a row's changes. It is omitted if the configuration causes every change in the plan.
    fn cause(&self, row: &Row<'_>) -> Option<&'static str> {
        let cause = row.first().cause?;
        (cause != ChangeCause::Configuration || self.selection.causes.len() > 1).then(|| cause_names(cause).1)
    }

    fn is_read_only(&self) -> bool {
        self.layout
            .visitor
            .as_ref()
            .is_some_and(|visitor| visitor.access.is_read_only())
    }

    /// The review of `digest`, compared with `since`.
    fn comparison_link(&self, digest: &str, since: &str) -> String {
        let key = &self.header.summary.key;
        let query = ReviewQuery {
            since: Some(since.to_owned()),
            ..self.query.without_filters()
        };
        link(&self.layout.urls.plan(&key.namespace, &key.name, digest), &query)
    }

    fn action_link(&self, action: &str) -> String {
        let mut query = self.query.without_filters();
        query.action = action.to_owned();
        link(&self.url, &query)
    }

    /// The link to the members of a row's group that `query` selects.
    fn group_link(&self, row: &Row<'_>, mut query: ReviewQuery) -> String {
        query.group = Some(row.position);
        link(&self.url, &query)
    }

    /// The address to which the form posts. It has the query, so that a decision leads back to the same filters and comparison.
    fn decision_link(&self) -> String {
        link(&format!("{}/decision", self.header.url), self.query)
    }

    fn text_link(&self, entry: Option<usize>) -> String {
        let mut query = self.query.without_filters();
        query.entry = entry;
        link(&format!("{}/text", self.url), &query)
    }

    /// The plugin command that approves the plan, for a user who cannot approve here.
    fn command(&self) -> Option<String> {
        let subject = self.subject;
        let number = subject.pull_request.map(|object| object.spec.number);
        approve_command(
            &self.header.summary.key,
            number,
            subject.digest,
            subject.obstacles,
        )
    }
}

/// Returns the approval command that the operator has put into an obstacle. The operator omits that command while it is
/// too early to approve, and the result is then `None`.
///
/// An older operator or CRD lists no obstacles. In that case, the command is built from the digest.
fn approve_command(
    key: &WorkspaceKey,
    pull_request: Option<i64>,
    digest: &str,
    obstacles: &[Obstacle],
) -> Option<String> {
    if !obstacles.is_empty() {
        let requirement = obstacles.iter().find(|obstacle| obstacle.approvals.is_some())?;
        return requirement.commands.last().cloned();
    }
    Some(match pull_request {
        Some(number) => plugin_command(
            "approve",
            key,
            &["--pull-request", &number.to_string(), "--digest", digest],
        ),
        None => plugin_command("approve", key, &["--digest", digest]),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_are_changes_only_if_earlier_inputs_are_recorded() {
        #[derive(Template)]
        #[template(
            ext = "html",
            source = r#"{% import "parts.html" as parts %}{% include "review/context.html" %}"#
        )]
        struct Card {
            list: ChangeList,
        }
        impl Card {
            fn text_link(&self, _entry: Option<usize>) -> String {
                String::new()
            }
        }
        for is_recorded in [false, true] {
            let review = serde_json::json!({
                "has_earlier_inputs": is_recorded, "inputs": [{"name": "env.A", "after": "north"}],
            });
            let review: PlanReview = serde_json::from_value(review).unwrap();
            let list = ChangeList::of(review.prepend_to("", serde_json::json!({}))).unwrap();
            let html = Card { list }.render().unwrap();
            assert!(html.contains("north"), "{html}");
            assert_eq!(html.contains("<ins>"), is_recorded);
            assert_eq!(html.contains("no record of an earlier apply"), !is_recorded);
        }
    }

    #[test]
    fn the_approval_command_is_built_only_without_obstacles() {
        let key = WorkspaceKey::new("app", None, "team");
        assert_eq!(
            approve_command(&key, None, "sha256:1", &[]).unwrap(),
            "kubectl ashlar approve app --digest sha256:1 -n team"
        );
        assert_eq!(
            approve_command(&key, Some(7), "sha256:1", &[]).unwrap(),
            "kubectl ashlar approve app --pull-request 7 --digest sha256:1 -n team"
        );
        let uncertain = serde_json::json!({
            "effect": "NeedsApproval", "reason": "UncertainChanges", "message": "", "removedBy": "StateAdmin", "remedy": "",
        });
        let obstacles = [serde_json::from_value(uncertain).unwrap()];
        assert_eq!(approve_command(&key, None, "sha256:1", &obstacles), None);
    }
}
