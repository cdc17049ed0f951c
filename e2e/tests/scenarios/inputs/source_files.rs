//! Which files of a source a run receives, and which commits change its digests.

use std::{fs, os::unix::fs::symlink};

use anyhow::Result;
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, condition, message, output};
use serde_json::{Value, json};

const NAME: &str = "app";

/// A Git repository, and a Workspace for its directory `app`.
struct Repository {
    _operator: Operator,
    namespace: Namespace,
    hosts: Hosts,
}

impl Repository {
    fn start(prefix: &str) -> Result<Self> {
        let bench = Bench::open()?;
        let namespace = Namespace::new(&bench, prefix)?;
        Ok(Self {
            _operator: Operator::start(&namespace, &["--allow-local-exec"])?,
            hosts: Hosts::start()?,
            namespace,
        })
    }

    fn create_workspace(&self, policy: &str, files: &[(&str, &str)]) -> Result<Value> {
        let revision = self.hosts.commit("stacks", files)?;
        let url = format!("http://{}/git/stacks.git", self.hosts.address("http"));
        let spec = json!({
            "source": {"git": {"url": url, "interval": "30s"}, "path": "app"},
            "approval": {"policy": policy},
            "deletionPolicy": "Destroy",
            "interval": "1h",
        });
        self.namespace.apply_workspace(NAME, &spec)?;
        self.wait_for(&revision)
    }

    /// Pushes a commit and requests a fetch. Returns the Workspace once it has processed the commit.
    fn commit(&self, files: &[(&str, &str)]) -> Result<Value> {
        let revision = self.hosts.commit("stacks", files)?;
        self.namespace.request(NAME, &revision)?;
        self.namespace.wait(NAME, "the request is handled", |workspace| {
            (workspace["status"]["lastHandledReconcileAt"] == revision).then_some(())
        })?;
        self.wait_for(&revision)
    }

    fn wait_for(&self, revision: &str) -> Result<Value> {
        self.namespace
            .wait(NAME, &format!("{revision} is processed"), |workspace| {
                let is_done =
                    condition(workspace, "Ready").is_some() && condition(workspace, "Reconciling").is_none();
                (workspace["status"]["source"]["revision"] == revision && is_done).then(|| workspace.clone())
            })
    }
}

fn input_digest(workspace: &Value) -> Option<&str> {
    workspace["status"]["inputs"]["digest"].as_str()
}

