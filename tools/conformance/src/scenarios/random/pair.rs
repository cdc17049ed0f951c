//! We and real Terraform side by side: both take the steps of a case, each in its own place.

use std::{
    path::Path,
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_runner::Settings;
use ashlar_testkit::tools::{self, Group};
use serde_json::Value as Json;

use super::{attribution, case::Case, estate::Estate, excused, next::next_step, peer::Peer, record, shrink};
use crate::{
    chance::Chance,
    exception::Exceptions,
    report::{Miss, Verdict},
    scenarios::{self, normalise, step::Bench},
};

/// Steps of a case.
const STEPS: usize = 3;
/// How many smaller cases are tried for one difference, and for how long.
const TRIES: usize = 400;
const PATIENCE: Duration = Duration::from_secs(600);

/// What became of a configuration.
pub(super) struct Found {
    pub(super) difference: Option<(Case, Miss)>,
    /// The exit of each phase, step by step.
    pub(super) told: String,
    pub(super) exceptions: Exceptions,
}

/// Both programs.
pub(super) struct Pair {
    pub(super) peer: Peer,
    pub(super) settings: Settings,
}

/// Where both take the steps of one case.
struct Race<'a> {
    pair: &'a Pair,
    ours: (Bench, tempfile::TempDir),
    theirs: (Bench, tempfile::TempDir),
    got: Vec<Json>,
    expected: Vec<Json>,
    exceptions: Exceptions,
}

impl Pair {
    pub(super) fn new(scratch: &Path) -> anyhow::Result<Self> {
        let tools = tools::build(&[Group::Providers, Group::Terraform])?;
        Ok(Self {
            peer: Peer {
                program: tools.path("ASHLAR_TERRAFORM")?.to_owned(),
                settings: tools.path("ASHLAR_TERRAFORM_CONFIG")?.to_owned(),
            },
            settings: scenarios::settings(tools.path("ASHLAR_PLUGIN_MIRROR")?, scratch)?,
        })
    }

    fn race(&self) -> anyhow::Result<Race<'_>> {
        let place = || -> anyhow::Result<(Bench, tempfile::TempDir)> {
            let root = tempfile::Builder::new().prefix("ashlar-random-").tempdir()?;
            Ok((Bench::new(root.path(), self.settings.clone())?, root))
        };
        Ok(Race {
            pair: self,
            ours: place()?,
            theirs: place()?,
            got: Vec::new(),
            expected: Vec::new(),
            exceptions: Exceptions::new(),
        })
    }

    /// Replays the earlier steps in a new directory, then has Terraform plan `step` for one instance.
    fn plan_target(&self, earlier: &[Json], step: &Json, address: &str) -> anyhow::Result<Json> {
        let root = tempfile::Builder::new().prefix("ashlar-random-").tempdir()?;
        let bench = Bench::new(root.path(), self.settings.clone())?;
        for (at, step) in earlier.iter().enumerate() {
            self.peer.run(&bench, step, at == 0)?;
        }
        let mut step = step.clone();
        step["options"]["target"] = [address].into();
        step["options"]["plan_only"] = true.into();
        self.peer.run(&bench, &step, earlier.is_empty())
    }

    /// Makes a configuration and its edits while both run them, up to the first difference.
    pub(super) async fn explore(&self, seed: u64, number: u64) -> anyhow::Result<Found> {
        let mut chance = chance_of(seed, number);
        let mut estate = Estate::new(&mut chance);
        let mut race = self.race()?;
        let mut case = Case::default();
        for at in 0..STEPS {
            let world = race.theirs.0.world.clone();
            let state = race
                .expected
                .last()
                .map_or(Json::Null, |step| step["state"].clone());
            case.steps
                .push(next_step(at, &mut estate, &world, &state, &mut chance)?);
            if let Some(miss) = race.step(&case).await? {
                return Ok(Found {
                    difference: Some((case, miss)),
                    told: race.told(),
                    exceptions: race.exceptions,
                });
            }
            if !race.got[at]["init"].is_null() || excused::states_diverged(&race.exceptions) {
                // What does not load is not told by the same command again.
                break;
            }
        }
        Ok(Found {
            difference: None,
            told: race.told(),
            exceptions: race.exceptions,
        })
    }

    /// Runs a fixed case on both sides, up to its first difference.
    pub(super) async fn compare(&self, case: &Case) -> anyhow::Result<Verdict> {
        let mut race = self.race()?;
        while race.got.len() < case.steps.len() && !excused::states_diverged(&race.exceptions) {
            if let Some(miss) = race.step(case).await? {
                return Ok(Err(miss));
            }
        }
        Ok(Ok(race.exceptions))
    }

    /// The smallest case found that differs likewise, and how many were tried.
    pub(super) async fn shrink(&self, case: Case, miss: &Miss) -> anyhow::Result<(Case, usize)> {
        let (wanted, started) = (kind_of(miss), Instant::now());
        let mut best = case;
        let mut tries = 0;
        'again: loop {
            for smaller in shrink::candidates(&best) {
                if tries == TRIES || started.elapsed() > PATIENCE {
                    return Ok((best, tries));
                }
                tries += 1;
                // A smaller case may fail to run, for example by editing an object that no longer exists.
                if let Ok(Err(miss)) = self.compare(&smaller).await
                    && kind_of(&miss) == wanted
                {
                    best = smaller;
                    continue 'again;
                }
            }
            return Ok((best, tries));
        }
    }

    /// Writes a case down with what Terraform did.
    pub(super) async fn record(
        &self,
        case: &Case,
        folder: &Path,
        title: &str,
    ) -> anyhow::Result<Option<Miss>> {
        let mut race = self.race()?;
        let mut steps = case.scenario();
        let mut miss = None;
        for step in &mut steps {
            let differs = race.step(case).await?;
            miss = miss.or(differs);
            let done = race.expected.last().unwrap_or(&Json::Null);
            let failed = ["init", "plan", "apply"]
                .iter()
                .find(|phase| done[**phase]["exit"].as_i64().is_some_and(|exit| exit != 0));
            if let Some(phase) = failed {
                step["expect"] = format!("fail-{phase}").into();
            }
        }
        record::write_scenario(folder, title, &steps)?;
        record::write_expected(folder, title, race.expected())?;
        Ok(miss)
    }
}

