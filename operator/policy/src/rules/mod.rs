//! The rules of the PlanPolicies that cover a Workspace, and its `autoWhen` expressions.
//!
//! This file collects them and answers questions about their definitions. `evaluate` computes their results for a plan, and
//! `lint` finds the mistakes that do not depend on a plan. `undeclared` supplies the one variable that depends on the spec.

pub(crate) mod evaluate;
pub(crate) mod findings;
pub(crate) mod lint;
#[cfg(test)]
mod tests;
pub(crate) mod undeclared;

use ashlar_api::{
    Approval, ApprovalPolicy, ApprovalRequirement, Check, PlanPolicySpec, PolicyRule, RuleEffect, RuleResult,
};
use serde::{Deserialize, Serialize};

/// The rules that apply to the plans of one Workspace.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rules {
    /// Each rule with the name of its policy.
    policy_rules: Vec<(String, PolicyRule)>,
    auto_when: Vec<String>,
    /// The value of `plan.undeclaredDestroy`, if [`Self::for_plan`] has found an expression that names it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    is_undeclared_destroy: Option<bool>,
}

impl Rules {
    /// Collects the rules of these PlanPolicies, which are given with their names. Includes `approval.auto_when` only
    /// if the approval policy is `AutoWhen`.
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
            is_undeclared_destroy: None,
        }
    }

    /// Whether there is nothing to evaluate.
    pub fn is_empty(&self) -> bool {
        self.policy_rules.is_empty() && self.auto_when.is_empty()
    }

    /// Returns a copy in which each `check` is empty. The copy has the same results and fingerprint, and reveals no image,
    /// command or Secret name.
    #[must_use]
    pub fn without_containers(&self) -> Self {
        let mut rules = self.clone();
        for (_, rule) in &mut rules.policy_rules {
            if let Some(check) = &mut rule.check {
                *check = Check::default();
            }
        }
        rules
    }

    /// Encodes everything that can change the results of [`Self::evaluate`].
    pub fn fingerprint(&self) -> String {
        let mut rules = self.without_containers();
        for (_, rule) in &mut rules.policy_rules {
            rule.require = None;
        }
        serde_json::json!(rules).to_string()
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

    /// The results that every plan has for the rules that require the approval of someone other than its authors.
    pub fn two_person_results(&self) -> impl Iterator<Item = RuleResult> {
        self.policy_rules.iter().filter_map(|(policy, rule)| {
            let excludes_authors = rule
                .require
                .as_ref()
                .is_some_and(|require| require.exclude_author);
            let is_two_person =
                rule.effect == RuleEffect::RequireApproval && excludes_authors && matches_every_plan(rule);
            is_two_person.then(|| evaluate::matched_result(policy, rule, &[]))
        })
    }

    /// The policy name and the rule name of each `Deny` rule.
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
}

fn matches_every_plan(rule: &PolicyRule) -> bool {
    rule.changes.is_none() && rule.expression.is_none() && rule.check.is_none()
}
