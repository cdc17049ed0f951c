//! The bound settings of a plan, and their comparisons. The plan's notes store them, so these types are a stored format.
//!
//! A provider setting is *bound* if the approval fixes its value, and the plan stores only a keyed hash of it. `bind`
//! creates these types. The apply checks its providers with [`BoundDestinations::contradictions`], and selects their
//! arguments with [`BoundDestinations::combine`]. The other comparisons are between two plans.
//!
//! A *block* is a provider configuration or a *read*, which is a data source or an ephemeral resource that supplies a
//! provider's arguments. A *destination* is a setting that selects what a provider reaches, such as a host, an account
//! or a role.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
};

use ashlar_controller_model::reporting::message::join_truncated;
use ashlar_destination::Kind;
use ashlar_plan::Plan;
use ashlar_provenance::Block;
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Value, ops::OpError};
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};

use super::facts::{Facts, has_prefix, hash_texts};

const MAX_LIST_BYTES: usize = 300;

/// What an approval of a plan binds: the hashes of its provider settings, each with the rule that its apply follows.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::run) struct BoundDestinations {
    /// The destinations that come from Secrets, as `Destinations::secrets` describes them.
    pub(in crate::run) secrets: BTreeMap<String, String>,
    /// By the address of each provider configuration that the apply uses, and of each read that supplies one.
    pub(in crate::run) blocks: BTreeMap<String, BoundArguments>,
    /// The names of the settings that have changed since an earlier plan that was not applied. This includes the names
    /// in that plan's own `moved`. The digest does not cover this field.
    pub(in crate::run) moved: BTreeSet<String>,
}

/// The bound settings of one provider configuration or read.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::run) struct BoundArguments {
    /// By a keyed hash of their position in the arguments.
    pub(super) settings: BTreeMap<String, Setting>,
    /// The paths of the arguments that can have any value during the apply.
    pub(super) unbound: BTreeMap<String, Unbound>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Setting {
    /// The path of its argument.
    pub(super) path: String,
    pub(super) rule: Rule,
    pub(super) hash: String,
    /// Whether the setting is a *location*, such as a host, a region or an account.
    pub(super) is_location: bool,
    /// If the setting is a role that an ephemeral variable supplies, the name of that variable. A preview may use another
    /// role, so the digest covers the Workspace's value of the variable instead of `hash`.
    pub(super) variable: Option<String>,
}

/// How the apply treats a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Rule {
    /// It follows from the configuration and the variables, which the digest covers.
    Configured,
    /// The apply evaluates it again, and stops if it differs from the plan's value.
    Compared,
    /// The apply would read another value than the plan did, so it uses the plan's.
    Planned,
    /// A tag that differs at every read. The apply uses the plan's, because the planned objects contain it.
    PlannedTag,
    /// A user name that a data source issues together with its password. The apply accepts any value.
    Issued,
    /// It differs at every read, so the apply accepts any value.
    Varying,
}

/// Why an argument cannot be bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(in crate::run) enum Unbound {
    /// It is not known until the apply.
    Unknown,
    /// It depends on `terraform.applying`.
    Applying,
    /// It differs at every read.
    Varying,
}

impl Rule {
    /// Whether the approval fixes the setting's value through its hash.
    pub(super) fn is_bound(self) -> bool {
        matches!(self, Self::Compared | Self::Planned)
    }
}

impl Setting {
    /// What the digest covers of the setting `id`, if anything.
    fn for_digest(&self, id: &str, variables: &BTreeMap<String, String>) -> Option<Json> {
        match (&self.variable, self.rule) {
            (_, Rule::Configured | Rule::Issued) => None,
            (_, Rule::Varying | Rule::PlannedTag) => Some(json!([id])),
            (Some(name), _) => Some(json!([id, name, variables.get(name)])),
            (None, Rule::Compared | Rule::Planned) => Some(json!([id, self.hash])),
        }
    }
}

/// A setting that two plans bind to different values.
struct Difference<'a> {
    block: &'a str,
    own: &'a Setting,
    other: &'a Setting,
}

impl BoundArguments {
    pub(super) fn is_unbound(&self, path: &str) -> bool {
        self.unbound.keys().any(|unbound| has_prefix(path, unbound))
    }

