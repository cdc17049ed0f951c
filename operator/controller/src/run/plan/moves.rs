//! Lists the moves that the apply of a plan saves, in any mode. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_api::Hold;
use ashlar_plan::{Mode, Plan};
use ashlar_state::{State, object_id};

use crate::model::{
    change_set::{self, MAX_BYTES},
    moves::Move,
};

pub(super) fn of_plan(plan: &Plan) -> Vec<Move> {
    let changes = plan.changes.iter().chain(&plan.drift);
    let listed = changes.filter_map(|change| Some(new(change.previous_address.as_ref()?, &change.address)));
    let mut moves = BTreeSet::from_iter(listed);
    // The changes of a destroy have no previous addresses.
    if plan.options.mode == Mode::Destroy {
        let destinations = only_in(&plan.prior_state, &plan.previous_state);
        for (identity, from) in only_in(&plan.previous_state, &plan.prior_state) {
            moves.extend(destinations.get(&identity).map(|to| new(&from, to)));
        }
    }
    Vec::from_iter(moves)
}

/// As many moves as fit in the result of a run. Those of held addresses come first.
pub(super) fn bounded(mut moves: Vec<Move>, holds: &[Hold]) -> Vec<Move> {
    let held = || holds.iter().flat_map(|hold| change_set::pairs(&hold.changes));
    moves.sort_by_cached_key(|moved| !held().any(|(_, address)| moved.destination(address).is_some()));
    let mut bytes = 0;
    moves.retain(|moved| {
        bytes += moved.from.len() + moved.to.len();
        bytes <= 2 * MAX_BYTES
    });
    moves
}

/// Instances that keep their keys share one move.
fn new(from: &ResourceInstance, to: &ResourceInstance) -> Move {
    let (from, to) = match from.key == to.key {
        true => (from.resource.to_string(), to.resource.to_string()),
        false => (from.to_string(), to.to_string()),
    };
    Move { from, to }
}

/// By ID, the addresses that `other` lacks.
fn only_in(state: &State, other: &State) -> BTreeMap<String, ResourceInstance> {
    let own = state
        .objects()
        .filter(|(address, deposed, _)| other.object(address, *deposed).is_none());
    own.filter_map(|(address, _, object)| Some((object_id(object)?, address)))
        .collect()
}
