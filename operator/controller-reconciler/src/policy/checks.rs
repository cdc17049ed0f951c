//! The checks that a plan needs, and what their results mean for their rules. Pure.
//!
//! A *check* is a container that examines the masked plan for one rule of a PlanPolicy, and the *checker* is the
//! component that runs it. A check *matches* if it finds a violation, and the rule's effect then applies.

use ashlar_api::{
    ApprovalRequirement, CheckPhase, CheckResult, MaskedAttributes, PolicyRule, RequiredChecks, RuleEffect,
    RuleResult,
};
use ashlar_controller_model::gate::check::{CheckProgress, CheckRequest};
use ashlar_policy::Rules;
use ashlar_status::Ruling;

/// A check that the pending plan needs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RequiredCheck {
    pub(crate) rule: PolicyRule,
    /// Its phase is `Pending` until the checker returns an authenticated result with another phase.
    pub(crate) result: CheckResult,
}

impl RequiredCheck {
    /// The checks of the plan with this digest, all of them pending. The caller must have authenticated `required`.
    pub(super) fn list(rules: &Rules, required: &RequiredChecks, digest: &str) -> Vec<Self> {
        let selected = rules.checks().filter(|(name, _)| required.rules.contains(name));
        let checks = selected.map(|(name, rule)| Self {
            rule: rule.clone(),
            result: CheckResult {
                rule: name,
                digest: digest.to_owned(),
                masked: required.masked.clone(),
                ..CheckResult::default()
            },
        });
        checks.collect()
    }

    /// Replaces `self.result` with the entry of `results` for the same rule and plan, if there is one.
    pub(super) fn update(&mut self, results: &[CheckResult]) {
        let own = &mut self.result;
        let found = results
            .iter()
            .find(|result| result.rule == own.rule && result.digest == own.digest);
        let Some(result) = found else { return };

        *own = CheckResult {
            masked: result.masked.clone().or(own.masked.take()),
            ..result.clone()
        };
    }

    /// The checker's message. A result that has none gets a general one.
    pub(crate) fn message(&self) -> String {
        if !self.result.message.is_empty() {
            return self.result.message.clone();
        }

        let name = &self.result.rule;
        match self.result.phase {
            CheckPhase::Pending => format!("The check of rule {name} has no result yet."),
            CheckPhase::Passed => format!("The check of rule {name} passed."),
            CheckPhase::Matched => format!("Rule {name} matches."),
            CheckPhase::Inconclusive => format!("The check of rule {name} is inconclusive."),
        }
    }

    /// If the check matched, returns the result that the rule would have if its CEL expression alone had matched.
    pub(super) fn to_match(&self) -> Option<RuleResult> {
        if self.result.phase != CheckPhase::Matched {
            return None;
        }

        // The result names its rule as `policy/rule`.
        let policy = self.result.rule.split('/').next();
        Some(RuleResult {
            policy: policy.map(str::to_owned),
            rule: self.rule.name.clone(),
            effect: self.rule.effect,
            inconclusive: false,
            message: self.message(),
        })
    }

    /// What the result means for the plan. The effect comes from the current rule, not from the result.
    pub(crate) fn ruling(&self) -> Ruling {
        Ruling::of_check(&CheckResult {
            phase: self.result.phase,
            effect: Some(self.rule.effect),
            ..CheckResult::default()
        })
    }

    /// Whether the check matched under a `Deny` rule.
    pub(crate) fn denies(&self) -> bool {
        self.ruling() == Ruling::Denied
    }

    /// The approvals that the rule requires if the check's result makes the plan need approval.
    pub(crate) fn requirement(&self) -> ApprovalRequirement {
        self.rule.require.clone().unwrap_or_default()
    }

    /// The changed attributes that were masked from a check that passed. The check could not examine them, so the plan
    /// needs approval. Returns `None` if the rule only warns, or sets `acceptMaskedValues`.
    pub(crate) fn unaccepted_masks(&self) -> Option<&MaskedAttributes> {
        let check = self.rule.check.as_ref();
        let is_accepted =
            self.rule.effect == RuleEffect::Warn || check.is_some_and(|check| check.accept_masked_values);
        if is_accepted || self.result.phase != CheckPhase::Passed {
            return None;
        }

        self.result.masked.as_ref()
    }
}

/// The results in an installation that runs no checks.
pub fn disabled(request: &CheckRequest) -> CheckProgress {
    let results = request.rules.iter().map(|check| CheckResult {
        rule: check.name.clone(),
        effect: Some(check.rule.effect),
        digest: request.digest.clone(),
        phase: CheckPhase::Inconclusive,
        message: format!(
            "The check of rule {} cannot run, because checks are disabled. An administrator must set the \
             chart value checks.namespace.",
            check.name
        ),
        masked: request.masked.clone(),
        ..CheckResult::default()
    });

    CheckProgress {
        results: results.collect(),
        is_export_missing: false,
    }
}
