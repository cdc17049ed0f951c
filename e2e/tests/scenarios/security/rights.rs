//! The permissions of the chart's ServiceAccount. All other scenarios run with exactly these permissions.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace};
use serde_json::{Value, json};

#[test]
fn the_operator_has_only_the_permissions_that_the_chart_grants() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "rights")?;
    let account = format!("system:serviceaccount:{}:ashlar", namespace.name);
    // Uses a SubjectAccessReview, because `kubectl auth can-i` only recognizes installed kinds.
    let is_allowed = |verb: &str, target: &str, in_namespace: &str| -> Result<bool> {
        let (target, subresource) = target.split_once(':').unwrap_or((target, ""));
        let (resource, group) = target.split_once('.').unwrap_or((target, ""));
        let review = json!({
            "apiVersion": "authorization.k8s.io/v1",
            "kind": "SubjectAccessReview",
            "spec": {
                "user": account,
                "groups": ["system:serviceaccounts", "system:authenticated"],
                "resourceAttributes": {
                    "verb": verb,
                    "group": group,
                    "resource": resource,
                    "subresource": subresource,
                    "namespace": in_namespace,
                },
            },
        });
        let path = "/apis/authorization.k8s.io/v1/subjectaccessreviews";
        let response: Value =
            serde_json::from_reader(namespace.api().request("POST", path, &review.to_string())?)?;
        Ok(response["status"]["allowed"] == true)
    };
    let own = namespace.name.as_str();
    for (verb, target) in [
        ("list", "workspaces.ashlar.dev"),
        ("update", "workspaces.ashlar.dev:status"),
        ("get", "secrets"),
        ("update", "configmaps"),
        ("update", "leases.coordination.k8s.io"),
        ("create", "events.events.k8s.io"),
        ("watch", "gitrepositories.source.toolkit.fluxcd.io"),
        ("get", "externalartifacts.source.toolkit.fluxcd.io"),
    ] {
        assert!(
            is_allowed(verb, target, own)?,
            "the operator needs permission to {verb} {target}"
        );
        assert!(
            !is_allowed(verb, target, "kube-system")?,
            "the operator must not be allowed to {verb} {target} in another namespace"
        );
    }
    for (verb, target) in [
        ("delete", "workspaces.ashlar.dev"),
        ("create", "pods"),
        ("create", "pods:exec"),
        ("delete", "configmaps"),
        ("create", "serviceaccounts:token"),
        ("create", "rolebindings.rbac.authorization.k8s.io"),
        ("impersonate", "users"),
        ("patch", "gitrepositories.source.toolkit.fluxcd.io"),
        ("get", "helmrepositories.source.toolkit.fluxcd.io"),
        ("get", "nodes"),
    ] {
        assert!(
            !is_allowed(verb, target, own)?,
            "the operator must not be allowed to {verb} {target}"
        );
    }
    Ok(())
}
