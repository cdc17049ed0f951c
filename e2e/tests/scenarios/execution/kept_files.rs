//! The files that an apply writes are kept, so a module with `local_file` converges.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message, output, reason};
use serde_json::{Value, json};

use crate::{inputs::variable_files::reconcile, workspaces::unattended::holds};

/// Writes files that would fail the next plan if they were loaded.
const FILES: &str = r#"
resource "local_sensitive_file" "it" {
  for_each = toset(["out/key", "generated.tf", "generated.auto.tfvars"])
  filename = "${path.module}/${each.key}"
  content  = "not valid {"
}
"#;

/// Creating the file again replaces the server.
const SERVER: &str = r#"
resource "local_file" "inventory" {
  filename = "inventory.ini"
  content  = "new"
}
resource "terraform_data" "server" { triggers_replace = local_file.inventory.id }
"#;
const HELD: [&str; 1] = ["FilesLost: delete terraform_data.server"];

fn with_command(command: &str) -> String {
    format!(
        r#"{FILES}
resource "terraform_data" "run" {{
  depends_on = [local_sensitive_file.it]
  provisioner "local-exec" {{ command = "{command}" }}
}}"#
    )
}

fn spec(module: &str) -> Value {
    json!({"approval": {"policy": "Auto"}, "source": {"inline": {"files": {"main.tf": module}}}})
}

#[track_caller]
fn assert_converged(workspace: &Value) {
    assert_eq!(
        reason(workspace, "Ready").as_deref(),
        Some("NoChanges"),
        "{workspace:#}"
    );
}

#[test]
fn files_survive_a_restart_and_end_with_their_resource() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "kept")?;
    let operator = Operator::start(&namespace, &[])?;
    let apply = |module: &str| {
        namespace.apply_workspace(
            "w",
            &spec(&format!("resource \"terraform_data\" \"a\" {{}}\n{module}")),
        )?;
        namespace.wait_reason("w", "Applied")
    };
    apply(FILES)?;
    let _operator = operator.restart(&namespace, &[])?;
    assert_converged(&reconcile(&namespace, "w", "restarted")?);
    apply(&format!("{FILES}output \"other\" {{ value = 1 }}"))?;
    assert_converged(&reconcile(&namespace, "w", "applied")?);
    apply("")?;
    let listed = apply(r#"output "files" { value = join(" ", fileset(".", "**")) }"#)?;
    assert_eq!(output(&listed, "files")?, "main.tf");
    Ok(())
}

#[test]
fn an_archive_keeps_the_packages_that_a_provisioner_installed() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "kept-packages")?;
    let _operator = Operator::start(&namespace, &["--allow-local-exec"])?;
    let mut spec = spec(
        r#"
resource "terraform_data" "install" {
  provisioner "local-exec" { command = "mkdir src/lib && echo package > src/lib/a.py" }
}
data "archive_file" "fn" {
  type        = "zip"
  source_dir  = "${path.module}/src"
  output_path = "${path.module}/fn.zip"
  depends_on  = [terraform_data.install]
}
resource "terraform_data" "function" { input = data.archive_file.fn.output_md5 }"#,
    );
    spec["source"]["inline"]["files"]["src/index.py"] = json!("code");
    namespace.apply_workspace("w", &spec)?;
    namespace.wait_reason("w", "Applied")?;
    assert_converged(&reconcile(&namespace, "w", "again")?);
    Ok(())
}

#[test]
fn a_failed_job_keeps_its_files_until_the_state_is_deleted() -> Result<()> {
    let values = ["jobs.mode=optional", "allowLocalExec=true"].map(str::to_owned);
    let namespace = Namespace::with_values(&Bench::open()?, "kept-job", &values)?;
    let _operator = Operator::start(&namespace, &[])?;
    for (command, expected) in [
        ("touch marker; false", "ApplyFailed"),
        ("test ! -e marker && test -f out/key", "Applied"),
    ] {
        let mut spec = spec(&with_command(command));
        spec["execution"] = json!({"mode": "Job"});
        namespace.apply_workspace("w", &spec)?;
        namespace.wait_reason("w", expected)?;
    }
    assert_converged(&reconcile(&namespace, "w", "again")?);
    // A restore removes owner references.
    let names = namespace.kubectl(&["get", "secrets", "--output=name"])?;
    for name in names.lines().filter(|name| name.contains("ashlar-files-")) {
        let patch = r#"--patch={"metadata": {"ownerReferences": null}}"#;
        namespace.kubectl(&["patch", name, "--type=merge", patch])?;
    }
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", "w", "--wait=false"])?;
    namespace.wait_gone("w")?;
    let secrets = namespace.kubectl(&["get", "secrets", "--output=name"])?;
    assert!(
        !secrets.contains("ashlar-plan-") && secrets.contains("ashlar-files-"),
        "{secrets}"
    );
    namespace.kubectl(&["delete", "secret", "tfstate-default-w"])?;
    eventually("the files are deleted", || {
        Ok(!namespace
            .kubectl(&["get", "secrets", "--output=name"])?
            .contains("ashlar-files-"))
    })
}

