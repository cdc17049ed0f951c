//! Follows the references of each root output to the resources and variables that have sensitive values. Pure.
//!
//! A provider can copy a secret to an attribute that is not sensitive, from which it reaches an output. Each plan
//! therefore computes an [`Exposure`], and `guard` searches each output only for the secrets that can reach it.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{ConfigResource, Module};
use ashlar_config::Tree;
use ashlar_controller_model::states::withheld::NamedSecret;
use ashlar_diag::Span;
use ashlar_eval::{Subject, block_references, references};
use ashlar_plan::{Plan, Schemas};
use ashlar_syntax::{Body, Expr};
use ashlar_value::Mark;
use serde::{Deserialize, Serialize};

use crate::run::expressions::{calls_of, outside};

/// How secrets can reach the root outputs that are not sensitive. It is stored with the plan.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::run) struct Exposure {
    /// The sources of each root output that is not sensitive. An output that is built only from literals has no entry.
    pub(super) outputs: BTreeMap<String, Sources>,
    /// The secrets that have no sensitive mark. These are the secrets that the plan has read from other Workspaces or
    /// passed to providers. Ephemeral secrets are not included.
    pub(in crate::run) unmarked: Vec<NamedSecret>,
}

/// The sensitive resources and variables that an output refers to, directly or indirectly. References inside a call of
/// `nonsensitive` do not count.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Sources {
    /// The resources with sensitive attributes.
    pub(super) resources: BTreeSet<String>,
    /// The sensitive variables of the root module.
    pub(super) variables: BTreeSet<String>,
    /// Whether the output's value passes through a call of `nonsensitive`. The call may publish a secret that has no
    /// mark, such as a provider's credential.
    pub(super) calls_nonsensitive: bool,
}

/// Something that a value can flow through on its way to an output.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Node {
    Variable(Module, Arc<str>),
    Local(Module, Arc<str>),
    Output(Module, Arc<str>),
    Resource(ConfigResource),
    /// Stands for any call of `nonsensitive`. The references in the call's argument are not followed.
    Nonsensitive,
}

impl Exposure {
    pub(in crate::run) fn of_plan(
        plan: &Plan,
        tree: &Tree,
        schemas: &Schemas,
        unmarked: Vec<NamedSecret>,
    ) -> Self {
        let marked = sensitive_resources(plan);
        let is_sensitive = |name: &Arc<str>| {
            let declared = tree.root().variables.get(name);
            let value = plan.variables.get(name);
            declared.is_some_and(|variable| variable.sensitive)
                || value.is_some_and(|value| value.marks_deep().contains(Mark::Sensitive))
        };

        let mut outputs = BTreeMap::new();
        let mut edges = BTreeMap::new();
        for (name, _) in tree.root().outputs.iter().filter(|(_, output)| !output.sensitive) {
            let seen = upstream(
                Node::Output(Module::root(), name.clone()),
                tree,
                schemas,
                &mut edges,
            );
            let mut found = Sources::default();
            for node in &seen {
                match node {
                    Node::Resource(resource) if marked.contains(resource) => {
                        found.resources.insert(resource.to_string());
                    }
                    Node::Variable(module, name) if module.is_root() && is_sensitive(name) => {
                        found.variables.insert(name.to_string());
                    }
                    _ => {}
                }
            }
            found.calls_nonsensitive = seen.contains(&Node::Nonsensitive);

            let is_literal = seen
                .iter()
                .all(|node| matches!(node, Node::Output(..) | Node::Local(..)));
            if !is_literal {
                outputs.insert(name.to_string(), found);
            }
        }
        Self { outputs, unmarked }
    }
}

/// `start` and every node whose value can flow into it. `edges` caches the [`sources`] of each node.
fn upstream(
    start: Node,
    tree: &Tree,
    schemas: &Schemas,
    edges: &mut BTreeMap<Node, Vec<Node>>,
) -> BTreeSet<Node> {
    let mut pending = vec![start];
    let mut seen = BTreeSet::new();
    while let Some(node) = pending.pop() {
        if seen.insert(node.clone()) {
            let next = edges
                .entry(node)
                .or_insert_with_key(|node| sources(node, tree, schemas).unwrap_or_default());
            pending.extend(next.iter().cloned());
        }
    }
    seen
}

fn sensitive_resources(plan: &Plan) -> BTreeSet<ConfigResource> {
    let stored = plan
        .prior_state
        .objects()
        .filter(|(.., object)| !object.sensitive.is_empty())
        .map(|(address, ..)| address.resource.config());
    let planned = plan
        .changes
        .iter()
        .filter(|change| change.after.marks_deep().contains(Mark::Sensitive))
        .map(|change| change.address.resource.config());
    stored.chain(planned).collect()
}

