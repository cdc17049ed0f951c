//! Finds the drift that a plan would revert or, in refresh-only mode, record.
//!
//! *Drift* is a difference between a stored object and the result of its refresh. The controller uses these queries to
//! explain why a plan has changes. Attributes are named by *dotted paths*, which have no keys or indexes: `rule.port`
//! covers the port of every `rule` block.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{Mode as ResourceMode, ResourceInstance};
use ashlar_value::{
    Data, Value,
    schema::{Block, Nesting},
};

use crate::{
    Action, Change, Mode, Plan, Schemas, model::schema_of, render::text::changed_attributes, unmarked,
};

/// A resource instance that was changed outside Ashlar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drifted {
    /// The instance.
    pub address: ResourceInstance,
    /// The attributes that changed, without keys or indexes. It is empty if the object no longer exists.
    pub attributes: BTreeSet<String>,
}

impl Plan {
    /// The drift that this plan reverts or records. A change from null to an empty value, or the reverse, is not drift.
    pub fn relevant_drift(&self, schemas: &Schemas) -> Vec<Drifted> {
        let current = self.changes.iter().filter(|change| change.deposed.is_none());
        let planned: BTreeMap<_, _> = current.map(|change| (&change.address, change)).collect();
        let managed = self
            .drift
            .iter()
            .filter(|drift| drift.address.resource.resource.mode == ResourceMode::Managed);

        let drifted = managed.filter_map(|drift| {
            let address = drift.address.clone();
            if drift.action == Action::Delete {
                return Some(Drifted {
                    address,
                    attributes: BTreeSet::new(),
                });
            }

            // A refresh-only plan records all drift. Any other plan acts only on the attributes that it changes.
            let mut attributes = drift.drifted_paths(schemas);
            if self.options.mode != Mode::RefreshOnly {
                let change = planned
                    .get(&address)
                    .filter(|change| change.action == Action::Update || change.action.is_replace());
                let reverted = change
                    .map(|change| change.changed_paths(schemas))
                    .unwrap_or_default();
                attributes.retain(|path| overlaps_any(path, &reverted));
            }
            (!attributes.is_empty()).then_some(Drifted { address, attributes })
        });
        drifted.collect()
    }

    /// Whether `drift` explains the whole plan: each change either reverts that drift, or updates a value that the
    /// revert makes unknown.
    pub fn is_explained_by(&self, drift: &[Drifted], schemas: &Schemas) -> bool {
        if self.options.mode == Mode::RefreshOnly {
            return true;
        }

        let instances: BTreeMap<_, _> = drift
            .iter()
            .map(|drifted| (&drifted.address, &drifted.attributes))
            .collect();
        let resources: BTreeSet<_> = instances
            .keys()
            .map(|address| address.resource.config())
            .collect();
        let is_explained = |change: &Change| {
            let drifted = instances.get(&change.address);
            if change.action == Action::Create || change.action == Action::Delete {
                return drifted.is_some();
            }

            let is_affected = drifted.is_some()
                || change
                    .dependencies
                    .iter()
                    .any(|resource| resources.contains(resource));
            if !is_affected || schema_of(change, schemas).is_none() {
                return false;
            }
            let is_reverted = |path: &str| drifted.is_some_and(|drifted| overlaps_any(path, drifted));
            let paths = change.changed_paths(schemas);
            paths
                .iter()
                .all(|path| is_reverted(path) || is_unknown_at(&change.after, path))
        };

        let mut changes = self
            .changes
            .iter()
            .filter(|change| change.is_effective() && change.action != Action::Read);
        changes.all(is_explained)
            && self
                .changed_outputs()
                .all(|output| !output.after.is_wholly_known())
    }
}

impl Change {
    /// The dotted paths of the attributes that differ between `before` and `after`, without keys or indexes.
    /// They include the [swapped blocks](Self::swapped_blocks).
    pub fn changed_paths(&self, schemas: &Schemas) -> BTreeSet<String> {
        let schema = schema_of(self, schemas);
        let mut paths = schema.map_or_else(BTreeSet::new, |schema| changed_attributes(self, schema));
        paths.extend(self.swapped_blocks(schemas));
        paths
    }

    /// The changed paths that a provider's normalization of null, empty and zero values does not explain.
    pub fn drifted_paths(&self, schemas: &Schemas) -> BTreeSet<String> {
        let swapped = self.swapped_blocks(schemas);
        let mut paths = self.changed_paths(schemas);
        paths.retain(|path| {
            swapped.contains(path) || values_at(&self.before, path) != values_at(&self.after, path)
        });
        paths
    }

    /// The dotted paths of empty blocks that replace each other, as when `action { allow {} }` becomes
    /// `action { block {} }`. Sensitive blocks are left out, because the paths would reveal their content.
    ///
    /// An empty block that only appears or only disappears is not a swap. Providers that use the legacy SDK add and
    /// remove such blocks although the remote object has not changed.
    pub fn swapped_blocks(&self, schemas: &Schemas) -> BTreeSet<String> {
        let mut paths = BTreeSet::new();
        if let Some(schema) = schema_of(self, schemas) {
            collect_swaps(&schema.block, &self.before, &self.after, "", &mut paths);
        }
        paths
    }
}

