//! The evidence in Helm releases.

use std::io::Write;

use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::write::GzEncoder;

use super::*;

fn put_revision(fixture: &Fixture, version: u32, status: &str, workspace: &str) {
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
    fixture.api.put(&format!("secrets/{name}"), secret);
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
