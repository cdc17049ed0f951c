//! Carries out a decision: starts and stops previews, stores the PullRequests, and reports on the Git host.
//!
//! `report` posts the comment and the commit statuses, `extracts` reads the diffs for the comment, and `status` writes the
//! Repository's own status.

mod extracts;
mod report;
pub(super) mod status;

use std::time::Duration;

use ashlar_api::Run;
use ashlar_controller_model::{
    kubernetes::field_manager::patch_params, previews::preview::ChangeKind, reporting::message::api_error,
};
use ashlar_controller_reconciler::{
    cluster::inputs::output_states::OutputStates, workspace::proposal::Author,
};
use ashlar_githost::{Host, HostError, HostErrorKind};
use kube::{ResourceExt, api::Patch};
use serde_json::json;

use self::{
    extracts::ExtractCache,
    report::{ReportError, Reporter},
};
use super::{
    compare::{MergePreview, RepositoryAccess, manifests::ManifestComparer, trees::Downloads},
    connection::Connection,
    model::{
        decision::{QueueStatus, Report, Reporting, RepositoryDecision},
        failure::host_problem,
        manifest_work::ComparedManifests,
        manifests,
        memory::{Memory, PreviewKey, QueueRejection},
        observation::RepositoryObservation,
        request::TrackedRequest,
    },
    store,
};
use crate::{
    preview::{
        checks_io,
        planner::{Planner, ProposedChange},
        tasks::PreviewTasks,
        tracker::{CheckUpdate, DuePreview},
    },
    task::Task,
};

const REJECTION_RETRY: Duration = Duration::from_secs(60);
/// A failed report is retried this long after the next poll of the Git host. The delay lets other pull requests be
/// reported first.
const RETRY_AFTER_POLL: Duration = Duration::from_secs(1);

pub(super) struct Actor<'a> {
    task: &'a Task,
    pub(super) previews: PreviewTasks<PreviewKey>,
    /// The comparisons of manifests, by the number of the pull request and their basis.
    pub(super) comparisons: PreviewTasks<(i64, String), ComparedManifests>,
    downloads: Downloads,
    extracts: ExtractCache,
}

impl<'a> Actor<'a> {
    pub(super) fn new(task: &'a Task) -> Self {
        Self {
            task,
            previews: PreviewTasks::new(),
            comparisons: PreviewTasks::new(),
            downloads: Downloads::default(),
            extracts: ExtractCache::default(),
        }
    }

    pub(super) async fn act(
        &mut self,
        decision: RepositoryDecision,
        observed: &RepositoryObservation<'_>,
        connection: &mut Connection,
        memory: &mut Memory,
    ) -> kube::Result<()> {
        // `decide` has already recorded the next actions as done, so no error may skip them. They must stay above
        // the first `?`.
        for key in &decision.cancelled {
            self.previews.cancel(key);
        }
        checks_io::release(self.task, &decision.released).await;
        if let Some(host) = connection.host() {
            self.start_previews(decision.started, observed, host, memory);
            self.start_comparisons(&decision.compared, observed, host, memory);
        }
        for update in decision.checked {
            self.record_checks(update).await;
        }

        store::save_all(self.task, memory).await?;

        if let Some(host) = connection.healthy_host()
            && let Err(error) = post_queue_statuses(host, decision.queue_statuses, observed, memory).await
        {
            connection.record_failure(&error);
        }
        match decision.reporting {
            Reporting::Due(report) => self.report(report, observed, connection, memory).await?,
            Reporting::Complete if connection.healthy_host().is_some() => connection.record_success(),
            Reporting::Complete | Reporting::Later => {}
        }

        for number in decision.expired {
            store::remove(self.task, memory, number).await?;
        }
        self.extracts
            .retain(|number| memory.requests.contains_key(&number));
        store::prune(self.task, memory).await
    }

    fn start_previews(
        &mut self,
        started: Vec<(i64, Vec<DuePreview>)>,
        observed: &RepositoryObservation<'_>,
        host: &Host,
        memory: &Memory,
    ) {
        let step_downloads = self.downloads.for_step();
        let output_states = OutputStates::default();

        for (number, previews) in started {
            let request = &memory.requests[&number];
            let downloads = step_downloads.for_request();

            for preview in previews {
                let Some(target) = observed.expected.targets.of(number, &preview.workspace) else {
                    continue;
                };
                let key = PreviewKey {
                    number,
                    workspace: preview.workspace.clone(),
                };
                let preview = MergePreview {
                    planner: Planner {
                        services: self.task.services.clone(),
                        output_states: output_states.clone(),
                        workspace: target.workspace.clone(),
                        change: proposed_change(request),
                        preview,
                    },
                    target: target.clone(),
                    number,
                    target_branch: request.status.target_branch.clone(),
                    merge_base: request.status.merge_base.clone(),
                    has_place: request.has_place,
                    repository: access(observed, host),
                    downloads: downloads.clone(),
                };
                self.previews.start(key, |cancellation| preview.run(cancellation));
            }
        }
    }

