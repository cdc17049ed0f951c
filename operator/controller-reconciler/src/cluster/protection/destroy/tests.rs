//! The obstacles that follow from a spec, a status and a rule.

use serde_json::{Value, json};

use super::*;

/// Changes an applied `Destroy` Workspace whose state has one `aws_vpc`, under one rule.
fn obstacle(spec: Value, status: Value, rule: Option<Value>, jobs_by_default: bool) -> String {
    let mut object = json!({
    "metadata": {"namespace": "team", "name": "app"},
        "spec": {"source": {}, "deletionPolicy": "Destroy"},
        "status": {"state": state(1)},
    });
    for (part, fields) in [("spec", spec), ("status", status)] {
        for (key, value) in fields.as_object().unwrap() {
            object[part][key] = value.clone();
        }
    }
    let rule: Option<PolicyRule> = rule.map(|rule| serde_json::from_value(rule).unwrap());
    let blocking = rule
        .iter()
        .filter(|rule| may_block_some_destroy(rule, "team", &[ChangeAction::Move]));
    let rules = Vec::from_iter(blocking.map(|rule| ("p", rule)));
    let types = BTreeSet::from(["aws_vpc".to_owned()]);
    let Some(destroy) = Destroy::of(&serde_json::from_str(&object.to_string()).unwrap()) else {
        return String::new();
    };
    let context = DestroyContext {
        jobs_by_default,
        rules: &rules,
        types: Some(&types),
        may_invoke: false,
        token_config: destroy.configs.iter().find(|config| config.name == "federated"),
        protected: None,
        dependent: None,
    };
    destroy.obstacle(&context).unwrap_or_default()
}

fn state(resources: i64) -> Value {
    json!({"secret": "s", "lineage": "l", "serial": 1, "resourceCount": resources, "bytes": 1})
}

#[test]
fn only_a_workspace_with_something_to_destroy_has_an_obstacle() {
    let empty = state(0);
    for (spec, status, expected) in [
        (json!({}), json!({}), "Jobs"),
        (json!({"mode": "Destroy"}), json!({}), "Jobs"),
        (json!({"execution": {"mode": "InProcess"}}), json!({}), ""),
        (json!({"deletionPolicy": "Retain"}), json!({}), ""),
        (json!({"mode": "PlanOnly"}), json!({}), ""),
        (json!({"mode": "Observe"}), json!({}), ""),
        (json!({}), json!({"state": empty}), ""),
        (
            json!({}),
            json!({"state": null, "run": {"phase": "Planning"}}),
            "",
        ),
        (
            json!({}),
            json!({"state": null, "run": {"phase": "Applying"}}),
            "Jobs",
        ),
        (
            json!({}),
            json!({"state": empty, "run": {"phase": "Ended"}}),
            "Jobs",
        ),
    ] {
        let case = format!("{spec} {status}");
        assert_eq!(obstacle(spec, status, None, true), expected, "{case}");
    }
}

#[test]
fn a_destroy_cannot_use_what_must_be_created() {
    let kubeconfig = "a ServiceAccount token for spec.providers.kubeconfig";
    for (spec, provider, expected) in [
        (json!({"suspend": true, "deletionProtection": true}), "aws", ""),
        (json!({"execution": {"mode": "Job"}}), "aws", "Jobs"),
        (
            json!({"approval": {"require": {}}}),
            "aws",
            "PlanApprovals for spec.approval.require",
        ),
        (
            json!({"credentialFiles": [{"name": "f", "serviceAccountToken": {}}]}),
            "aws",
            "a ServiceAccount token for spec.credentialFiles",
        ),
        (
            json!({"providers": {"configRefs": [{"name": "static"}]}}),
            "aws",
            "",
        ),
        (
            json!({"providers": {"configRefs": [{"name": "federated"}]}}),
            "aws",
            "a ServiceAccount token for ProviderConfig federated",
        ),
        (json!({}), "helm", ""),
        (json!({"serviceAccountName": "a"}), "aws", ""),
        (json!({"serviceAccountName": "a"}), "helm", kubeconfig),
        (
            json!({"serviceAccountName": "a", "providers": {"kubeconfig": true}}),
            "aws",
            kubeconfig,
        ),
        (
            json!({"serviceAccountName": "a", "providers": {"kubeconfig": false}}),
            "helm",
            "",
        ),
        (
            json!({"serviceAccountName": "a", "env": [{"name": "KUBE_HOST", "value": "h"}]}),
            "helm",
            "",
        ),
    ] {
        let source = format!("registry.terraform.io/hashicorp/{provider}");
        let status = json!({"providers": [{"source": source, "version": "1.0.0"}]});
        let case = format!("{spec} {provider}");
        assert_eq!(obstacle(spec, status, None, false), expected, "{case}");
    }
}

