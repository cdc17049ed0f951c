//! Compares the engines on copies of existing root modules.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
    sync::{Mutex, PoisonError, mpsc},
};

use anyhow::{Context, Result, ensure};
use ashlar_plan::show::compare_values;
use serde_json::Value as Json;

use super::{
    classify, differences,
    engines::{Engine, Engines, Failure, Planned, Site},
    is_replacement,
};
use crate::{
    exception::{Exception, Exceptions},
    report::{Mismatch, Options, Report, Verdict},
};

const STATE_FILE: &str = "terraform.tfstate";
/// The lock file is omitted because the engines run the pinned providers through the recorder.
const NOT_COPIED: [&str; 5] = [".git", ".terraform", ".ashlar", ".terraform.lock.hcl", STATE_FILE];

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Root modules. The engines run in a copy, with an empty local state.
    #[arg(required = true, value_name = "DIR")]
    directories: Vec<PathBuf>,
    /// Directory to copy, which must contain the root modules and their local modules. Defaults to each one's Git work
    /// tree, or else the root module itself.
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Also apply with each engine against moto, and compare the next plans. This runs provisioners.
    #[arg(long)]
    apply: bool,
    /// Number of directories to compare concurrently.
    #[arg(long, default_value = "2")]
    jobs: std::num::NonZeroUsize,
    /// Time limit of each command, in seconds.
    #[arg(long, default_value_t = 180)]
    timeout: u32,
    #[command(flatten)]
    options: Options,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode> {
    let (mut report, scratch) = (Report::new(&args.options)?, tempfile::tempdir()?);
    let mut copies = copy_all(args, scratch.path())?;
    copies.retain(|(id, _)| report.is_selected(id));
    let engines = Engines::install(true, args.timeout)?;
    let moto = engines.start_moto()?;
    let (queue, (sender, results)) = (Mutex::new(copies.iter()), mpsc::channel());
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    std::thread::scope(|scope| {
        for sender in vec![sender; args.jobs.get()] {
            let (engines, moto) = (&engines, Some(&moto));
            scope.spawn(move || {
                while let Some((id, directory)) = next() {
                    let site = Site {
                        engines,
                        directory,
                        moto,
                        is_lenient: false,
                    };
                    let verdict = compare(id, site, args.apply);
                    let verdict =
                        verdict.unwrap_or_else(|error| Err(Mismatch::new("a run", format!("{error:#}"))));
                    drop(sender.send((id, verdict)));
                }
            });
        }
        for (id, verdict) in results {
            if verdict
                .as_ref()
                .is_ok_and(|used| !used.contains(&Exception::NoReferenceResult))
            {
                println!("{id}: same");
            }
            report.case("directories", id, verdict);
        }
    });
    Ok(report.finish())
}

fn compare(id: &str, site: Site<'_>, applies: bool) -> Result<Verdict> {
    let local_backend = "terraform {\n  backend \"local\" {}\n}\n";
    fs::write(site.directory.join("zz_comparison_override.tf"), local_backend)?;
    if let Err(error) = site.init()? {
        return Ok(Ok(inconclusive(id, "init", &error)));
    }
    let mut used = match compare_plans(id, site, &site.plan(Engine::Terraform, &[])?)? {
        Ok(used) if applies && !used.contains(&Exception::NoReferenceResult) => used,
        verdict => return Ok(verdict),
    };
    let mut outcomes = Vec::new();
    for engine in [Engine::Terraform, Engine::Ashlar] {
        let moto = site.engines.start_moto()?;
        let site = Site {
            moto: Some(&moto),
            ..site
        };
        let result = site.run(engine, &["apply", "-no-color", "-input=false", "-auto-approve"])?;
        match (engine, result) {
            (Engine::Terraform, Err(error)) => return Ok(Ok(inconclusive(id, "apply", &error))),
            (Engine::Ashlar, Err(error)) => {
                return Ok(Err(Mismatch::new("a successful apply", error.to_string())));
            }
            (_, Ok(_)) => {}
        }
        let terraform = site.plan(Engine::Terraform, &[])?;
        match compare_plans(id, site, &terraform)? {
            Ok(more) => used.extend(more),
            Err(miss) => {
                return Ok(Err(Mismatch::new(
                    format!("{} after {engine:?} applied", miss.expected),
                    miss.got,
                )));
            }
        }
        outcomes.push(actions(&terraform));
        fs::remove_file(site.directory.join(STATE_FILE))?;
    }
    // After a wrong apply, both engines would plan the same repair.
    let found = compare_values(
        "Terraform's plan after each engine's apply",
        &outcomes[0],
        &outcomes[1],
    );
    Ok(classify(&found, &[], false).map(|_| used))
}

