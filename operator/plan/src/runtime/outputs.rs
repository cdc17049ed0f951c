//! Evaluates outputs, and compares root outputs with the state.
//!
//! Behavior reference: Terraform `internal/terraform/node_output.go`.

use std::sync::Arc;

use ashlar_addr::Module as ModuleAddr;
use ashlar_diag::{Diag, Diags, Severity};
use ashlar_eval::evaluate;
use ashlar_state::OutputState;
use ashlar_value::{Data, Mark, Number, Type, Value, convert, ops};

use crate::{
    graph::node::Node,
    model::{Action, Check, OutputChange},
    planner::walk::PlanWalk,
    runtime::{
        engine::lock,
        instance::conditions,
        module_nodes::{checked_address, in_each, seen_outside},
        values::ModuleValues,
    },
};

/// Plans an output of the root module, or evaluates one of a called module for who calls it.
pub(crate) fn visit(walk: &PlanWalk<'_, '_>, module: &ModuleAddr, name: &Arc<str>) -> Result<Diags, Diags> {
    // What would come of a preview is no value to hand out: the state keeps the one it has.
    let is_deferred = lock(&walk.engine.deferrals).covers(&Node::Output(module.clone(), name.clone()));
    in_each(&walk.engine.values.known_instances(module), |instance| {
        let (check, result) = judge(instance, name, None, walk.engine.failed_condition());
        let mut found = lock(&walk.found);
        if let Some(check) = check {
            found
                .checks
                .insert(checked_address(&instance.address, "output", name), check);
        }
        let (value, sensitive, diags) = match result {
            Ok(Evaluated {
                value,
                sensitive,
                diags,
            }) => (value, sensitive, diags),
            Err(diags) => return diags,
        };
        if module.is_root() {
            if !is_deferred {
                let change = compare(walk.state.outputs.get(name), value, sensitive);
                found.outputs.insert(name.clone(), change);
            }
        } else {
            let declared = instance.module().outputs.get(name);
            if !value.is_null() && declared.is_some_and(|output| !output.ephemeral) {
                let all = found.module_outputs.entry(instance.address.clone());
                all.or_default().insert(name.clone());
            }
            instance.set_output(name, value);
        }
        diags
    })
}

/// An evaluated output.
pub struct Evaluated {
    /// The value. It is unmarked for a root output, so that it can be stored.
    pub value: Value,
    /// Whether the output is declared as sensitive.
    pub sensitive: bool,
    /// Warnings.
    pub diags: Diags,
}

/// Checks an output's preconditions and, unless they cause an error, evaluates it. Apply may supply the `known` value
/// from the plan. `severity` applies to failed preconditions.
pub fn judge(
    module: &ModuleValues<'_>,
    name: &Arc<str>,
    known: Option<&Value>,
    failed: Severity,
) -> (Option<Check>, Result<Evaluated, Diags>) {
    let Some(output) = module.module().outputs.get(name) else {
        let detail = format!("Output {name:?} is not declared.");
        let fault = Diag::error("Reference to undeclared output value", detail);
        return (None, Err(fault.into()));
    };
    let mut check = None;
    let mut diags = Diags::new();
    if !output.preconditions.is_empty() {
        let summary = "Module output value precondition failed";
        let (found, remarks) = conditions::check(&output.preconditions, &module.scope(), summary, failed);
        check = Some(found);
        diags.extend(remarks);
    }
    if diags.has_errors() {
        return (check, Err(diags));
    }
    let result = match known {
        Some(value) => Ok(value.clone()),
        None => evaluate_output(module, name, output, &mut diags),
    };
    if let Ok(value) = &result
        && module.address.is_root()
    {
        let block = crate::runtime::limits::BlockRef {
            name: &format_args!("output.{name}"),
            span: output.value.span,
        };
        diags.take(module.charge_planned(block, value.expanded_size_with_type()));
    }
    let result = match result {
        Ok(_) if diags.has_errors() => Err(diags),
        Ok(value) => Ok(Evaluated {
            value,
            sensitive: output.sensitive,
            diags,
        }),
        Err(faults) => {
            diags.extend(faults);
            Err(diags)
        }
    };
    (check, result)
}

fn evaluate_output(
    module: &ModuleValues<'_>,
    name: &str,
    output: &ashlar_config::Output,
    diags: &mut Diags,
) -> Result<Value, Diags> {
    let (value, remarks) = evaluate(&output.value, &module.scope());
    if remarks.has_errors() {
        return Err(remarks);
    }
    diags.extend(remarks);
    let value = output
        .defaults
        .as_ref()
        .map_or_else(|| value.clone(), |defaults| defaults.apply(&value));
    let value = convert(&value, &output.ty).map_err(|fault| {
        let place = if fault.path.is_root() {
            String::new()
        } else {
            format!(" at {}", fault.path)
        };
        let detail = format!(
            "The value of output {name:?} does not match its declared type{place}: {}.",
            fault.message
        );
        Diags::from(Diag::error("Invalid output value", detail).at(output.value.span))
    })?;
    let marks = value.marks_deep();
    let is_root = module.address.is_root();
    if is_root && marks.contains(Mark::Sensitive) && !output.sensitive {
        let detail = format!("Output {name:?} contains sensitive data. Add sensitive = true to export it.");
        return Err(Diag::error("Output refers to sensitive values", detail)
            .at(output.header)
            .into());
    }
    if marks.contains(Mark::Ephemeral) && (is_root || !output.ephemeral) {
        let detail = format!(
            "Output {name:?} contains an ephemeral value. Use a non-ephemeral value or, in a child \
             module, add ephemeral = true."
        );
        return Err(Diag::error("Ephemeral value not allowed", detail)
            .at(output.value.span)
            .into());
    }
    Ok(if is_root {
        without_negative_zero(value.unmark_deep().0)
    } else {
        seen_outside(output, value)
    })
}

/// Terraform's plan format does not distinguish negative zero from zero.
fn without_negative_zero(value: Value) -> Value {
    let is_one = |value: &Value| value.as_number().is_some_and(Number::is_negative_zero);
    let mut found = false;
    value.walk(&mut |_, part| {
        found |= is_one(part);
        !found
    });
    if !found {
        return value;
    }
    let changed = value
        .transform::<ops::OpError>(&mut |_, part| Ok(if is_one(&part) { Value::number(0) } else { part }));
    changed.unwrap_or(value)
}

fn compare(before: Option<&OutputState>, after: Value, sensitive: bool) -> OutputChange {
    let was_sensitive = before.is_some_and(|before| before.sensitive);
    let action = match before {
        // The state does not store a null output, even a sensitive one.
        _ if after.is_null() && before.is_none_or(|before| before.value.is_null()) => Action::NoOp,
        None => Action::Create,
        Some(before) => {
            let same = after.is_wholly_known()
                && matches!(ops::equal(&before.value, &after).data(), Data::Bool(true));
            if same && was_sensitive == sensitive {
                Action::NoOp
            } else {
                Action::Update
            }
        }
    };
    let before = before.map_or_else(|| Value::null(Type::Dynamic), |before| before.value.clone());
    OutputChange {
        action,
        before,
        after,
        sensitive: (was_sensitive, sensitive),
    }
}

/// The change that deletes a root output.
pub fn removal(before: &OutputState) -> OutputChange {
    OutputChange {
        action: Action::Delete,
        before: before.value.clone(),
        after: Value::null(Type::Dynamic),
        sensitive: (before.sensitive, before.sensitive),
    }
}
