//! Judges a finished trial. Pure.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::workload::FINAL;
use crate::testbed::kiln::{Entry, Pot};

/// A write to the state or the journal that the API server accepted.
#[derive(Clone, Debug)]
pub(super) struct FencedWrite {
    /// The resource version. All Secrets are in one etcd, so it orders the writes.
    pub(super) version: u64,
    pub(super) secret: String,
    pub(super) fence: u64,
}

pub(super) struct Approval {
    /// The operations in the approved plan, such as `create a`.
    pub(super) changes: BTreeSet<String>,
    /// The lines of the provider's log from the approval to its revocation.
    pub(super) lines: Range<usize>,
}

/// The status listed an uncertain change of this pot when the provider's log had `line` lines.
pub(super) struct Report {
    pub(super) name: String,
    pub(super) line: usize,
}

#[derive(Default)]
pub(super) struct Evidence {
    pub(super) log: Vec<Entry>,
    pub(super) approvals: Vec<Approval>,
    pub(super) reports: Vec<Report>,
    pub(super) in_provider: Vec<Pot>,
    pub(super) in_state: Vec<Pot>,
    /// The names in the configuration.
    pub(super) desired: &'static [&'static str],
    pub(super) writes: Vec<FencedWrite>,
    pub(super) lock_holder: Option<String>,
}

/// Returns one message for each violation.
pub(super) fn violations(evidence: &Evidence) -> Vec<String> {
    let stuck = evidence.lock_holder.iter();
    let stuck = stuck.map(|holder| format!("stuck lock: {holder} still holds it"));
    [unapproved, unreported_creates, differences, stale_writes]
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
    let mut writes = Vec::from_iter(&evidence.writes);
    writes.sort_by_key(|write| write.version);
    let mut highest = BTreeMap::new();
    let mut violations = Vec::new();
    for FencedWrite { secret, fence, .. } in writes {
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

#[cfg(test)]
mod tests {
    use super::*;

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

    fn write(version: u64, fence: u64) -> FencedWrite {
        let secret = "state".to_owned();
        FencedWrite {
            version,
            secret,
            fence,
        }
    }

    /// Changes the evidence of a correct create, and compares the kinds of the violations.
    #[track_caller]
    fn check(change: impl FnOnce(&mut Evidence), expected: &[&str]) {
        let mut evidence = Evidence {
            log: vec![start("read", "b"), start("create", "a")],
            approvals: vec![Approval {
                changes: ["create a".to_owned()].into(),
                lines: 1..usize::MAX,
            }],
            in_provider: vec![pot("a-1")],
            in_state: vec![pot("a-1")],
            desired: &["a"],
            writes: vec![write(11, 2), write(10, 1)],
            ..Evidence::default()
        };
        change(&mut evidence);
        let found = violations(&evidence);
        let kinds = Vec::from_iter(found.iter().filter_map(|message| message.split(':').next()));
        assert_eq!(kinds, expected, "{found:?}");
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
        check(|found| found.desired = &["b"], &["incomplete"]);
    }

    #[test]
    fn the_lock_must_exclude_earlier_holders_and_end_up_free() {
        check(|found| found.writes.push(write(12, 1)), &["stale write"]);
        check(|found| found.lock_holder = Some("id".to_owned()), &["stuck lock"]);
    }
}
