//! Where a folder's state lies is never taken for known where it is not.

#![allow(clippy::unwrap_used, clippy::expect_used)]

use std::{
    fs,
    path::Path,
    process::{Command, Output},
};

fn ashlar(folder: &Path, arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_ashlar"))
        .args(arguments)
        .current_dir(folder)
        .env_remove("TF_WORKSPACE")
        .env_remove("TF_CLI_CONFIG_FILE")
        .env_remove("ASHLAR_IGNORE_BACKEND")
        .output()
        .unwrap()
}

/// Runs a command that succeeds; gives what it printed.
fn done(folder: &Path, arguments: &[&str]) -> String {
    let output = ashlar(folder, arguments);
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{arguments:?}: {told}");
    String::from_utf8(output.stdout).unwrap()
}

/// Runs a command that fails; gives what it complained of.
fn refused(folder: &Path, arguments: &[&str]) -> String {
    let output = ashlar(folder, arguments);
    assert_eq!(output.status.code(), Some(1), "{arguments:?}");
    String::from_utf8(output.stderr).unwrap()
}

const RESOURCE: &str = "resource \"terraform_data\" \"a\" {}\noutput \"o\" {\n  value = 1\n}\n";

fn local(arguments: &str) -> String {
    format!("terraform {{\n  backend \"local\" {{\n{arguments}\n  }}\n}}\n{RESOURCE}")
}

#[test]
fn a_block_that_a_fault_hides_is_not_taken_for_none() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    for block in [
        "backend \"s3\" {}",
        "backend \"local\" {\n    path = \"one.json\"\n  }",
    ] {
        let text = format!("locals {{\n  a = [\n}}\nterraform {{\n  {block}\n}}\n{RESOURCE}");
        fs::write(at.join("main.tf"), text).unwrap();
        let commands: [&[&str]; 5] = [
            &["state", "list"],
            &["output"],
            &["workspace", "list"],
            &["workspace", "new", "blue"],
            &["plan"],
        ];
        for command in commands {
            let told = refused(at, command);
            assert!(
                told.contains("on main.tf line 3") && !told.contains("Move the file"),
                "{command:?}: {told}"
            );
        }
        assert!(!at.join("terraform.tfstate.d").exists());
    }
    // Neither is what may be overridden taken for the last word.
    fs::write(at.join("main.tf"), local("")).unwrap();
    fs::write(at.join("override.tf"), "locals {\n").unwrap();
    assert!(refused(at, &["state", "list"]).contains("override.tf"));
    fs::remove_file(at.join("override.tf")).unwrap();
    // What only one language takes for a fault hides nothing in the other.
    let text = "resource \"terraform_data\" \"a\" {\n  lifecycle {\n    enabled = true\n  }\n}\n";
    fs::write(at.join("main.tf"), text).unwrap();
    assert!(refused(at, &["validate"]).contains("enabled"));
    assert_eq!(done(at, &["workspace", "list"]), "* default\n");
}

#[test]
fn who_only_looks_leaves_a_folder_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    fs::write(at.join("main.tf"), local("path = \"one.json\"")).unwrap();
    done(at, &["apply", "-auto-approve"]);
    assert!(at.join(".ashlar/backend.json").exists());
    assert_eq!(fs::read_to_string(at.join(".ashlar/.gitignore")).unwrap(), "*\n");
    // As in a checkout.
    fs::remove_dir_all(at.join(".ashlar")).unwrap();
    let names = || {
        let names = fs::read_dir(at).unwrap();
        let mut names: Vec<_> = names.map(|entry| entry.unwrap().file_name()).collect();
        names.sort();
        names
    };
    let before = names();
    let commands: [&[&str]; 7] = [
        &["output"],
        &["show"],
        &["state", "list"],
        &["state", "pull"],
        &["workspace", "list"],
        &["workspace", "show"],
        &["providers"],
    ];
    for command in commands {
        done(at, command);
        assert_eq!(names(), before, "{command:?}");
    }
    done(at, &["taint", "terraform_data.a"]);
    assert!(at.join(".ashlar/backend.json").exists());
}

