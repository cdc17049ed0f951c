//! The description of a Workspace's latest plan.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    gate::{hold::ChangeCause, policy::RulesStatus},
    operation::OperationRef,
    plan::{attribution::Attribution, object::PlanRef},
    settings::drift::{DriftStatus, RecurringStatus},
};

/// Description of a plan, without attribute values.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PlanStatus {
    /// Identifier of the plan. Copy it to `spec.approval.approvedPlan` to approve the plan.
    pub digest: String,
    /// Kind of plan: `Apply` (makes the infrastructure match the configuration), `Destroy` (destroys resources),
    /// `Refresh` (records drift in the state) or `Operation` (edits the state).
    pub kind: PlanKind,
    /// Operation that the plan carries out. Present only with the kind `Operation`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operation: Option<OperationRef>,
    /// Phase of the plan: `Pending` (not yet applied), `Empty` (no changes) or `Applied`.
    pub standing: Standing,
    /// Time at which the plan was created. Unchanged if planning again gives the same digest.
    pub created_at: Time,
    /// Why the plan was created: `Initial` (there was no plan), `InputsChanged`, `StateChanged`, `ModeChanged`,
    /// `PolicyChanged`, `Requested`, `DriftCheck`, `ActionsInvoked`, `ChangesDeferred`, `Operation` or `Deletion`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// Authors, commit and changed inputs, as far as they are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attribution: Option<Attribution>,
    /// Number of changes of each type.
    pub summary: PlanSummary,
    /// Plan object with the full diff. Absent if there are no changes or the diff was not published.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub diff: Option<PlanRef>,
    /// Results of PlanPolicy rules and `spec.approval.autoWhen`. Absent if there are no such rules or no changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rules: Option<RulesStatus>,
    /// Changes made outside Ashlar that the plan acts on. Absent if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drift: Option<DriftStatus>,
    /// Changes that return after every apply. `warnings` names them. Absent if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recurring: Option<RecurringStatus>,
    /// First 50 resource changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub changes: Vec<ChangeStatus>,
    /// True if the plan has more changes than `changes` lists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// Up to 10 warnings from planning.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub warnings: Vec<String>,
    /// Inputs and state that the plan is based on. If they change, a new plan supersedes this one.
    pub basis: Basis,
    /// True if `spec.plan.targets` or `spec.plan.exclude` limits the plan, so other changes may remain.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub partial: bool,
    /// True if the plan read only the objects that it changes or refers to, so others may have drifted since
    /// `status.lastFullRefreshAt`. See `spec.plan.minimalRefresh`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub minimal_refresh: bool,
    /// Actions from `spec.plan.invoke` that the plan invokes. If set, the plan changes no resources.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub invokes: Vec<String>,
    /// Entries of `spec.plan.replace` that this plan or an earlier one handles.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub replaced: Vec<String>,
    /// First 50 changes that are deferred to a later plan. See `spec.plan.allowDeferral`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub deferred: Vec<DeferredStatus>,
    /// True if the previously applied plan deferred the same changes. After this plan is applied, the next one waits
    /// for `spec.interval`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deferred_again: bool,
}

/// A change that is deferred to a later plan.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct DeferredStatus {
    /// Address of the resource instance. The key is `[*]` if the instances are not known yet.
    pub address: String,
    /// Cause of the deferral: `instance_count_unknown`, `resource_config_unknown`, `provider_config_unknown`,
    /// `absent_prereq` (the provider is waiting for a prerequisite), `deferred_prereq` (a dependency is deferred) or
    /// `unknown`.
    pub reason: String,
}

/// The purpose of a plan.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum PlanKind {
    /// Makes the infrastructure match the configuration.
    Apply,
    /// Destroys the resources.
    Destroy,
    /// Records drift in the state.
    Refresh,
    /// Edits the state for an Operation.
    Operation,
}

/// The phase of a plan.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum Standing {
    /// The plan has changes that are not applied yet.
    Pending,
    /// The plan has no changes.
    Empty,
    /// The plan was applied.
    Applied,
}

/// The inputs and state that a plan is based on.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq)]
#[serde(rename_all = "camelCase")]
pub struct Basis {
    /// Value of `status.inputs.digest` when the plan was created.
    pub inputs: String,
    /// Keyed hash of the provider settings and Secret references of a pending plan. Absent for a plan of an earlier
    /// release, whose digest does not cover them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub references: Option<String>,
    /// Lineage of the state. Empty if no state exists yet.
    pub lineage: String,
    /// Serial number of the state.
    pub serial: i64,
    /// Digest of the last plan whose apply started on this state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub begun_plan: Option<String>,
}

/// Number of changes of each type in a plan.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PlanSummary {
    /// Number of resource instances to create, excluding replacements.
    pub creates: i64,
    /// Number of resource instances to update in place.
    pub updates: i64,
    /// Number of resource instances to destroy, excluding replacements.
    pub deletes: i64,
    /// Number of resource instances to replace.
    pub replaces: i64,
    /// Number of resource instances that move to a new address.
    pub moves: i64,
    /// Number of resource instances to import.
    #[serde(default)]
    pub imports: i64,
    /// Number of resource instances to remove from the state without destroying them.
    #[serde(default)]
    pub forgets: i64,
    /// Number of actions to invoke.
    #[serde(default)]
    pub actions: i64,
    /// Number of changes deferred to a later plan.
    #[serde(default)]
    pub deferred: i64,
    /// Number of root module outputs that change.
    pub outputs: i64,
    /// Number of resource instances that changed outside Ashlar.
    pub drift: i64,
    /// One-line summary. `+1 ~2 -3` means 1 to create, 2 to update and 3 to destroy; a replacement counts as both `+`
    /// and `-`. Other counts, such as imports, follow. A refresh-only plan shows drift and output counts instead.
    pub text: String,
}

/// A planned change to one resource instance.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ChangeStatus {
    /// Address of the resource instance.
    pub address: String,
    /// Planned action: `create`, `read`, `update`, `delete`, `replace`, `move`, `import` or `forget`. The plan of an
    /// Operation can also have `taint`, `untaint` and `restore`.
    pub action: String,
    /// The schema takes this field's description from its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<ChangeCause>,
    /// Reason for the action, like `action_reason` in Terraform's JSON plan format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Previous address, if the instance moves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<String>,
    /// True if the change imports an existing resource.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub imports: bool,
    /// Paths of the first 8 attributes that change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub paths: Vec<String>,
}
