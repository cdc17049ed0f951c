//! Validates a configuration before planning, once the provider schemas are known.
//!
//! Every block is evaluated once, in dependency order, with unknown values for everything that only a plan determines.
//! The dependents of a failed block are skipped, so that each mistake is reported once. If there are dependency cycles,
//! only they are reported.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `node`, `dependencies`, `graph` | The objects to validate, their dependencies, and the order of the walk |
//! | `scope` | The placeholder values that references resolve to |
//! | `resource`, `action`, `call`, `output`, `import`, `provisioner` | The checks for each type of block |
//! | `repetition` | The checks of `count` and `for_each` |
//! | `replace_triggers` | OpenTofu's checks of `replace_triggered_by` |
//! | `deprecation` | Warnings about values that derive from deprecated attributes and outputs |
//! | `unsupported` | Valid features that Ashlar does not support; callers run this check separately |
//!
//! Behavior reference: Terraform `node_resource_validate.go`, `node_output.go`, `eval_count.go`, `eval_for_each.go`.

mod action;
mod call;
mod dependencies;
mod deprecation;
mod graph;
mod import;
mod node;
mod output;
mod provisioner;
mod repetition;
mod replace_triggers;
pub(crate) mod resource;
mod scope;
pub(crate) mod unsupported;

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use ashlar_addr::{Module as ModuleAddr, Provider, ProviderConfig, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{evaluate, reference_errors};
use ashlar_funcs::FunctionContext;
use ashlar_value::{
    Value,
    schema::{ProviderSchema, Schema},
};

use self::graph::Graph;
use self::node::{Node, NodeKind, Schemas};
use self::output::check_output;
use self::scope::{Repetition, StaticScope};
use crate::model::{ResourceConfig, Tree};
use crate::providers::missing::missing_configurations;
use crate::rules::{cycle::dependency_cycle, reference::schema_of};

/// A request for a provider to validate one block.
pub struct ValidationRequest<'t> {
    /// The provider configuration that the block uses.
    pub provider: &'t ProviderConfig,
    /// The block to validate.
    pub about: ValidationTarget<'t>,
    /// The body of the block, for locating the provider's diagnostics.
    pub body: &'t ashlar_syntax::Body,
    /// The decoded body, without marks.
    pub config: Value,
}

/// The kind and address of a block that a provider validates.
#[derive(Clone, Debug)]
pub enum ValidationTarget<'t> {
    /// The provider's own configuration.
    Provider,
    /// A resource of any mode, in a module.
    Resource(&'t Resource, &'t ModuleAddr),
    /// An action: its type, and its address.
    Action(&'t Arc<str>, String),
}

/// Sends requests to providers, and returns the diagnostics for each in order. The requests of one call are
/// independent.
pub type ProviderValidator<'a> = dyn Fn(&[ValidationRequest<'_>]) -> Vec<Diags> + 'a;

/// A [`ProviderValidator`] that accepts everything.
pub fn skip_provider_validation(requests: &[ValidationRequest<'_>]) -> Vec<Diags> {
    requests.iter().map(|_| Diags::new()).collect()
}

/// Checks a configuration against the schemas of its providers.
pub fn check_schemas(
    tree: &Tree,
    schemas: &dyn Fn(&Provider) -> Option<Arc<ProviderSchema>>,
    caps: &dyn FunctionContext,
    validate_with_providers: &ProviderValidator<'_>,
) -> Diags {
    let providers = tree.requirements().into_keys();
    let schemas: Schemas = providers
        .filter_map(|provider| schemas(&provider).map(|schema| (provider, schema)))
        .collect();

    let errors = check_declarations(tree);
    if errors.has_errors() {
        return errors;
    }

    let graph = Graph::of(tree, &schemas);
    let components = graph.components();
    let cycles: Diags = components
        .iter()
        .filter(|component| component.len() > 1)
        .map(|component| dependency_cycle(component.iter().map(|index| graph.nodes[*index].to_string())))
        .collect();
    if cycles.has_errors() {
        return cycles;
    }

    let mut validator = Validator {
        tree,
        schemas,
        caps,
        locals: BTreeMap::new(),
        arguments: BTreeMap::new(),
        diags: Diags::new(),
    };
    let order: Vec<usize> = components.into_iter().flatten().collect();
    validator.run(&graph, &order, validate_with_providers);
    validator.diags
}

/// Runs the checks that need no evaluation, and returns the errors of the first one that fails.
fn check_declarations(tree: &Tree) -> Diags {
    let unknown_provisioners: Diags = tree
        .members
        .values()
        .flat_map(|member| member.module.provisioners())
        .filter_map(provisioner::check_provisioner_type)
        .collect();
    if unknown_provisioners.has_errors() {
        return unknown_provisioners;
    }

    let missing = missing_configurations(tree);
    if missing.has_errors() {
        return missing;
    }

    let mut target_errors = import::check_import_targets(tree);
    for member in tree.members.values() {
        for config in member.module.resources.values() {
            target_errors.extend(action::check_triggers(&member.module, &config.lifecycle));
        }
    }
    target_errors
}

/// The state of the validation walk.
struct Validator<'t> {
    tree: &'t Tree,
    schemas: Schemas,
    caps: &'t dyn FunctionContext,
    /// The values of the locals that have been visited, by module and name.
    locals: BTreeMap<&'t ModuleAddr, HashMap<&'t Arc<str>, Value>>,
    /// The values that module calls pass to variables.
    arguments: BTreeMap<&'t ModuleAddr, HashMap<&'t Arc<str>, Value>>,
    diags: Diags,
}

