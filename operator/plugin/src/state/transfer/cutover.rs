//! `kubectl ashlar cutover`: copies the state from the module's backend, and lets the Workspace manage it.
//!
//! Until then, the Workspace is a *trial*: it is in `PlanOnly` mode, and plans against the state in the backend.

use anyhow::{Context, ensure};
use ashlar_api::{
    AUTHOR, BackendType, HCP_CUTOVER_ADVICE, Mode, OperationPhase, OperationType, Reason, ReplicaPhase,
    Standing, Workspace, escape_message, plugin_command, to_yaml,
};
use ashlar_client::workspace::key;
use ashlar_status::{StatusView, released_text::hcp_cutover};
use kube::{
    Api, Client, ResourceExt,
    api::{Patch, PatchParams},
};
use serde_json::{Value as Json, json};

use super::{Transfer, TransferArgs, has_state};
use crate::{
    cluster::{self, FIELD_MANAGER, current_user, needs_role},
    names,
    printer::Printer,
};

/// A tool that manages manifests, and the marks that it leaves on its objects.
struct SpecOwner {
    name: &'static str,
    /// The key of a label or an annotation.
    key: &'static str,
    field_manager: &'static str,
}

const SPEC_OWNERS: [SpecOwner; 3] = [
    SpecOwner {
        name: "Flux",
        key: "kustomize.toolkit.fluxcd.io/name",
        field_manager: "kustomize-controller",
    },
    SpecOwner {
        name: "Argo CD",
        key: "argocd.argoproj.io/tracking-id",
        field_manager: "argocd-controller",
    },
    SpecOwner {
        name: "Helm",
        key: "meta.helm.sh/release-name",
        field_manager: "helm-controller",
    },
];

#[derive(Clone, Copy, PartialEq)]
enum Write {
    /// Only checks that the write would succeed.
    DryRun,
    Persist,
}

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
    /// Keep writing each saved state to the backend, for its readers and for recovery. Needs s3, gcs or azurerm.
    #[arg(long)]
    replica: bool,
    /// Allow an unencrypted replica of a state that `spec.state.encryption` or the module encrypts.
    #[arg(long, requires = "replica")]
    allow_plaintext: bool,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let client = &client;
    let name = &args.name;
    let transfer = Transfer {
        client,
        ty: OperationType::Cutover,
        args: &args.transfer,
        printer,
    };

    let is_idle = |workspace: &Workspace| !cluster::is_working(workspace);
    let workspace = cluster::wait_until(client, name, args.transfer.timeout, printer, is_idle).await?;
    ensure!(
        is_idle(&workspace),
        "Workspace {name:?} has not finished planning. Repeat the command later. {}",
        cluster::describe(&workspace)
    );

    let edit = spec_edit(&workspace, args.replica, args.allow_plaintext)?;
    let owner = spec_owner(&workspace);
    // The command applies the edit itself unless a tool manages the spec. Before anything is copied, check that the
    // user may make that edit.
    if let Some(edit) = &edit
        && owner.is_none()
    {
        patch(client, &workspace, edit, Write::DryRun)
            .await
            .context("Nothing was changed, because you cannot update the Workspace")?;
    }

    let is_hcp = is_from_hcp(&workspace);
    if is_hcp {
        printer.note(&format!("Warning: {HCP_CUTOVER_ADVICE}"));
    }
    copy_once(&transfer, &workspace).await?;

    match (&edit, owner) {
        (Some(edit), Some(owner)) => {
            printer.note(&format!(
                "{owner} manages this Workspace. Stop applying with Terraform now, and commit this edit to \
             the manifest:"
            ));
            printer.result(&to_yaml(edit));
            return Ok(());
        }
        (Some(edit), None) => {
            patch(client, &workspace, edit, Write::Persist)
                .await
                .context("The state was copied, but the Workspace was not updated (repeat the command)")?;
            printer.result(&format!("workspace.ashlar.dev/{name} patched\n"));
            printer.note(&format!(
                "If you saved the manifest, make the same edit there: {edit}"
            ));
        }
        (None, _) => {}
    }

    report(&transfer, name, is_hcp).await
}

/// Copies the state, unless an earlier command has.
async fn copy_once(transfer: &Transfer<'_>, workspace: &Workspace) -> anyhow::Result<()> {
    let name = workspace.name_any();
    let is_plan_only = workspace.spec.mode == Mode::PlanOnly;
    if has_state(workspace) {
        let has_started = |phase| matches!(phase, OperationPhase::Running | OperationPhase::Succeeded);
        let is_copy = is_unfinished(workspace) || transfer.find(workspace, has_started).await?.is_some();
        ensure!(
            is_copy || !is_plan_only,
            "Workspace {name:?} already has a state in its Secret, which a cut-over never replaces. To \
             manage that state, review the plan, and set spec.mode to Manage. Workspace status: {}",
            cluster::describe(workspace)
        );
    } else {
        ensure!(
            workspace.spec.backend().is_some(),
            "Workspace {name:?} has no spec.state.backend. Set it to {{}}, or to the settings that you \
             pass to `terraform init`."
        );
    }

    if is_plan_only && let Some(warning) = trial_warning(workspace) {
        transfer.warn(workspace, &warning)?;
    }

    if has_state(workspace) {
        transfer.printer.note("The Workspace already has its state.");
        return Ok(());
    }
    transfer.copy(workspace).await
}

