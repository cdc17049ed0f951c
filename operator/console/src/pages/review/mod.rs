//! The review of one plan. Its address contains the digest, so the page never turns into that of another plan.

mod decide;
mod decisions;
mod selection;
mod subject;

use std::sync::Arc;

use ashlar_api::{ApprovalState, PlanApproval, PlanDifference, PlanKind, escape_controls};
use ashlar_client::plan;
use askama::Template;
use axum::{
    Extension,
    extract::{Query, State},
    http::StatusCode,
    response::{IntoResponse, Redirect, Response},
};
use kube::ResourceExt;

pub(super) use self::decide::decide;
use self::{
    decide::read_pull_request,
    decisions::Decision,
    selection::{ROOT, ReviewQuery, Selection},
    subject::{Records, Stage, Subject},
};
use super::{
    layout::{Layout, link, render},
    state::{Console, Shared, Target},
    tone::Tone,
    workspace::Header,
};
use crate::{
    auth::Visitor,
    cluster::{access::Access, diffs::DiffKey},
    model::{
        action::{Section, cause_names},
        changes::{ChangeList, Entry, split_module},
        diff_lines::excerpt,
        text,
    },
    problem::{Problem, Result},
};

/// A larger plan is compared with its predecessor only on request.
const MAX_AUTOMATIC_COMPARISON: usize = 1000;
const MAX_DIFFERENCES: usize = 50;
const MAX_EXPANDED: usize = 5;
const MAX_ENTRY_LINES: usize = 300;
const UNPUBLISHED: &str = "The diff was not published, or has been pruned. See spec.history.plans.";

#[derive(Template)]
#[template(path = "no_plan.html")]
struct NoPlan {
    layout: Layout,
    header: Header,
}

pub(super) async fn latest(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "/plan").await?;
    match plan::current(&header.workspace) {
        Ok(plan) => Ok(
            Redirect::to(&layout.urls.plan(&target.namespace, &target.name, &plan.digest)).into_response(),
        ),
        Err(_) => render(NoPlan { layout, header }),
    }
}

#[derive(Template)]
#[template(path = "review.html")]
struct Review<'a> {
    layout: Layout,
    header: &'a Header,
    subject: &'a Subject<'a>,
    query: &'a ReviewQuery,
    url: String,
    list: &'a ChangeList,
    /// Why the diff is not shown.
    obstacle: Option<String>,
    selection: Selection<'a>,
    decisions: Vec<Decision>,
    comparison: Option<Comparison>,
    may_decide: bool,
    may_approve: bool,
}

/// How the plan differs from an earlier one.
struct Comparison {
    digest: String,
    /// The number of the pull request on which the earlier plan was approved.
    pull_request: Option<i64>,
    /// Absent if it must be requested.
    differences: Option<Result<Arc<Vec<PlanDifference>>>>,
}

pub(super) async fn page(
    State(console): Shared,
    Extension(visitor): Extension<Visitor>,
    target: Target,
    Query(query): Query<ReviewQuery>,
) -> Result<Response> {
    let (access, namespace, digest) = (
        &visitor.access,
        &target.namespace,
        format!("sha256:{}", target.digest),
    );
    let (layout, header) = Header::read(&visitor, &target, "/plan").await?;
    let selector = header.selector();
    // A user who may not list Runs or PlanApprovals still sees the plan.
    let (runs, approvals, pull_request) = tokio::join!(
        header.runs(access),
        access.list::<PlanApproval>(namespace, &selector),
        read_pull_request(access, namespace, query.pull_request.as_ref()),
    );
    let (runs, approvals, pull_request) = (
        runs.unwrap_or_default(),
        approvals.unwrap_or_default(),
        pull_request?,
    );
    let records = Records {
        workspace: &header.workspace,
        runs: &runs,
        pull_request: pull_request.as_ref(),
    };
    let subject = records.find(&digest).ok_or_else(|| unknown_plan(&header))?;
    let diff = read_diff(&console, access, &records, &subject).await;
    // A plan without a published diff can be approved by its digest, but not one whose diff cannot be verified.
    let is_verified = diff.is_ok();
    let (key, list, obstacle) = match diff {
        Ok(Some((key, list))) => (Some(key), list, None),
        Err(problem) if problem.status == StatusCode::UNAUTHORIZED => return Err(problem),
        absent => {
            let obstacle = absent
                .err()
                .map_or(UNPUBLISHED.to_owned(), |problem| problem.message);
            (
                None,
                Arc::new(subject.status.map(ChangeList::of_status).unwrap_or_default()),
                Some(obstacle),
            )
        }
    };
    let verdict = subject.status.and(header.status.approval.as_ref());
    let mut comparison = None;
    if let Some(key) = key {
        let approved = decisions::outdated_preview(&digest, &approvals, verdict);
        let merged = read_pull_request(
            access,
            namespace,
            approved.and_then(|approval| approval.spec.pull_request.as_ref()),
        )
        .await;
        let merged = merged.unwrap_or_default();
        let records = Records {
            pull_request: merged.as_ref().or(records.pull_request),
            ..records
        };
        let earlier = query
            .since
            .as_deref()
            .or(approved.map(|approval| &*approval.spec.digest))
            .or(subject.predecessor);
        if let Some(earlier) = earlier.and_then(|digest| records.find(digest)) {
            let mut differences = None;
            if query.since.is_some() || list.entries.len() <= MAX_AUTOMATIC_COMPARISON {
                differences = Some(compare(&console, access, &records, &earlier, key).await);
            }
            let pull_request = earlier
                .pull_request
                .and(merged.as_ref())
                .map(|object| object.spec.number);
            comparison = Some(Comparison {
                digest: earlier.digest.to_owned(),
                pull_request,
                differences,
            });
        }
    }
    let may_decide = subject.is_decidable() && decide::is_allowed(access, &header.workspace).await?;
    let url = layout.urls.plan(namespace, &target.name, &digest);
    render(Review {
        selection: Selection::of(&list, &query, &url),
        decisions: decisions::of(&digest, &approvals, verdict),
        may_approve: may_decide && is_verified && subject.stage == Stage::Open,
        may_decide,
        layout,
        header: &header,
        subject: &subject,
        query: &query,
        url,
        list: &list,
        obstacle,
        comparison,
    })
}

