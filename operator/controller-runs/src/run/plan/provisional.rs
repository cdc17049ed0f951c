//! Adapts a preview that has unknown variables: its identifier, its errors and the results of its rules.

use std::collections::BTreeMap;

use ashlar_api::{ChangeCause, PROVISIONAL_PREFIX, PlanStatus, RuleEffect, RuleResult};
use ashlar_controller_model::{message::truncate, request::PreviewParams, result::RunError, rules_mac};
use ashlar_policy::needs_unknown_value;
use ashlar_store::{Recovered, kube::WorkspaceKeys};
use ashlar_value::Dialect;

use super::create::{Variant, create};
use crate::run::{hooks::Preserved, session::RunSession, variables};

/// Takes the place of a digest. No plan has it, and no approval can name it.
pub(super) fn identifier(digest: &str, keys: &WorkspaceKeys) -> String {
    let hash = keys.keyed_hash(format!("{PROVISIONAL_PREFIX}{digest}").as_bytes());
    format!("{PROVISIONAL_PREFIX}{hash}")
}

/// Names the unknown variables. Some arguments, such as a module's source, cannot be deferred.
pub(super) fn explain_failure(mut error: RunError, params: &PreviewParams) -> RunError {
    let names = Vec::from_iter(params.unknown_variables()).join(", ");
    if let RunError::Failed { message, .. } = &mut error
        && !names.is_empty()
    {
        *message = truncate(&format!(
            "{message}\nThese variables are known only after the apply of a dependency: {names}."
        ));
    }
    error
}

/// Turns a denial into a warning if its rule is inconclusive only because of the unknown variables.
pub(super) async fn postpone_rules(
    session: &RunSession,
    params: &PreviewParams,
    stored: &Recovered,
    causes: &BTreeMap<String, ChangeCause>,
    status: &mut PlanStatus,
) {
    let Some(mut rules) = status
        .rules
        .take_if(|rules| rules.results.iter().any(is_undecided))
    else {
        return;
    };
    let current = results_with_current_values(session, params, stored, causes).await;
    // The new files may not work with the current values, but a plan that timed out shows nothing.
    if !session.handle.stop.is_set() {
        postpone(&mut rules.results, &current.unwrap_or_default());
    }
    status.rules = Some(rules_mac::sign(
        &status.digest,
        &params.plan.rules,
        rules.results,
        &session.env.keys,
    ));
}

fn is_undecided(result: &RuleResult) -> bool {
    result.effect == RuleEffect::Deny && needs_unknown_value(result)
}

/// An unknown value does not record its origin. A plan with known variables shows which rules need other unknown values.
async fn results_with_current_values(
    session: &RunSession,
    params: &PreviewParams,
    stored: &Recovered,
    causes: &BTreeMap<String, ChangeCause>,
) -> Option<Vec<RuleResult>> {
    // An output includes its type, so parsing it needs no configuration.
    let variables = variables::parse(
        &Vec::new(),
        Dialect::default(),
        &params.current_values,
        Vec::new(),
    );
    let variant = Variant {
        variables: variables.ok().filter(|values| !values.is_empty())?,
        preserved: Preserved::always(&session.settings.ignored_drift),
        is_hypothetical: true,
        ..Variant::default()
    };
    let (slot, workspace) = (session.slot().ok()?, &session.workspace);
    let created = Box::pin(create(session, &slot, stored, &params.plan, variant))
        .await
        .ok()?;
    let json = created.render(causes, true).for_rules?;
    Some(
        params
            .plan
            .rules
            .evaluate(&json, &workspace.namespace, &workspace.name),
    )
}

/// `current` has the results for the current values of the variables.
fn postpone(results: &mut [RuleResult], current: &[RuleResult]) {
    for result in results.iter_mut().filter(|result| is_undecided(result)) {
        let is_same = |other: &RuleResult| (&other.policy, &other.rule) == (&result.policy, &result.rule);
        if !current.iter().any(|other| other.inconclusive && is_same(other)) {
            result.effect = RuleEffect::Warn;
            result.message += " The rule can still deny the plan after the merge.";
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Approval, PlanPolicySpec};
    use ashlar_policy::Rules;
    use serde_json::{Value, json};

    use super::*;

    fn evaluate(changes: &[&Value]) -> Vec<RuleResult> {
        let rule =
            json!({"name": "ssh", "effect": "Deny", "changes": {}, "expression": "change.after.port == 22"});
        let policy: PlanPolicySpec = serde_json::from_value(json!({"rules": [rule]})).unwrap();
        let resources = changes
            .iter()
            .map(|change| json!({"address": "a.b", "change": change}));
        let plan = json!({"resource_changes": Vec::from_iter(resources)});
        Rules::new([("p", &policy)], &Approval::default()).evaluate(&plan, "team", "app")
    }

    #[test]
    fn only_a_rule_that_awaits_the_variables_is_postponed() {
        let port = |port: Value| json!({"actions": ["create"], "after": {"port": port}});
        let (ssh, https, masked) = (
            port(json!(22)),
            port(json!(443)),
            port(json!("(sensitive value)")),
        );
        let unknown = json!({"actions": ["create"], "after": {}, "after_unknown": {"port": true}});
        for (provisional, current, expected) in [
            (vec![&unknown], vec![], RuleEffect::Warn),
            (vec![&unknown], vec![&https], RuleEffect::Warn),
            (vec![&unknown], vec![&unknown], RuleEffect::Deny),
            (vec![&unknown, &ssh], vec![], RuleEffect::Deny),
            (vec![&unknown, &masked], vec![], RuleEffect::Deny),
        ] {
            let mut results = evaluate(&provisional);
            postpone(&mut results, &evaluate(&current));
            assert_eq!(results[0].effect, expected, "{provisional:?} {current:?}");
        }
    }
}
