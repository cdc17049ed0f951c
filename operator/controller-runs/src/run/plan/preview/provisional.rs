//! Adapts a preview that has unknown variables: its identifier, its errors, its destructions and its rule
//! results.
//!
//! A variable is unknown if it comes from an output that the preview of a dependency cannot predict. Such a
//! preview is *provisional*. It defers the changes that need the variable, and has no digest that can be
//! approved.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    ChangeCause, ChangeSet, PROVISIONAL_PREFIX, PlanStatus, RuleEffect, RuleResult, escape_line,
};
use ashlar_controller_model::{
    changes::change_set::{self, DELETE, MAX_BYTES},
    gate::rules_mac,
    reporting::message::{join_truncated, truncate},
    run::{request::PreviewParams, result::RunError},
    states::state::api_int,
};
use ashlar_plan::Plan;
use ashlar_policy::{RuleSet, Rules};
use ashlar_store::{Recovered, kube::WorkspaceKeys};
use ashlar_value::Dialect;

use crate::run::{
    context::{hooks::Preserved, session::RunSession},
    inputs::variables,
    plan::{
        engine::{Variant, create},
        review::diff,
    },
};

/// Two lists of this size fit into the message that a PullRequest stores for a rule.
const MAX_LIST_BYTES: usize = 120;

/// The identifier that a provisional preview has instead of a digest. No plan has it, and no approval can name it.
pub(super) fn identifier(digest: &str, keys: &WorkspaceKeys) -> String {
    let hash = keys.keyed_hash(format!("{PROVISIONAL_PREFIX}{digest}").as_bytes());
    format!("{PROVISIONAL_PREFIX}{hash}")
}

/// Adds the names of the unknown variables to the error of a failed plan. They may be its cause, because some arguments,
/// such as a module's source, cannot be deferred.
pub(super) fn explain_failure(mut error: RunError, params: &PreviewParams) -> RunError {
    let names: Vec<_> = params.unknown_variables().into_iter().collect();
    let names = names.join(", ");
    if let RunError::Failed { message, .. } = &mut error
        && !names.is_empty()
    {
        *message = truncate(&format!(
            "{message}\nThese variables are known only after the apply of a dependency: {names}."
        ));
    }
    error
}

/// Adds the deferred deletions and replacements to `changes`, and returns their number. They count already, because the
/// variables are known after the merge, and that plan does not defer them.
pub(super) fn add_deferred_destructions(plan: &Plan, changes: &mut ChangeSet) -> i64 {
    let deferred = plan.deferred.iter().map(|deferred| &deferred.change);
    let destroyed = deferred.filter(|change| change.action.destroys());
    let mut addresses: BTreeSet<_> = destroyed.map(|change| change.address.to_string()).collect();
    // A replacement that creates first can be planned with only its deletion deferred. Do not count it twice.
    for change in plan.changes.iter().filter(|change| change.action.destroys()) {
        addresses.remove(&change.address.to_string());
    }

    for address in &addresses {
        change_set::insert(changes, DELETE, address);
    }
    *changes = change_set::bounded(changes, MAX_BYTES);
    api_int(addresses.len())
}

/// Corrects the results of the `Deny` rules with a second plan, in which the unknown variables have their
/// current values.
///
/// The second plan answers two questions that the provisional plan cannot:
///
/// - Does an inconclusive rule need only the unknown variables, or other unknown values too? An unknown value does not
///   record its origin.
/// - Does a rule deny a deferred change? Rules do not see deferred changes.
///
/// `deferred` has the addresses of the deferred changes. `awaiting_values` has the rules that are inconclusive only
/// because they need unknown values.
pub(super) async fn revise_rules(
    session: &RunSession,
    params: &PreviewParams,
    stored: &Recovered,
    causes: &BTreeMap<String, ChangeCause>,
    deferred: &[String],
    awaiting_values: &RuleSet,
    status: &mut PlanStatus,
) {
    let is_undecided = |result: &RuleResult| is_undecided(result, awaiting_values);
    let defers = status.summary.deferred > 0;
    let Some(mut rules) = status
        .rules
        .take_if(|rules| defers || rules.results.iter().any(is_undecided))
    else {
        return;
    };

    let current = results_with_current_values(session, params, stored, causes).await;
    let (current, required_checks) = current.unzip();
    // Find the rules that have not seen the deferred changes (`None` means all of them), and why.
    let (unchecked, cause) = if current.is_none() {
        (None, "a plan with the current outputs failed")
    } else if params.current_values.is_empty() {
        (None, "an unknown output has no current value")
    } else {
        (
            required_checks.as_deref(),
            "their checks receive only the provisional plan",
        )
    };

    revise(&mut rules.results, awaiting_values, current, defers);
    if let Some(warning) = warn_unchecked(&params.plan.rules, unchecked, deferred, cause) {
        // The comment on a pull request lists only the first results, so the warning goes first.
        rules.results.insert(0, warning);
    }
    status.rules = Some(rules_mac::sign(
        &status.digest,
        &params.plan.rules,
        rules.results,
        rules.checks,
        &session.env.keys,
    ));
}

