//! Generates the CRDs, and resolves a Workspace manifest without a cluster.

use std::process::ExitCode;

use ashlar_api::Workspace;
use ashlar_controller::Preview;
use serde_json::json;

#[test]
fn the_crds_are_generated() {
    let crds = ashlar_api::crds();
    for plural in [
        "clusterproviderconfigs",
        "notifiers",
        "operations",
        "planapprovals",
        "planpolicies",
        "plans",
        "providerconfigs",
        "pullrequests",
        "repositories",
        "runs",
        "workspaces",
    ] {
        assert!(crds.contains(&format!("name: {plural}.ashlar.dev\n")), "{plural}");
    }
}

#[test]
fn a_workspace_is_previewed() {
    let workspace: Workspace = serde_json::from_value(json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": "demo"},
        "spec": {"source": {"inline": {"files": {"main.tf": "locals {}"}}}},
    }))
    .unwrap();
    let preview = Preview::new(&workspace, &[], &[]).unwrap();
    assert_eq!(&*preview.files().unwrap()["main.tf"], b"locals {}");
}

#[test]
fn the_command_line_is_called_as_a_library() {
    let run = |flag: &str| ashlar_cli::main(vec!["ashlar".into(), flag.into()]);
    assert_eq!(run("--version"), ExitCode::SUCCESS);
    assert_eq!(run("--no-such-flag"), ExitCode::FAILURE);
}
