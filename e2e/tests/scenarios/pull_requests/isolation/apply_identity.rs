//! Previews of a Workspace that has an apply identity.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::json;

use crate::{
    kiln::with_providers,
    pull_requests::{
        fixture::Fixture,
        stand_ins::{approve_preview, commit, merge, text},
    },
    security::apply_identity::{self, READER, WRITER},
    team::APP,
    workspaces::unattended::pot,
};

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn a_preview_never_has_the_apply_identity_and_its_approvals_apply_the_merge_with_it() -> Result<()> {
    let Some(namespace) = apply_identity::install("preview-writer", &[])? else {
        return Ok(());
    };
    apply_identity::onboard(&namespace)?;
    let fixture = Fixture::start_in(namespace, StandIn::gitlab()?)?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    commit(host, DEFAULT_BRANCH, &[("app/main.tf", &with_providers(""))])?;
    let mut spec = apply_identity::spec(namespace);
    spec["pullRequests"] = json!({"serviceAccountName": WRITER});
    fixture.create_workspace(APP, APP, spec)?;
    namespace.wait_reason(APP, "NoChanges")?;
    fixture.create_repository(json!({"pullRequests": {"comment": "Diff"}}))?;

    let head = commit(host, "change", &[("app/a.tf", &pot("a", ""))])?;
    let number = host.open_pull_request(&NewPullRequest::new("change"))?;
    let entry = fixture.wait_phase(number, &head, APP, "Failed")?;
    assert!(
        text(&entry["message"]).contains("only spec.applyIdentity can name it"),
        "{entry:#}"
    );

    namespace.patch(
        APP,
        &json!({"spec": {"pullRequests": {"serviceAccountName": null}}}),
    )?;
    let mut digest = String::new();
    for user in ["bob", "carol"] {
        digest = approve_preview(&fixture, &fixture.user(user, "approver")?, number, &head)?;
    }
    fixture.wait_comment(number, &["The apply runs as ServiceAccount terraform-apply."])?;
    assert!(
        namespace
            .world
            .log()?
            .iter()
            .all(|call| call.account == READER && call.access_key == "read-key")
    );

    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;
    let calls = namespace.world.log()?;
    assert!(
        calls
            .iter()
            .any(|call| call.op == "create" && call.account == WRITER)
    );
    Ok(())
}
