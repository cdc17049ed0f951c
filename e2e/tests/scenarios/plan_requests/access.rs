//! Who may submit a plan, and with which identity it runs.

use anyhow::Result;
use serde_json::{Value, json};

use super::{
    Checkout, block_reads, create_app, create_request, manifest, onboard, onboard_planner, plan, slow_read,
    wait_phase,
};
use crate::{
    team::{APP, Team, assert_fails},
    workspaces::unattended::{pot, pots},
};

const MODULE: &str = "variable \"glaze\" { default = \"red\" }\n";

// Guards: admission identity-plan-requests/requester, admission identity-plan-requests/submit
// Guards: admission identity-plan-requests/can-edit, admission identity-plan-requests/can-create
// Guards: admission identity-plan-requests/finalizers
// Guards: admission identity-plan-requests/report
#[test]
fn the_api_server_verifies_each_claim_of_a_request() -> Result<()> {
    let team = Team::new("request-claims", &[])?;
    let namespace = &team.namespace;
    team.grant("sam", "submitter")?;
    team.grant("ci", "reporter")?;
    namespace.kubectl(&[
        "create",
        "role",
        "requests",
        "--verb=create",
        "--resource=planrequests.ashlar.dev",
    ])?;
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "requests",
        "--role=requests",
        "--user=viewer",
    ])?;
    team.grant("viewer", "plan-viewer")?;

    let proposed = json!({"name": APP, "spec": manifest(namespace, APP, "", json!({}))["spec"]});
    let create = |user: &str, more: Value| {
        let mut spec = json!({"workspace": APP, "requester": user, "manifest": proposed});
        more.as_object()
            .into_iter()
            .flatten()
            .for_each(|(name, value)| spec[name] = value.clone());
        create_request(namespace, user, json!({"name": user}), spec)
    };
    let report = json!({"report": {"repository": "infra", "pullRequest": 1, "commit": "a".repeat(40), "targetBranch": "main", "submitted": [APP]}});

    assert_fails(create("sam", json!({"requester": "author"})), "your own username");
    assert_fails(create("viewer", json!({})), "needs the verb submit");
    assert_fails(create("sam", json!({"canEdit": true})), "permission to patch");
    assert_fails(create("sam", json!({"canCreate": true})), "permission to create");
    assert_fails(create("author", report.clone()), "needs the verb report");
    let (metadata, spec) = (
        json!({"name": "kept", "finalizers": ["a.test/b"]}),
        json!({"workspace": APP, "requester": "sam", "manifest": proposed}),
    );
    assert_fails(
        create_request(namespace, "sam", metadata, spec),
        "remove metadata.finalizers",
    );
    create("ci", report)?;
    create("author", json!({"canEdit": true, "canCreate": true}))?;
    wait_phase(namespace, "author", "Finished")?;

    let edit = [
        "patch",
        "planrequest",
        "author",
        "--type=merge",
        r#"-p={"spec":{"workspace":"other"}}"#,
    ];
    assert_fails(namespace.kubectl(&edit), "cannot be changed");

    let binding = team.chart_object("identity-plan-requests");
    namespace.kubectl(&["delete", "validatingadmissionpolicybinding", &binding])?;
    ashlar_e2e::eventually("the policy is no longer enforced", || {
        Ok(create("sam", json!({"canCreate": true})).is_ok())
    })?;
    let status = wait_phase(namespace, "sam", "Rejected")?;
    assert!(
        status["message"].to_string().contains("not verified"),
        "{status:#}"
    );
    Ok(())
}

