//! Divides the tests that need a cluster into shards, because all of them take over an hour on two cores.

use std::process::Command;

use anyhow::Result;
use ashlar_testkit::{layout, process};

use crate::step::{self, Count};

pub(crate) const SHARDS: u8 = 3;

/// The tests with a real Git host and a real browser are in every shard.
const IN_EVERY_SHARD: [&str; 3] = ["pull_requests::gitea::", "console::hosted::", "console::local::"];

/// The cluster tests of one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shard {
    All,
    /// From 1 to [`SHARDS`].
    Only(u8),
}

impl Shard {
    /// The shard that the current commit selects, so that a repeated run has the same tests.
    pub(crate) fn of_commit() -> Self {
        let mut git = Command::new("git");
        let commit = process::output(git.current_dir(layout::root()).args(["rev-parse", "HEAD"]));
        let byte = commit
            .ok()
            .and_then(|commit| u8::from_str_radix(commit.get(..2)?, 16).ok());
        Self::Only(byte.unwrap_or(0) % SHARDS + 1)
    }

    /// Whether the shard has the test at `index` of a list.
    pub(crate) fn contains(self, index: usize) -> bool {
        match self {
            Self::All => true,
            Self::Only(shard) => index % usize::from(SHARDS) + 1 == usize::from(shard),
        }
    }

    /// Runs `tests` without those that `divided` lists and that belong to other shards. They count as skipped.
    pub(crate) fn run(self, mut tests: Command, mut divided: Command) -> Result<Count> {
        if self == Self::All {
            return step::counted(tests);
        }
        let list = process::output(divided.args(["--list", "--format=terse"]))?;
        let names = Vec::from_iter(list.lines().filter_map(|line| line.strip_suffix(": test")));
        let omitted = self.omitted(&names);
        tests.args(omitted.iter().flat_map(|name| ["--skip", name]));
        let mut count = step::counted(tests)?;
        count.skipped += omitted.len() as u64;
        Ok(count)
    }

    fn omitted<'a>(self, names: &[&'a str]) -> Vec<&'a str> {
        // `--skip` matches substrings, so it would also omit a test with a longer name.
        let is_unique = |name: &str| names.iter().filter(|other| other.contains(name)).count() == 1;
        let is_required = |name: &str| IN_EVERY_SHARD.iter().any(|prefix| name.starts_with(prefix));
        let indexed = names.iter().copied().enumerate();
        indexed
            .filter(|(index, name)| !self.contains(*index) && is_unique(name) && !is_required(name))
            .map(|(_, name)| name)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_test_is_in_a_shard() {
        let names = ["a::x", "a::x_too", "a::y", "b::x", "console::hosted::x", "c::z"];
        let selected = |shard: Shard| {
            let omitted = shard.omitted(&names);
            let runs = |name: &&str| !omitted.iter().any(|skip| name.contains(skip));
            Vec::from_iter(names.into_iter().filter(runs))
        };
        assert_eq!(selected(Shard::Only(1)), ["a::x", "b::x", "console::hosted::x"]);
        assert_eq!(
            selected(Shard::Only(2)),
            ["a::x", "a::x_too", "console::hosted::x"]
        );
        assert_eq!(
            selected(Shard::Only(3)),
            ["a::x", "a::y", "console::hosted::x", "c::z"]
        );
        assert_eq!(selected(Shard::All), names);
    }
}
