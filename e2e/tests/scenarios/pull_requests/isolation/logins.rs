//! Previews whose providers have short-lived credentials.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::{Value, json};

use super::{create_provider_config, identity::allow_secrets};
use crate::{
    gate::late_approval::{
        LOGIN, PASSWORDS, assert_unpublished,
        vault::{Servers, is_secret},
    },
    kiln::PROVIDERS,
    pull_requests::{
        fixture::Fixture,
        stand_ins::{approve_preview, commit, merge, start_gitlab},
    },
    team::APP,
    workspaces::unattended::pot,
};

// Guards: guarantee a-previews-approval-covers-only-the-previewed-plan
#[test]
fn a_read_only_preview_is_approved_for_the_merge_only_with_the_same_destination() -> Result<()> {
    let fixture = start_gitlab("preview-login", &["identity.serviceAccounts=optional"])?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    namespace.kubectl(&["create", "serviceaccount", "planner"])?;
    namespace.kubectl(&[
        "annotate",
        "serviceaccount",
        "planner",
        "ashlar.dev/allow-workspaces=true",
    ])?;
    allow_secrets(namespace, "planner", &["--resource-name=reader"])?;
    let env = |secret: &str| {
        let url =
            json!({"name": "DATABASE_URL", "valueFrom": {"secretKeyRef": {"name": secret, "key": "url"}}});
        json!([{"name": "KILN_DIR", "value": namespace.world.path()}, url])
    };
    for user in ["reader", "writer"] {
        fixture.create_secret(
            user,
            json!({"url": format!("postgres://{user}:{user}-password@primary/orders")}),
        )?;
    }
    create_provider_config(namespace, "kiln", json!({"env": env("reader")}))?;

    let base = format!("{PROVIDERS}{LOGIN}resource \"kiln_lease\" \"leader\" {{ name = \"leader\" }}\n");
    commit(host, DEFAULT_BRANCH, &[("app/main.tf", &base)])?;
    let previews = json!({"serviceAccountName": "planner", "configRefs": [{"name": "kiln"}]});
    fixture.create_workspace(APP, APP, json!({"env": env("writer"), "pullRequests": previews}))?;
    fixture.apply_pending(APP)?;
    fixture.create_repository(json!({}))?;
    let bob = fixture.user("bob", "approver")?;
    let approve = |name: &str| {
        let head = commit(
            host,
            name,
            &[(
                &format!("app/{name}.tf"),
                &pot(name, "glaze = kiln_lease.leader.id"),
            )],
        )?;
        let number = host.open_pull_request(&NewPullRequest::new(name))?;
        anyhow::Ok((number, approve_preview(&fixture, &bob, number, &head)?))
    };

    let (number, digest) = approve("same")?;
    namespace.world.expire_logins()?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;

    let replica = json!({"stringData": {"url": "postgres://reader:reader-password@replica/orders"}});
    namespace.api().patch(
        &format!("/api/v1/namespaces/{}/secrets/reader", namespace.name),
        &replica,
    )?;
    let (number, previewed) = approve("other")?;
    fixture.wait_comment(number, &["DATABASE", "the merge needs approval again"])?;
    merge(host, number)?;
    assert_ne!(namespace.pending(APP, &digest)?, previewed);
    assert_eq!(namespace.world.pots()?, ["pot-same-1"]);
    assert_unpublished(namespace, &fixture.operator, |text| {
        text.contains(PASSWORDS) || text.contains("er-password")
    })
}

fn merge_after_the_lease(mode: Option<&str>) -> Result<()> {
    let (servers, namespace) = Servers::start("preview-vault")?;
    let fixture = Fixture::start_in(namespace, StandIn::gitlab()?)?;
    let host = &fixture.host;
    commit(host, DEFAULT_BRANCH, &[("app/main.tf", &servers.module()?)])?;
    let mut spec = servers.spec(mode)?;
    spec["env"] = Value::Null;
    fixture.create_workspace(APP, APP, spec)?;
    fixture.apply_pending(APP)?;
    fixture.create_repository(json!({}))?;

    let head = commit(
        host,
        "mail",
        &[(
            "app/mail.tf",
            "resource \"postgresql_database\" \"mail\" {\n  name = \"mail\"\n  owner = \"app_owner\"\n}\n",
        )],
    )?;
    let number = host.open_pull_request(&NewPullRequest::new("mail"))?;
    let digest = approve_preview(&fixture, &fixture.user("bob", "approver")?, number, &head)?;
    servers.wait_expired()?;
    merge(host, number)?;

    fixture.wait_applied(APP, &digest)?;
    assert_eq!(servers.postgres.databases()?, ["mail", "orders"]);
    assert!(!is_secret(&fixture.wait_comment(number, &[])?.text));
    assert_unpublished(&fixture.namespace, &fixture.operator, is_secret)
}

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_an_approved_pull_request_is_merged_after_its_lease() -> Result<()> {
    merge_after_the_lease(None)
}

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_an_approved_pull_request_is_merged_after_its_lease_in_jobs() -> Result<()> {
    merge_after_the_lease(Some("Job"))
}
