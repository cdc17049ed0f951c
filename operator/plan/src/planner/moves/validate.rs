//! Validates moves after the walk, when the instances of every block are known.
//!
//! Behavior reference: Terraform `internal/refactoring/move_validate.go`.

use std::collections::{BTreeMap, HashMap};

use ashlar_addr::AbsResource;
use ashlar_diag::{Diag, Diags};

use super::{Moves, Statement, graph, pattern::MoveAddress};
use crate::runtime::{Expansion, Values};

/// The module and resource instances that the configuration declares.
pub(crate) struct DeclaredInstances<'d, 'a> {
    pub(crate) values: &'d Values<'a>,
    pub(crate) resources: &'d HashMap<AbsResource, Expansion>,
}

impl DeclaredInstances<'_, '_> {
    fn has(&self, subject: &MoveAddress) -> bool {
        match subject {
            MoveAddress::Module(module) => self.values.instance(module).is_some(),
            MoveAddress::Call(module, name) => self
                .values
                .instance(module)
                .is_some_and(|caller| caller.has_expanded(name)),
            MoveAddress::Resource(resource) => self.resources.contains_key(resource),
            MoveAddress::Instance(instance) => self
                .resources
                .get(&instance.resource)
                .is_some_and(|expansion| expansion.contains(&instance.key)),
        }
    }
}

impl Moves {
    /// Reports moves that conflict with the configuration or with each other.
    pub(crate) fn validate(&self, declared: &DeclaredInstances<'_, '_>) -> Diags {
        let mut moves = Vec::new();
        for Statement { from, to, span, .. } in &self.statements {
            let modules = declared.values.instances(&from.declared);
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
                errors_of(ends, conflicting, declared)
                    .into_iter()
                    .map(|error| error.at(*span))
            })
            .collect();
        if errors.is_empty() {
            self.cycle_errors()
        } else {
            errors
        }
    }

    fn cycle_errors(&self) -> Diags {
        let error = |group: Vec<usize>| {
            let named = group.iter().filter_map(|index| self.statements.get(*index));
            let root = ashlar_addr::ModuleInstance::root();
            let lines: Vec<String> = named
                .map(|statement| {
                    let (from, to) = (statement.from.within(&root), statement.to.within(&root));
                    format!("\n  - {from} to {to}")
                })
                .collect();
            let detail = format!(
                "These moved blocks form a cycle:{}\n\nRemove one of them so that the chain has a final address.",
                lines.concat()
            );
            let first = group.iter().min().and_then(|index| self.statements.get(*index));
            Diag {
                context: first.map(|statement| statement.span),
                ..Diag::error("Cyclic dependency in move statements", detail)
            }
        };
        graph(&self.statements).cycles().into_iter().map(error).collect()
    }
}

fn errors_of<'m>(
    [from, to]: &[MoveAddress; 2],
    conflicting: impl Iterator<Item = &'m [MoveAddress; 2]>,
    declared: &DeclaredInstances<'_, '_>,
) -> Vec<Diag> {
    if from == to {
        let detail = format!("The source and destination are both {from}. Remove the moved block.");
        return vec![Diag::error("Redundant move statement", detail)];
    }
    let still_declared = declared.has(from).then(|| {
        let detail = format!(
            "Cannot move {from}: the configuration still declares that {}. Rename it to {to}, or \
    remove the moved block.",
            from.noun()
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
