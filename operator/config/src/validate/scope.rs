//! The scope for validation. Variables and resources are unknown, but have their types and marks.
//!
//! The evaluator asks a [`Scope`] for the value of each reference. Validation runs before any plan, so this one returns
//! *placeholders*: unknown values with the type from the declaration or the provider's schema. That is enough to find a
//! misspelled attribute or a wrong type. A *mark* flags a value as sensitive, ephemeral or deprecated.
//!
//! Behavior reference: Terraform `terraform/evaluate.go` in its validate walk.

use std::sync::Arc;

use ashlar_addr::{Mode, Module as ModuleAddr, Provider, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Scope, Subject, reference_errors};
use ashlar_funcs::FunctionContext;
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Marks, Type, Value, schema::ProviderSchema};

use super::Validator;
use crate::model::{DependsOn, LoadedModule};
use crate::rules::reference::{check_reference, schema_of, undeclared_local, undeclared_variable};

/// Determines whether `count` and `each` are available in a block.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Repetition {
    Single,
    Count,
    ForEach,
    /// Both `count` and `each` are accepted. This applies to the arguments of a module call.
    Unknown,
}

impl Repetition {
    pub(super) fn of(count: Option<&Expr>, for_each: Option<&Expr>) -> Self {
        match (count, for_each) {
            (Some(_), _) => Self::Count,
            (None, Some(_)) => Self::ForEach,
            (None, None) => Self::Single,
        }
    }
}

/// The scope of one block.
#[derive(Clone)]
pub(super) struct StaticScope<'c, 't> {
    pub(super) validator: &'c Validator<'t>,
    pub(super) path: &'t ModuleAddr,
    pub(super) member: &'t LoadedModule,
    repetition: Repetition,
    /// `each.key` and `each.value`, if they are known.
    each: Option<(Value, Value)>,
    /// The resource that `self` refers to.
    self_resource: Option<&'t Resource>,
    /// The type of `caller`, in the configuration of an action that a resource triggers.
    caller: Option<Type>,
    /// The name of the enclosing `check` block.
    check_block: Option<&'t Arc<str>>,
    /// The variable whose `validation` rules are being checked. It resolves to the value that the module call passes,
    /// whereas other variables are unknown.
    validated_variable: Option<&'t Arc<str>>,
}

impl<'c, 't> StaticScope<'c, 't> {
    pub(super) fn new(validator: &'c Validator<'t>, path: &'t ModuleAddr, member: &'t LoadedModule) -> Self {
        Self {
            validator,
            path,
            member,
            repetition: Repetition::Single,
            each: None,
            self_resource: None,
            caller: None,
            check_block: None,
            validated_variable: None,
        }
    }

    pub(super) fn with_repetition(self, repetition: Repetition) -> Self {
        Self { repetition, ..self }
    }

    pub(super) fn with_each(self, each: (Value, Value)) -> Self {
        Self {
            each: Some(each),
            ..self.with_repetition(Repetition::ForEach)
        }
    }

    pub(super) fn with_self(self, self_resource: &'t Resource) -> Self {
        Self {
            self_resource: Some(self_resource),
            ..self
        }
    }

    pub(super) fn with_caller(self, ty: Type) -> Self {
        Self {
            caller: Some(ty),
            ..self
        }
    }

    pub(super) fn in_check(self, name: &'t Arc<str>) -> Self {
        Self {
            check_block: Some(name),
            ..self
        }
    }

    /// The placeholder value of a resource: an object whose attributes are unknown. If the resource is ephemeral, has
    /// `count` or `for_each`, or has no schema, even the type is unknown.
    fn resource_value(&self, resource: &Resource) -> Value {
        if resource.mode == Mode::Ephemeral {
            return Value::dynamic().with_marks(Marks::EPHEMERAL);
        }

        let config = self.member.module.resources.get(resource);
        let single = config.filter(|config| config.count.is_none() && config.for_each.is_none());
        let Some(schema) = single.and_then(|config| self.validator.schema(resource, config)) else {
            return Value::dynamic();
        };

        let block = &schema.block;
        let attributes = block.attributes.iter().map(|(name, attribute)| {
            let value = Value::unknown(attribute.ty());
            (name, mark_deprecated(value, attribute.deprecated.is_some()))
        });
        let blocks = block.blocks.iter().map(|(name, nested)| {
            let value = Value::unknown(nested.ty());
            (name, mark_deprecated(value, nested.block.deprecated.is_some()))
        });
        let value = Value::shared_object(attributes.chain(blocks));
        mark_deprecated(value, block.deprecated.is_some())
    }

