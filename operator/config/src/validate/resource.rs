//! Validates a resource, data source, ephemeral resource or list resource against its schema.
//!
//! Behavior reference: Terraform `node_resource_validate.go`.

use ashlar_addr::{Mode, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{decode_block, evaluate, evaluate_constant, locate, reference_errors, suggest};
use ashlar_syntax::{Body, Expr, Ident, Step};
use ashlar_value::{
    Mark, Path, Type, Value, convert,
    schema::{Block, ProviderSchema},
};

use super::scope::{Repetition, StaticScope};
use super::{NodeOutcome, ValidationRequest, ValidationTarget, Validator, missing_schema};
use super::{provisioner::check_provisioner, repetition::check_repetition};
use crate::model::ResourceConfig;
use crate::{blocks::lifecycle, rules::reference::schema_of};

impl<'t> Validator<'t> {
    pub(super) fn resource(
        &self,
        resource: &'t Resource,
        block_scope: StaticScope<'_, 't>,
    ) -> Option<NodeOutcome<'t>> {
        let path = block_scope.path;
        let config = block_scope.member.module.resources.get(resource)?;
        let repetition = Repetition::of(config.count.as_ref(), config.for_each.as_ref());
        // Unlike `count` and `for_each` themselves, the arguments of an instance can use `count.index` or `each`.
        let instance_scope = block_scope.clone().with_repetition(repetition);

        // The order of the checks matters. Once `diags` has an error, `check_ignore_changes` no longer warns, and only
        // the first provisioner is checked.
        let mut diags = check_meta_arguments(config, &block_scope);
        let schema = diags.take(self.resource_schema(resource, config).map_err(Diags::from));
        let request = schema.and_then(|schema| {
            let arguments = check_arguments(resource, &config.body, schema, &instance_scope, &mut diags)?;
            check_ignore_changes(config, schema, &mut diags);
            diags.extend(self.replace_triggers(config, &instance_scope));
            Some(ValidationRequest {
                provider: &config.provider_config,
                about: ValidationTarget::Resource(resource, path),
                body: &config.body,
                config: arguments,
            })
        });
        diags.extend(self.imports(path, resource));

        let lifecycle = &config.lifecycle;
        if let Some(expr) = &lifecycle.prevent_destroy_when {
            diags.extend(check_prevent_destroy(expr));
        }
        for rule in &lifecycle.preconditions {
            diags.extend(rule.validate_for_resource(&instance_scope));
        }

        let self_scope = instance_scope.with_self(resource);
        for rule in &lifecycle.postconditions {
            diags.extend(rule.validate_for_resource(&self_scope));
        }
        for provisioner in &config.provisioners {
            check_provisioner(provisioner, config.connection.as_ref(), &self_scope, &mut diags);
            if diags.has_errors() {
                break;
            }
        }

        Some(NodeOutcome {
            request,
            ..diags.into()
        })
    }

    /// Returns the schema of the resource's body, or the error that prevents decoding the body.
    fn resource_schema(&self, resource: &Resource, config: &ResourceConfig) -> Result<&Block, Diag> {
        let provider = &config.provider_config.provider;
        let schemas = self
            .schemas
            .get(provider)
            .ok_or_else(|| missing_schema(provider).at(config.kind))?;
        let schema = schema_of(schemas, resource).ok_or_else(|| unknown_type(schemas, resource, config))?;

        match &config.list {
            Some(list) if list.lacks_required_config(&schema.block) => {
                let detail = format!(
                    "Add a config block that sets the required items of list resource type {:?}.",
                    &*resource.kind
                );
                Err(Diag::error("Insufficient config blocks", detail).at(config.header))
            }
            _ => Ok(&schema.block),
        }
    }
}

