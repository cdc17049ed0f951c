//! Checks the history of a fleet against the promises in `docs/reference/guarantees.md`. Pure.
//!
//! The provider's log and objects show which objects exist and use each other. A status is evidence only against the
//! operator: it shows that a Workspace is still waiting, or that the operator has had the opportunity to act.

mod confirmation;
mod convergence;
mod deletion;
mod inventory;
mod minimal;
mod order;
mod outputs;
#[cfg(test)]
mod script;
mod suspension;
mod sync;
mod usage;

use super::history::{Call, History, Objects};
use super::setup::Setup;
use super::situation::Overdue;
use crate::stories::canary;
use crate::stories::verdict::{self, Rule, Verdict};
pub(super) use minimal::minimal_plans;

type Check = fn(&History, &mut Verdict);

pub(super) const RULES: [Rule<Check>; 14] = [
    (1, "Every change is intended", usage::check_intent),
    (2, "Every apply passes the gate", suspension::check),
    (11, "Ordinary work needs no approval", sync::check_prunes),
    (12, "The Workspace converges", convergence::check),
    (16, "Secrets stay secret", check_secrets),
    (17, "Nothing in use is destroyed", usage::check),
    (18, "A commit is applied in dependency order", order::check),
    (19, "No object is orphaned or duplicated", inventory::check),
    (20, "A state stays readable", inventory::check_readability),
    (21, "Every deletion ends", deletion::check),
    (30, "Ashlar explains a blocked sync", sync::check),
    (31, "Outputs last as long as the resources", outputs::check),
    (33, "A minimal plan hides nothing", minimal::check),
    (39, "An undeclared destroy needs approval", confirmation::check),
];

/// Returns a verdict for each of [`RULES`].
pub(super) fn judge(history: &History) -> Vec<Verdict> {
    verdict::check_all(&RULES, |check, verdict| check(history, verdict))
}

/// A call of the provider, and its circumstances.
struct Moment<'a> {
    step: usize,
    call: &'a Call,
    /// The objects before the call.
    objects: Objects,
    /// The setups before and after the step's event. A slow run can belong to either, so a rule accepts both.
    setups: [&'a Setup; 2],
}

fn moments(history: &History) -> Vec<Moment<'_>> {
    let (mut moments, mut objects) = (Vec::new(), Objects::new());
    for (index, step) in history.steps.iter().enumerate() {
        let previous = &history.steps[index.saturating_sub(1)];
        for call in &step.calls {
            moments.push(Moment {
                step: index,
                call,
                objects: objects.clone(),
                setups: [&previous.now.setup, &step.now.setup],
            });
            call.apply_to(&mut objects);
        }
    }
    moments
}

/// Reports each Workspace that has this kind of unexplained wait at the checkpoint.
fn check_waits(history: &History, kind: Overdue, summary: &'static str, verdict: &mut Verdict) {
    if let Some(index) = history.checkpoint {
        check_step(history, index, kind, summary, verdict);
    }
}

/// Like [`check_waits`], for a status that the repairs would hide. The statuses of a stopped operator do not count.
fn check_each_step(history: &History, kind: Overdue, summary: &'static str, verdict: &mut Verdict) {
    for (index, step) in history.steps.iter().enumerate() {
        if !step.now.setup.is_operator_down {
            check_step(history, index, kind, summary, verdict);
        }
    }
}

fn check_step(history: &History, index: usize, kind: Overdue, summary: &'static str, verdict: &mut Verdict) {
    let now = &history.steps[index].now;
    for workspace in &now.workspaces {
        if now.overdue(workspace) == Some(kind) {
            verdict.require(false, index, summary, workspace.describe());
        }
    }
}

fn check_secrets(history: &History, verdict: &mut Verdict) {
    for (index, step) in history.steps.iter().enumerate() {
        let setup = &step.now.setup;
        verdict.is_exercised |=
            !setup.pruned.is_empty() || setup.stacks.values().any(|stack| stack.key.is_some());
        canary::search(&step.published, index, verdict);
    }
}

#[cfg(test)]
mod tests {
    use super::script::{breaks, keeps};
    use crate::stories::canary::MARKER;

    #[test]
    fn a_key_must_not_be_published() {
        keeps(16, "add net --encrypted: create net, logs key0");
        let story = format!("add net --encrypted: create net, logs {MARKER}net");
        breaks(16, "a secret was published", &story);
    }
}
