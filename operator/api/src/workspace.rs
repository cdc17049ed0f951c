//! The `Workspace`: a root module, its inputs and its approval policy.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column names its own type and path"
)]

use std::collections::{BTreeMap, BTreeSet};

use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    gate::{approval::Approval, policy::ApplyWindow},
    integrations::preview::PreviewSettings,
    plan::object::HistoryLimits,
    rules,
    settings::{
        apply_identity::ApplyIdentity,
        backend::{BackendSettings, ReplicaSettings},
        credentials::CredentialFile,
        dependency::{Dependency, OutputRef, PublishedOutput, WorkspaceKey},
        drift::DriftDetection,
        execution::Execution,
        provider_config::ProviderConfigRef,
        source::{ConfigMapRef, ModuleCredential, SecretRef, Source},
        state::StateEncryption,
        variable::{EnvVariable, Variable, VariablesFrom},
    },
    status::WorkspaceStatus,
};

/// Desired configuration of the Workspace: the root module, its inputs, and how plans are approved.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "Workspace",
    namespaced,
    shortname = "asw",
    category = "ashlar",
    category = "iac",
    status = "WorkspaceStatus",
    derive = "PartialEq",
    doc = "A Workspace is a Terraform root module that Ashlar plans, applies after approval, and checks for drift.",
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].status"
    ),
    printcolumn(
        name = "Plan",
        type_ = "string",
        json_path = ".status.pendingChanges",
        description = "Resources to create (+), update (~) and destroy (-)"
    ),
    printcolumn(name = "Approval", type_ = "string", json_path = ".status.approval.state"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(
        name = "Reason",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].reason"
    ),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message",
        priority = 1
    )
)]
#[serde(rename_all = "camelCase")]
#[x_kube(
    validation = rules::apply_identity_has_its_own_account(),
    validation = rules::immutable_secret_suffix(),
    validation = rules::minimal_refresh_needs_checks(),
    validation = rules::previews_need_a_branch(),
    validation = rules::previews_replace_the_account(),
    validation = rules::reviews_need_previews()
)]
pub struct WorkspaceSpec {
    /// Location of the root module. Set exactly one of `inline`, `configMapRef`, `sourceRef`, `git` and `oci`.
    pub source: Source,
    /// Credentials for downloading child modules, listed by host.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["host".into()]))]
    pub module_credentials: Vec<ModuleCredential>,
    /// Value of `terraform.workspace`, which also selects the state. It can have letters, digits and `-_.~$&+=:@`. If
    /// it is not a lowercase DNS name of at most 63 characters, the state Secret's name includes a hash of it. Defaults
    /// to `default`. Immutable.
    #[serde(default = "default_workspace")]
    #[schemars(
        length(min = 1, max = 255),
        regex(pattern = r"^[.]*[-A-Za-z0-9_~$&+=:@][-A-Za-z0-9_.~$&+=:@]*$")
    )]
    #[x_kube(validation = rules::immutable_terraform_workspace())]
    pub terraform_workspace: String,
    /// Language dialect of the configuration. `Terraform` (the default) follows Terraform 1.17. `OpenTofu` follows
    /// OpenTofu 1.13 and also loads `.tofu` files.
    #[serde(default)]
    pub dialect: Dialect,
    /// The CRD shows the description of this field's type instead of this comment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub required_version: Option<RequiredVersion>,
    /// Values of the root module's input variables. They take precedence over `variablesFrom`, `.tfvars` files in the
    /// source, and `TF_VAR_` entries in `env`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub variables: Vec<Variable>,
    /// Secrets and ConfigMaps that supply variable values. Later entries take precedence. Values for variables that the
    /// root module does not declare are ignored, with a warning if `key` selected them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Atomic, validation = rules::reference_names())]
    pub variables_from: Vec<VariablesFrom>,
    /// Variable files in the source, relative to the root module, like `-var-file`. Later entries take precedence. They
    /// rank below `variablesFrom`, and above `terraform.tfvars` and `*.auto.tfvars`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 1024)))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub variable_files: Vec<String>,
    /// Environment variables for provider processes, such as cloud credentials. `TF_VAR_NAME` also sets the input
    /// variable `NAME`. Providers that run as sidecars do not receive these variables.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 128))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub env: Vec<EnvVariable>,
    /// ServiceAccount in the Workspace's namespace that reads referenced objects, writes the outputs Secret, and
    /// identifies providers. It needs the annotation `ashlar.dev/allow-workspaces: "true"`. If omitted, the operator
    /// reads and writes with its own permissions, and providers have no identity.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub service_account_name: Option<String>,
    /// Files that only this Workspace's providers and provisioners can read, and only during a run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub credential_files: Vec<CredentialFile>,
    /// Credentials that only the apply of an approved plan receives. Everything else uses `spec.serviceAccountName`, which
    /// can then be read-only. It needs Jobs, Landlock, and a PlanPolicy rule that covers every plan and excludes authors.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub apply_identity: Option<ApplyIdentity>,
    /// Provider settings for this Workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub providers: Option<ProviderSettings>,
    /// Where plans and applies execute: in the operator's Pod, or in Jobs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub execution: Option<Execution>,
    /// Kind of plan that the operator creates, and whether it is applied. `Manage` (the default) plans and applies
    /// changes. `PlanOnly` plans and never applies. `Observe` creates refresh-only plans, which record drift in the
    /// state and do not modify infrastructure. `Destroy` destroys all resources and keeps the Workspace. Every apply is
    /// subject to `spec.approval`.
    #[serde(default)]
    pub mode: Mode,
    /// Approval that a plan needs before it is applied. By default, every plan with changes needs manual approval.
    #[serde(default)]
    pub approval: Approval,
    /// Plans the pull requests that change this Workspace's files. Everyone who can push a branch can then use the previews'
    /// credentials and read the state. If omitted, only manifests that CI submits for a pull request are previewed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pull_requests: Option<PreviewSettings>,
    /// Recurring periods in which applies may or may not start. If empty, they can start at any time. The windows of a
    /// PlanPolicy apply in addition.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub apply_windows: Vec<ApplyWindow>,
    /// Time between drift checks, such as `10m` or `24h`. The units are `ms`, `s`, `m` and `h`, and the range is `30s`
    /// to `8760h`. Defaults to `10m`. A plan that awaits approval is checked at the same interval.
    #[serde(default = "default_interval")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("30s"))]
    pub interval: String,
    /// Response to changes that were made outside Ashlar. By default, they are corrected like any other change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drift_detection: Option<DriftDetection>,
    /// Workspaces that must be ready before this one plans or applies changes, and that are destroyed after it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub depends_on: Vec<Dependency>,
    /// Delay before a failed run is retried. It doubles with each consecutive failure, up to one hour. A value above
    /// one hour does not double. The units are `ms`, `s`, `m` and `h`, and the range is `1s` to `8760h`. Defaults to
    /// `1m`.
    #[serde(default = "default_retry_interval")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("1s"))]
    pub retry_interval: String,
    /// Time limit for one fetch, plan or apply. The units are `ms`, `s`, `m` and `h`, and the range is `10s` to
    /// `8760h`. Defaults to `1h`. After the limit, an apply starts no new operations and saves the results of those in
    /// progress. A provider that is still busy five minutes later is killed, and its changes are listed in
    /// `status.run.uncertain`.
    #[serde(default = "default_timeout")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("10s"))]
    pub timeout: String,
    /// If true, the operator starts no fetch, plan or apply, including the destroy for `deletionPolicy: Destroy`. A run
    /// in progress continues, and Operations are still carried out. A GitOps tool's sync cannot end a suspension that
    /// the plugin, the console or an Argo CD action has set. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspend: bool,
    /// Effect of deleting the Workspace. `Retain` (the default) leaves the resources and the state Secret in place.
    /// `Destroy` first destroys the resources, with a plan that is subject to `spec.approval`. The modes `PlanOnly` and
    /// `Observe` always retain resources.
    #[serde(default)]
    pub deletion_policy: DeletionPolicy,
    /// If true, the Workspace cannot be deleted, and nothing is destroyed when its namespace is deleted. Defaults to
    /// false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deletion_protection: bool,
    /// Destination for the root module's outputs. If omitted, they appear only in the state and `status.outputs`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outputs: Option<Outputs>,
    /// Settings for the Terraform state, which is stored in a Secret in the Workspace's namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<StateSettings>,
    /// Planning options, equivalent to flags of `terraform plan`.
    #[serde(default)]
    pub plan: PlanSettings,
    /// Limits on the Plan objects, Run objects and earlier states that the operator retains.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history: Option<HistoryLimits>,
}