    /// The value that the calling module passes to a variable, if the validator has already evaluated that variable.
    pub(super) fn argument_value(&self, name: &Arc<str>) -> Option<Value> {
        self.validator.arguments.get(self.path)?.get(name).cloned()
    }

    pub(super) fn validating(self, name: &'t Arc<str>) -> Self {
        Self {
            validated_variable: Some(name),
            ..self
        }
    }

    /// A data source in a `check` block can be referenced only from that block.
    fn check_visibility(&self, reference: &Reference<'_>, resource: &Resource) -> Option<Diag> {
        if resource.mode != Mode::Data {
            return None;
        }
        let check_block = self.member.module.resources.get(resource)?.check.as_ref()?;
        if self.check_block == Some(check_block) {
            return None;
        }

        let detail = format!(
            "{resource} is declared in check {check_block:?} and can only be used inside that block."
        );
        Some(Diag::error("Reference to scoped resource", detail).at(reference.span))
    }

    /// The placeholder value of a module call: an object with an unknown value for each output. With `count` or
    /// `for_each`, it is an unknown list or map of such objects.
    fn module_value(&self, name: &Arc<str>) -> Value {
        let child = self.validator.tree.members.get(&self.path.child(name.clone()));
        let (Some(call), Some(child)) = (self.member.module.calls.get(name), child) else {
            return Value::dynamic();
        };

        let outputs = &child.module.outputs;
        let instance = Value::shared_object(outputs.iter().map(|(name, output)| {
            let is_deprecated = output.deprecated.is_some() && self.dialect() == Dialect::Terraform;
            let value = Value::unknown(output.ty.without_optional());
            (name, mark_deprecated(value, is_deprecated))
        }));

        let collection = match (&call.count, &call.for_each) {
            (None, None) => return instance,
            (Some(_), _) => Type::list,
            (None, Some(_)) => Type::map,
        };
        let ty = instance.ty();
        // If some outputs declare a type and a part of the object's type is still `any`, the whole type is unknown.
        if ty.has_dynamic() && outputs.values().any(|output| output.ty != Type::Dynamic) {
            return Value::dynamic();
        }
        Value::unknown(collection(ty))
    }

    /// Checks the attributes and indexes of a reference against the resource's schema.
    fn check_steps(&self, reference: &Reference<'_>, resource: &Resource) -> Diags {
        let Some(config) = self.member.module.resources.get(resource) else {
            return Diags::new();
        };
        let Some(schemas) = self.validator.schemas.get(&config.provider_config.provider) else {
            return Diags::new();
        };

        match schema_of(schemas, resource) {
            Some(schema) => reference_errors::steps(reference.remaining, &schema.block),
            None => {
                let detail = format!("The provider has no resource type {:?}.", &*resource.kind);
                Diag::error("Invalid resource type", detail)
                    .at(reference.span)
                    .into()
            }
        }
    }

    /// Checks the entries of `depends_on`. `errors` are those that decoding found for its malformed entries.
    ///
    /// An entry such as `aws_vpc.a.id`, which names an attribute and not a whole object, is malformed too. Every
    /// malformed entry is reported. The other entries are looked up in source order, but only until the first error.
    pub(super) fn depends_on(&self, list: &[DependsOn], errors: &Diags) -> Diags {
        let references = list
            .iter()
            .filter_map(|entry| Reference::parse(&entry.traversal).ok()?);
        let (whole, partial): (Vec<_>, Vec<_>) =
            references.partition(|reference| reference.remaining.is_empty());

        let partial = partial.iter().filter_map(|reference| {
            let steps = reference.remaining;
            let span = steps.first()?.span().to(steps.last()?.span());
            let detail = "Delete this suffix. depends_on orders resources and modules, not their attributes.";
            Some(Diag::error("Invalid depends_on reference", detail).at(span))
        });
        let mut malformed: Vec<_> = partial.chain(errors.iter().cloned()).collect();
        malformed.sort_by_key(|error| error.subject);

        // The well-formed entries are resolved up to the first error of either kind.
        let first_malformed = malformed.first().and_then(|error| error.subject);
        let mut diags = Diags::new();
        for reference in whole {
            if diags.has_errors() || first_malformed.is_some_and(|span| span < reference.span) {
                break;
            }
            diags.extend(self.check(&reference));
            if !diags.has_errors() {
                diags.take(self.lookup(&reference));
            }
        }
        diags.extend(malformed);
        diags
    }
}

