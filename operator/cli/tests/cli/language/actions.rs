//! Destroy events, `on_failure` and `caller`. The expectations are not recorded: they come from the documentation and
//! tests of Terraform 1.16, with the differences in `docs/actions.md`. Recorded cases are in `tests/oracle/scenarios/actions`.

use std::fs;

use serde_json::{Value, json};

use crate::fixtures::{kiln::KilnProject, write_file};

const APPLY: &str = "apply --auto-approve";
const REPLACE: &str = "apply --auto-approve --replace kiln_pot.a";
const DESTROY: &str = "destroy --auto-approve";
const AROUND_DESTROY: &str = "events = [before_destroy, after_destroy]";
const DEPENDENT: &str = "resource \"kiln_pot\" \"b\" {\nname = \"b\"\ndepends_on = [kiln_pot.a]\n}\n";
const BASE: &str = "resource \"kiln_pot\" \"base\" { name = \"base\" }\n";

/// `kiln_pot.a` with more `arguments` and `lifecycle` settings, which triggers an action with `target`.
fn module(arguments: &str, lifecycle: &str, trigger: &str, target: &str) -> String {
    format!(
        r#"
variable "n" {{ default = 1 }}
action "kiln_fire" "f" {{
  config {{ target = {target} }}
}}
resource "kiln_pot" "a" {{
  name = "a"
  {arguments}
  lifecycle {{
    {lifecycle}
    action_trigger {{
      {trigger}
      actions = [action.kiln_fire.f]
    }}
  }}
}}
"#
    )
}

fn applied(text: &str) -> KilnProject {
    let project = KilnProject::new(text);
    project.run(APPLY, true);
    project
}

fn inject(project: &KilnProject, faults: Value) {
    project.world().faults(&faults).unwrap();
}

fn failing_actions() -> Value {
    json!([{"op": "invoke", "summary": "Injected failure"}])
}

/// Runs a command, checks the changes and invocations that it starts, and returns its output.
#[track_caller]
fn check(project: &KilnProject, command: &str, success: bool, expected: &str) -> String {
    let start = project.world().log().unwrap().len();
    let output = project.run(command, success);

    let mut calls = Vec::new();
    for entry in project.world().log_from(start).unwrap() {
        if entry.event == "start" && (entry.is_change() || entry.op == "invoke") {
            calls.push(format!("{} {}", entry.op, entry.key));
        }
    }
    assert_eq!(calls.join(", "), expected, "{output}");
    output
}

