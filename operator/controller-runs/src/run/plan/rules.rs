//! Evaluates the policy rules for a new plan, and exports the plan if a rule requires a check.
//!
//! A rule's *check* is a container that examines the plan, and the *export* is the masked JSON plan that it receives.
//!
//! A MAC binds the results to the plan's digest and to the rules. If the MAC later fails to verify, for example because
//! a rule has changed, the reconciler plans again.

use std::collections::BTreeMap;

use ashlar_api::{ChangeCause, Reason, RequiredChecks, RuleEffect, RuleResult, RulesStatus, escape_line};
use ashlar_controller_model::{gate::rules_mac, reporting::message::truncate, run::result::RunError};
use ashlar_diag::Diag;
use ashlar_policy::{RuleSet, Rules};
use serde_json::Value as Json;

use super::{
    engine::Created,
    export::{self, Export},
    review::diff,
};
use crate::run::{context::session::RunSession, stored::exports};

/// The results of the rules, before they are bound to a digest.
#[derive(Default)]
pub(super) struct Evaluation {
    results: Vec<RuleResult>,
    checks: Option<PendingChecks>,
    /// The rules that are inconclusive only because they need unknown values.
    pub(super) awaiting_values: RuleSet,
}

/// The checks that a plan requires, before their input is stored.
struct PendingChecks {
    /// The names of the rules that require a check.
    required: Vec<String>,
    /// The input of the checks, or the error message if the plan could not be exported.
    export: Result<Export, String>,
}

impl Evaluation {
    pub(super) fn of_plan(
        session: &RunSession,
        rules: &Rules,
        created: &mut Created,
        causes: &BTreeMap<String, ChangeCause>,
    ) -> Self {
        if rules.is_empty() {
            return Self::default();
        }

        let json = diff::for_rules(&mut created.plan, &created.schemas, causes);
        Self::new(session, rules, json, || {
            let exported = match &created.tree {
                Some(tree) => export::of_plan(&created.plan, tree, &created.schemas, &created.redactor),
                None => Err(Diag::error(export::FAILED, "The configuration could not be loaded.").into()),
            };
            exported.map_err(|diags| created.redactor.errors(&diags, &created.sources))
        })
    }

    /// Evaluates the rules for `json`. Calls `export` only if a check is required.
    pub(super) fn new(
        session: &RunSession,
        rules: &Rules,
        json: Json,
        export: impl FnOnce() -> Result<Export, String>,
    ) -> Self {
        let workspace = &session.workspace;
        let findings = rules.findings(&json, &workspace.namespace, &workspace.name);
        // Free the document before the export, which is as large.
        drop(json);

        let checks = if findings.required_checks.is_empty() {
            None
        } else {
            Some(PendingChecks {
                required: findings.required_checks,
                export: export(),
            })
        };
        Self {
            results: findings.results,
            checks,
            awaiting_values: findings.awaiting_values,
        }
    }

    /// Stores the export in place of earlier ones, and returns the value of `status.plan.rules`.
    pub(super) async fn record(
        mut self,
        session: &RunSession,
        rules: &Rules,
        digest: &str,
    ) -> Result<Option<RulesStatus>, RunError> {
        // Pruning first keeps the number of Secrets within a quota.
        prune_exports(session, rules, digest).await;

        let mut checks = None;
        if let Some(PendingChecks { required, export }) = self.checks {
            let saved = match export {
                Ok(Export { json, masked }) => exports::save(session, digest, json.as_bytes())
                    .await
                    .map(|()| masked),
                Err(error) => Err(error),
            };
            match saved {
                Ok(masked) => {
                    checks = Some(RequiredChecks {
                        rules: required,
                        masked,
                    })
                }
                Err(error) => self.results.extend(skip_checks(rules, &required, &error)?),
            }
        }

        let keys = &session.env.keys;
        Ok((!rules.is_empty()).then(|| rules_mac::sign(digest, rules, self.results, checks, keys)))
    }
}

/// Handles the `required` checks of a plan whose export could not be created or stored.
///
/// If all their rules have the effect `Warn`, it returns a warning for each check. Otherwise, the run fails.
fn skip_checks(rules: &Rules, required: &[String], error: &str) -> Result<Vec<RuleResult>, RunError> {
    let skipped = rules.checks().filter(|(name, _)| required.contains(name));
    let warnings = skipped.map(|(name, rule)| {
        let message = truncate(&escape_line(&format!(
            "The check of rule {name} cannot run. {error}"
        )));
        if rule.effect != RuleEffect::Warn {
            return Err(RunError::failed(Reason::PlanFailed, message));
        }
        Ok(RuleResult {
            policy: name.split_once('/').map(|(policy, _)| policy.to_owned()),
            rule: rule.name.clone(),
            effect: rule.effect,
            // A rule that only warns must not block the plan, but an inconclusive result would require approval.
            inconclusive: false,
            message,
        })
    });
    warnings.collect()
}

/// Deletes the exports of other plans. It sends no request if no rule has a check.
pub(super) async fn prune_exports(session: &RunSession, rules: &Rules, digest: &str) {
    if rules.checks().next().is_some() {
        exports::prune(session, digest).await;
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Approval, PlanPolicySpec};
    use serde_json::json;

    use super::*;

    #[test]
    fn a_failed_export_fails_the_plan_unless_its_checks_only_warn() {
        let rules = [("a", "Warn"), ("b", "RequireApproval"), ("c", "Deny")]
            .map(|(name, effect)| json!({"name": name, "effect": effect, "check": {"image": "i", "command": ["c"]}}));
        let policy: PlanPolicySpec = serde_json::from_value(json!({"rules": rules})).unwrap();
        let rules = Rules::new([("p", &policy)], &Approval::default());
        let skip = |names: &str| {
            let required = Vec::from_iter(names.split(' ').map(str::to_owned));
            skip_checks(&rules, &required, "The quota is full.").ok()
        };
        let warnings = skip("p/a").unwrap();
        assert!(warnings[0].effect == RuleEffect::Warn && !warnings[0].inconclusive);
        assert_eq!(
            warnings[0].message,
            "The check of rule p/a cannot run. The quota is full."
        );
        assert_eq!(skip("p/a p/b"), None);
        assert_eq!(skip("p/a p/c"), None);
    }
}
