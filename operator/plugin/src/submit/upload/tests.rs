use std::process::Command;

use rand::{RngExt, SeedableRng, rngs::StdRng};
use serde_json::json;
use tempfile::TempDir;

use super::*;

const ROOT: &str = r#"
module "network" { source = "../../modules/network" }
locals { settings = file("${path.module}/../settings/${var.name}.yaml") }
"#;

fn checkout(is_git: bool) -> TempDir {
    let top = tempfile::tempdir().unwrap();
    for (path, text) in [
        (".gitignore", "*.pem\n*.tfvars\n"),
        ("stacks/app/main.tf", ROOT),
        ("stacks/app/.terraform.lock.hcl", ""),
        ("stacks/app/.terraformignore", "notes.txt\n"),
        ("stacks/app/notes.txt", ""),
        ("stacks/app/key.pem", ""),
        ("stacks/app/terraform.tfstate", ""),
        ("stacks/app/terraform.tfstate.backup", ""),
        ("stacks/app/terraform.tfstate.d/dev/terraform.tfstate", ""),
        ("stacks/app/.terraform/providers/large", ""),
        ("stacks/app/tracked.auto.tfvars", ""),
        ("stacks/settings/a.yaml", ""),
        ("stacks/other/main.tf", ""),
        (
            "modules/network/main.tf",
            "module \"a\" { source = \"../label\" }",
        ),
        ("modules/label/main.tf", ""),
        ("modules/unused/main.tf", ""),
    ] {
        write(top.path(), path, text.as_bytes());
    }

    if is_git {
        git(top.path(), "init -q");
        git(top.path(), "add -f stacks/app/tracked.auto.tfvars");
    }
    top
}

fn git(top: &Path, arguments: &str) {
    let mut git = Command::new("git");
    let status = git.args(arguments.split(' ')).current_dir(top).status();
    assert!(status.unwrap().success(), "git {arguments}");
}

fn write(top: &Path, path: &str, content: &[u8]) {
    let path = top.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

fn upload(directory: &Path) -> anyhow::Result<Upload> {
    let spec = serde_json::from_value(json!({"source": {"path": "stacks/app"}})).unwrap();
    Ok(pack(directory, &spec)?.upload)
}

#[test]
fn an_upload_has_what_the_module_mentions_and_no_ignored_file_or_state() {
    for is_git in [true, false] {
        let top = checkout(is_git);
        let mut expected = vec![
            "modules/label/main.tf",
            "modules/network/main.tf",
            "stacks/app/.terraform.lock.hcl",
            "stacks/app/.terraformignore",
            "stacks/app/main.tf",
            "stacks/settings/a.yaml",
        ];
        expected.extend(is_git.then_some("stacks/app/tracked.auto.tfvars"));
        expected.sort_unstable();

        for directory in [top.path(), &top.path().join("stacks/app")] {
            let upload = upload(directory).unwrap();

            assert_eq!(Vec::from_iter(upload.unpack().unwrap().into_keys()), expected);
            assert_eq!(upload.root, "stacks/app");
        }
    }
}

#[test]
fn only_the_files_that_a_plan_may_need_can_make_an_upload_too_large() {
    let top = checkout(true);
    let mut random = StdRng::seed_from_u64(1);
    let noise = Vec::from_iter((0..1 << 20).map(|_| random.random::<u8>()));
    write(top.path(), "video.bin", &noise);
    write(
        top.path(),
        "stacks/app/parent.tf",
        b"locals { a = dirname(path.module) }",
    );
    assert!(
        !upload(top.path())
            .unwrap()
            .unpack()
            .unwrap()
            .contains_key("video.bin")
    );

    write(top.path(), "stacks/app/lambda.zip", &noise);

    let error = upload(top.path()).unwrap_err().to_string();
    assert!(
        error.contains("are:\n      1024 KiB  stacks/app/lambda.zip\n"),
        "{error}"
    );
}

#[cfg(unix)]
#[test]
fn a_link_is_replaced_with_its_target_unless_that_is_outside_the_source() {
    let top = checkout(true);
    let link = |target: &Path, name: &str| {
        std::os::unix::fs::symlink(target, top.path().join("stacks/app").join(name)).unwrap()
    };
    link(Path::new("../../modules/network/main.tf"), "linked.tf");
    link(Path::new("nowhere"), "dangling");
    let files = upload(top.path()).unwrap().unpack().unwrap();
    assert_eq!(files["stacks/app/linked.tf"], files["modules/network/main.tf"]);

    let outside = tempfile::NamedTempFile::new().unwrap();
    link(outside.path(), "outside.txt");

    let error = upload(top.path()).unwrap_err().to_string();
    assert!(error.contains("outside.txt leads to"), "{error}");
}

#[cfg(unix)]
#[test]
fn a_linked_file_has_the_line_endings_of_a_commit() {
    let top = checkout(true);
    git(top.path(), "config core.autocrlf true");
    for (name, target) in [("a.tf", "shared/a.tf"), ("b.tf", "b.tf")] {
        write(top.path(), target, b"locals {}\r\n");
        let link = top.path().join("stacks/app").join(name);
        std::os::unix::fs::symlink(format!("../../{target}"), link).unwrap();

        let files = upload(top.path()).unwrap().unpack().unwrap();
        let expected = UploadedFile::new(b"locals {}\n".to_vec(), false);
        assert_eq!(files[&format!("stacks/app/{name}")], expected);
    }
}

#[cfg(unix)]
#[test]
fn permissions_come_from_the_index_if_git_ignores_those_of_the_file_system() {
    use std::os::unix::fs::PermissionsExt;

    const SCRIPT: &[u8] = b"#!/bin/sh\n";
    let top = checkout(true);
    let scripts = [("tracked", 0o644), ("plain", 0o755), ("new", 0o755)];
    let scripts = scripts.map(|(name, mode)| (format!("stacks/app/{name}.sh"), mode));
    for (path, mode) in &scripts {
        write(top.path(), path, SCRIPT);
        fs::set_permissions(top.path().join(path), fs::Permissions::from_mode(*mode)).unwrap();
    }
    git(top.path(), "add --chmod=+x stacks/app/tracked.sh");
    git(top.path(), "add --chmod=-x stacks/app/plain.sh");

    for (setting, expected) in [(true, [false, true, true]), (false, [true, false, false])] {
        git(top.path(), &format!("config core.fileMode {setting}"));
        let files = upload(top.path()).unwrap().unpack().unwrap();

        for ((path, _), is_executable) in scripts.iter().zip(expected) {
            let expected = UploadedFile::new(SCRIPT.to_vec(), is_executable);
            assert_eq!(files[path], expected, "{path} with core.fileMode={setting}");
        }
    }
}
