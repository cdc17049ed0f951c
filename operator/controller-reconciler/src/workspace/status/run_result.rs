//! Merges the result of a run into the status. If writing the status fails, the next reconcile merges it again.

use std::time::Duration;

use ashlar_api::{
    ApprovalState, Basis, FailureStatus, PlanKind, PlanStatus, Reason, SourceFailure, SourceStatus, Standing,
    WorkspaceSpec, WorkspaceStatus,
};
use ashlar_controller_model::{
    reporting::{
        bookkeeping::Bookkeeping,
        message::truncate,
        time::{status_time, status_time_after},
    },
    run::{
        request::{RunInfo, RunKind},
        result::{FetchFailure, Outcome, RunError, RunResult, is_permanent},
    },
    states::state_conflict::{divergence, expected},
};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use super::{approval, state::ended_run};
use crate::{
    policy::attribution,
    workspace::schedule::{MAX_BACKOFF, Schedule},
};

/// Updates the state's version, the handled requests, the plan and the backoff from the result of `run`.
pub(crate) fn merge_result(
    status: &mut WorkspaceStatus,
    run: &RunInfo,
    result: &RunResult,
    spec: &WorkspaceSpec,
    schedule: Schedule,
    now: Timestamp,
) {
    // These results are handled elsewhere; for example, the `decide` step acts on that of `Finalize`. `StoreHolds` and
    // `Replicate` run in the background, so their failures must not replace the backoff of a failed plan or apply.
    if matches!(
        run.kind,
        RunKind::Finalize | RunKind::StoreHolds | RunKind::Replicate
    ) {
        return;
    }

    merge_state_version(status, result);
    if matches!(run.kind, RunKind::Plan(PlanKind::Apply, _)) && completes_request(result) {
        status.backend.clone_from(&result.backend);
    }

    let reported_uncertain = status.run.take().map(|run| run.uncertain);
    let uncertain = result.uncertain.clone().or(reported_uncertain);
    status.run = ended_run(uncertain.unwrap_or_default());
    status.lock = None;

    if completes_request(result) {
        complete_request(status, run);
    }
    // Handle a request to upgrade providers. The selected versions are cleared even if the plan has failed, so that the
    // next plan still selects new ones.
    if run.annotations.provider_upgrade.is_some()
        && matches!(run.kind, RunKind::Plan(..))
        && completes_request(result)
    {
        status
            .last_handled_provider_upgrade
            .clone_from(&run.annotations.provider_upgrade);
        status.providers.clear();
    }

    // A short apply can finish before the status has reported its start.
    if let Some(approval) = run.approval()
        && passed_gate(result)
    {
        status.approval = Some(approval::of_apply(approval));
    }

    let mut merge = Merge {
        status,
        run,
        spec,
        schedule,
        now,
        is_destroy_prevented: result.is_destroy_prevented,
    };
    match &result.outcome {
        Ok(outcome) => merge.success(outcome),
        Err(error) => merge.error(error),
    }
}

/// Records the state that the run has reported in `status.state`, unless it diverges from the known state, for example
/// by being older. Recording it would then hide the conflict, or overwrite a newer report from another replica.
fn merge_state_version(status: &mut WorkspaceStatus, result: &RunResult) {
    let Some(state) = &result.state else { return };

    // The result of the pending state edit is recorded even if it diverges, because a recovery can change the lineage.
    let is_pending_edit = status.plan.as_ref().is_some_and(|plan| {
        plan.standing == Standing::Pending
            && matches!(&result.outcome, Ok(Outcome::StateEdited { digest, .. }) if *digest == plan.digest)
    });
    if is_pending_edit || expected(status).is_none_or(|known| divergence(known, state).is_none()) {
        status.state = Some(state.clone());
    }
}

/// Delays the retry of a cancelled run. `run` is set if this replica has its result.
pub(crate) fn merge_cancellation(status: &mut WorkspaceStatus, run: Option<&RunInfo>, now: Timestamp) {
    if let Some(run) = run {
        complete_request(status, run);
    }

    let run_inputs = run.and_then(|run| run.inputs_digest.clone());
    let current_inputs = status.inputs.as_ref().map(|inputs| inputs.digest.clone());
    status.last_failure = Some(FailureStatus {
        reason: Reason::Cancelled.as_str().to_owned(),
        message: "A user cancelled the run. Completed changes are in the state, and status.holds lists any that wait. The next \
                  plan starts when an input changes, or in one hour."
            .to_owned(),
inputs: run_inputs.or(current_inputs).unwrap_or_default(),
    });
    status.next_run_at = Some(status_time_after(now, MAX_BACKOFF));
    status.continuation = None;
}

