//! The condition of an `action_trigger` block.

use ashlar_config::TriggerEvent;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, references};
use ashlar_syntax::Expr;
use ashlar_value::Type;

use crate::runtime::{Argument, Defect, ModuleValues, Repetition, Rule};

const RULES: &[Rule] = &[
    (Defect::Inconvertible, "The condition must be true or false: {}."),
    (Defect::Null, "The condition is null; it must be true or false."),
    (
        Defect::Unknown,
        "The condition depends on values that are unknown until apply, so Ashlar cannot plan the action. \
         Use a value that is known during planning.",
    ),
];

/// Evaluates the condition for one instance of the triggering resource.
pub fn condition_holds(
    condition: &Expr,
    events: &[TriggerEvent],
    module: &ModuleValues<'_>,
    repetition: Repetition,
) -> Result<bool, Diags> {
    let (used, diags) = references(condition);
    if diags.has_errors() {
        return Err(diags);
    }
    let unavailable = used
        .iter()
        .find_map(|used| unavailable_error(&used.subject, events));
    if let Some(error) = unavailable {
        return Err(error.at(condition.span).into());
    }

    let scope = module.instance_scope(repetition, None);
    let argument = Argument::evaluate(condition, &scope, Some(&Type::Bool))?;
    let error = match argument.violation(RULES) {
        None => return Ok(argument.is_true()),
        Some((Defect::Inconvertible, detail)) => Diag::error("Incorrect value type", detail),
        Some((_, detail)) => Diag::error("Condition must be known", detail),
    };
    Err(error.at(condition.span).into())
}

/// The error for a symbol that has no value at one of the events.
fn unavailable_error(subject: &Subject, events: &[TriggerEvent]) -> Option<Diag> {
    let only_after = |symbols: &str| {
        let detail = format!("The condition of an action_trigger with a before event cannot use {symbols}.");
        events.iter().any(|event| event.is_before()).then_some(detail)
    };
    let (name, detail) = match subject {
        Subject::Count(_) => ("Count", only_after("count.index")?),
        Subject::Each(_) => ("Each", only_after("each.key or each.value")?),
        Subject::SelfRef => (
            "Self",
            "An action_trigger condition cannot use self. Refer to the resource by name.".to_owned(),
        ),
        _ => return None,
    };
    Some(Diag::error(format!("{name} reference not allowed"), detail))
}
