//! Counters and histograms of finished runs and approval decisions.

use std::{collections::BTreeMap, fmt, sync::Arc};

use ashlar_api::{ApprovalMethod, ApprovalState, WorkspaceStatus};
use ashlar_controller_model::run::{
    measurements::{DURATION_BOUNDS, Durations},
    request::RunKind,
    result::{Outcome, RunError, RunResult},
    run_state::Run,
};
use ashlar_status::StatusView;
use parking_lot::Mutex;
use prometheus_client::{
    encoding::{EncodeMetric, MetricEncoder, NoLabelSet},
    metrics::{MetricType, counter::Counter, family::Family, histogram::Histogram},
    registry::Registry,
};

use crate::operation::ACTIONS;

/// The name and the value of a label.
pub(crate) type Label = (&'static str, &'static str);

/// Every combination of the labels `decision` and `path` of `ashlar_approval`. `path` names the mechanism that made the
/// decision.
const APPROVALS: [(&str, &str); 7] = [
    ("approved", "PlanApproval"),
    ("approved", "ApprovedPlan"),
    ("approved", "Auto"),
    ("approved", "AutoWhen"),
    ("approved", "PullRequestReviews"),
    ("rejected", "PlanApproval"),
    ("denied", "PlanPolicy"),
];

pub struct RunMetrics {
    plans: KindMetrics,
    applies: KindMetrics,
    operations: OperationDurations,
    approvals: Family<[Label; 2], Counter>,
    lock_takeovers: Counter,
    check_delay: Histogram,
    shared_checks: Family<[Label; 1], Counter>,
}

/// The metrics of one kind of run: plans or applies.
struct KindMetrics {
    results: Family<[Label; 1], Counter>,
    duration: Histogram,
}

impl KindMetrics {
    fn register(registry: &mut Registry, name: &str, plural: &str) -> Self {
        let duration = Histogram::new(DURATION_BOUNDS);
        let help = format!("Finished {plural}, by result");
        let results = result_counters(
            registry,
            name,
            &help,
            &RunConclusion::ALL.map(RunConclusion::label),
        );
        registry.register(
            format!("{name}_duration_seconds"),
            format!("Duration of {plural}, without the time in the queue"),
            duration.clone(),
        );
        Self { results, duration }
    }
}

/// Registers counters that start at zero, so that `increase` includes the first event.
pub(crate) fn result_counters(
    registry: &mut Registry,
    name: &str,
    help: &str,
    results: &[&'static str],
) -> Family<[Label; 1], Counter> {
    let family = Family::<[Label; 1], Counter>::default();
    for result in results {
        family.get_or_create_owned(&[("result", result)]);
    }
    registry.register(name, help, family.clone());
    family
}

impl RunMetrics {
    pub fn register(registry: &mut Registry) -> Self {
        let metrics = Self {
            plans: KindMetrics::register(registry, "ashlar_plan", "plans"),
            applies: KindMetrics::register(registry, "ashlar_apply", "applies"),
            operations: OperationDurations(Arc::new(Mutex::new(
                ACTIONS.map(|action| (action, Durations::default())).into(),
            ))),
            approvals: Family::default(),
            lock_takeovers: Counter::default(),
            check_delay: Histogram::new(DURATION_BOUNDS),
            shared_checks: result_counters(
                registry,
                "ashlar_shared_check",
                "Periodic checks that tried shared provider processes, and found no change or were repeated with private ones",
                &["unchanged", "repeated"],
            ),
        };

        registry.register(
            "ashlar_check_delay_seconds",
            "Time from when a periodic check was due until it began, recorded when it ends",
            metrics.check_delay.clone(),
        );
        // Create the counters at zero.
        for approval in APPROVALS {
            metrics.approval(approval);
        }
        registry.register(
            "ashlar_resource_operation_duration_seconds",
            "Duration of operations on resources, recorded when their run ends",
            metrics.operations.clone(),
        );
        registry.register(
            "ashlar_approval",
            "Approved plans whose apply ran, and plans that an approver rejected or a policy denied",
            metrics.approvals.clone(),
        );
        registry.register(
            "ashlar_lock_takeovers",
            "State locks that were taken over from a replica or Job that had ended",
            metrics.lock_takeovers.clone(),
        );
        metrics
    }

    /// Records a finished run. Call it once, when the run is discarded.
    pub fn record(&self, run: &Run) {
        let Some(result) = run.result() else { return };
        let conclusion = RunConclusion::of(result);
        let transcript = &run.transcript;

        self.operations.merge(&transcript.measurements.operations);
        self.lock_takeovers
            .inc_by(transcript.measurements.took_over_lock.into());

        // The delay of an abandoned drift check is not recorded, because that check is repeated, for example every few
        // seconds while the state is locked.
        if let Some(delay_ms) = transcript.measurements.check_delay_ms
            && conclusion != RunConclusion::Abandoned
        {
            self.check_delay.observe(delay_ms as f64 / 1000.0);
        }
        if let Some(is_unchanged) = transcript.measurements.shared_check {
            let result = if is_unchanged { "unchanged" } else { "repeated" };
            self.shared_checks.get_or_create(&[("result", result)]).inc();
        }

        let kind = match run.info.kind {
            RunKind::Plan(..) => &self.plans,
            RunKind::Apply(_) => &self.applies,
            RunKind::Fetch(_)
            | RunKind::Settle
            | RunKind::Reencrypt
            | RunKind::StoreHolds
            | RunKind::Replicate
            | RunKind::Finalize => return,
        };
        kind.results
            .get_or_create(&[("result", conclusion.label())])
            .inc();

        let (Some(start), Some(end)) = (transcript.started_at, transcript.finished_at) else {
            return;
        };
        kind.duration
            .observe(end.duration_since(start).as_secs_f64().max(0.0));

        if let Some(approval) = run.info.approval() {
            let path = match approval.method {
                ApprovalMethod::PlanApproval => "PlanApproval",
                ApprovalMethod::ApprovedPlan => "ApprovedPlan",
                ApprovalMethod::Auto => "Auto",
                ApprovalMethod::AutoWhen => "AutoWhen",
                ApprovalMethod::PullRequestReviews => "PullRequestReviews",
            };
            self.approval(("approved", path)).inc();
        }
    }

    /// Counts a rejection or denial that the `new` status is the first to report.
    pub fn record_veto(&self, old: &WorkspaceStatus, new: &WorkspaceStatus) {
        let decision = |status: &WorkspaceStatus| {
            let digest = status.plan.as_ref().map(|plan| plan.digest.clone());
            Some((StatusView::of_status(status).approval_state()?, digest))
        };
        let decided = decision(new);
        if decided == decision(old) {
            return;
        }

        let labels = match decided {
            Some((ApprovalState::Rejected, _)) => ("rejected", "PlanApproval"),
            Some((ApprovalState::Denied, _)) => ("denied", "PlanPolicy"),
            _ => return,
        };
        self.approval(labels).inc();
    }

    fn approval(&self, (decision, path): (&'static str, &'static str)) -> Counter {
        self.approvals
            .get_or_create_owned(&[("decision", decision), ("path", path)])
    }
}

/// How a run ended, as the label `result` reports it.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum RunConclusion {
    Succeeded,
    Failed,
    Interrupted,
    /// The run changed nothing, because it was outdated or the state was locked.
    Abandoned,
}

