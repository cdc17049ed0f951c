//! Creates, follows and deletes the PlanRequests of one command.

use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ManifestReport, PULL_REQUEST_LABEL, PlanRequest, PlanRequestPhase, PlanRequestSpec, PlanRequestStatus,
    PreviewPhase, PullRequest, escape_line,
};
use ashlar_client::user::is_allowed;
use k8s_openapi::api::authorization::v1::ResourceAttributes;
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{DeleteParams, PostParams},
};
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use super::changes::Change;
use crate::{
    cluster::{QUIET_WAIT, api_error, current_user, needs_role},
    printer::Printer,
};

const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long the operator has to accept or reject a request.
const ACCEPT_TIMEOUT: Duration = Duration::from_secs(60);
/// The shortest time between two lines of progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
const MAX_NAME_PREFIX: usize = 40;

pub(super) struct Requests {
    pub(super) deadline: Instant,
    username: OnceCell<String>,
    /// The requests that may exist, each with a client for its namespace.
    created: Mutex<Vec<(Client, String)>>,
}

async fn is_kind_missing(client: &Client) -> bool {
    let served = client
        .list_api_group_resources(&PlanRequest::api_version(&()))
        .await;
    served.is_ok_and(|served| {
        served
            .resources
            .iter()
            .all(|resource| resource.name != PlanRequest::plural(&()))
    })
}

fn api(client: &Client) -> Api<PlanRequest> {
    Api::default_namespaced(client.clone())
}

impl Requests {
    pub(super) fn new(timeout: Duration) -> Self {
        Self {
            deadline: Instant::now() + timeout,
            username: OnceCell::new(),
            created: Mutex::default(),
        }
    }

    /// Returns the name of the request. Only a report can lack a `change`.
    pub(super) async fn create(
        &self,
        client: &Client,
        change: Option<&Change>,
        report: Option<(&PullRequest, &ManifestReport)>,
    ) -> anyhow::Result<String> {
        let username = async || anyhow::Ok(current_user(client).await?.username.unwrap_or_default());
        let mut spec = PlanRequestSpec {
            requester: self.username.get_or_try_init(username).await?.clone(),
            report: report.map(|(_, report)| report.clone()),
            ..PlanRequestSpec::default()
        };
        if let Some(change) = change {
            let name = change.subject().name_any();
            if change.is_new {
                spec.can_create = may(client, "create", None).await?;
            } else {
                spec.can_edit = may(client, "patch", Some(&name)).await?;
            }
            spec.workspace = Some(name);
            spec.manifest.clone_from(&change.manifest);
            spec.upload.clone_from(&change.upload);
        }

        // The name is chosen here, so that the request can be deleted even if the response is lost.
        let prefix = spec.workspace.as_deref().unwrap_or("manifests");
        let prefix = format!("{prefix:.MAX_NAME_PREFIX$}");
        let name = format!(
            "{}-plan-{:08x}",
            prefix.trim_end_matches(['.', '-']),
            rand::random::<u32>()
        );
        let mut request = PlanRequest::new(&name, spec);
        if let Some((pull_request, _)) = report {
            request.labels_mut().insert(
                PULL_REQUEST_LABEL.to_owned(),
                pull_request.uid().unwrap_or_default(),
            );
            request.owner_references_mut().extend(pull_request.owner_ref(&()));
        }

        self.created.lock().push((client.clone(), name.clone()));
        let created = api(client).create(&PostParams::default(), &request).await;
        // Authorization comes first, so a missing CRD looks like a missing permission.
        ensure!(
            created.is_ok() || !is_kind_missing(client).await,
            "This cluster's Ashlar cannot plan submitted files. Upgrade its chart and CRDs to version {}.",
            env!("CARGO_PKG_VERSION")
        );
        let role = if report.is_some() { "reporter" } else { "submitter" };
        created
            .map_err(needs_role(role))
            .with_context(|| format!("Failed to submit the plan for {prefix}"))?;
        Ok(name)
    }

    /// Waits until the operator has accepted the request.
    pub(super) async fn wait_until_accepted(&self, client: &Client, name: &str) -> anyhow::Result<()> {
        self.follow(client, name, |_| true).await.map(drop)
    }

