//! Operations, as users with the chart's roles request them.

use anyhow::{Context, Result};
use ashlar_e2e::{Namespace, eventually, message};
use serde_json::{Value, json};

use crate::{
    kiln::{self, NAME},
    team::{Team, assert_fails},
};

const POTS: &str = r#"
resource "kiln_pot" "a" { name = "a" }
resource "kiln_pot" "b" { name = "b" }
"#;

fn start(prefix: &str, module: &str, spec: Value) -> Result<Team> {
    let team = Team::new(prefix, &[])?;
    team.grant("admin", "state-admin")?;
    team.namespace
        .apply(&kiln::workspace(&team.namespace, module, spec))?;
    Ok(team)
}

fn addresses(namespace: &Namespace) -> Result<String> {
    let arguments = ["state", "list", "--namespace", &namespace.name, "--suffix", NAME];
    let text = ashlar_testkit::process::output(namespace.bench.cli().args(arguments))?;
    Ok(Vec::from_iter(text.split_whitespace()).join(" "))
}

fn wait_phase(namespace: &Namespace, name: &str, phase: &str) -> Result<String> {
    let status = || {
        Ok::<_, anyhow::Error>(namespace.get("operation", name)?.context("no Operation")?["status"].take())
    };
    eventually(&format!("{name} is {phase}"), || Ok(status()?["phase"] == phase))?;
    Ok(status()?["message"].as_str().unwrap_or_default().to_owned())
}

fn created_name(output: &str) -> &str {
    output
        .trim_start_matches("operation.ashlar.dev/")
        .trim_end_matches(" created\n")
}

fn manifest(name: &str, mut spec: Value) -> String {
    spec["workspace"] = json!(NAME);
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Operation", "metadata": {"name": name}, "spec": spec}).to_string()
}

/// The chart's roles grant the verbs `resolve` and `import` together, so `carol` gets a role with only the first.
fn check_import_by_resolution(team: &Team) -> Result<()> {
    let api_version = "rbac.authorization.k8s.io/v1";
    let role = json!({
        "apiVersion": api_version, "kind": "Role", "metadata": {"name": "resolver"},
        "rules": [{"apiGroups": ["ashlar.dev"], "resources": ["workspaces"], "verbs": ["resolve"]}],
    });
    let binding = json!({
        "apiVersion": api_version, "kind": "RoleBinding", "metadata": {"name": "resolver"},
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "resolver"},
        "subjects": [{"kind": "User", "name": "carol"}],
    });
    team.namespace.apply_all([role, binding])?;

    let resolve = |user: &str, field: &str, value: Value| {
        let spec = json!({"type": "Resolve", "requester": user, "address": "kiln_pot.a", field: value});
        team.user(user)
            .kubectl("create --dry-run=server -f -", &manifest("resolution", spec))
    };
    eventually("carol may resolve a change without an import", || {
        Ok(resolve("carol", "absent", json!(true)).is_ok())
    })?;

    assert_fails(
        resolve("carol", "importID", json!("pot-a-1")),
        "also needs the verb import",
    );
    resolve("author", "importID", json!("pot-a-1")).map(drop)
}

