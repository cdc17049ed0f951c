//! The effect of each way in which a check can end.

use anyhow::Result;
use ashlar_e2e::eventually;
use ashlar_testkit::job_runner::MISSING_REGISTRY;
use serde_json::json;

use super::fixture::{Fixture, SCAN, list, text};
use crate::team::{User, assert_fails};

const PUBLIC: &str = r#""public-read""#;
const MASKED: &str = r#"sensitive("public-read")"#;
/// Kubernetes replaces `$$` with `$`.
const CRASH: &str = "kill -KILL $$$$";

// Guards: guarantee every-apply-passes-the-gate
#[test]
fn under_deny_only_a_pass_applies_the_plan() -> Result<()> {
    let fixture = Fixture::new("deny", &["checks.maxConcurrent=8"])?;
    // This tool reports success when it is terminated.
    let hang = "trap 'exit 0' TERM; while true; do sleep 0.1; done";
    let cases = [
        ("pass", "1", SCAN, json!({})),
        ("match", PUBLIC, SCAN, json!({})),
        ("masked", MASKED, SCAN, json!({})),
        ("accepted", MASKED, SCAN, json!({"acceptMaskedValues": true})),
        (
            "image",
            "1",
            SCAN,
            json!({"image": format!("{MISSING_REGISTRY}/scanner")}),
        ),
        ("crash", "1", CRASH, json!({})),
        ("timeout", "1", hang, json!({"timeout": "3s"})),
    ];
    let _operator = fixture.start(
        &cases
            .clone()
            .map(|(name, _, script, check)| fixture.rule(name, "Deny", script, check)),
    )?;
    for (name, acl, ..) in cases {
        fixture.create(name, acl, json!({}))?;
    }
    fixture.wait("pass", "Passed", "Applied")?;
    fixture.wait("accepted", "Passed", "Applied")?;
    let matched = fixture.wait_held("match", "Matched", "PolicyDenied")?;
    assert!(fixture.output(&matched)?.contains("public-read"));

    for (name, cause) in [("image", "ImagePull"), ("crash", "137"), ("timeout", "3s")] {
        let result = fixture.wait_held(name, "Inconclusive", "CheckInconclusive")?;
        assert!(text(&result["message"]).contains(cause), "{result:#}");
        fixture.namespace.approve(name, text(&result["digest"]))?;
        fixture.wait_held(name, "Inconclusive", "CheckInconclusive")?;
    }

    let masked = fixture.wait_held("masked", "Passed", "CheckMaskedValues")?;
    assert!(
        masked["masked"]
            .to_string()
            .contains("terraform_data.bucket.input"),
        "{masked:#}"
    );
    approve(&fixture, "masked", text(&masked["digest"]))?;
    fixture.wait("masked", "Passed", "Applied")?;
    assert_eq!(
        ["pass", "match", "masked"].map(|name| fixture.starts(name)),
        [1; 3]
    );
    Ok(())
}

#[test]
fn the_other_effects_need_approvers_or_only_warn() -> Result<()> {
    let fixture = Fixture::new("effects", &[])?;
    let cases = [
        ("review-pass", "RequireApproval", "1", SCAN, "Passed", "Applied"),
        (
            "review-match",
            "RequireApproval",
            "1",
            "exit 3",
            "Matched",
            "PolicyRequiresApproval",
        ),
        (
            "review-failure",
            "RequireApproval",
            "1",
            "exit 1",
            "Inconclusive",
            "CheckInconclusive",
        ),
        (
            "review-masked",
            "RequireApproval",
            MASKED,
            SCAN,
            "Passed",
            "CheckMaskedValues",
        ),
        ("warn-match", "Warn", "1", "exit 3", "Matched", "Applied"),
        ("warn-failure", "Warn", "1", CRASH, "Inconclusive", "Applied"),
        ("warn-masked", "Warn", MASKED, SCAN, "Passed", "Applied"),
    ];
    let rules = cases.map(|(name, effect, _, script, ..)| {
        fixture.rule(name, effect, script, json!({"matchExitCodes": [3]}))
    });
    let _operator = fixture.start(&rules)?;
    for (name, _, acl, ..) in cases {
        fixture.create(name, acl, json!({}))?;
    }
    for (name, .., phase, reason) in cases {
        if reason != "Applied" {
            let result = fixture.wait_held(name, phase, reason)?;
            // `approvedPlan` names no approver.
            fixture.namespace.approve(name, text(&result["digest"]))?;
            fixture.wait_held(name, phase, reason)?;
            approve(&fixture, name, text(&result["digest"]))?;
        }
        fixture.wait(name, phase, "Applied")?;
    }
    for name in ["warn-match", "warn-failure"] {
        eventually(&format!("{name} has a warning"), || {
            let query = format!("events?fieldSelector=type%3DWarning,involvedObject.name%3D{name}");
            let events = list(&fixture.namespace, "api/v1", &query)?;
            Ok(events
                .iter()
                .any(|event| text(&event["message"]).contains(&format!("/{name}"))))
        })?;
    }
    fixture.wait_cleaned_up()
}

#[test]
fn an_inconclusive_check_is_retried_without_a_user() -> Result<()> {
    let fixture = Fixture::new("retry", &[])?;
    let _operator = fixture.start(&[fixture.rule("app", "Deny", "test -e $0.fixed || exit 2", json!({}))])?;
    fixture.create("app", "1", json!({}))?;
    let result = fixture.wait_held("app", "Inconclusive", "CheckInconclusive")?;
    assert_fails(
        approve(&fixture, "app", text(&result["digest"])),
        "cannot be approved",
    );
    std::fs::write(fixture.file("app", "fixed"), "")?;
    fixture.wait("app", "Passed", "Applied")?;
    fixture.wait_cleaned_up()
}

#[test]
fn a_hundred_megabytes_of_output_are_truncated() -> Result<()> {
    let fixture = Fixture::new("flood", &[])?;
    let cases = [("lines", "yes finding"), ("binary", "cat /dev/zero")];
    let rule = |(name, program): (&str, &str)| {
        fixture.rule(
            name,
            "Deny",
            &format!("{program} | head -c 100000000; exit 1"),
            json!({}),
        )
    };
    let _operator = fixture.start(&cases.map(rule))?;
    for (name, _) in cases {
        fixture.create(name, "1", json!({}))?;
        let length = fixture
            .output(&fixture.wait_held(name, "Matched", "PolicyDenied")?)?
            .len();
        assert!((1..=64 * 1024).contains(&length), "{name}: {length}");
    }
    fixture.wait_cleaned_up()
}

/// Approves with a PlanApproval, as a user with the chart's approver role.
fn approve(fixture: &Fixture, name: &str, digest: &str) -> Result<String> {
    let namespace = &fixture.namespace;
    let role = format!("--clusterrole=ashlar-{}-approver", namespace.name);
    namespace.kubectl(&["create", "rolebinding", name, &role, "--user=bob"])?;
    let bob = User::new(namespace, "bob");
    eventually("the role is granted", || {
        Ok(bob.kubectl("get workspaces", "").is_ok())
    })?;
    bob.plugin(&format!("approve {name} --digest {digest} --yes"))
}
