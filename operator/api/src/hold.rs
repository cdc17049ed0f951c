//! Holds: changes that need approval in every plan, for example because a user has rejected them.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Addresses by action. An address that ends in `*` stands for every address with that prefix.
pub type ChangeSet = BTreeMap<String, BTreeSet<String>>;

/// Changes that are not applied without approval, whichever plan contains them.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Hold {
    /// Origin of the hold: `ApprovalRejected`, `Cancelled`, `StateEdited`, `StateAdopted`, `StateRecovered`,
    /// `ObjectsMissing`, `FilesLost` or `BackendChanged`.
    pub reason: String,
    /// User who rejected the plan or requested the Operation, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Time at which the hold began.
    pub since: Time,
    /// Held addresses by action: `create`, `update`, `delete`, `forget`, `import`, `move`, `invoke` or `refresh`. A
    /// replacement is both `create` and `delete`. A final `*` matches any text.
    #[schemars(with = "BTreeMap<String, Vec<String>>")]
    pub changes: ChangeSet,
    /// Hashes of the reconcile requests that preceded a cancellation. Any other request ends its hold. For internal use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_requests: Vec<String>,
}

/// The changes of a recent plan that are not applied yet.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct UnappliedPlan {
    /// Digest of the plan.
    pub digest: String,
    /// Addresses by action, as in a hold.
    #[schemars(with = "BTreeMap<String, Vec<String>>")]
    pub changes: ChangeSet,
}

/// With `Enabled` (the default), a plan needs approval under every policy if it undoes a state edit, repeats
/// cancelled changes, recreates objects that may be in another account, or deletes objects because a generated file was
/// lost. `Disabled` leaves such plans to `policy`. It does not affect rejections, recoveries, other writers or PlanPolicies.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum Safeguards {
    /// State edits, cancellations, missing objects and lost files hold changes.
    #[default]
    Enabled,
    /// Only rejections, recoveries and other writers hold changes.
    Disabled,
}

/// Why the change is planned: `Configuration` (including variables and data sources), `Drift`, `Missing` (an object
/// was not found), `Request` (a tainted object, `spec.plan.replace` or a destroy) or `StateEdit`.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, JsonSchema)]
pub enum ChangeCause {
    /// The configuration, its variables or its data sources differ from the state.
    Configuration,
    /// An object was changed outside Ashlar.
    Drift,
    /// A provider did not find an object that is in the state.
    Missing,
    /// The object is tainted, or a user asked for a replacement, an invocation or a destroy.
    Request,
    /// The state was edited.
    StateEdit,
}
