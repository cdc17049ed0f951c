//! The rule for *uncertain* changes, whose outcome is unknown because a run was interrupted.
//!
//! Such a change may have created a resource that the state lacks. An apply could create that resource again, so the
//! apply needs approval. Deleting the Workspace would leave the resource untracked, so the deletion waits.

use ashlar_api::{ID_PLACEHOLDER, ObstacleEffect as Effect, PlanKind, Reason, Remover, SETTLED};
use ashlar_controller_model::reporting::message::join_truncated;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, Report, Stops},
};

/// The obstacle suggests `resolve` commands for at most this many addresses.
const MAX_ADDRESSES: usize = 8;
/// No command is suggested for a longer address.
const MAX_ADDRESS_BYTES: usize = 512;

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let addresses = &observed.state.uncertain;
    // `Task::Release` removes a deleted Workspace without a destroy, so this rule has nothing to stop.
    if addresses.is_empty() || observed.task() == Task::Release {
        return Vec::new();
    }

    let (effect, stops) = match observed.pending_plan() {
        // A user resolves uncertain changes with an Operation, so the plan of an Operation must not be stopped.
        Some(plan) if plan.kind != PlanKind::Operation => (Effect::NeedsApproval, Stops::Gate),
        None if observed.deleting => (Effect::Deny, Stops::Release),
        _ => (Effect::NeedsApproval, Stops::Nothing),
    };

    let message = format!(
        "A run was interrupted, and the outcome of its changes to {} is unknown. Check whether these \
         resources exist, or they may be created twice.",
        join_truncated(addresses, ", ", 400)
    );
    let remedy = format!(
        "Run kubectl ashlar resolve once for each: with --import and its ID if it exists, or else with \
         --absent. Alternatively, list the addresses that you have checked in the {SETTLED} annotation."
    );
    vec![Obstacle {
        commands: resolve_commands(observed, addresses),
        report: Report::Waiting,
        ..Obstacle::new(effect, stops, Reason::UncertainChanges, message).remedy(Remover::StateAdmin, remedy)
    }]
}

/// Two commands for each address: one if its resource exists, and one if it does not.
fn resolve_commands(observed: &Observation, addresses: &[String]) -> Vec<String> {
    // A terminating namespace accepts no Operation.
    if observed.is_namespace_terminating {
        return Vec::new();
    }

    let resolvable = addresses
        .iter()
        .filter(|address| address.len() <= MAX_ADDRESS_BYTES);
    let mut commands = Vec::new();
    for address in resolvable.take(MAX_ADDRESSES) {
        commands.push(observed.command("resolve", &[address, "--import", ID_PLACEHOLDER]));
        commands.push(observed.command("resolve", &[address, "--absent"]));
    }
    commands
}