#[test]
fn a_replacement_surrounds_each_half_with_its_actions() {
    let (old, new) = (
        "invoke pot-a-1, delete a, invoke pot-a-1",
        "create a, invoke pot-a-2",
    );
    for (lifecycle, halves) in [("", [old, new]), ("create_before_destroy = true", [new, old])] {
        let project = applied(&module(
            "",
            lifecycle,
            "events = [after_destroy, after_create, before_destroy]",
            "caller.id",
        ));
        project.assert_prints(
            "plan --replace kiln_pot.a --out saved",
            "one by one before the destruction",
        );
        project.assert_prints("show --json saved", r#""action_trigger_event":"AfterDestroy""#);
        check(&project, "apply saved", true, &halves.join(", "));
    }
}

// Guards: guarantee lifecycle-rules-are-followed
#[test]
fn removed_instances_and_destroy_plans_trigger_actions() {
    for command in [
        "apply --var n=0",
        "destroy",
        "destroy --refresh=false",
        "destroy --target kiln_pot.a[0]",
    ] {
        let project = applied(&module("count = var.n", "", AROUND_DESTROY, "caller.id"));
        check(
            &project,
            &format!("{command} --auto-approve"),
            true,
            "invoke pot-a-1, delete a, invoke pot-a-1",
        );
    }
}

#[test]
fn forgotten_objects_trigger_no_destroy_event() {
    let project = applied(&module("", "destroy = false", AROUND_DESTROY, "caller.id"));
    check(&project, REPLACE, true, "create a");
}

#[test]
fn a_destroy_action_runs_after_dependents_and_before_the_resources_that_it_uses() {
    let text = module("", "", AROUND_DESTROY, "kiln_pot.base.id") + BASE + DEPENDENT;
    let project = applied(&text);
    // The destroy ignores this pending replacement.
    project.write(&text.replace("name = \"base\"", "name = \"other\""));
    check(
        &project,
        DESTROY,
        true,
        "delete b, invoke pot-base-1, delete a, invoke pot-base-1, delete base",
    );
}

#[test]
fn a_removed_module_instance_runs_the_actions_that_need_only_the_caller() {
    for (trigger, target, success, calls) in [
        (
            "events = [before_destroy]",
            "caller.id",
            true,
            "invoke pot-a-1, delete a",
        ),
        ("events = [before_destroy]", "var.n", false, ""),
        (
            "events = [before_destroy]\non_failure = continue",
            "var.n",
            true,
            "delete a",
        ),
        ("events = [after_destroy]", "var.n", true, "delete a"),
    ] {
        let project = KilnProject::new(&module("", "", trigger, target));
        let child = fs::read_to_string(project.path().join("main.tf")).unwrap();
        write_file(&project.path().join("m/main.tf"), &child);
        project.write("variable \"n\" {}\nmodule \"m\" {\nsource = \"./m\"\ncount = var.n\n}");
        project.run("apply --auto-approve --var n=1", true);
        let output = check(&project, "apply --auto-approve --var n=0", success, calls);
        assert_eq!(
            output.contains("Orphaned action failed to plan"),
            target == "var.n",
            "{output}"
        );
        assert_eq!(
            output.contains("This plan destroys module.m[0].kiln_pot.a without the action."),
            calls == "delete a",
            "{output}"
        );
    }
}

#[test]
fn continue_lets_a_destroy_omit_an_action_whose_input_is_gone() {
    let text = |trigger| module("", "", trigger, "kiln_pot.base.id") + BASE;
    let project = applied(&text(AROUND_DESTROY));
    project.run("state rm kiln_pot.base", true);
    check(&project, DESTROY, false, "");
    project.write(&text("events = [before_destroy]\non_failure = continue"));
    let output = check(&project, DESTROY, true, "delete a");
    assert!(output.contains("Warning: Unknown action config"), "{output}");
    assert!(
        output.contains("destroys kiln_pot.a without the action"),
        "{output}"
    );
}

#[test]
fn on_failure_determines_what_follows_a_failed_action() {
    for (setting, success, first, second) in [
        ("halt", false, "create a, invoke x", "create b"),
        (
            "taint",
            false,
            "create a, invoke x",
            "delete a, create a, invoke x, create b",
        ),
        ("continue", true, "create a, invoke x, create b", ""),
    ] {
        let trigger = format!("events = [after_create]\non_failure = {setting}");
        // The reference to the resource must not become a cycle.
        let project = KilnProject::new(
            &(module("", "", &trigger, "replace(kiln_pot.a.name, \"a\", \"x\")") + DEPENDENT),
        );
        inject(&project, failing_actions());
        assert!(check(&project, APPLY, success, first).contains("Injected failure"));
        inject(&project, json!([]));
        check(&project, APPLY, true, second);
    }
}

#[test]
fn a_failed_update_action_taints_nothing() {
    let project = applied(&module(
        "glaze = var.n",
        "",
        "events = [after_update]\non_failure = taint",
        "caller.glaze",
    ));
    inject(&project, failing_actions());
    check(
        &project,
        "apply --auto-approve --var n=2",
        false,
        "update a, invoke 2",
    );
    project.assert_prints("plan --var n=2", "No changes");
}

// Guards: guarantee lifecycle-rules-are-followed
#[test]
fn a_retry_does_not_bypass_a_failed_destroy_action() {
    let project = applied(&module(
        "",
        "create_before_destroy = true",
        "events = [before_destroy]",
        "caller.id",
    ));
    inject(&project, failing_actions());
    check(&project, DESTROY, false, "invoke pot-a-1");
    check(&project, REPLACE, false, "create a, invoke pot-a-1");
    inject(&project, json!([]));
    check(&project, APPLY, true, "invoke pot-a-1, delete a");
    assert_eq!(project.pots(), ["pot-a-2"]);
}

#[test]
fn continue_does_not_cover_an_unknown_outcome() {
    let text = module(
        "",
        "",
        "events = [before_destroy]\non_failure = continue",
        "caller.output",
    );
    let project = applied(
        &text
            .replace("kiln_pot", "terraform_data")
            .replace("name =", "input ="),
    );
    inject(&project, json!([{"op": "invoke", "crash": true}]));
    check(&project, DESTROY, false, "invoke a");
    project.assert_prints("state list", "terraform_data.a");
}

#[test]
fn a_deferred_destruction_takes_its_actions_to_the_next_plan() {
    let user = r#"
resource "terraform_data" "user" {
  count = kiln_pot.a.id == "" ? 0 : 1
}"#;
    let project =
        KilnProject::new(&(module("", "create_before_destroy = true", AROUND_DESTROY, "caller.id") + user));
    project.run(&format!("{APPLY} --allow-deferral"), true);
    project.run(APPLY, true);
    check(&project, &format!("{REPLACE} --allow-deferral"), true, "create a");
    check(&project, APPLY, true, "invoke pot-a-1, delete a, invoke pot-a-1");
}

#[test]
fn a_before_action_gets_the_final_arguments_of_its_caller() {
    let project = |target| {
        KilnProject::new(&(module("glaze = kiln_pot.base.id", "", "events = [before_create]", target) + BASE))
    };
    check(
        &project("caller.glaze"),
        APPLY,
        true,
        "create base, invoke pot-base-1, create a",
    );
    assert!(
        check(&project("caller.id"), APPLY, false, "create base").contains("Action configuration unknown")
    );
}

#[test]
fn a_requested_action_runs_for_each_selected_caller() {
    let project = KilnProject::new(&module(
        "count = 2\nglaze = count.index",
        "",
        "events = [after_update]",
        "caller.glaze",
    ));
    let invoke = "apply --auto-approve --invoke action.kiln_fire.f";
    assert!(project.run(invoke, false).contains("Action has no caller"));
    project.run(APPLY, true);
    project.assert_prints(invoke, "Actions: 2 invoked");
    let output = check(
        &project,
        &format!("{invoke} --target kiln_pot.a[1]"),
        true,
        "invoke 1",
    );
    assert!(output.contains("will be invoked for kiln_pot.a[1]"), "{output}");
}

#[test]
fn sensitive_attributes_of_the_caller_are_masked() {
    let project = KilnProject::new(&module(
        "glaze = sensitive(upper(\"canary\"))",
        "",
        "events = [after_create, before_destroy]",
        "caller.glaze",
    ));
    for command in [APPLY, REPLACE, "plan --invoke action.kiln_fire.f", DESTROY] {
        let output = project.run(command, true);
        assert!(
            output.contains("target = (sensitive value)") && !output.contains("CANARY"),
            "{output}"
        );
    }
}

#[test]
fn invalid_triggers_are_rejected() {
    let project = applied(&module("", "", AROUND_DESTROY, "caller.id"));
    for (setting, target, summary) in [
        ("condition = true", "1", "Condition on destroy action"),
        ("on_failure = fail", "1", "Invalid \"on_failure\" keyword"),
        ("", "caller.missing", "Unsupported attribute"),
        ("", "kiln_pot.a.id", "Unknown action config"),
    ] {
        project.write(&module("", "", &format!("{AROUND_DESTROY}\n{setting}"), target));
        let output = check(&project, REPLACE, false, "");
        assert!(output.contains(summary), "{output}");
    }
    project.write("action \"kiln_fire\" \"f\" {\nconfig { target = caller.id }\n}");
    assert!(
        project
            .run("validate", false)
            .contains("Invalid \"caller\" reference")
    );
}
