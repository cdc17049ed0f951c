//! The health table in `docs/gitops.md`. The scenario in `argocd.rs` covers suspension and deletion.

use anyhow::Result;
use ashlar_e2e::condition;
use serde_json::{Value, json};

use super::{
    evaluator::assert_health,
    watch::{Watch, plan_digest},
};
use crate::{
    kiln::{self, NAME},
    team::Team,
};

const MODULE: &str = r#"
variable "glaze" { default = "blue" }
data "kiln_echo" "glaze" { input = var.glaze }
resource "kiln_pot" "a" {
  name  = "a"
  glaze = var.glaze
}
"#;

#[test]
fn kstatus_and_argo_cd_report_each_situation() -> Result<()> {
    let team = Team::new("health", &[])?;
    let (namespace, world) = (&team.namespace, &team.namespace.world);
    let set_spec = |spec: Value| namespace.patch(NAME, &json!({"spec": spec}));
    let set_glaze = |glaze: &str| set_spec(json!({"variables": [{"name": "glaze", "value": glaze}]}));

    // The status omits a run that ends within two seconds, so the first plan and the first apply are blocked.
    world.block("read_data", "blue")?;
    let created: Value = serde_json::from_str(&namespace.bench.kubectl_with(
        &["--namespace", &namespace.name, "create", "-o", "json", "-f", "-"],
        &kiln::workspace(namespace, MODULE, json!({"retryInterval": "1s"})),
    )?)?;
    assert_health(&created, "InProgress", "Progressing", "Waiting for the operator")?;
    let watch = Watch::start(namespace, &created)?;
    // Waits for a reason of `Ready`, which Argo CD's message must name.
    let expect = |reason: &str, kstatus: &str, argo: &str| -> Result<Value> {
        let workspace = watch.reason(reason)?;
        assert_health(&workspace, kstatus, argo, reason)?;
        Ok(workspace)
    };

    expect("Planning", "InProgress", "Progressing")?;
    world.release()?;
    let first = expect("AwaitingApproval", "InProgress", "Suspended")?;
    assert_health(&first, "InProgress", "Suspended", plan_digest(&first)?)?;
    world.block("create", "a")?;
    namespace.approve(NAME, plan_digest(&first)?)?;
    expect("Applying", "InProgress", "Progressing")?;
    world.release()?;
    expect("Applied", "Current", "Healthy")?;

    set_spec(json!({"driftDetection": {"mode": "Report"}}))?;
    let mut pot = world.pot("pot-a-1")?;
    pot["attributes"]["glaze"] = json!("white");
    world.put_pot("pot-a-1", &pot)?;
    namespace.request(NAME, "drift")?;
    let drifted = watch.reason("DriftDetected")?;
    assert_health(&drifted, "Current", "Healthy", "kiln_pot.a (glaze)")?;

    set_glaze("red")?;
    let unobserved = watch.until("the spec changes", |workspace| {
        workspace["spec"]["variables"].is_array()
    })?;
    assert_health(
        &unobserved,
        "InProgress",
        "Progressing",
        "Waiting for the operator",
    )?;
    let update = expect("AwaitingApproval", "InProgress", "Suspended")?;

    world.faults(&json!([{"op": "update", "summary": "The kiln is cold"}]))?;
    namespace.approve(NAME, plan_digest(&update)?)?;
    expect("ApplyFailed", "InProgress", "Progressing")?;
    let after_failure = watch.reason("AwaitingApproval")?;
    assert_health(&after_failure, "InProgress", "Suspended", "The kiln is cold")?;

    team.user("bob").plugin(&format!("reject {NAME} -m no"))?;
    expect("ApprovalRejected", "Failed", "Degraded")?;

    world.faults(&json!([{"op": "plan_update", "summary": "The kiln is full"}]))?;
    set_glaze("green")?;
    for (failures, argo) in [(2, "Progressing"), (3, "Degraded")] {
        let failed = watch.until("a plan fails", |workspace| {
            workspace["status"]["failures"] == failures
        })?;
        assert_health(&failed, "InProgress", argo, "The kiln is full")?;
    }

    team.set_policy(
        json!({"rules": [{"name": "fixed", "effect": "Deny", "changes": {"actions": ["update"]}}]}),
    )?;
    world.faults(&json!([]))?;
    set_glaze("black")?;
    expect("PolicyDenied", "Failed", "Degraded")?;
    namespace.kubectl(&["delete", "planpolicy", &namespace.name])?;

    set_spec(json!({"mode": "PlanOnly"}))?;
    expect("PlanOnly", "InProgress", "Suspended")?;

    set_spec(json!({"source": {"inline": {"files": {"main.tf": "resource {"}}}}))?;
    expect("InvalidConfiguration", "Failed", "Degraded")?;

    // kstatus would report whichever of two contradicting conditions it reads first.
    for version in watch.versions()? {
        let is_true = |kind: &&str| condition(&version, kind).as_deref() == Some("True");
        let count = ["Ready", "Reconciling", "Stalled"]
            .into_iter()
            .filter(is_true)
            .count();
        assert!(count <= 1, "{:#}", version["status"]);
    }
    Ok(())
}

