//! Records a reusable Job with two runs: before it starts, and after it has finished one and was terminated.

use std::path::Path;

use anyhow::Result;
use rustix::process::Signal;
use serde_json::json;

use super::KINDS;
use crate::{
    cluster::create,
    objects,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        job, poll,
        reusable_job::{ENDED, PLANNED, STOPPED, VALUES},
        text,
    },
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[VALUES.to_owned()])?;

    let operator = cluster.start_operator()?;
    for name in [PLANNED, STOPPED] {
        let files = json!({"main.tf": r#"resource "terraform_data" "a" {}"#});
        create(
            &cluster,
            name,
            "Manual",
            &json!({"source": {"inline": {"files": files}}}),
        )?;
        job::wait_for_entry(&cluster, name, "assignment", "")?;
    }
    drop(operator);
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)?;

    let runner = cluster.start_job_runner()?;
    job::wait_for_entry(&cluster, STOPPED, "report", "AwaitingConfirmation")?;
    let secret = job::wait_for_entry(&cluster, PLANNED, "report", "AwaitingConfirmation")?;
    let confirmation = json!({"stringData": {"confirmed": "true"}});
    cluster.patch_object("secret", text(&secret["metadata"]["name"])?, &confirmation)?;
    job::wait_for_entry(&cluster, PLANNED, "report", "Planned")?;

    runner.signal(Signal::TERM);
    job::wait_for_entry(&cluster, STOPPED, "report", "Terminated")?;
    poll("the Job has deleted itself", || {
        Ok(cluster.list(&["jobs"])?.is_empty().then_some(()))
    })?;
    let ended = objects::list_with_owners(&cluster, KINDS)?;
    objects::save(&cluster, &ended, &output.join(ENDED))
}
