//! Determines the variable values for applying a saved plan.
//!
//! A plan does not store ephemeral variables, so they are supplied again and can differ. All other variables keep their
//! planned values.
//!
//! Behavior reference: Terraform `terraform/context_plan.go` (`ApplyTimeVariables`), `context_apply.go`
//! (`checkApplyTimeVariables`), `backend/local/backend_apply.go`.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::{Variable, VariableInput};
use ashlar_value::Value;

use super::{Input, Origin, check_undeclared};
use crate::model::Module;

/// Returns the ephemeral variables that are set during planning, and must therefore be set again during apply.
pub fn apply_time_variables(module: &Module, inputs: &BTreeMap<Arc<str>, Input>) -> BTreeSet<Arc<str>> {
    let is_set = |name: &&Arc<str>| {
        let (Some(variable), Some(input)) = (module.variables.get(*name), inputs.get(*name)) else {
            return false;
        };
        // `resolve_variables` reports any errors.
        let supplied = input.parse(variable, &mut Sources::new()).0;
        variable.ephemeral && !supplied.value.is_null()
    };
    module.variables.keys().filter(is_set).cloned().collect()
}

/// Combines the planned values with new values for the ephemeral variables in `required`. The result must not be used
/// if there are errors. `validation` blocks are not run.
pub fn variables_at_apply(
    module: &Module,
    planned: &BTreeMap<Arc<str>, Value>,
    required: &BTreeSet<Arc<str>>,
    inputs: &BTreeMap<Arc<str>, Input>,
    sources: &mut Sources,
) -> (BTreeMap<Arc<str>, Value>, Diags) {
    let undeclared = check_undeclared(module, inputs).into_iter();
    let mut diags: Diags = undeclared.filter(Diag::is_error).collect();

    let mut values = planned.clone();
    for (name, variable) in &module.variables {
        let (supplied, errors) = match inputs.get(name) {
            Some(input) => {
                let (supplied, errors) = input.parse(variable, sources);
                (Some((supplied, input)), errors)
            }
            None => (None, Diags::new()),
        };

        if !variable.ephemeral {
            let planned = planned.get(name);
            if let Some((supplied, input)) = supplied {
                diags.extend(check_unchanged(variable, planned, &supplied, input));
            }
            continue;
        }

        diags.extend(errors);
        // Null counts as unset, regardless of its origin.
        let supplied = supplied
            .map(|(supplied, _)| supplied)
            .filter(|supplied| !supplied.value.is_null());
        let was_set_in_plan = required.contains(name);
        if was_set_in_plan && supplied.is_none() {
            let detail = format!(
                "Supply {name:?} again for the apply. The plan was created with a value for this \
                 ephemeral variable, but holds no copy of it."
            );
            diags.push(Diag::error("No value for required variable", detail));
            continue;
        }
        if !was_set_in_plan && let Some(supplied) = &supplied {
            let detail = format!(
                "Leave out {name:?}, or plan again with it. An apply accepts only the ephemeral \
                 variables that the plan was created with."
            );
            let mut diag = Diag::error("Ephemeral variable was not set during planning", detail);
            diag.subject = supplied.place;
            diags.push(diag);
            continue;
        }

        let (value, errors) = variable.value(supplied.as_ref());
        diags.extend(errors);
        values.insert(name.clone(), variable.marked(value));
    }
    (values, diags)
}

