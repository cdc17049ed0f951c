//! Applies `moved` blocks, and the moves implied by adding or removing `count`, to the state before the walk.
//!
//! They are validated after the walk, and an invalid move discards the plan. Behavior reference: Terraform
//! `internal/refactoring`.
//!
//! A diagnostic to which Terraform gives no range has its block as the context, which JSON output omits.

mod convert;
mod imports;
mod pattern;
pub(crate) mod validate;

use std::{
    borrow::Cow,
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};

use ashlar_addr::{AbsResource, InstanceKey, Mode, ProviderConfig, Resource, ResourceInstance};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_graph::Graph;
use ashlar_port::Providers;
use ashlar_state::State;

use self::{
    convert::{Conversion, Converter},
    pattern::{MoveAddress, MovePattern},
};
use crate::model::Schemas;

/// An explicit or implied move.
#[derive(Clone, Debug)]
pub(crate) struct Statement {
    from: MovePattern,
    to: MovePattern,
    /// The provider configuration of the destination, if that resource is declared.
    provider: Option<ProviderConfig>,
    /// The `moved` block, or the declaration that implies the move.
    span: Span,
}

/// The move statements and their results.
#[derive(Debug, Default)]
pub(crate) struct Moves {
    statements: Vec<Statement>,
    /// Maps each new address to the previous one.
    pub(crate) from: BTreeMap<ResourceInstance, ResourceInstance>,
    /// See [`Self::span_of`].
    spans: BTreeMap<AbsResource, Span>,
    /// The source, the occupied destination and the block of each move that was not possible.
    blocked: Vec<(String, String, Span)>,
}

/// Moves objects in the state.
pub(crate) async fn apply(
    tree: &Tree,
    state: &mut Cow<'_, State>,
    schemas: &Schemas,
    providers: &dyn Providers,
) -> Result<Moves, Diags> {
    todo!()
}

impl Moves {
    /// The last block that moved an object from or to a resource.
    pub(crate) fn span_of(&self, resource: &AbsResource) -> Option<Span> {
        self.spans.get(resource).copied()
    }

    /// The warning about moves whose destinations were occupied.
    pub(crate) fn blocked(&self) -> Option<Diag> {
        let lines: Vec<String> = self
            .blocked
            .iter()
            .map(|(from, to, _)| format!("\n  - {from} could not move to {to}"))
            .collect();
        self.blocked.first().map(|(.., span)| {
            let detail = format!(
                "Some objects could not be moved because their destination addresses are in \
                 use:{}\n\nThis plan destroys the objects that were not moved. To keep them, resolve the \
                 conflict with `ashlar state mv` before applying.",
                lines.concat()
            );
            Diag::warning("Unresolved resource instance address changes", detail).within(*span)
        })
    }
}

/// Returns the addresses in the state that could be a source or destination of the statement.
fn occupied(Statement { from, to, .. }: &Statement, state: &State) -> BTreeSet<MoveAddress> {
    let resources = state
        .resources
        .keys()
        .filter(|address| from.selects(address) || to.selects(address));
    if from.is_module() {
        state.modules().into_iter().map(MoveAddress::Module).collect()
    } else if from.is_instance() {
        resources
            .flat_map(|address| keys(state, address).into_iter().map(|key| address.instance(key)))
            .map(MoveAddress::Instance)
            .collect()
    } else {
        resources.cloned().map(MoveAddress::Resource).collect()
    }
}

/// Returns the old and new address of each whole resource that moves from `source` to `target`.
fn resource_pairs(
    state: &State,
    source: &MoveAddress,
    target: &MoveAddress,
) -> Vec<(AbsResource, AbsResource)> {
    match (source, target) {
        (MoveAddress::Resource(from), MoveAddress::Resource(to)) => vec![(from.clone(), to.clone())],
        (MoveAddress::Module(from), MoveAddress::Module(to)) => {
            // The resources of a module are adjacent in the state.
            let first = Resource::new(Mode::Data, "", "").within(from.clone());
            let inside = state
                .resources
                .range(first..)
                .take_while(|(address, _)| address.module == *from);
            inside
                .map(|(address, _)| (address.clone(), address.resource.within(to.clone())))
                .collect()
        }
        _ => Vec::new(),
    }
}

fn keys(state: &State, resource: &AbsResource) -> Vec<InstanceKey> {
    let stored = state.resources.get(resource);
    stored
        .map(|stored| stored.instances.keys().cloned().collect())
        .unwrap_or_default()
}

/// The execution order of chained and nested statements, by index.
fn graph(statements: &[Statement]) -> Graph<usize> {
    todo!()
}

/// Returns whether `one` must run after `other`. The order must match that of Terraform's `move_execute.go`.
fn comes_after(one: &Statement, other: &Statement) -> bool {
    // A move that only changes a module's key contains that module's own moves at both ends. Waiting for them
    // would form a cycle.
    let rekeys_parent = || {
        one.from.is_instance()
            && one.from.same_call(&one.to)
            && one.to.declared.0.len() < other.to.declared.0.len()
    };
    let inside = |inner: &MovePattern, outer: &MovePattern| inner.containment(outer) == Some(Ordering::Less);
    match one.from.containment(&other.to) {
        Some(Ordering::Equal) => true,
        Some(_) => one.from.same_call(&other.to) || !rekeys_parent(),
        None => (inside(&one.to, &other.to) || inside(&other.from, &one.from)) && !rekeys_parent(),
    }
}