#[test]
fn a_user_who_cannot_edit_plans_only_in_a_job_as_the_preview_account() -> Result<()> {
    let team = Team::new(
        "submitter",
        &[
            "jobs.mode=optional",
            "jobs.shareProviderSecret=true",
            "identity.serviceAccounts=optional",
        ],
    )?;
    let (namespace, sam) = (&team.namespace, team.user("sam"));
    team.grant("sam", "submitter")?;
    onboard(namespace, "terraform", &["of-terraform"])?;
    onboard_planner(namespace, "read", &["of-planner"])?;
    for name in ["of-terraform", "of-planner"] {
        namespace.kubectl(&[
            "create",
            "secret",
            "generic",
            name,
            "--from-literal=value=CANARY-value",
        ])?;
    }

    let module = format!("{MODULE}{}", pot("a", "glaze = var.glaze"));
    let env = json!([{"name": "KILN_DIR", "value": namespace.world.path()}, {"name": "KILN_ACCESS_KEY", "value": "write-key"}]);
    let app = create_app(
        &team,
        &module,
        json!({"env": env, "serviceAccountName": "terraform"}),
    )?;
    let checkout = Checkout::with_module(&format!("{module}{}", pots("b")))?;
    let local = format!("{APP} {}", checkout.option());
    let calls = namespace.world.log()?.len();

    plan(&sam, &local, "")?.expect(1, &["needs an identity for previews"]);
    let new = manifest(
        namespace,
        "new",
        &pots("n"),
        json!({"env": env, "serviceAccountName": "terraform"}),
    );
    plan(&sam, "-f -", &new.to_string())?.expect(1, &["manifestIdentity"]);
    assert_eq!(namespace.world.log()?.len(), calls);

    let identity = json!({"serviceAccountName": "planner", "configRefs": [{"name": "read"}]});
    let spec = json!({"provider": "Gitea", "url": "https://git.example.com/team/infra", "secretRef": {"name": "absent"}, "pullRequests": {"manifestIdentity": identity}});
    namespace.apply(&json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": "infra"}, "spec": spec}).to_string())?;
    plan(&sam, &local, "")?.expect(2, &["1 to add, 0 to change"]);

    let with_secret = |name: &str| {
        let mut edited = app.clone();
        edited["spec"]["variables"] =
            json!([{"name": "glaze", "valueFrom": {"secretKeyRef": {"name": name, "key": "value"}}}]);
        plan(&sam, "-f -", &edited.to_string())
    };
    with_secret("of-planner")?
        .expect(2, &["1 to change"])
        .expect_no("CANARY");
    with_secret("of-terraform")?
        .expect(1, &["planner", "of-terraform"])
        .expect_no("CANARY");

    let mut shared = app.clone();
    shared["spec"]["variables"] = json!([{"name": "glaze", "valueFrom": {"outputRef": {"namespace": "other", "name": "db", "output": "password"}}}]);
    plan(&sam, "-f -", &shared.to_string())?.expect(
        2,
        &[
            "shared with the namespace",
            "Not previewed: spec.variables[glaze]",
        ],
    );

    plan(&sam, "-f -", &new.to_string())?.expect(2, &["1 to add", "Repository's ServiceAccount planner"]);

    let keys = namespace
        .world
        .log_from(calls)?
        .into_iter()
        .filter(|call| call.op.starts_with("plan_"));
    let keys = std::collections::BTreeSet::from_iter(keys.map(|call| call.access_key));
    assert_eq!(keys, ["read-key".to_owned()].into());

    block_reads(namespace)?;
    checkout.write("slow.tf", slow_read("sam"))?;
    let mut command = sam.spawn(&format!("plan {local}"))?;
    namespace.world.wait_blocked("read_data", "sam")?;
    let accounts = namespace.kubectl(&["get", "jobs", "--output=jsonpath={..serviceAccountName}"])?;
    assert!(
        !accounts.is_empty() && accounts.split(' ').all(|account| account == "planner"),
        "{accounts}"
    );
    namespace.world.unblock()?;
    assert!(command.wait()?.success());
    Ok(())
}

#[test]
fn the_requirements_for_previews_also_bind_editors() -> Result<()> {
    let team = Team::new("request-rules", &["previews.requireOwnIdentity=true"])?;
    create_app(&team, &pots("a"), json!({}))?;
    let checkout = Checkout::with_module(&pots("a b"))?;
    let calls = team.namespace.world.log()?.len();

    plan(&team.user("author"), &format!("{APP} {}", checkout.option()), "")?
        .expect(1, &["In this installation"]);

    assert_eq!(team.namespace.world.log()?.len(), calls);
    Ok(())
}
