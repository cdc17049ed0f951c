//! The two families of stories, and the file format that they share: one event per line.

use anyhow::Result;
use clap::ValueEnum;

use super::outcome::Outcome;
use super::stage::Environment;
use super::{event, fleet, judge, play};

/// Each family has its own events, generator, stage and judge.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Family {
    /// One Workspace: approvals, drift, Operations and failures.
    Single,
    /// Up to five Workspaces: dependencies, renames, keys, restores and deletions.
    Fleet,
}

pub(super) enum Story<'a> {
    /// `events` counts those that take effect.
    Random {
        seed: u64,
        events: usize,
        excluded: &'a [String],
    },
    Written(Vec<String>),
}

impl Family {
    pub(super) const ALL: [Self; 2] = [Self::Single, Self::Fleet];

    /// The family of a random story, unless the user selects one.
    pub(super) fn of_seed(seed: u64) -> Self {
        if seed.is_multiple_of(2) {
            Self::Fleet
        } else {
            Self::Single
        }
    }

    /// The first words of all events.
    pub(super) fn kinds(self) -> Vec<String> {
        match self {
            Self::Single => event::kinds(),
            Self::Fleet => fleet::kinds(),
        }
    }

    /// The numbers and titles of the promises that the family's judge checks, in the order of its verdicts.
    pub(super) fn promises(self) -> Vec<(usize, &'static str)> {
        match self {
            Self::Single => judge::RULES.map(|(promise, title, _)| (promise, title)).to_vec(),
            Self::Fleet => fleet::promises(),
        }
    }

    /// Without `is_ended`, the story stops after its last event, and convergence is not checked.
    pub(super) fn play(
        self,
        environment: &Environment<'_>,
        story: &Story<'_>,
        is_ended: bool,
    ) -> Result<Outcome> {
        match self {
            Self::Single => play::play(environment, story, is_ended),
            Self::Fleet => fleet::play(environment, story, is_ended),
        }
    }
}

/// Parses a story file, in which `#` starts a comment. The first line of a fleet story is `fleet`.
pub(super) fn parse(text: &str) -> Result<(Family, Vec<String>)> {
    let lines = text.lines().filter_map(|line| line.split('#').next());
    let mut lines = lines.map(str::trim).filter(|line| !line.is_empty()).peekable();
    let family = match lines.next_if_eq(&fleet::HEADER) {
        Some(_) => Family::Fleet,
        None => Family::Single,
    };
    let lines = Vec::from_iter(lines.map(str::to_owned));
    for line in &lines {
        match family {
            Family::Single => event::Line::parse(line).map(drop)?,
            Family::Fleet => fleet::validate(line)?,
        }
    }
    Ok((family, lines))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_story_has_one_event_per_line() {
        let (family, lines) = parse("# Title\n\nmode plan-only  # why\nremove a\n").unwrap();
        assert_eq!(family, Family::Single);
        assert_eq!(lines, ["mode plan-only", "remove a"]);
        assert_eq!(parse("remove").unwrap_err().to_string(), "invalid event `remove`");
    }

    #[test]
    fn the_first_line_selects_the_events_of_a_fleet() {
        let (family, lines) = parse("# Title\nfleet # why\nadd net\nrename net\n").unwrap();
        assert_eq!(family, Family::Fleet);
        assert_eq!(lines, ["add net", "rename net"]);
        assert!(parse("rename net").is_err() && parse("fleet\nremove a").is_err());
    }

    #[test]
    fn each_documented_promise_has_a_rule() {
        let page = include_str!("../../../../docs/guarantees.md");
        let documented = page.lines().filter_map(|line| {
            let (number, text) = line.split_once(". **")?;
            Some((number.parse::<usize>().ok()?, text.split_once(".**")?.0))
        });
        let checked = BTreeSet::from_iter(Family::ALL.into_iter().flat_map(Family::promises));
        assert_eq!(Vec::from_iter(documented), Vec::from_iter(checked));
    }
}
