//! The owners of output objects. The garbage collector's part is tested on a cluster.

use super::*;

const OUTPUTS: &str = "configmaps/out";

async fn published() -> Fixture {
    let fixture = Fixture::applied().await;
    fixture.api.patch(STATE, &json!({"metadata": {"uid": "state"}}));
    fixture.edit(json!({"outputs": {"configMapRef": {"name": "out"}}}));
    fixture.reconcile().await;
    fixture
}

fn owners(fixture: &Fixture) -> Vec<Value> {
    let object = fixture.api.get(OUTPUTS).unwrap();
    object["metadata"]["ownerReferences"].as_array().unwrap().clone()
}

fn owner_kinds(fixture: &Fixture) -> Vec<Value> {
    Vec::from_iter(owners(fixture).into_iter().map(|owner| owner["kind"].clone()))
}

#[tokio::test]
async fn an_object_gains_the_anchor_during_a_suspension_and_is_adopted_through_it() {
    let fixture = published().await;
    assert_eq!(owner_kinds(&fixture), ["Workspace", "Lease"]);
    assert_eq!(
        fixture.api.list("leases")[0]["metadata"]["ownerReferences"][0]["uid"],
        "state"
    );
    let both = owners(&fixture);
    for (remaining, name, is_suspended) in [(&both[0], "app", true), (&both[1], "former", false)] {
        let metadata =
            json!({"ownerReferences": [remaining], "annotations": {"ashlar.dev/outputs-of": name}});
        fixture.api.patch(OUTPUTS, &json!({"metadata": metadata}));
        fixture.edit(json!({"suspend": is_suspended}));
        fixture.reconcile().await;
        assert_eq!(owners(&fixture), both, "{name}");
    }
}

#[tokio::test]
async fn a_workspace_that_awaits_its_destroy_restores_an_object_without_owning_it() {
    let fixture = published().await;
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    assert_contains(prune(&fixture).await, "False/AwaitingApproval");
    fixture.api.remove(OUTPUTS);
    fixture.reconcile().await;
    assert_eq!(owner_kinds(&fixture), ["Lease"]);
}

#[tokio::test]
async fn the_anchor_outlasts_a_retaining_workspace_only_for_a_next_user_or_an_orphan_deletion() {
    type Prepare = fn(&Fixture);
    let cases: [(&str, Prepare, bool); 6] = [
        ("removal", |_| {}, false),
        (
            "stale status",
            |f| put_application(f, "infra", &[desired("app")], &json!({})),
            false,
        ),
        (
            "rename",
            |f| put_application(f, "infra", &[extraneous("app"), desired("app2")], &json!({})),
            true,
        ),
        ("handover", |f| hand_over(f, "uid"), true),
        ("successor", |f| put_workspace(f, "app2", "app"), true),
        (
            "orphan",
            |f| f.api.put("runs/orphan", json!({"metadata": {}})),
            true,
        ),
    ];
    for (name, prepare, is_kept) in cases {
        let fixture = published().await;
        patch_metadata(&fixture, tracked_by("infra", "app"));
        prepare(&fixture);
        fixture.delete();
        fixture.reconcile().await;
        assert_eq!(fixture.api.list("leases").len(), 1, "{name}");
        fixture.finish(Ok(Outcome::Finalized)).await;
        assert_eq!(fixture.api.get(WORKSPACE), None, "{name}");
        assert_eq!(fixture.api.list("leases").len(), usize::from(is_kept), "{name}");
    }
}
