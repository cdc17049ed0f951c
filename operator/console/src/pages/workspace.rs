//! The tabs of one Workspace.

use std::{cmp::Reverse, collections::BTreeMap};

use ashlar_api::{
    Obstacle, PreviewPhase, PullRequest, PullRequestStatus, Run, RunOutcome, RunType, SUSPENSION,
    WORKSPACE_LABEL, Workspace, WorkspacePreview, WorkspaceStatus,
};
use ashlar_client::{obstacles, workspace};
use ashlar_review::split_module;
use ashlar_status::StatusView;
use askama::Template;
use axum::{
    Extension,
    extract::RawQuery,
    response::{Redirect, Response},
};
use kube::ResourceExt;

use super::{
    actions::Allowed,
    events::Topic,
    layout::{Layout, redirect, render},
    state::Target,
    tone::Tone,
};
use crate::{
    auth::Visitor,
    cluster::access::Access,
    model::{
        health::Explanation,
        summary::{Counts, Summary},
        text,
    },
    problem::Result,
};

/// The end of each tab's path, and its label.
const TABS: [(&str, &str); 6] = [
    ("", "Overview"),
    ("/plan", "Plan"),
    ("/runs", "Runs"),
    ("/resources", "Resources"),
    ("/outputs", "Outputs"),
    ("/pull-requests", "Pull requests"),
];

/// What the top of each tab shows.
pub(super) struct Header {
    pub(super) workspace: Workspace,
    pub(super) status: WorkspaceStatus,
    pub(super) summary: Summary,
    pub(super) allowed: Allowed,
    pub(super) url: String,
    pub(super) tab: &'static str,
}

impl Header {
    pub(super) async fn read(
        visitor: &Visitor,
        target: &Target,
        tab: &'static str,
    ) -> Result<(Layout, Self)> {
        let Target { namespace, name, .. } = target;
        let workspace = workspace::read(&visitor.access.client(namespace), name).await?;

        let label = TABS
            .iter()
            .find(|(own, _)| *own == tab)
            .map_or("", |(_, label)| label);
        let topic = Topic {
            pull_requests: workspace.spec.pull_requests.is_some(),
            ..Topic::of_workspace(namespace, name)
        };
        let title = format!("{label} · {namespace}/{name}");
        let layout = Layout::new(visitor, "/workspaces", title, &topic);

        let header = Self {
            status: workspace.status.clone().unwrap_or_default(),
            summary: Summary::of(&workspace),
            allowed: Allowed::of(&visitor.access, &workspace).await?,
            url: layout.urls.workspace(namespace, name),
            workspace,
            tab,
        };
        Ok((layout, header))
    }

    pub(super) fn tabs(&self) -> [(&'static str, &'static str); 6] {
        TABS
    }

    fn explanation(&self) -> Explanation<'_> {
        self.summary.health.explain(StatusView::of(&self.workspace))
    }

    fn reason(&self) -> String {
        text::words(self.explanation().reason)
    }

    pub(super) fn message(&self) -> &str {
        self.explanation().message
    }

    fn obstacles(&self) -> &[Obstacle] {
        obstacles::current(&self.workspace)
    }

    /// Whether a user has requested a suspension that the operator has not recorded yet. Until it has, a sync of a GitOps
    /// tool can reset `spec.suspend`, and so end the suspension.
    fn is_suspension_unrecorded(&self) -> bool {
        let workspace = &self.workspace;
        workspace.spec.suspend
            && workspace.annotations().contains_key(SUSPENSION)
            && workspace.recorded_suspension().is_none()
    }

    /// The error of the last apply, if it failed.
    pub(super) fn apply_error(&self) -> Option<&str> {
        obstacles::failed_apply(&self.workspace).map(|failure| &*failure.message)
    }

    /// Whether `message` only repeats the error of the last apply, which the page already shows.
    pub(super) fn is_apply_error(&self, message: &str) -> bool {
        self.apply_error() == Some(message)
    }

    /// Whether the overview shows the status message as an obstacle or as the failed apply.
    fn is_message_listed(&self) -> bool {
        let message = self.message();
        self.is_apply_error(message)
            || self
                .obstacles()
                .iter()
                .any(|obstacle| message.contains(&obstacle.message))
    }

    /// The selector for the Workspace's Runs and PlanApprovals.
    pub(super) fn selector(&self) -> String {
        format!("{WORKSPACE_LABEL}={}", self.workspace.uid().unwrap_or_default())
    }

    /// Newest first.
    pub(super) async fn runs(&self, access: &Access) -> Result<Vec<Run>> {
        let mut runs = access
            .list::<Run>(&self.summary.key.namespace, &self.selector())
            .await?;
        runs.sort_by_key(|run| Reverse(run.spec.requested_at.0));
        Ok(runs)
    }

    /// The Run of an apply in progress.
    fn run_name(&self) -> Option<&String> {
        self.status.run.as_ref()?.name.as_ref()
    }

    fn source(&self) -> String {
        let source = &self.workspace.spec.source;
        if let Some(git) = &source.git {
            git.url.clone()
        } else if let Some(oci) = &source.oci {
            oci.url.clone()
        } else if let Some(flux) = &source.source_ref {
            format!("{} {}", flux.kind.as_str(), flux.name)
        } else if let Some(map) = &source.config_map_ref {
            format!("ConfigMap {}", map.name)
        } else {
            "Inline".to_owned()
        }
    }
}

