//! Finds the cause of each planned change. Pure.
//!
//! A change is *configured*, or comes from the configuration, if it would also be planned without any drift. Values
//! alone do not show that: providers normalize them, and drift spreads through references. So a plan with drift is
//! compared with a *hypothetical* plan, which uses the stored objects without refreshing them. A *correction* is a plan
//! in which every change follows from drift.
//!
//! *Known drift* is drift that is already in the state, so a refresh does not find it again. A [`Drifted`] without
//! attributes stands for a missing object. The *subject* of a change is its address, together with the key of a deposed
//! object.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode, ResourceInstance};
use ashlar_api::{ChangeCause, ChangeSet};
use ashlar_controller_model::changes::change_set;
use ashlar_plan::{Action, Change, Drifted, Mode, Plan, Reason, Schemas, show::is_visible, values_at};
use ashlar_state::State;

use super::known_drift::{block_layout, current_changes, drifted_paths};
use crate::run::plan::summary::changes::add_change;

/// The information that decides whether a change is configured or follows from drift.
pub(super) enum CauseEvidence<'a> {
    /// The plan against the stored objects. A change comes from the configuration if that plan has it too.
    Hypothetical(&'a Plan),
    /// There is no hypothetical plan. A change counts as following from drift if its object has drifted, or depends on
    /// a resource that has drifted.
    Dependencies,
    /// The caller has already established that the plan is a correction, so no change is configured.
    Correction,
}

/// The drift of a plan, and what it can affect.
pub(super) struct DriftScope<'a> {
    plan: &'a Plan,
    schemas: &'a Schemas,
    /// The drift that the plan reverts, or records if it is refresh-only.
    pub(super) reverted: Vec<Drifted>,
    /// The known drift: the part of `reverted` that is already in the state.
    pub(super) known: Vec<Drifted>,
    /// The resources with any drift.
    resources: BTreeMap<ConfigResource, ResourceDrift>,
}

/// How the objects of a resource have drifted.
#[derive(Clone, Copy, PartialEq)]
enum ResourceDrift {
    Attributes,
    /// At least one object is missing.
    MissingObject,
}

/// Why a plan has its changes.
#[derive(Default)]
pub(super) struct Causes {
    /// The cause of each change, by its subject.
    pub(super) of_changes: BTreeMap<String, ChangeCause>,
    /// The addresses whose changes would also be planned without drift.
    pub(super) configured: BTreeSet<ResourceInstance>,
    /// Whether everything in the plan follows from drift.
    pub(super) is_correction: bool,
    /// Whether a user made or requested a change to an object. Outputs and moves do not count.
    pub(super) has_edit: bool,
}

impl<'a> DriftScope<'a> {
    pub(super) fn new(plan: &'a Plan, schemas: &'a Schemas, known: Vec<Drifted>) -> Self {
        // A destroy ignores drift, such as an object that is already gone.
        let found = match plan.options.mode {
            Mode::Destroy => Vec::new(),
            Mode::Normal | Mode::RefreshOnly => plan.relevant_drift(schemas),
        };
        let mut merged = BTreeMap::<_, BTreeSet<_>>::new();
        for Drifted { address, attributes } in found.into_iter().chain(known.clone()) {
            merged.entry(address).or_default().extend(attributes);
        }

        let mut resources = BTreeMap::new();
        for drift in &plan.drift {
            if !drifted_paths(drift, schemas).is_empty() {
                resources.insert(drift.address.resource.config(), ResourceDrift::Attributes);
            }
        }
        for (address, attributes) in &merged {
            let drift = resources
                .entry(address.resource.config())
                .or_insert(ResourceDrift::Attributes);
            if attributes.is_empty() {
                *drift = ResourceDrift::MissingObject;
            }
        }

        let reverted = merged
            .into_iter()
            .map(|(address, attributes)| Drifted { address, attributes });
        Self {
            plan,
            schemas,
            reverted: reverted.collect(),
            known,
            resources,
        }
    }

    /// Whether some change may follow from drift.
    pub(super) fn affects_plan(&self) -> bool {
        let mut changes = self.plan.changes.iter().filter(|change| is_visible(change));
        self.plan.options.mode == Mode::Normal
            && (!self.reverted.is_empty() || changes.any(|change| self.is_affected(change)))
    }

    /// Whether the plan only returns drifted attributes to their stored values. The result is still true if the plan
    /// also updates values that become unknown because of those changes.
    pub(super) fn only_restores_values(&self) -> bool {
        let planned = current_changes(self.plan);
        let mut updates = self
            .plan
            .drift
            .iter()
            .filter(|drift| drift.action == Action::Update);
        self.plan.is_explained_by(&self.reverted, self.schemas)
            && updates.all(|drift| {
                let change = planned.get(&drift.address);
                change.is_none_or(|change| self.restores_stored_values(drift, change))
            })
    }

