//! The parameters of a plan run: what it covers, its configuration and inputs, and how it refreshes.
//!
//! # Digests
//!
//! An approval names a *plan digest*, so it is void once a new plan gets another digest. The run computes that digest.
//! Four fields of [`PlanParams`] hold the digests of *earlier* plans, and several of them can name the same plan:
//!
//! | Field | The earlier plan | What the run does with it |
//! |---|---|---|
//! | `recheck` | The pending plan, during a drift check | Loads it, and keeps it if the new plan is equivalent |
//! | `unapplied_plan` | The latest plan that was not applied | Loads it, to report changed hosts and accounts |
//! | `known_digests` | Any plan that a user's decision may name | Reuses the digest if its older formula matches |
//! | `unbound_digest` | A pending plan with the oldest formula | Reuses the digest if that formula matches |
//!
//! The last two fields let approvals survive an upgrade of the operator that changes the *formula*, which is how
//! digests are computed. The oldest formula covers no provider settings. *Version 1* covers the settings in the spec.
//! The current *version 2* also covers the evaluated settings that select a host or an account.
//!
//! The run loads no plan for these two fields. It hashes the new plan with the older formula. If the result is one of
//! the given digests, the result becomes the new plan's digest.
//!
//! `inputs_digest` is not a plan digest. The reconciler computes it from the configuration and the inputs of a plan.

use std::{collections::BTreeSet, time::Duration};

use ashlar_api::{Basis, Mode, PlanKind};
use ashlar_policy::Rules;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    settings::inputs::{InputError, RunInputs},
    sources::{bundle::Bundle, source::FetchRequest, source_mac::FetchedRevision},
};

/// The parameters of a plan. A preview and an import use them too.
#[derive(Serialize, Deserialize)]
pub struct PlanParams {
    pub scope: PlanScope,
    pub configuration: Configuration,
    pub inputs: Inputs,
    /// The hash of the configuration and the inputs. The run copies it to `status.plan.basis.inputs`, which shows later
    /// reconciles whether the plan is outdated.
    pub inputs_digest: String,
    /// The policy rules that the run evaluates against the new plan.
    pub rules: Rules,
    /// Whether the run starts without the state lock, and takes it only if it has something to write. It is set for a
    /// first plan, and for a drift check or a requested plan while no plan is pending.
    pub defer_lock: bool,
    /// Whether the files, variables and plan settings that users edit are those of the last successful apply or empty
    /// plan. Credentials and the outputs of dependencies may have changed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unedited: bool,
    /// The digest of the pending plan, if this run is a drift check and a user may be reviewing that plan or have
    /// approved it. If the new plan is equivalent, the run discards the new plan and reports `Outcome::Rechecked`.
    #[serde(default)]
    pub recheck: Option<String>,
    /// The digest of the pending plan, if that digest is *unbound*: it comes from a release whose digests did not
    /// cover the provider settings. If the new plan has the same digest without those settings, it keeps this digest.
    #[serde(default)]
    pub unbound_digest: Option<String>,
    /// The digests that an approval or a rejection may name, such as those of the latest unapplied plan and of previews.
    /// If version 1 of the new plan's digest is among them, the plan keeps it instead of getting version 2.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub known_digests: BTreeSet<String>,
    /// The digest of the latest plan that had changes and was not applied. The run compares the *destinations* of both
    /// plans, which are the provider settings that select a host, an account or a role, and warns if they differ.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unapplied_plan: Option<String>,
    /// Set if this plan is a periodic drift check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Check>,
    /// Used only with [`Configuration::LastApplied`].
    #[serde(default)]
    pub latest: LatestSource,
    /// Set if the plan may try a minimal refresh. Otherwise, a refresh reads every object.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimal_refresh: Option<MinimalRefresh>,
    /// The interval of the drift checks. It is set only if this plan is not a drift check, but its full refresh takes
    /// the place of one: either a check is due, or later minimal refreshes will rely on this refresh.
    ///
    /// A provider's cache could hide drift. The run therefore starts new provider processes if a drift check with this
    /// interval would do so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_check_interval: Option<Duration>,
}

