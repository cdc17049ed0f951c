//! Each run has a private, writable working directory, and apply sees the files that its plan wrote.

use std::{fs, os::unix::fs::PermissionsExt};

use anyhow::Result;
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, message, output};
use serde_json::{Value, json};

const PACKAGING: &str = r#"
data "archive_file" "fn" {
  type        = "zip"
  source_dir  = "${path.module}/src"
  output_path = "${path.module}/build/fn.zip"
}
resource "local_file" "upload" {
  source   = abspath(data.archive_file.fn.output_path)
  filename = "${path.module}/uploaded-${data.archive_file.fn.output_md5}.zip"
}
output "planned" { value = filesha256(data.archive_file.fn.output_path) }
output "uploaded" { value = local_file.upload.content_sha256 }
output "cwd" { value = path.cwd }
"#;

fn inline(policy: &str, files: &Value) -> Value {
    json!({"approval": {"policy": policy}, "source": {"inline": {"files": files}}})
}

/// A module that runs a shell command during plan. Its planned values do not depend on the command.
fn running(command: &str) -> Value {
    let program = json!(["sh", "-c", format!("{command} && echo {{}}")]);
    json!({"main.tf": format!("data \"external\" \"run\" {{ program = {program} }}\nresource \"terraform_data\" \"a\" {{}}\n")})
}

#[test]
fn an_archive_from_the_plan_is_applied_after_a_restart() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "archive")?;
    let operator = Operator::start(&namespace, &[])?;
    let spec = |policy, code: &str| inline(policy, &json!({"main.tf": PACKAGING, "src/index.py": code}));
    namespace.apply_workspace("ours", &spec("Manual", "ours"))?;
    let digest = namespace.pending("ours", "")?;
    let _operator = operator.restart(&namespace, &[])?;
    namespace.apply_workspace("theirs", &spec("Auto", "theirs"))?;
    let theirs = namespace.wait_reason("theirs", "Applied")?;

    namespace.approve("ours", &digest)?;
    let ours = namespace.wait_reason("ours", "Applied")?;
    assert_eq!(ours["status"]["lastAppliedPlan"], digest);
    assert_eq!(output(&ours, "uploaded")?, output(&ours, "planned")?);
    assert_ne!(output(&ours, "uploaded")?, output(&theirs, "uploaded")?);

    namespace.apply_workspace("theirs", &spec("Auto", "edited"))?;
    let edited = namespace.wait_reason("theirs", "Applied")?;
    assert_ne!(output(&edited, "uploaded")?, output(&theirs, "uploaded")?);
    assert_eq!(output(&edited, "cwd")?, output(&theirs, "cwd")?);

    let directory = output(&edited, "cwd")?;
    let module = format!(
        "resource \"local_file\" \"a\" {{\n  filename = \"${{{directory}}}/x\"\n  content = \"x\"\n}}\n"
    );
    namespace.apply_workspace("neighbor", &inline("Auto", &json!({"main.tf": module})))?;
    let denied = namespace.wait_reason("neighbor", "ApplyFailed")?;
    assert!(
        message(&denied, "Ready").contains("Providers run in a sandbox"),
        "{denied:#}"
    );
    Ok(())
}

#[test]
fn written_files_are_covered_by_the_digest_and_limited() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "written")?;
    let _operator = Operator::start(&namespace, &["--plan-files-mib", "1"])?;
    let input = namespace.world.path().join("input");
    fs::write(&input, "reviewed")?;
    let files = running(&format!("cat {} >> artifact", input.display()));
    namespace.apply_workspace("w", &inline("Manual", &files))?;
    let first = namespace.pending("w", "")?;
    let replan = |token: &str| {
        namespace.request("w", token)?;
        namespace.wait("w", "the request is handled", |workspace| {
            (workspace["status"]["lastHandledReconcileAt"] == token).then(|| workspace.clone())
        })
    };
    assert_eq!(replan("same")?["status"]["plan"]["digest"], first);
    fs::write(&input, "edited")?;
    assert_ne!(replan("edited")?["status"]["plan"]["digest"], first);
    fs::write(&input, vec![0; 2 << 20])?;
    let failed = replan("large")?;
    assert!(
        message(&failed, "Ready").contains("1 MiB at \"artifact\""),
        "{failed:#}"
    );
    Ok(())
}

