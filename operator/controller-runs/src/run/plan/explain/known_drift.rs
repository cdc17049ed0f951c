//! Recognizes drift that is already in the state. Pure.
//!
//! An apply saves every refreshed value, even drift that it does not correct: ignored drift, drift in `Observe` mode,
//! and drift whose correction fails. A later plan that reverts such a value would look like the result of an edit.
//!
//! The *baseline* is the data that is stored with the state for later plans to compare with. It includes the *known
//! drift*: for each drifted attribute in the state, a hash of the value before the drift. The baseline has a size
//! limit, and drift that does not fit is *forgotten*.
//!
//! For example, `size` drifts from 1 to 2, and an apply saves the 2. The baseline then has the hash of 1. A later plan
//! that changes `size` to 1 matches that hash, and so reverts drift. A plan that changes `size` to 3 follows an edit.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_api::DriftIgnore;
use ashlar_controller_model::{changes::ignored_drift::is_ignored, states::baseline::KnownDrift};
use ashlar_plan::{
    Action, Change, Drifted, Mode, Plan, Schemas,
    digest::{keyed_bytes, keyed_hash},
    values_at,
};
use ashlar_value::{Data, Mark, Value};

/// Takes the place of an attribute path if the drift is that the whole object is missing.
const WHOLE_OBJECT: &str = "";
/// Separates the hash of a sensitive value from the fingerprint of the key that produced the hash.
const KEY_SEPARATOR: char = '@';

/// The drift that a baseline remembers.
pub(super) struct DriftMemory<'a> {
    pub(super) known: &'a KnownDrift,
    /// The first address with forgotten drift. This address, and any that sorts after it, may have drift that `known`
    /// lacks.
    pub(super) forgotten: Option<&'a str>,
    /// The Workspace's hash key.
    pub(super) key: &'a [u8],
}

impl DriftMemory<'_> {
    /// The known drift that the plan reverts.
    pub(super) fn reverted_by(&self, plan: &Plan, schemas: &Schemas) -> Vec<Drifted> {
        if (self.known.is_empty() && self.forgotten.is_none()) || plan.options.mode != Mode::Normal {
            return Vec::new();
        }

        let changes = plan
            .changes
            .iter()
            .filter(|change| change.action != Action::NoOp && change.deposed.is_none());
        let reverted = changes.filter_map(|change| {
            let attributes = self.reverted_attributes(plan, schemas, change)?;
            let address = change.address.clone();
            Some(Drifted { address, attributes })
        });
        reverted.collect()
    }

    /// The attributes whose known drift `change` reverts, or `None` if it reverts nothing.
    ///
    /// The set is empty if the change creates an object that was missing.
    fn reverted_attributes(
        &self,
        plan: &Plan,
        schemas: &Schemas,
        change: &Change,
    ) -> Option<BTreeSet<String>> {
        let address = change.address.to_string();
        let known = self.known.get(&address);
        let is_forgotten = self.forgotten.is_some_and(|first| first <= address.as_str());
        if change.action == Action::Create {
            let was_missing = known.is_some_and(|hashes| hashes.contains_key(WHOLE_OBJECT));
            return (is_forgotten || was_missing).then(BTreeSet::new);
        }

        let may_update = change.action == Action::Update || change.action.is_replace();
        let attributes = if is_forgotten && may_update {
            change.changed_paths(schemas)
        } else {
            let hashes = known?;
            let mut changed = change.changed_paths(schemas);
            let swapped = change.swapped_blocks(schemas);
            changed.retain(|path| {
                hashes
                    .get(path)
                    .is_some_and(|stored| may_match(stored, &self.hash(plan, &change.after, path, &swapped)))
            });
            changed
        };
        if attributes.is_empty() {
            None
        } else {
            Some(attributes)
        }
    }

    /// The known drift to store once the plan's refreshed state is saved.
    ///
    /// `reverted` is the drift that the plan reverts. `preserved` has the ignore rules with `preserve: true`, whose
    /// attributes retain their drifted values.
    pub(super) fn after<'d>(
        &self,
        plan: &Plan,
        schemas: &Schemas,
        reverted: impl Iterator<Item = &'d Drifted>,
        preserved: &[DriftIgnore],
    ) -> KnownDrift {
        if plan.options.mode == Mode::Destroy {
            return KnownDrift::new();
        }
        let is_refresh = plan.options.mode == Mode::RefreshOnly;
        let is_unplanned = |address: &str, path: &str| is_refresh || is_ignored(preserved, address, path);

        // A complete plan contains every change that the configuration requires. After such a plan, earlier drift
        // remains only in the attributes that the plan leaves as they are.
        let mut known = self.known.clone();
        known.retain(|address, paths| {
            paths.retain(|path, _| !plan.is_complete() || is_unplanned(address, path));
            !paths.is_empty()
        });

        // Add the new drift that the plan leaves in place. An earlier hash is not replaced, because it describes the
        // value before any drift.
        if is_refresh || !preserved.is_empty() {
            for drift in &plan.drift {
                let address = drift.address.to_string();
                let swapped = drift.swapped_blocks(schemas);
                for path in drifted_paths(drift, schemas) {
                    if is_unplanned(&address, &path) {
                        let hash = self.hash(plan, &drift.before, &path, &swapped);
                        let hashes = known.entry(address.clone()).or_default();
                        hashes.entry(path).or_insert(hash);
                    }
                }
            }
        }
        if is_refresh {
            return known;
        }

        // Add the drift that the plan reverts, because it stays in the state if the correction fails.
        let planned = current_changes(plan);
        for Drifted { address, attributes } in reverted {
            let Some(change) = planned.get(address) else {
                continue;
            };
            let swapped = change.swapped_blocks(schemas);
            let missing = attributes.is_empty().then(|| WHOLE_OBJECT.to_owned());
            let hashes = attributes.iter().cloned().chain(missing).map(|path| {
                let hash = self.hash(plan, &change.after, &path, &swapped);
                (path, hash)
            });
            known.entry(address.to_string()).or_default().extend(hashes);
        }
        known
    }

    /// Hashes the values at `path` in `object`.
    ///
    /// A value that is not sensitive is hashed with the state's lineage as the key, so that the hash stays valid in a
    /// restored Workspace. A sensitive value is hashed with the Workspace's key, and the hash ends with a fingerprint
    /// of that key.
    ///
    /// `swapped` has the paths of empty blocks that replace each other, as when `action { allow {} }` becomes
    /// `action { block {} }`. Such a block has no values to hash, so the hash also covers which parent blocks contain
    /// it.
    fn hash(&self, plan: &Plan, object: &Value, path: &str, swapped: &BTreeSet<String>) -> String {
        let name = path.split('.').next().unwrap_or(path);
        let Some(attribute) = object.as_entries().and_then(|attributes| attributes.get(name)) else {
            return String::new();
        };
        let (key, suffix) = if attribute.marks_deep().contains(Mark::Sensitive) {
            let fingerprint = keyed_bytes(self.key, b"known drift");
            (self.key, format!("{KEY_SEPARATOR}{fingerprint:.8}"))
        } else {
            (plan.previous_state.lineage.as_bytes(), String::new())
        };

        let values = values_at(object, path).into_iter();
        let mut text: String = values
            .map(|(position, value)| position + &keyed_hash(key, &value))
            .collect();
        if swapped.contains(path) {
            text += &block_layout(object, path);
        }
        format!("{:.16}{suffix}", keyed_bytes(key, text.as_bytes()))
    }
}

