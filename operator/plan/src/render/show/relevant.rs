//! Finds the `relevant_attributes`: the resource attributes that planned changes refer to, directly or indirectly.
//!
//! They show which drift may have caused a change. The search follows references and evaluates nothing. It matches
//! Terraform's results even where those are too broad or too narrow. Behavior reference: Terraform
//! `internal/lang/globalref`.

mod trim;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{Module as ModuleAddr, ModuleInstance, Resource, ResourceInstance};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_eval::{Reference, Subject, block_references, nested_bodies, references, static_items};
use ashlar_syntax::{Body, Expr, Step};
use ashlar_value::schema::Block;
use serde_json::{Value as Json, json};

use super::find_schema;
use crate::{Action, Plan, Schemas};

/// Lists the attributes, sorted by address and path. Terraform's order is unspecified.
pub(super) fn of_plan(plan: &Plan, tree: &Tree, schemas: &Schemas) -> Json {
    attributes(plan, tree, schemas)
        .map(|(address, path)| json!({ "resource": address, "attribute": path }))
        .collect()
}

/// Returns the resource address and the path of each relevant attribute.
pub(crate) fn attributes(
    plan: &Plan,
    tree: &Tree,
    schemas: &Schemas,
) -> impl Iterator<Item = (String, Json)> {
    let definitions = definitions(tree);
    let mut search = Search {
        tree,
        schemas,
        definitions: &definitions,
        pending: Vec::new(),
        seen: BTreeSet::new(),
        results: BTreeMap::new(),
    };

    for change in plan.changes.iter().filter(|change| change.action != Action::NoOp) {
        let ResourceInstance { resource, .. } = &change.address;
        search.visit_resource(&resource.module, &resource.resource, &[]);
    }
    let outputs = plan.outputs.iter();
    for (name, _) in outputs.filter(|(_, output)| output.action != Action::NoOp) {
        search.visit_symbol(&ModuleInstance::root(), Symbol::Output(name.clone()));
    }
    for (module, names) in &plan.module_outputs {
        for name in names {
            search.visit_symbol(module, Symbol::Output(name.clone()));
        }
    }

    search.run();
    search.results.into_values()
}

/// A value of a module that is defined by expressions.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Symbol {
    /// Defined by an argument of the module call, and therefore evaluated in the parent module.
    Variable(Arc<str>),
    Local(Arc<str>),
    Output(Arc<str>),
    AllOutputs,
    /// `each` or `count` in this resource.
    Repetition(Resource),
}

type Definitions<'a> = BTreeMap<(ModuleAddr, Symbol), Vec<&'a Expr>>;

/// Indexes the expressions that define each symbol of each module.
fn definitions(tree: &Tree) -> Definitions<'_> {
    let mut index = Definitions::new();
    for (path, member) in &tree.members {
        let module = &member.module;
        let mut define = |symbol, expr| index.entry((path.clone(), symbol)).or_default().push(expr);
        for (name, expr) in tree.arguments(path) {
            define(Symbol::Variable(name), expr);
        }
        for (name, local) in &module.locals {
            define(Symbol::Local(name.clone()), &local.expr);
        }
        for (name, output) in &module.outputs {
            define(Symbol::Output(name.clone()), &output.value);
            define(Symbol::AllOutputs, &output.value);
        }
        for (resource, config) in &module.resources {
            if let Some(expr) = config.for_each.as_ref().or(config.count.as_ref()) {
                define(Symbol::Repetition(resource.clone()), expr);
            }
        }
    }
    index
}

/// A reference and the scope in which it appears.
#[derive(Clone)]
struct ScopedReference<'a> {
    module: ModuleInstance,
    /// The enclosing resource, if the reference is to `each` or `count`.
    enclosing: Option<Resource>,
    reference: Reference<'a>,
}

struct Search<'a> {
    tree: &'a Tree,
    schemas: &'a Schemas,
    definitions: &'a Definitions<'a>,
    pending: Vec<ScopedReference<'a>>,
    seen: BTreeSet<String>,
    /// The results, keyed by address and path. An address with an instance key differs from one without.
    results: BTreeMap<String, (String, Json)>,
}

impl<'a> Search<'a> {
    fn run(&mut self) {
        while let Some(scoped) = self.pending.pop() {
            self.follow(scoped);
        }
    }

    /// Records references, and queues those that have not been seen before.
    fn add(&mut self, module: &ModuleInstance, enclosing: Option<&Resource>, found: Vec<Reference<'a>>) {
        for reference in found {
            self.record_attribute(module, &reference);
            let repeats = matches!(reference.subject, Subject::Each(_) | Subject::Count(_));
            let enclosing = if repeats { enclosing } else { None };
            let key = format!("{module}|{enclosing:?}|{}", reference_key(&reference));
            if self.seen.insert(key) {
                self.pending.push(ScopedReference {
                    module: module.clone(),
                    enclosing: enclosing.cloned(),
                    reference,
                });
            }
        }
    }