/// Whether the operator names this command as the next step. The Operation that copied the state may be gone, or may
/// not come from the plugin.
fn is_unfinished(workspace: &Workspace) -> bool {
    let command = plugin_command("cutover", &key(workspace), &[]);
    let mut obstacles = StatusView::of(workspace).current_obstacles().iter();
    obstacles
        .any(|obstacle| obstacle.reason == Reason::PlanOnly.as_str() && obstacle.commands.contains(&command))
}

/// Returns a warning, unless the trial's latest plan shows that the configuration matches the state.
fn trial_warning(workspace: &Workspace) -> Option<String> {
    match workspace.status.as_ref().and_then(|status| status.plan.as_ref()) {
        Some(plan) if plan.operation.is_some() || plan.standing != Standing::Pending => None,
        Some(plan) => Some(format!(
            "The latest plan has changes ({}). After the cut-over, spec.approval decides whether they are applied.",
            plan.summary.text
        )),
        None => Some(format!(
            "No plan shows that the configuration matches the state. {}",
            cluster::describe(workspace)
        )),
    }
}

/// The merge patch that completes the cut-over, if one is needed.
fn spec_edit(workspace: &Workspace, replica: bool, allow_plaintext: bool) -> anyhow::Result<Option<Json>> {
    let spec = &workspace.spec;
    let mut edit = Json::Null;
    if spec.mode == Mode::PlanOnly {
        edit["spec"]["mode"] = json!("Manage");
    }

    if replica && spec.replica().is_none() {
        ensure!(
            may_be_object_store(workspace),
            "Only an s3, gcs or azurerm backend can be the replica. Omit --replica, or first set another \
             location in spec.state.replica."
        );
        edit["spec"]["state"]["replica"] = json!({});
    }

    if replica && !spec.replica().is_some_and(|replica| replica.allow_plaintext) {
        let encryption = spec.state.as_ref().and_then(|state| state.encryption.as_ref());
        ensure!(
            allow_plaintext || encryption.is_none_or(|encryption| encryption.decrypt),
            "The Workspace encrypts its state, but a replica is in Terraform's unencrypted format. Pass \
             --allow-plaintext, or omit --replica."
        );
        if allow_plaintext {
            edit["spec"]["state"]["replica"]["allowPlaintext"] = json!(true);
        }
    }

    Ok((!edit.is_null()).then_some(edit))
}

fn trial_location(workspace: &Workspace) -> Option<&str> {
    Some(&workspace.status.as_ref()?.backend.as_ref()?.location)
}

/// Whether the backend may be s3, gcs or azurerm, as a replica must be. It is true if nothing shows the backend's type.
fn may_be_object_store(workspace: &Workspace) -> bool {
    let declared = workspace.spec.backend().and_then(|backend| backend.ty);
    let has_scheme = |location: &str| {
        ["s3://", "gs://", "azurerm://"]
            .iter()
            .any(|scheme| location.starts_with(scheme))
    };
    let is_type_possible = matches!(
        declared,
        None | Some(BackendType::S3 | BackendType::Gcs | BackendType::Azurerm)
    );

    is_type_possible && trial_location(workspace).is_none_or(has_scheme) && !is_from_hcp(workspace)
}

/// Whether the state comes from HCP Terraform or Terraform Enterprise.
fn is_from_hcp(workspace: &Workspace) -> bool {
    let declared = workspace.spec.backend().and_then(|backend| backend.ty);
    let is_trial_of_hcp = trial_location(workspace).is_some_and(|location| location.starts_with("hcp://"));
    if declared == Some(BackendType::Remote) || is_trial_of_hcp {
        return true;
    }

    // If the Workspace was never a trial, its status has no backend location. An HCP backend that the module declares
    // then appears only in the operator's messages.
    let view = StatusView::of(workspace);
    let mut warnings = view.fields().plan.iter().flat_map(|plan| &plan.warnings);
    warnings.any(|warning| hcp_cutover::is_mentioned(warning))
        || view
            .current_ready()
            .is_some_and(|ready| hcp_cutover::is_mentioned(&ready.message))
}