/// Adds the paths of the swapped blocks within one block, whose own path is `prefix`.
fn collect_swaps(schema: &Block, before: &Value, after: &Value, prefix: &str, paths: &mut BTreeSet<String>) {
    let mut added = Vec::new();
    let mut removed = Vec::new();
    for (name, nested) in &schema.blocks {
        let (Some(old), Some(new)) = (before.attr(name), after.attr(name)) else {
            continue;
        };
        if old == new || !old.marks().is_empty() || !new.marks().is_empty() {
            continue;
        }

        let path = format!("{prefix}{name}");
        let old_blocks = blocks_in(&old, nested.nesting);
        let new_blocks = blocks_in(&new, nested.nesting);
        if !nested.block.blocks.is_empty() {
            // The elements of a set have no keys. Skip those that are on both sides, and pair the rest by position.
            let is_set = nested.nesting == Nesting::Set;
            let old_changed = old_blocks
                .iter()
                .filter(|block| !is_set || !new_blocks.contains(block));
            let new_changed = new_blocks
                .iter()
                .filter(|block| !is_set || !old_blocks.contains(block));
            for (old, new) in old_changed.zip(new_changed) {
                collect_swaps(&nested.block, old, new, &format!("{path}."), paths);
            }
        }

        // A block without any values that appears or disappears is a candidate for a swap.
        match (old_blocks.is_empty(), new_blocks.is_empty()) {
            (true, false) if values_at(&new, "").is_empty() => added.push(path),
            (false, true) if values_at(&old, "").is_empty() => removed.push(path),
            _ => {}
        }
    }

    if !added.is_empty() && !removed.is_empty() {
        paths.extend(added.into_iter().chain(removed));
    }
}

/// The blocks in the value of a block type. An unknown collection counts as one block.
fn blocks_in(value: &Value, nesting: Nesting) -> Vec<&Value> {
    match (value.as_items(), value.as_entries()) {
        _ if value.is_null() => Vec::new(),
        (Some(items), _) => items.iter().collect(),
        (_, Some(entries)) if !nesting.is_one() => entries.values().collect(),
        _ => vec![value],
    }
}

/// The unmarked primitive and unknown values below a dotted path, with their positions. The empty path selects the whole
/// object. Null, empty and zero attributes are left out, because providers use them interchangeably.
///
/// For example, the path `rule.port` in `{rule = [{port = 80}, {port = 0}]}` gives `[(".rule[0].port", 80)]`.
pub fn values_at(object: &Value, path: &str) -> Vec<(String, Value)> {
    let names: Vec<&str> = path.split('.').filter(|name| !name.is_empty()).collect();
    let mut leaves = Vec::new();
    collect_leaves(&unmarked(object), &names, String::new(), &mut leaves);
    leaves
}

