//! Evaluates the nodes that need no provider: module calls, variables, validations and local values. Each function
//! covers all instances of the module.
//!
//! Behavior reference: Terraform `node_module_expand.go`, `node_module_variable.go`, `node_variable_validation.go`,
//! `node_local.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Module as ModuleAddr, ModuleInstance};
use ashlar_config::Tree;
use ashlar_diag::{DiagKind, Diags, Severity, Span};
use ashlar_eval::{CheckRule, Scope, VariableInput, evaluate};
use ashlar_value::{Marks, Value};

use super::{
    ModuleValues, Values, expand::expand_call, instance::conditions::with_address, into_result, merge_results,
};
use crate::model::{Check, CheckStatus, check_address};

/// Runs `work` in every module instance and collects the diagnostics. Fails if any is an error.
pub(crate) fn for_each_instance<'v, 'a: 'v>(
    instances: impl IntoIterator<Item = &'v Arc<ModuleValues<'a>>>,
    work: impl FnMut(&Arc<ModuleValues<'a>>) -> Diags,
) -> Result<Diags, Diags> {
    into_result(instances.into_iter().flat_map(work).collect())
}

/// Creates the instances of a child module. If `may_defer` is true and the call's `count` or `for_each` is unknown, one
/// placeholder represents all of its instances.
pub fn expand_module<'a>(
    tree: &Tree,
    values: &Values<'a>,
    module: &ModuleAddr,
    may_defer: bool,
) -> Result<Diags, Diags> {
    let Some((parent, call)) = tree.call(module) else {
        return Ok(Diags::new());
    };

    let mut expansions = Vec::new();
    let warnings = merge_results(values.instances(&parent).iter().map(|caller| {
        let expansion = expand_call(call, caller, may_defer)?;
        if let Some(called) = tree.members.get(module) {
            caller.charge_modules(&called.module, &expansion, call.header)?;
        }
        expansions.push((caller.clone(), expansion));
        Ok(Diags::new())
    }))?;

    values.expand(module, expansions);
    Ok(warnings)
}

/// The parent of a module instance.
fn caller<'a>(values: &Values<'a>, module: &ModuleValues<'a>) -> Option<Arc<ModuleValues<'a>>> {
    let (_, parent) = module.address.0.split_last()?;
    values.instance(&ModuleInstance(parent.into()))
}

/// Evaluates a variable of a child module from the argument in its call.
pub fn evaluate_variable<'a>(
    tree: &Tree,
    values: &Values<'a>,
    module: &ModuleAddr,
    name: &Arc<str>,
) -> Result<Diags, Diags> {
    let arguments = tree.arguments(module);
    let expr = arguments.get(name).copied();

    // The previous instance's argument and its converted value. An instance with the same argument shares that value.
    let mut last: Option<(Value, Value)> = None;
    for_each_instance(&*values.instances(module), |instance| {
        let Some(variable) = instance.module().variables.get(name) else {
            return Diags::new();
        };
        let Some(caller) = caller(values, instance) else {
            return Diags::new();
        };

        let mut diags = Diags::new();
        let supplied = expr.map(|expr| {
            let scope = caller.instance_scope(instance.repetition.clone(), None);
            let (value, errors) = evaluate(expr, &scope);
            diags.extend(errors);
            VariableInput {
                value,
                place: Some(expr.span),
            }
        });
        if diags.has_errors() {
            return diags;
        }

        let argument = supplied
            .as_ref()
            .map_or_else(Value::dynamic, |supplied| supplied.value.clone());
        if let Some((last_argument, value)) = &last
            && last_argument.is_identical(&argument)
        {
            instance.set_variable(name, value.clone());
            return diags;
        }

        // Type conversion takes time and copies the argument. The time and the copy's memory both count towards the
        // limits of the evaluation, its *budget*.
        let budget = caller.scope().caps().budget();
        let _timer = budget.map(ashlar_funcs::Budget::start_timer);
        let (value, errors) = variable.value(supplied.as_ref());
        diags.extend(errors);
        let span = expr.map_or(variable.declared, |expr| expr.span);
        diags.take(caller.charge_copy(&value, span));

        let value = variable.marked(value);
        last = diags.is_empty().then(|| (argument, value.clone()));
        instance.set_variable(name, value);
        diags
    })
}

/// Checks a variable's validation rules, and passes each instance's result to `on_check`. Unknown conditions are
/// checked again during apply. `value_spans` locates the values of root variables.
pub fn validate_variable<'a>(
    tree: &Tree,
    values: &Values<'a>,
    module: &ModuleAddr,
    name: &Arc<str>,
    value_spans: &BTreeMap<Arc<str>, Span>,
    mut on_check: impl FnMut(String, Check),
) -> Result<Diags, Diags> {
    let supplied = if module.is_root() {
        value_spans.get(name).copied()
    } else {
        tree.arguments(module).get(name).map(|expr| expr.span)
    };

    for_each_instance(&values.known_instances(module), |instance| {
        let mut diags = Diags::new();
        let Some(variable) = instance.module().variables.get(name) else {
            return diags;
        };

        let span = supplied.unwrap_or(variable.declared);
        let mut check = Check::of(CheckStatus::Pass);
        for rule in &variable.validations {
            let new_diags = rule.validate_variable(&instance.scope(), span);
            check = check.and(validation_result(rule, &new_diags, &instance.scope()));
            diags.extend(new_diags);
        }

        let address = check_address(&instance.address, "var", name);
        let diags = with_address(diags, &address);
        on_check(address, check);
        diags
    })
}

/// Derives the result of a validation rule from its diagnostics.
fn validation_result(rule: &CheckRule, new_diags: &Diags, scope: &dyn Scope) -> Check {
    let mut errors = new_diags.iter().filter(|diag| diag.severity == Severity::Error);

    // If a rule fails and its message cannot be displayed, there is a second error about the message. The error that
    // reports the failure is therefore not always the first.
    let failure = errors
        .clone()
        .find(|diag| diag.kind() == Some(DiagKind::VariableValidationFailed));
    if let Some(failure) = failure {
        let mut check = Check::of(CheckStatus::Fail);
        check.problems.push(failure.detail.to_string());
        return check;
    }

    let (condition, _) = evaluate(&rule.condition, scope);
    if !condition.is_known() {
        Check::of(CheckStatus::Unknown)
    } else if errors.next().is_some() {
        Check::of(CheckStatus::Error)
    } else {
        Check::of(CheckStatus::Pass)
    }
}

/// Evaluates a local value.
pub fn evaluate_local(values: &Values<'_>, module: &ModuleAddr, name: &Arc<str>) -> Result<Diags, Diags> {
    for_each_instance(&*values.instances(module), |instance| {
        let Some(local) = instance.module().locals.get(name) else {
            return Diags::new();
        };
        let (value, diags) = evaluate(&local.expr, &instance.scope());
        if !diags.has_errors() {
            instance.set_local(name, value);
        }
        diags
    })
}

/// Marks the value of a child module's output as sensitive or ephemeral, as declared.
pub(crate) fn mark_output(output: &ashlar_config::Output, value: Value) -> Value {
    let mut marks = Marks::NONE;
    if output.sensitive {
        marks = marks.union(Marks::SENSITIVE);
    }
    if output.ephemeral {
        marks = marks.union(Marks::EPHEMERAL);
    }
    value.with_marks(marks)
}
