//! Predicts whether a rule can match a destroy plan that does not exist yet.
//!
//! The reconciler uses the prediction to decide whether the destroy of a Workspace could finish in a terminating
//! namespace, where a PlanApproval or a Job can no longer be created. This module describes all possible destroy plans
//! as [`Estimate`]s, which are sets of possible values. `expression::predict` then evaluates the rule for them.
//!
//! The number of changes and their addresses, types and values are unknown. What is known is the kind of each change: a destroy
//! only removes objects, and can invoke the actions that their removal triggers.

use ashlar_api::{ChangeAction, ChangeCause, PolicyRule};
use serde_json::{Value as Json, json};

use crate::{
    document::{COUNTS, UNDECLARED_DESTROY},
    expression::predict::{Estimate, Frequency, Scalar, is_always_false},
    source::{BASE_COST, Source},
};

/// The numeric fields of `plan` other than `COUNTS`, which has the number of changes for each action.
const OTHER_COUNTS: [&str; 4] = ["outputs", "drift", "missing", "deferred"];
/// The fields of `change` that identify its object.
const IDENTIFIERS: [&str; 5] = ["address", "module", "type", "name", "provider"];

/// Whether the rule can match, or be inconclusive for, a destroy plan of a Workspace.
///
/// Without a `name`, the answer covers every Workspace of the namespace. Any destroy can delete and forget objects. If
/// this destroy can also have [`ChangeAction::Move`] or [`ChangeAction::Invoke`], list them in `further_actions`.
///
/// The rule's effect, its check and the resource types in its selector are ignored.
pub fn may_match_destroy(
    rule: &PolicyRule,
    namespace: &str,
    name: Option<&str>,
    further_actions: &[ChangeAction],
) -> bool {
    [false, true]
        .into_iter()
        .any(|is_declared| may_match_deletion(rule, namespace, name, further_actions, is_declared))
}

/// Like [`may_match_destroy`], for a deleted Workspace. `is_declared` is the result of
/// [`declares_destroy`](crate::declares_destroy) for its spec.
pub fn may_match_deletion(
    rule: &PolicyRule,
    namespace: &str,
    name: Option<&str>,
    further_actions: &[ChangeAction],
    is_declared: bool,
) -> bool {
    let kinds = ChangeKind::all(further_actions);
    let workspace = Estimate::record([
        ("namespace", Estimate::of_json(&json!(namespace))),
        (
            "name",
            name.map_or(Estimate::Any(Scalar::String), |name| {
                Estimate::of_json(&json!(name))
            }),
        ),
    ]);
    let globals = [
        ("plan", plan_estimate(&kinds, is_declared)),
        ("workspace", workspace),
    ];

    // An expression that does not compile makes the rule inconclusive, which counts as a possible match.
    let expression = Source::of_rule(rule).compile();
    let may_match = |variables: &[(&str, Estimate)], frequency| match &expression {
        Ok(expression) => !is_always_false(expression, variables, frequency, BASE_COST),
        Err(_) => true,
    };

    let Some(selector) = &rule.changes else {
        return may_match(&globals, Frequency::PerPlan);
    };
    let mut selected = kinds.iter().filter(|kind| {
        selector.actions.is_empty() || selector.actions.iter().any(|action| kind.has(*action))
    });
    selected.any(|kind| {
        let mut variables = globals.to_vec();
        variables.push(("change", kind.estimate()));
        may_match(&variables, Frequency::PerChange)
    })
}

/// One kind of change that a destroy plan can have, such as a requested deletion.
struct ChangeKind {
    actions: Vec<ChangeAction>,
    cause: ChangeCause,
}

impl ChangeKind {
    fn all(further_actions: &[ChangeAction]) -> Vec<Self> {
        let requested = |actions| Self {
            actions,
            cause: ChangeCause::Request,
        };
        let deleted_outside_ashlar = Self {
            actions: vec![ChangeAction::Forget],
            cause: ChangeCause::Missing,
        };

        let mut kinds = vec![deleted_outside_ashlar];
        for removal in [ChangeAction::Delete, ChangeAction::Forget] {
            kinds.push(requested(vec![removal]));
            if further_actions.contains(&ChangeAction::Move) {
                kinds.push(requested(vec![removal, ChangeAction::Move]));
            }
        }
        if further_actions.contains(&ChangeAction::Invoke) {
            kinds.push(requested(vec![ChangeAction::Invoke]));
        }
        kinds
    }

    fn has(&self, action: ChangeAction) -> bool {
        self.actions.contains(&action)
    }

    /// The estimate of the variable `change`. A plan does not list the removal of a data source, so every
    /// removed object is managed.
    fn estimate(&self) -> Estimate {
        let mut fields = vec![
            ("actions", Estimate::of_json(&json!(self.actions))),
            ("cause", Estimate::of_json(&json!(self.cause))),
        ];
        fields.extend(IDENTIFIERS.map(|field| (field, Estimate::Any(Scalar::String))));

        let null = Estimate::of_json(&Json::Null);
        if self.has(ChangeAction::Invoke) {
            fields.push(("mode", Estimate::of_json(&json!("action"))));
            fields.push(("before", null));
            fields.push(("after", Estimate::Inconclusive));
        } else {
            fields.push(("mode", Estimate::of_json(&json!("managed"))));
            fields.push(("before", Estimate::Attributes));
            fields.push(("after", null));
        }
        Estimate::record(fields)
    }
}

/// The variable `plan`, for any number of changes of these kinds.
fn plan_estimate(kinds: &[ChangeKind], is_declared: bool) -> Estimate {
    let changes = Estimate::list_of(kinds.iter().map(ChangeKind::estimate));
    let mut fields = vec![
        ("changes", changes),
        (UNDECLARED_DESTROY, Estimate::of_json(&json!(!is_declared))),
    ];

    for (field, action) in COUNTS {
        let count = if kinds.iter().any(|kind| kind.has(action)) {
            Estimate::Any(Scalar::Int)
        } else {
            Estimate::of_json(&json!(0))
        };
        fields.push((field, count));
    }
    fields.extend(OTHER_COUNTS.map(|field| (field, Estimate::Any(Scalar::Int))));
    Estimate::record(fields)
}

#[cfg(test)]
mod properties;
#[cfg(test)]
mod tests;
