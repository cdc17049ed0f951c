//! Holds: changes that need approval in every plan, for example because a user has rejected them.
//!
//! A digest identifies one plan, but a user's decision must also apply to later plans. A rejection, a cancellation or a
//! state edit therefore leaves a hold on actions and addresses.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::reason::Reason;

/// Begins the entry of a rejected preview in `Hold::earlier_requests`.
const PREVIEW_PREFIX: &str = "preview:";

/// Addresses by action. An address that ends in `*` stands for every address with that prefix.
pub type ChangeSet = BTreeMap<String, BTreeSet<String>>;

/// Changes that are not applied without approval, whichever plan contains them.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Hold {
    /// Origin of the hold: `ApprovalRejected`, `Cancelled`, `StateEdited`, `StateAdopted`, `StateRecovered`,
    /// `ObjectsMissing`, `FollowsMissingObject`, `GeneratedValueSplit`, `ObjectsRetained`, `FilesLost`,
    /// `BackendChanged` or `DeletionNotPreviewed`.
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
    /// For internal use. For a cancellation, hashes of the reconcile requests that preceded it; a new reconcile request
    /// ends the hold. For a rejected preview, the names of its PullRequest and PlanApproval.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_requests: Vec<String>,
}

impl Hold {
    /// The entry of `earlier_requests` for a rejection on a pull request.
    pub fn preview_request(pull_request: &str, plan_approval: &str) -> String {
        format!("{PREVIEW_PREFIX}{pull_request}/{plan_approval}")
    }

    /// The names of the PullRequest and the PlanApproval of each rejected preview that caused the hold.
    pub fn rejected_previews(&self) -> impl Iterator<Item = (&str, &str)> {
        self.earlier_requests
            .iter()
            .filter_map(|request| request.strip_prefix(PREVIEW_PREFIX)?.split_once('/'))
    }

    /// Whether the rejection of a preview caused the hold. Such a hold lasts even if the Workspace's current plan does
    /// not contain the held changes.
    pub fn is_of_preview(&self) -> bool {
        self.rejected_previews().next().is_some()
    }

    /// Whether the held changes need approval with this setting of `spec.approval.safeguards`. Holds for a rejection, a
    /// recovered state or a changed backend are enforced with any setting.
    pub fn is_enforced(&self, safeguards: Safeguards) -> bool {
        safeguards == Safeguards::Enabled
            || matches!(
                Reason::parse(&self.reason),
                Some(Reason::ApprovalRejected | Reason::StateRecovered | Reason::BackendChanged)
            )
    }

    /// The digest that a PlanApproval names to dismiss the hold of a rejected preview. The digest changes when a
    /// further rejection is added to the hold.
    pub fn digest(&self) -> String {
        let identity = format!(
            "hold {} {}",
            self.since.0.as_second(),
            self.earlier_requests.join(" ")
        );
        format!("sha256:{}", hex::encode(Sha256::digest(identity)))
    }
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
/// cancelled changes, recreates objects that may be in another account, splits a generated value, deletes an object that the
/// state marks as retained, destroys a state that is in use or that a GitOps tool still desires, or has deletions that
/// follow a missing object, a lost file, an unpreviewed merge, a state adoption or a switch to a Flux source.
/// `Disabled` leaves such plans to `policy`. It does not affect rejections, recoveries, other writers or PlanPolicies.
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
