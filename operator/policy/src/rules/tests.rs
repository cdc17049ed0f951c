//! Evaluates and validates rules against one plan.

use ashlar_api::{PlanKind, Workspace};
use serde_json::json;

use serde_json::Value as Json;

use super::*;
use crate::{document::VARIABLES, needs_masked_value, needs_unknown_value, validate};

fn plan() -> Json {
    let change = |ty: &str, name: &str, actions: Json, after: Json| {
        json!({"address": format!("{ty}.{name}"), "type": ty, "name": name, "mode": "managed",
                   "change": {"actions": actions, "after": after, "after_unknown": {"id": true}}})
    };
    let mut moved = change("aws_vpc", "moved", json!(["no-op"]), json!({}));
    moved["previous_address"] = json!("aws_vpc.old");
    json!({
        "resource_changes": [
            change("aws_rule", "masked", json!(["update"]), json!({"port": "(sensitive value)"})),
            change("aws_rule", "ssh", json!(["create"]), json!({"port": 22})),
            change("aws_db", "main", json!(["create", "delete"]), json!({})),
            change("aws_db", "same", json!(["no-op"]), json!({})),
            moved,
        ],
        "resource_drift": [
            change("aws_vpc", "moved", json!(["no-op"]), json!({})),
            change("aws_db", "same", json!(["update"]), json!({})),
        ],
        "action_invocations": [{"address": "action.aws_call.a", "type": "aws_call", "config_values": {"n": 1}}],
        "output_changes": {"a": {"actions": ["no-op"]}, "b": {"actions": ["create"]}},
    })
}

fn policy(mut rule: Json) -> PlanPolicySpec {
    rule["name"] = json!("r");
    rule["effect"] = json!("Deny");
    serde_json::from_value(json!({"rules": [rule]})).unwrap()
}

#[track_caller]
fn check(rule: Json, expected: &str) {
    let workspace = Workspace::new("app", Default::default());
    let rules =
        Rules::new([("p", &policy(rule))], &Approval::default()).for_plan(&workspace, PlanKind::Apply);
    let results = rules.evaluate(&plan(), "team", "app");
    assert_eq!(
        rules.findings(&plan(), "team", "app").needs_masked_value,
        expected.contains("is masked")
    );
    assert_eq!(
        results.iter().map(|result| &*result.message).collect::<String>(),
        expected
    );
    assert!(
        results
            .iter()
            .all(|result| result.inconclusive == expected.contains("inconclusive"))
    );
    assert_eq!(
        results.iter().any(needs_masked_value),
        expected.contains("is masked")
    );
}

#[test]
fn selectors_choose_changes() {
    check(
        json!({"changes": {"actions": ["delete"]}}),
        "Rule p/r matches aws_db.main.",
    );
    check(
        json!({"changes": {"types": ["aws_d*"], "actions": ["replace"]}}),
        "Rule p/r matches aws_db.main.",
    );
    check(
        json!({"changes": {"actions": ["move", "invoke"]}}),
        "Rule p/r matches aws_vpc.moved, action.aws_call.a.",
    );
    check(json!({"changes": {"types": ["aws_d"]}}), "");
    check(
        json!({"changes": {}, "message": "No\nchanges."}),
        "Rule p/r matches aws_rule.masked, aws_rule.ssh, aws_db.main and 2 more: No changes.",
    );
}

#[test]
fn a_replacement_counts_as_a_deletion() {
    let counts =
        "[plan.creates, plan.updates, plan.deletes, plan.replaces, plan.moves, plan.invokes, plan.outputs]";
    let expression = format!("{counts} == [2, 1, 1, 1, 1, 1, 1] && workspace.namespace == 'team'");
    check(json!({"expression": expression}), "Rule p/r matches.");
}

#[test]
fn a_move_is_not_drift() {
    check(json!({"expression": "plan.drift == 1"}), "Rule p/r matches.");
}

#[test]
fn an_error_is_inconclusive_unless_another_change_matches() {
    let rule = |port| json!({"changes": {"types": ["aws_rule"]}, "expression": format!("change.after.port == {port}")});
    check(rule(22), "Rule p/r matches aws_rule.ssh.");
    check(
        rule(80),
        "Rule p/r is inconclusive: for aws_rule.masked, change.after.port is masked as sensitive.",
    );
    check(
        json!({"expression": "change.type == ''"}),
        "Rule p/r is inconclusive: there is no variable \"change\"; use plan or workspace.",
    );
}

