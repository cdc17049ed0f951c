//! The table and the conclusion at the end of a check. Pure.

use std::time::Duration;

use anyhow::{Result, bail};

use super::attempt::Entry;
use crate::step::report::{self, Outcome, Verdict};

pub(super) struct Summary {
    /// The results of the selected parts.
    pub(super) entries: Vec<Entry>,
    /// Names the code that was checked.
    pub(super) subject: String,
    /// The number of the other parts.
    pub(super) unselected: usize,
}

impl Summary {
    /// The table of the parts. Its last line is `N passed, N failed, N skipped`, which counts their tests.
    pub(super) fn table(&self) -> String {
        let outcomes = self.outcomes();
        let time: Duration = outcomes.iter().map(|outcome| outcome.time).sum();

        format!(
            "{}\nTotal time: {} min, including earlier attempts.\n{}",
            report::rows("part", &outcomes),
            time.as_secs() / 60,
            report::totals(&outcomes)
        )
    }

    /// States what has passed. Fails if a selected part failed or was skipped.
    pub(super) fn conclusion(&self) -> Result<String> {
        let subject = &self.subject;
        let outcomes = self.outcomes();
        let selected = outcomes.len();

        if let Some(failures) = report::failures("parts", &outcomes) {
            bail!("the release check failed for {subject}: {failures}");
        }

        let skipped = outcomes
            .iter()
            .filter(|outcome| outcome.verdict == Verdict::Skipped);
        let skipped = skipped.count();
        if skipped > 0 {
            bail!(
                "the release check is incomplete for {subject}: {skipped} of {selected} parts did not run in full. \
                 Remove the causes above, and repeat the command"
            );
        }

        if self.unselected > 0 {
            return Ok(format!(
                "The selected parts passed for {subject}. This is not a complete release check: it covers {selected} of {} parts.",
                selected + self.unselected
            ));
        }
        Ok(format!(
            "The release check passed for {subject}: all {selected} parts."
        ))
    }

    fn outcomes(&self) -> Vec<Outcome> {
        let label = |entry: &Entry| {
            let mut outcome = entry.outcome().clone();
            if let Entry::Earlier(_) = entry {
                outcome.name += " (earlier)";
            }
            outcome
        };
        self.entries.iter().map(label).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::step::Count;

    fn passed(name: &str) -> Outcome {
        Outcome {
            name: name.to_owned(),
            is_required: false,
            verdict: Verdict::Passed,
            count: Some(Count {
                passed: 7,
                ..Count::default()
            }),
            skips: Vec::new(),
            time: Duration::from_secs(90),
        }
    }

    fn failed(name: &str) -> Outcome {
        let verdict = Verdict::Failed {
            cause: "1 failed".to_owned(),
            log: "logs/flux.log".into(),
        };
        Outcome {
            verdict,
            ..passed(name)
        }
    }

    /// A summary in which one part has passed in an earlier attempt.
    fn summary(current: Vec<Outcome>, unselected: usize) -> Summary {
        let mut entries = vec![Entry::Earlier(passed("faults"))];
        entries.extend(current.into_iter().map(Entry::Current));
        Summary {
            entries,
            subject: "commit abc".to_owned(),
            unselected,
        }
    }

    #[test]
    fn the_table_has_earlier_results_and_the_reasons_of_skips() {
        let summary = summary(vec![failed("flux"), Outcome::skipped("node", "needs root")], 0);
        let expected = "
part                                 result   passed  failed skipped     time
faults (earlier)                     ok            7       0       0     90 s
flux                                 FAILED        7       1       0     90 s
node                                 skipped       0       0       1      0 s
SKIPPED node: needs root

Total time: 3 min, including earlier attempts.
14 passed, 1 failed, 1 skipped";
        assert_eq!(summary.table(), expected);
    }

    #[test]
    fn only_a_complete_check_passes() {
        assert_eq!(
            summary(vec![passed("flux")], 0).conclusion().unwrap(),
            "The release check passed for commit abc: all 2 parts."
        );

        let partial = summary(vec![passed("flux")], 3).conclusion().unwrap();
        assert!(
            partial.ends_with("not a complete release check: it covers 2 of 5 parts."),
            "{partial}"
        );
    }

    #[test]
    fn a_skipped_part_makes_the_check_incomplete() {
        for unselected in [0, 3] {
            let summary = summary(vec![Outcome::skipped("node", "needs root")], unselected);
            let error = summary.conclusion().unwrap_err().to_string();
            assert!(
                error.contains("is incomplete for commit abc: 1 of 2 parts"),
                "{error}"
            );
        }
    }

    #[test]
    fn a_failure_ends_with_its_cause_and_its_log() {
        let summary = summary(vec![failed("flux"), Outcome::skipped("node", "needs root")], 0);
        assert_eq!(
            summary.conclusion().unwrap_err().to_string(),
            "the release check failed for commit abc: 1 of 3 parts failed\n\nflux: 1 failed\nThe log is in logs/flux.log"
        );
    }
}
