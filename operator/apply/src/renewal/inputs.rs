//! Finds the part of the configuration graph that supplies the arguments of some providers. It performs no I/O.
//!
//! Before an apply configures its providers, it reads again the data sources that their arguments depend on, to get
//! current credentials. That second read is the *renewal* (see `mod.rs`), and it evaluates only the nodes found here.
//! For example, if a provider's `token` is `local.token`, which refers to `data.x.auth`, the inputs include the
//! provider, the local value, the data source and the data source's own provider.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode};
use ashlar_config::Tree;
use ashlar_graph::Graph;
use ashlar_plan::{
    Mode, Plan, Schemas,
    graph::{GraphInputs, Node, build_untargeted},
};
use ashlar_state::State;

/// The nodes that must be evaluated to compute the arguments of some providers.
#[derive(Default)]
pub(crate) struct ProviderInputs {
    /// The nodes, with only the edges along which values flow.
    pub(crate) graph: Graph<Node>,
    /// The data sources that are read again, and the nodes that depend on them.
    renewed: HashSet<Node>,
}

impl ProviderInputs {
    /// The `roots` and everything that their values depend on.
    pub(crate) fn new(tree: &Tree, schemas: &Schemas, plan: &Plan, roots: Vec<Node>) -> Self {
        Self::with_state(tree, schemas, plan, &plan.prior_state, roots)
    }

    /// Like [`Self::new`], if a root may be a provider that only the objects in `state` use.
    pub(crate) fn with_state(
        tree: &Tree,
        schemas: &Schemas,
        plan: &Plan,
        state: &State,
        roots: Vec<Node>,
    ) -> Self {
        let whole = build_untargeted(&GraphInputs {
            tree,
            state,
            schemas,
            invoke: &plan.options.invoke,
            refused: &BTreeMap::new(),
            selection: &plan.options.selection,
            applying: true,
        });
        let readable = readable(plan);

        let mut graph = Graph::new();
        let mut seen = BTreeSet::new();
        let mut pending = roots;
        while let Some(node) = pending.pop() {
            if !seen.insert(node.clone()) {
                continue;
            }
            graph.add(node.clone());
            for dependency in whole.dependencies(&node) {
                if is_input(&node, dependency, &readable) {
                    graph.depend(node.clone(), dependency.clone());
                    pending.push(dependency.clone());
                }
            }
        }

        let reads: Vec<Node> = readable
            .into_iter()
            .map(Node::Resource)
            .filter(|node| graph.contains(node))
            .collect();
        let renewed = graph
            .transitive_dependents(&reads)
            .into_iter()
            .chain(&reads)
            .cloned()
            .collect();
        Self { graph, renewed }
    }

    /// Like [`Self::new`], but omits each root that does not depend on a data source that is read again.
    pub(crate) fn of_renewed(tree: &Tree, schemas: &Schemas, plan: &Plan, mut roots: Vec<Node>) -> Self {
        if roots.is_empty() || readable(plan).is_empty() {
            return Self::default();
        }
        let Self { graph, renewed } = Self::new(tree, schemas, plan, roots.clone());

        roots.retain(|root| renewed.contains(root));
        let needed = graph.transitive_dependencies(&roots);
        let graph = graph.subgraph(|node| needed.contains(node) || roots.contains(node));
        Self { graph, renewed }
    }

    pub(crate) fn contains(&self, resource: &ConfigResource) -> bool {
        self.graph.contains(&Node::Resource(resource.clone()))
    }

    /// Whether the node is a data source that is read again, or depends on one.
    pub(crate) fn is_renewed(&self, node: &Node) -> bool {
        self.renewed.contains(node) && self.graph.contains(node)
    }

    /// The resources that depend on the node directly. For a provider, these are the resources that use it.
    pub(crate) fn users(&self, node: &Node) -> impl Iterator<Item = &ConfigResource> {
        self.graph.dependents(node).filter_map(|user| match user {
            Node::Resource(resource) => Some(resource),
            _ => None,
        })
    }
}

/// The data sources that the renewal may read: those that the plan has read. A destroy plan without a refresh has read
/// none. The objects that they query may no longer exist, so the renewal does not read them either.
fn readable(plan: &Plan) -> BTreeSet<ConfigResource> {
    if plan.options.mode == Mode::Destroy && !plan.options.refresh {
        return BTreeSet::new();
    }
    let stored = plan.prior_state.resources.keys();
    let data = stored.filter(|address| address.resource.mode == ResourceMode::Data);
    data.map(|address| address.config()).collect()
}

/// Whether the renewal must evaluate `dependency` to compute the value of `node`.
fn is_input(node: &Node, dependency: &Node, readable: &BTreeSet<ConfigResource>) -> bool {
    match (node, dependency) {
        (_, Node::Call(_)) => true,
        // The renewal opens ephemeral resources and reads the `readable` data sources. Any other resource keeps its
        // planned value, so it needs only the expansion of its module, which the arm above selects.
        (Node::Resource(resource), _)
            if resource.resource.mode != ResourceMode::Ephemeral && !readable.contains(resource) =>
        {
            false
        }
        // `Close` represents a whole module, whose value consists of its outputs. Skip the rest of the module, because
        // reading an unrelated data source could run an external program again.
        (Node::Close(_), dependency) => matches!(dependency, Node::Output(..)),
        (_, Node::Variable(..) | Node::Local(..) | Node::Output(..) | Node::Close(_)) => true,
        (_, dependency) => matches!(dependency, Node::Resource(_) | Node::Provider(_)),
    }
}
