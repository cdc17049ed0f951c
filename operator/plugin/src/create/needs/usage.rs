//! Finds what one module takes from the machine that runs it: providers and their settings, programs and files. It has no I/O.

use std::collections::BTreeSet;

use ashlar_config::Module;
use ashlar_eval::{calls, evaluate_constant, only_arguments, string_literals, traversals};
use ashlar_syntax::{Body, Expr, ExprKind, Step, Traversal};

use super::paths::{self, SourcePath};
use crate::create::words::is_listed;

pub(super) const FILE_FUNCTIONS: &str =
    "file filebase64 filebase64sha256 filemd5 filesha1 filesha256 templatefile";

#[derive(Clone, Default)]
pub(in crate::create) struct Usage {
    /// The types of the providers that the module requires, configures or uses.
    pub(in crate::create) providers: BTreeSet<String>,
    /// Each `provider` block and `terraform_remote_state`.
    pub(super) configurations: Vec<Configuration>,
    /// The programs of `external` data sources.
    pub(super) programs: Vec<Terms>,
    /// The first argument of each function that reads a file or expands `~`.
    pub(super) paths: Vec<Terms>,
    pub(in crate::create) files: BTreeSet<SourcePath>,
}

#[derive(Clone)]
pub(super) struct Configuration {
    pub(super) provider: String,
    /// Each argument with its path, such as `exec.command`.
    pub(super) arguments: Vec<(String, Terms)>,
}

/// What an expression is made of, including the local values that it uses.
#[derive(Clone, Default)]
pub(super) struct Terms {
    pub(super) literals: Vec<String>,
    pub(super) variables: Vec<String>,
    /// Whether it refers to anything else, or is a constant other than a string, a list or null.
    pub(super) is_computed: bool,
}

impl Usage {
    pub(in crate::create) fn new(module: &Module) -> Self {
        let type_of = |name: &str| {
            module
                .required_providers
                .get(name)
                .map_or(name, |required| &required.source.name)
                .to_owned()
        };
        let mut usage = Self {
            files: paths::find(module),
            ..Self::default()
        };
        usage
            .providers
            .extend(module.required_providers.keys().map(|name| type_of(name)));

        for (provider, block) in &module.providers {
            usage.providers.insert(type_of(&provider.name));
            usage.add_configuration(module, type_of(&provider.name), &block.body);
            usage.add_paths_of(module, &block.body);
        }
        for (resource, config) in &module.resources {
            usage.providers.insert(type_of(&config.local_provider.name));
            match &*resource.kind {
                "terraform_remote_state" => {
                    usage.add_configuration(module, resource.kind.to_string(), &config.body)
                }
                "external" => usage.programs.extend(
                    config
                        .body
                        .attribute("program")
                        .map(|program| Terms::new(module, &program.expr)),
                ),
                _ => {}
            }
            usage.add_paths_of(module, &config.body);
        }
        for call in module.calls.values() {
            usage.add_paths_of(module, &call.body);
        }
        for local in module.locals.values() {
            usage.add_paths(module, &local.expr);
        }
        usage
    }

    /// Adds the usage of a child module, whose variables have unknown values.
    pub(in crate::create) fn add_child(&mut self, child: &Self) {
        let mut child = child.clone();
        let arguments = child
            .configurations
            .iter_mut()
            .flat_map(|block| &mut block.arguments);
        for terms in arguments
            .map(|(_, terms)| terms)
            .chain(&mut child.programs)
            .chain(&mut child.paths)
        {
            terms.is_computed |= !terms.variables.is_empty();
            terms.variables.clear();
        }

        self.providers.extend(child.providers);
        self.configurations.extend(child.configurations);
        self.programs.extend(child.programs);
        self.paths.extend(child.paths);
    }

    fn add_configuration(&mut self, module: &Module, provider: String, body: &Body) {
        let mut arguments = Vec::new();
        visit(body, "", &mut |path, expr| {
            flatten(module, path, expr, &mut arguments)
        });
        self.configurations.push(Configuration { provider, arguments });
    }

    fn add_paths_of(&mut self, module: &Module, body: &Body) {
        visit(body, "", &mut |_, expr| self.add_paths(module, expr));
    }

    fn add_paths(&mut self, module: &Module, expr: &Expr) {
        for call in calls(expr) {
            if let ExprKind::Call(call) = &call.kind
                && (is_listed(FILE_FUNCTIONS, &call.name.name) || &*call.name.name == "pathexpand")
            {
                self.paths
                    .extend(call.args.first().map(|path| Terms::new(module, path)));
            }
        }
    }
}

/// Calls `action` for each argument in a body and its nested blocks.
pub(super) fn visit(body: &Body, prefix: &str, action: &mut dyn FnMut(String, &Expr)) {
    // Without a schema, the nested blocks of JSON are arguments.
    let unread = body.unread.is_some().then(|| only_arguments(body.clone()).0);
    for attribute in body.attributes.iter().chain(unread.iter().flatten()) {
        action(format!("{prefix}{}", attribute.name.name), &attribute.expr);
    }
    for block in &body.blocks {
        let prefix = match (&*block.kind.name, block.labels.first()) {
            ("content", _) => prefix.to_owned(),
            ("dynamic", Some(label)) => format!("{prefix}{}.", label.name),
            (name, _) => format!("{prefix}{name}."),
        };
        visit(&block.body, &prefix, action);
    }
}

/// Adds an argument, or the attributes of an object as if it were a block.
fn flatten(module: &Module, path: String, expr: &Expr, arguments: &mut Vec<(String, Terms)>) {
    match &expr.kind {
        ExprKind::Object { items, .. } => {
            for item in items {
                let literal = string_literals(&item.key.expr).first().copied();
                let name = item.key.keyword().or(literal).unwrap_or_default();
                flatten(module, format!("{path}.{name}"), &item.value, arguments);
            }
        }
        ExprKind::JsonObject(object) => {
            for item in &object.items {
                flatten(
                    module,
                    format!("{path}.{}", item.name().name),
                    &item.value,
                    arguments,
                );
            }
        }
        _ => arguments.push((path, Terms::new(module, expr))),
    }
}

/// The two names of a reference such as `var.size`.
pub(super) fn names(traversal: &Traversal) -> Option<(&str, &str)> {
    match traversal.steps.first()? {
        Step::Attr { name, .. } => Some((&traversal.root.name, name)),
        Step::Index { .. } => None,
    }
}

impl Terms {
    fn new(module: &Module, expr: &Expr) -> Self {
        let mut terms = Self::default();
        let mut pending = vec![expr];
        let mut seen = BTreeSet::new();
        while let Some(expr) = pending.pop() {
            let references = traversals(expr);
            if references.is_empty() {
                let (value, _) = evaluate_constant(expr);
                terms.is_computed |=
                    !value.is_null() && value.as_str().is_none() && value.as_items().is_none();
                terms
                    .literals
                    .extend(value.as_str().filter(|_| expr.is_json()).map(ToString::to_string));
            }
            terms
                .literals
                .extend(string_literals(expr).into_iter().map(str::to_owned));

            for reference in references {
                match names(reference) {
                    Some(("var", name)) => terms.variables.push(name.to_owned()),
                    Some(("local", name)) if seen.insert(name) => {
                        pending.extend(module.locals.get(name).map(|local| &local.expr))
                    }
                    _ => terms.is_computed = true,
                }
            }
        }
        terms
    }
}
