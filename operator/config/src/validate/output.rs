//! Validation of output blocks.
//!
//! All checks run, but their diagnostics are collected in five ordered groups, the *tiers*. The tiers after the first
//! one that has an error are not reported. For example, an invalid precondition hides an error in the value.

use ashlar_addr::Module as ModuleAddr;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::evaluate;
use ashlar_value::{Mark, Marks, convert};

use super::{deprecation::without_deprecation, scope::StaticScope};
use crate::model::Output;

pub(super) fn check_output(
    path: &ModuleAddr,
    name: &str,
    output: &Output,
    scope: &StaticScope<'_, '_>,
) -> Diags {
    let is_root = path.is_root();
    let mut tiers: [Diags; 5] = Default::default();
    let [declaration, conditions, content, persistence, deprecation] = &mut tiers;

    let rules = output.preconditions.iter();
    conditions.extend(rules.flat_map(|rule| rule.validate_for_output(scope)));
    let marks = exported_marks(name, output, scope, content).unwrap_or(Marks::NONE);
    content.extend(scope.depends_on(&output.depends_on, &output.depends_on_faults));

    if output.ephemeral && is_root {
        let detail = "Root module outputs are stored in the state, so they cannot be ephemeral. \
                Remove ephemeral = true.";
        declaration.push(Diag::error("Ephemeral output not allowed", detail).at(output.header));
    } else if !output.ephemeral && marks.contains(Mark::Ephemeral) {
        let detail = format!(
            "Output {name:?} contains an ephemeral value. Use a non-ephemeral value or, in a child \
                 module, add ephemeral = true."
        );
        persistence.push(Diag::error("Ephemeral value not allowed", detail).at(output.value.span));
    }
    if is_root && !output.sensitive && marks.contains(Mark::Sensitive) {
        let detail = format!("Output {name:?} contains sensitive data. Add sensitive = true to export it.");
        content.push(Diag::error("Output refers to sensitive values", detail).at(output.header));
    }
    if is_root && let Some((_, span)) = &output.deprecated {
        let detail = "Only outputs of child modules can be deprecated. Remove the deprecated argument.";
        deprecation.push(Diag::error("Root module output deprecated", detail).at(*span));
    }

    let shown = tiers.iter().take_while(|tier| !tier.has_errors()).count() + 1;
    tiers.into_iter().take(shown).flatten().collect()
}

/// The marks that remain after conversion to the declared type, or `None` if the value is invalid.
fn exported_marks(
    name: &str,
    output: &Output,
    scope: &StaticScope<'_, '_>,
    diags: &mut Diags,
) -> Option<Marks> {
    let (value, evaluation) = evaluate(&output.value, scope);
    let valid = !evaluation.has_errors();
    diags.extend(evaluation);
    let value = match output.deprecated {
        Some(_) => without_deprecation(value),
        None => scope.warn_deprecated_deep(value, &output.value, diags),
    };
    if !valid {
        return None;
    }

    let completed = output.defaults.as_ref().map(|defaults| defaults.apply(&value));
    let converted = convert(&completed.unwrap_or(value), &output.ty).map_err(|error| {
        let detail = format!(
            "Change the value or the type argument of output {name:?}. Conversion failed: {}.",
            error.message
        );
        Diags::from(Diag::error("Invalid output value", detail).at(output.value.span))
    });
    Some(diags.take(converted)?.marks_deep())
}
