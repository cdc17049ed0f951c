//! Updating, replacing and destroying resources. The destroy plan of a deleted Workspace follows the same approval policy.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, reason};
use serde_json::{Value, json};

use crate::kiln;

const MODULE: &str = r#"
variable "size" {
  type = number
}
variable "clay" {
  type = string
}
variable "lids" {
  type    = set(string)
  default = []
}
resource "kiln_pot" "base" {
  name = "base"
  size = var.size
  clay = var.clay
}
resource "kiln_pot" "lid" {
  for_each = var.lids
  name     = each.key
  glaze    = kiln_pot.base.id
}
"#;

fn kiln_manifest(namespace: &Namespace, size: i64, clay: &str, lids: &[&str], spec: &Value) -> String {
    let mut spec = spec.clone();
    spec["variables"] = json!([
        {"name": "size", "value": size},
        {"name": "clay", "value": clay},
        {"name": "lids", "value": lids},
    ]);
    kiln::workspace(namespace, MODULE, spec)
}

/// Applies the manifest, waits until its plan is applied, and asserts that the plan's summary is `changes`.
fn apply_and_wait(namespace: &Namespace, manifest: &str, changes: &str) -> Result<Value> {
    namespace.apply(manifest)?;
    let generation = namespace.workspace(kiln::NAME)?["metadata"]["generation"].clone();
    let workspace = namespace.wait(kiln::NAME, &format!("{changes} is applied"), |workspace| {
        let done = workspace["status"]["observedGeneration"] == generation
            && workspace["status"]["plan"]["standing"] == "Applied"
            && condition(workspace, "Ready").as_deref() == Some("True");
        done.then(|| workspace.clone())
    })?;
    assert_eq!(workspace["status"]["plan"]["summary"]["text"], changes);
    Ok(workspace)
}

// Guards: guarantee every-change-is-intended, guarantee ordinary-work-needs-no-approval
#[test]
fn resources_are_updated_replaced_and_destroyed_with_their_workspace() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "lifecycle")?;
    let _operator = Operator::start(&namespace, &[])?;
    let world = &namespace.world;
    let spec = json!({"approval": {"policy": "Auto"}, "deletionPolicy": "Destroy"});

    apply_and_wait(
        &namespace,
        &kiln_manifest(&namespace, 1, "red", &["a", "b"], &spec),
        "+3 ~0 -0",
    )?;
    assert_eq!(world.pots()?, ["pot-a-1", "pot-b-1", "pot-base-1"]);
    apply_and_wait(
        &namespace,
        &kiln_manifest(&namespace, 2, "red", &["a", "b"], &spec),
        "+0 ~1 -0",
    )?;
    assert_eq!(world.pot("pot-base-1")?["attributes"]["size"], 2);

    // The replacement has a new ID, which updates one lid. The other lid is removed from the configuration.
    let workspace = apply_and_wait(
        &namespace,
        &kiln_manifest(&namespace, 2, "white", &["a"], &spec),
        "+1 ~1 -2",
    )?;
    assert_eq!(workspace["status"]["plan"]["summary"]["replaces"], 1);
    assert_eq!(world.pots()?, ["pot-a-1", "pot-base-2"]);
    assert_eq!(world.pot("pot-a-1")?["attributes"]["glaze"], "pot-base-2");

    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    namespace.wait_gone(kiln::NAME)?;
    assert_eq!(world.pots()?, Vec::<String>::new());
    // The state Secret and its Lease are deleted too.
    for (kind, name) in [
        ("secret", "tfstate-default-pots"),
        ("lease", "lock-tfstate-default-pots"),
    ] {
        assert!(namespace.get(kind, name)?.is_none(), "{kind} {name}");
    }
    Ok(())
}

#[test]
fn a_destroy_needs_approval_to_remove_missing_resources_from_the_state() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "gone")?;
    let _operator = Operator::start(&namespace, &[])?;
    let spec = json!({"approval": {"policy": "Manual"}, "deletionPolicy": "Destroy"});
    namespace.apply(&kiln_manifest(&namespace, 1, "red", &[], &spec))?;
    let create_digest = namespace.pending(kiln::NAME, "")?;
    namespace.approve(kiln::NAME, &create_digest)?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    namespace.world.break_pot("pot-base-1")?;
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    // The plan has nothing to destroy. It still needs approval, because wrong credentials would give the same result.
    let destroy_digest = namespace.pending(kiln::NAME, &create_digest)?;
    let workspace = namespace.workspace(kiln::NAME)?;
    assert_eq!(
        workspace["status"]["plan"]["summary"]["text"],
        "+0 ~0 -0, 1 not found"
    );
    let warnings = workspace["status"]["plan"]["warnings"].to_string();
    assert!(warnings.contains("did not find kiln_pot.base"), "{warnings}");
    assert!(namespace.get("secret", "tfstate-default-pots")?.is_some());
    namespace.approve(kiln::NAME, &destroy_digest)?;
    namespace.wait_gone(kiln::NAME)?;
    for (kind, name) in [
        ("secret", "tfstate-default-pots"),
        ("lease", "lock-tfstate-default-pots"),
    ] {
        assert!(namespace.get(kind, name)?.is_none(), "{kind} {name}");
    }
    Ok(())
}

#[test]
fn mode_destroy_keeps_the_workspace() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "mode")?;
    let _operator = Operator::start(&namespace, &[])?;
    let auto = json!({"approval": {"policy": "Auto"}});
    apply_and_wait(
        &namespace,
        &kiln_manifest(&namespace, 1, "red", &["a"], &auto),
        "+2 ~0 -0",
    )?;

    // `PlanOnly` never applies a plan.
    let mut plan_only = auto.clone();
    plan_only["mode"] = json!("PlanOnly");
    namespace.apply(&kiln_manifest(&namespace, 9, "red", &["a"], &plan_only))?;
    namespace.wait(kiln::NAME, "the plan is shown", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("PlanOnly")).then_some(())
    })?;
    assert_eq!(namespace.world.pot("pot-base-1")?["attributes"]["size"], 1);

    let mut destroy = auto.clone();
    destroy["mode"] = json!("Destroy");
    namespace.apply(&kiln_manifest(&namespace, 1, "red", &["a"], &destroy))?;
    namespace.wait(kiln::NAME, "all resources are destroyed", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("Destroyed")).then_some(())
    })?;
    assert_eq!(namespace.world.pots()?, Vec::<String>::new());

    // No run starts until the Workspace is resumed.
    let mut suspended = auto.clone();
    suspended["suspend"] = json!(true);
    namespace.apply(&kiln_manifest(&namespace, 1, "red", &["a"], &suspended))?;
    namespace.wait(kiln::NAME, "the Workspace is suspended", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("Suspended")).then_some(())
    })?;
    assert_eq!(namespace.world.pots()?, Vec::<String>::new());
    apply_and_wait(
        &namespace,
        &kiln_manifest(&namespace, 1, "red", &["a"], &auto),
        "+2 ~0 -0",
    )?;
    assert_eq!(namespace.world.pots()?, ["pot-a-2", "pot-base-2"]);
    Ok(())
}
