//! Backing up and restoring, as docs/backup.md describes it, and provider pins.

use std::{path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, World, condition, eventually, message, reason};
use ashlar_testkit::{
    cluster::Cluster,
    layout, process,
    tools::{self, Group},
};
use serde_json::{Value, json};

use crate::{events::wait_event, fleet::Fleet, workspaces::unattended::pots};

const NAME: &str = "app";

/// The state needs more than one Secret.
fn module(constraint: &str, hosts: &Hosts) -> String {
    format!(
        r#"
terraform {{
  required_providers {{
    kiln = {{ source = "forge.test/studio/kiln", version = "{constraint}" }}
  }}
}}
module "shelf" {{ source = "git::http://{}/git/shelf.git" }}
resource "kiln_pot" "a" {{ name = module.shelf.name }}
resource "terraform_data" "bulk" {{
  count            = 18
  triggers_replace = join("", [for index in range(1000) : base64sha512("${{count.index}}/${{index}}")])
}}
output "id" {{ value = kiln_pot.a.id }}
"#,
        hosts.address("http")
    )
}

fn provider_version(workspace: &Value) -> &Value {
    &workspace["status"]["providers"][0]["version"]
}

/// Runs a shell block of the backup page for this namespace, in a directory that holds the backup.
fn run_documented(index: usize, namespace: &Namespace, directory: &Path, with_owners: bool) -> Result<()> {
    let page = std::fs::read_to_string(layout::root().join("docs/backup.md"))?;
    let block = page
        .split("```sh\n")
        .nth(index + 1)
        .and_then(|rest| rest.split("```").next());
    let mut script = block
        .context("the page has no such block")?
        .replace("team-a", &namespace.name);
    // A backup tool also restores the owners, and the outputs Secret.
    if with_owners {
        script = script
            .replace("ashlar.dev/outputs-of", "example.com/none")
            .replace(
                "{name, labels, annotations}",
                "{name, labels, annotations, ownerReferences}",
            );
    }
    process::need("jq", "the backup page uses it")?;
    let mut bash = Command::new("bash");
    bash.args(["-euo", "pipefail", "-c", &script])
        .current_dir(directory);
    process::output(bash.env("KUBECONFIG", &namespace.bench.kubeconfig)).map(drop)
}

/// Returns a namespace for Workspaces, and one with a release that watches it.
fn install(bench: &Bench, world: &World) -> Result<(Namespace, Namespace)> {
    let tenant = Namespace::without_release(bench, "backup")?;
    let values = [
        format!("watchNamespaces={{{}}}", tenant.name),
        format!("writableFolders={{{}}}", world.path().display()),
    ];
    let system = Namespace::with_values(bench, "system", &values)?;
    Ok((tenant, system))
}

