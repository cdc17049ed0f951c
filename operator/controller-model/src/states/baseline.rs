//! The *baseline*: facts from the last apply or empty plan, which later plans use to explain their changes.
//!
//! The baseline is part of the record that is stored with the state, so it is a stored format. It answers questions that
//! the state itself cannot:
//!
//! - Does a change revert drift that an earlier apply saved to the state? See `drift`.
//! - Is an object gone, or does its provider now use another account? See `providers`.
//! - Was a change already applied with the same inputs? See `recent_changes`.
//! - Which outputs are *withheld*, because they contain a secret without being sensitive? See `withheld`.
//! - Has the configuration gained a setting such as `prevent_destroy` or `destroy = false` since the last apply? A
//!   destroy that uses the earlier configuration would ignore that setting, so it must stop. See `protected` and
//!   `destroy_settings`.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_api::PlanSettings;
use ashlar_plan::digest::keyed_bytes;
use ashlar_state::Object;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    hash::canonical,
    states::{recent_changes::RecentChanges, withheld::Withheld},
};

/// Keeps [`Baseline::kept_records`] below 10 KiB.
pub const MAX_KEPT_RECORDS: usize = 500;

/// The size limit of [`Baseline::drift`], which shares an annotation with the rest of the state record.
const MAX_DRIFT_BYTES: usize = 64 << 10;
const MAX_FORMER_OWNERS: usize = 16;
const MAX_ONCE_WITHHELD: usize = 200;

/// By address and attribute path, a hash of the value that the attribute had before it drifted. The empty path stands for an
/// object that was missing.
pub type KnownDrift = BTreeMap<String, BTreeMap<String, String>>;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Baseline {
    /// The drift that an apply saved to the state without correcting it, so that later plans still recognize it. If an
    /// object moves to another address, its entry moves too.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub drift: KnownDrift,
    /// The first address whose drift is in the state, but did not fit into `drift`. Any address that sorts after it may
    /// have unrecorded drift too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forgotten_drift: Option<String>,
    /// A keyed hash of the inputs of each provider configuration.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub providers: BTreeMap<String, String>,
    /// Like `providers`, without the identity and the environment. Recorded only with `spec.plan.minimalRefresh`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub provider_arguments: BTreeMap<String, String>,
    /// How many consecutive plans have had different `provider_arguments` than the plan before, up to a small limit.
    /// At that limit, plans no longer try a minimal refresh, which requires unchanged arguments.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub argument_changes: Option<u8>,
    /// The address of one resource that has `prevent_destroy`. Adding that argument needs no apply, so the last applied
    /// plan may lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protected: Option<String>,
    /// A short hash for each resource setting that a destroy must not ignore: `destroy = false`, or an action that a
    /// destroy triggers. As with `protected`, the last applied plan may lack these settings.
    ///
    /// A failed plan also adds hashes for `prevent_destroy`. If the configuration does not load, the plan searches its
    /// text for the settings.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub destroy_settings: BTreeSet<String>,
    /// The outputs that contain a secret without being sensitive. Each save of an apply updates this in the same write.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub withheld: Withheld,
    /// A keyed hash of the files that the last apply wrote and had to store for later runs, if there were any. A plan
    /// compares it with the stored files, to notice that they are lost. Until the apply has stored the files, the value
    /// is the word `unfinished`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub files: Option<String>,
    /// `NAMESPACE/NAME` of the deleted Workspace that created the last complete plan. It identifies the working
    /// directory of that plan, which differs between Workspaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub former_directory: Option<String>,
    /// Whether the state was last planned from a Flux artifact. After a plan from another source it is false, and only
    /// a plan without targets or exclusions makes it true again. `None` if no plan has recorded its source.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_from_flux: Option<bool>,
    /// The [`limits`] of the last plan that used a Flux artifact and had targets or exclusions. Set only while
    /// `is_from_flux` is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flux_limits: Option<String>,
    /// The names of the latest Workspaces that were deleted without destroying this state, newest first. Dependents may
    /// still use those names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_owners: Vec<String>,
    /// The outputs that were withheld, but no longer are. Restoring an earlier state can bring back their secret values.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub once_withheld: BTreeSet<String>,
    /// The outputs that a restore withheld as a precaution, because it had no configuration to analyze.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub suspected: BTreeSet<String>,
    /// `None` if an earlier release stored the baseline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recent_changes: Option<RecentChanges>,
    /// The [`record_hash`] of each missing object. The state keeps such a record until the object is recreated.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub kept_records: BTreeSet<String>,
    /// The apply that a later plan retries, unless the status shows that it has succeeded. It remains through plans that
    /// may lack its changes, such as those of `Observe` mode.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub begun_apply: Option<BegunApply>,
}

/// An apply that has begun to change objects.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BegunApply {
    pub digest: String,
    /// The [`limits`] of its plan.
    pub limits: String,
}

/// Identifies the record of an object. `key` is the Workspace's hash key.
pub fn record_hash(address: &ResourceInstance, object: &Object, key: &[u8]) -> String {
    let record = canonical([(address.to_string().as_bytes(), &*object.attributes)]);
    format!("{:.16}", keyed_bytes(key, &record))
}

