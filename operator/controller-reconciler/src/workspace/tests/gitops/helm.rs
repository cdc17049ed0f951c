//! The evidence in Helm releases.

use std::io::Write;

use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::write::GzEncoder;

use super::*;

const HELM_RELEASE: &str = "namespaces/flux/helmreleases/web";

pub(super) fn put_revision(fixture: &Fixture, version: u32, status: &str, workspace: &str) {
    put_revision_in(fixture, "team", version, status, workspace);
}

fn put_revision_in(fixture: &Fixture, namespace: &str, version: u32, status: &str, workspace: &str) {
    let manifest = format!(
        "---\n# Source: web/templates/workspace.yaml\napiVersion: ashlar.dev/v1alpha1\nkind: Workspace\nmetadata:\n  name: {workspace}\n"
    );
    let mut gzip = GzEncoder::new(Vec::new(), Default::default());
    gzip.write_all(json!({"manifest": manifest}).to_string().as_bytes())
        .unwrap();
    let release = STANDARD.encode(STANDARD.encode(gzip.finish().unwrap()));
    let name = format!("sh.helm.release.v1.web.v{version}");
    let labels = json!({"owner": "helm", "name": "web", "version": version.to_string(), "status": status});
    let secret = json!({"metadata": {"name": name, "labels": labels}, "data": {"release": release}});
    fixture
        .api
        .put(&format!("namespaces/{namespace}/secrets/{name}"), secret);
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test]
async fn only_the_newest_revision_of_an_installed_release_is_evidence() {
    for (status, workspace, expected) in [
        ("deployed", "other", DESTROYS),
        ("uninstalling", "app", DESTROYS),
        (
            "pending-rollback",
            "app",
            "Helm release \"team/web\" still desires",
        ),
    ] {
        let annotations =
            json!({"meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "team"});
        let fixture = tracked(json!({"annotations": annotations})).await;
        put_revision(&fixture, 9, "superseded", "app");
        put_revision(&fixture, 10, status, workspace);
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn a_release_is_no_evidence_once_another_tool_has_adopted_the_workspace() {
    let desires = "Helm release \"team/web\" still desires";
    let fields = json!({"f:metadata": {"f:annotations": {"f:meta.helm.sh/release-name": {}}}});
    for (earlier, later, expected) in [
        ("helm", "argocd-controller", DESTROYS),
        ("helm", "kustomize-controller", DESTROYS),
        ("argocd-controller", "helm", desires),
        ("argocd-controller", "installer", desires),
    ] {
        let annotations =
            json!({"meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "team"});
        let writes = [(earlier, 2000), (later, 1000)]
            .map(|(manager, age)| json!({"manager": manager, "time": seconds_ago(age), "fieldsV1": fields}));
        let fixture = tracked(json!({"annotations": annotations, "managedFields": writes})).await;
        put_revision(&fixture, 1, "deployed", "app");
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn a_release_is_no_evidence_if_its_namespace_is_being_deleted() {
    let annotations = json!({"meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "team"});
    let mut fixture = tracked(json!({"annotations": annotations})).await;
    put_revision(&fixture, 1, "deployed", "app");
    delete_namespace(&mut fixture);
    assert_eq!(prune(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn a_release_that_changes_the_namespace_is_evidence() {
    let annotations = json!({"meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "team"});
    let fixture = tracked(json!({"annotations": annotations})).await;
    put_revision(&fixture, 2, "deployed", "app\n  namespace: prod");
    assert_contains(prune(&fixture).await, "\"prod/app\" may replace this one");
}

/// The metadata of a Workspace that the HelmRelease `flux/web` deploys to the namespace `team`.
pub(super) fn from_flux() -> Value {
    json!({
        "annotations": {"meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "team"},
        "labels": {"helm.toolkit.fluxcd.io/name": "web", "helm.toolkit.fluxcd.io/namespace": "flux"},
    })
}

fn put_helm_release(fixture: &Fixture, patch: &Value) {
    fixture.api.put(
        HELM_RELEASE,
        json!({"metadata": {}, "spec": {"targetNamespace": "team"}}),
    );
    fixture.api.patch(HELM_RELEASE, patch);
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test]
async fn a_helm_release_is_evidence_unless_it_is_deleted_or_has_removed_the_workspace() {
    let (reinstalls, fails) = (
        "may install this Workspace again",
        "\"flux/web\" cannot build or apply",
    );
    let deleted = json!({"metadata": {"deletionTimestamp": TERMINATING}});
    let condition = |kind, status| json!({"status": {"conditions": [{"type": kind, "status": status}]}});
    for (patch, revision, expected) in [
        (json!({}), Some(("uninstalling", "app")), reinstalls),
        (json!({}), Some(("uninstalled", "app")), reinstalls),
        (json!({}), None, reinstalls),
        (json!({}), Some(("pending-rollback", "other")), fails),
        (
            condition("Remediated", "True"),
            Some(("deployed", "other")),
            fails,
        ),
        (condition("Released", "False"), Some(("deployed", "other")), fails),
        (
            condition("Released", "True"),
            Some(("deployed", "other")),
            DESTROYS,
        ),
        (deleted.clone(), Some(("uninstalling", "app")), DESTROYS),
        (deleted, None, DESTROYS),
    ] {
        let fixture = tracked(from_flux()).await;
        put_helm_release(&fixture, &patch);
        if let Some((status, workspace)) = revision {
            put_revision_in(&fixture, "flux", 1, status, workspace);
        }
        assert_contains(prune(&fixture).await, expected);
    }
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test]
async fn a_release_is_read_where_flux_stores_it() {
    let moving = json!({"spec": {"storageNamespace": "new"}, "status": {"storageNamespace": "old"}});
    for (patch, namespace) in [
        (Some(json!({})), "flux"),
        (Some(json!({"spec": {"storageNamespace": "new"}})), "new"),
        (Some(moving), "old"),
        (None, "flux"),
        (None, "team"),
    ] {
        let fixture = tracked(from_flux()).await;
        if let Some(patch) = &patch {
            put_helm_release(&fixture, patch);
        }
        put_revision_in(&fixture, namespace, 1, "deployed", "app");
        assert_contains(prune(&fixture).await, "Helm release \"team/web\" still desires");
    }
}

#[tokio::test]
async fn a_failed_request_for_a_helm_release_delays_the_destroy() {
    let fixture = tracked(from_flux()).await;
    fixture.api.fail("helmreleases", 500);
    assert_contains(prune(&fixture).await, "False/Unreadable");
}

#[tokio::test]
async fn a_workspace_has_a_warning_until_its_release_or_kustomization_is_readable() {
    let plain = json!({"annotations": from_flux()["annotations"]});
    let labels =
        json!({"kustomize.toolkit.fluxcd.io/name": "hub", "kustomize.toolkit.fluxcd.io/namespace": "flux"});
    type Store = fn(&Fixture);
    let cases: [(Value, Store); 3] = [
        (plain, |fixture| put_revision(fixture, 1, "deployed", "app")),
        (from_flux(), |fixture| put_helm_release(fixture, &json!({}))),
        (json!({"labels": labels}), |fixture| {
            fixture
                .api
                .put("namespaces/flux/kustomizations/hub", json!({"metadata": {}}));
        }),
    ];
    for (metadata, store) in cases {
        let fixture = tracked(metadata).await;
        assert_contains(fixture.status().warnings.concat(), "missing or unreadable");
        store(&fixture);
        // The running operator remembers for a minute that the owner is unreadable.
        let fixture = Fixture::start_operator(fixture.api);
        fixture.reconcile().await;
        assert_eq!(fixture.status().warnings, [""; 0]);
    }
}
