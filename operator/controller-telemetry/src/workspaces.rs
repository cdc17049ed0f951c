//! The gauges of each Workspace that this replica manages. They are derived from its spec and status.

use std::{collections::BTreeMap, fmt, sync::Arc};

use ashlar_api::{PlanSummary, Reason, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    kubernetes::object_key::ObjectKey,
    reporting::{
        bookkeeping::{Bookkeeping, Ongoing, OngoingProblem},
        time::status_time,
    },
};
use ashlar_status::{Problem, StatusView};
use jiff::Timestamp;
use kube::ResourceExt;
use parking_lot::Mutex;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
};

use crate::{
    ongoing,
    problems::{ProblemGauge, ReportedProblem},
};

const MAX_CONDITION_TYPE_BYTES: usize = 32;

/// The labels other than `namespace` and `name`, and the value.
type Sample<'a> = (Vec<(&'static str, &'a str)>, i64);

/// One gauge: its name, its description, and how to compute its samples for a Workspace at a given time.
struct Definition {
    name: &'static str,
    help: &'static str,
    samples: for<'a> fn(&'a Summary, Timestamp) -> Vec<Sample<'a>>,
}

const GAUGES: &[Definition] = &[
    Definition {
        name: "ashlar_condition",
        help: "1 for the current status of each condition of a Workspace.",
        samples: |summary, _| {
            let conditions = summary.conditions.iter();
            conditions
                .map(|(type_, status)| (vec![("type", type_.as_str()), ("status", *status)], 1))
                .collect()
        },
    },
    Definition {
        name: "ashlar_suspended",
        help: "1 if the Workspace is suspended, otherwise 0.",
        samples: |summary, _| single(summary.suspended.into()),
    },
    Definition {
        name: "ashlar_stalled",
        help: "1 if the Workspace is stalled, or was stalled and has no result of its new plan yet, otherwise 0.",
        samples: |summary, _| {
            single(
                summary
                    .ongoing
                    .problem
                    .iter()
                    .any(|problem| problem.is_stalled)
                    .into(),
            )
        },
    },
    Definition {
        name: "ashlar_apply_in_progress",
        help: "1 while the Workspace reports an apply, otherwise 0.",
        samples: |summary, _| single(summary.applying.into()),
    },
    Definition {
        name: "ashlar_planned_changes",
        help: "Resource changes in the pending plan. Absent if no plan is pending.",
        samples: |summary, _| {
            let changes = summary.planned.iter();
            changes
                .map(|(action, count)| (vec![("action", *action)], *count))
                .collect()
        },
    },
    Definition {
        name: "ashlar_awaiting_approval_seconds",
        help: "Time since the pending changes first needed approval, or 0. A new plan does not reset it.",
        samples: |summary, now| {
            seconds_since(summary.ongoing.approval_since.as_ref().map(|time| time.0), now)
        },
    },
    Definition {
        name: "ashlar_lock_wait_seconds",
        help: "Time for which the Workspace has waited for a state lock that a CLI holds, or 0.",
        samples: |summary, now| seconds_since(summary.ongoing.lock_since.as_ref().map(|time| time.0), now),
    },
    Definition {
        name: "ashlar_uncertain_resources",
        help: "Changes with an unknown outcome that the status lists, up to 50.",
        samples: |summary, _| single(summary.uncertain),
    },
    Definition {
        name: "ashlar_drifted_resources",
        help: "Resource instances with drift that is neither corrected nor ignored.",
        samples: |summary, _| single(summary.drifted),
    },
    Definition {
        name: "ashlar_state_bytes",
        help: "Size of the uncompressed state.",
        samples: |summary, _| single(summary.state_bytes),
    },
];

fn single(value: i64) -> Vec<Sample<'static>> {
    vec![(Vec::new(), value)]
}

fn seconds_since(start: Option<Timestamp>, now: Timestamp) -> Vec<Sample<'static>> {
    single(start.map_or(0, |start| now.duration_since(start).as_secs().max(0)))
}

/// The part of a Workspace that its gauges need.
#[derive(Debug, Default)]
struct Summary {
    conditions: BTreeMap<String, &'static str>,
    suspended: bool,
    applying: bool,
    planned: Vec<(&'static str, i64)>,
    ongoing: Ongoing,
    uncertain: i64,
    drifted: i64,
    state_bytes: i64,
}

impl Summary {
    fn new(workspace: &Workspace, ongoing: Ongoing) -> Self {
        let view = StatusView::of(workspace);
        let status = view.fields();
        let run = status.run.as_ref();

        Self {
            conditions: condition_labels(status),
            suspended: workspace.is_suspended(),
            applying: view.is_applying(),
            planned: view
                .pending_plan()
                .map(|plan| counts_by_action(&plan.summary))
                .unwrap_or_default(),
            ongoing,
            uncertain: run.map_or(0, |run| run.uncertain.len().try_into().unwrap_or(i64::MAX)),
            drifted: view.pending_drift().map_or(0, |drift| drift.count),
            state_bytes: status.state.as_ref().map_or(0, |state| state.bytes),
        }
    }
}

/// The status of each condition, by its type. A condition with a malformed type or status is omitted, because both become
/// label values.
fn condition_labels(status: &WorkspaceStatus) -> BTreeMap<String, &'static str> {
    let mut labels = BTreeMap::new();
    for condition in &status.conditions {
        let type_ = &condition.type_;
        let is_name = type_.len() <= MAX_CONDITION_TYPE_BYTES && type_.chars().all(char::is_alphanumeric);
        let value = ["True", "False", "Unknown"]
            .into_iter()
            .find(|value| condition.status == *value);
        if is_name && let Some(value) = value {
            labels.insert(type_.clone(), value);
        }
    }
    labels
}

