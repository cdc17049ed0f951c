//! Objects that a provider reports as missing, because they are gone or because of an outage.

use ashlar_plan::Mode;

use super::*;

const TWO: &str =
    r#"resource "f_box" "a" { name = "a" };resource "f_box" "b" {;name = "b";size = f_box.a.name;}"#;
const MOVED: &str = r#"resource "f_box" "c" { name = "a" };resource "f_box" "b" {;name = "b";size = f_box.c.name;};
    moved {;from = f_box.a;to = f_box.c;}"#;

// Guards: guarantee a-missing-object-keeps-its-record
#[test]
fn records_outlast_a_failed_recreation_and_a_failed_dependency() {
    for (text, addresses) in [(TWO, ["f_box.a", "f_box.b"]), (MOVED, ["f_box.b", "f_box.c"])] {
        let mut stack = Stack::applied(TWO);
        stack.server().is_down = true;
        assert_eq!(actions(&stack.planned(text)), [Action::Create; 2]);
        assert!(!stack.converge(text));
        assert_eq!(stack.addresses(), addresses);

        stack.server().is_down = false;
        assert_eq!(actions(&stack.planned(text)), [Action::NoOp; 2]);
    }
}

#[test]
fn records_outlast_a_stopped_apply() {
    let mut stack = Stack::applied(TWO);
    stack.server().is_down = true;
    let stop = StopFlag::new();
    stop.set();

    let plan = stack.planned(TWO);
    assert!(
        stack
            .apply_with(TWO, &plan, &Unattended, &NullHost, &stop)
            .interrupted
    );
    assert_eq!(stack.addresses().len(), 2);
}

#[test]
fn objects_that_are_gone_are_recreated_or_forgotten() {
    for (text, mode, count) in [
        (TWO, Mode::Normal, 2),
        ("", Mode::Normal, 0),
        (MOVED, Mode::Destroy, 0),
        (TWO, Mode::RefreshOnly, 0),
    ] {
        let mut stack = Stack::applied(TWO);
        stack.server().accounts.clear();
        stack.options.mode = mode;

        assert_eq!(stack.find_missing(text, &stack.planned(text)).unwrap(), []);
        assert!(stack.converge(text));
        assert_eq!(
            (stack.addresses().len(), stack.server().accounts.len()),
            (count, count),
            "{mode:?}"
        );
    }
}

#[test]
fn a_second_read_finds_the_objects_after_the_outage() {
    let with_block = r#"locals { name = "x" };provider "f" { name = local.name }"#;
    for (text, mode) in [
        (TWO, Mode::Normal),
        ("", Mode::Normal),
        (with_block, Mode::Normal),
        (MOVED, Mode::Destroy),
        (with_block, Mode::Destroy),
    ] {
        let mut stack = Stack::applied(TWO);
        stack.options.mode = mode;
        stack.server().is_down = true;
        let plan = stack.planned(text);

        stack.server().is_down = false;
        assert_eq!(
            stack.find_missing(text, &plan).unwrap().len(),
            2,
            "{text} {mode:?}"
        );
    }
}

#[test]
fn a_failed_destroy_keeps_a_missing_object_and_does_not_take_a_moved_one_for_missing() {
    let locked = |text: &str| text.replace(r#"{ name = "a" }"#, r#"{;name = "a";size = "locked";}"#);
    let mut stack = Stack::applied(&locked(TWO));
    stack.server().accounts.remove("b");
    stack.options.mode = Mode::Destroy;

    let text = locked(MOVED);
    assert_eq!(stack.find_missing(&text, &stack.planned(&text)).unwrap(), []);
    assert!(!stack.converge(&text));
    assert_eq!(stack.addresses(), ["f_box.b", "f_box.c"]);
}

#[test]
fn a_provider_that_depends_on_a_missing_object_does_not_block_the_apply() {
    let text = r#"resource "f_box" "a" { name = "a" };provider "f" {;alias = "inner";name = f_box.a.status;};
        resource "f_box" "b" {;provider = f.inner;name = "b";}"#;
    for mode in [Mode::Normal, Mode::Destroy] {
        let mut stack = Stack::applied(text);
        stack.server().accounts.clear();
        stack.options.mode = mode;
        assert_eq!(stack.find_missing(text, &stack.planned(text)).unwrap(), []);
    }
}

#[test]
fn without_the_hook_a_failed_recreation_drops_the_record_as_in_terraform() {
    let mut stack = Stack::applied(TWO);
    stack.server().is_down = true;
    assert!(!stack.converge_with(TWO, &NoHooks));
    assert_eq!(stack.addresses(), [""; 0]);
}
