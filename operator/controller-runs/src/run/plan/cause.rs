//! Finds the cause of each planned change. Pure.
//!
//! A change comes from the configuration if it would also be planned had nothing changed outside. Values alone do not show
//! that: providers normalize them, and drift spreads through references. So a plan with drift is compared with a hypothetical
//! plan against the stored objects.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode, ResourceInstance};
use ashlar_api::{ChangeCause, ChangeSet};
use ashlar_controller_model::change_set;
use ashlar_plan::{Action, Change, Drifted, Mode, Plan, Reason, Schemas, show::is_visible, values_at};
use ashlar_state::State;

use super::{
    changes::add_change,
    known_drift::{block_layout, current_changes, drifted_paths},
};

/// What separates the changes of the configuration from those that follow from drift.
pub(super) enum Evidence<'a> {
    /// The plan against the stored objects.
    Hypothetical(&'a Plan),
    /// Every change to a drifted object, or to one that depends on it, follows from the drift.
    Dependencies,
    /// The configuration is known to have no changes.
    Correction,
}

/// The drift of a plan, and what it can affect.
pub(super) struct DriftScope<'a> {
    plan: &'a Plan,
    schemas: &'a Schemas,
    /// The drift that the plan reverts, or records if it is refresh-only.
    pub(super) reverted: Vec<Drifted>,
    /// The part of `reverted` that is already in the state.
    pub(super) known: Vec<Drifted>,
    /// The resources with any drift, and whether an object of theirs is missing.
    resources: BTreeMap<ConfigResource, bool>,
}

