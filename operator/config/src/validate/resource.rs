//! Validates a resource, data source, ephemeral resource or list resource against its schema.
//!
//! Behavior reference: Terraform `node_resource_validate.go`.

use ashlar_addr::{Mode, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{decode_block, evaluate, evaluate_constant, locate, reference_errors, suggest};
use ashlar_syntax::{Body, Expr, Ident, Step};
use ashlar_value::{
    Mark, Path, Type, Value, convert,
    schema::{Block, ProviderSchema},
};

use super::scope::{Repetition, StaticScope};
use super::{Outcome, ValidationRequest, ValidationTarget, Validator, missing_schema};
use super::{provisioner::check_provisioner, repetition::check_repetition};
use crate::model::{LoadedModule, ResourceConfig};
use crate::{blocks::lifecycle, rules::reference::schema_of};

impl<'t> Validator<'t> {
    pub(super) fn resource(
        &self,
        path: &'t ModuleAddr,
        member: &'t LoadedModule,
        resource: &'t Resource,
    ) -> Outcome<'t> {
        let Some(config) = member.module.resources.get(resource) else {
            return Outcome::default();
        };
        let ResourceConfig {
            count,
            for_each,
            lifecycle,
            ..
        } = config;
        let plain = StaticScope::new(self, path, member);
        let instance = plain
            .clone()
            .with_repetition(Repetition::of(count.is_some(), for_each.is_some()));
        let with_self = instance.clone().with_self(resource);

        let mut diags = check_repetition(count.as_ref(), for_each.as_ref(), &plain);
        diags.extend(plain.depends_on(&config.depends_on, &config.depends_on_faults));
        if let Some(list) = &config.list {
            let arguments = list.limit.iter().chain(&list.include_resource);
            diags.extend(arguments.flat_map(|expr| evaluate(expr, &plain).1));
        }
        let body = check_body(resource, config, &instance, &mut diags);
        let request = diags.take(body).map(|value| ValidationRequest {
            provider: &config.provider_config,
            about: ValidationTarget::Resource(resource, path),
            body: &config.body,
            config: value.unmark_deep().0,
        });
        for (rules, scope) in [
            (&lifecycle.preconditions, &instance),
            (&lifecycle.postconditions, &with_self),
        ] {
            diags.extend(rules.iter().flat_map(|rule| rule.validate_for_resource(scope)));
        }
        diags.extend(
            lifecycle
                .prevent_destroy_when
                .as_ref()
                .and_then(check_prevent_destroy),
        );
        diags.extend(self.imports(path, resource));
        for provisioner in &config.provisioners {
            check_provisioner(provisioner, config.connection.as_ref(), &with_self, &mut diags);
            if diags.has_errors() {
                break;
            }
        }
        Outcome {
            request,
            ..diags.into()
        }
    }
}

/// Returns the value of the body, or the errors that prevent decoding it. Other diagnostics go to `diags`.
fn check_body(
    resource: &Resource,
    config: &ResourceConfig,
    scope: &StaticScope<'_, '_>,
    diags: &mut Diags,
) -> Result<Value, Diags> {
    let provider = &config.provider_config.provider;
    let schemas = scope
        .validator
        .schemas
        .get(provider)
        .ok_or_else(|| missing_schema(provider).at(config.kind))?;
    let schema = match (schema_of(schemas, resource), &config.list) {
        (None, _) => Err(unknown_type(schemas, resource, config)),
        (Some(schema), Some(list)) if list.lacks_required_config(&schema.block) => {
            let detail = "This list resource has required arguments. Add a config block that sets them.";
            Err(Diag::error("Insufficient config blocks", detail).at(config.header))
        }
        (Some(schema), _) => Ok(&schema.block),
    }?;
    let (value, decoding) = decode_block(&config.body, schema, scope);
    if decoding.has_errors() {
        return Err(decoding);
    }
    diags.extend(decoding);
    let value = scope.warn_deprecated_in_block(value, &config.body, schema, diags);
    if matches!(resource.mode, Mode::Managed | Mode::Data) && value.marks_deep().contains(Mark::Ephemeral) {
        let address = resource.within_config(scope.path.clone()).to_string();
        diags.extend(check_ephemeral_values(&value, schema, &address, &config.body));
    }
    check_ignored(config, schema, diags);
    Ok(value)
}

