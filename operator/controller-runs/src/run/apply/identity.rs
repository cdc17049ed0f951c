//! The parts of an apply that differ if its providers have the identity of `spec.applyIdentity`.

use ashlar_controller_model::{
    reporting::contradiction::{Contradiction, ContradictionKind},
    run::{request::ApplyParams, result::RunError},
};
use ashlar_plan::Plan;

use crate::run::{context::session::RunSession, stored::bound_arguments::BoundDestinations};

/// Adds to an error of the providers which identity they had, if the Workspace has two.
pub(super) fn attribute(params: &ApplyParams, error: String) -> String {
    match &params.identity {
        Some(identity) => format!(
            "{error}\nThe apply used the identity of spec.applyIdentity, {}.",
            identity.account
        ),
        None => error,
    }
}

/// A plan, and the settings that its approval binds.
#[derive(Clone, Copy)]
pub(super) struct Reviewed<'a> {
    pub(super) session: &'a RunSession,
    pub(super) params: &'a ApplyParams,
    pub(super) plan: &'a Plan,
    pub(super) bound: Option<&'a BoundDestinations>,
}

impl Reviewed<'_> {
    /// The error of an apply that has read something other than its plan did. The apply identity may be the cause, so the
    /// run also reports what the next plan must be compared with. `names` and `message` must be redacted.
    pub(super) fn contradicted(self, kind: ContradictionKind, names: String, message: String) -> RunError {
        if let (Some(_), Some(bound)) = (&self.params.identity, self.bound) {
            let readings = bound.readings(self.plan, &self.session.env.keys);
            self.session.handle.note_contradiction(Contradiction {
                readings,
                kind,
                names,
            });
        }
        RunError::Superseded {
            digest: self.params.digest.clone(),
            message,
        }
    }
}
