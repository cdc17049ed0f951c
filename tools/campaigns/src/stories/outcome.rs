//! The result of a story of any family, which is all that a report needs. Pure.

use super::judge::{Verdict, Violation};

pub(super) struct Outcome {
    /// The namespace, which is also the prefix of the operator's logs.
    pub(super) namespace: String,
    /// The first step sets the story up, and is not an event.
    pub(super) steps: Vec<Played>,
    /// The index of the first step of the repairs.
    pub(super) repairs: usize,
    /// The lines of a written story that had no effect.
    pub(super) skipped: Vec<String>,
    /// One for each rule, with the number of its promise.
    pub(super) verdicts: Vec<(usize, Verdict)>,
}

/// An event that took effect.
pub(super) struct Played {
    pub(super) text: String,
    /// What followed, for the reader of a report.
    pub(super) results: Vec<String>,
}

impl Outcome {
    /// A story that skips a line no longer tests the situation that it describes.
    pub(super) fn has_passed(&self) -> bool {
        self.violations().is_empty() && self.skipped.is_empty()
    }

    /// Each violation with the number of its promise, earliest first.
    pub(super) fn violations(&self) -> Vec<(usize, &Violation)> {
        let mut violations = Vec::new();
        for (promise, verdict) in &self.verdicts {
            violations.extend(verdict.violations.iter().map(|violation| (*promise, violation)));
        }
        violations.sort_by_key(|(_, violation)| violation.step);
        violations
    }
}

impl Played {
    /// The first word.
    pub(super) fn kind(&self) -> &str {
        self.text.split(' ').next().unwrap_or_default()
    }
}

/// The events as lines of a story file, with what followed each one as a comment.
pub(super) fn transcript(steps: &[Played]) -> String {
    let mut text = String::new();
    for step in steps.iter().skip(1) {
        let results = step.results.join(", ").replace('\n', " ");
        text += &format!("{:<32} # {results}\n", step.text);
    }
    text
}
