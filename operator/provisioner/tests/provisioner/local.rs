//! `local-exec`.

use std::{sync::Arc, time::Duration};

use ashlar_port::Provisioners;
use ashlar_provisioner::LocalExecPolicy;
use ashlar_value::Value;

use crate::fixture::{Fixture, text, texts, wait_for_file};

#[tokio::test]
async fn logs_the_command_and_its_output() {
    let fixture = Fixture::new();
    let command = "echo out $WORD; echo err hunter2 >&2; basename $PWD";
    let environment = Value::object(vec![(Arc::from("WORD"), text("w"))]);
    let (output, result) = fixture
        .run(
            "local-exec",
            &[("command", text(command)), ("environment", environment)],
            &[],
        )
        .await;
    assert_eq!(result, Ok(()));
    let executing = format!("Executing: [\"/bin/sh\" \"-c\" {command:?}]").replace("hunter2", "***");
    assert_eq!(output, [&*executing, "out w", "err ***", "module"]);
}

#[tokio::test]
async fn failure_includes_the_status_and_redacted_output() {
    let fixture = Fixture::new();
    let arguments = [
        ("command", text("echo no hunter2; exit 3")),
        ("quiet", Value::bool(true)),
    ];
    let (output, result) = fixture.run("local-exec", &arguments, &[]).await;
    let detail = result.unwrap_err();
    assert!(
        detail.contains("exit status: 3") && detail.contains("no ***"),
        "{detail}"
    );
    assert_eq!(
        output,
        ["local-exec: Executing: Suppressed by quiet=true", "no ***"]
    );
    let missing = [("command", text("true")), ("working_dir", text("nowhere"))];
    let (_, result) = fixture.run("local-exec", &missing, &[]).await;
    assert!(result.unwrap_err().contains("nowhere"));
}

#[tokio::test]
async fn environment_is_not_inherited() {
    let fixture = Fixture::new();
    let arguments = [("command", text("env | cut -d= -f1 | sort | tr '\\n' ' '"))];
    let (output, _) = fixture.run("local-exec", &arguments, &[]).await;
    let names: Vec<&str> = output[1].split(' ').filter(|name| !name.is_empty()).collect();
    let allowed = ["HOME", "OLDPWD", "PATH", "PWD", "SHLVL", "TMPDIR", "USER", "_"];
    let is_network = |name: &str| name.starts_with("SSL_CERT_") || name.to_uppercase().ends_with("_PROXY");
    assert!(
        names
            .iter()
            .all(|name| allowed.contains(name) || is_network(name)),
        "{names:?}"
    );
}

#[tokio::test]
async fn denied_command_does_not_run() {
    let fixture = Fixture::with(|policy| policy.programs = LocalExecPolicy::Refused("Ask the owner."));
    let (output, result) = fixture
        .run("local-exec", &[("command", text("touch there"))], &[])
        .await;
    assert_eq!((output, result), (vec![], Err("Ask the owner.".to_owned())));
    assert!(!fixture.module().join("there").exists());
}

#[tokio::test]
async fn stop_kills_child_processes() {
    let fixture = Fixture::new();
    let arguments = [
        ("command", text("(sleep 600 & echo $! > pid; touch up; wait)")),
        ("interpreter", texts(&["/bin/bash", "-c"])),
    ];
    let stop = async {
        wait_for_file(&fixture.module().join("up")).await;
        fixture.runner.stop().await;
    };
    let ((_, result), ()) = tokio::join!(fixture.run("local-exec", &arguments, &[]), stop);
    assert!(result.unwrap_err().contains("was interrupted"));
    let pid = std::fs::read_to_string(fixture.module().join("pid")).unwrap();
    let gone = async {
        // A killed process remains listed as a zombie until it is reaped.
        let stat = format!("/proc/{}/stat", pid.trim());
        while std::fs::read_to_string(&stat).is_ok_and(|stat| !stat.contains(") Z ")) {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), gone).await.unwrap();
    let (output, result) = fixture.run("local-exec", &arguments, &[]).await;
    assert!(
        output.is_empty() && result.is_err(),
        "no command starts after a stop"
    );
}
