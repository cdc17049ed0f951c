//! Reads the comments that link tests to promises.

use std::fmt;

use anyhow::Result;

use super::promise::{Place, Promise};
use super::violation::{Problem, Violation};
use crate::repository::tidy::rust_tests::{self, Sources, Status, Test};

const PREFIX: &str = "// Guards: ";

/// A link from one test to one promise.
pub(super) struct Guard {
    pub(super) promise: Promise,
    pub(super) test: Test,
    /// The line of the comment.
    pub(super) place: Place,
}

impl fmt::Display for Guard {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let note = match self.test.status {
            Status::Runs => "",
            Status::Ignored => " (ignored)",
            Status::NotCompiled => {
                " (excluded by `cfg`, or not reached from a test target by plain `mod` items)"
            }
        };

        write!(formatter, "{} {}{note}", self.place, self.test.name)
    }
}

/// Returns the links of all Rust files, and a violation for each comment that is malformed or belongs to no test.
pub(super) fn read(sources: &Sources<'_>) -> Result<(Vec<Guard>, Vec<Violation>)> {
    let mut guards = Vec::new();
    let mut violations = Vec::new();

    for (path, text) in sources.files.iter().filter(|(path, _)| path.ends_with(".rs")) {
        let comments = Vec::from_iter((1..).zip(text.lines()).filter(|(_, line)| resembles_link(line)));
        if comments.is_empty() {
            continue;
        }

        let tests = rust_tests::find(sources, path)?;
        for &(number, comment) in &comments {
            let place = Place::line(path, number);
            let Some(list) = comment.trim_start().strip_prefix(PREFIX) else {
                violations.push(Problem::MalformedLink.at(place));
                continue;
            };
            let Some(test) = test_below(number, &comments, &tests) else {
                violations.push(Problem::DetachedLink.at(place));
                continue;
            };

            for item in list.split(',').map(str::trim) {
                let place = place.clone();
                match Promise::parse(item) {
                    Some(promise) => guards.push(Guard {
                        promise,
                        test: test.clone(),
                        place,
                    }),
                    None => violations.push(Problem::MalformedPromise(item.to_owned()).at(place)),
                }
            }
        }
    }

    Ok((guards, violations))
}

/// Also matches near misses, such as a doc comment, so that they are reported.
fn resembles_link(line: &str) -> bool {
    let Some(comment) = line.trim_start().strip_prefix("//") else {
        return false;
    };
    let Some((label, _)) = comment.split_once(':') else {
        return false;
    };

    let label = label.trim_matches(['/', '!', ' ']);
    label.eq_ignore_ascii_case("guards") || label.eq_ignore_ascii_case("guard")
}

/// The test whose attribute follows the line `number`, with only further links in between.
fn test_below<'a>(number: usize, comments: &[(usize, &str)], tests: &'a [Test]) -> Option<&'a Test> {
    let is_link = |line: &usize| comments.iter().any(|(number, _)| number == line);
    let next = (number..).find(|line| !is_link(line))?;

    tests.iter().find(|test| test.attribute_lines.contains(&next))
}
