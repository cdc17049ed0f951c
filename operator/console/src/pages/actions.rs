//! The buttons that reconcile, suspend and resume a Workspace, and cancel its run.

use ashlar_api::{ConsoleUrl, OperationSpec, OperationType, RunPhase, Workspace};
use ashlar_client::{operation, workspace};
use axum::{Extension, Form, http::StatusCode, response::Redirect};
use serde::Deserialize;

use super::state::Target;
use crate::{
    auth::Visitor,
    cluster::access::Access,
    problem::{Problem, Result},
};

/// The buttons to show. The API server decides again when one is used.
#[derive(Default)]
pub(super) struct Allowed {
    pub(super) edit: bool,
    /// Identifies the run in progress, if the user may cancel it.
    pub(super) cancel: Option<String>,
}

impl Allowed {
    pub(super) async fn of(access: &Access, workspace: &Workspace) -> Result<Self> {
        if access.is_read_only() {
            return Ok(Self::default());
        }

        let key = workspace::key(workspace);
        let may = async |verb| access.may(verb, "workspaces", &key.namespace, &key.name).await;
        let may_cancel = async || {
            Ok::<_, Problem>(
                may("cancel").await? && access.may("create", "operations", &key.namespace, "").await?,
            )
        };

        let cancel = match cancellable_run(workspace) {
            Some(run) if may_cancel().await? => Some(run),
            _ => None,
        };
        Ok(Self {
            edit: may("patch").await?,
            cancel,
        })
    }
}

/// The name of the run that can be cancelled. It is empty for a plan in progress, which has no name.
fn cancellable_run(workspace: &Workspace) -> Option<String> {
    let run = workspace.status.as_ref()?.run.as_ref()?;
    matches!(run.phase, RunPhase::Planning | RunPhase::Applying).then(|| run.name.clone().unwrap_or_default())
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Action {
    Reconcile,
    Suspend,
    Resume,
    Cancel,
}

#[derive(Deserialize)]
pub(super) struct Submission {
    action: Action,
    /// The run that the page showed, so that a stale page cannot cancel a later apply.
    run: Option<String>,
    #[serde(default)]
    reason: String,
}

pub(super) async fn perform(
    Extension(visitor): Extension<Visitor>,
    target: Target,
    Form(form): Form<Submission>,
) -> Result<Redirect> {
    let client = visitor.access.client(&target.namespace);
    let name = &target.name;
    let page = ConsoleUrl::default().workspace(&target.namespace, name);
    let conflict = |message: &str| {
        Problem::new(StatusCode::CONFLICT, "Nothing was cancelled", message)
            .with_link("Open the Workspace", page.clone())
    };

    match form.action {
        Action::Reconcile => drop(workspace::reconcile(&client, name).await?),
        Action::Suspend => drop(workspace::suspend(&client, name, &form.reason).await?),
        Action::Resume => drop(workspace::resume(&client, name).await?),
        Action::Cancel => {
            let workspace = workspace::read(&client, name).await?;
            if form.run.is_none() || cancellable_run(&workspace) != form.run {
                return Err(conflict(
                    "The run that the page showed has ended or is already stopping.",
                ));
            }

            let spec = OperationSpec {
                ty: OperationType::Cancel,
                ..OperationSpec::default()
            };
            let created = operation::create(&client, &workspace, spec).await?;
            created
                .ok_or_else(|| conflict("The namespace is being deleted, so no Operation can be created."))?;
        }
    }
    Ok(Redirect::to(&page))
}