/// Marks the `requestedAt` annotations that the run has served as handled.
fn complete_request(status: &mut WorkspaceStatus, RunInfo { annotations, .. }: &RunInfo) {
    if annotations.requested_at.is_some() {
        status
            .last_handled_reconcile_at
            .clone_from(&annotations.requested_at);
        status
            .other_handled_reconcile_at
            .clone_from(&annotations.other_requested_at);
    }
}

/// Whether the result proves that the apply was confirmed.
fn passed_gate(result: &RunResult) -> bool {
    match &result.outcome {
        Err(RunError::Failed { reason, .. }) => {
            matches!(reason, Reason::ApplyFailed | Reason::InvalidConfiguration)
        }
        outcome => outcome.is_ok(),
    }
}

/// Whether a requested reconcile is complete, successfully or not. After a fetch, the plan is still to come.
fn completes_request(result: &RunResult) -> bool {
    match &result.outcome {
        Ok(outcome) => !matches!(outcome, Outcome::Fetched { .. }),
        Err(error) => matches!(error, RunError::Failed { .. } | RunError::Superseded { .. }),
    }
}

/// Merges the outcome or the error of one run into `status`.
struct Merge<'a> {
    status: &'a mut WorkspaceStatus,
    run: &'a RunInfo,
    spec: &'a WorkspaceSpec,
    schedule: Schedule,
    now: Timestamp,
    is_destroy_prevented: bool,
}

