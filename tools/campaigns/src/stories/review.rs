//! Stories about pull requests, outages of the Git host, and notifications.
//!
//! Two Workspaces share a module. A `tree` is the content of a commit, `setup` is what the users have done, and `situation`
//! adds what they see. `stage` carries out an `event`, and the `judge` checks each step of the `history`.

mod event;
mod generate;
mod history;
mod judge;
mod manifest;
mod setup;
mod situation;
mod stage;
mod tree;

use anyhow::{Context, Result};
use clap::CommandFactory as _;

use super::family::Story;
use super::outcome::{Outcome, transcript};
use super::stage::{Environment, POLICIES};
use ashlar_testkit::testbed::Api;
use event::{Event, Host, Line, Stack};
use generate::Generator;
use history::Step;
use stage::Stage;

/// The first line of a story file of this family.
pub(super) const HEADER: &str = "review";
/// The host is repaired last, so that each pull request is previewed only once.
const REPAIRS: [&str; 7] = [
    "receiver-up",
    "allow",
    "repair",
    "git-up",
    "resume app",
    "resume net",
    "host-up",
];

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

/// All stories share one PlanPolicy, because every operator reacts to a change of any policy.
pub(super) fn create_policy(api: &Api) -> Result<()> {
    api.post(POLICIES, &manifest::policy())
}

pub(super) fn play(environment: &Environment<'_>, story: &Story<'_>, is_ended: bool) -> Result<Outcome> {
    let host = host_of(story);
    let mut stage = Stage::new(environment, host)?;
    let (mut repairs, mut skipped) = (0, Vec::new());
    let result = play_events(&mut stage, host, story).and_then(|lines| {
        (repairs, skipped) = (stage.steps.len(), lines);
        if is_ended { repair(&mut stage) } else { Ok(()) }
    });
    let steps = Vec::from_iter(stage.steps.iter().map(Step::describe));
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
        verdicts: judge::judge(&stage.steps),
    })
}

/// GitLab is the default, because the operator does not pause between its writes.
fn host_of(story: &Story<'_>) -> Host {
    match story {
        Story::Random { seed, .. } if seed.is_multiple_of(2) => Host::Github,
        Story::Written(lines) => match lines.first().and_then(|line| Line::parse(line).ok()) {
            Some(Line {
                event: Event::Create { host },
                ..
            }) => host,
            _ => Host::Gitlab,
        },
        Story::Random { .. } => Host::Gitlab,
    }
}

/// Returns the lines of a written story that had no effect.
fn play_events(stage: &mut Stage<'_>, host: Host, story: &Story<'_>) -> Result<Vec<String>> {
    let create = Line::parse(&format!("create {host:?}").to_lowercase())?;
    stage.play(&create)?;
    let mut skipped = Vec::new();
    match *story {
        Story::Written(ref lines) => {
            for text in lines {
                let line = Line::parse(text)?;
                if line.event != create.event && !stage.play(&line)? {
                    skipped.push(line.text);
                }
            }
        }
        Story::Random {
            seed,
            events,
            excluded,
        } => {
            let (mut generator, mut last) = (Generator::new(seed, excluded), create.event);
            if let Some(text) = generator.approval_policies() {
                stage.play(&Line::parse(text)?)?;
            }
            let end = stage.steps.len() + events;
            while stage.steps.len() < end && !stage.has_violation {
                let line = generator.next(stage.now(), &last)?;
                if stage.play(&line)? {
                    last = line.event;
                }
            }
        }
    }
    Ok(skipped)
}

/// Ends the outages and failures, corrects the drift, and approves what is pending.
fn repair(stage: &mut Stage<'_>) -> Result<()> {
    for text in REPAIRS {
        stage.play(&Line::parse(text)?)?;
    }
    for stack in Stack::ALL {
        if stage.now().has_drifted(stack) {
            stage.play(&Line::parse(&format!("reconcile {}", stack.name()))?)?;
        }
        stage.play(&Line::parse(&format!("approve {}", stack.name()))?)?;
    }
    stage.play(&Line::end()).map(drop)
}
