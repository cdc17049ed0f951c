//! Records holds, and what the operator remembers in order to find the causes of later changes.

use std::{fs, path::Path};

use anyhow::Result;
use ashlar_e2e::reason;
use serde_json::{Value, json};

use super::{KINDS, create_workspace, plans};
use crate::{
    cluster::inline,
    modules, objects,
    support::{
        Build,
        infrastructure::{DIRECTORY, Infrastructure, pot_file},
        installation::Installation,
        interface::crd,
        read_json,
        user::AUTHOR,
        write_json,
    },
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&Infrastructure::chart_values())?;
    let operator = cluster.start_operator()?;
    for name in ["held-status", "held-record"] {
        plans::reject(&cluster, name)?;
        cluster.patch(name, &json!({"spec": {"applyWindows": null}}))?;
        cluster.set_variable(name, "release", "third")?;
        wait_for_reason(&cluster, name, "ChangesHeld")?;
    }
    plans::report_drift(&cluster)?;
    for name in ["observed", "missing"] {
        create_workspace(&cluster, name, pot_spec(name))?;
        cluster.wait_for(name, "Ready")?;
    }
    observe_drift(&cluster, "observed")?;
    drop(operator);
    fs::remove_file(pot_file("missing")?)?;
    infrastructure.save(output)?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

fn pot_spec(name: &str) -> Value {
    json!({
        "source": inline(&modules::glazed_pot(name)),
        "env": [{"name": "KILN_DIR", "value": DIRECTORY}],
    })
}

/// Writes a drifted value to the state.
fn observe_drift(cluster: &Installation, name: &str) -> Result<()> {
    cluster.patch(name, &json!({"spec": {"mode": "Observe"}}))?;
    wait_for_reason(cluster, name, "Observed")?;
    let path = pot_file(name)?;
    let mut pot = read_json(&path)?;
    pot["attributes"]["glaze"] = json!("blue");
    write_json(&path, &pot)?;
    let serial = |workspace: &Value| workspace["status"]["state"]["serial"].as_u64();
    let before = serial(&cluster.get("workspace", name)?);
    cluster.user(AUTHOR).plugin(&format!("reconcile {name}"))?;
    cluster
        .wait(name, "the state has the drift", |workspace| {
            serial(workspace) > before && workspace["status"]["run"].is_null()
        })
        .map(drop)
}

fn wait_for_reason(cluster: &Installation, name: &str, expected: &str) -> Result<()> {
    cluster
        .wait(name, expected, |workspace| {
            let reasons = ["Ready", "AwaitingApproval"].map(|condition| reason(workspace, condition));
            reasons.iter().flatten().any(|reason| reason == expected)
                && workspace["status"]["observedGeneration"] == workspace["metadata"]["generation"]
        })
        .map(drop)
}
