//! Reads the progress of each Workspace that a merged pull request affects.
//!
//! An *outcome* describes what a Workspace has done with a merge, and `model::outcome` computes it. Some outcomes
//! depend on `MergeFacts`, which take API requests to read. This module therefore first tries to compute the outcome
//! without those facts, and reads only a fact that the attempt reports as missing. `decide` then computes the outcome
//! again, and records it.

use std::collections::BTreeMap;

use ashlar_api::{Run, RunType, WORKSPACE_LABEL, Workspace};
use ashlar_clock::Instant;
use ashlar_controller_model::{previews::pull_request::commit_of, reporting::message::api_error};
use ashlar_controller_reconciler::{
    cluster::{inputs::output_states::OutputStates, requests::custom},
    workspace::proposal::Proposal,
};
use ashlar_githost::{Host, HostError};
use kube::ResourceExt;

use crate::{
    repository::{
        connection::Connection,
        model::{
            failure::HostFailure,
            memory::Memory,
            merged::is_followed,
            observation::{LastApply, MergeFacts, RequestFacts},
            outcome::{Merge, MissingFact},
            request::{HostKnowledge, TrackedRequest},
            target::Targets,
        },
    },
    task::Task,
};

pub(super) async fn read(
    task: &Task,
    connection: &mut Connection,
    targets: &Targets,
    memory: &mut Memory,
    facts: &mut BTreeMap<i64, RequestFacts>,
) {
    for request in memory
        .requests
        .values_mut()
        .filter(|request| request.awaits_outcome())
    {
        let found = &mut facts.entry(request.number()).or_default().merges;
        if let Err(error) = read_request(task, connection.healthy_host(), targets, request, found).await {
            connection.record_failure(&error);
        }
    }
}

async fn read_request(
    task: &Task,
    host: Option<&Host>,
    targets: &Targets,
    request: &mut TrackedRequest,
    found: &mut BTreeMap<String, MergeFacts>,
) -> Result<(), HostError> {
    let status = &request.status;
    let merge = Merge::new(status, targets);
    let mut history = History {
        host,
        merge_commit: status.merge_commit.as_ref().unwrap_or(&status.head_commit),
        knowledge: &mut request.host,
    };

    for entry in status.workspaces.iter().filter(|entry| is_followed(entry)) {
        let target = targets
            .by_name
            .get(&entry.name)
            .filter(|target| target.follows(&status.target_branch));
        let Some((target, commit)) = target.and_then(|target| Some((target, target.commit()?))) else {
            continue;
        };
        // Skip a Workspace that is not known to have fetched the merge. An existing outcome shows that it has.
        if entry.outcome.is_none() && history.has_merge(commit).await? != Some(true) {
            continue;
        }

        let workspace = &*target.workspace;
        let mut facts = MergeFacts::default();
        if merge.outcome(workspace, entry, facts) == Err(MissingFact::CurrentInputs) {
            facts.has_current_inputs = Some(Box::pin(has_current_inputs(task, workspace)).await);
        }
        if merge.outcome(workspace, entry, facts) == Err(MissingFact::LastApply) {
            facts.last_apply = last_apply(task, workspace, &mut history).await?;
        }
        found.insert(entry.name.clone(), facts);
    }
    Ok(())
}

/// Finds out which commits contain a merge.
struct History<'a> {
    host: Option<&'a Host>,
    merge_commit: &'a str,
    knowledge: &'a mut HostKnowledge,
}

impl History<'_> {
    /// Whether `commit` contains the merge. Returns `None` while the Git host does not answer.
    async fn has_merge(&mut self, commit: &str) -> Result<Option<bool>, HostError> {
        if commit == self.merge_commit {
            return Ok(Some(true));
        }

        let HostKnowledge {
            contains_merge,
            failure,
            ..
        } = self.knowledge;
        let may_ask = failure
            .as_ref()
            .is_none_or(|failure| failure.is_due(Instant::now()));
        if let Some(host) = self.host
            && may_ask
            && !contains_merge.contains_key(commit)
        {
            match host.contains(commit, self.merge_commit).await {
                Ok(contains) => {
                    contains_merge.insert(commit.to_owned(), contains);
                    *failure = None;
                }
                Err(error) => HostFailure::record(failure, error, Instant::now())?,
            }
        }
        Ok(contains_merge.get(commit).copied())
    }
}

/// Whether the Workspace's status reflects the current outputs of its dependencies.
async fn has_current_inputs(task: &Task, workspace: &Workspace) -> bool {
    let proposal = Proposal::read(
        task.context(),
        workspace,
        OutputStates::default(),
        &BTreeMap::new(),
    )
    .await;
    proposal.is_ok_and(|proposal| proposal.has_current_inputs())
}

/// Whether the Workspace's last apply was before or after the merge. Returns `None` if the cluster or the Git host does
/// not answer.
async fn last_apply(
    task: &Task,
    workspace: &Workspace,
    history: &mut History<'_>,
) -> Result<Option<LastApply>, HostError> {
    let revision = match applied_revision(task, workspace).await {
        Ok(Some(revision)) => revision,
        Ok(None) => return Ok(Some(LastApply::Unrecorded)),
        Err(error) => {
            tracing::warn!(
                error = api_error(&error),
                "failed to list the Runs of a Workspace"
            );
            return Ok(None);
        }
    };

    Ok(match history.has_merge(commit_of(&revision)).await? {
        Some(true) => Some(LastApply::AfterMerge),
        Some(false) => Some(LastApply::BeforeMerge),
        None => None,
    })
}

/// The revision that the Workspace had when it applied `status.lastAppliedPlan`.
async fn applied_revision(task: &Task, workspace: &Workspace) -> kube::Result<Option<String>> {
    let digest = workspace
        .status
        .as_ref()
        .and_then(|status| status.last_applied_plan.as_ref());
    let selector = format!("{WORKSPACE_LABEL}={}", workspace.uid().unwrap_or_default());
    let select = |run: Run| {
        let is_last = run.spec.ty == RunType::Apply && run.spec.digest.as_ref() == digest;
        is_last.then_some((run.spec.requested_at.0, run.spec.revision))
    };

    let runs = custom::scan(&task.context().client, &task.namespace, Some(&selector), select).await?;
    Ok(runs.into_iter().max().and_then(|(_, revision)| revision))
}
