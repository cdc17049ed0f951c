//! Each accepted difference, followed by near misses that must fail.

use super::*;
use crate::exception::edited;
use crate::scenarios::random::case::{Block, Expr, Item};

/// `kiln_pot.user` sets `glaze`, on line 2, to the reference. Its `clay` is a constant.
fn files(reference: &str) -> BTreeMap<String, Body> {
    let to = |text: &str| Expr::referring(text, vec![text.to_owned()]);
    let pot = |name| Block::new("resource", &["kiln_pot", name]);
    let call = |name, value| {
        Block::new("module", &[name])
            .with("source", Expr::quoted("./m"))
            .with("v", to(value))
    };
    let root = [
        pot("user")
            .with("glaze", to(reference))
            .with("clay", Expr::quoted("red")),
        pot("a"),
        pot("ab").with("glaze", to("local.token")),
        Block::new("locals", &[]).with("token", to("kiln_pot.a[0].token")),
        call("secret", "local.token"),
        call("plain", "kiln_pot.a[0].id"),
        Block::new("check", &["c"])
            .with_block(Block::new("data", &["kiln_echo", "c"]).with("input", to(reference))),
    ];
    let output = Block::new("output", &["o"]).with("value", to("var.v"));
    [
        ("main.tf".into(), Body(root.map(Item::Block).into())),
        ("m/main.tf".into(), Body(vec![Item::Block(output)])),
    ]
    .into()
}

fn verdict(case: &Json) -> Verdict {
    let files = files(case["reference"].as_str().unwrap_or_default());
    compare_step(
        case["theirs"].clone(),
        case["ours"].clone(),
        &case["prior"],
        &files,
    )
}

/// Asserts that the case needs exactly this exception, and that each edit is rejected. `*` edits both sides.
#[track_caller]
fn check(case: &Json, exception: Exception, near_misses: &[(&str, Json)]) {
    assert_eq!(verdict(case).unwrap(), [exception].into());
    for (pointer, part) in near_misses {
        let edit = |case: &Json, side| edited(case, &pointer.replace('*', side), part.clone());
        assert!(
            verdict(&edit(&edit(case, "theirs"), "ours")).is_err(),
            "accepted {pointer} = {part}"
        );
    }
}

fn replacement() -> Json {
    json!({"address": "kiln_pot.a[0]", "index": 0, "change": {"actions": ["delete", "create"]}})
}

#[test]
fn extra_marks_must_derive_from_a_replaced_secret() {
    let side = |action, marks: Json| {
        json!({"plan": {"resource_changes": [replacement(), {"address": "kiln_pot.user", "change": {
            "actions": [action], "before": 1, "after": 1,
            "before_sensitive": {"glaze": true, "token": true}, "after_sensitive": marks,
        }}]}})
    };
    let ours = side("no-op", json!({"glaze": true, "token": true}));
    let marks = "/ours/plan/resource_changes/1/change/after_sensitive";
    for reference in [
        "kiln_pot.a[0].token",
        "(kiln_pot.a[*].secret)",
        "[for v in kiln_pot.a : v.token]",
        "local.token",
        "kiln_pot.ab.glaze",
        "module.secret.o",
    ] {
        let case =
            json!({"reference": reference, "theirs": side("update", json!({"token": true})), "ours": ours});
        check(
            &case,
            Exception::ReplacementSensitivity,
            &[
                ("/reference", json!("kiln_pot.a[0].id")),
                ("/reference", json!("kiln_pot.a[1].token")),
                ("/reference", json!("kiln_pot.ab.token")),
                ("/reference", json!("module.plain.o")),
                (marks, json!(true)),
                (marks, json!({"glaze": true})),
                (marks, json!({"glaze": true, "token": true, "clay": true})),
                ("/*/plan/resource_changes/0/change/actions", json!(["update"])),
                (
                    "/*/plan/resource_changes/0/address",
                    json!("module.plain.kiln_pot.a[0]"),
                ),
                ("/*/plan/resource_changes/1/change/after", json!(2)),
                ("/*/plan/resource_changes/1/change/before_sensitive", json!({})),
            ],
        );
    }
}

#[test]
fn the_data_source_of_a_check_block_can_be_derived() {
    let is_derived = |reference| {
        let change = json!({"address": "data.kiln_echo.c"});
        Scope::root(&files(reference), &[replacement()]).is_derived_argument(&change, "input")
    };
    assert!(is_derived("local.token"));
    assert!(!is_derived("kiln_pot.a[0].id"));
}

