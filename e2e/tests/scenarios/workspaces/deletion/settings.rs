//! Destroy settings that were added after the last apply, in a configuration that no plan has completed.

use anyhow::Result;
use ashlar_e2e::message;
use serde_json::json;

use crate::{
    fleet::Fleet,
    kiln::NAME,
    workspaces::unattended::{Unattended, pot},
};

const SKIP: &str = "lifecycle { destroy = false }";
const PREVENT: &str = "lifecycle { prevent_destroy = true }";

#[test]
fn only_an_added_setting_stops_a_destroy_from_the_last_applied_plan() -> Result<()> {
    let fleet = Fleet::start("added-settings", &[])?;
    let namespace = &fleet.namespace;
    let resource =
        |name: &str, body: &str| format!("resource \"terraform_data\" \"{name}\" {{\n{body}\n}}\n");
    let moved = |body| resource("b", body) + "moved {\nfrom = terraform_data.a\nto = terraform_data.b\n}\n";
    let broken = |body| format!("resource {{\n{}", resource("a", body));
    let mut wrong = Vec::new();
    for (name, first, edit, stops) in [
        ("moved-skip", "", moved(SKIP), true),
        ("moved-same", SKIP, moved(SKIP), false),
        ("broken-prevent", "", broken(PREVENT), true),
        ("broken-same", SKIP, broken(SKIP), false),
        ("present-same", SKIP, broken(SKIP), false),
        ("unplanned-prevent", "", moved(PREVENT), true),
        ("unplanned-broken", "", broken(""), false),
    ] {
        let spec = |text: &str, policy: &str| {
            let source = json!({"inline": {"files": {"main.tf": text}}});
            json!({"source": source, "approval": {"policy": policy}, "deletionPolicy": "Destroy"})
        };
        namespace.apply_workspace(name, &spec(&resource("a", first), "Auto"))?;
        namespace.wait_reason(name, "Applied")?;
        let mut last = spec(&edit, "Auto");
        if name.starts_with("unplanned") {
            last["variablesFrom"] = json!([{"kind": "Secret", "name": "missing"}]);
        } else if !name.starts_with("present") {
            fleet.edit(name, spec(&edit, "Manual"))?;
            let is_valid = name.starts_with("moved");
            namespace.wait_reason(
                name,
                if is_valid {
                    "AwaitingApproval"
                } else {
                    "InvalidConfiguration"
                },
            )?;
            last["source"] = json!({"inline": null, "configMapRef": {"name": "missing"}});
        }
        fleet.edit(name, last)?;
        fleet.kubectl(&format!("delete workspace {name} --wait=false"))?;
        ashlar_e2e::eventually(&format!("the deletion of {name} ends or stops"), || {
            let workspace = namespace.get("workspace", name)?;
            let has_ended = workspace
                .as_ref()
                .is_none_or(|workspace| message(workspace, "Ready").contains("was added later"));
            Ok(has_ended)
        })?;
        wrong.extend((namespace.get("workspace", name)?.is_some() != stops).then_some(name));
    }
    assert!(wrong.is_empty(), "{wrong:?}");
    Ok(())
}

#[test]
fn a_revision_that_was_only_fetched_stops_a_deletion_until_a_commit_removes_its_setting() -> Result<()> {
    let app = Unattended::start(
        "fetched-setting",
        &pot("a", ""),
        json!({"deletionPolicy": "Destroy"}),
    )?;
    let namespace = app.namespace();
    let edit = |spec| namespace.patch(NAME, &json!({"spec": spec}));
    let request = |value: &str| {
        namespace.patch(
            NAME,
            &json!({"metadata": {"annotations": {"ashlar.dev/requestedAt": value}}}),
        )
    };
    edit(json!({"variablesFrom": [{"kind": "Secret", "name": "missing"}]}))?;
    app.commit(&pot("a", PREVENT))?;
    for value in ["changed", "unchanged"] {
        request(value)?;
        namespace.wait(NAME, "the source is fetched", |workspace| {
            (workspace["status"]["source"]["lastHandledReconcileAt"] == value).then_some(())
        })?;
    }
    edit(json!({"moduleCredentials": [{"host": "modules.test", "secretRef": {"name": "missing"}}]}))?;
    namespace.kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    namespace.wait(NAME, "the destroy has stopped", |workspace| {
        message(workspace, "Ready")
            .contains("lacks prevent_destroy on kiln_pot.a")
            .then_some(())
    })?;
    assert_eq!(app.objects()?, "pot-a-1");
    app.commit(&pot("a", ""))?;
    edit(json!({"moduleCredentials": null, "retryInterval": "5s"}))?;
    request("removed")?;
    namespace.wait_gone(NAME)?;
    assert_eq!(app.objects()?, "");
    Ok(())
}
