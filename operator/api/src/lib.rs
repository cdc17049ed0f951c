//! The Kubernetes API of Ashlar: the custom resources in `ashlar.dev/v1alpha1`.
//!
//! Users write a [`WorkspaceSpec`], which has a [`Source`], [`Variable`]s and an [`Approval`] policy. The controller
//! writes a [`WorkspaceStatus`], whose conditions carry a [`Reason`]. The constants are the finalizer and annotations.
//!
//! A [`Plan`] shows a diff and a [`Run`] records a plan or apply. A [`PlanApproval`] is one user's decision on a plan, and a
//! [`PlanPolicy`] holds an administrator's rules. A [`ProviderConfig`] or [`ClusterProviderConfig`] holds shared credentials.
//! An [`Operation`] repairs a state, a lock or a run. A [`Repository`] connects to a Git host, and a [`PullRequest`] shows the
//! previews of one of its pull requests. A [`PlanRequest`] previews local files or a manifest. A [`Notifier`] sends messages about Workspaces.
//!
//! [`crds`] generates the CustomResourceDefinitions from these types. Doc comments on fields become the text of
//! `kubectl explain` and the field references in `docs`, so write them for users. Comments on enum variants are not shown
//! there, so a field's comment must explain its values. `cargo xtask gen` regenerates the CRD files and those pages.
//!
//! # Layout
//!
//! The modules are private, and the crate's root exports every type.
//!
//! | Module | Contents |
//! |---|---|
//! | `workspace` | The Workspace kind, whose spec combines the next three modules |
//! | `settings` | Its source, inputs, credentials, execution and state |
//! | `gate` | Approvals, policies, checks, holds and obstacles |
//! | `integrations` | Repositories, the settings of previews, and Notifiers |
//! | `status`, `reason` | A Workspace's status, and the reasons of conditions and events |
//! | `plan`, `run`, `pull_request` | The records of what was planned and applied |
//! | `operation`, `plan_request` | The Operation and PlanRequest kinds |
//! | `validation` | The status of the kinds that are validated but not reconciled |
//! | `rules`, `definition` | The CEL validation rules, and the assembly of the CRDs |
//! | `text` | Escaping, durations, and links to the console |
//!
//! # Invariants
//!
//! - This crate does no I/O. Defaults and validation are in the schema, so the API server applies them to all clients.
//! - Released fields, enum values and defaults do not change, and new rules accept unchanged stored objects.
//! - The status has a bounded size and contains no sensitive values. `Debug` output omits variable values.

#![expect(
    unreachable_pub,
    reason = "the schema derive repeats each type inside a function"
)]

mod definition;
mod gate;
mod integrations;
mod operation;
mod plan;
mod plan_request;
mod pull_request;
mod reason;
mod rules;
mod run;
mod settings;
mod status;
mod text;
mod validation;
mod workspace;

