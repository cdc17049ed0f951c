//! Chooses the events of a random story, in any family. Pure.
//!
//! A family has a table of event *templates*, each with a topic and a weight that depends on the situation. Every story
//! multiplies the weights of a few random topics, so that related events often occur together.
//!
//! A seed identifies a story only while the number and order of random draws stay the same.

use std::collections::BTreeSet;

use anyhow::{Result, bail};
use sha2::{Digest as _, Sha256};

use super::line::{Event, Line, kind, kinds};
use super::refresh::TOGGLE;

/// A topic, a weight and a template. In a template, `a|b` is a choice, and a word in capitals is a placeholder.
pub(super) type Row<Topic> = (Topic, usize, &'static str);

/// A family's templates. The value holds any state that the family needs between the events of one story.
pub(super) trait Weights: Default {
    type Event: Event;
    type Situation;
    /// The default topic is always in focus.
    type Topic: Copy + Default + Ord + 'static;

    /// The other topics. One that is listed twice is chosen more often.
    const TOPICS: &[Self::Topic];
    /// How often a story draws from [`Self::TOPICS`].
    const TOPIC_DRAWS: usize;
    /// The factor for the weights of the topics in focus.
    const FOCUS: usize;
    /// The number of attempts to fill in a template before it is excluded from the current choice. With `None`, each
    /// attempt draws from all templates.
    const ATTEMPTS: Option<usize>;

    /// `last` is the last event that took effect.
    fn rows(now: &Self::Situation, last: &Self::Event) -> Vec<Row<Self::Topic>>;

    /// Replaces one word of a template. Returns `None` if no value suits the placeholder.
    fn fill(&mut self, random: &mut Random<Self::Topic>, word: &str, now: &Self::Situation)
    -> Option<String>;

    /// Returns the line to play for a filled template, or `None` if its event does not apply.
    fn accept(
        &mut self,
        random: &mut Random<Self::Topic>,
        line: Line<Self::Event>,
        now: &Self::Situation,
    ) -> Option<Line<Self::Event>>;

    /// A line that precedes the random events, and does not count as one of them.
    fn opening(_random: &mut Random<Self::Topic>) -> Option<&'static str> {
        None
    }
}

/// A weight that counts only if `condition` is true.
pub(super) fn when(condition: bool, weight: usize) -> usize {
    if condition { weight } else { 0 }
}

/// The topics and the random numbers of a story, which depend only on its seed.
pub(super) struct Random<Topic> {
    seed: u64,
    draws: u64,
    topics: BTreeSet<Topic>,
}

impl<Topic: Ord> Random<Topic> {
    pub(super) fn is_in_focus(&self, topic: Topic) -> bool {
        self.topics.contains(&topic)
    }

    pub(super) fn below(&mut self, limit: usize) -> usize {
        self.draws += 1;
        let hash = Sha256::digest(format!("{}/{}", self.seed, self.draws));
        let number = hash[..4]
            .iter()
            .fold(0, |number, byte| number << 8 | usize::from(*byte));
        number % limit
    }

    /// Draws a number even if there are no choices.
    pub(super) fn choose<T: Clone>(&mut self, choices: &[T]) -> Option<T> {
        choices.get(self.below(choices.len().max(1))).cloned()
    }

    /// Chooses from `a|b|c`.
    pub(super) fn alternative<'a>(&mut self, word: &'a str) -> &'a str {
        self.choose(&Vec::from_iter(word.split('|'))).unwrap_or_default()
    }
}

pub(super) struct Generator<'a, W: Weights> {
    weights: W,
    random: Random<W::Topic>,
    /// The kinds of events to leave out.
    excluded: &'a [String],
}

impl<'a, W: Weights> Generator<'a, W> {
    pub(super) fn new(seed: u64, excluded: &'a [String]) -> Self {
        let mut random = Random {
            seed,
            draws: 0,
            topics: BTreeSet::from([W::Topic::default()]),
        };
        for _ in 0..W::TOPIC_DRAWS {
            let topic = random.choose(W::TOPICS);
            random.topics.extend(topic);
        }
        Self {
            weights: W::default(),
            random,
            excluded,
        }
    }

    /// The lines that precede the random events. A seed with an odd tens digit turns minimal refresh on.
    pub(super) fn opening(&mut self) -> Vec<&'static str> {
        let is_minimal = self.random.seed % 20 >= 10 && kinds::<W::Event>().iter().any(|kind| kind == TOGGLE);
        let lines = [is_minimal.then_some(TOGGLE), W::opening(&mut self.random)];
        lines
            .into_iter()
            .flatten()
            .filter(|text| self.is_included(text))
            .collect()
    }

    /// `last` is the last event that took effect.
    pub(super) fn next(&mut self, now: &W::Situation, last: &W::Event) -> Result<Line<W::Event>> {
        let mut templates = Vec::new();
        for (topic, weight, template) in W::rows(now, last) {
            if self.is_included(template) {
                let factor = if self.random.is_in_focus(topic) {
                    W::FOCUS
                } else {
                    1
                };
                templates.extend(std::iter::repeat_n(template, weight * factor));
            }
        }
        // Parsing takes most of the time, so no text is tried twice.
        let mut tried = BTreeSet::new();
        while let Some(template) = self.random.choose(&templates) {
            for _ in 0..W::ATTEMPTS.unwrap_or(1) {
                if let Some(text) = self.fill(template, now)
                    && tried.insert(text.clone())
                    && let Some(line) = self.weights.accept(&mut self.random, Line::parse(&text)?, now)
                {
                    return Ok(line);
                }
            }
            if W::ATTEMPTS.is_some() {
                templates.retain(|other| *other != template);
            }
        }
        bail!("--without leaves no event to choose")
    }

    fn fill(&mut self, template: &str, now: &W::Situation) -> Option<String> {
        let words = template
            .split(' ')
            .map(|word| self.weights.fill(&mut self.random, word, now));
        Some(words.collect::<Option<Vec<String>>>()?.join(" "))
    }

    fn is_included(&self, template: &str) -> bool {
        self.excluded.iter().all(|excluded| excluded != kind(template))
    }
}

/// Returns the kinds of events that have no template. Panics if a template that can be filled in does not parse.
#[cfg(test)]
pub(super) fn kinds_without_template<W: Weights>(now: &W::Situation, last: &W::Event) -> Vec<String> {
    let (mut generator, mut missing) = (Generator::<W>::new(1, &[]), kinds::<W::Event>());
    for (_, _, template) in W::rows(now, last) {
        for text in (0..6).filter_map(|_| generator.fill(template, now)) {
            Line::<W::Event>::parse(&text).unwrap();
        }
        missing.retain(|other| other != kind(template));
    }
    missing
}
