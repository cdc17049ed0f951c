//! Options and environment variables that several commands accept.

use std::path::Path;

use crate::fixtures::{command, project, run_err, run_ok};

#[test]
fn chdir_and_tf_cli_args_are_honored() {
    let temp = project("variable \"v\" {}\noutput \"o\" {\n  value = var.v\n}\n");
    let dir = temp.path();
    let output = command(Path::new("/"), &[&format!("-chdir={}", dir.display()), "apply"])
        .env("TF_CLI_ARGS", "-no-color")
        .env("TF_CLI_ARGS_apply", "-auto-approve -var 'v=a b'")
        .output()
        .unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    assert_eq!(run_ok(dir, &["output", "-raw", "o"]), "a b");
    assert!(run_err(dir, &["-chdir=none", "plan"]).contains("directory for -chdir=none"));
}

#[test]
fn lock_timeout_waits_for_the_lock() {
    use ashlar_store::file::FileStore;

    let temp = project("output \"o\" {\n  value = 1\n}\n");
    let dir = temp.path();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let (store, _) = runtime.block_on(FileStore::open(dir, "test")).unwrap();
    let stderr = run_err(dir, &["plan", "-lock-timeout=1s"]);
    assert!(
        stderr.starts_with("Waiting for another process")
            && stderr.contains("Error acquiring the state lock"),
        "{stderr}"
    );
    let waiting = command(dir, &["plan", "-lock-timeout=5m"]).spawn().unwrap();
    drop(store);
    assert!(waiting.wait_with_output().unwrap().status.success());
}

#[test]
fn a_missing_cli_configuration_file_causes_one_warning() {
    let temp = project("locals {}\n");
    let run = |file: &str| {
        let output = command(temp.path(), &["plan"])
            .env("TF_CLI_CONFIG_FILE", file)
            .output()
            .unwrap();
        assert!(output.status.success());
        String::from_utf8(output.stderr).unwrap()
    };
    let stderr = run("/nowhere/rc");
    let warning = "Warning: Unable to open CLI configuration file";
    assert_eq!(stderr.matches(warning).count(), 1, "{stderr}");
    assert!(stderr.contains("Create \"/nowhere/rc\""), "{stderr}");
    std::fs::write(temp.path().join("rc"), "provider_installation { direct {} }\n").unwrap();
    assert_eq!(run("rc"), "");
}

#[test]
fn boolean_flags_accept_a_value() {
    let temp = project("locals {}\n");
    let dir = temp.path();
    let stdout = run_ok(
        dir,
        &[
            "plan",
            "-refresh-only=true",
            "-json=false",
            "-no-color=true",
            "-no-color",
        ],
    );
    assert!(!stdout.starts_with('{'), "{stdout}");
    assert!(run_ok(dir, &["validate", "-json=true"]).starts_with('{'));
    assert!(run_err(dir, &["apply", "-auto-approve=perhaps"]).contains("--auto-approve=perhaps"));
}
