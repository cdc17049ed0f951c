//! Evaluates the rules of PlanPolicies and a Workspace's `autoWhen` expressions for a plan.

use ashlar_api::{
    Approval, ApprovalPolicy, ApprovalRequirement, Check, PlanPolicySpec, PolicyRule, RuleEffect, RuleResult,
    escape_prose,
};
use ashlar_status::released_text::rule_result::{reports_masked_value, reports_unknown_value};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::{
    check,
    document::{Document, VARIABLES},
    expression::{self, ErrorKind, EvaluationError, Evaluator, Expression, NameKind, Report},
    names::RuleName,
    selector, windows,
};

/// The cost limit of a rule is `BASE_COST + COST_PER_PLAN_VALUE * size of the plan`.
pub(crate) const BASE_COST: u64 = 1_000_000;
const COST_PER_PLAN_VALUE: u64 = 10;
const MAX_ADDRESSES: usize = 3;
const MAX_MESSAGE_CHARS: usize = 600;

/// The rules that apply to the plans of one Workspace.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rules {
    /// Each rule with the name of its policy.
    policy_rules: Vec<(String, PolicyRule)>,
    auto_when: Vec<String>,
}

/// The outcome of a rule that did not simply pass.
enum Finding {
    /// Holds the addresses of the matching changes, if the rule selects changes.
    Matched(Vec<String>),
    Inconclusive(String),
}

