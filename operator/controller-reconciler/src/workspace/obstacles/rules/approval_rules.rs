//! A plan needs approval if a `RequireApproval` rule matches, a rule is inconclusive, or an `autoWhen` expression is not true.

use ashlar_api::{Reason, RuleEffect};

use crate::{
    policy::MatchedRule,
    workspace::{observation::Observation, obstacles::obstacle::Obstacle},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let rules = observed.findings.rules.iter();
    let matched = rules.filter(|rule| match rule.result.effect {
        RuleEffect::Deny => false,
        RuleEffect::Warn => rule.result.inconclusive,
        RuleEffect::RequireApproval => true,
    });
    Vec::from_iter(matched.map(describe))
}

fn describe(rule: &MatchedRule) -> Obstacle {
    let (result, requirement) = (&rule.result, rule.requirement.clone());
    let (reason, policy) = match result.policy.as_deref() {
        Some(policy) => (Reason::PolicyRequiresApproval, policy),
        None => (Reason::AutoRuleNotMet, ""),
    };
    // The count of approvals already names a rule that matches every plan.
    let message = match rule.is_unconditional && requirement.is_some() {
        true => "",
        false => &result.message,
    };
    let origin = format!("rule {policy}/{}", result.rule);
    Obstacle {
        requirement: requirement.map(|requirement| (origin, requirement)),
        ..Obstacle::needs_approval(reason, message, "")
    }
}
