//! The differences of `replace_triggered_by` between the dialects.
//!
//! Not recorded: the expectations for OpenTofu come from the changelog and source of OpenTofu 1.12.

use std::path::Path;

use serde_json::Value;

use crate::fixtures::{TofuProject, project, run_ok, write_file};

fn follower(name: &str, arguments: &str, trigger: &str) -> String {
    format!(
        "resource \"terraform_data\" \"{name}\" {{\n {arguments}\n lifecycle {{ replace_triggered_by = [{trigger}] }}\n}}\n"
    )
}

/// The instances that a plan replaces because of a trigger.
fn triggered(dir: &Path, dialect: &str) -> String {
    run_ok(dir, &["plan", "--dialect", dialect, "--out", "saved"]);
    let plan: Value = serde_json::from_str(&run_ok(dir, &["show", "--json", "saved"])).unwrap();
    let changes = plan["resource_changes"].as_array().unwrap().iter();
    let replaced = changes.filter(|change| {
        change["action_reason"] == "replace_by_triggers" && change["change"]["actions"][1].is_string()
    });
    let addresses = Vec::from_iter(replaced.filter_map(|change| change["address"].as_str()));
    addresses
        .join(" ")
        .replace("terraform_data.", "")
        .replace('"', "")
}

#[test]
fn a_creation_fires_triggers_only_in_opentofu() {
    let for_each = "for_each = toset([\"x\", \"y\"])";
    let module = [
        format!(
            "resource \"terraform_data\" \"a\" {{\n count = 2\n}}\nresource \"terraform_data\" \"m\" {{\n {for_each}\n}}\n"
        ),
        follower("attribute", "", "terraform_data.a[1].id"),
        follower("chained", "", "terraform_data.whole"),
        follower("counted", "count = 2", "terraform_data.a[count.index]"),
        follower("keyed", for_each, "terraform_data.m[each.key].output"),
        // The path leads through null, so it has no value before or after the creation.
        follower("no_value", "", "terraform_data.a[1].input.name"),
        follower("null", "", "terraform_data.a[1].input"),
        follower("other", "", "terraform_data.a[0]"),
        follower("whole", "", "terraform_data.a"),
    ];
    let dir = project(&module.concat());
    let dir = dir.path();
    run_ok(dir, &["apply", "--dialect=opentofu", "--auto-approve"]);
    run_ok(
        dir,
        &["state", "rm", "terraform_data.a[1]", "terraform_data.m[\"y\"]"],
    );

    assert_eq!(triggered(dir, "terraform"), "");
    assert_eq!(
        triggered(dir, "opentofu"),
        "attribute chained counted[1] keyed[y] null whole"
    );
    run_ok(dir, &["apply", "saved"]);
    assert_eq!(triggered(dir, "opentofu"), "");
}

#[test]
fn an_import_fires_triggers_only_with_an_update_and_a_forgetting_replacement_always() {
    let module = |arguments: &str| {
        format!("resource \"terraform_data\" \"a\" {{\n {arguments}\n}}\n")
            + &follower("b", "", "terraform_data.a")
    };
    let dir = project(&module(""));
    let dir = dir.path();
    run_ok(dir, &["apply", "--auto-approve"]);
    let check = |text: String, expected: &str| {
        write_file(&dir.join("main.tf"), &text);
        for dialect in ["terraform", "opentofu"] {
            assert_eq!(triggered(dir, dialect), expected, "{dialect}: {text}");
        }
    };
    check(
        module("triggers_replace = 1\n lifecycle { destroy = false }"),
        "b",
    );

    run_ok(dir, &["state", "rm", "terraform_data.a"]);
    let import = "import {\n to = terraform_data.a\n id = \"x\"\n}\n";
    check(module("") + import, "");
    check(module("input = 1") + import, "b");
}

#[test]
fn a_deferred_creation_does_not_warn_of_a_missed_replacement() {
    let project = TofuProject::new("resource \"terraform_data\" \"b\" {\n count = 1\n}\n", "");
    project.run("apply --auto-approve", true);
    let count = "count = length(terraform_data.seed.id)";
    project.write(&format!(
        "resource \"terraform_data\" \"seed\" {{}}\nresource \"terraform_data\" \"a\" {{\n {count}\n}}\n{}",
        follower("b", count, "terraform_data.a")
    ));
    let text = project.run("plan --allow-deferral", true);
    assert!(!text.contains("Triggered replacement is deferred"), "{text}");
}

#[test]
fn only_opentofu_validates_triggers() {
    let subject = "resource \"terraform_data\" \"a\" {\n count = 1\n}\n";
    for (arguments, trigger, expected) in [
        ("", "terraform_data.a[0].nope", "Unsupported attribute"),
        (
            "count = 0",
            "terraform_data.a[count.index].nope",
            "Unsupported attribute",
        ),
        (
            "for_each = {}",
            "terraform_data.a[each.key].id.nope",
            "Unsupported attribute",
        ),
        (
            "",
            "terraform_data.nope",
            "Undeclared resource in replace_triggered_by",
        ),
        ("", "terraform_data.a[count.index]", "in non-counted context"),
        ("", "terraform_data.a[each.key]", "in context without for_each"),
    ] {
        let module = subject.to_owned() + &follower("b", arguments, trigger);
        let project = TofuProject::new("module \"m\" { source = \"./m\" }", &module);
        let text = project.run("validate", false);
        assert!(text.contains(expected) && text.contains("m/main.tf"), "{text}");
        run_ok(project.path(), &["validate"]);
    }
}

#[test]
fn an_invalid_trigger_prevents_a_plan_but_not_a_destroy() {
    let module =
        "resource \"terraform_data\" \"a\" {}\n".to_owned() + &follower("b", "", "terraform_data.a.nope");
    let project = TofuProject::new(&module, "");
    run_ok(project.path(), &["apply", "--auto-approve"]);
    assert!(project.run("plan", false).contains("Unsupported attribute"));
    assert!(
        project
            .run("destroy --auto-approve", true)
            .contains("2 destroyed")
    );
}
