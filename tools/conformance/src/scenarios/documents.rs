//! Compares the complete `show -json` output for each plan and state of a scenario with Terraform's.
//!
//! Terraform's documents are read from the case directory or the `--kept` cache. If neither has them, Terraform runs
//! the same steps in a separate world. Values that vary between runs, such as timestamps and paths, are normalised.

mod comparable;
mod differences;
mod terraform;

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::Context;
use ashlar_plan::{show, wire};
use ashlar_provider::Launcher;
use ashlar_runner::{Settings, schemas_of_plan, schemas_of_state};
use ashlar_state::State;
use ashlar_store::file::Workspaces;
use ashlar_testkit::tools::{self, Group};
use ashlar_value::Dialect;
use serde_json::{Value as Json, json};

use self::comparable::comparable;
use super::{normalise, random::TerraformCli, step::Fixture};
use crate::report::{Mismatch, Options, Report, Verdict};

/// The file in a case directory that contains Terraform's documents.
const RECORD: &str = "documents.json";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Directory that contains the scenarios.
    cases: PathBuf,
    /// Cache Terraform's output in this directory.
    #[arg(long, value_name = "DIR")]
    kept: Option<PathBuf>,
    /// Run Terraform and overwrite each case's documents.json.
    #[arg(long)]
    record: bool,
    /// Print all differences instead of the first few of each case.
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    options: Options,
}

/// Runs all scenarios under `args.cases`.
pub(crate) fn run(args: &Args) -> anyhow::Result<std::process::ExitCode> {
    let mut report = Report::new(&args.options)?;
    let is_missing = |(id, dir): &(String, PathBuf)| {
        report.is_selected(id) && (args.record || recorded(dir, args.kept.as_deref()).is_none())
    };
    let terraform = if super::find_cases(&args.cases, "scenario.yaml")?
        .iter()
        .any(is_missing)
    {
        let tools = tools::build(&[Group::Providers, Group::Terraform])?;
        Some(TerraformCli {
            program: tools.path("ASHLAR_TERRAFORM")?.to_owned(),
            cli_config: tools.path("ASHLAR_TERRAFORM_CONFIG")?.to_owned(),
        })
    } else {
        None
    };
    let harness = Arc::new(Harness {
        terraform,
        cache: args.kept.clone(),
        record: args.record,
        all: args.all,
    });
    super::run_case_directories(&args.cases, "scenario.yaml", &mut report, |dir, settings| {
        let harness = harness.clone();
        async move { harness.run_one(&dir, &settings).await }
    })?;
    Ok(report.finish())
}

/// Finds Terraform's documents for a case, preferring the case directory to the cache.
fn recorded(dir: &Path, cache: Option<&Path>) -> Option<PathBuf> {
    let cache = cache.map(|cache| cache_file(cache, dir));
    let candidates = [Some(dir.join(RECORD)), cache].into_iter().flatten();
    candidates.into_iter().find(|file| file.is_file())
}

fn cache_file(cache: &Path, dir: &Path) -> PathBuf {
    let group = dir.parent().and_then(Path::file_name).unwrap_or_default();
    let name = dir.file_name().unwrap_or_default();
    cache.join(group).join(name).join(RECORD)
}

struct Harness {
    /// `None` if no selected case needs to run Terraform.
    terraform: Option<TerraformCli>,
    cache: Option<PathBuf>,
    record: bool,
    all: bool,
}

impl Harness {
    async fn run_one(&self, dir: &Path, settings: &Settings) -> anyhow::Result<Verdict> {
        let mut scenario = super::read_scenario(dir)?;
        // Terraform releases lack `-allow-deferral`, so disable deferral on both sides.
        let steps = scenario
            .get_mut("steps")
            .and_then(Json::as_array_mut)
            .into_iter()
            .flatten();
        for options in steps.filter_map(|step| step.get_mut("options")?.as_object_mut()) {
            options.remove("allow_deferral");
        }
        let steps = scenario["steps"]
            .as_array()
            .context("scenario.yaml has no steps")?;
        let expected: Json = match recorded(dir, self.cache.as_deref()).filter(|_| !self.record) {
            Some(file) => serde_json::from_slice(&std::fs::read(file)?)?,
            None => {
                let documents = tokio::task::block_in_place(|| self.run_terraform(steps, settings))?;
                let file = match &self.cache {
                    Some(cache) if !self.record => cache_file(cache, dir),
                    _ => dir.join(RECORD),
                };
                if self.record || self.cache.is_some() {
                    std::fs::create_dir_all(file.parent().context("the path has no parent directory")?)?;
                    std::fs::write(file, serde_json::to_string_pretty(&documents)? + "\n")?;
                }
                documents
            }
        };
        let root = tempfile::Builder::new().prefix("ashlar-show-").tempdir()?;
        let fixture = Fixture::new(root.path(), settings.clone())?;
        let mut documents = Vec::new();
        for step in steps {
            match run_ashlar(&fixture, step).await? {
                Ok(document) => documents.push(document),
                Err(unsupported) => return Ok(Err(Mismatch::new("a supported step", unsupported))),
            }
        }
        let placeholders = super::placeholders(&fixture, root.path(), settings);
        let got = normalise::documents(comparable(documents), &placeholders);
        // Recorded documents may predate some of the normalisation rules.
        let expected = comparable(expected.as_array().cloned().unwrap_or_default());
        let (found, used) = differences::between(&expected, &got);
        if self.all {
            for difference in &found {
                println!("{}: {difference}", scenario["title"]);
            }
        }
        Ok(differences::verdict(&found).map(|()| used))
    }

