//! Runs Cargo in the repository.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::{layout, process};

/// Cargo resolves features from the selected packages. Commands that all use this selection, and filter by target
/// instead, share one build of each dependency.
pub const WORKSPACE: &str = "--workspace --all-features";
/// The compiler flags of the Dockerfile, which link the binary statically.
const IMAGE_FLAGS: &str = "-C target-feature=+crt-static -C link-arg=-Wl,-z,pack-relative-relocs";
/// The Dockerfile's build command, without its target.
const IMAGE_BUILD: &str = "build --release --locked --package ashlar-cli";
/// A cold release build takes about half an hour on two cores.
const BUILD_TIMEOUT: Duration = Duration::from_secs(2 * 3600);

/// A Cargo command with the arguments in `line`, in the root of the repository.
pub fn cargo(line: &str) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(layout::root()).args(line.split_whitespace());
    remove_package_variables(&mut command);
    command
}

/// Removes the variables with which Cargo describes the running program. The build script of `ring` reads them, so a
/// build that inherits them would recompile every crate that depends on it.
pub fn remove_package_variables(command: &mut Command) {
    for (name, _) in std::env::vars_os() {
        let name = name.to_string_lossy();
        if name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_") {
            command.env_remove(&*name);
        }
    }
}

/// The path of this program. `current_exe` names a deleted file once a workspace build has replaced the binary.
pub fn this_program() -> Result<PathBuf> {
    let name = std::env::args_os().next();
    Ok(std::path::absolute(
        name.context("this process has no program name")?,
    )?)
}

/// A Cargo profile.
#[derive(Clone, Copy, clap::ValueEnum)]
pub enum Profile {
    /// Unoptimized, for the quickstart and the tests.
    Dev,
    /// Optimized, with symbols, for benchmarks.
    Optimized,
    /// Optimized, without symbols, for releases.
    Release,
}

/// Resolves the value of an `--ashlar` option, a path or a name on PATH. Builds the binary if there is no value.
pub fn ashlar_or_build(prebuilt: Option<&Path>, profile: Profile) -> Result<PathBuf> {
    let Some(program) = prebuilt else {
        return build("ashlar", profile);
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

/// Builds the binary `name` and returns its path.
pub fn build(name: &str, profile: Profile) -> Result<PathBuf> {
    build_target("--bin", name, profile)
}

/// Builds the example `name` and returns its path.
pub fn build_example(name: &str, profile: Profile) -> Result<PathBuf> {
    build_target("--example", name, profile)
}

fn build_target(selector: &str, name: &str, profile: Profile) -> Result<PathBuf> {
    let options = match profile {
        // Selecting a test target enables the features of dev-dependencies, so the build is shared with the tests.
        Profile::Dev => &format!("{WORKSPACE} --test launcher"),
        Profile::Optimized => "--workspace --profile optimized",
        // The selection of `cargo install`: development tools must not add features to a release.
        Profile::Release => "--package ashlar-cli --locked --release",
    };
    let (line, label) = (
        format!("build {options} {selector} {name}"),
        format!("build {name}"),
    );
    process::logged(&label, &mut cargo(&line), &layout::log(&label)?, BUILD_TIMEOUT)?;
    executable(cargo(&line), name)
}

/// A command that builds `ashlar` as the Dockerfile does: optimized and statically linked.
pub fn image_build() -> Command {
    image_build_for("host-tuple")
}

/// Like [`image_build`], for this target.
pub fn image_build_for(target: &str) -> Command {
    // With a target, the flags do not apply to procedural macros and build scripts.
    let mut command = cargo(&format!("{IMAGE_BUILD} --target {target}"));
    command.env("RUSTFLAGS", IMAGE_FLAGS);

    // The first would take precedence over RUSTFLAGS, and the others would change the generated code.
    for name in [
        "CARGO_ENCODED_RUSTFLAGS",
        "CARGO_INCREMENTAL",
        "RUSTC_WORKSPACE_WRAPPER",
    ] {
        command.env_remove(name);
    }
    command
}

/// The path of the program `name`. `build` is a Cargo command that has already built it, so nothing is compiled.
pub fn executable(mut build: Command, name: &str) -> Result<PathBuf> {
    process::output(build.args(["--message-format", "json"]))?
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .filter(|message| message["target"]["name"] == name)
        .find_map(|message| Some(PathBuf::from(message.get("executable")?.as_str()?)))
        .with_context(|| format!("cargo did not report the path of {name}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_image_build_matches_the_dockerfile() {
        let dockerfile = std::fs::read_to_string(layout::root().join("Dockerfile")).unwrap();
        let words = dockerfile.split_whitespace().filter(|word| *word != "\\");
        let text = Vec::from_iter(words).join(" ");

        let command = format!("RUSTFLAGS='{IMAGE_FLAGS}' cargo {IMAGE_BUILD} --target \"$target\" &&");
        assert!(text.contains(&command), "the Dockerfile does not run: {command}");
    }
}
