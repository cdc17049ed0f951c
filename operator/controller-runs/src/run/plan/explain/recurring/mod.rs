//! Finds the *recurring* changes of a plan: those that return after every apply although its inputs are the same. Pure.
//!
//! An unchanged configuration alone proves nothing, because a data source can bring a change that happens once. A change
//! counts as recurring only with one of these kinds of evidence:
//!
//! - An argument is unknown although nothing that it depends on changes. Only a function such as `timestamp()` does that.
//! - An argument has yet another value in a plan that is created a second later.
//! - The last apply has succeeded, and has written the same values.
//! - The same drift has returned after two corrections, or alternates with other drift. It still counts as drift.
//!
//! | Module | Purpose |
//! |---|---|
//! | `candidate` | Describes one change |
//! | `memory` | Remembers the changes of the latest applies |
//! | `warnings` | Names the recurring changes, their likely causes and the remedies |

mod candidate;
pub(super) mod memory;
mod warnings;

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode, ResourceInstance};
use ashlar_api::{ChangeCause, DriftIgnore, RecurringStatus};
use ashlar_config::Tree;
use ashlar_controller_model::{
    changes::ignored_drift::{self, is_ignored},
    states::{recent_changes::MAX_RECENT_CHANGES, state::api_int},
};
use ashlar_plan::{Action, Change, Drifted, Mode, Plan, Reason, Schemas};

use self::{
    candidate::{Candidate, Target, hash_values},
    memory::Memory,
};
use super::{
    cause::{Causes, changed_data_sources},
    drift::ClassifiedDrift,
    known_drift::current_changes,
};

/// The values of creations are remembered so that the first check recognizes one that returns. Few do, and the record stays
/// with the state. A value beyond this limit is recognized one apply later.
const MAX_CREATED_VALUES: usize = 200;

/// A plan, and what is already known about its changes.
pub(super) struct Subject<'a> {
    pub(super) plan: &'a Plan,
    pub(super) schemas: &'a Schemas,
    pub(super) tree: Option<&'a Tree>,
    pub(super) causes: &'a Causes,
    /// The drift that the configuration alone would not change.
    pub(super) unconfigured: &'a [Drifted],
    pub(super) drift: &'a ClassifiedDrift,
    pub(super) memory: &'a Memory<'a>,
    /// A plan that was created a second later.
    pub(super) later: Option<&'a Plan>,
}

/// The recurring changes of a plan.
#[derive(Default)]
pub(super) struct Recurrence {
    changes: Vec<Recurring>,
    /// Whether every change recurs, reverts drift, or follows from one that does.
    explains_plan: bool,
    /// Whether a later plan could show that further changes recur.
    pub(super) needs_later_plan: bool,
    /// The signatures of the changes, by which the next plan recognizes them.
    pub(super) signatures: BTreeSet<String>,
}

struct Recurring {
    /// The address, or `output.NAME`.
    name: String,
    address: Option<ResourceInstance>,
    attributes: BTreeSet<String>,
    source: Source,
}

/// The likely cause of a recurring change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    /// A function whose result differs in every plan.
    Function,
    /// A data source whose result differs at every read.
    Read,
    /// The provider does not store the value as it is configured, or always plans an update.
    Provider,
    /// Something restores the drift after each correction.
    Drift,
}

pub(super) fn find(subject: &Subject<'_>) -> Recurrence {
    let mut recurrence = Recurrence::default();
    if subject.plan.options.mode != Mode::Normal {
        return recurrence;
    }
    recurrence.add_drift(subject);

    let candidates = candidates(subject);
    if !subject.memory.has_same_inputs() {
        let memory = subject.memory;
        let describe = |candidate: Candidate<'_>| candidate.describe_values(memory.key());
        let of_creations = creations(subject).flat_map(describe).take(MAX_CREATED_VALUES);
        let described = candidates.flat_map(describe).chain(of_creations);
        let signatures = described
            .take(MAX_RECENT_CHANGES)
            .map(|text| memory.signature(&text));
        recurrence.signatures.extend(signatures);
        return recurrence;
    }

    // Each candidate with its own evidence, if it needs any. The others are changes that happen once.
    let changed_data = changed_data_sources(subject.plan);
    let mut plausible = Vec::new();
    for candidate in candidates {
        match recurrence.evidence(&candidate, subject, &changed_data) {
            Evidence::Found(source) => plausible.push((candidate, Some(source))),
            Evidence::NotNeeded => plausible.push((candidate, None)),
            Evidence::Missing => {}
        }
    }
    recurrence.add_changes(plausible, subject);
    recurrence
}

