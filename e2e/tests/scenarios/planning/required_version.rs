//! `spec.requiredVersion`, from the first plan to the destroy.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message};
use serde_json::json;

use crate::kiln::{self, NAME, PROVIDERS};

#[test]
fn a_pinned_child_module_is_planned_only_with_warn() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "pinned")?;
    let _operator = Operator::start(&namespace, &[])?;
    let files = json!({
        "main.tf": "terraform { required_version = \"= 1.16.5\" }\nmodule \"m\" { source = \"./m\" }",
        "m/main.tf": "terraform { required_version = \"~> 1.9.0\" }\nmodule \"n\" { source = \"../n\" }",
        "n/main.tf": format!("{PROVIDERS}resource \"kiln_pot\" \"a\" {{ name = \"a\" }}"),
    });
    let spec =
        json!({"source": {"inline": {"files": files}}, "deletionPolicy": "Destroy", "retryInterval": "1h"});
    namespace.apply(&kiln::workspace(&namespace, "", spec))?;
    let set = |mode: &str| namespace.patch(NAME, &json!({"spec": {"requiredVersion": mode}}));
    let invalid = namespace.wait_reason(NAME, "InvalidConfiguration")?;
    let text = message(&invalid, "Ready");
    assert!(
        text.contains("m/main.tf") && text.contains("spec.requiredVersion: Warn"),
        "{text}"
    );

    set("Warn")?;
    let digest = namespace.pending(NAME, "")?;
    let reported = namespace.kubectl(&["get", "workspaces,plans,runs", "-o", "json"])?;
    assert!(reported.contains("may behave differently"), "{reported}");
    namespace.approve(NAME, &digest)?;
    namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(namespace.world.pots()?.len(), 1);

    // The destroy falls back to the applied configuration, which has the same constraint.
    set("Enforce")?;
    namespace.wait_reason(NAME, "InvalidConfiguration")?;
    namespace.kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    namespace.approve(NAME, &namespace.pending(NAME, &digest)?)?;
    namespace.wait_gone(NAME)?;
    assert_eq!(namespace.world.pots()?, [""; 0]);
    Ok(())
}
