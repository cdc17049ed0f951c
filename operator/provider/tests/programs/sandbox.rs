//! The probe and the launcher when system calls fail, simulated with a seccomp filter on a temporary thread.

use std::process::Command;

use ashlar_provider::{Sandbox, SandboxError};
use libc::{
    EINVAL, EMFILE, ENOMEM, ENOSYS, EOPNOTSUPP, EPERM, SYS_landlock_add_rule, SYS_landlock_create_ruleset,
    SYS_landlock_restrict_self, SYS_seccomp,
};
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter, SeccompRule,
};

use super::{Fixture, launcher, succeeded};

/// Runs `test` on a thread where the system call fails. Child processes inherit the failure.
pub(crate) fn with_failing(call: (i64, Vec<SeccompRule>), errno: i32, test: fn()) {
    let action = SeccompAction::Errno(errno.cast_unsigned());
    let arch = std::env::consts::ARCH.try_into().unwrap();
    let filter = SeccompFilter::new([call].into(), SeccompAction::Allow, action, arch).unwrap();
    let thread = std::thread::spawn(move || {
        seccompiler::apply_filter(&BpfProgram::try_from(filter).unwrap()).unwrap();
        test();
    });
    thread.join().unwrap();
}

/// Matches the creation of a ruleset, but not the query for the ABI version.
fn ruleset_creation() -> (i64, Vec<SeccompRule>) {
    let no_flags = SeccompCondition::new(2, SeccompCmpArgLen::Dword, SeccompCmpOp::Eq, 0).unwrap();
    (
        SYS_landlock_create_ruleset,
        vec![SeccompRule::new(vec![no_flags]).unwrap()],
    )
}

#[track_caller]
pub(crate) fn check_launch(flags: &[&str], starts: bool, expected: &[&str]) {
    let output = Command::new(launcher().program)
        .args(flags)
        .args([
            "--parent",
            &std::process::id().to_string(),
            "--",
            "/bin/echo",
            "started",
        ])
        .output()
        .unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.stdout == b"started\n", starts, "{stderr}");
    assert!(expected.iter().all(|part| stderr.contains(part)), "{stderr}");
}

#[test]
fn the_probe_does_not_restrict_its_caller() {
    let fixture = Fixture::new();
    let sandbox = Sandbox::probe();
    assert_eq!(sandbox.check_providers(), Ok(()), "{sandbox}");
    assert!(std::fs::read(fixture.path("secrets/token")).is_ok());
}

#[test]
fn without_landlock_only_best_effort_launches_start() {
    let calls = [
        SYS_landlock_create_ruleset,
        SYS_landlock_add_rule,
        SYS_landlock_restrict_self,
    ];
    for call in calls
        .map(|call| (call, Vec::new()))
        .into_iter()
        .chain([ruleset_creation()])
    {
        for errno in [ENOSYS, EOPNOTSUPP, EPERM, EINVAL] {
            with_failing(call.clone(), errno, || {
                let sandbox = Sandbox::probe();
                assert_eq!(sandbox.check_providers(), Err(SandboxError::NoLandlock));
                assert_eq!(sandbox.check_local_exec(), Err(SandboxError::NoSignalScope));
                check_launch(&[], true, &["Landlock is unavailable"]);
                let remedy = [
                    "Landlock",
                    "node kernel",
                    "requireFence",
                    "--require-fence",
                    "jobs.extraEnv",
                ];
                check_launch(&["--require-fence"], false, &remedy);
                check_launch(&["--require-fence", "--foreign"], false, &["local-exec", "6.12"]);
            });
        }
    }
}

#[test]
fn without_seccomp_only_best_effort_launches_start() {
    with_failing((SYS_seccomp, Vec::new()), ENOSYS, || {
        assert_eq!(Sandbox::probe().check_providers(), Err(SandboxError::NoSeccomp));
        check_launch(&[], true, &["seccomp is unavailable"]);
        check_launch(&["--require-fence"], false, &["seccomp", "requireFence"]);
    });
}

#[test]
fn resource_exhaustion_does_not_disable_the_sandbox() {
    for errno in [ENOMEM, EMFILE] {
        with_failing(ruleset_creation(), errno, || {
            check_launch(&[], false, &["failed to set up the Landlock sandbox"]);
        });
    }
}

#[tokio::test]
async fn a_writable_path_allows_creating_renaming_and_executing() {
    // `mv` would hide a denied rename by copying.
    let command = r#"set -e; cd ../shared; mkdir a b; cp /bin/echo a/echo
        perl -e 'rename "a/echo", "b/echo" or die $!; rename "a", "b/a" or die $!'
        b/echo binary
        printf '#!/bin/sh\necho script\n' > "$TMPDIR/run"
        perl -e 'rename "$ENV{TMPDIR}/run", "run" or die $!'
        chmod +x run; ln run b/hard; ln -s b/hard soft; ./soft
        : > run; rm -r b run soft"#;
    let (output, outcome) = Fixture::new().shell(command).await;
    assert!(succeeded(outcome), "{output}");
    assert_eq!(output, "binary\nscript\n");
}
