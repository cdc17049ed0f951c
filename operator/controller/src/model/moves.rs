//! Carries what is known about an object to its new address.
//!
//! The old address keeps its entry, because the move may never be saved.

use ashlar_api::{ChangeSet, OperationSpec};
use serde::{Deserialize, Serialize};

use super::{baseline::KnownDrift, change_set};

/// A move of an instance, a resource or a module.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Move {
    pub(crate) from: String,
    pub(crate) to: String,
}

impl Move {
    pub(crate) fn of_operation(operation: &OperationSpec) -> Option<Self> {
        Some(Self {
            from: operation.address.clone()?,
            to: operation.destination.clone()?,
        })
    }

    /// The new address of an object that the move includes.
    pub(crate) fn destination(&self, address: &str) -> Option<String> {
        let rest = address.strip_prefix(&self.from)?;
        let keeps_key = rest.starts_with('[') && !self.to.ends_with(']');
        (rest.is_empty() || rest.starts_with('.') || keeps_key).then(|| format!("{}{rest}", self.to))
    }
}

pub(crate) fn follow_changes(changes: &mut ChangeSet, moves: &[Move]) {
    let earlier = changes.clone();
    let includes = change_set::includes(&earlier);
    for moved in moves {
        for (action, address) in change_set::pairs(&earlier) {
            if let Some(destination) = moved.destination(address) {
                change_set::insert(changes, action, destination);
            }
        }
        // A pattern can include the old address and not the new one.
        for (action, addresses) in &earlier {
            let is_matched = includes(action, &moved.from) && !addresses.contains(&moved.from);
            if is_matched && !includes(action, &moved.to) {
                change_set::insert(changes, action, format!("{}*", moved.to));
            }
        }
    }
}

pub(crate) fn follow_drift(drift: &mut KnownDrift, moves: &[Move]) {
    for (address, attributes) in drift.clone() {
        for destination in moves.iter().filter_map(|moved| moved.destination(&address)) {
            drift.insert(destination, attributes.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::change_set::tests::parse;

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
        ] {
            let (from, to) = (from.to_owned(), to.to_owned());
            let mut changes = parse(held);
            follow_changes(&mut changes, &[Move { from, to }]);
            assert_eq!(changes, parse(&format!("{held}{added}")));
        }
    }
}
