//! The `jobs.providerCache` values.

use anyhow::Result;
use serde_json::json;

use crate::{Deployment, monitoring::render};

/// Reused values have no default for the resources of Jobs, so they are set here.
const JOBS: &str = "mode: default, resources: {requests: {cpu: 1, memory: 1Gi}}";

#[test]
fn one_value_connects_jobs_to_the_operator() -> Result<()> {
    let values = format!(
        "{{jobs: {{{JOBS}, providerCache: {{enabled: true}}}}, fullnameOverride: a, metrics: {{port: 0}}, \
         networkPolicy: {{enabled: true}}}}"
    );
    let (deployment, objects) = (Deployment::render(&values)?, render(&values)?);
    assert_eq!(
        deployment.env("ASHLAR_JOB_PROVIDER_CACHE_ADDRESS"),
        Some("[::]:9393")
    );
    assert_eq!(
        deployment.env("ASHLAR_JOB_PROVIDER_CACHE_HOST"),
        Some("a-providers.default.svc")
    );
    assert_eq!(
        deployment.container()["ports"][1],
        json!({"name": "providers", "containerPort": 9393})
    );
    let service = &objects["Service"];
    assert_eq!(service["metadata"]["name"], "a-providers");
    assert_eq!(
        service["spec"]["selector"],
        objects["NetworkPolicy"]["spec"]["podSelector"]["matchLabels"]
    );
    assert_eq!(service["spec"]["ports"][0]["port"], 9393);

    let template: serde_json::Value =
        serde_json::from_str(deployment.env("ASHLAR_JOB_TEMPLATE").unwrap_or_default())?;
    let jobs =
        json!({"namespaceSelector": {}, "podSelector": {"matchLabels": template["metadata"]["labels"]}});
    assert_eq!(
        objects["NetworkPolicy"]["spec"]["ingress"],
        json!([{"ports": [{"protocol": "TCP", "port": 9393}], "from": [jobs]}])
    );
    Ok(())
}

#[test]
fn values_that_cannot_work_are_rejected() {
    for (values, message) in [
        ("jobs: {providerCache: {enabled: true}}", "set jobs.mode"),
        (
            "jobs: {mode: default, providerCache: {enabled: true, port: 9440}}",
            "health.port are both 9440",
        ),
    ] {
        let error = format!("{:#}", render(values).unwrap_err());
        assert!(error.contains(message), "{error}");
    }
}