impl Rules {
    /// Collects the rules of these named policies, and the expressions of `approval` if its policy uses them.
    pub fn new<'a>(
        policies: impl IntoIterator<Item = (&'a str, &'a PlanPolicySpec)>,
        approval: &Approval,
    ) -> Self {
        let policy_rules = policies
            .into_iter()
            .flat_map(|(name, policy)| policy.rules.iter().map(|rule| (name.to_owned(), rule.clone())));
        Self {
            policy_rules: policy_rules.collect(),
            auto_when: match approval.policy {
                ApprovalPolicy::AutoWhen => approval.auto_when.clone(),
                ApprovalPolicy::Manual | ApprovalPolicy::Auto => Vec::new(),
            },
        }
    }

    /// Whether there is nothing to evaluate.
    pub fn is_empty(&self) -> bool {
        self.policy_rules.is_empty() && self.auto_when.is_empty()
    }

    /// Empties each `check`. The copy has the same results and fingerprint, and reveals no image, command or Secret name.
    #[must_use]
    pub fn without_containers(&self) -> Self {
        let mut rules = self.clone();
        for (_, rule) in &mut rules.policy_rules {
            rule.check = rule.check.is_some().then(Check::default);
        }
        rules
    }

    /// Encodes everything that can change the results of [`Self::evaluate`].
    pub fn fingerprint(&self) -> String {
        let mut rules = self.without_containers();
        rules
            .policy_rules
            .iter_mut()
            .for_each(|(_, rule)| rule.require = None);
        serde_json::json!(rules).to_string()
    }

    /// Returns the mistakes in the expressions that do not depend on a plan.
    pub fn mistakes(&self) -> Vec<String> {
        let rules = self
            .policy_rules
            .iter()
            .map(|(_, rule)| (format!("rule {}", rule.name), compile_rule(rule)));
        let auto_when = self
            .auto_when
            .iter()
            .enumerate()
            .map(|(index, source)| (format!("autoWhen[{index}]"), compile(source, false)));
        rules
            .chain(auto_when)
            .filter_map(|(name, compiled)| Some(format!("{name}: {}", compiled.err()?)))
            .collect()
    }

    /// Returns the probable mistakes in valid expressions, such as a comparison that is never true. They do not affect
    /// [`Self::evaluate`].
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        for (subject, report) in self.reports() {
            warnings.extend(report.warnings.iter().map(|text| format!("{subject}: {text}")));
        }
        warnings
    }

    /// Returns the problems that `check` finds with the names in selectors and comparisons, as one text for each rule. Only
    /// the caller knows which resource types, providers and namespaces exist.
    pub fn check_names(&self, check: impl Fn(RuleName<'_>) -> Option<String>) -> Vec<String> {
        let mut warnings = Vec::new();
        for (subject, report) in self.reports() {
            let all = &report.names;
            let names = all.iter().map(|(kind, text)| RuleName {
                kind: *kind,
                text,
                all,
            });
            let problems = Vec::from_iter(names.filter_map(&check));
            if !problems.is_empty() {
                warnings.push(format!("{subject}: {}", problems.join("; ")));
            }
        }
        warnings
    }

    /// The static analysis of each rule and expression, with its name for a message.
    fn reports(&self) -> Vec<(String, Report)> {
        let analyze = |source: &str, has_change| match compile(source, has_change) {
            Ok(_) => expression::check(source, &VARIABLES),
            Err(_) => Report::default(),
        };
        let mut reports = Vec::new();
        for (policy, rule) in &self.policy_rules {
            let mut report = analyze(
                rule.expression.as_deref().unwrap_or("true"),
                rule.changes.is_some(),
            );
            let types = rule.changes.iter().flat_map(|selector| &selector.types);
            report
                .names
                .extend(types.map(|pattern| (NameKind::ResourceType, pattern.clone())));
            let separator = if policy.is_empty() { "" } else { "/" };
            reports.push((format!("rule {policy}{separator}{}", rule.name), report));
        }
        for (index, source) in self.auto_when.iter().enumerate() {
            reports.push((format!("autoWhen[{index}]"), analyze(source, false)));
        }
        reports
    }

    /// The approvals that the rule of this result requires, if it is a `RequireApproval` rule of a policy.
    pub fn requirement(&self, result: &RuleResult) -> Option<ApprovalRequirement> {
        let rule = self.rule_of(result)?;
        (rule.effect == RuleEffect::RequireApproval).then(|| rule.require.clone().unwrap_or_default())
    }

    /// Whether the rule of this result matches every plan and has no message.
    pub fn is_unconditional(&self, result: &RuleResult) -> bool {
        self.rule_of(result)
            .is_some_and(|rule| matches_every_plan(rule) && rule.message.is_none())
    }

    /// Whether a PlanPolicy requires approval for every plan with changes.
    pub fn require_approval_always(&self) -> bool {
        self.policy_rules
            .iter()
            .any(|(_, rule)| rule.effect == RuleEffect::RequireApproval && matches_every_plan(rule))
    }

    /// The names of each `Deny` rule's policy and of the rule.
    pub fn deny_rules(&self) -> impl Iterator<Item = (&str, &str)> {
        self.policy_rules
            .iter()
            .filter(|(_, rule)| rule.effect == RuleEffect::Deny)
            .map(|(policy, rule)| (policy.as_str(), rule.name.as_str()))
    }

    /// The rules that have a check, each with its name in the form `POLICY/RULE`.
    pub fn checks(&self) -> impl Iterator<Item = (String, &PolicyRule)> {
        self.policy_rules
            .iter()
            .filter(|(_, rule)| rule.check.is_some())
            .map(|(policy, rule)| (format!("{policy}/{}", rule.name), rule))
    }

    fn rule_of(&self, result: &RuleResult) -> Option<&PolicyRule> {
        let mut rules = self.policy_rules.iter();
        let (_, rule) = rules
            .find(|(policy, rule)| Some(policy) == result.policy.as_ref() && rule.name == result.rule)?;
        Some(rule)
    }

    /// Returns the rules that match or are inconclusive, and the `autoWhen` expressions that are not true.
    ///
    /// A rule whose check would have to run is inconclusive.
    pub fn evaluate(&self, plan: &Json, namespace: &str, name: &str) -> Vec<RuleResult> {
        let (mut results, required) = self.evaluate_with_checks(plan, namespace, name);
        for (policy, rule) in &self.policy_rules {
            let name = format!("{policy}/{}", rule.name);
            if required.contains(&name) {
                results.push(RuleResult {
                    policy: Some(policy.clone()),
                    rule: rule.name.clone(),
                    effect: rule.effect,
                    inconclusive: true,
                    message: bounded(&format!(
                        "Rule {name} is inconclusive: only the operator runs its check."
                    )),
                });
            }
        }
        results
    }

    /// Like [`Self::evaluate`], but a rule whose check has to run has no result. The second list names it as `POLICY/RULE`.
    pub fn evaluate_with_checks(
        &self,
        plan: &Json,
        namespace: &str,
        name: &str,
    ) -> (Vec<RuleResult>, Vec<String>) {
        let document = Document::new(plan, namespace, name);
        let cost_limit = BASE_COST + COST_PER_PLAN_VALUE * document.size();
        let (mut results, mut checks) = (Vec::new(), Vec::new());
        for (policy, rule) in &self.policy_rules {
            let subject = format!("Rule {policy}/{}", rule.name);
            let (inconclusive, message) = match evaluate_rule(rule, &document, cost_limit) {
                None => continue,
                Some(Finding::Matched(_)) if rule.check.is_some() => {
                    checks.push(format!("{policy}/{}", rule.name));
                    continue;
                }
                Some(Finding::Inconclusive(cause)) => (true, format!("{subject} is inconclusive: {cause}.")),
                Some(Finding::Matched(addresses)) => (false, describe_match(&subject, &addresses, rule)),
            };
            results.push(RuleResult {
                policy: Some(policy.clone()),
                rule: rule.name.clone(),
                effect: rule.effect,
                inconclusive,
                message: bounded(&message),
            });
        }
        // All `autoWhen` expressions share one cost limit, because a tenant controls them.
        let evaluator = Evaluator::new(cost_limit);
        for (index, source) in self.auto_when.iter().enumerate() {
            let rule = format!("autoWhen[{index}]");
            let outcome = compile(source, false)
                .map_err(EvaluationError::from)
                .and_then(|expression| evaluator.evaluate(&expression, &document.variables(None)));
            let message = match &outcome {
                Ok(true) => continue,
                Ok(false) => format!("{rule} is false: {:.200}.", source.trim()),
                Err(cause) => format!("{rule} is inconclusive: {cause}."),
            };
            results.push(RuleResult {
                policy: None,
                rule,
                effect: RuleEffect::RequireApproval,
                inconclusive: outcome.is_err(),
                message: bounded(&message),
            });
        }
        (results, checks)
    }
}

