//! The PullRequest objects of a Repository, and the Plans, Runs and PlanApprovals that belong to them.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    fmt::Debug,
};

use ashlar_api::{
    ApprovalDecision, PULL_REQUEST_LABEL, Plan, PreviewResult, PullRequest, PullRequestSpec,
    PullRequestState, PullRequestStatus, Repository, Run, WorkspacePreview,
};
use ashlar_clock::Instant;
use ashlar_controller_model::{
    field_manager::post_params,
    pull_request::{mac, owner_uid, verified},
};
use ashlar_controller_reconciler::{
    cluster::{
        api_errors::ignore_not_found, approvals::StoredApproval, custom, identity::Identity, index::ObjectKey,
    },
    policy::Problem,
    workspace::proposal::Forecast,
};
use ashlar_githost::StatusTarget;
use jiff::{SignedDuration, Timestamp};
use kube::{
    Api, Resource, ResourceExt,
    api::{DeleteParams, ListParams},
};
use serde::{Serialize, de::DeserializeOwned};

use super::{failure::HostFailure, merged::is_followed, omissions::Omissions};
use crate::task::Task;

/// How long a pull request remains after everything about it has been reported, or has failed to be.
const RETENTION: SignedDuration = SignedDuration::from_hours(24);
/// How long a merge and its approvals wait for a Workspace, for example during a freeze.
const MAX_WAIT: SignedDuration = SignedDuration::from_hours(90 * 24);
/// Leaves room for the metadata within etcd's limit of 1.5 MiB.
const MAX_STATUS_BYTES: usize = 1 << 20;

pub(super) struct Tracked {
    /// The object as it was last read or written. A status that the operator did not write is removed.
    pub(super) object: PullRequest,
    /// The status to store. Its head commit is empty until the host has reported the pull request.
    pub(super) status: PullRequestStatus,
    pub(super) progress: Progress,
    /// By the name of the Workspace. Their obstacles are moved to the status.
    pub(super) forecasts: BTreeMap<String, Forecast>,
    /// Whether each revision of a Workspace contains the merge.
    pub(super) contains_merge: BTreeMap<String, bool>,
    /// Whether Plans or Runs may have become obsolete.
    pub(super) needs_pruning: bool,
    /// When the reviews were last read.
    pub(super) reviews_read_at: Option<Timestamp>,
    /// Whether the host has reported the pull request since a Workspace last fetched a new commit.
    pub(super) is_state_current: bool,
    /// The commits of the target branch that were known when the host last reported the merge base.
    pub(super) compared_with: Option<BTreeSet<String>>,
    pub(super) failure: Option<HostFailure>,
    /// The pull request's time of update when its events were last read.
    pub(super) events_read_for: Option<Timestamp>,
    /// The latest reopening whose earlier approvals have been withdrawn.
    pub(super) reopened_at: Option<Timestamp>,
    /// Whether it is within `maxOpen`.
    pub(super) has_place: bool,
    pub(super) omissions: Omissions,
    /// Whether this process has computed `omissions`.
    pub(super) has_omissions: bool,
    /// Where the commit statuses were last written or found.
    pub(super) status_target: Option<StatusTarget>,
    /// The head commit for which the host shows a success.
    pub(super) successful_head: Option<String>,
}

/// How far the report on one pull request is. Only the hashes in its status survive a restart.
#[derive(Default)]
pub(super) struct Progress {
    /// Whether the host shows the stored status.
    pub(super) is_current: bool,
    /// When to report work that is still in progress.
    pub(super) report_at: Option<Instant>,
    pub(super) retry_at: Option<Instant>,
    pub(super) problem: Option<Problem>,
}

#[derive(Default)]
pub(super) struct Store {
    pub(super) requests: BTreeMap<i64, Tracked>,
    is_loaded: bool,
}

impl Tracked {
    fn new(task: &Task, mut object: PullRequest) -> Self {
        object.status = verified(&object, &task.context().pull_request_keys()).cloned();
        object.metadata.managed_fields = None;
        Self::of_verified(object)
    }

