//! The variable `plan.undeclaredDestroy`, which is true for a destroy that only the deletion of its Workspace asks for.
//!
//! A declared and an undeclared destroy can have the same digest. The value is therefore stored in [`Rules`] and is part
//! of their fingerprint, so that the results for one never count for the other.

use ashlar_api::{ChangeAction, Mode, PlanKind, PolicyRule, RuleEffect, Workspace, WorkspaceSpec};

use super::Rules;
use crate::document::UNDECLARED_DESTROY;

/// Whether the spec asks for the destroy of all resources. Targets and exclusions declare only a part of them, and a
/// deletion ignores both.
pub fn declares_destroy(spec: &WorkspaceSpec) -> bool {
    spec.mode == Mode::Destroy && spec.plan.targets.is_empty() && spec.plan.exclude.is_empty()
}

impl Rules {
    /// Returns the rules for a plan of this kind. Without this call, an expression that reads `plan.undeclaredDestroy` is
    /// inconclusive.
    #[must_use]
    pub fn for_plan(mut self, workspace: &Workspace, kind: PlanKind) -> Self {
        let is_deletion = kind == PlanKind::Destroy && workspace.metadata.deletion_timestamp.is_some();
        let of_policies = self
            .policy_rules
            .iter()
            .filter_map(|(_, rule)| rule.expression.as_ref());
        let is_named = of_policies
            .chain(&self.auto_when)
            .any(|text| text.contains(UNDECLARED_DESTROY));

        // Other rules do not get the variable, so their fingerprint and their stored results stay valid.
        self.is_undeclared_destroy = is_named.then(|| is_deletion && !declares_destroy(&workspace.spec));
        self
    }

    /// Whether a PlanPolicy certainly requires approval before an undeclared destroy deletes an object.
    pub fn require_approval_of_undeclared_destroys(&self) -> bool {
        let mut rules = self.policy_rules.iter();
        rules.any(|(_, rule)| rule.effect == RuleEffect::RequireApproval && matches_undeclared_destroys(rule))
    }
}

fn matches_undeclared_destroys(rule: &PolicyRule) -> bool {
    let selects_deletions = rule.changes.as_ref().is_none_or(|changes| {
        changes.types.is_empty()
            && (changes.actions.is_empty() || changes.actions.contains(&ChangeAction::Delete))
    });
    let expression = rule.expression.as_deref();
    let is_true = expression.is_none_or(|text| text.trim().strip_prefix("plan.") == Some(UNDECLARED_DESTROY));
    selects_deletions && is_true && rule.check.is_none()
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Approval, PlanPolicySpec};
    use serde_json::{Value, json};

    use super::*;
    use crate::{may_match_deletion, may_match_destroy};

    fn policy(mut rule: Value) -> PlanPolicySpec {
        (rule["name"], rule["effect"]) = (json!("r"), json!("RequireApproval"));
        serde_json::from_value(json!({"rules": [rule]})).unwrap()
    }

    fn rules(expression: &str) -> Rules {
        Rules::new(
            [("p", &policy(json!({"expression": expression})))],
            &Approval::default(),
        )
    }

    fn workspace(is_deleted: bool, mut spec: Value) -> Workspace {
        spec["source"] = json!({});
        let metadata = json!({"deletionTimestamp": is_deleted.then_some("2026-01-01T00:00:00Z")});
        serde_json::from_str(&json!({"metadata": metadata, "spec": spec}).to_string()).unwrap()
    }

    // Guards: guarantee an-undeclared-destroy-needs-approval
    #[test]
    fn only_a_deletion_without_a_complete_declaration_is_undeclared() {
        let declared = json!({"mode": "Destroy"});
        let targeted = json!({"mode": "Destroy", "plan": {"targets": ["a.b"]}});
        let excluding = json!({"mode": "Destroy", "plan": {"exclude": ["a.b"]}});
        for (is_deleted, spec, kind, expected) in [
            (true, &json!({}), PlanKind::Destroy, true),
            (true, &targeted, PlanKind::Destroy, true),
            (true, &excluding, PlanKind::Destroy, true),
            (true, &declared, PlanKind::Destroy, false),
            (true, &json!({}), PlanKind::Operation, false),
            (false, &declared, PlanKind::Destroy, false),
            (false, &targeted, PlanKind::Destroy, false),
            (false, &json!({}), PlanKind::Apply, false),
        ] {
            let rules = rules("plan.undeclaredDestroy").for_plan(&workspace(is_deleted, spec.clone()), kind);
            let results = rules.evaluate(&json!({}), "team", "app");
            assert_eq!(
                results.len(),
                usize::from(expected),
                "{is_deleted} {spec} {kind:?}"
            );
            assert!(results.iter().all(|result| !result.inconclusive));
        }
    }

    #[test]
    fn an_expression_reads_only_a_value_that_the_fingerprint_covers() {
        let [undeclared, declared] =
            [json!({}), json!({"mode": "Destroy"})].map(|spec| workspace(true, spec));
        let bind = |expression, workspace| rules(expression).for_plan(workspace, PlanKind::Destroy);

        let named = "plan.undeclaredDestroy";
        assert_ne!(
            bind(named, &undeclared).fingerprint(),
            bind(named, &declared).fingerprint()
        );
        assert!(rules(named).evaluate(&json!({}), "team", "app")[0].inconclusive);

        let computed = "plan['undeclared' + 'Destroy']";
        let bound = bind(computed, &declared);
        assert_eq!(bound.fingerprint(), rules(computed).fingerprint());
        assert!(!bound.fingerprint().contains("is_undeclared"));
        assert!(bound.evaluate(&json!({}), "team", "app")[0].inconclusive);
    }

    #[test]
    fn a_prediction_exempts_only_a_declared_destroy() {
        let rule = &policy(json!({"expression": "plan.undeclaredDestroy"})).rules[0];
        assert!(may_match_destroy(rule, "team", None, &[]));
        assert!(may_match_deletion(rule, "team", None, &[], false));
        assert!(!may_match_deletion(rule, "team", None, &[], true));
    }

    #[test]
    fn a_narrower_rule_is_no_certain_protection() {
        let expression = "plan.undeclaredDestroy";
        for (rule, expected) in [
            (json!({}), true),
            (
                json!({"expression": expression, "changes": {"actions": ["delete"]}}),
                true,
            ),
            (
                json!({"expression": expression, "changes": {"actions": ["forget"]}}),
                false,
            ),
            (
                json!({"expression": expression, "changes": {"types": ["aws_vpc"]}}),
                false,
            ),
            (
                json!({"expression": "plan.undeclaredDestroy && plan.deletes > 9"}),
                false,
            ),
        ] {
            let rules = Rules::new([("p", &policy(rule.clone()))], &Approval::default());
            assert_eq!(
                rules.require_approval_of_undeclared_destroys(),
                expected,
                "{rule}"
            );
        }
    }
}