/// Checks the meta-arguments that are evaluated once for all instances.
fn check_meta_arguments(config: &ResourceConfig, scope: &StaticScope<'_, '_>) -> Diags {
    let mut diags = check_repetition(config.count.as_ref(), config.for_each.as_ref(), scope);
    diags.extend(scope.depends_on(&config.depends_on, &config.depends_on_faults));
    if let Some(list) = &config.list {
        for expr in list.include_resource.iter().chain(&list.limit) {
            diags.extend(evaluate(expr, scope).1);
        }
    }
    diags
}

/// Returns the decoded body without marks, or `None` if decoding fails. Unlike [`StaticScope::decode`], it does not
/// warn about deprecated values in an invalid body.
fn check_arguments(
    resource: &Resource,
    body: &Body,
    schema: &Block,
    scope: &StaticScope<'_, '_>,
    diags: &mut Diags,
) -> Option<Value> {
    let (value, decoding) = decode_block(body, schema, scope);
    let has_errors = decoding.has_errors();
    diags.extend(decoding);
    if has_errors {
        return None;
    }

    let value = scope.warn_deprecated_in_block(value, body, schema, diags);
    let is_stored = matches!(resource.mode, Mode::Managed | Mode::Data);
    if is_stored && value.marks_deep().contains(Mark::Ephemeral) {
        let address = resource.within_config(scope.path.clone()).to_string();
        diags.extend(check_ephemeral_values(&value, schema, &address, body));
    }
    Some(value.unmark_deep().0)
}

/// Checks that each entry of `ignore_changes` exists. Warns about read-only attributes until `diags` has an error.
fn check_ignore_changes(config: &ResourceConfig, schema: &Block, diags: &mut Diags) {
    for entry in &config.lifecycle.ignored {
        let Ident { name, span } = entry.root.clone();
        let mut steps = vec![Step::Attr { name, span }];
        steps.extend_from_slice(&entry.steps);
        diags.extend(reference_errors::steps(&steps, schema));

        let path = lifecycle::path(entry);
        let is_read_only = schema
            .attribute_at(&path.0)
            .is_some_and(|attribute| attribute.computed && !attribute.optional);
        if is_read_only && !diags.has_errors() {
            let detail = format!(
                "Attribute {:?} is read-only, so ignoring it has no effect. Remove it from ignore_changes.",
                path.to_string().trim_start_matches('.')
            );
            diags.push(Diag::warning("Redundant ignore_changes element", detail).at(config.kind));
        }
    }
}

fn unknown_type(schemas: &ProviderSchema, resource: &Resource, config: &ResourceConfig) -> Diag {
    let kind = &resource.kind;
    let (summary, noun, known) = match resource.mode {
        Mode::Ephemeral => (
            "Invalid ephemeral resource",
            "ephemeral resource type",
            &schemas.ephemeral_resources,
        ),
        Mode::List => ("Invalid list resource", "list resource", &schemas.lists),
        Mode::Managed => ("Invalid resource type", "resource type", &schemas.resources),
        Mode::Data => ("Invalid data source", "data source", &schemas.data_sources),
    };

    let hint = match resource.mode {
        Mode::Managed if schemas.data_sources.contains_key(kind) => {
            " It has a data source with this name; use a data block instead.".to_owned()
        }
        Mode::Data if schemas.resources.contains_key(kind) => {
            " It has a resource type with this name; use a resource block instead.".to_owned()
        }
        _ => suggest(kind, known.keys().map(|name| &**name))
            .map_or_else(String::new, |suggestion| format!(" Did you mean {suggestion:?}?")),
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
            ..Diag::error("Invalid use of ephemeral value", detail).or_address(address)
        }
    };
    let is_write_only = |path: &Path| {
        schema
            .attribute_at(&path.0)
            .is_some_and(|attribute| attribute.write_only)
    };

    let mut diags = Diags::new();
    // The closure returns whether to descend into the part.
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
    if errors.has_errors() {
        return None;
    }

    let reason = convert(&value, &Type::Bool).err()?;
    let detail = format!("prevent_destroy must be true or false: {}.", reason.message);
    Some(Diag::error("Invalid value for prevent_destroy", detail).at(expr.span))
}
