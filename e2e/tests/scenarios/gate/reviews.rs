//! PlanApprovals, with the chart's roles and admission policies.

use std::thread::sleep;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::team::{ACTIVATION_DELAY, APP, Team, assert_fails};

// Guards: guarantee an-apply-matches-its-review
#[test]
fn two_people_approve_and_the_run_names_them() -> Result<()> {
    let team = Team::new("two", &[])?;
    let [author, bob, carol, viewer] = ["author", "bob", "carol", "viewer"].map(|name| team.user(name));
    let require = json!({"count": 2, "excludeAuthor": true});
    team.set_policy(json!({"rules": [{"name": "two", "effect": "RequireApproval", "require": require}]}))?;
    author.write("\"0.0.0.0/0\"", json!({}))?;
    let digest = team.namespace.pending(APP, "")?;

    assert_fails(viewer.plugin("plan app"), "cannot get resource \"plans\"");
    assert_fails(
        viewer.approve(&digest),
        "cannot create resource \"planapprovals\"",
    );
    assert_fails(
        author.approve(&digest),
        "cannot create resource \"planapprovals\"",
    );
    assert_fails(bob.plugin("suspend app"), "cannot patch resource \"workspaces\"");
    assert_fails(bob.kubectl("get secrets", ""), "forbidden");
    assert_fails(bob.kubectl("ashlar approve app", "y\n"), "was not approved");
    assert_fails(bob.plugin("approve app"), "use --digest DIGEST --yes");
    assert_eq!(viewer.kubectl("get planapprovals -o name", "")?, "");

    assert!(
        bob.kubectl("ashlar approve app -m fine", "yes\n")?
            .contains("input  = \"0.0.0.0/0\"")
    );
    bob.approve(&digest)?;
    team.grant("author", "approver")?;
    assert_fails(author.approve(&digest), "the approver is an author of the change");
    team.wait_held("has 1 of 2 approvals", 0)?;

    carol.approve(&digest)?;
    let run = team.wait_applied(1)?;
    let approvers = &run["spec"]["approval"]["approvers"];
    assert_eq!(
        [
            &approvers[0]["username"],
            &approvers[1]["username"],
            &approvers[2]
        ],
        [&json!("bob"), &json!("carol"), &Value::Null]
    );
    assert_eq!(
        [&run["spec"]["digest"], &run["spec"]["cause"]],
        [&*digest, "Initial"]
    );
    assert!(
        viewer.plugin("runs app")?.contains("bob,carol")
            && viewer.plugin("get")?.contains("Approved   bob,carol")
    );
    assert!(team.operator_log()?.contains("Approved by bob, carol."));
    Ok(())
}

// Guards: admission identity/approver, admission identity/groups, admission identity/author
#[test]
fn identities_cannot_be_forged() -> Result<()> {
    let team = Team::new("forge", &[])?;
    let [author, bob, carol] = ["author", "bob", "carol"].map(|name| team.user(name));
    author.write(
        "1",
        json!({"approval": {"require": {"count": 2, "groups": ["sre"]}}}),
    )?;
    let digest = team.namespace.pending(APP, "")?;
    let spec = |approver, groups: &[&str]| json!({"workspace": APP, "digest": digest, "approver": approver, "groups": groups});
    assert_fails(
        carol.create_approval(spec("bob", &[])),
        "must be your own username, carol",
    );
    assert_fails(
        carol.create_approval(spec("carol", &["sre"])),
        "only your own groups",
    );
    assert_fails(carol.approve(&digest), "do not include sre");
    let name = bob.create_approval(spec("bob", &["sre"]))?;
    let name = name.split(' ').next().context("no name")?;
    let edit = [
        "patch",
        name,
        "--type=merge",
        r#"-p={"spec":{"approver":"dave"}}"#,
    ];
    assert_fails(team.namespace.kubectl(&edit), "cannot be changed");
    assert_fails(carol.kubectl(&format!("delete {name}"), ""), "forbidden");

    team.grant("dave", "editor")?;
    let (dave, annotation) = (
        team.user("dave"),
        |value: Value| json!({"metadata": {"annotations": {"ashlar.dev/author": value}}}),
    );
    for patch in [
        json!({"spec": {"mode": "Destroy"}}),
        json!({"spec": {"outputs": {}}}),
        annotation(json!("bob")),
        annotation(Value::Null),
    ] {
        assert_fails(
            dave.patch(patch),
            "set the annotation ashlar.dev/author to your own username, dave",
        );
    }
    dave.patch(json!({"spec": {"approval": {"approvedPlan": digest}}}))?;
    assert_fails(
        dave.kubectl(
            r#"patch workspace app --subresource=status --type=merge -p={"status":{}}"#,
            "",
        ),
        "forbidden",
    );
    let workspace = team.wait_held("has 1 of 2 approvals from the group sre", 0)?;
    // The chart's default values let an editor remove the requirement.
    let warnings = workspace["status"]["warnings"].to_string();
    assert!(warnings.contains("require can be bypassed"), "{warnings}");
    Ok(())
}

