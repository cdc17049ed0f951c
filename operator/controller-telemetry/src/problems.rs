//! The gauge `ashlar_problem_seconds`, which reports every problem of a Workspace, a Repository, a Notifier or this replica.
//!
//! Each object has exactly one series. It is 0 without a problem, so that a rule can distinguish a repair from a replica
//! that has stopped reporting.

use std::{collections::BTreeMap, fmt, sync::Arc};

use ashlar_controller_model::kubernetes::object_key::ObjectKey;
use jiff::Timestamp;
use parking_lot::Mutex;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
};

const NAME: &str = "ashlar_problem_seconds";
const HELP: &str = "Time for which a Workspace, Repository, Notifier or the Operator has had a problem, or 0. \
    Only a problem has a reason.";

/// The reason for an object whose status may be outdated, because the operator failed to process it.
pub(crate) const RECONCILE_FAILED: &str = "ReconcileFailed";

/// A problem, as the gauge reports it.
#[derive(Clone, Copy, Debug)]
pub struct ReportedProblem {
    pub reason: &'static str,
    pub since: Timestamp,
}

/// The objects that this replica cannot list or watch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unwatched {
    Workspaces,
    /// Repositories or Notifiers.
    Integrations,
}

impl Unwatched {
    pub(crate) fn reason(self) -> &'static str {
        match self {
            Self::Workspaces => "CannotWatchWorkspaces",
            Self::Integrations => "CannotWatchIntegrations",
        }
    }
}

#[derive(Debug, Default)]
struct Object {
    /// The problem that its status shows.
    problem: Option<ReportedProblem>,
    /// Since when every attempt to process it has failed.
    failing_since: Option<Timestamp>,
}

#[derive(Debug, Default)]
struct Problems {
    objects: BTreeMap<ObjectKey, Object>,
    /// For each watched namespace, what cannot be watched there and since when. `None` stands for the whole cluster.
    scopes: BTreeMap<Option<String>, Option<(Unwatched, Timestamp)>>,
}

impl Problems {
    /// The kind, the namespace, the name and the problem of each series.
    fn series(&self) -> impl Iterator<Item = ([&str; 3], Option<ReportedProblem>)> {
        let of_operator = self.scopes.iter().map(|(scope, unwatched)| {
            let problem = unwatched.map(|(unwatched, since)| ReportedProblem {
                reason: unwatched.reason(),
                since,
            });
            (["Operator", scope.as_deref().unwrap_or_default(), ""], problem)
        });

        let of_objects = self.objects.iter().map(|(key, object)| {
            // Without access to the API server, every reconcile fails. The operator's own series reports that once.
            let failure = object
                .failing_since
                .filter(|_| self.can_work_in(&key.namespace))
                .map(|since| ReportedProblem {
                    reason: RECONCILE_FAILED,
                    since,
                });
            (
                [&*key.kind, &*key.namespace, &*key.name],
                object.problem.or(failure),
            )
        });
        of_operator.chain(of_objects)
    }

    fn can_work_in(&self, namespace: &str) -> bool {
        let scope = self
            .scopes
            .get(&None)
            .or_else(|| self.scopes.get(&Some(namespace.to_owned())));
        !matches!(scope, Some(Some((Unwatched::Workspaces, _))))
    }
}

#[derive(Clone, Debug, Default)]
pub struct ProblemGauge(Arc<Mutex<Problems>>);

impl ProblemGauge {
    /// Sets the problem that the object's status shows.
    pub fn set(&self, object: ObjectKey, problem: Option<ReportedProblem>) {
        self.0.lock().objects.entry(object).or_default().problem = problem;
    }

    /// Records whether an attempt to process the object has failed.
    pub fn record_attempt(&self, object: ObjectKey, has_failed: bool) {
        let objects = &mut self.0.lock().objects;
        if has_failed {
            let failing_since = &mut objects.entry(object).or_default().failing_since;
            failing_since.get_or_insert_with(ashlar_clock::now);
        } else if let Some(object) = objects.get_mut(&object) {
            object.failing_since = None;
        }
    }

    /// Ends the series of an object that is deleted or belongs to another replica.
    pub fn remove(&self, object: &ObjectKey) {
        self.0.lock().objects.remove(object);
    }

    /// Sets what this replica cannot watch in a namespace. `scope` is `None` for the whole cluster.
    pub fn set_unwatched(&self, scope: Option<String>, unwatched: Option<Unwatched>) {
        let mut problems = self.0.lock();
        let current = problems.scopes.entry(scope).or_default();
        let since = current.map_or_else(ashlar_clock::now, |(_, since)| since);
        *current = unwatched.map(|unwatched| (unwatched, since));
    }
}

impl Collector for ProblemGauge {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let problems = self.0.lock();
        let now = ashlar_clock::now();

        let mut family = encoder.encode_descriptor(NAME, HELP, None, MetricType::Gauge)?;
        for ([kind, namespace, name], problem) in problems.series() {
            let reason = problem.map_or("", |problem| problem.reason);
            let mut labels = vec![
                ("kind", kind),
                ("namespace", namespace),
                ("name", name),
                ("reason", reason),
            ];
            labels.retain(|(_, value)| !value.is_empty());

            // A problem is never 0, even if another replica's clock was ahead when it recorded the start.
            let seconds = problem.map_or(0, |problem| now.duration_since(problem.since).as_secs().max(1));
            ConstGauge::new(seconds).encode(family.encode_family(&labels)?)?;
        }
        Ok(())
    }
}

#[cfg(test)]
impl ProblemGauge {
    /// The reason of each series, which is empty without a problem, and the start of its problem.
    pub(crate) fn reported(&self) -> Vec<(&'static str, Option<Timestamp>)> {
        let problems = self.0.lock();
        let series = problems.series();
        series
            .map(|(_, problem)| problem.map_or(("", None), |problem| (problem.reason, Some(problem.since))))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    // Guards: guarantee every-lasting-problem-has-an-alert
    #[test]
    fn failing_reconciles_are_a_problem_of_their_object_unless_the_operator_cannot_work() {
        let gauge = ProblemGauge::default();
        let app = || ObjectKey::new("Workspace", "team", "app");
        let reasons = || Vec::from_iter(gauge.reported().into_iter().map(|(reason, _)| reason));

        gauge.set_unwatched(Some("team".to_owned()), None);
        gauge.set_unwatched(Some("deleted".to_owned()), Some(Unwatched::Workspaces));
        gauge.record_attempt(app(), true);
        assert_eq!(reasons(), ["CannotWatchWorkspaces", "", "ReconcileFailed"]);

        gauge.set_unwatched(Some("team".to_owned()), Some(Unwatched::Workspaces));
        assert_eq!(reasons()[1..], ["CannotWatchWorkspaces", ""]);

        gauge.set_unwatched(Some("team".to_owned()), None);
        gauge.record_attempt(app(), false);
        assert_eq!(reasons()[1..], ["", ""]);

        // The last reconcile of a deleted Workspace succeeds after its series has ended.
        gauge.remove(&app());
        gauge.record_attempt(app(), false);
        assert_eq!(reasons().len(), 2);
    }
}
