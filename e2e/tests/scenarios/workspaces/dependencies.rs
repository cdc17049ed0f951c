//! Dependencies between Workspaces, and the objects that hold outputs.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message, output};
use serde_json::{Value, json};

use crate::team::{Team, assert_fails};

fn write(namespace: &Namespace, name: &str, module: &str, mut spec: Value) -> Result<()> {
    spec["source"] = json!({"inline": {"files": {"main.tf": module}}});
    spec["approval"] = json!({"policy": "Auto"});
    namespace.apply_workspace(name, &spec)
}

fn from(name: &str, output: &str) -> Value {
    json!({"name": output, "valueFrom": {"outputRef": {"name": name, "output": output}}})
}

fn network(zones: &str) -> String {
    format!(
        r#"
resource "terraform_data" "network" {{}}
output "zones" {{ value = toset({zones}) }}
output "policy" {{ value = ["home/$${{aws:username}}/*"] }}
output "token" {{
  value     = "hunter2"
  sensitive = true
}}"#
    )
}

const CLUSTER: &str = r#"
variable "zones" {}
variable "token" {}
resource "terraform_data" "node" { for_each = var.zones }
output "nodes" { value = length(terraform_data.node) }
output "marked" { value = issensitive(var.token) }"#;
const APP: &str = r#"resource "terraform_data" "app" {}"#;

