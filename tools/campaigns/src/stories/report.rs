//! Prints the summary of a campaign, and shrinks and saves its failures.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::Result;

use super::driver::Story;
use super::environment::Environment;
use super::family::Family;
use super::line::kind;
use super::outcome::{Outcome, transcript};
use super::shrink::shrink;
use super::verdict::Violation;

/// One way in which a promise was broken.
pub(super) struct Failure<'a> {
    /// The name of the story in which it occurs after the fewest steps.
    name: &'a str,
    outcome: &'a Outcome,
    promise: usize,
    violation: &'a Violation,
}

pub(super) fn print_summary(family: Family, outcomes: &[(&str, &Outcome)]) {
    let mut counts = BTreeMap::new();
    for step in outcomes
        .iter()
        .flat_map(|(_, outcome)| &outcome.steps[..outcome.repairs])
    {
        *counts.entry(kind(&step.text)).or_insert(0) += 1;
    }
    let (count, name) = (outcomes.len(), family.name());
    println!("\nEvents that took effect in {count} {name} stories, without the final repairs:");
    for row in (family.definition().kinds)().chunks(4) {
        let cell = |kind: &String| format!("{:>7} {kind:<18}", counts.get(kind.as_str()).unwrap_or(&0));
        println!("{}", String::from_iter(row.iter().map(cell)).trim_end());
    }
    let minimal = || {
        outcomes
            .iter()
            .map(|(_, outcome)| outcome.minimal_plans)
            .filter(|plans| *plans > 0)
    };
    println!(
        "\nMinimal plans: {} in {} stories",
        minimal().sum::<usize>(),
        minimal().count()
    );
    println!(
        "\n{:<50}{:>10}{:>10}",
        "Stories by promise", "exercised", "broken"
    );
    for (index, (promise, title)) in (family.definition().promises)().into_iter().enumerate() {
        let verdicts = || outcomes.iter().map(|(_, outcome)| &outcome.verdicts[index]);
        let exercised = verdicts().filter(|verdict| verdict.is_exercised).count();
        let broken = verdicts()
            .filter(|verdict| !verdict.violations.is_empty())
            .count();
        println!("{promise:>3} {title:<46}{exercised:>10}{broken:>10}");
        let mut cases = BTreeMap::new();
        for case in verdicts().flat_map(|verdict| &verdict.cases) {
            *cases.entry(case).or_insert(0) += 1;
        }
        for (case, count) in cases {
            println!("      {case:<44}{count:>10}");
        }
    }
}

/// One failure for each distinct summary.
pub(super) fn failures<'a>(outcomes: &[(&'a str, &'a Outcome)]) -> Vec<Failure<'a>> {
    let mut failures = Vec::new();
    for &(name, outcome) in outcomes {
        let violations = outcome.violations().into_iter();
        failures.extend(violations.map(|(promise, violation)| Failure {
            name,
            outcome,
            promise,
            violation,
        }));
    }
    failures.sort_by_key(|failure| (failure.promise, failure.violation.summary, failure.violation.step));
    failures.dedup_by_key(|failure| failure.violation.summary);
    failures
}

/// Writes a story file that starts with its violations, and returns its text.
pub(super) fn save(path: &Path, family: Family, outcome: &Outcome) -> Result<String> {
    let mut text = format!("# The operator's logs have the prefix {}-.\n", outcome.namespace);
    let mut violations = outcome.violations();
    violations.dedup_by_key(|(_, violation)| (violation.step, violation.summary));
    for (promise, violation) in violations {
        let (step, summary) = (violation.step, violation.summary);
        let detail = violation.detail.replace('\n', " ");
        text += format!("# Promise {promise}, event {step}: {summary}. {detail}").trim_end();
        text.push('\n');
    }
    text += &transcript(family, &outcome.steps);
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    fs::write(path, &text)?;
    Ok(text)
}

impl Failure<'_> {
    /// Saves the shortest story that still has this failure in `directory`, and prints it.
    pub(super) fn shrink(
        &self,
        family: Family,
        environment: &Environment<'_>,
        directory: &Path,
    ) -> Result<()> {
        let (steps, summary) = (&self.outcome.steps, self.violation.summary);
        // The repairs are not shrunk. A replay includes them only if the violation needs them.
        let with_repairs = self.violation.step >= self.outcome.repairs;
        let end = if with_repairs {
            self.outcome.repairs
        } else {
            self.violation.step + 1
        };
        let mut shortest = None;
        let lines = Vec::from_iter(steps[1..end].iter().map(|step| step.text.clone()));
        let mut fails = |lines: &[String]| {
            let outcome = family
                .play(environment, &Story::Written(lines.to_vec()), with_repairs)
                .ok();
            let outcome = outcome.filter(|outcome| {
                outcome
                    .violations()
                    .iter()
                    .any(|(_, violation)| violation.summary == summary)
            });
            outcome.map(|outcome| shortest = Some(outcome)).is_some()
        };
        if fails(&lines) {
            shrink(lines, fails);
        }
        let Some(outcome) = shortest else {
            println!(
                "\n{}: a replay did not reproduce the violation: {summary}",
                self.name
            );
            return Ok(());
        };
        let path = directory.join(format!("{}.story", summary.to_lowercase().replace(' ', "-")));
        println!(
            "\n{}, from {}:\n{}",
            path.display(),
            self.name,
            save(&path, family, &outcome)?
        );
        Ok(())
    }
}
