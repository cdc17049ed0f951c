//! `state`, `taint`, `untaint` and `workspace` with a local state.

use std::path::Path;

use serde_json::{Value as Json, json};

use crate::fixtures::{ashlar, command, project_with_child, read_state, run_err, run_ok};

/// A directory whose state has `terraform_data.message` and two instances of `terraform_data.many`.
fn project_with_state() -> tempfile::TempDir {
    let temp = tempfile::tempdir().unwrap();
    let instance = |id: &str| {
        json!({
            "schema_version": 0, "sensitive_attributes": [],
            "attributes": {"id": id, "input": null, "output": null, "triggers_replace": null},
        })
    };
    let with_key = |id: &str, key: u8| {
        let mut instance = instance(id);
        instance["index_key"] = key.into();
        instance
    };
    let resource = |name: &str, instances: Json| {
        json!({
            "mode": "managed", "type": "terraform_data", "name": name, "instances": instances,
            "provider": "provider[\"terraform.io/builtin/terraform\"]",
        })
    };
    let state = json!({
        "version": 4, "terraform_version": "1.15.5", "serial": 3, "lineage": "l", "outputs": {},
        "resources": [
            resource("one", json!([instance("1")])),
            resource("many", json!([with_key("2", 0), with_key("3", 1)])),
        ],
    });
    std::fs::write(temp.path().join("terraform.tfstate"), state.to_string()).unwrap();
    temp
}

/// Counts the backup files of the state.
fn backups(dir: &Path) -> usize {
    let names = std::fs::read_dir(dir).unwrap();
    names
        .filter(|entry| {
            let name = entry.as_ref().unwrap().file_name().into_string().unwrap();
            name.starts_with("terraform.tfstate.") && name.ends_with(".backup")
        })
        .count()
}

#[test]
fn objects_are_tainted_moved_and_removed() {
    let temp = project_with_state();
    let dir = temp.path();
    assert_eq!(
        run_ok(dir, &["state", "list"]),
        "terraform_data.many[0]\nterraform_data.many[1]\nterraform_data.one\n"
    );
    assert_eq!(
        run_ok(dir, &["state", "list", "-id=3"]),
        "terraform_data.many[1]\n"
    );
    assert_eq!(
        run_ok(dir, &["state", "list", "terraform_data.one"]),
        "terraform_data.one\n"
    );
    assert!(run_err(dir, &["state", "list", "terraform_data.none"]).contains("Unknown resource"));

    assert_eq!(
        run_ok(dir, &["taint", "terraform_data.one"]),
        "Resource instance terraform_data.one has been marked as tainted.\n"
    );
    assert_eq!(
        read_state(dir)["resources"][1]["instances"][0]["status"],
        "tainted"
    );
    assert_eq!(read_state(dir)["serial"], 4);
    assert_eq!(read_state(dir)["lineage"], "l");
    assert_eq!(backups(dir), 1);
    // An unchanged state is not written again.
    run_ok(dir, &["taint", "terraform_data.one"]);
    assert_eq!(read_state(dir)["serial"], 4);
    run_ok(dir, &["untaint", "terraform_data.one"]);
    assert!(run_err(dir, &["untaint", "terraform_data.one"]).contains("Resource instance is not tainted"));
    assert!(run_err(dir, &["taint", "terraform_data.none"]).contains("No such resource instance"));
    run_ok(dir, &["taint", "-allow-missing", "terraform_data.none"]);

    let moved = ["state", "mv", "terraform_data.one", "module.m.terraform_data.one"];
    run_ok(dir, &[&moved[..], &["-dry-run"]].concat());
    assert_eq!(read_state(dir)["serial"], 5);
    let text = run_ok(dir, &moved);
    assert_eq!(
        text,
        "Move \"terraform_data.one\" to \"module.m.terraform_data.one\"\nSuccessfully moved 1 object(s).\n"
    );
    assert_eq!(
        run_ok(dir, &["state", "list", "module.m"]),
        "module.m.terraform_data.one\n"
    );
    assert!(run_err(dir, &moved).contains("Invalid source address"));
    let text = run_ok(dir, &["state", "rm", "terraform_data.many"]);
    assert_eq!(
        text,
        "Removed terraform_data.many[0]\nRemoved terraform_data.many[1]\nSuccessfully removed 2 resource instance(s).\n"
    );
    assert!(run_err(dir, &["state", "rm", "terraform_data.many"]).contains("Invalid target address"));
    assert_eq!(run_ok(dir, &["state", "list"]), "module.m.terraform_data.one\n");
    assert_eq!(read_state(dir)["serial"], 7);
}