/// The updates and replacements that come from the configuration, and then the changed outputs.
fn candidates<'a>(subject: &'a Subject<'a>) -> impl Iterator<Item = Candidate<'a>> {
    let drifted: BTreeMap<_, _> = subject
        .unconfigured
        .iter()
        .map(|drifted| (&drifted.address, &drifted.attributes))
        .collect();
    // The repetition of a failed update is not a change that has returned.
    let is_unconfirmed = |change: &Change| {
        let stored = subject.plan.previous_state.current(&change.address);
        stored.is_some_and(|stored| stored.has_unconfirmed_update())
    };
    let changes = subject.plan.changes.iter().filter(move |change| {
        (change.action == Action::Update || change.action.is_replace())
            && change.previous_address.is_none()
            && change.importing.is_none()
            && !is_unconfirmed(change)
            && subject.causes.of_changes.get(&change.subject()) == Some(&ChangeCause::Configuration)
    });
    let changes = changes.map(move |change| {
        Candidate::of_change(
            change,
            drifted.get(&change.address).copied(),
            subject.schemas,
            subject.tree,
        )
    });

    let outputs = subject
        .plan
        .outputs
        .iter()
        .filter(|(_, output)| output.action == Action::Update);
    changes.chain(outputs.map(|(name, output)| Candidate::of_output(name, output)))
}

fn creations<'a>(subject: &'a Subject<'a>) -> impl Iterator<Item = Candidate<'a>> {
    let changes = subject.plan.changes.iter();
    changes
        .filter(|change| change.action == Action::Create)
        .filter_map(|change| {
            Candidate::of_change(change, None, subject.schemas, subject.tree).with_only_texts()
        })
}

/// Whether the known values of a change show that it recurs.
enum Evidence {
    Found(Source),
    Missing,
    /// The change has no known new value. It recurs unless it follows from a change that does not.
    NotNeeded,
}

impl Recurrence {
    /// Examines the known new values of a change, and remembers the change.
    fn evidence(
        &mut self,
        candidate: &Candidate<'_>,
        subject: &Subject<'_>,
        changed_data: &BTreeSet<ConfigResource>,
    ) -> Evidence {
        if candidate.known.is_empty() && !candidate.is_update_without_arguments() {
            return Evidence::NotNeeded;
        }
        let memory = subject.memory;

        if !candidate.known.is_empty() && subject.later.is_some_and(|later| candidate.differs_in(later)) {
            let uses_changed_data = match candidate.target {
                Target::Resource(change) => {
                    change.dependencies.iter().any(|used| changed_data.contains(used))
                }
                Target::Output(..) => !changed_data.is_empty(),
            };
            return Evidence::Found(if uses_changed_data {
                Source::Read
            } else {
                Source::Function
            });
        }

        let mut was_applied = true;
        for description in candidate.describe_values(memory.key()) {
            let signature = memory.signature(&description);
            let repeats = memory.repeats(&signature);
            was_applied &= repeats.is_in_latest && repeats.applies > 0;
            self.signatures.insert(signature);
        }
        if was_applied {
            return Evidence::Found(Source::Provider);
        }
        self.needs_later_plan |= subject.later.is_none() && !candidate.known.is_empty();
        Evidence::Missing
    }

