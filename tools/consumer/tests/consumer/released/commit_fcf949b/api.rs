//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_api::Approval as _;
use ashlar_api::ApprovalPolicy as _;
use ashlar_api::ApprovalPolicy::{Auto as _, Manual as _};
use ashlar_api::ApprovalState as _;
use ashlar_api::ApprovalState::{
    Approved as _, NotRequired as _, Pending as _, Refused as _, Superseded as _,
};
use ashlar_api::ApprovalStatus as _;
use ashlar_api::Basis as _;
use ashlar_api::ChangeStatus as _;
use ashlar_api::ConfigMapRef as _;
use ashlar_api::DeferredStatus as _;
use ashlar_api::DeletionPolicy as _;
use ashlar_api::DeletionPolicy::{Destroy as _, Retain as _};
use ashlar_api::Dialect as _;
use ashlar_api::Dialect::{OpenTofu as _, Terraform as _};
use ashlar_api::EnvVariable as _;
use ashlar_api::FINALIZER as _;
use ashlar_api::FLUX_REQUESTED_AT as _;
use ashlar_api::FailureStatus as _;
use ashlar_api::FileText as _;
use ashlar_api::Format as _;
use ashlar_api::Format::{JSON as _, Keys as _, TFVars as _};
use ashlar_api::GitRef as _;
use ashlar_api::GitSource as _;
use ashlar_api::Inline as _;
use ashlar_api::InputKind as _;
use ashlar_api::InputKind::{ConfigMap as _, Secret as _};
use ashlar_api::InputsStatus as _;
use ashlar_api::KeyRef as _;
use ashlar_api::LockStatus as _;
use ashlar_api::Mode as _;
use ashlar_api::Mode::{Destroy as _, Manage as _, Observe as _, PlanOnly as _};
use ashlar_api::ModuleCredential as _;
use ashlar_api::ModulePin as _;
use ashlar_api::ObservedInput as _;
use ashlar_api::OciRef as _;
use ashlar_api::OciSource as _;
use ashlar_api::OutputStatus as _;
use ashlar_api::Outputs as _;
use ashlar_api::PlanKind as _;
use ashlar_api::PlanKind::{Apply as _, Destroy as _, Refresh as _};
use ashlar_api::PlanSettings as _;
use ashlar_api::PlanStatus as _;
use ashlar_api::PlanSummary as _;
use ashlar_api::ProgressStatus as _;
use ashlar_api::ProviderSettings as _;
use ashlar_api::REQUESTED_AT as _;
use ashlar_api::RunPhase as _;
use ashlar_api::RunPhase::{Applying as _, Ended as _, Fetching as _, Planning as _, Stopping as _};
use ashlar_api::RunStatus as _;
use ashlar_api::SETTLED as _;
use ashlar_api::STATE_LOST as _;
use ashlar_api::SecretRef as _;
use ashlar_api::Source as _;
use ashlar_api::SourceFailure as _;
use ashlar_api::SourceKind as _;
use ashlar_api::SourceKind::{Bucket as _, ExternalArtifact as _, GitRepository as _, OCIRepository as _};
use ashlar_api::SourceRef as _;
use ashlar_api::SourceStatus as _;
use ashlar_api::Standing as _;
use ashlar_api::Standing::{Applied as _, Empty as _, Pending as _};
use ashlar_api::StateSettings as _;
use ashlar_api::StateStatus as _;
use ashlar_api::UPGRADE_MODULES as _;
use ashlar_api::UncertainChange as _;
use ashlar_api::ValueSource as _;
use ashlar_api::Variable as _;
use ashlar_api::VariablesFrom as _;
use ashlar_api::Workspace as _;
use ashlar_api::WorkspaceSpec as _;
use ashlar_api::WorkspaceStatus as _;
use ashlar_api::crds as _;
use ashlar_api::parse_duration as _;

// ashlar_api::Approval
const _: () = {
    fn fields(value: ashlar_api::Approval) {
        let _ = &value.policy;
        let _ = &value.approved_plan;
    }
};

// ashlar_api::ApprovalPolicy
const _: () = {
    fn variants(value: &ashlar_api::ApprovalPolicy) {
        match value {
            ashlar_api::ApprovalPolicy::Manual => {}
            ashlar_api::ApprovalPolicy::Auto => {}
            _ => {}
        }
    }
};

// ashlar_api::ApprovalState
const _: () = {
    fn variants(value: &ashlar_api::ApprovalState) {
        match value {
            ashlar_api::ApprovalState::NotRequired => {}
            ashlar_api::ApprovalState::Pending => {}
            ashlar_api::ApprovalState::Approved => {}
            ashlar_api::ApprovalState::Refused => {}
            ashlar_api::ApprovalState::Superseded => {}
            _ => {}
        }
    }
};

