//! The *baseline*: facts from the last apply or empty plan, which later plans use to explain their changes.
//!
//! It is stored with the state, so it is a stored format. It has hashes of each provider's inputs and of attributes before
//! their drift, and lists the outputs that contain a secret but are not sensitive. The hashes follow a moved object.
//!
//! It also records `destroy = false` and destroy events, so that a destroy from an earlier configuration stops instead of
//! ignoring them.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::PlanSettings;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::states::withheld::Withheld;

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
    /// The drift that an apply saved to the state without correcting it, so that later plans still recognize it.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub drift: KnownDrift,
    /// The first address whose drift is in the state, but exceeded the size limit. Later addresses are missing too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forgotten_drift: Option<String>,
    /// A keyed hash of the inputs of each provider configuration.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub providers: BTreeMap<String, String>,
    /// Like `providers`, without the identity and the environment. Recorded only with `spec.plan.minimalRefresh`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub provider_arguments: BTreeMap<String, String>,
    /// How many consecutive plans have had other `provider_arguments` than their predecessor, up to a small limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub argument_changes: Option<u8>,
    /// A resource with `prevent_destroy`. Adding the argument needs no apply, so the last applied plan may lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protected: Option<String>,
    /// A short hash for each `destroy = false` and destroy event of a resource, which the last applied plan may also lack.
    /// A failed plan also adds `prevent_destroy`, and the settings in text that did not load.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub destroy_settings: BTreeSet<String>,
    /// The outputs that contain a secret without being sensitive. Each save of an apply updates this in the same write.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub withheld: Withheld,
    /// A keyed hash of the files that the last apply was to keep, if there were any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub files: Option<String>,
    /// The namespace and name of an earlier owner, in whose working directory the last complete plan was created.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub former_directory: Option<String>,
    /// Whether a complete plan has used a Flux artifact since the last plan from another source.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_from_flux: Option<bool>,
    /// The [`limits`] of the last plan from a Flux artifact, if none was complete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flux_limits: Option<String>,
    /// The latest Workspaces that were deleted without destroying this state. Dependents may still use their names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_owners: Vec<String>,
    /// The outputs that are no longer withheld. A restore can bring back their earlier values.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub once_withheld: BTreeSet<String>,
    /// The outputs that a restore withheld as a precaution, because it had no configuration to analyze.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub suspected: BTreeSet<String>,
}

/// Identifies the settings that keep a plan from reading or changing some objects. A stored format.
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
    pub fn set_source(&mut self, is_from_flux: bool, limits: Option<String>) {
        // A limited plan from Flux does not complete the switch from another source.
        if !is_from_flux || limits.is_none() {
            self.is_from_flux = Some(is_from_flux);
        }

        let is_switching_to_flux = is_from_flux && self.is_from_flux == Some(false);
        self.flux_limits = if is_switching_to_flux { limits } else { None };
    }

    /// Whether a plan from a Flux artifact would be the first with these settings, after a plan from another source.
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

    /// Records that the drift that [`Self::limit_drift`] has dropped stays in the state.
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