/// Whether two hashes may be of the same value. Hashes with different keys cannot be compared, so they count as a
/// match. The key differs after a Workspace is renamed, for example.
fn may_match(stored: &str, planned: &str) -> bool {
    match (
        stored.split_once(KEY_SEPARATOR),
        planned.split_once(KEY_SEPARATOR),
    ) {
        (Some((_, stored_key)), Some((_, key))) if stored_key != key => true,
        // An earlier release stored no fingerprint.
        (None, Some((hash, _))) => stored == hash,
        _ => stored == planned,
    }
}

/// Describes the blocks along a path, with a pair of braces for each. The text is part of stored hashes.
pub(super) fn block_layout(object: &Value, path: &str) -> String {
    let names: Vec<_> = path.split('.').collect();
    layout_along(object, &names)
}

fn layout_along(value: &Value, path: &[&str]) -> String {
    match value.data() {
        Data::Object(members) => {
            let nested = path
                .split_first()
                .and_then(|(name, rest)| Some(layout_along(members.get(*name)?, rest)));
            format!("{{{}}}", nested.unwrap_or_default())
        }
        Data::Map(_, entries) => entries.values().map(|entry| layout_along(entry, path)).collect(),
        _ => {
            let items = value.as_items().unwrap_or_default();
            items.iter().map(|item| layout_along(item, path)).collect()
        }
    }
}

/// The paths that have drifted in an entry of `plan.drift`. For a missing object, the only path is `WHOLE_OBJECT`.
pub(super) fn drifted_paths(drift: &Change, schemas: &Schemas) -> BTreeSet<String> {
    if drift.action == Action::Delete {
        return BTreeSet::from([WHOLE_OBJECT.to_owned()]);
    }
    drift.drifted_paths(schemas)
}

/// The changes of the objects that are not deposed, by address.
pub(super) fn current_changes(plan: &Plan) -> BTreeMap<&ResourceInstance, &Change> {
    let current = plan.changes.iter().filter(|change| change.deposed.is_none());
    current.map(|change| (&change.address, change)).collect()
}

#[cfg(test)]
pub(crate) mod tests {
    use std::sync::Arc;

    use ashlar_addr::{InstanceKey, Module, Provider, ProviderConfig};
    use ashlar_api::ChangeSet;
    use ashlar_plan::Options;
    use ashlar_state::State;
    use ashlar_value::{
        Marks, json,
        schema::{Block, NestedBlock, Nesting, ProviderSchema, Schema},
    };

    use super::*;
    use crate::run::plan::explain::{
        cause::{CauseEvidence, DriftScope},
        drift::tests::plan_without_changes,
    };

    const ALLOW: &str = r#"{"action": [{"allow": [{}], "block": []}]}"#;
    const BLOCK: &str = r#"{"action": [{"allow": [], "block": [{}]}]}"#;

