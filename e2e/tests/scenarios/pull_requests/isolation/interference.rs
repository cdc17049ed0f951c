//! Previews leave a Workspace's runs, lock, Plans and holds alone.

use anyhow::Result;
use ashlar_e2e::{Namespace, eventually};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::json;

use super::{block_reads, slow_read, wait_blocked};
use crate::{
    kiln::PROVIDERS,
    pull_requests::{
        fixture::Fixture,
        stand_ins::{approve_preview, check_requests, commit, merge, start_gitlab, text, wait_preview},
    },
    team::{APP, User},
    workspaces::unattended::{holds, pot, pots},
};

const HOLD: &str = "ApprovalRejected: delete kiln_pot.b";

// Guards: guarantee a-preview-changes-nothing
#[test]
fn previews_do_not_interfere_with_their_workspace() -> Result<()> {
    let fixture = start_gitlab("interference", &[])?;
    let module = format!("{PROVIDERS}{}", pots("a"));
    commit(&fixture.host, DEFAULT_BRANCH, &[("app/main.tf", &module)])?;
    // The runner for Jobs in these tests executes only one Pod of a Workspace at a time.
    let spec = json!({"execution": {"mode": "InProcess"}, "history": {"plans": 1}});
    fixture.create_workspace(APP, APP, spec)?;
    fixture.apply_pending(APP)?;
    fixture.create_repository(json!({}))?;
    let bob = fixture.user("bob", "approver")?;

    a_slow_preview_delays_nothing(&fixture, &bob)?;
    previews_leave_plans_and_holds(&fixture, &bob)?;
    check_requests(&fixture.host)
}

/// The reads remain blocked throughout, so a slow preview ends only if it is cancelled.
fn a_slow_preview_delays_nothing(fixture: &Fixture<StandIn>, approver: &User<'_>) -> Result<()> {
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    // With `abspath`, a preview uses the same working directory as the Workspace's own runs.
    let located = pot("located", "glaze = abspath(path.module)");
    let push = |read: &str| commit(host, "slow", &[("app/located.tf", &format!("{read}{located}"))]);
    block_reads(namespace)?;
    push(&slow_read("first"))?;
    let number = host.open_pull_request(&NewPullRequest::new("slow"))?;
    wait_blocked(namespace, "first")?;
    push(&slow_read("second"))?;
    wait_blocked(namespace, "second")?;
    let lease = format!(
        "/apis/coordination.k8s.io/v1/namespaces/{}/leases/lock-tfstate-default-app",
        namespace.name
    );
    eventually("the state is not locked", || {
        let holder = namespace.api().get(&lease)?["spec"]["holderIdentity"].take();
        Ok(holder.as_str().unwrap_or_default().is_empty())
    })?;

    commit(host, DEFAULT_BRANCH, &[("app/b.tf", &pots("b"))])?;
    namespace.request(APP, "creation")?;
    fixture.apply_pending(APP)?;
    assert_eq!(namespace.world.pots()?, ["pot-a-1", "pot-b-1"]);

    let digest = approve_preview(fixture, approver, number, &push("")?)?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;
    let created = namespace.world.pot("pot-located-1")?;
    assert!(
        text(&created["attributes"]["glaze"]).starts_with('/'),
        "{created:#}"
    );
    Ok(())
}

fn previews_leave_plans_and_holds(fixture: &Fixture<StandIn>, approver: &User<'_>) -> Result<()> {
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    host.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &[("app/b.tf", None)])?;
    namespace.request(APP, "deletion")?;
    let rejected = namespace.pending(APP, "")?;
    approver.plugin(&format!("reject {APP} --digest {rejected} --yes"))?;
    eventually("the hold is stored with the state", || has_stored_hold(namespace))?;

    // The same commit on the default branch would end the hold.
    let head = commit(host, "revert", &[("app/b.tf", &pots("b"))])?;
    let number = host.open_pull_request(&NewPullRequest::new("revert"))?;
    fixture.wait_phase(number, &head, APP, "NoChanges")?;
    let head = commit(host, "revert", &[("app/c.tf", &pots("c"))])?;
    wait_preview(fixture, number, &head)?;

    let workspace = namespace.wait_reason(APP, "ApprovalRejected")?;
    assert_eq!(holds(&workspace), [HOLD]);
    assert!(has_stored_hold(namespace)?);
    let plan = &workspace["status"]["plan"];
    assert_eq!(plan["digest"], rejected);
    let diffs = fixture.list("plans")?;
    assert!(
        diffs
            .iter()
            .any(|diff| diff["metadata"]["name"] == plan["diff"]["name"]),
        "the Workspace's diff was deleted: {plan:#}"
    );
    Ok(())
}

fn has_stored_hold(namespace: &Namespace) -> Result<bool> {
    let state = namespace
        .get("secret", "tfstate-default-app")?
        .unwrap_or_default();
    Ok(state["metadata"]["annotations"]
        .to_string()
        .contains("ApprovalRejected"))
}
