//! The parameters of a plan: its scope, configuration and inputs, and how it refreshes.

use std::{collections::BTreeSet, time::Duration};

use ashlar_api::{Basis, Mode, PlanKind};
use ashlar_policy::Rules;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    settings::inputs::{InputError, RunInputs},
    sources::{bundle::Bundle, source::FetchRequest, source_mac::FetchedRevision},
};

#[derive(Serialize, Deserialize)]
pub struct PlanParams {
    pub scope: PlanScope,
    pub configuration: Configuration,
    pub inputs: Inputs,
    pub inputs_digest: String,
    pub rules: Rules,
    /// Whether the plan probably writes nothing that the state lock protects.
    pub defer_lock: bool,
    /// The digest of a plan that awaits approval, if this plan only checks whether that one is still valid.
    #[serde(default)]
    pub recheck: Option<String>,
    /// The digest that an earlier release gave the pending plan. An identical new plan keeps this digest.
    #[serde(default)]
    pub unbound_digest: Option<String>,
    /// The digests that approvals may name. The new plan keeps one that an earlier release would give it too.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub known_digests: BTreeSet<String>,
    /// The digest of the latest plan that had changes and was not applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unapplied_plan: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Check>,
    #[serde(default)]
    pub latest: LatestSource,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimal_refresh: Option<MinimalRefresh>,
    /// The interval of the periodic checks, if a full refresh in this plan takes the place of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_check_interval: Option<Duration>,
}

/// For [`Configuration::LastApplied`], what is known about the newest source. No plan may have loaded it.
#[derive(Default, Serialize, Deserialize)]
pub struct LatestSource {
    /// `status.source.destroySettings`, unless it is empty.
    pub destroy_settings: Option<Vec<String>>,
    /// The files of an inline or ConfigMap source.
    pub files: Option<Bundle>,
}

/// Allows a plan to try a minimal refresh.
#[derive(Clone, Serialize, Deserialize)]
pub struct MinimalRefresh {
    pub last_full_refresh_at: Timestamp,
    /// The basis of the latest plan. Any other state results from an edit or an unfinished apply.
    pub basis: Basis,
    /// Set for a preview with its own identity, whose environment never equals that of the Workspace.
    pub compares_only_arguments: bool,
}

/// Describes a plan that is a periodic check.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Check {
    pub due: Timestamp,
    pub interval: Duration,
    /// Whether it would suffice to learn that nothing has changed since the latest plan.
    pub may_share: bool,
    /// Whether the latest plan had warnings, such as those of a `check` block.
    #[serde(default)]
    pub has_warnings: bool,
}

/// What a plan covers.
#[derive(Clone, Serialize, Deserialize)]
pub struct PlanScope {
    pub kind: PlanKind,
    /// Whether the Workspace is being deleted. Targets and exclusions are then ignored.
    pub deleting: bool,
    /// `status.invoked`.
    pub invoked: Vec<String>,
    /// `status.replaced`.
    pub replaced: Vec<String>,
}

/// The kind of plan that a mode creates.
pub fn plan_kind(mode: Mode) -> PlanKind {
    match mode {
        Mode::Destroy => PlanKind::Destroy,
        Mode::Observe => PlanKind::Refresh,
        Mode::Manage | Mode::PlanOnly => PlanKind::Apply,
    }
}

/// The configuration that a plan loads.
#[derive(Serialize, Deserialize)]
pub enum Configuration {
    Current(SourceFiles),
    /// The files and variables in the stored plan with this digest.
    LastApplied(String),
}

/// The files of the current source.
#[derive(Clone, Serialize, Deserialize)]
pub enum SourceFiles {
    Inline(Bundle),
    /// The run reads the fetched revision from the cache, or fetches that revision again.
    Fetched(Box<FetchRequest>, FetchedRevision),
}

/// The variables, environment and credentials of a plan or apply.
#[derive(Clone, Serialize, Deserialize)]
pub enum Inputs {
    Complete(RunInputs),
    /// What remains of the inputs of a deleted Workspace. Variables may be missing, but a missing environment variable or
    /// sidecar is an error: the provider could fall back to another identity and find nothing to destroy.
    Remaining(Result<RunInputs, InputError>),
}

impl Inputs {
    pub fn get(&self) -> Result<&RunInputs, &InputError> {
        match self {
            Self::Complete(inputs) => Ok(inputs),
            Self::Remaining(inputs) => inputs.as_ref(),
        }
    }
}
