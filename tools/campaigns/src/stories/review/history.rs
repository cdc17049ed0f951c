//! The record of a review story, which is all that the judge receives.

use std::collections::BTreeSet;

use super::event::{Line, Stack};
use super::situation::Situation;
use crate::stories::audience::Publication;
use crate::stories::outcome::Played;
use crate::stories::refresh::Access;

/// One event that took effect, and the operator's reactions until it was idle.
pub(super) struct Step {
    pub(super) line: Line,
    /// The situation at the end of the step.
    pub(super) now: Situation,
    /// The successful changes in the provider's log, with the object's new value unless it was deleted.
    pub(super) changes: Vec<(Stack, Option<String>)>,
    pub(super) accesses: Vec<Access>,
    /// The digests of the new Runs of the type `Apply`.
    pub(super) applies: Vec<(Stack, String)>,
    /// The writes to a Workspace or its objects, as `RESOURCE/NAME`.
    pub(super) writes: Vec<String>,
    /// The head commits that any version of a PullRequest reported as successful without a preview of `app`.
    pub(super) successes_without_app: BTreeSet<String>,
    /// The notifications that first appeared in this step, oldest first.
    pub(super) messages: Vec<Message>,
    /// The requests that the receiver has received, oldest first.
    pub(super) attempts: Vec<Attempt>,
    pub(super) published: Vec<Publication>,
}

#[derive(Debug)]
pub(super) struct Message {
    pub(super) id: String,
    pub(super) workspace: String,
    pub(super) event: String,
    pub(super) reason: String,
    /// Empty if it concerns no plan.
    pub(super) digest: String,
}

pub(super) struct Attempt {
    /// The ID of the message.
    pub(super) id: String,
    pub(super) is_acknowledged: bool,
}

impl Step {
    pub(super) fn new(line: Line, now: Situation) -> Self {
        Self {
            line,
            now,
            changes: Vec::new(),
            accesses: Vec::new(),
            applies: Vec::new(),
            writes: Vec::new(),
            successes_without_app: BTreeSet::new(),
            messages: Vec::new(),
            attempts: Vec::new(),
            published: Vec::new(),
        }
    }

    pub(super) fn record_change(&mut self, stack: Stack, value: Option<String>) {
        self.now.objects.remove(&stack);
        self.now.objects.extend(value.clone().map(|value| (stack, value)));
        self.changes.push((stack, value));
    }

    pub(super) fn has_apply(&self, stack: Stack) -> bool {
        self.applies.iter().any(|(other, _)| *other == stack)
    }

    pub(super) fn describe(&self) -> Played {
        let mut results = Vec::from_iter(self.changes.iter().map(|(stack, value)| match value {
            Some(value) => format!("write {} {value}", stack.name()),
            None => format!("delete {}", stack.name()),
        }));
        for stack in Stack::ALL {
            let workspace = self.now.workspace(stack);
            if !workspace.is_ready() {
                results.push(format!("{} is {}", stack.name(), workspace.reason));
            }
        }
        for (number, request) in &self.now.pull_requests {
            if request.state == "Open" {
                let phases = Vec::from_iter(request.previews.values().map(|preview| preview.phase.as_str()));
                results.push(format!("previews of {number} are {}", phases.join("/")));
            }
        }
        let messages = self.messages.iter();
        results.extend(messages.map(|message| format!("notify {} {}", message.workspace, message.event)));
        Played {
            text: self.line.text.clone(),
            results,
        }
    }
}