// ashlar_api::ApprovalStatus
const _: () = {
    fn fields(value: ashlar_api::ApprovalStatus) {
        let _ = &value.state;
        let _ = &value.refused;
    }
};

// ashlar_api::Basis
const _: () = {
    fn fields(value: ashlar_api::Basis) {
        let _ = &value.inputs;
        let _ = &value.lineage;
        let _ = &value.serial;
        let _ = &value.begun_plan;
    }
};

// ashlar_api::ChangeStatus
const _: () = {
    fn fields(value: ashlar_api::ChangeStatus) {
        let _ = &value.address;
        let _ = &value.action;
        let _ = &value.reason;
        let _ = &value.moved_from;
        let _ = &value.imports;
        let _ = &value.paths;
    }
};

// ashlar_api::ConfigMapRef
const _: () = {
    fn fields(value: ashlar_api::ConfigMapRef) {
        let _ = &value.name;
    }
};

// ashlar_api::DeferredStatus
const _: () = {
    fn fields(value: ashlar_api::DeferredStatus) {
        let _ = &value.address;
        let _ = &value.reason;
    }
};

// ashlar_api::DeletionPolicy
const _: () = {
    fn variants(value: &ashlar_api::DeletionPolicy) {
        match value {
            ashlar_api::DeletionPolicy::Retain => {}
            ashlar_api::DeletionPolicy::Destroy => {}
            _ => {}
        }
    }
};

// ashlar_api::Dialect
const _: () = {
    fn variants(value: &ashlar_api::Dialect) {
        match value {
            ashlar_api::Dialect::Terraform => {}
            ashlar_api::Dialect::OpenTofu => {}
            _ => {}
        }
    }
};

// ashlar_api::EnvVariable
const _: () = {
    fn fields(value: ashlar_api::EnvVariable) {
        let _ = &value.name;
        let _ = &value.value;
        let _ = &value.value_from;
    }
};

// ashlar_api::FailureStatus
const _: () = {
    fn fields(value: ashlar_api::FailureStatus) {
        let _ = &value.reason;
        let _ = &value.message;
        let _ = &value.inputs;
    }
};

// ashlar_api::FileText
const _: () = {
    fn fields(value: ashlar_api::FileText) {
        let _ = &value.0;
    }
};

// ashlar_api::Format
const _: () = {
    fn variants(value: &ashlar_api::Format) {
        match value {
            ashlar_api::Format::Keys => {}
            ashlar_api::Format::TFVars => {}
            ashlar_api::Format::JSON => {}
            _ => {}
        }
    }
};

// ashlar_api::GitRef
const _: () = {
    fn fields(value: ashlar_api::GitRef) {
        let _ = &value.branch;
        let _ = &value.tag;
        let _ = &value.semver;
        let _ = &value.commit;
    }
};

// ashlar_api::GitSource
const _: () = {
    fn fields(value: ashlar_api::GitSource) {
        let _ = &value.url;
        let _ = &value.reference;
        let _ = &value.secret_ref;
        let _ = &value.interval;
    }
};

// ashlar_api::Inline
const _: () = {
    fn fields(value: ashlar_api::Inline) {
        let _ = &value.files;
    }
};

// ashlar_api::InputKind
const _: () = {
    fn variants(value: &ashlar_api::InputKind) {
        match value {
            ashlar_api::InputKind::Secret => {}
            ashlar_api::InputKind::ConfigMap => {}
            _ => {}
        }
    }
    fn name_as_str() {
        let _ = <ashlar_api::InputKind>::as_str;
    }
};

// ashlar_api::InputsStatus
const _: () = {
    fn fields(value: ashlar_api::InputsStatus) {
        let _ = &value.digest;
        let _ = &value.observed;
    }
};

// ashlar_api::KeyRef
const _: () = {
    fn fields(value: ashlar_api::KeyRef) {
        let _ = &value.name;
        let _ = &value.key;
        let _ = &value.optional;
    }
};

// ashlar_api::LockStatus
const _: () = {
    fn fields(value: ashlar_api::LockStatus) {
        let _ = &value.id;
        let _ = &value.holder;
        let _ = &value.operation;
        let _ = &value.acquired_at;
    }
};

// ashlar_api::Mode
const _: () = {
    fn variants(value: &ashlar_api::Mode) {
        match value {
            ashlar_api::Mode::Manage => {}
            ashlar_api::Mode::PlanOnly => {}
            ashlar_api::Mode::Observe => {}
            ashlar_api::Mode::Destroy => {}
            _ => {}
        }
    }
};

// ashlar_api::ModuleCredential
const _: () = {
    fn fields(value: ashlar_api::ModuleCredential) {
        let _ = &value.host;
        let _ = &value.secret_ref;
    }
};