pub use definition::{crds, to_yaml};
pub use gate::approval::{
    Approval, ApprovalDecision, ApprovalPolicy, ApprovalRequirement, ApprovalState, ApprovalStatus, Approver,
    AuthorshipStatus, IgnoredApproval, PlanApproval, PlanApprovalSpec,
};
pub use gate::check::{Check, CheckSource, CheckSourceRef, MaskedAttributes, RequiredChecks};
pub use gate::check_result::{CheckPhase, CheckResult};
pub use gate::hold::{ChangeCause, ChangeSet, Hold, Safeguards, UnappliedPlan};
pub use gate::obstacle::{
    ApprovalProgress, ID_PLACEHOLDER, Obstacle, ObstacleEffect, Remover, approval_progress, plugin_command,
    shell_word,
};
pub use gate::policy::{
    ApplyWindow, ChangeAction, ChangeSelector, PlanPolicy, PlanPolicySpec, PolicyRule, RuleEffect,
    RuleResult, RulesStatus, WindowKind,
};
pub use integrations::notifier::{
    FailedNotification, Notification, NotifiedChanges, Notifier, NotifierEvent, NotifierSpec, NotifierStatus,
    NotifierType,
};
pub use integrations::preview::{
    PreviewIdentity, PreviewSettings, RepositoryRef, ReviewRequirement, RunReviews, UpstreamOutputs,
};
pub use integrations::repository::{
    CommentMode, ForkPolicy, GitProvider, HostUser, PullRequestSettings, Repository, RepositorySpec,
    RepositoryStatus, RepositoryWebhook,
};
pub use operation::{Operation, OperationPhase, OperationRef, OperationSpec, OperationStatus, OperationType};
pub use plan::attribution::{Attribution, EditsStatus, SpecEdit};
pub use plan::commit::Commit;
pub use plan::comparison::{DifferenceKind, PlanDifference, compare_plans};
pub use plan::diff::{PlanDiff, PlanDiffError};
pub use plan::object::{HistoryLimits, Plan, PlanRef, PlanSpec};
pub use plan::review::{ApplyCode, ApplyReview, InputChange, PlanReview, PlannedProvisioner};
pub use plan_request::fields::{ManifestEffect, objects_referenced_by};
pub use plan_request::upload::{MAX_UPLOAD_BYTES, Upload, UploadError, UploadedFile};
pub use plan_request::{
    ManifestReport, PlanRequest, PlanRequestPhase, PlanRequestSpec, PlanRequestStatus, ProposedConfigMap,
    ProposedManifest,
};
pub use pull_request::{
    HostReview, ManifestComparison, MergeOutcome, MergePhase, PROVISIONAL_NOTICE, PROVISIONAL_PREFIX,
    PreviewPhase, PreviewPlan, PreviewResult, PublishedReport, PullRequest, PullRequestSpec,
    PullRequestState, PullRequestStatus, SUBMITTED_PREFIX, Submission, UnpreviewedEdits, WorkspacePreview,
};
pub use reason::Reason;
pub use run::{
    ApprovalMethod, Run, RunApproval, RunCheck, RunDiagnostic, RunOutcome, RunReport, RunSpec, RunStep,
    RunType, SourceExcerpt,
};
pub use settings::apply_identity::ApplyIdentity;
pub use settings::backend::{
    BackendSettings, BackendStatus, BackendType, HCP_CUTOVER_ADVICE, ReplicaPhase, ReplicaSettings,
    ReplicaStatus, ReplicaType,
};
pub use settings::credentials::{CredentialFile, ServiceAccountToken};
pub use settings::dependency::{Dependency, OutputRef, PublishedOutput, WorkspaceKey};
pub use settings::drift::{
    DriftDetection, DriftIgnore, DriftMode, DriftStatus, DriftedResource, RecurringStatus,
};
pub use settings::execution::{Execution, ExecutionMode, JobResources};
pub use settings::provider_config::{
    ClusterProviderConfig, ClusterProviderConfigSpec, ProviderConfig, ProviderConfigKind, ProviderConfigRef,
    ProviderConfigSpec,
};
pub use settings::source::{
    ConfigMapRef, FileText, GitRef, GitSource, Inline, ModuleCredential, OciRef, OciSource, SecretRef,
    Source, SourceKind, SourceRef,
};
pub use settings::state::{ContinuationStatus, StateEncryption, StateVersion, default_state_suffix};
pub use settings::variable::{EnvVariable, Format, InputKind, KeyRef, ValueSource, Variable, VariablesFrom};
pub use status::{
    Basis, ChangeStatus, DeferredStatus, FailureStatus, InputsStatus, LockStatus, ModulePin, ObservedInput,
    OutputStatus, PlanKind, PlanStatus, PlanSummary, ProgressStatus, ProviderVersion, RunPhase, RunStatus,
    SourceFailure, SourceStatus, Standing, StateStatus, UncertainChange, WorkspaceStatus,
};
pub use text::console_url::ConsoleUrl;
pub use text::escape::{escape_controls, escape_line, escape_message, escape_prose, truncate_to};
pub use text::interval::parse_duration;
pub use validation::{PlanPolicyStatus, ValidationStatus};
pub use workspace::{
    DeletionPolicy, Dialect, HANDOVER, Mode, Outputs, PlanSettings, ProviderSettings, RequiredVersion,
    StateSettings, Workspace, WorkspaceSpec,
};

