//! Applies `moved` blocks, and the moves implied by adding or removing `count`, to the state before the walk.
//!
//! The moves are validated after the walk, and an invalid move discards the plan. Behavior reference: Terraform
//! `internal/refactoring`.
//!
//! | Module | Contents |
//! |---|---|
//! | `pattern` | Matches and rewrites addresses |
//! | `convert` | Converts objects that move to another resource type or provider |
//! | `validate` | The validation after the walk |
//! | `imports` | Finds moves that an import would prevent |
//!
//! Terraform gives some of these diagnostics no source range. To match its JSON output, they have the `moved` block as
//! their `context` instead of their `subject`, and JSON output omits the context.

mod convert;
mod imports;
mod pattern;
mod validate;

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
use ashlar_state::{ResourceState, State};

use self::{
    convert::{LastProcess, convert_objects},
    pattern::{MoveAddress, MovePattern},
};
use crate::{model::Schemas, runtime::into_result};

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

impl Statement {
    /// Whether this move must run after `earlier`: it continues from the destination of `earlier`, or one of the two
    /// moves a module that contains an address of the other.
    ///
    /// For example, a move from `a.y` to `a.z` waits for one from `a.x` to `a.y`, so that the object arrives at `a.z`.
    fn waits_for(&self, earlier: &Self) -> bool {
        let is_nested = match self.from.containment(&earlier.to) {
            Some(Ordering::Equal) => return true,
            Some(_) if self.from.same_call(&earlier.to) => return true,
            Some(_) => true,
            None => self.to.is_inside(&earlier.to) || earlier.from.is_inside(&self.from),
        };

        // A key change does not wait for the moves inside its module. Suppose that `module.a[0]` moves to
        // `module.a[1]`, and the module has `moved` blocks of its own. These inner moves match both keys, so they wait
        // for the key change. If the key change also waited for the inner moves, there would be a cycle.
        is_nested && !(self.is_key_change() && self.depth() < earlier.depth())
    }

    /// Whether the move is between two module instances that differ only in their keys.
    fn is_key_change(&self) -> bool {
        self.from.is_instance() && self.from.same_call(&self.to)
    }

    /// The nesting depth of the declaring module.
    fn depth(&self) -> usize {
        self.from.declared.0.len()
    }
}

/// The move statements and their results.
#[derive(Debug, Default)]
pub(crate) struct Moves {
    statements: Vec<Statement>,
    /// The indexes of each group of statements that wait for each other. The groups and their members are sorted.
    cycles: Vec<Vec<usize>>,
    /// Maps each new address to the previous one.
    pub(crate) from: BTreeMap<ResourceInstance, ResourceInstance>,
    /// The last block that moved an object from or to each resource.
    spans: BTreeMap<AbsResource, Span>,
    blocked: Vec<BlockedMove>,
}

/// A move that was not possible because its destination was occupied.
#[derive(Debug)]
struct BlockedMove {
    from: MoveAddress,
    to: MoveAddress,
    span: Span,
}

/// Moves objects in the state.
pub(crate) async fn apply(
    tree: &Tree,
    state: &mut Cow<'_, State>,
    schemas: &Schemas,
    providers: &dyn Providers,
) -> Result<Moves, Diags> {
    let statements = statements(tree, state);
    let graph = dependency_graph(&statements);
    let mut moves = Moves {
        cycles: graph.cycles(),
        ..Moves::default()
    };

    let mut errors = Diags::new();
    let mut process = LastProcess::new(providers);
    // A cycle prevents all moves. Validation reports it after the walk.
    for index in graph.order().unwrap_or_default() {
        let statement = &statements[index];
        errors.extend(moves.perform(statement, state, schemas, &mut process).await);
    }
    process.close().await;

    into_result(errors).map(|_| Moves { statements, ..moves })
}

