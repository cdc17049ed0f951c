//! The default restrictions on `terraform_remote_state` and `local-exec`.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator};
use serde_json::{Value, json};

fn workspace(name: &str, module: &str) -> String {
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": name},
        "spec": {
            "source": {"inline": {"files": {"main.tf": module}}},
            "state": {"secretSuffix": name},
            "approval": {"policy": "Auto"},
        },
    })
    .to_string()
}

fn reader_module(namespace: &str) -> String {
    format!(
        "data \"terraform_remote_state\" \"other\" {{\n  backend = \"kubernetes\"\n  config = {{\n    secret_suffix = \"gives\"\n    \
         namespace     = \"{namespace}\"\n  }}\n}}\noutput \"open\" {{\n  value = data.terraform_remote_state.other.outputs.open\n}}\n\
         output \"secret\" {{\n  value     = data.terraform_remote_state.other.outputs.secret\n  sensitive = true\n}}\n"
    )
}

#[test]
fn remote_state_is_limited_to_the_namespace_and_local_exec_is_disabled() -> Result<()> {
    let bench = Bench::open()?;
    let (own, other) = (
        Namespace::new(&bench, "states")?,
        Namespace::new(&bench, "states")?,
    );
    let _operator = Operator::start(&own, &[])?;
    own.apply(&workspace(
        "gives",
        "output \"open\" {\n  value = \"seen\"\n}\noutput \"secret\" {\n  value     = \"hunter22\"\n  sensitive = true\n}\n",
    ))?;
    own.wait_for("gives", "Ready", "True")?;
    own.apply(&workspace("takes", &reader_module(&own.name)))?;
    let reader = own.wait_for("takes", "Ready", "True")?;
    let outputs = reader["status"]["outputs"]
        .as_array()
        .cloned()
        .unwrap_or_default();
    let open = outputs.iter().find(|output| output["name"] == "open");
    assert_eq!(
        open.map(|output| &output["value"]),
        Some(&Value::from("\"seen\""))
    );
    assert!(!reader["status"].to_string().contains("hunter22"), "{reader}");

    own.apply(&workspace("prys", &reader_module(&other.name)))?;
    let status = own.wait_for("prys", "Ready", "False")?["status"].to_string();
    assert!(status.contains("own namespace"), "{status}");

    // An output that would expose a sensitive value of the remote state is rejected.
    let exposing_module = reader_module(&own.name).replace("  sensitive = true\n", "");
    own.apply(&workspace("shows", &exposing_module))?;
    let status = own.wait_for("shows", "Ready", "False")?["status"].to_string();
    assert!(
        status.contains("sensitive") && !status.contains("hunter22"),
        "{status}"
    );

    let local_exec_module = "resource \"terraform_data\" \"it\" {\n  provisioner \"local-exec\" {\n    command = \"true\"\n  }\n}\n";
    own.apply(&workspace("runs", local_exec_module))?;
    let status = own.wait_for("runs", "Ready", "False")?["status"].to_string();
    assert!(status.contains("allowLocalExec"), "{status}");
    Ok(())
}
