//! Reads the PlanRequests that report to a Repository's pull requests, and deletes those that can no longer count.
//!
//! A request counts only while it is accepted and unexpired, and names the head commit and the target branch of an open pull request. Of several
//! requests for one Workspace, the latest counts. See [`crate::repository::model::manifests`].

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{ManifestReport, PULL_REQUEST_LABEL, PlanRequest, PlanRequestPhase, Workspace};
use ashlar_controller_reconciler::cluster::{
    requests::{api_errors::ignore_not_found, custom, identity::Identity},
    watches::index::ObjectKey,
};
use kube::{
    ResourceExt,
    api::{DeleteParams, ListParams},
};

use super::{
    origin::{FluxLocations, Origin},
    workspaces::WorkspaceReader,
};
use crate::{
    repository::model::{
        branch::Branch,
        memory::Memory,
        target::{ManifestChange, Rendering, SubmittedManifest, Target},
    },
    submission::{preview::RequestRef, proposed::ProposedWorkspace, status::expiry},
    task::Task,
};

#[derive(Default)]
pub(super) struct RenderingReader {
    /// The accepted requests without their files, oldest first. `None` if they must be listed again.
    requests: Option<Vec<PlanRequest>>,
}

/// What is needed to find the Workspaces of a rendering.
pub(super) struct Surroundings<'a> {
    pub(super) task: &'a Task,
    pub(super) workspaces: &'a WorkspaceReader,
    pub(super) default_branch: Option<&'a str>,
}

impl RenderingReader {
    pub(super) fn expire(&mut self, changed: &BTreeSet<ObjectKey>) {
        if changed.iter().any(|key| key.kind == "PlanRequest") {
            self.requests = None;
        }
    }

    /// The rendering of each open pull request that has one, by its number.
    pub(super) async fn read(
        &mut self,
        surroundings: &Surroundings<'_>,
        memory: &Memory,
    ) -> kube::Result<BTreeMap<i64, Rendering>> {
        let task = surroundings.task;
        let mut requests = match self.requests.take() {
            Some(requests) => requests,
            None => list(task).await?,
        };
        let now = ashlar_clock::now();
        requests.retain(|request| expiry(request) > now);

        let api = task.api::<Identity<PlanRequest>>();
        for name in obsolete(&requests, memory) {
            ignore_not_found(api.delete(&name, &DeleteParams::default()).await)?;
            requests.retain(|request| request.name_any() != name);
        }

        let mut renderings = BTreeMap::new();
        for open in memory.open() {
            let is_for_head =
                |report: &ManifestReport| report.pull_request == open.number() && report.is_for(&open.status);
            let current = Vec::from_iter(reports(&requests).filter(|(_, report)| is_for_head(report)));
            if !current.is_empty() {
                renderings.insert(open.number(), surroundings.rendering(&current).await?);
            }
        }
        self.requests = Some(requests);
        Ok(renderings)
    }
}

fn reports(requests: &[PlanRequest]) -> impl DoubleEndedIterator<Item = (&PlanRequest, &ManifestReport)> {
    requests
        .iter()
        .filter_map(|request| Some((request, request.spec.report.as_ref()?)))
}

/// The names of the requests that are for an earlier commit or a finished pull request, or that a later one repeats.
fn obsolete(requests: &[PlanRequest], memory: &Memory) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let mut names = Vec::new();
    for (request, report) in reports(requests).rev() {
        let Some(tracked) = memory
            .requests
            .get(&report.pull_request)
            .filter(|tracked| tracked.is_known())
        else {
            continue;
        };
        let is_current = tracked.is_open() && report.is_for(&tracked.status);
        if !is_current || !seen.insert((report.pull_request, &request.spec.workspace)) {
            names.push(request.name_any());
        }
    }
    names
}

async fn list(task: &Task) -> kube::Result<Vec<PlanRequest>> {
    let select = |text: &str| {
        let mut request: PlanRequest = serde_json::from_str(text).ok()?;
        let is_accepted = request.status.as_ref()?.phase == PlanRequestPhase::Accepted;
        let is_own = request.spec.report.as_ref()?.repository == task.name;

        // The preview reads the whole request again.
        request.metadata.managed_fields = None;
        request.metadata.annotations = None;
        if let Some(manifest) = &mut request.spec.manifest {
            manifest.config_maps.clear();
            manifest.spec.source.extra_files.clear();
            manifest
                .spec
                .source
                .inline
                .iter_mut()
                .for_each(|inline| inline.files.clear());
        }
        (is_accepted && is_own).then_some(request)
    };

    let params = ListParams::default().labels(PULL_REQUEST_LABEL);
    let client = &task.context().client;
    match custom::scan_text::<PlanRequest, _>(client, &task.namespace, params, select).await {
        // An older installation lacks the CRD or the permission. Changed manifests then remain pending.
        Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => Ok(Vec::new()),
        listed => {
            let mut requests = listed?;
            requests.sort_by_key(|request| (request.creation_timestamp(), request.name_any()));
            Ok(requests)
        }
    }
}

impl Surroundings<'_> {
    async fn rendering(&self, requests: &[(&PlanRequest, &ManifestReport)]) -> kube::Result<Rendering> {
        let mut rendering = Rendering::default();
        let mut flux = FluxLocations::new();

        for (request, _) in requests {
            let Some(name) = &request.spec.workspace else {
                continue;
            };
            let live = self.workspaces.get(self.task, name).await?;
            let change = if live.is_some() {
                ManifestChange::Edited
            } else {
                ManifestChange::Added
            };

            // The preview reports why a request cannot be planned.
            let workspace = match ProposedWorkspace::of(request, live.as_ref()) {
                Ok(proposed) => Some(proposed.workspace),
                Err(_) => live,
            };
            if let Some(workspace) = workspace {
                let target = self.target(workspace, request, change, &mut flux).await;
                rendering.targets.insert(name.clone(), target);
            }
        }

        let mut submitted = requests.iter().flat_map(|(_, report)| &report.submitted);
        rendering.is_incomplete = submitted.any(|name| !rendering.targets.contains_key(name));

        for (request, report) in requests {
            for name in &report.removed {
                if !rendering.targets.contains_key(name)
                    && let Some(live) = self.workspaces.get(self.task, name).await?
                {
                    let target = self
                        .target(live, request, ManifestChange::Removed, &mut flux)
                        .await;
                    rendering.targets.insert(name.clone(), target);
                }
            }
        }
        Ok(rendering)
    }

    async fn target(
        &self,
        workspace: Workspace,
        request: &PlanRequest,
        change: ManifestChange,
        flux: &mut FluxLocations,
    ) -> Target {
        let task = self.task;
        let origin = Origin::of(&workspace.spec.source);
        let branch = origin
            .branch_of(task, &task.namespace, self.workspaces.url(), flux)
            .await;
        let branch = match (branch, self.default_branch) {
            (Some(Branch::Default), Some(name)) => Branch::Named(name.to_owned()),
            (Some(branch), _) => branch,
            (None, _) => Branch::None("its source is not this repository".to_owned()),
        };

        let request = RequestRef {
            namespace: task.namespace.clone(),
            name: request.name_any(),
            uid: request.uid().unwrap_or_default(),
        };
        Target {
            branch,
            flux: origin.locate(task, &task.namespace, flux).await.flux,
            unavailable: self.workspaces.unavailable(&workspace.name_any()),
            is_stalled: false,
            unfetched: None,
            submitted: Some(SubmittedManifest { request, change }),
            workspace: Arc::new(workspace),
        }
    }
}