fn resource_changes(planned: &Planned) -> impl Iterator<Item = &Json> {
    planned.plan["resource_changes"].as_array().into_iter().flatten()
}

/// The planned actions by address.
fn actions(planned: &Planned) -> Json {
    let entry = |change: &Json| (change["address"].to_string(), change["change"]["actions"].clone());
    Json::Object(resource_changes(planned).map(entry).collect())
}

fn compare_plans(id: &str, site: Site<'_>, terraform: &Planned) -> Result<Verdict> {
    let ashlar = site.plan(Engine::Ashlar, &[])?;
    match (&terraform.error, &ashlar.error) {
        (None, None) => {}
        // The engines can stop at different errors, but must have one in common. A timeout has none.
        (Some(error), Some(other))
            if error.summaries.is_empty() || !error.summaries.is_disjoint(&other.summaries) =>
        {
            return Ok(Ok(inconclusive(id, "plan", error)));
        }
        (Some(error), Some(other)) => {
            return Ok(Err(Mismatch::new(
                format!("as in Terraform: {error}"),
                other.to_string(),
            )));
        }
        (Some(error), None) => return Ok(Err(Mismatch::new(format!("as in Terraform: {error}"), "a plan"))),
        (None, Some(error)) => return Ok(Err(Mismatch::new("a plan", error.to_string()))),
    }
    let found = differences(terraform, &ashlar);
    let replaces = resource_changes(terraform).any(is_replacement);
    if let Ok(used) = classify(&found, &[], replaces) {
        return Ok(Ok(used));
    }
    let repeated = site.plan(Engine::Terraform, &[])?;
    let unstable = if repeated.error.is_none() {
        differences(terraform, &repeated)
    } else {
        Vec::new()
    };
    Ok(classify(&found, &unstable, replaces))
}

fn inconclusive(id: &str, command: &str, error: &Failure) -> Exceptions {
    println!("{id}: terraform {command} failed: {error}");
    [Exception::NoReferenceResult].into()
}

/// Returns the name and the copy of each root module.
fn copy_all(args: &Args, scratch: &Path) -> Result<Vec<(String, PathBuf)>> {
    let resolve =
        |path: &PathBuf| fs::canonicalize(path).with_context(|| format!("failed to open {}", path.display()));
    let (mut roots, mut copies) = (BTreeMap::new(), Vec::new());
    for name in &args.directories {
        let directory = resolve(name)?;
        let mut files = fs::read_dir(&directory).into_iter().flatten().flatten();
        let is_configuration = |file: fs::DirEntry| {
            [".tf", ".tf.json"]
                .iter()
                .any(|suffix| file.file_name().to_string_lossy().ends_with(suffix))
        };
        ensure!(
            files.any(is_configuration),
            "{} is not a directory with .tf or .tf.json files",
            name.display()
        );
        let work_tree = directory
            .ancestors()
            .find(|ancestor| ancestor.join(".git").exists());
        let root = args
            .root
            .as_ref()
            .map_or_else(|| Ok(work_tree.unwrap_or(&directory).to_owned()), resolve)?;
        let relative = directory
            .strip_prefix(&root)
            .with_context(|| format!("{} is not in --root", name.display()))?;
        let unused = scratch.join(roots.len().to_string());
        let copy = roots.entry(root.clone()).or_insert(unused);
        if !copy.exists() {
            copy_tree(&root, copy, scratch)?;
        }
        let copy = copy.join(relative);
        if copies.iter().all(|(_, other)| *other != copy) {
            copies.push((name.display().to_string(), copy));
        }
    }
    Ok(copies)
}

fn copy_tree(from: &Path, to: &Path, scratch: &Path) -> Result<()> {
    fs::create_dir(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (source, target, kind) = (entry.path(), to.join(entry.file_name()), entry.file_type()?);
        // Cargo's build directories have this tag.
        if NOT_COPIED.iter().any(|name| entry.file_name() == *name)
            || source == scratch
            || source.join("CACHEDIR.TAG").exists()
        {
            continue;
        }
        if kind.is_symlink() {
            std::os::unix::fs::symlink(fs::read_link(source)?, target)?;
        } else if kind.is_dir() {
            copy_tree(&source, &target, scratch)?;
        } else if kind.is_file() {
            fs::copy(&source, target).with_context(|| format!("failed to copy {}", source.display()))?;
        }
    }
    Ok(())
}
