//! The plugin's output formats and completion.

use anyhow::Result;
use serde_json::{Value, json};

use crate::team::{APP, Team, assert_fails};

#[test]
fn the_plugin_follows_kubectl_conventions() -> Result<()> {
    let team = Team::new("plugin", &[])?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    assert_eq!(author.plugin("get")?, "");
    assert_fails(author.plugin("get app"), "was not found");
    author.write("\"\u{202e}\"", json!({}))?;
    namespace.pending(APP, "")?;

    assert!(author.plugin("get")?.starts_with(
        "NAME   READY   REASON             PLAN       APPROVAL   APPROVERS   AGE\napp    False"
    ));
    assert_eq!(author.plugin("get -o name")?, "workspace.ashlar.dev/app\n");
    let (json, yaml) = (
        author.plugin("get app -o json")?,
        author.plugin("get app -o yaml")?,
    );
    assert!(!json.contains('\u{202e}') && !yaml.contains('\u{202e}'));
    let json: Value = serde_json::from_str(&json)?;
    assert_eq!(json["spec"], namespace.workspace(APP)?["spec"]);
    assert_eq!(json["status"], serde_saphyr::from_str::<Value>(&yaml)?["status"]);
    assert!(
        author
            .plugin("plan app -o yaml")?
            .contains("address: terraform_data.rule")
    );
    assert_fails(author.plugin("get -A"), "at the cluster scope");
    assert!(
        author
            .plugin("get -A --as-group=system:masters")?
            .contains(&namespace.name)
    );
    assert_fails(
        author.plugin("get --context=missing"),
        "Failed to load the kubeconfig",
    );
    assert_fails(author.plugin("plan ../secrets/a"), "expected a name");

    let complete = |words: &str| author.kubectl(&format!("__complete ashlar {words}"), "");
    assert_eq!(complete("app")?, "approve\n:4\n");
    assert_eq!(complete("approve --di")?, "--digest\n:4\n");
    assert_eq!(complete("get -o y")?, "yaml\n:4\n");
    assert_eq!(complete(&format!("logs -n {} a", namespace.name))?, "app\n:4\n");
    Ok(())
}
