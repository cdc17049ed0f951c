//! A Workspace that exceeds an evaluation limit stalls, and the operator continues to serve the others.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, message};
use serde_json::{Value, json};

const MANY: &str = "resource \"terraform_data\" \"a\" { count = 100000000 }";

/// The inputs are unknown during the plan, and too large during the apply.
const GROWING: &str = r#"
resource "terraform_data" "first" {}
resource "terraform_data" "a" {
  count = 8
  input = format("%300000s", terraform_data.first.id)
}
"#;

fn spec(module: &str) -> Value {
    json!({"approval": {"policy": "Auto"}, "source": {"inline": {"files": {"main.tf": module}}}})
}

#[test]
fn a_workspace_over_a_limit_stalls_without_affecting_others() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "evaluation")?;
    let _operator = Operator::start(&namespace, &["--max-planned-mib", "1"])?;
    for (name, module, expected) in [
        (
            "many",
            MANY,
            ["terraform_data.a", "100000000", "evaluation.maxInstances"],
        ),
        (
            "growing",
            GROWING,
            ["terraform_data.a", "1 MiB", "evaluation.maxPlannedMiB"],
        ),
    ] {
        namespace.apply_workspace(name, &spec(module))?;
        let workspace = namespace.wait_reason(name, "InvalidConfiguration")?;
        assert_eq!(condition(&workspace, "Stalled").as_deref(), Some("True"));
        for part in expected {
            assert!(message(&workspace, "Ready").contains(part), "{workspace:#}");
        }
    }
    for name in ["other", "many", "growing"] {
        namespace.apply_workspace(name, &spec("resource \"terraform_data\" \"b\" {}"))?;
        namespace.wait_reason(name, "Applied")?;
    }
    Ok(())
}