#[test]
fn push_requires_the_same_lineage_and_a_newer_serial() {
    let temp = project_with_state();
    let dir = temp.path();
    let with = |change: fn(&mut Json)| {
        let mut other = read_state(dir);
        change(&mut other);
        std::fs::write(dir.join("other"), other.to_string()).unwrap();
    };
    with(|state| state["serial"] = 2.into());
    assert!(run_err(dir, &["state", "push", "other"]).contains("serial 2"));
    with(|state| state["lineage"] = "m".into());
    assert!(run_err(dir, &["state", "push", "other"]).contains("expected lineage"));
    with(|state| {
        state["serial"] = 9.into();
        state["resources"] = json!([]);
    });
    for expected in [
        "terraform.tfstate: serial 9, 0 resource instance(s)",
        "already up to date",
    ] {
        let pushed = ashlar(dir, &["state", "push", "other"]);
        assert!(pushed.status.success() && pushed.stdout.is_empty());
        assert!(String::from_utf8(pushed.stderr).unwrap().contains(expected));
    }
    assert_eq!(read_state(dir)["serial"], 9);
    with(|state| state["serial"] = 1.into());
    run_ok(dir, &["state", "push", "-force", "other"]);
    assert_eq!(read_state(dir)["serial"], 1);
}

#[test]
fn a_provider_is_replaced_once_it_is_approved() {
    let temp = project_with_state();
    let dir = temp.path();
    let command = [
        "state",
        "replace-provider",
        "terraform.io/builtin/terraform",
        "x/y",
    ];
    assert!(run_err(dir, &command).contains("interactive input is unavailable"));
    assert_eq!(read_state(dir)["serial"], 3);
    let text = run_ok(dir, &[&command[..], &["-auto-approve"]].concat());
    assert!(
        text.ends_with("Successfully replaced provider for 2 resources.\n"),
        "{text}"
    );
    assert_eq!(
        read_state(dir)["resources"][0]["provider"],
        "provider[\"registry.terraform.io/x/y\"]"
    );
    assert_eq!(
        run_ok(dir, &[&command[..], &["-auto-approve"]].concat()),
        "No resource uses that provider.\n"
    );
}

#[test]
fn each_workspace_has_a_state_of_its_own() {
    let temp = project_with_state();
    let dir = temp.path();
    std::fs::write(
        dir.join("main.tf"),
        "resource \"terraform_data\" \"a\" { input = terraform.workspace }\n",
    )
    .unwrap();
    assert_eq!(run_ok(dir, &["workspace", "list"]), "* default\n");
    assert!(
        run_ok(dir, &["workspace", "new", "blue"]).starts_with("Created and switched to workspace \"blue\"!")
    );
    assert!(run_err(dir, &["workspace", "new", "blue"]).contains("Workspace \"blue\" already exists"));
    assert!(run_err(dir, &["workspace", "new", "a/b"]).contains("Invalid workspace name"));
    assert_eq!(run_ok(dir, &["workspace", "show"]), "blue\n");
    assert_eq!(run_ok(dir, &["workspace", "list"]), "  default\n* blue\n");
    run_ok(dir, &["apply", "-auto-approve"]);
    let blue = std::fs::read(dir.join("terraform.tfstate.d/blue/terraform.tfstate")).unwrap();
    let blue: Json = serde_json::from_slice(&blue).unwrap();
    assert_eq!(
        blue["resources"][0]["instances"][0]["attributes"]["input"]["value"],
        "blue"
    );
    assert_eq!(run_ok(dir, &["state", "list"]), "terraform_data.a\n");
    assert_eq!(read_state(dir)["serial"], 3);
    assert!(run_err(dir, &["workspace", "delete", "blue"]).contains("active workspace"));
    run_ok(dir, &["workspace", "select", "default"]);
    assert!(run_err(dir, &["workspace", "select", "red"]).contains("--or-create"));
    assert!(run_err(dir, &["workspace", "delete", "blue"]).contains("Workspace is not empty"));
    run_ok(dir, &["workspace", "delete", "-force", "blue"]);
    assert!(!dir.join("terraform.tfstate.d/blue").exists());
    assert!(run_err(dir, &["workspace", "delete", "default"]).contains("active workspace"));
    run_ok(dir, &["workspace", "select", "-or-create", "red"]);
    assert!(run_err(dir, &["workspace", "delete", "default"]).contains("cannot be deleted"));
    std::fs::copy(dir.join("terraform.tfstate"), dir.join("old")).unwrap();
    run_ok(dir, &["workspace", "new", "-state=old", "green"]);
    assert_eq!(
        run_ok(dir, &["state", "list", "terraform_data.one"]),
        "terraform_data.one\n"
    );
}

