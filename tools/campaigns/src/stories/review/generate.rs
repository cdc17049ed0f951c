//! Chooses random events that apply to the situation. Pure.
//!
//! A story is short, so it mostly moves pull requests towards their merge, and concentrates on two kinds of disruption.

use std::collections::BTreeSet;

use anyhow::{Result, bail};

use super::event::{Event, Line};
use super::setup::State;
use super::situation::Situation;
use crate::stories::dice::Dice;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    /// Always in focus.
    Work,
    Host,
    Git,
    Receiver,
    Provider,
    Gate,
    Operator,
}

/// The host is listed twice, to be chosen more often.
const OPTIONAL_TOPICS: [Topic; 7] = [
    Topic::Host,
    Topic::Host,
    Topic::Git,
    Topic::Receiver,
    Topic::Provider,
    Topic::Gate,
    Topic::Operator,
];
/// The factor for the weights of a story's topics.
const FOCUS: usize = 8;
const APPROVAL_POLICIES: [Option<&str>; 6] = [
    None,
    Some("manual app"),
    Some("manual app"),
    Some("manual app net"),
    Some("manual app --reviews"),
    Some("manual app net --reviews"),
];
const EDITS: &str = "module|module|readme|update app|update app|update net|remove app|remove net|add app|add app|add net|add net";
/// The number of attempts to fill in a template so that its event applies.
const FILLS: usize = 6;

/// Each event with its topic and weight. `a|b` is a choice, and [`Generator::fill`] replaces the words in capitals. A weight
/// counts only if the event applies. The events that end a disruption belong to `Work`, so that no story is stuck for long.
#[rustfmt::skip]
fn options(now: &Situation, last: &Event) -> Vec<(Topic, usize, &'static str)> {
    use Topic::{Gate, Git, Host, Operator, Provider, Receiver, Work};
    let setup = &now.setup;
    let when = |condition: bool, weight: usize| if condition { weight } else { 0 };
    let open = setup.requests.values().filter(|request| request.state == State::Open).count();
    let has_conflict = setup.requests.keys().any(|number| setup.has_conflict(*number));
    let is_previewed = matches!(last, Event::Open { .. } | Event::Push { .. } | Event::Rebase { .. });
    let needs_decision = is_previewed && !setup.manual.is_empty();
    let is_decided = matches!(last, Event::ApprovePreview { .. } | Event::Review { .. } | Event::RejectPreview { .. });
    vec![
        // Each open pull request is previewed again after every apply, so there are at most two.
        (Work, when(open == 0, 60) + when(open == 1, 6), "open EDIT"),
        (Work, 8, "push NUMBER EDIT"),
        (Work, 2 + when(has_conflict, 25), "rebase NUMBER"),
        (Work, 3 + when(is_decided, 10), "close NUMBER"),
        (Work, when(open < 2, 2) + when(matches!(last, Event::Close { .. }), 90), "reopen NUMBER"),
        (Work, 18 + when(is_decided, 35), "merge NUMBER --squash|"),
        (Work, 5, "commit EDIT"),

        (Work, when(!is_decided, 6) + when(needs_decision, 45), "approve-preview NUMBER app|||"),
        (Work, when(!is_decided, 8) + when(needs_decision, 70), "review NUMBER"),
        (Gate, 6, "reject-preview NUMBER app|net"),
        (Work, 14, "approve app|net"),

        (Work, 2 + when(is_decided, 6), "drift app|app|net"),
        (Work, 1 + when(matches!(last, Event::Drift { .. } | Event::Fail { .. }), 20), "reconcile app|net"),
        (Gate, 9, "deny"),
        (Work, 5, "allow"),
        (Gate, 4, "suspend app|net"),
        (Work, 12, "resume app|net"),
        (Provider, 10, "fail plan|apply"),
        (Work, 12, "repair"),

        (Host, 10, "host-down 503|rate-limit"),
        (Work, 18, "host-up"),
        (Host, when(*last != Event::LoseResponse, 4), "lose-response"),
        (Git, 10, "git-down"),
        (Work, 20, "git-up"),
        (Receiver, 14, "receiver-down 500|410|drop"),
        (Work, 8, "receiver-up"),
        (Operator, 5, "restart"),
        (Operator, 5, "kill"),
    ]
}

