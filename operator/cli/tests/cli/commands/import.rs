//! `ashlar import` only reads its object.

use std::fs;

use crate::fixtures::{TofuProject, kiln::KilnProject, read_state};

const MOVED: &str = "moved {\n  from = kiln_pot.a\n  to   = kiln_pot.z\n}\n";

fn pot(name: &str, arguments: &str) -> String {
    format!("resource \"kiln_pot\" \"{name}\" {{\n  name = \"{name}\"\n  {arguments}\n}}\n")
}

/// The state has the pot `a`. The pot `b` exists, but is not in the state.
fn with_unmanaged_pot() -> KilnProject {
    let project = KilnProject::new(&[pot("a", ""), pot("b", "")].concat());
    project.run("apply --auto-approve", true);
    project.run("state rm kiln_pot.b", true);
    project
}

#[test]
fn the_changes_that_would_follow_do_not_fail_an_import() {
    let project = with_unmanaged_pot();
    let protected = pot(
        "b",
        "clay = \"porcelain\"\n  lifecycle { prevent_destroy = true }",
    );
    project.write(&format!("{}{MOVED}{protected}", pot("z", "")));
    project.assert_prints("import kiln_pot.b pot-b-1", "Import successful!");
    assert_eq!(project.run("state list", true), "kiln_pot.a\nkiln_pot.b\n");
    assert_eq!(project.pots(), ["pot-a-1", "pot-b-1"]);
    let text = project.run("plan", false);
    assert!(text.contains("Instance cannot be destroyed"), "{text}");
}

#[test]
fn an_import_does_not_take_the_destination_of_a_move() {
    let project = with_unmanaged_pot();
    for (arguments, address) in [("", "kiln_pot.z"), ("count = 2", "kiln_pot.z[1]")] {
        project.write(&format!("{}{MOVED}", pot("z", arguments)));
        let text = project.run(&format!("import {address} pot-b-1"), false);
        assert!(text.contains("Apply the move first"), "{text}");
    }
    assert_eq!(project.run("state list", true), "kiln_pot.a\n");
}

#[test]
fn the_changes_of_dependencies_do_not_fail_an_import() {
    let precondition = "lifecycle {\nprecondition {\ncondition = terraform.workspace == \"other\"\nerror_message = \"Not here.\"\n}\n}";
    let missing_import = "import {\n  to = kiln_pot.c\n  id = \"missing\"\n}\n";
    let output = "output \"tag\" { value = kiln_pot.a.tags[\"new\"] }\n";
    let lead = "resource \"terraform_data\" \"glaze\" { input = \"lead\" }\n";
    let refers_to = |name: &str| pot("b", &format!("glaze = {name}.glaze"));
    let lookup = "data \"kiln_pot\" \"c\" {\n  name = \"c\"\n  depends_on = [kiln_pot.c]\n}\n";
    let project = with_unmanaged_pot();
    for module in [
        pot("a", precondition) + &refers_to("kiln_pot.a"),
        // The provider rejects this glaze, which validation cannot know yet.
        pot("a", "glaze = terraform_data.glaze.input") + lead + &refers_to("kiln_pot.a"),
        pot("a", "tags = { new = \"1\" }") + output + &refers_to("kiln_pot.a"),
        pot("c", precondition) + &refers_to("kiln_pot.c"),
        pot("c", "") + missing_import + &refers_to("kiln_pot.c"),
        pot("c", "") + lookup + &refers_to("data.kiln_pot.c"),
    ] {
        project.write(&module);
        project.assert_prints("import kiln_pot.b pot-b-1", "Import successful!");
        assert_eq!(project.run("state list", true), "kiln_pot.a\nkiln_pot.b\n");
        project.run("state rm kiln_pot.b", true);
    }
}

#[test]
fn the_command_ignores_import_blocks() {
    let block = |to: &str, arguments: &str| format!("import {{\n to = {to}\n {arguments}\n}}\n");
    let each = "for_each = { x = \"missing\", y = \"missing\", z = \"missing\" }\n id = each.value";
    let project = with_unmanaged_pot();
    for (arguments, address, blocks) in [
        ("", "kiln_pot.b", block("kiln_pot.b", "id = \"missing\"")),
        (
            "",
            "kiln_pot.b",
            block("kiln_pot.b", "identity = { id = \"missing\" }"),
        ),
        (
            "",
            "kiln_pot.b",
            block("kiln_pot.b", "id = kiln_pot.c.id") + &pot("c", ""),
        ),
        ("", "kiln_pot.b", block("kiln_pot.undeclared", "id = \"missing\"")),
        (
            "count = 2",
            "kiln_pot.b[1]",
            block("kiln_pot.b[1]", "id = \"missing\""),
        ),
        ("count = 2", "kiln_pot.b[1]", block("kiln_pot.b[7]", "id = \"\"")),
        (
            "for_each = toset([\"x\", \"y\"])",
            "kiln_pot.b[\"x\"]",
            block("kiln_pot.b[each.key]", each),
        ),
    ] {
        project.write(&(pot("a", "") + &pot("b", arguments) + &blocks));
        for dialect in ["terraform", "opentofu"] {
            project.run(&format!("import --dialect {dialect} {address} pot-b-1"), true);
            assert_eq!(
                project.run("state list", true),
                format!("kiln_pot.a\n{address}\n")
            );
            let state = read_state(project.path());
            assert_eq!(
                state["resources"][1]["instances"][0]["attributes"]["id"],
                "pot-b-1"
            );
            project.run(&format!("state rm {address}"), true);
        }
    }
}

