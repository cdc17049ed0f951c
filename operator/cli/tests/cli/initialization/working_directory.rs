//! Paths, installed modules, the lock file and the environment, in a directory that Terraform also uses.

use crate::fixtures::shell::ShellProject;

fn call(source: &str) -> String {
    format!("module \"m\" {{ source = {source:?} }}\n")
}

fn replaced_by(value: &str) -> String {
    format!("resource \"terraform_data\" \"a\" {{ triggers_replace = {value} }}\n")
}

#[test]
fn links_in_local_module_sources_are_resolved() {
    for (source, links) in [
        ("./m", "ln -s ../lib/m m"),
        ("./m", "ln -s $PWD/../lib/m m"),
        ("./m", "ln -s n m; ln -s ../lib/m/ n"),
        ("./all/m", "ln -s ../lib all"),
        ("./m", "ln -s ../lib/child c; ln -s c/../m m"),
    ] {
        let module = replaced_by("path.module");
        let project = ShellProject::new(&[
            ("work/main.tf", &call(source)),
            ("lib/m/main.tf", &format!("{module}{}", call("../child"))),
            ("lib/child/main.tf", &module),
        ]);
        project.run(&format!(
            "cd work; {links}; terraform init; terraform apply -auto-approve
             ashlar plan -detailed-exitcode
             ashlar plan -replace=module.m.terraform_data.a -out=saved; ashlar show -json saved; ashlar apply saved
             terraform plan -detailed-exitcode"
        ));
    }
    let error = ShellProject::new(&[("main.tf", &call("./m"))]).fail("ln -s m m; ashlar validate");
    assert!(error.contains("too many levels of symbolic links"), "{error}");
}

