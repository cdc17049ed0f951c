//! Assembles every run request, both for a Workspace's own runs and for previews. Pure.
//!
//! An approval of a preview survives the merge only if both plans have the same digest. Everything that
//! enters a digest is therefore set here, and a caller adds only what distinguishes its kind of run.

use ashlar_api::{PlanKind, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    run::request::{
        Configuration, FormatVersion, HandledAnnotations, History, Inputs, LatestSource, PlanParams,
        PlanScope, ReviewContext, RunAction, RunId, RunInfo, RunKind, RunRequest, RunSettings,
    },
};
use ashlar_policy::Rules;
use ashlar_store::kube::Keyring;
use jiff::Timestamp;

use super::schedule::Schedule;

/// The Workspace for which a run is requested.
#[derive(Clone, Copy)]
pub(crate) struct Requester<'a> {
    pub(crate) workspace: &'a Workspace,
    pub(crate) reference: &'a WorkspaceRef,
    /// The current status. It can be newer than the one in `workspace`.
    pub(crate) status: &'a WorkspaceStatus,
}

/// What a run does, and why.
pub(crate) struct Work {
    pub(crate) kind: RunKind,
    pub(crate) action: RunAction,
    pub(crate) cause: Option<String>,
    pub(crate) revision: Option<String>,
    pub(crate) inputs_digest: Option<String>,
}

/// What a plan is created from.
pub(crate) struct PlanSource {
    pub(crate) configuration: Configuration,
    pub(crate) inputs: Inputs,
    pub(crate) inputs_digest: String,
}

impl Requester<'_> {
    /// Builds the request for `work`. `keyring` has the keys that decrypt the state.
    ///
    /// Two fields are left empty for the caller: the `precondition`, which the reconciler confirms once the run holds
    /// the lock, and the `annotations` with the user requests that the run handles.
    pub(crate) fn request(self, work: Work, keyring: Keyring, now: Timestamp) -> RunRequest {
        let spec = &self.workspace.spec;
        let review = ReviewContext {
            revision: work.revision.clone(),
            cause: work.cause.clone(),
            ..ReviewContext::default()
        };

        let info = RunInfo {
            id: RunId {
                workspace_uid: self.reference.uid.clone(),
                requested_at: now,
            },
            workspace: self.reference.clone(),
            generation: self.workspace.metadata.generation.unwrap_or_default(),
            kind: work.kind,
            cause: work.cause,
            revision: work.revision,
            inputs_digest: work.inputs_digest,
            precondition: None,
            annotations: HandledAnnotations::default(),
            preview: None,
            attribution: None,
            is_low_priority: false,
        };

        RunRequest {
            version: FormatVersion::default(),
            info,
            action: work.action,
            settings: RunSettings {
                keyring,
                ..RunSettings::of(spec)
            },
            history: History {
                is_from_flux: spec.source.source_ref.is_some(),
                ..History::of(self.status)
            },
            timeout: Schedule::of(self.workspace).timeout,
            review,
        }
    }

    /// The parameters of an ordinary plan, which refreshes everything and is not a periodic drift check.
    pub(crate) fn plan(self, kind: PlanKind, source: PlanSource, rules: &Rules) -> PlanParams {
        PlanParams {
            scope: PlanScope {
                kind,
                deleting: self.workspace.metadata.deletion_timestamp.is_some(),
                invoked: self.status.invoked.clone(),
                replaced: self.status.replaced.clone(),
            },
            configuration: source.configuration,
            inputs: source.inputs,
            inputs_digest: source.inputs_digest,
            rules: rules.without_containers().for_plan(self.workspace, kind),
            defer_lock: false,
            is_unedited: false,
            recheck: None,
            unbound_digest: None,
            known_digests: Default::default(),
            unapplied_plan: None,
            check: None,
            latest: LatestSource::default(),
            minimal_refresh: None,
            replaced_check_interval: None,
        }
    }
}
