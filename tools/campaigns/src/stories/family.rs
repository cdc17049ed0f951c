//! The families of stories, and the file format that they share: one event per line.

use anyhow::Result;
use clap::ValueEnum;

use super::outcome::Outcome;
use super::stage::Environment;
use super::{event, fleet, judge, play, review};

/// Each family has its own events, generator, stage and judge.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Family {
    /// One Workspace: approvals, drift, Operations and failures.
    Single,
    /// Up to five Workspaces: dependencies, renames, keys, restores and deletions.
    Fleet,
    /// Two Workspaces, a Git host and a Notifier: pull requests, outages and notifications.
    Review,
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
    pub(super) const ALL: [Self; 3] = [Self::Single, Self::Fleet, Self::Review];

    /// The family of a random story, unless the user selects one.
    pub(super) fn of_seed(seed: u64) -> Self {
        if seed.is_multiple_of(2) {
            Self::Fleet
        } else {
            Self::Single
        }
    }

    /// The first line of a story file.
    pub(super) fn header(self) -> Option<&'static str> {
        match self {
            Self::Single => None,
            Self::Fleet => Some(fleet::HEADER),
            Self::Review => Some(review::HEADER),
        }
    }

    /// The length of a random story. In a review story, one event can cause several plans.
    pub(super) fn default_events(self) -> usize {
        match self {
            Self::Single | Self::Fleet => 25,
            Self::Review => 14,
        }
    }

    /// The first words of all events.
    pub(super) fn kinds(self) -> Vec<String> {
        match self {
            Self::Single => event::kinds(),
            Self::Fleet => fleet::kinds(),
            Self::Review => review::kinds(),
        }
    }

    /// The numbers and titles of the promises that the family's judge checks, in the order of its verdicts.
    pub(super) fn promises(self) -> Vec<(usize, &'static str)> {
        match self {
            Self::Single => judge::RULES.map(|(promise, title, _)| (promise, title)).to_vec(),
            Self::Fleet => fleet::promises(),
            Self::Review => review::promises(),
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
            Self::Review => review::play(environment, story, is_ended),
        }
    }
}

/// Parses a story file, in which `#` starts a comment. Its first line names the family, except in a single story.
pub(super) fn parse(text: &str) -> Result<(Family, Vec<String>)> {
    let lines = text.lines().filter_map(|line| line.split('#').next());
    let mut lines = lines.map(str::trim).filter(|line| !line.is_empty()).peekable();
    let first = lines.peek().copied();
    let named = Family::ALL.into_iter().find(|family| family.header() == first);
    let family = named.unwrap_or(Family::Single);
    let lines = lines.skip(usize::from(family.header().is_some()));
    let lines = Vec::from_iter(lines.map(str::to_owned));
    for line in &lines {
        match family {
            Family::Single => event::Line::parse(line).map(drop)?,
            Family::Fleet => fleet::validate(line)?,
            Family::Review => review::validate(line)?,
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
    fn only_the_first_line_is_a_header() {
        let (family, lines) = parse("review\nopen update app\nreview 1\n").unwrap();
        assert_eq!(family, Family::Review);
        assert_eq!(lines, ["open update app", "review 1"]);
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