/// Simulates a run that crashed while updating `terraform_data.a`.
fn simulate_crash(dir: &Path) {
    use ashlar_port::{Intent, Record, RunStore, Subject};
    use ashlar_store::file::FileStore;

    let intent = Record::Intent(Intent {
        subject: Subject::Object("terraform_data.a".parse().unwrap(), None),
        action: "update".to_owned(),
    });
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.block_on(async {
        let (store, _) = FileStore::open(dir, "test").await.unwrap();
        store.journal(vec![intent]).await.unwrap();
    });
}

/// Plans, and returns the digest.
fn digest(dir: &Path, arguments: &[&str]) -> String {
    let planned = run_ok(dir, &[&["plan"], arguments].concat());
    let named = planned.lines().find_map(|line| line.strip_prefix("Digest: "));
    named.unwrap().to_owned()
}

#[test]
fn approving_an_empty_plan_acknowledges_uncertain_changes() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("main.tf"), "resource \"terraform_data\" \"a\" {}\n").unwrap();
    run_ok(dir, &["apply", "-auto-approve"]);
    simulate_crash(dir);
    // `-auto-approve` does not acknowledge uncertain changes.
    let text = String::from_utf8(ashlar(dir, &["apply", "-auto-approve"]).stderr).unwrap();
    assert!(text.contains("The plan has no changes, but"), "{text}");
    assert!(run_err(dir, &["apply"]).contains("interactive input is unavailable"));
    let digest = &digest(dir, &["-detailed-exitcode"]);
    let before = read_state(dir);
    assert!(run_ok(dir, &["apply", "-approve", digest]).ends_with("the refreshed state is saved.\n"));
    let after = read_state(dir);
    assert_eq!(
        after["serial"].as_u64().unwrap(),
        before["serial"].as_u64().unwrap() + 1
    );
    assert_eq!(after["resources"], before["resources"]);
    assert!(!dir.join(".ashlar/journal.jsonl").exists());
    // No uncertain change remains.
    let text = String::from_utf8(ashlar(dir, &["apply", "-approve", digest]).stderr).unwrap();
    assert!(!text.contains("The plan has no changes"), "{text}");
}

#[test]
fn acknowledging_an_uncertain_change_preserves_a_moved_object() {
    let module = |name: &str, more: &str| format!("resource \"terraform_data\" \"{name}\" {{\n{more}}}\n");
    let moved = "moved {\n  from = terraform_data.a\n  to   = terraform_data.b\n}\n";
    let id = |dir: &Path| read_state(dir)["resources"][0]["instances"][0]["attributes"]["id"].clone();

    // A refresh-only plan that contains only a move is not applied, but the acknowledgment saves the move.
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("main.tf"), module("a", "")).unwrap();
    run_ok(dir, &["apply", "-auto-approve"]);
    let original_id = id(dir);
    simulate_crash(dir);
    std::fs::write(dir.join("main.tf"), module("b", "") + moved).unwrap();
    let approved = digest(dir, &["-refresh-only"]);
    run_ok(dir, &["apply", "-refresh-only", "-approve", &approved]);
    assert_eq!(run_ok(dir, &["state", "list"]), "terraform_data.b\n");
    assert_eq!(id(dir), original_id);
    assert!(run_ok(dir, &["plan", "-detailed-exitcode"]).contains("No changes"));

    // The apply after the acknowledgment fails to save the state.
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("main.tf"), module("a", "")).unwrap();
    run_ok(dir, &["apply", "-auto-approve"]);
    let original_id = id(dir);
    simulate_crash(dir);
    std::fs::write(dir.join("main.tf"), module("b", "  input = 1\n") + moved).unwrap();
    let approved = digest(dir, &[]);
    std::fs::create_dir(dir.join("terraform.tfstate.backup")).unwrap();
    run_err(dir, &["apply", "-approve", &approved]);
    std::fs::remove_dir(dir.join("terraform.tfstate.backup")).unwrap();
    let planned = run_ok(dir, &["plan"]);
    assert!(
        planned.contains("Plan: 0 to add, 1 to change, 0 to destroy."),
        "{planned}"
    );
    run_ok(dir, &["apply", "-auto-approve"]);
    assert_eq!(run_ok(dir, &["state", "list"]), "terraform_data.b\n");
    assert_eq!(id(dir), original_id);
}

