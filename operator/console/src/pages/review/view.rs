//! What the review template shows. Pure.

use std::sync::Arc;

use ashlar_api::{ApprovalState, PlanKind};
use askama::Template;
use kube::ResourceExt;

use super::{
    decisions::Decision,
    selection::{ROOT, ReviewQuery, Selection},
    subject::{Stage, Subject},
};
use crate::{
    cluster::diffs::Differences,
    model::{
        action::cause_names,
        changes::{ChangeList, Entry, split_module},
        diff_lines::excerpt,
        summary::Health,
        text,
    },
    pages::{
        layout::{Layout, link},
        tone::Tone,
        workspace::Header,
    },
    problem::Result,
};

/// The number of inputs, provisioners or actions that are shown. The plain text has all.
const MAX_LISTED: usize = 100;
const MAX_EXPANDED: usize = 5;

#[derive(Template)]
#[template(path = "review.html")]
pub(super) struct Review<'a> {
    pub(super) layout: Layout,
    pub(super) header: &'a Header,
    pub(super) subject: &'a Subject<'a>,
    pub(super) query: &'a ReviewQuery,
    pub(super) url: String,
    pub(super) list: &'a ChangeList,
    /// Why the diff is not shown.
    pub(super) obstacle: Option<String>,
    pub(super) selection: Selection<'a>,
    pub(super) decisions: Vec<Decision>,
    pub(super) comparison: Option<Comparison>,
    pub(super) may_decide: bool,
    pub(super) may_approve: bool,
}

/// How the plan differs from an earlier one.
pub(super) struct Comparison {
    pub(super) digest: String,
    /// The number of the pull request on which the earlier plan was approved.
    pub(super) pull_request: Option<i64>,
    /// Absent if it must be requested.
    pub(super) differences: Option<Result<Arc<Differences>>>,
}

impl Review<'_> {
    /// The label and the CSS class of the plan's badge.
    fn badge(&self) -> (&'static str, &'static str) {
        let state = self
            .subject
            .status
            .and(self.header.status.approval.as_ref())
            .map(|approval| approval.state);
        match (self.subject.stage, state) {
            (Stage::Open, None) if self.subject.pull_request.is_some() => ("Preview", "accent"),
            (Stage::Open, Some(ApprovalState::Approved)) => ("Approved", "success"),
            (Stage::Open, Some(ApprovalState::Rejected)) => ("Rejected", "danger"),
            (Stage::Open, _) if self.header.summary.health == Health::Uncertain => ("Blocked", "danger"),
            (Stage::Open, Some(ApprovalState::NotRequired)) => ("Needs no approval", "info"),
            (Stage::Open, _) => ("Needs approval", "warning"),
            (Stage::Denied, _) => ("Denied", "danger"),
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

    /// What the plan is waiting for, without the rule results, which the summary has.
    fn outlook(&self) -> String {
        let rules = self.subject.rules.iter();
        rules.fold(self.full_outlook().to_owned(), |text, rule| {
            text.replace(&format!(" {}", rule.message), "")
        })
    }

    fn full_outlook(&self) -> &str {
        match (self.subject.stage, self.subject.pull_request) {
            (Stage::Open, Some(_)) => "An approval counts after the merge, if the plan is then the same.",
            (Stage::Denied, _) => "A PlanPolicy denies this plan, so it cannot be approved.",
            (Stage::Open, None) => self.header.message(),
            (Stage::PlanOnly, _) => "The Workspace is in PlanOnly mode, so it applies no plan.",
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

    fn has_checks(&self) -> bool {
        let status = &self.header.status;
        let has_obstacles =
            self.subject.is_decidable() && !(status.holds.is_empty() && status.delays.is_empty());
        has_obstacles || !self.subject.rules.is_empty() || !self.subject.warnings.is_empty()
    }

    /// A long list shows only its headings, except for a few destructions.
    fn is_expanded(&self, entry: &Entry) -> bool {
        let is_destruction = |entry: &Entry| entry.action.section().is_destructive();
        let mut shown = self.selection.page.items.iter();
        self.obstacle.is_none()
            && shown
                .nth(MAX_EXPANDED)
                .is_none_or(|(_, next)| is_destruction(entry) && !is_destruction(next))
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
        link(
            &self.url,
            &ReviewQuery {
                action: action.to_owned(),
                ..self.query.without_filters()
            },
        )
    }

    fn text_link(&self, entry: Option<usize>) -> String {
        link(
            &format!("{}/text", self.url),
            &ReviewQuery {
                entry,
                ..self.query.without_filters()
            },
        )
    }

    /// For a user who cannot approve here. Each part has been validated, so it needs no quotes.
    fn command(&self) -> String {
        let key = &self.header.summary.key;
        let preview = self
            .subject
            .pull_request
            .map(|object| format!(" --pull-request {}", object.spec.number));
        let digest = String::from_iter(
            self.subject
                .digest
                .chars()
                .filter(|c| c.is_ascii_alphanumeric() || *c == ':'),
        );
        format!(
            "kubectl ashlar approve {} -n {}{} --digest {digest}",
            key.name,
            key.namespace,
            preview.unwrap_or_default()
        )
    }
}
