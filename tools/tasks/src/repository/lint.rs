//! `cargo xtask lint`: clippy, the dependency checks, and the linters of other languages.

use std::env;
use std::ffi::OsStr;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail, ensure};
use ashlar_testkit::cargo::{WORKSPACE, cargo};
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process};
use serde_json::Value;

use crate::repository::site;
use crate::step::{self, Run, Skipped, Step};

/// Run clippy, check the dependencies and the site's links, and lint the Go, Python, JavaScript, CSS, shell, Lua and workflow files.
#[derive(clap::Args)]
pub(crate) struct Args {}

/// Git pathspecs.
const GO: &[&str] = &["*.go", ":!tests/oracle"];
/// The recorders of Terraform's behaviour have no type annotations, and scripts in test cases are data.
const PYTHON: &[&str] = &["*.py", ":!tests/lang", ":!tests/oracle"];
const SHELL: &[&str] = &["*.sh", ".ci", ":!tests/lang", ":!tests/oracle"];

pub(crate) fn run(Args {}: &Args) -> Result<()> {
    step::run_all(vec![vec![rust(), other_languages()]])
}

/// The steps that use Cargo.
pub(crate) fn rust() -> Vec<Step> {
    vec![
        Step::new("clippy", clippy),
        Step::new("dependencies", |run| {
            run.command(&mut deny("licenses bans sources")?)
        }),
        Step::new("advisories", |_| advisories()),
    ]
}

pub(crate) fn other_languages() -> Vec<Step> {
    vec![
        Step::new("Go lints", go),
        Step::new("Python lints", python),
        Step::new("web lints", web),
        Step::new("shell lints", shell),
        Step::new("Lua lints", lua),
        Step::new("workflow lints", workflows),
        site::step(None),
    ]
}

/// If clippy compiles the workspace, as in `.ci/run`, Cargo replays its warnings without checking any crate again.
fn clippy(run: &mut Run<'_>) -> Result<()> {
    let selection = format!("{WORKSPACE} --all-targets --keep-going");
    let wrapper = env::var_os("RUSTC_WORKSPACE_WRAPPER").unwrap_or_default();
    if !Path::new(&wrapper).ends_with("clippy-driver") {
        return run.command(&mut cargo(&format!("clippy {selection} -- -D warnings")));
    }
    run.command(&mut cargo(&format!("build {selection}")))?;
    let mut replay = cargo(&format!("build {selection} --message-format=json"));
    deny_warnings(&process::output(&mut replay)?)
}

/// Fails if Cargo's JSON messages contain a diagnostic of the compiler.
fn deny_warnings(messages: &str) -> Result<()> {
    for line in messages.lines() {
        let message: Value = serde_json::from_str(line)?;
        ensure!(
            message["reason"] != "compiler-message",
            "clippy reported warnings, starting with:\n{}",
            message["message"]["rendered"].as_str().unwrap_or_default()
        );
    }
    Ok(())
}

fn deny(checks: &str) -> Result<Command> {
    let arguments = format!("--log-level=error check --hide-inclusion-graph {checks}");
    Ok(command(tools::cargo_deny()?, &arguments))
}

/// Checks the dependencies for known vulnerabilities. Skipped if the database is unreachable.
fn advisories() -> Result<()> {
    let output = process::capture(&mut deny("advisories")?, process::TIMEOUT)?;
    let text = String::from_utf8_lossy(&output.stderr);
    if text.contains("failed to fetch advisory database") {
        bail!(Skipped("the advisory database is unreachable".into()));
    }
    ensure!(
        output.status.success(),
        "a dependency has a known vulnerability:\n{text}"
    );
    Ok(())
}

fn go(run: &mut Run<'_>) -> Result<()> {
    let mut gofmt = tools::go("gofmt")?;
    gofmt.current_dir(layout::root()).arg("-l").args(files(GO)?);
    let unformatted = process::output(&mut gofmt)?;
    ensure!(
        unformatted.is_empty(),
        "run `gofmt -w` on these files:\n{unformatted}"
    );
    tools::go_vet()?.iter_mut().try_for_each(|vet| run.command(vet))
}