#[test]
fn approvals_are_not_trusted_without_the_admission_policy() -> Result<()> {
    let team = Team::new("untrusted", &[])?;
    let (namespace, bob) = (&team.namespace, team.user("bob"));
    team.user("author").write("1", json!({}))?;
    let digest = namespace.pending(APP, "")?;
    let (kind, name) = ("validatingadmissionpolicybinding", team.chart_object("identity"));
    let set_action = |action| {
        let patch = json!({"spec": {"validationActions": [action]}}).to_string();
        namespace.kubectl(&["patch", kind, &name, "--type=merge", "-p", &patch])
    };
    set_action("Audit")?;
    let forged = json!({"workspace": APP, "digest": digest, "approver": "mallory"});
    ashlar_e2e::eventually("the forgery is admitted", || {
        Ok(bob.create_approval(forged.clone()).is_ok())
    })?;
    team.wait_held("does not deny a forged username", 0)?;

    // Restoring the policy does not make the forgery valid.
    set_action("Deny")?;
    sleep(ACTIVATION_DELAY);
    namespace.request(APP, "1")?;
    team.wait_held("was created or changed later", 0)?;
    namespace.kubectl(&["delete", kind, &name])?;
    assert_fails(bob.approve(&digest), "or its binding is missing");
    namespace.approve(APP, &digest)?;
    assert_eq!(
        team.wait_applied(1)?["spec"]["approval"],
        json!({"method": "ApprovedPlan"})
    );
    Ok(())
}

#[test]
fn an_approval_is_valid_for_one_plan_of_one_workspace() -> Result<()> {
    let team = Team::new("replay", &[])?;
    let (namespace, author, bob) = (&team.namespace, team.user("author"), team.user("bob"));
    author.write("1", json!({}))?;
    let first = namespace.pending(APP, "")?;
    let module = namespace.workspace(APP)?["spec"].take();
    namespace.apply_workspace("twin", &module)?;
    let twin = namespace.pending("twin", "")?;
    for (workspace, digest) in [("twin", &first), (APP, &twin)] {
        bob.create_approval(json!({"workspace": workspace, "digest": digest, "approver": "bob"}))?;
    }
    bob.approve(&first)?;
    team.wait_applied(1)?;

    // The same change is needed a second time.
    author.write("1", json!({"mode": "Destroy"}))?;
    let destroy = namespace.pending(APP, &first)?;
    bob.approve(&destroy)?;
    namespace.wait_reason(APP, "Destroyed")?;
    author.write("1", json!({"mode": "Manage"}))?;
    let second = namespace.pending(APP, &first)?;
    assert_fails(bob.approve(&first), "The pending plan is");
    bob.create_approval(json!({"workspace": APP, "digest": first, "approver": "bob"}))?;

    // An input changes after the approval. Each command creates a PlanApproval, so a user can renew one.
    author.plugin("suspend app")?;
    let count = || anyhow::Ok(bob.kubectl("get planapprovals -o name", "")?.lines().count());
    let before = count()?;
    for _ in 0..2 {
        bob.approve(&second)?;
    }
    assert_eq!(count()?, before + 2);
    author.write("2", json!({}))?;
    author.plugin("resume app")?;
    let third = namespace.pending(APP, &second)?;
    team.wait_held(&third, 2)?;
    assert_eq!(namespace.pending("twin", "")?, twin);
    Ok(())
}

#[test]
fn approvals_expire_and_rejections_block() -> Result<()> {
    let team = Team::new("expiry", &[])?;
    let [author, bob, carol] = ["author", "bob", "carol"].map(|name| team.user(name));
    author.write(
        "1",
        json!({"approval": {"require": {"count": 2, "expireAfter": "2s"}}}),
    )?;
    let digest = team.namespace.pending(APP, "")?;
    bob.create_approval(json!({"workspace": APP, "digest": digest, "approver": "bob"}))?;
    team.wait_held("by bob does not count: it expired after 2s", 0)?;
    carol.plugin("reject app -m no\u{1b}[2K")?;
    assert_fails(
        author.patch(json!({"spec": {"approval": {"policy": "Auto"}}})),
        "require has no effect",
    );
    author.patch(json!({"spec": {"approval": {"policy": "Auto", "require": null}}}))?;
    let workspace = team.wait_held("rejected by carol (\"no\\u001b[2K\")", 0)?;
    assert_eq!(workspace["status"]["approval"]["state"], "Rejected");
    let owners = carol.kubectl(
        "get planapprovals -o=jsonpath={.items[*].metadata.ownerReferences}",
        "",
    )?;
    assert_eq!(owners, "", "the garbage collector could delete the rejection");
    let events = carol.kubectl("events --types=Warning", "")?;
    assert!(events.contains("ApprovalRejected"), "{events}");
    author.patch(json!({"spec": {"approval": {"policy": "Manual", "require": null}}}))?;
    team.wait_held("rejected by carol", 0)?;
    sleep(std::time::Duration::from_secs(1));
    carol.approve(&digest)?;
    team.wait_applied(1).map(drop)
}

// Guards: admission restrict-approval/approve-verb
#[test]
fn the_chart_can_reserve_the_approval_field_for_approvers() -> Result<()> {
    let team = Team::new("restrict", &["approvals.restrictSpec=true"])?;
    let author = team.user("author");
    let denied = "only users with the approve verb";
    assert_fails(author.write("1", json!({"approval": {"policy": "Auto"}})), denied);
    author.write("1", json!({"approval": {"require": {}}}))?;
    author.write("2", json!({"approval": {"require": {}}}))?;
    team.namespace.wait_reason(APP, "AwaitingApproval")?;
    let digest = team.namespace.pending(APP, "")?;
    for approval in [
        json!({"policy": "Auto", "require": null}),
        json!({"approvedPlan": digest}),
        json!({"require": null}),
        Value::Null,
    ] {
        assert_fails(author.patch(json!({"spec": {"approval": approval}})), denied);
    }
    // A GitOps controller has both roles.
    team.grant("bob", "editor")?;
    team.user("bob")
        .patch(json!({"spec": {"approval": {"approvedPlan": digest, "require": null}}}))?;
    team.wait_applied(1).map(drop)
}