/// A hash of the settings that keep a plan from reading or changing some objects: its targets, its exclusions and
/// whether it refreshes. A stored format.
pub fn limits(settings: &PlanSettings) -> String {
    let targets: BTreeSet<_> = settings.targets.iter().collect();
    let exclude: BTreeSet<_> = settings.exclude.iter().collect();
    let text = serde_json::json!([targets, exclude, settings.refresh]).to_string();
    hex::encode(&Sha256::digest(text)[..6])
}

impl Baseline {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Records the source of a normal plan. `limits` is `None` if the plan has no targets or exclusions.
    ///
    /// For example, after a plan from Git, `is_from_flux` is false. A plan from Flux with targets leaves it false, and
    /// only records its `flux_limits`. The first plan from Flux without targets or exclusions sets it to true.
    pub fn set_source(&mut self, is_from_flux: bool, limits: Option<String>) {
        // A limited plan from Flux does not complete the switch from another source.
        if !is_from_flux || limits.is_none() {
            self.is_from_flux = Some(is_from_flux);
        }

        let is_switching_to_flux = is_from_flux && self.is_from_flux == Some(false);
        self.flux_limits = if is_switching_to_flux { limits } else { None };
    }

    /// Whether the state was planned from a source other than Flux, and `flux_limits` records no later plan from Flux
    /// with these `settings`.
    pub fn is_new_to_flux(&self, settings: &PlanSettings) -> bool {
        self.is_from_flux == Some(false)
            && self
                .flux_limits
                .as_ref()
                .is_none_or(|known| *known != limits(settings))
    }

    /// Whether this Workspace's working directory differs from that of the last complete plan.
    pub fn has_other_directory(&self, namespace: &str, name: &str) -> bool {
        matches!(&self.former_directory, Some(former) if *former != format!("{namespace}/{name}"))
    }

    /// Records a Workspace that was deleted without destroying this state.
    pub fn add_former_owner(&mut self, namespace: &str, name: &str) {
        self.former_directory
            .get_or_insert_with(|| format!("{namespace}/{name}"));

        self.former_owners.retain(|other| other != name);
        self.former_owners.insert(0, name.to_owned());
        self.former_owners.truncate(MAX_FORMER_OWNERS);
    }

    /// Replaces the withheld outputs, and remembers those that are no longer withheld.
    pub fn set_withheld(&mut self, withheld: Withheld) {
        let earlier = std::mem::replace(&mut self.withheld, withheld);
        let ended = earlier
            .into_keys()
            .filter(|name| !self.withheld.contains_key(name));
        let capacity = MAX_ONCE_WITHHELD.saturating_sub(self.once_withheld.len());
        self.once_withheld.extend(ended.take(capacity));

        self.suspected.retain(|name| self.withheld.contains_key(name));
    }

    /// Whether an apply has begun that is not known to have succeeded. `applied_plan` is the last one that is.
    pub fn has_unfinished_apply(&self, applied_plan: Option<&String>) -> bool {
        self.begun_apply
            .as_ref()
            .is_some_and(|begun| Some(&begun.digest) != applied_plan)
    }

    /// Whether `object` was missing when the last apply began, and has not been replaced since.
    pub fn is_kept_record(&self, address: &ResourceInstance, object: &Object, key: &[u8]) -> bool {
        self.kept_records.contains(&record_hash(address, object, key))
    }

    /// Drops the drift that exceeds the size limit, and returns its first address.
    pub fn limit_drift(&mut self) -> Option<String> {
        let mut bytes = 0;
        let (first, _) = self.drift.iter().find(|(address, attributes)| {
            bytes += serde_json::json!([address, attributes]).to_string().len();
            bytes > MAX_DRIFT_BYTES
        })?;

        let first = first.clone();
        self.drift.retain(|address, _| *address < first);
        Some(first)
    }

    /// Records that the state has drift which `drift` lacks. `first` is the result of [`Self::limit_drift`].
    pub fn forget_drift(&mut self, first: Option<String>) {
        let earlier = self.forgotten_drift.take();
        self.forgotten_drift = earlier.into_iter().chain(first).min();
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_switch_to_flux_is_checked_once_for_each_selection() {
        let [whole, limited]: [PlanSettings; 2] = [json!({}), json!({"exclude": ["a.b"]})]
            .map(|settings| serde_json::from_value(settings).unwrap());
        let mut baseline = Baseline::default();
        let mut plan = |is_from_flux, is_limited: bool| {
            baseline.set_source(is_from_flux, is_limited.then(|| limits(&limited)));
            [&whole, &limited].map(|settings| baseline.is_new_to_flux(settings))
        };
        assert_eq!(plan(true, true), [false, false]);
        assert_eq!(plan(false, true), [true, true]);
        assert_eq!(plan(true, true), [true, false]);
        assert_eq!(plan(true, false), [false, false]);
        assert_eq!(plan(false, false), [true, true]);
    }

    #[test]
    fn the_first_address_beyond_the_limit_is_remembered() {
        let entry = |index| {
            (
                format!("a.b{index:04}"),
                BTreeMap::from([("tags".to_owned(), "0".repeat(16))]),
            )
        };
        let mut baseline = Baseline {
            drift: (0..3000).map(entry).collect(),
            ..Baseline::default()
        };
        for _ in 0..2 {
            let dropped = baseline.limit_drift();
            baseline.forget_drift(dropped);
            assert_eq!(baseline.forgotten_drift, Some(entry(baseline.drift.len()).0));
        }
    }
}
