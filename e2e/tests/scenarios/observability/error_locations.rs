//! Errors to which Terraform gives no range still name a file and line in the status.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message};
use serde_json::{Value, json};

const REQUIRED: &str = r#"terraform {
  required_providers {
    x = { source = "example.com/none/such" }
  }
}"#;
const MOVED: &str = "moved {\n  from = terraform_data.a\n  to   = terraform_data.b\n}\n";
const MOVED_BACK: &str = "moved {\n  from = terraform_data.b\n  to   = terraform_data.a\n}\n";

fn spec(module: &str) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}})
}

#[test]
fn errors_about_providers_and_moves_name_their_block() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "locations")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply_workspace("targeted", &spec("resource \"terraform_data\" \"a\" {}"))?;
    namespace.wait_reason("targeted", "Applied")?;
    let mut targeted = spec(&format!("resource \"terraform_data\" \"b\" {{}}\n{MOVED}"));
    targeted["plan"] = json!({"targets": ["terraform_data.b"]});
    let cases = [
        ("required", spec(REQUIRED), "provider packages (main.tf line 3)"),
        (
            "implied",
            spec("\nresource \"nosuch_thing\" \"a\" {}"),
            "provider packages (main.tf line 2)",
        ),
        (
            "cycle",
            spec(&format!("\n{MOVED}{MOVED_BACK}")),
            "move statements (main.tf line 2)",
        ),
        ("targeted", targeted, "excluded by targeting (main.tf line 2)"),
    ];
    for (name, spec, _) in &cases {
        namespace.apply_workspace(name, spec)?;
    }
    for (name, _, expected) in &cases {
        let workspace = namespace.wait_reason(name, "PlanFailed")?;
        let text = message(&workspace, "Ready");
        assert!(text.contains(expected), "{name}: {text}");
    }
    Ok(())
}