    /// Adds the `plausible` changes that depend on no change that happens once.
    fn add_changes(&mut self, mut plausible: Vec<(Candidate<'_>, Option<Source>)>, subject: &Subject<'_>) {
        let changing = subject.plan.changes.iter().filter(|change| {
            change.action != Action::NoOp && change.address.resource.resource.mode == ResourceMode::Managed
        });
        let changing: BTreeSet<_> = changing.map(|change| change.address.resource.config()).collect();
        let depends_on = |change: &Change, resources: &BTreeSet<ConfigResource>| {
            change.dependencies.iter().any(|used| resources.contains(used))
        };

        // Without an argument that changes, only a trigger can make a replacement recur. Any other one is a renewal.
        plausible.retain(|(candidate, source)| match (candidate.target, source) {
            (Target::Resource(change), None) if candidate.unknown.is_empty() => {
                change.reason == Some(Reason::ReplaceByTriggers) && depends_on(change, &changing)
            }
            _ => true,
        });

        // Dependencies are transitive, so one pass finds every change that follows from one that happens once.
        let mut once = subject.causes.configured.clone();
        for (candidate, _) in &plausible {
            if let Target::Resource(change) = candidate.target {
                once.remove(&change.address);
            }
        }
        let deposed = subject.plan.changes.iter();
        let deposed = deposed.filter(|change| change.deposed.is_some() && change.action != Action::NoOp);
        once.extend(deposed.map(|change| change.address.clone()));
        let changing_once: BTreeSet<_> = once.iter().map(|address| address.resource.config()).collect();

        let mut outputs = 0;
        for (candidate, source) in plausible {
            let (address, follows_change) = match candidate.target {
                Target::Resource(change) if depends_on(change, &changing_once) => continue,
                Target::Resource(change) => (Some(change.address.clone()), depends_on(change, &changing)),
                Target::Output(..) => {
                    outputs += 1;
                    (None, !changing.is_empty())
                }
            };
            if let Some(source) = source.or((!follows_change).then_some(Source::Function)) {
                self.changes.push(Recurring {
                    name: candidate.name(),
                    attributes: candidate.attributes(),
                    address,
                    source,
                });
            }
        }

        let changed_outputs = subject
            .plan
            .outputs
            .values()
            .filter(|output| output.action != Action::NoOp);
        self.explains_plan =
            once.is_empty() && (subject.causes.is_correction || changed_outputs.count() == outputs);
    }

    /// Adds the reported drift that has returned after its corrections.
    fn add_drift(&mut self, subject: &Subject<'_>) {
        let Subject { drift, memory, .. } = subject;
        if drift.reported.is_empty() {
            return;
        }

        let changes = current_changes(subject.plan);
        let reported = drift
            .reported
            .iter()
            .filter(|drifted| !drift.renewals.contains(&drifted.address));
        for Drifted { address, attributes } in reported.take(MAX_RECENT_CHANGES) {
            let Some(change) = changes.get(address) else {
                continue;
            };
            let found = hash_values(&change.before, attributes, memory.key());
            let signature = memory.signature(&format!("drift {address} {attributes:?} {found}"));

            // If two resources manage one thing, each correction causes the other's drift, so each skips a plan.
            let repeats = memory.repeats(&signature);
            if repeats.applies >= if repeats.is_in_latest { 2 } else { 1 } {
                self.changes.push(Recurring {
                    name: address.to_string(),
                    address: Some(address.clone()),
                    attributes: attributes.clone(),
                    source: Source::Drift,
                });
            }
            self.signatures.insert(signature);
        }
    }

    /// The recurring changes whose attributes are all selected by `rules`.
    pub(super) fn ignored(&self, rules: &[DriftIgnore]) -> Vec<Drifted> {
        let changes = self
            .changes
            .iter()
            .filter(|change| change.source != Source::Drift);
        let ignored = changes.filter_map(|change| {
            let mut attributes = change.attributes.iter();
            let is_selected =
                !change.attributes.is_empty() && attributes.all(|path| is_ignored(rules, &change.name, path));
            Some(Drifted {
                address: change.address.clone().filter(|_| is_selected)?,
                attributes: change.attributes.clone(),
            })
        });
        ignored.collect()
    }

    /// The value of `status.plan.recurring`.
    pub(super) fn status(&self, rules: &[DriftIgnore]) -> Option<RecurringStatus> {
        let drifted = self
            .changes
            .iter()
            .filter(|change| change.source == Source::Drift)
            .count();
        (!self.changes.is_empty()).then(|| RecurringStatus {
            count: api_int(self.changes.len() - drifted),
            drifted: api_int(drifted),
            explains_plan: self.explains_plan,
            ignore_hash: ignored_drift::hash(rules),
        })
    }
}