/// The tool that would revert an edit to the spec.
fn spec_owner(workspace: &Workspace) -> Option<&'static str> {
    for tool in SPEC_OWNERS {
        let has_key =
            workspace.labels().contains_key(tool.key) || workspace.annotations().contains_key(tool.key);
        let mut entries = workspace.managed_fields().iter();
        if has_key || entries.any(|entry| entry.manager.as_deref() == Some(tool.field_manager)) {
            return Some(tool.name);
        }
    }

    let has_controller = workspace
        .owner_references()
        .iter()
        .any(|owner| owner.controller == Some(true));
    has_controller.then_some("Another controller")
}

async fn patch(client: &Client, workspace: &Workspace, edit: &Json, write: Write) -> anyhow::Result<()> {
    let mut patch = edit.clone();
    // The UID is immutable, so the patch fails if the Workspace was replaced in the meantime.
    patch["metadata"]["uid"] = json!(workspace.uid());
    // If the Workspace names the author of its last edit, this edit must name the current user.
    if workspace.annotations().contains_key(AUTHOR) {
        patch["metadata"]["annotations"][AUTHOR] = json!(current_user(client).await?.username);
    }

    let params = PatchParams {
        dry_run: write == Write::DryRun,
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PatchParams::default()
    };
    Api::<Workspace>::default_namespaced(client.clone())
        .patch(&workspace.name_any(), &params, &Patch::Merge(patch))
        .await
        .map(drop)
        .map_err(needs_role("editor"))
}

/// Waits for the first plan and the first write to the replica, and prints their results.
async fn report(transfer: &Transfer<'_>, name: &str, is_hcp: bool) -> anyhow::Result<()> {
    let client = transfer.client;
    let timeout = transfer.args.timeout;
    let printer = transfer.printer;
    let replica = |workspace: &Workspace| workspace.status.as_ref()?.replica.clone();
    let workspace = cluster::wait_until(client, name, timeout, printer, |workspace| {
        !cluster::is_working(workspace)
            && replica(workspace).is_none_or(|replica| replica.phase != ReplicaPhase::Pending)
    })
    .await?;

    printer.note(&format!(
        "Workspace status: {}",
        escape_message(&cluster::describe(&workspace))
    ));
    if let Some(replica) = replica(&workspace) {
        let line = format!("Replica status: {:?}. {}", replica.phase, replica.message);
        printer.note(&escape_message(line.trim_end()));
    }

    printer.note("The Secret now holds the state of record. Stop applying this module with Terraform.");
    if is_hcp {
        printer.note("Lock the workspace in HCP Terraform now.");
    } else if workspace.spec.replica().is_none() {
        printer.note(
            "Warning: the backend is no longer updated, so stacks that read it get outdated outputs. To \
             update an s3, gcs or azurerm backend, repeat the command with --replica.",
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn workspace(metadata: Json, mut spec: Json) -> Workspace {
        spec["source"] = json!({});
        serde_json::from_value(json!({"metadata": metadata, "spec": spec})).unwrap()
    }

    #[test]
    fn the_edit_contains_only_missing_settings() {
        let edit = |spec, replica, plaintext| spec_edit(&workspace(json!({}), spec), replica, plaintext);
        assert_eq!(
            edit(json!({"mode": "PlanOnly"}), false, false).unwrap(),
            Some(json!({"spec": {"mode": "Manage"}}))
        );
        assert_eq!(
            edit(json!({"mode": "Observe", "state": {"replica": {}}}), true, false).unwrap(),
            None
        );
        for (ty, is_writable) in [("s3", true), ("remote", false)] {
            let spec = json!({"state": {"backend": {"type": ty}}});
            assert_eq!(edit(spec, true, false).is_ok(), is_writable);
        }
        let encrypted = json!({"state": {"encryption": {"secretRef": {"name": "keys"}, "activeKey": "a"}}});
        assert!(edit(encrypted.clone(), true, false).is_err());
        assert_eq!(
            edit(encrypted, true, true).unwrap(),
            Some(json!({"spec": {"state": {"replica": {"allowPlaintext": true}}}}))
        );
    }

    #[test]
    fn a_declared_remote_backend_is_recognized_without_a_message() {
        for (ty, expected) in [("remote", true), ("s3", false)] {
            let spec = json!({"state": {"backend": {"type": ty}}});
            assert_eq!(is_from_hcp(&workspace(json!({}), spec)), expected);
        }
    }

    #[test]
    fn tools_that_own_the_spec_are_recognized() {
        for (metadata, expected) in [
            (
                json!({"labels": {"kustomize.toolkit.fluxcd.io/name": "a"}}),
                Some("Flux"),
            ),
            (
                json!({"managedFields": [{"manager": "argocd-controller"}]}),
                Some("Argo CD"),
            ),
            (
                json!({"annotations": {"meta.helm.sh/release-name": "a"}}),
                Some("Helm"),
            ),
            (json!({"managedFields": [{"manager": "kubectl"}]}), None),
        ] {
            assert_eq!(spec_owner(&workspace(metadata, json!({}))), expected);
        }
    }
}
