//! The state history while a change keeps failing.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use serde_json::{Value, json};

use crate::kiln::{self, NAME};

const BASE: &str = r#"
resource "kiln_pot" "base" { name = "base" }
"#;

/// Each attempt replaces `stamp`, so no two attempts save the same state.
const CHANGE: &str = r#"
resource "terraform_data" "stamp" { triggers_replace = timestamp() }
resource "kiln_pot" "added" { name = "added" }
resource "kiln_pot" "brittle" {
  name       = "brittle"
  depends_on = [kiln_pot.added, terraform_data.stamp]
}
"#;

fn serials(workspace: &Value) -> Vec<Value> {
    let versions = workspace["status"]["stateHistory"]
        .as_array()
        .into_iter()
        .flatten();
    versions.map(|version| version["serial"].clone()).collect()
}

#[test]
fn the_state_from_before_a_failing_change_stays_in_the_history() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "retries")?;
    let _operator = Operator::start(&namespace, &[])?;
    let spec = json!({"approval": {"policy": "Auto"}, "history": {"states": 1}, "retryInterval": "1s"});
    namespace.apply(&kiln::workspace(&namespace, BASE, spec.clone()))?;
    let before = namespace.wait_reason(NAME, "Applied")?["status"]["state"]["serial"].take();

    let world = &namespace.world;
    world.faults(&json!([{"op": "create", "key": "brittle", "summary": "The kiln is cold"}]))?;
    namespace.apply(&kiln::workspace(&namespace, &format!("{BASE}{CHANGE}"), spec))?;
    eventually("the change is attempted four times", || {
        Ok(world.count("start", "create", "brittle")? >= 4)
    })?;
    assert_eq!(world.pots()?, ["pot-added-1", "pot-base-1"]);
    assert_eq!(
        serials(&namespace.workspace(NAME)?),
        std::slice::from_ref(&before)
    );

    // A different change does not continue the failed one.
    namespace.apply(&kiln::workspace(
        &namespace,
        BASE,
        json!({"approval": {"policy": "Auto"}, "history": {"states": 2}}),
    ))?;
    namespace.wait_reason(NAME, "Applied")?;
    let history = namespace.wait(NAME, "the partly changed state is archived", |workspace| {
        Some(serials(workspace)).filter(|serials| serials.len() == 2)
    })?;
    assert_eq!(history[1], before);
    Ok(())
}
