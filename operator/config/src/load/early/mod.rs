//! Early evaluation: the values that are needed while modules are still being loaded.
//!
//! The sources and versions of modules and providers, and a provider's `for_each`, can use *constant variables* and the
//! locals derived from them. In Terraform, a constant variable is one that sets `const = true`. In OpenTofu, it is any
//! variable that does not set `const = false`.
//!
//! This file defines [`EarlyScope`] and evaluates locals. `arguments` evaluates the arguments of `module`, `provider`
//! and `backend` blocks, `requirements` those of `required_providers`, and `context` gives functions access to files.
//!
//! Behavior reference: Terraform `terraform/node_module_install.go`, `evaluate.go` in its init walk.

mod arguments;
mod context;
mod requirements;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{Mode, Module as ModuleAddr};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Scope, Subject, evaluate, only_arguments, reference_errors, references};
use ashlar_funcs::FunctionContext;
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Marks, Type, Value};
use parking_lot::Mutex;
use petgraph::{
    algo::kosaraju_scc,
    graph::{DiGraph, NodeIndex},
};

use self::context::EarlyContext;
use crate::model::{Local, Module, ModuleCall};
use crate::rules::{
    cycle::dependency_cycle,
    reference::{check_reference, undeclared_local, undeclared_variable},
};

/// The values of a module's constant variables, by name.
pub(crate) type ConstantValues = BTreeMap<Arc<str>, Value>;

/// The scope of a module's expressions during loading.
pub(crate) struct EarlyScope<'m> {
    pub(crate) module: &'m Module,
    pub(crate) constants: &'m ConstantValues,
    /// The module's directory, which is the value of `path.module`.
    pub(crate) directory: &'m str,
    /// The value of `terraform.workspace`, if it is known.
    pub(crate) workspace: Option<&'m str>,
    locals: Mutex<Locals>,
    context: EarlyContext,
}

/// The local values that have been evaluated so far.
#[derive(Default)]
struct Locals {
    /// `None` for a local that failed, or that depends on one that failed.
    values: BTreeMap<Arc<str>, Option<Value>>,
    errors: Diags,
}

/// The error for a required local value that could not be evaluated. `EarlyScope::into_errors` returns the diagnostics.
pub(crate) struct LocalFailed;

/// A step in the depth-first evaluation of local values.
enum LocalStep {
    /// Schedules the dependencies of the local, and then its evaluation.
    Visit(Arc<str>),
    Evaluate(Arc<str>),
}

impl Scope for EarlyScope<'_> {
    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        let module = self.module;
        match &reference.subject {
            Subject::Var(name) => match (module.variables.get(name), self.constants.get(name)) {
                (Some(variable), Some(value)) => Ok(variable.marked(value.clone())),
                (Some(variable), None) => Ok(variable.marked(Value::unknown(variable.ty.without_optional()))),
                (None, _) => Err(undeclared_variable(module, reference, name)),
            },
            Subject::Local(name) => {
                if !module.locals.contains_key(name) {
                    return Err(undeclared_local(module, reference, name));
                }
                // Dependencies are evaluated first, so only a failed or cyclic local has no value.
                let value = self.locals.lock().values.get(name).cloned().flatten();
                Ok(value.unwrap_or_else(Value::dynamic))
            }
            Subject::Path(name) => match &**name {
                "module" => Ok(Value::string(self.directory)),
                "root" => Ok(Value::string(".")),
                "cwd" => Ok(match self.context.known_cwd() {
                    Some(cwd) => Value::string(cwd),
                    None => Value::unknown(Type::String),
                }),
                _ => Err(reference_errors::path(reference, name).into()),
            },
            // The argument `true` declares `each` and `count` available, so only a wrong attribute name is an error.
            Subject::Each(name) => unknown_or_error(reference_errors::each(reference, name, true)),
            Subject::Count(name) => unknown_or_error(reference_errors::count(reference, name, true)),
            Subject::SelfRef => Err(reference_errors::invalid_self(reference).into()),
            // The remaining objects have no value yet, so only their declarations are checked.
            Subject::Resource(resource) if module.resources.contains_key(resource) => {
                let is_ephemeral = resource.mode == Mode::Ephemeral;
                let marks = if is_ephemeral {
                    Marks::EPHEMERAL
                } else {
                    Marks::NONE
                };
                Ok(Value::dynamic().with_marks(marks))
            }
            Subject::Resource(_)
            | Subject::Module { .. }
            | Subject::List { .. }
            | Subject::Caller
            | Subject::Action { .. } => match check_reference(module, reference) {
                diags if diags.has_errors() => Err(diags),
                _ => Ok(Value::dynamic()),
            },
            Subject::Terraform(name) => Ok(match self.workspace {
                Some(workspace) if &**name == "workspace" => Value::string(workspace),
                _ => Value::dynamic(),
            }),
        }
    }

    fn caps(&self) -> &dyn FunctionContext {
        &self.context
    }

    fn dialect(&self) -> Dialect {
        self.module.dialect
    }

    fn tolerates_unknown_functions(&self) -> bool {
        true
    }
}

fn unknown_or_error(error: Option<Diag>) -> Result<Value, Diags> {
    match error {
        Some(error) => Err(error.into()),
        None => Ok(Value::dynamic()),
    }
}

