//! The programs that the quickstart and the tests need, but do not install.

use std::process::Command;

struct Prerequisite {
    program: &'static str,
    /// The oldest major and minor version that works.
    minimum: (u32, u32),
    remedy: &'static str,
}

/// Exits with status 3 unless `landlock_create_ruleset` reports a version. The number of that call is the same on all processors.
const LANDLOCK_PROBE: &str =
    "import ctypes, sys; sys.exit(3 if ctypes.CDLL(None).syscall(444, 0, 0, 1) < 1 else 0)";

const NEEDS_LINUX: &str = "\
`cargo xtask` needs Linux. Run it in a Linux virtual machine, or in WSL 2 on Windows.

On this computer, you can install the kubectl plugin, which reviews, approves and submits plans:

  cargo install --locked --path operator/plugin

To install the operator in a cluster, see docs/installation.md.";

const COMPILER: Prerequisite = Prerequisite {
    program: "cc",
    minimum: (0, 0),
    remedy: "install a C compiler (Debian: apt-get install gcc libc6-dev)",
};
const PYTHON: Prerequisite = Prerequisite {
    program: "python3",
    minimum: (3, 15),
    remedy: "install Python 3.15 or newer (python.org/downloads)",
};
const GIT: Prerequisite = Prerequisite {
    program: "git",
    minimum: (2, 38),
    remedy: "install Git 2.38 or newer (Debian: apt-get install git)",
};

/// Fails with a line for each prerequisite of `task` that is missing or too old. Other tasks report a program when they
/// need it.
pub(crate) fn check(task: &str) -> Result<(), String> {
    if !cfg!(target_os = "linux") {
        return Err(NEEDS_LINUX.to_owned());
    }

    let required: &[Prerequisite] = match task {
        "quickstart" => &[COMPILER, PYTHON],
        "release-check" | "test" => &[COMPILER, PYTHON, GIT],
        _ => return Ok(()),
    };
    let mut problems = Vec::from_iter(required.iter().filter_map(Prerequisite::problem));
    if !std::env::args_os().any(|argument| argument == "--local") && lacks_landlock() {
        problems.push(
            "  Landlock, which the operator needs, is unavailable: use Linux 5.13 or newer with Landlock enabled, \
             or try `cargo xtask quickstart --local`"
                .to_owned(),
        );
    }
    if problems.is_empty() {
        return Ok(());
    }
    Err(format!(
        "`cargo xtask {task}` cannot run on this machine:\n{}",
        problems.join("\n")
    ))
}

fn lacks_landlock() -> bool {
    let probe = Command::new(PYTHON.program).args(["-c", LANDLOCK_PROBE]).output();
    probe.is_ok_and(|probe| probe.status.code() == Some(3))
}

impl Prerequisite {
    fn problem(&self) -> Option<String> {
        let problem = match Command::new(self.program).arg("--version").output() {
            Ok(output) if output.status.success() => {
                let (major, minor) = version(&String::from_utf8_lossy(&output.stdout))
                    .filter(|found| *found < self.minimum)?;
                format!("has version {major}.{minor}")
            }
            Ok(output) => format!("does not work ({})", output.status),
            Err(_) => "is not on PATH".to_owned(),
        };
        Some(format!("  `{}` {problem}: {}", self.program, self.remedy))
    }
}

/// The major and minor version in the output of `--version`.
fn version(text: &str) -> Option<(u32, u32)> {
    text.split_whitespace().find_map(|word| {
        let mut numbers = word.split('.').map(str::parse);
        Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
    })
}
