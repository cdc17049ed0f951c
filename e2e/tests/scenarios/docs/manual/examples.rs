//! Runs the marked examples of the manual on one control plane. CONTRIBUTING.md describes the markers.

use std::{collections::BTreeMap, env, fs, thread::sleep, time::Instant};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::Bench;
use ashlar_testkit::{layout, process, testbed::pool};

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

fn run(bench: &Bench, name: &str, blocks: &[Block]) -> Result<()> {
    bench.kubectl(&["create", "namespace", name])?;
    let mut terminal = Terminal::open(bench, name)?;
    let setup = layout::root().join(format!("{SETUP_DIRECTORY}/{name}.sh"));
    if fs::exists(&setup)? {
        terminal.run(&format!("bash -euo pipefail {setup:?}"), false)?;
    }
    blocks.iter().try_for_each(|block| terminal.execute(block))
}

#[test]
fn examples_print_the_output_that_the_manual_shows() -> Result<()> {
    process::need("jq", "run the examples of the manual")?;
    let examples = Vec::from_iter(load_selected()?);
    ensure!(!examples.is_empty(), "the manual has no marked examples");
    let bench = Bench::private("manual")?;
    let values = format!(
        "crds.install=false,providerMirrors={{{}}}",
        bench.mirror.display()
    );
    process::output(&mut release(&bench)?.install(&[values]))?;
    let operator = OperatorProcess::start(&bench)?;
    sleep(ACTIVATION_DELAY);

    // Each result is printed immediately, so that it survives a timeout of the whole test.
    let failures = pool::run(examples.len(), CONCURRENCY, CONCURRENCY, |index, _permit| {
        let ((name, blocks), start) = (&examples[index], Instant::now());
        let result = run(&bench, name, blocks);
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