// Guards: guarantee functions-see-the-real-files
#[test]
fn a_path_from_a_variable_is_read_and_covered() -> Result<()> {
    let repository = Repository::start("computed")?;
    let main = r#"
variable "list" {}
resource "terraform_data" "team" { for_each = toset(try(jsondecode(file(var.list)), [])) }
output "teams" { value = join(",", keys(terraform_data.team)) }
"#;
    let first = repository.create_workspace(
        "Auto",
        &[
            ("app/main.tf", main),
            ("app/terraform.tfvars", "list = \"../teams.json\"\n"),
            ("teams.json", r#"["a", "b"]"#),
            ("other.json", r#"["x"]"#),
        ],
    )?;
    assert_eq!(output(&first, "teams")?, "a,b");
    let edited = repository.commit(&[("teams.json", r#"["a", "b", "c"]"#)])?;
    assert_ne!(input_digest(&edited), input_digest(&first));
    assert_eq!(output(&edited, "teams")?, "a,b,c");

    let variables = json!({"spec": {"variables": [{"name": "list", "value": "../other.json"}]}});
    repository.namespace.patch(NAME, &variables)?;
    let switched = repository
        .namespace
        .wait(NAME, "the other file is read", |workspace| {
            (output(workspace, "teams").ok()? == "x").then(|| workspace.clone())
        })?;
    fs::remove_file(repository.hosts.path("work/stacks/other.json"))?;
    let removed = repository.commit(&[])?;
    assert_ne!(input_digest(&removed), input_digest(&switched));
    assert_eq!(output(&removed, "teams")?, "");
    Ok(())
}

#[test]
fn an_unrelated_commit_keeps_the_digests() -> Result<()> {
    let repository = Repository::start("unrelated")?;
    let main = r#"
data "external" "script" { program = ["sh", "${path.module}/../scripts/run.sh"] }
resource "terraform_data" "it" {
  input = join(" ", [
    file("${path.module}/../shared/glaze.txt"),
    try(file("../optional.txt"), "none"),
    length(fileset("..", "*/stack.json")),
    data.external.script.result.word,
  ])
}
resource "terraform_data" "late" {
  input = file("../late/${terraform_data.it.id == "" ? "" : substr(terraform_data.it.output, 0, 4)}.txt")
  provisioner "local-exec" {
    when    = destroy
    command = "test -f ../cleanup/list"
  }
}
output "it" { value = "${terraform_data.it.output} ${terraform_data.late.output}" }
"#;
    let mut before = repository.create_workspace(
        "Manual",
        &[
            ("app/main.tf", main),
            ("shared/glaze.txt", "grey"),
            ("scripts/run.sh", "cat \"$(dirname \"$0\")/result.json\""),
            ("scripts/result.json", r#"{"word": "one"}"#),
            ("late/blue.txt", "late"),
            ("cleanup/list", ""),
        ],
    )?;
    for (path, text, is_used) in [
        ("shared/other.txt", "", false),
        ("other/main.tf", "", false),
        ("shared/glaze.txt", "blue", true),
        ("optional.txt", "some", true),
        ("other/stack.json", "", true),
        ("scripts/result.json", r#"{"word": "two"}"#, true),
        ("cleanup/list", "a", true),
        ("cluster/workspace.yaml", "approvedPlan", false),
    ] {
        let after = repository.commit(&[(path, text)])?;
        let plan_digest = |workspace: &Value| workspace["status"]["plan"]["digest"].clone();
        assert_eq!(input_digest(&after) != input_digest(&before), is_used, "{path}");
        assert_eq!(
            plan_digest(&after) != plan_digest(&before),
            is_used,
            "{path}: {after:#}"
        );
        before = after;
    }
    let namespace = &repository.namespace;
    let digest = namespace.pending(NAME, "")?;
    namespace.approve(NAME, &digest)?;
    assert_eq!(
        output(&namespace.wait_reason(NAME, "Applied")?, "it")?,
        "blue some 1 two late"
    );

    namespace.kubectl(&["delete", "workspaces.ashlar.dev", NAME, "--wait=false"])?;
    namespace.approve(NAME, &namespace.pending(NAME, &digest)?)?;
    namespace.wait_gone(NAME)
}

// Guards: guarantee functions-see-the-real-files
#[test]
fn a_file_that_the_run_lacks_fails_the_plan() -> Result<()> {
    let repository = Repository::start("lacking")?;
    let module = |declaration: &str, value: &str| {
        let program = json!(["sh", "-c", r#"printf '{"path": "\056\056/teams.json"}'"#]);
        format!(
            "data \"external\" \"e\" {{ program = {program} }}\n{declaration}\noutput \"it\" {{ value = {value} }}\n"
        )
    };
    let hidden = "try(file(data.external.e.result.path), \"absent\")";
    let submodules = "[submodule \"vendor\"]\npath = vendor\nurl = ../vendor.git\n";
    let failed = repository.create_workspace(
        "Auto",
        &[
            ("app/main.tf", &module("", hidden)),
            ("teams.json", "teams"),
            (".gitmodules", submodules),
        ],
    )?;
    let fails_with = |workspace: &Value, parts: [&str; 2]| {
        let error = message(workspace, "Ready");
        assert!(
            parts.iter().chain(&["main.tf"]).all(|part| error.contains(part)),
            "{workspace:#}"
        );
    };
    fails_with(&failed, ["../teams.json", "local value"]);

    let check = "check \"c\" {\n  assert {\n    condition = can(file(data.external.e.result.path))\n    error_message = \"No.\"\n  }\n}";
    symlink(
        repository.hosts.path("git"),
        repository.hosts.path("work/stacks/link"),
    )?;
    for (main, parts) in [
        (module(check, "1"), ["../teams.json", "local value"]),
        (
            module("", "fileexists(\"../link\")"),
            ["../link", "symbolic link"],
        ),
        (
            module("", "fileset(\"../vendor\", \"*\")"),
            ["../vendor", "recurseSubmodules"],
        ),
    ] {
        fails_with(&repository.commit(&[("app/main.tf", &main)])?, parts);
    }

    let declaration = "locals { source_files = [\"${path.module}/../teams.json\"] }";
    let repaired = repository.commit(&[("app/main.tf", &module(declaration, hidden))])?;
    assert_eq!(output(&repaired, "it")?, "teams");
    Ok(())
}

#[test]
fn an_error_in_a_child_module_has_its_file_and_line() -> Result<()> {
    let repository = Repository::start("child-error")?;
    let main = ("app/main.tf", "module \"m\" { source = \"../m\" }");
    let syntax = repository.create_workspace("Auto", &[main, ("m/main.tf", "\nlocals {\n")])?;
    let block = repository.commit(&[("m/main.tf", "\nunknown {}\n")])?;
    let pin = repository.commit(&[("m/main.tf", "\nterraform { required_version = \"0.12.0\" }\n")])?;
    for workspace in [syntax, block, pin] {
        let text = message(&workspace, "Ready");
        assert!(text.contains("../m/main.tf line 2"), "{text}");
    }
    let argument = repository.commit(&[("m/main.tf", "variable \"size\" {}")])?;
    let text = message(&argument, "Ready");
    assert!(
        text.contains("Missing required argument (main.tf line 1)"),
        "{text}"
    );
    Ok(())
}

#[test]
fn an_edit_of_the_extra_files_is_applied_without_a_commit() -> Result<()> {
    let repository = Repository::start("extra-files")?;
    let files = [
        ("app/main.tf", "output \"region\" { value = local.region }"),
        ("app/region.tf", "locals { region = \"committed\" }"),
    ];
    repository.create_workspace("Auto", &files)?;
    let with = |region: &str| json!({"region.tf": format!("locals {{ region = {region:?} }}")});
    for (files, expected) in [(with("eu"), "eu"), (with("us"), "us"), (Value::Null, "committed")] {
        let namespace = &repository.namespace;
        namespace.patch(NAME, &json!({"spec": {"source": {"extraFiles": files}}}))?;
        namespace.wait(NAME, expected, |workspace| {
            (output(workspace, "region").ok()? == expected).then_some(())
        })?;
    }
    Ok(())
}
