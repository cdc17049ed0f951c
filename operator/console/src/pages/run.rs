//! The progress, errors, checks and log of one Run.

use ashlar_api::{PULL_REQUEST_LABEL, ProgressStatus, Run, RunOutcome, RunReport, RunSpec, Workspace};
use askama::Template;
use axum::{Extension, response::Response};
use jiff::Timestamp;
use kube::ResourceExt;

use super::{
    actions::Allowed,
    checks::{self, CheckView},
    events::Topic,
    layout::{Layout, render},
    state::{Target, check_name},
    tone::Tone,
};
use crate::{
    auth::Visitor,
    cluster::access::Access,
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
    checks: Vec<CheckView<'a>>,
    timeline: Timeline<'a>,
    duration_millis: Option<i64>,
    progress: Option<ProgressStatus>,
    may_cancel: bool,
}

/// The facts about a Run in progress that come from its Workspace's status, because the Run object lacks them.
#[derive(Default)]
struct ActiveRun {
    progress: Option<ProgressStatus>,
    may_cancel: bool,
}

impl ActiveRun {
    /// A user who may not read the Workspace gets the default.
    async fn read(access: &Access, run: &Target, workspace: &str) -> Result<Self> {
        let Ok(workspace) = access.api::<Workspace>(&run.namespace).get(workspace).await else {
            return Ok(Self::default());
        };
        let allowed = Allowed::of(access, &workspace).await?;

        let active = workspace.status.and_then(|status| status.run);
        let own = active.filter(|active| active.name.as_ref() == Some(&run.name));
        Ok(Self {
            progress: own
                .and_then(|own| own.progress)
                .filter(|progress| progress.total > 0),
            may_cancel: allowed.cancel.as_ref() == Some(&run.name),
        })
    }
}

pub(super) async fn page(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let access = &visitor.access;
    let namespace = &target.namespace;
    let now = Timestamp::now();
    let mut run = access.api::<Run>(namespace).get(&target.name).await?;
    let report = run.status.take().unwrap_or_default();
    let spec = &run.spec;
    check_name(&spec.workspace)?;
    let is_running = report.outcome == RunOutcome::Running;

    let active = if is_running {
        ActiveRun::read(access, &target, &spec.workspace).await?
    } else {
        ActiveRun::default()
    };

    let results = checks::of_run(spec, &report);
    let results: Vec<_> = results.iter().collect();
    let checks = checks::read(access, namespace, &results).await;

    let topic = Topic {
        run: Some(target.name.clone()),
        ..Topic::of_workspace(namespace, &spec.workspace)
    };
    let title = format!("{:?} · {namespace}/{}", spec.ty, spec.workspace);
    let layout = Layout::new(&visitor, "/workspaces", title, &topic);

    // The Run of a preview has this label, and its owner is the PullRequest.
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
        checks,
        timeline: Timeline::of(&report, now),
        duration_millis: start
            .zip(end)
            .map(|(start, end)| end.as_millisecond() - start.as_millisecond()),
        progress: active.progress,
        may_cancel: active.may_cancel,
    })
}
