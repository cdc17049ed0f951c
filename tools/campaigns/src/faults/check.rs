//! Judges a finished trial. Pure.

pub(super) mod operation;
pub(super) mod storage;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ashlar_testkit::testbed::kiln::{Entry, Pot};

use super::point::{Fault, Point};
use super::secret::Secret;
use super::spec::FINAL;
use super::write::{Object, Write};

#[derive(Default)]
pub(super) struct Approval {
    pub(super) digest: String,
    /// The operations in the approved plan, such as `create a`.
    pub(super) changes: BTreeSet<String>,
    /// The lines of the provider's log from the approval to its revocation.
    pub(super) lines: Range<usize>,
    /// The resource versions in the same period.
    pub(super) versions: Range<u64>,
}

/// The status listed an uncertain change of this pot when the provider's log had `line` lines.
pub(super) struct Report {
    pub(super) name: String,
    pub(super) line: usize,
}

#[derive(Default)]
pub(super) struct Evidence {
    pub(super) point: Option<Point>,
    pub(super) log: Vec<Entry>,
    pub(super) approvals: Vec<Approval>,
    pub(super) reports: Vec<Report>,
    pub(super) in_provider: Vec<Pot>,
    pub(super) in_state: Vec<Pot>,
    /// The names in the configuration.
    pub(super) desired: Vec<&'static str>,
    /// The active key in the spec.
    pub(super) key: Option<&'static str>,
    /// The Secrets of the state before the trial.
    pub(super) initial: Vec<Secret>,
    /// Ordered by version.
    pub(super) writes: Vec<Write>,
    /// All Secrets after the trial.
    pub(super) secrets: Vec<Secret>,
    pub(super) lock_holder: Option<String>,
}

/// Returns one message for each violation.
pub(super) fn violations(evidence: &Evidence) -> Vec<String> {
    let stuck = evidence.lock_holder.iter();
    let stuck = stuck.map(|holder| format!("stuck lock: {holder} still holds it"));
    [
        unapproved,
        unreported_creates,
        differences,
        stale_writes,
        failed_runs,
        storage::violations,
    ]
    .iter()
    .flat_map(|check| check(evidence))
    .chain(stuck)
    .collect()
}

fn starts(log: &[Entry]) -> impl Iterator<Item = (usize, &Entry)> {
    let entries = log.iter().enumerate();
    entries.filter(|(_, entry)| entry.is_change() && entry.event == "start")
}

fn unapproved(evidence: &Evidence) -> Vec<String> {
    let changes = starts(&evidence.log).map(|(line, entry)| (line, format!("{} {}", entry.op, entry.key)));
    changes
        .filter(|(line, change)| {
            let mut approvals = evidence.approvals.iter();
            !approvals.any(|approval| approval.lines.contains(line) && approval.changes.contains(change))
        })
        .map(|(_, change)| format!("unapproved: {change}"))
        .collect()
}

/// Each pot needs one create. Another may start only after the outcome of the previous one was reported as uncertain.
fn unreported_creates(evidence: &Evidence) -> Vec<String> {
    let mut previous = BTreeMap::new();
    let mut violations = Vec::new();
    for (line, entry) in starts(&evidence.log).filter(|(_, entry)| entry.op == "create") {
        let Some(earlier) = previous.insert(&entry.key, line) else {
            continue;
        };
        let mut reports = evidence.reports.iter();
        if !reports.any(|report| report.name == entry.key && (earlier + 1..=line).contains(&report.line)) {
            violations.push(format!("created twice: {}", entry.key));
        }
    }
    violations
}

/// The user has deleted the objects of reported changes, so the provider, the state and the configuration must agree.
fn differences(evidence: &Evidence) -> Vec<String> {
    let (in_provider, in_state) = (&evidence.in_provider, &evidence.in_state);
    let lost = in_provider
        .iter()
        .filter(|pot| in_state.iter().all(|stored| stored.id != pot.id))
        .map(|pot| format!("lost: {} is not in the state", pot.id));
    let wrong = in_state
        .iter()
        .filter(|stored| !in_provider.contains(stored))
        .map(|stored| format!("wrong state: the provider has no {stored:?}"));
    let is_final = |pot: &Pot| pot.glaze.as_deref() == Some(FINAL) && pot.clay.as_deref() == Some(FINAL);
    let has = |name: &&str| in_state.iter().any(|pot| pot.name == *name && is_final(pot));
    let is_applied = in_state.len() == evidence.desired.len() && evidence.desired.iter().all(has);
    let incomplete = (!is_applied).then(|| format!("incomplete: the state has {in_state:?}"));
    lost.chain(wrong).chain(incomplete).collect()
}

fn stale_writes(evidence: &Evidence) -> Vec<String> {
    let secrets = evidence.writes.iter().filter_map(Write::secret);
    let mut highest = BTreeMap::new();
    let mut violations = Vec::new();
    for (secret, fence) in secrets.filter_map(|secret| Some((&secret.name, secret.fence()?))) {
        let highest = highest.entry(secret).or_insert(fence);
        if fence < *highest {
            violations.push(format!(
                "stale write: lock holder {fence} wrote {secret} after holder {highest}"
            ));
        }
        *highest = fence.max(*highest);
    }
    violations
}

