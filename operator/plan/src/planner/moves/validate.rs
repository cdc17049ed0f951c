//! Validates moves after the walk, when the instances of every block are known.
//!
//! Behavior reference: Terraform `internal/refactoring/move_validate.go`.

use std::collections::{BTreeMap, HashMap};

use ashlar_addr::AbsResource;
use ashlar_diag::{Diag, Diags};

use super::{Moves, Statement, pattern::MoveAddress};
use crate::runtime::{Expansion, Values};

impl Moves {
    /// Reports moves that conflict with the configuration or with each other.
    ///
    /// `values` holds the module instances that the walk expanded, and `resources` holds the resource instances.
    pub(crate) fn validate(&self, values: &Values<'_>, resources: &HashMap<AbsResource, Expansion>) -> Diags {
        let mut moves = Vec::new();
        for Statement { from, to, span, .. } in &self.statements {
            let modules = values.instances(&from.declared);
            moves.extend(
                modules
                    .iter()
                    .map(|module| ([from, to].map(|end| end.within(&module.address)), *span)),
            );
        }
        // Moves must be one-to-one. The first move that uses a source (side 0) or a destination (side 1) owns it.
        let effective = moves.iter().rev().filter(|([from, to], _)| from != to);
        let owners: BTreeMap<_, _> = effective
            .flat_map(|(ends, _)| [0, 1].map(|side| ((side, &ends[side]), ends)))
            .collect();
        let errors: Diags = moves
            .iter()
            .flat_map(|(ends, span)| {
                let conflicting = [0, 1]
                    .into_iter()
                    .filter_map(|side| owners.get(&(side, &ends[side])).copied())
                    .filter(|owner| *owner != ends);
                errors_of(ends, conflicting, is_expanded(&ends[0], values, resources))
                    .into_iter()
                    .map(|error| error.at(*span))
            })
            .collect();
        if errors.is_empty() {
            self.cycles.iter().map(|cycle| self.cycle_error(cycle)).collect()
        } else {
            errors
        }
    }

    /// The error for one group of statements that wait for each other.
    fn cycle_error(&self, cycle: &[usize]) -> Diag {
        let lines: Vec<String> = cycle
            .iter()
            .map(|index| &self.statements[*index])
            .map(|Statement { from, to, .. }| format!("\n  - {} to {}", from.relative(), to.relative()))
            .collect();
        let detail = format!(
            "These moves depend on each other, so none of them can run first:{}\n\nRemove one of the \
             moved blocks to break the cycle.",
            lines.concat()
        );
        Diag {
            context: cycle.first().map(|index| self.statements[*index].span),
            ..Diag::error("Cyclic dependency in move statements", detail)
        }
    }
}

/// Whether the walk expanded the address. A whole resource or module call counts even if it has no instances.
fn is_expanded(
    address: &MoveAddress,
    values: &Values<'_>,
    resources: &HashMap<AbsResource, Expansion>,
) -> bool {
    match address {
        MoveAddress::Call(caller, name) => values
            .instance(caller)
            .is_some_and(|caller| caller.has_expanded(name)),
        MoveAddress::Module(module) => values.instance(module).is_some(),
        MoveAddress::Resource(resource) => resources.contains_key(resource),
        MoveAddress::Instance(instance) => resources
            .get(&instance.resource)
            .is_some_and(|expansion| expansion.contains(&instance.key)),
    }
}

fn errors_of<'m>(
    [from, to]: &[MoveAddress; 2],
    conflicting: impl Iterator<Item = &'m [MoveAddress; 2]>,
    source_exists: bool,
) -> Vec<Diag> {
    if from == to {
        let detail = format!("The source and destination are both {from}. Remove the moved block.");
        return vec![Diag::error("Redundant move statement", detail)];
    }
    let still_declared = source_exists.then(|| {
        let detail = format!(
            "Cannot move {from} to {to}: the configuration still declares the source. Rename its block to \
             match the destination, or remove the moved block."
        );
        Diag::error("Moved object still exists", detail)
    });
    let conflicts = conflicting.map(|[other_from, other_to]| {
        let detail = format!(
            "The move from {from} to {to} conflicts with the move from {other_from} to \
             {other_to}. Remove one of the moved blocks."
        );
        Diag::error("Ambiguous move statements", detail)
    });
    still_declared.into_iter().chain(conflicts).collect()
}
