//! The record of a mixed story, which is all that the judge receives.

mod database;

use std::collections::BTreeSet;

use super::event::{Event, Line};
use crate::stories::outcome::Played;
pub(super) use database::{Call, Database, Operation, Real, Response, SPLIT_OBSTACLE};

/// One event or detour, and its results in both plays.
pub(super) struct Step {
    pub(super) line: Line,
    pub(super) original: Facts,
    pub(super) replay: Facts,
}

/// The results of one step in one play.
#[derive(Clone, Default)]
pub(super) struct Facts {
    /// The successful changes in the provider's log.
    pub(super) changes: Vec<Change>,
    /// The existing objects that are in the state of no Workspace.
    pub(super) orphans: BTreeSet<String>,
    /// The open pull requests whose required status is successful, each with the index of the status's namespace.
    pub(super) green: BTreeSet<(usize, usize)>,
    /// Like `green`, in the middle of a detour.
    pub(super) green_midway: BTreeSet<(usize, usize)>,
    /// The deletions that a merge with a successful status caused, and whether its report covered each.
    pub(super) merged_deletions: Vec<(String, bool)>,
    /// The Workspaces that are not ready, for reports.
    pub(super) problems: Vec<String>,
    /// The attempts of `app` to change an object, if it has a login.
    pub(super) writes: Vec<Write>,
    /// For each approval of a plan or preview of `app`, the host that was current when its digest first appeared.
    pub(super) approved_hosts: Vec<String>,
    /// The digest of the plan of `app` that awaits approval, unless its host has moved or it changes the noisy object.
    pub(super) stable_digest: Option<String>,
    /// The published texts that contain a password.
    pub(super) leaks: Vec<String>,
    pub(super) database: Database,
    pub(super) submission: Option<Submission>,
}

/// The results of a PlanRequest.
#[derive(Clone, Default)]
pub(super) struct Submission {
    /// The exit code, unless the command was killed.
    pub(super) code: Option<i32>,
    pub(super) output: String,
    /// The address that the plan must change. It is set if nothing can prevent a plan of the files.
    pub(super) expected: Option<String>,
    /// The states, locks and parts of a status that have changed during the command.
    pub(super) changed: Vec<String>,
    /// Whether the request still exists after the command or its expiry.
    pub(super) remains: bool,
}

#[derive(Clone)]
pub(super) struct Write {
    pub(super) object: String,
    pub(super) host: String,
    /// False after an error, and after a delete that left its object.
    pub(super) is_accepted: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Change {
    pub(super) object: String,
    /// The new value, or `None` for a deletion.
    pub(super) value: Option<String>,
}

impl Step {
    pub(super) fn new(line: Line) -> Self {
        Self {
            line,
            original: Facts::default(),
            replay: Facts::default(),
        }
    }

    pub(super) fn is_detour(&self) -> bool {
        matches!(self.line.event, Event::Detour(_))
    }

    pub(super) fn describe(&self) -> Played {
        let (original, replay) = (self.original.describe(), self.replay.describe());
        let result = if self.is_detour() {
            format!("DETOUR: {replay}")
        } else if original == replay {
            original
        } else {
            format!("{original}; REPLAY: {replay}")
        };
        Played {
            text: self.line.text.clone(),
            results: vec![result],
        }
    }
}

impl Facts {
    fn describe(&self) -> String {
        let changes = self.changes.iter().map(|change| match change.value {
            Some(_) => format!("write {}", change.object),
            None => format!("delete {}", change.object),
        });
        let mut results = Vec::from_iter(changes);
        results.extend(self.database.calls.iter().filter_map(Call::describe));
        // The order of independent changes varies.
        results.sort();
        results.dedup();
        results.extend(
            self.submission
                .iter()
                .filter_map(|found| Some(format!("plan exits with {}", found.code?))),
        );
        results.extend(self.problems.iter().cloned());
        results.extend(self.database.obstacles.iter().cloned());
        let green = self.green.iter();
        results.extend(
            green.map(|(number, namespace)| format!("{number} is green{}", ["", " for far"][*namespace])),
        );
        let midway = self.green_midway.difference(&self.green);
        results.extend(midway.map(|(number, _)| format!("{number} was green midway")));
        results.join(", ")
    }
}
