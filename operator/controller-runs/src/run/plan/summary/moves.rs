//! Lists the moves that the apply of a plan saves, in any mode. Pure.
//!
//! Two records refer to objects by address: the *holds*, which make changes need approval, and the *known drift*, which
//! is already in the state. Both use this list to follow an object to its new address.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_controller_model::changes::moves::{Move, common_pattern};
use ashlar_plan::{Mode, Plan};
use ashlar_state::{State, object_id};

/// Addresses by resource type and, if the object has one, ID.
type ByIdentity = BTreeMap<(String, Option<String>), Vec<ResourceInstance>>;

pub(crate) fn of_plan(plan: &Plan) -> Vec<Move> {
    let changes = plan.changes.iter().chain(&plan.drift);
    let listed = changes.filter_map(|change| Some(new(change.previous_address.as_ref()?, &change.address)));
    let mut moves: BTreeSet<_> = listed.collect();

    // The changes of a destroy have no previous addresses, so infer its moves from the states before and after the refresh.
    if plan.options.mode == Mode::Destroy {
        let sources = only_in(&plan.previous_state, &plan.prior_state);
        let destinations = only_in(&plan.prior_state, &plan.previous_state);
        moves.extend(infer(sources, destinations));
    }
    moves.into_iter().collect()
}

/// The move of one instance. If it keeps its key, the move names the whole resource, so that its instances share one move.
fn new(from: &ResourceInstance, to: &ResourceInstance) -> Move {
    if from.key == to.key {
        Move {
            from: from.resource.to_string(),
            to: to.resource.to_string(),
        }
    } else {
        Move {
            from: from.to_string(),
            to: to.to_string(),
        }
    }
}

/// Guesses the moves from the objects that only the earlier state has (`sources`) to those that only the later one has
/// (`destinations`).
///
/// An object's *identity* is its type and ID. If exactly one source and one destination share an identity, they are a
/// move.
///
/// Any other source has an uncertain destination, so its move leads to an address pattern. The pattern matches all
/// unpaired destinations of the source's type. If there are none, it matches the unpaired destinations of all types.
fn infer(sources: ByIdentity, mut destinations: ByIdentity) -> Vec<Move> {
    let mut moves = Vec::new();
    let mut unpaired = Vec::new();
    for (identity, addresses) in sources {
        let (_, id) = &identity;
        if id.is_some()
            && let [from] = addresses.as_slice()
            && let Some([to]) = destinations.get(&identity).map(Vec::as_slice)
        {
            moves.push(new(from, to));
            destinations.remove(&identity);
        } else {
            unpaired.extend(addresses);
        }
    }

    let mut by_type = BTreeMap::<_, Vec<_>>::new();
    for ((kind, _), addresses) in &destinations {
        by_type.entry(kind.as_str()).or_default().extend(addresses);
    }
    let patterns: BTreeMap<_, _> = by_type
        .into_iter()
        .map(|(kind, addresses)| (kind, common_pattern(addresses)))
        .collect();
    let any_type = common_pattern(destinations.values().flatten());

    for from in &unpaired {
        let pattern = patterns.get(&*from.resource.resource.kind).unwrap_or(&any_type);
        if let Some(to) = pattern {
            moves.push(Move {
                from: from.to_string(),
                to: to.clone(),
            });
        }
    }
    moves
}

/// The managed objects that `other` lacks.
fn only_in(state: &State, other: &State) -> ByIdentity {
    let mut found = ByIdentity::new();
    for (address, deposed, object) in state.objects() {
        let resource = &address.resource.resource;
        if resource.mode == ashlar_addr::Mode::Managed && other.object(&address, deposed).is_none() {
            let identity = (resource.kind.to_string(), object_id(object));
            found.entry(identity).or_default().push(address);
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses `ADDRESS=ID` pairs. The ID is optional.
    fn objects(text: &str) -> ByIdentity {
        let mut found = ByIdentity::new();
        for object in text.split_whitespace() {
            let mut parts = object.split('=');
            let address: ResourceInstance = parts.next().unwrap().parse().unwrap();
            let kind = address.resource.resource.kind.to_string();
            let identity = (kind, parts.next().map(str::to_owned));
            found.entry(identity).or_default().push(address);
        }
        found
    }

    #[test]
    fn every_move_of_a_destroy_is_paired_or_covered() {
        for (sources, destinations, expected) in [
            ("a.x=1 b.x=1", "a.y=1 b.z=1", "a.x>a.y b.x>b.z"),
            ("a.x1=1 a.x2=1", "a.y1=1 a.y2=1", "a.x1>a.y* a.x2>a.y*"),
            ("a.x b.x", "a.y b.y", "a.x>a.y* b.x>b.y*"),
            ("a.x=1 a.gone=2", "a.y=1", "a.x>a.y"),
            ("a.x=1", "b.x=2", "a.x>b.x*"),
        ] {
            let moves = infer(objects(sources), objects(destinations));
            let moves = Vec::from_iter(moves.iter().map(|Move { from, to }| format!("{from}>{to}")));
            assert_eq!(moves.join(" "), expected);
        }
    }
}