/// What is known about the newest source, when a destroy has to use [`Configuration::LastApplied`] instead.
///
/// The newest source may have added a *destroy setting*, such as `prevent_destroy` or `destroy = false`, which the
/// destroy must not ignore. The state records the settings of planned sources, but this source may never have been planned.
#[derive(Default, Serialize, Deserialize)]
pub struct LatestSource {
    /// The identifiers of the destroy settings that the last fetch found (`status.source.destroySettings`). An empty
    /// list becomes `None`, because it can also mean that an older CRD has pruned the field.
    pub destroy_settings: Option<Vec<String>>,
    /// The files of an inline or ConfigMap source, in which the run looks for destroy settings itself.
    pub files: Option<Bundle>,
}

/// Allows a plan to try a *minimal refresh*, which reads only the objects that the plan changes or refers to.
#[derive(Clone, Serialize, Deserialize)]
pub struct MinimalRefresh {
    /// When a plan last read every object. The new plan reports this time, because it relies on that refresh.
    pub last_full_refresh_at: Timestamp,
    /// The inputs and state that the latest plan was based on. If the stored state does not match, a state edit or an
    /// unfinished apply has changed the state since then, and the run uses a full refresh.
    pub basis: Basis,
    /// A minimal refresh requires that the providers' arguments and environment have not changed. If this is set, only
    /// the arguments are compared. It is set for a preview that has its own identity, because the environment of such a
    /// preview never equals that of the Workspace.
    pub compares_only_arguments: bool,
}

/// Describes a plan that is a periodic drift check. It is unrelated to the check of a policy rule.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Check {
    /// When the check became due. Of the queued checks of a namespace, the earliest starts first.
    pub due: Timestamp,
    /// The time between two drift checks of the Workspace.
    pub interval: Duration,
    /// Whether the check may first try provider processes that it shares with other Workspaces. Such an attempt can
    /// only confirm that nothing has changed, so the latest plan must be empty and cover every resource.
    pub may_share: bool,
    /// Whether the latest plan had warnings. A warning may come from a failing `check` block, which rules out shared
    /// processes. After a restart of the operator, such a Workspace therefore first plans with its own processes.
    #[serde(default)]
    pub has_warnings: bool,
}

/// What a plan covers.
#[derive(Clone, Serialize, Deserialize)]
pub struct PlanScope {
    pub kind: PlanKind,
    /// Whether the Workspace is being deleted. Targets and exclusions are then ignored.
    pub deleting: bool,
    /// The `spec.plan.invoke` list whose apply last started (`status.invoked`). The same list is not invoked again.
    pub invoked: Vec<String>,
    /// The entries of `spec.plan.replace` that an apply has consumed (`status.replaced`). They are not replaced again.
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
    /// The files that the spec selects now.
    Current(SourceFiles),
    /// The files and variables in the stored plan with this digest. A destroy uses them if the current ones are gone.
    LastApplied(String),
}

/// The files of the current source.
#[derive(Clone, Serialize, Deserialize)]
pub enum SourceFiles {
    /// The request contains the files themselves.
    Inline(Bundle),
    /// The run reads the fetched revision from the cache, or fetches that revision again.
    Fetched(Box<FetchRequest>, FetchedRevision),
}

/// The variables, environment and credentials of a plan or apply.
#[derive(Clone, Serialize, Deserialize)]
pub enum Inputs {
    /// Every input of the spec was resolved.
    Complete(RunInputs),
    /// What remains of the inputs of a deleted Workspace. Variables may be missing, but a missing environment variable or
    /// sidecar is an error: the provider could fall back to another identity and find nothing to destroy.
    Remaining(Result<RunInputs, InputError>),
}

impl Inputs {
    /// The inputs, or the reason why those of a deleted Workspace cannot be used.
    pub fn get(&self) -> Result<&RunInputs, &InputError> {
        match self {
            Self::Complete(inputs) => Ok(inputs),
            Self::Remaining(inputs) => inputs.as_ref(),
        }
    }
}
