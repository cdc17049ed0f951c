//! Each accepted difference, followed by near misses that must fail.

use super::*;
use crate::exception::edited;
use crate::scenarios::{facts, normalise::normalise};

/// Asserts that `got` matches with exactly these exceptions, and that each edit of `got` is rejected.
#[track_caller]
fn check(wanted: &Json, got: &Json, used: &[Exception], near_misses: &[(&str, Json)]) {
    let verdict = |got: Json| compare(&json!([wanted]), &[got]);
    assert_eq!(Vec::from_iter(verdict(got.clone()).unwrap()), used);
    for (pointer, part) in near_misses {
        assert!(
            verdict(edited(got, pointer, part.clone())).is_err(),
            "accepted {pointer} = {part}"
        );
    }
}

fn plan(diagnostics: Json) -> Json {
    json!({"plan": {"exit": 1, "diagnostics": diagnostics}})
}

fn call(label: &str) -> Json {
    json!({"call": label, "result": "ok"})
}

#[test]
fn only_terraform_may_store_empty_resources() {
    let (empty, full) = (
        json!({"name": "a", "instances": []}),
        json!({"name": "b", "instances": [{}]}),
    );
    let step =
        |list: Json| json!({"state": {"resources": list}, "workspace_states": {"w": {"resources": list}}});
    check(
        &step(json!([empty, full])),
        &step(json!([full])),
        &[Exception::EmptyResource],
        &[
            ("/state/resources", json!([])),
            ("/state/resources", json!([empty, full])),
            ("/workspace_states/w/resources", json!([])),
        ],
    );
}

#[test]
fn an_unshowable_plan_still_has_its_effects_compared() {
    for (exit, exception) in [
        (1, Exception::UnshowableFailedPlan),
        (0, Exception::NoReferenceResult),
    ] {
        let got = json!({"plan": {"exit": exit, "resource_changes": [{}], "ops": [], "exec_log": null}});
        check(
            &json!({"plan": {"exit": exit, "show_error": "x"}}),
            &got,
            &[exception],
            &[
                ("/plan/ops", json!([call("delete kiln_pot a")])),
                ("/plan/ops", json!([call("close kiln_key a")])),
                ("/plan/exec_log", json!(["ran"])),
                ("/plan/exit", json!(1 - exit)),
            ],
        );
    }
}

#[test]
fn a_failed_phase_must_close_the_resources_it_opened() {
    let (open, close) = (call("open kiln_key a"), call("close kiln_key a"));
    let wanted = json!({"plan": {"exit": 1, "ops": [open]}});
    let got = json!({"plan": {"exit": 1, "ops": [open, close]}});
    check(
        &wanted,
        &got,
        &[Exception::UnclosedEphemeral],
        &[
            ("/plan/ops", json!([open])),
            ("/plan/ops", json!([open, close, close])),
            ("/plan/ops/1", call("close other_type")),
        ],
    );
    assert!(
        compare(
            &json!([edited(&wanted, "/plan/exit", 0)]),
            &[edited(&got, "/plan/exit", 0)]
        )
        .is_err()
    );
}

#[test]
fn extra_reads_and_orderings_are_accepted_but_extra_writes_are_not() {
    let wanted = json!({"apply": {"exit": 0, "order": [["a", "b"]]}});
    let got = json!({"apply": {"exit": 0, "ops": [call("read x")], "before": [["a", "b"], ["a", "c"]]}});
    check(
        &wanted,
        &got,
        &[],
        &[
            ("/apply/ops/0", call("update x")),
            ("/apply/ops/0", call("read_data x")),
            ("/apply/before/0", json!(["b", "a"])),
        ],
    );
}

#[test]
fn apply_may_omit_only_deprecation_warnings_that_the_plan_reported() {
    let step =
        |plan: &Json, apply: &Json| json!({"plan": {"diagnostics": plan}, "apply": {"diagnostics": apply}});
    let quoted = json!([{"severity": "warning", "summary": "Quoted keywords are deprecated"}]);
    let other = json!([{"severity": "warning", "summary": "Check block assertion failed"}]);
    let none = json!([]);
    check(
        &step(&quoted, &quoted),
        &step(&quoted, &none),
        &[Exception::WarningRepeatedByApply],
        &[("/plan/diagnostics", json!([]))],
    );
    assert!(compare(&json!([step(&none, &quoted)]), &[step(&none, &none)]).is_err());
    assert!(compare(&json!([step(&other, &other)]), &[step(&other, &none)]).is_err());
}

#[test]
fn the_preamble_is_ignored_only_in_init() {
    let error = json!({"summary": "Invalid block"});
    let both = json!([{"summary": "Terraform encountered problems during initialisation"}, error]);
    let init = |diagnostics: &Json| json!({"init": {"diagnostics": diagnostics}});
    check(
        &init(&both),
        &init(&json!([error])),
        &[Exception::InitPreamble],
        &[("/init/diagnostics", json!([]))],
    );
    assert!(compare(&json!([plan(both)]), &[plan(json!([error]))]).is_err());
}

