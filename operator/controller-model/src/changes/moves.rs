//! Copies what is known about an object, such as its held changes and its known drift, to its new address after a move.
//!
//! A change is *held* if it needs approval in any later plan. A *pattern* ends in `*`, and matches every address with
//! that prefix.
//!
//! The old address keeps its entry, because the plan that has the move may never be applied.

use std::collections::BTreeMap;

use ashlar_addr::Target;
use ashlar_api::{ChangeSet, OperationSpec};
use serde::{Deserialize, Serialize};

use crate::{
    changes::change_set::{self, ANY, MAX_BYTES},
    states::baseline::KnownDrift,
};

/// A move of an instance, a resource or a module.
///
/// `to`, or both addresses, may be patterns. Then an object of `from` may have moved to any address that matches `to`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Move {
    pub from: String,
    pub to: String,
}

impl Move {
    /// The move of an Operation. `None` unless it has a valid `address` and a valid `destination`.
    pub fn of_operation(operation: &OperationSpec) -> Option<Self> {
        let canonical =
            |address: &Option<String>| Some(address.as_ref()?.parse::<Target>().ok()?.to_string());
        Some(Self {
            from: canonical(&operation.address)?,
            to: canonical(&operation.destination)?,
        })
    }

    /// The new address of the object at `address`, or a pattern that matches it. `None` if the move does not include it.
    ///
    /// For example, a move from `module.a` to `module.b` takes `module.a.x.y[0]` to `module.b.x.y[0]`.
    pub fn destination(&self, address: &str) -> Option<String> {
        if let Some(prefix) = self.from.strip_suffix(ANY) {
            return address.starts_with(prefix).then(|| self.to.clone());
        }

        let rest = relative_to(address, &self.from)?;
        if self.to.ends_with(ANY) {
            return Some(self.to.clone());
        }

        let would_have_two_keys = rest.starts_with('[') && self.to.ends_with(']');
        if would_have_two_keys {
            return None;
        }
        Some(format!("{}{rest}", self.to))
    }
}

/// What follows `container` in `address`, if the address is that module, resource or instance, or is inside it.
pub fn relative_to<'a>(address: &'a str, container: &str) -> Option<&'a str> {
    let rest = address.strip_prefix(container)?;
    (rest.is_empty() || rest.starts_with(['.', '['])).then_some(rest)
}

/// The narrowest pattern that matches all addresses.
pub fn common_pattern(addresses: impl IntoIterator<Item = impl ToString>) -> Option<String> {
    let addresses = addresses.into_iter().map(|address| address.to_string());
    let prefix = addresses.reduce(|prefix, address| {
        let pairs = prefix.chars().zip(address.chars());
        pairs
            .map_while(|(one, other)| (one == other).then_some(one))
            .collect()
    })?;
    Some(format!("{}{ANY}", prefix.trim_end_matches(ANY)))
}

/// Limits the size of the moves in a run's result. Those beyond the limit are merged into moves between patterns: one for
/// each resource type of the root module, and one for all other modules. Dropping them instead would let a moved object
/// escape a hold on its old address.
pub fn bounded(moves: Vec<Move>) -> Vec<Move> {
    let mut bytes = 0;
    let (mut kept, excess): (Vec<_>, Vec<_>) = moves.into_iter().partition(|moved| {
        bytes += moved.from.len() + moved.to.len();
        bytes <= 2 * MAX_BYTES
    });

    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for moved in &excess {
        let resource_type_or_module = moved.from.split('.').next();
        groups.entry(resource_type_or_module).or_default().push(moved);
    }

    kept.extend(groups.values().filter_map(|group| {
        Some(Move {
            from: common_pattern(group.iter().map(|moved| &moved.from))?,
            to: common_pattern(group.iter().map(|moved| &moved.to))?,
        })
    }));
    kept
}

