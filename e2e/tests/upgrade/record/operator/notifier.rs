//! Records a Notifier that has reported an apply and a pending plan, and has yet to deliver the message about a failure.

use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::receiver::{Answer, Receiver};
use serde_json::json;

use super::{KINDS, create_secret, create_workspace, manual, release_again};
use crate::{
    cluster::inline,
    modules::BASIC,
    objects,
    support::{Build, installation::Installation, interface::crd, write_json},
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let receiver = Receiver::start()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let operator = cluster.start_operator()?;
    create_secret(&cluster, "hook", &format!("url={}", receiver.url("/hook")))?;
    let spec = json!({
        "type": "Webhook",
        "secretRef": {"name": "hook"},
        "events": ["Applied", "AwaitingApproval", "Failed", "Recovered"],
    });
    cluster.create("Notifier", &json!({"name": "hook"}), &spec)?;
    create_workspace(&cluster, "waiting", json!({"source": inline(BASIC)}))?;
    release_again(&cluster, "waiting", manual())?;
    cluster.wait_object(
        "Notifier",
        "hook",
        "the apply and the plan are reported",
        |notifier| notifier["status"]["delivered"] == 2,
    )?;

    receiver.answer_always(Answer::RetryAfter {
        status: 429,
        seconds: 600,
    });
    create_workspace(&cluster, "broken", json!({"source": inline("{")}))?;
    cluster.wait_object("Notifier", "hook", "the first attempt has failed", |notifier| {
        let message = &notifier["status"]["outbox"][0];
        message["attempts"] == 1 && message["sender"].is_null()
    })?;
    drop(operator);

    let attempt = receiver.requests().pop().context("the receiver has no request")?;
    write_json(&output.join("message.json"), &attempt.json())?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}
