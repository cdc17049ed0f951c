//! The administrator's list of allowed providers.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message};
use serde_json::json;

use crate::kiln;

#[test]
fn a_provider_outside_the_list_neither_plans_nor_applies() -> Result<()> {
    let values = ["providers.allowed={hashicorp/aws,forge.test/other/*}".to_owned()];
    let namespace = Namespace::with_values(&Bench::open()?, "allowed", &values)?;
    let operator = Operator::start(&namespace, &[])?;
    let module = "resource \"kiln_pot\" \"a\" {\n  name = \"a\"\n}\n";
    namespace.apply(&kiln::workspace(&namespace, module, json!({})))?;
    let denied = |workspace: &_| {
        let text = message(workspace, "Ready");
        (text.contains("Provider not allowed") && text.contains("forge.test/studio/kiln")).then_some(())
    };
    namespace.wait(kiln::NAME, "the plan is denied", denied)?;

    let operator = operator.restart(&namespace, &["--allowed-providers=forge.test/studio/*"])?;
    let digest = namespace.pending(kiln::NAME, "")?;

    // The provider is removed from the list while its plan is pending.
    let _operator = operator.restart(&namespace, &[])?;
    namespace.approve(kiln::NAME, &digest)?;
    namespace.wait(kiln::NAME, "the apply is denied", denied)?;
    assert_eq!(namespace.world.pots()?, [""; 0]);
    Ok(())
}

#[test]
fn a_source_from_a_variable_is_resolved_before_the_list_is_checked() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "dynamic")?;
    let _operator = Operator::start(&namespace, &["--allowed-providers=forge.test/studio/*"])?;
    let module = r#"terraform {
      required_providers { kiln = { source = "forge.test/${var.org}/kiln" } }
    }
    variable "org" { const = true }
    resource "kiln_pot" "a" { name = "a" }"#;
    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        "org",
        "--from-literal=org=hidden-org",
    ])?;
    let set = |variable| {
        let spec = json!({"source": {"inline": {"files": {"main.tf": module}}}, "variables": [variable]});
        namespace.apply(&kiln::workspace(&namespace, "", spec))
    };
    let wait = |text: &str| {
        namespace.wait(kiln::NAME, text, |workspace| {
            message(workspace, "Ready")
                .contains(text)
                .then(|| workspace["status"].to_string())
        })
    };
    set(json!({"name": "org", "value": "other"}))?;
    assert!(wait("Provider not allowed")?.contains("forge.test/other/kiln"));
    set(json!({"name": "org", "valueFrom": {"secretKeyRef": {"name": "org", "key": "org"}}}))?;
    assert!(!wait("Sensitive value not allowed")?.contains("hidden-org"));
    set(json!({"name": "org", "value": "studio"}))?;
    namespace.approve(kiln::NAME, &namespace.pending(kiln::NAME, "")?)?;
    namespace.wait_reason(kiln::NAME, "Applied")?;
    assert_eq!(namespace.world.pots()?.len(), 1);
    Ok(())
}