fn python(run: &mut Run<'_>) -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    let ruff = tools.path("ASHLAR_RUFF")?;
    check(run, command(ruff, "format --no-cache --diff"), PYTHON)?;
    check(run, command(ruff, "check --no-cache --extend-select ANN"), PYTHON)?;
    let mut mypy = command(process::need("python3", "run mypy")?, "-m mypy --strict");
    mypy.env("PYTHONPATH", tools.path("ASHLAR_MYPY")?)
        .env("MYPY_CACHE_DIR", layout::cache()?.join("mypy"));
    check(run, mypy, PYTHON)
}

fn web(run: &mut Run<'_>) -> Result<()> {
    let tools = tools::build(&[Group::Web])?;
    let script = |variable, arguments: &str| -> Result<Command> {
        let mut node = command(tools.path("ASHLAR_NODEJS")?, "");
        node.arg(tools.path(variable)?).args(arguments.split(' '));
        Ok(node)
    };
    check(
        run,
        script("ASHLAR_BIOME", "ci --error-on-warnings --config-path=tools/web")?,
        &["operator/*.js", "operator/*.css", "tools/site/*.css"],
    )?;
    check(
        run,
        script(
            "ASHLAR_TSC",
            "--allowJs --checkJs --noEmit --strict --target es2023",
        )?,
        &["operator/*.js"],
    )
}

fn shell(run: &mut Run<'_>) -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    check(run, command(tools.path("ASHLAR_SHELLCHECK")?, ""), SHELL)
}

fn lua(run: &mut Run<'_>) -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    let selene = command(tools.path("ASHLAR_SELENE")?, "--config tools/gitops/selene.toml");
    check(run, selene, &["*.lua"])
}

fn workflows(run: &mut Run<'_>) -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    let mut actionlint = command(tools.path("ASHLAR_ACTIONLINT")?, "-shellcheck");
    actionlint.arg(tools.path("ASHLAR_SHELLCHECK")?);
    check(run, actionlint, &[".github/workflows"])
}

/// Runs `linter` on the files that match `pathspecs`.
fn check(run: &mut Run<'_>, mut linter: Command, pathspecs: &[&str]) -> Result<()> {
    run.command(linter.args(files(pathspecs)?))
}

fn files(pathspecs: &[&str]) -> Result<Vec<String>> {
    let mut list = command("git", "ls-files -z --cached --others --exclude-standard --");
    let text = process::output(list.args(pathspecs))?;
    Ok(text.split_terminator('\0').map(str::to_owned).collect())
}

fn command(program: impl AsRef<OsStr>, arguments: &str) -> Command {
    let mut command = Command::new(program);
    command
        .current_dir(layout::root())
        .args(arguments.split_whitespace());
    command
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_lint_fails_both_a_new_and_a_cached_build() -> Result<()> {
        for (body, is_clean) in [("1", true), ("return 1;", false)] {
            let package = tempfile::tempdir()?;
            let manifest = package.path().join("Cargo.toml");
            fs::write(
                &manifest,
                "[package]\nname = 'a'\nedition = '2024'\n[lib]\npath = 'a.rs'\n[workspace]",
            )?;
            fs::write(
                package.path().join("a.rs"),
                format!("pub fn one() -> u8 {{ {body} }}"),
            )?;
            for _ in 0..2 {
                let mut build = cargo("build --message-format=json --manifest-path");
                build
                    .arg(&manifest)
                    .env("CARGO_TARGET_DIR", package.path().join("target"))
                    .env("RUSTC_WORKSPACE_WRAPPER", "clippy-driver");
                assert_eq!(deny_warnings(&process::output(&mut build)?).is_ok(), is_clean);
            }
        }
        Ok(())
    }
}
