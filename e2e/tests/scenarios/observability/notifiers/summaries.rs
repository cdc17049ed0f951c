//! A chat channel gets summaries, and no outdated or repeated messages.

use anyhow::Result;
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, eventually, reason};
use ashlar_testkit::receiver::{Answer, Receiver, Request};
use serde_json::{Value, json};

use super::{DATA, HOOK, deny_data, inline, notify, wait_counts, wait_requests};

fn titles(receiver: &Receiver) -> Vec<Value> {
    let delivered = receiver.requests().into_iter().filter(Request::is_acknowledged);
    delivered.map(|request| request.json()["text"].take()).collect()
}

// Guards: guarantee an-outage-blocks-no-reconciliation, guarantee no-notification-is-lost
#[test]
fn after_an_outage_one_message_lists_the_plans_that_still_wait() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "summary")?, Receiver::start()?);
    let _operator = Operator::start(&namespace, &[])?;
    for name in ["applied", "deleted", "one", "two"] {
        namespace.apply_workspace(name, &inline(DATA))?;
        namespace.pending(name, "")?;
    }
    receiver.answer_next([Answer::RetryAfter {
        status: 429,
        seconds: 600,
    }]);
    notify(&namespace, HOOK, &receiver, json!({"type": "Slack"}))?;
    wait_requests(&receiver, 1)?;
    namespace.kubectl(&["delete", "workspace", "deleted"])?;
    namespace.approve("applied", &namespace.pending("applied", "")?)?;
    namespace.wait_reason("applied", "Applied")?;

    // The edit ends the backoff, and starts a task that knows only the status.
    notify(
        &namespace,
        HOOK,
        &receiver,
        json!({"type": "Slack", "remindAfter": "24h"}),
    )?;
    let message = wait_requests(&receiver, 2)?[1].json();
    assert_eq!(
        message["text"],
        format!("2 Workspaces in {} are awaiting approval", namespace.name)
    );
    assert_eq!(
        message["blocks"][1]["text"]["text"],
        "ManualApproval, +1 ~0 -0: one, two"
    );
    wait_counts(&namespace, HOOK, 2, 0)?;
    assert_eq!(receiver.requests().len(), 2);
    Ok(())
}

#[test]
fn a_lasting_denial_is_sent_once() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "denial")?, Receiver::start()?);
    deny_data(&namespace)?;
    let _operator = Operator::start(&namespace, &[])?;
    notify(&namespace, HOOK, &receiver, json!({"type": "Webhook"}))?;
    namespace.apply_workspace(
        "app",
        &inline(r#"resource "terraform_data" "a" { input = plantimestamp() }"#),
    )?;
    let first = wait_requests(&receiver, 1)?[0].json()["data"]["digest"].take();
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces/app/status",
        namespace.name
    );
    eventually("a periodic check replaces the plan", || {
        let workspace = namespace.workspace("app")?;
        if workspace["status"]["plan"]["digest"] != first {
            return Ok(reason(&workspace, "Ready").as_deref() == Some("PolicyDenied"));
        }
        namespace
            .api()
            .patch(&path, &json!({"status": {"nextRunAt": "2020-01-01T00:00:00Z"}}))?;
        Ok(false)
    })?;

    namespace.apply_workspace("app", &inline(r#"resource "terraform_data" "a" { count = 2 }"#))?;
    assert_eq!(
        wait_requests(&receiver, 2)?[1].json()["data"]["changes"]["creates"],
        2
    );
    Ok(())
}

#[test]
#[ignore = "measures a merge that 200 Workspaces find over a two-minute polling interval"]
fn a_merge_that_applies_200_workspaces_sends_at_most_three_messages() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "merge")?, Receiver::start()?);
    let hosts = Hosts::start()?;
    let _operator = Operator::start(&namespace, &[])?;
    hosts.commit("all", &[("main.tf", "locals {}")])?;
    let url = format!("http://{}/git/all.git", hosts.address("http"));
    let names = Vec::from_iter((0..200).map(|index| format!("app-{index}")));
    for (index, name) in names.iter().enumerate() {
        let mut spec = json!({"source": {"git": {"url": url, "interval": "2m"}}, "interval": "1h", "approval": {"policy": "Auto"}});
        if index >= 150 {
            spec["dependsOn"] = json!([{"name": names[index - 20]}]);
        }
        namespace.api().create_workspace(&namespace.name, name, &spec)?;
    }
    for name in &names {
        namespace.wait_reason(name, "NoChanges")?;
    }
    notify(
        &namespace,
        HOOK,
        &receiver,
        json!({"type": "Slack", "events": ["Applied"]}),
    )?;
    wait_counts(&namespace, HOOK, 0, 0)?;

    // Each Workspace finds the commit at its next poll.
    hosts.commit("all", &[("main.tf", DATA)])?;
    // Any Workspace can be last in the queue, so each wait is for progress and not for a particular one.
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces",
        namespace.name
    );
    let count_applied = || -> Result<usize> {
        let list = namespace.api().get(&path)?;
        let workspaces = list["items"].as_array().into_iter().flatten();
        Ok(workspaces
            .filter(|workspace| reason(workspace, "Ready").as_deref() == Some("Applied"))
            .count())
    };
    let mut applied = 0;
    while applied < names.len() {
        eventually("another Workspace is applied", || Ok(count_applied()? > applied))?;
        applied = count_applied()?;
    }
    wait_counts(&namespace, HOOK, 200, 0)?;
    let titles = titles(&receiver);
    assert!(titles.len() <= 3, "{titles:#?}");
    Ok(())
}