    /// Whether the apply of the plan with these arguments would accept the `other` ones.
    fn accepts(&self, other: &Self) -> bool {
        let mut required = self.settings.iter().filter(|(_, own)| own.rule.is_bound());
        let has_required = required.all(|(id, _)| other.settings.contains_key(id));
        let is_accepted = |(id, setting): (&String, &Setting)| match self.settings.get(id) {
            Some(own) => !own.rule.is_bound() || own.hash == setting.hash,
            None => self.is_unbound(&setting.path),
        };
        has_required && other.settings.iter().all(is_accepted)
    }
}

impl BoundDestinations {
    /// What the digest covers. `variables` is `Destinations::variables` of the Workspace.
    pub(in crate::run) fn for_digest(&self, variables: &BTreeMap<String, String>) -> Json {
        let mut blocks = Vec::new();
        for (block, bound) in &self.blocks {
            let settings: Vec<_> = bound
                .settings
                .iter()
                .filter_map(|(id, setting)| setting.for_digest(id, variables))
                .collect();
            blocks.push(json!([block, settings, bound.unbound]));
        }
        json!([self.secrets, blocks])
    }

    /// A hash of what `plan` has read that its apply reads again: these settings, and which objects are missing.
    pub(in crate::run) fn readings(&self, plan: &Plan, keys: &WorkspaceKeys) -> String {
        let missing = Vec::from_iter(plan.vanished().iter().map(|(address, _)| address.to_string()));
        let readings = json!(["readings", self.for_digest(&BTreeMap::new()), missing]);
        format!("{:.32}", keys.keyed_hash(readings.to_string().as_bytes()))
    }

    /// The names of the environment variables and files from Secrets whose destinations differ from those in `current`.
    pub(in crate::run) fn changed_secrets(&self, current: &BTreeMap<String, String>) -> BTreeSet<String> {
        let names = self.secrets.keys().chain(current.keys());
        names
            .filter(|name| self.secrets.get(*name) != current.get(*name))
            .cloned()
            .collect()
    }

    /// Like [`Self::changed_arguments`], together with the settings from Secrets.
    pub(in crate::run) fn changes(&self, earlier: &Self, only_locations: bool) -> BTreeSet<String> {
        let mut names = self.changed_arguments(earlier, only_locations);
        names.extend(earlier.changed_secrets(&self.secrets));
        names
    }

    /// The names of the arguments that both plans bind, but to different values. With `only_locations`, only locations
    /// are compared.
    pub(in crate::run) fn changed_arguments(&self, earlier: &Self, only_locations: bool) -> BTreeSet<String> {
        self.differences(earlier)
            .filter(|difference| difference.own.is_location || !only_locations)
            .map(|difference| label(difference.block, &difference.own.path))
            .collect()
    }

    /// Whether the apply of this plan would have accepted the destinations of `remainder`, which is the plan that was
    /// created after that apply was interrupted.
    pub(in crate::run) fn accepts(&self, remainder: &Self) -> bool {
        let is_accepted = |(block, theirs): (&String, &BoundArguments)| {
            self.blocks.get(block).is_some_and(|own| own.accepts(theirs))
        };
        self.secrets == remainder.secrets && remainder.blocks.iter().all(is_accepted)
    }

    /// Whether a setting has changed since the plan `pending`, in a way that the apply of `pending` would not notice.
    /// That is the case under `Rule::Planned`, where the apply uses the plan's value instead of comparing.
    pub(in crate::run) fn has_undetected_change(&self, pending: &Self) -> bool {
        self.differences(pending)
            .any(|difference| difference.other.rule == Rule::Planned)
    }

    fn differences<'s>(&'s self, other: &'s Self) -> impl Iterator<Item = Difference<'s>> {
        self.blocks.iter().flat_map(move |(block, bound)| {
            bound.settings.iter().filter_map(move |(id, setting)| {
                let theirs = other.blocks.get(block)?.settings.get(id)?;
                let differs =
                    setting.rule.is_bound() && theirs.rule.is_bound() && setting.hash != theirs.hash;
                differs.then_some(Difference {
                    block,
                    own: setting,
                    other: theirs,
                })
            })
        })
    }

