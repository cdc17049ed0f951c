//! Runs fake parts in a temporary repository.

use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, SystemTime};

use anyhow::bail;
use ashlar_testkit::process;
use tempfile::TempDir;

use super::*;
use crate::step::Count;

const ALL: [&str; 4] = [BUILD, "stories", "faults", "comparison"];
const NONE: [&str; 0] = [];

/// A repository with a build, two parts that need the binary, and one that does not.
struct Checkout {
    directory: TempDir,
    results: Results,
    parts: [Part; 4],
}

/// The observations of one attempt.
struct Report {
    executed: Vec<&'static str>,
    entries: Vec<Entry>,
}

impl Report {
    fn verdicts(&self) -> Vec<&str> {
        let verdicts = self.entries.iter().map(|entry| &entry.outcome().verdict);
        verdicts.map(Verdict::label).collect()
    }
}

impl Checkout {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let part = |name, work| Part {
            name,
            description: "",
            work,
        };
        let checkout = Self {
            results: Results::open(&directory.path().join("target")).unwrap(),
            directory,
            parts: [
                part(BUILD, Work::Build),
                part("stories", Work::Campaign("stories --seed 1".to_owned())),
                part("faults", Work::Campaign("faults".to_owned())),
                part("comparison", Work::Functions),
            ],
        };

        checkout.write(".gitignore", "/target");
        checkout.write("README.md", "");
        checkout.write("main.rs", "first");
        checkout.git("init");
        checkout.git("add --all");
        checkout.git("commit --message first");
        checkout
    }

    /// A checkout in which every part has passed.
    fn passed() -> Self {
        let checkout = Self::new();
        assert_eq!(checkout.resume(), ALL);
        checkout
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
    }

    fn git(&self, arguments: &str) {
        let mut git = Command::new("git");
        git.current_dir(self.directory.path());
        git.env("GIT_CONFIG_GLOBAL", "/dev/null");
        git.args(["-c", "user.name=Test", "-c", "user.email=test@example.com"]);
        process::output(git.args(arguments.split(' '))).unwrap();
    }

    /// Runs an attempt, in which `behaviour` returns the outcome of each part. The binary is a copy of `main.rs`.
    fn attempt(&self, behaviour: impl Fn(&str) -> Result<Outcome>) -> Result<Report> {
        let mut executed = Vec::new();
        let attempt = Attempt::start(self.directory.path(), &self.results)?;

        let entries = attempt.run(&self.parts.each_ref(), |part, _| {
            executed.push(part.name);
            let outcome = behaviour(part.name)?;
            if part.work == Work::Build && outcome.verdict == Verdict::Passed {
                fs::copy(self.path("main.rs"), self.results.binary())?;
            }
            Ok(outcome)
        })?;
        Ok(Report { executed, entries })
    }

    /// Runs an attempt in which `outcome` is the result of its part, and the other parts pass.
    fn attempt_with(&self, outcome: &Outcome) -> Report {
        let behaviour = |name: &str| {
            if name == outcome.name {
                return Ok(outcome.clone());
            }
            Ok(passed(name))
        };
        self.attempt(behaviour).unwrap()
    }

    /// Runs an attempt in which every part passes, and returns the parts that ran.
    fn resume(&self) -> Vec<&'static str> {
        let report = self.attempt(|name| Ok(passed(name))).unwrap();
        assert_eq!(report.verdicts(), ["ok"; 4]);
        report.executed
    }
}

/// The outcome of a part with one inconclusive case.
fn passed(name: &str) -> Outcome {
    Outcome {
        name: name.to_owned(),
        is_required: false,
        verdict: Verdict::Passed,
        count: Some(Count {
            passed: 7,
            failed: 0,
            skipped: 1,
        }),
        skips: Vec::new(),
        time: Duration::from_secs(90),
    }
}

fn failed(name: &str) -> Outcome {
    let verdict = Verdict::Failed {
        cause: "1 failed".to_owned(),
        log: "part.log".into(),
    };
    Outcome {
        verdict,
        ..passed(name)
    }
}

#[test]
fn an_interrupted_check_resumes_with_the_earlier_results() {
    let checkout = Checkout::new();
    let interrupted = checkout.attempt(|name| match name {
        "faults" => bail!("interrupted"),
        _ => Ok(passed(name)),
    });
    assert!(interrupted.is_err());

    let report = checkout.attempt(|name| Ok(passed(name))).unwrap();
    assert_eq!(report.executed, ["faults", "comparison"]);
    let Entry::Earlier(stories) = &report.entries[1] else {
        panic!("the stories have no earlier result");
    };
    assert_eq!(stories.count, passed("stories").count);
    assert_eq!(stories.time, passed("stories").time);

    assert_eq!(checkout.resume(), NONE);
}

#[test]
fn failed_and_skipped_parts_stop_nothing_and_are_repeated() {
    let with_skipped_test = Outcome {
        skips: vec!["SKIPPED test: needs a network namespace".to_owned()],
        ..passed("stories")
    };

    for (outcome, verdict) in [
        (failed("stories"), "FAILED"),
        (Outcome::skipped("stories", "needs root"), "skipped"),
        (with_skipped_test, "skipped"),
    ] {
        let checkout = Checkout::new();
        assert_eq!(
            checkout.attempt_with(&outcome).verdicts(),
            ["ok", verdict, "ok", "ok"]
        );
        assert_eq!(checkout.resume(), ["stories"]);
    }
}