/// A Workspace with these conditions, each written as `TYPE=STATUS/REASON`, and with several earlier failures.
fn with_conditions(conditions: &str) -> Value {
    let conditions: Vec<Value> = conditions
        .split(' ')
        .map(|text| {
            let parts: Vec<&str> = text.split(['=', '/']).collect();
            json!({
                "type": parts[0], "status": parts[1], "reason": parts[2], "message": format!("from {}", parts[0]),
                "observedGeneration": 1,
            })
        })
        .collect();
    json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"generation": 1}, "spec": {},
        "status": {
            "observedGeneration": 1, "conditions": conditions, "failures": 5, "lastFailure": {"reason": "PlanFailed"},
        },
    })
}

#[test]
fn other_reasons_have_the_documented_health() -> Result<()> {
    let check = |conditions, kstatus, argo, message| {
        assert_health(&with_conditions(conditions), kstatus, argo, message)
    };
    check(
        "Ready=True/DriftDetected Drifted=True/DriftDetected",
        "Current",
        "Healthy",
        "from Drifted",
    )?;
    check(
        "Ready=True/NoChanges Drifted=False/NoDriftDetected",
        "Current",
        "Healthy",
        "from Ready",
    )?;
    check(
        "Ready=False/DependencyNotReady Reconciling=True/Progressing",
        "InProgress",
        "Progressing",
        "DependencyNotReady",
    )?;
    check(
        "Ready=False/DependencyCycle Stalled=True/DependencyCycle",
        "Failed",
        "Degraded",
        "DependencyCycle",
    )?;
    check(
        "Ready=False/AwaitingWindow",
        "InProgress",
        "Suspended",
        "AwaitingWindow",
    )?;
    check(
        "Ready=Unknown/Planning Reconciling=True/Progressing",
        "InProgress",
        "Progressing",
        "Planning",
    )?;
    check("Ready=False/Frozen", "InProgress", "Suspended", "Frozen")?;
    check("Ready=Unknown/Suspended", "InProgress", "Suspended", "Suspended")?;
    check(
        "Ready=False/UncertainChanges",
        "InProgress",
        "Degraded",
        "UncertainChanges",
    )
}

#[test]
fn a_workspace_is_healthy_while_it_awaits_a_prune_by_its_own_application() -> Result<()> {
    for (reason, generation, argo) in [
        ("AwaitingHandover", 1, "Healthy"),
        ("DependencyNotReady", 1, "Healthy"),
        ("AwaitingHandover", 0, "Progressing"),
        ("Unreadable", 1, "Progressing"),
    ] {
        let mut workspace = with_conditions(&format!(
            "AwaitingPrune=True/AwaitingHandover Ready=False/{reason}"
        ));
        workspace["status"]["conditions"][0]["observedGeneration"] = json!(generation);
        assert_health(&workspace, "InProgress", argo, reason)?;
    }
    let copy = with_conditions("Ready=False/AwaitingHandover");
    assert_health(&copy, "InProgress", "Progressing", "AwaitingHandover")
}
