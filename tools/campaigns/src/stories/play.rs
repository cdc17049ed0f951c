//! Plays a story about one Workspace to its end, and has it judged.

use std::collections::BTreeSet;

use anyhow::{Context, Result};

use super::event::{Event, Line};
use super::family::Story;
use super::generate::Generator;
use super::history::{Call, History};
use super::judge;
use super::outcome::{Outcome, Played, transcript};
use super::stage::{Environment, Stage};
use super::team::User;

/// Removes everything that can stop an apply. The Workspace is resumed last, so that it plans only once.
const REPAIRS: [&str; 16] = [
    "repair",
    "git-up",
    "replica-up",
    "foreign-unlock",
    "release",
    "start",
    "delete-operations",
    "force-unlock",
    "policy none",
    "clear-require",
    "unfreeze",
    "clear-ignore",
    "credentials main",
    "mode manage",
    "open-window",
    "resume",
];
/// The most approvals and resolutions that a repaired Workspace may need.
const FINAL_DECISIONS: usize = 8;

pub(super) fn play(environment: &Environment<'_>, story: &Story<'_>, is_ended: bool) -> Result<Outcome> {
    let mut stage = Stage::new(environment)?;
    let (mut repairs, mut skipped) = (0, Vec::new());
    let result = play_events(&mut stage, story).and_then(|lines| {
        (repairs, skipped) = (stage.history.steps.len(), lines);
        if is_ended { repair(&mut stage) } else { Ok(()) }
    });
    let steps = describe(&stage.history);
    result.with_context(|| format!("in namespace {}, after:\n{}", stage.name, transcript(&steps)))?;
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
            let (mut generator, mut last) = (Generator::new(seed, excluded), Event::Create);
            while stage.history.steps.len() <= events {
                let line = generator.next(&stage.now, &last)?;
                if stage.play(&line)? {
                    last = line.event;
                }
            }
        }
    }
    Ok(skipped)
}

/// Repairs the failures, and approves what is pending.
fn repair(stage: &mut Stage<'_>) -> Result<()> {
    let play = |stage: &mut Stage<'_>, text| stage.play(&Line::parse(text)?);
    for text in REPAIRS {
        play(stage, text)?;
    }
    if stage.now.has_conflict() {
        play(stage, "delete-replica")?;
    }
    play(stage, "reconcile")?;
    for _ in 0..FINAL_DECISIONS {
        let is_open = if stage.now.has_operation {
            approve(stage)?
        } else {
            play(stage, "resolve-absent")? || approve(stage)?
        };
        if !is_open {
            break;
        }
    }
    stage.end()
}

/// Approves the pending plan, and returns whether there was one. Only the user who rejected a plan can unblock it.
fn approve(stage: &mut Stage<'_>) -> Result<bool> {
    let lines = stage.history.steps.iter().map(|step| &step.line);
    let rejections = lines.filter(|line| matches!(line.event, Event::Reject | Event::RejectPrevious));
    let mut rejecters = BTreeSet::from_iter(rejections.map(|line| line.user));
    rejecters.remove(&User::Admin);
    let pending = stage.now.view.pending.clone();
    let is_open = stage.play(&Line::parse("approve")?)?;
    for user in rejecters {
        if stage.now.view.pending == pending {
            stage.play(&Line::parse(&format!("approve --as {}", user.username()))?)?;
        }
    }
    Ok(is_open)
}

fn describe(history: &History) -> Vec<Played> {
    let mut steps = Vec::new();
    for step in &history.steps {
        let mut results = Vec::from_iter(step.view.edit_succeeded.map(|has_succeeded| {
            format!("Operation {}", if has_succeeded { "succeeded" } else { "failed" })
        }));
        results.extend(step.calls.iter().filter_map(|call| match call {
            Call::Plan { .. } => Some("plan".to_owned()),
            Call::Change { action, id, .. } => Some(format!("{action:?} {id}").to_lowercase()),
            Call::ChangeFailed => Some("failed change".to_owned()),
            Call::Read { .. } | Call::ReadFailed | Call::Import => None,
        }));
        results.extend(step.view.is_paused.then(|| "paused".to_owned()));
        results.push(step.view.reason.clone());
        let replica = &step.view.replica.reason;
        results.extend((!replica.is_empty() && *replica != step.view.reason).then(|| replica.clone()));
        steps.push(Played {
            text: step.line.text.clone(),
            results,
        });
    }
    steps
}
