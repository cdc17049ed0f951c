//! `kubectl ashlar reconcile`, `suspend` and `resume`.
//!
//! A *sync* is a write by Argo CD, Flux or Helm. A sync can undo a suspension or a resume until the operator has
//! recorded the request in the `Suspended` condition. If such a tool manages the Workspace, `suspend` and `resume`
//! therefore wait until the condition has changed.

use std::time::{Duration, Instant};

use ashlar_api::{SUSPENSION, Workspace};
use ashlar_client::workspace;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use kube::{Api, Client, ResourceExt};

use crate::{cluster::POLL_INTERVAL, names, printer::Printer};

/// How long to wait until the operator has recorded that Workspaces are suspended or resumed.
const RECORD_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Names of the Workspaces.
    #[arg(required = true, value_parser = names::parse, value_name = "NAME")]
    name: Vec<String>,
}

#[derive(clap::Args)]
pub(crate) struct SuspendArgs {
    #[command(flatten)]
    workspaces: Args,
    /// Why the Workspaces are suspended. Their Ready condition shows this text.
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
}

pub(crate) async fn reconcile(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    for name in &args.name {
        let workspace = workspace::reconcile(&client, name).await?;
        printer.result(&format!("workspace.ashlar.dev/{name} reconciliation requested\n"));
        if workspace.is_suspended() {
            printer.note(&format!(
                "Warning: {name} is suspended, so the plan starts only after you resume it."
            ));
        }
    }
    Ok(())
}

pub(crate) async fn suspend(client: Client, args: &SuspendArgs, printer: &Printer) -> anyhow::Result<()> {
    let reason = args.reason.as_deref().unwrap_or_default();
    request_all(
        &client,
        &args.workspaces.name,
        Request::Suspend { reason },
        printer,
    )
    .await
}

pub(crate) async fn resume(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    request_all(&client, &args.name, Request::Resume, printer).await
}

#[derive(Clone, Copy, PartialEq)]
enum Request<'a> {
    Suspend { reason: &'a str },
    Resume,
}

/// Whether the operator has recorded a request, as far as one read of the Workspace shows.
#[derive(Debug, PartialEq)]
enum Progress {
    Recorded,
    Pending,
    /// A sync has undone the request before the operator has seen it.
    Undone,
    /// Another suspension has followed the resume.
    Superseded,
}

/// Sends the request for each Workspace. For the Workspaces that a sync could change, it then waits until the operator
/// has recorded the request.
async fn request_all(
    client: &Client,
    names: &[String],
    request: Request<'_>,
    printer: &Printer,
) -> anyhow::Result<()> {
    let (result, warning) = match request {
        Request::Suspend { .. } => ("suspended", "a sync can still end the suspension"),
        Request::Resume => ("resumed", "a sync that replaces it can restore the suspension"),
    };

    let mut synced = Vec::new();
    for name in names {
        let (before, sent) = match request {
            Request::Suspend { reason } => (None, workspace::suspend(client, name, reason).await?),
            // The read serves only for a warning, so the resume proceeds if the user may not read the Workspace.
            Request::Resume => (
                workspace::read(client, name).await.ok(),
                workspace::resume(client, name).await?,
            ),
        };

        printer.result(&format!("workspace.ashlar.dev/{name} {result}\n"));
        if before.as_ref().is_some_and(is_suspended_by_manifest) {
            printer.note(&format!(
                "Warning: the manifest of {name} sets spec.suspend, so the next sync suspends it again. Remove the field from \
                 the manifest."
            ));
        }
        if sent.managed_fields().iter().any(is_sync) {
            synced.push((name, sent));
        }
    }

    let deadline = Instant::now() + RECORD_TIMEOUT;
    for (name, sent) in synced {
        match wait_until_recorded(client, &sent, request, deadline).await {
            Progress::Recorded => {}
            Progress::Superseded => printer.note(&format!("Warning: {name} has been suspended again since you resumed it.")),
            Progress::Pending | Progress::Undone => printer.note(&format!(
                "Warning: the operator has not recorded that {name} is {result}, so {warning}. Check that the operator is \
                 running and up to date."
            )),
        }
    }
    Ok(())
}

/// Whether this entry of `managedFields` comes from a sync of Argo CD, Flux or Helm. The manager `argocd-server` is
/// excluded, because it writes for an Argo CD action that a user starts.
fn is_sync(entry: &ManagedFieldsEntry) -> bool {
    let manager = entry.manager.as_deref().unwrap_or_default();
    manager != "argocd-server" && matches!(manager.split('-').next(), Some("argocd" | "kustomize" | "helm"))
}

fn is_suspended_by_manifest(workspace: &Workspace) -> bool {
    let syncs = workspace.managed_fields().iter().filter(|entry| is_sync(entry));
    let mut fields = syncs.filter_map(|entry| entry.fields_v1.as_ref());
    workspace.spec.suspend && fields.any(|fields| fields.0.pointer("/f:spec/f:suspend").is_some())
}

