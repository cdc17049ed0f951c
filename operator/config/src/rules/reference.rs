//! Checks references against the declarations of a module.
//!
//! Behavior reference: Terraform `terraform/evaluate_valid.go`, `validate_selfref.go`.

use ashlar_addr::{Mode, Resource};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{
    Reference, Subject, block_references,
    reference_errors::{self, Repetition},
    references,
};
use ashlar_syntax::Expr;
use ashlar_value::{
    Dialect,
    schema::{ProviderSchema, Schema},
};

use super::dialect::only_in;
use crate::model::{Module, ResourceConfig};

pub(crate) fn undeclared_variable(module: &Module, reference: &Reference<'_>, name: &str) -> Diags {
    reference_errors::variable(reference, name, module.variables.keys().map(|name| &**name)).into()
}

pub(crate) fn undeclared_local(module: &Module, reference: &Reference<'_>, name: &str) -> Diags {
    reference_errors::local(reference, name, module.locals.keys().map(|name| &**name)).into()
}

/// Reports undeclared resources and modules, and invalid instance keys. Variables and locals are checked on lookup.
pub fn check_reference(module: &Module, reference: &Reference<'_>) -> Diags {
    match &reference.subject {
        Subject::Resource(resource) => match module.resources.get(resource) {
            Some(config) => reference_errors::instance_key(reference, resource, repetition(config))
                .into_iter()
                .collect(),
            None => {
                let data = Resource {
                    mode: Mode::Data,
                    ..resource.clone()
                };
                reference_errors::resource(reference, resource, module.resources.contains_key(&data)).into()
            }
        },
        // List resources exist only during a query.
        Subject::List { kind, name } => {
            let list = Resource::new(Mode::List, kind.clone(), name.clone());
            if module.resources.contains_key(&list) {
                return Diags::new();
            }
            reference_errors::list_resource(reference, kind, name).into()
        }
        Subject::Module { call, .. } if !module.calls.contains_key(call) => {
            reference_errors::module(reference, call, module.calls.keys().map(|name| &**name)).into()
        }
        Subject::Terraform(name)
            if &*reference.traversal.root.name == "tofu" && module.dialect == Dialect::Terraform =>
        {
            let detail = only_in(Dialect::OpenTofu, &format!("The name tofu.{name}"))
                + &format!(" Both dialects have terraform.{name}.");
            Diag::error("Reference to undeclared resource", detail)
                .at(reference.span)
                .into()
        }
        Subject::Action { .. } => reference_errors::action(reference).into(),
        Subject::Caller => reference_errors::invalid_self(reference).into(),
        Subject::Module { .. }
        | Subject::Var(_)
        | Subject::Local(_)
        | Subject::Path(_)
        | Subject::Terraform(_)
        | Subject::Each(_)
        | Subject::Count(_)
        | Subject::SelfRef => Diags::new(),
    }
}

fn repetition(config: &ResourceConfig) -> Repetition {
    match (&config.count, &config.for_each) {
        (Some(_), _) => Repetition::Count,
        (None, Some(_)) => Repetition::ForEach,
        (None, None) => Repetition::Single,
    }
}

/// The schema of a resource's type, if its provider has the type.
pub(crate) fn schema_of<'s>(schemas: &'s ProviderSchema, resource: &Resource) -> Option<&'s Schema> {
    match resource.mode {
        Mode::Managed => schemas.resources.get(&resource.kind),
        Mode::Data => schemas.data_sources.get(&resource.kind),
        Mode::Ephemeral => schemas.ephemeral_resources.get(&resource.kind),
        Mode::List => schemas.lists.get(&resource.kind),
    }
}

/// Reports resources whose `count` or `for_each` refers to themselves. Terraform checks this only during planning.
pub fn self_referencing_expansions(module: &Module) -> Diags {
    let mut diags = Diags::new();
    for (resource, config) in &module.resources {
        for expr in config.count.iter().chain(&config.for_each) {
            diags.extend(self_reference_errors(resource, references(expr).0));
        }
    }
    diags
}

/// Reports references from a resource's arguments to itself. As in Terraform, they are errors of each instance.
pub fn self_references(resource: &Resource, config: &ResourceConfig, schema: &Schema) -> Diags {
    self_reference_errors(resource, block_references(&config.body, &schema.block).0)
}

fn self_reference_errors(resource: &Resource, references: Vec<Reference<'_>>) -> Diags {
    let is_self_reference = |reference: &Reference<'_>| match &reference.subject {
        Subject::Resource(other) => other == resource,
        _ => false,
    };
    let error = |reference: Reference<'_>| {
        let detail = format!(
            "Take this value from another source. {resource} has no attributes to read until its arguments are \
             evaluated."
        );
        Diag::error("Self-referential block", detail).at(reference.span)
    };

    references
        .into_iter()
        .filter(is_self_reference)
        .map(error)
        .collect()
}

/// The range of the first reference to `resource` in an expression.
pub(crate) fn first_reference_to(resource: &Resource, expr: &Expr) -> Option<Span> {
    let errors = self_reference_errors(resource, references(expr).0);
    errors.iter().next()?.subject
}
