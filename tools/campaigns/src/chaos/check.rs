//! Finds repeated changes and untracked objects, without I/O.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_testkit::testbed::kiln::{Entry, Pot};

/// A create, update or delete that started and never finished.
pub(super) struct Interrupted {
    op: String,
    name: String,
    /// Index of the log line that started it.
    line: usize,
}

#[derive(Default)]
pub(super) struct Changes {
    /// Number of distinct changes that succeeded.
    pub(super) completed: usize,
    pub(super) interrupted: Vec<Interrupted>,
    /// Changes such as `create w1-p2`.
    pub(super) duplicates: Vec<String>,
}

impl Changes {
    /// Names of the objects with an unfinished change that started at or after `line`.
    pub(super) fn unfinished_since(&self, line: usize) -> impl Iterator<Item = &str> {
        let recent = self.interrupted.iter().filter(move |change| change.line >= line);
        recent.map(|change| change.name.as_str())
    }
}

#[derive(Default)]
struct History {
    starts: usize,
    /// The lines of the calls that have not finished.
    unfinished: Vec<usize>,
    has_succeeded: bool,
    is_duplicate: bool,
}

/// Analyzes a log in which an operation and a name identify one intended change.
///
/// A create may start only once, because an interrupted one may have taken effect. An update or delete may start again
/// until it succeeds, because a refresh shows whether it is still needed.
pub(super) fn analyze(log: Vec<Entry>) -> Changes {
    let mut histories = BTreeMap::<(String, String), History>::new();
    for (line, entry) in log.into_iter().enumerate() {
        if !entry.is_change() {
            continue;
        }
        let is_create = entry.op == "create";
        let history = histories.entry((entry.op, entry.key)).or_default();
        if entry.event == "start" {
            history.starts += 1;
            history.is_duplicate |= history.has_succeeded || (is_create && history.starts > 1);
            history.unfinished.push(line);
        } else {
            history.unfinished.pop();
            if entry.result == "ok" {
                history.is_duplicate |= history.has_succeeded;
                history.has_succeeded = true;
            }
        }
    }
    let mut changes = Changes::default();
    for ((op, name), history) in histories {
        changes.completed += usize::from(history.has_succeeded);
        if history.is_duplicate {
            changes.duplicates.push(format!("{op} {name}"));
        }
        changes
            .interrupted
            .extend(history.unfinished.into_iter().map(|line| Interrupted {
                op: op.clone(),
                name: name.clone(),
                line,
            }));
    }
    changes
}

/// Number of kills that were the first after the start of an interrupted change. `kills` has the log's length at each.
pub(super) fn interrupting_kills(changes: &Changes, kills: &[usize]) -> usize {
    let next_kill = |change: &Interrupted| kills.iter().position(|&length| change.line < length);
    changes
        .interrupted
        .iter()
        .filter_map(next_kill)
        .collect::<BTreeSet<_>>()
        .len()
}

#[derive(Default)]
pub(super) struct Inventory {
    /// The objects that exist in the provider.
    pub(super) objects: Vec<Pot>,
    /// The IDs in all states.
    pub(super) in_state: BTreeSet<String>,
    /// The names of the objects in `status.run.uncertain`.
    pub(super) uncertain: BTreeSet<String>,
}

/// Names of the objects that are neither in a state nor reported. An interrupted create counts as an object, because a
/// real service could have completed it.
pub(super) fn untracked(changes: &Changes, inventory: &Inventory) -> Vec<String> {
    let existing = inventory
        .objects
        .iter()
        .filter(|object| !inventory.in_state.contains(&object.id));
    let possible = changes.interrupted.iter().filter(|change| change.op == "create");
    let names: BTreeSet<String> = existing
        .map(|object| object.name.clone())
        .chain(possible.map(|change| change.name.clone()))
        .collect();
    names.difference(&inventory.uncertain).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Analyzes entries written as `EVENT OP NAME`, separated by commas.
    fn changes(entries: &str) -> Changes {
        let line = |entry: &str| {
            let words: Vec<&str> = entry.split_whitespace().collect();
            Entry {
                event: words[0].to_owned(),
                op: words[1].to_owned(),
                key: words[2].to_owned(),
                result: "ok".to_owned(),
                ..Entry::default()
            }
        };
        analyze(entries.split(',').map(line).collect())
    }

    #[test]
    fn duplicates_are_detected() {
        for (entries, duplicate) in [
            (
                "start create a, finish create a, start create a, finish create a",
                "create a",
            ),
            ("start create a, start create a, finish create a", "create a"),
            ("start update a, finish update a, start update a", "update a"),
            (
                "start delete a, start delete a, finish delete a, finish delete a",
                "delete a",
            ),
        ] {
            assert_eq!(changes(entries).duplicates, [duplicate], "{entries}");
        }
    }

    #[test]
    fn retrying_an_interrupted_update_is_not_a_duplicate() {
        let changes = changes(
            "start create a, finish create a, start update a, \
             start read a, finish read a, start read a, finish read a, start update a, finish update a",
        );
        assert!(changes.duplicates.is_empty());
        assert_eq!((changes.completed, changes.interrupted.len()), (2, 1));
        assert_eq!(interrupting_kills(&changes, &[2, 3, 9]), 1);
        assert_eq!(interrupting_kills(&changes, &[2]), 0);
    }

    #[test]
    fn objects_must_be_in_a_state_or_reported() {
        let object = |name: &str| Pot {
            id: format!("pot-{name}-1"),
            name: name.to_owned(),
            ..Pot::default()
        };
        let inventory = Inventory {
            objects: vec![object("stored"), object("reported"), object("lost")],
            in_state: ["pot-stored-1".to_owned()].into(),
            uncertain: ["reported".to_owned()].into(),
        };
        let changes = changes("start create reported, start create unknown, start update stored");
        assert_eq!(untracked(&changes, &inventory), ["lost", "unknown"]);
    }
}
