//! Builds the plugin for other systems and as users install it, and repeats its scenario with those builds.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::{self, cargo};
use ashlar_testkit::{layout, process, tools};

use crate::step::Run;
use crate::testing::e2e;
use crate::testing::suite::Suite;

/// Rust's name and Zig's name of each target to check.
const TARGETS: [(&str, &str); 2] = [
    ("aarch64-apple-darwin", "aarch64-macos"),
    (WINDOWS, "x86_64-windows-gnu"),
];
const WINDOWS: &str = "x86_64-pc-windows-gnu";
const MINGW: &str = "x86_64-w64-mingw32-gcc";
const SCENARIO: &str = "test(kubectl::standalone::)";
/// Rust's standard library needs this function, which Wine has had only since version 8.15.
const RANDOM_LIBRARY: &str = "EXPORTS\nProcessPrng=advapi32.SystemFunction036\n";

pub(super) fn check_targets(run: &mut Run<'_>) -> Result<()> {
    let zig = tools::zig()?;
    for (target, zig_target) in TARGETS {
        super::add_target(run, target)?;

        // Even a check compiles the C code of dependencies, and Zig has the headers of both systems.
        let mut clippy = cargo(&format!(
            "clippy --locked --package ashlar-plugin --package ashlar-xtask --target {target} -- --deny warnings"
        ));
        clippy
            .env(
                format!("CC_{target}"),
                format!("{} cc -target {zig_target}", zig.display()),
            )
            .env(format!("AR_{target}"), format!("{} ar", zig.display()))
            .env("CRATE_CC_NO_DEFAULTS", "1")
            // That variable would make the ordinary build compile its C code again.
            .env("CARGO_TARGET_DIR", layout::cache()?.join("other-systems"));
        run.command(&mut clippy)?;
    }
    Ok(())
}

pub(super) fn use_under_wine(run: &mut Run<'_>, ashlar: &Path) -> Result<()> {
    super::need(&[MINGW, "wine", "wineserver"])?;
    super::add_target(run, WINDOWS)?;

    let directory = tempfile::tempdir()?;
    let directory = directory.path();
    let plugin = directory.join("kubectl-ashlar.exe");
    fs::copy(
        build_for_windows(run, "ashlar-plugin --bin", "kubectl-ashlar")?,
        &plugin,
    )?;
    fs::copy(
        build_for_windows(run, "ashlar-xtask --example", "git-bridge")?,
        directory.join("git.exe"),
    )?;

    fs::write(directory.join("random.def"), RANDOM_LIBRARY)?;
    let mut compiler = Command::new(MINGW);
    compiler.args(["-shared", "-o", "bcryptprimitives.dll", "random.def"]);
    run.command(compiler.current_dir(directory))?;

    let variables = vec![
        ("ASHLAR_PLUGIN", plugin.into()),
        ("WINEPREFIX", directory.join("wine").into()),
        ("WINEDEBUG", "-all".into()),
        // Wine would offer to download these components.
        ("WINEDLLOVERRIDES", "mscoree,mshtml=".into()),
    ];
    let wine = |program: &str, argument: &str| {
        let mut command = Command::new(program);
        command.arg(argument).envs(variables.clone());
        command
    };
    run.command(&mut wine("wine", "wineboot"))?;
    let launcher = build_for_windows(run, "ashlar-xtask --bin", "ashlar-xtask")?;
    fs::copy(launcher, directory.join("xtask.exe"))?;
    let mut quickstart = wine("wine", "xtask.exe");
    let refusal = process::capture(
        quickstart.arg("quickstart").current_dir(directory),
        process::TIMEOUT,
    )?;
    ensure!(
        String::from_utf8_lossy(&refusal.stderr).contains("you can install the kubectl plugin"),
        "the quickstart does not say what a Windows user can do: {refusal:?}"
    );

    run.command(&mut wine("wineserver", "--wait"))?;
    run_scenario(run, ashlar, variables.clone())
}

/// `selection` has the package, and the option that selects the target `name`.
fn build_for_windows(run: &mut Run<'_>, selection: &str, name: &str) -> Result<PathBuf> {
    let build = || {
        let mut build = cargo(&format!(
            "build --release --locked --target {WINDOWS} --package {selection} {name}"
        ));
        build.env_remove("RUSTC_WORKSPACE_WRAPPER");
        build
    };
    run.command(&mut build())?;
    cargo::executable(build(), name)
}

pub(super) fn install_and_use(run: &mut Run<'_>, ashlar: &Path) -> Result<()> {
    let directory = tempfile::tempdir()?;
    let mut install = cargo("install --locked ashlar-plugin --root .");
    install.arg(format!("--git=file://{}", layout::root().display()));
    for name in ["CARGO_TARGET_DIR", "CARGO_INCREMENTAL", "RUSTC_WORKSPACE_WRAPPER"] {
        install.env_remove(name);
    }
    run.command(install.current_dir(&directory))?;

    let plugin = directory.path().join("bin/kubectl-ashlar");
    run_scenario(run, ashlar, vec![("ASHLAR_PLUGIN", plugin.into())])
}

fn run_scenario(run: &mut Run<'_>, ashlar: &Path, variables: Vec<(&'static str, OsString)>) -> Result<()> {
    let suite = Suite {
        ashlar: Some(ashlar.to_owned()),
        variables,
        ..e2e::suite("--test scenarios", SCENARIO.to_owned())
    };
    suite.run(run)
}
