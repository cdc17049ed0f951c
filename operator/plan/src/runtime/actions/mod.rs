//! Evaluates action configurations and trigger conditions, during planning and again during apply.
//!
//! Behavior reference: Terraform `node_action.go`, `node_action_instance.go`.

mod condition;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{ActionInstance, ConfigAction, ResourceInstance};
use ashlar_config::ActionConfig;
use ashlar_diag::{Diag, Diags, Severity};
use ashlar_eval::{Scope, decode_block};
use ashlar_port::ProviderDiag;
use ashlar_value::{Mark, Marks, Value, ops::OpError, schema::Block};

use super::{
    BlockRef, Engine, Expansion, ModuleValues,
    expand::{RepetitionArguments, expand_block},
    into_result,
    module_nodes::for_each_instance,
};
use crate::{graph::Node, objchange::mark_sensitive};

pub use condition::condition_holds;

/// Expands an action in each instance of its module, and evaluates the configuration of each action instance.
pub fn evaluate(engine: &Engine<'_>, action: &ConfigAction) -> Result<Diags, Diags> {
    evaluate_in(engine, action, &engine.values.instances(&action.module))
}

/// Like [`evaluate`], for the given module instances.
pub(crate) fn evaluate_in(
    engine: &Engine<'_>,
    action: &ConfigAction,
    modules: &[Arc<ModuleValues<'_>>],
) -> Result<Diags, Diags> {
    let Some(config) = engine.tree.action(action) else {
        return Ok(Diags::new());
    };
    let schema = schema(engine, action, config)?;

    for_each_instance(modules, |module| {
        let name = std::fmt::from_fn(|f| write!(f, "action.{}.{}", action.kind, action.name));
        let block = BlockRef {
            name: &name,
            span: config.header,
        };
        let arguments = RepetitionArguments {
            count: config.count.as_ref(),
            for_each: config.for_each.as_ref(),
            enabled: None,
        };
        let expansion = match expand_block(block, arguments, module, engine.may_defer) {
            Ok(Expansion::Unknown) => {
                // An action with unknown instances is deferred. The exception is an action in a *placeholder*, which
                // represents module instances that are not yet known. Nothing can trigger the action there.
                if !module.address.is_placeholder() {
                    engine.deferrals.lock().defer_node(&Node::Action(action.clone()));
                }
                return Diags::new();
            }
            Ok(expansion) => expansion,
            Err(diags) => return diags,
        };

        let mut diags = Diags::new();
        let mut values = BTreeMap::new();
        for key in expansion.keys() {
            let address = ActionInstance {
                module: module.address.clone(),
                kind: action.kind.clone(),
                name: action.name.clone(),
                key,
            };
            let scope = module
                .instance_scope(expansion.repetition(&address.key), None)
                .with_caller(Value::dynamic());
            let (value, config_diags) = evaluate_config(config, schema, &scope, &address.to_string());
            engine.report_arguments(schema, &value);
            diags.take(module.charge_planned(block, value.weight()));
            values.insert(address.key, value);
            diags.extend(config_diags);
        }

        if !diags.has_errors() {
            module.set_action(&action.kind, &action.name, expansion, values);
        }
        diags
    })
}

/// The configuration of an evaluated action instance for `caller`, the resource instance that triggers it. Expressions
/// read `object` under the name `caller`. Returns `None` if the action instance does not exist.
pub fn config_for_caller(
    engine: &Engine<'_>,
    module: &ModuleValues<'_>,
    action: &ActionInstance,
    caller: &ResourceInstance,
    object: &Value,
) -> Result<Option<Value>, Diags> {
    let expansion = module.action_expansion(&action.kind, &action.name);
    let (Some(expansion), Some(config), Some(resource)) = (
        expansion.filter(|expansion| expansion.contains(&action.key)),
        engine.tree.action(&action.config()),
        engine.tree.resource(&caller.resource.config()),
    ) else {
        return Ok(None);
    };

    let schema = schema(engine, &action.config(), config)?;
    if !config.uses_caller(schema) {
        let instances = module.action(&action.kind, &action.name);
        return Ok(instances
            .and_then(|instances| instances.get(&action.key))
            .cloned());
    }

    let object_schema =
        engine.resource_schema(&resource.provider_config.provider, &caller.resource.resource)?;
    let scope = module
        .instance_scope(expansion.repetition(&action.key), None)
        .with_caller(mark_sensitive(&object_schema.block, object.clone()));
    let (value, diags) = evaluate_config(config, schema, &scope, &action.to_string());
    engine.report_arguments(schema, &value);
    // Only errors are reported. Warnings are discarded.
    into_result(diags.map(|diag| diag.or_address(caller)))?;

    let name = format!("action.{}.{}", action.kind, action.name);
    let block = BlockRef {
        name: &name,
        span: config.header,
    };
    module.charge_planned(block, value.weight())?;
    Ok(Some(value))
}

/// Evaluates the `config` block of one instance. The value is null if there is no such block.
fn evaluate_config(config: &ActionConfig, schema: &Block, scope: &dyn Scope, name: &str) -> (Value, Diags) {
    if config.open.is_none() {
        return (Value::null(schema.ty()), Diags::new());
    }

    let (value, mut diags) = decode_block(&config.body, schema, scope);
    if !diags.has_errors() {
        diags.extend(ashlar_config::check_ephemeral_values(
            &value,
            schema,
            name,
            &config.body,
        ));
    }
    (value, diags)
}

/// The schema of an action's configuration.
pub fn schema<'a>(
    engine: &Engine<'a>,
    action: &ConfigAction,
    config: &ActionConfig,
) -> Result<&'a Block, Diags> {
    let provider = &config.provider_config.provider;
    let provider_schema = engine.schemas.get(provider);
    let schema = provider_schema.and_then(|schemas| schemas.actions.get(&action.kind));
    schema.ok_or_else(|| {
        let detail = format!(
            "No action named {:?} appears in the schema of {}. Check the spelling and the provider version.",
            &*action.kind,
            provider.for_display()
        );
        Diag::error("Invalid action type", detail).at(config.kind).into()
    })
}

/// Replaces ephemeral values with null, because a plan must never store them.
pub fn without_ephemeral(value: &Value) -> Value {
    if !value.marks_deep().contains(Mark::Ephemeral) {
        return value.clone();
    }

    let stripped = value.transform::<OpError>(&mut |_, part| {
        let marks = part.marks();
        Ok(if marks.contains(Mark::Ephemeral) {
            Value::null(part.ty()).with_marks(marks.without(Mark::Ephemeral))
        } else {
            part
        })
    });
    // If the ephemeral parts cannot be removed, discard the whole value.
    stripped.unwrap_or_else(|_| Value::null(value.ty()).with_marks(Marks::SENSITIVE))
}

/// Merges a provider's diagnostics about an action into one, as Terraform does. Its summary is `error_summary` if any
/// of them is an error.
pub fn merge_diagnostics(
    diags: &[ProviderDiag],
    error_summary: &'static str,
    warning_summary: &'static str,
) -> Option<Diag> {
    let lines: Vec<String> = diags
        .iter()
        .map(|diag| match &*diag.detail {
            "" => diag.summary.clone(),
            detail => format!("{}: {detail}", diag.summary),
        })
        .collect();

    let has_errors = diags.iter().any(|diag| diag.severity == Severity::Error);
    match lines.as_slice() {
        [] => None,
        lines if has_errors => Some(Diag::error(error_summary, lines.join("\n"))),
        lines => Some(Diag::warning(warning_summary, lines.join("\n"))),
    }
}

#[doc(hidden)]
pub use self::{condition_holds as holds, merge_diagnostics as told};
