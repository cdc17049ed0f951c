//! Collects the secrets that can reach each output, and looks for them in a state. Pure.
//!
//! An output that contains a secret without being sensitive is *withheld* from the status and from ConfigMaps. An apply
//! asks the [`OutputGuard`] before each save, and stores the answer in the *baseline*, which is the data that
//! accompanies the state. For each withheld output, the answer lists *positions*: the indexes of the output's strings
//! that contain a secret.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_controller_model::states::{
    baseline::Baseline,
    withheld::{NamedSecret, Withheld, strings},
};
use ashlar_plan::{Change, Plan};
use ashlar_state::{Object, State, attributes_and_sensitivity, sensitive_texts};
use ashlar_value::{Mark, Value};

use super::{
    exposure::{Exposure, Sources},
    providers::parts,
    search::Secrets,
};

/// By convention, an attribute with one of these prefixes exposes its value on purpose.
const PUBLIC_PREFIXES: [&str; 2] = ["insecure_", "nonsensitive_"];
/// Limits the positions per output, because the whole state record must fit in one annotation.
const MAX_POSITIONS: usize = 16;
/// An empty list of positions withholds the whole output.
const ALL_POSITIONS: Vec<usize> = Vec::new();

/// Where a secret comes from, which determines the outputs that it can reach.
#[derive(Clone)]
enum Origin {
    Resource(String),
    Variable(String),
    /// A secret without a sensitive mark, such as a provider's credential. No reference shows where it goes, so it can
    /// reach any output.
    Unmarked,
}

/// Decides which outputs of a run's states are withheld.
pub(in crate::run) struct OutputGuard<'a> {
    /// The resources and variables from which a secret can reach each output. They are the output's *sources*.
    pub(in crate::run) exposure: Option<&'a Exposure>,
    pub(in crate::run) plan: &'a Plan,
    /// Further secrets without a mark. An apply discovers them as it goes.
    pub(in crate::run) unmarked: &'a (dyn Fn() -> Vec<NamedSecret> + Sync),
    /// The state before the run, and what is known about its outputs.
    pub(in crate::run) earlier: (&'a State, &'a Baseline),
}

impl OutputGuard<'_> {
    /// Whether any output could be withheld. If not, a state need not be searched.
    pub(super) fn can_withhold(&self) -> bool {
        let (_, baseline) = self.earlier;
        !baseline.withheld.is_empty() || self.exposure.is_some_and(|exposure| !exposure.outputs.is_empty())
    }

    /// The outputs that must not appear in the status or in a ConfigMap.
    pub(in crate::run) fn withheld(&self, state: &State) -> Withheld {
        self.withheld_after(state, &[])
    }

    /// Like [`Self::withheld`], for a state that has the planned outputs but lacks the results of `changes`.
    pub(in crate::run) fn withheld_after(&self, state: &State, changes: &[Change]) -> Withheld {
        let no_exposure = Exposure::default();
        let exposure = self.exposure.unwrap_or(&no_exposure);
        let mut secrets = self.secrets(exposure, state);
        add_planned(&mut secrets, changes);
        let contains = secrets.search();

        let mut withheld = BTreeMap::new();
        for (name, output) in state.outputs.iter().filter(|(_, output)| !output.sensitive) {
            let sources = exposure.outputs.get(&**name);
            let earlier = self.still_withheld(name, &output.value, sources);
            let found = sources.and_then(|sources| {
                let is_relevant = |origin: &Origin| match origin {
                    Origin::Resource(address) => sources.resources.contains(address),
                    Origin::Variable(name) => sources.variables.contains(name),
                    Origin::Unmarked => !sources.calls_nonsensitive,
                };
                positions(&output.value, |value| contains(value, &is_relevant))
            });
            if let Some(positions) = earlier.cloned().or(found) {
                withheld.insert(name.to_string(), positions);
            }
        }
        withheld
    }

    /// The positions that were withheld from an output before the run, if its value is unchanged. The value stays
    /// withheld even if this run no longer knows the secret in it.
    ///
    /// There are two exceptions, in which a new search decides. Both apply only if the plan has this value for the
    /// output. In one, the configuration publishes the value with `nonsensitive`. In the other, a restore withheld it
    /// only as a precaution.
    fn still_withheld(&self, name: &str, value: &Value, sources: Option<&Sources>) -> Option<&Vec<usize>> {
        let (before, baseline) = self.earlier;
        let is_unchanged = before.outputs.get(name).is_some_and(|old| old.value == *value);
        let is_planned = self
            .plan
            .outputs
            .get(name)
            .is_some_and(|change| change.after == *value);
        let is_only_suspected = self.exposure.is_some() && baseline.suspected.contains(name);
        let calls_nonsensitive = sources.is_some_and(|sources| sources.calls_nonsensitive);
        let may_be_published = is_planned && (is_only_suspected || calls_nonsensitive);
        if !is_unchanged || may_be_published {
            return None;
        }
        baseline.withheld.get(name)
    }

    /// The secrets that can reach any of the outputs.
    fn secrets(&self, exposure: &Exposure, state: &State) -> Secrets<Origin> {
        let sources = exposure.outputs.values();
        let resources: BTreeSet<_> = sources.clone().flat_map(|sources| &sources.resources).collect();
        let variables: BTreeSet<_> = sources.clone().flat_map(|sources| &sources.variables).collect();

        let mut secrets = of_objects(state, |resource| resources.contains(resource));
        for name in variables {
            let values = self.plan.variables.get(&**name).into_iter();
            for secret in values.flat_map(|value| strings(name, value)) {
                secrets.add_with_fields(&Origin::Variable(name.clone()), &secret);
            }
        }
        if sources.clone().any(|sources| !sources.calls_nonsensitive) {
            for secret in exposure.unmarked.iter().chain(&(self.unmarked)()) {
                secrets.add(&Origin::Unmarked, secret);
            }
        }
        secrets
    }
}

