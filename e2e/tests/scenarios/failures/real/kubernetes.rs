//! The kubernetes provider, with changes that return after every apply.

use anyhow::{Context, Result};
use ashlar_testkit::{
    testbed::gateway::Gateway,
    tools::{self, Group},
};
use serde_json::{Value, json};

use super::{start, target_cluster};
use crate::workspaces::unattended::{Unattended, assert_warning, ready};

const SETTINGS: &str = r#"
resource "kubernetes_config_map_v1" "settings" {
  metadata {
    name      = "settings"
    namespace = local.namespace
  }
  data = { level = "info" }
}
"#;
const ALWAYS: &str = r#"resource "terraform_data" "always" { triggers_replace = timestamp() }"#;
const LABELS: &str = r#"
resource "kubernetes_labels" "team" {
  api_version = "v1"
  kind        = "ConfigMap"
  metadata {
    name      = kubernetes_config_map_v1.settings.metadata[0].name
    namespace = local.namespace
  }
  labels = { team = "shop" }
}"#;

struct Stack {
    app: Unattended,
    _cluster: Gateway,
}

impl Stack {
    /// Applies the ConfigMap `settings` and further `resources`.
    fn apply(prefix: &str, resources: &str, spec: Value) -> Result<Self> {
        let tools = tools::build(&[Group::KubernetesProvider])?;
        let app = start(prefix, tools.path("ASHLAR_KUBERNETES_MIRROR")?, spec)?;
        let cluster = target_cluster()?;
        let provider = format!(
            "provider \"kubernetes\" {{ host = \"http://{}\" }}\nlocals {{ namespace = \"{}\" }}",
            cluster.address(),
            app.namespace().name
        );

        let workspace = app.push(&(provider + SETTINGS + resources))?;
        assert_eq!(ready(&workspace), "Applied", "{workspace:#}");
        Ok(Self {
            app,
            _cluster: cluster,
        })
    }

    fn settings(&self) -> Result<Value> {
        self.app
            .namespace()
            .get("configmap", "settings")?
            .context("the ConfigMap does not exist")
    }
}

#[test]
fn a_timestamp_elsewhere_does_not_revert_ignored_drift() -> Result<()> {
    let ignore = json!([{"address": "kubernetes_config_map_v1.settings", "attributes": ["data"]}]);
    let stack = Stack::apply(
        "ignored-map",
        ALWAYS,
        json!({"driftDetection": {"ignore": ignore}}),
    )?;
    let edit = r#"--patch={"data": {"level": "debug"}}"#;
    stack
        .app
        .namespace()
        .kubectl(&["patch", "configmap", "settings", edit])?;

    for _ in 0..2 {
        let workspace = stack.app.reconcile()?;
        assert_eq!(stack.settings()?["data"]["level"], "debug");
        assert_eq!(ready(&workspace), "Applied");
    }
    Ok(())
}

#[test]
fn a_timestamp_is_named_and_does_not_fill_the_history() -> Result<()> {
    let stack = Stack::apply("always", ALWAYS, json!({}))?;
    let (app, original) = (&stack.app, stack.settings()?);
    let versions = |workspace: &Value| workspace["status"]["stateHistory"].as_array().map(Vec::len);

    let cause = "terraform_data.always (triggers_replace). The value differs in every plan";
    let first = app.reconcile()?;
    assert_warning(&first, cause);
    assert!(app.explain()?.contains(cause));
    let second = app.reconcile()?;
    assert_eq!(
        (ready(&second).as_str(), versions(&second)),
        ("Applied", versions(&first))
    );

    app.edit(json!({"driftDetection": {"mode": "Report"}}))?;
    assert_eq!(ready(&app.reconcile()?), "NoChanges");
    assert_eq!(stack.settings()?, original);
    Ok(())
}

#[test]
fn two_resources_that_manage_one_label_are_named() -> Result<()> {
    let stack = Stack::apply("one-label", LABELS, json!({}))?;
    let has_label = || anyhow::Ok(stack.settings()?["metadata"]["labels"]["team"] == "shop");

    // Each correction causes the drift of the other resource.
    for expected in [false, true] {
        stack.app.reconcile()?;
        assert_eq!(has_label()?, expected);
    }

    for (address, expected) in [
        ("kubernetes_config_map_v1.settings (metadata", false),
        ("kubernetes_labels.team (labels", true),
    ] {
        let workspace = stack.app.reconcile()?;
        assert_eq!((ready(&workspace).as_str(), has_label()?), ("Applied", expected));
        assert_warning(&workspace, &format!("Drift keeps returning: {address}"));
        assert!(stack.app.explain()?.contains("Manage it in only one place"));
    }
    Ok(())
}
