//! Sends the API requests with which Argo CD syncs a Workspace, runs actions on it and prunes it.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, message};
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
const REPLACE_MANAGER: &str = "argocd-application-controller";
const ACTION_MANAGER: &str = "argocd-server";
const RECORD: &str = "ashlar.dev/suspension";
const OWN_ANNOTATIONS: [&str; 4] = ["has-state", "check-source", "last-sync", "suspension"];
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
    let command = format!("apply --server-side --force-conflicts --field-manager {SYNC_MANAGER}");
    send(namespace, &command, manifest)
}

/// Like a sync with `Replace=true`.
fn replace(namespace: &Namespace, manifest: &Value) -> Result<Value> {
    send(
        namespace,
        &format!("replace --field-manager {REPLACE_MANAGER}"),
        manifest,
    )
}

fn send(namespace: &Namespace, command: &str, manifest: &Value) -> Result<Value> {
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
    let arguments = format!("--namespace {} {command} -o json -f -", namespace.name);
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
    let mut keys = fields.as_object().into_iter().flat_map(|fields| fields.keys());
    let is_own = |key: &String| OWN_ANNOTATIONS.contains(&key.trim_start_matches("f:ashlar.dev/"));
    name == "f:finalizers" || (name == "f:annotations" && keys.all(is_own))
}

fn assert_operator_owns_only_its_own_fields(workspace: &Value) -> Result<()> {
    let entries = workspace["metadata"]["managedFields"].as_array();
    for entry in entries.context("the Workspace has no managed fields")? {
        if matches!(
            entry["manager"].as_str(),
            Some(SYNC_MANAGER | REPLACE_MANAGER | ACTION_MANAGER)
        ) {
            continue;
        }
        for (name, fields) in entry["fieldsV1"].as_object().context("the entry has no fields")? {
            let mut members = fields.as_object().into_iter().flatten();
            let is_own = name == "f:metadata" && members.all(|(name, fields)| is_own_metadata(name, fields));
            let is_restored = name == "f:spec" && *fields == json!({"f:suspend": {}});
            assert!(name == "f:status" || is_own || is_restored, "{entry:#}");
        }
    }
    Ok(())
}

/// A suspension outlasts self-heal, a commit that removes `suspend: false`, and a replacement.
fn check_suspension(namespace: &Namespace, watch: &Watch, manifest: &Value) -> Result<()> {
    let observed = |written: Value, field: bool| {
        watch.until(
            &format!("the write is observed, and spec.suspend is {field}"),
            |workspace| {
                let generation = &workspace["metadata"]["generation"];
                workspace["status"]["observedGeneration"] == *generation
                    && generation.as_i64() >= written["metadata"]["generation"].as_i64()
                    && workspace["spec"]["suspend"] == field
            },
        )
    };
    let assert_suspended = |workspace: Value| {
        assert!(
            message(&workspace, "Ready").contains(": maintenance."),
            "{workspace:#}"
        );
        assert_eq!(enabled_actions(&workspace)?, json!({"resume": []}));
        anyhow::Ok(())
    };
    let mut with_false = manifest.clone();
    with_false["spec"]["suspend"] = json!(false);
    observed(sync(namespace, &with_false)?, false)?;
    run_action(namespace, "suspend", Some("reason=maintenance"))?;
    assert_suspended(observed(sync(namespace, &with_false)?, false)?)?;
    assert_suspended(observed(sync(namespace, manifest)?, true)?)?;
    assert_suspended(observed(replace(namespace, manifest)?, true)?)?;
    run_action(namespace, "resume", None)?;
    watch.reason("Applied").map(drop)
}

#[test]
fn an_action_fails_unless_the_variables_are_known_to_remain_intact() -> Result<()> {
    let condition = json!({"type": "ActionsUnsafe", "status": "True", "message": "It would change tags."});
    for (value, observed, conditions, error) in [
        (json!("scalar"), 1, json!([]), None),
        (json!([{"a": {}}]), 2, json!([]), None),
        (json!([{"a": {}}]), 1, json!([]), Some("has not checked")),
        (json!([null]), 2, json!([condition]), Some("would change tags")),
    ] {
        let variables = json!({"variables": [{"name": "tags", "value": value}]});
        for spec in [json!({"pullRequests": variables}), variables] {
            let workspace = json!({
                "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": NAME, "generation": 2}, "spec": spec,
                "status": {"observedGeneration": observed, "conditions": conditions, "plan": {"digest": "d"}},
            });
            for action in ["approve", "reconcile", "suspend", "resume"] {
                let patch = action_patch(&workspace, action, Some("digest=d"));
                match error {
                    Some(error) => assert_fails(patch, error),
                    None => assert!(!patch?.to_string().contains("variables"), "{action}"),
                }
            }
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
        json!({"reconcile": [], "suspend": ["reason"]})
    );

    let pending = watch.reason("AwaitingApproval")?;
    let first = plan_digest(&pending)?;
    assert_eq!(
        enabled_actions(&pending)?,
        json!({"approve": ["digest"], "reconcile": [], "suspend": ["reason"]})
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

    let patch = run_action(namespace, "suspend", None)?;
    let record = &patch["metadata"]["annotations"][RECORD];
    assert_eq!(
        patch,
        json!({"metadata": {"annotations": {RECORD: record}}, "spec": {"suspend": true}})
    );
    let suspended = watch.reason("Suspended")?;
    assert_health(&suspended, "Current", "Suspended", "by an Argo CD action")?;
    assert_eq!(enabled_actions(&suspended)?, json!({"resume": []}));
    // Git sets neither `approvedPlan` nor `suspend`, so a sync leaves both in place.
    assert_eq!(sync(namespace, &manifest)?["spec"], suspended["spec"]);
    assert_eq!(
        run_action(namespace, "resume", None)?,
        json!({"metadata": {"annotations": {RECORD: null}}, "spec": {"suspend": null}})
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

    check_suspension(namespace, &watch, &manifest)?;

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
