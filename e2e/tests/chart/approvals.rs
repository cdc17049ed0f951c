//! The cluster-scoped objects for approvals: user roles and admission policies.

use std::process::Command;

use anyhow::Result;
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

/// Renders the chart without its CRDs, and returns the cluster-scoped objects.
pub(super) fn cluster_objects(namespace: &str, values: &str) -> Result<Vec<Value>> {
    cluster_objects_with_apis(namespace, values, &[])
}

/// Like [`cluster_objects`], for a cluster that also serves `apis`, each given as `GROUP/VERSION/KIND`.
pub(super) fn cluster_objects_with_apis(namespace: &str, values: &str, apis: &[&str]) -> Result<Vec<Value>> {
    let helm = ashlar_e2e::tool("ASHLAR_HELM")?;
    let values = format!("--set=crds.install=false,{values}");
    let arguments = [
        "template",
        "ashlar",
        "charts/ashlar",
        "--namespace",
        namespace,
        &values,
    ];
    let apis = apis.iter().map(|api| format!("--api-versions={api}"));
    let yaml = process::output(
        Command::new(helm)
            .args(arguments)
            .args(apis)
            .current_dir(layout::root()),
    )?;
    let mut objects: Vec<Value> = serde_saphyr::from_multiple(&yaml)?;
    objects.retain(|object| object["metadata"]["namespace"].is_null());
    Ok(objects)
}

#[test]
fn only_the_viewer_editor_and_integrator_are_aggregated() -> Result<()> {
    let aggregated = |values| -> Result<Vec<String>> {
        let mut found = Vec::new();
        for object in cluster_objects("a", values)? {
            let labels = object["metadata"]["labels"].as_object().into_iter().flatten();
            let roles =
                labels.filter_map(|(key, _)| key.strip_prefix("rbac.authorization.k8s.io/aggregate-to-"));
            found.extend(roles.map(|role| {
                format!(
                    "{} {role}",
                    object["metadata"]["name"].as_str().unwrap_or_default()
                )
            }));
        }
        Ok(found)
    };
    assert_eq!(
        aggregated("rbac.create=true")?,
        [
            "ashlar-viewer view",
            "ashlar-editor admin",
            "ashlar-editor edit",
            "ashlar-integrator admin",
            "ashlar-integrator edit"
        ]
    );
    assert_eq!(aggregated("rbac.aggregate=false")?, [""; 0]);
    Ok(())
}

/// Any user can set the annotation, so it must have no effect on a request that is stored.
#[test]
fn the_identity_policies_skip_only_dry_runs_that_test_another_policy() -> Result<()> {
    let mut policies = cluster_objects("a", "watchNamespaces={a},approvals.restrictSpec=true")?;
    policies.retain(|object| {
        object["kind"] == "ValidatingAdmissionPolicy" && object.to_string().contains("tested-policy")
    });
    let names = [
        "ashlar-a-identity",
        "ashlar-a-identity-operations",
        "ashlar-a-identity-plan-requests",
    ];
    assert_eq!(policies.len(), names.len());
    for (policy, name) in policies.iter().zip(names) {
        assert_eq!(policy["metadata"]["name"], name);
        let expression = format!(
            "!request.?dryRun.orValue(false) || \
             object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('{name}') == '{name}'"
        );
        assert_eq!(
            policy["spec"]["matchConditions"],
            json!([{"name": "not-a-test-of-another-policy", "expression": expression}])
        );
        // The released policies lack this condition, so an upgrade creates their second generation.
        let annotations = &policy["metadata"]["annotations"];
        let is_released = !name.ends_with("plan-requests");
        assert_eq!(annotations["ashlar.dev/trusted-generations"] == "2", is_released);
    }
    Ok(())
}

#[test]
fn namespaced_releases_do_not_conflict() -> Result<()> {
    let values = "watchNamespaces={a},approvals.restrictSpec=true";
    let (first, second) = (cluster_objects("a", values)?, cluster_objects("b", values)?);
    assert_eq!(first.len(), 31);
    assert!(
        first
            .iter()
            .zip(&second)
            .all(|(a, b)| a["metadata"]["name"] != b["metadata"]["name"])
    );
    assert!(cluster_objects("a", "watchNamespaces={a},clusterResources=false")?.is_empty());
    let error = cluster_objects("a", "clusterResources=false,approvals.restrictSpec=true").unwrap_err();
    assert!(
        error.to_string().contains("set clusterResources to true"),
        "{error}"
    );
    Ok(())
}
