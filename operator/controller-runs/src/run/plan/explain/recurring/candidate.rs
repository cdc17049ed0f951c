//! Describes a planned change by the attributes that could make it return. Pure.

use std::{
    collections::{BTreeMap, BTreeSet},
    iter,
};

use ashlar_config::Tree;
use ashlar_plan::{Action, Change, OutputChange, Plan, Schemas, digest::keyed_hash, values_at};
use ashlar_value::{Value, schema::Attribute};

use crate::run::plan::explain::attributes::{attribute_at, is_read_only, schema_of};

/// A change of an object that does not revert drift, or the change of an output.
pub(super) struct Candidate<'p> {
    pub(super) target: Target<'p>,
    /// The arguments whose new values are unknown until the apply.
    pub(super) unknown: BTreeSet<String>,
    /// The arguments that get a known new value.
    pub(super) known: BTreeSet<String>,
    /// The changed attributes that the provider computes.
    pub(super) computed: BTreeSet<String>,
}

#[derive(Clone, Copy)]
pub(super) enum Target<'p> {
    Resource(&'p Change),
    Output(&'p str, &'p OutputChange),
}

impl<'p> Candidate<'p> {
    /// `drifted` has the attributes that the change only returns to their stored values.
    pub(super) fn of_change(
        change: &'p Change,
        drifted: Option<&BTreeSet<String>>,
        schemas: &Schemas,
        tree: Option<&Tree>,
    ) -> Self {
        let mut candidate = Self::new(Target::Resource(change));
        let block = schema_of(change, schemas);
        let config = tree.and_then(|tree| tree.resource(&change.address.resource.config()));
        let is_configured = |path: &str| {
            let mut attributes = config.iter().flat_map(|config| &config.body.decoded().attributes);
            attributes.any(|attribute| &*attribute.name.name == path)
        };

        for path in change.changed_paths(schemas) {
            if drifted.is_some_and(|drifted| drifted.contains(&path)) {
                continue;
            }
            let attribute = block.and_then(|block| attribute_at(block, &path));
            let is_unknown = values_at(&change.after, &path)
                .iter()
                .any(|(_, leaf)| !leaf.is_known());
            let may_be_computed = |attribute: &Attribute| attribute.computed && !is_configured(&path);

            if attribute.is_some_and(is_read_only) || (is_unknown && attribute.is_some_and(may_be_computed)) {
                candidate.computed.insert(path);
            } else {
                candidate.add_argument(path, &change.before, &change.after);
            }
        }
        candidate
    }

    pub(super) fn of_output(name: &'p str, change: &'p OutputChange) -> Self {
        let mut candidate = Self::new(Target::Output(name, change));
        candidate.add_argument(String::new(), &change.before, &change.after);
        candidate
    }

    fn new(target: Target<'p>) -> Self {
        Self {
            target,
            unknown: BTreeSet::new(),
            known: BTreeSet::new(),
            computed: BTreeSet::new(),
        }
    }

    /// An argument is both known and unknown if, for example, one tag has a timestamp and another one changes too.
    fn add_argument(&mut self, path: String, before: &Value, after: &Value) {
        let (known, unknown): (Vec<_>, Vec<_>) = values_at(after, &path)
            .into_iter()
            .partition(|(_, leaf)| leaf.is_known());
        let mut previous = values_at(before, &path);
        previous.retain(|(position, _)| !unknown.iter().any(|(parent, _)| position.starts_with(parent)));

        if unknown.is_empty() || previous != known {
            self.known.insert(path.clone());
        }
        if !unknown.is_empty() {
            self.unknown.insert(path);
        }
    }

    /// The address, or `output.NAME`.
    pub(super) fn name(&self) -> String {
        match self.target {
            Target::Resource(change) => change.address.to_string(),
            Target::Output(name, _) => format!("output.{name}"),
        }
    }

    /// The attributes that cause the change.
    pub(super) fn attributes(&self) -> BTreeSet<String> {
        let arguments = &self.known | &self.unknown;
        if arguments.is_empty() {
            self.computed.clone()
        } else {
            arguments
        }
    }

    /// Whether the provider plans an update although no argument changes. A replacement without one is a renewal.
    pub(super) fn is_update_without_arguments(&self) -> bool {
        let is_update = matches!(self.target, Target::Resource(change) if change.action == Action::Update);
        is_update && self.known.is_empty() && self.unknown.is_empty()
    }

    fn before_and_after(&self) -> (&'p Value, &'p Value) {
        match self.target {
            Target::Resource(change) => (&change.before, &change.after),
            Target::Output(_, change) => (&change.before, &change.after),
        }
    }

