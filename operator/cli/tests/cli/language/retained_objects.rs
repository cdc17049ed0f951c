//! Objects that the state marks as retained, with OpenTofu's `skip_destroy`.
//!
//! Not recorded: the pinned OpenTofu lacks the argument, so the expected actions come from OpenTofu's documentation.

use crate::fixtures::{kiln::KilnProject, read_state};

const RETAINED: &str = "lifecycle { destroy = false }";
const WARNING: &str = "Retained objects will be destroyed";

/// A pot that a change of `clay` replaces. `rest` has further arguments and blocks.
fn pot(name: &str, clay: &str, rest: &str) -> String {
    format!("resource \"kiln_pot\" \"{name}\" {{\n name = \"a\"\n clay = \"{clay}\"\n {rest}\n}}\n")
}

/// A project whose state the OpenTofu dialect has written.
fn marked(text: &str) -> KilnProject {
    let project = KilnProject::new(text);
    project.run("apply --auto-approve --dialect opentofu", true);
    project
}

/// Plans `text`, and checks the objects that the warning lists.
#[track_caller]
fn check_warning(project: &KilnProject, text: &str, options: &str, expected: &[&str]) {
    project.write(text);
    let output = project.run(format!("plan {options}").trim(), true);
    let (_, warning) = output.split_once(WARNING).unwrap_or_default();
    let listed = warning
        .lines()
        .filter_map(|line| Some(line.split_once("- kiln_pot.")?.1));
    assert_eq!(Vec::from_iter(listed), expected, "{options}\n{text}\n{output}");
}

// Guards: guarantee a-retained-object-is-not-destroyed-silently
#[test]
fn each_deletion_of_a_marked_object_has_a_warning() {
    let project = marked(&(pot("a", "red", RETAINED) + &pot("other", "red", "")));
    let removed =
        |destroys| format!("removed {{\n from = kiln_pot.a\n lifecycle {{ destroy = {destroys} }}\n}}\n");
    let moved = |clay| pot("b", clay, "") + "moved {\n from = kiln_pot.a\n to = kiln_pot.b\n}\n";
    let reordered = "lifecycle { create_before_destroy = true }";

    // The configuration and the options, and the objects in the warnings of the Terraform and the OpenTofu dialect.
    let cases: [(String, &str, &[&str], &[&str]); 13] = [
        (String::new(), "", &["a"], &[]),
        (String::new(), "--destroy", &["a"], &[]),
        (pot("a", "red", "count = 0"), "", &["a[0]"], &[]),
        (pot("a", "red", "for_each = {}"), "", &["a"], &[]),
        (removed(true), "", &["a"], &["a"]),
        (removed(false), "", &[], &[]),
        (pot("a", "blue", ""), "", &["a"], &["a"]),
        (pot("a", "blue", reordered), "--refresh=false", &["a"], &["a"]),
        (pot("a", "red", ""), "--destroy", &["a"], &["a"]),
        (moved("blue"), "", &["b"], &["b"]),
        (moved("red"), "--destroy", &["b"], &["b"]),
        (pot("a", "blue", RETAINED), "", &[], &[]),
        (pot("a", "red", RETAINED), "--destroy", &[], &[]),
    ];
    for (text, options, terraform, opentofu) in cases {
        check_warning(&project, &text, options, terraform);
        check_warning(
            &project,
            &text,
            &format!("--dialect opentofu {options}"),
            opentofu,
        );
    }

    // The warning does not change the action.
    project.write(&pot("other", "red", ""));
    let output = project.run("apply --auto-approve", true);
    assert!(output.contains(WARNING), "{output}");
    assert_eq!(project.pots().len(), 1);
}

#[test]
fn a_deposed_object_has_its_own_mark() {
    let project = marked(&pot("a", "red", RETAINED));
    let mut state = read_state(project.path());
    state["resources"][0]["instances"][0]["deposed"] = "0000000f".into();
    std::fs::write(project.path().join("terraform.tfstate"), state.to_string()).unwrap();

    let text = pot("a", "red", "");
    check_warning(&project, &text, "", &["a (deposed 0000000f)"]);
    check_warning(&project, &text, "--dialect opentofu", &[]);
}

// Guards: guarantee a-retained-object-is-not-destroyed-silently
#[test]
fn the_terraform_dialect_keeps_the_mark_until_the_configuration_allows_the_destroy() {
    let project = marked(&pot("a", "red", RETAINED));
    let is_marked_after = |text: String, options: &str| {
        project.write(&text);
        project.run(format!("apply --auto-approve {options}").trim(), true);
        read_state(project.path())["resources"][0]["instances"][0]["skip_destroy"] == true
    };

    assert!(is_marked_after(pot("a", "red", RETAINED), ""));
    assert!(is_marked_after(pot("a", "blue", RETAINED), ""));
    assert!(is_marked_after(pot("a", "blue", ""), "--refresh-only"));
    assert!(is_marked_after(pot("a", "blue", "glaze = \"gold\""), ""));
    assert!(is_marked_after(
        pot("a", "blue", "glaze = sensitive(\"gold\")"),
        ""
    ));
    assert!(!is_marked_after(
        pot("a", "blue", "lifecycle { destroy = true }"),
        ""
    ));
    check_warning(&project, "", "", &[]);

    // The new object of an ordinary replacement was never retained.
    assert!(is_marked_after(pot("a", "blue", RETAINED), "--dialect opentofu"));
    assert!(!is_marked_after(pot("a", "red", ""), ""));

    assert!(is_marked_after(pot("a", "red", RETAINED), "--dialect opentofu"));
    assert!(!is_marked_after(pot("a", "red", ""), "--dialect opentofu"));
}
