//! Applies the evaluator's analysis of file paths to a module tree.
//!
//! Every expression is visited, including those that only an apply or a destroy evaluates. The analysis can miss a path
//! that a provider computes, so a run checks each access.
//!
//! `load` calls [`find`] to learn which files outside the module directories a run needs, such as the one in
//! `file("${path.module}/../policy.json")`. [`Analysis`] computes the possible [`Values`] of each expression, and
//! records the paths among them. This module gives it the expressions, and resolves their references to variables,
//! local values and module outputs.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
};

use ashlar_addr::Module;
use ashlar_config::{InputValue, LoadedModule, Provisioner, Tree};
use ashlar_eval::{
    CheckRule,
    paths::{Analysis, Resolver, Scope, Uses, Values, arguments, visit_body},
};
use ashlar_funcs::FunctionContext;
use ashlar_syntax::{Body, Expr, Step};

use crate::run::inputs::variables::ParsedValues;

/// The inputs of a configuration.
#[derive(Clone, Copy)]
pub(super) struct Inputs<'a> {
    /// The values of the root module's variables.
    pub(super) values: &'a ParsedValues,
    /// Whether `values` is complete. If not, each variable can also have any other value.
    pub(super) are_complete: bool,
    /// The value of `terraform.workspace`.
    pub(super) workspace: &'a str,
}

/// Finds the paths that a module tree can use.
///
/// `root` is the directory of the root module, in which the relative paths of `files` start.
pub(super) fn find(
    tree: &Tree,
    provider_expressions: &[(Module, Expr)],
    inputs: Inputs<'_>,
    root: &str,
    files: &dyn FunctionContext,
) -> Uses {
    let names = Names {
        tree,
        inputs,
        values: RefCell::default(),
        used_locals: RefCell::default(),
    };
    let mut analysis = Analysis::new(&names, files, root);

    for member in &tree.members {
        named_values(&mut analysis, &names, member);
        provider_blocks(&mut analysis, member);
    }
    for (address, expr) in provider_expressions {
        analysis.expr(expr, &Scope::new(address, tree.root().dialect));
    }

    // Treat each local value that nothing refers to as if a provider received it. That is how a user declares the paths
    // that this analysis cannot find.
    for member @ (address, loaded) in &tree.members {
        for name in loaded.module.locals.keys() {
            if !names.used_locals.borrow().contains(&(address, name.to_string())) {
                let values = names.get(&mut analysis, member, Named::Local, name);
                analysis.pass(&values);
            }
        }
    }
    analysis.finish()
}

/// A module of the tree, with its address.
type Member<'a> = (&'a Module, &'a LoadedModule);

fn scope_of((address, loaded): Member<'_>) -> Scope<'_> {
    Scope::new(address, loaded.module.dialect)
}

/// Visits the expressions whose values no provider receives directly.
fn named_values<'a>(analysis: &mut Analysis<'_>, names: &Names<'a>, member: Member<'a>) {
    let (_, loaded) = member;
    let module = &loaded.module;
    let scope = &scope_of(member);

    for name in module.locals.keys() {
        names.get(analysis, member, Named::Local, name);
    }
    for (name, output) in &module.outputs {
        names.get(analysis, member, Named::Output, name);
        analysis.all(rules(&output.preconditions), scope);
    }
    for (name, variable) in &module.variables {
        names.get(analysis, member, Named::Variable, name);
        analysis.all(rules(&variable.validations), scope);
    }

    let asserts = module.checks.values().flat_map(|check| rules(&check.asserts));
    let backend = module.backend_arguments.iter().map(|argument| &argument.expr);
    analysis.all(asserts.chain(backend), scope);

    for call in module.calls.values() {
        let scope = analysis.instance_scope(call.for_each.as_ref(), scope);
        let enabled = call.enabled.iter().map(|argument| &argument.expr);
        let settings = [&call.source, &call.version, &call.count].into_iter().flatten();
        analysis.all(settings.chain(enabled).chain(call.provider_keys()), &scope);
    }
}

