//! Evaluates the nodes that need no provider: module calls, variables, validations and local values. Each function
//! covers all instances of the module.
//!
//! Behavior reference: Terraform `node_module_expand.go`, `node_module_variable.go`, `node_variable_validation.go`,
//! `node_local.go`.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::Arc,
};

use ashlar_addr::{Module as ModuleAddr, ModuleInstance, ResourceInstance};
use ashlar_config::Tree;
use ashlar_diag::{Diags, Severity, Span};
use ashlar_eval::{CheckRule, Given, Scope, evaluate};
use ashlar_value::Value;

use crate::{
    graph::node::Node,
    model::{Check, CheckStatus, parse_check_address},
    runtime::{
        expand::expand_call,
        values::{ModuleValues, Values},
    },
};

/// Runs `work` in every module instance and collects the diagnostics. Fails if any is an error.
pub(crate) fn in_each<'v, 'a: 'v>(
    instances: impl IntoIterator<Item = &'v Arc<ModuleValues<'a>>>,
    mut work: impl FnMut(&Arc<ModuleValues<'a>>) -> Diags,
) -> Result<Diags, Diags> {
    let mut diags = Diags::new();
    for instance in instances {
        diags.extend(work(instance));
    }
    if diags.has_errors() { Err(diags) } else { Ok(diags) }
}

/// Creates the instances of a child module. With `may_defer`, one placeholder represents unknown instances.
pub fn call<'a>(tree: &Tree, values: &Values<'a>, module: &ModuleAddr, defers: bool) -> Result<Diags, Diags> {
    let Some((parent, call)) = tree.call(module) else {
        return Ok(Diags::new());
    };
    let mut expansions = Vec::new();
    let told = in_each(&*values.instances(&parent), |caller| {
        let charged = expand_call(call, caller, defers).and_then(|expansion| {
            if let Some(called) = tree.members.get(module) {
                caller.charge_modules(&called.module, &expansion, call.header)?;
            }
            Ok(expansion)
        });
        match charged {
            Ok(expansion) => {
                expansions.push((caller.clone(), expansion));
                Diags::new()
            }
            Err(diags) => diags,
        }
    })?;
    values.expand(module, expansions);
    Ok(told)
}

/// The parent of a module instance.
fn caller<'a>(values: &Values<'a>, module: &ModuleValues<'a>) -> Option<Arc<ModuleValues<'a>>> {
    let (_, parent) = module.address.0.split_last()?;
    values.instance(&ModuleInstance(parent.into()))
}

/// Evaluates a variable of a child module from the argument in its call.
pub fn variable<'a>(
    tree: &Tree,
    values: &Values<'a>,
    module: &ModuleAddr,
    name: &Arc<str>,
) -> Result<Diags, Diags> {
    let arguments = tree.arguments(module);
    let expr = arguments.get(name).copied();
    // The last argument and its converted value, which instances with the same argument share.
    let mut last: Option<(Value, Value)> = None;
    in_each(&*values.instances(module), |instance| {
        let mut diags = Diags::new();
        let (Some(variable), Some(caller)) =
            (instance.module().variables.get(name), caller(values, instance))
        else {
            return diags;
        };
        let given = expr.map(|expr| {
            let scope = caller.instance_scope(instance.repetition.clone(), None);
            let (value, faults) = evaluate(expr, &scope);
            diags.extend(faults);
            Given {
                value,
                place: Some(expr.span),
            }
        });
        if !diags.has_errors() {
            let argument = given
                .as_ref()
                .map_or_else(Value::dynamic, |given| given.value.clone());
            if let Some((_, value)) = last.as_ref().filter(|(last, _)| last.is_identical(&argument)) {
                instance.set_variable(name, value.clone());
                return diags;
            }
            let _timer = caller
                .scope()
                .caps()
                .budget()
                .map(ashlar_funcs::Budget::start_timer);
            let (value, faults) = variable.value(given.as_ref());
            diags.extend(faults);
            // Type conversion copies the argument.
            let span = expr.map_or(variable.declared, |expr| expr.span);
            diags.take(caller.charge_memory(value.own_size(), span));
            let value = variable.marked(value);
            last = diags.is_empty().then(|| (argument, value.clone()));
            instance.set_variable(name, value);
        }
        diags
    })
}