    /// Whether `change` returns each reverted attribute to the value that it had before `drift`.
    fn restores_stored_values(&self, drift: &Change, change: &Change) -> bool {
        let known = attributes_at(&self.known, &drift.address);
        let swapped = change.swapped_blocks(self.schemas);

        let mut paths = self.reverted_at(&drift.address).into_iter().flatten();
        paths.all(|path| {
            // Swapped blocks are empty blocks that replace each other, such as `allow {}` and `block {}`. They have no
            // attribute values, so their positions are compared too.
            let content = |object| {
                let layout = swapped.contains(path).then(|| block_layout(object, path));
                (values_at(object, path), layout)
            };
            // For known drift, `drift.before` already has the drifted value, so the original cannot be compared.
            let is_known = known.is_some_and(|known| known.contains(path));
            is_known || content(&drift.before) == content(&change.after)
        })
    }

    /// Finds the cause of each change. `edited` holds the changes that follow from a state edit.
    pub(super) fn causes(&self, evidence: &CauseEvidence<'_>, edited: &ChangeSet) -> Causes {
        let plan = self.plan;
        let hypothetical = match evidence {
            CauseEvidence::Hypothetical(other) => by_subject(other),
            CauseEvidence::Dependencies | CauseEvidence::Correction => BTreeMap::new(),
        };
        let is_edited = change_set::includes(edited);
        let follows_state_edit = |change: &Change| {
            let mut actions = ChangeSet::new();
            if !edited.is_empty() {
                add_change(&mut actions, change);
            }
            change_set::pairs(&actions).any(|(action, address)| is_edited(action, address))
        };
        let changed_data = changed_data_sources(plan);

        let mut causes = Causes::default();
        for (subject, change) in by_subject(plan) {
            let other = hypothetical.get(&subject).copied();
            let is_configured = self.is_configured(change, other, evidence);
            let is_missing = self.reverted_at(&change.address).is_some_and(BTreeSet::is_empty);
            // The first cause that applies wins. The change of a missing object is `Missing` even if it is configured.
            // A change that only depends on a missing object is `Missing` only if it is not configured.
            let cause = if is_requested(plan, change) {
                ChangeCause::Request
            } else if follows_state_edit(change) {
                ChangeCause::StateEdit
            } else if is_missing {
                ChangeCause::Missing
            } else if is_configured {
                ChangeCause::Configuration
            } else if self.follows_missing_object(change) {
                ChangeCause::Missing
            } else {
                ChangeCause::Drift
            };
            causes.of_changes.insert(subject, cause);

            if is_configured && change.action != Action::Read {
                let other = other.unwrap_or(change);
                causes.configured.insert(change.address.clone());
                causes.has_edit = causes.has_edit
                    || cause == ChangeCause::Request
                    || (!self.reverted.is_empty() && self.is_edit(change, other, &changed_data));
            }
        }

        let removed = self.removed_missing_objects(&hypothetical);
        let has_outputs = self.has_configured_outputs(evidence);
        let is_invocation = !plan.options.invoke.is_empty();
        causes.has_edit |= is_invocation || !removed.is_empty();
        causes.configured.extend(removed);
        causes.is_correction = causes.configured.is_empty() && !has_outputs && !is_invocation;
        causes
    }

    /// Whether `change` would also be planned without drift. `other` is the hypothetical change of the same
    /// object.
    fn is_configured(&self, change: &Change, other: Option<&Change>, evidence: &CauseEvidence<'_>) -> bool {
        match evidence {
            CauseEvidence::Hypothetical(_) => other.is_some_and(|other| self.is_also_planned(change, other)),
            CauseEvidence::Dependencies => {
                !self.is_affected(change)
                    || is_requested(self.plan, change)
                    || change.previous_address.is_some()
            }
            CauseEvidence::Correction => false,
        }
    }

    /// The missing objects whose blocks were removed. Only the hypothetical plan has a change for them.
    fn removed_missing_objects(&self, hypothetical: &BTreeMap<String, &Change>) -> Vec<ResourceInstance> {
        let removed = self.reverted.iter().filter(|drifted| {
            let other = hypothetical.get(&drifted.address.to_string());
            drifted.attributes.is_empty()
                && other.is_some_and(|other| matches!(other.action, Action::Delete | Action::Forget))
        });
        removed.map(|drifted| drifted.address.clone()).collect()
    }

    fn reverted_at(&self, address: &ResourceInstance) -> Option<&BTreeSet<String>> {
        attributes_at(&self.reverted, address)
    }

    /// Whether the object of `change` has drifted, or depends on a resource that has.
    fn is_affected(&self, change: &Change) -> bool {
        let has_drift = |resource| self.resources.contains_key(resource);
        self.reverted_at(&change.address).is_some()
            || (!self.resources.is_empty() && change.dependencies.iter().any(has_drift))
    }