/// Visits the blocks whose arguments a provider or provisioner receives.
fn provider_blocks(analysis: &mut Analysis<'_>, member: Member<'_>) {
    let (_, loaded) = member;
    let module = &loaded.module;
    let scope = &scope_of(member);

    for resource in module.resources.values() {
        let scope = analysis.instance_scope(resource.for_each.as_ref(), scope);
        let triggers = resource.lifecycle.action_triggers.iter();
        let triggers = triggers.flat_map(|trigger| trigger.condition.iter().chain(&trigger.actions));
        analysis.all(resource.expressions().chain(triggers), &scope);
        visit_body(analysis, &resource.body, &scope, false);
        provisioners(
            analysis,
            &resource.provisioners,
            resource.connection.as_ref(),
            &scope,
        );
    }

    for removed in &module.removed {
        provisioners(
            analysis,
            &removed.provisioners,
            removed.connection.as_ref(),
            scope,
        );
    }

    for provider in module.providers.values() {
        let scope = analysis.instance_scope(provider.for_each.as_ref(), scope);
        visit_body(analysis, &provider.body, &scope, false);
    }
    for meta in module.provider_metas.values() {
        visit_body(analysis, &meta.body, scope, false);
    }

    for action in module.actions.values() {
        let scope = analysis.instance_scope(action.for_each.as_ref(), scope);
        analysis.all(&action.count, &scope);
        visit_body(analysis, &action.body, &scope, false);
    }

    for import in &module.imports {
        let scope = analysis.instance_scope(import.for_each.as_ref(), scope);
        analysis.expr(&import.to, &scope);
        let identifiers = Values::union(analysis.all(import.id.iter().chain(&import.identity), &scope));
        analysis.pass(&identifiers);
    }
}

fn provisioners(
    analysis: &mut Analysis<'_>,
    all: &[Provisioner],
    connection: Option<&Body>,
    scope: &Scope<'_>,
) {
    for provisioner in all {
        let is_command = &*provisioner.kind == "local-exec";
        visit_body(analysis, &provisioner.body, scope, is_command);
    }
    let own = all.iter().flat_map(|provisioner| &provisioner.connection);
    for connection in own.chain(connection) {
        visit_body(analysis, connection, scope, false);
    }
}