#[test]
fn the_local_backend_sets_the_state_paths() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let module = "resource \"terraform_data\" \"a\" {}\n";
    let backend = "terraform {\n  backend \"local\" {\n    path          = \"states/one.json\"\n    workspace_dir = \"others\"\n  }\n}\n";
    std::fs::write(dir.join("main.tf"), module).unwrap();
    std::fs::create_dir(dir.join("states")).unwrap();
    run_ok(dir, &["apply", "-auto-approve"]);
    std::fs::write(dir.join("main.tf"), format!("{backend}{module}")).unwrap();
    // The existing resources must not be created again.
    let text = run_err(dir, &["plan"]);
    assert!(
        text.contains("states/one.json") && text.contains("Move the file"),
        "{text}"
    );
    std::fs::rename(dir.join("terraform.tfstate"), dir.join("states/one.json")).unwrap();
    let output = ashlar(dir, &["plan", "-detailed-exitcode"]);
    let text = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.success() && !text.contains("Unused backend block"),
        "{text}"
    );
    let checked = ashlar(dir, &["validate"]);
    assert!(!String::from_utf8_lossy(&checked.stderr).contains("Unused"));
    assert_eq!(run_ok(dir, &["state", "list"]), "terraform_data.a\n");
    run_ok(dir, &["taint", "terraform_data.a"]);
    assert!(run_ok(dir, &["show"]).contains("(tainted)"));
    assert!(!dir.join("terraform.tfstate").exists());
    assert!(!dir.join("states/.one.json.lock.info").exists());
    run_ok(dir, &["workspace", "new", "blue"]);
    run_ok(dir, &["apply", "-auto-approve"]);
    assert!(dir.join("others/blue/terraform.tfstate").exists());
    assert_eq!(run_ok(dir, &["workspace", "list"]), "  default\n* blue\n");
}

#[test]
fn a_remote_state_is_not_treated_as_empty() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let module = "resource \"terraform_data\" \"a\" {}\noutput \"o\" {\n  value = 1\n}\n";
    std::fs::write(dir.join("main.tf"), module).unwrap();
    let blocks = [
        "terraform {\n  backend \"s3\" {\n    bucket = \"b\"\n  }\n}\n",
        "terraform {\n  cloud {\n    organization = \"o\"\n  }\n}\n",
        "terraform {\n  backend \"http\" {}\n}\n",
    ];
    let commands: [&[&str]; 16] = [
        &["plan"],
        &["apply", "-auto-approve"],
        &["destroy", "-auto-approve"],
        &["refresh"],
        &["import", "terraform_data.a", "x"],
        &["show"],
        &["output"],
        &["console"],
        &["providers"],
        &["state", "list"],
        &["state", "show", "terraform_data.a"],
        &["state", "pull"],
        &["state", "rm", "terraform_data.a"],
        &["taint", "terraform_data.a"],
        &["workspace", "list"],
        &["workspace", "new", "blue"],
    ];
    for block in blocks {
        std::fs::write(dir.join("backend.tf"), block).unwrap();
        for command in commands {
            let text = run_err(dir, command);
            assert!(
                text.contains("Error: State is stored in a remote backend")
                    && text.contains("on backend.tf line 2"),
                "{command:?}: {text}"
            );
            assert!(
                text.contains("terraform state pull > terraform.tfstate")
                    && text.contains("--ignore-backend"),
                "{command:?}: {text}"
            );
        }
        assert!(!dir.join("terraform.tfstate").exists() && !dir.join("terraform.tfstate.d").exists());
        // Commands that need no state still work.
        assert!(run_ok(dir, &["validate"]).contains("is valid"));
        run_ok(dir, &["graph"]);
    }
    // The error names the state file of the selected workspace.
    std::fs::create_dir(dir.join(".terraform")).unwrap();
    std::fs::write(dir.join(".terraform/environment"), "blue").unwrap();
    assert!(run_err(dir, &["plan"]).contains("> terraform.tfstate.d/blue/terraform.tfstate"));
    std::fs::remove_file(dir.join(".terraform/environment")).unwrap();
    // The user migrates the state and passes `-ignore-backend`.
    let state = json!({
        "version": 4, "terraform_version": "1.15.5", "serial": 3, "lineage": "l", "outputs": {},
        "resources": [{
            "mode": "managed", "type": "terraform_data", "name": "a",
            "provider": "provider[\"terraform.io/builtin/terraform\"]",
            "instances": [{
                "schema_version": 0, "sensitive_attributes": [],
                "attributes": {"id": "1", "input": null, "output": null, "triggers_replace": null},
            }],
        }],
    });
    std::fs::write(dir.join("terraform.tfstate"), state.to_string()).unwrap();
    let output = ashlar(dir, &["apply", "-auto-approve", "-ignore-backend"]);
    let text = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.success() && !text.contains("Unused backend"),
        "{text}"
    );
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(printed.contains("0 added, 0 changed, 0 destroyed"), "{printed}");
    assert_eq!(run_ok(dir, &["output", "--ignore-backend=true", "o"]), "1\n");
    assert!(
        run_err(dir, &["output", "--ignore-backend=false"]).contains("State is stored in a remote backend")
    );
    let output = command(dir, &["state", "list"])
        .env("ASHLAR_IGNORE_BACKEND", "1")
        .output()
        .unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stdout), "terraform_data.a\n");
    // As in Terraform, an override file replaces the backend.
    std::fs::write(
        dir.join("backend_override.tf"),
        "terraform {\n  backend \"local\" {}\n}\n",
    )
    .unwrap();
    assert_eq!(run_ok(dir, &["state", "list"]), "terraform_data.a\n");
}

