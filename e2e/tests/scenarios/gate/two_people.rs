//! A team of two people, who have only the roles that `docs/production.md` binds.

use std::thread::sleep;

use anyhow::Result;
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, eventually, message, production};
use ashlar_testkit::{release, tools::KubernetesVersion};
use serde_json::json;

use crate::team::{ACTIVATION_DELAY, APP, User, assert_fails};

struct Person<'a>(User<'a>);

impl Person<'_> {
    fn run(&self, line: &str, input: &str) -> Result<String> {
        self.0
            .kubectl(&format!("{line} --as-group=developers --as-group=sre"), input)
    }

    /// Approves interactively, which fails if the plugin expects the approval not to count.
    fn approve(&self, digest: &str) -> Result<()> {
        self.run(&format!("ashlar approve {APP} --digest {digest}"), "yes\n")
            .map(drop)
    }
}

/// The plan that follows `previous` waits after the approval of `first`, until `second` approves too. Returns its digest.
fn approve_together(
    namespace: &Namespace,
    previous: &str,
    [first, second]: [&Person<'_>; 2],
) -> Result<String> {
    let digest = namespace.pending(APP, previous)?;
    first.approve(&digest)?;
    first.approve(&digest)?;
    first.run(
        &format!(
            "patch workspace {APP} --type=merge -p={}",
            json!({"spec": {"approval": {"approvedPlan": digest}}})
        ),
        "",
    )?;
    namespace.wait(APP, "the plan waits for the second person", |workspace| {
        let is_current = workspace["status"]["observedGeneration"] == workspace["metadata"]["generation"];
        (is_current && message(workspace, "Ready").contains("has 1 of 2 approvals")).then_some(())
    })?;

    second.approve(&digest)?;
    Ok(digest)
}

// Guards: guarantee an-apply-matches-its-review
#[test]
fn two_people_create_change_and_delete_a_workspace_from_git_and_neither_can_alone() -> Result<()> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(());
    }
    let namespace = Namespace::with_values(&Bench::open()?, "two-people", &release::production_values()?)?;
    let (_operator, hosts) = (Operator::start(&namespace, &[])?, Hosts::start()?);
    production::onboard(
        &namespace.bench,
        &namespace.name,
        &format!("ashlar-{}", namespace.name),
        &[],
    )?;
    sleep(ACTIVATION_DELAY);
    let [alice, dave] = ["alice", "dave"].map(|name| Person(User::new(&namespace, name)));
    let commit = |count: u32| {
        let module = format!("resource \"terraform_data\" \"a\" {{ count = {count} }}");
        hosts.commit("infra", &[("main.tf", &module)])
    };
    let resources =
        || anyhow::Ok(namespace.wait_reason(APP, "Applied")?["status"]["state"]["resourceCount"].take());

    commit(1)?;
    let spec = json!({
        "source": {"git": {"url": format!("http://{}/git/infra.git", hosts.address("http"))}},
        "serviceAccountName": "terraform",
        "state": {"encryption": {"secretRef": {"name": "state-keys"}, "activeKey": "first"}},
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
    });
    let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": APP}, "spec": spec});
    let manifest = manifest.to_string();
    eventually("authors are recorded", || {
        let stored = alice.run("create --dry-run=server -o json -f -", &manifest);
        Ok(stored.is_ok_and(|stored| stored.contains("ashlar.dev/author")))
    })?;
    alice.run("create -f -", &manifest)?;
    let created = approve_together(&namespace, "", [&alice, &dave])?;
    assert_eq!(resources()?, 1);

    // Alice remains the last editor, and Dave may have written the commit.
    commit(2)?;
    dave.run("ashlar reconcile app", "")?;
    let changed = approve_together(&namespace, &created, [&dave, &alice])?;
    assert_eq!(resources()?, 2);

    // The roles cover the rest of the team's work, but no way around the approvals.
    dave.run("get jobs", "")?;
    dave.run("auth can-i recover workspaces.ashlar.dev", "")?;
    let lead = User::new(&namespace, "lead");
    lead.kubectl("auth can-i create repositories.ashlar.dev --as-group=leads", "")?;
    assert_fails(dave.run("get secrets", ""), "forbidden");

    alice.run("delete workspace app --wait=false", "")?;
    approve_together(&namespace, &changed, [&alice, &dave])?;
    namespace.wait_gone(APP)?;
    assert!(namespace.get("secret", "tfstate-default-app")?.is_none());
    Ok(())
}