/// Reports an input that differs from the planned value. That is an error for a direct input, and a warning for a
/// shared one, such as an environment variable. A variable file is not specific to this apply, so its values are not
/// reported.
fn check_unchanged(
    variable: &Variable,
    planned: Option<&Value>,
    supplied: &VariableInput,
    input: &Input,
) -> Option<Diag> {
    let (value, errors) = variable.value(Some(supplied));
    let unmarked = |value: &Value| value.clone().unmark_deep().0;
    if !errors.has_errors() && planned.is_some_and(|planned| unmarked(planned) == unmarked(&value)) {
        return None;
    }

    let detail = format!(
        "Variable {:?} has a different value in the saved plan. Create a new plan to change it, or \
         declare the variable as ephemeral.",
        &*variable.name
    );
    let mut diag = match input.origin {
        Origin::File(_) => return None,
        Origin::Shared => Diag::warning("Ignoring variable when applying a saved plan", detail),
        Origin::Direct => Diag::error("Can't change variable when applying a saved plan", detail),
    };
    diag.subject = supplied.place;
    Some(diag)
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use ashlar_diag::Sources;
    use ashlar_value::{Dialect, Value};

    use super::*;
    use crate::{InputValue, MissingValuePolicy, resolve_variables};

    const TEXT: &str = "variable \"e\" {\n  type = string\n  ephemeral = true\n  default = null\n}\n\
                        variable \"n\" {\n  type = number\n  default = 1\n}\n";

    fn inputs(supplied: &[(&str, &str, Origin)]) -> BTreeMap<Arc<str>, Input> {
        let input = |(name, text, origin): &(&str, &str, Origin)| {
            let value = InputValue::Text((*text).into());
            (
                Arc::from(*name),
                Input {
                    value,
                    origin: origin.clone(),
                },
            )
        };
        supplied.iter().map(input).collect()
    }

    /// Plans and applies with the given inputs. Asserts the diagnostic summaries and the value of `var.e`.
    fn check(
        at_plan: &[(&str, &str, Origin)],
        at_apply: &[(&str, &str, Origin)],
        expected: &[&str],
        e: Option<&str>,
    ) {
        let files = vec![("main.tf".into(), TEXT.into())];
        let mut sources = Sources::new();
        let (tree, errors) = crate::load(files, Dialect::Terraform, &BTreeMap::new(), &mut (), &mut sources);
        assert!(errors.is_empty(), "{errors}");
        let module = tree.root();
        let at_plan = inputs(at_plan);
        let (resolved, errors) =
            resolve_variables(module, &at_plan, MissingValuePolicy::Refused, &mut sources);
        assert!(errors.is_empty(), "{errors}");
        let required = apply_time_variables(module, &at_plan);
        let planned: BTreeMap<_, _> = resolved
            .values
            .into_iter()
            .filter(|(name, _)| &**name != "e")
            .collect();
        let (values, diags) =
            variables_at_apply(module, &planned, &required, &inputs(at_apply), &mut sources);
        let summaries: Vec<_> = diags.iter().map(|diag| &*diag.summary).collect();
        assert_eq!(summaries, expected);
        if !diags.has_errors() {
            let (actual, _) = values["e"].clone().unmark();
            assert_eq!(actual.as_str().map(|text| text.to_string()).as_deref(), e);
        }
    }

    #[test]
    fn ephemeral_variables_set_at_plan_must_be_set_at_apply() {
        let one = || ("e", "one", Origin::Direct);
        let two = || ("e", "two", Origin::Shared);
        check(&[], &[], &[], None);
        check(&[one()], &[two()], &[], Some("two"));
        check(&[one()], &[], &["No value for required variable"], None);
        check(
            &[],
            &[two()],
            &["Ephemeral variable was not set during planning"],
            None,
        );
        let other = ("zz", "1", Origin::Direct);
        check(
            &[one()],
            &[one(), other],
            &["Value for undeclared variable"],
            None,
        );
    }

    #[test]
    fn changing_a_planned_variable_is_rejected_or_ignored() {
        let planned = || ("n", "2", Origin::Direct);
        let with = |text, origin| ("n", text, origin);
        check(&[planned()], &[with("2", Origin::Direct)], &[], None);
        let rejected = &["Can't change variable when applying a saved plan"];
        check(&[planned()], &[with("3", Origin::Direct)], rejected, None);
        let diags = &["Ignoring variable when applying a saved plan"];
        check(&[planned()], &[with("3", Origin::Shared)], diags, None);
        check(&[planned()], &[with("3", Origin::File("a".into()))], &[], None);
    }

    #[test]
    fn null_counts_as_unset() {
        let files = vec![("main.tf".into(), TEXT.into())];
        let (tree, _) = crate::load(
            files,
            Dialect::Terraform,
            &BTreeMap::new(),
            &mut (),
            &mut Sources::new(),
        );
        let null = Input {
            value: InputValue::Value(Value::null(ashlar_value::Type::Dynamic), None),
            origin: Origin::Direct,
        };
        let inputs = BTreeMap::from([(Arc::from("e"), null)]);
        assert_eq!(apply_time_variables(tree.root(), &inputs), BTreeSet::new());
        let (planned, required) = (BTreeMap::new(), BTreeSet::new());
        let (values, diags) =
            variables_at_apply(tree.root(), &planned, &required, &inputs, &mut Sources::new());
        assert!(
            diags.is_empty() && values["e"].clone().unmark().0.is_null(),
            "{diags}"
        );
    }
}
