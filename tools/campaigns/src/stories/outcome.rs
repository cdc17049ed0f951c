//! The result of a story of any family, which is all that a report needs. Pure.

use super::family::Family;
use super::verdict::{Verdict, Violation};

pub(super) struct Outcome {
    /// The namespace, which is also the prefix of the operator's logs.
    pub(super) namespace: String,
    /// The first step sets the story up, and is not an event.
    pub(super) steps: Vec<Played>,
    /// The index of the first step of the repairs.
    pub(super) repairs: usize,
    /// The lines of a written story that had no effect.
    pub(super) skipped: Vec<String>,
    pub(super) minimal_plans: usize,
    /// One for each rule.
    pub(super) verdicts: Vec<Verdict>,
}

/// An event that took effect.
pub(super) struct Played {
    pub(super) text: String,
    /// Short descriptions of the operator's reactions, for reports.
    pub(super) results: Vec<String>,
}

impl Outcome {
    /// A story that skips a line no longer tests the situation that it describes.
    pub(super) fn has_passed(&self) -> bool {
        self.violations().is_empty() && self.skipped.is_empty()
    }

    /// The first reason why the story failed.
    pub(super) fn cause(&self) -> String {
        match self.violations().first() {
            Some((promise, violation)) => format!("promise {promise}: {}", violation.summary),
            None => format!("these lines had no effect: {}", self.skipped.join("; ")),
        }
    }

    /// Each violation with the number of its promise, earliest first.
    pub(super) fn violations(&self) -> Vec<(usize, &Violation)> {
        let mut violations = Vec::new();
        for verdict in &self.verdicts {
            violations.extend(
                verdict
                    .violations
                    .iter()
                    .map(|violation| (verdict.promise, violation)),
            );
        }
        violations.sort_by_key(|(_, violation)| violation.step);
        violations
    }
}

/// The steps as a story file, with the results of each event in a comment.
pub(super) fn transcript(family: Family, steps: &[Played]) -> String {
    let header = family.definition().header;
    let mut text = header.map(|header| format!("{header}\n")).unwrap_or_default();
    for step in steps.iter().skip(1) {
        let results = step.results.join(", ").replace('\n', " ");
        text += &format!("{:<32} # {results}\n", step.text);
    }
    text
}
