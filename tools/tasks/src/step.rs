//! Runs steps, each with its own log, and reports their test counts and durations.
//!
//! Steps are grouped into stages. The lanes of a stage run concurrently, and the steps of a lane run in order.

mod count;
pub(crate) mod report;

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::PathBuf;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, bail, ensure};
use ashlar_testkit::process::{self, Progress};
use ashlar_testkit::{layout, skip};

pub(crate) use self::count::Count;
use self::report::{Outcome, Verdict};
use crate::supervise;

/// The deadline of a step's command. Single tests have a shorter one.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(75 * 60);
/// The deadline of a conformance suite or of a campaign's sample.
pub(crate) const PROGRAM_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// How much of a failed step's log is printed.
const SHOWN_BYTES: u64 = 30_000;

type Work = Box<dyn FnOnce(&mut Run<'_>) -> Result<()> + Send>;

/// A named piece of work. One that counts no tests is itself one test.
pub(crate) struct Step {
    name: String,
    is_required: bool,
    work: Work,
}

/// Lanes that run concurrently.
pub(crate) type Stage = Vec<Vec<Step>>;

impl Step {
    pub(crate) fn new(name: &str, work: impl FnOnce(&mut Run<'_>) -> Result<()> + Send + 'static) -> Self {
        Self {
            name: name.to_owned(),
            is_required: false,
            work: Box::new(work),
        }
    }

    /// A step that is one command, without counted tests.
    pub(crate) fn command(name: &str, mut command: Command) -> Self {
        Self::new(name, move |run| run.command(&mut command))
    }

    /// Later stages need this step, so they do not start if it fails.
    pub(crate) fn required(self) -> Self {
        Self {
            is_required: true,
            ..self
        }
    }

    fn run(self) -> Result<Outcome> {
        let label = self.name.clone();
        self.run_as(&label)
    }

    /// Runs the step, with `label` in its progress lines.
    pub(crate) fn run_as(self, label: &str) -> Result<Outcome> {
        let (start, log) = (Instant::now(), layout::log(&self.name)?);
        fs::write(&log, "").with_context(|| format!("cannot write {}", log.display()))?;
        let mut run = Run {
            progress: Progress::new(label),
            log,
            count: None,
            skips: Vec::new(),
        };
        let verdict = match (self.work)(&mut run).map_err(anyhow::Error::downcast::<Skipped>) {
            Ok(()) => Verdict::Passed,
            Err(Ok(Skipped(reason))) => {
                run.skips.push(report::skip_line(&self.name, &reason));
                Verdict::Skipped
            }
            Err(Err(error)) => {
                let output = fs::read(&run.log)?;
                let cause = report::cause(&format!("{error:#}"), &String::from_utf8_lossy(&output));
                writeln!(
                    OpenOptions::new().append(true).open(&run.log)?,
                    "error: {error:#}"
                )?;
                eprintln!("{}", process::tail(&run.log, SHOWN_BYTES)?);
                Verdict::Failed { cause, log: run.log }
            }
        };
        eprintln!("[{label}, {} s] {}", start.elapsed().as_secs(), verdict.label());
        Ok(Outcome {
            name: self.name.clone(),
            is_required: self.is_required,
            verdict,
            count: run.count,
            skips: run.skips,
            time: start.elapsed(),
        })
    }
}

/// A running step.
pub(crate) struct Run<'a> {
    progress: Progress<'a>,
    log: PathBuf,
    count: Option<Count>,
    /// A line for each test that this machine cannot run.
    skips: Vec<String>,
}

impl Run<'_> {
    /// Runs a command with its output in the step's log. The command is terminated if this process dies.
    pub(crate) fn command(&mut self, command: &mut Command) -> Result<()> {
        let status = process::append_to_log_while_alive(&mut self.progress, command, &self.log, TIMEOUT)?;
        ensure!(status.success(), "the command failed ({status})");
        Ok(())
    }

    /// Runs a command that prints a summary of its tests, and adds them to the step's count. It fails if a process outlives
    /// the command, or if no test ran.
    pub(crate) fn tests(&mut self, command: &Command, timeout: Duration) -> Result<Count> {
        let start = usize::try_from(fs::metadata(&self.log)?.len())?;
        // Unlike the temporary directory, the log's directory is visible on the test node.
        let skips = self.log.with_extension("skipped");
        fs::write(&skips, "")?;
        let mut supervised = supervise::wrap(command, timeout)?;
        let status = process::append_to_log(
            &mut self.progress,
            supervised.env(skip::VARIABLE, &skips),
            &self.log,
            timeout + process::TIMEOUT,
        );
        let skipped = Vec::from_iter(fs::read_to_string(&skips)?.lines().map(str::to_owned));
        fs::remove_file(skips)?;

        let output = fs::read(&self.log)?;
        let count = Count::in_output(&String::from_utf8_lossy(&output[start..]))
            .map(|count| count.with_reported_skips(skipped.len() as u64));
        self.skips.extend(skipped);
        if let Some(count) = count {
            *self.count.get_or_insert_default() += count;
        }
        match (status?, count) {
            (
                _,
                Some(Count {
                    failed: failed @ 1.., ..
                }),
            ) => bail!("{failed} failed"),
            (status, _) if !status.success() => bail!("the command failed ({status})"),
            (_, Some(count)) if count != Count::default() => Ok(count),
            _ => bail!("no test ran"),
        }
    }

    /// Counts tests that are marked as ignored.
    pub(crate) fn add_ignored(&mut self, count: usize) {
        self.count.get_or_insert_default().skipped += count as u64;
    }
}

/// The error of a step that cannot run on this machine, with the reason. It does not fail the run.
#[derive(Debug)]
pub(crate) struct Skipped(pub(crate) String);

impl std::fmt::Display for Skipped {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "skipped: {}", self.0)
    }
}

impl std::error::Error for Skipped {}

/// Runs the stages and prints the report. The error has the cause and the log of each failed step.
pub(crate) fn run_all(stages: Vec<Stage>) -> Result<()> {
    let (start, mut outcomes) = (Instant::now(), Vec::new());
    for stage in stages {
        outcomes.extend(run_stage(stage)?);
        if outcomes.iter().any(Outcome::stops_the_run) {
            eprintln!("A required step failed, so later steps did not run.");
            break;
        }
    }
    println!("{}", report::table(&outcomes, start.elapsed()));
    report::failures("steps", &outcomes).map_or(Ok(()), |failures| Err(anyhow!(failures)))
}

fn run_stage(lanes: Stage) -> Result<Vec<Outcome>> {
    let mut threads = Vec::new();
    for lane in lanes {
        let run = || lane.into_iter().map(Step::run).collect::<Result<Vec<_>>>();
        threads.push(
            thread::Builder::new()
                .spawn(run)
                .context("cannot create a thread")?,
        );
    }
    let mut outcomes = Vec::new();
    for thread in threads {
        outcomes.extend(thread.join().map_err(|_| anyhow!("a step panicked"))??);
    }
    Ok(outcomes)
}
