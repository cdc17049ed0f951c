//! Handwritten histories for the tests of the rules.
//!
//! Steps are separated by `;`. A step is `EVENT: RESULTS`, where the results are an optional list. Unless a result gives a
//! reason, a declared Workspace is ready or reports that it lacks its state, and any other Workspace is gone.
//! Under Argo CD, both Applications are idle and each object has its outputs, unless a result says otherwise.

use std::collections::{BTreeMap, BTreeSet};

use super::judge;
use crate::stories::audience::Publication;
use crate::stories::fleet::delivery::{Activity, ApplicationStatus};
use crate::stories::fleet::event::{App, ArgoEvent, Event, Line};
use crate::stories::fleet::history::{Call, Ending, History, Object, Objects, Outputs, Step, stacks_of};
use crate::stories::fleet::situation::{Situation, Workspace};
use crate::stories::refresh::Access;
use crate::stories::verdict::{Verdict, assert};

#[track_caller]
pub(super) fn keeps(promise: usize, story: &str) {
    assert::kept(&verdicts(story), promise, story);
}

#[track_caller]
pub(super) fn breaks(promise: usize, summary: &str, story: &str) {
    assert::broken(&verdicts(story), promise, summary, story);
}

fn verdicts(story: &str) -> Vec<Verdict> {
    let mut script = Script::default();
    script
        .history
        .steps
        .push(step(Line::implicit("begin", Event::Begin)));
    for text in story.split(';') {
        let (event, results) = text.split_once(':').unwrap_or((text, ""));
        script.play(Line::parse(event).unwrap(), results);
    }
    judge(&script.history)
}

fn step(line: Line) -> Step {
    Step {
        line,
        error: None,
        calls: Vec::new(),
        accesses: Vec::new(),
        now: Situation::default(),
        published: Vec::new(),
        outputs: Outputs::new(),
    }
}

#[derive(Default)]
struct Script {
    history: History,
    now: Situation,
    objects: Objects,
    /// The reasons that the results of the current step give, by Workspace.
    reasons: BTreeMap<String, String>,
    messages: BTreeMap<String, String>,
    /// The declared Workspaces that are being deleted in the current step.
    terminating: BTreeSet<String>,
    /// The stacks whose output objects are gone.
    without_outputs: BTreeSet<String>,
}

impl Script {
    fn play(&mut self, line: Line, results: &str) {
        let next = self.now.after(&line.event);
        let next = next.unwrap_or_else(|| panic!("`{}` does not apply", line.text));
        if !results.contains("error ") {
            self.now.setup = next;
        }
        if let Event::Argo(ArgoEvent::Follow { stack }) = &line.event {
            self.now.instructions = self.now.workspaces_of(stack)[0].message.clone();
            let advice = self.now.advice_for(stack);
            self.now.followed.extend(advice);
        }
        if self.now.setup.argo.is_some() {
            self.now.applications = Vec::from(App::ALL.map(|id| ApplicationStatus {
                id,
                activity: Activity::Idle,
                out_of_sync: BTreeSet::new(),
                message: String::new(),
            }));
        }
        let mut step = step(line);
        for result in results.split(',').filter(|result| !result.trim().is_empty()) {
            self.result(&Vec::from_iter(result.split_whitespace()), &mut step);
        }
        let workspaces = self.workspaces();
        self.now.observe(workspaces, stacks_of(&self.objects));
        step.now = self.now.clone();
        if self.now.setup.argo.is_some() {
            let stacks = self.now.objects.difference(&self.without_outputs);
            step.outputs = stacks
                .map(|name| (format!("{name}-outputs"), String::new()))
                .collect();
        }
        self.history.steps.push(step);
    }

    /// An ID is the name of a stack, with an optional number. A write has the current revision, and uses the other IDs.
    fn result(&mut self, words: &[&str], step: &mut Step) {
        if let ["update" | "delete", id, ..] = *words {
            step.accesses.push(Access::Change(id.to_owned()));
        }
        match *words {
            ["read", id] => step.accesses.push(Access::Read(id.to_owned())),
            ["create" | "update", id, ref uses @ ..] => {
                let stack = id.trim_end_matches(char::is_numeric);
                let object = Object {
                    id: id.to_owned(),
                    stack: stack.to_owned(),
                    revision: self.now.setup.stacks[stack].revision,
                    uses: uses.iter().map(|id| (*id).to_owned()).collect(),
                };
                self.call(Call::Write(object), step);
            }
            ["delete", id] => self.call(Call::Delete(id.to_owned()), step),
            ["error", ref text @ ..] => step.error = Some(text.join(" ")),
            ["logs", text] => step.published.push(Publication {
                place: "log",
                text: text.to_owned(),
            }),
            [id @ ("first" | "second"), "is", activity] => {
                let activities = [Activity::Syncing, Activity::Abandoned, Activity::Failed];
                let found = activities
                    .into_iter()
                    .find(|other| format!("{other:?}") == activity);
                self.now.applications[usize::from(id == "second")].activity = found.unwrap();
            }
            [name, "says", ref text @ ..] => drop(self.messages.insert(name.to_owned(), text.join(" "))),
            [name, "terminates"] => self.terminating.extend([name.to_owned()]),
            [name, "loses", "outputs"] => self.without_outputs.extend([name.to_owned()]),
            [name, "is", reason] => drop(self.reasons.insert(name.to_owned(), reason.to_owned())),
            ["checkpoint"] => self.history.checkpoint = Some(self.history.steps.len()),
            ["end"] => {
                let state = |object: &Object| (object.stack.clone(), Ok(BTreeSet::from([object.id.clone()])));
                self.history.ending = Some(Ending {
                    objects: self.objects.clone(),
                    states: self.objects.values().map(state).collect(),
                });
            }
            ["untracked", stack] => drop(self.ending().states.remove(stack)),
            ["unreadable", stack] => drop(
                self.ending()
                    .states
                    .insert(stack.to_owned(), Err("no key".to_owned())),
            ),
            _ => panic!("unknown result {words:?}"),
        }
    }

    fn call(&mut self, call: Call, step: &mut Step) {
        call.apply_to(&mut self.objects);
        step.calls.push(call);
    }

    fn ending(&mut self) -> &mut Ending {
        self.history.ending.as_mut().unwrap()
    }

    fn workspaces(&mut self) -> Vec<Workspace> {
        let (mut reasons, setup) = (std::mem::take(&mut self.reasons), &self.now.setup);
        for (name, stack) in setup.declared() {
            let reason = if setup.lacks_state(name) {
                "StateElsewhere"
            } else {
                "Applied"
            };
            reasons
                .entry(stack.workspace.clone())
                .or_insert_with(|| reason.to_owned());
        }
        reasons.retain(|_, reason| reason.as_str() != "missing");
        let (messages, terminating) = (
            std::mem::take(&mut self.messages),
            std::mem::take(&mut self.terminating),
        );
        let workspace = |(name, reason): (String, String)| Workspace {
            is_ready: reason == "Applied",
            is_deleting: terminating.contains(&name)
                || (reason != "Applied" && setup.declared().all(|(_, stack)| stack.workspace != name)),
            message: messages.get(&name).cloned().unwrap_or_default(),
            has_finalizer: true,
            pending: (reason == "AwaitingApproval").then(String::new),
            name,
            reason,
            ..Workspace::default()
        };
        reasons.into_iter().map(workspace).collect()
    }
}
