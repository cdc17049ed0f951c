//! Finds the mistakes and probable mistakes in rules and policies, without a plan.

use ashlar_api::{Approval, PlanPolicySpec, RuleEffect};

use super::Rules;
use crate::{
    check,
    expression::{NameKind, Report},
    names::RuleName,
    selector,
    source::Source,
    windows,
};

impl Rules {
    /// Returns the mistakes in the expressions that do not depend on a plan.
    pub fn mistakes(&self) -> Vec<String> {
        let mut mistakes = Vec::new();
        for (_, rule) in &self.policy_rules {
            if let Err(error) = Source::of_rule(rule).compile() {
                mistakes.push(format!("rule {}: {error}", rule.name));
            }
        }
        for (index, text) in self.auto_when.iter().enumerate() {
            if let Err(error) = Source::of_auto_when(text).compile() {
                mistakes.push(format!("autoWhen[{index}]: {error}"));
            }
        }
        mistakes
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

    /// Calls `check` for each name that a selector or a comparison mentions, and returns the problems as one text for
    /// each rule. The caller supplies `check` because only it knows which resource types, providers and namespaces
    /// exist.
    pub fn check_names(&self, check: impl Fn(RuleName<'_>) -> Option<String>) -> Vec<String> {
        let mut warnings = Vec::new();
        for (subject, report) in self.reports() {
            let all = &report.names;
            let names = all.iter().map(|(kind, text)| RuleName {
                kind: *kind,
                text,
                all,
            });

            let problems: Vec<_> = names.filter_map(&check).collect();
            if !problems.is_empty() {
                warnings.push(format!("{subject}: {}", problems.join("; ")));
            }
        }
        warnings
    }

    /// The static analysis of each rule and expression, with its name for a message.
    fn reports(&self) -> Vec<(String, Report)> {
        let mut reports = Vec::new();
        for (policy, rule) in &self.policy_rules {
            let mut report = Source::of_rule(rule).analyze();
            for pattern in rule.changes.iter().flat_map(|selector| &selector.types) {
                report.names.insert((NameKind::ResourceType, pattern.clone()));
            }

            // A policy that is validated on its own has no name.
            let separator = if policy.is_empty() { "" } else { "/" };
            reports.push((format!("rule {policy}{separator}{}", rule.name), report));
        }

        for (index, text) in self.auto_when.iter().enumerate() {
            reports.push((format!("autoWhen[{index}]"), Source::of_auto_when(text).analyze()));
        }
        reports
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
        for mistake in rule.check.iter().flat_map(check::mistakes) {
            mistakes.push(format!("rule {}: {mistake}", rule.name));
        }
    }

    mistakes.extend(windows::window_mistakes(&policy.apply_windows));
    // An invalid namespace selector fails whatever the labels are, so matching empty labels is enough to validate it.
    if let Err(mistake) = selector::covers(policy, &Default::default()) {
        mistakes.push(mistake);
    }
    mistakes
}
