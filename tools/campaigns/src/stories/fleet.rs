//! Stories about up to five Workspaces that depend on each other, and about their renames, keys, restores and deletions.
//!
//! A *stack* is a root module with at most one object, under whichever Workspace name manages it. `setup` is what the
//! user has declared, and `situation` adds what the user sees. `effect` decides whether an `event` applies and how it
//! changes the setup. `stage` carries that out, `repair` ends the story, and the `judge` checks its `history`.

mod effect;
mod event;
mod generate;
mod history;
mod judge;
mod manifest;
mod repair;
mod setup;
mod situation;
mod stage;

use anyhow::{Context, Result};
use clap::CommandFactory as _;

use super::family::Story;
use super::outcome::{Outcome, transcript};
use super::stage::Environment;
use event::{Event, Line};
use generate::Generator;
use history::Step;
use stage::Stage;

/// The first line of a story file of this family.
pub(super) const HEADER: &str = "fleet";

/// The first words of all events.
pub(super) fn kinds() -> Vec<String> {
    let command = Event::command();
    let events = command.get_subcommands();
    events.map(|event| event.get_name().to_owned()).collect()
}

pub(super) fn promises() -> Vec<(usize, &'static str)> {
    judge::RULES.map(|(promise, title, _)| (promise, title)).to_vec()
}

pub(super) fn validate(line: &str) -> Result<()> {
    Line::parse(line).map(drop)
}

pub(super) fn play(environment: &Environment<'_>, story: &Story<'_>, is_ended: bool) -> Result<Outcome> {
    let mut stage = Stage::new(environment)?;
    let (mut repairs, mut skipped) = (0, Vec::new());
    let result = play_events(&mut stage, story).and_then(|lines| {
        (repairs, skipped) = (stage.history.steps.len(), lines);
        if is_ended {
            repair::finish(&mut stage)
        } else {
            Ok(())
        }
    });
    let steps = Vec::from_iter(stage.history.steps.iter().map(Step::describe));
    result.with_context(|| {
        format!(
            "in namespace {}, after:\n{HEADER}\n{}",
            stage.name,
            transcript(&steps)
        )
    })?;
    Ok(Outcome {
        namespace: stage.name.clone(),
        steps,
        repairs,
        skipped,
        verdicts: judge::judge(&stage.history),
    })
}

/// Returns the lines of a written story that had no effect.
fn play_events(stage: &mut Stage<'_>, story: &Story<'_>) -> Result<Vec<String>> {
    let mut skipped = Vec::new();
    match *story {
        Story::Written(ref lines) => {
            for line in lines {
                if !stage.play(&Line::parse(line)?)? {
                    skipped.push(line.clone());
                }
            }
        }
        Story::Random {
            seed,
            events,
            excluded,
        } => {
            let (mut generator, mut last) = (Generator::new(seed, excluded), Event::Begin);
            while stage.history.steps.len() <= events && !stage.history.is_stuck() {
                let line = generator.next(&stage.now, &last)?;
                stage.play(&line)?;
                last = line.event;
            }
        }
    }
    Ok(skipped)
}