    /// Waits for the final status, and prints the progress meanwhile.
    pub(super) async fn wait_for_result(
        &self,
        client: &Client,
        name: &str,
        printer: &Printer,
    ) -> anyhow::Result<PlanRequestStatus> {
        let mut next_at = Instant::now() + QUIET_WAIT;
        let mut shown = String::new();
        self.follow(client, name, |status| {
            let is_finished = status.phase == PlanRequestPhase::Finished;
            if let Some(line) = progress(status)
                && !is_finished
                && line != shown
                && Instant::now() >= next_at
            {
                printer.note(&escape_line(&line));
                (shown, next_at) = (line, Instant::now() + PROGRESS_INTERVAL);
            }
            is_finished
        })
        .await
    }

    /// Polls an accepted request until `is_done`. The object can be large, so it is read only if its metadata has changed.
    async fn follow(
        &self,
        client: &Client,
        name: &str,
        mut is_done: impl FnMut(&PlanRequestStatus) -> bool,
    ) -> anyhow::Result<PlanRequestStatus> {
        let start = Instant::now();
        let (mut version, mut status) = (None, None);
        loop {
            let metadata = api(client).get_metadata_opt(name).await.map_err(api_error)?;
            let metadata = metadata
                .with_context(|| format!("PlanRequest {name} has expired, or was deleted or replaced."))?;
            if metadata.resource_version() != version {
                let request = api(client).get(name).await.map_err(api_error)?;
                (version, status) = (request.metadata.resource_version, request.status);
            }

            match &status {
                Some(status) if status.phase == PlanRequestPhase::Rejected => {
                    bail!(
                        "The operator rejected the request. {}",
                        status.message.as_deref().unwrap_or_default()
                    )
                }
                Some(status) if is_done(status) => return Ok(status.clone()),
                Some(_) => {}
                None => ensure!(
                    start.elapsed() < ACCEPT_TIMEOUT && Instant::now() < self.deadline,
                    "The operator has not answered PlanRequest {name}. Check that it is running, is up to date, and watches this namespace."
                ),
            }
            ensure!(
                Instant::now() < self.deadline,
                "The plan has not finished in time. Pass a longer --timeout."
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Deleting a request stops its plan.
    pub(super) async fn delete_all(&self, printer: &Printer) {
        // A name is forgotten only after its deletion, so that an interrupted call can be repeated.
        while let Some((client, name)) = self.last_created() {
            match api(&client).delete(&name, &DeleteParams::background()).await {
                Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => {}
                Err(error) => printer.note(&escape_line(&format!(
                    "Warning: failed to delete PlanRequest {name}, which remains until it expires: {:#}",
                    api_error(error)
                ))),
                Ok(_) => {}
            }
            self.created.lock().pop();
        }
    }

    fn last_created(&self) -> Option<(Client, String)> {
        self.created.lock().last().cloned()
    }
}

pub(super) async fn may(client: &Client, verb: &str, workspace: Option<&str>) -> anyhow::Result<bool> {
    let attributes = ResourceAttributes {
        group: Some("ashlar.dev".to_owned()),
        resource: Some("workspaces".to_owned()),
        namespace: Some(client.default_namespace().to_owned()),
        name: workspace.map(str::to_owned),
        verb: Some(verb.to_owned()),
        ..ResourceAttributes::default()
    };
    is_allowed(client, attributes).await
}

fn progress(status: &PlanRequestStatus) -> Option<String> {
    let entry = status.preview.as_ref()?;
    let step = match (entry.phase, &status.progress) {
        (PreviewPhase::Waiting, _) => format!("Waiting. {}", entry.message.as_deref().unwrap_or_default()),
        (PreviewPhase::Pending, None) => "Starting the plan.".to_owned(),
        (PreviewPhase::Pending, Some(progress)) => match progress.current.first() {
            Some(address) => format!(
                "Planning {address} ({} of {} done).",
                progress.done, progress.total
            ),
            None => "Planning.".to_owned(),
        },
        _ => "Checking the plan.".to_owned(),
    };
    Some(format!("{}: {step}", entry.name))
}
