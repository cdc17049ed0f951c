//! Retained states, as docs/retained-states.md describes them, and unlocking a state in a terminating namespace.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, eventually, scrape};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::team::{APP, Team, User, assert_fails};

const AS_ADMIN: &str = "--as-group=system:masters";

/// The state needs more than one Secret.
fn module(constraint: &str, hosts: &Hosts) -> Value {
    let text = format!(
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
"#,
        hosts.address("http")
    );
    json!({"inline": {"files": {"main.tf": text}}})
}

fn run(namespace: &Namespace, line: &str) -> Result<String> {
    namespace.kubectl(&Vec::from_iter(line.split(' ')))
}

/// Returns a namespace with a release that watches and protects the tenants.
fn install(bench: &Bench, tenants: &[&Namespace]) -> Result<Namespace> {
    let names = Vec::from_iter(tenants.iter().map(|tenant| tenant.name.as_str()));
    let values = [format!(
        "watchNamespaces={{{}}},protectNamespaces=true",
        names.join(",")
    )];
    Namespace::with_values(bench, "system", &values)
}

fn delete(namespace: &Namespace) -> Result<()> {
    run(
        namespace,
        &format!("delete namespace {} --wait=false", namespace.name),
    )
    .map(drop)
}

fn wait_deleted(namespace: &Namespace) -> Result<()> {
    eventually("the namespace is gone", || {
        Ok(namespace.get("namespace", &namespace.name)?.is_none())
    })
}

/// Leaves a lock behind, as a killed `terraform` does.
fn lock(namespace: &Namespace, secret: &str) -> Result<()> {
    let lease = json!({
        "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
        "metadata": {"name": format!("lock-{secret}")}, "spec": {"holderIdentity": "left-behind"},
    });
    run(
        namespace,
        &format!("delete lease lock-{secret} --ignore-not-found"),
    )?;
    namespace.apply(&lease.to_string())
}

/// Starts another replica, which counts immediately.
fn wait_counted(system: &Namespace, origin: &Namespace) -> Result<()> {
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let _replica = Operator::start(
        system,
        &["--replica-id", "counter", "--metrics-address", &address],
    )?;
    let expected = format!("ashlar_retained_states{{namespace=\"{}\"}} 1", origin.name);
    eventually("exactly one state is counted", || {
        let metrics = scrape(&address).unwrap_or_default();
        let samples = metrics
            .lines()
            .filter(|line| line.starts_with("ashlar_retained_states") && !line.ends_with(" 0"));
        Ok(samples.eq([expected.as_str()]))
    })
}

