//! `ashlar plan -f`: previews of Workspace manifests.

use std::{fs, path::PathBuf, process::Command};

use ashlar_testkit::tools::{self, Group};
use expect_test::expect;
use serde_json::{Value as Json, json};

use crate::fixtures::{ASHLAR, TOOLS, write_file};

const RESOURCES: &str = "resource \"terraform_data\" \"a\" {}\nresource \"terraform_data\" \"b\" {}\n";
const FLUX: &str = "  source: {sourceRef: {kind: GitRepository, name: infra}, path: envs/prod}\n";

/// A user's directory, with a separate home directory.
struct Project {
    directory: tempfile::TempDir,
    home: tempfile::TempDir,
}

impl Project {
    fn new(manifest: &str) -> Self {
        let project = Self {
            directory: tempfile::tempdir().unwrap(),
            home: tempfile::tempdir().unwrap(),
        };
        project.write("w.yaml", manifest);
        project
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        write_file(&self.path(name), text);
    }

    /// Runs a program with `w.yaml` as standard input, checks its status and returns all of its output.
    #[track_caller]
    fn run(&self, program: &str, arguments: &str, status: i32) -> String {
        let output = Command::new(program)
            .args(arguments.split_whitespace())
            .current_dir(&self.directory)
            .env_clear()
            .env("PATH", std::env::var_os("PATH").unwrap())
            .env("HOME", self.home.path())
            .env("TF_VAR_a", "from-shell")
            .env("TF_DATA_DIR", self.path("data"))
            .stdin(fs::File::open(self.path("w.yaml")).unwrap())
            .output()
            .unwrap();
        let text = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
        assert_eq!(output.status.code(), Some(status), "{text}");
        text
    }

    /// Runs `ashlar plan` and checks that it neither modifies the directory nor prints the test secret.
    #[track_caller]
    fn plan(&self, arguments: &str, status: i32) -> String {
        let listing = || self.run("find", r". -printf %p:%s:%T@\n", 0);
        let before = listing();
        let text = self.run(ASHLAR, &format!("plan {arguments}"), status);
        assert_eq!(listing(), before);
        assert!(!text.contains("hunter2"), "{text}");
        text
    }
}

fn workspace(spec: &str) -> String {
    format!("---\napiVersion: ashlar.dev/v1alpha1\nkind: Workspace\nmetadata: {{name: app}}\nspec:\n{spec}\n")
}

fn inline(configuration: &str, spec: &str) -> String {
    let source = json!({ "inline": { "files": { "main.tf": configuration } } });
    workspace(&format!("  source: {source}\n{spec}"))
}

#[track_caller]
fn assert_contains(text: &str, fragments: &[&str]) {
    for fragment in fragments {
        assert!(text.contains(fragment), "{fragment:?} is missing from:\n{text}");
    }
}

#[test]
fn quickstart_manifest_is_planned_with_real_providers() {
    let tools = tools::build(&[Group::Quickstart]).unwrap();
    let project = Project::new(include_str!("../../../../../examples/quickstart/workspace.yaml"));
    std::os::unix::fs::symlink(
        tools.path("ASHLAR_PLUGIN_MIRROR").unwrap(),
        project.path("mirror"),
    )
    .unwrap();
    let text = project.plan("-f w.yaml --mirror mirror --detailed-exitcode", 2);
    assert_contains(&text, &["State: empty", "random_pet.name[\"hall\"]", "3 to add"]);
    assert!(!text.contains("Digest:"));
}

#[test]
fn variable_files_are_suggested_and_read() {
    let project = Project::new(&workspace(FLUX));
    project.write(
        "src/envs/prod/main.tf",
        "variable \"a\" {}\noutput \"a\" { value = var.a }\n",
    );
    project.write("src/envs/prod.tfvars", "a = \"listed\"");
    let arguments = "-f w.yaml --source-dir src";
    assert_contains(
        &project.plan(arguments, 1),
        &["spec.variableFiles", "\"../prod.tfvars\""],
    );
    for (name, status, expected) in [
        ("../prod.tfvars", 0, "\"listed\""),
        ("../../../w.yaml", 1, "spec.variableFiles"),
    ] {
        project.write("w.yaml", &workspace(&format!("{FLUX}  variableFiles: [{name}]")));
        assert_contains(&project.plan(arguments, status), &[expected]);
    }
}