    /// Runs the steps in Terraform and returns its normalised documents.
    fn run_terraform(&self, steps: &[Json], settings: &Settings) -> anyhow::Result<Json> {
        let terraform = self
            .terraform
            .as_ref()
            .context("the case has no recorded documents and Terraform is unavailable")?;
        let root = tempfile::Builder::new().prefix("ashlar-show-").tempdir()?;
        let fixture = Fixture::new(root.path(), settings.clone())?;
        let mut documents = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            documents.push(terraform::step(terraform, &fixture, step, index == 0)?);
        }
        let placeholders = super::placeholders(&fixture, root.path(), settings);
        Ok(normalise::documents(comparable(documents), &placeholders))
    }
}

/// Runs a step in Ashlar and returns its plan and state documents. The inner error describes an unsupported action.
async fn run_ashlar(fixture: &Fixture, step: &Json) -> anyhow::Result<Result<Json, String>> {
    let result = match fixture.run(step).await? {
        Ok(result) => result,
        Err(unsupported) => return Ok(Err(unsupported)),
    };
    let mut out = json!({ "step": step["name"] });
    if !result["init"].is_null() {
        return Ok(Ok(out));
    }
    // A provider's schema can depend on the step's environment, so steps share no provider processes or schemas.
    let settings = Settings {
        launcher: with_environment(&fixture.settings.launcher, fixture.environment(step)),
        warm: None,
        sidecars: Default::default(),
        turns: Default::default(),
        schemas: Default::default(),
        ..fixture.settings.clone()
    };
    if fixture.plan_file.exists() {
        let plan = wire::decode(&std::fs::read(&fixture.plan_file)?).map_err(to_error)?;
        let (tree, schemas) = schemas_of_plan(&settings, &fixture.work, &plan)
            .await
            .map_err(to_error)?;
        out["plan"] = show::whole_plan_json(&plan, &tree, &schemas).map_err(to_error)?;
    }
    if has_state(step) {
        let file = Workspaces::of(&fixture.work)
            .directory(&fixture.workspace(step)?)
            .join("terraform.tfstate");
        let state = match std::fs::read(file) {
            Ok(bytes) => ashlar_state::read(&bytes).map_err(to_error)?,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => State::default(),
            Err(error) => return Err(error.into()),
        };
        let schemas = schemas_of_state(&settings, &fixture.work, Dialect::Terraform, &state).await;
        let shown = schemas.and_then(|schemas| show::state_json(&state, &schemas));
        out["state"] = shown.unwrap_or(Json::Null);
    }
    Ok(Ok(out))
}

/// Wraps the launcher to set environment variables that `show` would normally inherit from its caller.
fn with_environment(launcher: &Launcher, environment: Vec<(OsString, OsString)>) -> Launcher {
    let assignments = environment.into_iter().map(|(name, value)| {
        let mut assignment = name;
        assignment.push("=");
        assignment.push(value);
        assignment
    });
    let program = [launcher.program.clone().into_os_string()];
    Launcher {
        program: "/usr/bin/env".into(),
        arguments: assignments
            .chain(program)
            .chain(launcher.arguments.clone())
            .collect(),
    }
}

fn to_error(diags: ashlar_diag::Diags) -> anyhow::Error {
    anyhow::anyhow!("{diags}")
}

/// Whether to show the state after this step. `plan` and `validate` do not change it.
fn has_state(step: &Json) -> bool {
    !matches!(step["action"].as_str(), Some("plan" | "validate"))
}
