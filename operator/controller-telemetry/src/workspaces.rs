//! The gauges of each Workspace that this replica manages. They are derived from its spec and status.

use std::{collections::BTreeMap, fmt, sync::Arc};

use ashlar_api::{PlanSummary, Workspace, WorkspaceStatus};
use ashlar_status::{ReasonClass, StatusView};
use jiff::Timestamp;
use kube::ResourceExt;
use parking_lot::Mutex;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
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
        help: "Time for which the Workspace has awaited approval, or 0.",
        samples: |summary, now| seconds_since(summary.awaiting_approval_since, now),
    },
    Definition {
        name: "ashlar_lock_wait_seconds",
        help: "Time for which this replica has waited for a state lock that a CLI holds, or 0.",
        samples: |summary, now| seconds_since(summary.locked_out_since, now),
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
    awaiting_approval_since: Option<Timestamp>,
    locked_out_since: Option<Timestamp>,
    uncertain: i64,
    drifted: i64,
    state_bytes: i64,
}

impl Summary {
    /// `wait_start` is when the wait for the state lock began. It is used only if the status shows such a wait.
    fn new(suspended: bool, status: &WorkspaceStatus, wait_start: Timestamp) -> Self {
        let view = StatusView::of_status(status);
        let run = status.run.as_ref();
        let awaits_lock = view.class().is_some_and(ReasonClass::awaits_state_lock);

        Self {
            conditions: condition_labels(status),
            suspended,
            applying: view.is_applying(),
            planned: view
                .pending_plan()
                .map(|plan| counts_by_action(&plan.summary))
                .unwrap_or_default(),
            awaiting_approval_since: view
                .approval_request()
                .map(|request| request.last_transition_time.0),
            locked_out_since: awaits_lock.then_some(wait_start),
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

/// Summaries by namespace and name.
type Summaries = BTreeMap<(String, String), Summary>;

#[derive(Clone, Debug, Default)]
pub struct WorkspaceGauges(Arc<Mutex<Summaries>>);

impl WorkspaceGauges {
    pub fn observe(&self, workspace: &Workspace, now: Timestamp) {
        let namespace = workspace.namespace().unwrap_or_default();
        let name = workspace.name_any();
        let status = workspace.status.as_ref();
        self.set(&namespace, &name, workspace.is_suspended(), status, now);
    }

    pub fn set(
        &self,
        namespace: &str,
        name: &str,
        suspended: bool,
        status: Option<&WorkspaceStatus>,
        now: Timestamp,
    ) {
        let mut summaries = self.0.lock();
        let summary = summaries.entry(key(namespace, name)).or_default();
        // The status does not say since when the lock is awaited, so the time of the first observation is carried over.
        let wait_start = summary.locked_out_since.unwrap_or(now);
        *summary = Summary::new(
            suspended,
            status.unwrap_or(&WorkspaceStatus::default()),
            wait_start,
        );
    }

    /// Reports a Workspace that cannot be decoded as stalled, as its status does.
    pub fn set_undecodable(&self, namespace: &str, name: &str) {
        let summary = Summary {
            conditions: [("Ready".to_owned(), "False"), ("Stalled".to_owned(), "True")].into(),
            ..Summary::default()
        };
        self.0.lock().insert(key(namespace, name), summary);
    }

    pub fn remove(&self, namespace: &str, name: &str) {
        self.0.lock().remove(&key(namespace, name));
    }
}

fn key(namespace: &str, name: &str) -> (String, String) {
    (namespace.to_owned(), name.to_owned())
}

impl Collector for WorkspaceGauges {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let summaries = self.0.lock();
        if summaries.is_empty() {
            return Ok(());
        }

        let now = ashlar_clock::now();
        for gauge in GAUGES {
            let mut family = encoder.encode_descriptor(gauge.name, gauge.help, None, MetricType::Gauge)?;
            for ((namespace, name), summary) in summaries.iter() {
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
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn condition(type_: &str, status: &str, reason: &str) -> Value {
        json!({"type": type_, "status": status, "reason": reason, "message": "", "lastTransitionTime": at(10)})
    }

    /// Sets the status at `second`, and returns the values of one gauge at that time.
    fn check(gauges: &WorkspaceGauges, status: Value, second: i64, name: &str) -> Vec<i64> {
        let status = serde_json::from_value(status).unwrap();
        gauges.set("team", "app", false, Some(&status), at(second));
        let gauge = GAUGES.iter().find(|gauge| gauge.name == name).unwrap();
        let summaries = gauges.0.lock();
        let samples = (gauge.samples)(&summaries[&key("team", "app")], at(second));
        samples.into_iter().map(|(_, value)| value).collect()
    }

    #[test]
    fn a_lock_wait_lasts_from_its_first_report_until_the_reason_changes() {
        let gauges = WorkspaceGauges::default();
        for (reason, second, wait) in [
            ("LockHeld", 100, 0),
            ("LockHeld", 130, 30),
            ("PlanFailed", 140, 0),
            ("LockHeld", 150, 0),
        ] {
            let status = json!({"conditions": [condition("Ready", "False", reason)]});
            assert_eq!(check(&gauges, status, second, "ashlar_lock_wait_seconds"), [wait]);
        }
    }

    #[test]
    fn gauges_follow_the_status() {
        let run = |run: Value| json!({"run": run});
        let awaiting = |status| json!({"conditions": [condition("AwaitingApproval", status, "A")]});
        let uncertain = json!({"phase": "Ended", "uncertain": [{"address": "a.b", "action": "create"}]});
        let malformed = json!({"conditions": [condition("a\"b", "True", "A"), condition("Ready", "x", "A")]});
        for (status, name, values) in [
            (awaiting("True"), "awaiting_approval_seconds", vec![60]),
            (awaiting("False"), "awaiting_approval_seconds", vec![0]),
            (run(json!({"phase": "Applying"})), "apply_in_progress", vec![1]),
            (
                run(json!({"phase": "Stopping", "name": "a"})),
                "apply_in_progress",
                vec![1],
            ),
            (run(json!({"phase": "Stopping"})), "apply_in_progress", vec![0]),
            (run(uncertain), "uncertain_resources", vec![1]),
            (malformed, "condition", vec![]),
        ] {
            let name = format!("ashlar_{name}");
            assert_eq!(
                check(&WorkspaceGauges::default(), status, 70, &name),
                values,
                "{name}"
            );
        }
    }
}
