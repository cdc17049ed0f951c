//! Measures the time that a check adds to a plan. `benches/README.md` has the method and the result.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::{Context, Result};
use ashlar_testkit::layout;
use serde_json::Value;

use super::fixture::{self, Checks, Example};
use crate::workspace::Workspace;

const SAMPLES: usize = 5;

#[test]
#[ignore = "needs images of conftest and Checkov"]
fn long_check_overhead_is_reported() -> Result<()> {
    let _checks = Checks::install()?;
    Example::read("conftest")?.apply()?;
    let plans = Watch::start("plans.ashlar.dev", "{.spec.digest}")?;
    let results = Watch::start(
        "workspaces",
        "{.status.checks[*].phase} {.status.checks[*].digest}",
    )?;

    let (mut samples, mut previous) = (Vec::new(), String::new());
    for index in 0..=SAMPLES {
        let workspace = Workspace::create("overhead", &fixture::small_spec(&index.to_string()))?;
        let (line, recorded) = results.find(|line| line.starts_with("Passed ") && line != previous)?;
        let digest = line.trim_start_matches("Passed ");
        let (_, planned) = plans.find(|line| line == digest)?;
        // The watches may start after the first plan.
        if index > 0 {
            samples.push(recorded.duration_since(planned));
        }
        fixture::wait_until_applied(&workspace, &Value::from(digest))?;
        fixture::wait_for_cleanup()?;
        previous = line;
    }
    samples.sort();
    let report = format!(
        "From the plan to conftest's result: median {:.2?} of {samples:.2?}\n",
        samples[SAMPLES / 2]
    );
    print!("{report}");
    Ok(fs::write(layout::log("check overhead")?, report)?)
}

/// One line for each change to an object, with its time of arrival. Polling would take CPU time from the check.
struct Watch {
    child: Child,
    lines: Receiver<(String, Instant)>,
}

impl Watch {
    fn start(resource: &str, template: &str) -> Result<Self> {
        let mut child = Command::new("kubectl")
            .args(["get", resource, "--watch"])
            .arg(format!(r#"--output=jsonpath={template}{{"\n"}}"#))
            .stdout(Stdio::piped())
            .spawn()?;
        let output = BufReader::new(child.stdout.take().context("kubectl has no output")?);
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            output
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send((line, Instant::now())))
        });
        Ok(Self { child, lines })
    }

    fn find(&self, matches: impl Fn(&str) -> bool) -> Result<(String, Instant)> {
        let deadline = Instant::now() + Duration::from_secs(180);
        loop {
            let next = self
                .lines
                .recv_timeout(deadline.saturating_duration_since(Instant::now()));
            let (line, time) = next.context("the watch did not report the expected change")?;
            if matches(&line) {
                return Ok((line, time));
            }
        }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