#[test]
fn files_follow_a_rename_and_their_loss_replaces_nothing() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "kept-rename")?;
    let _operator = Operator::start(&namespace, &[])?;
    let rename = |old: &str, new: &str, module: &str| {
        let mut spec = spec(module);
        spec["state"] = json!({"secretSuffix": "first"});
        namespace.kubectl(&[
            "delete",
            "workspace",
            old,
            "--cascade=foreground",
            "--timeout=120s",
        ])?;
        namespace.apply_workspace(new, &spec)?;
        namespace.wait(new, "the first plan has a result", |workspace| {
            let ready = reason(workspace, "Ready")?;
            matches!(&*ready, "NoChanges" | "Applied" | "AwaitingApproval").then(|| workspace.clone())
        })
    };
    namespace.apply_workspace("first", &spec(SERVER))?;
    namespace.wait_reason("first", "Applied")?;
    assert_converged(&rename("first", "second", SERVER)?);

    namespace.kubectl(&["delete", "secrets", "--selector=ashlar.dev/plans-of"])?;
    // The operator's cache may report the deletion later than the request.
    let attempts = std::cell::Cell::new(0);
    eventually("the loss is noticed", || {
        attempts.set(attempts.get() + 1);
        Ok(holds(&reconcile(&namespace, "second", &attempts.get().to_string())?) == HELD)
    })?;
    namespace.approve("second", &namespace.pending("second", "")?)?;
    assert!(holds(&namespace.wait_reason("second", "Applied")?).is_empty());

    // The path of the working directory contains the Workspace's name.
    let module =
        format!("{SERVER}resource \"terraform_data\" \"path\" {{ triggers_replace = md5(path.cwd) }}");
    namespace.patch("second", &json!({"spec": spec(&module)}))?;
    namespace.wait_reason("second", "Applied")?;
    assert_eq!(
        holds(&rename("second", "third", &module)?),
        ["FilesLost: delete terraform_data.path"]
    );
    Ok(())
}

#[test]
fn a_generated_file_that_is_also_committed_replaces_nothing() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "kept-committed")?;
    let _operator = Operator::start(&namespace, &[])?;
    let mut spec = spec(SERVER);
    spec["source"]["inline"]["files"]["inventory.ini"] = json!("old");
    namespace.apply_workspace("w", &spec)?;
    namespace.wait_reason("w", "Applied")?;
    let held = reconcile(&namespace, "w", "again")?;
    assert_eq!(holds(&held), HELD);
    assert!(message(&held, "Ready").contains("remove it from the source"));
    assert!(
        held["status"]["plan"]["warnings"]
            .to_string()
            .contains("inventory.ini")
    );

    // The remedy needs one approval, after which the Workspace converges.
    let first = namespace.pending("w", "")?;
    namespace.patch(
        "w",
        &json!({"spec": {"source": {"inline": {"files": {"inventory.ini": null}}}}}),
    )?;
    namespace.approve("w", &namespace.pending("w", &first)?)?;
    namespace.wait_reason("w", "Applied")?;
    assert_converged(&reconcile(&namespace, "w", "converged")?);
    Ok(())
}

#[test]
fn an_exceeded_limit_or_a_damaged_copy_only_warns() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "kept-limit")?;
    let _operator = Operator::start(&namespace, &["--allow-local-exec", "--plan-files-mib", "1"])?;
    let reference = r#"resource "random_id" "it" {
      byte_length = 1
      prefix      = "large"
    }"#;
    let module = format!("{reference}{}", with_command("seq 100000 > large"));
    namespace.apply_workspace("w", &spec(&module))?;
    namespace.wait_reason("w", "Applied")?;
    let warnings = |workspace: &Value| workspace["status"]["plan"]["warnings"].to_string();
    let workspace = reconcile(&namespace, "w", "large")?;
    assert_converged(&workspace);
    assert!(warnings(&workspace).contains("exceed 256 KiB"), "{workspace:#}");

    namespace.kubectl(&["delete", "secrets", "--selector=ashlar.dev/plan-chunks-of"])?;
    let workspace = reconcile(&namespace, "w", "damaged")?;
    assert!(warnings(&workspace).contains("damaged"), "{workspace:#}");
    assert_converged(&reconcile(&namespace, "w", "repaired")?);
    Ok(())
}