impl RunConclusion {
    const ALL: [Self; 4] = [Self::Succeeded, Self::Failed, Self::Interrupted, Self::Abandoned];

    pub(crate) fn of(result: &RunResult) -> Self {
        match &result.outcome {
            Ok(Outcome::OperationFailed(_)) | Err(RunError::Failed { .. } | RunError::FetchFailed(_)) => {
                Self::Failed
            }
            Ok(_) => Self::Succeeded,
            Err(RunError::Cancelled(_)) => Self::Interrupted,
            Err(RunError::LockHeld(_) | RunError::Superseded { .. } | RunError::Abandoned) => Self::Abandoned,
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Succeeded => "succeeded",
            Self::Failed => "failed",
            Self::Interrupted => "interrupted",
            Self::Abandoned => "abandoned",
        }
    }
}

/// Histograms by action, which add up the buckets that runs report.
#[derive(Clone, Debug)]
struct OperationDurations(Arc<Mutex<BTreeMap<&'static str, Durations>>>);

impl OperationDurations {
    /// Adds the durations that a run has reported. Unknown actions are ignored, so that a Job cannot add label values.
    fn merge(&self, reported: &BTreeMap<String, Durations>) {
        for (action, total) in self.0.lock().iter_mut() {
            if let Some(durations) = reported.get(*action) {
                total.merge(durations);
            }
        }
    }
}

impl EncodeMetric for OperationDurations {
    fn encode(&self, mut encoder: MetricEncoder<'_>) -> fmt::Result {
        for (action, durations) in self.0.lock().iter() {
            let buckets = durations.buckets();
            let count = buckets.iter().map(|(_, count)| count).sum();
            encoder
                .encode_family(&[("action", *action)])?
                .encode_histogram::<NoLabelSet>(durations.total_seconds(), count, &buckets, None)?;
        }
        Ok(())
    }

    fn metric_type(&self) -> MetricType {
        MetricType::Histogram
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_veto_is_counted_when_the_status_first_reports_it() {
        use ApprovalState::{Denied, Pending, Rejected};
        let metrics = RunMetrics::register(&mut Registry::default());
        let statuses = [Pending, Rejected, Rejected, Denied, Denied, Pending].map(|state| WorkspaceStatus {
            approval: Some(state.into()),
            ..WorkspaceStatus::default()
        });
        for pair in statuses.windows(2) {
            metrics.record_veto(&pair[0], &pair[1]);
        }
        let counts = APPROVALS.map(|labels| metrics.approval(labels).get());
        assert_eq!(counts, [0, 0, 0, 0, 0, 1, 1]);
    }

    #[test]
    fn a_job_cannot_add_actions() {
        let metrics = RunMetrics::register(&mut Registry::default());
        let mut durations = Durations::default();
        durations.observe(2000);
        let reported = ["create", "a.b"].map(|action| (action.to_owned(), durations.clone()));
        metrics.operations.merge(&reported.into());
        let totals = metrics.operations.0.lock();
        assert_eq!((totals.len(), &totals["create"]), (ACTIONS.len(), &durations));
    }
}
