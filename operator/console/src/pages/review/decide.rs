//! Records an approval or a rejection, after the same validation as in `kubectl ashlar approve`.

use ashlar_api::{ApprovalDecision, ConsoleUrl, PullRequest, Workspace};
use ashlar_client::{approval, plan, user::current_user, workspace};
use axum::{
    Extension, Form,
    extract::{Query, State},
    http::StatusCode,
    response::Redirect,
};
use serde::Deserialize;

use super::{
    selection::ReviewQuery,
    subject::{Records, Stage},
};
use crate::{
    auth::Visitor,
    cluster::access::Access,
    pages::{
        layout::link,
        state::{Shared, Target, check_name},
    },
    problem::{Problem, Result},
};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(in crate::pages) struct Submission {
    decision: ApprovalDecision,
    /// The digest and the inputs that the page displayed.
    digest: String,
    inputs: Option<String>,
    pull_request: Option<String>,
    #[serde(default)]
    comment: String,
}

pub(super) async fn read_pull_request(
    access: &Access,
    namespace: &str,
    name: Option<&String>,
) -> Result<Option<PullRequest>> {
    let Some(name) = name else { return Ok(None) };
    check_name(name)?;
    Ok(access.api(namespace).get_opt(name).await?)
}

/// Whether to show the form: the user has both permissions that the approver role grants for a decision.
pub(super) async fn is_allowed(access: &Access, workspace: &Workspace) -> Result<bool> {
    let key = workspace::key(workspace);
    Ok(!access.is_read_only()
        && access.may("create", "planapprovals", &key.namespace, "").await?
        && access
            .may("approve", "workspaces", &key.namespace, &key.name)
            .await?)
}

pub(in crate::pages) async fn decide(
    State(console): Shared,
    Extension(Visitor { access, .. }): Extension<Visitor>,
    Target { namespace, name, .. }: Target,
    Query(mut query): Query<ReviewQuery>,
    Form(form): Form<Submission>,
) -> Result<Redirect> {
    if access.is_read_only() {
        return Err(Problem::forbidden(
            "This console is read-only. Approve or reject with the kubectl plugin.",
        ));
    }

    let client = access.client(&namespace);
    let urls = ConsoleUrl::default();
    query.pull_request.clone_from(&form.pull_request);
    let page = link(&urls.plan(&namespace, &name, &form.digest), &query);

    let workspace = workspace::read(&client, &name).await?;
    let pull_request = read_pull_request(&access, &namespace, form.pull_request.as_ref()).await?;
    let records = Records {
        workspace: &workspace,
        runs: &[],
        pull_request: pull_request.as_ref(),
    };

    // The pull request may have been merged since the page was loaded. If the Workspace's own plan has the same digest,
    // the decision is about that plan.
    let subject = records
        .find(&form.digest)
        .filter(|subject| subject.is_decidable());
    let is_accepted = match (form.decision, &subject) {
        (ApprovalDecision::Approve, Some(subject)) => subject.stage == Stage::Open,
        (ApprovalDecision::Approve, None) => false,
        // A replaced plan can still be rejected, so that later plans with its changes need approval.
        (ApprovalDecision::Reject, _) => {
            subject.is_some() || plan::earlier(&workspace, Some(&form.digest)).is_some()
        }
    };
    if !is_accepted {
        let message =
            "The plan that you reviewed has been replaced, applied or denied since the page was loaded.";
        return Err(
            Problem::new(StatusCode::CONFLICT, "Your decision was not recorded", message)
                .with_link("See what changed", page),
        );
    }

    // As in the plugin, an interactive approval needs a diff that the user can read and verify. Otherwise an author
    // could turn off the publication of diffs, and get a plan approved unseen. The diff is loaded here only to fail if
    // it is unavailable.
    if let (ApprovalDecision::Approve, Some(subject)) = (form.decision, &subject) {
        let key = subject.diff_key(&console.diffs, &access, &workspace).await?;
        console.diffs.changes(&access, &key).await?;
    }

    let user = current_user(&client).await?;
    let mut object = approval::new(
        &workspace,
        subject.and_then(|subject| subject.pull_request),
        &user,
        form.decision,
        &form.digest,
        None,
    );
    object.spec.inputs = form.inputs;
    let comment = form.comment.trim().replace("\r\n", "\n");
    object.spec.comment = (!comment.is_empty()).then_some(comment);

    let dry_run = false;
    approval::create(&client, &object, dry_run).await?;
    Ok(Redirect::to(&page))
}
