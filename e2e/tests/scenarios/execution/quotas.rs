//! Concurrent runs in a namespace with a ResourceQuota, where admission rejects some creations with a conflict.

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, condition, eventually, output};
use ashlar_testkit::cluster::quota;
use serde_json::{Value, json};

const EDITS: usize = 3;
/// Enough to occupy all of the operator's slots for plans and applies.
const WORKSPACES: usize = 16;
const COUNTED: [&str; 6] = [
    "secrets",
    "configmaps",
    "count/leases.coordination.k8s.io",
    "count/jobs.batch",
    "count/plans.ashlar.dev",
    "count/runs.ashlar.dev",
];

fn source(round: usize) -> Value {
    let module = format!(
        "resource \"terraform_data\" \"it\" {{\n  input = {round}\n}}\n\
         output \"round\" {{\n  value = terraform_data.it.output\n}}\n"
    );
    json!({"inline": {"files": {"main.tf": module}}})
}

/// Creates a quota that is never exceeded.
fn create_quota(namespace: &Namespace) -> Result<()> {
    let limits = COUNTED.map(|resource| (resource, "5000"));
    quota::create(namespace.api(), &namespace.name, "counted", &limits)
}

#[test]
fn workspaces_are_edited_concurrently_under_a_quota() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "quota")?;
    create_quota(&namespace)?;
    let _operator = Operator::start(&namespace, &[])?;
    let (api, names) = (
        namespace.api(),
        Vec::from_iter((0..WORKSPACES).map(|index| format!("app{index}"))),
    );
    for round in 0..=EDITS {
        let spec = json!({"source": source(round), "approval": {"policy": "Auto"}, "retryInterval": "2s"});
        for name in &names {
            match round {
                0 => api.create_workspace(&namespace.name, name, &spec)?,
                _ => api.patch_workspace(&namespace.name, name, &json!({"spec": spec}))?,
            }
        }
        for name in &names {
            namespace.wait(
                name,
                "the edit is applied and the earlier state is archived",
                |workspace| {
                    let is_applied = condition(workspace, "Ready")? == "True"
                        && output(workspace, "round").ok()? == json!(round);
                    let archived = workspace["status"]["stateHistory"].as_array().map_or(0, Vec::len);
                    (is_applied && archived >= round).then_some(())
                },
            )?;
        }
    }

    let runs = format!("/apis/ashlar.dev/v1alpha1/namespaces/{}/runs", namespace.name);
    eventually("every apply has a successful Run", || {
        let (list, mut applies) = (api.get(&runs)?, 0);
        for run in list["items"].as_array().into_iter().flatten() {
            let outcome = run["status"]["outcome"].as_str().unwrap_or("Running");
            ensure!(
                matches!(outcome, "Running" | "Succeeded"),
                "a run failed: {run:#}"
            );
            applies += usize::from(run["spec"]["type"] == "Apply" && outcome == "Succeeded");
        }
        Ok(applies == WORKSPACES * (EDITS + 1))
    })?;
    let archived = namespace.kubectl(&[
        "get",
        "secrets",
        "--selector=ashlar.dev/history-of",
        "--output=name",
    ])?;
    assert_eq!(archived.lines().count(), WORKSPACES * EDITS, "{archived}");
    Ok(())
}