fn counts_by_action(changes: &PlanSummary) -> Vec<(&'static str, i64)> {
    vec![
        ("create", changes.creates),
        ("update", changes.updates),
        ("delete", changes.deletes),
        ("replace", changes.replaces),
        ("move", changes.moves),
        ("import", changes.imports),
        ("forget", changes.forgets),
    ]
}

/// The problem that the Workspace's alert should count.
fn reported_problem(workspace: &Workspace, ongoing: &Ongoing) -> Option<ReportedProblem> {
    let view = StatusView::of(workspace);
    let problem = ongoing.problem.as_ref()?;

    // `Ready` does not show a suspension while a run or an Operation continues.
    let is_silenced = workspace.is_suspended() && !view.is_deleted();
    (!is_silenced && !ongoing::is_under_first_retry(problem, view)).then(|| ReportedProblem {
        reason: Problem::parse(&problem.reason).as_str(),
        since: problem.since.0,
    })
}

#[derive(Clone, Debug, Default)]
pub struct WorkspaceGauges {
    summaries: Arc<Mutex<BTreeMap<ObjectKey, Summary>>>,
    problems: ProblemGauge,
}

impl WorkspaceGauges {
    pub(crate) fn new(problems: ProblemGauge) -> Self {
        Self {
            summaries: Arc::default(),
            problems,
        }
    }

    pub fn observe(&self, workspace: &Workspace, now: Timestamp) {
        let key = key(&workspace.namespace().unwrap_or_default(), &workspace.name_any());
        let view = StatusView::of(workspace);
        let stored = Bookkeeping::read(view.fields()).ongoing;

        let mut summaries = self.summaries.lock();
        let summary = summaries.entry(key.clone()).or_default();
        // An older CRD drops the stored record. This replica's own observations then replace it.
        let earlier = if stored.is_empty() {
            &summary.ongoing
        } else {
            &stored
        };
        let ongoing = ongoing::advance(earlier, view, now);

        self.problems.set(key, reported_problem(workspace, &ongoing));
        *summary = Summary::new(workspace, ongoing);
    }

    /// Reports a Workspace that cannot be decoded as stalled, as its status does.
    pub fn set_undecodable(&self, namespace: &str, name: &str, now: Timestamp) {
        let reason = Reason::InvalidConfiguration.as_str();
        let mut summaries = self.summaries.lock();
        let summary = summaries.entry(key(namespace, name)).or_default();
        let since = summary
            .ongoing
            .problem
            .take()
            .map_or(now, |earlier| earlier.since.0);

        *summary = Summary {
            conditions: [("Ready".to_owned(), "False"), ("Stalled".to_owned(), "True")].into(),
            ..Summary::default()
        };
        summary.ongoing.problem = Some(OngoingProblem {
            reason: reason.to_owned(),
            since: status_time(since),
            is_stalled: true,
        });
        self.problems
            .set(key(namespace, name), Some(ReportedProblem { reason, since }));
    }

    /// Records whether a reconcile has failed. The status cannot show that.
    pub fn record_attempt(&self, namespace: &str, name: &str, has_failed: bool) {
        self.problems.record_attempt(key(namespace, name), has_failed);
    }

    pub fn remove(&self, namespace: &str, name: &str) {
        let key = key(namespace, name);
        self.summaries.lock().remove(&key);
        self.problems.remove(&key);
    }
}

fn key(namespace: &str, name: &str) -> ObjectKey {
    ObjectKey::new("Workspace", namespace, name)
}

impl Collector for WorkspaceGauges {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let summaries = self.summaries.lock();
        if summaries.is_empty() {
            return Ok(());
        }

        let now = ashlar_clock::now();
        for gauge in GAUGES {
            let mut family = encoder.encode_descriptor(gauge.name, gauge.help, None, MetricType::Gauge)?;
            for (ObjectKey { namespace, name, .. }, summary) in summaries.iter() {
                for (own, value) in (gauge.samples)(summary, now) {
                    let mut labels = vec![("namespace", namespace.as_str()), ("name", name.as_str())];
                    labels.extend(own);
                    ConstGauge::new(value).encode(family.encode_family(&labels)?)?;
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