/// One warning for all `Deny` rules that did not see the `deferred` addresses. It is reported under the name of the
/// first such rule.
///
/// `only` lists those rules as `POLICY/RULE`. `None` means all.
fn warn_unchecked(
    rules: &Rules,
    only: Option<&[String]>,
    deferred: &[String],
    cause: &str,
) -> Option<RuleResult> {
    if deferred.is_empty() {
        return None;
    }

    let named = rules
        .deny_rules()
        .map(|(policy, rule)| (format!("{policy}/{rule}"), (policy, rule)));
    let (names, rules): (Vec<_>, Vec<_>) = named
        .filter(|(name, _)| only.is_none_or(|only| only.contains(name)))
        .unzip();
    let &(policy, rule) = rules.first()?;

    let message = format!(
        "Deny rules ({}) did not check the deferred changes ({}), because {cause}. They can still deny the plan after the merge.",
        join_truncated(&names, ", ", MAX_LIST_BYTES),
        join_truncated(deferred, ", ", MAX_LIST_BYTES)
    );
    Some(RuleResult {
        policy: Some(policy.to_owned()),
        rule: rule.to_owned(),
        effect: RuleEffect::Warn,
        inconclusive: true,
        message: escape_line(&message),
    })
}

/// Whether the result belongs to a `Deny` rule that is inconclusive only because it needs unknown values.
fn is_undecided(result: &RuleResult, awaiting_values: &RuleSet) -> bool {
    result.effect == RuleEffect::Deny && awaiting_values.contains(result)
}

/// Plans with the current values of the unknown variables, and evaluates the rules. Returns their results and the names
/// of the required checks, or `None` if the plan fails.
///
/// Both lists are empty if a variable has no value yet, or if that plan has no changes.
async fn results_with_current_values(
    session: &RunSession,
    params: &PreviewParams,
    stored: &Recovered,
    causes: &BTreeMap<String, ChangeCause>,
) -> Option<(Vec<RuleResult>, Vec<String>)> {
    if params.current_values.is_empty() {
        return Some(Default::default());
    }

    // The values come from outputs, which are encoded with their types. Parsing them needs no configuration.
    let variables = variables::parse(
        &Vec::new(),
        Dialect::default(),
        &params.current_values,
        Vec::new(),
    );
    let variant = Variant {
        variables: variables.ok()?,
        preserved: Preserved::always(&session.settings.ignored_drift),
        is_hypothetical: true,
        ..Variant::default()
    };
    let slot = session.slot().ok()?;
    let mut created = Box::pin(create(session, &slot, stored, &params.plan, variant))
        .await
        .ok()?;
    if !created.plan.wants_approval() {
        return Some(Default::default());
    }

    let json = diff::for_rules(&mut created.plan, &created.schemas, causes);
    let workspace = &session.workspace;
    Some(
        params
            .plan
            .rules
            .evaluate_with_checks(&json, &workspace.namespace, &workspace.name),
    )
}