#[derive(Template)]
#[template(path = "overview.html")]
struct Overview {
    layout: Layout,
    header: Header,
}

pub(super) async fn overview(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "").await?;
    render(Overview { layout, header })
}

#[derive(Template)]
#[template(path = "runs.html")]
struct Runs {
    layout: Layout,
    header: Header,
    runs: Vec<Run>,
}

pub(super) async fn runs(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "/runs").await?;
    render(Runs {
        runs: header.runs(&visitor.access).await?,
        layout,
        header,
    })
}

/// Redirects to the newest apply that failed, so that a page can link to that Run without listing Runs.
pub(super) async fn failed_apply(
    Extension(visitor): Extension<Visitor>,
    target: Target,
    query: RawQuery,
) -> Result<Redirect> {
    let (layout, header) = Header::read(&visitor, &target, "/runs").await?;
    let failed = header.runs(&visitor.access).await?.into_iter().find(|run| {
        run.spec.ty == RunType::Apply
            && matches!(outcome(run), Some(RunOutcome::Failed | RunOutcome::Interrupted))
    });

    let path = match failed {
        Some(run) => layout.urls.run(&target.namespace, &run.name_any()),
        None => format!("{}/runs", header.url),
    };
    Ok(redirect(&path, query))
}

#[derive(Template)]
#[template(path = "resources.html")]
struct Resources<'a> {
    layout: Layout,
    header: &'a Header,
    /// The resource addresses in each module, without the module's prefix.
    modules: BTreeMap<&'a str, Vec<&'a str>>,
}

pub(super) async fn resources(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "/resources").await?;
    let mut modules = BTreeMap::<_, Vec<_>>::new();
    for address in header.status.state.iter().flat_map(|state| &state.addresses) {
        let (module, rest) = split_module(address);
        modules.entry(module).or_default().push(rest);
    }
    render(Resources {
        layout,
        header: &header,
        modules,
    })
}

#[derive(Template)]
#[template(path = "outputs.html")]
struct Outputs {
    layout: Layout,
    header: Header,
}

pub(super) async fn outputs(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "/outputs").await?;
    render(Outputs { layout, header })
}

#[derive(Template)]
#[template(path = "pull_requests.html")]
struct PullRequests<'a> {
    layout: Layout,
    header: Header,
    previews: Vec<(&'a PullRequest, &'a PullRequestStatus, &'a WorkspacePreview)>,
}

pub(super) async fn pull_requests(
    Extension(visitor): Extension<Visitor>,
    target: Target,
) -> Result<Response> {
    let (layout, header) = Header::read(&visitor, &target, "/pull-requests").await?;
    let mut objects = visitor.access.list::<PullRequest>(&target.namespace, "").await?;
    objects.sort_by_key(|object| Reverse(object.spec.number));

    let previews = objects.iter().filter_map(|object| {
        let status = object.status.as_ref()?;
        let entry = status.workspaces.iter().find(|entry| entry.name == target.name)?;
        (entry.phase != PreviewPhase::Unaffected).then_some((object, status, entry))
    });
    render(PullRequests {
        layout,
        header,
        previews: previews.collect(),
    })
}

fn outcome(run: &Run) -> Option<RunOutcome> {
    run.status.as_ref().map(|report| report.outcome)
}
