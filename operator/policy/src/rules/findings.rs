//! What the rules found in one plan.
//!
//! A `RuleResult` is part of a Workspace's status, and says only in its message why a rule is inconclusive. This module keeps
//! that cause as a value, for the code that has just evaluated the rules.

use std::collections::BTreeSet;

use ashlar_api::RuleResult;

use crate::expression::ErrorKind;

/// The result of [`Rules::findings`](super::Rules::findings).
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct RuleFindings {
    /// The rules that match or are inconclusive, and the `autoWhen` expressions that are not true.
    pub results: Vec<RuleResult>,
    /// The rules whose check has to run, as `POLICY/RULE`. They have no result.
    pub required_checks: Vec<String>,
    /// The rules that are inconclusive only because they need values that are known after the apply.
    pub awaiting_values: RuleSet,
    /// Whether a rule is inconclusive because it needs a sensitive value.
    pub needs_masked_value: bool,
}

/// A set of rules, identified by their results.
#[derive(Clone, Debug, Default)]
pub struct RuleSet(BTreeSet<(Option<String>, String)>);

impl RuleSet {
    /// Whether the set has the rule of this result.
    pub fn contains(&self, result: &RuleResult) -> bool {
        self.0.contains(&(result.policy.clone(), result.rule.clone()))
    }
}

impl RuleFindings {
    /// Adds a result. `error` is the kind of error that made it inconclusive.
    pub(super) fn add(&mut self, result: RuleResult, error: Option<ErrorKind>) {
        match error {
            Some(ErrorKind::UnknownValue) => {
                let rule = (result.policy.clone(), result.rule.clone());
                self.awaiting_values.0.insert(rule);
            }
            Some(ErrorKind::MaskedValue) => self.needs_masked_value = true,
            Some(ErrorKind::Other) | None => {}
        }
        self.results.push(result);
    }
}
