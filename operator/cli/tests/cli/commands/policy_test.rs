//! `kubectl ashlar policy test`, with the example policies and no cluster.
use std::{fs, process::Command};

use serde_json::{Value, json};

use crate::fixtures::ASHLAR;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/policies");

#[track_caller]
fn check(manifest: &str, plan: &Value, options: &str, code: i32, expected: &str) {
    let directory = tempfile::tempdir().unwrap();
    let path = |name| directory.path().join(name);
    std::os::unix::fs::symlink(ASHLAR, path("kubectl-ashlar")).unwrap();
    fs::write(path("policy.yaml"), manifest).unwrap();
    fs::write(path("plan.json"), plan.to_string()).unwrap();
    let output = Command::new(path("kubectl-ashlar"))
        .args(["policy", "test", "-f", "policy.yaml", "--plan", "plan.json"])
        .args(options.split_whitespace())
        .current_dir(&directory)
        .env_clear()
        .output()
        .unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(
        output.status.code() == Some(code) && text.contains(expected),
        "{}: {text}",
        output.status
    );
}

fn example(name: &str) -> String {
    fs::read_to_string(format!("{EXAMPLES}/{name}.yaml")).unwrap()
}

fn creation(ty: &str, mut change: Value) -> Value {
    change["actions"] = json!(["create"]);
    json!({"format_version": "1.2", "resource_changes": [{"address": format!("{ty}.s"), "type": ty, "change": change}]})
}

#[test]
fn the_example_denies_open_ssh() {
    let policy = example("no-open-ssh");
    for (protocol, from, to, cidr, code) in [
        ("tcp", 22, 22, "0.0.0.0/0", 2),
        ("tcp", 0, 1024, "0.0.0.0/0", 2),
        ("-1", 0, 0, "0.0.0.0/0", 2),
        ("tcp", 443, 443, "0.0.0.0/0", 0),
        ("tcp", 22, 22, "10.0.0.0/8", 0),
    ] {
        let rule = json!({
            "type": "ingress", "protocol": protocol, "ip_protocol": protocol, "from_port": from, "to_port": to,
            "cidr_blocks": [cidr], "ipv6_cidr_blocks": null, "cidr_ipv4": cidr, "cidr_ipv6": null,
        });
        let expected = if code == 0 {
            "No rule denies the plan"
        } else {
            ".s: Port 22 must not be open"
        };
        for (ty, after) in [
            ("aws_security_group", json!({"ingress": [rule]})),
            ("aws_security_group_rule", rule.clone()),
            ("aws_vpc_security_group_ingress_rule", rule.clone()),
        ] {
            check(
                &policy,
                &creation(ty, json!({"after": after})),
                "",
                code,
                expected,
            );
        }
    }
    let unknown = creation(
        "aws_security_group",
        json!({"after": {}, "after_unknown": {"ingress": true}}),
    );
    check(&policy, &unknown, "", 3, "not known until the apply");
    let sensitive = creation(
        "aws_security_group",
        json!({"after": {"ingress": []}, "after_sensitive": {"ingress": true}}),
    );
    check(&policy, &sensitive, "", 2, "change.after.ingress is masked");
}

#[test]
fn a_masked_value_causes_a_note() {
    let masked = json!({"after": "(sensitive value)", "after_sensitive": true});
    let plan = creation("aws_security_group", masked);
    check(
        &example("no-open-ssh"),
        &plan,
        "",
        2,
        "the operator can see more values",
    );
}

#[test]
fn selectors_and_windows_are_reported() {
    let (policy, plan) = (example("production"), creation("a", json!({})));
    check(
        &policy,
        &plan,
        "--at 2026-01-31T09:00:00Z",
        3,
        "waits until 2026-02-02T08:00:00Z",
    );
    check(&policy, &plan, "-n prod", 3, "two-approvers matches");
    check(
        &policy,
        &plan,
        "--namespace-label environment=production",
        3,
        "two-approvers matches",
    );
    check(
        &policy,
        &plan,
        "--namespace-label environment=dev",
        0,
        "does not cover",
    );
}

#[test]
fn rules_that_cannot_match_are_warnings() {
    let mut plan = creation("aws_db", json!({}));
    plan["resource_changes"][0]["provider_name"] = json!("registry.terraform.io/hashicorp/aws");
    for (types, expression, expected) in [
        (
            "",
            "'destroy' in change.actions",
            "an action is never \"destroy\"",
        ),
        (
            "",
            "plan.deletes == '1'",
            "plan.deletes is a number, but \"1\" is a string",
        ),
        ("aws_bd", "true", "aws_bd is not in the plan, but aws_db is"),
        (
            "",
            "change.type.startsWith('asw_')",
            "asw_* is not in the plan, but aws_db is",
        ),
        (
            "",
            "change.provider == 'aws'",
            "a provider address is never \"aws\"",
        ),
        (
            "",
            "change.provider == 'a.test/b/aws'",
            "a.test/b/aws is not in the plan",
        ),
    ] {
        let changes = json!({"types": Vec::from_iter(types.split_whitespace())});
        let policy = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": "p"},
            "spec": {"rules": [{"name": "r", "effect": "Deny", "changes": changes, "expression": expression}]},
        });
        check(
            &policy.to_string(),
            &plan,
            "",
            0,
            &format!("Warning: rule p/r: {expected}"),
        );
    }
}

#[test]
fn mistakes_are_errors() {
    let (policy, plan) = (example("production"), json!({"format_version": "1.2"}));
    for (old, new, expected) in [
        (
            "effect: Warn",
            "effect: Warning",
            "spec.rules[1].effect: expected one of",
        ),
        (
            "message: Check",
            "expression: plan.deletes ==\n      message: Check",
            "rule deletions: invalid expression",
        ),
        (
            "effect: RequireApproval",
            "effect: Deny",
            "require is allowed only",
        ),
        ("0 9 * *", "0 25 * *", "window office-hours: schedule"),
        ("kind: PlanPolicy", "kind: Policy", "contains no PlanPolicy"),
    ] {
        check(&policy.replace(old, new), &plan, "", 1, expected);
    }
    check(
        &policy,
        &json!({"format_version": "1.0", "values": {}}),
        "",
        1,
        "is not a plan",
    );
    check(&policy, &json!({}), "", 1, "is not a plan");
    check(&policy, &plan, "--typo", 1, "unexpected argument");
}

#[test]
fn the_example_checks_are_named_unless_the_plan_only_deletes() {
    for tool in ["conftest", "checkov"] {
        let policy = example(&format!("../checks/{tool}"));
        let mut plan = creation("aws_s3_bucket", json!({}));
        let expected =
            format!("{tool}/buckets. This command does not run it.\nThe result depends on the checks.");
        check(&policy, &plan, "", 0, &expected);
        plan["resource_changes"][0]["change"]["actions"] = json!(["delete"]);
        check(&policy, &plan, "", 0, "No rule denies the plan");
    }
}

#[test]
fn the_manual_quotes_the_example_checks() {
    let page = fs::read_to_string(format!("{EXAMPLES}/../../docs/checks.md")).unwrap();
    for tool in ["conftest", "checkov"] {
        let file = example(&format!("../checks/{tool}"));
        let manifests = &file[file.find("apiVersion").unwrap()..];
        assert!(
            page.contains(manifests),
            "docs/checks.md differs from {tool}.yaml"
        );
    }
}
