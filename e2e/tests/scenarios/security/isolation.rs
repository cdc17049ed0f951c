//! Modules and providers can access their own files, but not the operator's files or environment.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, condition};
use serde_json::{Value, json};

fn workspace(name: &str, module: &str) -> String {
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": name},
        "spec": {
            "source": {"inline": {"files": {"main.tf": module, "own.txt": "mine"}}},
            "approval": {"policy": "Auto"},
        },
    })
    .to_string()
}

/// Waits until the Workspace has failed, and returns its status as JSON.
fn wait_for_failure(namespace: &Namespace, name: &str) -> Result<String> {
    let workspace = namespace.wait_for(name, "Ready", "False")?;
    Ok(workspace["status"].to_string())
}

#[test]
fn a_module_cannot_access_the_operators_files_or_environment() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "isolation")?;
    let operator = Operator::start(&namespace, &[])?;
    let (token, work) = (operator.token(), operator.work());
    let secret = std::fs::read_to_string(&token)?;
    let token = token.to_str().context("the path is not valid UTF-8")?;

    // Functions cannot read outside the module's files, regardless of the form of the path.
    for (name, path) in [
        ("absolute", token.to_owned()),
        ("dots", format!("${{path.module}}/../../../../../../..{token}")),
        ("home", "~/.ssh/config".to_owned()),
    ] {
        let module = format!("output \"it\" {{\n  value = file(\"{path}\")\n}}\n");
        namespace.apply(&workspace(name, &module))?;
        let status = wait_for_failure(&namespace, name)?;
        assert!(
            status.contains("main.tf") && !status.contains(secret.trim()),
            "{name}: {status}"
        );
        assert_eq!(
            condition(&namespace.workspace(name)?, "Stalled").as_deref(),
            Some("True"),
            "{status}"
        );
    }
    namespace.apply(&workspace(
        "own",
        "output \"it\" {\n  value = file(\"${path.module}/own.txt\")\n}\n",
    ))?;
    let own = namespace.wait_for("own", "Ready", "True")?;
    assert_eq!(own["status"]["outputs"][0]["value"], "\"mine\"");

    // The sandbox restricts the reads and writes of a real provider.
    let local = "terraform {\n  required_providers {\n    local = { source = \"hashicorp/local\" }\n  }\n}\n";
    let read = format!("{local}data \"local_file\" \"it\" {{\n  filename = \"{token}\"\n}}\n");
    namespace.apply(&workspace("reads", &read))?;
    let status = wait_for_failure(&namespace, "reads")?;
    assert!(
        status.contains("permission denied") && !status.contains(secret.trim()),
        "{status}"
    );
    let target = work.join("planted");
    let write = format!(
        "{local}resource \"local_file\" \"it\" {{\n  filename = \"{}\"\n  content  = \"x\"\n}}\n",
        target.display()
    );
    namespace.apply(&workspace("writes", &write))?;
    let status = wait_for_failure(&namespace, "writes")?;
    assert!(
        status.contains("permission denied") && !target.exists(),
        "{status}"
    );

    // A malicious provider tries other sensitive paths.
    let places = json!({
        "token": token,
        "kubeconfig": operator.token().with_file_name("kubeconfig"),
        "log": operator.log(),
        "runs": work.join("run"),
        "plugins": work.join("p"),
        "environment": format!("/proc/{}/environ", operator.pid()),
        "memory": format!("/proc/{}/maps", operator.pid()),
        "shadow": "/etc/shadow",
        "home": "/root",
    });
    let module = format!(
        r#"
terraform {{
  required_providers {{
    snoop = {{ source = "forge.test/studio/snoop" }}
  }}
}}
locals {{
  places = jsondecode({places})
}}
data "snoop_read" "it" {{
  for_each = local.places
  path     = each.value
}}
data "snoop_read" "own" {{
  path = "${{path.module}}/own.txt"
}}
data "snoop_env" "it" {{}}
output "seen" {{
  value = [for place, read in data.snoop_read.it : place if read.error == null]
}}
output "own" {{
  value = data.snoop_read.own.content
}}
output "environment" {{
  value = data.snoop_env.it.names
}}
"#,
        places = serde_json::to_string(&places.to_string())?,
    );
    namespace.apply(&workspace("snoops", &module))?;
    let workspace = namespace.wait_for("snoops", "Ready", "True")?;
    let output = |name: &str| -> Result<Value> {
        let all = workspace["status"]["outputs"].as_array().into_iter().flatten();
        let found = all
            .filter(|output| output["name"] == name)
            .find_map(|output| output["value"].as_str());
        Ok(serde_json::from_str(
            found.with_context(|| format!("output {name} not found"))?,
        )?)
    };
    assert_eq!(output("seen")?, json!([]));
    assert_eq!(output("own")?, "mine");
    let names = output("environment")?.to_string();
    assert!(!names.contains("KUBE") && !names.contains("ASHLAR"), "{names}");
    Ok(())
}