impl Merge<'_> {
    fn success(&mut self, outcome: &Outcome) {
        match outcome {
            Outcome::Fetched {
                source, previous_mac, ..
            } if self.is_latest_fetch(previous_mac) => self.fetched(source),
            Outcome::Planned { plan, .. } if plan.kind == PlanKind::Operation => {
                self.status.plan = Some(PlanStatus {
                    cause: self.run.cause.clone(),
                    attribution: attribution::of_result(self.run, Some(plan)),
                    ..(**plan).clone()
                });
                self.clear_own_failure();
            }
            Outcome::StateEdited { digest, basis, .. } => {
                self.applied(digest, basis);
                // The edit may have repaired what failed, so the next plan does not wait.
                self.status
                    .last_failure
                    .take_if(|failure| Reason::parse(&failure.reason) != Some(Reason::Cancelled));
            }
            Outcome::Rechecked { drift, contents } => {
                // A drift check that used shared provider processes reports no `contents`. Such a check repeats the
                // latest plan, so it has refreshed every object if that plan did.
                let is_full = match contents {
                    Some(contents) => contents.is_exhaustive,
                    None => self.status.last_full_refresh_at.is_some(),
                };
                self.refreshed(is_full);

                if let Some(plan) = &mut self.status.plan {
                    plan.drift.clone_from(drift);
                }
                self.status.last_failure = None;
                self.status.next_run_at = Some(self.next_plan());
            }
            Outcome::OperationFailed(_) | Outcome::Reencrypted => self.clear_own_failure(),
            Outcome::Planned {
                plan,
                outputs,
                providers,
                contents,
                ..
            } => {
                if contents.as_ref().is_some_and(|contents| contents.is_fallback) {
                    self.status.fallback_plan = Some(plan.digest.clone());
                }
                self.status
                    .planned_dependencies
                    .clone_from(&self.run.annotations.dependencies);
                self.status.providers.clone_from(providers);

                if !plan.minimal_refresh {
                    self.refreshed(contents.as_ref().is_some_and(|contents| contents.is_exhaustive));
                }

                self.planned((**plan).clone());
                if let Some(outputs) = outputs {
                    self.status.outputs.clone_from(outputs);
                }
            }
            Outcome::Applied {
                digest,
                basis,
                outputs,
                ..
            } => {
                self.applied(digest, basis);
                self.status.last_applied_plan = Some(digest.clone());
                self.status.fallback_plan = None;
                self.status.outputs.clone_from(outputs);
                self.status.last_failure = None;
                self.status.failures = 0;
                self.schedule_check();
            }
            Outcome::Settled => {
                self.status
                    .last_handled_settled
                    .clone_from(&self.run.annotations.settled);
                self.status.last_failure = None;
            }
            // A fetch reaches this arm only if it is outdated. The other outcomes change nothing in the status.
            Outcome::Fetched { .. } | Outcome::HoldsStored | Outcome::ReplicaChecked | Outcome::Finalized => {
            }
        }
    }

    fn fetched(&mut self, source: &SourceStatus) {
        let commit = attribution::commit_after_fetch(self.status.source.as_ref(), source);
        // The destroy settings are hashes of arguments such as `prevent_destroy`. A fetch does not load an unchanged
        // revision again, so its result lacks them, and the known ones are retained. An equal `seal`, the MAC of the
        // source status, shows that the source is unchanged.
        let destroy_settings = match self.status.source.take() {
            Some(known) if known.seal == source.seal && source.destroy_settings.is_empty() => {
                known.destroy_settings
            }
            _ => source.destroy_settings.clone(),
        };

        self.status.source = Some(SourceStatus {
            destroy_settings,
            checked_for: self.run.annotations.source_check.clone(),
            commit,
            ..source.clone()
        });
        self.complete_source_request();
    }

    fn applied(&mut self, digest: &str, basis: &Basis) {
        if let Some(plan) = self.status.plan.as_mut().filter(|plan| plan.digest == digest) {
            plan.standing = Standing::Applied;
            plan.basis = basis.clone();
        }
        self.note_synced();
    }

    /// Updates `status.syncedInputs`, the digest of the inputs with which the infrastructure was last up to date.
    ///
    /// Later changes with the same inputs count as drift. After an Operation, or a plan that invokes actions or defers
    /// changes, further changes are expected. The field then gets a value that differs from the next plan's inputs.
    fn note_synced(&mut self) {
        attribution::note_applied(self.status, self.run.generation);

        if let Some(plan) = &self.status.plan
            && plan.standing != Standing::Pending
        {
            let is_complete = plan.deferred.is_empty() && plan.invokes.is_empty();
            self.status.synced_inputs = Some(if is_complete {
                plan.basis.inputs.clone()
            } else {
                String::new()
            });
        }
    }

    /// Clears the last failure only if it had this run's inputs. For example, a successful Operation must not end the
    /// backoff of a failed regular plan or apply.
    fn clear_own_failure(&mut self) {
        let inputs = self.run.inputs_digest.as_deref().unwrap_or_default();
        self.status
            .last_failure
            .take_if(|failure| failure.inputs == inputs);
    }

    fn error(&mut self, error: &RunError) {
        match error {
            RunError::Failed { reason, message } => self.failed(*reason, message),
            RunError::Cancelled(message) => self.retry_after(Duration::ZERO, Reason::Interrupted, message),
            RunError::FetchFailed(failure) if self.is_latest_fetch(&failure.previous_mac) => {
                self.fetch_failed(failure)
            }
            RunError::Superseded { digest, message } => self.superseded(digest, message),
            RunError::FetchFailed(_) | RunError::LockHeld(_) | RunError::Abandoned => {}
        }
    }

    fn planned(&mut self, mut plan: PlanStatus) {
        let status = &mut *self.status;
        plan.cause.clone_from(&self.run.cause);
        plan.attribution = attribution::of_result(self.run, Some(&plan));
        if let Some(old) = status.plan.take() {
            plan.deferred_again = defers_again(&old, &plan);
            if old.digest == plan.digest {
                plan.created_at = old.created_at;
                plan.cause = old.cause.or(plan.cause);
            }
        }

        status.last_failure = None;
        // A pending plan does not reset the backoff, because its apply may fail again.
        if plan.standing != Standing::Pending {
            status.failures = 0;
        }
        if self.spec.plan.invoke.is_empty() {
            status.invoked.clear();
        }
        status.replaced.retain(|entry| plan.replaced.contains(entry));
        status.plan = Some(plan);

        self.schedule_check();
        self.note_synced();
    }

    /// Records the time of a full refresh, or clears that time after a refresh that did not read every object.
    fn refreshed(&mut self, is_full: bool) {
        self.status.last_full_refresh_at = is_full.then(|| status_time(self.now));
    }

    /// Schedules the next drift check. A plan with a *minimal refresh* reads only some objects, so neither that plan
    /// nor its apply postpones the check.
    fn schedule_check(&mut self) {
        if self.status.plan.as_ref().is_some_and(|plan| plan.minimal_refresh) {
            self.status.next_run_at.get_or_insert(status_time(self.now));
        } else {
            self.status.next_run_at = Some(self.next_plan());
        }
    }

    /// The time of the next periodic plan.
    ///
    /// After an apply, deferred changes are planned immediately, unless the previous plan deferred the same changes.
    /// Without that exception, a configuration that uses `timestamp()` would be applied in a loop.
    fn next_plan(&self) -> Time {
        let interval = self.schedule.until_check(self.now);
        let Some(deferring) = self.status.plan.as_ref().filter(|plan| !plan.deferred.is_empty()) else {
            return status_time_after(self.now, interval);
        };

        match deferring.standing {
            Standing::Applied if !deferring.deferred_again => status_time(self.now),
            Standing::Empty => status_time_after(self.now, self.schedule.retry.min(interval)),
            _ => status_time_after(self.now, interval),
        }
    }

    /// Discards a plan that its apply found outdated.
    ///
    /// The reconciler considered the plan valid, so this counts as a failure to prevent a tight loop.
    fn superseded(&mut self, digest: &str, cause: &str) {
        if self.status.plan.take_if(|plan| plan.digest == digest).is_some() {
            self.status.approval = Some(ApprovalState::Superseded.into());
            let message = format!("Plan {digest} was not applied. {cause} A new plan will be created.");
            self.failed(Reason::PlanFailed, &message);
        }
    }

    fn failed(&mut self, reason: Reason, message: &str) {
        let delay = self.retry_delay(reason);
        self.status.failures = self.status.failures.saturating_add(1);
        self.retry_after(delay, reason, message);
    }

    fn retry_delay(&self, reason: Reason) -> Duration {
        // Even a permanent failure is retried eventually, in case it was misclassified.
        if is_permanent(reason) {
            return MAX_BACKOFF;
        }

        // These reasons mean that the external state which an Operation copies is locked or has changed. That is
        // normal, and a user is waiting for the Operation, so the backoff starts at one second.
        let is_operation = self.run.kind == RunKind::Apply(PlanKind::Operation);
        if is_operation && matches!(reason, Reason::BackendLocked | Reason::PlanFailed) {
            let fast = Schedule {
                retry: Duration::from_secs(1),
                ..self.schedule
            };
            return fast.backoff(self.status.failures).min(self.schedule.retry);
        }

        self.schedule.backoff(self.status.failures)
    }

    /// Records a failure, and schedules its retry.
    fn retry_after(&mut self, delay: Duration, reason: Reason, message: &str) {
        self.status.last_failure = Some(FailureStatus {
            reason: reason.as_str().to_owned(),
            message: message.to_owned(),
            inputs: self.run.inputs_digest.clone().unwrap_or_default(),
        });
        Bookkeeping::update(self.status, |facts| {
            facts.is_destroy_prevented = self.is_destroy_prevented
        });
        self.status.next_run_at = Some(status_time_after(self.now, delay));
    }

    /// Whether the result of this fetch may be stored. It may not if another replica has recorded a fetch, possibly of
    /// a newer revision, since this one started.
    fn is_latest_fetch(&self, previous_mac: &Option<String>) -> bool {
        let source = self.status.source.as_ref();
        previous_mac.as_ref() == source.and_then(|source| source.seal.as_ref())
    }

    fn fetch_failed(&mut self, failure: &FetchFailure) {
        let source = self.status.source.get_or_insert_default();
        let previous = source
            .failure
            .as_ref()
            .filter(|previous| previous.attempt == failure.attempt);
        let count = previous.map_or(0, |previous| previous.count);

        source.failure = Some(SourceFailure {
            message: truncate(&failure.message),
            revision: failure.revision.clone(),
            attempt: failure.attempt.clone(),
            checked_for: self.run.annotations.source_check.clone(),
            count: count.saturating_add(1),
            retry_at: status_time_after(self.now, self.schedule.backoff(count)),
        });
        self.complete_source_request();
    }

    fn complete_source_request(&mut self) {
        if let Some(source) = &mut self.status.source
            && let Some(requested) = &self.run.annotations.requested_at
        {
            source.last_handled_reconcile_at = Some(requested.clone());
        }
    }
}

/// Whether applying `old` left the deferred changes exactly as they were.
fn defers_again(old: &PlanStatus, new: &PlanStatus) -> bool {
    let is_same = old.deferred == new.deferred
        && old.summary.deferred == new.summary.deferred
        && old.basis.inputs == new.basis.inputs;
    is_same && !new.deferred.is_empty() && old.standing == Standing::Applied
}

#[cfg(test)]
mod tests;