/// Waits until the operator has recorded the request, and repeats the request whenever a sync undoes it. Returns the last
/// progress at the deadline. `sent` is the Workspace as the API server returned it for the request.
async fn wait_until_recorded(
    client: &Client,
    sent: &Workspace,
    request: Request<'_>,
    deadline: Instant,
) -> Progress {
    let api = Api::<Workspace>::default_namespaced(client.clone());
    let name = sent.name_any();
    loop {
        let current = match api.get_opt(&name).await {
            Ok(Some(current)) => current,
            // Resuming a deleted Workspace can let its deletion finish, so a missing Workspace counts as success.
            Ok(None) => return Progress::Recorded,
            // The request itself has succeeded, so this is no error. The user may have only the permission to patch.
            Err(_) => return Progress::Pending,
        };

        let progress = progress(request, sent, &current);
        if matches!(progress, Progress::Recorded | Progress::Superseded) || Instant::now() >= deadline {
            return progress;
        }

        if progress == Progress::Undone {
            // The next read shows whether this has succeeded.
            let _ = match request {
                Request::Suspend { reason } => workspace::suspend(client, &name, reason).await,
                Request::Resume => workspace::resume_if_unchanged(client, &current).await,
            };
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Compares the annotation, which a suspension sets and a resume removes, with what the operator has recorded.
fn progress(request: Request<'_>, sent: &Workspace, current: &Workspace) -> Progress {
    let annotation = current.annotations().get(SUSPENSION).map(String::as_str);
    match (request, annotation, current.recorded_suspension()) {
        (Request::Suspend { .. }, _, Some(_)) | (Request::Resume, None, None) => Progress::Recorded,
        (Request::Suspend { .. }, Some(_), None) | (Request::Resume, None, Some(_)) => Progress::Pending,
        (Request::Suspend { .. }, None, None) => Progress::Undone,
        // The annotation is back. If it has the text that the condition had at the time of the resume, the operator has
        // restored the old suspension. Any other text is a new suspension.
        (Request::Resume, Some(_), _) if annotation == sent.recorded_suspension() => Progress::Undone,
        (Request::Resume, Some(_), _) => Progress::Superseded,
    }
}

#[cfg(test)]
mod tests {
    use std::{convert::Infallible, future::ready};

    use serde_json::{Value, json};

    use super::*;

    fn decode(metadata: &Value, suspend: bool, conditions: &[Value]) -> Workspace {
        let spec = json!({"source": {}, "suspend": suspend});
        let object = json!({"metadata": metadata, "spec": spec, "status": {"conditions": conditions}});
        serde_json::from_str(&object.to_string()).unwrap()
    }

    /// A Workspace with this record, and with this copy of it in the condition.
    fn with_record(record: Option<&str>, copy: Option<&str>) -> Workspace {
        let annotations = record.map_or(json!({}), |record| json!({SUSPENSION: record}));
        let condition = copy.map(|copy| {
            json!({
                "type": "Suspended", "status": "True", "reason": "Suspended", "message": copy,
                "lastTransitionTime": "2027-01-05T10:00:00Z",
            })
        });
        let metadata = json!({"name": "app", "annotations": annotations});
        decode(&metadata, record.is_some(), condition.as_slice())
    }

    #[test]
    fn a_request_is_repeated_only_if_a_sync_has_undone_it() {
        let (alice, bob, suspend) = (Some("by alice"), Some("by bob"), Request::Suspend { reason: "" });
        for (request, record, copy, expected) in [
            (Request::Resume, None, alice, Progress::Pending),
            (Request::Resume, None, None, Progress::Recorded),
            (Request::Resume, alice, alice, Progress::Undone),
            (Request::Resume, bob, alice, Progress::Superseded),
            (Request::Resume, bob, bob, Progress::Superseded),
            (suspend, alice, None, Progress::Pending),
            (suspend, alice, alice, Progress::Recorded),
            (suspend, None, None, Progress::Undone),
        ] {
            let found = progress(request, &with_record(None, alice), &with_record(record, copy));
            assert_eq!(found, expected, "{record:?} {copy:?}");
        }
    }

    #[tokio::test]
    async fn a_forbidden_read_leaves_the_request_pending() {
        let forbid = tower::service_fn(|_: http::Request<kube::client::Body>| {
            let status = json!({"status": "Failure", "code": 403, "reason": "Forbidden"});
            let response = http::Response::builder().status(403).body(status.to_string());
            ready(Ok::<_, Infallible>(response.unwrap()))
        });
        let (client, sent) = (Client::new(forbid, "team"), with_record(None, None));
        let found = wait_until_recorded(&client, &sent, Request::Resume, Instant::now()).await;
        assert_eq!(found, Progress::Pending);
    }

    #[test]
    fn only_a_true_field_of_a_sync_comes_from_the_manifest() {
        for (manager, suspend, expected) in [
            ("kustomize-controller", true, true),
            ("argocd-controller", false, false),
            ("argocd-server", true, false),
            ("ashlar-suspend", true, false),
        ] {
            let entry = json!({"manager": manager, "fieldsV1": {"f:spec": {"f:suspend": {}}}});
            let workspace = decode(&json!({"managedFields": [entry]}), suspend, &[]);
            assert_eq!(is_suspended_by_manifest(&workspace), expected, "{manager}");
        }
    }
}
