//! `kubectl ashlar handover`: ends the deletion of a Workspace without a destroy.
//!
//! A GitOps tool renames or moves a Workspace by deleting it and creating another. If the deletion policy is `Destroy`,
//! the deleted Workspace would destroy its resources. This command annotates it, so that the operator removes its
//! finalizer and retains the state for the next Workspace.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use ashlar_api::{FINALIZER, HANDOVER, PlanKind, Workspace, escape_line, plugin_command};
use ashlar_client::{
    error::Rejection,
    workspace::{hand_over, is_valid_name, key},
};
use ashlar_ownership::state_users::state_slot;
use ashlar_status::StatusView;
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client, ResourceExt};

use crate::{
    cluster::{self, POLL_INTERVAL, api_error, describe, parse_timeout, to_error},
    names,
    printer::Printer,
};

/// How many times the request is repeated after a conflict, which occurs if the operator updates the status meanwhile.
const MAX_CONFLICTS: usize = 10;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Names of the deleted Workspaces.
    #[arg(required = true, value_parser = names::parse, value_name = "NAME")]
    name: Vec<String>,
    /// How long to wait until each Workspace is gone. The handover remains requested after a timeout.
    #[arg(long, default_value = "60s", value_parser = parse_timeout)]
    timeout: Duration,
}

/// Whether the Workspaces' namespace is being deleted. The operator then moves their states to its own namespace.
#[derive(Clone, Copy, Debug, PartialEq)]
enum NamespacePhase {
    Active,
    Terminating,
    /// The Namespace could not be read.
    Unknown,
}

impl NamespacePhase {
    async fn read(client: &Client) -> Self {
        let namespaces = Api::<Namespace>::all(client.clone());
        match namespaces.get_metadata(client.default_namespace()).await {
            Ok(namespace) if namespace.metadata.deletion_timestamp.is_some() => Self::Terminating,
            Ok(_) => Self::Active,
            Err(_) => Self::Unknown,
        }
    }
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    // Read the phase first, because a sync can create the namespace again as soon as its Workspaces are gone.
    let phase = NamespacePhase::read(&client).await;

    // Request every handover before waiting for any. Once a Workspace is gone, a deleted Workspace that it depended on
    // can start its destroy.
    let mut requested = Vec::new();
    for name in &args.name {
        requested.push(request(&client, name, phase).await?);
    }

    for workspace in &requested {
        let name = workspace.name_any();
        let was_destroying = wait_until_gone(&client, workspace, args.timeout).await?;
        printer.result(&format!("workspace.ashlar.dev/{name} handed over\n"));
        if was_destroying {
            printer.note(&format!(
                "Warning: the destroy of {name} started before the handover took effect, so resources may be missing."
            ));
        }
        for note in next_steps(workspace, phase)? {
            printer.note(&escape_line(&note));
        }
    }
    Ok(())
}

async fn request(client: &Client, name: &str, phase: NamespacePhase) -> anyhow::Result<Workspace> {
    let is_conflict = |error: &anyhow::Error| {
        let rejection = error.downcast_ref::<Rejection>();
        rejection.is_some_and(|rejection| rejection.code == 409)
    };

    let mut conflicts = 0;
    loop {
        let workspace = cluster::workspace(client, name).await?;
        check(&workspace, phase)?;
        match hand_over(client, &workspace).await {
            Err(error) if is_conflict(&error) && conflicts < MAX_CONFLICTS => conflicts += 1,
            result => return result,
        }
    }
}

/// Fails unless the Workspace is being deleted, and its destroy has not started.
fn check(workspace: &Workspace, phase: NamespacePhase) -> anyhow::Result<()> {
    let name = workspace.name_any();
    ensure!(
        workspace.metadata.deletion_timestamp.is_some(),
        "Workspace {name:?} is not being deleted. To rename it, create a Workspace with spec.state.secretSuffix {:?}, and then \
         delete this one.",
        suffix(workspace)?
    );

    let advice = match phase {
        NamespacePhase::Terminating => format!(
            "The namespace is being deleted, so the cancel command does not work. {}",
            instead_of_cancel(workspace)
        ),
        NamespacePhase::Active | NamespacePhase::Unknown => format!(
            "Stop it with `{}`, and run this command again.",
            plugin_command("cancel", &key(workspace), &[])
        ),
    };
    ensure!(
        workspace.is_handed_over() || !is_destroying(workspace),
        "The destroy of Workspace {name:?} has started. {advice}"
    );
    Ok(())
}

