//! Under any limit on processes and threads, a command succeeds or explains the limit. It never hangs or panics.

use std::{
    ffi::OsStr,
    os::unix::fs::symlink,
    path::Path,
    process::Command,
    sync::atomic::{AtomicU32, Ordering},
};

use ashlar_testkit::process::{TIMEOUT, capture};

use crate::fixtures::{ASHLAR, project, read_state};

/// Prepares `program` to run with at most `limit` processes and threads. No other process counts against that limit.
fn limited(limit: u32, program: impl AsRef<OsStr>) -> Command {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let mut command;
    if rustix::process::geteuid().is_root() {
        // The limit does not apply to root, so use an unused ID that can still access root's files.
        let user = 1 << 30 | std::process::id() << 8 | NEXT.fetch_add(1, Ordering::Relaxed) & 0xff;
        command = Command::new("setpriv");
        command.arg(format!("--reuid={user}"));
        command.args(["--inh-caps=+dac_override", "--ambient-caps=+dac_override"]);
    } else {
        // A user namespace has its own count.
        command = Command::new("unshare");
        command.args(["--user", "--map-current-user"]);
    }
    command
        .arg("prlimit")
        .arg(format!("--nproc={limit}"))
        .arg(program);
    command.env_clear().env("PATH", "/usr/bin:/bin");
    command
}

/// Whether [`limited`] sets an exact limit on this machine. Otherwise, reports a skip.
fn can_limit() -> bool {
    let can_fork = |limit| {
        let output = limited(limit, "sh").args(["-c", "true & wait"]).output();
        output.is_ok_and(|output| output.status.success())
    };
    let is_exact = can_fork(2) && !can_fork(1);
    if !is_exact {
        ashlar_testkit::skip::report("needs prlimit, and either root or user namespaces");
    }
    is_exact
}

/// Returns whether the command succeeded. Otherwise, checks its error.
fn succeeds(limit: u32, program: &Path, arguments: &str, dir: &Path) -> bool {
    let mut command = limited(limit, program);
    command.args(arguments.split(' ')).current_dir(dir);
    command.env("HOME", dir).env("TOKIO_WORKER_THREADS", "2");
    let output = capture(&mut command, TIMEOUT).unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    let words = Vec::from_iter(stderr.split_whitespace()).join(" ");
    let is_explained = output.status.code() == Some(1) && words.contains("Raise the PID limit");
    assert!(
        (output.status.success() || is_explained) && !stderr.contains("panicked"),
        "{arguments} with limit {limit}: {}\n{stderr}",
        output.status
    );
    output.status.success()
}

#[test]
fn every_front_end_explains_a_runtime_that_cannot_start() {
    if !can_limit() {
        return;
    }
    let dir = project("");
    for arguments in [
        "state pull",
        "run",
        "job",
        "serve-console --url https://127.0.0.1 --issuer https://127.0.0.1 --client-id a",
        "sidecar --listen unix:s /bin/true",
    ] {
        // The first worker, the second worker and the watchdog fail in turn.
        for limit in 1..=3 {
            assert!(!succeeds(limit, Path::new(ASHLAR), arguments, dir.path()));
        }
    }
    let plugin = dir.path().join("kubectl-ashlar");
    symlink(ASHLAR, &plugin).unwrap();
    assert!(!succeeds(1, &plugin, "completion bash", dir.path()));
    assert!(succeeds(2, &plugin, "completion bash", dir.path()));
}

#[test]
fn an_apply_fails_with_an_explanation_until_the_limit_suffices() {
    if !can_limit() {
        return;
    }
    let dir = project(
        r#"
resource "terraform_data" "a" {
  provisioner "local-exec" {
    command = "echo >> provisioned"
  }
}
"#,
    );
    // The runtime, the blocking pool, the thread that starts processes, and the process fail in turn.
    let apply = |limit| {
        succeeds(
            limit,
            Path::new(ASHLAR),
            "apply -auto-approve -no-color",
            dir.path(),
        )
    };
    assert!((1..=32).any(apply));
    assert_eq!(std::fs::read(dir.path().join("provisioned")).unwrap(), b"\n");
    let instances = &read_state(dir.path())["resources"][0]["instances"];
    assert!(
        instances[0].is_object() && instances[0]["status"].is_null(),
        "{instances}"
    );
}
