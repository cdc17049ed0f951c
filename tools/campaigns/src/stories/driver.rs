//! Plays a story of any family: its events, then the repairs, and finally the judge's checks.
//!
//! The driver knows no events. A family provides them, with their effects, through [`Stage`].

use anyhow::{Result, anyhow};

use super::family::Family;
use super::generator::{Generator, Weights};
use super::line::{Event, Line};
use super::outcome::{Outcome, Played, transcript};
use super::verdict::Verdict;

pub(super) enum Story<'a> {
    Random {
        seed: u64,
        /// The number of events that must take effect.
        events: usize,
        /// The kinds of events to leave out.
        excluded: &'a [String],
    },
    Written(Vec<String>),
}

/// The namespace, the operator and the history of one story.
pub(super) trait Stage {
    const FAMILY: Family;
    type Event: Event;
    type Weights: Weights<Event = Self::Event>;

    fn namespace(&self) -> &str;

    /// The current situation, and the last event that took effect.
    fn situation(&self) -> (&<Self::Weights as Weights>::Situation, &Self::Event);

    /// Performs an event, waits until the operator has settled, and records the step. Returns false, and records
    /// nothing, if the event does not apply, such as `approve` without a pending plan.
    fn play(&mut self, line: &Line<Self::Event>) -> Result<bool>;

    fn play_text(&mut self, text: &str) -> Result<bool> {
        self.play(&Line::parse(text)?)
    }

    /// Whether the last step failed in a way that prevents further events.
    fn is_stuck(&self) -> bool {
        false
    }

    /// Ends the story with a user who repairs and approves everything.
    fn repair(&mut self) -> Result<()>;

    /// The steps so far, for reports.
    fn steps(&self) -> Vec<Played>;

    /// The number of plans with a minimal refresh, for reports.
    fn minimal_plans(&self) -> usize {
        0
    }

    /// Returns a verdict for each of the family's rules.
    fn judge(&self) -> Vec<Verdict>;
}

/// Without `with_repairs`, the story stops after its last event, and convergence is not checked.
pub(super) fn play<S: Stage>(mut stage: S, story: &Story<'_>, with_repairs: bool) -> Result<Outcome> {
    run(&mut stage, story, with_repairs).map_err(|error| {
        let (namespace, events) = (stage.namespace(), transcript(S::FAMILY, &stage.steps()));
        anyhow!("{error:#}\nThis happened in namespace {namespace}, after these events:\n{events}")
    })
}

fn run<S: Stage>(stage: &mut S, story: &Story<'_>, with_repairs: bool) -> Result<Outcome> {
    let mut skipped = Vec::new();
    match *story {
        Story::Written(ref lines) => {
            for text in lines {
                if !stage.play_text(text)? {
                    skipped.push(text.clone());
                }
            }
        }
        Story::Random {
            seed,
            events,
            excluded,
        } => play_random(stage, Generator::new(seed, excluded), events)?,
    }
    let repairs = stage.steps().len();
    if with_repairs {
        stage.repair()?;
    }
    Ok(Outcome {
        namespace: stage.namespace().to_owned(),
        steps: stage.steps(),
        repairs,
        skipped,
        minimal_plans: stage.minimal_plans(),
        verdicts: stage.judge(),
    })
}

fn play_random<S: Stage>(
    stage: &mut S,
    mut generator: Generator<'_, S::Weights>,
    events: usize,
) -> Result<()> {
    for text in generator.opening() {
        stage.play_text(text)?;
    }
    let mut played = 0;
    while played < events && !stage.is_stuck() {
        let (now, last) = stage.situation();
        let line = generator.next(now, last)?;
        played += usize::from(stage.play(&line)?);
    }
    Ok(())
}
