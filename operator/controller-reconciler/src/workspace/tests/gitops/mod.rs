//! Workspaces that Argo CD, Flux or Helm tracks.

mod argo_cd;
mod confirmation;
mod flux;
mod handover;
mod helm;
mod lookalikes;
mod outputs;
mod suspension;
mod waits;

use ashlar_controller_model::kubernetes::workspace_ref::{Relocation, WorkspaceRef};
use jiff::SignedDuration;

use super::*;

const DESTROY: &str = "sha256:dd";
const DESTROYS: &str = "The destroy is queued.";
const APPLICATION: &str = "namespaces/argocd/applications/infra";
const MOVED_STATES: &str = "namespaces/system/secrets";
const TERMINATING: &str = "2026-01-01T00:00:00Z";

fn seconds_ago(seconds: i64) -> Value {
    json!(status_time(
        ashlar_clock::now() - SignedDuration::from_secs(seconds)
    ))
}

fn patch_metadata(fixture: &Fixture, metadata: Value) {
    fixture.api.patch(WORKSPACE, &json!({"metadata": metadata}));
}

fn hand_over(fixture: &Fixture, uid: &str) {
    patch_metadata(fixture, json!({"annotations": {"ashlar.dev/handover": uid}}));
}

/// The metadata of a Workspace that this Application tracks.
fn tracked_by(application: &str, workspace: &str) -> Value {
    let id = format!("{application}:ashlar.dev/Workspace:team/{workspace}");
    json!({"name": workspace, "namespace": "team", "annotations": {"argocd.argoproj.io/tracking-id": id}})
}

/// The metadata after a write by this field manager, which follows the deletion by [`prune`].
fn written_by(manager: &str) -> Value {
    json!({"managedFields": [{"manager": manager, "time": seconds_ago(20)}]})
}

/// Records a write by Argo CD, after which earlier lookups of the Application are not reused.
fn sync(fixture: &Fixture) {
    let entry = json!({"manager": "argocd-controller", "time": seconds_ago(0)});
    patch_metadata(fixture, json!({"managedFields": [entry]}));
}

/// The entry of an Application for a Workspace that it desires.
fn desired(name: &str) -> Value {
    json!({"group": "ashlar.dev", "kind": "Workspace", "namespace": "team", "name": name, "status": "OutOfSync"})
}

fn extraneous(name: &str) -> Value {
    let mut entry = desired(name);
    entry["requiresPruning"] = json!(true);
    entry
}

/// Stores an Application with these entries, and with these changes to the object.
fn put_application(fixture: &Fixture, name: &str, entries: &[Value], patch: &Value) {
    let key = format!("namespaces/argocd/applications/{name}");
    let object = json!({
        "metadata": {"name": name, "namespace": "argocd"},
        "spec": {
            "project": "default", "source": {"repoURL": "https://git.test/all.git", "targetRevision": "main"},
            "destination": {"server": "https://kubernetes.default.svc", "namespace": "team"},
        },
        "status": {
            "controllerNamespace": "argocd", "reconciledAt": seconds_ago(100), "resources": entries,
            "sync": {"status": "OutOfSync", "revision": "b"},
        },
    });
    fixture.api.put(&key, object);
    fixture.api.patch(&key, patch);
}

fn put_workspace(fixture: &Fixture, name: &str, suffix: &str) {
    let spec = json!({"source": {}, "state": {"secretSuffix": suffix}});
    let object = json!({"metadata": tracked_by("infra", name), "spec": spec});
    fixture.api.put(&format!("workspaces/{name}"), object);
}

/// An applied Workspace with this metadata, whose destroy would ordinarily need no approval.
async fn tracked(metadata: Value) -> Fixture {
    let fixture = Fixture::applied().await;
    patch_metadata(&fixture, metadata);
    fixture.edit(json!({"deletionPolicy": "Destroy", "approval": {"policy": "Auto"}}));
    fixture.reconcile().await;
    fixture
}

/// Deletes the namespace, and moves the state as the operator would. The Workspace `gone` has left a state there too,
/// and so has `former`, from an earlier namespace with the same name.
fn delete_namespace(fixture: &mut Fixture) {
    let options = &mut fixture.context.options;
    (options.protects_namespaces, options.operator_namespace) = (true, "system".to_owned());
    let api = &fixture.api;
    api.patch(
        "namespaces/team",
        &json!({"metadata": {"uid": "team", "deletionTimestamp": seconds_ago(60)}}),
    );
    let workspace = serde_json::from_str(&api.get(WORKSPACE).unwrap().to_string()).unwrap();
    let original = WorkspaceRef::of(&workspace).slot().unwrap();
    let moved = Relocation::of("system", "team", &original)
        .slot("default")
        .unwrap();
    fixture.move_object(STATE, &format!("{MOVED_STATES}/{}", moved.secret()));

    put_moved_state(fixture, moved_state("gone", "team"));
    put_moved_state(fixture, moved_state("former", "earlier"));
}

fn put_moved_state(fixture: &Fixture, state: Value) {
    let name = state["metadata"]["name"].as_str().unwrap();
    fixture.api.put(&format!("{MOVED_STATES}/{name}"), state);
}

/// The default state of this Workspace, after it has left the namespace `team` with this UID.
fn moved_state(name: &str, namespace_uid: &str) -> Value {
    let original = ashlar_store::kube::Slot::new("team", "default", name, Default::default()).unwrap();
    let moved = Relocation::of("system", namespace_uid, &original)
        .slot("default")
        .unwrap();
    let mut state = state_of(name);
    let metadata = &mut state["metadata"];
    metadata["namespace"] = json!("system");
    metadata["name"] = json!(moved.secret());
    metadata["labels"]["tfstateSecretSuffix"] = json!(moved.suffix());
    metadata["annotations"]["ashlar.dev/moved-from"] = json!(format!("team/{}", original.secret()));
    state
}

/// The Secret of the default state of this Workspace, without its data.
fn state_of(name: &str) -> Value {
    json!({"metadata": {
        "name": format!("tfstate-default-{name}"), "namespace": "team",
        "labels": {"tfstate": "true", "tfstateWorkspace": "default", "tfstateSecretSuffix": name},
        "annotations": {"ashlar.dev/workspace": json!({"name": name, "uid": name}).to_string()},
    }})
}

/// Plans the destroy of a Workspace that was deleted a minute ago.
async fn prune(fixture: &Fixture) -> String {
    prune_since(fixture, 60).await
}

async fn prune_since(fixture: &Fixture, seconds: i64) -> String {
    patch_metadata(fixture, json!({"deletionTimestamp": seconds_ago(seconds)}));
    fixture.reconcile().await;
    fixture.finish_plan(DESTROY, Standing::Pending).await;
    outcome(fixture).await
}

/// [`DESTROYS`], or the `Ready` condition.
async fn outcome(fixture: &Fixture) -> String {
    match fixture.starts_apply().await {
        true => DESTROYS.to_owned(),
        false => fixture.held().await,
    }
}

fn is_still_desired(fixture: &Fixture) -> bool {
    let conditions = fixture.status().conditions;
    conditions
        .iter()
        .any(|condition| condition.type_ == "StillDesired")
}

#[tokio::test]
async fn a_state_that_moves_before_its_workspace_is_deleted_is_not_reported_as_lost() {
    let mut fixture = Fixture::applied().await;
    delete_namespace(&mut fixture);
    fixture.reconcile().await;

    assert_eq!(fixture.ready(), "False/Unreadable");
    assert_eq!(fixture.run_kind(), None);
}
