//! Evaluates rules and `autoWhen` expressions for a plan, and describes their results.

use ashlar_api::{ChangeSelector, PolicyRule, RuleEffect, RuleResult, escape_prose};
use ashlar_status::released_text::rule_result::{reports_masked_value, reports_unknown_value};
use serde_json::Value as Json;

use super::{Rules, findings::RuleFindings};
use crate::{
    document::{Change, Document},
    expression::{ErrorKind, EvaluationError, Evaluator},
    source::{BASE_COST, Source},
};

/// The cost limit of a rule is `BASE_COST + COST_PER_PLAN_VALUE * size of the plan`.
const COST_PER_PLAN_VALUE: u64 = 10;
const MAX_ADDRESSES: usize = 3;
const MAX_MESSAGE_CHARS: usize = 600;

enum RuleOutcome {
    Passed,
    /// Holds the addresses of the matching changes, if the rule selects changes.
    Matched(Vec<String>),
    Inconclusive(EvaluationError),
}

impl Rules {
    /// Returns the rules that match or are inconclusive, and the `autoWhen` expressions that are not true.
    ///
    /// A rule can have a *check*, a container that examines the plan if the rule matches. This function runs no checks,
    /// so it reports such a rule as inconclusive if the rule matches.
    pub fn evaluate(&self, plan: &Json, namespace: &str, name: &str) -> Vec<RuleResult> {
        let (mut results, required_checks) = self.evaluate_with_checks(plan, namespace, name);

        for (policy, rule) in &self.policy_rules {
            if required_checks.contains(&format!("{policy}/{}", rule.name)) {
                results.push(inconclusive_result(
                    policy,
                    rule,
                    "only the operator runs its check",
                ));
            }
        }
        results
    }

    /// Like [`Self::evaluate`], but returns no result for a matching rule that has a check. The second list names each
    /// such rule as `POLICY/RULE`, so that the caller can run its check.
    pub fn evaluate_with_checks(
        &self,
        plan: &Json,
        namespace: &str,
        name: &str,
    ) -> (Vec<RuleResult>, Vec<String>) {
        let findings = self.findings(plan, namespace, name);
        (findings.results, findings.required_checks)
    }

    /// Like [`Self::evaluate_with_checks`], and also reports which values the inconclusive rules lack.
    pub fn findings(&self, plan: &Json, namespace: &str, name: &str) -> RuleFindings {
        let document = Document::new(plan, namespace, name, self.is_undeclared_destroy);
        let cost_limit = BASE_COST + COST_PER_PLAN_VALUE * document.size();

        let mut findings = RuleFindings::default();
        for (policy, rule) in &self.policy_rules {
            let outcome = match &rule.changes {
                None => evaluate_for_plan(rule, &document, cost_limit),
                Some(selector) => evaluate_for_changes(rule, selector, &document, cost_limit),
            };
            match outcome {
                RuleOutcome::Passed => {}
                RuleOutcome::Matched(_) if rule.check.is_some() => {
                    findings.required_checks.push(format!("{policy}/{}", rule.name));
                }
                RuleOutcome::Matched(addresses) => {
                    findings.add(matched_result(policy, rule, &addresses), None)
                }
                RuleOutcome::Inconclusive(error) => {
                    findings.add(
                        inconclusive_result(policy, rule, &error.message),
                        Some(error.kind),
                    );
                }
            }
        }

        self.evaluate_auto_when(&document, cost_limit, &mut findings);
        findings
    }

    /// Adds a result for each `autoWhen` expression that is not true. A tenant writes these expressions, so all of them
    /// share one cost limit.
    fn evaluate_auto_when(&self, document: &Document, cost_limit: u64, findings: &mut RuleFindings) {
        let evaluator = Evaluator::new(cost_limit);
        for (index, text) in self.auto_when.iter().enumerate() {
            let rule = format!("autoWhen[{index}]");
            let outcome = evaluate_once(&Source::of_auto_when(text), &evaluator, document);
            let message = match &outcome {
                Ok(true) => continue,
                Ok(false) => format!("{rule} is false: {:.200}.", text.trim()),
                Err(cause) => format!("{rule} is inconclusive: {cause}."),
            };

            let result = RuleResult {
                policy: None,
                rule,
                effect: RuleEffect::RequireApproval,
                inconclusive: outcome.is_err(),
                message: bounded(&message),
            };
            findings.add(result, outcome.err().map(|error| error.kind));
        }
    }
}

