//! The steps that apply executes, and their printed form.

use std::{fmt, sync::Arc};

use ashlar_addr::{ConfigAction, ConfigResource, Module, ProviderConfig};

use super::{Action, Change, Invocation};

/// Index of a step in its plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StepId(pub u32);

/// One step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// What to do.
    pub op: Op,
    /// Which steps must have succeeded before.
    pub after: Vec<StepId>,
}

/// The opcodes. A `usize` is an index into the plan's changes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Op {
    /// Starts and configures a provider, as often as its configuration is repeated.
    Configure(ProviderConfig),
    /// Finds out which instances a called module has.
    Call(Module),
    /// Evaluates a variable of a called module.
    Variable(Module, Arc<str>),
    /// Decides the validations of a variable.
    Validate(Module, Arc<str>),
    /// Evaluates a local value.
    Local(Module, Arc<str>),
    /// Creates or updates an object, or the creating half of a replacement (which deposes the old object first where the
    /// new one comes before its destruction).
    Write(usize),
    /// Reads a data source.
    Read(usize),
    /// Destroys an object, or the destroying half of a replacement.
    Delete(usize),
    /// Removes a data source from state.
    Drop(usize),
    /// Removes an object from state that stays as it is.
    Forget(usize),
    /// Decides the conditions of an instance that does not change.
    Assert(usize),
    /// Makes up a resource's value from its instances.
    Settle(ConfigResource),
    /// Nothing: many steps wait for it, and it for many, which takes fewer edges than each waiting for each.
    Join(u32),
    /// Evaluates an output, that of the root module into state.
    Output(Module, Arc<str>),
    /// Nothing: all of a called module is done.
    Close(Module),
    /// Decides what a check asserts.
    Check(Module, Arc<str>),
    /// Evaluates what an action is configured with.
    Action(ConfigAction),
    /// Invokes an action: an index into the plan's invocations.
    Invoke(usize),
    /// Opens an ephemeral resource.
    Open(ConfigResource),
    /// Closes it again, whatever became of the steps that needed it.
    Release(ConfigResource),
}

/// Prints the step as tests and `ashlar graph` show it.
pub struct StepLine<'a> {
    /// The step's index.
    pub id: StepId,
    /// The step.
    pub step: &'a Step,
    /// The plan's changes.
    pub changes: &'a [Change],
    /// The plan's invocations.
    pub invocations: &'a [Invocation],
}

impl fmt::Display for StepLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "s{} {}",
            self.id.0,
            describe(&self.step.op, self.changes, self.invocations)
        )?;
        if let Some(reason) = match &self.step.op {
            Op::Write(at) | Op::Read(at) | Op::Delete(at) | Op::Forget(at) => {
                self.changes.get(*at).and_then(|change| change.reason)
            }
            _ => None,
        } {
            write!(f, " because {}", reason.as_str())?;
        }
        if !self.step.after.is_empty() {
            f.write_str(" after")?;
            for id in &self.step.after {
                write!(f, " s{}", id.0)?;
            }
        }
        Ok(())
    }
}

/// What a step does, as people read it.
pub(crate) fn describe(op: &Op, changes: &[Change], invocations: &[Invocation]) -> String {
    let object = |verb: &str, at: &usize| {
        let change = changes.get(*at);
        let address = change.map_or_else(String::new, |change| change.address.to_string());
        match change.and_then(|change| change.deposed) {
            Some(key) => format!("{verb} {address} deposed {key}"),
            None => format!("{verb} {address}"),
        }
    };
    match op {
        Op::Configure(provider) => format!("configure {provider}"),
        Op::Call(module) => format!("expand {module}"),
        Op::Variable(module, name) => format!("evaluate {}var.{name}", prefix(module)),
        Op::Validate(module, name) => format!("validate {}var.{name}", prefix(module)),
        Op::Local(module, name) => format!("evaluate {}local.{name}", prefix(module)),
        Op::Write(at) => {
            let verb = match changes.get(*at).map(|change| change.action) {
                Some(Action::Update) => "update",
                Some(Action::CreateThenDelete) => "depose and create",
                _ => "create",
            };
            object(verb, at)
        }
        Op::Read(at) => object("read", at),
        Op::Delete(at) => object("delete", at),
        Op::Drop(at) => object("drop", at),
        Op::Forget(at) => object("forget", at),
        Op::Assert(at) => object("assert", at),
        Op::Settle(resource) => format!("settle {resource}"),
        Op::Join(join) => format!("join {join}"),
        Op::Output(module, name) => format!("output {}{name}", prefix(module)),
        Op::Close(module) => format!("close {module}"),
        Op::Check(module, name) => format!("check {}{name}", prefix(module)),
        Op::Action(action) => format!("evaluate {action}"),
        Op::Invoke(at) => match invocations.get(*at) {
            None => "invoke".to_owned(),
            Some(Invocation { action, trigger, .. }) => match trigger {
                None => format!("invoke {action}"),
                Some(trigger) => format!("invoke {action} {} {}", trigger.event.word(), trigger.resource),
            },
        },
        Op::Open(resource) => format!("open {resource}"),
        Op::Release(resource) => format!("close {resource}"),
    }
}

/// What stands in front of names in a module.
fn prefix(module: &Module) -> String {
    if module.is_root() {
        String::new()
    } else {
        format!("{module}.")
    }
}
