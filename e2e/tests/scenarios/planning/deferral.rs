//! Deferred changes: a module that needs several plans is applied in rounds, and each round follows the approval policy.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, reason};
use serde_json::json;

use crate::kiln;

const ROUNDS: &str = r#"
resource "kiln_pot" "site" { name = "site" }
provider "kiln" {
  alias  = "inner"
  region = kiln_pot.site.id
}
resource "kiln_pot" "inner" {
  provider = kiln.inner
  name     = "inner"
}
resource "kiln_pot" "each" {
  for_each = toset([kiln_pot.inner.id])
  name     = "each"
}
"#;

#[test]
fn each_round_waits_for_its_own_approval() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "rounds")?;
    let _operator = Operator::start(&namespace, &[])?;
    let spec = json!({"plan": {"allowDeferral": true}});
    namespace.apply(&kiln::workspace(&namespace, ROUNDS, spec))?;
    let each = json!({"address": "kiln_pot.each[*]", "reason": "instance_count_unknown"});
    let inner = json!({"address": "kiln_pot.inner", "reason": "provider_config_unknown"});
    let rounds = [
        ("+1 ~0 -0, 2 deferred", json!([each, inner])),
        ("+1 ~0 -0, 1 deferred", json!([each])),
        ("+1 ~0 -0", json!(null)),
    ];
    let mut digest = String::new();
    for (created, (text, deferred)) in rounds.into_iter().enumerate() {
        digest = namespace.pending(kiln::NAME, &digest)?;
        let status = &namespace.workspace(kiln::NAME)?["status"];
        assert_eq!(status["plan"]["summary"]["text"], text);
        assert_eq!(status["plan"]["deferred"], deferred);
        assert_eq!(
            status["conditions"].to_string().contains("are deferred"),
            !deferred.is_null()
        );
        assert_eq!(namespace.world.pots()?.len(), created);
        namespace.approve(kiln::NAME, &digest)?;
    }
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(namespace.world.count("start", "create", "")?, 3);
    // A process that applied a round never plans the next. The count covers three applies, two planning processes, and the
    // process that deferred.
    assert!(namespace.world.count("start", "configure", "")? >= 6);
    Ok(())
}

#[test]
fn a_workspace_with_deferred_changes_is_not_ready_and_can_be_destroyed() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "deferred")?;
    let _operator = Operator::start(&namespace, &[])?;
    let module = format!("{ROUNDS}resource \"kiln_gate\" \"g\" {{\n  name = \"g\"\n  wait = true\n}}\n");
    let spec =
        json!({"plan": {"allowDeferral": true}, "approval": {"policy": "Auto"}, "deletionPolicy": "Destroy"});
    namespace.apply(&kiln::workspace(&namespace, &module, spec))?;
    let waiting = namespace.wait(
        kiln::NAME,
        "all resources except kiln_gate.g are created",
        |workspace| {
            let is_idle = workspace["status"]["plan"]["standing"] == "Empty"
                && reason(workspace, "Ready").as_deref() == Some("ChangesDeferred");
            is_idle.then(|| workspace.clone())
        },
    )?;
    assert_eq!(condition(&waiting, "Ready").as_deref(), Some("False"));
    assert_eq!(
        waiting["status"]["plan"]["deferred"],
        json!([{"address": "kiln_gate.g", "reason": "absent_prereq"}])
    );
    assert_eq!(namespace.world.pots()?.len(), 3);
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    namespace.wait_gone(kiln::NAME)?;
    assert_eq!(namespace.world.pots()?, Vec::<String>::new());
    Ok(())
}