    fn start_comparisons(
        &mut self,
        numbers: &[i64],
        observed: &RepositoryObservation<'_>,
        host: &Host,
        memory: &Memory,
    ) {
        let repository = observed.expected.repository;
        let downloads = self.downloads.for_step();
        for number in numbers {
            let status = &memory.requests[number].status;
            let comparer = ManifestComparer {
                services: self.task.services.clone(),
                repository: access(observed, host),
                downloads: downloads.for_request(),
                target_branch: status.target_branch.clone(),
                head: status.head_commit.clone(),
                merge_base: status.merge_base.clone(),
                paths: repository.spec.pull_requests.manifest_paths.clone(),
            };
            let key = (*number, manifests::basis(repository, status));
            self.comparisons
                .start(key, |cancellation| comparer.run(cancellation));
        }
    }

    /// Copies new check results to the preview's Run. The Run is only a record, so a failure to update it is only logged.
    async fn record_checks(&self, update: CheckUpdate) {
        if let Some(phase) = update.decided_phase {
            self.task.context().metrics().integrations.record_preview(phase);
        }

        let Some(run) = update.run else { return };
        let patch = Patch::Merge(json!({"status": {"checks": update.checks}}));
        if let Err(error) = self
            .task
            .api::<Run>()
            .patch_metadata(&run, &patch_params(), &patch)
            .await
        {
            tracing::warn!(
                error = api_error(&error),
                "failed to record checks in a Run object"
            );
        }
    }

    async fn report(
        &mut self,
        report: Report,
        observed: &RepositoryObservation<'_>,
        connection: &mut Connection,
        memory: &mut Memory,
    ) -> kube::Result<()> {
        let (Some(host), Some(request)) =
            (connection.healthy_host(), memory.requests.get_mut(&report.number))
        else {
            return Ok(());
        };
        let reporter = Reporter {
            task: self.task,
            host,
            comment_mode: observed.expected.repository.spec.pull_requests.comment,
        };

        let result = reporter.post(report, request, &mut self.extracts).await;
        // The ID of a new comment is stored even if a later request failed.
        store::save(self.task, request).await?;

        let progress = &mut request.report;
        match result {
            Ok(()) => progress.complete(observed.instant),
            Err(ReportError::Api(error)) => return Err(error),
            // Another attempt may be creating the comment, so wait until its claim expires.
            Err(ReportError::Claimed(delay)) => progress.retry_at = Some(observed.instant + delay),
            // One pull request, such as a locked one, must not hold up the others.
            Err(ReportError::Host(error)) if error.kind == HostErrorKind::Rejected => {
                progress.problem = Some(host_problem(&error));
                progress.retry_at = Some(observed.instant + REJECTION_RETRY);
            }
            Err(ReportError::Host(error)) => {
                connection.record_failure(&error);
                progress.retry_at = Some(connection.poll_at() + RETRY_AFTER_POLL);
            }
        }
        Ok(())
    }
}

fn access(observed: &RepositoryObservation<'_>, host: &Host) -> RepositoryAccess {
    RepositoryAccess {
        url: observed.expected.repository.spec.url.clone(),
        secret: host.git_secret(),
    }
}

fn proposed_change(request: &TrackedRequest) -> ProposedChange {
    ProposedChange {
        kind: ChangeKind::PullRequest {
            number: request.number(),
        },
        name: request.object.name_any(),
        uid: request.object.uid().unwrap_or_default(),
        revision: request.status.head_commit.clone(),
        author: if request.status.fork {
            Author::Fork
        } else {
            Author::Trusted
        },
        expires_at: None,
    }
}

/// Posts the commit statuses for the entries of GitHub's merge queue. A rejection is recorded in its
/// entry, and is no error.
async fn post_queue_statuses(
    host: &Host,
    statuses: Vec<QueueStatus>,
    observed: &RepositoryObservation<'_>,
    memory: &mut Memory,
) -> Result<(), HostError> {
    let mut rejected_commit = None;
    for QueueStatus { commit, status } in statuses {
        // The statuses of one commit must be posted in order, so those after a rejected one are skipped.
        if rejected_commit.as_ref() == Some(&commit) {
            continue;
        }
        let Some(entry) = memory.merge_queue.get_mut(&commit) else {
            continue;
        };

        entry.posted.retain(|earlier| earlier.context != status.context);
        match host.set_status(&commit, &status).await {
            Ok(_) => {
                entry.posted.push(status);
                entry.rejection = None;
            }
            Err(error) if error.kind == HostErrorKind::Rejected => {
                entry.rejection = Some(QueueRejection {
                    message: error.message,
                    retry_at: observed.instant + REJECTION_RETRY,
                });
                rejected_commit = Some(commit);
            }
            Err(error) => return Err(error),
        }
    }
    Ok(())
}
