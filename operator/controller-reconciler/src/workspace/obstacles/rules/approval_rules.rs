//! A plan needs approval if a `RequireApproval` rule matches, a rule is inconclusive, or an `autoWhen` expression is not true.

use ashlar_api::{Reason, RuleEffect};

use crate::{
    policy::MatchedRule,
    workspace::{observation::Observation, obstacles::obstacle::Obstacle},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let matched = observed
        .findings
        .rules
        .iter()
        .filter(|rule| match rule.result.effect {
            RuleEffect::Deny => false,
            RuleEffect::Warn => rule.result.inconclusive,
            RuleEffect::RequireApproval => true,
        });
    Vec::from_iter(matched.map(
        |MatchedRule {
             result,
             requirement,
             is_unconditional,
         }| {
            let reason = match result.policy {
                Some(_) => Reason::PolicyRequiresApproval,
                None => Reason::AutoRuleNotMet,
            };
            // The count of approvals already names a rule that matches every plan.
            let message = if *is_unconditional && requirement.is_some() {
                ""
            } else {
                &result.message
            };
            let origin = format!(
                "rule {}/{}",
                result.policy.as_deref().unwrap_or_default(),
                result.rule
            );
            Obstacle {
                requirement: requirement.clone().map(|requirement| (origin, requirement)),
                ..Obstacle::needs_approval(reason, message, "")
            }
        },
    ))
}