/// Returns the mistakes in a policy that do not depend on a plan.
pub fn validate(policy: &PlanPolicySpec) -> Vec<String> {
    let mut mistakes = Rules::new([("", policy)], &Approval::default()).mistakes();
    for rule in &policy.rules {
        if rule.require.is_some() && rule.effect != RuleEffect::RequireApproval {
            mistakes.push(format!(
                "rule {}: require is allowed only with the effect RequireApproval",
                rule.name
            ));
        }
        let of_check = rule.check.iter().flat_map(check::mistakes);
        mistakes.extend(of_check.map(|mistake| format!("rule {}: {mistake}", rule.name)));
    }
    mistakes.extend(windows::window_mistakes(&policy.apply_windows));
    mistakes.extend(selector::covers(policy, &Default::default()).err());
    mistakes
}

/// Whether the result is inconclusive because the expression needs a masked value.
pub fn needs_masked_value(result: &RuleResult) -> bool {
    reports_masked_value(result)
}

/// Whether the result is inconclusive only because the expression needs unknown values.
pub fn needs_unknown_value(result: &RuleResult) -> bool {
    reports_unknown_value(result)
}

fn matches_every_plan(rule: &PolicyRule) -> bool {
    rule.changes.is_none() && rule.expression.is_none() && rule.check.is_none()
}

fn compile(source: &str, has_change: bool) -> Result<Expression, String> {
    Expression::compile(source, &VARIABLES[..2 + usize::from(has_change)])
}

pub(crate) fn compile_rule(rule: &PolicyRule) -> Result<Expression, String> {
    compile(
        rule.expression.as_deref().unwrap_or("true"),
        rule.changes.is_some(),
    )
}

/// A match on one change is conclusive, even if the expression fails for others.
fn evaluate_rule(rule: &PolicyRule, document: &Document, cost_limit: u64) -> Option<Finding> {
    let subjects: Vec<_> = match &rule.changes {
        None => vec![None],
        Some(selector) => document
            .changes
            .iter()
            .filter(|change| change.is_selected(selector))
            .map(Some)
            .collect(),
    };
    let expression = match compile_rule(rule) {
        Ok(expression) => expression,
        Err(error) => return (!subjects.is_empty()).then_some(Finding::Inconclusive(error)),
    };
    let evaluator = Evaluator::new(cost_limit);
    let (mut matches, mut first_error) = (Vec::new(), None::<EvaluationError>);
    for change in subjects {
        let outcome = evaluator.evaluate(&expression, &document.variables(change));
        match (outcome, change) {
            (Ok(false), _) => {}
            (Ok(true), None) => return Some(Finding::Matched(Vec::new())),
            (Ok(true), Some(change)) => matches.push(change.address.clone()),
            (Err(error), None) => first_error = Some(error),
            (Err(error), Some(change)) => {
                // Any other error is reported first, because it remains when the values are known.
                first_error.take_if(|first| {
                    first.kind == ErrorKind::UnknownValue && error.kind != ErrorKind::UnknownValue
                });
                first_error.get_or_insert_with(|| EvaluationError {
                    kind: error.kind,
                    message: format!("for {:.200}, {error}", change.address),
                });
            }
        }
    }
    if matches.is_empty() {
        first_error.map(|error| Finding::Inconclusive(error.message))
    } else {
        Some(Finding::Matched(matches))
    }
}