    /// Records a reference to a resource attribute, truncated to the steps that the schema defines.
    fn record_attribute(&mut self, module: &ModuleInstance, reference: &Reference<'_>) {
        let Subject::Resource(resource) = &reference.subject else {
            return;
        };
        let Some((_, schema)) = self.find_resource(module, resource) else {
            return;
        };

        let prefix = if module.is_root() {
            String::new()
        } else {
            format!("{module}.")
        };
        let address = format!("{prefix}{resource}{}", reference.key);
        let path = Json::Array(trim::valid_prefix(schema, reference.remaining));
        self.results.insert(format!("{address} {path}"), (address, path));
    }

    fn find_resource(
        &self,
        module: &ModuleInstance,
        resource: &Resource,
    ) -> Option<(&'a ResourceConfig, &'a Block)> {
        let member = self.tree.members.get(&module.config())?;
        let config = member.module.resources.get(resource)?;
        let schema = find_schema(&config.provider_config.provider, resource, self.schemas)?;
        Some((config, &schema.block))
    }

    /// Queues the references in the definition of the referenced value.
    fn follow(&mut self, scoped: ScopedReference<'a>) {
        let ScopedReference {
            module,
            enclosing,
            reference,
        } = scoped;
        match (reference.subject, enclosing) {
            // Only a reference to `each` or `count` has an enclosing resource.
            (_, Some(resource)) => self.visit_symbol(&module, Symbol::Repetition(resource)),
            (Subject::Resource(resource), _) => self.visit_resource(&module, &resource, reference.remaining),
            (Subject::Module { call, output }, _) => {
                let symbol = output.map_or(Symbol::AllOutputs, Symbol::Output);
                self.visit_symbol(&module.child(call, reference.key), symbol);
            }
            (Subject::Local(name), _) => self.visit_symbol(&module, Symbol::Local(name)),
            (Subject::Var(name), _) => self.visit_symbol(&module, Symbol::Variable(name)),
            _ => {}
        }
    }

    fn visit_symbol(&mut self, module: &ModuleInstance, symbol: Symbol) {
        let scope = match (&symbol, module.0.split_last()) {
            (Symbol::Variable(_), Some((_, parent))) => ModuleInstance(parent.into()),
            _ => module.clone(),
        };
        let exprs = self.definitions.get(&(module.config(), symbol));
        for expr in exprs.into_iter().flatten() {
            let (references, _) = references(expr);
            self.add(&scope, None, references);
        }
    }

    fn visit_resource(&mut self, module: &ModuleInstance, resource: &Resource, steps: &[Step]) {
        let found = self
            .find_resource(module, resource)
            .and_then(|(config, schema)| references_at(&[&config.body], schema, steps));
        self.add(module, Some(resource), found.unwrap_or_default());
    }
}

/// Returns the references in the part of `bodies` that `steps` select, including those of enclosing `dynamic` blocks.
/// `bodies` are the blocks of one type, and `steps` are the remaining steps of a reference into them.
/// Returns `None` if the steps continue into a block that is not configured.
fn references_at<'a>(bodies: &[&'a Body], schema: &'a Block, steps: &[Step]) -> Option<Vec<Reference<'a>>> {
    if bodies.is_empty() {
        return steps.is_empty().then(Vec::new);
    }

    // A step *narrows* the selection if it names an argument, or a nested block that can occur only once. The name of a
    // repeatable block is skipped.
    let narrows = |name: &str| {
        let nested = schema.blocks.get(name);
        nested.is_none_or(|nested| nested.nesting.is_one())
    };
    let mut names = steps.iter().map_while(trim::name).zip(1..);
    // If no step narrows the selection, all references count.
    let Some((name, consumed)) = names.find(|(name, _)| narrows(name)) else {
        let all = bodies.iter().flat_map(|body| block_references(body, schema).0);
        return Some(all.collect());
    };

    // The name selects an argument, unless it is that of a nested block.
    let Some(nested) = schema.blocks.get(&*name) else {
        let arguments = bodies.iter().flat_map(|body| static_items(body, schema).0);
        let selected = arguments.filter(|argument| *argument.name.name == *name);
        let results = selected.flat_map(|argument| references(&argument.expr).0);
        return Some(results.collect());
    };

    // `generators` are the `for_each` and `labels` expressions of the `dynamic` blocks among the selected blocks.
    let (inner, generators): (Vec<_>, Vec<_>) = bodies
        .iter()
        .map(|body| nested_bodies(body, schema, &name))
        .unzip();
    let mut results = references_at(&inner.concat(), &nested.block, steps.get(consumed..)?)?;
    for expr in generators.into_iter().flatten() {
        results.extend(references(expr).0);
    }
    Some(results)
}

/// A string that identifies a reference, including all its steps.
fn reference_key(reference: &Reference<'_>) -> String {
    let steps = reference.remaining.iter().map(|step| match step {
        Step::Attr { name, .. } => format!(".{name}"),
        Step::Index { key, .. } => format!("[{key:?}]"),
    });
    let steps: String = steps.collect();
    format!("{:?}{}{steps}", reference.subject, reference.key)
}
