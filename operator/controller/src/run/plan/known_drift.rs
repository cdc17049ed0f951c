//! Recognizes drift that is already in the state. Pure.
//!
//! An apply saves every refreshed value, including those that it does not correct: ignored drift, drift in `Observe` mode, and
//! drift whose correction fails. Reverting such a value would then look like a change to the configuration.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_api::DriftIgnore;
use ashlar_plan::{
    Action, Change, Drifted, Mode, Plan, Schemas,
    digest::{keyed_bytes, keyed_hash},
    values_at,
};
use ashlar_value::{Mark, Value};

use crate::model::{baseline::KnownDrift, ignored_drift::is_ignored};

/// The path of a missing object.
const WHOLE_OBJECT: &str = "";

pub(super) struct DriftMemory<'a> {
    pub(super) known: &'a KnownDrift,
    /// The Workspace's hash key.
    pub(super) key: &'a [u8],
}

impl DriftMemory<'_> {
    /// The known drift that the plan reverts.
    pub(super) fn reverted_by(&self, plan: &Plan, schemas: &Schemas) -> Vec<Drifted> {
        if self.known.is_empty() || plan.options.mode != Mode::Normal {
            return Vec::new();
        }
        let reverted = |change: &Change| {
            let known = self.known.get(&change.address.to_string())?;
            let mut attributes = BTreeSet::new();
            if change.action == Action::Create {
                known.get(WHOLE_OBJECT)?;
            } else {
                attributes = change.changed_paths(schemas);
                attributes.retain(|path| known.get(path) == Some(&self.hash(plan, &change.after, path)));
                attributes.first()?;
            }
            let address = change.address.clone();
            Some(Drifted { address, attributes })
        };
        let changes = plan
            .changes
            .iter()
            .filter(|change| change.action != Action::NoOp && change.deposed.is_none());
        changes.filter_map(reverted).collect()
    }

    /// The drift to recognize once the plan's refreshed state is saved. The plan reverts `reverted`, and never what
    /// `preserved` selects.
    pub(super) fn after<'d>(
        &self,
        plan: &Plan,
        schemas: &Schemas,
        reverted: impl Iterator<Item = &'d Drifted>,
        preserved: &[DriftIgnore],
    ) -> KnownDrift {
        let is_refresh = plan.options.mode == Mode::RefreshOnly;
        let is_unplanned = |address: &str, path: &str| is_refresh || is_ignored(preserved, address, path);
        let mut known = match plan.options.mode {
            Mode::Destroy => return KnownDrift::new(),
            _ => self.known.clone(),
        };
        known.retain(|address, paths| {
            paths.retain(|path, _| !plan.is_complete() || is_unplanned(address, path));
            !paths.is_empty()
        });
        for drift in plan.drift.iter().filter(|_| is_refresh || !preserved.is_empty()) {
            let address = drift.address.to_string();
            for path in drifted_paths(drift, schemas)
                .into_iter()
                .filter(|path| is_unplanned(&address, path))
            {
                let hash = self.hash(plan, &drift.before, &path);
                known
                    .entry(address.clone())
                    .or_default()
                    .entry(path)
                    .or_insert(hash);
            }
        }
        let planned = current_changes(plan);
        for Drifted { address, attributes } in reverted.filter(|_| !is_refresh) {
            let Some(change) = planned.get(address) else {
                continue;
            };
            let missing = attributes.is_empty().then(|| WHOLE_OBJECT.to_owned());
            let hashes = attributes.iter().cloned().chain(missing).map(|path| {
                let hash = self.hash(plan, &change.after, &path);
                (path, hash)
            });
            known.entry(address.to_string()).or_default().extend(hashes);
        }
        known
    }

    /// The hash of a value that is not sensitive depends only on the state, so that it stays valid in a restored Workspace.
    fn hash(&self, plan: &Plan, object: &Value, path: &str) -> String {
        let name = path.split('.').next().unwrap_or(path);
        let Some(attribute) = object.as_entries().and_then(|attributes| attributes.get(name)) else {
            return String::new();
        };
        let key = match attribute.marks_deep().contains(Mark::Sensitive) {
            true => self.key,
            false => plan.previous_state.lineage.as_bytes(),
        };
        let values = values_at(object, path).into_iter();
        let text = String::from_iter(values.map(|(position, value)| position + &keyed_hash(key, &value)));
        format!("{:.16}", keyed_bytes(key, text.as_bytes()))
    }
}

/// The attributes that really changed in an entry of `plan.drift`.
pub(super) fn drifted_paths(drift: &Change, schemas: &Schemas) -> BTreeSet<String> {
    if drift.action == Action::Delete {
        return BTreeSet::from([WHOLE_OBJECT.to_owned()]);
    }
    let mut paths = drift.changed_paths(schemas);
    paths.retain(|path| values_at(&drift.before, path) != values_at(&drift.after, path));
    paths
}

pub(super) fn current_changes(plan: &Plan) -> BTreeMap<&ResourceInstance, &Change> {
    let current = plan.changes.iter().filter(|change| change.deposed.is_none());
    current.map(|change| (&change.address, change)).collect()
}