#[test]
fn an_extra_warning_must_be_about_a_replaced_secret() {
    let warning = json!({
        "summary": "Error message refers to sensitive values", "severity": "warning",
        "range": {"file": "main.tf", "start": [2, 11]},
    });
    let side = |list: Json| json!({"plan": {"resource_changes": [replacement()], "diagnostics": list}});
    let case = |theirs, ours| json!({"reference": "local.token", "theirs": side(theirs), "ours": side(ours)});
    check(
        &case(json!([]), json!([warning])),
        Exception::ReplacementSensitivity,
        &[
            ("/reference", json!("kiln_pot.ab.token")),
            ("/ours/plan/diagnostics/0/range/start/0", json!(3)),
            ("/ours/plan/diagnostics/0/severity", json!("error")),
            ("", case(json!([warning]), json!([]))),
        ],
    );
}

#[test]
fn retained_metadata_must_come_from_the_prior_state_of_a_failed_object() {
    let state = |identity: Json, paths: &[&str]| {
        json!({"resources": [{"type": "t", "instances": [{
            "attributes": {"id": "a"}, "sensitive_attributes": paths,
            "identity": identity, "identity_schema_version": 0,
        }]}]})
    };
    let apply = json!({"exit": 1, "ops": [{"call": "delete t a", "result": "error"}]});
    let prior = state(json!("a"), &["x", "y"]);
    let case = json!({
        "prior": prior,
        "theirs": {"apply": apply, "state": state(Json::Null, &["x"])},
        "ours": {"apply": apply, "state": prior},
    });
    check(
        &case,
        Exception::FailedChangeMetadata,
        &[
            ("/*/apply/ops/0/call", json!("delete t b")),
            ("/*/apply/ops/0/result", json!("ok")),
            ("/ours/state", state(json!("b"), &["x", "y"])),
            ("/ours/state", state(Json::Null, &["x", "y"])),
            ("/ours/state", state(json!("a"), &["x", "y", "z"])),
            ("/ours/state", state(json!("a"), &["y"])),
        ],
    );
}

#[test]
fn a_data_source_does_not_excuse_an_unapplyable_refresh() {
    let state = json!({"resources": [{"mode": "data", "instances": [{}]}]});
    let side = |flag| json!({"action": "refresh-only", "plan": {"applyable": flag}, "state": state});
    assert!(verdict(&json!({"prior": state, "theirs": side(true), "ours": side(false)})).is_err());
}

fn failure(summaries: &[&str]) -> Json {
    let errors: Json = summaries
        .iter()
        .map(|summary| json!({"severity": "error", "summary": summary}))
        .collect();
    json!({"exit": 1, "diagnostics": errors})
}

#[test]
fn only_a_cycle_through_a_forgotten_resource_is_inconclusive() {
    let ours = json!({"plan": {"exit": 0, "resource_changes": [{"change": {"actions": ["forget"]}}]}});
    let case = json!({"theirs": {"plan": failure(&["Cycle: a, b (forget)"])}, "ours": ours});
    check(
        &case,
        Exception::ForgetCycle,
        &[
            ("/theirs/plan", failure(&["Cycle: a, b (destroy)"])),
            ("/theirs/plan", failure(&["Cycle: a, b (forget)", "Other"])),
            ("/ours/plan/exit", json!(1)),
            ("/ours/plan/resource_changes/0/change/actions", json!(["delete"])),
        ],
    );
}

#[test]
fn a_plan_that_terraform_does_not_apply_must_still_match() {
    let side = |apply| json!({"plan": {"applyable": false}, "apply": apply, "world": ["a"]});
    let theirs = side(failure(&["Cannot apply non-applyable plan"]));
    check(
        &json!({"theirs": theirs, "ours": side(json!({"exit": 0}))}),
        Exception::UnappliedPlan,
        &[
            ("/theirs/apply", failure(&["Other"])),
            ("/ours/apply/exit", json!(1)),
            ("/ours/plan/applyable", json!(true)),
            ("/ours/world", json!([])),
        ],
    );
}

#[test]
fn replace_paths_may_differ_only_in_order() {
    let side = |paths| json!({"plan": {"resource_changes": [{"change": {"replace_paths": paths}}]}});
    assert!(verdict(&json!({"theirs": side(["a", "b"]), "ours": side(["b", "a"])})).is_ok());
    assert!(verdict(&json!({"theirs": side(["a", "b"]), "ours": side(["a", "c"])})).is_err());
}
