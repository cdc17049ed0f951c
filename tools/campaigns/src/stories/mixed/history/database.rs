//! The record of the database in one step of one play: its real objects, the provider's calls, and the status.

use std::collections::BTreeSet;

use ashlar_testkit::testbed::kiln::Role;

use crate::stories::mixed::event::Object;

/// The reason of the safeguard against writing a generated value to only some of its users.
pub(in crate::stories) const SPLIT_OBSTACLE: &str = "GeneratedValueSplit";

/// It is empty in a story without a database.
#[derive(Clone, Default)]
pub(in crate::stories) struct Database {
    /// The reason of the Workspace that manages it. Empty if that Workspace does not exist.
    pub(in crate::stories) reason: String,
    /// Whether `Ready` is true for the head of the default branch.
    pub(in crate::stories) is_ready: bool,
    /// The reasons of the obstacles that an approval would remove.
    pub(in crate::stories) obstacles: BTreeSet<String>,
    /// When the problem that the alerts report began.
    pub(in crate::stories) problem_since: Option<String>,
    /// The addresses that the pending plan changes.
    pub(in crate::stories) pending: BTreeSet<String>,
    /// Whether a user approved a plan or preview of the Workspace in this step.
    pub(in crate::stories) is_approved: bool,
    /// Whether some Workspace waits for its dependency.
    pub(in crate::stories) has_waiting_dependent: bool,
    pub(in crate::stories) objects: Vec<Real>,
    pub(in crate::stories) roles: Vec<Role>,
    /// Whether `cert` needs its renewal.
    pub(in crate::stories) is_cert_due: bool,
    /// The finished calls of this step, in order.
    pub(in crate::stories) calls: Vec<Call>,
}

/// An object that exists.
#[derive(Clone)]
pub(in crate::stories) struct Real {
    pub(in crate::stories) object: Object,
    pub(in crate::stories) id: String,
    /// Whether the state has its ID.
    pub(in crate::stories) is_recorded: bool,
}

#[derive(Clone, Copy)]
pub(in crate::stories) struct Call {
    pub(in crate::stories) object: Object,
    pub(in crate::stories) operation: Operation,
    pub(in crate::stories) response: Response,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::stories) enum Operation {
    Read,
    Create,
    Update,
    Delete,
}

#[derive(Clone, Copy, PartialEq)]
pub(in crate::stories) enum Response {
    Success,
    Error,
    /// No error, but the provider treated the object as missing because of an outage.
    Lie,
}

impl Database {
    pub(in crate::stories) fn count(&self, object: Object) -> usize {
        self.objects.iter().filter(|real| real.object == object).count()
    }

    pub(in crate::stories) fn role(&self, object: Object) -> Option<&Role> {
        let mut roles = self.roles.iter();
        roles.find(|role| Object::of_name(&role.name) == Some(object))
    }

    pub(in crate::stories) fn has_call(&self, object: Object, operation: Operation) -> bool {
        let mut calls = self.calls.iter();
        calls.any(|call| call.object == object && call.operation == operation)
    }

    pub(in crate::stories) fn has_response(&self, object: Object, response: Response) -> bool {
        let mut calls = self.calls.iter();
        calls.any(|call| call.object == object && call.response == response)
    }

    /// Whether the last run failed or was interrupted.
    pub(in crate::stories) fn has_failed(&self) -> bool {
        self.reason.ends_with("Failed") || ["Interrupted", "RunLost"].contains(&self.reason.as_str())
    }

    /// The real objects, without the values that rightly differ between plays: IDs, times and generated passwords.
    pub(in crate::stories) fn contents(&self) -> String {
        let objects = Vec::from_iter(self.objects.iter().map(|real| real.object));
        format!("{objects:?} {:?} {}", self.role(Object::Owner), self.is_cert_due)
    }
}

impl Call {
    /// Returns `None` for an ordinary read.
    pub(super) fn describe(&self) -> Option<String> {
        let suffix = match self.response {
            Response::Success if self.operation == Operation::Read => return None,
            Response::Success => "",
            Response::Error => " failed",
            Response::Lie => " lied",
        };
        Some(format!("{:?} {:?}{suffix}", self.operation, self.object).to_lowercase())
    }
}