/// The annotation that requests a *handover*: the Workspace is deleted without a destroy, and its state and outputs
/// remain for the next Workspace. Its value must be the Workspace's UID.
pub const HANDOVER: &str = "ashlar.dev/handover";

impl Workspace {
    /// Whether the Workspace is being deleted and has the annotation [`HANDOVER`] with its own UID. An annotation that was
    /// copied from another Workspace therefore does not count.
    pub fn is_handed_over(&self) -> bool {
        let metadata = &self.metadata;
        let value = metadata.annotations.as_ref().and_then(|all| all.get(HANDOVER));
        metadata.deletion_timestamp.is_some() && value.is_some() && value == metadata.uid.as_ref()
    }

    /// `spec.deletionPolicy`, or `Retain` after a handover. A handover does not edit that field, because a GitOps tool's
    /// next sync would revert the edit.
    pub fn effective_deletion_policy(&self) -> DeletionPolicy {
        if self.is_handed_over() {
            DeletionPolicy::Retain
        } else {
            self.spec.deletion_policy
        }
    }

    /// Who suspended the Workspace and why, while the `Suspended` condition is true. Such a suspension continues even if a
    /// GitOps tool's sync resets `spec.suspend`.
    pub fn recorded_suspension(&self) -> Option<&str> {
        let status = self.status.as_ref()?;
        let condition = status
            .conditions
            .iter()
            .find(|condition| condition.type_ == "Suspended" && condition.status == "True")?;

        // `status.internal` lacks the record if an earlier release wrote the status, or if an older CRD pruned the field. The
        // condition's message is then the only copy.
        let record = status
            .internal
            .as_ref()
            .and_then(|internal| internal["suspension"].as_str());
        Some(record.unwrap_or(&condition.message))
    }

