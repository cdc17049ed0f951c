//! Looks up a plan's changes among those of the latest applies, and records them for the next plan. Pure.

use std::collections::BTreeSet;

use ashlar_controller_model::{
    hash::canonical,
    sources::bundle::Bundle,
    states::recent_changes::{InputHashes, MAX_RECENT_CHANGES, RecentChanges, Repeats},
};
use ashlar_plan::{
    Plan,
    digest::{keyed_bytes, keyed_hash},
};

/// No rule needs a higher count, and a constant record needs no further writes.
const MAX_APPLIES: u8 = 2;

/// What earlier applies show about the changes of one plan.
pub(in crate::run::plan::explain) struct Memory<'a> {
    /// Whether the source and the variables are those of the last apply, as far as they can be compared.
    pub(in crate::run::plan::explain) is_unedited: bool,
    /// The earlier changes. `None` unless the inputs of this plan are known to have been applied successfully.
    earlier: Option<&'a RecentChanges>,
    /// Whether the apply that stored `earlier` has succeeded.
    has_succeeded: bool,
    inputs: InputHashes,
    key: &'a [u8],
}

/// How far the Workspace has come.
#[derive(Clone, Copy)]
pub(in crate::run::plan::explain) struct Progress {
    /// See `PlanParams::is_unedited`.
    pub(in crate::run::plan::explain) is_unedited: bool,
    /// See `Baseline::has_unfinished_apply`.
    pub(in crate::run::plan::explain) has_unfinished_apply: bool,
}

impl<'a> Memory<'a> {
    pub(in crate::run::plan::explain) fn new(
        inputs: InputHashes,
        stored: Option<&'a RecentChanges>,
        progress: Progress,
        key: &'a [u8],
    ) -> Self {
        // The variables include the outputs of dependencies, which `progress` does not cover.
        let is_applied = |stored: &&RecentChanges| {
            progress.is_unedited
                && stored.inputs == inputs
                && (stored.is_applied || !progress.has_unfinished_apply)
        };
        Self {
            is_unedited: stored.map_or(progress.is_unedited, |stored| stored.inputs.may_equal(&inputs)),
            earlier: stored.filter(is_applied),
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

    /// The record for the next plan, if this one has the changes in `planned`.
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
            is_applied: self.earlier.is_some(),
            changes: planned
                .iter()
                .chain(skipped)
                .take(MAX_RECENT_CHANGES)
                .map(entry)
                .collect(),
        }
    }
}

/// Hashes the inputs of `plan`, whose files are `bundle`.
pub(in crate::run::plan::explain) fn hash_inputs(plan: &Plan, bundle: &Bundle, key: &[u8]) -> InputHashes {
    let mut source = canonical(bundle.parts());
    for pin in &plan.providers {
        source.extend(format!("{}={} ", pin.provider, pin.version).bytes());
    }
    let mut variables = String::new();
    for (name, value) in &plan.variables {
        variables += &format!("{name}={} ", keyed_hash(key, value));
    }

    let lineage = plan.prior_state.lineage.as_bytes();
    InputHashes {
        source: format!("{:.16}", keyed_bytes(lineage, &source)),
        variables: format!("{:.16}", keyed_bytes(key, variables.as_bytes())),
        key: format!("{:.8}", keyed_bytes(key, b"recent changes")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Replays one plan for each word, and returns what the next plan knows about the change `a`.
    ///
    /// A word lists the changes of its plan. `!` makes its apply fail, `e` is an edit, and `v` is a new variable.
    fn repeats(plans: &str) -> (u8, bool) {
        let mut inputs = InputHashes::default();
        let (mut stored, mut has_unfinished_apply) = (None, false);
        let mut known = Repeats::default();

        for word in plans.split(' ').chain(["-"]) {
            if word.contains('v') {
                inputs.variables.push('v');
            }
            let progress = Progress {
                is_unedited: !word.contains('e'),
                has_unfinished_apply,
            };
            let memory = Memory::new(inputs.clone(), stored.as_ref(), progress, b"key");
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
            ("a! a!", (0, false)),
            ("a a!", (1, true)),
            ("a va! a!", (0, false)),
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
