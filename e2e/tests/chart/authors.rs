//! The optional objects that separate authors from approvers.

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::approvals::cluster_objects_with_apis;

const STABLE: &str = "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy";
const BETA: &str = "admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy";
const PLAN_POLICY: &str = "ashlar.dev/v1alpha1/PlanPolicy";
const BOTH: &str = "approvals.recordAuthor=true,approvals.twoPerson=true";

fn find(kind: &str, values: &str, apis: &[&str]) -> Result<Value> {
    let mut objects = cluster_objects_with_apis("a", values, apis)?.into_iter();
    objects
        .find(|object| object["kind"] == kind)
        .with_context(|| format!("the chart has no {kind}"))
}

/// A write to a validating policy would invalidate pending approvals.
#[test]
fn the_values_are_off_by_default_and_only_add_objects() -> Result<()> {
    let defaults = cluster_objects_with_apis("a", "rbac.create=true", &[STABLE])?;
    let enabled = cluster_objects_with_apis("a", BOTH, &[STABLE])?;
    assert!(defaults.iter().all(|object| enabled.contains(object)));
    let added = enabled.iter().filter(|object| !defaults.contains(object));
    let mut kinds = Vec::from_iter(added.filter_map(|object| object["kind"].as_str()));
    kinds.sort_unstable();
    assert_eq!(
        kinds,
        [
            "MutatingAdmissionPolicy",
            "MutatingAdmissionPolicyBinding",
            "PlanPolicy"
        ]
    );
    Ok(())
}

#[test]
fn the_newest_served_api_version_is_used() -> Result<()> {
    for (apis, version) in [(&[BETA][..], "v1beta1"), (&[STABLE, BETA][..], "v1")] {
        for kind in ["MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"] {
            let expected = format!("admissionregistration.k8s.io/{version}");
            assert_eq!(find(kind, BOTH, apis)?["apiVersion"], expected);
        }
    }
    Ok(())
}

#[test]
fn a_value_that_could_have_no_effect_is_an_error() {
    for (values, fix) in [
        ("approvals.recordAuthor=true", "the cluster does not serve"),
        (
            "approvals.recordAuthor=true,clusterResources=false",
            "set clusterResources to true",
        ),
        (
            "approvals.confirmDestroys=true,clusterResources=false",
            "set clusterResources to true",
        ),
        (
            "approvals.twoPerson=true,clusterResources=false",
            "set clusterResources to true",
        ),
    ] {
        let error = cluster_objects_with_apis("a", values, &[]).unwrap_err();
        assert!(error.to_string().contains(fix), "{error}");
    }
}

#[test]
fn only_watched_namespaces_are_covered() -> Result<()> {
    let values = format!("{BOTH},watchNamespaces={{b,c}}");
    let selector = json!({
        "matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["b", "c"]}],
    });
    let binding = find("MutatingAdmissionPolicyBinding", &values, &[STABLE])?;
    assert_eq!(binding["spec"]["matchResources"]["namespaceSelector"], selector);
    assert_eq!(
        find("PlanPolicy", &values, &[STABLE])?["spec"]["namespaceSelector"],
        selector
    );
    assert!(find("PlanPolicy", BOTH, &[STABLE])?["spec"]["namespaceSelector"].is_null());
    Ok(())
}

#[test]
fn the_policy_is_a_hook_only_while_the_release_installs_its_crd() -> Result<()> {
    for (installs_crds, apis, is_hook) in [
        (true, &[][..], true),
        (true, &[PLAN_POLICY][..], false),
        (false, &[][..], false),
    ] {
        for name in ["twoPerson", "confirmDestroys"] {
            let values = format!("approvals.{name}=true,crds.install={installs_crds}");
            let policy = find("PlanPolicy", &values, apis)?;
            let hook = &policy["metadata"]["annotations"]["helm.sh/hook"];
            assert_eq!(hook.is_string(), is_hook, "{values} {apis:?}");
        }
    }
    Ok(())
}
