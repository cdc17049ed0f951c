//! The Pods of `helm test`.

use std::{fs, process::Command};

use anyhow::Result;
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

const WITH_CLUSTER: &[&str] = &["--api-versions=apps/v1/Deployment"];

fn pods(values: &str, options: &[&str]) -> Result<Vec<Value>> {
    let file = tempfile::NamedTempFile::new()?;
    fs::write(&file, values)?;
    let mut helm = Command::new(ashlar_e2e::tool("ASHLAR_HELM")?);
    helm.args(["template", "ashlar", "charts/ashlar", "--set=crds.install=false"]);
    helm.args(options).arg("--values").arg(file.path());

    let yaml = process::output(helm.current_dir(layout::root()))?;
    let mut objects: Vec<Value> = serde_saphyr::from_multiple(&yaml)?;
    objects.retain(|object| object["kind"] == "Pod");
    Ok(objects)
}

#[test]
fn helm_template_prints_no_test_pod() -> Result<()> {
    assert_eq!(pods("", &[])?, [Value::Null; 0]);
    Ok(())
}

#[test]
fn each_pod_requires_only_what_runs_on_its_nodes() -> Result<()> {
    const SIDECAR: &str = "sidecars: {hashicorp/random: {network: tcp, address: '127.0.0.1:9000', protocol: 5, version: 3.9.0}}";
    const REQUIRED: &str = "jobs: {mode: required, extraEnv: [{name: ASHLAR_REQUIRE_FENCE, value: 'true'}]}";
    for (values, expected) in [
        ("", &["operator: --require-fence"][..]),
        ("requireFence: false", &["operator: "]),
        (SIDECAR, &["operator: "]),
        (
            "allowLocalExec: true",
            &["operator: --require-fence --allow-local-exec"],
        ),
        (
            "{allowLocalExec: true, jobs: {mode: default}}",
            &["jobs: ", "operator: --require-fence"],
        ),
        (
            "{allowLocalExec: true, jobs: {mode: optional}}",
            &["jobs: ", "operator: --require-fence --allow-local-exec"],
        ),
        (REQUIRED, &["jobs: --require-fence", "operator: "]),
    ] {
        let mut found = Vec::new();
        for pod in pods(values, WITH_CLUSTER)? {
            let name = pod["metadata"]["name"].as_str().unwrap_or_default();
            let args: Vec<String> = serde_json::from_value(pod["spec"]["containers"][0]["args"].clone())?;
            let subject = name.trim_start_matches("ashlar-test-");
            found.push(format!("{subject}: {}", args[1..].join(" ")));
        }
        assert_eq!(found, expected, "{values}");
    }
    Ok(())
}

#[test]
fn each_pod_is_placed_like_the_pods_that_it_stands_for() -> Result<()> {
    let values =
        "nodeSelector: {pool: a}\njobs: {mode: optional, nodeSelector: {pool: b}, runtimeClassName: gvisor}";
    let placement = |pod: &Value| json!([pod["spec"]["nodeSelector"], pod["spec"]["runtimeClassName"]]);
    assert_eq!(
        Vec::from_iter(pods(values, WITH_CLUSTER)?.iter().map(placement)),
        [json!([{"pool": "b"}, "gvisor"]), json!([{"pool": "a"}, null])]
    );
    Ok(())
}
