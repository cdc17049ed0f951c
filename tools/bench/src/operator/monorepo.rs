//! `cargo xtask bench monorepo`: the cost of a push and of a preview, by the number of Workspaces that share a repository.
//!
//! Each stack calls one shared module with five `terraform_data` resources, so no provider process adds to the cost.
//! The fleet grows from one size to the next, and the repository has the same files for every size.

mod fleet;

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::tools::{self, Group};

use self::fleet::{Cost, Fleet, Sample};
use crate::harness::measure;
use crate::harness::table::{self, mark, seconds, thousands};
use crate::operator::pull_requests::repository::{self, Trigger};

const MAX_PUSH_REQUESTS: usize = 5;
/// The CPU time of a preview, as a multiple of that in the smallest fleet.
const MAX_PREVIEW_GROWTH: u32 = 2;

/// Measure the Git requests and the operator's CPU time for an unrelated push and for the preview of one stack.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Numbers of Workspaces, in ascending order.
    #[arg(long, value_delimiter = ',', default_value = "20,200")]
    workspaces: Vec<usize>,
    /// Number of files in the repository.
    #[arg(long, default_value_t = 5000)]
    files: usize,
    /// Number of measurements for each number of Workspaces.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// Send no webhooks, and poll at this interval instead.
    #[arg(long, value_name = "SECONDS", conflicts_with = "write", value_parser = clap::value_parser!(u32).range(15..=120))]
    poll: Option<u32>,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    ensure!(
        args.workspaces.is_sorted() && args.workspaces.first() >= Some(&2),
        "--workspaces needs ascending numbers of at least 2, such as 20,200"
    );
    let stacks = args.workspaces.last().copied().unwrap_or_default();
    ensure!(
        args.files > stacks + 1,
        "--files must be at least {} for {stacks} Workspaces",
        stacks + 2
    );
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let trigger = args
        .poll
        .map_or(Trigger::Webhook, |seconds| Trigger::Poll { seconds });
    let machine = measure::machine()?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Gitea, Group::Providers])?;
    let (mut testbed, gitea) = repository::start(&tools, "ASHLAR_PLUGIN_MIRROR", &ashlar, trigger)?;
    let result = Fleet::new(&mut testbed, &gitea, stacks, args.files).and_then(|mut fleet| {
        let mut sizes = Vec::new();
        for &size in &args.workspaces {
            fleet.grow(size, trigger)?;
            let samples: Result<Vec<Sample>> = (0..args.runs).map(|_| fleet.sample()).collect();
            sizes.push((size, samples?));
        }
        Ok(sizes)
    });
    let section = format!(
        "{machine}\nFiles: {}.\n\n\
         | Workspaces | unrelated push: CPU | Git requests | preview: CPU | Git requests | push with an open pull request: CPU | Git requests |\n\
         |---:|---:|---:|---:|---:|---:|---:|\n{}",
        thousands(args.files),
        rows(&testbed.diagnose(result, &[])?)
    );
    table::publish("monorepo", &section, args.write)
}

fn rows(sizes: &[(usize, Vec<Sample>)]) -> String {
    let (mut text, mut smallest) = (String::new(), None::<Duration>);
    for (size, samples) in sizes {
        let summarize = |event: fn(&Sample) -> Cost| Cost {
            cpu: measure::middle(samples.iter().map(|sample| event(sample).cpu)).unwrap_or_default(),
            git_requests: samples
                .iter()
                .map(|sample| event(sample).git_requests)
                .max()
                .unwrap_or_default(),
        };
        let push_cells = |cost: Cost| {
            let requests = mark(
                thousands(cost.git_requests),
                cost.git_requests > MAX_PUSH_REQUESTS,
            );
            format!("{} | {requests}", seconds(cost.cpu))
        };
        let preview = summarize(|sample| sample.preview);
        let limit = *smallest.get_or_insert(preview.cpu) * MAX_PREVIEW_GROWTH;
        text += &format!(
            "| {} | {} | {} | {} | {} |\n",
            thousands(*size),
            push_cells(summarize(|sample| sample.push)),
            mark(seconds(preview.cpu), preview.cpu > limit),
            thousands(preview.git_requests),
            push_cells(summarize(|sample| sample.push_while_open)),
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_preview_is_compared_with_the_smallest_fleet() {
        let samples = |cpu, git_requests| {
            let cost = Cost {
                cpu: Duration::from_secs(cpu),
                git_requests,
            };
            vec![Sample {
                push: cost,
                preview: cost,
                push_while_open: cost,
            }]
        };
        assert_eq!(
            rows(&[(2, samples(1, 4)), (20, samples(2, 5)), (200, samples(3, 6))]),
            "| 2 | 1.00 s | 4 | 1.00 s | 4 | 1.00 s | 4 |\n\
             | 20 | 2.00 s | 5 | 2.00 s | 5 | 2.00 s | 5 |\n\
             | 200 | 3.00 s | **6 (missed)** | **3.00 s (missed)** | 6 | 3.00 s | **6 (missed)** |\n"
        );
    }
}
