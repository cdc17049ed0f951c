//! Updates the parts of the status that follow the source, drift, dependencies and authors, and finds the policies that apply.

use ashlar_api::{PlanKind, Standing, UPGRADE_PROVIDERS, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::request::HandledAnnotations;
use ashlar_policy::Rules;
use kube::ResourceExt;

use super::contents::Resolved;
use crate::{
    cluster::gitops::tracker,
    policy::{
        self, Findings, attribution, authorship,
        pending_plan::{PendingPlan, ReportedResults},
    },
    workspace::{
        observation::{Correction, ObservedSource},
        observe::{
            continuation, drift, freshness, holds,
            ordering::{self, SourceCheck},
            warnings,
        },
        operations::queue::Queue,
        read::Subject,
        status::outdated_crd::is_crd_outdated,
    },
};

pub(crate) struct Tracked {
    pub(crate) annotations: HandledAnnotations,
    pub(crate) source: Option<ObservedSource>,
    pub(crate) source_check: Option<SourceCheck>,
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
    let (resolution, inputs) = (resolved.resolution.as_ref(), resolved.inputs.as_ref());
    let upgrade = workspace.annotations().get(UPGRADE_PROVIDERS);
    let is_new_upgrade = upgrade != status.last_handled_provider_upgrade.as_ref() && !is_crd_outdated(status);
    let mut annotations = HandledAnnotations {
        settled: resolved.stored.settled.take(),
        provider_upgrade: upgrade.filter(|_| is_new_upgrade).cloned(),
        ..resolved.requests.clone()
    };
    let source = resolution.and_then(|resolution| resolution.source.as_ref());
    if let Some(Ok(source)) = source {
        annotations.source_check =
            freshness::update_checked_for(status, workspace, source, operations.current(), keys);
    }
    let mut source = source.map(|source| freshness::observe(source, status, &annotations, &subject.memo));
    if let Some(source) = &mut source {
        ordering::await_comparison(&mut resolved.neighbors, source, subject.now);
    }
    let current = resolution.and_then(|resolution| resolution.current.as_ref().ok());
    let correction = drift::correction(spec, status, current);

    let is_source_verified = source.as_ref().is_none_or(|source| !source.is_unverified);
    let digest = inputs.and_then(|inputs| inputs.as_deref().ok());
    track_synced_revision(status, spec, digest);
    let source_check = ordering::await_peers(&mut resolved.neighbors, spec, status);
    let dependencies = ordering::track(status, spec.mode, &resolved.neighbors, digest, is_source_verified);
    annotations.dependencies = dependencies.planned_for;

    authorship::track_requesters(status, &resolved.stored.record, spec.mode, inputs);
    status.authorship = authorship::track(workspace, status, inputs, keys);
    attribution::track(workspace, status, digest, keys);
    // An earlier approval does not cover repeating an uncertain change.
    let continues = match resolved.stored.state.uncertain.is_empty() {
        true => continuation::continued_plans(status).to_vec(),
        false => Vec::new(),
    };
    let reviews = resolved.decisions.as_ref().map(|decisions| &decisions.reviews);
    let review_error = reviews.and_then(|reviews| reviews.as_ref().err().cloned());
    let (rules, findings) = resolved
        .decisions
        .take()
        .map_or_else(Default::default, |mut decisions| {
            if source.as_ref().is_some_and(ObservedSource::may_be_reverted) {
                let reviews = decisions.reviews.as_deref_mut().unwrap_or_default();
                decisions
                    .merged
                    .lapse_all("the source could not be checked for a revert", reviews);
            }
            let plan = PendingPlan::of(status);
            let subject = policy::Subject {
                workspace,
                status,
                plan,
                results: ReportedResults::InStatus {
                    reported: status.plan.as_ref().and_then(|plan| plan.rules.as_ref()),
                    keys,
                },
                authorship: &authorship::of_own_plan(workspace, status, &subject.admission.automation_users),
                rejected_at: holds::rejected_at(spec, &status.holds, plan),
                merged: &decisions.merged,
                continues: &continues,
                now: subject.now,
            };
            policy::find(subject, &decisions.policies, decisions.reviews)
        });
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

/// The gate searches the merges after this revision for one that was not previewed.
fn track_synced_revision(status: &mut WorkspaceStatus, spec: &WorkspaceSpec, inputs: Option<&str>) {
    let is_synced = status.plan.as_ref().is_some_and(|plan| {
        let is_whole = plan.kind == PlanKind::Apply && !plan.partial && plan.deferred.is_empty();
        is_whole && plan.standing != Standing::Pending && Some(&*plan.basis.inputs) == inputs
    });
    // A limited plan leaves changes of any earlier merge.
    let is_limited = status.plan.as_ref().is_some_and(|plan| plan.partial);
    if spec.pull_requests.is_none() || is_limited {
        status.synced_revision = None;
    } else if is_synced {
        status.synced_revision = status.source.as_ref().and_then(|source| source.revision.clone());
    }
}

fn update_warnings(subject: &Subject<'_>, status: &mut WorkspaceStatus, resolved: &Resolved, rules: &Rules) {
    let is_reliable = resolved.unreadable.is_none() && resolved.stored.conflict.is_none();
    if let Some((outputs, resolution)) = resolved.stored.outputs.as_ref().zip(resolved.resolution.as_ref())
        && is_reliable
        && subject.workspace.metadata.deletion_timestamp.is_none()
    {
        let fetched = status.source.as_ref().filter(|_| resolution.source.is_some());
        let modules = fetched.map(|source| &source.modules[..]).unwrap_or_default();
        let facts = warnings::Facts {
            is_gate_enforced: subject.admission.restricts_spec || rules.require_approval_always(),
            is_exposed: resolved
                .neighbors
                .is_exposed
                .map(|is_exposed| is_exposed && !rules.require_approval_always()),
            has_application: tracker::known_application(&subject.workspace.metadata).is_some(),
            namespace: &subject.reference.namespace,
            outputs,
            missing_dependencies: &resolved.neighbors.missing_dependencies,
            dependency_outputs: Some(&resolved.dependency_outputs)
                .filter(|_| resolved.neighbors.blocker.is_none()),
            missing_repository: resolved.missing_repository.as_deref(),
            modules: resolution.current.is_ok().then_some(modules),
        };
        warnings::find(&subject.workspace.spec, status, &facts).store(status);
    }
}