#[test]
fn only_identical_deprecation_warnings_are_merged() {
    let warning = json!({"summary": "Deprecated value used", "range": 1});
    check(
        &plan(json!([warning, warning])),
        &plan(json!([warning])),
        &[Exception::RepeatedDiagnostic],
        &[
            ("/plan/diagnostics", json!([])),
            (
                "/plan/diagnostics",
                json!([warning, edited(&warning, "/range", 2)]),
            ),
        ],
    );
    let other = json!({"summary": "Other"});
    assert!(compare(&json!([plan(json!([other, other]))]), &[plan(json!([other]))]).is_err());
}

#[test]
fn only_a_range_without_a_file_may_be_omitted() {
    let at = |file: &str| plan(json!([{"range": {"file": file}}]));
    let got = plan(json!([{"range": null}]));
    check(
        &at("<empty>"),
        &got,
        &[Exception::FilelessRange],
        &[("", at("main.tf"))],
    );
    check(&at("main.tf"), &at("main.tf"), &[], &[("", got)]);
}

#[test]
fn cycle_order_and_wording_may_differ_but_members_and_user_text_may_not() {
    let wanted = plan(json!([{"summary": "Cycle: a, b", "detail_contains": ["user text"]}]));
    check(
        &wanted,
        &plan(json!([{"summary": "Cycle: b, a", "detail": "See user text."}])),
        &[],
        &[
            ("/plan/diagnostics/0/summary", json!("Cycle: b, c")),
            ("/plan/diagnostics/0/detail", json!("See text.")),
        ],
    );
}

#[test]
fn a_cycle_of_apply_steps_must_have_the_same_resources() {
    let cycle = |members: &str, errored: bool| {
        let diagnostics = json!([{"summary": format!("Cycle: {members}")}]);
        json!({"plan": {"exit": 1, "diagnostics": diagnostics, "errored": errored, "applyable": !errored, "complete": !errored}})
    };
    check(
        &cycle(
            "x.a[0], x.a (expand), x.b (destroy deposed 0a1b2c3d), x.c (forget)",
            false,
        ),
        &cycle("delete x.b, update x.a[0]", true),
        &[Exception::ApplyCycle],
        &[
            ("/plan/applyable", json!(true)),
            ("/plan/diagnostics/0/summary", json!("Cycle: delete x.b")),
            (
                "/plan/diagnostics/0/summary",
                json!("Cycle: delete x.b, update x.c"),
            ),
            (
                "/plan/diagnostics/0/summary",
                json!("Cycle: delete x.b[1], update x.a[0]"),
            ),
            (
                "/plan/diagnostics/0/summary",
                json!("Cycle: update x.b, update x.a[0]"),
            ),
            ("/plan/diagnostics/0/summary", json!("Cannot order x.a x.b")),
        ],
    );
}

#[test]
fn generated_configuration_may_differ_in_comments_and_block_order() {
    let step = |text: &str| json!({"plan": {"generated_config": text}});
    check(
        &step("# x\na {}\n\nb {}"),
        &step("b {}\n\n# y\na {}"),
        &[],
        &[("", step("b {}\n\n# a {}"))],
    );
}

#[test]
fn normalised_identifiers_keep_their_identity() {
    let uuid = |n: u8| json!(format!("0000000{n}-0000-0000-0000-000000000000"));
    let deposed = |n: u8| json!({"deposed": format!("abcdef0{n}")});
    for id in [uuid, deposed] {
        let step = |a, b| normalise(vec![json!({"world": [id(a), id(b)]})], &[]);
        assert_eq!(step(1, 2), step(4, 3));
        assert_ne!(step(1, 2), step(3, 3));
    }
    let path = |root: &str, file: &str| {
        normalise(
            vec![json!({"world": format!("{root}/{file}")})],
            &[(root.to_owned(), "<root>")],
        )
    };
    assert_eq!(path("/x", "a"), path("/y", "a"));
    assert_ne!(path("/x", "a"), path("/y", "b"));
}

#[test]
fn private_data_must_be_present_and_dependencies_complete() {
    let state = |private: Option<&str>, dependencies: &[&str]| {
        facts::state(
            &json!({"resources": [{"instances": [{"private": private, "dependencies": dependencies}]}]}),
        )
    };
    let wanted = state(Some("x"), &["a", "b"]);
    assert_eq!(wanted, state(Some("y"), &["b", "a"]));
    assert_ne!(wanted, state(None, &["a", "b"]));
    assert_ne!(wanted, state(Some("x"), &["a"]));
}
