//! Runs scenarios and compares their plans, applies and states with Terraform's recorded results.
//!
//! Each scenario runs in this process through `ashlar-runner`. The test providers run as subprocesses and manage a
//! directory of JSON files, called the world. `tests/oracle/scenarios/README.md` describes the compared fields and
//! their normalisation.

mod command;
mod compare;
mod documents;
mod facts;
mod normalise;
mod random;
mod real;
mod sensitivity;
pub(crate) mod step;
mod world;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::Context;
use ashlar_install::{Cache, Installer};
use ashlar_provider::{Launcher, SandboxMode};
use ashlar_provisioner::{LocalExecPolicy, ProvisionerPolicy};
use ashlar_runner::Settings;
use ashlar_sources::EgressPolicy;
use serde_json::Value as Json;

pub(crate) use self::{
    documents::{Args as DocumentsArgs, run as run_documents},
    random::{Args as RandomArgs, RecordArgs, record, run as run_random, run_differences},
    real::run as run_real,
};
use crate::report::{Mismatch, Report, Verdict};

/// The first argument that makes this program run the Ashlar CLI instead of a suite.
pub(crate) const COMMAND_LINE: &str = "ashlar";

const MAX_CONCURRENT_CASES: usize = 4;

/// Runs all scenarios under `cases`.
pub(crate) fn run(cases: &Path, report: &mut Report) -> anyhow::Result<()> {
    run_case_directories(cases, "scenario.yaml", report, |dir, settings| async move {
        run_one(&dir, &settings).await
    })
}

/// Runs the case in each `<group>/<name>` directory under `cases` that contains a file named `marker`.
pub(crate) fn run_case_directories<F>(
    cases: &Path,
    marker: &str,
    report: &mut Report,
    run_one: impl Fn(PathBuf, Settings) -> F,
) -> anyhow::Result<()>
where
    F: Future<Output = anyhow::Result<Verdict>> + Send + 'static,
{
    let found: Vec<(String, PathBuf)> = find_cases(cases, marker)?
        .into_iter()
        .filter(|(id, _)| report.is_selected(id))
        .collect();
    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let settings = settings(&provider_mirror()?, scratch.path())?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .thread_stack_size(ashlar_runner::THREAD_STACK)
        .enable_all()
        .build()?;
    let outcomes = runtime.block_on(run_all(found, settings, run_one));
    for (id, outcome) in outcomes {
        let group = id.split('/').next().unwrap_or(&id).to_owned();
        report.case(&group, &id, outcome);
    }
    Ok(())
}

/// The mirror that `cargo xtask` has named, or else one that is installed now.
fn provider_mirror() -> anyhow::Result<PathBuf> {
    const VARIABLE: &str = "ASHLAR_PLUGIN_MIRROR";
    if let Some(mirror) = std::env::var_os(VARIABLE) {
        return Ok(mirror.into());
    }
    let tools = ashlar_testkit::tools::build(&[ashlar_testkit::tools::Group::Providers])?;
    Ok(tools.path(VARIABLE)?.to_owned())
}

/// Runner settings that install providers only from `mirror` and disable the sandbox.
fn settings(mirror: &Path, scratch: &Path) -> anyhow::Result<Settings> {
    Ok(Settings {
        installer: Installer::from_mirror_dirs(
            vec![mirror.to_owned()],
            Cache::new(scratch.join("cache"), Cache::DEFAULT_MAX_BYTES),
        ),
        scratch: scratch.to_owned(),
        writable: Vec::new(),
        launcher: Launcher {
            program: std::env::current_exe()?,
            arguments: vec!["launch".into()],
        },
        fence: SandboxMode::Off,
        bounds: Default::default(),
        inherit_environment: false,
        provisioners: ProvisionerPolicy {
            programs: LocalExecPolicy::Allowed,
            reach: EgressPolicy::unrestricted(),
            agent: None,
        },
        states: None,
        credentials: None,
        pinned_versions: Default::default(),
        allowed_providers: Default::default(),
        warm: None,
        sidecars: Default::default(),
        turns: Default::default(),
        evaluation: Default::default(),
        schemas: Default::default(),
    })
}