#[test]
fn an_encrypted_chunked_state_of_a_deleted_namespace_is_adopted_with_its_pins() -> Result<()> {
    let bench = Bench::open()?;
    let hosts = Hosts::start()?;
    let (old, new) = (
        Namespace::without_release(&bench, "old")?,
        Namespace::without_release(&bench, "new")?,
    );
    let system = install(&bench, &[&old, &new])?;
    let _operator = Operator::start(&system, &[])?;
    for tenant in [&old, &new] {
        run(
            tenant,
            &format!(
                "create secret generic keys --from-literal=key={}",
                tenant.name.repeat(4)
            ),
        )?;
    }
    hosts.commit("shelf", &[("main.tf", r#"output "name" { value = "first" }"#)])?;
    let state = json!({"encryption": {"secretRef": {"name": "keys"}, "activeKey": "key"}});
    let mut spec = json!({
        "source": module("0.9.0", &hosts), "approval": {"policy": "Auto"}, "state": state,
        "env": [{"name": "KILN_DIR", "value": system.world.path()}],
    });
    old.apply_workspace(APP, &spec)?;
    old.wait_reason(APP, "Applied")?;
    delete(&old)?;
    wait_deleted(&old)?;

    // The new Workspace selects a later provider and module before it adopts the state.
    hosts.commit("shelf", &[("main.tf", r#"output "name" { value = "second" }"#)])?;
    spec["source"] = module(">= 0.9.0", &hosts);
    spec["approval"] = json!({"policy": "Manual"});
    spec["state"] = json!({});
    new.apply_workspace(APP, &spec)?;
    new.pending(APP, "")?;
    wait_counted(&system, &old)?;

    let admin = User::new(&new, "admin");
    let listed = admin.plugin(&format!("state adopt {APP} {AS_ADMIN}"))?;
    let command = listed
        .lines()
        .find(|line| line.starts_with(&format!("{}/tfstate-default-{APP} ", old.name)))
        .and_then(|line| line.split_once("kubectl ashlar "))
        .and_then(|(_, command)| command.strip_suffix(&format!(" -n {}", new.name)))
        .with_context(|| format!("the state is not listed:\n{listed}"))?;
    assert_fails(admin.plugin(command), "Nothing was changed");
    let command = format!("{command} {AS_ADMIN}");
    assert_fails(admin.plugin(&command), "is encrypted");
    new.patch(APP, &json!({"spec": {"state": state}}))?;
    assert!(admin.plugin(&command)?.contains("adopted the state"));
    assert!(admin.plugin(&command)?.contains("already has this state"));

    let adopted = new.wait_reason(APP, "NoChanges")?;
    assert_eq!(adopted["status"]["providers"][0]["version"], "0.9.0");
    assert_eq!(adopted["status"]["stateEncryptionKey"], "key");
    assert_eq!(system.world.pots()?, ["pot-first-1"]);
    assert!(
        run(&new, "get secrets --selector=ashlar.dev/chunks-of --output=name")?.contains("ashlar-chunk-")
    );
    let left = run(&system, "get secrets,leases --output=name")?;
    assert!(
        !left.contains("retained-") && !left.contains("ashlar-chunk-"),
        "{left}"
    );
    Ok(())
}

#[test]
fn a_state_is_adopted_within_its_namespace_with_its_holds() -> Result<()> {
    let team = Team::new("adoption", &[])?;
    let (namespace, author, keeper) = (&team.namespace, team.user("author"), team.user("keeper"));
    let spec = |input: &str, policy: &str| {
        let module = format!("resource \"terraform_data\" \"rule\" {{ input = \"{input}\" }}");
        json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": policy}})
    };
    let adopt = |arguments: &str, suffix: &str| {
        keeper.plugin(&format!(
            "state adopt {arguments} --from {}/tfstate-default-{suffix}",
            namespace.name
        ))
    };
    for name in [APP, "occupied"] {
        namespace.apply_workspace(name, &spec(name, "Auto"))?;
        namespace.wait_reason(name, "Applied")?;
    }
    namespace.apply_workspace(APP, &spec("rejected", "Manual"))?;
    let digest = namespace.pending(APP, "")?;
    team.user("carol")
        .plugin(&format!("reject {APP} --digest {digest} --yes"))?;
    namespace.wait(APP, "the change is held", |workspace| {
        workspace["status"]["holds"].is_array().then_some(())
    })?;
    let lineage = namespace.workspace(APP)?["status"]["state"]["lineage"].take();

    team.grant("keeper", "viewer")?;
    run(
        namespace,
        "create role keeper --verb=get,list,create,update --resource=secrets,leases",
    )?;
    run(namespace, "create rolebinding keeper --role=keeper --user=keeper")?;
    assert_fails(adopt("renamed", APP), "delete leases in namespace");
    run(
        namespace,
        "create role remover --verb=delete --resource=secrets,leases",
    )?;
    run(
        namespace,
        "create rolebinding remover --role=remover --user=keeper",
    )?;
    eventually("the permission is effective", || {
        Ok(keeper.kubectl("auth can-i delete leases", "").is_ok())
    })?;
    assert_fails(adopt("renamed", APP), "pass --allow-missing");
    assert_fails(adopt("renamed --allow-missing", APP), "uses the state");
    assert_fails(adopt("occupied", "absent"), "does not exist");
    assert_eq!(keeper.plugin("state adopt")?, "");

    author.kubectl(&format!("delete workspace {APP}"), "")?;
    wait_counted(namespace, namespace)?;
    let listed = keeper.plugin("state adopt")?;
    assert!(
        listed.lines().count() == 2 && listed.contains("adopt app --from"),
        "{listed}"
    );
    assert_fails(adopt("occupied", APP), "never overwritten");
    lock(namespace, "tfstate-default-app")?;
    let unlock = format!(
        "force-unlock --namespace {} --suffix {APP} left-behind",
        namespace.name
    );
    assert_fails(
        adopt("renamed --allow-missing --lock-timeout=0s", APP),
        &format!("`ashlar {unlock}`"),
    );
    process::output(namespace.bench.cli().args(unlock.split(' ')))?;
    adopt("renamed --allow-missing", APP)?;
    assert_eq!(namespace.get("secret", "tfstate-default-app")?, None);
    assert_eq!(namespace.get("lease", "lock-tfstate-default-app")?, None);

    namespace.apply_workspace("renamed", &spec("rejected", "Auto"))?;
    namespace.pending("renamed", "")?;
    let status = namespace.workspace("renamed")?["status"].take();
    assert_eq!(status["state"]["lineage"], lineage);
    assert_eq!(status["holds"][0]["user"], "carol");
    assert_eq!(keeper.plugin("state adopt")?, "");
    Ok(())
}

#[test]
fn a_state_in_a_terminating_namespace_can_be_unlocked() -> Result<()> {
    let bench = Bench::open()?;
    let tenant = Namespace::without_release(&bench, "locked")?;
    let system = install(&bench, &[&tenant])?;
    let _operator = Operator::start(&system, &[])?;
    let source = json!({"inline": {"files": {"main.tf": "resource \"terraform_data\" \"a\" {}"}}});
    tenant.apply_workspace(APP, &json!({"source": source, "approval": {"policy": "Auto"}}))?;
    tenant.wait_reason(APP, "Applied")?;
    lock(&tenant, "tfstate-default-app")?;
    // Otherwise, the Workspace could be gone before the command runs.
    let finalizer = json!([{"op": "add", "path": "/metadata/finalizers/-", "value": "example.com/wait"}]);
    run(
        &tenant,
        &format!("patch workspace {APP} --type=json --patch={finalizer}"),
    )?;
    delete(&tenant)?;

    let admin = User::new(&tenant, "admin");
    eventually("the namespace accepts no objects", || {
        Ok(run(&tenant, "create configmap probe --dry-run=server").is_err())
    })?;
    assert_fails(
        admin.plugin(&format!("cancel {APP} {AS_ADMIN}")),
        "is being deleted",
    );
    let unlock = |id: &str| admin.plugin(&format!("force-unlock {APP} {id} {AS_ADMIN}"));
    assert_fails(unlock("other"), "The lock has the ID");
    assert!(!run(&system, "get secrets --output=name")?.contains("tfstate-"));
    assert!(unlock("left-behind")?.contains("Released the lock"));
    tenant.patch(APP, &json!({"metadata": {"finalizers": null}}))?;
    wait_deleted(&tenant)?;
    assert!(run(&system, "get secrets --output=name")?.contains("tfstate-default-retained-"));
    Ok(())
}

#[test]
fn terraform_workspaces_that_are_not_dns_names_are_stored_read_and_adopted() -> Result<()> {
    let bench = Bench::open()?;
    let (old, new) = (
        Namespace::without_release(&bench, "names-old")?,
        Namespace::without_release(&bench, "names-new")?,
    );
    let system = install(&bench, &[&old, &new])?;
    let _operator = Operator::start(&system, &[])?;
    let spec = |workspace: &str, module: &str| {
        json!({
            "source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"},
            "terraformWorkspace": workspace, "state": {"secretSuffix": APP},
        })
    };
    let module = "resource \"terraform_data\" \"a\" {}\noutput \"name\" { value = terraform.workspace }";
    let reader = "data \"terraform_remote_state\" \"a\" {\nbackend = \"kubernetes\"\nworkspace = \"PROD-EU\"\n\
                  config = { secret_suffix = \"app\" }\n}\noutput \"name\" { value = data.terraform_remote_state.a.outputs.name }";
    for (name, workspace, module, expected) in [
        ("a", "prod-eu", module, "prod-eu"),
        ("b", "prod_eu", module, "prod_eu"),
        ("c", "PROD-EU", module, "PROD-EU"),
        ("d", &"a@".repeat(45), reader, "PROD-EU"),
    ] {
        old.apply_workspace(name, &spec(workspace, module))?;
        old.wait_reason(name, "Applied")?;
        let pull = format!(
            "state pull --namespace {} --workspace {workspace} --suffix {APP}",
            old.name
        );
        let state: Value = serde_json::from_str(&process::output(bench.cli().args(pull.split(' ')))?)?;
        assert_eq!(state["outputs"]["name"]["value"], expected);
    }
    assert!(old.get("secret", "tfstate-prod-eu-app")?.is_some());
    let state = old.workspace("b")?["status"]["state"].take();
    delete(&old)?;
    wait_deleted(&old)?;

    let admin = User::new(&new, "admin");
    let listed = admin.plugin(&format!("state adopt {APP} {AS_ADMIN}"))?;
    let origin = format!("{}/{} ", old.name, state["secret"].as_str().unwrap_or_default());
    let line = listed.lines().find(|line| line.starts_with(&origin));
    let source = line.and_then(|line| line.split_once("--from ")?.1.split(' ').next());
    let source = source.with_context(|| format!("the state is not listed:\n{listed}"))?;
    admin.plugin(&format!(
        "state adopt {APP} --from {source} --allow-missing {AS_ADMIN}"
    ))?;
    new.apply_workspace(APP, &spec("prod_eu", module))?;
    assert_eq!(
        new.wait_reason(APP, "NoChanges")?["status"]["state"]["lineage"],
        state["lineage"]
    );
    Ok(())
}