/// The nodes whose values can flow directly into `node`.
fn sources(node: &Node, tree: &Tree, schemas: &Schemas) -> Option<Vec<Node>> {
    let module = |path: &Module| Some(&tree.members.get(path)?.module);
    // The subjects that a resource's body refers to. It stays empty for other nodes.
    let mut in_body = Vec::new();
    // The spans of the calls of `nonsensitive`. References inside these spans are skipped.
    let mut published = Vec::new();
    let (path, expressions) = match node {
        Node::Nonsensitive => return None,
        Node::Local(path, name) => (path.clone(), vec![&module(path)?.locals.get(name)?.expr]),
        Node::Output(path, name) => (path.clone(), vec![&module(path)?.outputs.get(name)?.value]),
        Node::Variable(path, name) => {
            let (parent, call) = tree.call(path)?;
            let argument = *tree.arguments(path).get(name)?;
            (parent, [argument].into_iter().chain(&call.for_each).collect())
        }
        Node::Resource(resource) => {
            let config = tree.resource(resource)?;
            let provider = schemas.get(&config.provider_config.provider)?;
            let by_type = match resource.resource.mode {
                ashlar_addr::Mode::Data => &provider.data_sources,
                _ => &provider.resources,
            };
            let schema = by_type.get(&resource.resource.kind)?;
            published.extend(arguments(&config.body).into_iter().flat_map(nonsensitive_calls));
            in_body = outside(
                tree,
                &resource.module,
                block_references(&config.body, &schema.block).0,
                &published,
            );
            (resource.module.clone(), config.for_each.iter().collect())
        }
    };

    published.extend(expressions.iter().copied().flat_map(nonsensitive_calls));
    let in_expressions = expressions
        .into_iter()
        .flat_map(|expr| outside(tree, &path, references(expr).0, &published));

    let mut nodes = Vec::new();
    if !published.is_empty() {
        nodes.push(Node::Nonsensitive);
    }
    for subject in in_expressions.chain(in_body) {
        match subject {
            Subject::Var(name) => nodes.push(Node::Variable(path.clone(), name)),
            Subject::Local(name) => nodes.push(Node::Local(path.clone(), name)),
            Subject::Resource(resource) => nodes.push(Node::Resource(ConfigResource {
                module: path.clone(),
                resource,
            })),
            Subject::Module { call, output } => {
                let child = path.child(call);
                let names = module(&child)
                    .into_iter()
                    .flat_map(|module| module.outputs.keys());
                let names = names.filter(|name| output.as_ref().is_none_or(|output| output == *name));
                nodes.extend(names.map(|name| Node::Output(child.clone(), name.clone())));
            }
            _ => {}
        }
    }
    Some(nodes)
}

fn arguments(body: &Body) -> Vec<&Expr> {
    let nested = body.blocks.iter().flat_map(|block| arguments(&block.body));
    body.attributes
        .iter()
        .map(|attribute| &attribute.expr)
        .chain(nested)
        .collect()
}

fn nonsensitive_calls(expr: &Expr) -> Vec<Span> {
    calls_of("nonsensitive", expr)
        .iter()
        .map(|call| call.span)
        .collect()
}

#[cfg(test)]
mod tests {
    use ashlar_config::{ModuleRequest, ModuleResolver, ResolvedModule, load};
    use ashlar_diag::Diags;
    use ashlar_value::Dialect;

    use super::*;

    struct Child;

    impl ModuleResolver for Child {
        fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
            let text = "output \"a\" { value = 1 }\noutput \"b\" { value = 2 }";
            Ok(ResolvedModule {
                files: vec![("m/main.tf".into(), text.into())],
                folder: "m".into(),
            })
        }
    }

    #[test]
    fn an_instance_key_in_attribute_syntax_hides_no_output() {
        for (value, expected) in [
            (r#"module.m["x"].a"#, 1),
            ("module.m.x.a", 2),
            ("module.m.b.a", 2),
        ] {
            let text = format!(
                "module \"m\" {{\nsource = \"./m\"\nfor_each = {{ x = 1, b = 2 }}\n}}\noutput \"o\" {{ value = {value} }}"
            );
            let files = vec![("main.tf".into(), text.into())];
            let (tree, errors) = load(
                files,
                Dialect::Terraform,
                &BTreeMap::new(),
                &mut Child,
                &mut ashlar_diag::Sources::new(),
            );
            assert!(!errors.has_errors(), "{errors}");
            let found = sources(
                &Node::Output(Module::root(), "o".into()),
                &tree,
                &Schemas::default(),
            );
            assert_eq!(found.unwrap().len(), expected, "{value}");
        }
    }
}