/// Whether a dotted attribute path is `parent` or is nested in it.
pub fn is_within(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether `path` is one of `others`, is nested in one, or contains one.
fn overlaps_any(path: &str, others: &BTreeSet<String>) -> bool {
    let mut others = others.iter();
    others.any(|other| is_within(path, other) || is_within(other, path))
}

fn is_unknown_at(value: &Value, path: &str) -> bool {
    values_at(value, path).iter().any(|(_, leaf)| !leaf.is_known())
}

/// Collects the primitive values below `path` with their keys. Null, empty and zero attributes all contribute nothing.
fn collect_leaves(value: &Value, path: &[&str], key: String, leaves: &mut Vec<(String, Value)>) {
    if let Data::Object(members) = value.data() {
        let rest = path.get(1..).unwrap_or_default();
        for (name, member) in members.iter() {
            let is_selected = path.first().is_none_or(|first| *first == &**name);
            if is_selected && !is_zero(member) {
                collect_leaves(member, rest, format!("{key}.{name}"), leaves);
            }
        }
    } else if let Some(entries) = value.as_entries() {
        for (name, entry) in entries {
            collect_leaves(entry, path, format!("{key}[{name:?}]"), leaves);
        }
    } else if let Some(items) = value.as_items() {
        for (index, item) in items.iter().enumerate() {
            collect_leaves(item, path, format!("{key}[{index}]"), leaves);
        }
    } else {
        leaves.push((key, value.clone()));
    }
}

fn is_zero(value: &Value) -> bool {
    match value.data() {
        Data::Null(_) => true,
        Data::String(text) => text.is_empty(),
        Data::Bool(flag) => !flag,
        Data::Number(number) => number.to_i64() == Some(0),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render::text::sample::{change, plan, schemas};

    /// The drifted attributes, if the state had `stored`, the provider returns `remote`, and the plan wants `desired`.
    fn drift(mode: Mode, stored: &str, remote: &str, desired: &str) -> Option<String> {
        let action = if remote == desired {
            Action::NoOp
        } else {
            Action::Update
        };
        let mut plan = plan(vec![change("kiln_pot.a", action, remote, desired)]);
        plan.options.mode = mode;
        plan.drift = vec![change("kiln_pot.a", Action::Update, stored, remote)];
        let drifted = plan.relevant_drift(&schemas()).pop()?;
        Some(Vec::from_iter(drifted.attributes).join(" "))
    }

    #[test]
    fn normalization_is_not_drift() {
        let normalized =
            r#"{"labels": {}, "parts": [], "note": "", "fired": false, "size": 0, "origin": {"quarry": ""}}"#;
        assert_eq!(drift(Mode::RefreshOnly, "{}", normalized, normalized), None);
        assert_eq!(drift(Mode::Normal, normalized, "{}", r#"{"size": 2}"#), None);
        for (stored, remote, attribute) in [
            (r#"{"fired": true}"#, r#"{"fired": false}"#, "fired"),
            ("{}", r#"{"labels": {"team": ""}}"#, "labels"),
            (
                r#"{"origin": {"depth": 1}}"#,
                r#"{"origin": {"depth": 2, "quarry": ""}}"#,
                "origin.depth",
            ),
        ] {
            assert_eq!(
                drift(Mode::RefreshOnly, stored, remote, remote).as_deref(),
                Some(attribute)
            );
        }
    }

    #[test]
    fn drift_does_not_explain_another_change_to_the_same_resource() {
        let (stored, remote) = (
            r#"{"id": "1", "size": 1, "name": "a"}"#,
            r#"{"id": "1", "size": 2, "name": "a"}"#,
        );
        for (name, expected) in [("a", true), ("b", false)] {
            let desired = format!(r#"{{"id": "?", "size": 1, "name": "{name}"}}"#);
            let mut plan = plan(vec![change("kiln_pot.a", Action::Update, remote, &desired)]);
            plan.drift = vec![change("kiln_pot.a", Action::Update, stored, remote)];
            assert_eq!(
                plan.is_explained_by(&plan.relevant_drift(&schemas()), &schemas()),
                expected
            );
        }
    }

    #[test]
    fn only_reverted_attributes_are_drift() {
        let (stored, remote) = (
            r#"{"size": 1, "note": "a", "name": "a"}"#,
            r#"{"size": 2, "note": "b", "name": "a"}"#,
        );
        assert_eq!(drift(Mode::Normal, stored, remote, remote), None);
        assert_eq!(
            drift(
                Mode::Normal,
                stored,
                remote,
                r#"{"size": 1, "note": "b", "name": "new"}"#
            )
            .as_deref(),
            Some("size")
        );
    }

    #[test]
    fn reordering_a_set_swaps_no_blocks() {
        let parent = |names: &[&str], nesting, block| {
            let nested = ashlar_value::schema::NestedBlock {
                nesting,
                block,
                min_items: 0,
                max_items: 0,
            };
            Block {
                blocks: names
                    .iter()
                    .map(|name| ((*name).into(), nested.clone()))
                    .collect(),
                ..Block::default()
            }
        };
        let verdicts = parent(&["allow", "block"], Nesting::List, Block::default());
        let schema = parent(&["rule"], Nesting::Set, verdicts);
        let swaps = |before: [(&str, &str); 2], after| {
            let [before, after] = [before, after].map(|rules| {
                let rules = rules.map(|(name, verdict)| {
                    let blocks = |kind| {
                        Value::tuple(Vec::from_iter(
                            (kind == verdict).then(|| Value::object(Vec::<(&str, Value)>::new())),
                        ))
                    };
                    Value::object([
                        ("name", Value::string(name)),
                        ("allow", blocks("allow")),
                        ("block", blocks("block")),
                    ])
                });
                Value::object([("rule", Value::tuple(rules.to_vec()))])
            });
            let mut paths = BTreeSet::new();
            collect_swaps(&schema, &before, &after, "", &mut paths);
            paths.len()
        };
        let before = [("a", "allow"), ("b", "block")];
        assert_eq!(swaps(before, [("b", "block"), ("c", "allow")]), 0);
        assert_eq!(swaps(before, [("b", "block"), ("c", "block")]), 2);
    }

    #[test]
    fn empty_blocks_are_drift_only_if_they_are_swapped() {
        let (rule, seal) = (r#"{"rule": [{}]}"#, r#"{"seal": [{}]}"#);
        for mode in [Mode::Normal, Mode::RefreshOnly] {
            assert_eq!(drift(mode, rule, seal, rule).as_deref(), Some("rule seal"));
            for normalized in [rule, seal, r#"{"rule": [{"port": 0, "via": ""}], "seal": [{}]}"#] {
                assert_eq!(drift(mode, "{}", normalized, "{}"), None);
                assert_eq!(drift(mode, normalized, "{}", normalized), None);
            }
        }
        assert_eq!(drift(Mode::Normal, rule, seal, seal), None);
    }
}