/// Checks the entries of `ignore_changes`. Any error in `diags` suppresses further warnings.
fn check_ignored(config: &ResourceConfig, schema: &Block, diags: &mut Diags) {
    for entry in &config.lifecycle.ignored {
        let Ident { name, span } = entry.root.clone();
        let steps = [&[Step::Attr { name, span }], &*entry.steps].concat();
        diags.extend(reference_errors::steps(&steps, schema));
        let attribute = schema.attribute_at(&lifecycle::path(entry).0);
        if attribute.is_some_and(|attribute| attribute.computed && !attribute.optional) && !diags.has_errors()
        {
            let detail = format!(
                "Attribute {:?} is read-only, so ignoring it has no effect. Remove it from ignore_changes.",
                entry.root.name
            );
            diags.push(Diag::warning("Redundant ignore_changes element", detail).at(config.kind));
        }
    }
}

fn unknown_type(schemas: &ProviderSchema, resource: &Resource, config: &ResourceConfig) -> Diag {
    let kind = &resource.kind;
    let (summary, noun, other, known) = match resource.mode {
        Mode::Ephemeral => (
            "Invalid ephemeral resource",
            "ephemeral resource type",
            None,
            &schemas.ephemeral_resources,
        ),
        Mode::List => ("Invalid list resource", "list resource", None, &schemas.lists),
        Mode::Managed => {
            let other = schemas
                .data_sources
                .contains_key(kind)
                .then_some("a data source with this name; use a data block instead");
            (
                "Invalid resource type",
                "resource type",
                other,
                &schemas.resources,
            )
        }
        Mode::Data => {
            let other = schemas
                .resources
                .contains_key(kind)
                .then_some("a resource type with this name; use a resource block instead");
            ("Invalid data source", "data source", other, &schemas.data_sources)
        }
    };
    let hint = match (other, suggest(kind, known.keys().map(|name| &**name))) {
        (Some(other), _) => format!(" It has {other}."),
        (None, Some(suggestion)) => format!(" Did you mean {suggestion:?}?"),
        (None, None) => String::new(),
    };
    let provider = config.provider_config.provider.for_display();
    let detail = format!("Provider {provider} has no {noun} {kind:?}.{hint}");
    Diag::error(summary, detail).at(config.kind)
}

/// Reports each ephemeral value outside write-only attributes, at the top-level argument or block that contains it.
pub fn check_ephemeral_values(value: &Value, schema: &Block, address: &str, body: &Body) -> Diags {
    let error = |argument: Path| {
        let detail = format!(
            "Argument {:?} is stored in the plan or state, so it cannot be ephemeral. Use a non-ephemeral \
             value or a write-only argument.",
            argument.to_string().trim_start_matches('.')
        );
        Diag {
            subject: locate(body, &argument),
            ..Diag::error("Invalid use of ephemeral value", detail).about(address)
        }
    };
    let is_write_only = |path: &Path| {
        schema
            .attribute_at(&path.0)
            .is_some_and(|attribute| attribute.write_only)
    };
    let mut diags = Diags::new();
    value.walk(&mut |path, part| {
        let stores_ephemeral = part.marks_deep().contains(Mark::Ephemeral) && !is_write_only(path);
        if stores_ephemeral && part.marks().contains(Mark::Ephemeral) {
            diags.push(error(path.0.iter().take(1).cloned().collect()));
        }
        stores_ephemeral
    });
    diags
}

/// Reports a constant `prevent_destroy` that is not a bool. Other expressions are checked during planning.
fn check_prevent_destroy(expr: &Expr) -> Option<Diag> {
    let (value, errors) = evaluate_constant(expr);
    let reason = convert(&value, &Type::Bool)
        .err()
        .filter(|_| !errors.has_errors())?;
    let detail = format!("prevent_destroy must be true or false: {}.", reason.message);
    Some(Diag::error("Invalid value for prevent_destroy", detail).at(expr.span))
}
