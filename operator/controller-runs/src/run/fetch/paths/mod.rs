//! Finds the paths that a configuration can use, without providers or a state.
//!
//! Every expression is visited, including those that only an apply or a destroy evaluates. A string that depends on a
//! resource keeps its known parts. The analysis can miss a path that a provider computes, so a run checks each access.

mod analysis;
mod context;
mod strings;
mod values;

use std::collections::BTreeSet;

use ashlar_config::{Provisioner, Tree};
use ashlar_eval::CheckRule;
use ashlar_funcs::FunctionContext;
use ashlar_syntax::{Block, Body, Expr, ExprKind};

pub(super) use self::{
    analysis::Inputs,
    context::{Argument, Uses},
    values::{TOP, UNKNOWN},
};
use self::{
    analysis::{Analysis, Named, Scope, arguments},
    context::Context,
    values::Values,
};

/// The maximum number of working directories that are considered for one command.
pub(super) const MAX_DIRECTORIES: usize = 256;

/// `root` is the directory of the root module, in which the relative paths of `files` start.
pub(super) fn find(tree: &Tree, inputs: Inputs<'_>, root: &str, files: &dyn FunctionContext) -> Uses {
    let mut analysis = Analysis::new(tree, inputs, Context::new(files, root));
    for scope in tree.members.iter().map(Scope::of) {
        named_values(&mut analysis, &scope);
        provider_blocks(&mut analysis, &scope);
    }
    // A local value that nothing refers to declares paths that this analysis cannot find.
    for scope in tree.members.iter().map(Scope::of) {
        for name in scope.member.module.locals.keys() {
            if !analysis.used_locals.contains(&(scope.module, name.to_string())) {
                let values = analysis.named(&scope, Named::Local, name);
                analysis.pass(&values, false, &BTreeSet::new());
            }
        }
    }
    Uses {
        is_incomplete: analysis.context.is_exhausted(),
        ..analysis.uses
    }
}

/// Visits the expressions whose values no provider receives directly.
fn named_values<'a>(analysis: &mut Analysis<'a>, scope: &Scope<'a>) {
    let module = &scope.member.module;
    for name in module.locals.keys() {
        analysis.named(scope, Named::Local, name);
    }
    for (name, output) in &module.outputs {
        analysis.named(scope, Named::Output, name);
        analysis.all(rules(&output.preconditions), scope);
    }
    for (name, variable) in &module.variables {
        analysis.named(scope, Named::Variable, name);
        analysis.all(rules(&variable.validations), scope);
    }
    analysis.all(
        module.checks.values().flat_map(|check| rules(&check.asserts)),
        scope,
    );
    analysis.all(
        module.backend_arguments.iter().map(|argument| &argument.expr),
        scope,
    );
    for call in module.calls.values() {
        let scope = analysis.instance_scope(call.for_each.as_ref(), scope);
        let enabled = call.enabled.iter().map(|argument| &argument.expr);
        let settings = [&call.source, &call.version, &call.count].into_iter().flatten();
        analysis.all(settings.chain(enabled).chain(call.provider_keys()), &scope);
    }
}

fn provider_blocks<'a>(analysis: &mut Analysis<'a>, scope: &Scope<'a>) {
    let module = &scope.member.module;
    for resource in module.resources.values() {
        let scope = analysis.instance_scope(resource.for_each.as_ref(), scope);
        let triggers = resource.lifecycle.action_triggers.iter();
        let triggers = triggers.flat_map(|trigger| trigger.condition.iter().chain(&trigger.actions));
        analysis.all(resource.expressions().chain(triggers), &scope);
        body(analysis, &resource.body, &scope, false);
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
        body(analysis, &provider.body, &scope, false);
    }
    for meta in module.provider_metas.values() {
        body(analysis, &meta.body, scope, false);
    }
    for action in module.actions.values() {
        let scope = analysis.instance_scope(action.for_each.as_ref(), scope);
        analysis.all(&action.count, &scope);
        body(analysis, &action.body, &scope, false);
    }
    for import in &module.imports {
        let scope = analysis.instance_scope(import.for_each.as_ref(), scope);
        analysis.expr(&import.to, &scope);
        let identifiers = Values::union(analysis.all(import.id.iter().chain(&import.identity), &scope));
        analysis.pass(&identifiers, false, &BTreeSet::new());
    }
}