impl<'m> EarlyScope<'m> {
    /// `files` gives filesystem functions access to the module's files, if they are available.
    pub(crate) fn new(
        module: &'m Module,
        constants: &'m ConstantValues,
        directory: &'m str,
        files: Option<Arc<dyn FunctionContext>>,
    ) -> Self {
        Self {
            module,
            constants,
            directory,
            workspace: None,
            locals: Mutex::default(),
            context: EarlyContext::new(files),
        }
    }

    /// Reports cycles among the locals that module calls depend on. `path` is the address of this module.
    pub(crate) fn cycles(&self, path: &ModuleAddr) -> Diags {
        let roots: Vec<Arc<str>> = self.module.calls.values().flat_map(locals_of_call).collect();
        self.cycles_from(&roots, path)
    }

    /// Reports the cycles among the locals that `roots` depend on.
    fn cycles_from(&self, roots: &[Arc<str>], path: &ModuleAddr) -> Diags {
        let locals = &self.module.locals;
        let mut graph = DiGraph::<&Arc<str>, ()>::new();
        let nodes: BTreeMap<&str, NodeIndex> = locals
            .keys()
            .map(|name| (&**name, graph.add_node(name)))
            .collect();
        for (name, local) in locals {
            for other in referenced_locals(&local.expr) {
                if let (Some(from), Some(to)) = (nodes.get(&**name), nodes.get(&*other)) {
                    graph.add_edge(*from, *to, ());
                }
            }
        }

        // Find the locals that `roots` need. Validation reports the cycles among the others.
        let mut reached = BTreeSet::new();
        let mut pending: Vec<NodeIndex> = roots
            .iter()
            .filter_map(|name| nodes.get(&**name).copied())
            .collect();
        while let Some(node) = pending.pop() {
            if reached.insert(node) {
                pending.extend(graph.neighbors(node));
            }
        }

        let cycles = kosaraju_scc(&graph).into_iter().filter(|group| group.len() > 1);
        let needed = cycles.filter(|group| group.iter().any(|node| reached.contains(node)));
        let prefix = if path.is_root() {
            String::new()
        } else {
            format!("{path}.")
        };
        let name = |node: &NodeIndex| Some(format!("{prefix}local.{} (expand)", graph.node_weight(*node)?));
        needed
            .map(|group| dependency_cycle(group.iter().filter_map(name)))
            .collect()
    }

    /// Evaluates the locals that a call's arguments need, each once and in dependency order.
    pub(crate) fn prepare(&self, call: &ModuleCall) -> Result<(), LocalFailed> {
        self.prepare_locals(&locals_of_call(call))
    }

    /// Evaluates the locals in `roots` and those that they depend on. Fails if any of `roots` has no value afterwards.
    fn prepare_locals(&self, roots: &[Arc<str>]) -> Result<(), LocalFailed> {
        let mut seen = BTreeSet::new();
        let mut pending: Vec<LocalStep> = roots.iter().cloned().map(LocalStep::Visit).collect();
        while let Some(step) = pending.pop() {
            let (LocalStep::Visit(name) | LocalStep::Evaluate(name)) = &step;
            let Some(local) = self.module.locals.get(name) else {
                continue;
            };

            match step {
                LocalStep::Visit(name) => {
                    let is_evaluated = self.locals.lock().values.contains_key(&name);
                    if !is_evaluated && seen.insert(name.clone()) {
                        pending.push(LocalStep::Evaluate(name));
                        pending.extend(referenced_locals(&local.expr).into_iter().map(LocalStep::Visit));
                    }
                }
                LocalStep::Evaluate(name) => {
                    let value = self.evaluate_local(&name, local);
                    self.locals.lock().values.insert(name, value);
                }
            }
        }

        if self.any_failed(roots) {
            Err(LocalFailed)
        } else {
            Ok(())
        }
    }

    /// Evaluates one local after its dependencies. Returns `None` if it has errors, or if a dependency failed.
    fn evaluate_local(&self, name: &str, local: &Local) -> Option<Value> {
        if self.any_failed(&referenced_locals(&local.expr)) {
            return None;
        }

        let self_references = reference_errors::self_referencing_local(name, &local.expr);
        if self_references.has_errors() {
            self.locals.lock().errors.extend(self_references);
            return None;
        }

        let (value, errors) = evaluate(&local.expr, self);
        // A function needed files that are not available. The local is then unknown, and its errors are ignored.
        if self.context.take_needed_files() {
            return Some(Value::dynamic());
        }
        let failed = errors.has_errors();
        self.locals.lock().errors.extend(errors);
        (!failed).then_some(value)
    }

    fn any_failed(&self, names: &[Arc<str>]) -> bool {
        let locals = self.locals.lock();
        names
            .iter()
            .any(|name| matches!(locals.values.get(name), Some(None)))
    }

    /// Returns the diagnostics from evaluating locals.
    pub(crate) fn into_errors(self) -> Diags {
        self.locals.into_inner().errors
    }
}

/// The names of the locals that an expression refers to.
fn referenced_locals(expr: &Expr) -> Vec<Arc<str>> {
    let references = references(expr).0.into_iter();
    let locals = references.filter_map(|reference| match reference.subject {
        Subject::Local(name) => Some(name),
        _ => None,
    });
    locals.collect()
}

/// The locals that a call's source, version and variables refer to. `count` and `for_each` are evaluated later.
fn locals_of_call(call: &ModuleCall) -> Vec<Arc<str>> {
    let arguments = only_arguments(call.body.clone()).0;
    let exprs = arguments.iter().map(|argument| &argument.expr);
    exprs
        .chain(&call.source)
        .chain(&call.version)
        .flat_map(referenced_locals)
        .collect()
}
