//! Reads everything that the decision of a Repository's task needs. The *host* is the Git host, and the *targets* are
//! the Workspaces that the Repository previews.
//!
//! This step also writes. It withdraws approvals, creates and deletes PullRequests to match the
//! host's list, deletes obsolete PlanRequests, requests fetches, and advances checks.
//!
//! | Module | Reads |
//! |---|---|
//! | `workspaces`, `origin` | The Workspaces, and the branches that they follow |
//! | `poll`, `host_report` | The pull requests on the host |
//! | `audit` | The comments and commit statuses that were posted, and the merge queue |
//! | `renderings` | The manifests that CI has submitted |
//! | `previews` | The permissions for forks, the PlanApprovals and the progress of checks |
//! | `coverage` | The dependencies, also in other namespaces |
//! | `forecasts` | What the gate would consider after a merge |
//! | `merges` | The progress of each Workspace in applying a merge |

mod audit;
mod coverage;
mod forecasts;
mod host_report;
mod merges;
mod origin;
mod poll;
mod previews;
mod renderings;
mod workspaces;

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::Repository;
use ashlar_clock::Instant;
use ashlar_controller_reconciler::cluster::{requests::custom, watches::index::ObjectKey};
use ashlar_policy::Rules;
use kube::ResourceExt;

use self::{
    audit::Auditor,
    forecasts::ForecastReader,
    renderings::{RenderingReader, Surroundings},
    workspaces::WorkspaceReader,
};
use super::{
    connection::Connection,
    model::{
        expectations::Expectations,
        memory::{Memory, PreviewKey},
        observation::RepositoryObservation,
        statuses::are_rivals,
        target::Targets,
    },
    store,
};
use crate::{
    preview::{checks_io, evaluation::Evaluation},
    task::Task,
};

/// Performs the reads of each step of the task. Call its methods in the order in which they are defined.
pub(super) struct Observer<'a> {
    task: &'a Task,
    workspaces: WorkspaceReader,
    pub(super) targets: Targets,
    auditor: Auditor,
    forecasts: ForecastReader,
    renderings: RenderingReader,
}

impl<'a> Observer<'a> {
    pub(super) fn new(task: &'a Task, repository: &Repository) -> Self {
        Self {
            task,
            workspaces: WorkspaceReader::new(repository),
            targets: Targets::default(),
            auditor: Auditor::default(),
            forecasts: ForecastReader::default(),
            renderings: RenderingReader::default(),
        }
    }

    /// Reads the Workspaces, PullRequests and Repositories that have `changed`.
    pub(super) async fn read_cluster(
        &mut self,
        repository: &Repository,
        connection: &mut Connection,
        memory: &mut Memory,
        changed: &BTreeSet<ObjectKey>,
    ) -> kube::Result<()> {
        let task = self.task;
        self.forecasts.expire(&task.namespace, changed);
        self.renderings.expire(changed);

        // A target's new revision is often the merge of a pull request. Poll the host first, so that a merged pull
        // request is not previewed again.
        let targets = self.workspaces.read(task, changed).await?;
        if targets.may_reveal_merge(&self.targets) {
            connection.poll_soon();
            for request in memory.requests.values_mut() {
                request.host.is_state_current = false;
            }
        }
        self.targets = targets;

        store::refresh(task, memory, changed).await?;
        // Take over the checks that an earlier process recorded. This must precede the poll, which can close a pull
        // request whose checks then have to be stopped.
        memory.adopt_checks(&self.targets);

        // A *rival* is another Repository of the namespace that posts the same commit status. No watch reports a
        // Repository in another shard, so the search for a rival is also repeated whenever a poll is due.
        let has_other_changed = changed
            .iter()
            .any(|key| key.kind == "Repository" && key.name != task.name);
        if has_other_changed || connection.is_poll_due() {
            let all =
                custom::list::<Repository>(&task.context().cached_client, Some(&task.namespace)).await?;
            let rival = all.iter().find(|other| are_rivals(repository, other));
            connection.rival = rival.map(ResourceExt::name_any);
        }
        Ok(())
    }

    /// Polls the host, if that is due, and reads the manifests that were submitted for the head commits.
    pub(super) async fn read_host(
        &mut self,
        repository: &Repository,
        connection: &mut Connection,
        memory: &mut Memory,
    ) -> kube::Result<()> {
        if connection.is_poll_due() {
            poll::run(self.task, repository, connection, &mut self.targets, memory).await?;
            self.auditor
                .audit(self.task, repository, connection, &self.targets, memory)
                .await;
        }
        self.targets
            .resolve_branches(connection.default_branch.as_deref(), &connection.branch_commits);

        let surroundings = Surroundings {
            task: self.task,
            workspaces: &self.workspaces,
            default_branch: connection.default_branch.as_deref(),
        };
        self.targets.renderings = self.renderings.read(&surroundings, memory).await?;
        // The poll can reopen a pull request, whose checks must be repeated. The checks of a new Workspace need its
        // rendering.
        memory.adopt_checks(&self.targets);
        Ok(())
    }

    /// Records the results of finished previews in `memory` and in the metrics.
    pub(super) fn record_results(&self, memory: &mut Memory, results: Vec<(PreviewKey, Evaluation)>) {
        for (key, evaluation) in results {
            if let Some(phase) = memory.record_result(&key, evaluation, &self.targets, ashlar_clock::now()) {
                self.task.context().metrics().integrations.record_preview(phase);
            }
        }
    }

    /// Reads the facts that the earlier methods have not read, but only those that the pull requests in `memory` need.
    pub(super) async fn observe<'s>(
        &'s mut self,
        repository: &'s Repository,
        connection: &mut Connection,
        memory: &mut Memory,
    ) -> kube::Result<RepositoryObservation<'s>> {
        let task = self.task;
        let targets = &self.targets;

        let mut requests = BTreeMap::new();
        merges::read(task, connection, targets, memory, &mut requests).await;
        let links = coverage::read(task, &repository.spec.url, targets, memory, &mut requests).await;

        let mut rules = None;
        let mut expected = Expectations::without_open_requests(repository, targets);
        if memory.open().next().is_some() {
            rules = checks_io::read_rules(task).await;
            let policies = rules.as_ref().map(Rules::fingerprint).unwrap_or_default();
            expected = Expectations::new(repository, targets, &policies);
        }

        let mut observed = RepositoryObservation {
            namespace: &task.namespace,
            expected,
            console: task.services.console.as_ref(),
            now: ashlar_clock::now(),
            instant: Instant::now(),
            is_host_available: connection.healthy_host().is_some(),
            has_rival: connection.rival.is_some(),
            check_rules: None,
            links,
            forecasts: self.forecasts.read(task, targets, memory).await,
            requests,
        };
        previews::read(task, memory, rules.as_ref(), &mut observed).await?;

        // The reads can take a while, and the decision schedules from these times.
        observed.now = ashlar_clock::now();
        observed.instant = Instant::now();
        Ok(observed)
    }
}