#[test]
fn destroy_works_without_configuration_files() {
    let temp = project_with_state();
    let dir = temp.path();
    for command in [&["plan"][..], &["apply", "-auto-approve"]] {
        let text = run_err(dir, command);
        assert!(
            text.contains("Error: No configuration files") && text.contains("ashlar destroy"),
            "{text}"
        );
    }
    assert!(run_err(dir, &["import", "terraform_data.x", "x"]).contains("Expected .tf files"));
    assert!(run_err(dir, &["apply", "-refresh-only"]).contains("No configuration files"));
    run_ok(dir, &["refresh"]);
    assert!(run_ok(dir, &["plan", "-destroy"]).contains("3 to destroy"));
    let printed = run_ok(dir, &["destroy", "-auto-approve"]);
    assert!(
        printed.contains("Destroy complete! Resources: 3 destroyed."),
        "{printed}"
    );
    assert_eq!(read_state(dir)["resources"], json!([]));
}

/// Not recorded: the formats come from the source of Terraform 1.16 and OpenTofu 1.12.
#[test]
fn state_show_prints_the_json_of_its_dialect() {
    let dir = project_with_child(
        "module \"m\" { source = \"./m\" }\nresource \"terraform_data\" \"a\" {}\noutput \"o\" { value = 1 }",
        "resource \"terraform_data\" \"a\" {\n count = 2\n input = sensitive(\"s${count.index}\")\n}",
    );
    let dir = dir.path();
    run_ok(dir, &["apply", "-auto-approve"]);
    let json = |arguments: &[&str]| serde_json::from_str::<Json>(&run_ok(dir, arguments)).unwrap();
    let mut state = json(&["show", "-json"]);
    let root = state["values"]["root_module"].take();
    let nested = &root["child_modules"][0]["resources"][1];
    assert_eq!(nested["values"]["input"], "s1");

    let address = "module.m.terraform_data.a[1]";
    for (address, resource) in [("terraform_data.a", &root["resources"][0]), (address, nested)] {
        let expected = json!({"format_version": "1.0", "resource": resource, "diagnostics": []});
        assert_eq!(json(&["state", "show", "-json", address]), expected);
    }
    let module = json!({"address": "module.m", "resources": [nested]});
    state["values"] = json!({"root_module": {"child_modules": [module]}});
    assert_eq!(
        json(&["state", "show", "-json", "-dialect=opentofu", address]),
        state
    );

    let output = ashlar(dir, &["state", "show", "-json", "terraform_data.b"]);
    let failure: Json = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(failure["diagnostics"][0]["severity"], "error");
}
