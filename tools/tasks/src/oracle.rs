//! `cargo xtask oracle`: are the examples of the functions' tables true, and their signatures right, in the real programs?
//!
//! `cargo xtask oracle show-json`: does `show -json` tell of each plan and state of the scenarios what Terraform tells?
//!
//! `cargo xtask oracle random`: do we and the real Terraform do the same with configurations made at random?

use std::path::PathBuf;

use anyhow::Result;

use ashlar_testkit::cargo::conformance;
use crate::step;

/// Compare Ashlar with Terraform. Without a subcommand, checks function signatures and examples.
#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(subcommand)]
    what: Option<What>,
    /// Also check the functions against this OpenTofu binary.
    #[arg(long, value_name = "PATH")]
    tofu: Option<PathBuf>,
}

#[derive(clap::Subcommand)]
enum What {
    /// Compare the `show -json` output of every recorded scenario.
    ShowJson {
        /// Arguments for `ashlar-conformance show-json`: --kept DIR, --filter TEXT, --all.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        words: Vec<String>,
    },
    /// Compare the plans, applies and states of randomly generated configurations.
    Random {
        /// Arguments for `ashlar-conformance random`: --seed S, --count N, --config K, --out DIR.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        words: Vec<String>,
    },
    /// Compare the plans and provider requests for configurations that are generated from provider schemas.
    Schemas {
        /// Arguments for `ashlar-conformance schemas`: --seed S, --count N, --providers LIST, --filter TEXT, --out DIR.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        words: Vec<String>,
    },
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let mut command = conformance()?;
    match (&args.what, &args.tofu) {
        (Some(What::ShowJson { words }), _) => {
            command.args(["show-json", "tests/oracle/scenarios"]).args(words)
        }
        (Some(What::Random { words }), _) => command.arg("random").args(words),
        (Some(What::Schemas { words }), _) => command.arg("schemas").args(words),
        (None, Some(tofu)) => command
            .args(["functions", "--tofu"])
            .arg(std::path::absolute(tofu)?),
        (None, None) => command.arg("functions"),
    };
    step::stream(command)
}