    /// `spec.state.secretSuffix`, or its default. Together with `spec.terraformWorkspace`, it selects the state.
    pub fn state_suffix(&self) -> String {
        let suffix = self
            .spec
            .state
            .as_ref()
            .and_then(|state| state.secret_suffix.clone());
        suffix.unwrap_or_else(|| {
            crate::settings::state::default_state_suffix(self.metadata.name.as_deref().unwrap_or_default())
        })
    }

    /// Whether both Workspaces select the same state, if they are in one namespace.
    pub fn shares_state_with(&self, other: &Self) -> bool {
        self.spec.terraform_workspace == other.spec.terraform_workspace
            && self.state_suffix() == other.state_suffix()
    }

    /// Whether `spec.suspend` is true, or a suspension continues although a sync has changed that field.
    pub fn is_suspended(&self) -> bool {
        self.spec.suspend || self.recorded_suspension().is_some()
    }
}

impl WorkspaceSpec {
    /// The value of `state.backend`.
    pub fn backend(&self) -> Option<&BackendSettings> {
        self.state.as_ref()?.backend.as_ref()
    }

    /// The value of `state.replica`.
    pub fn replica(&self) -> Option<&ReplicaSettings> {
        self.state.as_ref()?.replica.as_ref()
    }

    /// The outputs of other Workspaces that variables refer to.
    pub fn output_refs(&self) -> impl Iterator<Item = &OutputRef> {
        self.variables
            .iter()
            .filter_map(|variable| variable.value_from.as_ref()?.output_ref.as_ref())
    }

    /// The Workspaces in `dependsOn` and those whose outputs are used, for a Workspace in this namespace.
    pub fn dependencies(&self, namespace: &str) -> BTreeSet<WorkspaceKey> {
        let listed = self
            .depends_on
            .iter()
            .map(|entry| (&entry.name, &entry.namespace));
        let referenced = self.output_refs().map(|entry| (&entry.name, &entry.namespace));
        listed
            .chain(referenced)
            .map(|(name, own_namespace)| WorkspaceKey::new(name, own_namespace.as_deref(), namespace))
            .collect()
    }
}

fn default_workspace() -> String {
    "default".to_owned()
}

