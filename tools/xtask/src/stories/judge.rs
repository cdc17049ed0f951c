//! Checks a history against the promises in `docs/guarantees.md`. Pure.
//!
//! `timeline` reconstructs the plans and applies from the events and the provider's calls. Each rule then checks one
//! promise. Where the history allows two readings, a rule accepts both.

mod accounts;
mod approvals;
mod authors;
mod convergence;
mod drift;
mod expected;
mod gate;
mod holds;
mod intent;
mod inventory;
mod liveness;
mod operations;
mod reviews;
mod rotation;
#[cfg(test)]
mod script;
mod secrets;
mod source;
mod timeline;

use super::history::History;
pub(super) use secrets::search_canaries;
use timeline::Timeline;

type Check = fn(&Timeline<'_>, &mut Verdict);

/// The rules, in the order of the promises.
pub(super) const RULES: [(&str, Check); 16] = [
    ("Every change is intended", intent::check),
    ("The gate has no gaps", gate::check),
    ("A rejection lasts", holds::check_rejections),
    ("A cancellation lasts", holds::check_cancellations),
    ("A state edit is not undone by itself", holds::check_state_edits),
    ("Wrong credentials lose nothing", holds::check_credentials),
    ("Reported drift stays", drift::check_reported),
    ("Ignored drift stays", drift::check_ignored),
    ("Edits meet the current source", source::check_freshness),
    ("Files are read as they are", source::check_files),
    ("Ordinary work needs no approval", liveness::check),
    ("The Workspace converges", convergence::check),
    ("A valid Operation succeeds", operations::check),
    ("What runs is what was reviewed", reviews::check),
    ("An approval survives a rotation", rotation::check),
    ("Secrets stay secret", secrets::check),
];

/// The result of one rule.
#[derive(Default)]
pub(super) struct Verdict {
    /// Whether a situation occurred in which the promise could have been broken.
    pub(super) is_exercised: bool,
    pub(super) violations: Vec<Violation>,
}

#[derive(Clone)]
pub(super) struct Violation {
    /// The index of the step in which it happened.
    pub(super) step: usize,
    /// A fixed text. Shrinking preserves it.
    pub(super) summary: &'static str,
    pub(super) detail: String,
}

/// Returns a verdict for each of [`RULES`].
pub(super) fn judge(history: &History) -> Vec<Verdict> {
    let timeline = Timeline::new(history);
    let verdict = |(_, check): &(&str, Check)| {
        let mut verdict = Verdict::default();
        check(&timeline, &mut verdict);
        verdict
    };
    RULES.iter().map(verdict).collect()
}

impl Verdict {
    pub(super) fn require(
        &mut self,
        is_kept: bool,
        step: usize,
        summary: &'static str,
        detail: impl ToString,
    ) {
        self.is_exercised = true;
        if !is_kept {
            let detail = detail.to_string();
            self.violations.push(Violation {
                step,
                summary,
                detail,
            });
        }
    }
}