fn mark_deprecated(value: Value, is_deprecated: bool) -> Value {
    if is_deprecated {
        value.with_marks(Marks::DEPRECATED)
    } else {
        value
    }
}

impl Scope for StaticScope<'_, '_> {
    fn check(&self, reference: &Reference<'_>) -> Diags {
        if self.caller.is_some() && matches!(reference.subject, Subject::Caller) {
            return Diags::new();
        }

        let mut diags = check_reference(&self.member.module, reference);
        if let Subject::Resource(resource) = &reference.subject
            && let Some(diag) = self.check_visibility(reference, resource)
        {
            diags.push(diag);
            return diags;
        }

        match (&reference.subject, self.self_resource) {
            (Subject::Resource(resource), _) => diags.extend(self.check_steps(reference, resource)),
            (Subject::SelfRef, Some(self_resource)) => {
                diags.extend(self.check_steps(reference, self_resource))
            }
            (Subject::SelfRef, None) => diags.push(reference_errors::invalid_self(reference)),
            _ => {}
        }
        diags
    }

    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        let module = &self.member.module;
        match &reference.subject {
            Subject::Var(name)
                if self.validated_variable == Some(name)
                    && let Some(value) = self.argument_value(name) =>
            {
                Ok(value)
            }
            Subject::Var(name) => match module.variables.get(name) {
                Some(variable) => Ok(variable.marked(Value::unknown(variable.ty.without_optional()))),
                None => Err(undeclared_variable(module, reference, name)),
            },
            Subject::Local(name) if !module.locals.contains_key(name) => {
                Err(undeclared_local(module, reference, name))
            }
            Subject::Local(name) => {
                let locals = self.validator.locals.get(self.path);
                let value = locals.and_then(|locals| locals.get(name)).cloned();
                Ok(value.unwrap_or_else(Value::dynamic))
            }
            Subject::Path(name) => match &**name {
                "module" => Ok(Value::string(&*self.member.folder)),
                "root" => Ok(Value::string(".")),
                "cwd" if let Ok(cwd) = self.validator.caps.original_cwd() => Ok(Value::string(cwd)),
                "cwd" => Ok(Value::unknown(Type::String)),
                _ => Err(reference_errors::path(reference, name).into()),
            },
            Subject::Terraform(name) => match &**name {
                "workspace" => Ok(Value::unknown(Type::String)),
                "applying" => Ok(Value::unknown(Type::Bool).with_marks(Marks::EPHEMERAL)),
                _ => Err(reference_errors::terraform(reference, name).into()),
            },
            Subject::Each(name) => {
                let is_available = matches!(self.repetition, Repetition::ForEach | Repetition::Unknown);
                let unknown = || (Value::unknown(Type::String), Value::dynamic());
                let (key, value) = self.each.clone().unwrap_or_else(unknown);
                match reference_errors::each(reference, name, is_available) {
                    Some(diag) => Err(diag.into()),
                    None if &**name == "key" => Ok(key),
                    None => Ok(value),
                }
            }
            Subject::Count(name) => {
                let is_available = matches!(self.repetition, Repetition::Count | Repetition::Unknown);
                match reference_errors::count(reference, name, is_available) {
                    Some(diag) => Err(diag.into()),
                    None => Ok(Value::unknown(Type::Number)),
                }
            }
            Subject::Module { call, .. } => Ok(self.module_value(call)),
            Subject::Resource(resource) => Ok(self.resource_value(resource)),
            Subject::SelfRef if let Some(resource) = self.self_resource => Ok(self.resource_value(resource)),
            Subject::Caller if let Some(ty) = &self.caller => Ok(Value::unknown(ty.clone())),
            Subject::SelfRef | Subject::List { .. } | Subject::Caller | Subject::Action { .. } => {
                Ok(Value::dynamic())
            }
        }
    }

    fn caps(&self) -> &dyn FunctionContext {
        self.validator.caps
    }

    fn dialect(&self) -> Dialect {
        self.member.module.dialect
    }

    fn is_early(&self) -> bool {
        true
    }

    fn provider(&self, local: &str) -> Option<(Provider, Arc<ProviderSchema>)> {
        self.member
            .module
            .function_provider(local, &self.validator.schemas)
    }
}
