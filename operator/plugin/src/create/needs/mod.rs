//! The checklist of a Workspace: what its module uses that the operator does not have.
//!
//! | Module | Subject |
//! |---|---|
//! | `usage`, `paths` | What one module takes from the machine that runs it |
//! | `machine` | Programs, files and profiles |
//! | `providers` | Credentials |
//! | `variables` | Values that no committed file sets |
//!
//! `backend` and `terraform_workspace` add the needs of the state.

mod machine;
mod paths;
mod providers;
mod usage;
mod variables;

use std::collections::BTreeMap;

use serde_json::Value as Json;

pub(super) use self::{paths::SourcePath, usage::Usage};
use super::{credentials::CredentialArgs, note::Note, stack::Stack, values::Assignments};

/// A stack, with the values that its Workspace supplies.
pub(super) struct Checklist<'a> {
    pub(super) stack: &'a Stack,
    pub(super) credentials: &'a CredentialArgs,
    /// The entries of `spec.env`, by name.
    pub(super) env: &'a BTreeMap<String, Json>,
    /// The values of the variable files.
    pub(super) assigned: Assignments,
}

impl Checklist<'_> {
    /// `earlier` has the other notes of the Workspace.
    pub(super) fn notes(&self, earlier: &[Note]) -> Vec<Note> {
        [self.variables(earlier), self.providers(), self.machine()].concat()
    }

    /// Whether the Workspace itself sets the variable, with a value that takes effect. Files override the environment.
    fn is_supplied(&self, name: &str) -> bool {
        (self.env.contains_key(&format!("TF_VAR_{name}")) && !self.assigned.contains_key(name))
            || self.credentials.lists_variable(name)
            || self.stack.variables.iter().any(|set| set["name"] == name)
    }

    /// The value of a variable of the root module, if it is known to be a string or null.
    fn value(&self, name: &str) -> Option<&str> {
        if self.credentials.lists_variable(name) {
            return None;
        }
        let own = self.stack.variables.iter().find(|set| set["name"] == name);
        match (
            own,
            self.assigned.get(name),
            self.env.get(&format!("TF_VAR_{name}")),
        ) {
            (Some(entry), ..) | (None, None, Some(entry)) => entry["value"].as_str(),
            (None, Some(value), _) => value.as_deref(),
            (None, None, None) => self.stack.module.defaults.get(name)?.as_deref(),
        }
    }
}