// ashlar_api::ModulePin
const _: () = {
    fn fields(value: ashlar_api::ModulePin) {
        let _ = &value.source;
        let _ = &value.version;
        let _ = &value.revision;
        let _ = &value.digest;
        let _ = &value.package_folder;
    }
};

// ashlar_api::ObservedInput
const _: () = {
    fn fields(value: ashlar_api::ObservedInput) {
        let _ = &value.kind;
        let _ = &value.name;
        let _ = &value.hash;
    }
};

// ashlar_api::OciRef
const _: () = {
    fn fields(value: ashlar_api::OciRef) {
        let _ = &value.tag;
        let _ = &value.semver;
        let _ = &value.digest;
    }
};

// ashlar_api::OciSource
const _: () = {
    fn fields(value: ashlar_api::OciSource) {
        let _ = &value.url;
        let _ = &value.reference;
        let _ = &value.secret_ref;
        let _ = &value.interval;
    }
};

// ashlar_api::OutputStatus
const _: () = {
    fn fields(value: ashlar_api::OutputStatus) {
        let _ = &value.name;
        let _ = &value.ty;
        let _ = &value.sensitive;
        let _ = &value.value;
    }
};

// ashlar_api::Outputs
const _: () = {
    fn fields(value: ashlar_api::Outputs) {
        let _ = &value.secret_ref;
    }
};

// ashlar_api::PlanKind
const _: () = {
    fn variants(value: &ashlar_api::PlanKind) {
        match value {
            ashlar_api::PlanKind::Apply => {}
            ashlar_api::PlanKind::Destroy => {}
            ashlar_api::PlanKind::Refresh => {}
            _ => {}
        }
    }
};

// ashlar_api::PlanSettings
const _: () = {
    fn fields(value: ashlar_api::PlanSettings) {
        let _ = &value.parallelism;
        let _ = &value.refresh;
        let _ = &value.replace;
        let _ = &value.targets;
        let _ = &value.exclude;
        let _ = &value.invoke;
        let _ = &value.allow_deferral;
    }
};

// ashlar_api::PlanStatus
const _: () = {
    fn fields(value: ashlar_api::PlanStatus) {
        let _ = &value.digest;
        let _ = &value.kind;
        let _ = &value.standing;
        let _ = &value.created_at;
        let _ = &value.summary;
        let _ = &value.changes;
        let _ = &value.truncated;
        let _ = &value.warnings;
        let _ = &value.basis;
        let _ = &value.partial;
        let _ = &value.invokes;
        let _ = &value.replaced;
        let _ = &value.deferred;
        let _ = &value.deferred_again;
    }
};

// ashlar_api::PlanSummary
const _: () = {
    fn fields(value: ashlar_api::PlanSummary) {
        let _ = &value.creates;
        let _ = &value.updates;
        let _ = &value.deletes;
        let _ = &value.replaces;
        let _ = &value.moves;
        let _ = &value.imports;
        let _ = &value.forgets;
        let _ = &value.actions;
        let _ = &value.deferred;
        let _ = &value.outputs;
        let _ = &value.drift;
        let _ = &value.text;
    }
};

// ashlar_api::ProgressStatus
const _: () = {
    fn fields(value: ashlar_api::ProgressStatus) {
        let _ = &value.done;
        let _ = &value.total;
        let _ = &value.current;
    }
};

// ashlar_api::ProviderSettings
const _: () = {
    fn fields(value: ashlar_api::ProviderSettings) {
        let _ = &value.sidecars;
    }
};

// ashlar_api::RunPhase
const _: () = {
    fn variants(value: &ashlar_api::RunPhase) {
        match value {
            ashlar_api::RunPhase::Fetching => {}
            ashlar_api::RunPhase::Planning => {}
            ashlar_api::RunPhase::Applying => {}
            ashlar_api::RunPhase::Stopping => {}
            ashlar_api::RunPhase::Ended => {}
            _ => {}
        }
    }
};

// ashlar_api::RunStatus
const _: () = {
    fn fields(value: ashlar_api::RunStatus) {
        let _ = &value.phase;
        let _ = &value.started_at;
        let _ = &value.progress;
        let _ = &value.uncertain;
    }
};

// ashlar_api::SecretRef
const _: () = {
    fn fields(value: ashlar_api::SecretRef) {
        let _ = &value.name;
    }
};

// ashlar_api::Source
const _: () = {
    fn fields(value: ashlar_api::Source) {
        let _ = &value.inline;
        let _ = &value.config_map_ref;
        let _ = &value.source_ref;
        let _ = &value.git;
        let _ = &value.oci;
        let _ = &value.path;
    }
    fn name_is_fetched() {
        let _ = <ashlar_api::Source>::is_fetched;
    }
};

// ashlar_api::SourceFailure
const _: () = {
    fn fields(value: ashlar_api::SourceFailure) {
        let _ = &value.message;
        let _ = &value.revision;
        let _ = &value.attempt;
        let _ = &value.count;
        let _ = &value.retry_at;
    }
};

