//! Checks that the other scenarios really run under a quota, a LimitRange and the permissions for owner references.

use anyhow::Result;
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

    // The quota controller can overwrite a new usage with an outdated one for five minutes, so this checks a denial instead.
    let limit = json!([{"op": "replace", "path": "/spec/hard/count~1workspaces.ashlar.dev", "value": "0"}]);
    run(&format!(
        "patch resourcequota {} --type=json --patch={limit}",
        quota::NAME
    ))?;
    let workspace = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "app"},
        "spec": {"source": {"inline": {"files": {"main.tf": "locals {}"}}}},
    });
    let create = [
        "create",
        "--namespace",
        &namespace.name,
        "--dry-run=server",
        "--filename=-",
    ];
    eventually("the quota denies a Workspace", || {
        let created = bench.kubectl_with(&create, &workspace.to_string());
        Ok(created.is_err_and(|error| format!("{error:#}").contains("exceeded quota")))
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
