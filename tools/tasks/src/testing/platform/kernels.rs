//! Runs the tests of the sandbox, the supervisor and the memory limits, and then the operator, on several kernels.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::{self, WORKSPACE, cargo};
use ashlar_testkit::process;
use ashlar_testkit::tools::{self, Group};

use super::machine::{Container, Kernel, Machine, Processor};
use super::operator::run_with_operator;
use crate::step::Run;

const KERNELS: [Kernel; 4] = [
    // Linux 6.12
    kernel("trixie", 6, ""),
    // Linux 6.1
    kernel("bookworm", 2, ""),
    // Linux 5.10
    kernel("bullseye", 0, ""),
    kernel("trixie", 0, "lsm=yama"),
];

/// The test programs of `ashlar-provider`, with the prefixes of the tests to run.
const TESTS: [(&str, &[&str]); 2] = [
    ("programs", &[""]),
    ("real_providers", &["sandbox::", "memory::", "lifecycle::kiln"]),
];
/// The prefixes of the tests that change the user.
const AS_ROOT: [&str; 3] = [
    "process_limit_is_enforced",
    "sandbox::provider_runs_as_a_separate_user",
    "separate_user_",
];
/// The prefixes of the tests of Landlock's rules. Without Landlock, other tests check that the sandbox refuses to start.
const NEED_LANDLOCK: [&str; 10] = [
    "cgroups::cgroup_limits_tasks_prevents_escape",
    "interpreter_directory_is_not_readable",
    "kernel::a_file_that_is_not_writable",
    "kernel::other_devices",
    "program_reads_its_module",
    "sandbox::resource_exhaustion",
    "sandbox::sandbox_restricts_file_access",
    "sandbox::the_probe_does_not_restrict",
    "sandbox::without_landlock",
    "sandbox::without_seccomp",
];

const fn kernel(release: &'static str, landlock: u32, options: &'static str) -> Kernel {
    Kernel {
        release,
        processor: Processor::Amd64,
        landlock,
        options,
    }
}

/// A test program, with the names of the tests to run.
struct Tests {
    program: PathBuf,
    names: Vec<String>,
}

pub(super) fn test(run: &mut Run<'_>, ashlar: &Path) -> Result<()> {
    super::debian::check_prerequisites()?;

    let build = || {
        cargo(&format!(
            "test --no-run {WORKSPACE} --test programs --test real_providers"
        ))
    };
    run.command(&mut build())?;
    let launcher = cargo::executable(build(), "ashlar-launch")?;
    let tests = TESTS.map(|(name, prefixes)| list(cargo::executable(build(), name)?, prefixes));
    let tests = tests.into_iter().collect::<Result<Vec<_>>>()?;
    let tools = tools::build(&[Group::Providers])?;

    // A failure on one kernel does not hide the results of the others.
    let results = KERNELS.map(|kernel| {
        let mut machine = Machine::new(kernel)?;
        machine.add(tools.path("ASHLAR_PLUGIN_MIRROR")?, "/mirror")?;
        // The tests have this path compiled in.
        machine.add(&launcher, &launcher)?;
        tests
            .iter()
            .try_for_each(|tests| add_tests(&mut machine, tests))?;
        run_with_operator(run, machine, ashlar)
    });
    results.into_iter().collect()
}

fn list(program: PathBuf, prefixes: &[&str]) -> Result<Tests> {
    let listed = process::output(Command::new(&program).arg("--list"))?;
    let names = listed.lines().filter_map(|line| line.strip_suffix(": test"));
    let names = Vec::from_iter(names.filter(|name| has_prefix(name, prefixes)).map(str::to_owned));
    ensure!(!names.is_empty(), "{} has no test to run", program.display());
    Ok(Tests { program, names })
}

fn add_tests(machine: &mut Machine, Tests { program, names }: &Tests) -> Result<()> {
    let file = program.file_name().unwrap_or_default().display();
    machine.add(program, format!("/usr/local/bin/{file}"))?;

    for name in names {
        let container = if has_prefix(name, &AS_ROOT) {
            Container::Root
        } else if name.starts_with("cgroups::") {
            Container::Delegated
        } else {
            Container::Restricted
        };
        if machine.kernel.landlock > 0 || !has_prefix(name, &NEED_LANDLOCK) {
            machine.add_case(container, &format!("{file} --exact {name}"));
        }
    }
    Ok(())
}

fn has_prefix(name: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}