    fn schema() -> Schema {
        let parent = |names: &[&str], block: Block| {
            let nested = NestedBlock {
                nesting: Nesting::List,
                block,
                min_items: 0,
                max_items: 1,
            };
            Block {
                blocks: names
                    .iter()
                    .map(|name| (Arc::from(*name), nested.clone()))
                    .collect(),
                ..Block::default()
            }
        };
        Schema {
            block: parent(&["action"], parent(&["allow", "block"], Block::default())),
            ..Schema::default()
        }
    }

    pub(crate) fn update(before: &str, after: &str) -> Change {
        let object = |text: &str| json::decode(text.as_bytes(), &schema().block.ty()).unwrap();
        Change {
            address: "kiln_pot.a".parse().unwrap(),
            deposed: None,
            previous_address: None,
            importing: None,
            provider: ProviderConfig {
                module: Module::root(),
                provider: Provider::implied("kiln"),
                alias: None,
                key: InstanceKey::None,
            },
            action: Action::Update,
            reason: None,
            before: object(before),
            after: object(after),
            replace_paths: Vec::new(),
            private: Arc::default(),
            before_identity: None,
            after_identity: None,
            depose_as: None,
            dependencies: Arc::default(),
            create_before_destroy: false,
        }
    }

    fn schemas() -> Schemas {
        let provider = ProviderSchema {
            resources: [(Arc::from("kiln_pot"), schema())].into(),
            ..ProviderSchema::default()
        };
        Schemas::from([(Provider::implied("kiln"), Arc::new(provider))])
    }

    #[test]
    fn swapping_another_block_does_more_than_restore() {
        let (allow, block) = (
            r#"{"allow": [{}], "block": []}"#,
            r#"{"allow": [], "block": [{}]}"#,
        );
        let pair = |first, second| format!(r#"{{"action": [{first}, {second}]}}"#);
        let mut plan = plan_without_changes(Options::default(), State::default());
        plan.drift = vec![update(&pair(allow, allow), &pair(block, allow))];
        plan.changes = vec![update(&pair(block, allow), &pair(allow, block))];
        assert!(!DriftScope::new(&plan, &schemas(), Vec::new()).only_restores_values());
    }

    #[test]
    fn drift_that_can_no_longer_be_compared_still_counts() {
        let (schemas, none) = (schemas(), KnownDrift::new());
        let sensitive = |change: Change| {
            let attributes = change.after.as_entries().unwrap().iter();
            let marked =
                attributes.map(|(name, value)| (name.clone(), value.clone().with_marks(Marks::SENSITIVE)));
            let after = Value::object_of(marked.collect());
            Change { after, ..change }
        };
        let mut plan = plan_without_changes(Options::default(), State::default());
        plan.changes = vec![update(BLOCK, ALLOW)];
        for (forgotten, expected) in [(None, 0), (Some("kiln_pot.a"), 1), (Some("kiln_pot.b"), 0)] {
            let memory = DriftMemory {
                known: &none,
                forgotten,
                key: b"key",
            };
            assert_eq!(
                memory.reverted_by(&plan, &schemas).len(),
                expected,
                "{forgotten:?}"
            );
        }

        let hash = |key: &[u8], after: &str| {
            let memory = DriftMemory {
                known: &none,
                forgotten: None,
                key,
            };
            memory.hash(
                &plan,
                &sensitive(update(BLOCK, after)).after,
                "action",
                &BTreeSet::from(["action".to_owned()]),
            )
        };
        let stored = hash(b"former", ALLOW);
        assert!(may_match(&stored, &hash(b"renamed", ALLOW)));
        assert!(may_match(&stored[..16], &stored));
        assert!(!may_match(&stored, &hash(b"former", r#"{"action": []}"#)));
    }

    #[test]
    fn reverting_swapped_blocks_is_a_correction() {
        let schemas = schemas();
        let mut plan = plan_without_changes(Options::default(), State::default());
        plan.drift = vec![update(ALLOW, BLOCK)];
        plan.changes = vec![update(BLOCK, ALLOW)];
        let scope = DriftScope::new(&plan, &schemas, Vec::new());
        assert!(scope.only_restores_values());
        assert!(
            scope
                .causes(&CauseEvidence::Dependencies, &ChangeSet::new())
                .is_correction
        );
        let reverted = scope.reverted;
        assert_eq!(
            Vec::from_iter(&reverted[0].attributes),
            ["action.allow", "action.block"]
        );

        // The drift is still recognized after it is saved in the state.
        let empty = DriftMemory {
            known: &KnownDrift::new(),
            forgotten: None,
            key: b"key",
        };
        let known = empty.after(&plan, &schemas, reverted.iter(), &[]);
        let memory = DriftMemory {
            known: &known,
            ..empty
        };
        plan.drift.clear();
        assert_eq!(memory.reverted_by(&plan, &schemas), reverted);
        // The opposite swap comes from the configuration.
        plan.changes = vec![update(ALLOW, BLOCK)];
        assert!(memory.reverted_by(&plan, &schemas).is_empty());
    }
}
