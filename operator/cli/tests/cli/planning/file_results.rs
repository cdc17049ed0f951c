//! A file that changes after planning is not applied under the plan's approval.

use crate::fixtures::shell::ShellProject;

const EDIT: &str = "echo edited > f";

/// The value of `expression` is hidden from the plan. `local.id` and `local.all` are unknown until `a` exists.
fn project(expression: &str, command_of_a: &str) -> ShellProject {
    let main = format!(
        r#"
resource "terraform_data" "a" {{
  input = {{ x = 1 }}
  provisioner "local-exec" {{ command = "{command_of_a}" }}
}}
locals {{
  id  = terraform_data.a.id
  all = terraform_data.a.output
}}
resource "terraform_data" "b" {{ input = jsonencode([local.id, {expression}]) }}
"#
    );
    ShellProject::new(&[
        ("main.tf", &main),
        ("f", "reviewed"),
        ("nested", r#"${x} ${file("f")}"#),
        ("loop", r#"%{ for y in x }${file("f")}%{ endfor }"#),
        ("indirect", "${file(p)}"),
        ("d/one", ""),
    ])
}

fn digest(plan: &str) -> &str {
    plan.split(' ').find(|word| word.starts_with("sha256:")).unwrap()
}

#[test]
fn every_function_is_checked() {
    for (expression, edit) in [
        (r#"file("f")"#, EDIT),
        (r#"core::filebase64("f")"#, EDIT),
        (r#"filemd5("f")"#, EDIT),
        (r#"filesha1("f")"#, EDIT),
        (r#"filesha256("f")"#, EDIT),
        (r#"filesha512("f")"#, EDIT),
        (r#"filebase64sha256("f")"#, EDIT),
        (r#"filebase64sha512(abspath("f"))"#, EDIT),
        (r#"fileexists("f")"#, "rm f"),
        (r#"fileexists("g")"#, "touch g"),
        (r#"fileset("d", "*")"#, "touch d/two"),
        (r#"templatefile("f", {})"#, EDIT),
        (r#"templatefile("f", { x = local.id })"#, EDIT),
        (r#"templatefile("f", local.all)"#, EDIT),
        (r#"templatefile("nested", { x = 1 })"#, EDIT),
        (r#"templatefile("nested", local.all)"#, EDIT),
        (r#"templatefile("loop", { x = local.all })"#, EDIT),
        (r#"try(file("f"), "")"#, EDIT),
        (r#"try(try(file("f"), ""), "")"#, "rm f"),
        (r#"try(file("g"), "")"#, "touch g"),
        (r#"can(file("f"))"#, EDIT),
        (r#"max(length(file("f")), values(local.all)...)"#, EDIT),
        (r#"try(local.all.absent, file("f"))"#, EDIT),
        (r#"[for x in local.all : file("f")]"#, EDIT),
        (
            r#"[for x in local.all : templatefile("nested", { x = x })]"#,
            EDIT,
        ),
        (r#"[for x in local.all : [for n in ["f"] : file(n)]]"#, EDIT),
        (
            r#"[for x in local.all : templatefile("indirect", { p = "f" })]"#,
            EDIT,
        ),
        (r#"[for x in ["f"] : file(x) if local.id != ""]"#, EDIT),
        (r#"[for x in local.all : fileset("d", "*")]"#, "touch d/two"),
    ] {
        let project = project(expression, "chmod 644 f || true");
        let plan = project.run("ashlar plan -out=saved");
        assert_eq!(digest(&project.run("ashlar plan")), digest(&plan), "{expression}");
        project.run(edit);
        project.fail(&format!("ashlar apply --approve {}", digest(&plan)));
        let error = project.fail("ashlar apply saved");
        assert!(error.contains("on main.tf line 10"), "{expression}: {error}");
        project.run("test ! -s terraform.tfstate");
        project.run("ashlar apply -auto-approve");
    }
}

#[test]
fn a_plan_can_be_applied_after_the_file_is_restored() {
    for (path, shown) in [
        (r#""f""#, r#"file("f")"#),
        (r#"sensitive("f")"#, "file((sensitive value))"),
    ] {
        let project = project(&format!("file({path})"), "true");
        project.run("ashlar apply -auto-approve; ashlar plan -replace=terraform_data.b -out=saved");
        let error = project.fail(&format!(
            "cp terraform.tfstate before; {EDIT}; ashlar apply saved"
        ));
        assert!(error.contains(&format!("{shown} on main.tf line 10")), "{error}");
        project.run("cmp terraform.tfstate before; printf reviewed > f; ashlar apply saved");
    }
}

// Guards: format v4/file-calls
#[test]
fn a_plan_from_an_earlier_build_is_checked() {
    let fixture = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/upgrade/v4/file-calls");
    let project = ShellProject::new(&[]);
    let error = project.fail(&format!("cp '{fixture}'/* .; {EDIT}; ashlar apply saved"));
    assert!(error.contains(r#"file("f") on main.tf line 1 "#), "{error}");
    project.run("printf reviewed > f; ashlar apply saved");
}

#[test]
fn paths_that_are_unknown_during_planning_are_checked_by_time() {
    let file = r#"file(local.id == "" ? "" : "f")"#;
    for (expression, edit) in [
        (file, EDIT),
        (file, "ln -sf nested f"),
        (r#"try(file(local.id == "" ? "" : "f"), "")"#, "mv nested f"),
        (r#"templatefile("indirect", merge({ p = "f" }, local.all))"#, EDIT),
        (r#"fileset(local.id == "" ? "" : "d", "*")"#, "touch d/two"),
    ] {
        let command = if edit == EDIT { "chmod 644 f" } else { "true" };
        let project = project(expression, command);
        project.run(&format!("ashlar plan -out=saved; {edit}"));
        let error = project.fail("ashlar apply saved");
        assert!(error.contains("changed after planning"), "{expression}: {error}");
        project.run("ashlar apply -auto-approve");
    }
    project(file, "true").run(
        "mkdir one; mv main.tf f one; ashlar plan --dir one -out=saved
         cp -R one two; rm -r one; ashlar apply --dir two saved",
    );
}

#[test]
fn an_ephemeral_path_is_not_stored() {
    let main = r#"
variable "path" { ephemeral = true }
locals { texts = [file(var.path), templatefile("t", { p = var.path })] }
"#;
    ShellProject::new(&[("main.tf", main), ("t", "${file(p)}"), ("hidden-name", "")])
        .run("ashlar plan -var path=hidden-name -out=saved; ! grep -q hidden-name saved");
}

#[test]
fn the_error_names_the_function_and_a_path_that_is_not_sensitive() {
    for (path, shown) in [(r#""f""#, true), (r#"sensitive("f")"#, false)] {
        let error = project(&format!("file({path})"), EDIT).fail("ashlar apply -auto-approve");
        assert!(
            error.contains("Cannot evaluate file(...): inconsistent result"),
            "{error}"
        );
        assert_eq!(error.contains(r#""f" changed"#), shown, "{error}");
    }
}

#[test]
fn a_plan_is_checked_in_a_moved_directory() {
    let project = project(r#"file("${path.cwd}/f")"#, "true");
    project.run("mkdir one; mv main.tf f one; ashlar plan --dir one -out=saved; mv one two");
    let error = project.fail("echo edited > two/f; ashlar apply --dir two saved");
    assert!(error.contains("inconsistent result"), "{error}");
}

#[test]
fn files_that_the_apply_writes_are_treated_as_in_terraform() {
    for (expression, command, succeeds) in [
        (r#"file("f")"#, EDIT, false),
        (r#"fileexists("g")"#, "touch g", false),
        (r#"local.id == "" ? "" : file("g")"#, "touch g", true),
        (r#"file(local.id == "" ? "" : "f")"#, EDIT, true),
        (r#"[for x in local.all : file("f")]"#, EDIT, true),
        (r#"[for x in local.all : fileset("d", "*")]"#, "touch d/two", true),
        (
            r#"[for x in local.all : fileset("d", "*")]"#,
            "touch d/one d/two",
            true,
        ),
        (r#"[for x in local.all : fileexists("f")]"#, "rm f", true),
        (r#"[for x in local.all : file("l")]"#, "ln -s f l", true),
        (r#"[for x in local.all : file("n/one")]"#, "mv d n", true),
        (r#"templatefile("f", local.all)"#, EDIT, true),
        (r#"true ? "" : file("f")"#, EDIT, true),
        (
            r#"fileexists("g") && false ? filemd5("g") : null"#,
            "touch g",
            true,
        ),
        (r#"length(fileset(".", "**")) > 0"#, "true", true),
    ] {
        for tool in ["terraform", "ashlar"] {
            let project = project(expression, command);
            let run = if succeeds {
                ShellProject::run
            } else {
                ShellProject::fail
            };
            run(&project, &format!("{tool} apply -auto-approve"));
        }
    }
}

#[test]
fn opentofu_modules_may_write_the_files_that_they_read() {
    let plan = "ashlar plan --dialect opentofu -out=saved";
    project(r#"file("f")"#, EDIT).run(&format!("{plan}; ashlar apply saved"));
    project(r#"fileset("d", "*")"#, "touch d/one d/two").run(&format!("{plan}; ashlar apply saved"));
    let project = project(r#"file("f")"#, "chmod 644 f");
    project.run(&format!("{plan}; {EDIT}"));
    assert!(project.fail("ashlar apply saved").contains("inconsistent result"));
}

#[test]
fn provider_blocks_and_provisioners_are_exempt() {
    let main = r#"
provider "tls" {
  proxy { url = "http://${trimspace(file("f"))}.test" }
}
resource "tls_private_key" "a" {
  algorithm = "ED25519"
  provisioner "local-exec" { command = "echo ${trimspace(file("f"))} > seen" }
}
"#;
    let project = ShellProject::new(&[("main.tf", main), ("f", "reviewed")]);
    let plan = project.run("ashlar plan -out=saved");
    assert_eq!(
        digest(&project.run(&format!("{EDIT}; ashlar plan"))),
        digest(&plan)
    );
    project.run("ashlar apply saved; grep edited seen");
}
