//! Checks that the other scenarios really run under a quota, a LimitRange and the permissions for owner references.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, eventually};
use ashlar_testkit::{cluster::quota, skip};
use serde_json::{Value, json};

use crate::team::assert_fails;

#[test]
fn quotas_limit_ranges_and_owner_permissions_are_enforced() -> Result<()> {
    let bench = Bench::open()?;
    if !bench.is_strict() {
        skip::report("the control plane is plain");
        return Ok(());
    }
    let namespace = Namespace::without_release(&bench, "strict")?;
    let run = |line: &str| namespace.kubectl(&Vec::from_iter(line.split(' ')));

    run("create configmap owned")?;
    run("create role editor --verb=get,patch --resource=configmaps")?;
    run("create rolebinding editor --role=editor --user=editor")?;
    eventually("the binding is in effect", || {
        Ok(run("label configmap owned a=b --as=editor").is_ok())
    })?;
    let owner = json!({"apiVersion": "v1", "kind": "Secret", "name": "owner", "uid": "1"});
    let patch = json!({"metadata": {"ownerReferences": [owner]}});
    assert_fails(
        run(&format!(
            "patch configmap owned --as=editor --type=merge --patch={patch}"
        )),
        "cannot set an ownerRef",
    );

    namespace.apply_workspace(
        "app",
        &json!({"source": {"inline": {"files": {"main.tf": "locals {}"}}}}),
    )?;
    eventually("the quota counts the Workspace", || {
        let object = namespace
            .get("resourcequota", quota::NAME)?
            .context("the namespace has no quota")?;
        Ok(object["status"]["used"]["count/workspaces.ashlar.dev"] == "1")
    })?;

    eventually("the default account exists", || {
        Ok(namespace.get("serviceaccount", "default")?.is_some())
    })?;
    let pod: Value = serde_json::from_str(&run("run pod --image=none --dry-run=server --output=json")?)?;
    assert!(
        pod["spec"]["containers"][0]["resources"]["limits"]["ephemeral-storage"].is_string(),
        "{pod:#}"
    );
    Ok(())
}
