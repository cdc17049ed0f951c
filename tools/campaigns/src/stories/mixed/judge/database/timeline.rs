//! Joins the facts of each step with the users' setup, and with the earlier events that still matter. Pure.

use std::collections::BTreeSet;

use crate::stories::mixed::event::{
    Attribute, DatabaseOptions, Detour, Event, Incident, Object, Part, Stack,
};
use crate::stories::mixed::history::{Database, Facts, Response, Step};
use crate::stories::mixed::setup::Setup;
use crate::stories::verdict::Verdict;

/// The end of one step in one play.
pub(super) struct Moment<'a> {
    pub(super) event: Event,
    pub(super) options: DatabaseOptions,
    pub(super) stack: Stack,
    /// In the original, no Workspace is suspended.
    pub(super) setup: Setup,
    pub(super) database: &'a Database,
    pub(super) memory: Memory,
    index: usize,
    play: &'static str,
}

/// The lasting effects of this step and the earlier ones.
#[derive(Clone, Default)]
pub(super) struct Memory {
    /// Whether the Workspace was ready before this step.
    pub(super) was_ready: bool,
    /// Whether the Workspace has been ready since its last edit.
    pub(super) is_applied: bool,
    /// Whether a user has approved a plan since the Workspace last had nothing to do.
    pub(super) is_approved: bool,
    /// The spared attributes that have drifted since their own last edit.
    pub(super) drifted: BTreeSet<Attribute>,
    /// The spared attributes that have drifted since the last edit or approval of any kind.
    pub(super) untouched: BTreeSet<Attribute>,
    /// The objects that were deleted outside Ashlar, and have not been created again.
    pub(super) lost: BTreeSet<Object>,
    /// Whether `copy` has failed or vanished since the last edit of the rotation.
    pub(super) may_split: bool,
    /// Whether an update failed while `owner` had to be renamed, since the Workspace was last ready.
    pub(super) has_failed_rename: bool,
    /// Whether the Workspace was renamed since it last had nothing to do, and so cannot compare its provider's inputs.
    pub(super) has_new_name: bool,
    /// The IDs of the objects whose loss from the state nobody could detect.
    pub(super) excused: BTreeSet<String>,
    /// The version of the name when the Workspace was last ready.
    ready_name: usize,
    /// The objects about which the provider has lied in the current outage.
    lies: BTreeSet<Object>,
}

/// The moments of the original, and then those of the replay. There are none without a database.
pub(super) fn moments(steps: &[Step]) -> Vec<Moment<'_>> {
    let mut moments = timeline(steps, "original", |step| &step.original);
    moments.extend(timeline(steps, "replay", |step| &step.replay));
    moments
}

