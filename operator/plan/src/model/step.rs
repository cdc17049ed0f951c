//! The steps that apply executes, and their printed form.

use std::{fmt, hash::Hash, sync::Arc};

use ashlar_addr::{ConfigAction, ConfigResource, Module, ProviderConfig};

use super::{Action, Change, Invocation};

/// Index of a step in its plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StepId(pub u32);

/// One unit of work during apply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The operation to execute.
    pub op: Op,
    /// The steps that must succeed first.
    pub after: Vec<StepId>,
}

/// The operation of a step. Except in `Invoke`, a `usize` is an index into the plan's changes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Op {
    /// Starts and configures each instance of a provider configuration.
    Configure(ProviderConfig),
    /// Expands a module call into its instances.
    Call(Module),
    /// Evaluates a variable of a called module.
    Variable(Module, Arc<str>),
    /// Checks the validation rules of a variable.
    Validate(Module, Arc<str>),
    /// Evaluates a local value.
    Local(Module, Arc<str>),
    /// Creates or updates an object. With `create_before_destroy`, a replacement first deposes the old object.
    Write(usize),
    /// Reads a data source.
    Read(usize),
    /// Destroys an object, possibly as part of a replacement.
    Delete(usize),
    /// Removes a data source from state.
    Drop(usize),
    /// Removes an object from the state without destroying it.
    Forget(usize),
    /// Checks the conditions of an unchanged instance.
    Assert(usize),
    /// Combines the values of a resource's instances into the value of the resource.
    Settle(ConfigResource),
    /// A barrier between two groups of steps, which avoids an edge for every pair.
    Join(u32),
    /// Evaluates an output. A root output is written to the state.
    Output(Module, Arc<str>),
    /// A barrier that marks a child module as complete.
    Close(Module),
    /// Evaluates the assertions of a `check` block.
    Check(Module, Arc<str>),
    /// Evaluates the configuration of an action.
    Action(ConfigAction),
    /// Invokes an action: an index into the plan's invocations.
    Invoke(usize),
    /// Opens an ephemeral resource.
    Open(ConfigResource),
    /// Closes an ephemeral resource, even if the steps that used it failed.
    Release(ConfigResource),
}

/// Displays a step as one line. The text is part of the plan digest, so changing it invalidates existing approvals.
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

        if let Op::Write(index) | Op::Read(index) | Op::Delete(index) | Op::Forget(index) = &self.step.op
            && let Some(change) = self.changes.get(*index)
            && let Some(reason) = change.reason
        {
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

/// Describes an operation for [`StepLine`] and for cycle errors.
pub(crate) fn describe(op: &Op, changes: &[Change], invocations: &[Invocation]) -> String {
    let object = |verb: &str, index: &usize| {
        let change = changes.get(*index);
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
        Op::Write(index) => {
            let verb = match changes.get(*index).map(|change| change.action) {
                Some(Action::Update) => "update",
                Some(Action::CreateThenDelete) => "depose and create",
                _ => "create",
            };
            object(verb, index)
        }
        Op::Read(index) => object("read", index),
        Op::Delete(index) => object("delete", index),
        Op::Drop(index) => object("drop", index),
        Op::Forget(index) => object("forget", index),
        Op::Assert(index) => object("assert", index),
        Op::Settle(resource) => format!("settle {resource}"),
        Op::Join(join) => format!("join {join}"),
        Op::Output(module, name) => format!("output {}{name}", prefix(module)),
        Op::Close(module) => format!("close {module}"),
        Op::Check(module, name) => format!("check {}{name}", prefix(module)),
        Op::Action(action) => format!("evaluate {action}"),
        Op::Invoke(index) => match invocations.get(*index) {
            None => "invoke".to_owned(),
            Some(invocation) => match invocation.caller() {
                None => format!("invoke {}", invocation.action),
                Some(caller) => format!("invoke {} {}", invocation.action, caller.describe()),
            },
        },
        Op::Open(resource) => format!("open {resource}"),
        Op::Release(resource) => format!("close {resource}"),
    }
}

/// The prefix of the addresses in a module.
fn prefix(module: &Module) -> String {
    if module.is_root() {
        String::new()
    } else {
        format!("{module}.")
    }
}
