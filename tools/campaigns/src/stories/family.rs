//! The families of stories, and the file format that they share: one event per line.

use anyhow::Result;
use clap::ValueEnum;

use super::driver::Story;
use super::environment::Environment;
use super::outcome::Outcome;
use super::{fleet, mixed, production, review, single};

/// Each family has its own events, weights, stage and judge.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Family {
    /// One Workspace: approvals, drift, Operations and failures.
    Single,
    /// Up to five Workspaces: dependencies, renames, keys, restores and deletions.
    Fleet,
    /// Two Workspaces, a Git host and a Notifier: pull requests, outages and notifications.
    Review,
    /// Pull requests, dependencies, windows and files together, replayed with detours.
    Mixed,
    /// Three Workspaces under the production values: reused Jobs that are killed, quotas, and two-person approval.
    Production,
}

/// The settings and entry points of a family, independent of its types.
pub(super) struct Definition {
    /// The first line of a story file.
    pub(super) header: Option<&'static str>,
    /// The default length of a random story.
    pub(super) events: usize,
    pub(super) chart_values: &'static [&'static str],
    pub(super) needs_controller_manager: bool,
    /// Runs once, before the first story.
    pub(super) prepare: fn(&mut Environment<'_>) -> Result<()>,
    /// The first words of all events.
    pub(super) kinds: fn() -> Vec<String>,
    /// Fails if a line is not an event of the family.
    pub(super) validate: fn(&str) -> Result<()>,
    /// The numbers and titles of the promises that the judge checks, in the order of its verdicts.
    pub(super) promises: fn() -> Vec<(usize, &'static str)>,
    /// Creates a stage, and passes it to the driver. See [`Family::play`].
    pub(super) play: fn(&Environment<'_>, &Story<'_>, bool) -> Result<Outcome>,
}

impl Family {
    pub(super) const ALL: [Self; 5] = [
        Self::Single,
        Self::Fleet,
        Self::Review,
        Self::Mixed,
        Self::Production,
    ];

    /// The family of a random story, unless the user selects one.
    pub(super) fn of_seed(seed: u64) -> Self {
        match seed % 5 {
            1 => Self::Single,
            2 => Self::Fleet,
            4 => Self::Review,
            _ if seed % 10 == 8 => Self::Production,
            _ => Self::Mixed,
        }
    }

    pub(super) fn definition(self) -> Definition {
        match self {
            Self::Single => single::DEFINITION,
            Self::Fleet => fleet::DEFINITION,
            Self::Review => review::DEFINITION,
            Self::Mixed => mixed::DEFINITION,
            Self::Production => production::DEFINITION,
        }
    }

    pub(super) fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// Without `with_repairs`, the story stops after its last event, and convergence is not checked.
    pub(super) fn play(
        self,
        environment: &Environment<'_>,
        story: &Story<'_>,
        with_repairs: bool,
    ) -> Result<Outcome> {
        (self.definition().play)(environment, story, with_repairs)
    }
}

/// Parses a story file, in which `#` starts a comment. Its first line names the family, except in a single story.
pub(super) fn parse(text: &str) -> Result<(Family, Vec<String>)> {
    let lines = text.lines().filter_map(|line| line.split('#').next());
    let mut lines = lines.map(str::trim).filter(|line| !line.is_empty()).peekable();
    let first = lines.peek().copied();
    let named = Family::ALL
        .into_iter()
        .find(|family| family.definition().header == first);
    let family = named.unwrap_or(Family::Single);
    let lines = lines.skip(usize::from(family.definition().header.is_some()));
    let lines = Vec::from_iter(lines.map(str::to_owned));
    lines
        .iter()
        .try_for_each(|line| (family.definition().validate)(line))?;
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
    fn only_single_and_production_stories_have_users() {
        assert!(parse("production\napprove a --as bob").is_ok());
        assert!(parse("approve --as bob").is_ok());
        assert!(parse("fleet\napprove net --as bob").is_err());
        assert!(parse("review\napprove net --as bob").is_err());
    }

    #[test]
    fn only_the_first_line_is_a_header() {
        let (family, lines) = parse("review\nopen update app\nreview 1\n").unwrap();
        assert_eq!(family, Family::Review);
        assert_eq!(lines, ["open update app", "review 1"]);
    }

    #[test]
    fn consecutive_seeds_cover_all_families() {
        let families = Vec::from_iter((1003..1013).map(Family::of_seed));
        assert!(Family::ALL.iter().all(|family| families.contains(family)));
    }

    #[test]
    fn each_documented_promise_has_a_rule() {
        let page = include_str!("../../../../docs/reference/guarantees.md");
        let documented = page.lines().filter_map(|line| {
            let (number, text) = line.split_once(". **")?;
            Some((number.parse::<usize>().ok()?, text.split_once(".**")?.0))
        });
        let promises = Family::ALL.map(|family| (family.definition().promises)());
        let checked = BTreeSet::from_iter(promises.concat());
        assert_eq!(Vec::from_iter(documented), Vec::from_iter(checked));
    }
}
