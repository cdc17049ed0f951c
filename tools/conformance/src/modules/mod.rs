//! Loads every configuration directory of a repository as a root module.
//!
//! Local child modules are loaded. A remote module is replaced with a [`stub`] that accepts the arguments of its call.
//! Providers are not installed, so only the language is checked. With `--terraform`, the diagnostics are compared with
//! Terraform's. The repositories are not modified.

mod stub;
mod terraform;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    process::ExitCode,
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_config::{Module, Tree, check_schemas, is_config, skip_provider_validation};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_runner::{RunFiles, read_config_files};
use ashlar_value::Dialect;

use self::stub::Stubs;
use crate::validate::format_diag;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Repository checkouts. Each gets a row in the report.
    #[arg(required = true)]
    repositories: Vec<PathBuf>,
    /// Compare the diagnostics with this Terraform binary.
    #[arg(long, value_name = "PROGRAM")]
    terraform: Option<PathBuf>,
    /// Number of modules to load concurrently.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
}

/// The result of loading one directory.
struct Outcome {
    files: usize,
    modules: usize,
    blocks: usize,
    stubs: usize,
    time: Duration,
    errors: Vec<String>,
    /// The diagnostics that only Terraform reports, and those that only Ashlar reports.
    differ: Option<(Vec<String>, Vec<String>)>,
}

#[derive(Default)]
struct Count {
    directories: usize,
    files: usize,
    modules: usize,
    blocks: usize,
    stubs: usize,
    rejected: usize,
    differ: usize,
    time: Duration,
}

impl Count {
    fn add(&mut self, outcome: &Outcome) {
        self.directories += 1;
        self.files += outcome.files;
        self.modules += outcome.modules;
        self.blocks += outcome.blocks;
        self.stubs += outcome.stubs;
        self.rejected += usize::from(!outcome.errors.is_empty());
        self.differ += usize::from(outcome.differ.is_some());
        self.time += outcome.time;
    }

    fn print_row(&self, name: &str, compared: bool) {
        println!(
            "| {name} | {} | {} | {} | {} | {} | {} | {} | {} | {}.{:03} |",
            self.directories,
            self.files,
            self.modules,
            self.blocks,
            self.stubs,
            self.directories - self.rejected,
            self.rejected,
            if compared {
                self.differ.to_string()
            } else {
                "–".to_owned()
            },
            self.time.as_secs(),
            self.time.subsec_millis(),
        );
    }
}

/// Loads every configuration directory of every repository.
pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let mut directories = Vec::new();
    for (index, repository) in args.repositories.iter().enumerate() {
        let mut found = BTreeSet::new();
        collect_directories(repository, &mut found)?;
        anyhow::ensure!(
            !found.is_empty(),
            "{} contains no configuration files",
            repository.display()
        );
        directories.extend(found.into_iter().map(|directory| (index, directory)));
    }
    let outcomes = load_all(args, &directories)?;
    println!(
        "| repository | directories | files | modules | blocks | remote calls | \
         accepted | rejected | differ | seconds |"
    );
    println!("|---|---|---|---|---|---|---|---|---|---|");
    let mut counts: BTreeMap<usize, Count> = BTreeMap::new();
    let mut total = Count::default();
    for ((repository, _), outcome) in directories.iter().zip(&outcomes) {
        counts.entry(*repository).or_default().add(outcome);
        total.add(outcome);
    }
    for (index, count) in &counts {
        let name = args.repositories[*index].file_name().unwrap_or_default();
        count.print_row(&name.to_string_lossy(), args.terraform.is_some());
    }
    total.print_row("all", args.terraform.is_some());
    for ((_, directory), outcome) in directories.iter().zip(&outcomes) {
        for error in &outcome.errors {
            println!("\n{}: {error}", directory.display());
        }
        if let Some((theirs, ours)) = &outcome.differ {
            println!("\nDIFFERS {}", directory.display());
            theirs.iter().for_each(|diag| println!("  Terraform: {diag}"));
            ours.iter().for_each(|diag| println!("  Ashlar:    {diag}"));
        }
    }
    Ok(if total.differ == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

fn load_all(args: &Args, directories: &[(usize, PathBuf)]) -> anyhow::Result<Vec<Outcome>> {
    let next = AtomicUsize::new(0);
    let outcomes = Mutex::new(BTreeMap::new());
    let work = || -> anyhow::Result<()> {
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let Some((_, directory)) = directories.get(index) else {
                return Ok(());
            };
            let outcome = load_directory(directory, args.terraform.as_deref())
                .with_context(|| format!("failed to load {}", directory.display()))?;
            outcomes
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .insert(index, outcome);
        }
    };
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..args.jobs.max(1)).map(|_| scope.spawn(work)).collect();
        workers.into_iter().try_for_each(|worker| {
            worker
                .join()
                .unwrap_or_else(|_| Err(anyhow::anyhow!("the loader panicked; see the message above")))
        })
    })?;
    let outcomes = outcomes.into_inner().unwrap_or_else(PoisonError::into_inner);
    Ok(outcomes.into_values().collect())
}