#[test]
fn a_rule_counts_if_it_might_require_approvals_for_the_destroy() {
    for (effect, changes, counts) in [
        ("RequireApproval", json!(null), true),
        ("RequireApproval", json!({}), true),
        ("RequireApproval", json!({"actions": ["update", "delete"]}), true),
        (
            "RequireApproval",
            json!({"actions": ["create", "replace"]}),
            false,
        ),
        ("RequireApproval", json!({"types": ["aws_*"]}), true),
        ("RequireApproval", json!({"types": ["aws_vpc"]}), true),
        (
            "RequireApproval",
            json!({"types": ["aws_db_instance", "aws"]}),
            false,
        ),
        ("Warn", json!(null), false),
    ] {
        let rule = json!({"name": "r", "effect": effect, "changes": changes});
        let found = obstacle(json!({}), json!({}), Some(rule), false);
        assert_eq!(
            found == "PlanApprovals if rule p/r matches",
            counts,
            "{effect} {changes}"
        );
    }
}

#[test]
fn a_deny_rule_counts_if_it_is_about_deletions() {
    for (changes, expression, counts) in [
        (json!(null), None, true),
        (json!(null), Some("plan.deletes > 0"), true),
        (json!(null), Some("plan.creates > 100"), false),
        (
            json!(null),
            Some("!plan.changes.all(c, c.actions[0] in ['create', 'update'])"),
            true,
        ),
        (json!(null), Some("size(plan.changes) > 100"), true),
        (json!(null), Some("workspace.name == 'app'"), true),
        (json!(null), Some("workspace.name == 'do-not-delete'"), false),
        (
            json!(null),
            Some("workspace.namespace == 'production' && plan.deletes > 0"),
            false,
        ),
        (
            json!({}),
            Some("'create' in change.actions && change.after.public"),
            false,
        ),
        (json!({"actions": ["delete"]}), Some("change.before.keep"), true),
        (json!({"actions": ["create", "update"]}), None, false),
        (json!({"types": ["aws_db_instance"]}), None, false),
    ] {
        let rule = json!({"name": "r", "effect": "Deny", "changes": changes, "expression": expression});
        let expected = if counts {
            "a change of policy if rule p/r matches"
        } else {
            ""
        };
        let found = obstacle(json!({}), json!({}), Some(rule.clone()), false);
        assert_eq!(found, expected, "{rule}");
    }
}

#[test]
fn a_rule_about_moves_counts_only_without_a_refresh() {
    for (refresh, expected) in [(true, ""), (false, "PlanApprovals if rule p/r matches")] {
        let rule = json!({"name": "r", "effect": "RequireApproval", "expression": "plan.moves > 0"});
        let spec = json!({"plan": {"refresh": refresh}});
        assert_eq!(obstacle(spec, json!({}), Some(rule), false), expected);
    }
}

#[test]
fn the_message_stops_changing_when_the_list_is_long() {
    let message = |count| rejection(std::iter::repeat_n(("app", "Jobs".to_owned()), count));
    assert_eq!(message(0), None);
    assert!(message(1).unwrap().contains(": Workspace app needs Jobs. Delete"));
    assert_ne!(message(MAX_NAMED), message(MAX_NAMED + 1));
    assert_eq!(message(MAX_NAMED + 1), message(5000));
}

// Guards: guarantee an-undeclared-destroy-needs-approval
#[test]
fn a_rule_about_undeclared_destroys_blocks_the_namespace_unless_the_mode_declares_all_of_it() {
    let rule = json!({"name": "r", "effect": "RequireApproval", "expression": "plan.undeclaredDestroy"});
    let blocked = "PlanApprovals if rule p/r matches";
    for (spec, expected) in [
        (json!({}), blocked),
        (json!({"mode": "Destroy"}), ""),
        (
            json!({"mode": "Destroy", "plan": {"targets": ["aws_vpc.a"]}}),
            blocked,
        ),
    ] {
        assert_eq!(
            obstacle(spec.clone(), json!({}), Some(rule.clone()), false),
            expected,
            "{spec}"
        );
    }
}
