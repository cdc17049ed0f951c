//! `local-exec` commands with the real launcher and sandbox.

#![expect(clippy::unwrap_used, reason = "test helpers may panic")]

#[path = "programs/cgroups.rs"]
mod cgroups;
#[path = "programs/descendants.rs"]
mod descendants;
#[expect(dead_code, reason = "other test executables use the rest")]
#[path = "setup/directories.rs"]
mod directories;
#[path = "programs/exec_errors.rs"]
mod exec_errors;
#[path = "programs/kernel.rs"]
mod kernel;
#[path = "programs/sandbox.rs"]
mod sandbox;
#[path = "setup/unused_host.rs"]
mod unused_host;

use std::{
    ffi::OsString,
    num::NonZeroU32,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    time::Duration,
};

use ashlar_provider::{LaunchOptions, Launcher, ProcessLimits, Program, ProgramOutcome};

use directories::{FULL_LANDLOCK, TestDirectories, landlock_abi, sandbox_mode};

/// Ends a test that is stuck. It is not a measure of speed.
const DEADLINE: Duration = Duration::from_secs(120);
/// Creates at most 30 processes, and fails if it cannot create them all.
const FORK_30: &str = "for (1 .. 30) { next if fork() // die $!; sleep 600; exit }";

/// A substitute for `ashlar launch`.
fn launcher() -> Launcher {
    Launcher {
        program: env!("CARGO_BIN_EXE_ashlar-launch").into(),
        arguments: Vec::new(),
    }
}

/// Whether the process exists and is not a zombie.
fn alive(pid: &str) -> bool {
    std::fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| !stat.contains(") Z "))
}

/// A readable module directory, a writable shared one, and an inaccessible one with a secret.
struct Fixture {
    directories: TestDirectories,
    variables: Vec<(OsString, OsString)>,
    bounds: ProcessLimits,
}

