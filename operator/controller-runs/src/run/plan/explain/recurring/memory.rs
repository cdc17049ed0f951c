//! Looks up a plan's changes among those of the latest applies, and records them for the next plan. Pure.

use std::collections::BTreeSet;

use ashlar_controller_model::states::recent_changes::{MAX_RECENT_CHANGES, RecentChanges, Repeats};
use ashlar_plan::{
    Mode, Plan,
    digest::{keyed_bytes, keyed_hash},
};

/// No rule needs a higher count, and a constant record needs no further writes.
const MAX_APPLIES: u8 = 2;

/// What earlier applies show about the changes of one plan.
pub(in crate::run::plan::explain) struct Memory<'a> {
    /// Whether the source and the variables are those with which the Workspace was last up to date.
    pub(in crate::run::plan::explain) is_unedited: bool,
    /// The earlier changes. `None` unless they are known to have had the inputs of this plan.
    earlier: Option<&'a RecentChanges>,
    /// Whether the apply that stored `earlier` has succeeded.
    has_succeeded: bool,
    inputs: String,
    key: &'a [u8],
}

/// What the status says about the Workspace.
#[derive(Clone, Copy)]
pub(in crate::run::plan::explain) struct Progress {
    /// See `PlanParams::is_unedited`.
    pub(in crate::run::plan::explain) is_unedited: bool,
    /// See `History::has_unfinished_apply`.
    pub(in crate::run::plan::explain) has_unfinished_apply: bool,
}

impl<'a> Memory<'a> {
    pub(in crate::run::plan::explain) fn new(
        plan: &Plan,
        stored: Option<&'a RecentChanges>,
        progress: Progress,
        key: &'a [u8],
    ) -> Self {
        let inputs = hash_inputs(plan, key);
        // The variables include the outputs of dependencies, which `progress` does not cover.
        let is_unedited = progress.is_unedited
            && plan.options.mode == Mode::Normal
            && stored.is_none_or(|stored| stored.inputs == inputs);
        Self {
            is_unedited,
            earlier: stored.filter(|_| is_unedited),
            has_succeeded: !progress.has_unfinished_apply,
            inputs,
            key,
        }
    }

    /// Whether a change of this plan can be recognized as one that returns.
    pub(super) fn has_same_inputs(&self) -> bool {
        self.earlier.is_some()
    }

    /// The name under which a change with this description is remembered.
    pub(super) fn signature(&self, description: &str) -> String {
        format!("{:.16}", keyed_bytes(self.key, description.as_bytes()))
    }

    pub(super) fn key(&self) -> &[u8] {
        self.key
    }

    /// How often the change was applied, including the latest apply.
    pub(super) fn repeats(&self, signature: &str) -> Repeats {
        let stored = self.earlier.and_then(|earlier| earlier.changes.get(signature));
        let stored = stored.copied().unwrap_or_default();
        let latest = u8::from(stored.is_in_latest && self.has_succeeded);
        Repeats {
            applies: stored.applies.saturating_add(latest).min(MAX_APPLIES),
            ..stored
        }
    }

    /// The record for the next plan, if this one has the changes in `planned`. A plan without any shows that none of the
    /// earlier changes has returned.
    pub(in crate::run::plan::explain) fn next(&self, planned: &BTreeSet<String>) -> RecentChanges {
        let earlier = self.earlier.iter().flat_map(|earlier| &earlier.changes);
        let skipped = earlier
            .filter(|(signature, repeats)| {
                repeats.is_in_latest && !planned.is_empty() && !planned.contains(*signature)
            })
            .map(|(signature, _)| signature);

        let entry = |signature: &String| {
            let repeats = Repeats {
                is_in_latest: planned.contains(signature),
                ..self.repeats(signature)
            };
            (signature.clone(), repeats)
        };
        RecentChanges {
            inputs: self.inputs.clone(),
            changes: planned
                .iter()
                .chain(skipped)
                .take(MAX_RECENT_CHANGES)
                .map(entry)
                .collect(),
        }
    }
}

fn hash_inputs(plan: &Plan, key: &[u8]) -> String {
    let mut text = String::new();
    for (name, value) in &plan.variables {
        text += &format!("{name}={} ", keyed_hash(key, value));
    }
    for pin in &plan.providers {
        text += &format!("{}={} ", pin.provider, pin.version);
    }
    format!("{:.16}", keyed_bytes(key, text.as_bytes()))
}

#[cfg(test)]
mod tests {
    use ashlar_plan::Options;
    use ashlar_state::State;
    use ashlar_value::Value;

    use super::*;
    use crate::run::plan::explain::drift::tests::plan_without_changes;

    /// Replays one plan for each word, and returns what the next plan knows about the change `a`.
    ///
    /// A word lists the changes of its plan. `!` makes its apply fail, `e` is an edit, and `v` is a new variable.
    fn repeats(plans: &str) -> (u8, bool) {
        let mut plan = plan_without_changes(Options::default(), State::default());
        let (mut stored, mut has_unfinished_apply) = (None, false);
        let mut known = Repeats::default();

        for word in plans.split(' ').chain(["-"]) {
            if word.contains('v') {
                plan.variables.insert("v".into(), Value::dynamic());
            }
            let progress = Progress {
                is_unedited: !word.contains('e'),
                has_unfinished_apply,
            };
            let memory = Memory::new(&plan, stored.as_ref(), progress, b"key");
            known = memory.repeats("a");

            let changes = word.matches(['a', 'b']).map(str::to_owned).collect();
            stored = Some(memory.next(&changes));
            has_unfinished_apply = word.contains('!');
        }
        known.into()
    }

    #[test]
    fn only_successful_applies_with_the_same_inputs_count() {
        for (plans, expected) in [
            ("a", (1, true)),
            ("a a a a", (MAX_APPLIES, true)),
            ("a! a!", (0, true)),
            ("a! a", (1, true)),
            ("a a ea", (1, true)),
            ("a a va", (1, true)),
            ("a b", (1, false)),
            ("a b b", (0, false)),
            ("a -", (0, false)),
        ] {
            assert_eq!(repeats(plans), expected, "{plans}");
        }
    }
}