#[test]
fn the_binary_of_other_code_is_not_tested_after_a_failed_build() {
    let checkout = Checkout::passed();
    checkout.write("main.rs", "second");

    let report = checkout.attempt_with(&failed(BUILD));
    assert_eq!(report.executed, [BUILD, "comparison"]);
    assert_eq!(report.verdicts(), ["FAILED", "skipped", "skipped", "ok"]);
}

#[test]
fn no_result_counts_for_other_code() {
    let changes: [fn(&Checkout); 6] = [
        |checkout| checkout.git("commit --allow-empty --message second"),
        |checkout| checkout.write("main.rs", "second"),
        |checkout| checkout.write("untracked.rs", ""),
        |checkout| fs::remove_file(checkout.path("README.md")).unwrap(),
        |checkout| symlink("missing", checkout.path("link")).unwrap(),
        |checkout| fs::set_permissions(checkout.path("main.rs"), fs::Permissions::from_mode(0o755)).unwrap(),
    ];

    for change in changes {
        let checkout = Checkout::passed();
        change(&checkout);
        assert_eq!(checkout.resume(), ALL);
    }
}

#[test]
fn results_count_for_the_same_uncommitted_changes_only() {
    let checkout = Checkout::new();
    checkout.write("main.rs", "second");
    assert_eq!(checkout.resume(), ALL);

    let attempt = Attempt::start(checkout.directory.path(), &checkout.results).unwrap();
    assert!(attempt.subject().ends_with(" with uncommitted changes"));

    checkout.write("main.rs", "second");
    checkout.write("target/ignored", "");
    assert_eq!(checkout.resume(), NONE);

    checkout.git("restore main.rs");
    assert_eq!(checkout.resume(), ALL);
}

#[test]
fn other_options_repeat_the_parts_that_use_them() {
    let mut checkout = Checkout::passed();
    checkout.parts[1].work = Work::Campaign("stories --seed 2".to_owned());
    assert_eq!(checkout.resume(), ["stories"]);
}

#[test]
fn an_edit_during_a_part_stops_the_attempt_even_if_it_is_reverted() {
    let checkout = Checkout::new();
    let report = checkout.attempt(|name| {
        if name == "stories" {
            File::open(checkout.path("main.rs"))?.set_modified(SystemTime::UNIX_EPOCH)?;
        }
        Ok(passed(name))
    });

    let report = report.unwrap();
    assert_eq!(report.executed, [BUILD, "stories"]);
    assert_eq!(report.verdicts(), ["ok", "skipped", "skipped", "skipped"]);
    assert_eq!(
        report.entries[1].outcome().skips,
        ["SKIPPED stories: the checkout changed while it ran: main.rs"]
    );
    assert_eq!(checkout.resume(), ["stories", "faults", "comparison"]);
}

#[test]
fn a_failure_is_reported_although_the_checkout_changed() {
    let checkout = Checkout::new();
    let report = checkout.attempt(|name| {
        checkout.git("commit --allow-empty --message second");
        checkout.write("found", "");
        Ok(failed(name))
    });

    let expected = Verdict::Failed {
        cause: "1 failed\n  the checkout changed while it ran: HEAD, found".to_owned(),
        log: "part.log".into(),
    };
    assert_eq!(report.unwrap().entries[0].outcome().verdict, expected);
}

#[test]
fn a_corrupt_or_discarded_result_repeats_only_its_part() {
    let checkout = Checkout::passed();
    let valid = fs::read_to_string(checkout.path("target/faults.json")).unwrap();
    let of_another_part = fs::read_to_string(checkout.path("target/stories.json")).unwrap();

    for text in ["", "{}", &valid[..valid.len() / 2], &of_another_part] {
        checkout.write("target/faults.json", text);
        assert_eq!(checkout.resume(), ["faults"]);
    }

    checkout.results.discard("faults").unwrap();
    checkout.results.discard("faults").unwrap();
    assert_eq!(checkout.resume(), ["faults"]);
}

#[test]
fn a_missing_or_altered_binary_is_built_again() {
    let checkout = Checkout::passed();

    fs::remove_file(checkout.results.binary()).unwrap();
    assert_eq!(checkout.resume(), [BUILD]);

    checkout.write("target/ashlar", "truncated");
    assert_eq!(checkout.resume(), [BUILD]);
}

#[test]
fn a_different_binary_repeats_the_parts_that_test_it() {
    let checkout = Checkout::passed();
    checkout.write("target/ashlar", "from another linker");

    let attempt = Attempt::start(checkout.directory.path(), &checkout.results).unwrap();
    let mut executed = Vec::new();
    let execute = |part: &Part, _: &str| {
        executed.push(part.name);
        Ok(passed(part.name))
    };
    attempt.run(&checkout.parts.each_ref(), execute).unwrap();
    assert_eq!(executed, [BUILD, "stories", "faults"]);
}

#[test]
fn a_concurrent_check_is_rejected() {
    let checkout = Checkout::new();
    let error = Results::open(&checkout.path("target")).err().unwrap();
    assert!(
        error.to_string().starts_with("another release check is using"),
        "{error}"
    );
}