#[test]
fn the_working_directory_is_spelled_as_in_terraform() {
    let main = replaced_by(r#"[path.cwd, abspath(path.root), abspath("../x")]"#);
    for (enter, chdir) in [
        ("true", "-chdir=real/prod"),
        ("true", "-chdir=current"),
        ("cd current", ""),
        ("cd current", "-chdir=."),
        ("cd current", "-chdir=../prod"),
        ("cd current; export PWD=/", ""),
    ] {
        ShellProject::new(&[("real/prod/main.tf", &main)]).run(&format!(
            "ln -s real/prod current; {enter}
             terraform {chdir} apply -auto-approve; ashlar {chdir} plan -detailed-exitcode
             ashlar {chdir} apply -auto-approve -replace=terraform_data.a; terraform {chdir} plan -detailed-exitcode"
        ));
    }
}

#[test]
fn installed_modules_are_used_until_an_upgrade() {
    let project = ShellProject::new(&[
        ("work/main.tf", &call("git::file://ROOT/repo//sub")),
        (
            "repo/sub/main.tf",
            &format!("{}{}", replaced_by("path.module"), call("../link")),
        ),
        (
            "repo/child/main.tf",
            &format!("{}{}", replaced_by("path.module"), call("git::file://ROOT/inner")),
        ),
        ("inner/main.tf", &replaced_by("path.module")),
    ]);
    project.run(
        "ln -s child repo/link; commit repo; commit inner
         cd work; terraform init; terraform apply -auto-approve
         echo 'resource \"terraform_data\" \"edit\" {}' > .terraform/modules/m/sub/edit.tf
         touch .terraform/modules/m/generated
         cd ..; echo 'resource \"terraform_data\" \"new\" {}' > repo/sub/new.tf; commit repo
         mv repo away; cd work
         ashlar validate; ashlar plan -out=saved; ashlar apply saved
         test -e .terraform/modules/m/generated; terraform plan -detailed-exitcode
         mv ../away ../repo",
    );
    let plan = project.run("cd work; ashlar plan -upgrade");
    assert!(plan.contains("terraform_data.new will be created"), "{plan}");
    // A later upgrade by Terraform replaces Ashlar's pin.
    project.run(
        "rm repo/sub/new.tf; commit repo; cd work; terraform init -upgrade; terraform apply -auto-approve
         ashlar plan -detailed-exitcode; terraform plan -detailed-exitcode",
    );
    let plan = project.run("cd work; sed -i.old 's|repo//sub|inner|' main.tf; ashlar plan");
    assert!(plan.contains("Downloading"), "{plan}");
}

#[test]
fn lock_entries_that_only_tests_use_are_retained() {
    ShellProject::new(&[
        ("main.tf", "resource \"time_static\" \"a\" {}\n"),
        (
            "tests/a.tftest.hcl",
            "run \"a\" {\n  module { source = \"./tests/setup\" }\n}\n",
        ),
        ("tests/setup/main.tf", "resource \"random_pet\" \"a\" {}\n"),
    ])
    .run(
        "terraform init; ashlar plan; grep random .terraform.lock.hcl
         ashlar plan -upgrade; grep random .terraform.lock.hcl; terraform validate",
    );
}

#[test]
fn only_needed_environment_variables_must_be_utf8() {
    let main = "variable \"v\" { default = 1 }\nresource \"time_static\" \"a\" {}\n";
    let project = ShellProject::new(&[("main.tf", main)]);
    let with =
        |name: &str, command: &str| format!("env \"{name}=$(printf 'secret\\351')\" \"$ASHLAR\" {command}");
    for name in ["JUNK", "$(printf '\\351')", "TF_VAR_other", "TF_TOKEN_a_test"] {
        project.run(&with(name, "apply -auto-approve"));
    }
    project.run(&with("TF_VAR_v", "plan -var v=2"));
    for name in ["TF_VAR_v", "TF_CLI_ARGS_plan", "TF_WORKSPACE"] {
        let error = project.fail(&with(name, "plan"));
        assert!(
            error.contains(name) && error.contains("UTF-8") && !error.contains("secret"),
            "{error}"
        );
    }
}

#[test]
fn a_background_process_of_a_provider_survives() {
    let main = "data \"external\" \"a\" { program = [\"sh\", \"start.sh\"] }\n";
    let wait = "for i in $(seq 1200); do test -e $1 && exit; sleep 0.1; done; exit 1";
    let start = "nohup sh -c 'sh wait.sh finished && touch survived' >/dev/null 2>&1 &\necho {}";
    ShellProject::new(&[("main.tf", main), ("start.sh", start), ("wait.sh", wait)])
        .run("ashlar plan; touch finished; sh wait.sh survived");
}

#[test]
fn invalid_generated_configuration_is_written() {
    let main = r#"
provider "time" { alias = "other" }
import {
  to = time_rotating.a
  id = "2100-01-01T00:00:00Z,0,0,1,0,0"
}
import {
  to       = time_rotating.b
  id       = "2100-01-01T00:00:00Z,0,0,1,0,0"
  provider = time.other
}
import {
  to = time_static.valid
  id = "2100-01-01T00:00:00Z"
}
"#;
    let project = ShellProject::new(&[("main.tf", main)]);
    let plan = project.fail("ashlar plan -generate-config-out=g.tf");
    assert!(plan.contains("time_static.valid will be imported"), "{plan}");
    assert_eq!(project.run("grep -c ^resource g.tf"), "3");
    for line in project
        .run("grep -n rotation_hours g.tf | cut -d: -f1")
        .split(' ')
    {
        assert!(
            plan.contains(&format!("{line}: rotation_hours")),
            "{line}: {plan}"
        );
    }
    assert!(plan.contains("on g.tf line"), "{plan}");
}

#[test]
fn a_failed_apply_prints_no_outputs() {
    let main = r#"
resource "terraform_data" "a" {
  provisioner "local-exec" { command = "test -e ready" }
}
output "o" { value = 1 }
"#;
    let project = ShellProject::new(&[("main.tf", main)]);
    assert!(
        project
            .fail("ashlar apply -auto-approve")
            .ends_with("0 destroyed.")
    );
    assert!(
        project
            .run("touch ready; ashlar apply -auto-approve")
            .ends_with("o = 1")
    );
}