// Guards: guarantee nothing-in-use-is-destroyed
#[test]
fn outputs_propagate_and_dependents_are_destroyed_first() -> Result<()> {
    let team = Team::new("depends", &[])?;
    let (namespace, viewer) = (&team.namespace, team.user("viewer"));
    let variables = json!([from("network", "zones"), from("network", "token")]);
    write(
        namespace,
        "app",
        APP,
        json!({"dependsOn": [{"name": "cluster"}], "deletionPolicy": "Destroy"}),
    )?;
    write(
        namespace,
        "cluster",
        CLUSTER,
        json!({"variables": variables, "deletionPolicy": "Destroy"}),
    )?;
    assert!(
        message(&namespace.wait_reason("cluster", "DependencyNotReady")?, "Ready")
            .contains("/network, which does not exist")
    );
    write(
        namespace,
        "network",
        &network(r#"["a"]"#),
        json!({"dependsOn": [{"name": "app"}]}),
    )?;
    let cycle = namespace.wait_reason("network", "DependencyCycle")?;
    let expected = "NS/network -> NS/app -> NS/cluster -> NS/network".replace("NS", &namespace.name);
    assert!(message(&cycle, "Stalled").contains(&expected), "{cycle:#}");

    let set_zones = |zones| {
        write(
            namespace,
            "network",
            &network(zones),
            json!({"deletionPolicy": "Destroy"}),
        )
    };
    set_zones(r#"["a"]"#)?;
    namespace.wait_reason("app", "Applied")?;
    let cluster = namespace.wait_reason("cluster", "Applied")?;
    assert_eq!(
        [output(&cluster, "nodes")?, output(&cluster, "marked")?],
        [json!(1), json!(true)]
    );
    let tree = "NS/network (Applied)\n└── NS/cluster (Applied)\n    └── NS/app (Applied)\n";
    assert_eq!(viewer.plugin("graph")?, tree.replace("NS", &namespace.name));
    assert!(viewer.plugin("graph -o mermaid")?.contains("  w2 --> w1\n"));
    set_zones(r#"["a", "a"]"#)?;
    namespace.wait_reason("network", "NoChanges")?;
    assert_eq!(namespace.workspace("cluster")?["status"], cluster["status"]);
    set_zones(r#"["a", "b"]"#)?;
    eventually("the output has propagated", || {
        Ok(output(&namespace.workspace("cluster")?, "nodes")? == 2)
    })?;

    namespace.kubectl(&["delete", "workspace", "network", "cluster", "--wait=false"])?;
    for (name, dependent) in [("network", "/cluster"), ("cluster", "/app")] {
        assert!(message(&namespace.wait_reason(name, "DependentsExist")?, "Ready").contains(dependent));
    }
    namespace.kubectl(&["delete", "workspace", "app", "--wait=false"])?;
    namespace.wait_gone("network")?;
    assert_eq!(
        namespace.kubectl(&["get", "secrets,workspaces", "--selector=tfstate", "--output=name"])?,
        ""
    );
    Ok(())
}

#[test]
fn another_namespace_needs_consent() -> Result<()> {
    let bench = Bench::open()?;
    let (producer, consumer) = (
        Namespace::without_release(&bench, "producer")?,
        Namespace::without_release(&bench, "consumer")?,
    );
    let system = Namespace::with_values(
        &bench,
        "system",
        &[format!("watchNamespaces={{{},{}}}", producer.name, consumer.name)],
    )?;
    let _operator = Operator::start(&system, &[])?;
    let mut variables = json!([from("network", "zones"), from("network", "token")]);
    for index in 0..2 {
        variables[index]["valueFrom"]["outputRef"]["namespace"] = json!(producer.name);
    }
    write(&producer, "network", &network(r#"["a"]"#), json!({}))?;
    producer.wait_reason("network", "Applied")?;
    write(&consumer, "cluster", CLUSTER, json!({"variables": variables}))?;
    let share = |namespaces: Value| {
        producer.patch(
            "network",
            &json!({"spec": {"outputs": {"shareWith": namespaces}}}),
        )
    };
    let wait_denied = || {
        Ok::<_, anyhow::Error>(
            message(&consumer.wait_reason("cluster", "DependencyNotReady")?, "Ready").contains("shareWith"),
        )
    };
    assert!(wait_denied()?);
    share(json!([consumer.name]))?;
    consumer.wait_reason("cluster", "Applied")?;
    share(json!([]))?;
    assert!(wait_denied()?);
    assert_fails(
        write(&consumer, "env", APP, json!({"env": [from("network", "token")]})),
        "allowed only in spec.variables",
    );

    // The dependent outlasts the consent. It cannot block the destroy, but the owner must decide.
    producer.patch("network", &json!({"spec": {"mode": "Destroy"}}))?;
    let digest = producer.pending("network", "")?;
    assert!(message(&producer.workspace("network")?, "Ready").contains(&consumer.name));
    producer.approve("network", &digest)?;
    producer.wait_reason("network", "Destroyed")?;
    Ok(())
}

#[test]
fn the_output_objects_follow_the_state() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "outputs")?;
    let _operator = Operator::start(&namespace, &[])?;
    write(&namespace, "network", &network(r#"["a"]"#), json!({}))?;
    namespace.wait_reason("network", "Applied")?;
    let publish = |outputs: Value| {
        namespace.patch("network", &json!({"spec": {"outputs": outputs}}))?;
        namespace.wait_reason("network", "Applied").map(drop)
    };
    let read = |kind: &str| Ok::<_, anyhow::Error>(namespace.get(kind, "out")?.unwrap_or_default());
    publish(json!({"secretRef": {"name": "out"}, "configMapRef": {"name": "out"}, "labels": {"team": "a"}}))?;
    let map = read("configmap")?;
    assert_eq!(
        (
            &map["data"]["zones"],
            &map["data"]["token"],
            &map["metadata"]["labels"]
        ),
        (&json!(r#"["a"]"#), &Value::Null, &json!({"team": "a"}))
    );

    let reader = "variable \"policy\" { type = list(string) }\noutput \"policy\" { value = var.policy }";
    let sources =
        json!([{"kind": "ConfigMap", "name": "out"}, {"kind": "ConfigMap", "name": "out", "key": "zones"}]);
    write(&namespace, "reader", reader, json!({"variablesFrom": sources}))?;
    let reader = namespace.wait_reason("reader", "Applied")?;
    assert_eq!(output(&reader, "policy")?, json!(["home/${aws:username}/*"]));
    assert!(
        reader["status"]["plan"]["warnings"]
            .to_string()
            .contains("undeclared variable"),
        "{reader:#}"
    );

    publish(json!({"include": [{"name": "token", "key": "TOKEN"}], "labels": null}))?;
    namespace.kubectl(&["delete", "secret", "out"])?;
    eventually("the Secret is written again", || {
        Ok(read("secret")?["data"] == json!({"TOKEN": "aHVudGVyMg=="}))
    })?;
    let map = read("configmap")?;
    assert!(
        map["data"].is_null() && map["metadata"]["labels"].is_null(),
        "{map:#}"
    );
    namespace.kubectl(&["create", "configmap", "other"])?;
    namespace.patch(
        "network",
        &json!({"spec": {"outputs": {"configMapRef": {"name": "other"}}}}),
    )?;
    assert!(
        message(&namespace.wait_reason("network", "OutputsFailed")?, "Ready")
            .contains("does not belong to this Workspace")
    );
    Ok(())
}