fn describe_match(subject: &str, addresses: &[String], rule: &PolicyRule) -> String {
    let mut text = format!("{subject} matches");
    for (index, address) in addresses.iter().take(MAX_ADDRESSES).enumerate() {
        text += &format!("{} {address:.100}", if index == 0 { "" } else { "," });
    }
    if addresses.len() > MAX_ADDRESSES {
        text += &format!(" and {} more", addresses.len() - MAX_ADDRESSES);
    }
    match &rule.message {
        Some(message) => format!("{text}: {}.", message.trim().trim_end_matches('.')),
        None => text + ".",
    }
}

fn bounded(message: &str) -> String {
    escape_prose(message).chars().take(MAX_MESSAGE_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn plan() -> Json {
        let change = |ty: &str, name: &str, actions: Json, after: Json| {
            json!({"address": format!("{ty}.{name}"), "type": ty, "name": name, "mode": "managed",
                   "change": {"actions": actions, "after": after, "after_unknown": {"id": true}}})
        };
        let mut moved = change("aws_vpc", "moved", json!(["no-op"]), json!({}));
        moved["previous_address"] = json!("aws_vpc.old");
        json!({
            "resource_changes": [
                change("aws_rule", "masked", json!(["update"]), json!({"port": "(sensitive value)"})),
                change("aws_rule", "ssh", json!(["create"]), json!({"port": 22})),
                change("aws_db", "main", json!(["create", "delete"]), json!({})),
                change("aws_db", "same", json!(["no-op"]), json!({})),
                moved,
            ],
            "resource_drift": [
                change("aws_vpc", "moved", json!(["no-op"]), json!({})),
                change("aws_db", "same", json!(["update"]), json!({})),
            ],
            "action_invocations": [{"address": "action.aws_call.a", "type": "aws_call", "config_values": {"n": 1}}],
            "output_changes": {"a": {"actions": ["no-op"]}, "b": {"actions": ["create"]}},
        })
    }

    fn policy(mut rule: Json) -> PlanPolicySpec {
        rule["name"] = json!("r");
        rule["effect"] = json!("Deny");
        serde_json::from_value(json!({"rules": [rule]})).unwrap()
    }

    #[track_caller]
    fn check(rule: Json, expected: &str) {
        let results =
            Rules::new([("p", &policy(rule))], &Approval::default()).evaluate(&plan(), "team", "app");
        assert_eq!(
            results.iter().map(|result| &*result.message).collect::<String>(),
            expected
        );
        assert!(
            results
                .iter()
                .all(|result| result.inconclusive == expected.contains("inconclusive"))
        );
        assert_eq!(
            results.iter().any(needs_masked_value),
            expected.contains("is masked")
        );
    }

    #[test]
    fn selectors_choose_changes() {
        check(
            json!({"changes": {"actions": ["delete"]}}),
            "Rule p/r matches aws_db.main.",
        );
        check(
            json!({"changes": {"types": ["aws_d*"], "actions": ["replace"]}}),
            "Rule p/r matches aws_db.main.",
        );
        check(
            json!({"changes": {"actions": ["move", "invoke"]}}),
            "Rule p/r matches aws_vpc.moved, action.aws_call.a.",
        );
        check(json!({"changes": {"types": ["aws_d"]}}), "");
        check(
            json!({"changes": {}, "message": "No\nchanges."}),
            "Rule p/r matches aws_rule.masked, aws_rule.ssh, aws_db.main and 2 more: No changes.",
        );
    }

    #[test]
    fn a_replacement_counts_as_a_deletion() {
        let counts = "[plan.creates, plan.updates, plan.deletes, plan.replaces, plan.moves, plan.invokes, plan.outputs]";
        let expression = format!("{counts} == [2, 1, 1, 1, 1, 1, 1] && workspace.namespace == 'team'");
        check(json!({"expression": expression}), "Rule p/r matches.");
    }

    #[test]
    fn a_move_is_not_drift() {
        check(json!({"expression": "plan.drift == 1"}), "Rule p/r matches.");
    }

    #[test]
    fn an_error_is_inconclusive_unless_another_change_matches() {
        let rule = |port| json!({"changes": {"types": ["aws_rule"]}, "expression": format!("change.after.port == {port}")});
        check(rule(22), "Rule p/r matches aws_rule.ssh.");
        check(
            rule(80),
            "Rule p/r is inconclusive: for aws_rule.masked, change.after.port is masked as sensitive.",
        );
        check(
            json!({"expression": "change.type == ''"}),
            "Rule p/r is inconclusive: there is no variable \"change\"; use plan or workspace.",
        );
    }

    #[test]
    fn an_unknown_value_is_reported_only_without_another_error() {
        for (expression, is_unknown) in [
            ("change.after.id == 'a'", true),
            (
                "change.name == 'ssh' ? change.after.typo : change.after.id == 'a'",
                false,
            ),
            (
                "change.name == 'ssh' ? change.after.id == 'a' : change.after.typo",
                false,
            ),
        ] {
            let spec = policy(json!({"changes": {"types": ["aws_rule"]}, "expression": expression}));
            let results = Rules::new([("p", &spec)], &Approval::default()).evaluate(&plan(), "team", "app");
            assert!(results[0].inconclusive);
            assert_eq!(needs_unknown_value(&results[0]), is_unknown, "{expression}");
        }
    }

    #[test]
    fn exactly_the_declared_fields_exist() {
        for (variable, fields) in VARIABLES {
            let expression =
                Vec::from_iter(fields.iter().map(|field| format!("has({variable}.{field})"))).join(" && ");
            let expression = format!("{expression} && size({variable}) == {}", fields.len());
            check(
                json!({"changes": {"actions": ["delete"]}, "expression": expression}),
                "Rule p/r matches aws_db.main.",
            );
            let typo = policy(json!({"changes": {}, "expression": format!("{variable}.typo")}));
            assert!(validate(&typo)[0].contains("has no field \"typo\""));
        }
    }

    #[test]
    fn a_rule_with_warnings_is_valid_and_evaluated_as_written() {
        let rule = json!({"changes": {"types": ["aws_*"]}, "expression": "'destroy' in change.actions || change.type == 'aws_bd'"});
        let spec = policy(rule.clone());
        let rules = Rules::new([("p", &spec)], &Approval::default());
        assert!(validate(&spec).is_empty());
        assert!(rules.warnings()[0].starts_with("rule p/r: an action is never \"destroy\""));
        assert_eq!(
            rules.check_names(|name| Some(format!("{:?} {}", name.kind, name.text))),
            ["rule p/r: ResourceType aws_*; ResourceType aws_bd"]
        );
        check(rule, "");
    }

    #[test]
    fn an_invalid_rule_affects_only_plans_that_it_selects() {
        let rule = json!({"changes": {"types": ["other"]}, "expression": "("});
        assert_eq!(validate(&policy(rule.clone())).len(), 1);
        check(rule, "");
    }

    #[test]
    fn the_expression_decides_whether_a_check_runs() {
        let rule =
            |expression: &str| json!({"expression": expression, "check": {"image": "i", "command": ["c"]}});
        for (expression, inconclusive, required) in [("true", 0, "p/r"), ("false", 0, ""), ("(", 1, "")] {
            let rules = Rules::new([("p", &policy(rule(expression)))], &Approval::default());
            let (results, checks) = rules.evaluate_with_checks(&plan(), "team", "app");
            assert_eq!((results.len(), &*checks.concat()), (inconclusive, required));
        }
        check(
            rule("true"),
            "Rule p/r is inconclusive: only the operator runs its check.",
        );
    }

    #[test]
    fn only_the_presence_of_a_check_matters_to_a_plan() {
        let rules = |container: Json| {
            let mut spec = policy(json!({"check": container}));
            spec.rules[0].effect = RuleEffect::RequireApproval;
            Rules::new([("p", &spec)], &Approval::default())
        };
        let [first, second] = ["a", "b"].map(|image| rules(json!({"image": image, "command": [image]})));
        let plain = rules(Json::Null);
        assert_eq!(first.without_containers(), second.without_containers());
        assert_eq!(first.fingerprint(), second.fingerprint());
        assert_ne!(first.fingerprint(), plain.fingerprint());
        assert!(!plain.fingerprint().contains("check"));
        assert!(plain.require_approval_always() && !first.require_approval_always());
    }

    #[test]
    fn auto_when_reports_expressions_that_are_not_true() {
        let mut approval = Approval {
            auto_when: [
                "plan.forgets == 0",
                "plan.deletes == 0",
                "plan.changes[0].nme == 0",
            ]
            .map(String::from)
            .into(),
            ..Approval::default()
        };
        assert!(Rules::new([], &approval).is_empty());
        approval.policy = ApprovalPolicy::AutoWhen;
        let results = Rules::new([], &approval).evaluate(&plan(), "team", "app");
        assert_eq!(
            Vec::from_iter(results.iter().map(|result| &result.message)),
            [
                "autoWhen[1] is false: plan.deletes == 0.",
                "autoWhen[2] is inconclusive: there is no field \"nme\"."
            ]
        );
    }
}
