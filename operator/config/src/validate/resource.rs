//! Validates a resource, data source, ephemeral resource or list resource against its schema.
//!
//! Behavior reference: Terraform `node_resource_validate.go`.

use ashlar_addr::{Mode, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{decode_block, evaluate, evaluate_constant, locate, reference_errors, suggest};
use ashlar_syntax::{Body, Expr, Step, Traversal};
use ashlar_value::{
    Mark, Path, PathStep, Type, Value, convert,
    schema::{Block, ProviderSchema},
};

use super::Outcome;
use super::ValidationRequest;
use super::ValidationTarget;
use super::Validator;
use super::missing_schema;
use super::provisioner::check_provisioner;
use super::repetition::check_repetition;
use super::scope::{Repetition, StaticScope};
use crate::model::{LoadedModule, ResourceConfig};
use crate::rules::reference::schema_of;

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
        let mut diags = self.imports(path, resource);
        let mut outcome = self.arguments(path, member, resource, config);
        diags.extend(std::mem::take(&mut outcome.diags));
        let repetition = Repetition::of(config.count.is_some(), config.for_each.is_some());
        let scope = StaticScope::new(self, path, member).with_repetition(repetition);
        let self_scope = scope.clone().with_self(resource);
        if let Some(expr) = &config.lifecycle.prevent_destroy_when {
            diags.extend(check_prevent_destroy(expr));
        }
        for rule in &config.lifecycle.preconditions {
            diags.extend(rule.validate_for_resource(&scope));
        }
        for rule in &config.lifecycle.postconditions {
            diags.extend(rule.validate_for_resource(&self_scope));
        }
        for provisioner in &config.provisioners {
            let connection = config.connection.as_ref();
            diags.extend(check_provisioner(provisioner, connection, &self_scope));
            if diags.has_errors() {
                break;
            }
        }
        outcome.diags = diags;
        outcome
    }

    fn arguments(
        &self,
        path: &'t ModuleAddr,
        member: &'t LoadedModule,
        resource: &'t Resource,
        config: &'t ResourceConfig,
    ) -> Outcome<'t> {
        let scope = StaticScope::new(self, path, member);
        let mut diags = check_repetition(config.count.as_ref(), config.for_each.as_ref(), &scope);
        let list = config.list.iter();
        for expr in list.flat_map(|list| list.limit.iter().chain(&list.include_resource)) {
            diags.extend(evaluate(expr, &scope).1);
        }
        diags.extend(scope.depends_on(&config.depends_on, &config.depends_on_faults));
        let provider = &config.provider_config.provider;
        let Some(schemas) = self.schemas.get(provider) else {
            diags.push(missing_schema(provider).at(config.kind));
            return diags.into();
        };
        let Some(schema) = schema_of(schemas, resource) else {
            diags.push(unknown_type(schemas, resource, config));
            return diags.into();
        };
        if config
            .list
            .as_ref()
            .is_some_and(|list| list.lacks_required_config(&schema.block))
        {
            let detail = "This list resource has required arguments. Add a config block that sets them.";
            diags.push(Diag::error("Insufficient config blocks", detail).at(config.header));
            return diags.into();
        }
        let scope = scope.with_repetition(Repetition::of(config.count.is_some(), config.for_each.is_some()));
        let (value, errors) = decode_block(&config.body, &schema.block, &scope);
        let failed = errors.has_errors();
        diags.extend(errors);
        if failed {
            return diags.into();
        }
        let value = scope.warn_deprecated_in_block(value, &config.body, &schema.block, &mut diags);
        let address = resource.within_config(path.clone()).to_string();
        if !matches!(resource.mode, Mode::Ephemeral | Mode::List) {
            diags.extend(check_ephemeral_values(
                &value,
                &schema.block,
                &address,
                &config.body,
            ));
        }
        for traversal in &config.lifecycle.ignored {
            check_ignored_path(traversal, &schema.block, config, &mut diags);
        }
        let request = ValidationRequest {
            provider: &config.provider_config,
            about: ValidationTarget::Resource(resource, path),
            body: &config.body,
            config: value.unmark_deep().0,
        };
        Outcome {
            diags,
            request: Some(request),
            value: None,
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
            ..Diag::error("Invalid use of ephemeral value", detail).or_address(address)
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

/// Checks that an `ignore_changes` entry exists in the schema, and warns if the attribute is read-only.
fn check_ignored_path(traversal: &Traversal, schema: &Block, config: &ResourceConfig, diags: &mut Diags) {
    let root = Step::Attr {
        name: traversal.root.name.clone(),
        span: traversal.root.span,
    };
    let steps: Vec<Step> = std::iter::once(root)
        .chain(traversal.steps.iter().cloned())
        .collect();
    diags.extend(reference_errors::steps(&steps, schema));
    if diags.has_errors() {
        return;
    }
    let names: Vec<PathStep> = steps
        .iter()
        .map(|step| match step {
            Step::Attr { name, .. } => PathStep::Attr(name.clone()),
            // The schema lookup ignores the value of an index.
            Step::Index { .. } => PathStep::from(0),
        })
        .collect();
    if schema
        .attribute_at(&names)
        .is_some_and(|attribute| attribute.computed && !attribute.optional)
    {
        let detail = format!(
            "Attribute {:?} is read-only, so ignoring it has no effect. Remove it from ignore_changes.",
            &*traversal.root.name
        );
        diags.push(Diag::warning("Redundant ignore_changes element", detail).at(config.kind));
    }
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
