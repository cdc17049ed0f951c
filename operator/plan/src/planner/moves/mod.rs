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
    let mut statements = explicit(tree);
    let implied = implied(tree, state, &statements);
    statements.extend(implied);
    let mut moves = Moves {
        statements,
        ..Moves::default()
    };
    if moves.statements.is_empty() {
        return Ok(moves);
    }
    // If the statements form a cycle, nothing moves and validation reports it.
    let Some(order) = graph(&moves.statements).order() else {
        return Ok(moves);
    };
    let mut converter = Converter::new(schemas, providers);
    let mut diags = Diags::new();
    for index in order {
        let Some(statement) = moves.statements.get(index).cloned() else {
            continue;
        };
        diags.extend(moves.execute(&statement, state.to_mut(), &mut converter).await);
    }
    converter.close().await;
    if diags.has_errors() { Err(diags) } else { Ok(moves) }
}

impl Moves {
    fn record(&mut self, from: ResourceInstance, to: ResourceInstance, span: Span) {
        self.spans
            .extend([&from, &to].map(|end| (end.resource.clone(), span)));
        // A chain of moves is reported as a single move.
        let first = self.from.remove(&from).unwrap_or(from);
        self.from.insert(to, first);
    }

    /// Moves every address that the statement matches, unless its destination is occupied.
    async fn execute(
        &mut self,
        statement: &Statement,
        state: &mut State,
        converter: &mut Converter<'_>,
    ) -> Diags {
        let mut diags = Diags::new();
        let mut occupied = occupied(statement, state);
        for source in occupied.clone() {
            let Some(target) = statement.from.rewrite(&statement.to, &source) else {
                continue;
            };
            if !occupied.insert(target.clone()) {
                self.blocked
                    .push((source.to_string(), target.to_string(), statement.span));
                continue;
            }
            occupied.remove(&source);
            let resources = resource_pairs(state, &source, &target);
            let single = match (source, target) {
                (MoveAddress::Instance(from), MoveAddress::Instance(to)) => Some((from, to)),
                _ => None,
            };
            let mut instances = Vec::from_iter(single.clone());
            for (from, to) in &resources {
                instances.extend(
                    keys(state, from)
                        .into_iter()
                        .map(|key| (from.instance(key.clone()), to.instance(key))),
                );
            }
            // Conversion reads the source's provider from the state, so it precedes the address changes.
            let mut converted = Vec::new();
            for (from, to) in instances {
                if let Some(conversion) = Conversion::required(statement, &from, &to, state) {
                    let locate = |errors: Diags| errors.map(|error| error.within(statement.span));
                    let object = diags.take(converter.convert(conversion).await.map_err(locate));
                    converted.extend(object.map(|object| (to.clone(), object)));
                }
                self.record(from, to, statement.span);
            }
            if let Some((from, to)) = single {
                state.move_instance(&from, &to);
            }
            for (from, to) in resources {
                state.move_resource(&from, to);
            }
            for (to, object) in converted {
                if let Some(provider) = &statement.provider {
                    state.set(&to, None, provider, Some(object));
                }
            }
        }
        diags
    }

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

/// The `moved` blocks of all modules.
fn explicit(tree: &Tree) -> Vec<Statement> {
    let mut statements = Vec::new();
    for (path, member) in &tree.members {
        for moved in &member.module.moved {
            let (from, to) = MovePattern::pair(path, &moved.from, &moved.to);
            let target = moved.to.resource.as_ref().and_then(|(resource, _)| {
                let steps = moved.to.module.iter().map(|(name, _)| name.clone());
                let module = ashlar_addr::Module(path.0.iter().cloned().chain(steps).collect());
                tree.resource(&resource.within_config(module))
            });
            statements.push(Statement {
                from,
                to,
                provider: target.map(|config| config.provider_config.clone()),
                span: moved.header,
            });
        }
    }
    statements
}

/// Adding or removing `count` moves an object between no key and index 0, unless a `moved` block names the resource.
/// `for_each` implies no moves.
fn implied(tree: &Tree, state: &State, explicit: &[Statement]) -> Vec<Statement> {
    let mut statements = Vec::new();
    for (address, resource) in &state.resources {
        let Some(config) = tree.resource(&address.config()) else {
            continue;
        };
        let (from, to) = match (&config.count, &config.for_each) {
            (Some(_), _) => (InstanceKey::None, InstanceKey::Int(0)),
            (None, None) => (InstanceKey::Int(0), InstanceKey::None),
            (None, Some(_)) => continue,
        };
        let is_named =
            |statement: &Statement| statement.from.selects(address) || statement.to.selects(address);
        if !resource.instances.contains_key(&from) || explicit.iter().any(is_named) {
            continue;
        }
        statements.push(Statement {
            from: MovePattern::of(&address.instance(from)),
            to: MovePattern::of(&address.instance(to)),
            provider: Some(config.provider_config.clone()),
            span: config.count.as_ref().map_or(config.header, |count| count.span),
        });
    }
    statements
}

/// The execution order of chained and nested statements, by index.
fn graph(statements: &[Statement]) -> Graph<usize> {
    let mut graph = Graph::new();
    for (one, waiting) in statements.iter().enumerate() {
        graph.add(one);
        for (other, awaited) in statements.iter().enumerate() {
            if one != other && comes_after(waiting, awaited) {
                graph.depend(one, other);
            }
        }
    }
    graph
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
