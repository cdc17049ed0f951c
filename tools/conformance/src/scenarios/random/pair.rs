//! Runs the steps of a case in both Ashlar and Terraform, in separate directories.

use std::{
    path::Path,
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_runner::Settings;
use ashlar_testkit::tools::{self, Group};
use serde_json::Value as Json;

use super::{
    attribution, case::Case, configuration::Configuration, exceptions, next::next_step, peer::TerraformCli,
    record, shrink,
};
use crate::{
    exception::Exceptions,
    report::{Mismatch, Verdict},
    rng::Rng,
    scenarios::{self, normalise, step::Fixture},
};

/// The number of steps in a generated case.
const STEPS: usize = 3;
/// Limits on the minimization of one failing case.
const MAX_SHRINK_ATTEMPTS: usize = 400;
const SHRINK_TIMEOUT: Duration = Duration::from_secs(600);

/// The result of running one generated configuration.
pub(super) struct Outcome {
    pub(super) difference: Option<(Case, Mismatch)>,
    /// The exit code of each of Terraform's phases, formatted for the progress line.
    pub(super) exit_codes: String,
    pub(super) exceptions: Exceptions,
}

/// The Terraform executable and Ashlar's runner settings.
pub(super) struct Pair {
    pub(super) terraform: TerraformCli,
    pub(super) settings: Settings,
}

/// The directories and results of both programs for one case.
struct CaseRun<'a> {
    pair: &'a Pair,
    ours: (Fixture, tempfile::TempDir),
    theirs: (Fixture, tempfile::TempDir),
    got: Vec<Json>,
    expected: Vec<Json>,
    exceptions: Exceptions,
}

impl Pair {
    pub(super) fn new(scratch: &Path) -> anyhow::Result<Self> {
        let tools = tools::build(&[Group::Providers, Group::Terraform])?;
        Ok(Self {
            terraform: TerraformCli {
                program: tools.path("ASHLAR_TERRAFORM")?.to_owned(),
                cli_config: tools.path("ASHLAR_TERRAFORM_CONFIG")?.to_owned(),
            },
            settings: scenarios::settings(tools.path("ASHLAR_PLUGIN_MIRROR")?, scratch)?,
        })
    }

    fn start_run(&self) -> anyhow::Result<CaseRun<'_>> {
        let new_fixture = || -> anyhow::Result<(Fixture, tempfile::TempDir)> {
            let root = tempfile::Builder::new().prefix("ashlar-random-").tempdir()?;
            Ok((Fixture::new(root.path(), self.settings.clone())?, root))
        };
        Ok(CaseRun {
            pair: self,
            ours: new_fixture()?,
            theirs: new_fixture()?,
            got: Vec::new(),
            expected: Vec::new(),
            exceptions: Exceptions::new(),
        })
    }

    /// Replays the earlier steps in a new directory, then has Terraform plan `step` for one instance.
    fn plan_target(&self, earlier: &[Json], step: &Json, address: &str) -> anyhow::Result<Json> {
        let root = tempfile::Builder::new().prefix("ashlar-random-").tempdir()?;
        let fixture = Fixture::new(root.path(), self.settings.clone())?;
        for (index, step) in earlier.iter().enumerate() {
            self.terraform.run(&fixture, step, index == 0)?;
        }
        let mut step = step.clone();
        step["options"]["target"] = [address].into();
        step["options"]["plan_only"] = true.into();
        self.terraform.run(&fixture, &step, earlier.is_empty())
    }

    /// Generates and runs a case one step at a time, up to the first difference.
    pub(super) async fn explore(&self, seed: u64, number: u64) -> anyhow::Result<Outcome> {
        let mut rng = seeded_rng(seed, number);
        let mut config = Configuration::new(&mut rng);
        let mut run = self.start_run()?;
        let mut case = Case::default();
        for index in 0..STEPS {
            let world = &run.theirs.0.world;
            let state = run
                .expected
                .last()
                .map_or(Json::Null, |step| step["state"].clone());
            case.steps
                .push(next_step(index, &mut config, world, &state, &mut rng)?);
            if let Some(miss) = run.step(&case).await? {
                return Ok(Outcome {
                    difference: Some((case, miss)),
                    exit_codes: run.exit_codes(),
                    exceptions: run.exceptions,
                });
            }
            if !run.got[index]["init"].is_null() || exceptions::states_diverged(&run.exceptions) {
                // Terraform reruns `init` only when files change, so a later step would report a load error in another
                // phase.
                break;
            }
        }
        Ok(Outcome {
            difference: None,
            exit_codes: run.exit_codes(),
            exceptions: run.exceptions,
        })
    }

    /// Runs a fixed case on both sides, up to its first difference.
    pub(super) async fn compare(&self, case: &Case) -> anyhow::Result<Verdict> {
        let mut run = self.start_run()?;
        while run.got.len() < case.steps.len() && !exceptions::states_diverged(&run.exceptions) {
            if let Some(miss) = run.step(case).await? {
                return Ok(Err(miss));
            }
        }
        Ok(Ok(run.exceptions))
    }

    /// Returns the smallest case found that has the same kind of difference, and the number of attempts.
    pub(super) async fn shrink(&self, case: Case, miss: &Mismatch) -> anyhow::Result<(Case, usize)> {
        let (wanted, started) = (difference_kind(miss), Instant::now());
        let mut best = case;
        let mut attempts = 0;
        'restart: loop {
            for smaller in shrink::candidates(&best) {
                if attempts == MAX_SHRINK_ATTEMPTS || started.elapsed() > SHRINK_TIMEOUT {
                    return Ok((best, attempts));
                }
                attempts += 1;
                // A smaller case may fail to run, for example by editing an object that no longer exists.
                if let Ok(Err(miss)) = self.compare(&smaller).await
                    && difference_kind(&miss) == wanted
                {
                    best = smaller;
                    continue 'restart;
                }
            }
            return Ok((best, attempts));
        }
    }

    /// Saves a case as a scenario, with Terraform's results as its `expected.json`.
    pub(super) async fn record(
        &self,
        case: &Case,
        dir: &Path,
        title: &str,
    ) -> anyhow::Result<Option<Mismatch>> {
        let mut run = self.start_run()?;
        let mut steps = case.scenario();
        let mut miss = None;
        for step in &mut steps {
            let differs = run.step(case).await?;
            miss = miss.or(differs);
            let result = run.expected.last().unwrap_or(&Json::Null);
            let failed = ["init", "plan", "apply"]
                .iter()
                .find(|phase| result[**phase]["exit"].as_i64().is_some_and(|exit| exit != 0));
            if let Some(phase) = failed {
                step["expect"] = format!("fail-{phase}").into();
            }
        }
        record::write_scenario(dir, title, &steps)?;
        record::write_expected(dir, title, run.expected())?;
        Ok(miss)
    }
}