#[test]
fn an_import_sees_the_stored_values_of_dependencies() {
    let project = with_unmanaged_pot();
    let keyed = pot("b", "for_each = toset([kiln_pot.a.name])");
    project.write(&(pot("a", "").replace("= \"a\"", "= \"renamed\"") + &keyed));
    project.assert_prints("import kiln_pot.b[\"a\"] pot-b-1", "Import successful!");
}

/// Declares the pots `a` and `b` in a module with this name, and a move.
fn write_module(project: &KilnProject, name: &str, moved: [&str; 2]) {
    project.write(&[pot("a", ""), pot("b", "")].concat());
    let directory = project.path().join("pots");
    fs::create_dir_all(&directory).unwrap();
    fs::copy(project.path().join("main.tf"), directory.join("main.tf")).unwrap();
    let [from, to] = moved;
    project.write(&format!(
        "module \"{name}\" {{ source = \"./pots\" }}\nmoved {{\n  from = {from}\n  to = {to}\n}}\n"
    ));
}

#[test]
fn a_move_reserves_only_the_destination_that_its_block_names() {
    let project = with_unmanaged_pot();
    let counted = pot("z", "count = 2");
    project.write(&(counted + &MOVED.replace("kiln_pot.z", "kiln_pot.z[0]")));
    project.assert_prints("import kiln_pot.z[1] pot-b-1", "Import successful!");
    project.run("state rm kiln_pot.z[1]", true);

    write_module(&project, "m", ["kiln_pot.a", "module.m.kiln_pot.a"]);
    project.assert_prints("import module.m.kiln_pot.b pot-b-1", "Import successful!");
    project.run("apply --auto-approve", true);
    assert_eq!(project.pots(), ["pot-a-1", "pot-b-1"]);
    project.run("state rm module.m.kiln_pot.b", true);

    write_module(&project, "n", ["module.m", "module.n"]);
    let text = project.run("import module.n.kiln_pot.b pot-b-1", false);
    assert!(
        text.contains("move of module.m.kiln_pot.a to module.n.kiln_pot.a"),
        "{text}"
    );
}

#[test]
fn an_import_does_not_take_the_destination_of_an_implied_move() {
    let project = with_unmanaged_pot();
    project.write(&pot("a", "count = 2"));
    let text = project.run("import kiln_pot.a[0] pot-b-1", false);
    assert!(text.contains("Apply the move first"), "{text}");
    project.assert_prints("import kiln_pot.a[1] pot-b-1", "Import successful!");
}

#[test]
fn opentofu_evaluates_the_key_of_an_import_target() {
    let plan = |is_ephemeral: bool, for_each: &str| {
        let root = format!(
            "variable \"k\" {{\n default = \"A\"\n ephemeral = {is_ephemeral}\n}}\n\
             locals {{\n key = local.lower\n lower = lower(var.k)\n}}\n\
             resource \"terraform_data\" \"x\" {{\n for_each = {{ a = 1 }}\n}}\n\
             import {{\n {for_each}\n to = terraform_data.x[local.key]\n id = \"1\"\n}}\n"
        );
        TofuProject::new(&root, "").run("plan", !is_ephemeral)
    };
    for for_each in ["", "for_each = [1]"] {
        let output = plan(false, for_each);
        assert!(
            output.contains("terraform_data.x[\"a\"] will be imported"),
            "{output}"
        );
        let output = plan(true, for_each);
        assert!(output.contains("The instance key is ephemeral"), "{output}");
    }
}

#[test]
fn a_computed_import_target_must_be_declared_and_unique() {
    let import = "import {\n to = terraform_data.x[lower(\"A\")]\n id = \"1\"\n}\n";
    let output = TofuProject::new(import, "").run("validate", false);
    assert!(output.contains("is not declared"), "{output}");
    let root = format!("resource \"terraform_data\" \"x\" {{\n for_each = {{ a = 1 }}\n}}\n{import}{import}");
    let output = TofuProject::new(&root, "").run("plan", false);
    assert!(output.contains("Duplicate import configuration"), "{output}");
}
