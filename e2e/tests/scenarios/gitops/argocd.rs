//! Sends the API requests with which Argo CD syncs a Workspace, runs actions on it and prunes it.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator};
use serde_json::{Value, json};

use super::{
    evaluator::{action_patch, assert_health, enabled_actions},
    watch::{Watch, plan_digest},
};
use crate::{
    events::wait_event,
    kiln::{self, NAME},
    team::assert_fails,
};

/// Occurs in every tracking label and annotation, and nowhere else.
const APPLICATION: &str = "tracked-application";
const SYNC_MANAGER: &str = "argocd-controller";
const ACTION_MANAGER: &str = "argocd-server";
const CREATED_KINDS: &str = "secrets,configmaps,leases,events,jobs,plans.ashlar.dev,runs.ashlar.dev";

/// The empty collections in `unused` are indistinguishable in Lua, and an action must not change them.
const MODULE: &str = r#"
variable "glaze" {}
variable "unused" {}
resource "kiln_pot" "a" {
  name  = "a"
  glaze = var.glaze
}
output "id" { value = kiln_pot.a.id }
"#;

/// Applies a manifest with tracking metadata, like a sync with `ServerSideApply=true`, and returns the live object.
fn sync(namespace: &Namespace, manifest: &Value) -> Result<Value> {
    let mut manifest = manifest.clone();
    let group = if manifest["kind"] == "Workspace" {
        "ashlar.dev"
    } else {
        ""
    };
    let kind = manifest["kind"].as_str().context("the manifest has no kind")?;
    let tracking_id = format!("{APPLICATION}:{group}/{kind}:{}/{NAME}", namespace.name);
    manifest["metadata"]["annotations"] = json!({"argocd.argoproj.io/tracking-id": tracking_id});
    manifest["metadata"]["labels"] =
        json!({"app.kubernetes.io/instance": APPLICATION, "kustomize.toolkit.fluxcd.io/name": APPLICATION});
    let arguments = format!(
        "--namespace {} apply --server-side --force-conflicts --field-manager {SYNC_MANAGER} -o json -f -",
        namespace.name
    );
    let arguments: Vec<&str> = arguments.split(' ').collect();
    Ok(serde_json::from_str(
        &namespace.bench.kubectl_with(&arguments, &manifest.to_string())?,
    )?)
}

/// Runs an action on the live Workspace, applies its patch, and returns the patch.
fn run_action(namespace: &Namespace, action: &str, parameter: Option<&str>) -> Result<Value> {
    let live = namespace.kubectl(&["get", "workspace", NAME, "--show-managed-fields", "-o", "json"])?;
    let patch = action_patch(&serde_json::from_str(&live)?, action, parameter)?;
    let manager = format!("--field-manager={ACTION_MANAGER}");
    namespace.kubectl(&[
        "patch",
        "workspace",
        NAME,
        &manager,
        "--type=merge",
        "-p",
        &patch.to_string(),
    ])?;
    Ok(patch)
}

fn approve(namespace: &Namespace, digest: &str) -> Result<Value> {
    run_action(namespace, "approve", Some(&format!("digest={digest}")))
}

/// The kinds and names of the objects that Argo CD or Flux would consider their own.
fn tracked_objects(namespace: &Namespace) -> Result<Vec<String>> {
    let list: Value = serde_json::from_str(&namespace.kubectl(&["get", CREATED_KINDS, "-o", "json"])?)?;
    let objects = list["items"].as_array().context("the list has no items")?;
    for kind in ["Secret", "Lease", "Event", "Plan", "Run"] {
        assert!(
            objects.iter().any(|object| object["kind"] == kind),
            "there is no {kind}"
        );
    }
    Ok(objects
        .iter()
        .filter(|object| object["metadata"].to_string().contains(APPLICATION))
        .map(|object| format!("{} {}", object["kind"], object["metadata"]["name"]).replace('"', ""))
        .collect())
}

fn is_own_metadata(name: &str, fields: &Value) -> bool {
    name == "f:finalizers" || (name == "f:annotations" && *fields == json!({"f:ashlar.dev/has-state": {}}))
}

fn assert_operator_owns_only_its_own_fields(workspace: &Value) -> Result<()> {
    let entries = workspace["metadata"]["managedFields"].as_array();
    for entry in entries.context("the Workspace has no managed fields")? {
        if entry["manager"] == SYNC_MANAGER || entry["manager"] == ACTION_MANAGER {
            continue;
        }
        for (name, fields) in entry["fieldsV1"].as_object().context("the entry has no fields")? {
            let mut members = fields.as_object().into_iter().flatten();
            let is_own = name == "f:metadata" && members.all(|(name, fields)| is_own_metadata(name, fields));
            assert!(name == "f:status" || is_own, "{entry:#}");
        }
    }
    Ok(())
}

