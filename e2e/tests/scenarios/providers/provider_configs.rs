//! ProviderConfigs and ClusterProviderConfigs.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message, output};
use serde_json::{Value, json};

const MODULE: &str = r#"
terraform {
  required_providers {
    snoop = { source = "forge.test/studio/snoop" }
    kiln  = { source = "forge.test/studio/kiln" }
  }
}
data "snoop_env" "own" {}
output "names" { value = data.snoop_env.own.names }
"#;

fn apply_config(namespace: &Namespace, kind: &str, spec: &Value) -> Result<()> {
    let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": kind, "metadata": {"name": namespace.name}, "spec": spec});
    namespace.apply(&manifest.to_string())
}

fn wait_message(namespace: &Namespace, text: &str) -> Result<()> {
    namespace.wait("app", text, |workspace| {
        message(workspace, "Ready").contains(text).then_some(())
    })
}

#[test]
fn only_the_named_provider_in_a_selected_namespace_gets_the_credentials() -> Result<()> {
    let namespace = Namespace::with_values(&Bench::open()?, "configs", &["allowLocalExec=true".to_owned()])?;
    let _operator = Operator::start(&namespace, &[])?;
    let source = |key| json!({"secretKeyRef": {"name": "shared", "key": key}});
    let pot = r#"
        resource "kiln_pot" "a" {
          name = "a"
          provisioner "local-exec" { command = "test -z \"$KILN_DIR$SNOOP_FILE\"" }
        }"#;
    let references =
        json!([{"name": namespace.name}, {"kind": "ClusterProviderConfig", "name": namespace.name}]);
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": MODULE, "pot.tf": pot}}}, "approval": {"policy": "Auto"},
        "env": [{"name": "COMMON", "value": "1"}, {"name": "LD_LIBRARY_PATH", "value": "."}],
        "providers": {"configRefs": references},
    });
    namespace.apply_workspace("app", &spec)?;
    wait_message(
        &namespace,
        &format!("ProviderConfig \"{0}/{0}\" does not exist", namespace.name),
    )?;
    let file = json!({"name": "token", "env": "SNOOP_FILE", "valueFrom": source("token")});
    apply_config(
        &namespace,
        "ProviderConfig",
        &json!({"provider": "forge.test/studio/snoop", "credentialFiles": [file]}),
    )?;
    wait_message(&namespace, "/shared\" does not exist")?;
    let directory = format!("--from-literal=directory={}", namespace.world.path().display());
    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        "shared",
        "--from-literal=token=CANARY-token",
        &directory,
    ])?;
    let cluster = json!({
        "provider": "forge.test/studio/kiln", "env": [{"name": "KILN_DIR", "valueFrom": source("directory")}],
        "namespaceSelector": {"matchLabels": {"team": namespace.name}}, "allowJobs": true,
    });
    apply_config(&namespace, "ClusterProviderConfig", &cluster)?;
    wait_message(&namespace, "does not select this namespace")?;
    namespace.kubectl(&[
        "label",
        "namespace",
        &namespace.name,
        &format!("team={}", namespace.name),
    ])?;

    let workspace = namespace.wait_reason("app", "Applied")?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1"]);
    let names = output(&workspace, "names")?.to_string();
    let has = ["COMMON", "SNOOP_FILE", "KILN_DIR", "LD_LIBRARY_PATH"].map(|name| names.contains(name));
    assert_eq!(has, [true, true, false, false], "{names}");
    assert!(
        !namespace
            .kubectl(&["get", "asw,asp,asr,events", "--output=yaml"])?
            .contains("CANARY")
    );

    namespace.kubectl(&["delete", "clusterproviderconfig", &namespace.name])?;
    wait_message(
        &namespace,
        &format!("ClusterProviderConfig {:?} does not exist", namespace.name),
    )
}

/// A module whose output has the settings of the provider `ambient` and of one `resource` or `data` block.
fn ambient_spec(provider: &str, mode: &str, body: &str) -> Value {
    let module = format!(
        "{provider}\n{mode} \"ambient_echo\" \"a\" {{\n{body}\n}}\noutput \"id\" {{ value = {mode}.ambient_echo.a.id }}"
    );
    let versions =
        r#"{"terraform": {"required_providers": {"ambient": {"source": "forge.test/studio/ambient"}}}}"#;
    json!({
        "source": {"inline": {"files": {"main.tf": module, "versions.tf.json": versions}}},
        "approval": {"policy": "Auto"},
    })
}

#[test]
fn required_arguments_can_come_from_the_environment() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "ambient")?;
    let _operator = Operator::start(&namespace, &[])?;
    let env = json!([{"name": "SITE", "value": "s"}, {"name": "ZONE", "value": "z"}]);
    apply_config(
        &namespace,
        "ProviderConfig",
        &json!({"provider": "forge.test/studio/ambient", "env": env}),
    )?;
    let (empty, complete) = ("provider \"ambient\" {}", "provider \"ambient\" { value = 1 }");
    let nested = "provider \"ambient\" {\nvalue = 1\nnested {}\n}";
    let dynamic = "value = 2\ndynamic \"nested\" {\nfor_each = [0]\ncontent {}\n}";
    let cases = [
        ("no-block", "", "resource", "value = 2", "s/2"),
        ("config", empty, "resource", "value = 2", "s/2"),
        ("nested", nested, "data", "value = 2", "1s/2"),
        ("data", complete, "data", "", "1/z"),
        ("dynamic", complete, "resource", dynamic, "1/2z"),
    ];
    for (name, provider, mode, body, _) in cases {
        let mut spec = ambient_spec(provider, mode, body);
        match name {
            "config" => spec["providers"] = json!({"configRefs": [{"name": namespace.name}]}),
            _ => spec["env"] = env.clone(),
        }
        namespace.apply_workspace(name, &spec)?;
    }
    for (name, .., id) in cases {
        assert_eq!(
            output(&namespace.wait_reason(name, "Applied")?, "id")?,
            id,
            "{name}"
        );
    }

    // The schemas of the other Workspaces do not apply to one without the variables.
    namespace.apply_workspace("app", &ambient_spec(empty, "data", "value = 2"))?;
    wait_message(&namespace, "The required argument \"value\" is not set")?;
    wait_message(&namespace, "main.tf line 1")
}
