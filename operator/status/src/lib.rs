//! The typed view of a Workspace's status that all of its readers share. It does no I/O.
//!
//! The reconciler's gate decides what happens to a plan, and reports that in the status. Notifications, commit statuses,
//! merge outcomes, metrics, the plugin and the console only present that report. They read it through this crate, so that
//! they agree with the gate and with each other.
//!
//! | Question | Answered by |
//! |---|---|
//! | What do the conditions and obstacles of this Workspace say? | [`StatusView`] |
//! | Does the pending plan await approval, or is it denied? | [`StatusView::gate`] |
//! | Is the Workspace failing, and is a retry likely to help? | [`StatusView::failure`] |
//! | Does the Workspace need attention, or is its wait intended? | [`StatusView::problem`] |
//! | What does this reason mean? | [`ReasonClass`] |
//! | Does this result of a rule or a check deny the plan? | [`Ruling`] |
//! | What did an earlier release record only as text? | [`released_text`] |
//!
//! A reader can be older or newer than the operator that wrote a status:
//!
//! - A reason from a newer operator is [`ReasonClass::Unrecognized`]. It never counts as ready, up to date or permitted.
//! - An older operator lists no obstacles, and an outdated CRD prunes them. The view then falls back on the conditions.

mod failure;
mod gate;
mod health;
mod reason;
pub mod released_text;
mod ruling;
mod view;

pub use self::{
    failure::Failure,
    gate::GateState,
    health::{Health, Problem},
    reason::{FailureClass, FailureScope, Persistence, ReasonClass, Veto, Wait, Work},
    ruling::{Ruling, is_check_retried, is_check_stalled},
    view::StatusView,
};

#[cfg(test)]
mod tests;