#[derive(Default)]
pub(super) struct Causes {
    /// By the address of the change, with the key of a deposed object.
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
                resources.insert(drift.address.resource.config(), false);
            }
        }
        for (address, attributes) in &merged {
            *resources.entry(address.resource.config()).or_default() |= attributes.is_empty();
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

    /// Whether the plan only returns drifted attributes to their stored values, and leaves the consequences unknown.
    pub(super) fn only_restores_values(&self) -> bool {
        let planned = current_changes(self.plan);
        let mut updated = self
            .plan
            .drift
            .iter()
            .filter(|drift| drift.action == Action::Update);
        self.plan.is_explained_by(&self.reverted, self.schemas)
            && updated.all(|drift| {
                let mut paths = self.reverted_at(&drift.address).into_iter().flatten();
                let known = find(&self.known, &drift.address);
                planned.get(&drift.address).is_none_or(|change| {
                    let swapped = change.swapped_blocks(self.schemas);
                    paths.all(|path| {
                        let content = |object| {
                            let layout = || block_layout(object, &Vec::from_iter(path.split('.')));
                            (values_at(object, path), swapped.contains(path).then(layout))
                        };
                        known.is_some_and(|known| known.contains(path))
                            || content(&drift.before) == content(&change.after)
                    })
                })
            })
    }

    /// `edited` holds the changes that follow from a state edit.
    pub(super) fn causes(&self, evidence: &Evidence<'_>, edited: &ChangeSet) -> Causes {
        let plan = self.plan;
        let hypothetical = match evidence {
            Evidence::Hypothetical(other) => by_subject(other),
            Evidence::Dependencies | Evidence::Correction => BTreeMap::new(),
        };
        let (is_edited, changed_data) = (change_set::includes(edited), changed_data_sources(plan));
        let mut causes = Causes::default();
        for (subject, change) in by_subject(plan) {
            let is_configured = match evidence {
                Evidence::Hypothetical(_) => hypothetical
                    .get(&subject)
                    .is_some_and(|other| self.is_also_planned(change, other)),
                Evidence::Dependencies => {
                    !self.is_affected(change)
                        || is_requested(plan, change)
                        || change.previous_address.is_some()
                }
                Evidence::Correction => false,
            };
            let mut actions = ChangeSet::new();
            if !edited.is_empty() {
                add_change(&mut actions, change);
            }
            let cause = match is_configured {
                _ if is_requested(plan, change) => ChangeCause::Request,
                _ if change_set::pairs(&actions).any(|(action, address)| is_edited(action, address)) => {
                    ChangeCause::StateEdit
                }
                _ if self.reverted_at(&change.address).is_some_and(BTreeSet::is_empty) => {
                    ChangeCause::Missing
                }
                true => ChangeCause::Configuration,
                false if self.follows_missing_object(change) => ChangeCause::Missing,
                false => ChangeCause::Drift,
            };
            let other = hypothetical.get(&subject).copied().unwrap_or(change);
            causes.of_changes.insert(subject, cause);
            if is_configured && change.action != Action::Read {
                causes.configured.insert(change.address.clone());
                causes.has_edit = causes.has_edit
                    || cause == ChangeCause::Request
                    || (!self.reverted.is_empty() && self.is_edit(change, other, &changed_data));
            }
        }
        // The plan has no change for a missing object whose block was removed.
        let removed = self.reverted.iter().filter(|drifted| {
            let other = hypothetical.get(&drifted.address.to_string());
            drifted.attributes.is_empty()
                && other.is_some_and(|other| matches!(other.action, Action::Delete | Action::Forget))
        });
        let removed = Vec::from_iter(removed.map(|drifted| drifted.address.clone()));
        let has_outputs = self.has_configured_outputs(evidence);
        let is_invocation = !plan.options.invoke.is_empty();
        causes.has_edit |= is_invocation || !removed.is_empty();
        causes.configured.extend(removed);
        causes.is_correction = causes.configured.is_empty() && !has_outputs && !is_invocation;
        causes
    }

    fn reverted_at(&self, address: &ResourceInstance) -> Option<&BTreeSet<String>> {
        find(&self.reverted, address)
    }

    fn is_affected(&self, change: &Change) -> bool {
        let has_drift = |resource| self.resources.contains_key(resource);
        self.reverted_at(&change.address).is_some()
            || (!self.resources.is_empty() && change.dependencies.iter().any(has_drift))
    }

    fn follows_missing_object(&self, change: &Change) -> bool {
        let lacks_object = |resource| self.resources.get(resource) == Some(&true);
        self.reverted_at(&change.address).is_none() && change.dependencies.iter().any(lacks_object)
    }

    /// Whether `other`, the hypothetical change of the same object, accounts for `change`.
    fn is_also_planned(&self, change: &Change, other: &Change) -> bool {
        if other.action == Action::Create
            && find(&self.known, &change.address).is_some_and(BTreeSet::is_empty)
        {
            return false;
        }
        let is_plain = |change: &Change| {
            (change.action == Action::Update || change.reason == Some(Reason::ReplaceBecauseCannotUpdate))
                && change.previous_address.is_none()
        };
        if self.reverted_at(&change.address).is_none() || !is_plain(change) || !is_plain(other) {
            return true;
        }
        // A commit that adopts the outside change of one attribute does not account for the drift of another.
        !self.known_paths(change).is_disjoint(&self.known_paths(other))
    }

    /// The changed attributes whose new values are known.
    fn known_paths(&self, change: &Change) -> BTreeSet<String> {
        let mut paths = change.changed_paths(self.schemas);
        paths.retain(|path| {
            values_at(&change.after, path)
                .iter()
                .all(|(_, value)| value.is_known())
        });
        paths
    }

    /// Whether a user's edit causes the change, rather than a data source or the time, which is unknown in `other`.
    fn is_edit(&self, change: &Change, other: &Change, changed_data: &BTreeSet<ConfigResource>) -> bool {
        let is_update = change.action == Action::Update || change.action.is_replace();
        let is_changed_data = |resource| changed_data.contains(resource);
        other.action != Action::NoOp
            && !change.dependencies.iter().any(is_changed_data)
            && (!is_update || !self.known_paths(other).is_empty())
    }

    fn has_configured_outputs(&self, evidence: &Evidence<'_>) -> bool {
        let mut changed = self
            .plan
            .outputs
            .iter()
            .filter(|(_, output)| output.action != Action::NoOp);
        self.plan.options.mode == Mode::Normal
            && changed.any(|(name, output)| match evidence {
                Evidence::Hypothetical(other) => other
                    .outputs
                    .get(name)
                    .is_some_and(|other| other.action != Action::NoOp && other.after.is_wholly_known()),
                Evidence::Dependencies => output.after.is_wholly_known(),
                Evidence::Correction => false,
            })
    }
}

/// `drift` is sorted by address.
fn find<'d>(drift: &'d [Drifted], address: &ResourceInstance) -> Option<&'d BTreeSet<String>> {
    let index = drift
        .binary_search_by(|drifted| drifted.address.cmp(address))
        .ok()?;
    Some(&drift.get(index)?.attributes)
}

fn by_subject(plan: &Plan) -> BTreeMap<String, &Change> {
    let shown = plan.changes.iter().filter(|change| is_visible(change));
    shown.map(|change| (change.subject(), change)).collect()
}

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
