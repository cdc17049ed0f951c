//! The review of one plan. The page's URL contains the plan's digest, so a URL always shows the same plan.
//!
//! | Module | Purpose |
//! |---|---|
//! | `subject` | Finds the *subject*, which is the plan under review, and determines its stage |
//! | `selection`, `rows` | The changes that the filters select, and their rows |
//! | `decisions` | The approvals and rejections so far |
//! | `view` | The values and links that the template shows |
//! | `decide` | Handles the form that approves or rejects the plan |

mod decide;
mod decisions;
mod rows;
mod selection;
mod subject;
mod view;

use std::sync::Arc;

use ashlar_api::{ApprovalStatus, PlanApproval};
use ashlar_client::{obstacles, plan};
use ashlar_review::ChangeList;
use askama::Template;
use axum::{
    Extension,
    extract::{Query, RawQuery, State},
    http::{StatusCode, header::CONTENT_TYPE},
    response::{IntoResponse, Response},
};

pub(super) use self::decide::decide;
use self::{
    decide::read_pull_request,
    decisions::CountedDecisions,
    selection::{ReviewQuery, Selection},
    subject::{Records, Stage, Subject},
    view::{Comparison, Review},
};
use super::{
    checks,
    layout::{Layout, redirect, render},
    state::{Console, Shared, Target},
    workspace::Header,
};
use crate::{
    auth::Visitor,
    cluster::{
        access::Access,
        diffs::{DiffKey, Differences},
    },
    problem::{Problem, Result},
};

/// A plan with more changes than this is compared with an earlier plan only on request.
const MAX_AUTOMATIC_COMPARISON: usize = 1000;

#[derive(Template)]
#[template(path = "no_plan.html")]
struct NoPlan {
    layout: Layout,
    header: Header,
}

/// Redirects to the review of the Workspace's current plan, or explains that it has none.
pub(super) async fn latest(
    Extension(visitor): Extension<Visitor>,
    target: Target,
    query: RawQuery,
) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "/plan").await?;
    match plan::current(&header.workspace) {
        Ok(plan) => Ok(redirect(
            &layout.urls.plan(&target.namespace, &target.name, &plan.digest),
            query,
        )
        .into_response()),
        Err(_) => render(NoPlan { layout, header }),
    }
}

pub(super) async fn page(
    State(console): Shared,
    Extension(visitor): Extension<Visitor>,
    target: Target,
    Query(query): Query<ReviewQuery>,
) -> Result<Response> {
    let access = &visitor.access;
    let namespace = &target.namespace;
    let digest = digest_of(&target);
    let (layout, header) = Header::read(&visitor, &target, "/plan").await?;

    let selector = header.selector();
    // A user who may not list Runs or PlanApprovals still sees the plan.
    let (runs, approvals, pull_request) = tokio::join!(
        header.runs(access),
        access.list::<PlanApproval>(namespace, &selector),
        read_pull_request(access, namespace, query.pull_request.as_ref()),
    );
    let runs = runs.unwrap_or_default();
    let approvals = approvals.unwrap_or_default();
    let pull_request = pull_request?;

    let records = Records {
        workspace: &header.workspace,
        runs: &runs,
        pull_request: pull_request.as_ref(),
    };
    let subject = records.find(&digest).ok_or_else(|| unknown_plan(&header))?;

    // Without the diff, the page lists the changes in the Workspace's status.
    let listed_changes = || Arc::new(subject.status.map(ChangeList::of_status).unwrap_or_default());
    let (key, list, diff_error) = match read_diff(&console, access, &records, &subject).await {
        Ok((key, list)) => (Some(key), list, None),
        Err(problem) if problem.status == StatusCode::UNAUTHORIZED => return Err(problem),
        Err(problem) => (None, listed_changes(), Some(problem.message)),
    };

    // The approval status is about the Workspace's latest plan only.
    let approval_status = subject.status.and(header.status.approval.as_ref());
    let mut comparison = None;
    if let Some(key) = key {
        let request = ComparisonRequest {
            subject: &subject,
            key,
            size: list.entries.len(),
            since: query.since.as_deref(),
            approvals: &approvals,
            approval_status,
        };
        comparison = request.compare(&console, access, namespace, &records).await;
    }

    // A replaced plan can still be rejected, so that later plans with its changes need approval.
    let is_rejectable = subject.stage == Stage::Replaced
        && subject.pull_request.is_none()
        && plan::earlier(&header.workspace, Some(&digest)).is_some();
    let may_decide =
        (subject.is_decidable() || is_rejectable) && decide::is_allowed(access, &header.workspace).await?;
    let user = if may_decide {
        access.approver().await?
    } else {
        None
    };
    // The reason why this user's approval would not count, if there is one.
    let objection = user.and_then(|user| obstacles::why_ignored(subject.obstacles, &user));
    let decisions = decisions::of(
        &digest,
        &approvals,
        &CountedDecisions::of(&subject, approval_status),
    );

    // An approval that does not count is still useful after a rejection, because it withdraws the user's rejection.
    let has_rejected = decisions
        .iter()
        .any(|decision| decision.user == access.user.name && !decision.is_approval);

    let is_approval_useful = objection.is_none() || has_rejected;
    let may_approve =
        may_decide && diff_error.is_none() && subject.stage == Stage::Open && is_approval_useful;

    let url = layout.urls.plan(namespace, &target.name, &digest);
    let checks = checks::read(access, namespace, &subject.checks).await;
    render(Review {
        checks,
        selection: Selection::of(&list, &query, &url),
        decisions,
        may_approve,
        objection,
        may_decide,
        layout,
        header: &header,
        subject: &subject,
        query: &query,
        url,
        list: &list,
        obstacle: diff_error,
        comparison,
    })
}

