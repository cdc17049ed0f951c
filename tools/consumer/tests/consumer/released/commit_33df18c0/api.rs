//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_api::ACCEPT_STATE as _;
use ashlar_api::ALLOW_WORKSPACES as _;
use ashlar_api::AUTHOR as _;
use ashlar_api::AUTHOR_TYPE as _;
use ashlar_api::ApplyWindow as _;
use ashlar_api::Approval as _;
use ashlar_api::ApprovalDecision as _;
use ashlar_api::ApprovalDecision::{Approve as _, Reject as _};
use ashlar_api::ApprovalMethod as _;
use ashlar_api::ApprovalMethod::{
    ApprovedPlan as _, Auto as _, AutoWhen as _, PlanApproval as _, PullRequestReviews as _,
};
use ashlar_api::ApprovalPolicy as _;
use ashlar_api::ApprovalPolicy::{Auto as _, AutoWhen as _, Manual as _};
use ashlar_api::ApprovalRequirement as _;
use ashlar_api::ApprovalState as _;
use ashlar_api::ApprovalState::{
    Approved as _, Denied as _, NotRequired as _, Pending as _, Refused as _, Rejected as _, Superseded as _,
};
use ashlar_api::ApprovalStatus as _;
use ashlar_api::Approver as _;
use ashlar_api::AuthorshipStatus as _;
use ashlar_api::BackendSettings as _;
use ashlar_api::BackendStatus as _;
use ashlar_api::Basis as _;
use ashlar_api::CHECK_SOURCE as _;
use ashlar_api::ChangeAction as _;
use ashlar_api::ChangeAction::{
    Create as _, Delete as _, Forget as _, Import as _, Invoke as _, Move as _, Read as _, Replace as _,
    Update as _,
};
use ashlar_api::ChangeCause as _;
use ashlar_api::ChangeCause::{Configuration as _, Drift as _, Missing as _, Request as _, StateEdit as _};
use ashlar_api::ChangeSelector as _;
use ashlar_api::ChangeSet as _;
use ashlar_api::ChangeStatus as _;
use ashlar_api::ClusterProviderConfig as _;
use ashlar_api::ClusterProviderConfigSpec as _;
use ashlar_api::CommentMode as _;
use ashlar_api::CommentMode::{Diff as _, None as _, Summary as _};
use ashlar_api::ConfigMapRef as _;
use ashlar_api::ConsoleUrl as _;
use ashlar_api::ContinuationStatus as _;
use ashlar_api::CredentialFile as _;
use ashlar_api::DeferredStatus as _;
use ashlar_api::DeletionPolicy as _;
use ashlar_api::DeletionPolicy::{Destroy as _, Retain as _};
use ashlar_api::Dependency as _;
use ashlar_api::Dialect as _;
use ashlar_api::Dialect::{OpenTofu as _, Terraform as _};
use ashlar_api::DifferenceKind as _;
use ashlar_api::DifferenceKind::{Action as _, Added as _, Dropped as _, Values as _};
use ashlar_api::DriftDetection as _;
use ashlar_api::DriftIgnore as _;
use ashlar_api::DriftMode as _;
use ashlar_api::DriftMode::{Correct as _, Disabled as _, Report as _};
use ashlar_api::DriftStatus as _;
use ashlar_api::DriftedResource as _;
use ashlar_api::EnvVariable as _;
use ashlar_api::Execution as _;
use ashlar_api::ExecutionMode as _;
use ashlar_api::ExecutionMode::{InProcess as _, Job as _};
use ashlar_api::FINALIZER as _;
use ashlar_api::FLUX_REQUESTED_AT as _;
use ashlar_api::FailedNotification as _;
use ashlar_api::FailureStatus as _;
use ashlar_api::FileText as _;
use ashlar_api::ForkPolicy as _;
use ashlar_api::ForkPolicy::{Approved as _, Never as _};
use ashlar_api::Format as _;
use ashlar_api::Format::{JSON as _, Keys as _, TFVars as _};
use ashlar_api::GitProvider as _;
use ashlar_api::GitProvider::{Bitbucket as _, GitHub as _, GitLab as _, Gitea as _};
use ashlar_api::GitRef as _;
use ashlar_api::GitSource as _;
use ashlar_api::HAS_STATE as _;
use ashlar_api::HistoryLimits as _;
use ashlar_api::Hold as _;
use ashlar_api::HostReview as _;
use ashlar_api::HostUser as _;
use ashlar_api::IgnoredApproval as _;
use ashlar_api::Inline as _;
use ashlar_api::InputChange as _;
use ashlar_api::InputKind as _;
use ashlar_api::InputKind::{ConfigMap as _, Secret as _};
use ashlar_api::InputsStatus as _;
use ashlar_api::JobResources as _;
use ashlar_api::KeyRef as _;
use ashlar_api::LockStatus as _;
use ashlar_api::MergeOutcome as _;
use ashlar_api::MergePhase as _;
use ashlar_api::MergePhase::{
    Applied as _, AwaitingApproval as _, Blocked as _, Failed as _, InProgress as _, NotApplied as _,
    UpToDate as _,
};
use ashlar_api::Mode as _;
use ashlar_api::Mode::{Destroy as _, Manage as _, Observe as _, PlanOnly as _};
use ashlar_api::ModuleCredential as _;
use ashlar_api::ModulePin as _;
use ashlar_api::Notification as _;
use ashlar_api::NotifiedChanges as _;
use ashlar_api::Notifier as _;
use ashlar_api::NotifierEvent as _;
use ashlar_api::NotifierEvent::{
    Applied as _, AwaitingApproval as _, Denied as _, Drifted as _, Failed as _, Recovered as _,
    UncertainChanges as _,
};
use ashlar_api::NotifierSpec as _;
use ashlar_api::NotifierStatus as _;
use ashlar_api::NotifierType as _;
use ashlar_api::NotifierType::{Slack as _, Teams as _, Webhook as _};
use ashlar_api::ObservedInput as _;
use ashlar_api::OciRef as _;
use ashlar_api::OciSource as _;
use ashlar_api::Operation as _;
use ashlar_api::OperationPhase as _;
use ashlar_api::OperationPhase::{
    AwaitingApproval as _, Failed as _, Pending as _, Running as _, Skipped as _, Succeeded as _,
};
use ashlar_api::OperationRef as _;
use ashlar_api::OperationSpec as _;
use ashlar_api::OperationStatus as _;
use ashlar_api::OperationType as _;
use ashlar_api::OperationType::{
    Cancel as _, Cutover as _, ForceUnlock as _, Import as _, Preview as _, Recover as _, Resolve as _,
    RestoreState as _, StateMove as _, StateRemove as _, Taint as _, Untaint as _,
};
use ashlar_api::OutputRef as _;
use ashlar_api::OutputStatus as _;
use ashlar_api::Outputs as _;
use ashlar_api::PULL_REQUEST_LABEL as _;
use ashlar_api::Plan as _;
use ashlar_api::PlanApproval as _;
use ashlar_api::PlanApprovalSpec as _;
use ashlar_api::PlanDiff as _;
use ashlar_api::PlanDiffError as _;
use ashlar_api::PlanDiffError::{Encoding as _, Modified as _, TooLarge as _};
use ashlar_api::PlanDifference as _;
use ashlar_api::PlanKind as _;
use ashlar_api::PlanKind::{Apply as _, Destroy as _, Operation as _, Refresh as _};
use ashlar_api::PlanPolicy as _;
use ashlar_api::PlanPolicySpec as _;
use ashlar_api::PlanPolicyStatus as _;
use ashlar_api::PlanRef as _;
use ashlar_api::PlanReview as _;
use ashlar_api::PlanSettings as _;
use ashlar_api::PlanSpec as _;
use ashlar_api::PlanStatus as _;
use ashlar_api::PlanSummary as _;
use ashlar_api::PlannedProvisioner as _;
use ashlar_api::PolicyRule as _;
use ashlar_api::PreviewPhase as _;
use ashlar_api::PreviewPhase::{
    Denied as _, Failed as _, NoChanges as _, Pending as _, Planned as _, Skipped as _, Unaffected as _,
    Waiting as _,
};
use ashlar_api::PreviewPlan as _;
use ashlar_api::PreviewResult as _;
use ashlar_api::PreviewResult::{Failed as _, Pending as _, Succeeded as _};
use ashlar_api::PreviewSettings as _;
use ashlar_api::ProgressStatus as _;
use ashlar_api::ProviderConfig as _;
use ashlar_api::ProviderConfigKind as _;
use ashlar_api::ProviderConfigKind::{ClusterProviderConfig as _, ProviderConfig as _};
use ashlar_api::ProviderConfigRef as _;
use ashlar_api::ProviderConfigSpec as _;
use ashlar_api::ProviderSettings as _;
use ashlar_api::ProviderVersion as _;
use ashlar_api::PublishedOutput as _;
use ashlar_api::PublishedReport as _;
use ashlar_api::PullRequest as _;
use ashlar_api::PullRequestSettings as _;
use ashlar_api::PullRequestSpec as _;
use ashlar_api::PullRequestState as _;
use ashlar_api::PullRequestState::{Closed as _, Merged as _, Open as _};
use ashlar_api::PullRequestStatus as _;
use ashlar_api::REQUESTED_AT as _;
use ashlar_api::Reason as _;
use ashlar_api::Reason::{
    Applied as _, ApplyFailed as _, Applying as _, ApprovalRefused as _, ApprovalRejected as _,
    AutoRuleNotMet as _, AwaitingApproval as _, AwaitingWindow as _, BackendFailed as _, BackendLocked as _,
    Cancelled as _, ChangesDeferred as _, ChangesHeld as _, ChangesPending as _, DeletionProtected as _,
    DeliveryFailed as _, DependencyCycle as _, DependencyNotReady as _, DependentsExist as _, Destroyed as _,
    DigestRefused as _, DriftDetected as _, Fetching as _, Frozen as _, HostRejected as _,
    HostUnavailable as _, InputMissing as _, Interrupted as _, InvalidConfiguration as _, JobFailed as _,
    LockFailed as _, LockHeld as _, ManualApproval as _, NoChanges as _, NoDriftDetected as _,
    ObjectsMissing as _, Observed as _, OperationFailed as _, OperationSucceeded as _, OutputsFailed as _,
    PlanFailed as _, PlanOnly as _, PlanSuperseded as _, Planned as _, Planning as _, PolicyDenied as _,
    PolicyInconclusive as _, PolicyRequiresApproval as _, PolicyWarning as _, Progressing as _,
    ProgressingWithRetry as _, ReplicaConflict as _, ReplicaLocked as _, ReplicaPending as _,
    ReplicaUnreachable as _, Replicated as _, ResourcesRetained as _, RunLost as _, SettleFailed as _,
    Settled as _, SourceChanged as _, SourceFailed as _, SourceNotReady as _, SourceUnverified as _,
    SpecWarning as _, StateAdopted as _, StateConflict as _, StateEdited as _, StateElsewhere as _,
    StateHandedOver as _, StateRecovered as _, Stopping as _, Succeeded as _, Suspended as _,
    UncertainChanges as _, Unreadable as _, Valid as _, WorkspaceNotFound as _,
};
use ashlar_api::ReplicaPhase as _;
use ashlar_api::ReplicaPhase::{
    Conflict as _, Current as _, Invalid as _, Locked as _, Pending as _, Unreachable as _,
};
use ashlar_api::ReplicaSettings as _;
use ashlar_api::ReplicaStatus as _;
use ashlar_api::ReplicaType as _;
use ashlar_api::ReplicaType::{Azurerm as _, Gcs as _, S3 as _};
use ashlar_api::Repository as _;
use ashlar_api::RepositoryRef as _;
use ashlar_api::RepositorySpec as _;
use ashlar_api::RepositoryStatus as _;
use ashlar_api::RepositoryWebhook as _;
use ashlar_api::ReviewRequirement as _;
use ashlar_api::RuleEffect as _;
use ashlar_api::RuleEffect::{Deny as _, RequireApproval as _, Warn as _};
use ashlar_api::RuleResult as _;
use ashlar_api::RulesStatus as _;
use ashlar_api::Run as _;
use ashlar_api::RunApproval as _;
use ashlar_api::RunDiagnostic as _;
use ashlar_api::RunOutcome as _;
use ashlar_api::RunOutcome::{Failed as _, Interrupted as _, Running as _, Succeeded as _};
use ashlar_api::RunPhase as _;
use ashlar_api::RunPhase::{Applying as _, Ended as _, Fetching as _, Planning as _, Stopping as _};
use ashlar_api::RunReport as _;
use ashlar_api::RunReviews as _;
use ashlar_api::RunSpec as _;
use ashlar_api::RunStatus as _;
use ashlar_api::RunStep as _;
use ashlar_api::RunType as _;
use ashlar_api::RunType::{Apply as _, Plan as _};
use ashlar_api::SETTLED as _;
use ashlar_api::STATE_LOST as _;
use ashlar_api::Safeguards as _;
use ashlar_api::Safeguards::{Disabled as _, Enabled as _};
use ashlar_api::SecretRef as _;
use ashlar_api::ServiceAccountToken as _;
use ashlar_api::Source as _;
use ashlar_api::SourceExcerpt as _;
use ashlar_api::SourceFailure as _;
use ashlar_api::SourceKind as _;
use ashlar_api::SourceKind::{Bucket as _, ExternalArtifact as _, GitRepository as _, OCIRepository as _};
use ashlar_api::SourceRef as _;
use ashlar_api::SourceStatus as _;
use ashlar_api::Standing as _;
use ashlar_api::Standing::{Applied as _, Empty as _, Pending as _};
use ashlar_api::StateEncryption as _;
use ashlar_api::StateSettings as _;
use ashlar_api::StateStatus as _;
use ashlar_api::StateVersion as _;
use ashlar_api::UPGRADE_MODULES as _;
use ashlar_api::UPGRADE_PROVIDERS as _;
use ashlar_api::UnappliedPlan as _;
use ashlar_api::UncertainChange as _;
use ashlar_api::ValidationStatus as _;
use ashlar_api::ValueSource as _;
use ashlar_api::Variable as _;
use ashlar_api::VariablesFrom as _;
use ashlar_api::WORKSPACE_LABEL as _;
use ashlar_api::WindowKind as _;
use ashlar_api::WindowKind::{Allow as _, Deny as _};
use ashlar_api::Workspace as _;
use ashlar_api::WorkspaceKey as _;
use ashlar_api::WorkspacePreview as _;
use ashlar_api::WorkspaceSpec as _;
use ashlar_api::WorkspaceStatus as _;
use ashlar_api::compare_plans as _;
use ashlar_api::crds as _;
use ashlar_api::escape_controls as _;
use ashlar_api::escape_line as _;
use ashlar_api::escape_message as _;
use ashlar_api::parse_duration as _;
use ashlar_api::to_yaml as _;

