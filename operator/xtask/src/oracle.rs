//! `cargo xtask oracle`: are the examples of the functions' tables true, and their signatures right, in the real programs?
//!
//! `cargo xtask oracle show-json`: does `show -json` tell of each plan and state of the scenarios what Terraform tells?
//!
//! `cargo xtask oracle random`: do we and the real Terraform do the same with configurations made at random?

use std::path::PathBuf;

use anyhow::Result;

use crate::cargo::conformance;
use crate::step;

/// Compare the functions' tables with the real Terraform, and with an OpenTofu that is there.
#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(subcommand)]
    what: Option<What>,
    /// A program `tofu`, to compare with too.
    #[arg(long, value_name = "PATH")]
    tofu: Option<PathBuf>,
}

#[derive(clap::Subcommand)]
enum What {
    /// Hold what `show -json` tells of all recorded scenarios against what the real Terraform tells.
    ShowJson {
        /// What is told to `ashlar-conformance show-json`: --kept FOLDER, --filter TEXT, --all.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        words: Vec<String>,
    },
    /// Run configurations made at random in both programs, and compare all they do.
    Random {
        /// What is told to `ashlar-conformance random`: --seed S, --count N, --config K, --out FOLDER.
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
        (None, Some(tofu)) => command
            .args(["functions", "--tofu"])
            .arg(std::path::absolute(tofu)?),
        (None, None) => command.arg("functions"),
    };
    step::stream(command)
}