#[test]
fn variables_follow_the_operators_precedence() {
    let declare = |name| {
        format!("variable {name} {{ default = \"default\" }}\noutput {name} {{ value = var.{name} }}\n")
    };
    let files = json!({
        "main.tf": (["a", "b", "c", "d", "e", "f"].map(declare).concat()),
        "terraform.tfvars": "c = \"file\"\nd = \"file\"",
    });
    let project = Project::new(&workspace(
        "
  source: {configMapRef: {name: code}}
  env: [{name: TF_VAR_b, value: env}, {name: TF_VAR_c, value: env}]
  variablesFrom: [{kind: ConfigMap, name: values}, {kind: Secret, name: absent, optional: true}]
  variables: [{name: e, hcl: '1 + 2'}, {name: f, value: [0644, 1.5, yes, 'yes', null]}]
  approval:",
    ));
    project.write(
        "more.yaml",
        &format!(
            "
apiVersion: v1
kind: List
items:
- {{apiVersion: v1, kind: ConfigMap, metadata: {{name: code, creationTimestamp: null}}, data: {files}}}
- {{apiVersion: v1, kind: ConfigMap, metadata: {{name: values}}, data: {{e: map}}, binaryData: {{d: bWFw}}}}
- {{apiVersion: v1, kind: Secret, metadata: {{name: unrelated}}, sops: {{}}}}
---
# An empty document.
---
{{apiVersion: apps/v1, kind: Deployment}}"
        ),
    );
    expect![[r#"
        Previewing Workspace "app" in mode Manage.
        State: empty. To use an existing state, pass --state, or --namespace and --suffix.

        This is a local preview. The operator creates its own plan and digest for approval.
        PlanPolicies were not evaluated, and their checks were not run.

        Changes to Outputs:
          + a = "default"
          + b = "env"
          + c = "file"
          + d = "map"
          + e = 3
          + f = [
              + 420,
              + 1.5,
              + true,
              + "yes",
              + null,
            ]

        Only outputs change. No resource is affected.
    "#]]
    .assert_eq(&project.plan("-f - -f more.yaml", 0));
}

#[test]
fn secret_values_stay_sensitive() {
    for data in [
        "data: {a: aHVudGVyMg==}",
        "stringData: {a: hunter2}\ndata: {a: b2xk}",
    ] {
        let rest = format!(
            "  variablesFrom: [{{kind: Secret, name: db}}]
---
apiVersion: v1
kind: Secret
metadata: {{name: db}}
{data}"
        );
        let project = |input: &str| {
            Project::new(&inline(
                &format!("variable a {{}}\nresource terraform_data a {{ input = {input} }}"),
                &rest,
            ))
        };
        let valid = project("[var.a, nonsensitive(upper(var.a))]");
        assert_contains(&valid.plan("-f w.yaml", 0), &["(sensitive value)", "HUNTER2"]);
        let messages = valid.plan("-f w.yaml --json", 0);
        assert!(
            messages
                .lines()
                .all(|line| serde_json::from_str::<Json>(line).is_ok())
        );
        assert_contains(&messages, &["planned_change"]);
        assert_contains(
            &project("tonumber(var.a)").plan("-f w.yaml", 1),
            &["Invalid function argument"],
        );
    }
}

#[test]
fn all_unresolved_references_are_reported() {
    let rest = "
  variables: [{name: a, valueFrom: {secretKeyRef: {name: db, key: password}}}]
  variablesFrom: [{kind: ConfigMap, name: foreign}]
  env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: cloud, key: token}}}]
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: foreign, namespace: other}}
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {other: hunter2}}";
    let text = Project::new(&workspace(&format!("{FLUX}{rest}"))).plan("-f w.yaml", 1);
    assert_contains(
        &text,
        &[
            "spec.source.sourceRef",
            "spec.variables[",
            "spec.variablesFrom[",
            "spec.env[",
        ],
    );
    assert_contains(
        &text,
        &["--source-dir", "password", "foreign", "cloud", "another -f"],
    );
}