// Guards: guarantee a-valid-operation-succeeds, admission identity-operations/verb
#[test]
fn the_state_is_edited_and_restored_from_its_history() -> Result<()> {
    let auto = json!({"approval": {"policy": "Auto"}, "suspend": true});
    let team = start("edit", POTS, json!({"approval": {"policy": "Auto"}}))?;
    let (namespace, author, admin) = (&team.namespace, team.user("author"), team.user("admin"));
    let serial = namespace.wait_reason(NAME, "Applied")?["status"]["state"]["serial"].take();
    namespace.apply(&kiln::workspace(
        namespace,
        &POTS.replace(r#""kiln_pot" "a""#, r#""kiln_pot" "c""#),
        auto,
    ))?;

    author.plugin("state mv pots kiln_pot.a kiln_pot.c")?;
    author.plugin("state rm pots kiln_pot.b")?;
    assert_eq!(addresses(namespace)?, "kiln_pot.c");
    assert_fails(
        author.plugin("state rm pots kiln_pot.b"),
        "No resource instance in the state matches",
    );
    assert_fails(
        author.plugin("import pots kiln_pot.b missing"),
        "There is no kiln_pot",
    );
    assert_fails(
        author.plugin("import pots kiln_pot.c pot-b-1"),
        "already in the state",
    );
    author.plugin("import pots kiln_pot.b pot-b-1")?;
    author.plugin("taint pots kiln_pot.b")?;
    assert_fails(
        admin.plugin(&format!("state restore pots {serial}")),
        "The available serials are",
    );
    author.plugin("taint pots kiln_pot.c")?;
    author.plugin("untaint pots kiln_pot.c")?;
    author.plugin("resume pots")?;
    let workspace = namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1", "pot-b-2"]);
    assert_eq!(
        workspace["status"]["stateHistory"].as_array().map(Vec::len),
        Some(3)
    );

    // The history also replaces a state Secret that was deleted.
    author.plugin("suspend pots")?;
    author.plugin("state rm pots kiln_pot.c")?;
    let latest = workspace["status"]["state"]["serial"].to_string();
    eventually("the history is listed", || {
        Ok(author
            .plugin("state history pots")?
            .contains(&format!("\n{latest} ")))
    })?;
    namespace.kubectl(&["delete", "secret", "tfstate-default-pots"])?;
    author.plugin("resume pots")?;
    namespace.wait_reason(NAME, "Unreadable")?;
    assert_fails(
        author.plugin(&format!("state restore pots {latest}")),
        "needs the verb restore-state",
    );
    admin.plugin(&format!("state restore pots {latest}"))?;
    namespace.wait_reason(NAME, "NoChanges")?;
    assert_eq!(addresses(namespace)?, "kiln_pot.b kiln_pot.c");
    assert_eq!(namespace.world.pots()?, ["pot-a-1", "pot-b-2"]);
    Ok(())
}

// Guards: guarantee a-valid-operation-succeeds, admission identity-operations/requester
// Guards: admission identity-operations/verb
// Guards: admission identity-operations/import
#[test]
fn an_edit_passes_the_gate_and_runs_once() -> Result<()> {
    let team = start("gated", POTS, json!({}))?;
    let (namespace, author, bob) = (&team.namespace, team.user("author"), team.user("bob"));
    let decide = |user: &str, verb: &str| {
        team.user(user).plugin(&format!(
            "{verb} pots --digest {} --yes",
            namespace.pending(NAME, "")?
        ))
    };
    decide("bob", "approve")?;
    namespace.wait_reason(NAME, "Applied")?;
    let remove = json!({"type": "StateRemove", "requester": "author", "address": "kiln_pot.b"});
    assert_fails(
        team.user("carol").plugin("taint pots kiln_pot.a"),
        "needs the verb taint",
    );
    check_import_by_resolution(&team)?;
    assert_fails(
        team.user("admin")
            .kubectl("create -f -", &manifest("forged", remove.clone())),
        "must be your own username",
    );
    assert_fails(
        author.kubectl(
            "create -f -",
            &manifest("bare", json!({"type": "Import", "requester": "author"})),
        ),
        "importID is required",
    );

    let rules = json!([
        {"name": "keep", "effect": "Deny", "changes": {"actions": ["forget"]}, "expression": "change.name == 'a'"},
        {"name": "peer", "effect": "RequireApproval", "require": {"excludeAuthor": true}},
    ]);
    team.set_policy(json!({"rules": rules}))?;
    assert_fails(author.plugin("state rm pots kiln_pot.a"), "keep");
    let rejected = author.plugin("taint pots kiln_pot.a")?;
    decide("bob", "reject")?;
    assert!(wait_phase(namespace, created_name(&rejected), "Failed")?.contains("bob"));
    let withdrawn = author.plugin("taint pots kiln_pot.a")?;
    author.kubectl(&format!("delete operation {}", created_name(&withdrawn)), "")?;
    namespace.wait_reason(NAME, "NoChanges")?;

    author.plugin("suspend pots")?;
    author.kubectl("create -f -", &manifest("once", remove.clone()))?;
    wait_phase(namespace, "once", "AwaitingApproval")?;
    namespace.pending(NAME, "")?;
    assert!(
        bob.plugin("plan pots")?
            .contains("kiln_pot.b will no longer be managed")
    );
    assert_fails(
        namespace.kubectl(&[
            "patch",
            "operation",
            "once",
            "--type=merge",
            r#"-p={"spec":{"address":"a.b"}}"#,
        ]),
        "cannot be changed",
    );
    team.grant("author", "approver")?;
    assert_fails(decide("author", "approve"), "does not count");
    assert_eq!(addresses(namespace)?, "kiln_pot.a kiln_pot.b");
    decide("bob", "approve")?;
    wait_phase(namespace, "once", "Succeeded")?;
    assert_eq!(addresses(namespace)?, "kiln_pot.a");
    assert_eq!(
        team.applies()?[1]["spec"]["approval"]["approvers"][0]["username"],
        "bob"
    );

    // Neither a backup nor the original manifest repeats an Operation, even one that failed.
    let backup = namespace.kubectl(&["get", "operations", "--output=json"])?;
    namespace.kubectl(&["delete", "operations", "--all"])?;
    author.kubectl("create -f -", &manifest("once", remove))?;
    assert!(wait_phase(namespace, "once", "Skipped")?.contains("already changed the state"));
    namespace.kubectl(&["delete", "operation", "once"])?;
    namespace
        .bench
        .kubectl_with(&["create", "--filename=-"], &backup)?;
    for name in ["once", created_name(&rejected)] {
        assert!(wait_phase(namespace, name, "Skipped")?.contains("restored copy"));
    }

    let binding = team.chart_object("identity-operations");
    namespace.kubectl(&["delete", "validatingadmissionpolicybinding", &binding])?;
    assert_fails(
        author.plugin("taint pots kiln_pot.a"),
        "The requester is not verified",
    );
    Ok(())
}

// Guards: guarantee a-cancellation-lasts
#[test]
fn a_lock_is_released_and_a_run_is_cancelled() -> Result<()> {
    let module = r#"
resource "kiln_pot" "slow" { name = "slow" }
resource "kiln_pot" "after" { name = kiln_pot.slow.id }
"#;
    let team = start(
        "cancel",
        module,
        json!({"approval": {"policy": "Auto"}, "suspend": true}),
    )?;
    let (namespace, author, admin) = (&team.namespace, team.user("author"), team.user("admin"));
    // The state Secret does not exist, so Terraform could not release this lock.
    let lease = json!({
        "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
        "metadata": {"name": "lock-tfstate-default-pots"}, "spec": {"holderIdentity": "left-behind"},
    });
    namespace.apply(&lease.to_string())?;
    namespace.world.block("create", "slow")?;
    author.plugin("resume pots")?;
    assert!(
        message(&namespace.wait_reason(NAME, "LockHeld")?, "Ready")
            .contains(&format!("force-unlock -n {} pots left-behind", namespace.name))
    );
    let idle = author.output("ashlar cancel pots", "")?;
    let note = String::from_utf8(idle.stderr)?;
    assert!(
        idle.status.success() && note.contains("No plan or apply is in progress"),
        "{note}"
    );
    assert_fails(
        author.plugin("force-unlock pots left-behind"),
        "needs the verb force-unlock",
    );
    assert_fails(admin.plugin("force-unlock pots other"), "The lock has the ID");
    admin.plugin("force-unlock pots left-behind")?;

    namespace.world.wait_blocked("create", "slow")?;
    author.cancel_blocked_apply(NAME)?;
    namespace.wait_reason(NAME, "Cancelled")?;
    assert_eq!(namespace.world.pots()?, ["pot-slow-1"]);
    author.plugin("reconcile pots")?;
    namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(namespace.world.count("start", "create", "")?, 2);
    Ok(())
}

#[test]
fn an_operation_waits_for_its_workspace_and_fails_with_it() -> Result<()> {
    let team = start("orphan", POTS, json!({"deletionPolicy": "Retain"}))?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    let digest = namespace.pending(NAME, "")?;
    team.user("bob")
        .plugin(&format!("approve pots --digest {digest} --yes"))?;
    namespace.wait_reason(NAME, "Applied")?;
    let remove = json!({"type": "StateRemove", "requester": "author", "address": "kiln_pot.b"});
    author.kubectl("create -f -", &manifest("accepted", remove.clone()))?;
    wait_phase(namespace, "accepted", "AwaitingApproval")?;
    namespace.kubectl(&["delete", "workspace", NAME])?;
    assert!(wait_phase(namespace, "accepted", "Failed")?.contains("was deleted"));

    author.kubectl("create -f -", &manifest("early", remove))?;
    assert!(wait_phase(namespace, "early", "Pending")?.contains("does not exist"));
    namespace.apply(&kiln::workspace(namespace, POTS, json!({})))?;
    wait_phase(namespace, "early", "AwaitingApproval").map(drop)
}
