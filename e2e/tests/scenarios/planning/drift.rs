//! Drift: its condition, modes and ignore rules, and the periodic check of a pending plan.

use anyhow::Result;
use ashlar_e2e::{Namespace, condition, message};
use serde_json::{Value, json};

use crate::{kiln, team::Team};

/// Creates or updates a Workspace. `NAME` in the module is replaced with its name.
fn write(namespace: &Namespace, name: &str, module: &str, spec: Value) -> Result<()> {
    let mut workspace: Value =
        serde_json::from_str(&kiln::workspace(namespace, &module.replace("NAME", name), spec))?;
    workspace["metadata"]["name"] = json!(name);
    namespace.apply(&workspace.to_string())
}

fn set_glaze(namespace: &Namespace, id: &str, glaze: &str) -> Result<()> {
    let mut pot = namespace.world.pot(id)?;
    pot["attributes"]["glaze"] = json!(glaze);
    namespace.world.put_pot(id, &pot)
}

fn replan(namespace: &Namespace, name: &str) -> Result<Value> {
    namespace.request(name, "again")?;
    namespace.wait(name, "the request is handled", |workspace| {
        let is_settled = condition(workspace, "Ready")? != "Unknown";
        (is_settled && workspace["status"]["lastHandledReconcileAt"] == "again").then(|| workspace.clone())
    })
}

const POT: &str = r#"
resource "kiln_pot" "a" {
  name  = "NAME"
  glaze = "blue"
}"#;

#[test]
fn a_rule_that_matches_nothing_causes_a_warning() -> Result<()> {
    let team = Team::new("drift-typo", &[])?;
    for (name, address, warns) in [("typo", "kiln_pot.aa", true), ("valid", "kiln_pot.a", false)] {
        write(
            &team.namespace,
            name,
            POT,
            json!({"driftDetection": {"ignore": [{"address": address}]}}),
        )?;
        team.namespace.pending(name, "")?;
        let status = team.namespace.workspace(name)?["status"].to_string();
        assert_eq!(status.contains("matches no resource instance"), warns, "{status}");
    }
    Ok(())
}

// Guards: guarantee reported-drift-stays
#[test]
fn drift_is_corrected_reported_or_ignored() -> Result<()> {
    let team = Team::new("drift", &[])?;
    let namespace = &team.namespace;
    let spec = |detection: Value| json!({"approval": {"policy": "Auto"}, "driftDetection": detection});
    let ignore = json!([{"address": "kiln_pot.*", "attributes": ["glaze"]}]);
    let cases = [
        ("corrected", json!({})),
        ("reported", json!({"mode": "Report"})),
        ("edited", json!({"mode": "Report"})),
        ("ignored", json!({"ignore": ignore})),
        ("disabled", json!({"mode": "Disabled"})),
    ];
    for (name, detection) in &cases {
        write(namespace, name, POT, spec(detection.clone()))?;
    }
    for (name, _) in &cases {
        let workspace = namespace.wait_reason(name, "Applied")?;
        let is_checked = *name != "disabled";
        assert_eq!(
            condition(&workspace, "Drifted").as_deref(),
            is_checked.then_some("False")
        );
        assert_eq!(workspace["status"]["nextRunAt"].is_string(), is_checked);
        set_glaze(namespace, &format!("pot-{name}-1"), "red")?;
    }
    let glaze = |name: &str| {
        Ok::<_, anyhow::Error>(namespace.world.pot(&format!("pot-{name}-1"))?["attributes"]["glaze"].take())
    };
    let states =
        |workspace: &Value| ["Ready", "Drifted"].map(|ty| condition(workspace, ty).unwrap_or_default());
    assert_eq!(states(&replan(namespace, "ignored")?), ["True", "False"]);
    for name in ["reported", "edited"] {
        let workspace = replan(namespace, name)?;
        assert_eq!(states(&workspace), ["True", "True"]);
        assert_eq!(
            message(&workspace, "Drifted"),
            "1 resource changed outside Ashlar: kiln_pot.a (glaze)."
        );
    }
    assert_eq!(
        team.user("viewer").plugin("drift")?,
        "TYPE       ATTRIBUTE   RESOURCES   WORKSPACES\nkiln_pot   glaze       2           edited,reported\n"
    );
    assert_eq!([glaze("ignored")?, glaze("reported")?], ["red", "red"]);

    namespace.request("corrected", "again")?;
    let digest = namespace.workspace("reported")?["status"]["plan"]["digest"].take();
    team.user("bob").plugin(&format!(
        "approve reported --digest {} --yes",
        digest.as_str().unwrap_or_default()
    ))?;
    // A change to the configuration is applied as usual.
    write(
        namespace,
        "edited",
        &POT.replace("blue", "green"),
        spec(json!({"mode": "Report"})),
    )?;
    for (name, expected) in [("corrected", "blue"), ("reported", "blue"), ("edited", "green")] {
        ashlar_e2e::eventually("the drift is gone", || Ok(glaze(name)? == expected))?;
        assert_eq!(
            states(&namespace.wait_reason(name, "Applied")?),
            ["True", "False"]
        );
    }
    Ok(())
}

#[test]
fn a_pending_plan_is_checked_at_each_interval() -> Result<()> {
    let team = Team::new("recheck", &[])?;
    let namespace = &team.namespace;
    let volatile = r#"
resource "terraform_data" "time" { input = plantimestamp() }"#;
    let dependent = format!("{POT}\nresource \"kiln_pot\" \"b\" {{ name = kiln_pot.a.id }}");
    for name in ["stale", "reverted"] {
        write(
            namespace,
            name,
            POT,
            json!({"approval": {"policy": "Auto"}, "interval": "24h"}),
        )?;
    }
    write(namespace, "volatile", volatile, json!({"interval": "30s"}))?;
    namespace.wait_reason("stale", "Applied")?;
    write(
        namespace,
        "stale",
        &dependent,
        json!({"approval": {"policy": "Manual"}, "interval": "30s"}),
    )?;
    let (stale, unchanged) = (
        namespace.pending("stale", "")?,
        namespace.pending("volatile", "")?,
    );
    let first_check = namespace.workspace("volatile")?["status"]["nextRunAt"].take();
    namespace.world.break_pot("pot-stale-1")?;

    namespace.wait_reason("reverted", "Applied")?;
    write(
        namespace,
        "reverted",
        "{",
        json!({"approval": {"policy": "Auto"}, "interval": "24h"}),
    )?;
    namespace.wait_reason("reverted", "InvalidConfiguration")?;
    write(
        namespace,
        "reverted",
        POT,
        json!({"approval": {"policy": "Auto"}, "interval": "24h"}),
    )?;
    assert_eq!(
        condition(&namespace.wait_reason("reverted", "NoChanges")?, "Planned").as_deref(),
        Some("True")
    );
    set_glaze(namespace, "pot-reverted-1", "red")?;
    namespace.patch("reverted", &json!({"spec": {"interval": "30s"}}))?;

    namespace.pending("stale", &stale)?;
    assert!(message(&namespace.workspace("stale")?, "Drifted").contains("kiln_pot.a (deleted)"));
    namespace.wait("volatile", "the plan was checked", |workspace| {
        (workspace["status"]["nextRunAt"] != first_check).then_some(())
    })?;
    namespace.approve("volatile", &unchanged)?;
    namespace.wait("volatile", "the reviewed plan is applied", |workspace| {
        (workspace["status"]["lastAppliedPlan"] == unchanged).then_some(())
    })?;
    namespace.wait_reason("reverted", "Applied").map(drop)
}