/// The whole diff or one entry, as plain text.
pub(super) async fn text(
    State(console): Shared,
    Extension(visitor): Extension<Visitor>,
    target: Target,
    Query(query): Query<ReviewQuery>,
) -> Result<String> {
    let (access, digest) = (&visitor.access, format!("sha256:{}", target.digest));
    let (_, header) = Header::read(&visitor, &target, "/plan").await?;
    let pull_request = read_pull_request(access, &target.namespace, query.pull_request.as_ref()).await?;
    let runs = header.runs(access).await.unwrap_or_default();
    let records = Records {
        workspace: &header.workspace,
        runs: &runs,
        pull_request: pull_request.as_ref(),
    };
    let subject = records.find(&digest).ok_or_else(|| unknown_plan(&header))?;
    let (_, list) = read_diff(&console, access, &records, &subject)
        .await?
        .ok_or_else(|| Problem::not_found(UNPUBLISHED))?;
    let entry = query.entry.and_then(|position| list.entries.get(position));
    Ok(escape_controls(
        entry.map_or(&list.text, |entry| list.body(entry)),
    ))
}

fn unknown_plan(header: &Header) -> Problem {
    Problem::not_found("The Workspace has no record of this plan. It may have been replaced and pruned.")
        .with_link("Open the latest plan", format!("{}/plan", header.url))
}

async fn read_diff(
    console: &Console,
    access: &Access,
    records: &Records<'_>,
    subject: &Subject<'_>,
) -> Result<Option<(DiffKey, Arc<ChangeList>)>> {
    let Some(key) = subject.diff_key(access, records.workspace).await? else {
        return Ok(None);
    };
    let list = console.diffs.changes(access, &key).await?;
    Ok(Some((key, list)))
}

async fn compare(
    console: &Console,
    access: &Access,
    records: &Records<'_>,
    earlier: &Subject<'_>,
    later: DiffKey,
) -> Result<Arc<Vec<PlanDifference>>> {
    let earlier = earlier
        .diff_key(access, records.workspace)
        .await?
        .ok_or_else(|| Problem::not_found(UNPUBLISHED))?;
    console.diffs.compare(access, [earlier, later]).await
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
            (Stage::Open, Some(ApprovalState::NotRequired)) => ("Needs no approval", "info"),
            (Stage::Open, _) => ("Needs approval", "warning"),
            (Stage::Denied, _) => ("Denied", "danger"),
            (Stage::PlanOnly, _) => ("Plan only", "neutral"),
            (Stage::NoChanges, _) => ("No changes", "success"),
            (Stage::Started, _) => ("Apply started", "info"),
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

    /// What the plan is waiting for.
    fn outlook(&self) -> &str {
        match (self.subject.stage, self.subject.pull_request) {
            (Stage::Open, Some(_)) => "An approval counts after the merge, if the plan is then the same.",
            (Stage::Denied, _) => "A PlanPolicy denies this plan, so it cannot be approved.",
            (Stage::Open, None) => self.header.message(),
            (Stage::PlanOnly, _) => "The Workspace is in PlanOnly mode, so it applies no plan.",
            (Stage::NoChanges, _) => "There is nothing to approve.",
            (Stage::Started, _) => "The apply has started, which uses up the approvals.",
            (Stage::Applied, _) => "This plan was applied.",
            (Stage::Replaced, _) => "Approvals of this plan do not count for another.",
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
        let is_destruction = |entry: &Entry| entry.action.section() == Section::Destructions;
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
