//! `import` blocks in child modules.
//!
//! Not recorded: the expectations for Terraform come from the changelog, pull requests and tests of Terraform 1.16.

use std::{fs, path::Path};

use serde_json::Value;

use crate::fixtures::{ashlar, combined_output, command, project_with_child, run_err, run_ok, write_file};

const CALL: &str = "module \"m\" { source = \"./m\" }\n";
const RESOURCE: &str = "resource \"terraform_data\" \"a\" {}\n";

fn import(to: &str, arguments: &str) -> String {
    format!("import {{\n  to = {to}\n  {arguments}\n}}\n")
}

fn child(arguments: &str) -> String {
    format!(
        "variable \"v\" {{ default = \"inner\" }}\n{RESOURCE}{}",
        import("terraform_data.a", arguments)
    )
}

/// The planned imports and creations, as `MODULE=ID` and `MODULE=create`.
fn planned(dir: &Path, options: &[&str]) -> String {
    run_ok(dir, &[&["plan", "--out", "saved"], options].concat());
    let plan: Value = serde_json::from_slice(&ashlar(dir, &["show", "--json", "saved"]).stdout).unwrap();
    let changes = plan["resource_changes"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|resource| {
            let change = &resource["change"];
            let creation = change["actions"][0].as_str().filter(|action| *action == "create");
            let id = change["importing"]["id"].as_str().or(creation)?;
            Some(format!(
                "{}={id}",
                resource["module_address"].as_str()?.replace("module.", "")
            ))
        });
    Vec::from_iter(changes).join(" ")
}

#[test]
fn each_module_instance_imports_once_and_outer_blocks_take_precedence() {
    let root = "module \"m\" {\n source = \"./m\"\n count = 3\n v = [\"x\", null, \"z\"][count.index]\n}\n"
        .to_owned()
        + &import("module.m[1].terraform_data.a", "id = \"outer\"");
    let dir = project_with_child(&root, &(child("id = local.id") + "locals { id = var.v }"));
    assert_eq!(planned(dir.path(), &["--target", "module.m[2]"]), "m[2]=z");
    assert_eq!(planned(dir.path(), &[]), "m[0]=x m[1]=outer m[2]=z");
    run_ok(dir.path(), &["apply", "saved"]);
    assert_eq!(planned(dir.path(), &[]), "");
    run_ok(dir.path(), &["destroy", "--auto-approve"]);
}

#[test]
fn a_child_imports_into_some_instances_of_its_own_child() {
    let child = "module \"n\" {\n source = \"./n\"\n count = 3\n}\nlocals { ids = [\"x\", \"y\"] }\n"
        .to_owned()
        + &import(
            "module.n[each.key].terraform_data.a",
            "for_each = local.ids\n id = each.value",
        );
    let dir = project_with_child(CALL, &child);
    write_file(&dir.path().join("m/n/main.tf"), RESOURCE);
    assert_eq!(planned(dir.path(), &[]), "m.n[0]=x m.n[1]=y m.n[2]=create");
    run_ok(dir.path(), &["apply", "saved"]);
}

#[test]
fn unknown_values_defer_only_their_module_instance() {
    let root = format!(
        "{RESOURCE}module \"m\" {{\n source = \"./m\"\n count = 2\n v = [\"x\", terraform_data.a.id][count.index]\n}}\n"
    );
    for arguments in ["id = var.v", "for_each = [var.v]\n id = each.value"] {
        let dir = project_with_child(&root, &child(arguments));
        let text = run_err(dir.path(), &["plan"]);
        assert!(
            text.contains("unknown until") && text.contains("with module.m[1]"),
            "{text}"
        );
        assert_eq!(planned(dir.path(), &["--allow-deferral"]), "m[0]=x");
        run_ok(dir.path(), &["apply", "saved"]);
        let rest = planned(dir.path(), &[]);
        assert!(rest.starts_with("m[1]=") && !rest.ends_with("create"), "{rest}");
    }
}