/// The whole diff or one entry, as plain text.
pub(super) async fn text(
    State(console): Shared,
    Extension(visitor): Extension<Visitor>,
    target: Target,
    Query(query): Query<ReviewQuery>,
) -> Result<Response> {
    let access = &visitor.access;
    let digest = digest_of(&target);
    let (_, header) = Header::read(&visitor, &target, "/plan").await?;
    let pull_request = read_pull_request(access, &target.namespace, query.pull_request.as_ref()).await?;
    let runs = header.runs(access).await.unwrap_or_default();

    let records = Records {
        workspace: &header.workspace,
        runs: &runs,
        pull_request: pull_request.as_ref(),
    };
    let subject = records.find(&digest).ok_or_else(|| unknown_plan(&header))?;

    let (_, list) = read_diff(&console, access, &records, &subject).await?;
    let entry = query.entry.and_then(|position| list.entries.get(position));
    let range = entry.map_or(0..list.text.len(), |entry| entry.range.clone());
    let body = console.diffs.download(list, range)?;
    Ok(([(CONTENT_TYPE, "text/plain; charset=utf-8")], body).into_response())
}

/// The plan's full digest, with the prefix `sha256:` that a URL omits. A preview that cannot be approved has an
/// identifier instead of a digest. A URL contains that identifier with its prefix.
fn digest_of(target: &Target) -> String {
    if target.digest.contains(':') {
        target.digest.clone()
    } else {
        format!("sha256:{}", target.digest)
    }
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
) -> Result<(DiffKey, Arc<ChangeList>)> {
    let key = subject
        .diff_key(&console.diffs, access, records.workspace)
        .await?;
    let list = console.diffs.changes(access, &key).await?;
    Ok((key, list))
}

/// What decides which earlier plan a review is compared with.
struct ComparisonRequest<'a> {
    subject: &'a Subject<'a>,
    /// The diff of the subject.
    key: DiffKey,
    /// The number of the subject's changes.
    size: usize,
    /// The digest that the user has chosen.
    since: Option<&'a str>,
    approvals: &'a [PlanApproval],
    approval_status: Option<&'a ApprovalStatus>,
}

impl ComparisonRequest<'_> {
    /// Compares the subject with the plan that the user has chosen. Without a choice, it uses an approved preview whose
    /// digest differs from the subject's, because that approval no longer counts. Without such a preview, it uses the
    /// plan that the subject replaced.
    async fn compare(
        self,
        console: &Console,
        access: &Access,
        namespace: &str,
        records: &Records<'_>,
    ) -> Option<Comparison> {
        let approved = decisions::outdated_preview(self.subject.digest, self.approvals, self.approval_status);
        let name = approved.and_then(|approval| approval.spec.pull_request.as_ref());
        let merged = read_pull_request(access, namespace, name)
            .await
            .unwrap_or_default();
        let records = Records {
            pull_request: merged.as_ref().or(records.pull_request),
            ..*records
        };

        let approved_digest = approved.map(|approval| &*approval.spec.digest);
        let earlier = records.find(self.since.or(approved_digest).or(self.subject.predecessor)?)?;
        let mut differences = None;
        if self.since.is_some() || self.size <= MAX_AUTOMATIC_COMPARISON {
            differences = Some(read_differences(console, access, &records, &earlier, self.key).await);
        }

        let approved_on = earlier.pull_request.and(merged.as_ref());
        Some(Comparison {
            digest: earlier.digest.to_owned(),
            pull_request: approved_on.map(|object| object.spec.number),
            differences,
        })
    }
}

async fn read_differences(
    console: &Console,
    access: &Access,
    records: &Records<'_>,
    earlier: &Subject<'_>,
    later: DiffKey,
) -> Result<Arc<Differences>> {
    let earlier = earlier
        .diff_key(&console.diffs, access, records.workspace)
        .await?;
    console.diffs.compare(access, [earlier, later]).await
}
