//! Sorts the changes of one plan into edits, drift and changes that always return. Pure.

use std::collections::BTreeSet;

use ashlar_api::{ChangeSet, DriftIgnore};
use ashlar_plan::{Drifted, Mode, Plan};

use super::{
    cause::{CauseEvidence, Causes, DriftScope},
    drift::ClassifiedDrift,
    known_drift::{DriftMemory, current_changes},
    recurring::{self, Recurrence, memory::Memory},
};
use crate::run::plan::engine::Created;

/// What is known about a Workspace's changes apart from the plan itself.
pub(super) struct Analyzer<'a> {
    pub(super) rules: &'a [DriftIgnore],
    /// The changes that follow from a state edit.
    pub(super) edited: ChangeSet,
    pub(super) known_drift: DriftMemory<'a>,
    pub(super) recent: Memory<'a>,
}

/// Why a plan has its changes.
pub(super) struct Analysis {
    pub(super) causes: Causes,
    /// All drift that the plan reverts.
    pub(super) reverted: Vec<Drifted>,
    /// The part of `reverted` that the configuration alone would not change.
    pub(super) unconfigured: Vec<Drifted>,
    /// `reverted`, split by the ignore rules.
    pub(super) drift: ClassifiedDrift,
    pub(super) recurrence: Recurrence,
}

impl Analyzer<'_> {
    pub(super) fn scope<'p>(&self, Created { plan, schemas, .. }: &'p Created) -> DriftScope<'p> {
        DriftScope::new(plan, schemas, self.known_drift.reverted_by(plan, schemas))
    }

    /// `later` is a plan of a later second, if there is one.
    pub(super) fn analyze(
        &self,
        created: &Created,
        evidence: &CauseEvidence<'_>,
        later: Option<&Plan>,
    ) -> Analysis {
        let scope = self.scope(created);
        let causes = scope.causes(evidence, &self.edited);
        let drift =
            ClassifiedDrift::new(&scope.reverted, self.rules).with_renewals(&created.plan, &created.schemas);

        // After an edit, nothing in an edited object counts as drift. Without one, each attribute is judged separately.
        let unconfigured = match evidence {
            CauseEvidence::Hypothetical(other) if self.recent.is_unedited => {
                without_configured_attributes(&scope.reverted, other, created)
            }
            _ => {
                let all = scope.reverted.iter();
                all.filter(|drifted| !causes.configured.contains(&drifted.address))
                    .cloned()
                    .collect()
            }
        };

        let recurrence = recurring::find(&recurring::Subject {
            plan: &created.plan,
            schemas: &created.schemas,
            tree: created.tree.as_ref(),
            causes: &causes,
            unconfigured: &unconfigured,
            drift: &drift,
            memory: &self.recent,
            later,
        });
        Analysis {
            causes,
            reverted: scope.reverted,
            unconfigured,
            drift,
            recurrence,
        }
    }

    /// The ignored drift and the ignored recurring changes, if the plan must leave them alone. Only an edit overrides
    /// the ignore rules.
    pub(super) fn spared(&self, plan: &Plan, analysis: &Analysis) -> Vec<Drifted> {
        let has_no_edit = analysis.causes.is_correction || self.recent.is_unedited;
        if plan.options.mode != Mode::Normal || !has_no_edit {
            return Vec::new();
        }

        let mut spared = ClassifiedDrift::new(&analysis.unconfigured, self.rules).ignored;
        spared.extend(analysis.recurrence.ignored(self.rules));
        spared
    }
}

impl Analysis {
    /// Whether the plan would do nothing without the `spared` changes.
    pub(super) fn consists_of(&self, spared: &[Drifted], Created { plan, schemas, .. }: &Created) -> bool {
        let addresses: BTreeSet<_> = spared.iter().map(|drifted| &drifted.address).collect();
        // An object with several entries is explained only by all of them together, which is left to another plan.
        addresses.len() == spared.len()
            && self.drift.reported.is_empty()
            && self
                .causes
                .configured
                .iter()
                .all(|address| addresses.contains(address))
            && plan.is_explained_by(spared, schemas)
    }
}

/// Removes the attributes that the `hypothetical` plan changes too.
fn without_configured_attributes(drift: &[Drifted], hypothetical: &Plan, created: &Created) -> Vec<Drifted> {
    let changes = current_changes(hypothetical);
    let remaining = drift.iter().filter_map(|drifted| {
        let mut drifted = drifted.clone();
        if let (false, Some(change)) = (drifted.attributes.is_empty(), changes.get(&drifted.address)) {
            drifted.attributes = &drifted.attributes - &change.changed_paths(&created.schemas);
            return (!drifted.attributes.is_empty()).then_some(drifted);
        }
        Some(drifted)
    });
    remaining.collect()
}