/// Returns the state with its objects at the addresses that [`apply`] gives them, and a map from each new address to the
/// previous one. No object is converted to another resource type.
pub(crate) fn without_conversion(
    tree: &Tree,
    state: &State,
) -> (State, BTreeMap<ResourceInstance, ResourceInstance>) {
    let statements = statements(tree, state);
    let mut state = Cow::Borrowed(state);
    let mut moves = Moves::default();
    for index in dependency_graph(&statements).order().unwrap_or_default() {
        let statement = &statements[index];
        let transfers = moves.transfers(statement, &state);
        moves.relocate(transfers, statement.span, &mut state);
    }
    (state.into_owned(), moves.from)
}

/// The declared moves, followed by the implied ones.
fn statements(tree: &Tree, state: &State) -> Vec<Statement> {
    let mut statements: Vec<_> = declared_statements(tree).collect();

    // A resource that a `moved` block names gets no implied move.
    let is_named = |address: &AbsResource| {
        statements
            .iter()
            .any(|block| block.from.selects(address) || block.to.selects(address))
    };
    let mut automatic = Vec::new();
    for (address, stored) in &state.resources {
        if let Some(statement) = automatic_statement(tree, address, stored)
            && !is_named(address)
        {
            automatic.push(statement);
        }
    }
    statements.extend(automatic);
    statements
}

/// The `moved` blocks of all modules.
fn declared_statements(tree: &Tree) -> impl Iterator<Item = Statement> {
    tree.members.iter().flat_map(move |(path, member)| {
        member.module.moved.iter().map(move |block| {
            let (from, to) = MovePattern::pair(path, &block.from, &block.to);
            let calls = block.to.module.iter();
            let module = calls.fold(path.clone(), |module, (name, _)| module.child(name.clone()));
            let destination = block.to.resource.as_ref();
            let config = destination.and_then(|(resource, _)| tree.resource(&resource.within_config(module)));
            Statement {
                from,
                to,
                provider: config.map(|config| config.provider_config.clone()),
                span: block.header,
            }
        })
    })
}

/// The implied move that preserves an object when `count` is added to or removed from its resource.
fn automatic_statement(tree: &Tree, address: &AbsResource, stored: &ResourceState) -> Option<Statement> {
    let config = tree.resource(&address.config())?;
    let (from, to, span) = match (&config.count, &config.for_each) {
        (Some(count), _) => (InstanceKey::None, InstanceKey::Int(0), count.span),
        (None, None) => (InstanceKey::Int(0), InstanceKey::None, config.header),
        (None, Some(_)) => return None,
    };
    stored.instances.contains_key(&from).then(|| Statement {
        from: MovePattern::of(&address.instance(from)),
        to: MovePattern::of(&address.instance(to)),
        provider: Some(config.provider_config.clone()),
        span,
    })
}

/// Links the index of each statement to the indexes of the statements that must run before it.
fn dependency_graph(statements: &[Statement]) -> Graph<usize> {
    let mut graph = Graph::new();
    // Adding all nodes before any edge makes statements without dependencies or dependents run in list order.
    for index in 0..statements.len() {
        graph.add(index);
    }
    for (index, statement) in statements.iter().enumerate() {
        for (dependency, earlier) in statements.iter().enumerate() {
            if statement.waits_for(earlier) {
                // The graph ignores a statement's dependency on itself.
                graph.link(index, dependency);
            }
        }
    }
    graph
}

/// One change of the state, with its source and destination.
enum Transfer {
    Instance(ResourceInstance, ResourceInstance),
    Resource(AbsResource, AbsResource),
}

impl Transfer {
    /// The old and new address of each affected instance.
    fn instances(&self, state: &State) -> Vec<(ResourceInstance, ResourceInstance)> {
        match self {
            Self::Instance(from, to) => vec![(from.clone(), to.clone())],
            Self::Resource(from, to) => {
                let pair = |key: InstanceKey| (from.instance(key.clone()), to.instance(key));
                keys(state, from).into_iter().map(pair).collect()
            }
        }
    }
}

