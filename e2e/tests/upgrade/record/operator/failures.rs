//! Records an unconfirmed update, the kept record of a missing object, recurring changes, and when problems began.

use std::path::Path;

use anyhow::Result;
use ashlar_e2e::{World, reason};
use ashlar_testkit::testbed::kiln::OutageDeletes;
use serde_json::{Value, json};

use super::{KINDS, create_workspace, jobs, manual};
use crate::{
    cluster::inline,
    modules, objects,
    support::{
        Build,
        infrastructure::{DIRECTORY, Infrastructure},
        installation::Installation,
        interface::crd,
    },
};

const RECURRING: &str = r#"resource "terraform_data" "always" { triggers_replace = timestamp() }"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&Infrastructure::chart_values())?;
    let operator = cluster.start_operator()?;

    record_failures(&cluster)?;
    for name in ["recurring", "job-to-plan"] {
        let spec = json!({"source": inline(RECURRING), "driftDetection": {"mode": "Disabled"}});
        create_workspace(&cluster, name, spec)?;
        cluster.wait_for(name, "Ready")?;
    }
    request_plan(&cluster, "recurring", manual())?;
    cluster.pending_digest("recurring")?;
    request_plan(&cluster, "job-to-plan", json!({"execution": {"mode": "Job"}}))?;
    jobs::wait_until_created(&cluster, &["job-to-plan"])?;

    drop(operator);
    infrastructure.save(output)?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

fn record_failures(cluster: &Installation) -> Result<()> {
    let names = ["updated", "hidden"];
    for name in names {
        let spec = json!({
            "source": inline(&modules::glazed_pot(name)),
            "env": [{"name": "KILN_DIR", "value": DIRECTORY}],
            "retryInterval": "1h",
        });
        create_workspace(cluster, name, spec)?;
        cluster.wait_for(name, "Ready")?;
    }

    let world = World::open(DIRECTORY);
    world.faults(&json!([{"op": "update", "key": "updated", "summary": "The kiln is cold"}]))?;
    world.begin_outage("hidden", OutageDeletes::Fail)?;
    let edited = modules::glazed_pot("updated").replace("\"red\"", "\"green\"");
    cluster.patch("updated", &json!({"spec": {"source": inline(&edited)}}))?;
    request_plan(cluster, "hidden", json!({}))?;

    for name in names {
        cluster.wait(name, "the apply has failed", |workspace| {
            reason(workspace, "Ready").as_deref() == Some("ApplyFailed")
        })?;
    }
    Ok(())
}

/// Changes the spec, and requests a plan with the same write.
fn request_plan(cluster: &Installation, name: &str, spec: Value) -> Result<()> {
    let metadata = json!({"annotations": {"ashlar.dev/requestedAt": "again"}});
    cluster.patch(name, &json!({"metadata": metadata, "spec": spec}))
}