#[test]
fn an_unknown_value_is_reported_only_without_another_error() {
    for (expression, is_unknown) in [
        ("change.after.id == 'a'", true),
        (
            "change.name == 'ssh' ? change.after.typo : change.after.id == 'a'",
            false,
        ),
        (
            "change.name == 'ssh' ? change.after.id == 'a' : change.after.typo",
            false,
        ),
    ] {
        let spec = policy(json!({"changes": {"types": ["aws_rule"]}, "expression": expression}));
        let findings = Rules::new([("p", &spec)], &Approval::default()).findings(&plan(), "team", "app");
        let result = &findings.results[0];
        assert!(result.inconclusive);
        assert_eq!(
            findings.awaiting_values.contains(result),
            is_unknown,
            "{expression}"
        );
        assert_eq!(needs_unknown_value(result), is_unknown, "{expression}");
    }
}

#[test]
fn exactly_the_declared_fields_exist() {
    for (variable, fields) in VARIABLES {
        let expression =
            Vec::from_iter(fields.iter().map(|field| format!("has({variable}.{field})"))).join(" && ");
        let expression = format!("{expression} && size({variable}) == {}", fields.len());
        check(
            json!({"changes": {"actions": ["delete"]}, "expression": expression}),
            "Rule p/r matches aws_db.main.",
        );
        let typo = policy(json!({"changes": {}, "expression": format!("{variable}.typo")}));
        assert!(validate(&typo)[0].contains("has no field \"typo\""));
    }
}

#[test]
fn a_rule_with_warnings_is_valid_and_evaluated_as_written() {
    let rule = json!({"changes": {"types": ["aws_*"]}, "expression": "'destroy' in change.actions || change.type == 'aws_bd'"});
    let spec = policy(rule.clone());
    let rules = Rules::new([("p", &spec)], &Approval::default());
    assert!(validate(&spec).is_empty());
    assert!(rules.warnings()[0].starts_with("rule p/r: an action is never \"destroy\""));
    assert_eq!(
        rules.check_names(|name| Some(format!("{:?} {}", name.kind, name.text))),
        ["rule p/r: ResourceType aws_*; ResourceType aws_bd"]
    );
    check(rule, "");
}

#[test]
fn an_invalid_rule_affects_only_plans_that_it_selects() {
    let rule = json!({"changes": {"types": ["other"]}, "expression": "("});
    assert_eq!(validate(&policy(rule.clone())).len(), 1);
    check(rule, "");
}

#[test]
fn the_expression_decides_whether_a_check_runs() {
    let rule =
        |expression: &str| json!({"expression": expression, "check": {"image": "i", "command": ["c"]}});
    for (expression, inconclusive, required) in [("true", 0, "p/r"), ("false", 0, ""), ("(", 1, "")] {
        let rules = Rules::new([("p", &policy(rule(expression)))], &Approval::default());
        let (results, checks) = rules.evaluate_with_checks(&plan(), "team", "app");
        assert_eq!((results.len(), &*checks.concat()), (inconclusive, required));
    }
    check(
        rule("true"),
        "Rule p/r is inconclusive: only the operator runs its check.",
    );
}

#[test]
fn only_the_presence_of_a_check_matters_to_a_plan() {
    let rules = |container: Json| {
        let mut spec = policy(json!({"check": container}));
        spec.rules[0].effect = RuleEffect::RequireApproval;
        Rules::new([("p", &spec)], &Approval::default())
    };
    let [first, second] = ["a", "b"].map(|image| rules(json!({"image": image, "command": [image]})));
    let plain = rules(Json::Null);
    assert_eq!(first.without_containers(), second.without_containers());
    assert_eq!(first.fingerprint(), second.fingerprint());
    assert_ne!(first.fingerprint(), plain.fingerprint());
    assert!(!plain.fingerprint().contains("check"));
    assert!(plain.require_approval_always() && !first.require_approval_always());
}

#[test]
fn auto_when_reports_expressions_that_are_not_true() {
    let mut approval = Approval {
        auto_when: [
            "plan.forgets == 0",
            "plan.deletes == 0",
            "plan.changes[0].nme == 0",
        ]
        .map(String::from)
        .into(),
        ..Approval::default()
    };
    assert!(Rules::new([], &approval).is_empty());
    approval.policy = ApprovalPolicy::AutoWhen;
    let results = Rules::new([], &approval).evaluate(&plan(), "team", "app");
    assert_eq!(
        Vec::from_iter(results.iter().map(|result| &result.message)),
        [
            "autoWhen[1] is false: plan.deletes == 0.",
            "autoWhen[2] is inconclusive: there is no field \"nme\"."
        ]
    );
}
