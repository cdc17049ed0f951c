//! What the result of a PlanPolicy rule or of its check means for a plan, as the reconciler's gate decides it.
//!
//! A rule has a CEL *expression*, and can have a *check*: a container that examines the plan. A result is
//! *inconclusive* if the expression or the check could not decide whether the rule matches.

use ashlar_api::{CheckPhase, CheckResult, RuleEffect, RuleResult};

/// The number of inconclusive attempts after which a check probably needs an administrator.
const STALLED_ATTEMPTS: i32 = 3;

/// What one result, or the strictest of several, means for a plan. The variants are ordered from lenient to strict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ruling {
    /// The result does not stop the plan.
    ///
    /// If a check passed but could not see some masked values, the plan may still need approval. That depends on the
    /// rule's settings, which the result lacks, so only the gate's obstacles report it.
    Allowed,
    /// The plan needs approval.
    NeedsApproval,
    /// A check is queued or in its first attempt. The plan waits for it, whatever the rule's effect.
    Pending,
    /// The check of a `Deny` rule was inconclusive. The plan is blocked until a retry has a result.
    Inconclusive,
    /// No approval permits the plan.
    Denied,
}

impl Ruling {
    /// The ruling of an expression that matched or could not be evaluated.
    pub fn of_rule(result: &RuleResult) -> Self {
        match result.effect {
            // An inconclusive rule denies too. Otherwise an author could escape it by marking a value as sensitive.
            RuleEffect::Deny => Self::Denied,
            RuleEffect::RequireApproval => Self::NeedsApproval,
            RuleEffect::Warn if result.inconclusive => Self::NeedsApproval,
            RuleEffect::Warn => Self::Allowed,
        }
    }

    /// The ruling of a check. A result that does not state its rule's effect may belong to a `Deny` rule, and counts as one.
    pub fn of_check(result: &CheckResult) -> Self {
        let effect = result.effect.unwrap_or(RuleEffect::Deny);

        match (result.phase, effect) {
            (CheckPhase::Pending, _) => Self::Pending,
            (CheckPhase::Passed, _) | (_, RuleEffect::Warn) => Self::Allowed,
            (_, RuleEffect::RequireApproval) => Self::NeedsApproval,
            (CheckPhase::Inconclusive, RuleEffect::Deny) => Self::Inconclusive,
            (CheckPhase::Matched, RuleEffect::Deny) => Self::Denied,
        }
    }

    /// The strictest ruling of a plan's expressions and checks.
    pub fn strictest<'a>(rules: &[RuleResult], checks: impl IntoIterator<Item = &'a CheckResult>) -> Self {
        let of_rules = rules.iter().map(Self::of_rule);
        let of_checks = checks.into_iter().map(Self::of_check);
        of_rules.chain(of_checks).max().unwrap_or(Self::Allowed)
    }
}

/// Whether the check is inconclusive, and a retry is unlikely to change that.
pub fn is_check_stalled(result: &CheckResult) -> bool {
    let is_hopeless = !is_check_retried(result) || result.attempts >= STALLED_ATTEMPTS;
    result.phase == CheckPhase::Inconclusive && is_hopeless
}

/// Whether an inconclusive check is tried again. A check that cannot run at all, because checks are disabled, has
/// neither attempts nor a `retry_at`. `retry_at` alone is not enough, because it is absent while a retry runs.
pub fn is_check_retried(result: &CheckResult) -> bool {
    result.attempts > 0 || result.retry_at.is_some()
}
