//! One invocation of the check. It runs the parts that have not passed yet, in order, and stores each result.

#[cfg(test)]
mod tests;

use std::path::Path;

use anyhow::Result;

use super::parts::{BUILD, Part};
use super::results::{Inputs, Record, Results};
use super::source::{self, Snapshot, Source};
use super::work::Work;
use crate::step::report::{Outcome, Verdict};

/// The most changed files that a message names.
const NAMED_CHANGES: usize = 5;

/// The result of a part, and the attempt that it comes from.
pub(super) enum Entry {
    Earlier(Outcome),
    Current(Outcome),
}

impl Entry {
    pub(super) fn outcome(&self) -> &Outcome {
        match self {
            Self::Earlier(outcome) | Self::Current(outcome) => outcome,
        }
    }
}

pub(super) struct Attempt<'a> {
    root: &'a Path,
    results: &'a Results,
    /// The checkout at the start of the attempt.
    snapshot: Snapshot,
    source: Source,
    subject: String,
}

/// The facts that determine whether the next part can run.
#[derive(Default)]
struct Conditions {
    /// The stored binary may belong to other code until the build has passed.
    has_binary: bool,
    has_checkout_changed: bool,
}

impl Conditions {
    /// Why `part` cannot run, if it cannot.
    fn obstacle(&self, part: &Part) -> Option<String> {
        if self.has_checkout_changed {
            Some("the checkout changed during an earlier part".to_owned())
        } else if part.work.needs_binary() && !self.has_binary {
            Some(format!("it needs {BUILD}, which did not pass"))
        } else {
            None
        }
    }
}

impl<'a> Attempt<'a> {
    /// Identifies the code of the checkout in `root`.
    pub(super) fn start(root: &'a Path, results: &'a Results) -> Result<Self> {
        let snapshot = Snapshot::take(root)?;
        Ok(Self {
            root,
            results,
            source: snapshot.source()?,
            snapshot,
            subject: source::describe(root)?,
        })
    }

    /// Names the code that this attempt checks.
    pub(super) fn subject(&self) -> &str {
        &self.subject
    }

    /// Returns an entry for each part. `execute` runs a part, and gets its position, such as `part 3 of 20`.
    pub(super) fn run(
        &self,
        parts: &[&Part],
        mut execute: impl FnMut(&Part, &str) -> Result<Outcome>,
    ) -> Result<Vec<Entry>> {
        let mut entries = Vec::new();
        let mut conditions = Conditions::default();

        for (number, part) in (1..).zip(parts) {
            let position = format!("part {number} of {}", parts.len());
            let entry = if let Some(outcome) = self.earlier_pass(part)? {
                eprintln!("[{position}: {}] passed in an earlier attempt", part.name);
                Entry::Earlier(outcome)
            } else if let Some(reason) = conditions.obstacle(part) {
                eprintln!("[{position}: {}] skipped: {reason}", part.name);
                Entry::Current(Outcome::skipped(part.name, &reason))
            } else {
                let outcome = execute(part, &position)?;
                Entry::Current(self.finish(part, outcome, &mut conditions)?)
            };

            if part.work == Work::Build {
                conditions.has_binary = entry.outcome().verdict == Verdict::Passed;
            }
            entries.push(entry);
        }
        Ok(entries)
    }

    fn earlier_pass(&self, part: &Part) -> Result<Option<Outcome>> {
        let Some(record) = self.results.load(part.name)? else {
            return Ok(None);
        };

        let inputs = self.inputs(part)?;
        Ok(record.has_passed_with(&inputs).then_some(record.outcome))
    }

    /// Stores the outcome of a part that has run, unless the checkout has changed. Returns the outcome to report.
    fn finish(&self, part: &Part, outcome: Outcome, conditions: &mut Conditions) -> Result<Outcome> {
        let snapshot = Snapshot::take(self.root)?;
        let changes = self.snapshot.changes(&snapshot);
        if !changes.is_empty() {
            conditions.has_checkout_changed = true;
            return Ok(invalidate(outcome, &changes));
        }

        let record = Record {
            inputs: self.inputs(part)?,
            outcome: require_every_test(outcome),
        };
        self.results.store(part.name, &record)?;
        Ok(record.outcome)
    }

    fn inputs(&self, part: &Part) -> Result<Inputs> {
        let binary = if part.work == Work::Build || part.work.needs_binary() {
            self.results.binary_digest()?
        } else {
            None
        };

        Ok(Inputs {
            source: self.source.clone(),
            work: part.work.clone(),
            binary,
        })
    }
}

/// A part has not passed if this machine could not run one of its tests. Inconclusive cases are not such tests.
fn require_every_test(mut outcome: Outcome) -> Outcome {
    if outcome.verdict == Verdict::Passed && !outcome.skips.is_empty() {
        outcome.verdict = Verdict::Skipped;
    }
    outcome
}

/// The outcome of a part during which the files `changes` changed. A failure is still reported, but a pass is not.
fn invalidate(outcome: Outcome, changes: &[&str]) -> Outcome {
    let mut names = changes.to_vec();
    if names.len() > NAMED_CHANGES {
        names.splice(NAMED_CHANGES.., ["..."]);
    }
    let reason = format!("the checkout changed while it ran: {}", names.join(", "));

    match outcome.verdict {
        Verdict::Failed { cause, log } => Outcome {
            verdict: Verdict::Failed {
                cause: format!("{cause}\n  {reason}"),
                log,
            },
            ..outcome
        },
        Verdict::Passed | Verdict::Skipped => Outcome {
            time: outcome.time,
            ..Outcome::skipped(&outcome.name, &reason)
        },
    }
}