/// The result of validating one node.
#[derive(Default)]
struct NodeOutcome<'t> {
    diags: Diags,
    /// The request for the provider to validate the block. It is sent only if `diags` has no errors.
    request: Option<ValidationRequest<'t>>,
    /// The value of a local or a variable.
    value: Option<Value>,
}

impl From<Diags> for NodeOutcome<'_> {
    fn from(diags: Diags) -> Self {
        Self {
            diags,
            ..Self::default()
        }
    }
}

impl<'t> Validator<'t> {
    fn schema(&self, resource: &Resource, config: &ResourceConfig) -> Option<&Schema> {
        schema_of(self.schemas.get(&config.provider_config.provider)?, resource)
    }

    /// Visits the nodes level by level. The nodes of one level are independent, so their provider requests form one
    /// batch.
    fn run(&mut self, graph: &Graph<'t>, order: &[usize], validate_with_providers: &ProviderValidator<'_>) {
        let mut failed = vec![false; graph.nodes.len()];
        for level in graph.levels(order) {
            let mut requests = Vec::new();
            // The index of the node that made each request.
            let mut requested = Vec::new();
            for index in level {
                if graph.dependencies[index].iter().any(|other| failed[*other]) {
                    failed[index] = true;
                    continue;
                }

                let node = graph.nodes[index];
                let outcome = self.visit(node).unwrap_or_default();
                match (node.kind, outcome.value) {
                    (NodeKind::Local(name), Some(value)) => {
                        self.locals.entry(node.path).or_default().insert(name, value);
                    }
                    (NodeKind::Variable(name), Some(value)) => {
                        self.arguments.entry(node.path).or_default().insert(name, value);
                    }
                    _ => {}
                }

                if outcome.diags.has_errors() {
                    failed[index] = true;
                } else if let Some(request) = outcome.request {
                    requests.push(request);
                    requested.push(index);
                }
                self.diags.extend(outcome.diags);
            }

            if requests.is_empty() {
                continue;
            }
            for (index, response) in requested.into_iter().zip(validate_with_providers(&requests)) {
                failed[index] |= response.has_errors();
                self.diags.extend(response);
            }
        }
    }

    /// Validates one node. Returns `None` if there is nothing to check.
    fn visit(&self, node: Node<'t>) -> Option<NodeOutcome<'t>> {
        let Node { path, member, kind } = node;
        let scope = StaticScope::new(self, path, member);
        let module = &member.module;
        Some(match kind {
            NodeKind::Variable(name) => self.variable(name, &scope)?,
            NodeKind::Validations(name) => {
                let variable = module.variables.get(name)?;
                let argument = self.argument_expr(name, &scope);
                let span = argument.map_or(variable.declared, |(.., expr)| expr.span);
                let scope = scope.validating(name);
                let rules = variable.validations.iter();
                let diags: Diags = rules.flat_map(|rule| rule.validate_early(&scope, span)).collect();
                diags.into()
            }
            NodeKind::Local(name) => {
                let local = module.locals.get(name)?;
                let self_references = reference_errors::self_referencing_local(name, &local.expr);
                if self_references.has_errors() {
                    return Some(self_references.into());
                }

                let (value, mut diags) = evaluate(&local.expr, &scope);
                let value = scope.warn_deprecated(value, &local.expr, &mut diags);
                NodeOutcome {
                    diags,
                    value: Some(value),
                    request: None,
                }
            }
            NodeKind::Provider(config) => self.provider(config, scope)?,
            NodeKind::Resource(resource) => self.resource(resource, scope)?,
            NodeKind::Output(name) => check_output(path, name, module.outputs.get(name)?, &scope).into(),
            NodeKind::Call(name) => self.call(module.calls.get(name)?, &scope).into(),
            NodeKind::Close(_) => return None,
            NodeKind::Check(name) => {
                let scope = scope.in_check(name);
                let rules = module.checks.get(name)?.asserts.iter();
                let diags: Diags = rules.flat_map(|rule| rule.validate_for_check(&scope)).collect();
                diags.into()
            }
            NodeKind::Action(key) => self.action(key, scope)?,
            NodeKind::Import(index, _) => self
                .import_without_target(self.tree.root().imports.get(index)?)
                .into(),
        })
    }

    /// Decodes a `provider` block for its provider to validate. Returns `None` if the block is absent or empty, or if
    /// its schema is unavailable.
    fn provider(&self, config: &'t ProviderConfig, scope: StaticScope<'_, 't>) -> Option<NodeOutcome<'t>> {
        let block = scope.member.module.provider_block(config)?;
        if block.body.is_empty() {
            return None;
        }

        let schema = &self.schemas.get(&config.provider)?.provider.block;
        let scope = scope.with_repetition(Repetition::of(None, block.for_each.as_ref()));

        let mut diags = Diags::new();
        let decoded = scope.decode(&block.body, schema, &mut diags);
        let request = decoded.map(|value| ValidationRequest {
            provider: config,
            about: ValidationTarget::Provider,
            body: &block.body,
            config: value.unmark_deep().0,
        });
        Some(NodeOutcome {
            diags,
            request,
            value: None,
        })
    }
}

fn missing_schema(provider: &Provider) -> Diag {
    let detail = format!(
        "The schema of provider {} is not available.",
        provider.for_display()
    );
    Diag::error("Failed provider schema lookup", detail)
}

#[cfg(test)]
mod tests;
