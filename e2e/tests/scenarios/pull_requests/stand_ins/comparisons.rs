//! A comparison that is rejected, fails, is outdated or cannot be computed gives no success.

use anyhow::{Result, ensure};
use ashlar_e2e::reason;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, MergeMethod, NewPullRequest, StandIn, StatusState};
use serde_json::json;

use super::{add_resource, check_requests, commit, create_app, propose_resource, start_github};
use crate::{
    pull_requests::fixture::{Fixture, all_steps, entry},
    team::APP,
};

#[test]
fn only_a_current_comparison_gives_a_success() -> Result<()> {
    let fixture = start_github("comparisons", &[])?;
    create_app(&fixture, json!({}))?;
    fixture.create_repository(json!({}))?;
    let with_failures = |step: fn(&Fixture<StandIn>) -> Result<()>| {
        let result = step(&fixture);
        fixture.host.fail_requests(None);
        result
    };
    all_steps([
        ("rejected comparison", with_failures(check_rejected)),
        ("large pull request", with_failures(check_large)),
        ("outdated merge base", check_outdated(&fixture)),
        ("moved module", check_moved(&fixture)),
    ])?;
    check_requests(&fixture.host)
}

fn check_rejected(fixture: &Fixture<StandIn>) -> Result<()> {
    fixture.host.fail_requests(Some(("/compare/", 403)));
    let (number, head) = propose_resource(&fixture.host, "rejected")?;
    fixture.wait_status(&head, StatusState::Failure)?;
    fixture.wait_repository("the rejection is reported", |repository| {
        reason(repository, "Ready").as_deref() == Some("HostRejected")
    })?;
    fixture.host.close(number)
}

fn check_large(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let large = add_resource(host, "large", "large")?;
    host.fail_requests(Some((format!("...{large}").as_str(), 500)));
    let number = host.open_pull_request(&NewPullRequest::new("large"))?;
    let (small, head) = propose_resource(host, "small")?;
    fixture.wait_status(&head, StatusState::Success)?;
    fixture.wait_result(number, &large, "Pending")?;

    host.fail_requests(None);
    fixture.wait_phase(number, &large, APP, "Planned")?;
    host.close(small)?;
    host.close(number)
}

/// The second pull request removes what the first one adds, so it changes nothing until that is merged.
fn check_outdated(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let (first, added) = propose_resource(host, "db")?;
    let head = host.commit("removal", "db", &[("app/db.tf", None)])?;
    let second = host.open_pull_request(&NewPullRequest::new("removal"))?;
    fixture.wait_phase(first, &added, APP, "Planned")?;
    fixture.wait_phase(second, &head, APP, "Unaffected")?;
    ensure!(
        host.merge(first, MergeMethod::MergeCommit)?,
        "the host refused the merge"
    );
    fixture.apply_pending(APP)?;
    fixture.wait_request(second, "the deletion is previewed", |status| {
        entry(status, APP)["plan"]["destroys"] == 1
    })?;
    host.close(second)
}

/// Git would merge the pull request's edit into the module's new directory.
fn check_moved(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let call = |name: &str| format!("module \"child\" {{ source = \"../modules/{name}\" }}\n");
    let module = "resource \"terraform_data\" \"a\" {}\n";
    let old = call("old");
    commit(
        host,
        DEFAULT_BRANCH,
        &[("app/child.tf", &old), ("modules/old/main.tf", module)],
    )?;
    let head = commit(host, "edit", &[("modules/old/main.tf", "# Removed\n")])?;
    let (new, edited) = (call("new"), format!("# Moved\n{module}"));
    let files = [
        ("app/child.tf", Some(new.as_str())),
        ("modules/old/main.tf", None),
        ("modules/new/main.tf", Some(edited.as_str())),
    ];
    host.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &files)?;
    let number = host.open_pull_request(&NewPullRequest::new("edit"))?;
    fixture.wait_phase(number, &head, APP, "Waiting")?;
    fixture.wait_status(&head, StatusState::Pending).map(drop)
}
