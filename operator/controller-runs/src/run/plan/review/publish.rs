//! Creates and prunes Plan objects. The run does this instead of the reconciler, so that the run's result contains none
//! of the plan's values.
//!
//! A Plan object holds a plan's masked diff. A large diff is split into *parts*, one Plan object each, whose names
//! start with the name of the diff.

use std::{cmp::Reverse, collections::BTreeSet};

use ashlar_api::{
    Plan, PlanDiff, PlanDiffError, PlanRef, PlanReview, PlanStatus, Run, RunType, WORKSPACE_LABEL,
};
use ashlar_controller_model::{
    kubernetes::field_manager::post_params,
    reporting::message::{MAX_WARNINGS, api_error, truncate},
};
use kube::{
    Api, ResourceExt,
    api::{DeleteParams, ListParams},
};

use super::{diff::Rendered, input_names};
use crate::run::context::session::RunSession;

/// An annotation with the time at which a diff was published. It groups the parts of a diff, and orders diffs more
/// precisely than `creationTimestamp`.
const PUBLISHED_AT: &str = "ashlar.dev/published-at";

const FORBIDDEN: u16 = 403;
const NOT_FOUND: u16 = 404;
const CONFLICT: u16 = 409;

#[derive(Debug, thiserror::Error)]
enum PublishError {
    #[error("The diff was not published: {0}. Split the Workspace or set spec.plan.targets.")]
    Encoding(#[from] PlanDiffError),
    #[error("The diff was not published: {}. Check the Plan CRD and the operator's RBAC rules.", api_error(.0))]
    Api(#[from] Box<kube::Error>),
}

fn api(session: &RunSession) -> Api<Plan> {
    Api::namespaced(session.client().clone(), &session.workspace.namespace)
}

/// Records the names of the changed inputs in `plan`. Then publishes the diff, which consists of `review` followed by
/// the rendered changes.
pub(crate) async fn submit(
    session: &RunSession,
    plan: &mut PlanStatus,
    review: &PlanReview,
    rendered: Rendered,
) {
    plan.attribution = input_names::attribution(review);
    attach_diff(session, plan, &review.prepend_to(&rendered.text, rendered.json)).await;
}

/// Publishes the diff and refers to it in `plan`. A failure is only a warning, so that an installation
/// without the Plan CRD keeps working.
async fn attach_diff(session: &RunSession, plan: &mut PlanStatus, diff: &PlanDiff) {
    // The Workspace's namespace is terminating, so no object can be created in it.
    if session.workspace.relocation.is_some() {
        return;
    }
    if session.settings.retained_plans == 0 {
        return prune(session, None).await;
    }

    match publish(session, plan, diff).await {
        Ok(reference) => plan.diff = Some(reference),
        Err(error) => {
            plan.warnings.insert(0, truncate(&error.to_string()));
            plan.warnings.truncate(MAX_WARNINGS);
        }
    }
}

async fn publish(session: &RunSession, plan: &PlanStatus, diff: &PlanDiff) -> Result<PlanRef, PublishError> {
    let workspace = &session.workspace;
    let (reference, parts) = diff.pack(&workspace.name, &plan.digest, &plan.summary.text)?;

    // Pruning first keeps the number of objects within a quota, even if the run is stopped.
    prune(session, Some(&reference)).await;

    let now = format!("{:.6}", ashlar_clock::now());
    for (name, spec) in reference.names().zip(parts) {
        let mut object = Plan::new(&name, spec);
        object.metadata.labels = Some([(WORKSPACE_LABEL.to_owned(), workspace.uid.clone())].into());
        object.metadata.annotations = Some([(PUBLISHED_AT.to_owned(), now.clone())].into());
        object.metadata.owner_references = workspace.history_owners();
        if let Some(preview) = &session.preview {
            preview.adopt(&mut object.metadata);
        }

        if let Err(error) = ensure(&api(session), &object).await {
            // Delete the parts created so far. Otherwise, this incomplete diff would count against the retention limit
            // and displace a complete one. A later pruning removes any part that cannot be deleted now.
            for created in reference.names().take_while(|created| *created != name) {
                let _ = api(session).delete(&created, &DeleteParams::default()).await;
            }
            return Err(Box::new(error).into());
        }
    }
    Ok(reference)
}

/// Creates a Plan object, unless an equal one exists. A Plan is immutable, so an existing object with other content is
/// deleted first.
///
/// `object` has no owner if the Workspace is being deleted. An existing object that has an owner is then replaced too,
/// because garbage collection could remove it before the destroy has ended.
async fn ensure(api: &Api<Plan>, object: &Plan) -> kube::Result<()> {
    match api.create(&post_params(), object).await {
        // A full quota is reported as `FORBIDDEN` even if the object exists, so look for the object in both cases.
        Err(kube::Error::Api(status)) if matches!(status.code, FORBIDDEN | CONFLICT) => {}
        result => return result.map(drop),
    }

    let name = object.name_any();
    let is_owned = |plan: &Plan| !plan.owner_references().is_empty();
    match api.get_opt(&name).await? {
        Some(existing) if existing.spec == object.spec && (is_owned(object) || !is_owned(&existing)) => {
            return Ok(());
        }
        Some(_) => {
            api.delete(&name, &DeleteParams::default()).await?;
        }
        None => {}
    }
    api.create(&post_params(), object).await.map(drop)
}

/// Deletes the diffs that `spec.history` does not retain, but never the `current` one. It does nothing in a preview,
/// whose diffs are pruned through their PullRequest, or if the Workspace has no earlier plan.
async fn prune(session: &RunSession, current: Option<&PlanRef>) {
    if !session.history.is_empty
        && session.preview.is_none()
        && let Err(error) = try_prune(session, current).await
    {
        tracing::warn!(error = api_error(&error), "failed to delete old Plan objects");
    }
}

async fn try_prune(session: &RunSession, current: Option<&PlanRef>) -> kube::Result<()> {
    let api = api(session);
    let params = ListParams::default().labels(&format!("{WORKSPACE_LABEL}={}", session.workspace.uid));
    let mut older = api.list_metadata(&params).await?.items;
    older.retain(|object| current.is_none_or(|current| !object.name_any().starts_with(&current.name)));

    // The parts of one diff have the same time.
    let times: BTreeSet<_> = older
        .iter()
        .map(|object| object.annotations().get(PUBLISHED_AT))
        .collect();
    let limit = session.settings.retained_plans;
    let capacity = limit.saturating_sub(usize::from(current.is_some()));
    let retained: Vec<_> = times.into_iter().rev().take(capacity).collect();
    let mut expired: Vec<_> = older.iter().collect();
    expired.retain(|object| !retained.contains(&object.annotations().get(PUBLISHED_AT)));

    // The diffs of the latest applies do not count against that limit.
    if !expired.is_empty() && limit > 0 && session.settings.retained_applied_plans > 0 {
        let applied = applied_diffs(session, &params).await?;
        expired.retain(|object| !applied.iter().any(|name| object.name_any().starts_with(name)));
    }

    for object in expired {
        api.delete(&object.name_any(), &DeleteParams::default()).await?;
    }
    Ok(())
}

/// The names of the diffs of the latest applies, whatever their outcome.
async fn applied_diffs(session: &RunSession, of_workspace: &ListParams) -> kube::Result<Vec<String>> {
    let api = Api::<Run>::namespaced(session.client().clone(), &session.workspace.namespace);
    let mut runs = match api.list(of_workspace).await {
        // The Run CRD is optional.
        Err(kube::Error::Api(status)) if status.code == NOT_FOUND => Vec::new(),
        result => result?.items,
    };

    runs.retain(|run| run.spec.ty == RunType::Apply);
    runs.sort_by_key(|run| Reverse(run.spec.requested_at.0));
    runs.truncate(session.settings.retained_applied_plans);
    Ok(runs.into_iter().filter_map(|run| run.spec.plan).collect())
}
