//! What `ashlar sidecar` writes to its container log.

use std::{fs, os::unix::fs::PermissionsExt, process::Command};

use crate::fixtures::ASHLAR;

const SERVE: &str = "echo '1|6|unix|provider.sock|grpc'; cat log; cat log >&2; exit 2";

const LOG: &str = r#"{"@level":"trace","@message":"request","http.body":"hunter2"}
{"@level":"debug","@message":"hunter2"}
{"@level":"info","@message":"hunter2"}
{"@level":"warn","@message":"retry","hunter2":{"value":"hunter2"}}
{"@level":"error","@message":"invalid value\nhunter2"}
2026/01/01 00:00:00 [DEBUG] request:
hunter2
[ERROR] hunter2
"#;

/// Runs a shell script as the provider, with `log` in a file. Returns both output streams of the sidecar.
fn container_log(flags: &[&str], script: &str, log: &str) -> String {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("log"), log).unwrap();
    let output = Command::new(ASHLAR)
        .current_dir(directory.path())
        .envs([("RUST_LOG", "trace"), ("TF_LOG", "trace")])
        .args(["sidecar", "--listen", "unix:sidecar.sock"])
        .args(flags)
        .args(["/bin/sh", "--", "-c", script])
        .output()
        .unwrap();
    assert!(!output.status.success());
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
fn provider_output_is_withheld_unless_requested() {
    let flood = format!("hunter2\n{}{}", LOG.repeat(1000), "hunter2".repeat(50_000));
    let log = container_log(&[], SERVE, &flood);
    assert!(!log.contains("hunter2"));
    assert!(
        log.contains("exit status: 2") && log.contains("--provider-log"),
        "{log}"
    );
    assert!(container_log(&["--provider-log"], SERVE, LOG).contains(LOG));
}

#[test]
fn a_crash_reports_its_stack_without_values() {
    let stack = "goroutine 7 [running]:\nmain.(*api).create({0xc0ffee, 0x7})\n\t/src/api.go:42 +0x1d\n";
    for (header, kind) in [
        (
            "panic: bad key hunter2\n\thunter2(x)\n\thunter2",
            "message withheld",
        ),
        (
            "panic: runtime error: index out of range [3]",
            "index out of range",
        ),
        ("fatal error: concurrent map writes", "concurrent map"),
    ] {
        let log = container_log(&[], SERVE, &format!("{LOG}{header}\n\n{stack}{LOG}"));
        let expected = format!("panic: {kind}\n  main.(*api).create at /src/api.go:42\n");
        assert!(log.contains(&expected), "{log}");
        assert!(!log.contains("hunter2") && !log.contains("c0ffee"), "{log}");
    }
}

#[test]
fn a_startup_error_is_reported_without_debug_output() {
    let output = format!(
        "libexample.so: cannot open shared object file\n{}",
        LOG.repeat(1000)
    );
    let log = container_log(&[], "cat log >&2; exit 127", &output);
    assert!(!log.contains("hunter2"));
    assert!(log.contains("libexample.so: cannot open"), "{log}");
}

#[test]
fn a_provider_that_cannot_be_executed_is_explained() {
    let directory = tempfile::tempdir().unwrap();
    let foreign = directory.path().join("foreign");
    fs::write(&foreign, b"MZ\0\0").unwrap();
    fs::set_permissions(&foreign, fs::Permissions::from_mode(0o755)).unwrap();
    for (program, expected) in [("./foreign", "built for Windows"), ("./absent", "was not found")] {
        let output = Command::new(ASHLAR)
            .current_dir(directory.path())
            .args(["sidecar", "--listen", "unix:sidecar.sock", program])
            .output()
            .unwrap();
        let log = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && log.contains(expected), "{log}");
    }
}
