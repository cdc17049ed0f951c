//! A plan needs approval if a `RequireApproval` rule matches, a rule is inconclusive, or an `autoWhen`
//! expression is not true.

use ashlar_api::Reason;
use ashlar_status::Ruling;

use crate::{
    policy::MatchedRule,
    workspace::{observation::Observation, obstacles::obstacle::Obstacle},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let rules = observed.findings.rules.iter();
    let matched = rules.filter(|rule| Ruling::of_rule(&rule.result) == Ruling::NeedsApproval);
    matched.map(describe).collect()
}

fn describe(rule: &MatchedRule) -> Obstacle {
    let result = &rule.result;

    // A result without a policy comes from `spec.approval.autoWhen`.
    let (reason, policy) = match result.policy.as_deref() {
        Some(policy) => (Reason::PolicyRequiresApproval, policy),
        None => (Reason::AutoRuleNotMet, ""),
    };
    let origin = format!("rule {policy}/{}", result.rule);

    // A rule is *unconditional* if it matches every plan and has no message of its own. If it also requires
    // PlanApprovals, `obstacles::approvals` adds a sentence such as "The plan has 0 of 2 approvals for rule
    // prod/review". That sentence names the rule, so the obstacle needs no other message.
    let is_named_by_count = rule.is_unconditional && rule.requirement.is_some();
    let message = if is_named_by_count { "" } else { &result.message };

    Obstacle {
        requirement: rule.requirement.clone().map(|requirement| (origin, requirement)),
        ..Obstacle::needs_approval(reason, message, "")
    }
}