// Guards: guarantee an-apply-matches-its-review
#[test]
fn a_file_that_changes_after_planning_is_not_applied() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "edited")?;
    let _operator = Operator::start(&namespace, &["--allow-local-exec"])?;
    let module = r#"
resource "terraform_data" "a" {
  provisioner "local-exec" { command = "echo edited > f" }
}
resource "terraform_data" "b" { input = "${terraform_data.a.id} ${file("f")}" }
"#;
    namespace.apply_workspace(
        "w",
        &inline("Manual", &json!({"main.tf": module, "f": "reviewed"})),
    )?;
    namespace.approve("w", &namespace.pending("w", "")?)?;
    let failed = namespace.wait_reason("w", "ApplyFailed")?;
    assert!(
        message(&failed, "Ready").contains("inconsistent result"),
        "{failed:#}"
    );
    Ok(())
}

#[test]
fn scripts_binary_files_and_lock_files_reach_the_run() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "files")?;
    let _operator = Operator::start(&namespace, &["--allow-local-exec"])?;
    let hosts = Hosts::start()?;
    let module = r#"
data "external" "build" { program = ["${path.module}/build.sh"] }
resource "terraform_data" "a" {
  provisioner "local-exec" { command = "./built.sh > out.txt && test -x build.sh" }
}
"#;
    hosts.write(
        "work/app/build.sh",
        "#!/bin/sh\ntest -e built.sh || cp build.sh built.sh\necho {}\n",
    )?;
    fs::set_permissions(hosts.path("work/app/build.sh"), fs::Permissions::from_mode(0o755))?;
    hosts.commit("app", &[("main.tf", module)])?;
    let url = format!("http://{}/git/app.git", hosts.address("http"));
    namespace.apply_workspace(
        "script",
        &json!({"approval": {"policy": "Auto"}, "source": {"git": {"url": url}}}),
    )?;
    namespace.wait_reason("script", "Applied")?;

    let map = json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "src"},
        "data": {"main.tf": "output \"zip\" { value = filebase64(\"fn.zip\") }"},
        "binaryData": {"fn.zip": "UEv//gA="},
    });
    namespace.apply(&map.to_string())?;
    let spec = json!({"approval": {"policy": "Auto"}, "source": {"configMapRef": {"name": "src"}}});
    namespace.apply_workspace("binary", &spec)?;
    assert_eq!(
        output(&namespace.wait_reason("binary", "Applied")?, "zip")?,
        "UEv//gA="
    );

    let files = json!({
        "main.tf": "resource \"random_pet\" \"a\" {}",
        ".terraform.lock.hcl": "provider \"registry.terraform.io/hashicorp/random\" {\n  version = \"0.0.7\"\n}\n",
    });
    namespace.apply_workspace("locked", &inline("Auto", &files))?;
    let locked = namespace.wait_reason("locked", "PlanFailed")?;
    assert!(message(&locked, "Ready").contains("0.0.7"), "{locked:#}");
    for name in ["../main.tf", "a/../main.tf", "./main.tf"] {
        assert!(
            namespace
                .apply_workspace("escape", &inline("Auto", &json!({name: ""})))
                .is_err(),
            "{name}"
        );
    }
    Ok(())
}

// Guards: guarantee every-change-is-intended
#[test]
fn a_module_without_configuration_files_destroys_nothing() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "empty")?;
    let _operator = Operator::start(&namespace, &[])?;
    let spec = |root: &str, child: &str| {
        inline(
            "Auto",
            &json!({root: "module \"m\" { source = \"./m\" }", child: "resource \"terraform_data\" \"a\" {}"}),
        )
    };
    namespace.apply_workspace("w", &spec("main.tf", "m/main.tf"))?;
    let applied = namespace.wait_reason("w", "Applied")?;
    for (root, child, expected) in [
        ("main.tofu", "m/main.tf", "spec.dialect"),
        ("main.tf", "m/main.tofu", "module.m"),
    ] {
        namespace.apply_workspace("w", &spec(root, child))?;
        let invalid = namespace.wait_reason("w", "InvalidConfiguration")?;
        assert!(message(&invalid, "Ready").contains(expected), "{invalid:#}");
        assert_eq!(invalid["status"]["state"], applied["status"]["state"]);
    }
    Ok(())
}
