//! The first comparison with a state's replica is neither skipped nor repeated.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::object_server::ObjectServer;
use serde_json::json;

use crate::{
    restore::restore,
    support::{Build, installation::Installation, interface::crd},
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    let server = ObjectServer::start()?;
    server.set_unavailable(true);
    cluster.patch_object("configmap", "endpoint", &json!({"data": {"url": server.url()}}))?;
    let _operator = cluster.start_operator()?;

    upgrade.replan("own", "Ready")?;
    upgrade.replan("passed", "Ready")?;
    cluster.annotate("awaited", "ashlar.dev/requestedAt", "outage")?;
    cluster.wait("awaited", "it still waits for the replica", |workspace| {
        let status = &workspace["status"];
        status["lastHandledReconcileAt"] == "outage" && status["conditions"][0]["reason"] == "BackendFailed"
    })?;
    server.set_unavailable(false);
    upgrade.replan("awaited", "Ready").map(drop)
}