/// Delays deletion until runs have ended and, with `deletionPolicy: Destroy`, the resources are destroyed.
pub const FINALIZER: &str = "ashlar.dev/workspace";
/// The user who last changed the spec. The chart's admission policy verifies it.
pub const AUTHOR: &str = "ashlar.dev/author";
/// `Automation` if the [`AUTHOR`] applies changes that other people wrote, as a GitOps controller does.
pub const AUTHOR_TYPE: &str = "ashlar.dev/author-type";
/// Must be `"true"` on a ServiceAccount before a Workspace can use it.
pub const ALLOW_WORKSPACES: &str = "ashlar.dev/allow-workspaces";
/// Must be `"true"` on a ServiceAccount before `spec.applyIdentity` can name it. No other field can then name it.
pub const ALLOW_APPLIES: &str = "ashlar.dev/allow-applies";
/// The label of Plans, Runs, PlanApprovals and Operations that holds the UID of their Workspace.
pub const WORKSPACE_LABEL: &str = "ashlar.dev/workspace-uid";
/// The label of a preview's Plans and Runs that holds the UID of their PullRequest or PlanRequest. A PlanRequest with a report
/// has it too.
pub const PULL_REQUEST_LABEL: &str = "ashlar.dev/pull-request-uid";
/// A new value triggers an immediate fetch and plan.
pub const REQUESTED_AT: &str = "ashlar.dev/requestedAt";
/// Flux's equivalent of [`REQUESTED_AT`].
pub const FLUX_REQUESTED_AT: &str = "reconcile.fluxcd.io/requestedAt";
/// A new value updates child modules to the latest versions that their calls allow.
pub const UPGRADE_MODULES: &str = "ashlar.dev/upgradeModules";
/// A new value updates providers to the latest versions that the configuration allows.
pub const UPGRADE_PROVIDERS: &str = "ashlar.dev/upgradeProviders";
/// Comma-separated addresses from `status.run.uncertain` that a user has resolved.
pub const SETTLED: &str = "ashlar.dev/settled";
/// Set by the operator on a Workspace that manages objects, so that a copy without the state creates no duplicates.
pub const HAS_STATE: &str = "ashlar.dev/has-state";
/// A new value makes a Workspace check its branch or tag. The operator sets it after a push or a merge, and if a dependent has
/// another revision.
pub const CHECK_SOURCE: &str = "ashlar.dev/check-source";
/// Who suspended the Workspace, when and why, as unverified text. While it is present, a sync cannot end the suspension.
pub const SUSPENSION: &str = "ashlar.dev/suspension";
/// Confirms that the state with this lineage is lost, so that the Workspace starts with an empty state.
pub const STATE_LOST: &str = "ashlar.dev/state-lost";
/// Adopts a stored state that has another lineage or an older serial. The value is the token in the `StateConflict` message.
pub const ACCEPT_STATE: &str = "ashlar.dev/accept-state";
/// Comma-separated names of the warnings that `status.warnings` omits. Only a warning that states its name can be dismissed.
pub const DISMISSED_WARNINGS: &str = "ashlar.dev/dismissed-warnings";
/// PlanApproval annotation: the changes of a rejected preview as JSON, in case the preview is gone when the operator reads it.
pub const REJECTED_CHANGES: &str = "ashlar.dev/rejected-changes";
/// PlanApproval annotation: the state Secret to which the rejection of a preview applies, under any Workspace name.
pub const REJECTED_STATE: &str = "ashlar.dev/rejected-state";
