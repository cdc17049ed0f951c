//! Checks the signatures and examples of the built-in functions against Terraform and OpenTofu.
//!
//! One console process takes all examples, in an empty folder: those about files ask for files that are not there, and
//! those that differ each time say what is always true of them. What a console does not have is asked by a plan.

mod console;
mod signatures;

use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context, Result, bail};
use ashlar_funcs::{Builtin, Purity};
use ashlar_value::Dialect;
use ashlar_testkit::tools::{self, Group};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Also compare with this OpenTofu binary.
    #[arg(long, value_name = "PATH")]
    tofu: Option<PathBuf>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let tools = tools::build(&[Group::Terraform])?;
    let mut peers = vec![(Dialect::Terraform, tools.path("ASHLAR_TERRAFORM")?.to_owned())];
    if let Some(tofu) = &args.tofu {
        let tofu = tofu
            .canonicalize()
            .with_context(|| format!("there is no {}", tofu.display()))?;
        peers.push((Dialect::OpenTofu, tofu));
    }
    let mut differences = Vec::new();
    for (dialect, program) in peers {
        differences.extend(compare(dialect, &program)?);
    }
    for difference in &differences {
        println!("{difference}");
    }
    if !differences.is_empty() {
        bail!("{} differences", differences.len());
    }
    Ok(())
}

/// An example with the function it shows.
type Example = (&'static Builtin, &'static str);

/// Everything that differs, a line each.
fn compare(dialect: Dialect, program: &Path) -> Result<Vec<String>> {
    let started = Instant::now();
    let mut differences = signatures::compare(&signatures::ask(program)?, dialect);
    let examples = ashlar_funcs::all()
        .filter(|builtin| builtin.is_in(dialect))
        .flat_map(|builtin| builtin.examples.iter().map(move |example| (builtin, *example)));
    let (planned, asked): (Vec<Example>, Vec<Example>) =
        examples.partition(|(builtin, _)| builtin.purity == Purity::PlanTime);
    let told = console::ask(program, &asked)?
        .into_iter()
        .zip(&asked)
        .chain(console::plan(program, &planned)?.into_iter().zip(&planned));
    let mut true_ones = 0;
    for (told, (builtin, example)) in told {
        if told == "true" {
            true_ones += 1;
        } else {
            differences.push(format!("{dialect}: {}: {example} gives {told}", builtin.name));
        }
    }
    let count = |purity: Purity| {
        let of = asked.iter().filter(|(builtin, _)| builtin.purity == purity);
        of.count()
    };
    println!(
        "{dialect} {}: {} signatures, {} examples, {true_ones} true ({} about files, {} different each time, {} by a plan), in \
         {:.1} s",
        console::version(program)?,
        signatures::count(dialect),
        asked.len() + planned.len(),
        count(Purity::Files),
        count(Purity::Impure),
        planned.len(),
        started.elapsed().as_secs_f32(),
    );
    Ok(differences)
}