/// Checks a variable's validation rules, and passes each instance's result to `on_check`. Unknown conditions are
/// checked again during apply. `value_spans` locates the values of root variables.
pub fn validation<'a>(
    tree: &Tree,
    values: &Values<'a>,
    module: &ModuleAddr,
    name: &Arc<str>,
    places: &BTreeMap<Arc<str>, Span>,
    mut note: impl FnMut(String, Check),
) -> Result<Diags, Diags> {
    let given = if module.is_root() {
        places.get(name).copied()
    } else {
        tree.arguments(module).get(name).map(|expr| expr.span)
    };
    in_each(&values.known_instances(module), |instance| {
        let mut diags = Diags::new();
        let Some(variable) = instance.module().variables.get(name) else {
            return diags;
        };
        let place = given.unwrap_or(variable.declared);
        let mut check = Check::of(CheckStatus::Pass);
        for rule in &variable.validations {
            let told = rule.validate_variable(&instance.scope(), place);
            check = check.and(judged(rule, &told, &instance.scope()));
            diags.extend(told);
        }
        note(checked_address(&instance.address, "var", name), check);
        diags
    })
}

/// Derives the result of a validation rule from its diagnostics.
fn judged(rule: &CheckRule, told: &Diags, scope: &dyn Scope) -> Check {
    let mut check = Check::of(CheckStatus::Pass);
    let mut errors = told.iter().filter(|diag| diag.severity == Severity::Error);
    // An error message that cannot be displayed causes an additional error.
    let invalid = errors
        .clone()
        .find(|diag| diag.summary == CheckRule::INVALID_VALUE);
    match (invalid, errors.next()) {
        (Some(fault), _) => {
            check.status = CheckStatus::Fail;
            check.problems.push(fault.detail.to_string());
        }
        (None, _) if !evaluate(&rule.condition, scope).0.is_known() => check.status = CheckStatus::Unknown,
        (None, Some(_)) => check.status = CheckStatus::Error,
        (None, None) => {}
    }
    check
}

/// Formats the address of a checked output, variable or `check` block: `[MODULE.]KEYWORD.NAME`.
pub fn checked_address(module: &impl fmt::Display, word: &str, name: &str) -> String {
    let module = module.to_string();
    let dot = if module.is_empty() { "" } else { "." };
    format!("{module}{dot}{word}.{name}")
}

/// Adds a result for each declaration that has conditions but no checked instances.
pub(crate) fn add_vacant(
    tree: &Tree,
    status: impl Fn(&Node) -> CheckStatus,
    checks: &mut BTreeMap<String, Check>,
) {
    let mut found: BTreeSet<String> = BTreeSet::new();
    for address in checks.keys() {
        found.insert(
            match (parse_check_address(address), address.parse::<ResourceInstance>()) {
                (Some((module, word, name)), _) => checked_address(&module.config(), word, name),
                (None, Ok(instance)) => instance.resource.config().to_string(),
                (None, Err(_)) => address.clone(),
            },
        );
    }
    for (path, member) in &tree.members {
        let module = &member.module;
        let with_rules = |rules: &[CheckRule]| !rules.is_empty();
        let resources = module
            .resources
            .iter()
            .filter(|(_, config)| config.has_conditions())
            .map(|(resource, _)| resource.within_config(path.clone()))
            .map(|resource| (resource.to_string(), Node::Resource(resource)));
        let outputs = module
            .outputs
            .iter()
            .filter(|(_, output)| with_rules(&output.preconditions))
            .map(|(name, _)| {
                (
                    checked_address(path, "output", name),
                    Node::Output(path.clone(), name.clone()),
                )
            });
        let variables = module
            .variables
            .iter()
            .filter(|(_, variable)| with_rules(&variable.validations))
            .map(|(name, _)| {
                (
                    checked_address(path, "var", name),
                    Node::Validation(path.clone(), name.clone()),
                )
            });
        let blocks = module.checks.keys().map(|name| {
            (
                checked_address(path, "check", name),
                Node::Check(path.clone(), name.clone()),
            )
        });
        for (address, node) in resources.chain(outputs).chain(variables).chain(blocks) {
            if !found.contains(&address) {
                let vacant = true;
                checks.insert(
                    address,
                    Check {
                        vacant,
                        ..Check::of(status(&node))
                    },
                );
            }
        }
    }
}

/// Evaluates a local value.
pub fn local(values: &Values<'_>, module: &ModuleAddr, name: &Arc<str>) -> Result<Diags, Diags> {
    in_each(&*values.instances(module), |instance| {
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
pub(crate) fn seen_outside(output: &ashlar_config::Output, value: Value) -> Value {
    let mut marks = ashlar_value::Marks::NONE;
    if output.sensitive {
        marks = marks.union(ashlar_value::Marks::SENSITIVE);
    }
    if output.ephemeral {
        marks = marks.union(ashlar_value::Marks::EPHEMERAL);
    }
    value.with_marks(marks)
}
