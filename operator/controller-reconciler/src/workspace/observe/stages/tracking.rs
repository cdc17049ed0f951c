//! The fourth [stage](super) of `observe`. The earlier stages have determined the state and the inputs. This one
//! updates the source, drift, dependencies and authors in the status that the reconcile will write. It then finds the
//! policies and approvals that apply.
//!
//! Each topic has its own module, which `update` calls in turn. The stage `facts` copies the results into the
//! observation.

use ashlar_api::{PlanKind, Standing, UPGRADE_PROVIDERS, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::{run::request::HandledAnnotations, settings::inputs::InputError};
use ashlar_policy::Rules;
use kube::ResourceExt;

use super::contents::Resolved;
use crate::{
    cluster::gitops::tracker,
    policy::{
        self, Findings, attribution, authorship,
        pending_plan::{PendingPlan, ReportedResults},
    },
    resolve::preview,
    workspace::{
        observation::{Correction, ObservedSource},
        observe::{
            continuation, drift, freshness, holds,
            ordering::{self, SourceCheck},
            warnings::{self, WarningFacts},
        },
        operations::queue::Queue,
        read::{Decisions, Subject},
        status::outdated_crd::is_crd_outdated,
    },
};

/// What this stage adds to the observation.
pub(crate) struct Tracked {
    pub(crate) annotations: HandledAnnotations,
    pub(crate) source: Option<ObservedSource>,
    /// A request that this Workspace and some of its dependencies check their common source.
    pub(crate) source_check: Option<SourceCheck>,
    /// How drift affects the approval of the pending plan.
    pub(crate) correction: Correction,
    pub(crate) has_unplanned_dependencies: bool,
    /// The digests of the interrupted plans whose approvals cover the pending one.
    pub(crate) continues: Vec<String>,
    pub(crate) rules: Rules,
    pub(crate) findings: Findings,
    /// Why the PlanApprovals could not be read.
    pub(crate) review_error: Option<String>,
}

pub(crate) fn update(
    subject: &Subject<'_>,
    status: &mut WorkspaceStatus,
    resolved: &mut Resolved,
    operations: &Queue,
) -> Tracked {
    let Subject { workspace, keys, .. } = subject;
    let spec = &workspace.spec;
    let resolution = resolved.resolution.as_ref();
    let inputs = resolved.inputs.as_ref();
    let inputs_digest = inputs.and_then(|inputs| inputs.as_deref().ok());

    // The annotations that the next run handles.
    let upgrade = workspace.annotations().get(UPGRADE_PROVIDERS);
    let is_new_upgrade = upgrade != status.last_handled_provider_upgrade.as_ref() && !is_crd_outdated(status);
    let mut annotations = HandledAnnotations {
        settled: resolved.stored.settled.take(),
        provider_upgrade: upgrade.filter(|_| is_new_upgrade).cloned(),
        ..resolved.requests.clone()
    };

    // The source.
    let source = resolution.and_then(|resolution| resolution.source.as_ref());
    if let Some(Ok(source)) = source {
        annotations.source_check =
            freshness::update_checked_for(status, workspace, source, operations.current(), keys);
    }
    let mut source = source.map(|source| freshness::observe(source, status, &annotations, &subject.memo));
    if let Some(source) = &mut source {
        ordering::await_comparison(&mut resolved.neighbors, source, subject.now);
    }

    // Drift.
    let current = resolution.and_then(|resolution| resolution.current.as_ref().ok());
    let correction = drift::correction(spec, status, current);
    track_synced_revision(status, spec, inputs_digest);

    // Dependencies.
    let is_source_verified = source.as_ref().is_none_or(|source| !source.is_unverified);
    let source_check = ordering::await_peers(&mut resolved.neighbors, spec, status);
    let dependencies = ordering::track(
        status,
        spec.mode,
        &resolved.neighbors,
        inputs_digest,
        is_source_verified,
    );
    annotations.dependencies = dependencies.planned_for;

    // Authors.
    authorship::track_requesters(status, &resolved.stored.record, spec.mode, inputs);
    authorship::track_reviewed_inputs(status, spec, inputs_digest);
    status.authorship = authorship::track(workspace, status, inputs, keys);
    attribution::track(workspace, status, inputs_digest, keys);

    // Approvals and policies. The approval of an interrupted plan can cover its remaining changes. It does not while
    // the outcome of a change is unknown, because the pending plan might repeat that change.
    let continues = if resolved.stored.state.uncertain.is_empty() {
        continuation::continued_plans(status).to_vec()
    } else {
        Vec::new()
    };
    let decisions = resolved.decisions.take();
    let review_error = decisions
        .as_ref()
        .and_then(|decisions| decisions.reviews.as_ref().err().cloned());
    let (rules, findings) = match decisions {
        Some(decisions) => find_policies(subject, status, decisions, source.as_ref(), &continues),
        None => Default::default(),
    };

    update_warnings(subject, status, resolved, &rules);
    Tracked {
        annotations,
        source,
        source_check,
        correction,
        has_unplanned_dependencies: dependencies.needs_plan,
        continues,
        rules,
        findings,
        review_error,
    }
}

/// Returns the rules that the next plan must evaluate, and the *findings*: the rules, checks, approvals and windows
/// that apply to the pending plan.
fn find_policies(
    subject: &Subject<'_>,
    status: &WorkspaceStatus,
    mut decisions: Decisions,
    source: Option<&ObservedSource>,
    continues: &[String],
) -> (Rules, Findings) {
    let Subject { workspace, keys, .. } = subject;

    // The approvals of a merged preview do not count while the merge may have been reverted.
    if source.is_some_and(ObservedSource::may_be_reverted) {
        let reviews = decisions.reviews.as_deref_mut().unwrap_or_default();
        let cause = "the source could not be checked for a revert";
        decisions.merged.lapse_all(cause, reviews);
    }

    let plan = PendingPlan::of(status);
    let subject = policy::PolicySubject {
        workspace,
        status,
        plan,
        results: ReportedResults::InStatus {
            reported: status.plan.as_ref().and_then(|plan| plan.rules.as_ref()),
            keys,
        },
        authorship: &authorship::of_own_plan(workspace, status, &subject.admission.automation_users),
        held_since: holds::held_since(&workspace.spec, &status.holds, plan),
        merged: &decisions.merged,
        continues,
        now: subject.now,
    };
    policy::find(subject, &decisions.policies, decisions.reviews)
}

/// Records the last revision that was completely applied. The gate examines the pull requests that were merged after
/// this revision, to find any that had no preview.
fn track_synced_revision(status: &mut WorkspaceStatus, spec: &WorkspaceSpec, inputs: Option<&str>) {
    let is_synced = status.plan.as_ref().is_some_and(|plan| {
        let is_whole = plan.kind == PlanKind::Apply && !plan.partial && plan.deferred.is_empty();
        is_whole && plan.standing != Standing::Pending && Some(&*plan.basis.inputs) == inputs
    });
    // A plan with targets or exclusions can skip changes of any earlier merge, so no revision counts as applied.
    let is_limited = status.plan.as_ref().is_some_and(|plan| plan.partial);

    if spec.pull_requests.is_none() || is_limited {
        status.synced_revision = None;
    } else if is_synced {
        status.synced_revision = status.source.as_ref().and_then(|source| source.revision.clone());
    }
}

/// Replaces the warnings in the status. The old warnings remain during a deletion, or if something could not be read.
fn update_warnings(subject: &Subject<'_>, status: &mut WorkspaceStatus, resolved: &Resolved, rules: &Rules) {
    let Resolved {
        stored, neighbors, ..
    } = resolved;
    let workspace = &subject.workspace;
    let (Some(outputs), Some(resolution)) = (&stored.outputs, &resolved.resolution) else {
        return;
    };
    let is_reliable = resolved.unreadable.is_none() && stored.conflict.is_none();
    if !is_reliable || workspace.metadata.deletion_timestamp.is_some() {
        return;
    }

    let modules: &[_] = match (&status.source, &resolution.source) {
        (Some(fetched), Some(_)) => &fetched.modules,
        _ => &[],
    };
    let facts = WarningFacts {
        is_gate_enforced: subject.admission.restricts_spec || rules.require_approval_always(),
        is_exposed: neighbors
            .is_exposed
            .map(|is_exposed| is_exposed && !rules.require_approval_of_undeclared_destroys()),
        has_application: tracker::known_application(&workspace.metadata).is_some(),
        namespace: &subject.reference.namespace,
        outputs,
        missing_dependencies: &neighbors.missing_dependencies,
        dependency_outputs: neighbors
            .blocker
            .is_none()
            .then_some(&resolved.dependency_outputs),
        missing_repository: resolved.missing_repository.as_deref(),
        preview_error: preview_error(subject),
        modules: resolution.current.is_ok().then_some(modules),
    };

    warnings::find(&workspace.spec, status, &facts).store(status);
}

/// Why the installation rejects every preview of the Workspace.
fn preview_error(subject: &Subject<'_>) -> Option<InputError> {
    let spec = &subject.workspace.spec;
    let settings = spec.pull_requests.as_ref()?;
    let limits = (subject.capabilities.previews, &subject.capabilities.jobs);

    preview::spec(spec, settings, limits, preview::Author::Trusted)
        .and_then(|_| {
            preview::check_account(settings, subject.service_accounts, &subject.reference.namespace)
        })
        .err()
}