fn default_interval() -> String {
    "10m".to_owned()
}

fn default_retry_interval() -> String {
    "1m".to_owned()
}

fn default_timeout() -> String {
    "1h".to_owned()
}

/// Language dialect of a configuration.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum Dialect {
    /// The language of Terraform 1.17.
    #[default]
    Terraform,
    /// The language of OpenTofu 1.13.
    OpenTofu,
}

/// Effect of a `required_version` constraint that excludes every release that the dialect implements. With `Enforce`
/// (the default), the configuration is invalid. With `Warn`, the plan has a warning instead.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum RequiredVersion {
    /// The constraint is an error.
    #[default]
    Enforce,
    /// The constraint is a warning.
    Warn,
}

/// Provider settings of a Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ProviderSettings {
    /// Source addresses of the providers to use as sidecars, such as `hashicorp/random`. The chart value `sidecars`
    /// must make each one available to this namespace. If omitted, all available sidecars are used. An empty list uses
    /// none. The operator starts all other providers itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(max = 64),
        inner(length(min = 1, max = 255), regex(pattern = r"^[^/\s]+(/[^/\s]+){0,2}$"))
    )]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub sidecars: Option<Vec<String>>,
    /// Whether `KUBE_CONFIG_PATH` names a kubeconfig for this cluster and `spec.serviceAccountName`, for the
    /// `kubernetes` and `helm` providers. Defaults to true if there is a ServiceAccount and `spec.env` has no `KUBE_`
    /// variable. A provider block that names a host or a kubeconfig receives the variable only if this field is
    /// explicitly true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kubeconfig: Option<bool>,
    /// ProviderConfigs and ClusterProviderConfigs whose environment and files the providers receive, at most one per
    /// provider.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub config_refs: Vec<ProviderConfigRef>,
}

/// The kind of plan that the operator creates, and whether it is applied.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum Mode {
    /// Plan changes and apply approved plans.
    #[default]
    Manage,
    /// Plan changes and never apply them.
    PlanOnly,
    /// Create refresh-only plans, which update the state and do not modify infrastructure.
    Observe,
    /// Destroy all resources after approval, and keep the Workspace.
    Destroy,
}

impl Mode {
    /// Whether a Workspace in this mode may create, update or destroy resources, including when it is deleted.
    pub fn changes_infrastructure(self) -> bool {
        matches!(self, Self::Manage | Self::Destroy)
    }
}

/// The effect of deleting a Workspace on its resources.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum DeletionPolicy {
    /// The resources and the state remain.
    #[default]
    Retain,
    /// The resources are destroyed first, subject to the approval policy.
    Destroy,
}

/// Destination for the root module's outputs.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Outputs {
    /// Secret that the operator creates, with one key per output, including sensitive outputs. Strings are stored
    /// unchanged and other types as JSON. The Secret is deleted when the deletion of the Workspace ends, unless
    /// the state is handed over. An existing Secret that the Workspace does not own is never overwritten.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
    /// ConfigMap that the operator creates in the same way, with only the outputs that are not sensitive.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<ConfigMapRef>,
    /// Namespace of the Secret and the ConfigMap, if it is not the Workspace's. They must then exist, and
    /// `spec.serviceAccountName` must be permitted to get and update them. They remain when the Workspace is deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63))]
    #[x_kube(validation = rules::namespace_name())]
    pub namespace: Option<String>,
    /// Outputs to write to the Secret and the ConfigMap, and their keys. If empty, all are written.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 200))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub include: Vec<PublishedOutput>,
    /// If true, each output that is not a string also gets the key `NAME__type`, which tofu-controller needs to read it.
    /// Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub type_keys: bool,
    /// Labels of the Secret and the ConfigMap.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Namespaces whose Workspaces may depend on this one and read all of its outputs, including sensitive ones, with
    /// `outputRef` or `terraform_remote_state`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(
        length(max = 64),
        inner(
            length(min = 1, max = 63),
            regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
        )
    )]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub share_with: Vec<String>,
}

impl Outputs {
    /// The namespace of the Secret and the ConfigMap, for a Workspace in the namespace `own`.
    pub fn namespace_or<'a>(&'a self, own: &'a str) -> &'a str {
        self.namespace.as_deref().unwrap_or(own)
    }
}

