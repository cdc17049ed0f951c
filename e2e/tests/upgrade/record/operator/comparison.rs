//! Records recreated Workspaces before and after the first comparison with their replicas. Only `status.internal`
//! distinguishes them from Workspaces that need the opposite treatment. A third Workspace has written its own state.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::object_server::ObjectServer;
use serde_json::json;

use super::{
    KINDS, create_workspace,
    replica::{create_endpoint, replicate},
    second_release,
};
use crate::{
    objects,
    support::{Build, installation::Installation, interface::crd},
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let server = ObjectServer::start()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let operator = cluster.start_operator()?;
    create_endpoint(&cluster, &server)?;
    let create_and_delete = |name| {
        replicate(&cluster, &server, name, json!({}))?;
        let spec = cluster.get("workspace", name)?["spec"].take();
        cluster.kubectl(&["delete", "workspace", name, "--timeout=3m"])?;
        anyhow::Ok(spec)
    };
    let (mut passed, mut awaited) = (create_and_delete("passed")?, create_and_delete("awaited")?);
    // This control plane has no garbage collector.
    cluster.kubectl(&["delete", "runs,plans", "--all"])?;

    replicate(&cluster, &server, "own", json!({}))?;
    passed["mode"] = json!("PlanOnly");
    create_workspace(&cluster, "passed", passed)?;
    cluster.wait_for("passed", "Ready")?;

    server.set_unavailable(true);
    awaited["variables"] = second_release();
    create_workspace(&cluster, "awaited", awaited)?;
    cluster.wait(
        "awaited",
        "it has applied a plan during the outage",
        |workspace| {
            let status = &workspace["status"];
            status["lastAppliedPlan"].is_string() && status["conditions"][0]["reason"] == "BackendFailed"
        },
    )?;
    drop(operator);
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}