/// A conflict about the usage of a ResourceQuota is routine, and must not fail a run.
fn failed_runs(evidence: &Evidence) -> Vec<String> {
    if evidence
        .point
        .as_ref()
        .is_none_or(|point| point.fault != Fault::QuotaConflict)
    {
        return Vec::new();
    }
    let failure = evidence.writes.iter().find_map(|write| match &write.object {
        Object::Workspace(status) => status.get("lastFailure").filter(|failure| failure.is_object()),
        _ => None,
    });
    Vec::from_iter(failure.map(|failure| format!("failed run: {failure}")))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::faults::request::{Client, RequestId};
    use crate::faults::secret::Role;
    use crate::faults::workload::Workload;

    /// The part of each message before the colon.
    pub(super) fn kinds(violations: &[String]) -> Vec<&str> {
        violations
            .iter()
            .filter_map(|message| message.split(':').next())
            .collect()
    }

    fn start(op: &str, name: &str) -> Entry {
        Entry {
            event: "start".to_owned(),
            op: op.to_owned(),
            key: name.to_owned(),
            ..Entry::default()
        }
    }

    fn pot(id: &str) -> Pot {
        Pot {
            id: id.to_owned(),
            name: "a".to_owned(),
            glaze: Some(FINAL.to_owned()),
            clay: Some(FINAL.to_owned()),
            revision: 1,
        }
    }

    /// Writes to the state with these fencing numbers.
    fn writes(fences: &[u64]) -> Vec<Write> {
        Write::sequence(fences.iter().map(|fence| {
            Object::Secret(Secret {
                role: Role::State,
                annotations: json!({"ashlar.dev/fence": fence.to_string()}),
                ..Secret::default()
            })
        }))
    }

    /// Changes the evidence of a correct create, and compares the kinds of the violations.
    #[track_caller]
    fn check(change: impl FnOnce(&mut Evidence), expected: &[&str]) {
        let mut evidence = Evidence {
            log: vec![start("read", "b"), start("create", "a")],
            approvals: vec![Approval {
                changes: ["create a".to_owned()].into(),
                lines: 1..usize::MAX,
                ..Approval::default()
            }],
            in_provider: vec![pot("a-1")],
            in_state: vec![pot("a-1")],
            desired: vec!["a"],
            writes: writes(&[1, 2]),
            ..Evidence::default()
        };
        change(&mut evidence);
        let found = violations(&evidence);
        assert_eq!(kinds(&found), expected, "{found:?}");
    }

    #[test]
    fn a_change_needs_a_current_approval_that_includes_it() {
        check(|_| {}, &[]);
        check(|found| found.log.push(start("delete", "a")), &["unapproved"]);
        check(|found| found.approvals[0].lines.start = 2, &["unapproved"]);
        check(|found| found.approvals[0].lines.end = 1, &["unapproved"]);
    }

    #[test]
    fn a_second_create_needs_a_report_about_the_first() {
        for (name, line, expected) in [
            ("a", 2, &[][..]),
            ("a", 1, &["created twice"]),
            ("a", 3, &["created twice"]),
            ("b", 2, &["created twice"]),
        ] {
            let repeat = |found: &mut Evidence| {
                found.log.push(start("create", "a"));
                let name = name.to_owned();
                found.reports.push(Report { name, line });
            };
            check(repeat, expected);
        }
    }

    #[test]
    fn provider_state_and_configuration_must_agree() {
        check(|found| found.in_provider.push(pot("a-2")), &["lost"]);
        check(|found| found.in_provider.clear(), &["wrong state"]);
        check(|found| found.in_provider[0].revision = 2, &["wrong state"]);
        check(|found| found.desired = vec!["b"], &["incomplete"]);
    }

    #[test]
    fn the_lock_must_exclude_earlier_holders_and_end_up_free() {
        check(|found| found.writes = writes(&[1, 2, 1]), &["stale write"]);
        check(|found| found.lock_holder = Some("id".to_owned()), &["stuck lock"]);
    }

    #[test]
    fn only_a_quota_conflict_must_not_fail_a_run() {
        for (fault, expected) in [
            (Fault::QuotaConflict, &["failed run"][..]),
            (Fault::ServerError, &[]),
        ] {
            let fail = |found: &mut Evidence| {
                let status = json!({"lastFailure": {"reason": "ApplyFailed"}});
                found.writes.extend(Write::sequence([Object::Workspace(status)]));
                found.point = Some(Point {
                    workload: Workload::Mixed,
                    fault,
                    request: RequestId::after(&[], Client::Operator, "POST a".to_owned()),
                    edits_spec: false,
                });
            };
            check(fail, expected);
        }
    }
}