async fn run_all<F>(
    found: Vec<(String, PathBuf)>,
    settings: Settings,
    run_one: impl Fn(PathBuf, Settings) -> F,
) -> Vec<(String, Verdict)>
where
    F: Future<Output = anyhow::Result<Verdict>> + Send + 'static,
{
    let permits = Arc::new(tokio::sync::Semaphore::new(MAX_CONCURRENT_CASES));
    let mut tasks = Vec::new();
    for (id, dir) in found {
        let (permits, settings) = (permits.clone(), settings.clone());
        let work = run_one(dir, settings);
        tasks.push(tokio::spawn(async move {
            let _permit = permits.acquire_owned().await;
            let outcome = tokio::time::timeout(std::time::Duration::from_secs(120), work).await;
            let outcome = match outcome {
                Ok(Ok(outcome)) => outcome,
                Ok(Err(error)) => Err(Mismatch::new("a completed run", format!("{error:#}"))),
                Err(_) => Err(Mismatch::new("a completed run", "timed out after two minutes")),
            };
            (id, outcome)
        }));
    }
    let mut outcomes = Vec::new();
    for task in tasks {
        // A panic in the engine fails its case but must not abort the suite.
        match task.await {
            Ok(outcome) => outcomes.push(outcome),
            Err(error) => {
                let miss = Mismatch::new("a completed run", error.to_string());
                outcomes.push(("panic".to_owned(), Err(miss)));
            }
        }
    }
    outcomes
}

fn find_cases(cases: &Path, marker: &str) -> anyhow::Result<Vec<(String, PathBuf)>> {
    let mut found = Vec::new();
    let subdirs = |path: &Path| -> anyhow::Result<Vec<PathBuf>> {
        let entries = std::fs::read_dir(path).with_context(|| format!("reading {}", path.display()))?;
        let mut paths: Vec<PathBuf> = entries
            .map(|entry| Ok(entry?.path()))
            .collect::<std::io::Result<_>>()?;
        paths.retain(|path| path.is_dir());
        paths.sort();
        Ok(paths)
    };
    for group in subdirs(cases)? {
        for dir in subdirs(&group)? {
            if dir.join(marker).is_file() {
                let name = |path: &Path| {
                    path.file_name()
                        .unwrap_or_default()
                        .to_string_lossy()
                        .into_owned()
                };
                found.push((format!("{}/{}", name(&group), name(&dir)), dir));
            }
        }
    }
    Ok(found)
}

fn read_scenario(dir: &Path) -> anyhow::Result<Json> {
    let text = std::fs::read_to_string(dir.join("scenario.yaml"))?;
    serde_saphyr::from_str_with_options(&text, serde_saphyr::options! { strict_booleans: true })
        .context("reading scenario.yaml")
}

async fn run_one(dir: &Path, settings: &Settings) -> anyhow::Result<Verdict> {
    let scenario = read_scenario(dir)?;
    let expected: Json = serde_json::from_slice(&std::fs::read(dir.join("expected.json"))?)?;
    let root = tempfile::Builder::new().prefix("ashlar-scenario-").tempdir()?;
    let fixture = step::Fixture::new(root.path(), settings.clone())?;
    let definitions = scenario["steps"]
        .as_array()
        .context("scenario.yaml has no steps")?;
    let mut steps = Vec::new();
    for step in definitions {
        match fixture.run(step).await? {
            Ok(result) => steps.push(result),
            Err(unsupported) => return Ok(Err(Mismatch::new("a supported step", unsupported))),
        }
    }
    let got = normalise::normalise(steps, &placeholders(&fixture, root.path(), settings));
    Ok(compare::compare(&expected["steps"], &got))
}

/// The paths and host names that vary between environments, each with its placeholder.
fn placeholders(fixture: &step::Fixture, root: &Path, settings: &Settings) -> [(String, &'static str); 4] {
    [
        (fixture.work.display().to_string(), "<root>"),
        (root.display().to_string(), "<top>"),
        (
            settings.installer.mirror_dirs()[0].display().to_string(),
            "<mirror>",
        ),
        ("registry.terraform.io".to_owned(), "<default-host>"),
    ]
}

/// The addresses of a recorded resource's instances, in state order.
fn instance_addresses(resource: &Json) -> Vec<String> {
    let text = |name: &str| resource[name].as_str().unwrap_or_default();
    let module = match text("module") {
        "" => String::new(),
        module => format!("{module}."),
    };
    let data = if resource["mode"] == "data" { "data." } else { "" };
    let address = |instance: &Json| {
        let key = match &instance["index_key"] {
            Json::Null => String::new(),
            key => format!("[{key}]"),
        };
        format!("{module}{data}{}.{}{key}", text("type"), text("name"))
    };
    resource["instances"]
        .as_array()
        .into_iter()
        .flatten()
        .map(address)
        .collect()
}