// ashlar_api::ACCEPT_STATE
const _: () = {
    const _: &str = ashlar_api::ACCEPT_STATE;
};

// ashlar_api::ALLOW_WORKSPACES
const _: () = {
    const _: &str = ashlar_api::ALLOW_WORKSPACES;
};

// ashlar_api::AUTHOR
const _: () = {
    const _: &str = ashlar_api::AUTHOR;
};

// ashlar_api::AUTHOR_TYPE
const _: () = {
    const _: &str = ashlar_api::AUTHOR_TYPE;
};

// ashlar_api::ApplyWindow
const _: () = {
    fn fields(value: ashlar_api::ApplyWindow) {
        let _: *const String = &value.name;
        let _: *const ashlar_api::WindowKind = &value.kind;
        let _: *const String = &value.schedule;
        let _: *const String = &value.duration;
        let _: *const Option<String> = &value.time_zone;
    }
    fn traits_0<'de>(
        value: ashlar_api::ApplyWindow,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Approval
const _: () = {
    fn fields(value: ashlar_api::Approval) {
        let _: *const ashlar_api::ApprovalPolicy = &value.policy;
        let _: *const Option<String> = &value.approved_plan;
        let _: *const Vec<String> = &value.auto_when;
        let _: *const Option<ashlar_api::ApprovalRequirement> = &value.require;
        let _: *const Option<ashlar_api::ReviewRequirement> = &value.pull_request_reviews;
        let _: *const Option<ashlar_api::Safeguards> = &value.safeguards;
    }
    fn traits_0<'de>(
        value: ashlar_api::Approval,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ApprovalDecision
const _: () = {
    fn variants(value: &ashlar_api::ApprovalDecision) {
        match value {
            ashlar_api::ApprovalDecision::Approve => {}
            ashlar_api::ApprovalDecision::Reject => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ApprovalDecision,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ApprovalMethod
const _: () = {
    fn variants(value: &ashlar_api::ApprovalMethod) {
        match value {
            ashlar_api::ApprovalMethod::PlanApproval => {}
            ashlar_api::ApprovalMethod::ApprovedPlan => {}
            ashlar_api::ApprovalMethod::Auto => {}
            ashlar_api::ApprovalMethod::AutoWhen => {}
            ashlar_api::ApprovalMethod::PullRequestReviews => {}
            _ => {}
        }
    }
    fn call_is_reviewed(a0: ashlar_api::ApprovalMethod) -> bool {
        <ashlar_api::ApprovalMethod>::is_reviewed(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::ApprovalMethod,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ApprovalPolicy
const _: () = {
    fn variants(value: &ashlar_api::ApprovalPolicy) {
        match value {
            ashlar_api::ApprovalPolicy::Manual => {}
            ashlar_api::ApprovalPolicy::Auto => {}
            ashlar_api::ApprovalPolicy::AutoWhen => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ApprovalPolicy,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ApprovalRequirement
const _: () = {
    fn fields(value: ashlar_api::ApprovalRequirement) {
        let _: *const i32 = &value.count;
        let _: *const Vec<String> = &value.groups;
        let _: *const Option<String> = &value.expire_after;
        let _: *const bool = &value.exclude_author;
    }
    fn traits_0<'de>(
        value: ashlar_api::ApprovalRequirement,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Default {
        value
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
            ashlar_api::ApprovalState::Rejected => {}
            ashlar_api::ApprovalState::Denied => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ApprovalState,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
    fn traits_1(value: ashlar_api::ApprovalStatus) -> impl From<ashlar_api::ApprovalState> {
        value
    }
};

// ashlar_api::ApprovalStatus
const _: () = {
    fn fields(value: ashlar_api::ApprovalStatus) {
        let _: *const ashlar_api::ApprovalState = &value.state;
        let _: *const Option<String> = &value.refused;
        let _: *const Vec<ashlar_api::Approver> = &value.approvers;
        let _: *const Vec<ashlar_api::Approver> = &value.rejected_by;
        let _: *const Vec<ashlar_api::IgnoredApproval> = &value.ignored;
    }
    fn traits_0<'de>(
        value: ashlar_api::ApprovalStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + From<ashlar_api::ApprovalState> {
        value
    }
};

// ashlar_api::Approver
const _: () = {
    fn fields(value: ashlar_api::Approver) {
        let _: *const String = &value.username;
        let _: *const String = &value.plan_approval;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.time;
        let _: *const Option<String> = &value.comment;
        let _: *const Option<String> = &value.message;
    }
    fn traits_0<'de>(
        value: ashlar_api::Approver,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::AuthorshipStatus
const _: () = {
    fn fields(value: ashlar_api::AuthorshipStatus) {
        let _: *const Vec<String> = &value.authors;
        let _: *const bool = &value.incomplete;
        let _: *const Option<String> = &value.attributed_plan;
        let _: *const String = &value.spec_hash;
        let _: *const Option<String> = &value.inputs;
    }
    fn traits_0<'de>(
        value: ashlar_api::AuthorshipStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::BackendSettings
const _: () = {
    fn fields(value: ashlar_api::BackendSettings) {
        let _: *const Vec<String> = &value.config_files;
        let _: *const std::collections::BTreeMap<String, String> = &value.config;
    }
    fn traits_0<'de>(
        value: ashlar_api::BackendSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::BackendStatus
const _: () = {
    fn fields(value: ashlar_api::BackendStatus) {
        let _: *const String = &value.location;
        let _: *const String = &value.lineage;
        let _: *const i64 = &value.serial;
        let _: *const i64 = &value.resource_count;
    }
    fn traits_0<'de>(
        value: ashlar_api::BackendStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Basis
const _: () = {
    fn fields(value: ashlar_api::Basis) {
        let _: *const String = &value.inputs;
        let _: *const Option<String> = &value.references;
        let _: *const String = &value.lineage;
        let _: *const i64 = &value.serial;
        let _: *const Option<String> = &value.begun_plan;
    }
    fn traits_0<'de>(
        value: ashlar_api::Basis,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq {
        value
    }
};

// ashlar_api::CHECK_SOURCE
const _: () = {
    const _: &str = ashlar_api::CHECK_SOURCE;
};

// ashlar_api::ChangeAction
const _: () = {
    fn variants(value: &ashlar_api::ChangeAction) {
        match value {
            ashlar_api::ChangeAction::Create => {}
            ashlar_api::ChangeAction::Update => {}
            ashlar_api::ChangeAction::Delete => {}
            ashlar_api::ChangeAction::Replace => {}
            ashlar_api::ChangeAction::Read => {}
            ashlar_api::ChangeAction::Forget => {}
            ashlar_api::ChangeAction::Import => {}
            ashlar_api::ChangeAction::Move => {}
            ashlar_api::ChangeAction::Invoke => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ChangeAction,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ChangeCause
const _: () = {
    fn variants(value: &ashlar_api::ChangeCause) {
        match value {
            ashlar_api::ChangeCause::Configuration => {}
            ashlar_api::ChangeCause::Drift => {}
            ashlar_api::ChangeCause::Missing => {}
            ashlar_api::ChangeCause::Request => {}
            ashlar_api::ChangeCause::StateEdit => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ChangeCause,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ChangeSelector
const _: () = {
    fn fields(value: ashlar_api::ChangeSelector) {
        let _: *const Vec<String> = &value.types;
        let _: *const Vec<ashlar_api::ChangeAction> = &value.actions;
    }
    fn traits_0<'de>(
        value: ashlar_api::ChangeSelector,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ChangeSet
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_api::ChangeSet>) {
        let _: std::marker::PhantomData<
            std::collections::BTreeMap<String, std::collections::BTreeSet<String>>,
        > = value;
    }
};

// ashlar_api::ChangeStatus
const _: () = {
    fn fields(value: ashlar_api::ChangeStatus) {
        let _: *const String = &value.address;
        let _: *const String = &value.action;
        let _: *const Option<ashlar_api::ChangeCause> = &value.cause;
        let _: *const Option<String> = &value.reason;
        let _: *const Option<String> = &value.moved_from;
        let _: *const bool = &value.imports;
        let _: *const Vec<String> = &value.paths;
    }
    fn traits_0<'de>(
        value: ashlar_api::ChangeStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ClusterProviderConfig
const _: () = {
    fn fields(value: ashlar_api::ClusterProviderConfig) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::ClusterProviderConfigSpec = &value.spec;
        let _: *const Option<ashlar_api::ValidationStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::ClusterProviderConfigSpec) -> ashlar_api::ClusterProviderConfig {
        <ashlar_api::ClusterProviderConfig>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::ClusterProviderConfig,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::ClusterResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::ClusterProviderConfigSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::ValidationStatus> {
        value
    }
};

// ashlar_api::ClusterProviderConfigSpec
const _: () = {
    fn fields(value: ashlar_api::ClusterProviderConfigSpec) {
        let _: *const ashlar_api::ProviderConfigSpec = &value.config;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector =
            &value.namespace_selector;
        let _: *const bool = &value.allow_jobs;
    }
    fn traits_0<'de>(
        value: ashlar_api::ClusterProviderConfigSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::CommentMode
const _: () = {
    fn variants(value: &ashlar_api::CommentMode) {
        match value {
            ashlar_api::CommentMode::None => {}
            ashlar_api::CommentMode::Summary => {}
            ashlar_api::CommentMode::Diff => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::CommentMode,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ConfigMapRef
const _: () = {
    fn fields(value: ashlar_api::ConfigMapRef) {
        let _: *const String = &value.name;
    }
    fn traits_0<'de>(
        value: ashlar_api::ConfigMapRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ConsoleUrl
const _: () = {
    fn call_origin<'this>(a0: &'this ashlar_api::ConsoleUrl) -> &'this str {
        <ashlar_api::ConsoleUrl>::origin(a0)
    }
    fn call_workspace(a0: &ashlar_api::ConsoleUrl, a1: &str, a2: &str) -> String {
        <ashlar_api::ConsoleUrl>::workspace(a0, a1, a2)
    }
    fn call_plan(a0: &ashlar_api::ConsoleUrl, a1: &str, a2: &str, a3: &str) -> String {
        <ashlar_api::ConsoleUrl>::plan(a0, a1, a2, a3)
    }
    fn call_preview(a0: &ashlar_api::ConsoleUrl, a1: &str, a2: &str, a3: &str, a4: &str) -> String {
        <ashlar_api::ConsoleUrl>::preview(a0, a1, a2, a3, a4)
    }
    fn call_run(a0: &ashlar_api::ConsoleUrl, a1: &str, a2: &str) -> String {
        <ashlar_api::ConsoleUrl>::run(a0, a1, a2)
    }
    fn call_pull_request(a0: &ashlar_api::ConsoleUrl, a1: &str, a2: &str) -> String {
        <ashlar_api::ConsoleUrl>::pull_request(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_api::ConsoleUrl,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + std::str::FromStr<Err = &'static str> {
        value
    }
};

// ashlar_api::ContinuationStatus
const _: () = {
    fn fields(value: ashlar_api::ContinuationStatus) {
        let _: *const Vec<String> = &value.plans;
        let _: *const String = &value.inputs;
        let _: *const i64 = &value.serial;
        let _: *const Option<String> = &value.remainder;
        let _: *const String = &value.mac;
    }
    fn traits_0<'de>(
        value: ashlar_api::ContinuationStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::CredentialFile
const _: () = {
    fn fields(value: ashlar_api::CredentialFile) {
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.env;
        let _: *const Option<ashlar_api::ServiceAccountToken> = &value.service_account_token;
        let _: *const Option<ashlar_api::ValueSource> = &value.value_from;
    }
    fn traits_0<'de>(
        value: ashlar_api::CredentialFile,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::DeferredStatus
const _: () = {
    fn fields(value: ashlar_api::DeferredStatus) {
        let _: *const String = &value.address;
        let _: *const String = &value.reason;
    }
    fn traits_0<'de>(
        value: ashlar_api::DeferredStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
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
    fn traits_0<'de>(
        value: ashlar_api::DeletionPolicy,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::Dependency
const _: () = {
    fn fields(value: ashlar_api::Dependency) {
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.namespace;
    }
    fn traits_0<'de>(
        value: ashlar_api::Dependency,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + PartialOrd
    + Ord {
        value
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
    fn traits_0<'de>(
        value: ashlar_api::Dialect,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::DifferenceKind
const _: () = {
    fn variants(value: &ashlar_api::DifferenceKind) {
        match value {
            ashlar_api::DifferenceKind::Added { action: f_action } => {
                let _: *const String = f_action;
            }
            ashlar_api::DifferenceKind::Dropped { action: f_action } => {
                let _: *const String = f_action;
            }
            ashlar_api::DifferenceKind::Action {
                earlier: f_earlier,
                later: f_later,
            } => {
                let _: *const String = f_earlier;
                let _: *const String = f_later;
            }
            ashlar_api::DifferenceKind::Values {
                planned: f_planned,
                prior: f_prior,
            } => {
                let _: *const Vec<String> = f_planned;
                let _: *const Vec<String> = f_prior;
            }
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_api::DifferenceKind,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + serde::Serialize {
        value
    }
};

// ashlar_api::DriftDetection
const _: () = {
    fn fields(value: ashlar_api::DriftDetection) {
        let _: *const ashlar_api::DriftMode = &value.mode;
        let _: *const Vec<ashlar_api::DriftIgnore> = &value.ignore;
    }
    fn traits_0<'de>(
        value: ashlar_api::DriftDetection,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::DriftIgnore
const _: () = {
    fn fields(value: ashlar_api::DriftIgnore) {
        let _: *const String = &value.address;
        let _: *const Vec<String> = &value.attributes;
        let _: *const bool = &value.preserve;
    }
    fn traits_0<'de>(
        value: ashlar_api::DriftIgnore,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::DriftMode
const _: () = {
    fn variants(value: &ashlar_api::DriftMode) {
        match value {
            ashlar_api::DriftMode::Correct => {}
            ashlar_api::DriftMode::Report => {}
            ashlar_api::DriftMode::Disabled => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::DriftMode,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::DriftStatus
const _: () = {
    fn fields(value: ashlar_api::DriftStatus) {
        let _: *const i64 = &value.count;
        let _: *const Vec<ashlar_api::DriftedResource> = &value.resources;
        let _: *const bool = &value.explains_plan;
        let _: *const bool = &value.accompanies_edit;
        let _: *const bool = &value.reverts_ignored;
        let _: *const Option<String> = &value.ignore_hash;
    }
    fn traits_0<'de>(
        value: ashlar_api::DriftStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::DriftedResource
const _: () = {
    fn fields(value: ashlar_api::DriftedResource) {
        let _: *const String = &value.address;
        let _: *const String = &value.ty;
        let _: *const bool = &value.deleted;
        let _: *const Vec<String> = &value.attributes;
    }
    fn traits_0<'de>(
        value: ashlar_api::DriftedResource,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::EnvVariable
const _: () = {
    fn fields(value: ashlar_api::EnvVariable) {
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.value;
        let _: *const Option<ashlar_api::ValueSource> = &value.value_from;
    }
    fn traits_0<'de>(
        value: ashlar_api::EnvVariable,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + std::fmt::Debug {
        value
    }
};

// ashlar_api::Execution
const _: () = {
    fn fields(value: ashlar_api::Execution) {
        let _: *const Option<ashlar_api::ExecutionMode> = &value.mode;
        let _: *const Option<String> = &value.image;
        let _: *const Option<ashlar_api::JobResources> = &value.resources;
        let _: *const std::collections::BTreeMap<String, String> = &value.node_selector;
        let _: *const Vec<k8s_openapi::api::core::v1::Toleration> = &value.tolerations;
        let _: *const Option<String> = &value.priority_class_name;
    }
    fn traits_0<'de>(
        value: ashlar_api::Execution,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ExecutionMode
const _: () = {
    fn variants(value: &ashlar_api::ExecutionMode) {
        match value {
            ashlar_api::ExecutionMode::InProcess => {}
            ashlar_api::ExecutionMode::Job => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ExecutionMode,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::FINALIZER
const _: () = {
    const _: &str = ashlar_api::FINALIZER;
};

// ashlar_api::FLUX_REQUESTED_AT
const _: () = {
    const _: &str = ashlar_api::FLUX_REQUESTED_AT;
};

// ashlar_api::FailedNotification
const _: () = {
    fn fields(value: ashlar_api::FailedNotification) {
        let _: *const String = &value.id;
        let _: *const String = &value.workspace;
        let _: *const ashlar_api::NotifierEvent = &value.event;
        let _: *const String = &value.error;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.time;
    }
    fn traits_0<'de>(
        value: ashlar_api::FailedNotification,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::FailureStatus
const _: () = {
    fn fields(value: ashlar_api::FailureStatus) {
        let _: *const String = &value.reason;
        let _: *const String = &value.message;
        let _: *const String = &value.inputs;
    }
    fn traits_0<'de>(
        value: ashlar_api::FailureStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::FileText
const _: () = {
    fn fields(value: ashlar_api::FileText) {
        let _: *const String = &value.0;
    }
    fn traits_0<'de>(
        value: ashlar_api::FileText,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ForkPolicy
const _: () = {
    fn variants(value: &ashlar_api::ForkPolicy) {
        match value {
            ashlar_api::ForkPolicy::Never => {}
            ashlar_api::ForkPolicy::Approved => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::ForkPolicy,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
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
    fn traits_0<'de>(
        value: ashlar_api::Format,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::GitProvider
const _: () = {
    fn variants(value: &ashlar_api::GitProvider) {
        match value {
            ashlar_api::GitProvider::GitHub => {}
            ashlar_api::GitProvider::GitLab => {}
            ashlar_api::GitProvider::Gitea => {}
            ashlar_api::GitProvider::Bitbucket => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::GitProvider,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::GitRef
const _: () = {
    fn fields(value: ashlar_api::GitRef) {
        let _: *const Option<String> = &value.branch;
        let _: *const Option<String> = &value.tag;
        let _: *const Option<String> = &value.semver;
        let _: *const Option<String> = &value.commit;
    }
    fn traits_0<'de>(
        value: ashlar_api::GitRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::GitSource
const _: () = {
    fn fields(value: ashlar_api::GitSource) {
        let _: *const String = &value.url;
        let _: *const Option<ashlar_api::GitRef> = &value.reference;
        let _: *const Option<ashlar_api::SecretRef> = &value.secret_ref;
        let _: *const Option<bool> = &value.recurse_submodules;
        let _: *const String = &value.interval;
    }
    fn traits_0<'de>(
        value: ashlar_api::GitSource,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::HAS_STATE
const _: () = {
    const _: &str = ashlar_api::HAS_STATE;
};

// ashlar_api::HistoryLimits
const _: () = {
    fn fields(value: ashlar_api::HistoryLimits) {
        let _: *const i32 = &value.plans;
        let _: *const i32 = &value.runs;
        let _: *const i32 = &value.states;
    }
    fn traits_0<'de>(
        value: ashlar_api::HistoryLimits,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Default {
        value
    }
};

// ashlar_api::Hold
const _: () = {
    fn fields(value: ashlar_api::Hold) {
        let _: *const String = &value.reason;
        let _: *const Option<String> = &value.user;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.since;
        let _: *const ashlar_api::ChangeSet = &value.changes;
        let _: *const Vec<String> = &value.earlier_requests;
    }
    fn traits_0<'de>(
        value: ashlar_api::Hold,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::HostReview
const _: () = {
    fn fields(value: ashlar_api::HostReview) {
        let _: *const ashlar_api::HostUser = &value.user;
        let _: *const bool = &value.approved;
        let _: *const Option<String> = &value.commit;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.submitted_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::HostReview,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::HostUser
const _: () = {
    fn fields(value: ashlar_api::HostUser) {
        let _: *const i64 = &value.id;
        let _: *const String = &value.name;
    }
    fn traits_0<'de>(
        value: ashlar_api::HostUser,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq {
        value
    }
};

// ashlar_api::IgnoredApproval
const _: () = {
    fn fields(value: ashlar_api::IgnoredApproval) {
        let _: *const String = &value.username;
        let _: *const String = &value.plan_approval;
        let _: *const String = &value.message;
    }
    fn traits_0<'de>(
        value: ashlar_api::IgnoredApproval,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Inline
const _: () = {
    fn fields(value: ashlar_api::Inline) {
        let _: *const std::collections::BTreeMap<String, ashlar_api::FileText> = &value.files;
    }
    fn traits_0<'de>(
        value: ashlar_api::Inline,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::InputChange
const _: () = {
    fn fields(value: ashlar_api::InputChange) {
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.before;
        let _: *const Option<String> = &value.after;
    }
    fn traits_0(
        value: ashlar_api::InputChange,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq + serde::Serialize
    {
        value
    }
    fn traits_1<'de>(value: ashlar_api::InputChange) -> impl serde::de::Deserialize<'de>
    where
        ashlar_api::InputChange: Default,
    {
        value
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
    fn call_as_str(a0: ashlar_api::InputKind) -> &'static str {
        <ashlar_api::InputKind>::as_str(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::InputKind,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::InputsStatus
const _: () = {
    fn fields(value: ashlar_api::InputsStatus) {
        let _: *const String = &value.digest;
        let _: *const Vec<ashlar_api::ObservedInput> = &value.observed;
    }
    fn traits_0<'de>(
        value: ashlar_api::InputsStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::JobResources
const _: () = {
    fn fields(value: ashlar_api::JobResources) {
        let _: *const std::collections::BTreeMap<
            String,
            k8s_openapi::apimachinery::pkg::util::intstr::IntOrString,
        > = &value.requests;
        let _: *const std::collections::BTreeMap<
            String,
            k8s_openapi::apimachinery::pkg::util::intstr::IntOrString,
        > = &value.limits;
    }
    fn traits_0<'de>(
        value: ashlar_api::JobResources,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::KeyRef
const _: () = {
    fn fields(value: ashlar_api::KeyRef) {
        let _: *const String = &value.name;
        let _: *const String = &value.key;
        let _: *const bool = &value.optional;
    }
    fn traits_0<'de>(
        value: ashlar_api::KeyRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::LockStatus
const _: () = {
    fn fields(value: ashlar_api::LockStatus) {
        let _: *const String = &value.id;
        let _: *const String = &value.holder;
        let _: *const String = &value.operation;
        let _: *const String = &value.acquired_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::LockStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::MergeOutcome
const _: () = {
    fn fields(value: ashlar_api::MergeOutcome) {
        let _: *const ashlar_api::MergePhase = &value.phase;
        let _: *const String = &value.message;
    }
    fn traits_0<'de>(
        value: ashlar_api::MergeOutcome,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::MergePhase
const _: () = {
    fn variants(value: &ashlar_api::MergePhase) {
        match value {
            ashlar_api::MergePhase::InProgress => {}
            ashlar_api::MergePhase::AwaitingApproval => {}
            ashlar_api::MergePhase::Blocked => {}
            ashlar_api::MergePhase::Failed => {}
            ashlar_api::MergePhase::Applied => {}
            ashlar_api::MergePhase::UpToDate => {}
            ashlar_api::MergePhase::NotApplied => {}
            _ => {}
        }
    }
    fn call_is_final(a0: ashlar_api::MergePhase) -> bool {
        <ashlar_api::MergePhase>::is_final(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::MergePhase,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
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
    fn call_changes_infrastructure(a0: ashlar_api::Mode) -> bool {
        <ashlar_api::Mode>::changes_infrastructure(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::Mode,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ModuleCredential
const _: () = {
    fn fields(value: ashlar_api::ModuleCredential) {
        let _: *const String = &value.host;
        let _: *const ashlar_api::SecretRef = &value.secret_ref;
    }
    fn traits_0<'de>(
        value: ashlar_api::ModuleCredential,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ModulePin
const _: () = {
    fn fields(value: ashlar_api::ModulePin) {
        let _: *const String = &value.source;
        let _: *const Option<String> = &value.version;
        let _: *const String = &value.revision;
        let _: *const String = &value.digest;
        let _: *const Option<String> = &value.package_folder;
    }
    fn traits_0<'de>(
        value: ashlar_api::ModulePin,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Notification
const _: () = {
    fn fields(value: ashlar_api::Notification) {
        let _: *const String = &value.id;
        let _: *const String = &value.workspace;
        let _: *const ashlar_api::NotifierEvent = &value.event;
        let _: *const String = &value.reason;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.time;
        let _: *const bool = &value.reminder;
        let _: *const Option<String> = &value.digest;
        let _: *const Option<ashlar_api::NotifiedChanges> = &value.changes;
        let _: *const Option<i64> = &value.resources;
        let _: *const Option<String> = &value.revision;
        let _: *const i32 = &value.attempts;
        let _: *const Option<String> = &value.sender;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.next_attempt_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::Notification,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::NotifiedChanges
const _: () = {
    fn fields(value: ashlar_api::NotifiedChanges) {
        let _: *const i64 = &value.creates;
        let _: *const i64 = &value.updates;
        let _: *const i64 = &value.replaces;
        let _: *const i64 = &value.deletes;
        let _: *const String = &value.text;
    }
    fn traits_0<'de>(
        value: ashlar_api::NotifiedChanges,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Notifier
const _: () = {
    fn fields(value: ashlar_api::Notifier) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::NotifierSpec = &value.spec;
        let _: *const Option<ashlar_api::NotifierStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::NotifierSpec) -> ashlar_api::Notifier {
        <ashlar_api::Notifier>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::Notifier,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::NotifierSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::NotifierStatus> {
        value
    }
};

// ashlar_api::NotifierEvent
const _: () = {
    fn variants(value: &ashlar_api::NotifierEvent) {
        match value {
            ashlar_api::NotifierEvent::AwaitingApproval => {}
            ashlar_api::NotifierEvent::Drifted => {}
            ashlar_api::NotifierEvent::Failed => {}
            ashlar_api::NotifierEvent::Recovered => {}
            ashlar_api::NotifierEvent::Applied => {}
            ashlar_api::NotifierEvent::Denied => {}
            ashlar_api::NotifierEvent::UncertainChanges => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::NotifierEvent,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::NotifierSpec
const _: () = {
    fn fields(value: ashlar_api::NotifierSpec) {
        let _: *const ashlar_api::NotifierType = &value.ty;
        let _: *const ashlar_api::SecretRef = &value.secret_ref;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector> = &value.selector;
        let _: *const Vec<ashlar_api::NotifierEvent> = &value.events;
        let _: *const Option<String> = &value.remind_after;
        let _: *const bool = &value.suspend;
    }
    fn traits_0<'de>(
        value: ashlar_api::NotifierSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::NotifierStatus
const _: () = {
    fn fields(value: ashlar_api::NotifierStatus) {
        let _: *const Option<i64> = &value.observed_generation;
        let _: *const Vec<k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition> = &value.conditions;
        let _: *const i64 = &value.delivered;
        let _: *const i64 = &value.failed;
        let _: *const Option<String> = &value.last_error;
        let _: *const Vec<ashlar_api::FailedNotification> = &value.failures;
        let _: *const Vec<ashlar_api::Notification> = &value.outbox;
        let _: *const Vec<String> = &value.workspaces;
    }
    fn traits_0<'de>(
        value: ashlar_api::NotifierStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::NotifierType
const _: () = {
    fn variants(value: &ashlar_api::NotifierType) {
        match value {
            ashlar_api::NotifierType::Slack => {}
            ashlar_api::NotifierType::Teams => {}
            ashlar_api::NotifierType::Webhook => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::NotifierType,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ObservedInput
const _: () = {
    fn fields(value: ashlar_api::ObservedInput) {
        let _: *const String = &value.kind;
        let _: *const String = &value.name;
        let _: *const String = &value.hash;
    }
    fn traits_0<'de>(
        value: ashlar_api::ObservedInput,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::OciRef
const _: () = {
    fn fields(value: ashlar_api::OciRef) {
        let _: *const Option<String> = &value.tag;
        let _: *const Option<String> = &value.semver;
        let _: *const Option<String> = &value.digest;
    }
    fn traits_0<'de>(
        value: ashlar_api::OciRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::OciSource
const _: () = {
    fn fields(value: ashlar_api::OciSource) {
        let _: *const String = &value.url;
        let _: *const Option<ashlar_api::OciRef> = &value.reference;
        let _: *const Option<ashlar_api::SecretRef> = &value.secret_ref;
        let _: *const String = &value.interval;
    }
    fn traits_0<'de>(
        value: ashlar_api::OciSource,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Operation
const _: () = {
    fn fields(value: ashlar_api::Operation) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::OperationSpec = &value.spec;
        let _: *const Option<ashlar_api::OperationStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::OperationSpec) -> ashlar_api::Operation {
        <ashlar_api::Operation>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::Operation,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::OperationSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::OperationStatus> {
        value
    }
};

// ashlar_api::OperationPhase
const _: () = {
    fn variants(value: &ashlar_api::OperationPhase) {
        match value {
            ashlar_api::OperationPhase::Pending => {}
            ashlar_api::OperationPhase::AwaitingApproval => {}
            ashlar_api::OperationPhase::Running => {}
            ashlar_api::OperationPhase::Succeeded => {}
            ashlar_api::OperationPhase::Failed => {}
            ashlar_api::OperationPhase::Skipped => {}
            _ => {}
        }
    }
    fn call_is_final(a0: ashlar_api::OperationPhase) -> bool {
        <ashlar_api::OperationPhase>::is_final(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::OperationPhase,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::OperationRef
const _: () = {
    fn fields(value: ashlar_api::OperationRef) {
        let _: *const String = &value.name;
        let _: *const String = &value.requester;
    }
    fn traits_0<'de>(
        value: ashlar_api::OperationRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::OperationSpec
const _: () = {
    fn fields(value: ashlar_api::OperationSpec) {
        let _: *const String = &value.workspace;
        let _: *const ashlar_api::OperationType = &value.ty;
        let _: *const String = &value.requester;
        let _: *const Option<String> = &value.address;
        let _: *const Option<String> = &value.destination;
        let _: *const Option<String> = &value.import_id;
        let _: *const bool = &value.absent;
        let _: *const Option<String> = &value.lock_id;
        let _: *const Option<i64> = &value.serial;
        let _: *const Option<String> = &value.run;
        let _: *const Option<String> = &value.pull_request;
        let _: *const Option<String> = &value.commit;
        let _: *const Option<String> = &value.comment;
    }
    fn traits_0<'de>(
        value: ashlar_api::OperationSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::OperationStatus
const _: () = {
    fn fields(value: ashlar_api::OperationStatus) {
        let _: *const ashlar_api::OperationPhase = &value.phase;
        let _: *const String = &value.message;
        let _: *const Option<String> = &value.digest;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.finished_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::OperationStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::OperationType
const _: () = {
    fn variants(value: &ashlar_api::OperationType) {
        match value {
            ashlar_api::OperationType::ForceUnlock => {}
            ashlar_api::OperationType::Cancel => {}
            ashlar_api::OperationType::StateMove => {}
            ashlar_api::OperationType::StateRemove => {}
            ashlar_api::OperationType::Import => {}
            ashlar_api::OperationType::Taint => {}
            ashlar_api::OperationType::Untaint => {}
            ashlar_api::OperationType::RestoreState => {}
            ashlar_api::OperationType::Resolve => {}
            ashlar_api::OperationType::Cutover => {}
            ashlar_api::OperationType::Recover => {}
            ashlar_api::OperationType::Preview => {}
            _ => {}
        }
    }
    fn call_copies_state(a0: ashlar_api::OperationType) -> bool {
        <ashlar_api::OperationType>::copies_state(a0)
    }
    fn call_restores_state(a0: ashlar_api::OperationType) -> bool {
        <ashlar_api::OperationType>::restores_state(a0)
    }
    fn call_edits_state(a0: ashlar_api::OperationType) -> bool {
        <ashlar_api::OperationType>::edits_state(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::OperationType,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::OutputRef
const _: () = {
    fn fields(value: ashlar_api::OutputRef) {
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.namespace;
        let _: *const String = &value.output;
        let _: *const bool = &value.optional;
    }
    fn traits_0<'de>(
        value: ashlar_api::OutputRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::OutputStatus
const _: () = {
    fn fields(value: ashlar_api::OutputStatus) {
        let _: *const String = &value.name;
        let _: *const String = &value.ty;
        let _: *const bool = &value.sensitive;
        let _: *const bool = &value.withheld;
        let _: *const Option<String> = &value.value;
    }
    fn traits_0<'de>(
        value: ashlar_api::OutputStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Outputs
const _: () = {
    fn fields(value: ashlar_api::Outputs) {
        let _: *const Option<ashlar_api::SecretRef> = &value.secret_ref;
        let _: *const Option<ashlar_api::ConfigMapRef> = &value.config_map_ref;
        let _: *const Vec<ashlar_api::PublishedOutput> = &value.include;
        let _: *const bool = &value.type_keys;
        let _: *const std::collections::BTreeMap<String, String> = &value.labels;
        let _: *const Vec<String> = &value.share_with;
    }
    fn traits_0<'de>(
        value: ashlar_api::Outputs,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PULL_REQUEST_LABEL
const _: () = {
    const _: &str = ashlar_api::PULL_REQUEST_LABEL;
};

// ashlar_api::Plan
const _: () = {
    fn fields(value: ashlar_api::Plan) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::PlanSpec = &value.spec;
    }
    fn call_new(a0: &str, a1: ashlar_api::PlanSpec) -> ashlar_api::Plan {
        <ashlar_api::Plan>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::Plan,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::PlanSpec> {
        value
    }
};

// ashlar_api::PlanApproval
const _: () = {
    fn fields(value: ashlar_api::PlanApproval) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::PlanApprovalSpec = &value.spec;
        let _: *const Option<ashlar_api::ValidationStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::PlanApprovalSpec) -> ashlar_api::PlanApproval {
        <ashlar_api::PlanApproval>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanApproval,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::PlanApprovalSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::ValidationStatus> {
        value
    }
};

// ashlar_api::PlanApprovalSpec
const _: () = {
    fn fields(value: ashlar_api::PlanApprovalSpec) {
        let _: *const String = &value.workspace;
        let _: *const String = &value.digest;
        let _: *const Option<String> = &value.inputs;
        let _: *const Option<String> = &value.pull_request;
        let _: *const ashlar_api::ApprovalDecision = &value.decision;
        let _: *const String = &value.approver;
        let _: *const Vec<String> = &value.groups;
        let _: *const Option<String> = &value.comment;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanApprovalSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlanDiff
const _: () = {
    fn fields(value: ashlar_api::PlanDiff) {
        let _: *const String = &value.text;
        let _: *const String = &value.json;
        let _ = ashlar_api::PlanDiff {
            text: value.text,
            json: value.json,
        };
    }
    fn call_pack(
        a0: &ashlar_api::PlanDiff,
        a1: &str,
        a2: &str,
        a3: &str,
    ) -> Result<(ashlar_api::PlanRef, Vec<ashlar_api::PlanSpec>), ashlar_api::PlanDiffError> {
        <ashlar_api::PlanDiff>::pack(a0, a1, a2, a3)
    }
    fn call_unpack(
        a0: &ashlar_api::PlanRef,
        a1: &str,
        a2: &[ashlar_api::PlanSpec],
    ) -> Result<ashlar_api::PlanDiff, ashlar_api::PlanDiffError> {
        <ashlar_api::PlanDiff>::unpack(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_api::PlanDiff,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_api::PlanDiffError
const _: () = {
    fn variants(value: &ashlar_api::PlanDiffError) {
        match value {
            ashlar_api::PlanDiffError::TooLarge => {}
            ashlar_api::PlanDiffError::Modified => {}
            ashlar_api::PlanDiffError::Encoding(f_0) => {
                let _: *const std::io::Error = f_0;
            }
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_api::PlanDiffError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display + From<std::io::Error>
    {
        value
    }
};

// ashlar_api::PlanDifference
const _: () = {
    fn fields(value: ashlar_api::PlanDifference) {
        let _: *const String = &value.address;
        let _: *const ashlar_api::DifferenceKind = &value.kind;
    }
    fn traits_0(
        value: ashlar_api::PlanDifference,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + serde::Serialize + std::fmt::Display
    {
        value
    }
};

// ashlar_api::PlanKind
const _: () = {
    fn variants(value: &ashlar_api::PlanKind) {
        match value {
            ashlar_api::PlanKind::Apply => {}
            ashlar_api::PlanKind::Destroy => {}
            ashlar_api::PlanKind::Refresh => {}
            ashlar_api::PlanKind::Operation => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanKind,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::PlanPolicy
const _: () = {
    fn fields(value: ashlar_api::PlanPolicy) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::PlanPolicySpec = &value.spec;
        let _: *const Option<ashlar_api::PlanPolicyStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::PlanPolicySpec) -> ashlar_api::PlanPolicy {
        <ashlar_api::PlanPolicy>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanPolicy,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::ClusterResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::PlanPolicySpec>
    + kube::core::object::HasStatus<Status = ashlar_api::PlanPolicyStatus> {
        value
    }
};

// ashlar_api::PlanPolicySpec
const _: () = {
    fn fields(value: ashlar_api::PlanPolicySpec) {
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector> =
            &value.namespace_selector;
        let _: *const Vec<ashlar_api::PolicyRule> = &value.rules;
        let _: *const Vec<ashlar_api::ApplyWindow> = &value.apply_windows;
        let _: *const bool = &value.freeze;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanPolicySpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlanPolicyStatus
const _: () = {
    fn fields(value: ashlar_api::PlanPolicyStatus) {
        let _: *const ashlar_api::ValidationStatus = &value.validation;
        let _: *const i64 = &value.covered_namespaces;
        let _: *const std::collections::BTreeMap<String, i64> = &value.matches;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanPolicyStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlanRef
const _: () = {
    fn fields(value: ashlar_api::PlanRef) {
        let _: *const String = &value.name;
        let _: *const i32 = &value.parts;
        let _: *const String = &value.checksum;
    }
    fn call_of(a0: &str, a1: &[ashlar_api::PlanSpec]) -> Option<ashlar_api::PlanRef> {
        <ashlar_api::PlanRef>::of(a0, a1)
    }
    fn call_names(a0: &ashlar_api::PlanRef) -> impl Iterator<Item = String> {
        <ashlar_api::PlanRef>::names(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlanReview
const _: () = {
    fn fields(value: ashlar_api::PlanReview) {
        let _: *const Option<String> = &value.revision;
        let _: *const Option<i64> = &value.pull_request;
        let _: *const Option<String> = &value.last_applied_revision;
        let _: *const Option<String> = &value.cause;
        let _: *const bool = &value.has_earlier_inputs;
        let _: *const Vec<ashlar_api::InputChange> = &value.inputs;
        let _: *const Vec<String> = &value.delays;
        let _: *const Vec<ashlar_api::PlannedProvisioner> = &value.provisioners;
        let _: *const Vec<String> = &value.actions;
    }
    fn call_prepend_to(
        a0: &ashlar_api::PlanReview,
        a1: &str,
        a2: serde_json::value::Value,
    ) -> ashlar_api::PlanDiff {
        <ashlar_api::PlanReview>::prepend_to(a0, a1, a2)
    }
    fn call_split(a0: &ashlar_api::PlanDiff) -> (Option<ashlar_api::PlanReview>, &str) {
        <ashlar_api::PlanReview>::split(a0)
    }
    fn traits_0(
        value: ashlar_api::PlanReview,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + serde::Serialize
    + std::fmt::Display {
        value
    }
    fn traits_1<'de>(value: ashlar_api::PlanReview) -> impl serde::de::Deserialize<'de>
    where
        ashlar_api::PlanReview: Default,
    {
        value
    }
};

// ashlar_api::PlanSettings
const _: () = {
    fn fields(value: ashlar_api::PlanSettings) {
        let _: *const i32 = &value.parallelism;
        let _: *const bool = &value.refresh;
        let _: *const Vec<String> = &value.replace;
        let _: *const Vec<String> = &value.targets;
        let _: *const Vec<String> = &value.exclude;
        let _: *const Vec<String> = &value.invoke;
        let _: *const bool = &value.allow_deferral;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Default {
        value
    }
};

// ashlar_api::PlanSpec
const _: () = {
    fn fields(value: ashlar_api::PlanSpec) {
        let _: *const String = &value.workspace;
        let _: *const String = &value.digest;
        let _: *const String = &value.summary;
        let _: *const String = &value.text;
        let _: *const Option<String> = &value.json;
        let _: *const Option<String> = &value.compressed;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlanStatus
const _: () = {
    fn fields(value: ashlar_api::PlanStatus) {
        let _: *const String = &value.digest;
        let _: *const ashlar_api::PlanKind = &value.kind;
        let _: *const Option<ashlar_api::OperationRef> = &value.operation;
        let _: *const ashlar_api::Standing = &value.standing;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.created_at;
        let _: *const Option<String> = &value.cause;
        let _: *const ashlar_api::PlanSummary = &value.summary;
        let _: *const Option<ashlar_api::PlanRef> = &value.diff;
        let _: *const Option<ashlar_api::RulesStatus> = &value.rules;
        let _: *const Option<ashlar_api::DriftStatus> = &value.drift;
        let _: *const Vec<ashlar_api::ChangeStatus> = &value.changes;
        let _: *const bool = &value.truncated;
        let _: *const Vec<String> = &value.warnings;
        let _: *const ashlar_api::Basis = &value.basis;
        let _: *const bool = &value.partial;
        let _: *const Vec<String> = &value.invokes;
        let _: *const Vec<String> = &value.replaced;
        let _: *const Vec<ashlar_api::DeferredStatus> = &value.deferred;
        let _: *const bool = &value.deferred_again;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlanSummary
const _: () = {
    fn fields(value: ashlar_api::PlanSummary) {
        let _: *const i64 = &value.creates;
        let _: *const i64 = &value.updates;
        let _: *const i64 = &value.deletes;
        let _: *const i64 = &value.replaces;
        let _: *const i64 = &value.moves;
        let _: *const i64 = &value.imports;
        let _: *const i64 = &value.forgets;
        let _: *const i64 = &value.actions;
        let _: *const i64 = &value.deferred;
        let _: *const i64 = &value.outputs;
        let _: *const i64 = &value.drift;
        let _: *const String = &value.text;
    }
    fn traits_0<'de>(
        value: ashlar_api::PlanSummary,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PlannedProvisioner
const _: () = {
    fn fields(value: ashlar_api::PlannedProvisioner) {
        let _: *const String = &value.ty;
        let _: *const bool = &value.on_destroy;
        let _: *const String = &value.location;
        let _: *const Vec<String> = &value.addresses;
        let _: *const Vec<String> = &value.arguments;
    }
    fn traits_0(
        value: ashlar_api::PlannedProvisioner,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq + serde::Serialize
    {
        value
    }
    fn traits_1<'de>(value: ashlar_api::PlannedProvisioner) -> impl serde::de::Deserialize<'de>
    where
        ashlar_api::PlannedProvisioner: Default,
    {
        value
    }
};

// ashlar_api::PolicyRule
const _: () = {
    fn fields(value: ashlar_api::PolicyRule) {
        let _: *const String = &value.name;
        let _: *const ashlar_api::RuleEffect = &value.effect;
        let _: *const Option<ashlar_api::ChangeSelector> = &value.changes;
        let _: *const Option<String> = &value.expression;
        let _: *const Option<String> = &value.message;
        let _: *const Option<ashlar_api::ApprovalRequirement> = &value.require;
    }
    fn traits_0<'de>(
        value: ashlar_api::PolicyRule,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PreviewPhase
const _: () = {
    fn variants(value: &ashlar_api::PreviewPhase) {
        match value {
            ashlar_api::PreviewPhase::Pending => {}
            ashlar_api::PreviewPhase::Waiting => {}
            ashlar_api::PreviewPhase::Unaffected => {}
            ashlar_api::PreviewPhase::Skipped => {}
            ashlar_api::PreviewPhase::NoChanges => {}
            ashlar_api::PreviewPhase::Planned => {}
            ashlar_api::PreviewPhase::Denied => {}
            ashlar_api::PreviewPhase::Failed => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::PreviewPhase,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::PreviewPlan
const _: () = {
    fn fields(value: ashlar_api::PreviewPlan) {
        let _: *const String = &value.digest;
        let _: *const String = &value.summary;
        let _: *const i64 = &value.destroys;
        let _: *const i64 = &value.outputs;
        let _: *const String = &value.head_commit;
        let _: *const String = &value.base_commit;
        let _: *const String = &value.config_digest;
        let _: *const ashlar_api::Basis = &value.basis;
        let _: *const Vec<String> = &value.drift;
        let _: *const Option<ashlar_api::PlanRef> = &value.diff;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.published_at;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.superseded_at;
        let _: *const ashlar_api::ChangeSet = &value.changes;
    }
    fn traits_0<'de>(
        value: ashlar_api::PreviewPlan,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PreviewResult
const _: () = {
    fn variants(value: &ashlar_api::PreviewResult) {
        match value {
            ashlar_api::PreviewResult::Pending => {}
            ashlar_api::PreviewResult::Succeeded => {}
            ashlar_api::PreviewResult::Failed => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::PreviewResult,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::PreviewSettings
const _: () = {
    fn fields(value: ashlar_api::PreviewSettings) {
        let _: *const ashlar_api::RepositoryRef = &value.repository_ref;
        let _: *const Option<String> = &value.service_account_name;
        let _: *const Vec<ashlar_api::ProviderConfigRef> = &value.config_refs;
        let _: *const Vec<ashlar_api::Variable> = &value.variables;
        let _: *const Option<ashlar_api::ExecutionMode> = &value.execution_mode;
    }
    fn call_has_own_identity(a0: &ashlar_api::PreviewSettings) -> bool {
        <ashlar_api::PreviewSettings>::has_own_identity(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::PreviewSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ProgressStatus
const _: () = {
    fn fields(value: ashlar_api::ProgressStatus) {
        let _: *const i64 = &value.done;
        let _: *const i64 = &value.total;
        let _: *const Vec<String> = &value.current;
    }
    fn traits_0<'de>(
        value: ashlar_api::ProgressStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ProviderConfig
const _: () = {
    fn fields(value: ashlar_api::ProviderConfig) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::ProviderConfigSpec = &value.spec;
        let _: *const Option<ashlar_api::ValidationStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::ProviderConfigSpec) -> ashlar_api::ProviderConfig {
        <ashlar_api::ProviderConfig>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::ProviderConfig,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::ProviderConfigSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::ValidationStatus> {
        value
    }
};

// ashlar_api::ProviderConfigKind
const _: () = {
    fn variants(value: &ashlar_api::ProviderConfigKind) {
        match value {
            ashlar_api::ProviderConfigKind::ProviderConfig => {}
            ashlar_api::ProviderConfigKind::ClusterProviderConfig => {}
            _ => {}
        }
    }
    fn call_as_str(a0: ashlar_api::ProviderConfigKind) -> &'static str {
        <ashlar_api::ProviderConfigKind>::as_str(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::ProviderConfigKind,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ProviderConfigRef
const _: () = {
    fn fields(value: ashlar_api::ProviderConfigRef) {
        let _: *const ashlar_api::ProviderConfigKind = &value.kind;
        let _: *const String = &value.name;
    }
    fn traits_0<'de>(
        value: ashlar_api::ProviderConfigRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ProviderConfigSpec
const _: () = {
    fn fields(value: ashlar_api::ProviderConfigSpec) {
        let _: *const String = &value.provider;
        let _: *const Vec<ashlar_api::EnvVariable> = &value.env;
        let _: *const Vec<ashlar_api::CredentialFile> = &value.credential_files;
    }
    fn traits_0<'de>(
        value: ashlar_api::ProviderConfigSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ProviderSettings
const _: () = {
    fn fields(value: ashlar_api::ProviderSettings) {
        let _: *const Option<Vec<String>> = &value.sidecars;
        let _: *const Option<bool> = &value.kubeconfig;
        let _: *const Vec<ashlar_api::ProviderConfigRef> = &value.config_refs;
    }
    fn traits_0<'de>(
        value: ashlar_api::ProviderSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ProviderVersion
const _: () = {
    fn fields(value: ashlar_api::ProviderVersion) {
        let _: *const String = &value.source;
        let _: *const String = &value.version;
    }
    fn traits_0<'de>(
        value: ashlar_api::ProviderVersion,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PublishedOutput
const _: () = {
    fn fields(value: ashlar_api::PublishedOutput) {
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.key;
    }
    fn traits_0<'de>(
        value: ashlar_api::PublishedOutput,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PublishedReport
const _: () = {
    fn fields(value: ashlar_api::PublishedReport) {
        let _: *const Option<i64> = &value.comment_id;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> =
            &value.comment_claimed_at;
        let _: *const Option<String> = &value.comment_hash;
        let _: *const Option<String> = &value.text_hash;
        let _: *const Option<String> = &value.status_hash;
    }
    fn traits_0<'de>(
        value: ashlar_api::PublishedReport,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PullRequest
const _: () = {
    fn fields(value: ashlar_api::PullRequest) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::PullRequestSpec = &value.spec;
        let _: *const Option<ashlar_api::PullRequestStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::PullRequestSpec) -> ashlar_api::PullRequest {
        <ashlar_api::PullRequest>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::PullRequest,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + PartialEq
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::PullRequestSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::PullRequestStatus> {
        value
    }
};

// ashlar_api::PullRequestSettings
const _: () = {
    fn fields(value: ashlar_api::PullRequestSettings) {
        let _: *const String = &value.interval;
        let _: *const ashlar_api::ForkPolicy = &value.forks;
        let _: *const bool = &value.drafts;
        let _: *const ashlar_api::CommentMode = &value.comment;
        let _: *const i32 = &value.max_open;
        let _: *const Option<String> = &value.status_context;
    }
    fn traits_0<'de>(
        value: ashlar_api::PullRequestSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Default {
        value
    }
};

// ashlar_api::PullRequestSpec
const _: () = {
    fn fields(value: ashlar_api::PullRequestSpec) {
        let _: *const String = &value.repository;
        let _: *const i64 = &value.number;
    }
    fn call_object_name(a0: &ashlar_api::PullRequestSpec) -> String {
        <ashlar_api::PullRequestSpec>::object_name(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::PullRequestSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::PullRequestState
const _: () = {
    fn variants(value: &ashlar_api::PullRequestState) {
        match value {
            ashlar_api::PullRequestState::Open => {}
            ashlar_api::PullRequestState::Merged => {}
            ashlar_api::PullRequestState::Closed => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::PullRequestState,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::PullRequestStatus
const _: () = {
    fn fields(value: ashlar_api::PullRequestStatus) {
        let _: *const ashlar_api::PullRequestState = &value.state;
        let _: *const ashlar_api::PreviewResult = &value.result;
        let _: *const String = &value.message;
        let _: *const String = &value.title;
        let _: *const String = &value.url;
        let _: *const String = &value.repository_url;
        let _: *const Option<String> = &value.api_url;
        let _: *const ashlar_api::HostUser = &value.author;
        let _: *const String = &value.target_branch;
        let _: *const String = &value.head_commit;
        let _: *const Option<String> = &value.merge_base;
        let _: *const Option<String> = &value.merge_commit;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.closed_at;
        let _: *const bool = &value.draft;
        let _: *const bool = &value.fork;
        let _: *const Vec<ashlar_api::WorkspacePreview> = &value.workspaces;
        let _: *const Vec<ashlar_api::HostReview> = &value.reviews;
        let _: *const ashlar_api::PublishedReport = &value.report;
        let _: *const Option<String> = &value.mac;
    }
    fn traits_0<'de>(
        value: ashlar_api::PullRequestStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::REQUESTED_AT
const _: () = {
    const _: &str = ashlar_api::REQUESTED_AT;
};

// ashlar_api::Reason
const _: () = {
    fn variants(value: &ashlar_api::Reason) {
        match value {
            ashlar_api::Reason::Progressing => {}
            ashlar_api::Reason::ProgressingWithRetry => {}
            ashlar_api::Reason::Fetching => {}
            ashlar_api::Reason::Planning => {}
            ashlar_api::Reason::Applying => {}
            ashlar_api::Reason::Stopping => {}
            ashlar_api::Reason::Succeeded => {}
            ashlar_api::Reason::Planned => {}
            ashlar_api::Reason::Applied => {}
            ashlar_api::Reason::NoChanges => {}
            ashlar_api::Reason::ChangesPending => {}
            ashlar_api::Reason::ChangesDeferred => {}
            ashlar_api::Reason::Destroyed => {}
            ashlar_api::Reason::Observed => {}
            ashlar_api::Reason::PlanOnly => {}
            ashlar_api::Reason::DriftDetected => {}
            ashlar_api::Reason::NoDriftDetected => {}
            ashlar_api::Reason::DependencyNotReady => {}
            ashlar_api::Reason::DependencyCycle => {}
            ashlar_api::Reason::DependentsExist => {}
            ashlar_api::Reason::OutputsFailed => {}
            ashlar_api::Reason::Suspended => {}
            ashlar_api::Reason::AwaitingApproval => {}
            ashlar_api::Reason::ManualApproval => {}
            ashlar_api::Reason::AutoRuleNotMet => {}
            ashlar_api::Reason::PolicyRequiresApproval => {}
            ashlar_api::Reason::ChangesHeld => {}
            ashlar_api::Reason::SourceUnverified => {}
            ashlar_api::Reason::StateEdited => {}
            ashlar_api::Reason::ObjectsMissing => {}
            ashlar_api::Reason::StateAdopted => {}
            ashlar_api::Reason::SourceChanged => {}
            ashlar_api::Reason::StateHandedOver => {}
            ashlar_api::Reason::ApprovalRejected => {}
            ashlar_api::Reason::PolicyDenied => {}
            ashlar_api::Reason::PolicyInconclusive => {}
            ashlar_api::Reason::PolicyWarning => {}
            ashlar_api::Reason::AwaitingWindow => {}
            ashlar_api::Reason::Frozen => {}
            ashlar_api::Reason::DigestRefused => {}
            ashlar_api::Reason::ApprovalRefused => {}
            ashlar_api::Reason::PlanSuperseded => {}
            ashlar_api::Reason::InputMissing => {}
            ashlar_api::Reason::InvalidConfiguration => {}
            ashlar_api::Reason::SourceNotReady => {}
            ashlar_api::Reason::SourceFailed => {}
            ashlar_api::Reason::PlanFailed => {}
            ashlar_api::Reason::ApplyFailed => {}
            ashlar_api::Reason::Interrupted => {}
            ashlar_api::Reason::Cancelled => {}
            ashlar_api::Reason::RunLost => {}
            ashlar_api::Reason::JobFailed => {}
            ashlar_api::Reason::UncertainChanges => {}
            ashlar_api::Reason::Settled => {}
            ashlar_api::Reason::SettleFailed => {}
            ashlar_api::Reason::OperationSucceeded => {}
            ashlar_api::Reason::OperationFailed => {}
            ashlar_api::Reason::LockHeld => {}
            ashlar_api::Reason::LockFailed => {}
            ashlar_api::Reason::Unreadable => {}
            ashlar_api::Reason::StateConflict => {}
            ashlar_api::Reason::StateElsewhere => {}
            ashlar_api::Reason::DeletionProtected => {}
            ashlar_api::Reason::ResourcesRetained => {}
            ashlar_api::Reason::Valid => {}
            ashlar_api::Reason::SpecWarning => {}
            ashlar_api::Reason::WorkspaceNotFound => {}
            ashlar_api::Reason::BackendFailed => {}
            ashlar_api::Reason::BackendLocked => {}
            ashlar_api::Reason::StateRecovered => {}
            ashlar_api::Reason::Replicated => {}
            ashlar_api::Reason::ReplicaPending => {}
            ashlar_api::Reason::ReplicaUnreachable => {}
            ashlar_api::Reason::ReplicaLocked => {}
            ashlar_api::Reason::ReplicaConflict => {}
            ashlar_api::Reason::HostUnavailable => {}
            ashlar_api::Reason::HostRejected => {}
            ashlar_api::Reason::DeliveryFailed => {}
            _ => {}
        }
    }
    fn name_all() {
        let _: &[ashlar_api::Reason] = <ashlar_api::Reason>::ALL;
    }
    fn call_as_str(a0: ashlar_api::Reason) -> &'static str {
        <ashlar_api::Reason>::as_str(a0)
    }
    fn call_description(a0: ashlar_api::Reason) -> &'static str {
        <ashlar_api::Reason>::description(a0)
    }
    fn call_parse(a0: &str) -> Option<ashlar_api::Reason> {
        <ashlar_api::Reason>::parse(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::Reason,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + PartialEq
    + Eq
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_api::ReplicaPhase
const _: () = {
    fn variants(value: &ashlar_api::ReplicaPhase) {
        match value {
            ashlar_api::ReplicaPhase::Current => {}
            ashlar_api::ReplicaPhase::Pending => {}
            ashlar_api::ReplicaPhase::Unreachable => {}
            ashlar_api::ReplicaPhase::Locked => {}
            ashlar_api::ReplicaPhase::Conflict => {}
            ashlar_api::ReplicaPhase::Invalid => {}
            _ => {}
        }
    }
    fn call_holds_applies(a0: ashlar_api::ReplicaPhase) -> bool {
        <ashlar_api::ReplicaPhase>::holds_applies(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::ReplicaPhase,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::ReplicaSettings
const _: () = {
    fn fields(value: ashlar_api::ReplicaSettings) {
        let _: *const Option<ashlar_api::ReplicaType> = &value.ty;
        let _: *const std::collections::BTreeMap<String, String> = &value.config;
        let _: *const bool = &value.allow_plaintext;
    }
    fn traits_0<'de>(
        value: ashlar_api::ReplicaSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ReplicaStatus
const _: () = {
    fn fields(value: ashlar_api::ReplicaStatus) {
        let _: *const ashlar_api::ReplicaPhase = &value.phase;
        let _: *const String = &value.location;
        let _: *const Option<String> = &value.lineage;
        let _: *const Option<i64> = &value.serial;
        let _: *const String = &value.message;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.next_check_at;
        let _: *const String = &value.checked_for;
    }
    fn traits_0<'de>(
        value: ashlar_api::ReplicaStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ReplicaType
const _: () = {
    fn variants(value: &ashlar_api::ReplicaType) {
        match value {
            ashlar_api::ReplicaType::S3 => {}
            ashlar_api::ReplicaType::Gcs => {}
            ashlar_api::ReplicaType::Azurerm => {}
            _ => {}
        }
    }
    fn call_as_str(a0: ashlar_api::ReplicaType) -> &'static str {
        <ashlar_api::ReplicaType>::as_str(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::ReplicaType,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::Repository
const _: () = {
    fn fields(value: ashlar_api::Repository) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::RepositorySpec = &value.spec;
        let _: *const Option<ashlar_api::RepositoryStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::RepositorySpec) -> ashlar_api::Repository {
        <ashlar_api::Repository>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::Repository,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::RepositorySpec>
    + kube::core::object::HasStatus<Status = ashlar_api::RepositoryStatus> {
        value
    }
};

// ashlar_api::RepositoryRef
const _: () = {
    fn fields(value: ashlar_api::RepositoryRef) {
        let _: *const String = &value.name;
    }
    fn traits_0<'de>(
        value: ashlar_api::RepositoryRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RepositorySpec
const _: () = {
    fn fields(value: ashlar_api::RepositorySpec) {
        let _: *const ashlar_api::GitProvider = &value.provider;
        let _: *const String = &value.url;
        let _: *const Option<String> = &value.api_url;
        let _: *const Option<ashlar_api::SecretRef> = &value.secret_ref;
        let _: *const Option<ashlar_api::RepositoryWebhook> = &value.webhook;
        let _: *const ashlar_api::PullRequestSettings = &value.pull_requests;
        let _: *const bool = &value.suspend;
    }
    fn traits_0<'de>(
        value: ashlar_api::RepositorySpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RepositoryStatus
const _: () = {
    fn fields(value: ashlar_api::RepositoryStatus) {
        let _: *const Option<i64> = &value.observed_generation;
        let _: *const Vec<k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition> = &value.conditions;
        let _: *const Vec<String> = &value.warnings;
        let _: *const Option<String> = &value.webhook_path;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::MicroTime> =
            &value.last_event_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::RepositoryStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RepositoryWebhook
const _: () = {
    fn fields(value: ashlar_api::RepositoryWebhook) {
        let _: *const ashlar_api::SecretRef = &value.secret_ref;
    }
    fn traits_0<'de>(
        value: ashlar_api::RepositoryWebhook,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ReviewRequirement
const _: () = {
    fn fields(value: ashlar_api::ReviewRequirement) {
        let _: *const String = &value.url;
        let _: *const Vec<i64> = &value.users;
        let _: *const i32 = &value.count;
    }
    fn traits_0<'de>(
        value: ashlar_api::ReviewRequirement,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RuleEffect
const _: () = {
    fn variants(value: &ashlar_api::RuleEffect) {
        match value {
            ashlar_api::RuleEffect::Deny => {}
            ashlar_api::RuleEffect::RequireApproval => {}
            ashlar_api::RuleEffect::Warn => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::RuleEffect,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::RuleResult
const _: () = {
    fn fields(value: ashlar_api::RuleResult) {
        let _: *const Option<String> = &value.policy;
        let _: *const String = &value.rule;
        let _: *const ashlar_api::RuleEffect = &value.effect;
        let _: *const bool = &value.inconclusive;
        let _: *const String = &value.message;
    }
    fn traits_0<'de>(
        value: ashlar_api::RuleResult,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RulesStatus
const _: () = {
    fn fields(value: ashlar_api::RulesStatus) {
        let _: *const Vec<ashlar_api::RuleResult> = &value.results;
        let _: *const String = &value.seal;
    }
    fn traits_0<'de>(
        value: ashlar_api::RulesStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Run
const _: () = {
    fn fields(value: ashlar_api::Run) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::RunSpec = &value.spec;
        let _: *const Option<ashlar_api::RunReport> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::RunSpec) -> ashlar_api::Run {
        <ashlar_api::Run>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::Run,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + PartialEq
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::RunSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::RunReport> {
        value
    }
};

// ashlar_api::RunApproval
const _: () = {
    fn fields(value: ashlar_api::RunApproval) {
        let _: *const ashlar_api::ApprovalMethod = &value.method;
        let _: *const Vec<ashlar_api::Approver> = &value.approvers;
        let _: *const Option<ashlar_api::RunReviews> = &value.reviews;
        let _: *const Option<String> = &value.continues;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunApproval,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunDiagnostic
const _: () = {
    fn fields(value: ashlar_api::RunDiagnostic) {
        let _: *const String = &value.severity;
        let _: *const String = &value.message;
        let _: *const Option<ashlar_api::SourceExcerpt> = &value.source;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunDiagnostic,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunOutcome
const _: () = {
    fn variants(value: &ashlar_api::RunOutcome) {
        match value {
            ashlar_api::RunOutcome::Running => {}
            ashlar_api::RunOutcome::Succeeded => {}
            ashlar_api::RunOutcome::Failed => {}
            ashlar_api::RunOutcome::Interrupted => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::RunOutcome,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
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
    fn traits_0<'de>(
        value: ashlar_api::RunPhase,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::RunReport
const _: () = {
    fn fields(value: ashlar_api::RunReport) {
        let _: *const ashlar_api::RunOutcome = &value.outcome;
        let _: *const Option<String> = &value.reason;
        let _: *const Option<String> = &value.message;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.started_at;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.finished_at;
        let _: *const Vec<ashlar_api::RunDiagnostic> = &value.diagnostics;
        let _: *const Vec<String> = &value.log;
        let _: *const i64 = &value.omitted_lines;
        let _: *const Vec<ashlar_api::RunStep> = &value.steps;
        let _: *const Option<i64> = &value.omitted_steps;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunReport,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunReviews
const _: () = {
    fn fields(value: ashlar_api::RunReviews) {
        let _: *const String = &value.pull_request;
        let _: *const String = &value.url;
        let _: *const Vec<ashlar_api::HostUser> = &value.reviewers;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunReviews,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunSpec
const _: () = {
    fn fields(value: ashlar_api::RunSpec) {
        let _: *const String = &value.workspace;
        let _: *const ashlar_api::RunType = &value.ty;
        let _: *const ashlar_api::PlanKind = &value.plan_kind;
        let _: *const Option<String> = &value.cause;
        let _: *const Option<String> = &value.revision;
        let _: *const Option<String> = &value.digest;
        let _: *const Option<String> = &value.plan;
        let _: *const Option<String> = &value.summary;
        let _: *const Option<ashlar_api::RunApproval> = &value.approval;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::MicroTime = &value.requested_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunStatus
const _: () = {
    fn fields(value: ashlar_api::RunStatus) {
        let _: *const ashlar_api::RunPhase = &value.phase;
        let _: *const Option<String> = &value.name;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.started_at;
        let _: *const Option<ashlar_api::ProgressStatus> = &value.progress;
        let _: *const Vec<ashlar_api::UncertainChange> = &value.uncertain;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunStep
const _: () = {
    fn fields(value: ashlar_api::RunStep) {
        let _: *const String = &value.address;
        let _: *const String = &value.action;
        let _: *const ashlar_api::RunOutcome = &value.outcome;
        let _: *const i64 = &value.start_millis;
        let _: *const Option<i64> = &value.duration_millis;
    }
    fn traits_0<'de>(
        value: ashlar_api::RunStep,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::RunType
const _: () = {
    fn variants(value: &ashlar_api::RunType) {
        match value {
            ashlar_api::RunType::Plan => {}
            ashlar_api::RunType::Apply => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::RunType,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::SETTLED
const _: () = {
    const _: &str = ashlar_api::SETTLED;
};

// ashlar_api::STATE_LOST
const _: () = {
    const _: &str = ashlar_api::STATE_LOST;
};

// ashlar_api::Safeguards
const _: () = {
    fn variants(value: &ashlar_api::Safeguards) {
        match value {
            ashlar_api::Safeguards::Enabled => {}
            ashlar_api::Safeguards::Disabled => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::Safeguards,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::SecretRef
const _: () = {
    fn fields(value: ashlar_api::SecretRef) {
        let _: *const String = &value.name;
    }
    fn traits_0<'de>(
        value: ashlar_api::SecretRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ServiceAccountToken
const _: () = {
    fn fields(value: ashlar_api::ServiceAccountToken) {
        let _: *const Option<String> = &value.audience;
        let _: *const Option<i32> = &value.expiration_seconds;
    }
    fn traits_0<'de>(
        value: ashlar_api::ServiceAccountToken,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Source
const _: () = {
    fn fields(value: ashlar_api::Source) {
        let _: *const Option<ashlar_api::Inline> = &value.inline;
        let _: *const Option<ashlar_api::ConfigMapRef> = &value.config_map_ref;
        let _: *const Option<ashlar_api::SourceRef> = &value.source_ref;
        let _: *const Option<ashlar_api::GitSource> = &value.git;
        let _: *const Option<ashlar_api::OciSource> = &value.oci;
        let _: *const Option<String> = &value.path;
    }
    fn call_is_fetched(a0: &ashlar_api::Source) -> bool {
        <ashlar_api::Source>::is_fetched(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::Source,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::SourceExcerpt
const _: () = {
    fn fields(value: ashlar_api::SourceExcerpt) {
        let _: *const String = &value.file;
        let _: *const i64 = &value.first_line;
        let _: *const Vec<String> = &value.lines;
    }
    fn traits_0<'de>(
        value: ashlar_api::SourceExcerpt,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::SourceFailure
const _: () = {
    fn fields(value: ashlar_api::SourceFailure) {
        let _: *const String = &value.message;
        let _: *const Option<String> = &value.revision;
        let _: *const String = &value.attempt;
        let _: *const i32 = &value.count;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.retry_at;
        let _: *const Option<String> = &value.checked_for;
    }
    fn traits_0<'de>(
        value: ashlar_api::SourceFailure,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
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
        let _: [ashlar_api::SourceKind; 4] = <ashlar_api::SourceKind>::ALL;
    }
    fn call_as_str(a0: ashlar_api::SourceKind) -> &'static str {
        <ashlar_api::SourceKind>::as_str(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::SourceKind,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::SourceRef
const _: () = {
    fn fields(value: ashlar_api::SourceRef) {
        let _: *const ashlar_api::SourceKind = &value.kind;
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.namespace;
    }
    fn traits_0<'de>(
        value: ashlar_api::SourceRef,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::SourceStatus
const _: () = {
    fn fields(value: ashlar_api::SourceStatus) {
        let _: *const Option<String> = &value.revision;
        let _: *const Option<String> = &value.digest;
        let _: *const Option<String> = &value.config_digest;
        let _: *const Option<String> = &value.seal;
        let _: *const Vec<ashlar_api::ModulePin> = &value.modules;
        let _: *const Option<ashlar_api::SourceFailure> = &value.failure;
        let _: *const Option<String> = &value.checked_for;
        let _: *const Option<String> = &value.last_handled_reconcile_at;
        let _: *const Option<String> = &value.last_handled_upgrade;
    }
    fn traits_0<'de>(
        value: ashlar_api::SourceStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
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
    fn traits_0<'de>(
        value: ashlar_api::Standing,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::StateEncryption
const _: () = {
    fn fields(value: ashlar_api::StateEncryption) {
        let _: *const ashlar_api::SecretRef = &value.secret_ref;
        let _: *const Option<String> = &value.active_key;
        let _: *const bool = &value.decrypt;
    }
    fn traits_0<'de>(
        value: ashlar_api::StateEncryption,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::StateSettings
const _: () = {
    fn fields(value: ashlar_api::StateSettings) {
        let _: *const Option<String> = &value.secret_suffix;
        let _: *const bool = &value.ignore_external;
        let _: *const Option<ashlar_api::StateEncryption> = &value.encryption;
        let _: *const Option<ashlar_api::BackendSettings> = &value.backend;
        let _: *const Option<ashlar_api::ReplicaSettings> = &value.replica;
    }
    fn traits_0<'de>(
        value: ashlar_api::StateSettings,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::StateStatus
const _: () = {
    fn fields(value: ashlar_api::StateStatus) {
        let _: *const String = &value.secret;
        let _: *const String = &value.lineage;
        let _: *const i64 = &value.serial;
        let _: *const i64 = &value.resource_count;
        let _: *const i64 = &value.bytes;
        let _: *const Vec<String> = &value.addresses;
        let _: *const Option<i64> = &value.omitted_addresses;
    }
    fn traits_0<'de>(
        value: ashlar_api::StateStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::StateVersion
const _: () = {
    fn fields(value: ashlar_api::StateVersion) {
        let _: *const i64 = &value.serial;
        let _: *const i64 = &value.resource_count;
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::Time = &value.archived_at;
    }
    fn traits_0<'de>(
        value: ashlar_api::StateVersion,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::UPGRADE_MODULES
const _: () = {
    const _: &str = ashlar_api::UPGRADE_MODULES;
};

// ashlar_api::UPGRADE_PROVIDERS
const _: () = {
    const _: &str = ashlar_api::UPGRADE_PROVIDERS;
};

// ashlar_api::UnappliedPlan
const _: () = {
    fn fields(value: ashlar_api::UnappliedPlan) {
        let _: *const String = &value.digest;
        let _: *const ashlar_api::ChangeSet = &value.changes;
    }
    fn traits_0<'de>(
        value: ashlar_api::UnappliedPlan,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::UncertainChange
const _: () = {
    fn fields(value: ashlar_api::UncertainChange) {
        let _: *const String = &value.address;
        let _: *const String = &value.action;
    }
    fn traits_0<'de>(
        value: ashlar_api::UncertainChange,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ValidationStatus
const _: () = {
    fn fields(value: ashlar_api::ValidationStatus) {
        let _: *const Option<i64> = &value.observed_generation;
        let _: *const Vec<k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition> = &value.conditions;
        let _: *const Vec<String> = &value.warnings;
    }
    fn traits_0<'de>(
        value: ashlar_api::ValidationStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::ValueSource
const _: () = {
    fn fields(value: ashlar_api::ValueSource) {
        let _: *const Option<ashlar_api::KeyRef> = &value.secret_key_ref;
        let _: *const Option<ashlar_api::KeyRef> = &value.config_map_key_ref;
        let _: *const Option<ashlar_api::OutputRef> = &value.output_ref;
    }
    fn traits_0<'de>(
        value: ashlar_api::ValueSource,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::Variable
const _: () = {
    fn fields(value: ashlar_api::Variable) {
        let _: *const String = &value.name;
        let _: *const Option<serde_json::value::Value> = &value.value;
        let _: *const Option<String> = &value.hcl;
        let _: *const Option<ashlar_api::ValueSource> = &value.value_from;
        let _: *const bool = &value.sensitive;
    }
    fn traits_0<'de>(
        value: ashlar_api::Variable,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + std::fmt::Debug {
        value
    }
};

// ashlar_api::VariablesFrom
const _: () = {
    fn fields(value: ashlar_api::VariablesFrom) {
        let _: *const ashlar_api::InputKind = &value.kind;
        let _: *const String = &value.name;
        let _: *const Option<String> = &value.key;
        let _: *const ashlar_api::Format = &value.format;
        let _: *const bool = &value.optional;
    }
    fn traits_0<'de>(
        value: ashlar_api::VariablesFrom,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::WORKSPACE_LABEL
const _: () = {
    const _: &str = ashlar_api::WORKSPACE_LABEL;
};

// ashlar_api::WindowKind
const _: () = {
    fn variants(value: &ashlar_api::WindowKind) {
        match value {
            ashlar_api::WindowKind::Allow => {}
            ashlar_api::WindowKind::Deny => {}
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_api::WindowKind,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Eq
    + schemars::JsonSchema {
        value
    }
};

// ashlar_api::Workspace
const _: () = {
    fn fields(value: ashlar_api::Workspace) {
        let _: *const k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta = &value.metadata;
        let _: *const ashlar_api::WorkspaceSpec = &value.spec;
        let _: *const Option<ashlar_api::WorkspaceStatus> = &value.status;
    }
    fn call_new(a0: &str, a1: ashlar_api::WorkspaceSpec) -> ashlar_api::Workspace {
        <ashlar_api::Workspace>::new(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::Workspace,
    ) -> impl Send
    + Sync
    + Unpin
    + serde::de::Deserialize<'de>
    + Clone
    + std::fmt::Debug
    + PartialEq
    + schemars::JsonSchema
    + serde::Serialize
    + kube::Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>
    + kube::CustomResourceExt
    + kube::core::object::HasSpec<Spec = ashlar_api::WorkspaceSpec>
    + kube::core::object::HasStatus<Status = ashlar_api::WorkspaceStatus> {
        value
    }
};

// ashlar_api::WorkspaceKey
const _: () = {
    fn fields(value: ashlar_api::WorkspaceKey) {
        let _: *const String = &value.namespace;
        let _: *const String = &value.name;
        let _ = ashlar_api::WorkspaceKey {
            namespace: value.namespace,
            name: value.name,
        };
    }
    fn call_new(a0: &str, a1: Option<&str>, a2: &str) -> ashlar_api::WorkspaceKey {
        <ashlar_api::WorkspaceKey>::new(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_api::WorkspaceKey,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::fmt::Display
    {
        value
    }
};

// ashlar_api::WorkspacePreview
const _: () = {
    fn fields(value: ashlar_api::WorkspacePreview) {
        let _: *const String = &value.name;
        let _: *const ashlar_api::PreviewPhase = &value.phase;
        let _: *const String = &value.basis;
        let _: *const bool = &value.uses_other_files;
        let _: *const Option<String> = &value.reason;
        let _: *const Option<String> = &value.message;
        let _: *const Option<ashlar_api::PreviewPlan> = &value.plan;
        let _: *const Vec<String> = &value.destructions;
        let _: *const Vec<ashlar_api::RuleResult> = &value.rules;
        let _: *const Vec<String> = &value.notes;
        let _: *const Vec<ashlar_api::PreviewPlan> = &value.earlier_plans;
        let _: *const Option<String> = &value.run;
        let _: *const Option<String> = &value.allowed_by;
        let _: *const Option<i32> = &value.failures;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.retry_at;
        let _: *const Option<ashlar_api::MergeOutcome> = &value.outcome;
    }
    fn call_plans<'this>(
        a0: &'this ashlar_api::WorkspacePreview,
    ) -> impl Iterator<Item = &'this ashlar_api::PreviewPlan> + Clone {
        <ashlar_api::WorkspacePreview>::plans(a0)
    }
    fn traits_0<'de>(
        value: ashlar_api::WorkspacePreview,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::WorkspaceSpec
const _: () = {
    fn fields(value: ashlar_api::WorkspaceSpec) {
        let _: *const ashlar_api::Source = &value.source;
        let _: *const Vec<ashlar_api::ModuleCredential> = &value.module_credentials;
        let _: *const String = &value.terraform_workspace;
        let _: *const ashlar_api::Dialect = &value.dialect;
        let _: *const Vec<ashlar_api::Variable> = &value.variables;
        let _: *const Vec<ashlar_api::VariablesFrom> = &value.variables_from;
        let _: *const Vec<String> = &value.variable_files;
        let _: *const Vec<ashlar_api::EnvVariable> = &value.env;
        let _: *const Option<String> = &value.service_account_name;
        let _: *const Vec<ashlar_api::CredentialFile> = &value.credential_files;
        let _: *const Option<ashlar_api::ProviderSettings> = &value.providers;
        let _: *const Option<ashlar_api::Execution> = &value.execution;
        let _: *const ashlar_api::Mode = &value.mode;
        let _: *const ashlar_api::Approval = &value.approval;
        let _: *const Option<ashlar_api::PreviewSettings> = &value.pull_requests;
        let _: *const Vec<ashlar_api::ApplyWindow> = &value.apply_windows;
        let _: *const String = &value.interval;
        let _: *const Option<ashlar_api::DriftDetection> = &value.drift_detection;
        let _: *const Vec<ashlar_api::Dependency> = &value.depends_on;
        let _: *const String = &value.retry_interval;
        let _: *const String = &value.timeout;
        let _: *const bool = &value.suspend;
        let _: *const ashlar_api::DeletionPolicy = &value.deletion_policy;
        let _: *const bool = &value.deletion_protection;
        let _: *const Option<ashlar_api::Outputs> = &value.outputs;
        let _: *const Option<ashlar_api::StateSettings> = &value.state;
        let _: *const ashlar_api::PlanSettings = &value.plan;
        let _: *const Option<ashlar_api::HistoryLimits> = &value.history;
    }
    fn call_backend<'this>(
        a0: &'this ashlar_api::WorkspaceSpec,
    ) -> Option<&'this ashlar_api::BackendSettings> {
        <ashlar_api::WorkspaceSpec>::backend(a0)
    }
    fn call_replica<'this>(
        a0: &'this ashlar_api::WorkspaceSpec,
    ) -> Option<&'this ashlar_api::ReplicaSettings> {
        <ashlar_api::WorkspaceSpec>::replica(a0)
    }
    fn call_output_refs<'this>(
        a0: &'this ashlar_api::WorkspaceSpec,
    ) -> impl Iterator<Item = &'this ashlar_api::OutputRef> {
        <ashlar_api::WorkspaceSpec>::output_refs(a0)
    }
    fn call_dependencies(
        a0: &ashlar_api::WorkspaceSpec,
        a1: &str,
    ) -> std::collections::BTreeSet<ashlar_api::WorkspaceKey> {
        <ashlar_api::WorkspaceSpec>::dependencies(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_api::WorkspaceSpec,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + Default
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq {
        value
    }
};

// ashlar_api::WorkspaceStatus
const _: () = {
    fn fields(value: ashlar_api::WorkspaceStatus) {
        let _: *const i64 = &value.observed_generation;
        let _: *const Vec<k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition> = &value.conditions;
        let _: *const Vec<String> = &value.warnings;
        let _: *const Option<ashlar_api::SourceStatus> = &value.source;
        let _: *const Option<ashlar_api::InputsStatus> = &value.inputs;
        let _: *const Option<ashlar_api::PlanStatus> = &value.plan;
        let _: *const Option<String> = &value.pending_changes;
        let _: *const Vec<String> = &value.delays;
        let _: *const Option<ashlar_api::ApprovalStatus> = &value.approval;
        let _: *const Vec<ashlar_api::Hold> = &value.holds;
        let _: *const i32 = &value.holds_version;
        let _: *const Vec<ashlar_api::UnappliedPlan> = &value.unapplied_plans;
        let _: *const Option<ashlar_api::OperationRef> = &value.cancellation;
        let _: *const Option<ashlar_api::AuthorshipStatus> = &value.authorship;
        let _: *const Vec<String> = &value.requesters;
        let _: *const Vec<String> = &value.dependencies;
        let _: *const Option<ashlar_api::RunStatus> = &value.run;
        let _: *const Option<ashlar_api::StateStatus> = &value.state;
        let _: *const Option<ashlar_api::BackendStatus> = &value.backend;
        let _: *const Option<ashlar_api::ReplicaStatus> = &value.replica;
        let _: *const Option<String> = &value.state_fingerprint;
        let _: *const Vec<ashlar_api::StateVersion> = &value.state_history;
        let _: *const Option<String> = &value.state_encryption_key;
        let _: *const Option<ashlar_api::ContinuationStatus> = &value.continuation;
        let _: *const Option<ashlar_api::LockStatus> = &value.lock;
        let _: *const Vec<ashlar_api::OutputStatus> = &value.outputs;
        let _: *const Option<String> = &value.last_applied_plan;
        let _: *const Option<String> = &value.fallback_plan;
        let _: *const Option<String> = &value.planned_dependencies;
        let _: *const Option<String> = &value.synced_inputs;
        let _: *const Option<String> = &value.synced_edits;
        let _: *const Vec<String> = &value.spent_plans;
        let _: *const Vec<String> = &value.invoked;
        let _: *const Vec<String> = &value.replaced;
        let _: *const i32 = &value.failures;
        let _: *const Option<ashlar_api::FailureStatus> = &value.last_failure;
        let _: *const Option<k8s_openapi::apimachinery::pkg::apis::meta::v1::Time> = &value.next_run_at;
        let _: *const Option<String> = &value.last_handled_reconcile_at;
        let _: *const Option<String> = &value.other_handled_reconcile_at;
        let _: *const Option<String> = &value.last_handled_settled;
        let _: *const Vec<ashlar_api::ProviderVersion> = &value.providers;
        let _: *const Option<String> = &value.last_handled_provider_upgrade;
        let _: *const Option<String> = &value.last_job;
    }
    fn traits_0<'de>(
        value: ashlar_api::WorkspaceStatus,
    ) -> impl Send
    + Sync
    + Unpin
    + schemars::JsonSchema
    + Clone
    + std::fmt::Debug
    + serde::de::Deserialize<'de>
    + serde::Serialize
    + PartialEq
    + Default {
        value
    }
};

// ashlar_api::compare_plans
const _: () = {
    fn call_compare_plans(
        a0: &ashlar_api::PlanDiff,
        a1: &ashlar_api::PlanDiff,
    ) -> serde_json::error::Result<Vec<ashlar_api::PlanDifference>> {
        ashlar_api::compare_plans(a0, a1)
    }
};

// ashlar_api::crds
const _: () = {
    fn call_crds() -> String {
        ashlar_api::crds()
    }
};

// ashlar_api::escape_controls
const _: () = {
    fn call_escape_controls(a0: &str) -> String {
        ashlar_api::escape_controls(a0)
    }
};

// ashlar_api::escape_line
const _: () = {
    fn call_escape_line(a0: &str) -> String {
        ashlar_api::escape_line(a0)
    }
};

// ashlar_api::escape_message
const _: () = {
    fn call_escape_message(a0: &str) -> String {
        ashlar_api::escape_message(a0)
    }
};

// ashlar_api::parse_duration
const _: () = {
    fn call_parse_duration(a0: &str) -> Option<std::time::Duration> {
        ashlar_api::parse_duration(a0)
    }
};

// ashlar_api::to_yaml
const _: () = {
    fn call_to_yaml(a0: &serde_json::value::Value) -> String {
        ashlar_api::to_yaml(a0)
    }
};