impl Race<'_> {
    /// Runs the next step of the case on both sides.
    async fn step(&mut self, case: &Case) -> anyhow::Result<Option<Miss>> {
        let (at, steps) = (self.got.len(), case.scenario());
        let (step, first) = (&steps[at], at == 0);
        let theirs = async {
            // The program is waited for on a thread of its own, so that both run at once.
            tokio::task::block_in_place(|| self.pair.peer.run(&self.theirs.0, step, first))
        };
        let (got, expected) = tokio::join!(self.ours.0.run(step), theirs);
        let got = got?
            .map_err(|what| anyhow::anyhow!(what))
            .context("a step of ours")?;
        self.got.push(got);
        self.expected.push(expected?);
        let words = scenarios::words(&self.ours.0, self.ours.1.path(), &self.pair.settings);
        let got = normalise::normalise(self.got.clone(), &words).remove(at);
        let mut history = self.expected();
        let mut expected = history.remove(at);
        let prior = history.last().map_or(&Json::Null, |step| &step["state"]);
        let plan_target = |address: &str| self.pair.plan_target(&steps[..at], step, address);
        self.exceptions
            .extend(attribution::align(&mut expected, &got, plan_target)?);
        let verdict = excused::compare_step(expected, got, prior, &case.steps[at].files);
        Ok(verdict.map(|used| self.exceptions.extend(used)).err())
    }

    fn expected(&self) -> Vec<Json> {
        let words = scenarios::words(&self.theirs.0, self.theirs.1.path(), &self.pair.settings);
        normalise::normalise(self.expected.clone(), &words)
    }

    fn told(&self) -> String {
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

/// What a configuration is made with.
pub(super) fn chance_of(seed: u64, number: u64) -> Chance {
    Chance::new(seed.wrapping_mul(1_000_003).wrapping_add(number).wrapping_add(1))
}

/// What kind of difference it is: the part of a step that differs.
fn kind_of(miss: &Miss) -> String {
    let what = miss
        .expected
        .split_once("] ")
        .map_or(&*miss.expected, |(_, what)| what);
    what.chars()
        .take_while(|c| c.is_alphabetic() || *c == '.' || *c == '_')
        .collect()
}