/// Settings for the Terraform state.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct StateSettings {
    /// Suffix of the state Secret's name, `tfstate-<terraformWorkspace>-<suffix>`, like `secret_suffix` in Terraform's
    /// `kubernetes` backend. Set it to adopt an existing state. Defaults to the Workspace's name, with a hash appended
    /// if the name ends in `-NUMBER` or exceeds 63 characters. Immutable.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(min = 1, max = 63),
        regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$")
    )]
    pub secret_suffix: Option<String>,
    /// If true, the first apply may start from an empty state even if the operator finds evidence of a state elsewhere:
    /// a `backend` or `cloud` block, a state file in the source, another state Secret for this name or these settings,
    /// or the annotation `ashlar.dev/has-state` from a backup. Set it only if the resources do not exist yet. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ignore_external: bool,
    /// Encrypts the state, its journal and its history. Terraform cannot read an encrypted state. If omitted, they are
    /// stored unencrypted, and an encrypted state is an error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub encryption: Option<StateEncryption>,
    /// Gives access to the state in the root module's `backend` block; `{}` suffices for a complete block. Until the
    /// state Secret has a state, `PlanOnly` plans against the backend's state without locking or writing it, and other
    /// modes wait for `kubectl ashlar cutover`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend: Option<BackendSettings>,
    /// Writes each saved state to object storage in Terraform's format, except in `PlanOnly` mode. `{}` selects the location
    /// of the module's backend. Applies wait while that location has another writer's state or lock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replica: Option<ReplicaSettings>,
}

/// Planning options.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::targets_or_exclude(), validation = rules::minimal_refresh_needs_refresh())]
#[serde(rename_all = "camelCase")]
pub struct PlanSettings {
    /// Maximum number of concurrent provider operations in one run, from 1 to 256. Defaults to 10.
    #[serde(default = "default_parallelism")]
    #[schemars(range(min = 1, max = 256))]
    pub parallelism: i32,
    /// Whether each plan first reads existing resources from their providers. Defaults to true. If false, drift is not
    /// detected. `Observe` mode always refreshes.
    #[serde(default = "default_refresh")]
    pub refresh: bool,
    /// If true, the plan for an edit, a commit or a pull request reads only the objects that it changes or deletes, and
    /// those that they refer to. If one of them is missing or has drifted, the plan reads all objects. Drift checks and
    /// other plans always read all objects. Requires `refresh` and drift detection. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub minimal_refresh: bool,
    /// Addresses of resource instances to replace, like `-replace`. Used in the modes `Manage` and `PlanOnly`. Each
    /// entry is consumed by one apply, even if that apply fails. To replace an instance again, remove its entry, wait
    /// for the next plan, and add it again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub replace: Vec<String>,
    /// Addresses of modules, resources or instances to plan, together with their dependencies, like `-target`. If
    /// empty, everything is planned. Cannot be combined with `exclude`. Ignored when the Workspace is deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub targets: Vec<String>,
    /// Addresses of modules, resources or instances to omit from plans, together with their dependents, like OpenTofu's
    /// `-exclude`. Cannot be combined with `targets`. Ignored when the Workspace is deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub exclude: Vec<String>,
    /// Addresses of actions to invoke, like `-invoke`. Used in the modes `Manage` and `PlanOnly`. A separate plan
    /// invokes the list once and changes no resources; normal planning resumes afterwards. To invoke the same list
    /// again, clear it, wait for the next plan, and set it again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub invoke: Vec<String>,
    /// If true, changes that cannot be planned yet are deferred to a later plan instead of causing an error, for
    /// example when `count` or `for_each` is unknown. The next plan starts after the apply and needs its own approval.
    /// Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_deferral: bool,
}

impl Default for PlanSettings {
    fn default() -> Self {
        Self {
            parallelism: default_parallelism(),
            refresh: default_refresh(),
            minimal_refresh: false,
            replace: Vec::new(),
            targets: Vec::new(),
            exclude: Vec::new(),
            invoke: Vec::new(),
            allow_deferral: false,
        }
    }
}

fn default_parallelism() -> i32 {
    10
}

fn default_refresh() -> bool {
    true
}