    /// The status of `object` must be one that the operator wrote.
    pub(super) fn of_verified(object: PullRequest) -> Self {
        let status = object.status.clone().unwrap_or_default();
        let shows_success = status.result == PreviewResult::Succeeded && status.report.status_hash.is_some();
        Self {
            successful_head: shows_success.then(|| status.head_commit.clone()),
            status,
            object,
            progress: Progress::default(),
            forecasts: BTreeMap::new(),
            contains_merge: BTreeMap::new(),
            needs_pruning: true,
            reviews_read_at: None,
            is_state_current: false,
            compared_with: None,
            failure: None,
            events_read_for: None,
            reopened_at: None,
            has_place: false,
            omissions: Omissions::default(),
            has_omissions: false,
            status_target: None,
        }
    }

    pub(super) fn is_known(&self) -> bool {
        !self.status.head_commit.is_empty()
    }

    pub(super) fn is_open(&self) -> bool {
        self.is_known() && self.status.state == PullRequestState::Open
    }

    /// Whether `mergeBase` is the host's answer. Without one, it may be outdated, or absent although the histories are related.
    pub(super) fn is_compared(&self) -> bool {
        self.failure.is_none() && (self.status.merge_base.is_some() || self.compared_with.is_some())
    }

    /// The entries of the Workspaces that may still act on the merge.
    pub(super) fn followed(&self) -> impl Iterator<Item = &WorkspacePreview> {
        self.status.workspaces.iter().filter(|entry| is_followed(entry))
    }

    /// Whether a Workspace has yet to act on the merge.
    pub(super) fn awaits_outcome(&self) -> bool {
        self.status.state == PullRequestState::Merged && self.status.workspaces.iter().any(is_followed)
    }

    /// Writes the status if it has changed. A conflict is an error, and the watch then reports the other writer's version.
    pub(super) async fn save(&mut self, task: &Task) -> kube::Result<()> {
        if !self.is_known() || self.object.status.as_ref() == Some(&self.status) {
            return Ok(());
        }
        // The obstacles are recomputed in every step, so the shortened status may be the stored one.
        fit(&mut self.status);
        if self.object.status.as_ref() == Some(&self.status) {
            return Ok(());
        }
        let keys = task.context().pull_request_keys();
        self.status.mac = Some(mac(&self.object, &self.status, &keys));
        let mut updated = self.object.clone();
        updated.status = Some(self.status.clone());
        let (api, name) = (task.api::<PullRequest>(), updated.name_any());
        let stored = api.replace_status(&name, &post_params(), &updated).await?;
        updated.metadata.resource_version = stored.metadata.resource_version;
        self.object = updated;
        self.progress.is_current = false;
        Ok(())
    }

    /// The decisions on the pull request's previews.
    pub(super) async fn approvals(&self, task: &Task) -> kube::Result<Vec<StoredApproval>> {
        let all = custom::list::<StoredApproval>(&task.context().client, Some(&task.namespace)).await?;
        let is_own = |approval: &StoredApproval| approval.spec.pull_request == self.object.metadata.name;
        Ok(all.into_iter().filter(is_own).collect())
    }

    /// Deletes the approvals that are not later than `until`. Rejections remain in force.
    pub(super) async fn withdraw_approvals(&self, task: &Task, until: Timestamp) -> kube::Result<()> {
        for approval in self.approvals(task).await? {
            let is_earlier = approval.creation_timestamp().is_none_or(|time| time.0 <= until);
            if approval.spec.decision == ApprovalDecision::Approve && is_earlier {
                delete(&task.api::<StoredApproval>(), &approval.name_any()).await?;
            }
        }
        Ok(())
    }

    /// Deletes the Plans and Runs that `status` does not name.
    async fn prune_records(&self, task: &Task, status: &PullRequestStatus) -> kube::Result<()> {
        let plans = status.workspaces.iter().flat_map(|entry| entry.plans());
        let diffs = BTreeSet::from_iter(plans.flat_map(|plan| &plan.diff).flat_map(|diff| diff.names()));
        let runs = BTreeSet::from_iter(status.workspaces.iter().filter_map(|entry| entry.run.clone()));
        let uid = self.object.uid().unwrap_or_default();
        delete_others(&task.api::<Identity<Plan>>(), &uid, diffs).await?;
        delete_others(&task.api::<Identity<Run>>(), &uid, runs).await
    }
}

impl Store {
    pub(super) fn open(&self) -> impl Iterator<Item = &Tracked> {
        self.requests.values().filter(|tracked| tracked.is_open())
    }

