//! A manifest that CI submits for a pull request from a fork.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, Push, StatusState};
use serde_json::json;

use super::slow_read;
use crate::{
    kiln::with_providers,
    plan_requests::{Checkout, onboard_planner},
    pull_requests::stand_ins::{commit, start_github},
    team::APP,
    workspaces::unattended::pots,
};

#[test]
fn the_manifest_of_a_fork_is_planned_only_after_an_approver_allows_its_commit() -> Result<()> {
    let fixture = start_github(
        "fork-manifest",
        &[
            "jobs.mode=optional",
            "jobs.shareProviderSecret=true",
            "identity.serviceAccounts=optional",
        ],
    )?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    onboard_planner(namespace, "kiln", &[])?;
    commit(
        host,
        DEFAULT_BRANCH,
        &[
            ("app/main.tf", &with_providers(&pots("a"))),
            ("deploy/app.yaml", "before"),
        ],
    )?;
    let previews = json!({"serviceAccountName": "planner", "configRefs": [{"name": "kiln"}]});
    fixture.create_workspace(APP, APP, json!({"pullRequests": previews}))?;
    let live = fixture.apply_pending(APP)?;
    fixture.create_repository(json!({"pullRequests": {"forks": "Approved", "manifestPaths": ["deploy"]}}))?;

    // This account could edit the Workspace, but the manifest is the fork's.
    fixture.user("ci", "editor")?;
    let (ci, bob) = (fixture.user("ci", "reporter")?, fixture.user("bob", "approver")?);
    let mut manifest = json!({"apiVersion": live["apiVersion"], "kind": "Workspace", "metadata": {"name": APP}, "spec": live["spec"]});
    let checkout = Checkout::with_module("")?;
    let base = checkout.write("base.yaml", manifest.to_string())?;
    manifest["spec"]["source"]["extraFiles"] = json!({"more.tf": slow_read("fork") + &pots("b")});

    let head = host.push(&Push {
        to_fork: true,
        ..Push::new("manifest", &[("deploy/app.yaml", Some("after"))])
    })?;
    let number = host.open_pull_request(&NewPullRequest::fork("manifest"))?;
    let options = format!("--pull-request {number} --commit {head}");
    ci.kubectl(
        &format!("ashlar plan -f - --base {base} {options}"),
        &manifest.to_string(),
    )?;
    fixture.wait_phase(number, &head, APP, "Waiting")?;
    fixture.wait_status(&head, StatusState::Pending)?;
    assert_eq!(namespace.world.count("start", "read_data", "fork")?, 0);

    bob.plugin(&format!("preview {APP} {options}"))?;
    let entry = fixture.wait_phase(number, &head, APP, "Planned")?;
    assert_eq!(entry["plan"]["summary"], "+1 ~0 -0");
    fixture.wait_status(&head, StatusState::Success)?;
    let log = namespace.world.log()?;
    assert!(
        log.iter()
            .filter(|call| call.key == "fork")
            .all(|call| call.access_key == "read-key")
    );
    Ok(())
}