fn load_directory(directory: &Path, terraform: Option<&Path>) -> anyhow::Result<Outcome> {
    // Serves as `TF_DATA_DIR` and contains the stubs.
    let data = tempfile::Builder::new().prefix("ashlar-modules-").tempdir()?;
    let mut stubs = Stubs::new(directory, data.path());
    let load = |stubs: &mut Stubs, sources: &mut Sources| -> anyhow::Result<(Tree, Diags)> {
        let files = read_config_files(directory, "", Dialect::Terraform)?;
        Ok(ashlar_config::load(
            files,
            Dialect::Terraform,
            &BTreeMap::new(),
            stubs,
            sources,
        ))
    };
    let (mut tree, mut diags, mut sources, mut time);
    loop {
        let started = Instant::now();
        sources = Sources::new();
        (tree, diags) = load(&mut stubs, &mut sources)?;
        time = started.elapsed();
        // A stub is generated from its module call, which is known only after the caller has been loaded.
        if !stubs.generate_missing(&tree)? {
            break;
        }
    }
    // As in Terraform, a configuration that needs no provider schemas is validated completely.
    if !diags.has_errors() && tree.requirements().is_empty() {
        diags.extend(check_schemas(
            &tree,
            &|_| None,
            &run_files(directory),
            &skip_provider_validation,
        ));
    }
    let ours: BTreeSet<String> = diags.iter().map(|diag| format_diag(diag, &sources)).collect();
    let differ = match terraform {
        None => None,
        Some(program) => {
            let theirs = terraform::validate(program, directory, data.path(), &stubs)?;
            difference(&theirs, ours)
        }
    };
    let modules = tree.members.len() - stubs.count();
    Ok(Outcome {
        files: read_config_files(directory, "", Dialect::Terraform)?.len(),
        modules,
        blocks: tree.members.values().map(|member| blocks(&member.module)).sum(),
        stubs: stubs.count(),
        time,
        errors: diags
            .iter()
            .filter(|diag| diag.is_error())
            .map(|diag| format_with_detail(diag, &sources))
            .collect(),
        differ,
    })
}

/// The diagnostics that only Terraform reports and those that only Ashlar reports, if there are any.
fn difference(theirs: &BTreeSet<String>, ours: BTreeSet<String>) -> Option<(Vec<String>, Vec<String>)> {
    (*theirs != ours).then(|| {
        (
            theirs.difference(&ours).cloned().collect(),
            ours.difference(theirs).cloned().collect(),
        )
    })
}

/// The environment for functions that read files.
fn run_files(directory: &Path) -> RunFiles {
    RunFiles {
        folder: directory.to_owned(),
        confines: None,
        held: Vec::new(),
        home: None,
        plan_timestamp: "2026-01-01T00:00:00Z".to_owned(),
        applying: false,
        made: Arc::default(),
        budget: Arc::default(),
        functions: None,
        results: None,
    }
}

fn blocks(module: &Module) -> usize {
    module.variables.len()
        + module.outputs.len()
        + module.providers.len()
        + module.resources.len()
        + module.calls.len()
        + module.checks.len()
        + module.actions.len()
        + module.moved.len()
        + module.removed.len()
        + module.imports.len()
}

fn format_with_detail(diag: &Diag, sources: &Sources) -> String {
    format!("{}: {}", format_diag(diag, sources), diag.detail)
}

/// Collects the directories that contain a configuration file.
fn collect_directories(directory: &Path, found: &mut BTreeSet<PathBuf>) -> anyhow::Result<()> {
    for entry in
        std::fs::read_dir(directory).with_context(|| format!("failed to read {}", directory.display()))?
    {
        let entry = entry?;
        let kind = entry.file_type()?;
        if kind.is_dir() && entry.file_name() != ".git" {
            collect_directories(&entry.path(), found)?;
        } else if is_config(&entry.file_name().to_string_lossy(), Dialect::Terraform) && !kind.is_dir() {
            found.insert(directory.to_owned());
        }
    }
    Ok(())
}