    /// Describes each known new value with its hash. An update without any is described by its attributes.
    pub(super) fn describe_values(&self, key: &[u8]) -> Vec<String> {
        if self.known.is_empty() {
            return vec![format!("{} {:?}", self.name(), self.attributes())];
        }

        let after = self.before_and_after().1;
        let describe = |path: &String| {
            let hashes = hash_values(after, &[path.clone()].into(), key);
            format!("{} {path} = {hashes}", self.name())
        };
        self.known.iter().map(describe).collect()
    }

    /// Limits a creation to its arguments with text, which are those that servers normalize.
    pub(super) fn with_only_texts(mut self) -> Option<Self> {
        let after = self.before_and_after().1;
        let has_text = |path: &String| {
            known_values(after, path)
                .iter()
                .any(|(_, leaf)| leaf.as_str().is_some())
        };
        self.known.retain(has_text);
        (!self.known.is_empty()).then_some(self)
    }

    /// Whether each known new value is yet another one in the plan `later`.
    pub(super) fn differs_in(&self, later: &Plan) -> bool {
        let other = match self.target {
            Target::Resource(change) => {
                let object = (&change.address, None);
                let index = later
                    .changes
                    .binary_search_by_key(&object, |other| (&other.address, other.deposed));
                index.ok().map(|index| &later.changes[index].after)
            }
            Target::Output(name, _) => later.outputs.get(name).map(|other| &other.after),
        };
        let (before, after) = self.before_and_after();
        other.is_some_and(|other| self.known.iter().all(|path| varies(before, after, other, path)))
    }
}

/// Whether every value at `path` that changes from `before` to `after` changes again in `later`. For example, a timestamp
/// in one tag does not make the change of another tag recur.
fn varies(before: &Value, after: &Value, later: &Value, path: &str) -> bool {
    let added = difference(after, before, path);
    let varying = BTreeSet::from_iter(difference(after, later, path));
    let unknown = values_at(after, path).len() - known_values(after, path).len();

    !added.is_empty()
        && added.iter().all(|leaf| varying.contains(leaf))
        && difference(before, after, path).len() <= added.len() + unknown
}

/// The positions and hashes of the known values at `path` that `one` has and `other` lacks. The positions have no indexes,
/// because a new value can move within a set.
fn difference(one: &Value, other: &Value, path: &str) -> Vec<(String, String)> {
    let leaves = |object| {
        let leaves = known_values(object, path).into_iter();
        leaves.map(|(position, leaf)| (without_indexes(&position), keyed_hash(b"", &leaf)))
    };

    let mut surplus = BTreeMap::<_, isize>::new();
    leaves(one).for_each(|leaf| *surplus.entry(leaf).or_default() += 1);
    leaves(other).for_each(|leaf| *surplus.entry(leaf).or_default() -= 1);
    let repeated = |(leaf, count): (_, isize)| iter::repeat_n(leaf, count.try_into().unwrap_or(0));
    surplus.into_iter().flat_map(repeated).collect()
}

fn without_indexes(position: &str) -> String {
    let steps = position.split('[');
    let steps = steps.map(|step| step.trim_start_matches(|letter: char| letter.is_ascii_digit()));
    steps.collect::<Vec<_>>().join("[")
}

fn known_values(object: &Value, path: &str) -> Vec<(String, Value)> {
    let mut values = values_at(object, path);
    values.retain(|(_, leaf)| leaf.is_known());
    values
}

/// Keyed hashes of the known values at `paths`.
pub(super) fn hash_values(object: &Value, paths: &BTreeSet<String>, key: &[u8]) -> String {
    let values = paths.iter().flat_map(|path| known_values(object, path));
    values
        .map(|(position, leaf)| position + &keyed_hash(key, &leaf))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each version is a list of words.
    fn check(versions: [&str; 3]) -> bool {
        let [before, after, later] =
            versions.map(|words| Value::tuple(words.split(' ').map(Value::string).collect()));
        varies(&before, &after, &later, "")
    }

    #[test]
    fn a_varying_value_does_not_hide_another_change() {
        assert!(check(["t1 old", "t2 old", "t3 old"]));
        assert!(check(["t1 old", "old t2", "t3 old"]));
        assert!(!check(["t1 old", "t2 new", "t3 new"]));
        assert!(!check(["t1 old", "t2", "t3"]));
        assert!(!check(["t1 old", "t2 old old", "t3 old old"]));
        assert!(!check(["a b", "b a", "b a"]));
    }
}