#[test]
fn targeting_skips_the_for_each_of_other_module_instances() {
    let call = "module \"m\" {\n source = \"./m\"\n for_each = toset([\"a\", \"b\"])\n v = each.key\n}\n";
    let data = "variable \"v\" {}\ndata \"terraform_remote_state\" \"ids\" {\n backend = \"local\"\n \
        config = { path = \"ids.tfstate\" }\n defaults = { ids = [var.v] }\n}\n";
    let arguments = "for_each = data.terraform_remote_state.ids.outputs.ids\n id = each.value";
    let child = format!("{data}{RESOURCE}{}", import("terraform_data.a", arguments));
    let dir = project_with_child(call, &child);
    let dir = dir.path();
    write_file(
        &dir.join("ids.tfstate"),
        r#"{"version": 4, "serial": 1, "lineage": "l"}"#,
    );
    assert_eq!(planned(dir, &[]), r#"m["a"]=a m["b"]=b"#);
    assert_eq!(planned(dir, &["-target=module.m"]), r#"m["a"]=a m["b"]=b"#);
    assert_eq!(planned(dir, &[r#"-target=module.m["a"]"#]), r#"m["a"]=a"#);
    assert_eq!(
        planned(dir, &[r#"-target=module.m["b"].terraform_data.a"#]),
        r#"m["b"]=b"#
    );

    // The data source is nested one level deeper.
    write_file(&dir.join("m/m/main.tf"), &child);
    let middle = "variable \"v\" {}\nmodule \"m\" {\n source = \"./m\"\n count = 2\n v = \"${var.v}${count.index}\"\n}\n";
    write_file(&dir.join("m/main.tf"), middle);
    assert_eq!(
        planned(dir, &[r#"-target=module.m["a"]"#]),
        r#"m["a"].m[0]=a0 m["a"].m[1]=a1"#
    );
    let target = r#"-target=module.m["b"].module.m[1]"#;
    assert_eq!(planned(dir, &[target]), r#"m["b"].m[1]=b1"#);
    run_ok(dir, &["apply", "saved"]);
    run_ok(dir, &["destroy", "--auto-approve", target]);
}

#[test]
fn only_selected_module_instances_need_a_known_for_each() {
    let root = format!(
        "{RESOURCE}module \"m\" {{\n source = \"./m\"\n count = 2\n v = [\"x\", terraform_data.a.id][count.index]\n}}\n"
    );
    let child = "variable \"v\" {}\nmodule \"n\" {\n source = \"./n\"\n count = 1\n}\n".to_owned()
        + &import(
            "module.n[each.key].terraform_data.a",
            "for_each = [var.v]\n id = each.value",
        );
    let dir = project_with_child(&root, &child);
    write_file(&dir.path().join("m/n/main.tf"), RESOURCE);

    for option in [
        "-target=module.m[0]",
        "-target=module.m[0].module.n",
        "-exclude=module.m[1]",
        "-exclude=module.m[1].module.n",
        "-exclude=module.m[1].module.n[0].terraform_data.a",
    ] {
        assert_eq!(planned(dir.path(), &[option]), "m[0].n[0]=x", "{option}");
    }
    for option in [
        "-target=module.m",
        "-target=module.m[1].module.n[0].terraform_data.a",
        "-exclude=module.m[0]",
        // This address matches nothing, because `n` has `count`.
        "-exclude=module.m[1].module.n.terraform_data.a",
    ] {
        let text = run_err(dir.path(), &["plan", option]);
        assert!(
            text.contains("Invalid for_each argument") && text.contains("with module.m[1],"),
            "{option}: {text}"
        );
    }
}

#[test]
fn invalid_blocks_are_reported_in_the_child() {
    for (child, option, expected) in [
        (
            import("terraform_data.a", "id = 1"),
            "--generate-config-out=new.tf",
            "module.m.terraform_data.a is not declared",
        ),
        (
            child("id = local.outer"),
            "--dialect=terraform",
            "undeclared local",
        ),
        (
            child("id = 1\n provider = terraform.b"),
            "--dialect=terraform",
            "Invalid import provider argument",
        ),
        (child("id = 1"), "--dialect=opentofu", "spec.dialect: Terraform"),
    ] {
        let dir = project_with_child(&format!("{CALL}{RESOURCE}locals {{ outer = 1 }}"), &child);
        let text = run_err(dir.path(), &["plan", option]);
        assert!(text.contains(expected) && text.contains("m/main.tf"), "{text}");
        assert!(!fs::exists(dir.path().join("new.tf")).unwrap());
    }
}

#[test]
fn state_settings_in_a_child_produce_a_warning() {
    for block in ["backend \"local\"", "cloud", "encryption"] {
        let dir = project_with_child(CALL, &format!("terraform {{\n {block} {{}}\n}}\n"));
        let text = combined_output(&mut command(dir.path(), &["plan", "--dialect=opentofu"]), true);
        assert!(text.contains("configuration ignored"), "{text}");
    }
}
