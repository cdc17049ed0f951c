//! The progress, errors and log of one Run.

use ashlar_api::{PULL_REQUEST_LABEL, ProgressStatus, Run, RunOutcome, RunReport, RunSpec, Workspace};
use askama::Template;
use axum::{Extension, response::Response};
use jiff::Timestamp;
use kube::ResourceExt;

use super::{
    actions::Allowed,
    events::Topic,
    layout::{Layout, render},
    state::{Target, check_name},
    tone::Tone,
};
use crate::{
    auth::Visitor,
    model::{summary::Counts, text, timeline::Timeline},
    problem::Result,
};

#[derive(Template)]
#[template(path = "run.html")]
struct RunPage<'a> {
    layout: Layout,
    target: &'a Target,
    spec: &'a RunSpec,
    report: &'a RunReport,
    workspace_url: String,
    review_url: Option<String>,
    timeline: Timeline<'a>,
    duration_millis: Option<i64>,
    progress: Option<ProgressStatus>,
    may_cancel: bool,
}

pub(super) async fn page(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let (access, namespace, now) = (&visitor.access, &target.namespace, Timestamp::now());
    let mut run = access.api::<Run>(namespace).get(&target.name).await?;
    let (report, spec) = (run.status.take().unwrap_or_default(), &run.spec);
    check_name(&spec.workspace)?;
    let is_running = report.outcome == RunOutcome::Running;
    let (mut progress, mut may_cancel) = (None, false);
    if is_running && let Ok(workspace) = access.api::<Workspace>(namespace).get(&spec.workspace).await {
        may_cancel = Allowed::of(access, &workspace).await?.cancel.as_ref() == Some(&target.name);
        let own = workspace
            .status
            .and_then(|status| status.run)
            .filter(|own| own.name.as_ref() == Some(&target.name));
        progress = own
            .and_then(|own| own.progress)
            .filter(|progress| progress.total > 0);
    }
    let topic = Topic {
        run: Some(target.name.clone()),
        ..Topic::of_workspace(namespace, &spec.workspace, false)
    };
    let title = format!("{:?} · {namespace}/{}", spec.ty, spec.workspace);
    let layout = Layout::new(&visitor, "/workspaces", title, &topic);
    let pull_request = run
        .owner_references()
        .first()
        .filter(|_| run.labels().contains_key(PULL_REQUEST_LABEL));
    let start = report.started_at.as_ref().map(|time| time.0);
    let end = report.finished_at.as_ref().map(|time| time.0);
    let end = end.or(is_running.then_some(now));
    render(RunPage {
        workspace_url: layout.urls.workspace(namespace, &spec.workspace),
        review_url: spec.digest.as_ref().map(|digest| match pull_request {
            Some(owner) => layout
                .urls
                .preview(namespace, &spec.workspace, digest, &owner.name),
            None => layout.urls.plan(namespace, &spec.workspace, digest),
        }),
        layout,
        target: &target,
        spec,
        report: &report,
        timeline: Timeline::of(&report, now),
        duration_millis: start
            .zip(end)
            .map(|(start, end)| end.as_millisecond() - start.as_millisecond()),
        progress,
        may_cancel,
    })
}
