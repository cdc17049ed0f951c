//! Publishes the output of checks as Plan objects, so that reading an output needs the same permission as reading a
//! diff.
//!
//! An output must be deleted together with its plan's diff, so the Plan object with the diff owns it. While the plan is
//! pending, the output has a second owner: the owner of the diff. That is because a later plan with the same digest
//! reuses the results of the checks, but may delete the earlier diff. *Releasing* an output removes the second owner.
//!
//! A *scope* is a Workspace or one of its previews, and has one plan at a time. An *attempt* is one execution of a
//! check.

use std::time::Duration;

use anyhow::anyhow;
use ashlar_api::{CheckResult, Plan, PlanDiff, PlanRef};
use ashlar_controller_model::{
    gate::check::CheckScope,
    kubernetes::field_manager::{patch_params, post_params},
    reporting::message::api_error,
};
use ashlar_controller_runs::executor::job::objects;
use futures::AsyncReadExt;
use k8s_openapi::{api::core::v1::Pod, apimachinery::pkg::apis::meta::v1::OwnerReference};
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ListParams, LogParams, Patch},
    core::PartialObjectMeta,
};
use serde_json::json;

use crate::{
    manifest::{Attempt, TOOL_CONTAINER},
    redaction::{self, MAX_OUTPUT_BYTES},
};

/// The label of each output. Its value is the ID of the scope.
const OUTPUT_LABEL: &str = "ashlar.dev/check-output";
/// An unreachable kubelet must not delay the result for long.
const LOG_TIMEOUT: Duration = Duration::from_secs(10);

/// The outputs of one scope.
pub(crate) struct Outputs<'a> {
    api: Api<Plan>,
    scope_id: &'a str,
}

impl<'a> Outputs<'a> {
    pub(crate) fn new(client: &Client, scope: &CheckScope, scope_id: &'a str) -> Self {
        Self {
            api: Api::namespaced(client.clone(), &scope.workspace.namespace),
            scope_id,
        }
    }

    /// Reads the log of the attempt's Pod, redacts it, and stores it in Plan objects. Returns `None` if
    /// the tool printed nothing.
    pub(crate) async fn publish(
        &self,
        attempt: &Attempt<'_>,
        diff: &PlanRef,
        pods: &Api<Pod>,
        pod: &str,
    ) -> anyhow::Result<Option<PlanRef>> {
        let log = tokio::time::timeout(LOG_TIMEOUT, read_log(pods, pod)).await??;
        let secrets = attempt.snapshot.secrets.clone();
        let text = tokio::task::spawn_blocking(move || redaction::output(&log, &secrets)).await?;
        if text.trim().is_empty() {
            return Ok(None);
        }

        // The object's name is derived from its content and this summary. The summary names the pull request, so that a
        // preview does not share an object with the Workspace's plan after the merge.
        let summary = match &attempt.scope.pull_request {
            Some(pull_request) => format!("check {} for {pull_request}", attempt.rule),
            None => format!("check {}", attempt.rule),
        };
        let content = PlanDiff {
            text,
            json: "{}".to_owned(),
        };
        let (reference, parts) = content.pack(&attempt.scope.workspace.name, attempt.digest, &summary)?;

        let owners = self.owners(diff).await.map_err(describe)?;
        let owners = owners.unwrap_or_else(|| vec![attempt.scope.workspace.owner_reference()]);
        let named_parts: Vec<_> = reference.names().zip(parts).collect();
        for (name, spec) in named_parts {
            let mut object = Plan::new(&name, spec);
            object
                .labels_mut()
                .insert(OUTPUT_LABEL.to_owned(), self.scope_id.to_owned());
            object.metadata.owner_references = Some(owners.clone());
            match self.api.create(&post_params(), &object).await {
                Ok(_) => {}
                // The existing object is not compared, because readers verify the checksum.
                Err(kube::Error::Api(status)) if status.is_already_exists() => {}
                Err(error) => return Err(describe(error)),
            }
        }
        Ok(Some(reference))
    }

    /// Makes `diff` the owner of the outputs of these `results`, and deletes the scope's other outputs. An output that was
    /// released to another diff remains.
    pub(crate) async fn retain(&self, results: &[CheckResult], diff: Option<&PlanRef>) -> kube::Result<()> {
        for object in self.list().await? {
            let name = object.name_any();
            let is_current = results
                .iter()
                .any(|result| result.output.as_ref().is_some_and(|output| output.name == name));
            let owners = object.owner_references();
            let is_attached = diff.is_some_and(|diff| owners.iter().any(|owner| owner.name == diff.name));

            match diff {
                Some(diff) if is_current => {
                    if !is_attached && let Some(owners) = self.owners(diff).await? {
                        self.set_owners(&name, &owners).await?;
                    }
                }
                _ => {
                    // A released output of another diff remains, because the message of a failed Operation can refer to it.
                    let is_released = matches!(owners, [owner] if owner.kind == Plan::kind(&()));
                    if is_attached || !is_released {
                        objects::delete(&self.api, &object.metadata).await?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Leaves the diff as the only owner of each output.
    pub(crate) async fn release(&self) -> kube::Result<()> {
        for object in self.list().await? {
            let mut owners = object.owner_references().to_vec();
            owners.retain(|owner| owner.kind == Plan::kind(&()));
            if owners.is_empty() {
                objects::delete(&self.api, &object.metadata).await?;
            } else if owners != object.owner_references() {
                self.set_owners(&object.name_any(), &owners).await?;
            }
        }
        Ok(())
    }

    async fn list(&self) -> kube::Result<Vec<PartialObjectMeta<Plan>>> {
        let params = ListParams::default().labels(&format!("{OUTPUT_LABEL}={}", self.scope_id));
        Ok(self.api.list_metadata(&params).await?.items)
    }

    /// The owner references for an output: the diff, and the diff's own owners. Returns `None` if the diff does not
    /// exist.
    async fn owners(&self, diff: &PlanRef) -> kube::Result<Option<Vec<OwnerReference>>> {
        let diff = self.api.get_metadata_opt(&diff.name).await?;
        Ok(diff.map(|diff| {
            diff.owner_ref(&())
                .into_iter()
                .chain(diff.owner_references().to_vec())
                .collect()
        }))
    }

    async fn set_owners(&self, name: &str, owners: &[OwnerReference]) -> kube::Result<()> {
        let patch = Patch::Merge(json!({"metadata": {"ownerReferences": owners}}));
        self.api.patch(name, &patch_params(), &patch).await.map(drop)
    }
}

/// Reads the tool's log. It reads one byte more than [`MAX_OUTPUT_BYTES`], so that a longer log can be recognized.
async fn read_log(pods: &Api<Pod>, pod: &str) -> anyhow::Result<Vec<u8>> {
    let limit = MAX_OUTPUT_BYTES + 1;
    let params = LogParams {
        container: Some(TOOL_CONTAINER.to_owned()),
        limit_bytes: Some(limit as i64),
        ..LogParams::default()
    };
    let stream = Box::pin(pods.log_stream(pod, &params).await.map_err(describe)?);
    let mut log = Vec::new();
    stream.take(limit as u64).read_to_end(&mut log).await?;
    Ok(log)
}

fn describe(error: kube::Error) -> anyhow::Error {
    anyhow!(api_error(&error))
}
