//! Builds what an approver reads: the diff of a plan, and the *review* that precedes it.
//!
//! The review names the revision, the changed inputs, the provisioners and the actions.
//!
//! | Module | Purpose |
//! |---|---|
//! | `diff` | Renders the changes as text and JSON |
//! | `stored_change` | Describes a change for which there is no schema |
//! | `input_changes` | Lists the variables and provider settings |
//! | `input_names` | Reduces the changed inputs to names for the status |
//! | `provisioners` | Lists the provisioners that the apply runs |
//! | `apply_identity` | Describes the apply's own identity, and the other code that receives it |
//! | `source_text` | Shows the expressions of both as they are written |
//! | `publish` | Creates and prunes the Plan objects |

mod apply_identity;
pub(super) mod diff;
pub(super) mod input_changes;
mod input_names;
mod provisioners;
pub(super) mod publish;
mod source_text;
pub(super) mod stored_change;

use std::collections::BTreeMap;

use ashlar_api::{ChangeCause, Mode, PlanReview};
use ashlar_controller_model::{changes::applied_inputs::AppliedInputs, settings::inputs::RunInputs};

use self::{diff::Rendered, source_text::Configuration};
use super::engine::Created;
use crate::run::{context::session::RunSession, stored::stored_plan};

/// Renders the diff of a plan. This consumes the plan, so call it after every other use.
pub(super) fn render(created: Created, causes: &BTreeMap<String, ChangeCause>) -> Rendered {
    let tree = created.tree.as_ref();
    diff::render(created.plan, tree, &created.schemas, &created.redactor, causes)
}

/// The review of a state edit, which has no inputs.
pub(super) async fn of_operation(session: &RunSession, digest: &str) -> PlanReview {
    context(session, digest, last_applied(session).await.as_ref())
}

/// The inputs of the last applied plan. `None` if that plan cannot be read, or recorded no inputs.
async fn last_applied(session: &RunSession) -> Option<AppliedInputs> {
    let digest = session.history.applied_plan()?;
    stored_plan::load_notes(session, digest).await?.inputs
}

/// The part of a review that says where the plan comes from.
fn context(session: &RunSession, digest: &str, earlier: Option<&AppliedInputs>) -> PlanReview {
    let from_reconciler = &session.review;
    let mut review = PlanReview::default();
    review.pull_request = session
        .preview
        .as_ref()
        .and_then(|preview| preview.kind.pull_request());
    review.revision.clone_from(&from_reconciler.revision);
    review.last_applied_revision = earlier.and_then(|earlier| earlier.revision.clone());
    // A plan with the digest of the latest one is the same plan, and keeps its original cause.
    review.cause = match &from_reconciler.latest {
        Some((latest, cause)) if latest == digest => Some(cause.clone()),
        _ => from_reconciler.cause.clone(),
    };
    review.delays.clone_from(&from_reconciler.delays);
    review
}

/// The review of a plan, whose `inputs` are compared with those of the last apply.
pub(super) async fn of_plan(
    session: &RunSession,
    digest: &str,
    created: &Created,
    run_inputs: &RunInputs,
    inputs: &AppliedInputs,
) -> PlanReview {
    let earlier = last_applied(session).await;
    let mut review = context(session, digest, earlier.as_ref());
    review.last_full_refresh_at = created.minimal_since.map(|time| time.to_string());
    review.has_earlier_inputs = earlier.is_some();
    review.inputs = inputs.changes_since(&earlier.unwrap_or_default(), &created.redactor);

    // In `Observe` mode, an apply changes only the state, and has the ordinary identity.
    let identity = run_inputs
        .apply_identity
        .as_ref()
        .filter(|_| session.settings.mode != Mode::Observe);
    let configuration = created.tree.as_ref().map(|tree| Configuration {
        tree,
        sources: &created.tree_sources,
        redactor: &created.redactor,
        inputs,
        shows_ephemeral: identity.is_some(),
    });
    if let Some(configuration) = &configuration {
        review.provisioners = provisioners::of_plan(&created.plan, configuration);
    }
    review.apply_identity =
        identity.map(|identity| apply_identity::of_plan(identity, created, inputs, configuration.as_ref()));

    let invocations = created.plan.invocations.iter();
    review.actions = invocations
        .map(|invocation| invocation.action.to_string())
        .collect();
    review
}
