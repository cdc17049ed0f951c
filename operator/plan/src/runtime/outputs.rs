//! Evaluates outputs, and compares root outputs with the state.
//!
//! Behavior reference: Terraform `internal/terraform/node_output.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, DiagKind, Diags, Severity};
use ashlar_eval::evaluate;
use ashlar_state::OutputState;
use ashlar_value::{Mark, Number, Type, Value, convert, ops};

use super::{BlockRef, ModuleValues, instance::conditions, into_result, module_nodes::mark_output};
use crate::model::{Action, Check, OutputChange, check_address};

/// An evaluated output.
pub struct Evaluated {
    /// The value. It is unmarked for a root output, so that it can be stored.
    pub value: Value,
    /// Whether the output is declared as sensitive.
    pub sensitive: bool,
    /// Warnings.
    pub diags: Diags,
}

/// Checks an output's preconditions and, unless they cause an error, evaluates the output.
///
/// During an apply, `known` can hold the planned value, which is then used instead of evaluating the expression. A
/// failed precondition is reported with `severity`. The returned `Check` is `None` if there are no preconditions.
pub fn evaluate_output(
    module: &ModuleValues<'_>,
    name: &Arc<str>,
    known: Option<&Value>,
    severity: Severity,
) -> (Option<Check>, Result<Evaluated, Diags>) {
    let Some(output) = module.module().outputs.get(name) else {
        let detail = format!("Output {name:?} is not declared.");
        let error = Diag::error("Reference to undeclared output value", detail);
        return (None, Err(error.into()));
    };

    let mut check = None;
    let mut diags = Diags::new();
    if !output.preconditions.is_empty() {
        let summary = DiagKind::OutputPreconditionFailed.summary();
        let (result, new_diags) =
            conditions::check(&output.preconditions, &module.scope(), summary, severity);
        check = Some(result);
        let address = check_address(&module.address, "output", name);
        diags.extend(conditions::with_address(new_diags, &address));
    }
    if diags.has_errors() {
        return (check, Err(diags));
    }

    (check, finish_output(module, name, output, known, diags))
}

/// Determines the value of an output whose preconditions caused only the warnings in `diags`.
fn finish_output(
    module: &ModuleValues<'_>,
    name: &str,
    output: &ashlar_config::Output,
    known: Option<&Value>,
    mut diags: Diags,
) -> Result<Evaluated, Diags> {
    let value = match known {
        Some(value) => Ok(value.clone()),
        None => evaluate_value(module, name, output, &mut diags),
    };
    let Some(value) = diags.take(value) else {
        return Err(diags);
    };

    // Only root outputs are stored in the plan and the state.
    if module.address.is_root() {
        let block = BlockRef {
            name: &format_args!("output.{name}"),
            span: output.value.span,
        };
        diags.take(module.charge_planned(block, value.expanded_size_with_type()));
    }

    Ok(Evaluated {
        value,
        sensitive: output.sensitive,
        diags: into_result(diags)?,
    })
}

/// Evaluates the `value` argument, converts it to the declared type, and checks its marks.
fn evaluate_value(
    module: &ModuleValues<'_>,
    name: &str,
    output: &ashlar_config::Output,
    diags: &mut Diags,
) -> Result<Value, Diags> {
    let (value, new_diags) = evaluate(&output.value, &module.scope());
    diags.extend(into_result(new_diags)?);

    let value = output
        .defaults
        .as_ref()
        .map_or_else(|| value.clone(), |defaults| defaults.apply(&value));
    let value = convert(&value, &output.ty).map_err(|error| {
        let location = if error.path.is_root() {
            String::new()
        } else {
            format!(" at {}", error.path)
        };
        let detail = format!(
            "Change the value or the type argument of output {name:?}. Conversion failed{location}: {}.",
            error.message
        );
        Diags::from(Diag::error("Invalid output value", detail).at(output.value.span))
    })?;
    module.charge_copy(&value, output.value.span)?;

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

    if is_root {
        let (plain, _) = value.unmark_deep();
        Ok(without_negative_zero(plain))
    } else {
        Ok(mark_output(output, value))
    }
}

/// Replaces each negative zero with zero, because Terraform's plan format does not distinguish them.
fn without_negative_zero(value: Value) -> Value {
    let is_negative_zero = |value: &Value| value.as_number().is_some_and(Number::is_negative_zero);
    let mut found = false;
    value.walk(&mut |_, part| {
        found |= is_negative_zero(part);
        !found
    });
    if !found {
        return value;
    }

    let changed = value.transform::<ops::OpError>(&mut |_, part| {
        Ok(if is_negative_zero(&part) {
            Value::number(0)
        } else {
            part
        })
    });
    changed.unwrap_or(value)
}

/// The change from the stored value of a root output to its planned value.
pub(crate) fn compare(before: Option<&OutputState>, after: Value, sensitive: bool) -> OutputChange {
    let old = before.map_or_else(|| Value::null(Type::Dynamic), |stored| stored.value.clone());
    let was_sensitive = before.map(|stored| stored.sensitive);
    let action = match was_sensitive {
        _ if old.is_null() && after.is_null() => Action::NoOp,
        Some(flag) if flag == sensitive && ops::equal(&old, &after).as_bool() == Some(true) => Action::NoOp,
        Some(_) => Action::Update,
        None => Action::Create,
    };

    OutputChange {
        action,
        before: old,
        after,
        sensitive: (was_sensitive.unwrap_or(false), sensitive),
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

#[doc(hidden)]
pub use self::evaluate_output as judge;
