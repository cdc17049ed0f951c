//! Evaluates a configuration against the stored state for the command `ashlar console`, without refreshing or planning.
//!
//! Behavior reference: Terraform `internal/terraform/context_eval.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::Tree;
use ashlar_diag::Diags;
use ashlar_funcs::FunctionContext;
use ashlar_graph::ReadyNode;
use ashlar_state::State;
use ashlar_value::{Marks, Value};

use crate::{
    graph::{GraphInputs, Node, build, cycle_errors, is_ephemeral},
    model::{Mode, Schemas, Selection},
    runtime::{
        Values,
        module_nodes::{self, for_each_instance, mark_output},
        stored_value,
    },
};

/// Evaluates all local values, resources and child module outputs. One that fails is reported and becomes unknown.
pub fn evaluate_state<'a>(
    tree: &'a Tree,
    variables: &BTreeMap<Arc<str>, Value>,
    state: &State,
    schemas: &'a Schemas,
    workspace: &'a str,
    caps: &'a dyn FunctionContext,
) -> (Values<'a>, Diags) {
    let values = Values::for_console(tree, variables, schemas, workspace, caps);
    let inputs = GraphInputs {
        tree,
        state,
        schemas,
        invoke: &[],
        refused: &BTreeMap::new(),
        selection: &Selection::whole(),
        applying: false,
    };

    let mut graph = build(&inputs, None);
    // An orphan is a resource that is only in the state, so no expression can refer to it. Orphans are removed, because
    // the dependency on an orphan's provider could form a cycle with the orphan's module.
    let is_orphan = |node: &Node| matches!(node, Node::Orphan(_));
    if graph.nodes().any(is_orphan) {
        graph = graph.subgraph(|node| !is_orphan(node));
    }

    let mut diags = cycle_errors(&graph);
    if diags.has_errors() {
        return (values, diags);
    }

    let mut walk = graph.walk();
    while let Some(turn) = walk.next_ready() {
        let (ReadyNode::Run(node) | ReadyNode::Skip(node)) = turn;
        let (Ok(new_diags) | Err(new_diags)) = visit(tree, &values, state, schemas, &node);
        diags.extend(new_diags);
        // A failed node counts as successful, so that its dependents are still evaluated.
        walk.done(&node, true);
    }
    (values, diags)
}

/// Evaluates one node in all instances of its module.
fn visit(
    tree: &Tree,
    values: &Values<'_>,
    state: &State,
    schemas: &Schemas,
    node: &Node,
) -> Result<Diags, Diags> {
    match node {
        Node::Call(module) => {
            let may_defer = false;
            module_nodes::expand_module(tree, values, module, may_defer)
        }
        Node::Variable(module, name) => {
            let result = module_nodes::evaluate_variable(tree, values, module, name);
            if result.is_err() {
                for instance in &*values.instances(module) {
                    instance.set_variable(name, Value::dynamic());
                }
            }
            result
        }
        Node::Local(module, name) => {
            let result = module_nodes::evaluate_local(values, module, name);
            if result.is_err() {
                for instance in &*values.instances(module) {
                    instance.set_local(name, Value::dynamic());
                }
            }
            result
        }
        Node::Output(module, name) if !module.is_root() => {
            for_each_instance(&*values.instances(module), |instance| {
                let Some(output) = instance.module().outputs.get(name) else {
                    return Diags::new();
                };
                let (value, new_diags) =
                    ashlar_eval::evaluate_as(&output.value, &output.ty, &instance.scope());
                let value = if new_diags.has_errors() {
                    Value::dynamic()
                } else {
                    value
                };
                instance.set_output(name, mark_output(output, value));
                new_diags
            })
        }
        Node::Resource(resource) => {
            let Some(config) = tree.resource(resource) else {
                return Ok(Diags::new());
            };

            let mut diags = Diags::new();
            for (module, address) in values.resource_addresses(resource) {
                let value = if is_ephemeral(resource) {
                    // Ephemeral resources are not stored, and are not opened here.
                    Value::dynamic().with_marks(Marks::EPHEMERAL)
                } else {
                    let stored = stored_value(schemas, Mode::Normal, state, &address, config);
                    diags.take(stored).unwrap_or_else(Value::dynamic)
                };
                module.set_resource(&resource.resource, value);
            }
            Ok(diags)
        }
        Node::Provider(_)
        | Node::Validation(..)
        | Node::Orphan(_)
        | Node::Output(..)
        | Node::Check(..)
        | Node::Close(_)
        | Node::Action(_)
        | Node::Trigger(..)
        | Node::Request(_)
        | Node::Release(_) => Ok(Diags::new()),
    }
}