#[test]
fn argo_cd_syncs_operates_and_prunes_a_workspace() -> Result<()> {
    let namespace = &Namespace::new(&Bench::open()?, "argocd")?;
    let _operator = Operator::start(namespace, &[])?;
    let mut settings = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME}, "data": {"glaze": "blue"}});
    let spec = json!({
        "deletionPolicy": "Destroy",
        "variables": [{"name": "unused", "value": {"object": {}, "list": [], "nested": [{"object": {}}, 1.5]}}],
        "variablesFrom": [{"kind": "ConfigMap", "name": NAME}],
        "outputs": {"secretRef": {"name": "outputs"}},
    });
    let mut manifest: Value = serde_json::from_str(&kiln::workspace(namespace, MODULE, spec))?;
    sync(namespace, &settings)?;
    let created = sync(namespace, &manifest)?;
    let watch = Watch::start(namespace, &created)?;
    assert_eq!(
        enabled_actions(&created)?,
        json!({"reconcile": [], "suspend": []})
    );

    let pending = watch.reason("AwaitingApproval")?;
    let first = plan_digest(&pending)?;
    assert_eq!(
        enabled_actions(&pending)?,
        json!({"approve": ["digest"], "reconcile": [], "suspend": []})
    );
    assert_fails(run_action(namespace, "approve", None), "Set the parameter digest");
    assert_eq!(
        approve(namespace, first)?,
        json!({"spec": {"approval": {"approvedPlan": first}}})
    );
    let applied = watch.reason("Applied")?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1"]);
    assert!(namespace.get("secret", "outputs")?.is_some());
    assert_eq!(tracked_objects(namespace)?, [format!("ConfigMap {NAME}")]);

    assert_eq!(
        run_action(namespace, "suspend", None)?,
        json!({"spec": {"suspend": true}})
    );
    let suspended = watch.reason("Suspended")?;
    assert_health(&suspended, "Current", "Suspended", "spec.suspend")?;
    assert_eq!(enabled_actions(&suspended)?, json!({"resume": []}));
    // Git sets neither `approvedPlan` nor `suspend`, so a sync leaves both in place.
    assert_eq!(sync(namespace, &manifest)?["spec"], suspended["spec"]);
    assert_eq!(
        run_action(namespace, "resume", None)?,
        json!({"spec": {"suspend": null}})
    );
    assert_eq!(watch.reason("Applied")?["spec"], applied["spec"]);

    let patch = run_action(namespace, "reconcile", None)?;
    let token = &patch["metadata"]["annotations"]["ashlar.dev/requestedAt"];
    assert_eq!(
        patch,
        json!({"metadata": {"annotations": {"ashlar.dev/requestedAt": token}}})
    );
    token
        .as_str()
        .context("the token is not a string")?
        .parse::<jiff::Timestamp>()?;
    assert_eq!(
        &watch.reason("NoChanges")?["status"]["lastHandledReconcileAt"],
        token
    );

    settings["data"]["glaze"] = json!("red");
    sync(namespace, &settings)?;
    let pending = watch.reason("AwaitingApproval")?;
    assert_fails(approve(namespace, first), "is not the digest of the current plan");
    // An approval by commit takes the field over from the action.
    manifest["spec"]["approval"] = json!({"approvedPlan": plan_digest(&pending)?});
    sync(namespace, &manifest)?;
    watch.reason("Applied")?;
    assert_eq!(namespace.world.pot("pot-a-1")?["attributes"]["glaze"], "red");

    // Once Git sets a field, self-heal reverts an action's change to it.
    manifest["spec"]["suspend"] = json!(false);
    sync(namespace, &manifest)?;
    run_action(namespace, "suspend", None)?;
    assert_eq!(sync(namespace, &manifest)?["spec"]["suspend"], false);

    for kind in ["configmap", "workspace"] {
        namespace.kubectl(&["delete", kind, NAME, "--cascade=foreground", "--wait=false"])?;
    }
    let deleting = watch.reason("AwaitingApproval")?;
    assert_health(&deleting, "Terminating", "Progressing", "AwaitingApproval")?;
    let digest = plan_digest(&deleting)?;
    // Argo CD shows only "Pending deletion", so an event must explain the wait.
    wait_event(namespace, "type=Warning", digest)?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1"]);
    approve(namespace, digest)?;
    namespace.wait_gone(NAME)?;
    assert!(namespace.world.pots()?.is_empty());

    watch
        .versions()?
        .iter()
        .try_for_each(assert_operator_owns_only_its_own_fields)
}
