//! Calling cargo for the tree this tool was built from.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use ashlar_xtask::{layout, process};
use serde_json::Value;

/// Cargo resolves features from the selected packages. Commands that all use this selection, and filter by target
/// instead, share one build of each dependency.
pub(crate) const WORKSPACE: &str = "--workspace --all-features";

/// A cargo command in the root of the tree. Its own lines on standard error are the progress that a user sees.
pub(crate) fn cargo(line: &str) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(layout::root()).args(line.split_whitespace());
    // What cargo told this tool about itself. Build scripts look at it (that of `ring`), so that everything behind them
    // would be built anew by turns: here, and where cargo is called by hand.
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(is_about_this_tool) {
            command.env_remove(name);
        }
    }
    command
}

fn is_about_this_tool(name: &str) -> bool {
    let prefixes = ["CARGO_PKG_", "CARGO_MANIFEST_"];
    let names = ["CARGO_BIN_NAME", "CARGO_CRATE_NAME", "CARGO_PRIMARY_PACKAGE"];
    names.contains(&name) || prefixes.iter().any(|prefix| name.starts_with(prefix))
}

/// The path of this program. `current_exe` names a deleted file once a workspace build has replaced the binary.
pub(crate) fn this_program() -> Result<PathBuf> {
    let name = std::env::args_os().next();
    Ok(name.context("this process has no program name")?.into())
}

/// A Cargo profile.
#[derive(Clone, Copy, clap::ValueEnum)]
pub(crate) enum Profile {
    /// Unoptimized, for tests.
    Dev,
    /// The quickest to build from a clean checkout.
    Quickstart,
    /// Optimized, with symbols, for benchmarks.
    Optimized,
    /// Optimized, without symbols, for releases.
    Release,
}

/// Builds the product's program and returns its path.
pub(crate) fn build_ashlar(profile: Profile) -> Result<PathBuf> {
    build("--bin ashlar", profile)
}

/// Resolves the value of an `--ashlar` option, a path or a name on PATH. Builds the binary if there is no value.
pub(crate) fn ashlar_or_build(prebuilt: Option<&Path>, profile: Profile) -> Result<PathBuf> {
    let Some(program) = prebuilt else {
        return build_ashlar(profile);
    };
    let name = program
        .to_str()
        .filter(|name| !program.is_file() && !name.contains('/'));
    let program = name.and_then(process::find).unwrap_or_else(|| program.to_owned());
    ensure!(
        program.is_file(),
        "--ashlar {}: no such file; omit the option to build the binary",
        program.display()
    );
    Ok(std::path::absolute(program)?)
}

/// Builds `ashlar-conformance` and returns a command that runs it in the root of the tree.
pub(crate) fn conformance() -> Result<Command> {
    let mut command = Command::new(build("--bin ashlar-conformance", Profile::Dev)?);
    command.current_dir(layout::root());
    Ok(command)
}

/// Builds one executable target, such as `--bin NAME`, and returns its path.
pub(crate) fn build(target: &str, profile: Profile) -> Result<PathBuf> {
    let options = match profile {
        // Selecting a test target enables the features of dev-dependencies, so the build is shared with the tests.
        Profile::Dev => &format!("{WORKSPACE} --test api_reference"),
        Profile::Quickstart => "--package ashlar-cli --profile quickstart",
        Profile::Optimized => "--workspace --profile optimized",
        // The selection of `cargo install`: development tools must not add features to a release.
        Profile::Release => "--package ashlar-cli --locked --release",
    };
    let output = cargo(&format!(
        "build {options} {target} --message-format json-render-diagnostics"
    ))
    .stderr(Stdio::inherit())
    .output()
    .context("cannot start cargo")?;
    let messages = String::from_utf8_lossy(&output.stdout).into_owned();
    messages
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .filter(|message| message["target"]["name"].as_str() == target.split(' ').next_back())
        .find_map(|message| Some(PathBuf::from(message.get("executable")?.as_str()?)))
        .filter(|_| output.status.success())
        .with_context(|| format!("cannot build `{target}`"))
}
