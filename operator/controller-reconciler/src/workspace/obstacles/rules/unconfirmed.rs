//! A Workspace is not ready while an update that did not succeed is *unconfirmed*.
//!
//! The state records such an update until a plan has confirmed its result, or an apply has repeated it. That normally
//! happens in the next run. This rule covers the other cases, such as a plan that excludes the resource.

use ashlar_api::{Mode, PlanKind, Reason, Remover};
use ashlar_controller_model::reporting::message::join_truncated;

use crate::workspace::{
    observation::{Correction, Observation, task::Task},
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

/// The obstacle suggests commands for at most this many addresses.
const MAX_ADDRESSES: usize = 4;
/// No command is suggested for a longer address.
const MAX_ADDRESS_BYTES: usize = 512;

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let addresses = &observed.state.unconfirmed;
    // A plan in `PlanOnly` mode cannot store what it has confirmed.
    let is_relevant = matches!(
        observed.task(),
        Task::Converge(PlanKind::Apply | PlanKind::Refresh)
    ) && observed.mode != Mode::PlanOnly;
    if addresses.is_empty() || !is_relevant {
        return Vec::new();
    }

    // A pending plan repeats or confirms the update, so a user needs the remedy only if that apply has failed. A plan that
    // leaves the Workspace ready has confirmed it, unless it omits some resources.
    let stops = match (observed.pending_plan(), &observed.failure) {
        (None, _) => Stops::Readiness,
        (Some(plan), None) if plan.partial && observed.correction == Correction::Withheld => Stops::Readiness,
        (Some(_), Some(_)) => Stops::Nothing,
        (Some(_), None) => return Vec::new(),
    };

    let message = format!(
        "An update of {} did not succeed, and has been neither repeated nor confirmed.",
        join_truncated(addresses, ", ", 300)
    );
    let remedy = "A plan in Manage mode that includes the resource repeats the update. If that cannot succeed, check \
                  the object: if the update took effect, record that with untaint, or else replace it with taint.";

    let named = addresses
        .iter()
        .filter(|address| address.len() <= MAX_ADDRESS_BYTES);
    let commands = named
        .take(MAX_ADDRESSES)
        .flat_map(|address| ["untaint", "taint"].map(|verb| observed.command(verb, &[address])));
    vec![Obstacle {
        commands: commands.collect(),
        poll: Poll::NextCheck,
        ..Obstacle::denial(stops, Reason::UpdateUnconfirmed, message).remedy(Remover::Editor, remedy)
    }]
}