fn timeline<'a>(steps: &'a [Step], play: &'static str, select: fn(&Step) -> &Facts) -> Vec<Moment<'a>> {
    let (mut setup, mut moments) = (Setup::default(), Vec::<Moment<'a>>::new());
    for (index, step) in steps.iter().enumerate() {
        let Some(next) = setup.after(&step.line.event) else {
            continue;
        };
        let before = std::mem::replace(&mut setup, next);
        let Some(stack) = setup.options.database.stack else {
            continue;
        };

        let mut moment = Moment {
            event: step.line.event,
            options: setup.options.database,
            stack,
            setup: setup.clone(),
            database: &select(step).database,
            memory: moments.last().map(Moment::carried_memory).unwrap_or_default(),
            index,
            play,
        };
        if play == "original" {
            moment.setup.suspended.clear();
        }

        moment.remember_edits(&before, select(step));
        moment.remember_incident();
        moment.remember_calls();
        moment.excuse_lies();
        moments.push(moment);
    }
    moments
}

impl Moment<'_> {
    pub(super) fn require(&self, verdict: &mut Verdict, is_kept: bool, summary: &'static str, subject: &str) {
        verdict.require(
            is_kept,
            self.index,
            summary,
            format!("{subject}, in the {}", self.play),
        );
    }

    pub(super) fn is_suspended(&self) -> bool {
        self.setup.suspended.contains(&self.stack)
    }

    /// Whether the Workspace claims that its objects match the default branch.
    pub(super) fn is_ready(&self) -> bool {
        self.database.is_ready && self.setup.is_managed(self.stack) && !self.is_suspended()
    }

    /// Whether this step is a drift check of a ready Workspace, and nothing else. With `--committed`, a check also finds a
    /// file missing, and its plan is held for that reason.
    pub(super) fn is_plain_check(&self) -> bool {
        self.event == Event::Incident(Incident::CheckDrift)
            && self.memory.was_ready
            && !self.database.obstacles.contains("FilesLost")
    }

    /// The memory with which the next step begins.
    fn carried_memory(&self) -> Memory {
        let mut memory = self.memory.clone();
        memory.was_ready = self.is_ready();
        if self.is_ready() {
            memory.is_applied = true;
            memory.has_failed_rename = false;
            memory.ready_name = self.setup.version(Part::Name);
            memory.is_approved &= !self.database.pending.is_empty();
            memory.has_new_name &= !self.database.pending.is_empty();
        }
        memory
    }

    fn remember_edits(&mut self, before: &Setup, facts: &Facts) {
        let (stack, memory) = (self.stack, &mut self.memory);
        let files = |setup: &Setup| {
            Vec::from_iter(setup.main.clone().into_iter().filter(|(file, _)| file.0 == stack))
        };
        let is_changed = |part| before.version(part) != self.setup.version(part);

        // A detour can add a comment to a merge. A new variable shows only in its effect on `link`.
        let is_edit = files(before) != files(&self.setup)
            || matches!(self.event, Event::Merge { .. })
            || !self.setup.is_managed(stack)
            || facts
                .changes
                .iter()
                .any(|change| change.object == stack.object(Part::Link));
        memory.is_applied &= !is_edit;
        memory.is_approved |= self.database.is_approved;
        if is_edit || self.database.is_approved {
            memory.untouched.clear();
        }

        if is_changed(Part::Limit) {
            memory.drifted.remove(&Attribute::Limit);
        }
        memory.may_split &= !is_changed(Part::Rotation);
    }

    fn remember_incident(&mut self) {
        let memory = &mut self.memory;
        match self.event {
            Event::Incident(Incident::Drift { attribute }) if self.options.spares(attribute) => {
                memory.drifted.insert(attribute);
                memory.untouched.insert(attribute);
            }
            Event::Incident(Incident::Lose { object }) => {
                memory.lost.insert(object);
                memory.may_split |= object == Object::Copy;
            }
            Event::Incident(Incident::Recover) => memory.lies.clear(),
            Event::Detour(Detour::Rename { stack, .. }) if self.play == "replay" => {
                memory.has_new_name |= stack == self.stack
            }
            _ => {}
        }
        memory.lost.retain(|object| self.database.count(*object) == 0);
    }

    fn remember_calls(&mut self) {
        let memory = &mut self.memory;
        let is_renamed = memory.ready_name != self.setup.version(Part::Name);
        for call in self
            .database
            .calls
            .iter()
            .filter(|call| call.response != Response::Success)
        {
            memory.may_split |= call.object == Object::Copy;
            memory.has_failed_rename |= call.object == Object::Owner && is_renamed;
            if call.response == Response::Lie {
                memory.lies.insert(call.object);
            }
        }
    }

    /// A destroy cannot distinguish a deleted object from one that the provider still hides, unless a call fails.
    fn excuse_lies(&mut self) {
        if self.setup.is_managed(self.stack) {
            return;
        }

        for real in self.database.objects.iter().filter(|real| !real.is_recorded) {
            if self.memory.lies.contains(&real.object)
                && !self.database.has_response(real.object, Response::Error)
            {
                self.memory.excused.insert(real.id.clone());
            }
        }
    }
}