fn rules(rules: &[CheckRule]) -> impl Iterator<Item = &Expr> {
    rules
        .iter()
        .flat_map(|rule| [&rule.condition, &rule.error_message])
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Named {
    Variable,
    Local,
    Output,
}

/// The variables, local values and outputs of a module tree, each analyzed once.
struct Names<'a> {
    tree: &'a Tree,
    inputs: Inputs<'a>,
    values: RefCell<BTreeMap<(&'a Module, Named, String), Values>>,
    /// The local values that an expression refers to.
    used_locals: RefCell<BTreeSet<(&'a Module, String)>>,
}

impl Resolver for Names<'_> {
    fn resolve(
        &self,
        analysis: &mut Analysis<'_>,
        module: &Module,
        root: &str,
        name: &str,
        steps: &[Step],
    ) -> Values {
        let Some(member @ (address, loaded)) = self.tree.members.get_key_value(module) else {
            return Values::unknown();
        };
        match (root, name) {
            ("var", _) => self.get(analysis, member, Named::Variable, name),
            ("local", _) => {
                self.used_locals.borrow_mut().insert((address, name.to_owned()));
                self.get(analysis, member, Named::Local, name)
            }
            ("module", _) => self.outputs(analysis, member, name, steps),
            ("path", "module") if !address.is_root() => Values::text(&loaded.folder),
            ("path", "module" | "root") => Values::text("."),
            ("terraform" | "tofu", "workspace") => Values::text(self.inputs.workspace),
            _ => Values::unknown(),
        }
    }
}

impl<'a> Names<'a> {
    /// The value of a module call. Only the output that `steps` selects is evaluated, because others can form a cycle.
    fn outputs(
        &self,
        analysis: &mut Analysis<'_>,
        (address, loaded): Member<'a>,
        name: &str,
        steps: &[Step],
    ) -> Values {
        let child = self.tree.members.get_key_value(&address.child(name));
        let (Some(child @ (_, child_module)), Some(call)) = (child, loaded.module.calls.get(name)) else {
            return Values::unknown();
        };

        let is_repeated = call.count.is_some() || call.for_each.is_some();
        // With `count` or `for_each`, the first step is the instance key.
        let selected = match steps.get(usize::from(is_repeated)) {
            Some(Step::Attr { name, .. }) => Some(name),
            _ => None,
        };

        let names = child_module.module.outputs.keys();
        let names = names.filter(|name| selected.is_none_or(|selected| selected == *name));
        let outputs =
            Values::object(names.map(|name| (&**name, self.get(analysis, child, Named::Output, name))));
        match call.for_each {
            Some(_) => Values::map(&Values::unknown(), &outputs),
            None if is_repeated => Values::list(outputs),
            None => outputs,
        }
    }

    /// The possible values of a variable, local value or output, which are computed on the first call.
    fn get(
        &self,
        analysis: &mut Analysis<'_>,
        member @ (address, loaded): Member<'a>,
        kind: Named,
        name: &str,
    ) -> Values {
        let key = (address, kind, name.to_owned());
        if let Some(values) = self.values.borrow().get(&key) {
            return values.clone();
        }

        // A reference cycle ends at this placeholder.
        self.values.borrow_mut().insert(key.clone(), Values::unknown());

        let scope = scope_of(member);
        let module = &loaded.module;
        let mut visit = |expr| analysis.expr(expr, &scope);
        let values = match kind {
            Named::Local => module.locals.get(name).map(|local| visit(&local.expr)),
            Named::Output => module.outputs.get(name).map(|output| visit(&output.value)),
            Named::Variable => self.variable(analysis, member, name),
        };
        let values = values.unwrap_or_else(Values::unknown);
        self.values.borrow_mut().insert(key, values.clone());
        values
    }

    /// The possible values of a variable: the supplied one, its default, and the defaults of its optional attributes.
    fn variable(
        &self,
        analysis: &mut Analysis<'_>,
        (address, loaded): Member<'a>,
        name: &str,
    ) -> Option<Values> {
        let variable = loaded.module.variables.get(name)?;
        let supplied = match address.0.split_last() {
            None => self.inputs.values.get(name).map(|input| match &input.value {
                InputValue::Value(value, _) => Values::of_value(value, false),
                InputValue::Text(text) => Values::text(text),
            }),
            Some((call, parent)) => {
                let parent @ (_, parent_module) = self.tree.members.get_key_value(&Module(parent.into()))?;
                let call = parent_module.module.calls.get(call)?;
                let exprs = arguments(&call.body)
                    .into_iter()
                    .filter(|(argument, _)| *argument == name);
                exprs.map(|(_, expr)| expr).next_back().map(|expr| {
                    let instance = analysis.instance_scope(call.for_each.as_ref(), &scope_of(parent));
                    analysis.expr(expr, &instance)
                })
            }
        };

        // If the variable is not nullable, its default also replaces a supplied null.
        let may_use_default = supplied.is_none() || !variable.nullable;
        let default = match &variable.default {
            Some(value) if may_use_default => Some(Values::of_value(value, false)),
            _ => None,
        };
        // Wrap the default of each optional attribute in the objects and lists that lead to it, so that it has the
        // shape of the variable. For `object({a = optional(string, "x")})`, that yields `{a = "x"}`.
        let attribute_defaults = variable.defaults.iter().flat_map(|defaults| defaults.values());
        let optional = attribute_defaults.map(|(steps, value)| {
            steps
                .into_iter()
                .fold(Values::of_value(value, false), |inner, step| match step {
                    Some(name) => Values::object([(name, inner)]),
                    None => Values::list(inner),
                })
        });
        // If the root module's inputs are incomplete, its variable can also have any other value.
        let other = (address.is_root() && !self.inputs.are_complete).then(Values::unknown);
        Some(Values::union(
            optional.chain(supplied).chain(default).chain(other),
        ))
    }
}