/// How to stop the destroy of a deleted Workspace in a terminating namespace, which accepts no `Cancel` Operation.
pub(crate) fn instead_of_cancel(workspace: &Workspace) -> String {
    let key = key(workspace);
    if !is_destroying(workspace) {
        let command = plugin_command("handover", &key, &[]);
        return format!("To end the deletion without a destroy, run `{command}`.");
    }
    // The command names a field manager, because Flux would remove an annotation that kubectl's default manager owns.
    format!(
        "To stop the destroy and hand the state over, run `kubectl annotate workspaces.ashlar.dev {} -n {} {HANDOVER}={} \
         --overwrite --field-manager ashlar-handover`. Destroyed resources are not restored. When the Workspace is gone, \
         `kubectl ashlar state adopt` lists the retained state.",
        key.name,
        key.namespace,
        workspace.uid().unwrap_or_default()
    )
}

/// Waits until the operator has released the Workspace. Returns whether a destroy was seen meanwhile.
async fn wait_until_gone(client: &Client, workspace: &Workspace, timeout: Duration) -> anyhow::Result<bool> {
    let api = Api::<Workspace>::default_namespaced(client.clone());
    let name = workspace.name_any();
    let start = Instant::now();
    let mut was_destroying = false;

    // Looking up the name is not enough. A sync can immediately create a new Workspace with that name, so compare the
    // UID. Another controller's finalizer can keep the old Workspace, so look for the operator's own finalizer.
    let remains = |current: &Workspace| {
        current.uid() == workspace.uid() && current.finalizers().iter().any(|name| name == FINALIZER)
    };

    loop {
        let current = api.get_opt(&name).await.map_err(api_error);
        let Some(current) = current.context("Failed to read the Workspace")?.filter(remains) else {
            return Ok(was_destroying);
        };

        was_destroying |= is_destroying(&current) || resource_count(&current) < resource_count(workspace);
        ensure!(
            start.elapsed() < timeout,
            "Workspace {name:?} is still being deleted. An operator that is older than this plugin ignores the handover, and \
             needs spec.deletionPolicy Retain instead.\n{}",
            describe(&current)
        );
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn is_destroying(workspace: &Workspace) -> bool {
    let view = StatusView::of(workspace);
    let plan_kind = view.fields().plan.as_ref().map(|plan| plan.kind);
    (view.is_applying() || view.is_stopping()) && plan_kind == Some(PlanKind::Destroy)
}

fn resource_count(workspace: &Workspace) -> i64 {
    let state = workspace.status.as_ref().and_then(|status| status.state.as_ref());
    state.map_or(0, |state| state.resource_count)
}

fn suffix(workspace: &Workspace) -> anyhow::Result<String> {
    Ok(state_slot(workspace).map_err(to_error)?.suffix().to_owned())
}

/// What the user must know or do after the handover.
fn next_steps(workspace: &Workspace, phase: NamespacePhase) -> anyhow::Result<Vec<String>> {
    let continuation = format!(
        "The next Workspace with spec.state.secretSuffix {:?} continues with the state and the outputs.",
        suffix(workspace)?
    );
    let adoption = "the state is retained in the operator's namespace, and no Workspace inherits it. Run `kubectl ashlar \
                    state adopt` for the command that moves it to the next Workspace.";
    let mut notes = vec![match phase {
        NamespacePhase::Active => continuation,
        NamespacePhase::Terminating => format!("The namespace is being deleted, so {adoption}"),
        NamespacePhase::Unknown => {
            format!("{continuation} If the namespace is being deleted, however, {adoption}")
        }
    }];

    let state = workspace.spec.state.as_ref();
    let encryption = state.and_then(|state| state.encryption.as_ref());
    // In a terminating namespace, the operator moves the keys together with the state.
    if let Some(encryption) = encryption
        && phase != NamespacePhase::Terminating
    {
        notes.push(format!("Keep the key Secret {:?}.", encryption.secret_ref.name));
    }

    // If a sync with waves has applied an object that then disappears, Argo CD 3.2 waits for it forever.
    if let Some(application) = application(workspace) {
        notes.push(format!(
            "If the Argo CD sync does not continue, run `argocd app terminate-op {application}` and sync again."
        ));
    }
    Ok(notes)
}

/// The Application that tracks the Workspace, as the `argocd` command accepts it.
fn application(workspace: &Workspace) -> Option<String> {
    let annotations = workspace.annotations();
    let labels = workspace.labels();
    let is_release = annotations.contains_key("meta.helm.sh/release-name");
    // Helm sets `app.kubernetes.io/instance` too, so that label counts only outside a Helm release.
    let id = annotations
        .get("argocd.argoproj.io/tracking-id")
        .or(labels.get("argocd.argoproj.io/instance"))
        .or(labels.get("app.kubernetes.io/instance").filter(|_| !is_release))?;

    // The ID starts with `NAME` or `NAMESPACE_NAME`. It is validated, because the user pastes it into a shell.
    let instance = id.split(':').next()?;
    let is_valid = instance.splitn(2, '_').all(is_valid_name);
    is_valid.then(|| instance.replace('_', "/"))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn workspace(mut metadata: Value, spec: &Value, status: &Value) -> Workspace {
        (metadata["name"], metadata["namespace"]) = (json!("app"), json!("team"));
        let object = json!({"metadata": metadata, "spec": spec, "status": status});
        serde_json::from_str(&object.to_string()).unwrap()
    }

    #[test]
    fn only_a_deletion_whose_destroy_is_not_being_applied_is_handed_over() {
        let spec = json!({"source": {}, "state": {"secretSuffix": "old"}});
        let error = |metadata: &Value, phase: &str, namespace: NamespacePhase| {
            let plan = json!({
                "digest": "sha256:dd", "kind": "Destroy", "standing": "Pending", "createdAt": "2026-01-01T00:00:00Z",
                "summary": ashlar_api::PlanSummary::default(), "basis": ashlar_api::Basis::default(),
            });
            let status = json!({"plan": plan, "run": {"phase": phase}});
            let checked = check(&workspace(metadata.clone(), &spec, &status), namespace);
            checked.err().map(|error| error.to_string()).unwrap_or_default()
        };
        let deleted = json!({"uid": "u1", "deletionTimestamp": "2026-01-01T00:00:00Z"});
        assert!(
            error(&json!({}), "Ended", NamespacePhase::Unknown).contains("spec.state.secretSuffix \"old\"")
        );
        assert!(
            error(&deleted, "Applying", NamespacePhase::Unknown)
                .contains("`kubectl ashlar cancel app -n team`")
        );
        assert_eq!(error(&deleted, "Planning", NamespacePhase::Terminating), "");
        let text = error(&deleted, "Applying", NamespacePhase::Terminating);
        assert!(text.contains("app -n team ashlar.dev/handover=u1 "), "{text}");
        assert!(!text.contains("kubectl ashlar cancel"), "{text}");
        let idle = instead_of_cancel(&workspace(deleted, &spec, &Value::Null));
        assert!(idle.contains("`kubectl ashlar handover app -n team`"), "{idle}");
    }

    #[test]
    fn the_next_steps_name_the_key_secret_and_a_valid_application() {
        let encryption = json!({"secretRef": {"name": "keys"}, "activeKey": "a"});
        let spec = json!({"source": {}, "state": {"encryption": encryption}});
        let notes = |id: &str| {
            let metadata = json!({"annotations": {"argocd.argoproj.io/tracking-id": id}});
            next_steps(&workspace(metadata, &spec, &Value::Null), NamespacePhase::Active)
                .unwrap()
                .join(" ")
        };
        let valid = notes("ci_infra:ashlar.dev/Workspace:team/app");
        for part in [
            "secretSuffix \"app\"",
            "Secret \"keys\"",
            "`argocd app terminate-op ci/infra`",
        ] {
            assert!(valid.contains(part), "{valid}");
        }
        assert!(!notes("a; b:ashlar.dev/Workspace:team/app").contains("argocd"));
    }

    #[test]
    fn the_state_of_a_terminating_namespace_must_be_adopted() {
        let workspace = workspace(json!({}), &json!({"source": {}}), &Value::Null);
        for (namespace, expected) in [
            (NamespacePhase::Active, [true, false]),
            (NamespacePhase::Terminating, [false, true]),
            (NamespacePhase::Unknown, [true, true]),
        ] {
            let notes = next_steps(&workspace, namespace).unwrap().concat();
            let found =
                ["continues with the state", "`kubectl ashlar state adopt`"].map(|part| notes.contains(part));
            assert_eq!(found, expected, "{notes}");
        }
    }
}
