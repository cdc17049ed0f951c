//! The reads for each kind of change and reference.

use ashlar_addr::DeposedKey;
use ashlar_plan::RefreshScope::{All, Changed, Referenced};
use ashlar_state::Status;

use super::*;

const BASE: &str = r#"
resource "f_box" "a" {; count = 3; name = "a${count.index}"; }
resource "f_box" "e" {; for_each = { x = 1, y = 2 }; name = "e${each.key}"; input = f_box.a[each.value].name; }
module "m" {; source = "./m"; count = 2; name = "m${count.index}"; input = f_box.a[count.index].name; }
locals { one = 1 }
"#;

const KEYED: &str =
    r#";module "k" {; source = "./m"; for_each = { x = 1, constant = 2 }; name = "k${each.key}"; }"#;

/// The base configuration and `f_box.b`.
fn with_box(arguments: &str) -> String {
    format!(r#"{BASE} resource "f_box" "b" {{; name = "b"; {arguments}; }};"#)
}

/// A stack whose objects have all been read since they were written.
fn refreshed(text: &str) -> Stack {
    let mut stack = Stack::default();
    stack.apply(text, All);
    stack.apply(text, All);
    stack
}

/// Checks the objects that each scope reads, and that it reads them once.
#[track_caller]
fn check(stack: &Stack, text: &str, changed: &str, referenced: &str) {
    for (mut planned, expected) in [
        (stack.plan(text, Changed), changed),
        (stack.plan_like_full(text), referenced),
    ] {
        planned.calls.sort();
        assert_eq!(planned.calls.join(" "), expected, "{text}");
    }
}

#[test]
fn a_reference_reads_one_instance_only_if_its_key_is_certain() {
    let stack = refreshed(BASE);
    for (arguments, expected) in [
        ("", ""),
        ("input = f_box.a[2].name", "a2"),
        ("input = f_box.a[local.one].name", "a1"),
        (r#"input = f_box.e["y"].name"#, "a2 ey"),
        ("input = module.m[1].name", "a1 m1"),
        ("input = module.m[local.one].name", "a1 m1"),
        ("count = length(f_box.a[2].name)", "a2"),
        (r#"input = f_box.a["1"].name"#, "a0 a1 a2"),
        ("input = f_box.a[abs(1)].name", "a0 a1 a2"),
        (
            "input = [for local in [{ one = 2 }] : f_box.a[local.one].name][0]",
            "a0 a1 a2",
        ),
        ("input = values(f_box.e)[0].name", "a0 a1 a2 ex ey"),
        ("depends_on = [module.m]", "a0 a1 a2 m0 m1"),
        ("input = f_box.a[2].name; depends_on = [f_box.a]", "a0 a1 a2"),
        (
            "input = module.m[local.one].name; depends_on = [module.m]",
            "a0 a1 a2 m0 m1",
        ),
        ("count = 2; input = f_box.a[count.index].name", "a0 a1"),
    ] {
        check(&stack, &with_box(arguments), "", expected);
    }
}

#[test]
fn references_are_followed_through_other_blocks() {
    let stack = refreshed(BASE);
    for (arguments, block) in [
        ("", r#"output "o" { value = f_box.a[2].name }"#),
        (
            "input = data.f_box.d.name",
            r#"data "f_box" "d" { name = f_box.a[2].name }"#,
        ),
        (
            "provider = f.p",
            r#"provider "f" {; alias = "p"; name = f_box.a[2].name; }"#,
        ),
        (
            "lifecycle {; action_trigger {; events = [after_create]; actions = [action.f_box.x]; }; }",
            r#"action "f_box" "x" {; config { name = f_box.a[2].name }; }"#,
        ),
    ] {
        check(&stack, &(with_box(arguments) + block), "", "a2");
    }
}

#[test]
fn each_kind_of_change_reads_its_object() {
    let text = with_box("input = f_box.a[2].name");
    let mut stack = refreshed(&text);
    check(&stack, &text, "", "");
    check(&stack, &with_box("input = f_box.a[1].name"), "b", "a1 b");
    // The state does not record which instance was referenced.
    check(&stack, &with_box(""), "b", "a0 a1 a2 b");
    check(&stack, BASE, "", "a0 a1 a2 b");
    let forgotten = format!("{BASE} removed {{; from = f_box.b; lifecycle {{ destroy = false }}; }}");
    check(&stack, &forgotten, "", "a0 a1 a2");
    let moved = text.replace(r#""b" {"#, r#""c" {"#) + "moved {; from = f_box.b; to = f_box.c; }";
    check(&stack, &moved, "", "a2 b");
    let import =
        r#"import {; to = f_box.i; id = f_box.a[1].name; }; resource "f_box" "i" { name = "imported" }"#;
    check(&stack, &format!("{text}{import}"), "imported", "a1 imported");
    let other_provider =
        with_box("input = f_box.a[2].name; provider = f.p") + r#"provider "f" { alias = "p" }"#;
    check(&stack, &other_provider, "", "b");

    let address: ashlar_addr::ResourceInstance = "f_box.b".parse().unwrap();
    let provider = stack.state.resources[&address.resource].provider.clone();
    let mut object = stack.state.current(&address).unwrap().clone();
    Arc::make_mut(&mut object).status = Status::Tainted;
    stack.state.set(&address, None, &provider, Some(object.clone()));
    check(&stack, &text, "b", "a2 b");
    stack
        .state
        .set(&address, Some(DeposedKey(1)), &provider, Some(object));
    stack.state.set(&address, None, &provider, None);
    check(&stack, &text, "", "a2 b");
}

#[test]
fn a_schema_upgrade_reads_the_object() {
    let stack = refreshed(BASE);
    stack.provider.0.lock().schema_version = 1;
    let all = "a0 a1 a2 ex ey m0 m1";
    check(&stack, BASE, all, all);
}

#[test]
fn drift_in_a_deleted_or_already_updated_object_needs_a_full_plan() {
    let stack = refreshed(&with_box(""));
    for drift in [None, Some("size")] {
        stack.provider.0.lock().drift.insert("b".to_owned(), drift);
        for text in [BASE, &with_box(r#"size = "drifted""#)] {
            assert!(stack.plan(text, Referenced).report.needs_full_plan, "{text}");
        }
    }
}

#[test]
fn a_changed_computed_attribute_is_used_without_a_full_plan() {
    let (stack, text) = (refreshed(BASE), with_box("input = f_box.a[2].status"));
    for (drifted, expected) in [("a2", "a0 a2"), ("a0 a1", "a0 a1 a2")] {
        let drift = drifted.split(' ').map(|name| (name.to_owned(), Some("status")));
        stack.provider.0.lock().drift.extend(drift);
        assert_eq!(
            stack.plan_like_full(&text).reads(),
            BTreeSet::from_iter(expected.split(' '))
        );
    }
}

#[test]
fn an_error_or_a_deferral_needs_a_full_plan() {
    let mut stack = refreshed(BASE);
    stack.options.allow_deferral = true;
    let unknown = r#"data "f_box" "d" { depends_on = [f_box.n] }; resource "f_box" "n" {}"#;
    for (arguments, is_error) in [
        ("size = 1 + f_box.a[0].status", true),
        ("count = length(data.f_box.d.status)", false),
    ] {
        let planned = stack.plan(&(with_box(arguments) + unknown), Referenced);
        assert_eq!(planned.plan.errored, is_error, "{}", planned.diags);
        assert!(planned.report.needs_full_plan, "{arguments}");
    }
}

#[test]
fn ephemeral_credentials_outlast_the_reads() {
    let providers = r#"
provider "f" { name = ephemeral.f_box.key.name }
provider "f" { alias = "issuer" }
ephemeral "f_box" "key" {; provider = f.issuer; name = "key"; }
"#;
    let stack = refreshed(&format!("{BASE}{providers}"));
    let planned = stack.plan_like_full(&(with_box("input = f_box.a[2].name") + providers));
    assert_eq!(planned.calls, ["a2", "close"]);
}

#[test]
fn a_module_instance_can_be_selected_with_attribute_syntax() {
    // The second key is also the name of an output.
    for key in ["x", "constant"] {
        let text = |size: u8| with_box(&format!("input = module.k.{key}.name; size = {size}")) + KEYED;
        check(&refreshed(&text(1)), &text(2), "b", "b kconstant kx");
    }
}

#[test]
fn null_equals_an_empty_value_only_in_an_object_that_no_change_uses() {
    let mut stack = Stack::default();
    stack.apply(&format!("{BASE}{KEYED}"), All);
    for (text, expected) in [
        (with_box(""), true),
        (with_box("input = f_box.a[2].status"), false),
        (with_box("input = module.m[1].name"), false),
        (with_box("input = module.m[local.one].name"), false),
        (with_box("input = module.k.x.name"), false),
        (
            with_box("") + r#"output "o" { value = [f_box.a[2].status] }"#,
            false,
        ),
    ] {
        let text = text + KEYED;
        stack.plan_like_full(&text);
        // `status` is null until the object is read.
        let [unread, read] = [Changed, All].map(|scope| stack.plan(&text, scope).plan);
        for (one, other) in [(&unread, &read), (&read, &unread)] {
            assert_eq!(
                one.found_same_objects(other, ashlar_addr::Mode::Managed),
                expected,
                "{text}"
            );
        }
    }
}
