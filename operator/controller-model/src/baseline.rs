//! Facts from the last apply or empty plan, which later plans use to explain their changes. A stored format.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::withheld::Withheld;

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
    /// A keyed hash of the inputs of each provider configuration.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub providers: BTreeMap<String, String>,
    /// A resource with `prevent_destroy`. Adding the argument needs no apply, so the last applied plan may lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protected: Option<String>,
    /// The outputs that contain a secret without being sensitive. Each save of an apply updates this in the same write.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub withheld: Withheld,
    /// Whether the source of the last complete plan was a Flux artifact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_from_flux: Option<bool>,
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

impl Baseline {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub fn add_former_owner(&mut self, name: &str) {
        self.former_owners.retain(|other| other != name);
        self.former_owners.insert(0, name.to_owned());
        self.former_owners.truncate(MAX_FORMER_OWNERS);
    }

    pub fn set_withheld(&mut self, withheld: Withheld) {
        let earlier = std::mem::replace(&mut self.withheld, withheld);
        let ended = earlier
            .into_keys()
            .filter(|name| !self.withheld.contains_key(name));
        let room = MAX_ONCE_WITHHELD.saturating_sub(self.once_withheld.len());
        self.once_withheld.extend(ended.take(room));
        self.suspected.retain(|name| self.withheld.contains_key(name));
    }

    /// Drops the drift that exceeds the size limit, and returns whether all of it fits.
    pub fn limit_drift(&mut self) -> bool {
        let mut bytes = 0;
        self.drift.retain(|address, attributes| {
            bytes += serde_json::json!([address, attributes]).to_string().len();
            bytes <= MAX_DRIFT_BYTES
        });
        bytes <= MAX_DRIFT_BYTES
    }
}