/// Adds the new address of each moved object to the changes that name its old address.
pub fn follow_changes(changes: &mut ChangeSet, moves: &[Move]) {
    let earlier = changes.clone();
    let includes = change_set::includes(&earlier);

    for moved in moves {
        for (action, address) in change_set::pairs(&earlier) {
            if let Some(destination) = moved.destination(address) {
                change_set::insert(changes, action, destination);
            }
        }

        // The loop above misses an old address that the set includes only through a pattern. For example, the set has
        // `a.*`, and the move is from `a.x` to `b.x`. Add the pattern `b.x*`, unless the set already includes `b.x`.
        for (action, addresses) in &earlier {
            let is_matched = includes(action, &moved.from) && !addresses.contains(&moved.from);
            if is_matched && !includes(action, &moved.to) {
                let pattern = format!("{}{ANY}", moved.to.trim_end_matches(ANY));
                change_set::insert(changes, action, pattern);
            }
        }
    }
}

/// Copies the known drift of each moved object to its new address.
pub fn follow_drift(drift: &mut KnownDrift, moves: &[Move]) {
    for (address, attributes) in drift.clone() {
        for destination in moves.iter().filter_map(|moved| moved.destination(&address)) {
            drift.insert(destination, attributes.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::change_set::parse;

    #[test]
    fn changes_are_added_at_their_new_addresses() {
        for (held, from, to, added) in [
            ("update a.b", "a.b", "a.c", ", update a.c"),
            ("delete a.b[0]", "a.b", "a.c", ", delete a.c[0]"),
            ("delete a.b[*", "a.b", "a.c", ", delete a.c[*"),
            ("delete a.b[*", "a.b[1]", "a.c", ", delete a.c*"),
            ("delete module.m.*", "module.m.a.b", "a.b", ", delete a.b*"),
            (
                "delete module.m.a.b",
                "module.m",
                "module.n",
                ", delete module.n.a.b",
            ),
            ("update a.b[0]", "a.b", "a.b[0]", ""),
            ("update a.bc", "a.b", "a.c", ""),
            ("update a.b1", "a.b*", "a.c*", ", update a.c*"),
            ("update a.b*", "a.b*", "a.c*", ", update a.c*"),
            ("update a.*", "a.b*", "x.*", ", update x.*"),
            ("update a.d", "a.b*", "a.c*", ""),
            ("update a.b[0]", "a.b", "a.c*", ", update a.c*"),
        ] {
            let (from, to) = (from.to_owned(), to.to_owned());
            let mut changes = parse(held);
            follow_changes(&mut changes, &[Move { from, to }]);
            assert_eq!(changes, parse(&format!("{held}{added}")));
        }
    }

    #[test]
    fn holds_follow_moves_beyond_the_size_limit() {
        let numbered = |index| Move {
            from: format!("a.old_{index}"),
            to: format!("module.m.a.new_{index}"),
        };
        let other_type = Move {
            from: "z.a".to_owned(),
            to: "z.b".to_owned(),
        };
        let moves = bounded((0..5000).map(numbered).chain([other_type]).collect());
        assert!(moves.len() < 2000);
        for (held, index) in [
            ("a.old_7", 7),
            ("a.old_4999", 4999),
            ("a.old_49*", 4999),
            ("a.*", 4999),
        ] {
            let mut changes = parse(&format!("delete {held}"));
            follow_changes(&mut changes, &moves);
            let includes = change_set::includes(&changes);
            assert!(includes("delete", &numbered(index).to), "{held}");
            assert!(!includes("delete", "b.unrelated"), "{held}");
        }
        let mut unrelated = parse("delete a.stays, delete b.stays");
        follow_changes(&mut unrelated, &moves);
        assert_eq!(unrelated, parse("delete a.stays, delete b.stays"));
    }

    #[test]
    fn the_addresses_of_an_operation_are_normalized() {
        let spec = serde_json::json!({
            "workspace": "w", "type": "StateMove", "requester": "u", "address": "a.b[01]", "destination": "a.c[02]",
        });
        let moved = Move::of_operation(&serde_json::from_value(spec).unwrap()).unwrap();
        assert_eq!(moved.destination("a.b[1]").as_deref(), Some("a.c[2]"));
    }
}
