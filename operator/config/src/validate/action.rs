//! Validates `action` blocks and the triggers that refer to them.
//!
//! Behavior reference: Terraform `node_action_validate.go`, `transform_config.go`.

use std::sync::Arc;

use ashlar_addr::Module as ModuleAddr;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, decode_block, references, suggest};

use super::Outcome;
use super::ValidationRequest;
use super::ValidationTarget;
use super::Validator;
use super::missing_schema;
use super::repetition::check_repetition;
use super::resource::check_ephemeral_values;
use super::scope::{Repetition, StaticScope};
use crate::model::{Lifecycle, LoadedModule, Module};

impl<'t> Validator<'t> {
    pub(super) fn action(
        &self,
        path: &'t ModuleAddr,
        member: &'t LoadedModule,
        key: &'t (Arc<str>, Arc<str>),
    ) -> Outcome<'t> {
        let Some(action) = member.module.actions.get(key) else {
            return Outcome::default();
        };
        let scope = StaticScope::new(self, path, member);
        let mut diags = check_repetition(action.count.as_ref(), action.for_each.as_ref(), &scope);
        let provider = &action.provider_config.provider;
        let Some(schemas) = self.schemas.get(provider) else {
            diags.push(missing_schema(provider).at(action.kind));
            return diags.into();
        };
        let Some(schema) = schemas.actions.get(&key.0) else {
            let suggestion = suggest(&key.0, schemas.actions.keys().map(|name| &**name));
            let hint =
                suggestion.map_or_else(String::new, |suggestion| format!(" Did you mean {suggestion:?}?"));
            let detail = format!(
                "Provider {} does not support the action type {:?}.{hint}",
                provider.for_display(),
                &*key.0
            );
            diags.push(Diag::error("Invalid action type", detail).at(action.kind));
            return diags.into();
        };
        let scope = scope.with_repetition(Repetition::of(action.count.is_some(), action.for_each.is_some()));
        let (value, errors) = decode_block(&action.body, schema, &scope);
        let failed = errors.has_errors();
        diags.extend(errors);
        let value = scope.warn_deprecated_in_block(value, &action.body, schema, &mut diags);
        let address = format!("action.{}.{}", key.0, key.1);
        if !failed {
            diags.extend(check_ephemeral_values(&value, schema, &address, &action.body));
        }
        let request = (!diags.has_errors()).then(|| ValidationRequest {
            provider: &action.provider_config,
            about: ValidationTarget::Action(&key.0, address),
            body: &action.body,
            config: value.unmark_deep().0,
        });
        Outcome {
            diags,
            request,
            value: None,
        }
    }
}

/// Reports triggers that refer to undeclared actions.
pub(super) fn check_triggers(module: &Module, lifecycle: &Lifecycle) -> Diags {
    let entries = lifecycle
        .action_triggers
        .iter()
        .flat_map(|trigger| &trigger.actions);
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
