//! Runs the marked examples of the manual on one control plane. CONTRIBUTING.md describes the markers.

use std::{collections::BTreeMap, env, fs, thread::sleep, time::Instant};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{
    Bench, JobRunner,
    production::{self, Colleagues},
};
use ashlar_testkit::{layout, process, release::production_values, testbed::pool, tools::KubernetesVersion};

use super::{
    catalog, files,
    operator::{OperatorProcess, release},
    page::Block,
    pages, read_blocks,
    terminal::Terminal,
};
use crate::team::ACTIVATION_DELAY;

const SETUP_DIRECTORY: &str = "e2e/tests/scenarios/docs/manual/setup";
/// The variable with the comma-separated names of the examples to run. All examples run by default.
const SELECTION: &str = "ASHLAR_EXAMPLES";
/// `.config/nextest.toml` reserves this number of threads.
const CONCURRENCY: usize = 4;
/// The chart's values cannot affect these examples.
const WITHOUT_OPERATOR: [&str; 5] = [
    "actions",
    "command-line",
    "deferral",
    "environments",
    "local-preview",
];
/// The options with which `onboard` lets the Workspaces of the examples read their Secrets.
const EXAMPLE_SECRETS: [&str; 3] = [
    "--secret=database",
    "--secret=tfstate-default-network",
    "--secret=ashlar-journal-default-network",
];

fn load_selected() -> Result<BTreeMap<String, Vec<Block>>> {
    let mut blocks = Vec::new();
    for path in pages()? {
        blocks.extend(read_blocks(&path)?);
    }
    let scripts = files(&layout::root().join(SETUP_DIRECTORY), "sh")?;
    let setups = scripts
        .iter()
        .filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned()));
    let mut examples = catalog::collect(blocks, &Vec::from_iter(setups))?;
    let Ok(names) = env::var(SELECTION) else {
        return Ok(examples);
    };
    names
        .split(',')
        .map(|name| {
            examples
                .remove_entry(name)
                .with_context(|| format!("{SELECTION}: example {name:?} not found"))
        })
        .collect()
}

#[derive(Clone, Copy, PartialEq)]
enum Values {
    /// An administrator runs all commands.
    Default,
    /// The commands run as the users of the production guide.
    Production,
}

fn run(bench: &Bench, values: Values, name: &str, blocks: &[Block]) -> Result<()> {
    bench.kubectl(&["create", "namespace", name])?;
    let mut terminal = Terminal::open(bench, name)?;
    let mut _team = None;
    if values == Values::Production {
        production::onboard(bench, name, "ashlar", &EXAMPLE_SECRETS)?;
        let jobs = JobRunner::start(&bench.ashlar, &bench.kubeconfig, name)?;
        _team = Some((jobs, Colleagues::start(bench, name)?));
        terminal = terminal.with_prelude(include_str!("team.sh").to_owned());
    }

    let setup = layout::root().join(format!("{SETUP_DIRECTORY}/{name}.sh"));
    if fs::exists(&setup)? {
        terminal.run(&format!("bash -euo pipefail {setup:?}"), false)?;
    }
    blocks.iter().try_for_each(|block| terminal.execute(block))
}

#[test]
fn examples_print_the_output_that_the_manual_shows() -> Result<()> {
    run_all(Values::Default)
}

#[test]
fn examples_work_for_a_team_under_the_production_values() -> Result<()> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(());
    }
    run_all(Values::Production)
}

#[expect(clippy::print_stderr, reason = "each result is printed when its example ends")]
fn run_all(values: Values) -> Result<()> {
    process::need("jq", "run the examples of the manual")?;
    let mut examples = Vec::from_iter(load_selected()?);
    examples.retain(|(name, _)| values == Values::Default || !WITHOUT_OPERATOR.contains(&name.as_str()));
    ensure!(!examples.is_empty(), "the manual has no marked examples");
    let bench = Bench::private()?;
    let mut settings = vec![format!(
        "crds.install=false,providerMirrors={{{}}}",
        bench.mirror.display()
    )];
    if values == Values::Production {
        settings.extend(production_values()?);
    }
    process::output(&mut release(&bench)?.install(&settings))?;
    let operator = OperatorProcess::start(&bench)?;
    sleep(ACTIVATION_DELAY);

    // Each result is printed immediately, so that it survives a timeout of the whole test.
    let failures = pool::run(examples.len(), CONCURRENCY, CONCURRENCY, |index, _permit| {
        let ((name, blocks), start) = (&examples[index], Instant::now());
        let result = run(&bench, values, name, blocks);
        match &result {
            Ok(()) => eprintln!("PASS {name} ({:.0?})", start.elapsed()),
            Err(error) => eprintln!("FAIL {name}: {error:#}\n"),
        }
        result.is_err().then_some(name.as_str())
    });
    let failed = Vec::from_iter(failures.into_iter().flatten()).join(",");
    if !failed.is_empty() {
        operator.print_log();
    }
    ensure!(
        failed.is_empty(),
        "examples failed; to repeat them, set {SELECTION}={failed}"
    );
    Ok(())
}