fn provisioners<'a>(
    analysis: &mut Analysis<'a>,
    all: &[Provisioner],
    connection: Option<&Body>,
    scope: &Scope<'a>,
) {
    for provisioner in all {
        body(
            analysis,
            &provisioner.body,
            scope,
            &*provisioner.kind == "local-exec",
        );
    }
    for connection in all
        .iter()
        .flat_map(|provisioner| &provisioner.connection)
        .chain(connection)
    {
        body(analysis, connection, scope, false);
    }
}

/// Visits a body that a provider or provisioner receives.
fn body<'a>(analysis: &mut Analysis<'a>, content: &Body, scope: &Scope<'a>, is_command: bool) {
    let mut values = Vec::new();
    for (name, expr) in arguments(content) {
        match name {
            "dynamic" if expr.is_json() => values.push((name, json_dynamic(analysis, expr, scope))),
            _ => values.push((name, analysis.expr(expr, scope))),
        }
    }
    // These are the argument names of `local-exec` and the `external` data source.
    let directories = values.iter().filter(|(name, _)| *name == "working_dir");
    let directories = directories
        .flat_map(|(_, values)| values.all_texts())
        .take(MAX_DIRECTORIES)
        .collect();
    for (name, values) in &values {
        match *name {
            "working_dir" => analysis.pass(values, false, &BTreeSet::new()),
            _ => analysis.pass(values, is_command || *name == "program", &directories),
        }
    }
    for block in nested_blocks(content) {
        match &*block.kind.name {
            "dynamic" => dynamic(analysis, block, scope),
            _ => body(analysis, &block.body, scope, is_command),
        }
    }
}

fn nested_blocks(content: &Body) -> Vec<&Block> {
    let layers = content.unread.iter().flat_map(|unread| unread.layers());
    content
        .blocks
        .iter()
        .chain(layers.flat_map(nested_blocks))
        .collect()
}

fn dynamic<'a>(analysis: &mut Analysis<'a>, block: &Block, scope: &Scope<'a>) {
    let argument = |name| block.body.attribute(name).map(|argument| &argument.expr);
    let label = block.labels.first().map(|label| &*label.name);
    let iterator = argument("iterator").and_then(Expr::keyword).or(label);
    let collection = Values::union(analysis.all(argument("for_each"), scope));
    let scope = scope.with_iterator(iterator.unwrap_or_default(), &collection);
    analysis.all(argument("labels"), &scope);
    for content in &block.body.blocks {
        body(analysis, &content.body, &scope, false);
    }
}

/// The values in the `dynamic` property of a JSON body, which maps block types to their settings.
fn json_dynamic<'a>(analysis: &mut Analysis<'a>, expr: &Expr, scope: &Scope<'a>) -> Values {
    Values::union(json_properties(expr).into_iter().map(|(label, block)| {
        let settings = json_properties(block);
        let setting = |name| {
            settings
                .iter()
                .filter(move |(key, _)| *key == name)
                .map(|(_, expr)| *expr)
        };
        let iterator = setting("iterator").find_map(Expr::keyword).unwrap_or(label);
        let collection = Values::union(analysis.all(setting("for_each"), scope));
        let scope = scope.with_iterator(iterator, &collection);
        analysis.all(setting("labels"), &scope);
        let content = setting("content").flat_map(json_properties);
        Values::union(content.map(|(name, expr)| match name {
            "dynamic" => json_dynamic(analysis, expr, &scope),
            _ => analysis.expr(expr, &scope),
        }))
    }))
}

/// The properties of a JSON object, or of an array of objects.
fn json_properties(expr: &Expr) -> Vec<(&str, &Expr)> {
    match &expr.kind {
        ExprKind::JsonObject(object) => {
            let items = object.items.iter();
            items
                .map(|item| (item.key.keyword().unwrap_or_default(), &item.value))
                .collect()
        }
        ExprKind::Tuple { items, .. } => items.iter().flat_map(json_properties).collect(),
        _ => Vec::new(),
    }
}

fn rules(rules: &[CheckRule]) -> impl Iterator<Item = &Expr> {
    rules
        .iter()
        .flat_map(|rule| [&rule.condition, &rule.error_message])
}