// ashlar_api::SourceKind
const _: () = {
    fn variants(value: &ashlar_api::SourceKind) {
        match value {
            ashlar_api::SourceKind::GitRepository => {}
            ashlar_api::SourceKind::OCIRepository => {}
            ashlar_api::SourceKind::Bucket => {}
            ashlar_api::SourceKind::ExternalArtifact => {}
            _ => {}
        }
    }
    fn name_all() {
        let _ = <ashlar_api::SourceKind>::ALL;
    }
    fn name_as_str() {
        let _ = <ashlar_api::SourceKind>::as_str;
    }
};

// ashlar_api::SourceRef
const _: () = {
    fn fields(value: ashlar_api::SourceRef) {
        let _ = &value.kind;
        let _ = &value.name;
        let _ = &value.namespace;
    }
};

// ashlar_api::SourceStatus
const _: () = {
    fn fields(value: ashlar_api::SourceStatus) {
        let _ = &value.revision;
        let _ = &value.digest;
        let _ = &value.config_digest;
        let _ = &value.seal;
        let _ = &value.modules;
        let _ = &value.failure;
        let _ = &value.last_handled_reconcile_at;
        let _ = &value.last_handled_upgrade;
    }
};

// ashlar_api::Standing
const _: () = {
    fn variants(value: &ashlar_api::Standing) {
        match value {
            ashlar_api::Standing::Pending => {}
            ashlar_api::Standing::Empty => {}
            ashlar_api::Standing::Applied => {}
            _ => {}
        }
    }
};

// ashlar_api::StateSettings
const _: () = {
    fn fields(value: ashlar_api::StateSettings) {
        let _ = &value.secret_suffix;
    }
};

// ashlar_api::StateStatus
const _: () = {
    fn fields(value: ashlar_api::StateStatus) {
        let _ = &value.secret;
        let _ = &value.lineage;
        let _ = &value.serial;
        let _ = &value.resource_count;
        let _ = &value.bytes;
    }
};

// ashlar_api::UncertainChange
const _: () = {
    fn fields(value: ashlar_api::UncertainChange) {
        let _ = &value.address;
        let _ = &value.action;
    }
};

// ashlar_api::ValueSource
const _: () = {
    fn fields(value: ashlar_api::ValueSource) {
        let _ = &value.secret_key_ref;
        let _ = &value.config_map_key_ref;
    }
};

// ashlar_api::Variable
const _: () = {
    fn fields(value: ashlar_api::Variable) {
        let _ = &value.name;
        let _ = &value.value;
        let _ = &value.hcl;
        let _ = &value.value_from;
        let _ = &value.sensitive;
    }
};

// ashlar_api::VariablesFrom
const _: () = {
    fn fields(value: ashlar_api::VariablesFrom) {
        let _ = &value.kind;
        let _ = &value.name;
        let _ = &value.key;
        let _ = &value.format;
        let _ = &value.optional;
    }
};

// ashlar_api::Workspace
const _: () = {
    fn fields(value: ashlar_api::Workspace) {
        let _ = &value.metadata;
        let _ = &value.spec;
        let _ = &value.status;
    }
    fn name_new() {
        let _ = <ashlar_api::Workspace>::new;
    }
};

// ashlar_api::WorkspaceSpec
const _: () = {
    fn fields(value: ashlar_api::WorkspaceSpec) {
        let _ = &value.source;
        let _ = &value.module_credentials;
        let _ = &value.terraform_workspace;
        let _ = &value.dialect;
        let _ = &value.variables;
        let _ = &value.variables_from;
        let _ = &value.env;
        let _ = &value.providers;
        let _ = &value.mode;
        let _ = &value.approval;
        let _ = &value.interval;
        let _ = &value.retry_interval;
        let _ = &value.timeout;
        let _ = &value.suspend;
        let _ = &value.deletion_policy;
        let _ = &value.outputs;
        let _ = &value.state;
        let _ = &value.plan;
    }
};

// ashlar_api::WorkspaceStatus
const _: () = {
    fn fields(value: ashlar_api::WorkspaceStatus) {
        let _ = &value.observed_generation;
        let _ = &value.conditions;
        let _ = &value.source;
        let _ = &value.inputs;
        let _ = &value.plan;
        let _ = &value.approval;
        let _ = &value.run;
        let _ = &value.state;
        let _ = &value.lock;
        let _ = &value.outputs;
        let _ = &value.last_applied_plan;
        let _ = &value.spent_plans;
        let _ = &value.invoked;
        let _ = &value.replaced;
        let _ = &value.failures;
        let _ = &value.last_failure;
        let _ = &value.next_run_at;
        let _ = &value.last_handled_reconcile_at;
        let _ = &value.last_handled_settled;
    }
};