/// Withholds the outputs of `restored` that may contain a secret. A restore has no configuration that shows what an
/// output refers to, so the secrets of every object count.
pub(in crate::run) fn after_restore(restored: &State, current: &State, baseline: &mut Baseline) {
    let secrets = of_objects(restored, |_| true);
    let contains = secrets.search();
    for (name, output) in restored.outputs.iter().filter(|(_, output)| !output.sensitive) {
        let now = current.outputs.get(name);
        // An unchanged output keeps its current entry in the baseline.
        if now.is_some_and(|now| !now.sensitive && now.value == output.value) {
            continue;
        }

        let was_withheld =
            baseline.withheld.contains_key(&**name) || baseline.once_withheld.contains(&**name);
        let found = if was_withheld {
            Some(ALL_POSITIONS)
        } else {
            positions(&output.value, |value| contains(value, &|_| true))
        };
        if let Some(positions) = found {
            baseline.withheld.insert(name.to_string(), positions);
            baseline.suspected.insert(name.to_string());
        }
    }
}

/// The indexes of the value's [`strings`] that contain a secret. Returns `None` if the value contains no secret.
fn positions(value: &Value, contains: impl Fn(&Value) -> bool) -> Option<Vec<usize>> {
    if !contains(value) {
        return None;
    }

    let all = strings("", value).into_iter().enumerate();
    let found = all.filter(|(_, part)| contains(&Value::string(&*part.text)));
    let positions: Vec<_> = found.map(|(position, _)| position).collect();
    Some(if positions.len() > MAX_POSITIONS {
        ALL_POSITIONS
    } else {
        positions
    })
}

/// The sensitive values of the objects whose resource `is_reached`, except objects that expose their value on purpose.
fn of_objects(state: &State, is_reached: impl Fn(&String) -> bool) -> Secrets<Origin> {
    let mut secrets = Secrets::new();
    for (address, _, object) in state
        .objects()
        .filter(|(.., object)| !object.sensitive.is_empty())
    {
        let resource = address.resource.config().to_string();
        if is_reached(&resource) && !publishes_its_value(object) {
            let origin = Origin::Resource(resource);
            for text in sensitive_texts(object) {
                secrets.add_with_fields(&origin, &NamedSecret::new("", &text));
            }
        }
    }
    secrets
}

fn publishes_its_value(object: &Object) -> bool {
    let (attributes, _) = attributes_and_sensitivity(object);
    let mut attributes = attributes.as_object().into_iter().flatten();
    attributes.any(|(name, value)| is_public_value(name) && !value.is_null())
}

fn is_public_value(name: &str) -> bool {
    PUBLIC_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) && name.contains("value")
}

/// Like [`of_objects`], for the known parts of planned objects.
fn add_planned(secrets: &mut Secrets<Origin>, changes: &[Change]) {
    for Change { address, after, .. } in changes {
        let mut attributes = after.as_entries().into_iter().flatten();
        if attributes.any(|(name, value)| is_public_value(name) && value.is_not_null()) {
            continue;
        }
        for secret in parts(after, |part| part.marks().contains(Mark::Sensitive)) {
            let origin = Origin::Resource(address.resource.config().to_string());
            secrets.add_with_fields(&origin, &NamedSecret::new("", &secret.text));
        }
    }
}
