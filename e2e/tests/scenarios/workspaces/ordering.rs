//! Workspaces are applied and destroyed in the order of what they have applied.

use anyhow::Result;
use ashlar_e2e::{Hosts, eventually, message};
use serde_json::json;

use crate::{
    fleet::{Fleet, module, uses},
    kiln::PROVIDERS,
    workspaces::unattended::pot,
};

#[test]
fn reported_drift_keeps_a_former_dependency_and_ignored_drift_does_not() -> Result<()> {
    let fleet = Fleet::start("drifted", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("net", &module("net", false), json!({}))?;
    let ignore = json!([{"address": "kiln_pot.*", "attributes": ["glaze"]}]);
    let dependents = [
        ("ignored", json!({"ignore": ignore})),
        ("reported", json!({"mode": "Report"})),
    ];
    for (name, detection) in &dependents {
        let spec = json!({"dependsOn": [{"name": "net"}], "driftDetection": detection});
        fleet.create(name, &pot(name, r#"glaze = "blue""#), spec)?;
        let id = format!("pot-{name}-1");
        let mut object = namespace.world.pot(&id)?;
        object["attributes"]["glaze"] = "red".into();
        namespace.world.put_pot(&id, &object)?;
        fleet.edit(name, json!({"dependsOn": null}))?;
    }
    fleet.kubectl("delete workspace net --wait=false")?;
    let drifted = namespace.wait_reason("reported", "DriftDetected")?;
    namespace.wait("net", "only one dependent remains", |workspace| {
        let message = message(workspace, "Ready");
        (message.contains("/reported") && !message.contains("/ignored")).then_some(())
    })?;
    namespace.approve(
        "reported",
        drifted["status"]["plan"]["digest"].as_str().unwrap_or_default(),
    )?;
    namespace.wait_gone("net")?;
    assert_eq!(fleet.calls("update", "key")?, "reported");
    Ok(())
}

// Guards: guarantee nothing-in-use-is-destroyed
#[test]
fn an_indirect_dependent_counts_after_the_workspace_between_is_gone() -> Result<()> {
    let fleet = Fleet::start("indirect", &[])?;
    fleet.create("net", &module("net", false), json!({}))?;
    let mut spec = uses("net");
    spec["deletionPolicy"] = "Retain".into();
    fleet.create(
        "facts",
        "variable \"id\" {}\noutput \"id\" { value = var.id }\n",
        spec,
    )?;
    fleet.create("app", &module("app", true), uses("facts"))?;
    fleet.remove("facts")?;
    fleet.kubectl("delete workspace net --wait=false")?;
    fleet.namespace.wait_reason("net", "DependentsExist")?;
    fleet.remove("app")?;
    fleet.namespace.wait_gone("net")?;
    assert_eq!(fleet.calls("delete", "key")?, "app net");
    Ok(())
}

// Guards: guarantee a-commit-is-applied-in-dependency-order
#[test]
fn one_commit_is_applied_in_order_whichever_workspace_polls_first() -> Result<()> {
    let fleet = Fleet::start("monorepo", &[])?;
    let hosts = Hosts::start()?;
    let commit = |glaze: &str| {
        let [net, app] =
            ["net", "app"].map(|name| format!("{PROVIDERS}{}", pot(name, &format!("glaze = \"{glaze}\""))));
        hosts.commit("all", &[("net/main.tf", &net), ("app/main.tf", &app)])
    };
    commit("red")?;
    let url = format!("http://{}/git/all.git", hosts.address("http"));
    let source =
        |path: &str| json!({"git": {"url": url, "ref": {"branch": "main"}, "interval": "1h"}, "path": path});
    fleet.create("net", "", json!({"source": source("net")}))?;
    fleet.create(
        "between",
        "output \"a\" { value = 1 }",
        json!({"dependsOn": [{"name": "net"}]}),
    )?;
    fleet.create(
        "app",
        "",
        json!({"source": source("app"), "dependsOn": [{"name": "between"}]}),
    )?;
    commit("blue")?;
    fleet.namespace.request("app", "now")?;
    eventually("both are updated", || {
        Ok(fleet.calls("update", "key")?.contains("app"))
    })?;
    assert_eq!(fleet.calls("update", "key")?, "net app");
    Ok(())
}

// Guards: guarantee a-commit-is-applied-in-dependency-order
#[test]
fn the_default_branch_is_ordered_with_or_without_its_name_and_another_branch_is_not() -> Result<()> {
    let fleet = Fleet::start("default-branch", &[])?;
    let hosts = Hosts::start()?;
    let names = ["net", "db", "app", "canary"];
    let commit = |glaze: &str| {
        let paths = names.map(|name| format!("{name}/main.tf"));
        let modules = names.map(|name| format!("{PROVIDERS}{}", pot(name, &format!("glaze = \"{glaze}\""))));
        let files = paths.iter().zip(&modules).map(|(path, text)| (&**path, &**text));
        hosts.commit("all", &files.collect::<Vec<_>>())
    };
    let move_next = |commit: &str| hosts.write("git/all.git/refs/heads/next", &format!("{commit}\n"));
    move_next(&commit("red")?)?;

    let url = format!("http://{}/git/all.git", hosts.address("http"));
    for (name, reference, dependencies) in [
        ("net", json!(null), json!([])),
        ("db", json!({"branch": "main"}), json!([{"name": "net"}])),
        ("app", json!(null), json!([{"name": "db"}])),
        ("canary", json!({"branch": "next"}), json!([{"name": "net"}])),
    ] {
        let source = json!({"git": {"url": url, "ref": reference, "interval": "1h"}, "path": name});
        fleet.create(name, "", json!({"source": source, "dependsOn": dependencies}))?;
    }

    // Both branches are at one commit, which does not make them one branch.
    move_next(&commit("blue")?)?;
    for (name, expected) in [("canary", "canary"), ("app", "canary net db app")] {
        fleet.namespace.request(name, "now")?;
        eventually("the object is updated", || {
            Ok(fleet.calls("update", "key")?.contains(name))
        })?;
        assert_eq!(fleet.calls("update", "key")?, expected);
    }
    Ok(())
}

#[test]
fn the_bottom_of_a_diamond_applies_once_and_does_not_wait_for_an_unaffected_suspended_side() -> Result<()> {
    let (fleet, hosts) = (Fleet::start("diamond", &[])?, Hosts::start()?);
    let body = r#"
variable "name" {}
variable "a" {}
variable "b" { default = "" }
resource "kiln_pot" "main" {
  name  = var.name
  glaze = "${var.a}${var.b}"
}
output "a" { value = var.a }
output "glaze" { value = kiln_pot.main.glaze }
"#;
    hosts.commit("all", &[("main.tf", &format!("{PROVIDERS}{body}"))])?;
    let source =
        json!({"git": {"url": format!("http://{}/git/all.git", hosts.address("http")), "interval": "1h"}});
    let literal = |name: &str, value: &str| json!({"name": name, "value": value});
    let read = |name: &str, from: &str, output: &str| json!({"name": name, "valueFrom": {"outputRef": {"name": from, "output": output}}});
    for (name, mut variables) in [
        ("top", vec![literal("a", "red")]),
        ("left", vec![read("a", "top", "a")]),
        ("right", vec![read("a", "top", "glaze")]),
        (
            "bottom",
            vec![read("a", "left", "glaze"), read("b", "right", "glaze")],
        ),
    ] {
        variables.push(literal("name", name));
        fleet.create(name, "", json!({"source": source, "variables": variables}))?;
    }
    let change = |suffix: &str, expected: &str| {
        fleet.edit(
            "top",
            json!({"variables": [literal("name", "top"), literal("a", "blue"), literal("b", suffix)]}),
        )?;
        eventually("the bottom is updated", || {
            Ok(fleet.namespace.world.pot("pot-bottom-1")?["attributes"]["glaze"] == expected)
        })
    };
    change("", "blueblue")?;
    let updates = fleet.calls("update", "key")?;
    assert_eq!(
        updates.replace("right left", "left right"),
        "top left right bottom"
    );

    fleet.edit("left", json!({"suspend": true}))?;
    fleet.namespace.wait_reason("left", "Suspended")?;
    change("green", "bluebluegreen")
}

#[test]
fn a_destroyed_workspace_needs_no_output_of_its_dependency() -> Result<()> {
    let fleet = Fleet::start("vanished", &[])?;
    fleet.create("net", &module("net", false), json!({}))?;
    fleet.create("app", &module("app", true), uses("net"))?;
    for name in ["net", "app"] {
        fleet.edit(name, json!({"mode": "Destroy"}))?;
    }
    fleet.namespace.wait_reason("net", "Destroyed")?;
    fleet.edit("app", json!({"interval": "1h"}))?;
    fleet.namespace.wait_reason("app", "Destroyed")?;
    assert_eq!(fleet.calls("delete", "key")?, "app net");
    Ok(())
}

#[test]
fn a_destroy_waits_for_a_member_of_its_cycle_and_for_a_reader_of_its_outputs() -> Result<()> {
    let fleet = Fleet::start("cycle", &[])?;
    let namespace = &fleet.namespace;
    let outputs = json!({"outputs": {"secretRef": {"name": "net-outputs"}}});
    fleet.create("net", &module("net", false), outputs)?;
    fleet.create("app", &module("app", true), uses("net"))?;
    let inputs = json!({"variablesFrom": [{"kind": "Secret", "name": "net-outputs"}]});
    fleet.create("web", &module("web", true), inputs)?;
    fleet.edit("net", json!({"dependsOn": [{"name": "app"}]}))?;
    namespace.wait_reason("net", "DependencyCycle")?;

    fleet.kubectl("delete workspace net --wait=false")?;
    let waiting = namespace.wait_reason("net", "DependentsExist")?;
    let text = message(&waiting, "Ready");
    assert!(text.contains("/app") && text.contains("/web"), "{text}");
    fleet.remove("web")?;
    fleet.remove("app")?;
    namespace.wait_gone("net")?;
    assert_eq!(fleet.calls("delete", "key")?, "web app net");
    Ok(())
}
