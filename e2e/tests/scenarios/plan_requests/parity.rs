//! Compares submitted plans with the real plans that follow the same edits.

use std::fs;

use anyhow::{Context, Result};
use ashlar_e2e::{Hosts, condition};
use serde_json::{Value, json};

use super::plan;
use crate::{
    kiln::with_providers,
    team::{APP, Team},
    workspaces::unattended::pot,
};

const ROOT: &str = r#"
variable "glaze" { default = "blue" }
variable "size" { default = 1 }
variable "names" { default = ["x"] }
variable "password" {
  default   = "none"
  sensitive = true
}

resource "kiln_pot" "main" {
  name  = "main"
  glaze = var.glaze
  size  = var.size
}
resource "kiln_pot" "each" {
  for_each = toset(var.names)
  name     = each.key
}
resource "terraform_data" "password" { input = var.password }
resource "terraform_data" "text" { input = file("${path.module}/../shared/motd.txt") }
module "shelf" { source = "../modules/shelf" }
"#;

/// Changes files in the repository, fields of the spec, or the data of the ConfigMap `settings`.
#[derive(Default)]
struct Edit {
    name: &'static str,
    /// `None` deletes the file.
    files: Vec<(&'static str, Option<String>)>,
    /// Null removes a field.
    spec: Value,
    settings: Option<Value>,
}

fn files(name: &'static str, files: &[(&'static str, &str)]) -> Edit {
    let file = |(path, text): &(&'static str, &str)| (*path, (!text.is_empty()).then(|| (*text).to_owned()));
    Edit {
        name,
        files: files.iter().map(file).collect(),
        ..Edit::default()
    }
}

fn spec(name: &'static str, spec: Value) -> Edit {
    Edit {
        name,
        spec,
        ..Edit::default()
    }
}

#[rustfmt::skip]
fn edits(url: &str, first_commit: &str) -> Vec<Edit> {
    let variable = |name: &str, value: Value| json!({"variables": [{"name": name, "value": value}]});
    let source = |more: Value| {
        let mut source = json!({"git": {"url": url}, "path": "app"});
        more.as_object().into_iter().flatten().for_each(|(name, value)| source[name] = value.clone());
        json!({"source": source})
    };
    let moved = "moved {\n  from = kiln_pot.extra\n  to = kiln_pot.spare\n}\nresource \"kiln_pot\" \"spare\" {\n  name = \"extra\"\n  clay = \"red\"\n}\n";
    let forgotten = "removed {\n  from = kiln_pot.spare\n  lifecycle { destroy = false }\n}\n";
    let from_secret = json!({"name": "password", "valueFrom": {"secretKeyRef": {"name": "login", "key": "password"}}});

    vec![
        files("a new file", &[("app/extra.tf", &pot("extra", ""))]),
        files("an update", &[("app/extra.tf", &pot("extra", "glaze = \"green\""))]),
        files("a replacement", &[("app/extra.tf", &pot("extra", "clay = \"red\""))]),
        files("a move", &[("app/extra.tf", moved)]),
        files("a removed block", &[("app/extra.tf", forgotten)]),
        files("a module outside the root", &[("modules/shelf/main.tf", &with_providers(&pot("shelf", "size = 5")))]),
        files("a file outside the root", &[("shared/motd.txt", "Closed")]),
        files("an automatic variable file", &[("app/names.auto.tfvars", "names = [\"x\", \"y\"]")]),
        files("a deleted file", &[("app/names.auto.tfvars", "")]),
        files("JSON and an output", &[("app/out.tf.json", r#"{"output": {"glaze": {"value": "${var.glaze}"}}}"#)]),
        spec("a variable", variable("glaze", json!("white"))),
        spec("a list, and a removed variable", variable("names", json!(["y", "z"]))),
        spec("a reference to a Secret", json!({"variables": [from_secret]})),
        Edit { settings: Some(json!({"size": "3"})), ..spec("a new ConfigMap", json!({"variablesFrom": [{"kind": "ConfigMap", "name": "settings"}]})) },
        Edit { settings: Some(json!({"size": "4"})), ..spec("an edited ConfigMap", json!({})) },
        Edit { spec: json!({"variableFiles": ["../shared/black.tfvars"]}), ..files("a variable file with its field", &[("shared/black.tfvars", "glaze = \"black\"")]) },
        spec("an extra file", source(json!({"extraFiles": {"more.tf": pot("more", "")}}))),
        Edit { spec: json!({"plan": {"targets": ["kiln_pot.a"]}}), ..files("a target", &[("app/two.tf", &(pot("a", "") + &pot("b", "")))]) },
        spec("no target", json!({"plan": null})),
        spec("another path", json!({"source": {"git": {"url": url}, "path": "modules/shelf"}, "variables": null, "variablesFrom": null, "variableFiles": null})),
        spec("an earlier commit", source(json!({"git": {"url": url, "ref": {"commit": first_commit}}}))),
        spec("a destroy", json!({"mode": "Destroy"})),
    ]
}

// Guards: guarantee a-submitted-plan-changes-nothing-and-hides-nothing
#[test]
fn a_submitted_plan_has_the_changes_of_the_real_plan() -> Result<()> {
    let (team, hosts) = (Team::new("parity", &[])?, Hosts::start()?);
    let (namespace, author) = (&team.namespace, team.user("author"));
    let first_commit = hosts.commit(
        "infra",
        &[
            ("app/main.tf", &with_providers(ROOT)),
            ("modules/shelf/main.tf", &with_providers(&pot("shelf", ""))),
            ("shared/motd.txt", "Open"),
        ],
    )?;
    let url = format!("http://{}/git/infra.git", hosts.address("http"));
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {"password": "CANARY-login"}});
    namespace.apply(&secret.to_string())?;

    let source = json!({"source": {"git": {"url": url}, "path": "app"}, "approval": {"policy": "Manual"}});
    let mut manifest = super::manifest(namespace, APP, "", source);
    namespace.apply(&manifest.to_string())?;
    let mut digest = namespace.pending(APP, "")?;
    apply(&team, &digest)?;

    for edit in edits(&url, &first_commit) {
        let mut options = "-o json -f -".to_owned();
        for (path, text) in &edit.files {
            let path = format!("work/infra/{path}");
            match text {
                Some(text) => hosts.write(&path, text)?,
                None => fs::remove_file(hosts.path(&path))?,
            }
        }
        if !edit.files.is_empty() {
            options += &format!(" --source-dir {}", hosts.path("work/infra").display());
        }

        let fields = manifest["spec"].as_object_mut().context("no spec")?;
        fields.extend(edit.spec.as_object().cloned().unwrap_or_default());
        fields.retain(|_, value| !value.is_null());
        let settings = edit.settings.map(|data| json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": data}));
        let rendered = String::from_iter(
            settings
                .iter()
                .chain([&manifest])
                .map(|object| format!("---\n{object}\n")),
        );

        let printed = plan(&author, &options, &rendered)?
            .expect(2, &[])
            .expect_no("CANARY");
        let submitted = printed.json()?["workspaces"][0].take();
        assert_eq!(submitted["notPreviewed"], json!([]), "{}", edit.name);

        // A suspension keeps the Workspace from planning a part of the edit.
        author.plugin(&format!("suspend {APP}"))?;
        if !edit.files.is_empty() {
            hosts.commit("infra", &[])?;
        }
        namespace.bench.kubectl_with(
            &[
                "apply",
                "--validate=false",
                "--openapi-patch=false",
                "-n",
                &namespace.name,
                "-f",
                "-",
            ],
            &rendered,
        )?;
        author.plugin(&format!("resume {APP}"))?;
        digest = namespace.pending(APP, &digest).context(edit.name)?;

        let real: Value = serde_json::from_str(&author.plugin(&format!("plan {APP} -o json"))?)?;
        for part in ["resource_changes", "output_changes", "resource_drift"] {
            assert_eq!(submitted["plan"][part], real[part], "{}: {part}", edit.name);
        }
        assert!(real["resource_changes"].is_array() || real["output_changes"].is_object());
        apply(&team, &digest).context(edit.name)?;
    }
    Ok(())
}

fn apply(team: &Team, digest: &str) -> Result<()> {
    team.user("bob").approve(digest)?;
    team.namespace.wait(APP, "the plan is applied", |workspace| {
        let is_idle = condition(workspace, "Reconciling").is_none();
        (is_idle && workspace["status"]["lastAppliedPlan"] == digest).then_some(())
    })
}