/// The old and new address of each instance that the transfers affect.
fn routes(transfers: &[Transfer], state: &State) -> Vec<(ResourceInstance, ResourceInstance)> {
    let instances = transfers.iter().flat_map(|transfer| transfer.instances(state));
    instances.collect()
}

impl Moves {
    /// Decides what a statement moves, and records what it cannot move.
    fn transfers(&mut self, statement: &Statement, state: &State) -> Vec<Transfer> {
        let mut in_use = occupied(statement, state);
        let route = |source: &MoveAddress| {
            let target = statement.from.rewrite(&statement.to, source)?;
            Some((source.clone(), target))
        };
        let routes: Vec<_> = in_use.iter().filter_map(route).collect();

        let mut transfers = Vec::new();
        for (source, target) in routes {
            if !in_use.insert(target.clone()) {
                self.blocked.push(BlockedMove {
                    from: source,
                    to: target,
                    span: statement.span,
                });
                continue;
            }

            in_use.remove(&source);
            let resources = resource_pairs(state, &source, &target).into_iter();
            transfers.extend(resources.map(|(from, to)| Transfer::Resource(from, to)));
            if let (MoveAddress::Instance(from), MoveAddress::Instance(to)) = (source, target) {
                transfers.push(Transfer::Instance(from, to));
            }
        }
        transfers
    }

    /// Performs and records the moves of a statement. An object whose conversion fails moves unchanged.
    async fn perform(
        &mut self,
        statement: &Statement,
        state: &mut Cow<'_, State>,
        schemas: &Schemas,
        process: &mut LastProcess<'_>,
    ) -> Diags {
        let transfers = self.transfers(statement, state);
        let span = statement.span;
        let (converted, errors) = match &statement.provider {
            Some(config) => {
                let routes = routes(&transfers, state);
                convert_objects(&routes, &config.provider, span, state, schemas, process).await
            }
            None => (Vec::new(), Diags::new()),
        };

        self.relocate(transfers, span, state);
        if let Some(config) = &statement.provider {
            for (address, object) in converted {
                state.to_mut().set(&address, None, config, Some(object));
            }
        }
        errors.map(|error| error.with_context(span))
    }

    /// Moves objects in the state, and records that the block at `span` moved them.
    fn relocate(&mut self, transfers: Vec<Transfer>, span: Span, state: &mut Cow<'_, State>) {
        for (from, to) in routes(&transfers, state) {
            self.spans.insert(from.resource.clone(), span);
            self.spans.insert(to.resource.clone(), span);
            // An object that moves several times is reported with its first address.
            let initial = self.from.remove(&from).unwrap_or(from);
            self.from.insert(to, initial);
        }

        for transfer in transfers {
            match transfer {
                Transfer::Instance(from, to) => state.to_mut().move_instance(&from, &to),
                Transfer::Resource(from, to) => state.to_mut().move_resource(&from, to),
            }
        }
    }

    /// The last block that moved an object from or to a resource.
    pub(crate) fn span_of(&self, resource: &AbsResource) -> Option<Span> {
        self.spans.get(resource).copied()
    }

    /// The warning about moves whose destinations were occupied.
    pub(crate) fn blocked(&self) -> Option<Diag> {
        let first = self.blocked.first()?;
        let lines: Vec<String> = self
            .blocked
            .iter()
            .map(|BlockedMove { from, to, .. }| format!("\n  - {from} could not move to {to}"))
            .collect();
        let detail = format!(
            "Some objects could not be moved because their destination addresses are in \
             use:{}\n\nThis plan destroys the objects that were not moved. To keep them, resolve the \
             conflict with `ashlar state mv` before applying.",
            lines.concat()
        );
        Some(Diag::warning("Unresolved resource instance address changes", detail).with_context(first.span))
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
            // The resources of a module are adjacent in the state, and this address sorts before all of them.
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