#[test]
fn a_restored_workspace_plans_no_changes_and_repeats_nothing() -> Result<()> {
    let bench = Bench::open()?;
    let (world, hosts, directory) = (World::new()?, Hosts::start()?, tempfile::tempdir()?);
    let (origin, system) = install(&bench, &world)?;
    hosts.commit("shelf", &[("main.tf", r#"output "name" { value = "first" }"#)])?;
    let operator = Operator::start(&system, &[])?;
    let source = |constraint| json!({"inline": {"files": {"main.tf": module(constraint, &hosts)}}});
    let spec = json!({
        "source": source("0.9.0"), "approval": {"policy": "Auto"}, "outputs": {"secretRef": {"name": "out"}},
        "env": [{"name": "KILN_DIR", "value": world.path()}], "history": {"plans": 0},
    });
    origin.apply_workspace(NAME, &spec)?;
    origin.wait_reason(NAME, "Applied")?;
    origin.patch(
        NAME,
        &json!({"spec": {"source": source(">= 0.9.0"), "plan": {"replace": ["kiln_pot.a"]}}}),
    )?;
    assert_eq!(provider_version(&origin.wait_reason(NAME, "Applied")?), "0.9.0");
    hosts.commit("shelf", &[("main.tf", r#"output "name" { value = "second" }"#)])?;
    operator.stop()?;

    run_documented(0, &origin, directory.path(), false)?;
    assert!(std::fs::read_to_string(directory.path().join("secrets.json"))?.contains("ashlar-chunk-"));
    let mut key = system
        .get("secret", "ashlar-key")?
        .context("there is no key Secret")?;
    key["metadata"] = json!({"name": "ashlar-key"});

    let second = Cluster::up(&directory.path().join("cluster"), &tools::build(&[Group::Kube])?)?;
    let restore = || {
        let bench = bench.on_cluster(second.kubeconfig())?;
        for (with_owners, with_key) in [(true, true), (true, false), (false, true), (false, false)] {
            let (target, system) = install(&bench, &world)?;
            if with_key {
                system.apply(&key.to_string())?;
            }
            let _operator = Operator::start(&system, &[])?;
            if !with_owners {
                // The output of `onboard --output-secret`, which precedes a restore.
                let metadata = json!({"name": "out", "annotations": {"ashlar.dev/outputs-of": NAME}});
                target.apply_all([json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata})])?;
            }
            run_documented(1, &target, directory.path(), with_owners)?;
            let restored = target.wait_reason(NAME, "NoChanges")?;
            ensure!(
                provider_version(&restored) == "0.9.0" && world.pots()? == ["pot-first-2"],
                "{restored:#}"
            );
            if !with_owners && !with_key {
                target.kubectl(&["annotate", "workspace", NAME, "ashlar.dev/upgradeProviders=1"])?;
                target.wait(NAME, "the provider is upgraded", |workspace| {
                    (provider_version(workspace) == "1.0.0").then_some(())
                })?;
            }
        }
        Ok(())
    };
    let restored = restore();
    second.destroy()?;
    restored
}

#[test]
fn a_workspace_without_its_state_is_not_ready_in_any_mode_that_applies() -> Result<()> {
    let fleet = Fleet::start("stateless", &[])?;
    let namespace = &fleet.namespace;
    fleet.create(NAME, &pots("a"), json!({"deletionPolicy": "Retain"}))?;
    let marker =
        || anyhow::Ok(namespace.workspace(NAME)?["metadata"]["annotations"]["ashlar.dev/has-state"].take());
    eventually("the marker is set", || Ok(marker()?.is_string()))?;
    let mut backup = namespace.workspace(NAME)?;
    backup["metadata"] = json!({"name": NAME, "annotations": {"ashlar.dev/has-state": marker()?}});
    fleet.remove(NAME)?;
    fleet.kubectl("delete secret tfstate-default-app ashlar-journal-default-app")?;
    namespace.apply(&backup.to_string())?;
    namespace.wait_reason(NAME, "StateElsewhere")?;
    for mode in ["Observe", "Destroy"] {
        fleet.edit(NAME, json!({"mode": mode, "deletionPolicy": "Destroy"}))?;
        let workspace = namespace.wait(NAME, "the plan has a result", |workspace| {
            (condition(workspace, "Ready")? != "Unknown").then(|| workspace.clone())
        })?;
        assert_eq!(
            reason(&workspace, "Ready").as_deref(),
            Some("StateElsewhere"),
            "{mode}"
        );
        // A dependent does not apply the default for an output that the missing state may have.
        if mode == "Observe" {
            let module = format!("variable \"id\" {{ default = \"none\" }}\n{}", pots("web"));
            let reference = json!({"name": NAME, "output": "id", "optional": true});
            let variables = json!([{"name": "id", "valueFrom": {"outputRef": reference}}]);
            fleet.write(
                "web",
                &module,
                json!({"variables": variables, "deletionPolicy": "Retain"}),
            )?;
            namespace.wait_reason("web", "DependencyNotReady")?;
            fleet.remove("web")?;
        }
    }
    fleet.remove(NAME)?;
    wait_event(
        namespace,
        "reason=ResourcesRetained",
        "the Workspace has no state",
    )
}

#[test]
fn an_outdated_backup_of_a_state_is_not_read_by_other_workspaces() -> Result<()> {
    let fleet = Fleet::start(
        "outdated",
        &["jobs.mode=optional", "identity.serviceAccounts=optional"],
    )?;
    let namespace = &fleet.namespace;
    fleet.kubectl("create serviceaccount infra")?;
    fleet.kubectl("annotate serviceaccount infra ashlar.dev/allow-workspaces=true")?;
    fleet.kubectl("create role infra --verb=get,list --resource=secrets")?;
    fleet.kubectl(&format!(
        "create rolebinding infra --role=infra --serviceaccount={}:infra",
        namespace.name
    ))?;
    let producer = |size: u32| format!("output \"size\" {{ value = {size} }}\n{}", pots("net"));
    fleet.create("net", &producer(1), json!({}))?;
    let backup = namespace
        .get("secret", "tfstate-default-net")?
        .context("there is no state")?;
    fleet.create("net", &producer(2), json!({}))?;
    let reader = format!(
        r#"
data "terraform_remote_state" "net" {{
  backend = "kubernetes"
  config  = {{ secret_suffix = "net", namespace = {:?} }}
}}
resource "terraform_data" "server" {{ count = data.terraform_remote_state.net.outputs.size }}
"#,
        namespace.name
    );
    let readers = [("local", "InProcess"), ("job", "Job")];
    for (name, mode) in readers {
        let spec = json!({"execution": {"mode": mode}, "serviceAccountName": "infra", "retryInterval": "1h"});
        fleet.create(name, &reader, spec)?;
    }
    let patch = json!({"data": backup["data"]}).to_string();
    namespace.kubectl(&[
        "patch",
        "secret",
        "tfstate-default-net",
        "--type=merge",
        "--patch",
        &patch,
    ])?;
    for (name, _) in readers {
        namespace.request(name, "again")?;
        let workspace = namespace.wait(name, "the request is handled", |workspace| {
            (workspace["status"]["lastHandledReconcileAt"] == "again").then(|| workspace.clone())
        })?;
        assert!(
            message(&workspace, "Ready").contains("not the one in its Workspace's status"),
            "{workspace:#}"
        );
    }
    Ok(())
}