    pub(super) fn open_mut(&mut self) -> impl Iterator<Item = &mut Tracked> {
        self.requests.values_mut().filter(|tracked| tracked.is_open())
    }

    /// Loads the objects, and afterwards follows changes by other writers.
    pub(super) async fn refresh(&mut self, task: &Task, changed: &BTreeSet<ObjectKey>) -> kube::Result<()> {
        let context = task.context();
        if !self.is_loaded {
            let own = |object: PullRequest| (owner_uid(&object) == Some(&task.uid)).then_some(object);
            let objects = custom::scan(&context.client, &task.namespace, None, own).await?;
            let track = |object: PullRequest| (object.spec.number, Tracked::new(task, object));
            self.requests = objects.into_iter().map(track).collect();
            self.is_loaded = true;
        }
        let mut gone = Vec::new();
        for (number, tracked) in &mut self.requests {
            let name = tracked.object.name_any();
            if !changed.contains(&ObjectKey::new("PullRequest", &task.namespace, &name)) {
                continue;
            }
            let current = custom::get::<PullRequest>(&context.cached_client, &task.namespace, &name).await?;
            let is_same = |current: &PullRequest| {
                current.uid() == tracked.object.uid() && owner_uid(current) == Some(&task.uid)
            };
            match current.filter(is_same) {
                None => gone.push(*number),
                Some(current) if current.resource_version() == tracked.object.resource_version() => {}
                Some(current) => {
                    let current = Tracked::new(task, current);
                    let known = tracked.object.status.as_ref().map(|status| &status.mac);
                    match &current.object.status {
                        // Another replica has written the status. An older CRD changes only the obstacles, which the MAC omits.
                        Some(status) if Some(&status.mac) != known => *tracked = current,
                        _ => tracked.object = current.object,
                    }
                }
            }
        }
        self.requests.retain(|number, _| !gone.contains(number));
        Ok(())
    }

    /// Creates the object for a pull request. It replaces one of an earlier Repository, whose approvals must not count.
    pub(super) async fn create(
        &mut self,
        task: &Task,
        repository: &Repository,
        number: i64,
    ) -> kube::Result<()> {
        let spec = PullRequestSpec {
            repository: task.name.clone(),
            number,
        };
        let (api, name) = (task.api::<PullRequest>(), spec.object_name());
        let mut object = PullRequest::new(&name, spec);
        object.owner_references_mut().extend(repository.owner_ref(&()));
        let object = match custom::get::<PullRequest>(&task.context().client, &task.namespace, &name).await? {
            Some(existing) if owner_uid(&existing) == Some(&task.uid) && existing.spec == object.spec => {
                existing
            }
            _ => {
                delete(&task.api::<Identity<PullRequest>>(), &name).await?;
                api.create(&post_params(), &object).await?
            }
        };
        self.requests.insert(number, Tracked::new(task, object));
        Ok(())
    }

    pub(super) async fn save(&mut self, task: &Task) -> kube::Result<()> {
        for tracked in self.requests.values_mut() {
            let saved = tracked.save(task).await;
            // A watch that has to list again reports no deletion.
            self.is_loaded &= !matches!(&saved, Err(kube::Error::Api(status)) if status.code == 404);
            saved?;
        }
        Ok(())
    }

    pub(super) async fn remove(&mut self, task: &Task, number: i64) -> kube::Result<()> {
        if let Some(tracked) = self.requests.get(&number) {
            // A rejection is deleted when its hold ends.
            tracked.withdraw_approvals(task, Timestamp::MAX).await?;
            tracked.prune_records(task, &PullRequestStatus::default()).await?;
            delete(&task.api::<Identity<PullRequest>>(), &tracked.object.name_any()).await?;
        }
        self.requests.remove(&number);
        Ok(())
    }

    /// Deletes what is no longer needed. An `active` pull request can have a Plan that its status does not name yet.
    pub(super) async fn prune(
        &mut self,
        task: &Task,
        repository: &Repository,
        active: &BTreeSet<i64>,
    ) -> kube::Result<()> {
        let limit = usize::try_from(repository.spec.pull_requests.max_open).unwrap_or(0);
        for number in self.expired(limit, ashlar_clock::now()) {
            self.remove(task, number).await?;
        }
        for (number, tracked) in &mut self.requests {
            if tracked.needs_pruning && !active.contains(number) {
                tracked.prune_records(task, &tracked.status).await?;
                tracked.needs_pruning = false;
            }
        }
        Ok(())
    }

