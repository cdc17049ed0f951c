//! Validates `action` blocks and the triggers that refer to them.
//!
//! Behavior reference: Terraform `node_action_validate.go`, `transform_config.go`.

use std::sync::Arc;

use ashlar_addr::Provider;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, references, suggest};
use ashlar_value::{Type, schema::Block};

use super::scope::{Repetition, StaticScope};
use super::{NodeOutcome, ValidationRequest, ValidationTarget, Validator, missing_schema};
use super::{repetition::check_repetition, resource::check_ephemeral_values};
use crate::model::{ActionTrigger, Lifecycle, Module};

impl<'t> Validator<'t> {
    /// Validates the action with the type and name in `key`, and prepares the request for its provider.
    pub(super) fn action(
        &self,
        key: &'t (Arc<str>, Arc<str>),
        scope: StaticScope<'_, 't>,
    ) -> Option<NodeOutcome<'t>> {
        let action = scope.member.module.actions.get(key)?;
        let (kind, name) = key;
        let provider = &action.provider_config;
        let body = &action.body;

        let mut diags = check_repetition(action.count.as_ref(), action.for_each.as_ref(), &scope);
        let scope = scope.with_repetition(Repetition::of(action.count.as_ref(), action.for_each.as_ref()));

        let schema = self
            .action_schema(&provider.provider, kind)
            .map_err(|error| error.at(action.kind).into());
        let request = diags.take(schema).and_then(|schema| {
            let mut caller_types = Vec::new();
            if action.uses_caller(schema) {
                caller_types = self.caller_types(&scope.member.module, key);
            }

            // `caller` is the resource that triggers the action, so the configuration must be valid for the type of
            // every such resource. Only one type's diagnostics are reported: those of the first type that fails, or
            // those of the first type if none fails.
            let with_caller = |ty: &Type| scope.clone().with_caller(ty.clone());
            let invalid = caller_types
                .iter()
                .find(|ty| with_caller(ty).decode(body, schema, &mut Diags::new()).is_none());
            let scope = match invalid.or(caller_types.first()) {
                Some(ty) => with_caller(ty),
                None => scope.clone(),
            };

            let value = scope.decode(body, schema, &mut diags)?;
            let address = format!("action.{kind}.{name}");
            diags.extend(check_ephemeral_values(&value, schema, &address, body));
            Some(ValidationRequest {
                provider,
                about: ValidationTarget::Action(kind, address),
                body,
                config: value.unmark_deep().0,
            })
        });

        Some(NodeOutcome {
            request,
            ..diags.into()
        })
    }

    /// The distinct object types of the resources that trigger an action.
    fn caller_types(&self, module: &Module, action: &(Arc<str>, Arc<str>)) -> Vec<Type> {
        let mut types = Vec::new();
        for (resource, config) in &module.resources {
            let triggers = config.lifecycle.action_triggers.iter();
            let mut triggered = triggers.flat_map(ActionTrigger::action_names);
            if !triggered.any(|name| name == *action) {
                continue;
            }

            let ty = self
                .schema(resource, config)
                .map_or(Type::Dynamic, |schema| schema.block.ty());
            if !types.contains(&ty) {
                types.push(ty);
            }
        }
        types
    }

    fn action_schema(&self, provider: &Provider, kind: &Arc<str>) -> Result<&Block, Diag> {
        let schemas = self
            .schemas
            .get(provider)
            .ok_or_else(|| missing_schema(provider))?;

        schemas.actions.get(kind).ok_or_else(|| {
            let hint = suggest(kind, schemas.actions.keys().map(|name| &**name))
                .map_or_else(String::new, |suggestion| format!(" Did you mean {suggestion:?}?"));
            let provider = provider.for_display();
            let detail = format!("No action named {kind:?} exists in the schema of {provider}.{hint}");
            Diag::error("Invalid action type", detail)
        })
    }
}

/// Reports triggers that refer to undeclared actions.
pub(super) fn check_triggers(module: &Module, lifecycle: &Lifecycle) -> Diags {
    let entries = lifecycle.action_triggers.iter().flat_map(ActionTrigger::entries);
    let mut diags = Diags::new();
    for expr in entries {
        for reference in references(expr).0 {
            if let Subject::Action { kind, name } = &reference.subject
                && !module.actions.contains_key(&(kind.clone(), name.clone()))
            {
                let detail = format!("action.{kind}.{name} is not declared in this module.");
                let summary = "action_trigger actions references non-existent action";
                diags.push(Diag::error(summary, detail).at(expr.span));
            }
        }
    }
    diags
}
