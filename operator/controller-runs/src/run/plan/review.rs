//! Builds the review that precedes the changes of a plan.

use ashlar_api::PlanReview;
use ashlar_controller_model::applied_inputs::AppliedInputs;

use super::{create::Created, provisioners, source_text::Configuration};
use crate::run::{session::RunSession, stored_plan};

pub(super) async fn of_operation(session: &RunSession, digest: &str) -> PlanReview {
    context(session, digest, last_applied(session).await.as_ref())
}

/// Returns `None` if the last applied plan cannot be read, or recorded no inputs.
async fn last_applied(session: &RunSession) -> Option<AppliedInputs> {
    let digest = session.history.applied_plan()?;
    stored_plan::load_notes(session, digest).await?.inputs
}

fn context(session: &RunSession, digest: &str, earlier: Option<&AppliedInputs>) -> PlanReview {
    let context = &session.review;
    let earlier_cause = context.latest.clone().filter(|(latest, _)| latest == digest);
    let mut review = PlanReview::default();
    review.pull_request = session
        .preview
        .as_ref()
        .and_then(|preview| preview.kind.pull_request());
    review.revision.clone_from(&context.revision);
    review.last_applied_revision = earlier.and_then(|earlier| earlier.revision.clone());
    review.cause = earlier_cause
        .map(|(_, cause)| cause)
        .or_else(|| context.cause.clone());
    review.delays.clone_from(&context.delays);
    review
}

pub(super) async fn of_plan(
    session: &RunSession,
    digest: &str,
    created: &Created,
    inputs: &AppliedInputs,
) -> PlanReview {
    let earlier = last_applied(session).await;
    let mut review = context(session, digest, earlier.as_ref());
    review.last_full_refresh_at = created.minimal_since.map(|time| time.to_string());
    review.has_earlier_inputs = earlier.is_some();
    review.inputs = inputs.changes_since(&earlier.unwrap_or_default(), &created.redactor);
    if let Some(tree) = &created.tree {
        let configuration = Configuration {
            tree,
            sources: &created.tree_sources,
            redactor: &created.redactor,
            inputs,
        };
        review.provisioners = provisioners::of_plan(&created.plan, &configuration);
    }
    let invocations = created.plan.invocations.iter();
    review.actions = invocations
        .map(|invocation| invocation.action.to_string())
        .collect();
    review
}