/// Whether the result is inconclusive because the expression needs a masked value.
///
/// This reads the message, which is all that a stored result has. After an evaluation, use [`Rules::findings`].
pub fn needs_masked_value(result: &RuleResult) -> bool {
    reports_masked_value(result)
}

/// Whether the result is inconclusive only because the expression needs unknown values.
///
/// This reads the message, which is all that a stored result has. After an evaluation, use [`Rules::findings`].
pub fn needs_unknown_value(result: &RuleResult) -> bool {
    reports_unknown_value(result)
}

/// Evaluates an expression that is about the whole plan.
fn evaluate_once(
    source: &Source<'_>,
    evaluator: &Evaluator<'_>,
    document: &Document,
) -> Result<bool, EvaluationError> {
    let expression = source.compile()?;
    evaluator.evaluate(&expression, &document.variables(None))
}

fn evaluate_for_plan(rule: &PolicyRule, document: &Document, cost_limit: u64) -> RuleOutcome {
    match evaluate_once(&Source::of_rule(rule), &Evaluator::new(cost_limit), document) {
        Ok(false) => RuleOutcome::Passed,
        Ok(true) => RuleOutcome::Matched(Vec::new()),
        Err(error) => RuleOutcome::Inconclusive(error),
    }
}

/// Evaluates a rule for each change that it selects. A match on one change is conclusive, even if the
/// expression fails for others.
fn evaluate_for_changes(
    rule: &PolicyRule,
    selector: &ChangeSelector,
    document: &Document,
    cost_limit: u64,
) -> RuleOutcome {
    let selected: Vec<_> = document
        .changes
        .iter()
        .filter(|change| change.is_selected(selector))
        .collect();
    if selected.is_empty() {
        return RuleOutcome::Passed;
    }
    let expression = match Source::of_rule(rule).compile() {
        Ok(expression) => expression,
        Err(error) => return RuleOutcome::Inconclusive(error.into()),
    };

    let evaluator = Evaluator::new(cost_limit);
    let mut matches = Vec::new();
    let mut failure: Option<(&Change, EvaluationError)> = None;
    for change in selected {
        match evaluator.evaluate(&expression, &document.variables(Some(change))) {
            Ok(false) => {}
            Ok(true) => matches.push(change.address.clone()),
            Err(error) => {
                if failure
                    .as_ref()
                    .is_none_or(|(_, earlier)| takes_precedence(&error, earlier))
                {
                    failure = Some((change, error));
                }
            }
        }
    }

    if !matches.is_empty() {
        return RuleOutcome::Matched(matches);
    }
    match failure {
        Some((change, error)) => RuleOutcome::Inconclusive(EvaluationError {
            message: format!("for {:.200}, {error}", change.address),
            ..error
        }),
        None => RuleOutcome::Passed,
    }
}

/// Whether to report `error` instead of the `earlier` one. An error about an unknown value has the lowest priority,
/// because it disappears once the value is known, and other errors do not.
fn takes_precedence(error: &EvaluationError, earlier: &EvaluationError) -> bool {
    earlier.kind == ErrorKind::UnknownValue && error.kind != ErrorKind::UnknownValue
}

pub(super) fn matched_result(policy: &str, rule: &PolicyRule, addresses: &[String]) -> RuleResult {
    let mut message = format!("Rule {policy}/{} matches", rule.name);
    for (index, address) in addresses.iter().take(MAX_ADDRESSES).enumerate() {
        let separator = if index == 0 { " " } else { ", " };
        message += &format!("{separator}{address:.100}");
    }
    if addresses.len() > MAX_ADDRESSES {
        message += &format!(" and {} more", addresses.len() - MAX_ADDRESSES);
    }
    if let Some(explanation) = &rule.message {
        message += &format!(": {}", explanation.trim().trim_end_matches('.'));
    }
    message.push('.');

    RuleResult {
        policy: Some(policy.to_owned()),
        rule: rule.name.clone(),
        effect: rule.effect,
        inconclusive: false,
        message: bounded(&message),
    }
}

fn inconclusive_result(policy: &str, rule: &PolicyRule, cause: &str) -> RuleResult {
    RuleResult {
        policy: Some(policy.to_owned()),
        rule: rule.name.clone(),
        effect: rule.effect,
        inconclusive: true,
        message: bounded(&format!("Rule {policy}/{} is inconclusive: {cause}.", rule.name)),
    }
}

fn bounded(message: &str) -> String {
    escape_prose(message).chars().take(MAX_MESSAGE_CHARS).collect()
}