    /// The names of the arguments that are not bound, although they are not credentials.
    pub(in crate::run) fn unbound_names(&self) -> BTreeMap<Unbound, BTreeSet<String>> {
        let mut names = BTreeMap::<_, BTreeSet<_>>::new();
        for (block, bound) in &self.blocks {
            let varying = bound
                .settings
                .values()
                .filter(|setting| setting.rule == Rule::Varying);
            let varying = varying.map(|setting| (&setting.path, &Unbound::Varying));
            let others = bound.unbound.iter();
            let others = others.filter(|(path, _)| !Kind::of_name(path).is_renewed());
            for (path, cause) in varying.chain(others) {
                names.entry(*cause).or_default().insert(label(block, path));
            }
        }
        names
    }

    /// The names of the arguments of a block that contradict the plan. An unknown argument is not a contradiction.
    ///
    /// `replaced` has pairs of a value that the plan's environment had, and the value that the apply identity has in its
    /// place. An argument may change from the first to the second.
    pub(in crate::run) fn contradictions(
        &self,
        block: &Block,
        arguments: &Value,
        replaced: &[(String, String)],
        keys: &WorkspaceKeys,
    ) -> BTreeSet<String> {
        let Some((address, bound)) = self.blocks.get_key_value(&block.to_string()) else {
            return BTreeSet::new();
        };
        let facts = Facts::of(block, arguments, keys);
        let is_replaced = |id: &str, setting: &Setting| {
            let hash = |text| hash_texts(std::slice::from_ref(text), keys);
            let mut pairs = replaced.iter();
            pairs.any(|(old, new)| hash(old) == setting.hash && facts.hash(id) == Some(&hash(new)))
        };

        // A block contradicts the plan if a compared setting has changed or is gone, or if it has a new setting in an
        // argument that is not exempt from binding.
        let changed = bound.settings.iter().filter(|(id, setting)| {
            setting.rule == Rule::Compared
                && facts.hash(id) != Some(&setting.hash)
                && !facts.is_unknown(&setting.path)
                && !is_replaced(id, setting)
        });
        let added = facts
            .known
            .iter()
            .filter(|(id, _)| !bound.settings.contains_key(*id));
        let added = added.map(|(_, fact)| fact.path.to_string());
        let added = added.filter(|path| !bound.is_unbound(path));

        let paths = changed.map(|(_, setting)| setting.path.clone()).chain(added);
        paths.map(|path| label(address, &path)).collect()
    }

    /// The arguments with which the apply configures a provider. `planned` has the plan's arguments, and `renewed` has
    /// those that the apply has evaluated again.
    ///
    /// The result is `renewed`, except where a setting under `Rule::Planned` or `Rule::PlannedTag` has changed. The
    /// whole argument with that setting is then taken from `planned`. If the setting is unchanged, the renewed argument
    /// is used, because an argument such as a URL can also contain a new password.
    pub(in crate::run) fn combine(
        &self,
        block: &Block,
        planned: &Value,
        renewed: Value,
        keys: &WorkspaceKeys,
    ) -> Value {
        let facts = LazyCell::new(|| Facts::of(block, &renewed, keys));
        let settings = self
            .blocks
            .get(&block.to_string())
            .into_iter()
            .flat_map(|bound| &bound.settings);
        let settings = settings.filter(|(id, setting)| {
            matches!(setting.rule, Rule::Planned | Rule::PlannedTag) && facts.hash(id) != Some(&setting.hash)
        });
        let paths: BTreeSet<_> = settings.map(|(_, setting)| setting.path.as_str()).collect();
        // This ends the borrow of `renewed`.
        drop(facts);
        if paths.is_empty() {
            return renewed;
        }

        let combined = renewed.transform::<OpError>(&mut |path, part| {
            if paths.contains(&*path.to_string()) {
                path.apply(planned)
            } else {
                Ok(part)
            }
        });
        combined.unwrap_or_else(|_| planned.clone())
    }
}

fn label(block: &str, path: &str) -> String {
    format!("{block} {}", path.trim_start_matches('.'))
}

/// Joins names for a message.
pub(in crate::run) fn list(names: impl IntoIterator<Item: ToString>) -> String {
    let names: Vec<_> = names.into_iter().map(|name| name.to_string()).collect();
    join_truncated(&names, ", ", MAX_LIST_BYTES)
}
