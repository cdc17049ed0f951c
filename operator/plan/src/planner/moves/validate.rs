//! Validates moves after the walk, when the instances of every block are known.
//!
//! Behavior reference: Terraform `internal/refactoring/move_validate.go`.

use std::collections::{BTreeMap, HashMap};

use ashlar_addr::AbsResource;
use ashlar_diag::{Diag, Diags, Span};

use super::{Moves, Statement, pattern::MoveAddress};
use crate::runtime::{Expansion, Values};

/// A statement, resolved in one instance of its module.
struct ResolvedMove {
    from: MoveAddress,
    to: MoveAddress,
    span: Span,
}

impl Moves {
    /// Reports moves that conflict with the configuration or with each other.
    ///
    /// `values` holds the module instances that the walk expanded, and `resources` holds the resource instances.
    pub(crate) fn validate(&self, values: &Values<'_>, resources: &HashMap<AbsResource, Expansion>) -> Diags {
        let moves = self.resolve(values);

        // Moves must be one-to-one. The first move that uses a source or a destination owns it.
        let mut by_source = BTreeMap::new();
        let mut by_destination = BTreeMap::new();
        for resolved in moves.iter().filter(|resolved| resolved.from != resolved.to) {
            by_source.entry(&resolved.from).or_insert(resolved);
            by_destination.entry(&resolved.to).or_insert(resolved);
        }

        let mut errors = Diags::new();
        for resolved @ ResolvedMove { from, to, span } in &moves {
            if from == to {
                errors.push(resolved.redundant_error().at(*span));
                continue;
            }
            if is_expanded(from, values, resources) {
                errors.push(resolved.still_declared_error().at(*span));
            }
            for owner in [by_source[from], by_destination[to]] {
                if owner.from != *from || owner.to != *to {
                    errors.push(resolved.conflict_error(owner).at(*span));
                }
            }
        }
        if !errors.is_empty() {
            return errors;
        }

        self.cycles.iter().map(|cycle| self.cycle_error(cycle)).collect()
    }

    fn resolve(&self, values: &Values<'_>) -> Vec<ResolvedMove> {
        let mut moves = Vec::new();
        for Statement { from, to, span, .. } in &self.statements {
            let modules = values.instances(&from.declared);
            moves.extend(modules.iter().map(|module| ResolvedMove {
                from: from.within(&module.address),
                to: to.within(&module.address),
                span: *span,
            }));
        }
        moves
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

impl ResolvedMove {
    fn redundant_error(&self) -> Diag {
        let from = &self.from;
        let detail = format!("The source and destination are both {from}. Remove the moved block.");
        Diag::error("Redundant move statement", detail)
    }

    fn still_declared_error(&self) -> Diag {
        let Self { from, to, .. } = self;
        let detail = format!(
            "Cannot move {from} to {to}: the configuration still declares the source. Rename its block to \
             match the destination, or remove the moved block."
        );
        Diag::error("Moved object still exists", detail)
    }

    fn conflict_error(&self, other: &Self) -> Diag {
        let detail = format!(
            "The move from {} to {} conflicts with the move from {} to {}. Remove one of the moved blocks.",
            self.from, self.to, other.from, other.to
        );
        Diag::error("Ambiguous move statements", detail)
    }
}
