//! Creates the objects, and plans the change with the command of Ashlar or of a peer.

use std::fs;
use std::path::Path;

use anyhow::Result;

use super::report::{Refresh, Sample};
use super::workload::Workload;
use crate::harness::workdir::{self, Program, Workdir};

/// The revision that all commands plan.
const EDITED: u32 = 1;

/// Applies the original configuration, and then edits it. This also fills the directory's provider and schema caches.
pub(super) fn apply(workload: &Workload, ashlar: &Path) -> Result<Workdir> {
    let directory = create_directory(workload, Program::Ashlar, ashlar, 0)?;
    // The aws provider waits about 25 seconds for each new queue.
    directory.run_command(&["apply", "-auto-approve", "-parallelism=64"])?;
    workdir::write_files(&directory.path("module"), &workload.files(EDITED))?;
    Ok(directory)
}

/// Creates a peer's directory with the edited configuration and a copy of `state`.
pub(super) fn copy(workload: &Workload, peer: Program, ashlar: &Path, state: &Path) -> Result<Workdir> {
    let directory = create_directory(workload, peer, ashlar, EDITED)?;
    fs::copy(state, directory.state())?;
    Ok(directory)
}

pub(super) fn plan(workload: &Workload, directory: &Workdir, refresh: Refresh) -> Result<Sample> {
    let parallelism = format!("-parallelism={}", workload.parallelism);
    let mut arguments = vec!["plan", &parallelism];
    arguments.extend(refresh.flag());
    let before = workload.reads()?;
    let (cost, text) = directory.run_command(&arguments)?;
    Ok(Sample::new(cost.wall, workload.reads()? - before, &text, EDITED))
}

fn create_directory(workload: &Workload, program: Program, ashlar: &Path, revision: u32) -> Result<Workdir> {
    let binary = program.binary(ashlar, &workload.tools)?;
    let mut directory = Workdir::new(program, binary, &workload.files(revision), workload.size)?;
    let (mirror, settings) = workload.mirror()?;
    directory.env = vec![
        ("ASHLAR_PLUGIN_MIRROR", mirror.into()),
        ("TF_CLI_CONFIG_FILE", settings.into()),
    ];
    let variables = workload.environment().into_iter();
    directory
        .env
        .extend(variables.map(|(name, value)| (name, value.into())));
    Ok(directory)
}