impl Fixture {
    fn new() -> Self {
        let directories = TestDirectories::new();
        for name in ["module", "secrets", "shared"] {
            std::fs::create_dir(directories.path(name)).unwrap();
        }
        std::fs::write(directories.path("module/file"), "of the module").unwrap();
        std::fs::write(directories.path("secrets/token"), "of the operator").unwrap();
        Self {
            directories,
            variables: Vec::new(),
            bounds: ProcessLimits::default(),
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directories.path(name)
    }

    /// Runs a program, and returns its output and outcome.
    async fn run(&self, binary: &Path, arguments: &[&str]) -> (String, ProgramOutcome) {
        let options = LaunchOptions {
            fence: sandbox_mode(FULL_LANDLOCK),
            bounds: self.bounds,
            working_folder: self.path("module"),
            readable: vec![self.path("module")],
            writable: vec![self.path("shared")],
            handshake: Duration::from_secs(1),
            ..self.directories.launch(launcher(), Vec::new())
        };
        let program = Program {
            binary: binary.into(),
            arguments: arguments.iter().map(OsString::from).collect(),
            folder: self.path("module"),
            variables: self.variables.clone(),
        };
        let mut output = Vec::new();
        let stop = async {
            // The program requests its own stop by creating this file.
            while !self.path("shared/stop").exists() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let run = program.run(&options, |bytes| output.extend_from_slice(bytes), stop);
        let outcome = tokio::time::timeout(DEADLINE, run).await.unwrap().unwrap();
        let output = String::from_utf8(output).unwrap();
        let is_expected_warning =
            |line: &str| landlock_abi() == 0 && line.contains("Landlock is unavailable");
        let lines = output.split_inclusive('\n');
        (lines.filter(|line| !is_expected_warning(line)).collect(), outcome)
    }

    async fn shell(&self, command: &str) -> (String, ProgramOutcome) {
        self.run(Path::new("/bin/sh"), &["-c", command]).await
    }
}

fn succeeded(outcome: ProgramOutcome) -> bool {
    matches!(outcome, ProgramOutcome::Exited(status) if status.success())
}

#[tokio::test]
async fn program_reads_its_module_and_writes_its_private_directory() {
    let fixture = Fixture::new();
    let (output, outcome) = fixture
        .shell("cat file; echo x > $TMPDIR/x && cat $TMPDIR/x")
        .await;
    assert!(succeeded(outcome));
    assert_eq!(output, "of the modulex\n");
    for command in ["cat ../secrets/token", "cat /proc/$PPID/environ", "echo x > file"] {
        let (output, outcome) = fixture.shell(command).await;
        assert!(
            !succeeded(outcome) && output.contains("Permission denied"),
            "{command}: {output}"
        );
    }
}

#[tokio::test]
async fn interpreter_directory_is_not_readable() {
    let fixture = Fixture::new();
    let interpreter = fixture.path("secrets/sh");
    std::fs::copy("/bin/sh", &interpreter).unwrap();
    std::fs::set_permissions(&interpreter, std::fs::Permissions::from_mode(0o755)).unwrap();
    let (output, outcome) = fixture.run(&interpreter, &["-c", "cat ../secrets/token"]).await;
    assert!(
        !succeeded(outcome) && !output.contains("of the operator"),
        "{output}"
    );
}

#[tokio::test]
async fn ld_preload_applies_only_inside_the_sandbox() {
    let mut fixture = Fixture::new();
    fixture.variables = vec![("LD_PRELOAD".into(), fixture.path("secrets/token").into())];
    // Each program's loader prints one warning. The launcher must not add another.
    let (output, outcome) = fixture.shell("echo $LD_PRELOAD; env | grep -c ASHLAR").await;
    assert!(!succeeded(outcome), "{output}");
    let warnings = output.matches("LD_PRELOAD cannot be preloaded").count();
    let programs = ["sh", "env", "grep"].len();
    assert!((1..=programs).contains(&warnings), "{output}");
    assert!(
        output.contains("secrets/token\n") && output.ends_with("0\n"),
        "{output}"
    );
}

async fn wait_for_exit(pid: &str) {
    let gone = async {
        while alive(pid.trim()) {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(DEADLINE, gone).await.unwrap();
}

#[tokio::test]
async fn background_processes_are_killed() {
    let fixture = Fixture::new();
    let (output, outcome) = fixture.shell("sleep 600 & echo $!").await;
    assert!(succeeded(outcome));
    wait_for_exit(&output).await;
    // One descendant leaves its group and session, and another prints forever.
    let escape = "setsid --fork sh -c 'echo $$ > \"$0\"; exec sleep 600' ../shared/pid; \
                  while ! test -s ../shared/pid; do :; done; \
                  setsid --fork sh -c 'while :; do echo x; done'; exit 3";
    let (_, outcome) = fixture.shell(escape).await;
    assert!(
        matches!(outcome, ProgramOutcome::Exited(status) if status.code() == Some(3)),
        "{outcome:?}"
    );
    wait_for_exit(&std::fs::read_to_string(fixture.path("shared/pid")).unwrap()).await;
}

#[tokio::test]
async fn stop_kills_all_descendants() {
    let fixture = Fixture::new();
    let command = "setsid --fork sh -c 'echo $$ > \"$0\"; exec sleep 600' ../shared/pid; \
                   while ! test -s ../shared/pid; do :; done; touch ../shared/stop; sleep 600";
    let (_, outcome) = fixture.shell(command).await;
    assert_eq!(outcome, ProgramOutcome::Stopped);
    wait_for_exit(&std::fs::read_to_string(fixture.path("shared/pid")).unwrap()).await;
}

/// A child of the test that is unrelated to the sandboxed program.
struct Bystander(std::process::Child);

impl Bystander {
    fn new() -> Self {
        Self(std::process::Command::new("sleep").arg("600").spawn().unwrap())
    }

    /// Returns the properties that another process could change: limits, scheduling and CPU affinity.
    fn snapshot(&self) -> (String, Vec<String>) {
        let read_proc =
            |file: &str| std::fs::read_to_string(format!("/proc/{}/{file}", self.0.id())).unwrap();
        let stat = read_proc("stat");
        let stat: Vec<_> = stat.split_whitespace().collect();
        // Priority, niceness, real-time priority, policy.
        let scheduling = [17, 18, 39, 40].map(|index| (*stat.get(index).unwrap()).to_owned());
        let status = read_proc("status");
        let cpus = status
            .lines()
            .find(|line| line.starts_with("Cpus_allowed:"))
            .unwrap();
        (
            read_proc("limits"),
            scheduling.into_iter().chain([cpus.to_owned()]).collect(),
        )
    }
}

impl Drop for Bystander {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[tokio::test]
async fn program_cannot_modify_other_processes() {
    let fixture = Fixture::new();
    let bystander = Bystander::new();
    let (pid, before) = (bystander.0.id().to_string(), bystander.snapshot());
    let commands = [
        "prlimit --nofile=20:20 --pid",
        "renice -n 5 -p",
        "ionice -c 3 -p",
        "chrt --batch -p 0",
        "taskset -p 1",
    ];
    let kill = (landlock_abi() >= FULL_LANDLOCK).then_some("kill -9");
    for command in commands.into_iter().chain(kill) {
        for process in [pid.as_str(), "$PPID"] {
            let (output, outcome) = fixture.shell(&format!("{command} {process}")).await;
            assert!(
                !succeeded(outcome) && output.contains("not permitted"),
                "{command} {process}: {output}"
            );
        }
    }
    // Target all processes of the user.
    let (output, outcome) = fixture.shell("renice -n 0 -u $(id -u)").await;
    assert!(
        !succeeded(outcome) && output.contains("not permitted"),
        "{output}"
    );
    assert_eq!(bystander.snapshot(), before);
}

#[tokio::test]
async fn program_can_modify_itself() {
    let fixture = Fixture::new();
    for command in [
        "prlimit --nofile=100:100 sh -c 'test $(ulimit -n) = 100'",
        "ulimit -n 50",
        "nice -n 3 true",
        "ionice -c 3 true",
        "taskset 1 true",
        "chrt --batch 0 true",
        "sleep 600 & kill $!; ! wait $!",
        "setsid --wait true",
        "timeout 0.1 sleep 600; test $? = 124",
        "bash -c 'set -m; sleep 600 & kill -- -$!; ! wait $!'",
    ] {
        let (output, outcome) = fixture.shell(command).await;
        assert!(succeeded(outcome), "{command}: {output}");
    }
}

#[tokio::test]
async fn dangerous_syscalls_are_denied() {
    /// `CLONE_NEWUSER`. `CHILD` adds `SIGCHLD`.
    const USER: i64 = 0x1000_0000;
    const CHILD: i64 = USER | 17;
    let fixture = Fixture::new();
    // Without the filter, none of these calls returns this error to root.
    let calls = [
        ("process_vm_readv", libc::SYS_process_vm_readv, 1, libc::EPERM),
        ("pidfd_getfd", libc::SYS_pidfd_getfd, -1, libc::EPERM),
        ("kcmp", libc::SYS_kcmp, -1, libc::EPERM),
        ("unshare", libc::SYS_unshare, USER, libc::EPERM),
        ("setns", libc::SYS_setns, -1, libc::EPERM),
        ("clone", libc::SYS_clone, CHILD, libc::EPERM),
        ("clone3", libc::SYS_clone3, 0, libc::ENOSYS),
        ("chroot", libc::SYS_chroot, 0, libc::EPERM),
        ("bpf", libc::SYS_bpf, -1, libc::EPERM),
        ("keyctl", libc::SYS_keyctl, -1, libc::EPERM),
        ("io_uring_setup", libc::SYS_io_uring_setup, 0, libc::EPERM),
        ("perf_event_open", libc::SYS_perf_event_open, 0, libc::EPERM),
        ("kexec_load", libc::SYS_kexec_load, -1, libc::EPERM),
    ];
    for (name, number, first, expected) in calls {
        let script = format!("syscall({number}, {first}, 0, 0, 0, 0) == -1 or die; print $! + 0");
        let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", &script]).await;
        assert!(succeeded(outcome), "{name}: {output}");
        assert_eq!(output, expected.to_string(), "{name}");
    }
}

impl Fixture {
    fn with_user(user: u32) -> Self {
        let mut fixture = Self::new();
        fixture.bounds.user = NonZeroU32::new(user);
        for directory in ["", "module", "shared"] {
            std::fs::set_permissions(fixture.path(directory), std::fs::Permissions::from_mode(0o755))
                .unwrap();
        }
        fixture
    }
}

/// Whether the test runs as root. Otherwise, checks the launcher's error and reports a skip.
async fn can_switch_user() -> bool {
    if rustix::process::geteuid().is_root() {
        return true;
    }
    let (output, outcome) = Fixture::with_user(61_000).shell("true").await;
    assert!(!succeeded(outcome) && output.contains("failed to set the user and resource limits"));
    ashlar_testkit::skip::report("changing the user requires root");
    false
}

#[tokio::test]
async fn separate_user_cannot_modify_the_files_of_others() {
    if !can_switch_user().await {
        return;
    }
    let fixture = Fixture::with_user(61_001);
    let (output, outcome) = fixture
        .shell("id -u; id -g; id -G; exec grep -c '^Cap[IPE].*:.*[1-9a-f]' /proc/self/status")
        .await;
    assert!(!succeeded(outcome));
    assert_eq!(output, "61001\n61001\n61001\n0\n");
    // The user owns the private directory.
    let (output, outcome) = fixture
        .shell("echo x > $TMPDIR/x && cat $TMPDIR/x file && touch $HOME/y")
        .await;
    assert!(succeeded(outcome), "{output}");
    assert_eq!(output, "x\nof the module");
    // Landlock does not cover these operations, so only file ownership prevents them.
    for command in [
        "chmod 000 ../shared",
        "touch -d 2001-01-01 ../shared",
        "chgrp 61001 ../shared",
    ] {
        let (output, outcome) = fixture.shell(command).await;
        assert!(
            !succeeded(outcome) && output.contains("not permitted"),
            "{command}: {output}"
        );
    }
    // Descendants are also killed if they belong to another user.
    let (output, outcome) = fixture
        .shell("setsid --fork sh -c 'echo $$; exec sleep 600' | head -n 1")
        .await;
    assert!(succeeded(outcome));
    wait_for_exit(&output).await;
    assert_eq!(fixture.directories.running(), 0, "no process remains");
}

#[tokio::test]
async fn resource_limits_are_enforced() {
    let mut fixture = Fixture::new();
    fixture.bounds = ProcessLimits {
        memory: Some(64 << 20),
        open_files: Some(64),
        file_size: Some(1 << 20),
        ..ProcessLimits::default()
    };
    let (output, _) = fixture
        .shell("ulimit -d; ulimit -n; ulimit -f; ulimit -Hd; ulimit -Hn; ulimit -Hf")
        .await;
    assert_eq!(output, "65536\n64\n2048\n65536\n64\n2048\n");
    let allocate = |mib: u32| format!("my $much = 'a' x ({mib} << 20); print length $much");
    let (output, outcome) = fixture
        .run(Path::new("/usr/bin/perl"), &["-e", &allocate(8)])
        .await;
    assert!(succeeded(outcome), "{output}");
    let (output, outcome) = fixture
        .run(Path::new("/usr/bin/perl"), &["-e", &allocate(200)])
        .await;
    assert!(
        !succeeded(outcome) && output.contains("Out of memory"),
        "{output}"
    );
    let (output, outcome) = fixture.shell("head -c 1000000 /dev/zero > $TMPDIR/x").await;
    assert!(succeeded(outcome), "{output}");
    let (output, outcome) = fixture.shell("head -c 3000000 /dev/zero > $TMPDIR/x").await;
    assert!(!succeeded(outcome), "{output}");
    let open = "my @all; for (1 .. 100) { open(my $file, '<', '/dev/null') or die $!; push @all, $file }";
    let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", open]).await;
    assert!(
        !succeeded(outcome) && output.contains("Too many open files"),
        "{output}"
    );
}

#[tokio::test]
async fn process_limit_is_enforced() {
    if !can_switch_user().await {
        return;
    }
    let mut fixture = Fixture::with_user(61_002);
    fixture.bounds.processes = Some(10);
    let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", FORK_30]).await;
    assert!(
        !succeeded(outcome) && output.contains("temporarily unavailable"),
        "{output}"
    );
}

#[tokio::test]
async fn exit_signal_is_reported() {
    use std::os::unix::process::ExitStatusExt;
    let fixture = Fixture::new();
    for signal in [6, 9, 11, 15] {
        let (output, outcome) = fixture.shell(&format!("kill -{signal} $$")).await;
        assert!(
            matches!(outcome, ProgramOutcome::Exited(status) if status.signal() == Some(signal)),
            "{signal}: {outcome:?} {output}"
        );
    }
}
