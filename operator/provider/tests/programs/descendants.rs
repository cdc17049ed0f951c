//! The supervisor kills all descendants of a program, and no other process.
//!
//! Every script creates a fixed number of processes, even if nothing kills or reaps them.

use std::{
    path::Path,
    process::{Command, Stdio},
};

use ashlar_provider::ProgramOutcome;
use libc::{ENOSYS, SYS_landlock_create_ruleset, SYS_landlock_restrict_self};

use super::{Fixture, launcher, sandbox::with_failing, succeeded};

/// Chains of processes in which each starts a new session, forks and exits. The last of each chain sleeps. There are at
/// most 16 × 128 = 2,048 processes.
const FORK_CHAINS: &str = "use POSIX; for (1 .. 16) { next if fork() // die $!; \
                           for (2 .. 128) { POSIX::setsid(); POSIX::_exit(0) if fork() // last } \
                           sleep 600; POSIX::_exit(0) }";

#[tokio::test]
async fn constantly_forking_processes_are_killed() {
    let mut fixture = Fixture::new();
    let marker = fixture.path("shared");
    fixture.variables = vec![("FORK_CHAIN".into(), marker.clone().into())];
    let (_, outcome) = fixture
        .run(Path::new("/usr/bin/perl"), &["-e", FORK_CHAINS])
        .await;
    assert!(succeeded(outcome), "{outcome:?}");
    let is_in_chain = |entry: std::io::Result<std::fs::DirEntry>| {
        let environment = std::fs::read(entry.ok()?.path().join("environ")).ok()?;
        Some(String::from_utf8_lossy(&environment).contains(marker.to_str()?))
    };
    // One scan can miss a chain that is still forking.
    for _ in 0..20 {
        let has_survivor = std::fs::read_dir("/proc")
            .unwrap()
            .filter_map(is_in_chain)
            .any(|is| is);
        assert!(!has_survivor, "a process survived");
    }
}

#[tokio::test]
async fn no_descendant_runs_after_its_parent_is_killed() {
    // Each of 32 nested processes has its own session, and creates a file as soon as it is an orphan.
    let script = "use POSIX; my $parent = getppid(); \
                  for my $depth (1 .. 32) { my $own = $$; last if fork() // die $!; $parent = $own; POSIX::setsid(); \
                  open(my $file, '>', '../shared/stop') if $depth == 32 } \
                  select(undef, undef, undef, 0.001) while getppid() == $parent; \
                  open(my $file, '>', '../shared/orphan')";
    let fixture = Fixture::new();
    let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", script]).await;
    assert_eq!(outcome, ProgramOutcome::Stopped, "{output}");
    assert!(!fixture.path("shared/orphan").exists());
}

/// Runs a shell as the first process of a new PID namespace, from which no signal can reach the rest of the machine.
fn isolated_shell(script: &str) -> Command {
    let mut command = Command::new("unshare");
    if !rustix::process::geteuid().is_root() {
        command.args(["--user", "--map-root-user"]);
    }
    command.args([
        "--pid",
        "--fork",
        "--kill-child",
        "--mount-proc",
        "sh",
        "-c",
        script,
    ]);
    command
}

fn check_only_descendants_are_killed() {
    let script = r#"sleep 600 & bystander=$!
        "$0" --supervise --parent $$ -- /usr/bin/perl -e "$1"; echo "program $?"
        kill -TERM $bystander; wait $bystander; echo "bystander $?"
        echo /proc/[0-9]*"#;
    let mut command = isolated_shell(script);
    command.arg(launcher().program).arg(FORK_CHAINS);
    let mut shell = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    // The supervisor stops the program when this pipe closes.
    let _input = shell.stdin.take();
    let output = String::from_utf8(shell.wait_with_output().unwrap().stdout).unwrap();
    assert_eq!(output, "program 0\nbystander 143\n/proc/1\n");
}

#[test]
fn only_descendants_are_killed_with_or_without_a_signal_scope() {
    if !isolated_shell("true")
        .output()
        .is_ok_and(|output| output.status.success())
    {
        return ashlar_testkit::skip::report("this process cannot create a PID namespace");
    }
    check_only_descendants_are_killed();
    // With the error number 0, the call reports success and has no effect.
    for (call, errno) in [
        (SYS_landlock_create_ruleset, ENOSYS),
        (SYS_landlock_restrict_self, 0),
    ] {
        with_failing((call, Vec::new()), errno, check_only_descendants_are_killed);
    }
}