pub(super) struct Generator<'a> {
    dice: Dice,
    topics: BTreeSet<Topic>,
    /// The kinds of events to leave out.
    excluded: &'a [String],
}

impl<'a> Generator<'a> {
    pub(super) fn new(seed: u64, excluded: &'a [String]) -> Self {
        let mut dice = Dice::new(seed);
        let mut topics = BTreeSet::from([Topic::Work]);
        for _ in 0..2 {
            topics.insert(OPTIONAL_TOPICS[dice.below(OPTIONAL_TOPICS.len())]);
        }
        Self {
            dice,
            topics,
            excluded,
        }
    }

    /// The line that follows `create`, unless both Workspaces stay under `Auto`.
    pub(super) fn approval_policies(&mut self) -> Option<&'static str> {
        let line = self.choose(&APPROVAL_POLICIES).flatten();
        line.filter(|line| self.is_included(line))
    }

    /// `last` is the previous event.
    pub(super) fn next(&mut self, now: &Situation, last: &Event) -> Result<Line> {
        let mut templates: Vec<&'static str> = Vec::new();
        for (topic, weight, template) in options(now, last) {
            if self.is_included(template) {
                let factor = if self.topics.contains(&topic) { FOCUS } else { 1 };
                templates.extend(std::iter::repeat_n(template, weight * factor));
            }
        }
        // Parsing takes most of the time, so no text is tried twice.
        let mut tried = BTreeSet::new();
        while let Some(template) = self.choose(&templates) {
            for _ in 0..FILLS {
                let words: Option<Vec<String>> =
                    template.split(' ').map(|word| self.fill(word, now)).collect();
                if let Some(text) = words.map(|words| words.join(" "))
                    && tried.insert(text.clone())
                {
                    let line = Line::parse(&text)?;
                    if now.after(&line.event).is_some() {
                        return Ok(line);
                    }
                }
            }
            templates.retain(|other| *other != template);
        }
        bail!("--without leaves no event to choose")
    }

    /// Returns `None` if no pull request suits the placeholder.
    fn fill(&mut self, word: &str, now: &Situation) -> Option<String> {
        if word == "NUMBER" {
            let mut numbers = Vec::from_iter(now.setup.requests.keys().copied());
            numbers.retain(|number| now.setup.state(*number) != Some(State::Merged));
            return self.choose(&numbers).map(|number| number.to_string());
        }
        let choices = if word == "EDIT" { EDITS } else { word };
        self.choose(&Vec::from_iter(choices.split('|')))
            .map(str::to_owned)
    }

    fn choose<T: Copy>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| items[self.dice.below(items.len())])
    }

    fn is_included(&self, template: &str) -> bool {
        let kind = template.split(' ').next().unwrap_or_default();
        !self.excluded.iter().any(|excluded| excluded == kind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::review::kinds;

    #[test]
    fn each_event_has_a_template_that_parses() {
        let mut now = Situation::default();
        for text in ["create gitlab", "open module"] {
            now = now.after(&Line::parse(text).unwrap().event).unwrap();
        }
        let (mut generator, mut missing) = (Generator::new(1, &[]), kinds());
        for (_, _, template) in options(&now, &Event::Begin) {
            for _ in 0..FILLS {
                let words = template
                    .split(' ')
                    .map(|word| generator.fill(word, &now).unwrap());
                Line::parse(&Vec::from_iter(words).join(" ")).unwrap();
            }
            missing.retain(|kind| template.split(' ').next() != Some(kind.as_str()));
        }
        assert_eq!(missing, ["create", "manual"]);
    }
}