    /// The pull requests to delete. The latest `limit` of them remain visible for a while.
    fn expired(&self, limit: usize, now: Timestamp) -> Vec<i64> {
        let mut closed = Vec::new();
        for tracked in self.requests.values() {
            if let Some(time) = &tracked.status.closed_at {
                closed.push((time.0, tracked));
            }
        }
        closed.sort_by_key(|(time, _)| Reverse(*time));
        let mut retained = 0;
        closed.retain(|(time, tracked)| {
            let age = now.duration_since(*time);
            if tracked.awaits_outcome() {
                return age > MAX_WAIT;
            }
            if !tracked.progress.is_current {
                return age > RETENTION && tracked.progress.problem.is_some();
            }
            // A reopened pull request reuses its comment.
            let mut entries = tracked.status.workspaces.iter();
            let has_record =
                tracked.status.report.comment_id.is_some() || entries.any(|entry| entry.outcome.is_some());
            retained += usize::from(has_record);
            !has_record || age > RETENTION || retained > limit
        });
        Vec::from_iter(closed.into_iter().map(|(_, tracked)| tracked.object.spec.number))
    }
}

/// Drops the details of the last entries until the status can be stored.
fn fit(status: &mut PullRequestStatus) {
    fn size(value: &impl Serialize) -> usize {
        serde_json::to_vec(value).map_or(0, |bytes| bytes.len())
    }
    let mut excess = size(status).saturating_sub(MAX_STATUS_BYTES);
    for entry in status.workspaces.iter_mut().rev() {
        if excess == 0 {
            return;
        }
        let before = size(entry);
        entry.destructions.clear();
        entry.notes.clear();
        entry.earlier_plans.clear();
        entry.message = None;
        // What the merge does still follows from the rest of the results and obstacles.
        entry.rules.iter_mut().for_each(|result| result.message.clear());
        for check in &mut entry.checks {
            (check.message, check.seal, check.output) = Default::default();
            check
                .masked
                .iter_mut()
                .for_each(|masked| masked.attributes.clear());
        }
        for obstacle in &mut entry.obstacles {
            (obstacle.message, obstacle.remedy) = Default::default();
            obstacle.commands.truncate(1);
        }
        excess = excess.saturating_sub(before - size(entry));
    }
}

async fn delete<K: Clone + Debug + DeserializeOwned>(api: &Api<K>, name: &str) -> kube::Result<()> {
    ignore_not_found(api.delete(name, &DeleteParams::default()).await)
}

async fn delete_others<K>(api: &Api<K>, uid: &str, retained: BTreeSet<String>) -> kube::Result<()>
where
    K: Resource + Clone + Debug + DeserializeOwned,
{
    let params = ListParams::default().labels(&format!("{PULL_REQUEST_LABEL}={uid}"));
    for object in api.list(&params).await? {
        if !retained.contains(&object.name_any()) {
            delete(api, &object.name_any()).await?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use ashlar_api::{CheckPhase, CheckResult, MaskedAttributes, RuleEffect};

    use super::*;
    use crate::repository::examples;

    #[test]
    fn a_shortened_status_retains_what_each_check_decided() {
        let check = CheckResult {
            masked: Some(MaskedAttributes {
                count: 10,
                attributes: vec!["a".repeat(200); 10],
            }),
            ..examples::check(RuleEffect::Warn, CheckPhase::Matched)
        };
        let entry = WorkspacePreview {
            checks: vec![check.clone(); 2],
            ..WorkspacePreview::default()
        };
        let mut status = PullRequestStatus {
            workspaces: vec![entry; 500],
            ..PullRequestStatus::default()
        };
        fit(&mut status);
        assert!(serde_json::to_vec(&status).unwrap().len() <= MAX_STATUS_BYTES);
        assert_eq!(status.workspaces[0].checks[0], check);
        let last = &status.workspaces[499].checks[1];
        assert_eq!(
            (last.phase, last.effect, last.masked.as_ref().unwrap().count),
            (check.phase, check.effect, 10)
        );
    }
}
