//! Requires a test that CI runs for every guarantee, stored format and access rule.
//!
//! The promises are read from the files that define them, so a new one is a violation until it has a test. A comment above a
//! test's attributes links the test to its promises: `// Guards: guarantee a-rejection-lasts, format v11/checks`.

mod admission;
mod catalog;
mod console;
mod guards;
mod promise;
#[cfg(test)]
mod tests;
mod violation;

use std::fmt;

use anyhow::Result;

use self::catalog::Catalog;
use self::guards::Guard;
use self::promise::{Definition, Promise};
use self::violation::{Problem, Violation};
use super::rust_tests::{Sources, Status};

/// Every promise, and the tests that guard it. `Display` lists them.
pub(super) struct Coverage {
    catalog: Catalog,
    guards: Vec<Guard>,
    /// The comments that could not be read as links.
    invalid_links: Vec<Violation>,
}

impl Coverage {
    /// `paths` lists every file in the repository, including binary files.
    pub(super) fn read(sources: &Sources<'_>, paths: &[String]) -> Result<Self> {
        let catalog = Catalog::read(sources.files, paths)?;
        let (guards, invalid_links) = guards::read(sources)?;

        Ok(Self {
            catalog,
            guards,
            invalid_links,
        })
    }

    /// Returns one message for each invalid definition or link, and for each promise that no test guards in CI.
    pub(super) fn violations(&self) -> Vec<String> {
        let unknown = self.guards.iter().filter_map(|guard| self.check_guard(guard));
        let definitions = self.catalog.definitions.iter();
        let unguarded = definitions.filter_map(|definition| self.check_definition(definition));

        let mut violations = self.catalog.violations.clone();
        violations.extend(self.invalid_links.clone());
        violations.extend(unknown);
        violations.extend(unguarded);

        violations.iter().map(Violation::to_string).collect()
    }

    fn check_guard(&self, guard: &Guard) -> Option<Violation> {
        if self.catalog.find(&guard.promise).is_some() {
            return None;
        }

        Some(Problem::UnknownPromise(guard.promise.clone()).at(guard.place.clone()))
    }

    fn check_definition(&self, definition: &Definition) -> Option<Violation> {
        let guards = self.guards_of(&definition.promise);
        if guards.iter().any(|guard| guard.test.status == Status::Runs) {
            return None;
        }

        let promise = definition.promise.clone();
        let problem = if guards.is_empty() {
            Problem::NoTest(promise)
        } else {
            let tests = guards.iter().map(ToString::to_string).collect();
            Problem::NoTestInCi { promise, tests }
        };

        Some(problem.at(definition.place.clone()))
    }

    fn guards_of(&self, promise: &Promise) -> Vec<&Guard> {
        let guards = self.guards.iter();

        guards.filter(|guard| guard.promise == *promise).collect()
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for Definition { promise, place } in &self.catalog.definitions {
            writeln!(formatter, "{promise} ({place})")?;

            let guards = self.guards_of(promise);
            if guards.is_empty() {
                writeln!(formatter, "    no test")?;
            }
            for guard in guards {
                writeln!(formatter, "    {guard}")?;
            }
        }

        Ok(())
    }
}
