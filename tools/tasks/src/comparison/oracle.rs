//! `cargo xtask oracle`: runs the suites of `ashlar-conformance` that compare Ashlar with a real Terraform.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use ashlar_testkit::cargo::{self, Profile};
use ashlar_testkit::{layout, process};

/// Compare Ashlar with Terraform. Without a subcommand, checks function signatures and examples.
#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(subcommand)]
    suite: Option<Suite>,
    /// Also check the functions against this OpenTofu binary.
    #[arg(long, value_name = "PATH")]
    tofu: Option<PathBuf>,
}

#[derive(clap::Subcommand)]
enum Suite {
    /// Compare the `show -json` output of every recorded scenario.
    ShowJson {
        /// Arguments for `ashlar-conformance show-json`: --kept DIR, --filter TEXT, --all.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    /// Compare the plans, applies and states of randomly generated configurations.
    Random {
        /// Arguments for `ashlar-conformance random`: --seed S, --count N, --config K, --out DIR.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    /// Compare every step of the cases in tests/real, which use published providers.
    Real {
        /// Arguments for `ashlar-conformance real`: --filter TEXT.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    /// Compare the plans and provider requests for configurations that are generated from provider schemas.
    Schemas {
        /// Arguments for `ashlar-conformance schemas`: --seed S, --count N, --providers LIST, --filter TEXT, --out DIR.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let mut command = conformance()?;
    match (&args.suite, &args.tofu) {
        (Some(Suite::ShowJson { arguments }), _) => command
            .args(["show-json", "tests/oracle/scenarios"])
            .args(arguments),
        (Some(Suite::Random { arguments }), _) => command.arg("random").args(arguments),
        (Some(Suite::Real { arguments }), _) => command.args(["real", "tests/real"]).args(arguments),
        (Some(Suite::Schemas { arguments }), _) => command.arg("schemas").args(arguments),
        (None, Some(tofu)) => command
            .args(["functions", "--tofu"])
            .arg(std::path::absolute(tofu)?),
        (None, None) => command.arg("functions"),
    };
    process::foreground(&mut command)
}

/// Builds `ashlar-conformance`, and returns a command that runs it in the root of the repository.
pub(crate) fn conformance() -> Result<Command> {
    let mut command = Command::new(cargo::build("ashlar-conformance", Profile::Dev)?);
    command.current_dir(layout::root());
    Ok(command)
}
