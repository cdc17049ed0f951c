//! Predictions for the Workspace `team/app`.

use super::*;
use crate::document::VARIABLES;

fn rule(changes: Json, expression: &str) -> PolicyRule {
    let rule = json!({"name": "r", "effect": "Deny", "changes": changes, "expression": expression});
    serde_json::from_value(rule).unwrap()
}

#[track_caller]
fn check(changes: Json, expressions: &[&str], expected: bool) {
    for expression in expressions {
        let rule = rule(changes.clone(), expression);
        assert!(Source::of_rule(&rule).compile().is_ok(), "{expression}");
        assert_eq!(
            may_match_destroy(&rule, "team", Some("app"), &[]),
            expected,
            "{expression}"
        );
    }
}

#[test]
fn a_rule_that_permits_only_other_actions_matches() {
    let of_plan = [
        "!plan.changes.all(c, c.actions.all(a, a in ['create', 'update']))",
        "plan.changes.exists(c, c.actions != ['create'] && c.actions != ['update'])",
        "size(plan.changes) != plan.creates + plan.updates",
        "plan.creates == 0",
    ];
    check(Json::Null, &of_plan, true);
    check(
        json!({}),
        &["!('create' in change.actions)", "change.after == null"],
        true,
    );
}

#[test]
fn a_rule_that_depends_on_the_changes_may_match() {
    let of_plan = [
        "plan.deletes > 1000",
        "plan.forgets > 0",
        "plan.missing > 0",
        "plan.outputs > 0",
        "size(plan.changes) == 7",
        "plan.changes.exists(c, c.type == 'aws_db_instance')",
        "plan.changes.exists_one(c, c.address.startsWith('module.db'))",
        "plan.changes.filter(c, c.mode == 'managed').size() > 3",
        "plan.changes.all(c, 'create' in c.actions)",
        "plan.changes[1].name == 'a'",
    ];
    check(Json::Null, &of_plan, true);
    let of_change = ["change.before.tags.keep == 'yes'", "change.cause == 'Missing'"];
    check(json!({}), &of_change, true);
}

#[test]
fn a_rule_that_can_fail_may_match() {
    let of_plan = [
        "plan.changes.filter(c, c.before.port == 22).exists(c, 'create' in c.actions)",
        "plan.changes.map(c, c.after.port).exists(port, false)",
        "plan.deletes / plan.creates > 1 ? false : false",
        "plan.changes.filter(c, c.type.matches(c.name)).exists(c, false)",
        "plan.creates",
    ];
    check(Json::Null, &of_plan, true);
    check(
        json!({}),
        &["change.after.acl == 'public'", "change.before == change.after"],
        true,
    );

    for (changes, expected) in [
        (json!(null), true),
        (json!({}), true),
        (json!({"actions": ["create"]}), false),
    ] {
        assert_eq!(
            may_match_destroy(&rule(changes, "("), "team", None, &[]),
            expected
        );
    }
}

#[test]
fn a_rule_that_a_large_destroy_makes_too_expensive_may_match() {
    let scan = "plan.changes.exists(other, 'create' in other.actions)";
    check(Json::Null, &[scan], false);
    check(json!({}), &[scan], true);
    check(
        Json::Null,
        &[&format!("plan.changes.exists(c, {scan}) && false")],
        true,
    );
    check(
        Json::Null,
        &[&format!(
            "plan.changes.exists(c, 'create' in c.actions && {scan})"
        )],
        false,
    );
}

#[test]
fn a_rule_that_restricts_only_creations_and_updates_does_not_match() {
    let of_plan = [
        "plan.creates + plan.updates + plan.replaces > 100",
        "plan.creates > 0 && plan.deletes > 0",
        "!plan.changes.all(c, !('create' in c.actions) || c.after.tags.owner != '')",
        "!plan.changes.all(c, c.after.size < 10 || c.actions[0] != 'create')",
        "plan.changes.exists(c, c.after.acl == 'public' && c.actions == ['create'])",
        "plan.changes.exists(c, c['actions'].exists(a, a in ['create', 'update']) && c.after.public)",
        "plan.changes.exists(c, 'create' in c.actions ? c.after.public : false)",
        "plan.changes.exists_one(c, 'create' in c.actions)",
        "plan.changes.filter(c, 'create' in c.actions).size() > 10",
        "plan.changes.filter(c, 'create' in c.actions).exists(c, c.after.public)",
        "plan.changes.filter(c, c.type.matches('^aws_')).exists(c, 'create' in c.actions)",
        "plan.changes.map(c, c.type == 'aws_vpc', c.actions).exists(actions, 'create' in actions)",
        "'create' in plan.changes.map(c, c.actions[0])",
    ];
    check(Json::Null, &of_plan, false);
    let of_change = [
        "change.after != null && change.after.acl == 'public'",
        "change.before == null && change.after.acl == 'public'",
        "change.?after.?acl.orValue('') == 'public'",
        "!('delete' in change.actions || 'forget' in change.actions) && change.type == 'aws_iam_user'",
    ];
    check(json!({}), &of_change, false);
    check(json!({"actions": ["create", "replace"]}), &["true"], false);
}

#[test]
fn known_facts_decide_a_rule_whatever_its_text() {
    let of_plan = [
        "workspace.name == 'do-not-delete'",
        "workspace.namespace.startsWith('prod') && plan.deletes > 0",
        "plan.deletes > 0 && !(workspace.name in ['app', 'web'])",
        "plan.creates > {'team': 5}[workspace.namespace]",
        "plan.changes.exists(c, c.cause == 'Drift' || c.mode == 'data')",
    ];
    check(Json::Null, &of_plan, false);
    check(Json::Null, &["workspace.name == 'app' && plan.deletes > 0"], true);

    let by_name = rule(Json::Null, "workspace.name == 'other'");
    assert!(may_match_destroy(&by_name, "team", None, &[]));
}

#[test]
fn moves_and_invocations_count_only_if_the_destroy_can_have_them() {
    for (action, count) in [(ChangeAction::Move, "moves"), (ChangeAction::Invoke, "invokes")] {
        for rule in [
            rule(json!({"actions": [action]}), "true"),
            rule(Json::Null, &format!("plan.{count} > 0")),
        ] {
            assert!(!may_match_destroy(&rule, "team", None, &[]));
            assert!(may_match_destroy(&rule, "team", None, &[action]));
        }
    }
}

#[test]
fn every_declared_field_has_an_estimate() {
    for (variable, fields) in VARIABLES {
        for field in fields {
            check(json!({}), &[&format!("!has({variable}.{field})")], false);
        }
    }
}

#[test]
fn deep_and_repetitive_expressions_end_without_overflowing_the_stack() {
    let check_all = || {
        for (prefix, suffix) in [
            ("[", "]"),
            ("", "+1"),
            ("", ".a"),
            ("[1,2,3,4,5,6,7,8].map(a,", ")"),
        ] {
            for depth in [9, 30, 37, 300] {
                let source = format!("{}plan.deletes{}", prefix.repeat(depth), suffix.repeat(depth));
                assert!(may_match_destroy(&rule(Json::Null, &source), "team", None, &[]));
            }
        }
    };
    let thread = std::thread::Builder::new().stack_size(4 << 20);
    thread.spawn(check_all).unwrap().join().unwrap();
}