/// Corrects `results` with `current`, the results of [`results_with_current_values`].
///
/// `defers` is set if the preview has deferred changes.
fn revise(
    results: &mut Vec<RuleResult>,
    awaiting_values: &RuleSet,
    current: Option<Vec<RuleResult>>,
    defers: bool,
) {
    let Some(current) = current else {
        for result in results
            .iter_mut()
            .filter(|result| is_undecided(result, awaiting_values))
        {
            result.message += " It denies the preview, because a plan with the current outputs failed.";
        }
        return;
    };
    let is_same = |one: &RuleResult, other: &RuleResult| one.policy == other.policy && one.rule == other.rule;

    // If the second plan is enough to decide a rule, the rule needed only the unknown variables. It then warns instead
    // of denying the preview.
    for result in results
        .iter_mut()
        .filter(|result| is_undecided(result, awaiting_values))
    {
        let needs_other_values = current
            .iter()
            .any(|other| other.inconclusive && is_same(result, other));
        if !needs_other_values {
            result.effect = RuleEffect::Warn;
            result.message += " The rule can still deny the plan after the merge.";
        }
    }
    if !defers {
        return;
    }

    // A denial of the second plan replaces the warning of the same rule.
    for mut denial in current
        .into_iter()
        .filter(|result| result.effect == RuleEffect::Deny)
    {
        results.retain(|result| result.effect == RuleEffect::Deny || !is_same(result, &denial));
        if !results.iter().any(|result| is_same(result, &denial)) {
            denial.message += " The deferred changes were checked with the current outputs.";
            results.push(denial);
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Approval, PlanPolicySpec};
    use ashlar_plan::{Action, Change, DeferredChange, DeferredReason, Options};
    use ashlar_policy::RuleFindings;
    use ashlar_state::State;
    use serde_json::{Value, json};

    use super::*;
    use crate::run::plan::explain::{drift::tests::plan_without_changes, known_drift::tests::update};

    fn evaluate(changes: &[&Value]) -> RuleFindings {
        let rule =
            json!({"name": "ssh", "effect": "Deny", "changes": {}, "expression": "change.after.port == 22"});
        let policy: PlanPolicySpec = serde_json::from_value(json!({"rules": [rule]})).unwrap();
        let resources = changes
            .iter()
            .map(|change| json!({"address": "a.b", "change": change}));
        let plan = json!({"resource_changes": Vec::from_iter(resources)});
        Rules::new([("p", &policy)], &Approval::default()).findings(&plan, "team", "app")
    }

    #[test]
    fn only_a_rule_that_awaits_the_variables_is_postponed_and_deferral_hides_no_denial() {
        use RuleEffect::{Deny, Warn};
        let port = |port: Value| json!({"actions": ["create"], "after": {"port": port}});
        let (ssh, https, masked) = (
            port(json!(22)),
            port(json!(443)),
            port(json!("(sensitive value)")),
        );
        let unknown = json!({"actions": ["create"], "after": {}, "after_unknown": {"port": true}});
        for (provisional, current, defers, expected) in [
            (vec![&unknown], Some(vec![]), false, Some(Warn)),
            (vec![&unknown], Some(vec![&https]), true, Some(Warn)),
            (vec![&unknown], Some(vec![&ssh]), false, Some(Warn)),
            (vec![&unknown], Some(vec![&unknown]), true, Some(Deny)),
            (vec![&unknown], None, false, Some(Deny)),
            (vec![&unknown, &ssh], Some(vec![]), false, Some(Deny)),
            (vec![&unknown, &masked], Some(vec![]), false, Some(Deny)),
            (vec![&unknown], Some(vec![&ssh]), true, Some(Deny)),
            (vec![], Some(vec![&ssh]), true, Some(Deny)),
            (vec![], Some(vec![&https]), true, None),
        ] {
            let mut found = evaluate(&provisional);
            let second_plan = current.as_deref().map(|changes| evaluate(changes).results);
            revise(&mut found.results, &found.awaiting_values, second_plan, defers);
            let effects = Vec::from_iter(found.results.iter().map(|result| result.effect));
            assert_eq!(effects, expected.as_slice(), "{provisional:?} {current:?}");
        }
    }

    #[test]
    fn a_warning_names_the_deny_rules_and_the_deferred_changes_that_they_skipped() {
        let warn = |effect: &str, only: Option<&[String]>, deferred: &[String]| {
            let rules = [("a", effect), ("b", "Warn"), ("c", effect)]
                .map(|(name, effect)| json!({"name": name, "effect": effect}));
            let policy: PlanPolicySpec = serde_json::from_value(json!({"rules": rules})).unwrap();
            warn_unchecked(
                &Rules::new([("p", &policy)], &Approval::default()),
                only,
                deferred,
                "a plan failed",
            )
        };
        let deferred = ["x.one", "x.two"].map(str::to_owned);
        let warning = warn("Deny", None, &deferred).unwrap();
        let start =
            "Deny rules (p/a, p/c) did not check the deferred changes (x.one, x.two), because a plan failed.";
        assert_eq!(warning.effect, RuleEffect::Warn);
        assert!(warning.message.starts_with(start), "{warning:?}");
        assert_eq!(warn("Deny", None, &[]), None);
        assert_eq!(warn("Deny", Some(&[]), &deferred), None);
        assert_eq!(
            warn("Deny", Some(&["p/c".to_owned()]), &deferred).unwrap().rule,
            "c"
        );
        assert_eq!(warn("RequireApproval", None, &deferred), None);
    }

    #[test]
    fn each_deferred_destruction_counts_once() {
        let change = |name: &str, action| Change {
            address: format!("a.{name}").parse().unwrap(),
            action,
            ..update("null", "null")
        };
        let mut plan = plan_without_changes(Options::default(), State::default());
        plan.changes.push(change("begun", Action::CreateThenDelete));
        for (name, action) in [
            ("begun", Action::Delete),
            ("deleted", Action::Delete),
            ("replaced", Action::DeleteThenCreate),
            ("updated", Action::Update),
        ] {
            let (reason, change) = (DeferredReason::DeferredPrereq, change(name, action));
            plan.deferred.push(DeferredChange { reason, change });
        }
        let mut changes = ChangeSet::new();
        assert_eq!(add_deferred_destructions(&plan, &mut changes), 2);
        assert_eq!(Vec::from_iter(&changes[DELETE]), ["a.deleted", "a.replaced"]);
    }
}
