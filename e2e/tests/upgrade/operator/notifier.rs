//! A queued message is delivered under its recorded ID, and no earlier message is repeated.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::receiver::{Receiver, Request};
use serde_json::{Value, json};

use super::plans::check_still_pending;
use crate::{
    compare::ensure_contains,
    restore::restore,
    support::{Build, installation::Installation, interface::crd, items, read_json},
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let receiver = Receiver::start()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    let secret = json!({"stringData": {"url": receiver.url("/hook")}});
    cluster.patch_object("secret", "hook", &secret)?;
    let _operator = cluster.start_operator()?;

    // Messages about pending plans have a grace period. The one about this newer plan therefore follows any repetition.
    check_still_pending(&upgrade, "waiting")?;
    let source = json!({"inline": {"files": {"main.tf": r#"resource "terraform_data" "a" {}"#}}});
    let spec = json!({"source": source, "approval": {"policy": "Manual"}});
    cluster.create("Workspace", &json!({"name": "new"}), &spec)?;
    cluster.wait_object("Notifier", "hook", "the new plan is reported", |notifier| {
        let status = &notifier["status"];
        let mut records = items(&status["workspaces"]).filter_map(Value::as_str);
        // The key `g` is set in the same write that queues the message.
        records.any(|record| record.starts_with("new ") && record.contains(" g="))
            && status["outbox"].is_null()
    })?;

    let requests = receiver.requests();
    let bodies = Vec::from_iter(requests.iter().map(Request::json));
    let workspaces = Vec::from_iter(bodies.iter().map(|body| &body["data"]["workspace"]));
    assert_eq!(workspaces, ["broken", "new"], "{bodies:#?}");
    let recorded = upgrade.recorded("notifiers", "hook")?;
    assert_eq!(recorded["status"]["outbox"][0]["id"], requests[0].id());
    ensure_contains(&read_json(&fixture.join("message.json"))?, &bodies[0], "message")
}