    fn follows_missing_object(&self, change: &Change) -> bool {
        let lacks_object = |resource| self.resources.get(resource) == Some(&ResourceDrift::MissingObject);
        self.reverted_at(&change.address).is_none() && change.dependencies.iter().any(lacks_object)
    }

    /// Whether `other`, the hypothetical change of the same object, accounts for `change`.
    fn is_also_planned(&self, change: &Change, other: &Change) -> bool {
        // If the state already records that the object is missing, both plans create it. The hypothetical creation then
        // follows from drift too, and proves nothing about the configuration.
        let is_known_missing = attributes_at(&self.known, &change.address).is_some_and(BTreeSet::is_empty);
        if other.action == Action::Create && is_known_missing {
            return false;
        }

        let follows_from_values = |change: &Change| {
            (change.action == Action::Update || change.reason == Some(Reason::ReplaceBecauseCannotUpdate))
                && change.previous_address.is_none()
        };
        let has_drifted = self.reverted_at(&change.address).is_some();
        if !has_drifted || !follows_from_values(change) || !follows_from_values(other) {
            return true;
        }

        // Both plans must change a common attribute. For example, `size` and `tags` have drifted, and a commit sets
        // `size` to its drifted value. The hypothetical plan then changes only `size`. The real plan changes only
        // `tags`, and that change follows from drift.
        !self.known_paths(change).is_disjoint(&self.known_paths(other))
    }

    /// The changed attributes whose new values are known at plan time. This is unrelated to known drift.
    fn known_paths(&self, change: &Change) -> BTreeSet<String> {
        let mut paths = change.changed_paths(self.schemas);
        paths.retain(|path| {
            values_at(&change.after, path)
                .iter()
                .all(|(_, value)| value.is_known())
        });
        paths
    }

    /// Whether a user's edit causes the change, rather than a changed data source or the current time.
    ///
    /// `other` is the hypothetical change of the same object. In the hypothetical plan, values that depend on the
    /// current time are unknown. An update therefore counts as an edit only if `other` sets a known value.
    fn is_edit(&self, change: &Change, other: &Change, changed_data: &BTreeSet<ConfigResource>) -> bool {
        let is_update = change.action == Action::Update || change.action.is_replace();
        let is_changed_data = |resource| changed_data.contains(resource);
        other.action != Action::NoOp
            && !change.dependencies.iter().any(is_changed_data)
            && (!is_update || !self.known_paths(other).is_empty())
    }

    /// Whether an output would also change without drift.
    fn has_configured_outputs(&self, evidence: &CauseEvidence<'_>) -> bool {
        if self.plan.options.mode != Mode::Normal {
            return false;
        }

        let outputs = self.plan.outputs.iter();
        let mut changed = outputs.filter(|(_, output)| output.action != Action::NoOp);
        changed.any(|(name, output)| match evidence {
            CauseEvidence::Hypothetical(other) => other
                .outputs
                .get(name)
                .is_some_and(|other| other.action != Action::NoOp && other.after.is_wholly_known()),
            CauseEvidence::Dependencies => output.after.is_wholly_known(),
            CauseEvidence::Correction => false,
        })
    }
}

/// The drifted attributes of an object. `drift` must be sorted by address.
fn attributes_at<'d>(drift: &'d [Drifted], address: &ResourceInstance) -> Option<&'d BTreeSet<String>> {
    let index = drift
        .binary_search_by(|drifted| drifted.address.cmp(address))
        .ok()?;
    Some(&drift.get(index)?.attributes)
}

fn by_subject(plan: &Plan) -> BTreeMap<String, &Change> {
    let shown = plan.changes.iter().filter(|change| is_visible(change));
    shown.map(|change| (change.subject(), change)).collect()
}

/// Whether a user asked for the change, with a destroy, a taint or a replacement.
fn is_requested(plan: &Plan, change: &Change) -> bool {
    plan.options.mode == Mode::Destroy
        || matches!(
            change.reason,
            Some(Reason::ReplaceBecauseTainted | Reason::ReplaceByRequest)
        )
}

/// The data sources whose results differ from the stored ones. A new data source is not among them.
pub(super) fn changed_data_sources(plan: &Plan) -> BTreeSet<ConfigResource> {
    let result = |state: &State, address: &ResourceInstance| {
        serde_json::from_slice::<serde_json::Value>(&state.current(address)?.attributes).ok()
    };

    let addresses = plan.previous_state.objects().map(|(address, ..)| address);
    let changed = addresses.filter(|address| {
        address.resource.resource.mode == ResourceMode::Data
            && result(&plan.prior_state, address)
                .is_some_and(|now| Some(now) != result(&plan.previous_state, address))
    });
    changed.map(|address| address.resource.config()).collect()
}
