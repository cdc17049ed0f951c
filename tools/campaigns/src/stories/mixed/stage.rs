//! Plays the original and the replay side by side, and compares them after each step.

use std::collections::BTreeSet;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, anyhow};

use super::event::{Event, Line, Options};
use super::history::{SPLIT_OBSTACLE, Step};
use super::judge;
use super::play::{Play, Role};
use super::situation::Situation;
use super::weights::Weights;
use crate::stories::driver;
use crate::stories::environment::Environment;
use crate::stories::family::Family;
use crate::stories::outcome::Played;
use crate::stories::verdict::Verdict;

/// A difference counts only after both operators have been idle for longer than their retries take.
const PATIENCE: Duration = Duration::from_secs(12);

pub(super) struct Stage<'a> {
    environment: &'a Environment<'a>,
    /// The prefix of the plays' namespaces.
    name: String,
    /// The original and the replay, from `create` on.
    plays: Option<[Play<'a>; 2]>,
    now: Situation,
    /// Never empty.
    steps: Vec<Step>,
    has_violation: bool,
}

impl<'a> Stage<'a> {
    pub(super) fn new(environment: &'a Environment<'a>) -> Self {
        Self {
            environment,
            name: environment.namespace_name("m"),
            plays: None,
            now: Situation::default(),
            steps: vec![Step::new(Line::implicit("begin", Event::Begin))],
            has_violation: false,
        }
    }

    fn create_plays(&mut self, options: Options) -> Result<()> {
        let create = |role| Play::new(self.environment, &self.name, role, options);
        self.plays = Some([create(Role::Original)?, create(Role::Replay)?]);
        Ok(())
    }

    /// Records the step, and lets the replay catch up. Waits for a while if the plays differ, because one may be slower.
    fn compare(&mut self) -> Result<()> {
        let plays = self.plays.as_mut().context("the story has no `create` event")?;
        let deadlines = plays.each_ref().map(|play| play.idle + PATIENCE);
        let mut approved = BTreeSet::new();
        loop {
            let [original, replay] = &mut *plays;
            (self.now.original, self.now.replay) = (original.view.clone(), replay.view.clone());
            if let Some(step) = self.steps.last_mut() {
                (step.original, step.replay) = (original.facts.clone(), replay.facts.clone());
            }
            self.has_violation = judge::has_violation(&self.steps);
            let applies = self.steps.iter().rev().map(|step| &step.original.changes);
            let last_apply = applies.filter(|changes| !changes.is_empty()).take(1).flatten();
            let applied = last_apply.map(|change| change.object.as_str()).collect();
            if !self.has_violation
                && let Some((stack, plan)) = self.now.overdue_plan(&applied)
                && approved.insert(plan.digest.clone())
            {
                replay.decide("approve", stack, None)?;
                replay.settle()?;
                continue;
            }
            let has_waited = [original.idle > deadlines[0], replay.idle > deadlines[1]];
            if !is_stuck(&self.now, self.has_violation) || has_waited == [true; 2] {
                return Ok(());
            }
            in_both(plays, |play| match has_waited[play.role as usize] {
                true => Ok(()),
                false => play.settle(),
            })?;
        }
    }
}

impl driver::Stage for Stage<'_> {
    const FAMILY: Family = Family::Mixed;
    type Event = Event;
    type Weights = Weights;

    fn namespace(&self) -> &str {
        &self.name
    }

    fn situation(&self) -> (&Situation, &Event) {
        (&self.now, &self.steps[self.steps.len() - 1].line.event)
    }

    fn play(&mut self, line: &Line) -> Result<bool> {
        match line.event {
            _ if self.plays.is_some() => {}
            Event::Create(options) => self.create_plays(options)?,
            _ => drop(self.play_text("create")?),
        }
        let Some(next) = self.now.after(&line.event).filter(|_| !self.has_violation) else {
            return Ok(false);
        };
        self.steps.push(Step::new(line.clone()));
        let (plays, now) = (
            self.plays.as_mut().context("the story has no `create` event")?,
            &self.now,
        );
        in_both(plays, |play| play.perform(&line.event, now, &next))?;
        self.now.setup = next;
        self.compare()?;
        Ok(true)
    }

    fn is_stuck(&self) -> bool {
        is_stuck(&self.now, self.has_violation)
    }

    /// The replay may stay behind, so only suspensions and the faults of the database need to end.
    fn repair(&mut self) -> Result<()> {
        self.play_text("resume")?;
        self.play_text("recover")?;

        let is_split = self.now.original.database.obstacles.contains(SPLIT_OBSTACLE);
        if let Some(stack) = self.now.setup.options.database.stack.filter(|_| is_split) {
            self.play_text(&format!("commit update {} rotation", stack.name()))?;
        }
        Ok(())
    }

    fn steps(&self) -> Vec<Played> {
        self.steps.iter().map(Step::describe).collect()
    }

    fn judge(&self) -> Vec<Verdict> {
        judge::judge(&self.steps)
    }
}

/// Whether the plays can no longer be compared.
fn is_stuck(now: &Situation, has_violation: bool) -> bool {
    has_violation || (now.is_behind() && now.setup.suspended.is_empty())
}

fn in_both<'a>(
    [original, replay]: &mut [Play<'a>; 2],
    work: impl Fn(&mut Play<'a>) -> Result<()> + Sync,
) -> Result<()> {
    thread::scope(|scope| {
        let other = scope.spawn(|| work(original).context("in the original"));
        let result = work(replay).context("in the replay");
        other
            .join()
            .map_err(|_| anyhow!("the original panicked"))?
            .and(result)
    })
}
