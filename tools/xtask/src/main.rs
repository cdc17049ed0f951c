//! `cargo xtask`: checks the prerequisites of a task, then builds and starts the program that implements it.
//!
//! This launcher has no dependencies, so a missing prerequisite is reported before any long build. It builds the other
//! programs with the features of the whole workspace, so they share their dependencies with Ashlar and its tests.
#![expect(clippy::print_stderr, reason = "a command line tool")]

mod prerequisites;

use std::convert::Infallible;
use std::process::{Command, ExitCode};
use std::{env, io};

fn main() -> ExitCode {
    let Err(error) = launch();
    eprintln!("error: {error}");
    ExitCode::FAILURE
}

/// Replaces this process with the task.
fn launch() -> Result<Infallible, String> {
    let task = env::args_os().nth(1).unwrap_or_default();
    let task = task.to_string_lossy();
    prerequisites::check(&task)?;
    let program = match &*task {
        "chaos" | "faults" | "stories" => "ashlar-campaigns",
        "bench" | "screenshots" => "ashlar-bench",
        _ => "ashlar-tasks",
    };
    // The build may replace this executable, so its path is read first.
    let path = env::current_exe()
        .map_err(|error| format!("cannot locate the build directory: {error}"))?
        .with_file_name(program);
    build(program)?;
    let error = exec(Command::new(&path).args(env::args_os().skip(1)));
    Err(format!("cannot start {}: {error}", path.display()))
}

#[cfg(unix)]
fn exec(command: &mut Command) -> io::Error {
    std::os::unix::process::CommandExt::exec(command)
}

/// The launcher must compile everywhere, to say that it needs Linux.
#[cfg(not(unix))]
fn exec(_: &mut Command) -> io::Error {
    io::ErrorKind::Unsupported.into()
}

fn build(program: &str) -> Result<(), String> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    // Selecting a test target enables the features of dev-dependencies.
    cargo.args(["build", "--workspace", "--all-features", "--test", "launcher"]);
    cargo.args(["--bin", program]);
    // The build script of `ring` reads these variables, and a change recompiles every crate that depends on it.
    for (name, _) in env::vars_os() {
        let name = name.to_string_lossy();
        if name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_") {
            cargo.env_remove(&*name);
        }
    }
    match cargo.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(format!("cannot build {program}; Cargo printed the cause above")),
        Err(error) => Err(format!("cannot start cargo: {error}")),
    }
}