#[test]
fn what_terraform_was_initialized_with_is_obeyed_or_refused() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    let note = |backend: &str| {
        fs::create_dir_all(at.join(".terraform")).unwrap();
        let text = format!("{{\"version\": 3, \"terraform_version\": \"1.15.5\", \"backend\": {backend}}}");
        fs::write(at.join(".terraform/terraform.tfstate"), text).unwrap();
    };
    // `terraform init -backend-config=path=prod.tfstate` completed the block.
    note(
        "{\"type\": \"local\", \"config\": {\"path\": \"prod.tfstate\", \"workspace_dir\": null}, \"hash\": 1}",
    );
    for text in [local(""), local("path = \"other.tfstate\""), RESOURCE.to_owned()] {
        fs::write(at.join("main.tf"), text).unwrap();
        for command in [&["plan"][..], &["apply", "-auto-approve"], &["state", "list"]] {
            let told = refused(at, command);
            assert!(
                told.contains("Terraform was initialized with another backend")
                    && told.contains("path = \"prod.tfstate\"")
                    && told.contains("--ignore-backend"),
                "{told}"
            );
        }
        done(at, &["validate"]);
    }
    fs::write(at.join("main.tf"), local("path = \"./prod.tfstate\"")).unwrap();
    done(at, &["apply", "-auto-approve"]);
    assert!(at.join("prod.tfstate").exists() && !at.join("terraform.tfstate").exists());
    // It was settled there that the other one is left.
    fs::write(
        at.join("terraform.tfstate"),
        fs::read(at.join("prod.tfstate")).unwrap(),
    )
    .unwrap();
    fs::remove_dir_all(at.join(".ashlar")).unwrap();
    assert_eq!(done(at, &["state", "list"]), "terraform_data.a\n");
    // And the state was elsewhere.
    note("{\"type\": \"s3\", \"config\": {\"bucket\": \"b\"}, \"hash\": 1}");
    for text in [local("path = \"prod.tfstate\""), RESOURCE.to_owned()] {
        fs::write(at.join("main.tf"), text).unwrap();
        let told = refused(at, &["plan"]);
        assert!(
            told.contains("\"s3\" backend") && told.contains("terraform init -migrate-state"),
            "{told}"
        );
    }
    fs::write(at.join("main.tf"), local("path = \"prod.tfstate\"")).unwrap();
    fs::remove_file(at.join("terraform.tfstate")).unwrap();
    assert_eq!(
        done(at, &["state", "list", "-ignore-backend"]),
        "terraform_data.a\n"
    );
}

#[test]
fn the_rest_of_a_block_is_not_taken_without_a_word() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    done(at, &["init", "-upgrade"]);
    for given in [
        &["init", "-backend-config=path=prod.tfstate"][..],
        &["init", "-upgrade", "-backend-config", "prod.hcl"],
    ] {
        assert!(
            refused(at, given).contains("Set the arguments in the backend block"),
            "{given:?}"
        );
    }
}

#[test]
fn a_backend_in_a_tofu_file_counts_if_other_files_need_that_dialect() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    fs::write(at.join("backend.tofu"), local("path = \"one.json\"")).unwrap();
    let text = "resource \"terraform_data\" \"b\" {\n  lifecycle {\n    enabled = true\n  }\n}\n";
    fs::write(at.join("main.tf"), text).unwrap();
    done(at, &["apply", "--auto-approve", "--dialect", "opentofu"]);
    assert!(at.join("one.json").exists());
}

#[test]
fn an_error_in_any_file_stops_a_plan_and_a_saved_plan() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    fs::write(at.join("main.tf"), RESOURCE).unwrap();
    done(at, &["plan", "--out", "saved"]);
    fs::write(at.join("broken.tf"), "resource \"x\" {\n").unwrap();
    for command in [&["plan"][..], &["apply", "saved"]] {
        assert!(refused(at, command).contains("Unclosed configuration block"));
    }
    assert!(!at.join("terraform.tfstate").exists());
}
