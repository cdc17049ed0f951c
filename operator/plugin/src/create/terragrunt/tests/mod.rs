//! Tests in temporary checkouts. They supply the output of `terragrunt render`, so they do not need Terragrunt.

mod autoincludes;
mod conversion;
mod origins;
mod sources;

use std::{fs, path::Path, process::Command, time::Duration};

use serde_json::{Value as Json, json};
use tempfile::TempDir;

use super::{
    trace::{Context, Trace, trace},
    unit::Unit,
};
use crate::{create::checkout::Checkout, generated::workspace_violations};

const UNIT: &str = "live/app/terragrunt.hcl";

/// A checkout with the units `live/app` and `live/vpc`. Git ignores the files whose names start with `private`.
struct Repository {
    _directory: TempDir,
    unit: Checkout,
    has_workspace_option: bool,
    merges_autoincludes: bool,
}

impl Repository {
    fn new(files: &[(&str, &str)]) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let defaults = [
            (".gitignore", "private*"),
            (UNIT, ""),
            ("live/vpc/terragrunt.hcl", ""),
            ("modules/app/main.tf", ""),
        ];
        for (file, text) in defaults.iter().chain(files) {
            let path = directory.path().join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        git(directory.path(), "init");
        git(directory.path(), "add --all");
        git(directory.path(), "commit -m files");
        Self {
            unit: Checkout::open(&directory.path().join("live/app")).unwrap(),
            _directory: directory,
            has_workspace_option: false,
            merges_autoincludes: true,
        }
    }

    fn trace(&self, config: &str) -> Trace {
        fs::write(self.unit.repository.root.join(UNIT), config).unwrap();
        git(
            &self.unit.directory,
            "commit --allow-empty -m unit terragrunt.hcl",
        );
        trace(Context {
            unit: &Checkout::open(&self.unit.directory).unwrap(),
            environment: &|name| (name == "STAGE").then(|| "prod".to_owned()),
            merges_autoincludes: self.merges_autoincludes,
        })
    }

    /// Returns the converted fields and the notes. In `rendered`, `ROOT` is the checkout and `CANARY` is a secret.
    fn convert(&self, config: &str, mut rendered: Json) -> (Json, String) {
        if rendered["terraform"].get("source").is_none() {
            rendered["terraform"]["source"] = json!("../../modules//app");
        }
        let root = self.unit.repository.root.to_str().unwrap();
        let unit = Unit {
            checkout: &self.unit,
            git: &json!({"url": "https://git.test/infra.git", "secretRef": {"name": "git"}}),
            rendered: serde_json::from_str(&rendered.to_string().replace("ROOT", root)).unwrap(),
            trace: self.trace(config),
            has_workspace_option: self.has_workspace_option,
            ambient: ["TF_VAR_ambient".to_owned()].into(),
        };
        let mut notes = Vec::new();
        let stack = super::to_stack(&unit, Default::default(), None, &mut notes).unwrap();
        let manifest = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "app"},
            "spec": {"source": stack.source, "variables": stack.variables, "env": stack.env},
        });
        assert_eq!(workspace_violations(&manifest), [""; 0]);
        let by_name = |entries: Vec<Json>| {
            Json::from_iter(entries.into_iter().map(|mut entry| {
                let name = entry.as_object_mut().unwrap().remove("name").unwrap();
                (name.as_str().unwrap().to_owned(), entry)
            }))
        };
        let environment = stack.environment;
        let spec = json!({
            "source": stack.source, "variables": by_name(stack.variables), "env": by_name(stack.env),
            "dependsOn": stack.depends_on, "variableFiles": environment.variable_files,
            "backend": {"type": environment.backend.ty, "config": environment.backend.settings},
            "dialect": stack.module.dialect.name(), "terraformWorkspace": environment.terraform_workspace,
        });
        let notes = Vec::from_iter(notes.into_iter().map(|note| note.text)).join("\n");
        let printed = format!("{spec}\n{notes}");
        assert!(
            !printed.contains("CANARY") && !printed.contains(root),
            "{printed}"
        );
        (spec, notes)
    }
}

fn git(directory: &Path, line: &str) {
    let output = Command::new("git")
        .args(["-c", "user.name=Test", "-c", "user.email=test@example.test"])
        .args(line.split(' '))
        .env_clear()
        .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
        .current_dir(directory)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
}

#[test]
fn a_configuration_that_is_only_included_is_not_a_unit() {
    let repository = Repository::new(&[
        ("live/terragrunt.hcl", "terraform { source = \"../modules\" }"),
        ("live/variables.tf", ""),
        (UNIT, "include { path = find_in_parent_folders() }"),
        ("live/app/child/terragrunt.hcl", ""),
    ]);
    let is_unit = |path: &str| super::is_unit(&repository.unit.at(path));
    assert_eq!(
        ["live", "modules/app", "live/app", "live/vpc"].map(is_unit),
        [false, false, true, true]
    );
}

#[test]
fn only_the_location_of_an_error_is_repeated() {
    let repository = Repository::new(&[]);
    let trace =
        repository.trace(r#"inputs = { a = get_env("TOKEN"), b = get_env("STAGE"), c = get_env("C", "") }"#);
    let stderr = "Error: CANARY\n on CANARY line 1:\nERROR on terragrunt.hcl line 7, in CANARY:\n\
        Call to function \"get_env\" failed: CANARY";
    let message = super::render::explain(&repository.unit, &trace, stderr);
    let expected = "failed at live/app/terragrunt.hcl:7. Set these environment variables: TOKEN.";
    assert!(
        message.contains(expected) && !message.contains("CANARY"),
        "{message}"
    );
}

#[test]
fn the_output_of_commands_is_not_the_configuration() {
    let rendered = json!({"inputs": {"a": 1}, "terraform_binary": ""});
    let stdout = format!("text\n{{\"inputs\": 2}}{rendered}\n");
    assert_eq!(super::render::configuration(&stdout), Some(rendered));
    assert_eq!(super::render::configuration("{\"inputs\": 2}"), None);
}

#[test]
fn a_render_that_exceeds_the_time_limit_is_an_error() {
    let error = super::render::output_within(Command::new("sleep").arg("600"), Duration::ZERO).unwrap_err();
    assert!(error.to_string().contains("did not finish within"), "{error}");
}

#[test]
fn the_terraform_workspace_is_requested_only_without_the_option() {
    let mut repository = Repository::new(&[]);
    let hook = json!({"before_hook": {"a": {"execute": ["terraform", "workspace", "select", "a"]}}});
    let block = json!({"commands": ["plan"], "env_vars": {"TF_WORKSPACE": "CANARY"}});
    for terraform in [hook, json!({"extra_arguments": {"a": block}})] {
        for has_option in [false, true] {
            repository.has_workspace_option = has_option;
            let (_, notes) = repository.convert("", json!({"terraform": terraform}));
            for text in ["--terraform-workspace", "TF_WORKSPACE"] {
                assert_eq!(notes.contains(text), !has_option, "{notes}");
            }
        }
    }
}