impl CaseRun<'_> {
    /// Runs the next step of the case on both sides.
    async fn step(&mut self, case: &Case) -> anyhow::Result<Option<Mismatch>> {
        let (index, steps) = (self.got.len(), case.scenario());
        let (step, first) = (&steps[index], index == 0);
        let theirs = async {
            // Waiting for Terraform blocks this thread, so let the runtime move its other tasks elsewhere.
            tokio::task::block_in_place(|| self.pair.terraform.run(&self.theirs.0, step, first))
        };
        let (got, expected) = tokio::join!(self.ours.0.run(step), theirs);
        let got = got?
            .map_err(|message| anyhow::anyhow!(message))
            .context("running the step in Ashlar")?;
        self.got.push(got);
        self.expected.push(expected?);
        let placeholders = scenarios::placeholders(&self.ours.0, self.ours.1.path(), &self.pair.settings);
        let got = normalise::normalise(self.got.clone(), &placeholders).remove(index);
        let mut history = self.expected();
        let mut expected = history.remove(index);
        let prior = history.last().map_or(&Json::Null, |step| &step["state"]);
        let plan_target = |address: &str| self.pair.plan_target(&steps[..index], step, address);
        self.exceptions
            .extend(attribution::align(&mut expected, &got, plan_target)?);
        let verdict = exceptions::compare_step(expected, got, prior, &case.steps[index].files);
        Ok(verdict.map(|used| self.exceptions.extend(used)).err())
    }

    fn expected(&self) -> Vec<Json> {
        let placeholders = scenarios::placeholders(&self.theirs.0, self.theirs.1.path(), &self.pair.settings);
        normalise::normalise(self.expected.clone(), &placeholders)
    }

    fn exit_codes(&self) -> String {
        let step = |step: &Json| {
            let exits: Vec<String> = ["init", "plan", "apply"]
                .iter()
                .filter(|phase| step[**phase].is_object())
                .map(|phase| format!("{phase} {}", step[*phase]["exit"]))
                .collect();
            exits.join(" ")
        };
        self.expected.iter().map(step).collect::<Vec<_>>().join("; ")
    }
}

/// The random number generator for one configuration of a seed.
pub(super) fn seeded_rng(seed: u64, number: u64) -> Rng {
    Rng::new(seed.wrapping_mul(1_000_003).wrapping_add(number).wrapping_add(1))
}

/// Classifies a difference by the field of the step that differs, such as `plan.resource_changes`.
fn difference_kind(miss: &Mismatch) -> String {
    let message = miss
        .expected
        .split_once("] ")
        .map_or(&*miss.expected, |(_, message)| message);
    message
        .chars()
        .take_while(|c| c.is_alphabetic() || *c == '.' || *c == '_')
        .collect()
}
