//! Formatters and linters for the Go, Python, JavaScript, CSS, shell and Lua sources, and the GitHub workflows.

use std::ffi::OsStr;
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process};

use crate::step::{self, Step};

/// Check the Go, Python, JavaScript, CSS, shell and Lua sources, and the GitHub workflows.
#[derive(clap::Args)]
pub(crate) struct Args {}

const GO_MODULES: [&str; 4] = ["tools/gitops", "tools/hosts", "tools/recorder", "tests/providers"];
/// Git pathspecs. The recorders of Terraform's behaviour have no type annotations, and scripts in test cases are data.
const PYTHON: &[&str] = &["*.py", ":!tests/lang", ":!tests/oracle"];
const SHELL: &[&str] = &["*.sh", ".ci/run", ":!tests/lang", ":!tests/oracle"];

pub(crate) fn run(Args {}: &Args) -> Result<()> {
    step::run_all(steps())
}

pub(crate) fn steps() -> Vec<Step> {
    vec![
        Step::new("Go lints", || go().map(|()| None)),
        Step::new("Python lints", || python().map(|()| None)),
        Step::new("web lints", || web().map(|()| None)),
        Step::new("shell lints", || shell().map(|()| None)),
        Step::new("Lua lints", || lua().map(|()| None)),
        Step::new("workflow lints", || workflows().map(|()| None)),
    ]
}

fn go() -> Result<()> {
    let gofmt = process::need("gofmt", "check the format of Go sources")?;
    let unformatted = process::output(command(gofmt, "-l").args(GO_MODULES))?;
    ensure!(
        unformatted.is_empty(),
        "run `gofmt -w` on these files:\n{unformatted}"
    );
    let go = process::need("go", "check Go sources")?;
    // With -trimpath, vet reuses the packages compiled for the tools.
    GO_MODULES
        .iter()
        .try_for_each(|module| step::stream(command(&go, &format!("-C {module} vet -trimpath ./..."))))
}

fn python() -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    let ruff = tools.path("ASHLAR_RUFF")?;
    check(command(ruff, "format --no-cache --diff"), PYTHON)?;
    check(command(ruff, "check --no-cache --extend-select ANN"), PYTHON)?;
    let mut mypy = command(process::need("python3", "run mypy")?, "-m mypy --strict");
    mypy.env("PYTHONPATH", tools.path("ASHLAR_MYPY")?)
        .env("MYPY_CACHE_DIR", layout::cache()?.join("mypy"));
    check(mypy, PYTHON)
}

fn web() -> Result<()> {
    let tools = tools::build(&[Group::Web])?;
    let script = |variable, arguments: &str| -> Result<Command> {
        let mut node = command(tools.path("ASHLAR_NODEJS")?, "");
        node.arg(tools.path(variable)?).args(arguments.split(' '));
        Ok(node)
    };
    check(
        script("ASHLAR_BIOME", "ci --error-on-warnings --config-path=tools/web")?,
        &["operator/*.js", "operator/*.css"],
    )?;
    check(
        script(
            "ASHLAR_TSC",
            "--allowJs --checkJs --noEmit --strict --target es2023",
        )?,
        &["operator/*.js"],
    )
}

fn shell() -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    check(command(tools.path("ASHLAR_SHELLCHECK")?, ""), SHELL)
}

fn lua() -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    let selene = command(tools.path("ASHLAR_SELENE")?, "--config tools/gitops/selene.toml");
    check(selene, &["*.lua"])
}

fn workflows() -> Result<()> {
    let tools = tools::build(&[Group::Linters])?;
    let mut actionlint = command(tools.path("ASHLAR_ACTIONLINT")?, "-shellcheck");
    actionlint.arg(tools.path("ASHLAR_SHELLCHECK")?);
    check(actionlint, &[".github/workflows"])
}

/// Runs `linter` on the files that match `pathspecs`.
fn check(mut linter: Command, pathspecs: &[&str]) -> Result<()> {
    let mut list = command("git", "ls-files -z --cached --others --exclude-standard --");
    linter.args(process::output(list.args(pathspecs))?.split_terminator('\0'));
    step::stream(linter)
}

fn command(program: impl AsRef<OsStr>, arguments: &str) -> Command {
    let mut command = Command::new(program);
    command
        .current_dir(layout::root())
        .args(arguments.split_whitespace());
    command
}