#[test]
fn invalid_manifests_name_the_file_line_and_field() {
    let project = Project::new(&workspace(
        "  source: {}
  mode: Apply
  approval:
    polcy:
      - Auto
  plan: {parallelism: 0, refresh: maybe}
  variables: [{name: a, value: 1, hcl: '2'}, {name: a, value: []}, {value: 1}]
  variablesFrom: [{kind: Secret, name: db}]
  env: [{name: A=B, value: x}]
---
apiVersion: v1
kind: Secret
metadata: {name: db}
data: {password: hunter2!}
stringData: {pin: 1234}",
    ));
    expect![[r#"
        Error: Invalid manifest:
          - w.yaml:6: spec.source: set exactly one of inline, configMapRef, sourceRef, git, oci
          - w.yaml:7: spec.mode: expected one of Manage, PlanOnly, Observe, Destroy
          - w.yaml:9: spec.approval.polcy: unknown field; expected one of approvedPlan, autoWhen, policy, pullRequestReviews, require, safeguards
          - w.yaml:11: spec.plan.parallelism: value must be at least 1
          - w.yaml:11: spec.plan.refresh: expected a value of type boolean
          - w.yaml:12: spec.variables[0]: set exactly one of value, hcl, valueFrom
          - w.yaml:12: spec.variables[1]: an earlier entry has the same name
          - w.yaml:12: spec.variables[2].name: required field is missing
          - w.yaml:14: spec.env[0].name: the value must match ^[A-Za-z_][A-Za-z0-9_]*$
          - w.yaml:19: data.password: the value must be base64-encoded
          - w.yaml:20: stringData.pin: expected a string; put the value in quotes
    "#]]
    .assert_eq(&project.plan("-f w.yaml", 1));
    for (manifest, expected) in [
        ("a: hunter2\nb: hunter2: c\n", "w.yaml:2: invalid YAML"),
        ("a: hunter2\na: hunter2\n", "w.yaml:2: invalid YAML"),
        ("a: 1\nb: *hunter2\n", "w.yaml:2: invalid YAML"),
        (&"[".repeat(10_000), "invalid YAML"),
        ("hunter2", "w.yaml:1: expected a Kubernetes object"),
        ("", "no Workspace"),
    ] {
        assert_contains(&Project::new(manifest).plan("-f w.yaml", 1), &[expected]);
    }
}

#[test]
fn several_workspaces_require_a_name() {
    let other = inline("", "").replace("name: app", "name: db, namespace: team");
    let project = Project::new(&(inline(RESOURCES, "") + &other));
    assert_contains(
        &project.plan("-f w.yaml", 1),
        &["--name", "default/app", "team/db"],
    );
    assert_contains(&project.plan("-f w.yaml --name x", 1), &["No Workspace matches"]);
    assert_contains(&project.plan("-f=w.yaml --name app", 0), &["2 to add"]);
    assert_contains(&project.plan("-f w.yaml --name team/db", 0), &["No changes"]);
}

#[test]
fn spec_options_apply_to_the_selected_state() {
    let project = Project::new(&inline(RESOURCES, ""));
    project.write("main.tf", RESOURCES);
    project.run(ASHLAR, "apply --auto-approve", 0);
    assert_contains(&project.plan("-f w.yaml", 0), &["State: empty", "2 to add"]);
    assert_contains(&project.plan("-f w.yaml --state typo", 1), &["state file typo"]);
    for (spec, expected) in [
        ("", "No changes"),
        ("  mode: Destroy", "2 to destroy"),
        (
            "  mode: Destroy\n  plan: {targets: [terraform_data.a]}",
            "1 to destroy",
        ),
        ("  plan: {replace: [terraform_data.a]}", "1 to add"),
        ("  providers: {sidecars: [hashicorp/random]}", "not previewed"),
    ] {
        project.write("w.yaml", &inline(RESOURCES, spec));
        assert_contains(
            &project.plan("-f w.yaml --state terraform.tfstate", 0),
            &["State: terraform.tfstate", expected],
        );
    }
}

#[test]
fn inapplicable_options_are_rejected() {
    let project = Project::new(&inline(RESOURCES, ""));
    for option in ["--var a=b", "--out plan", "--destroy", "--dir ."] {
        assert_contains(
            &project.plan(&format!("-f w.yaml {option}"), 1),
            &["cannot be used with"],
        );
    }
    assert_contains(&project.plan("--state x --destroy", 1), &["with -f"]);
    assert_contains(&project.plan("-f w.yaml --source-dir .", 1), &["only to git"]);
}

#[test]
fn checkout_replaces_a_flux_source() {
    let project = Project::new(&workspace(&format!(
        "{FLUX}  dialect: OpenTofu\n  terraformWorkspace: prod"
    )));
    project.write("repo/shared/main.tf", RESOURCES);
    project.write(
        "repo/envs/prod/main.tofu",
        "module m { source = \"./link\" }\noutput w { value = terraform.workspace }",
    );
    std::os::unix::fs::symlink("../../shared", project.path("repo/envs/prod/link")).unwrap();
    assert_contains(
        &project.plan("-f w.yaml --source-dir repo", 0),
        &["2 to add", "w = \"prod\""],
    );
    assert_contains(
        &project.plan("-f w.yaml --source-dir .", 1),
        &["spec.source.path \"envs/prod\""],
    );
    project.write(
        "repo/envs/prod/main.tofu",
        &format!("output o {{ value = file({:?}) }}", project.path("w.yaml")),
    );
    assert_contains(
        &project.plan("-f w.yaml --source-dir repo", 1),
        &["outside the Workspace's source"],
    );
    std::os::unix::fs::symlink("../w.yaml", project.path("repo/outside")).unwrap();
    project.write(
        "repo/envs/prod/main.tofu",
        "output o { value = can(file(\"../../outside\")) }",
    );
    assert_contains(
        &project.plan("-f w.yaml --source-dir repo", 1),
        &["File is not available to this run", "main.tofu"],
    );
}

#[test]
fn git_source_and_its_modules_are_downloaded() {
    let url = "https://git.test/repo";
    let project = Project::new(&workspace(&format!(
        "  source: {{git: {{url: '{url}', ref: {{tag: v1}}, secretRef: {{name: key}}}}}}"
    )));
    let config = format!(
        "[user]\nname = x\nemail = x@x.test\n[url {:?}]\ninsteadOf = {url}\n",
        project.path("repo")
    );
    fs::write(project.home.path().join(".gitconfig"), config).unwrap();
    project.write(
        "repo/main.tf",
        &format!("module m {{ source = \"git::{url}//child\" }}"),
    );
    project.write("repo/child/main.tf", RESOURCES);
    for command in [
        "init",
        "add .",
        "commit -m one",
        "tag v1",
        "rm main.tf",
        "commit -m two",
    ] {
        project.run("git", &format!("-C repo {command}"), 0);
    }
    let commit = project.run("git", "-C repo rev-parse v1", 0);
    assert_contains(
        &project.plan("-f w.yaml", 0),
        &[&commit, "spec.source.git.secretRef", "2 to add"],
    );
}

#[test]
fn parse_errors_do_not_quote_secrets() {
    let project = Project::new("kind: Secret\nstringData: {password: 1e99999}\n");
    assert!(!project.plan("-f w.yaml", 1).contains("1e99999"));
    project.write(
        "main.tf",
        "variable \"s\" {\n  type = list(number)\n  sensitive = true\n}\n",
    );
    let output = project.run(ASHLAR, "plan --var s=[\"hunter22\"+1]", 1);
    assert!(
        output.contains("var.s") && !output.contains("hunter22"),
        "{output}"
    );
}

#[test]
fn an_output_reference_explains_how_to_supply_its_value() {
    let spec = "  variables: [{name: a, valueFrom: {outputRef: {name: net, output: id}}}]";
    assert_contains(
        &Project::new(&inline("variable a {}", spec)).plan("-f w.yaml", 1),
        &[
            "spec.variables[a]",
            "only the operator",
            "kubectl ashlar output net id -n default",
        ],
    );
}

/// Applies `before`, and previews `after` against the resulting state.
fn preview_update(before: &str, after: &str) -> String {
    let project = Project::new(&inline(after, ""));
    project.write("main.tf", before);
    project.run(ASHLAR, "apply --auto-approve", 0);
    project.plan("-f w.yaml --state terraform.tfstate", 0)
}

#[test]
fn a_copy_of_a_rotated_secret_is_masked_without_a_warning() {
    for body in [
        "store { input = sensitive(\"hunter2\") }",
        "input = sensitive(\"hunter2\")",
    ] {
        let before = format!("resource terraform_data a {{\n{body}\n}}");
        let text = preview_update(&before, &before.replace("hunter2", "rotated"));
        assert_contains(&text, &["~ output = (sensitive value)"]);
        assert!(!text.contains("Warning"), "{text}");
    }
}

#[test]
fn a_public_key_is_shown_and_a_copy_of_its_private_key_is_not() {
    let before = r#"
        resource tls_private_key a {
          algorithm   = "ECDSA"
          ecdsa_curve = "P256"
        }
        resource terraform_data copy { input = tls_private_key.a.private_key_pem }"#;
    let project = Project::new(&inline(&before.replace("P256", "P384"), ""));
    std::os::unix::fs::symlink(
        TOOLS.path("ASHLAR_PLUGIN_MIRROR").unwrap(),
        project.path("mirror"),
    )
    .unwrap();
    project.write("main.tf", before);
    project.run(ASHLAR, "apply --auto-approve --mirror mirror", 0);
    let text = project.plan("-f w.yaml --state terraform.tfstate --mirror mirror", 0);
    assert_contains(
        &text,
        &[
            "BEGIN PUBLIC KEY",
            "ecdsa-sha2-nistp256 AAAA",
            "~ output = (sensitive value)",
        ],
    );
    assert!(
        !text.contains("PRIVATE KEY") && !text.contains("Warning: on apply"),
        "{text}"
    );
}

#[test]
fn masking_does_not_hide_a_change_of_sensitivity() {
    for value in ["\"hunter2\"", "toset([\"hunter2\"])", "{ a = \"hunter2\" }"] {
        let plain = format!("resource terraform_data a {{ input = {value} }}");
        let sensitive = plain.replace(value, &format!("sensitive({value})"));
        assert_contains(
            &preview_update(&plain, &sensitive),
            &["~ input", "becomes sensitive"],
        );
    }
}

#[test]
fn migration_is_advised_only_without_a_state() {
    let config = format!("{RESOURCES}terraform {{\nbackend \"s3\" {{}}\n}}");
    assert_contains(
        &Project::new(&inline(&config, "")).plan("-f w.yaml", 0),
        &["migrate"],
    );
    assert!(!preview_update(RESOURCES, &config).contains("migrate"));
}
