//! Notifiers: one message for each transition, reminders, retries, failures, and the formats for chat services.

mod summaries;

use std::{fs, time::Duration};

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, condition, eventually, message, reason, scrape};
use ashlar_testkit::receiver::{Answer, Receiver, Request};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use crate::kiln;

const KEY: &[u8] = b"a key of at least 24 bytes";
/// The part of the URL that is a credential.
const TOKEN: &str = "token-in-the-path";
const HOOK: &str = "hook";
const DATA: &str = r#"resource "terraform_data" "a" {}"#;

/// Creates or updates a Notifier, and a Secret with the same name.
fn notify(namespace: &Namespace, name: &str, receiver: &Receiver, mut spec: Value) -> Result<()> {
    spec["secretRef"] = json!({"name": name});
    let data = json!({"url": receiver.url(&format!("/{TOKEN}")), "signingKey": format!("whsec_{}", STANDARD.encode(KEY))});
    let items = [
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}),
        json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Notifier", "metadata": {"name": name}, "spec": spec}),
    ];
    namespace.apply_all(items)
}

fn deny_data(namespace: &Namespace) -> Result<()> {
    let policy = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
        "spec": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace.name}},
            "rules": [{"name": "no-data", "effect": "Deny", "changes": {"types": ["terraform_data"]}}],
        },
    });
    namespace.apply(&policy.to_string())
}

fn inline(module: &str) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module}}}})
}

/// Waits until the Notifier has these counts and an empty outbox, and returns it.
fn wait_counts(namespace: &Namespace, name: &str, delivered: u64, failed: u64) -> Result<Value> {
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/notifiers/{name}",
        namespace.name
    );
    eventually(
        &format!("{delivered} messages are delivered and {failed} have failed"),
        || {
            let status = namespace.api().get(&path)?["status"].take();
            Ok(status["delivered"] == delivered && status["failed"] == failed && status["outbox"].is_null())
        },
    )
    .with_context(|| {
        format!(
            "the Notifier is {:#}",
            namespace.api().get(&path).unwrap_or_default()
        )
    })?;
    namespace.api().get(&path)
}

fn wait_requests(receiver: &Receiver, count: usize) -> Result<Vec<Request>> {
    eventually(&format!("the receiver has {count} requests"), || {
        Ok(receiver.requests().len() >= count)
    })?;
    Ok(receiver.requests())
}

/// The sorted events of one Workspace.
fn events(receiver: &Receiver, workspace: &str) -> Vec<String> {
    let bodies = receiver.requests().into_iter().map(|request| request.json());
    let mut events: Vec<_> = bodies
        .filter(|body| body["data"]["workspace"] == workspace)
        .filter_map(|body| body["data"]["event"].as_str().map(str::to_owned))
        .collect();
    events.sort();
    events
}

// Guards: guarantee no-notification-is-lost
#[test]
fn each_event_is_sent_once_across_replicas_and_restarts() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "notify")?, Receiver::start()?);
    deny_data(&namespace)?;
    let one = Operator::start(&namespace, &["--replica-id", "one"])?;
    let two = Operator::start(&namespace, &["--replica-id", "two"])?;
    let all = [
        "AwaitingApproval",
        "Drifted",
        "Failed",
        "Recovered",
        "Applied",
        "Denied",
        "UncertainChanges",
    ];
    let selector = json!({"matchExpressions": [{"key": "muted", "operator": "DoesNotExist"}]});
    notify(
        &namespace,
        HOOK,
        &receiver,
        json!({"type": "Webhook", "events": all, "selector": selector}),
    )?;

    let pot =
        |name: &str| format!("resource \"kiln_pot\" \"a\" {{\n  name = \"{name}\"\n  glaze = \"blue\"\n}}");
    let reports_drift = json!({"driftDetection": {"mode": "Report"}});
    namespace.apply(&kiln::workspace(&namespace, &pot("a"), reports_drift))?;
    namespace
        .world
        .faults(&json!([{"op": "create", "type": "kiln_pot", "key": "brittle", "crash": true}]))?;
    let crashed = kiln::workspace(
        &namespace,
        &pot("brittle"),
        json!({"approval": {"policy": "Auto"}}),
    );
    let mut crashed: Value = serde_json::from_str(&crashed)?;
    crashed["metadata"]["name"] = json!("crashed");
    namespace.apply(&crashed.to_string())?;
    namespace.apply_workspace("denied", &inline(DATA))?;
    namespace.apply_workspace("broken", &inline("{"))?;
    let metadata = json!({"name": "muted", "labels": {"muted": "true"}});
    let muted = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": metadata, "spec": inline("{")});
    namespace.apply(&muted.to_string())?;
    wait_counts(&namespace, HOOK, 5, 0)?;

    let _one = one.restart(&namespace, &["--replica-id", "one"])?;
    let _two = two.restart(&namespace, &["--replica-id", "two"])?;
    let digest = namespace.pending(kiln::NAME, "")?;
    namespace.approve(kiln::NAME, &digest)?;
    namespace.patch("broken", &json!({"spec": inline("")}))?;
    wait_counts(&namespace, HOOK, 7, 0)?;
    namespace.world.break_pot("pot-a-1")?;
    namespace.request(kiln::NAME, "drift")?;
    let notifier = wait_counts(&namespace, HOOK, 8, 0)?;

    assert_eq!(condition(&notifier, "Ready").as_deref(), Some("True"));
    assert_eq!(
        events(&receiver, kiln::NAME),
        ["Applied", "AwaitingApproval", "Drifted"]
    );
    assert_eq!(events(&receiver, "crashed"), ["Failed", "UncertainChanges"]);
    assert_eq!(events(&receiver, "denied"), ["Denied"]);
    assert_eq!(events(&receiver, "broken"), ["Failed", "Recovered"]);
    let requests = receiver.requests();
    assert_eq!(requests.len(), 8);
    for request in &requests {
        assert!(request.is_signed_with(KEY), "{request:?}");
        assert!(!request.json().to_string().contains("kiln_pot"), "{request:?}");
    }
    let mut bodies = requests.iter().map(Request::json);
    let applied = bodies
        .find(|body| body["type"] == "workspace.applied")
        .context("no apply was reported")?;
    assert_eq!(applied["data"]["digest"], digest);
    assert_eq!(applied["data"]["changes"]["text"], "+1 ~0 -0");
    Ok(())
}

#[test]
fn a_new_notifier_announces_a_waiting_plan_and_reminds_of_it() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "remind")?, Receiver::start()?);
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply_workspace("app", &inline(DATA))?;
    let digest = namespace.pending("app", "")?;
    notify(
        &namespace,
        HOOK,
        &receiver,
        json!({"type": "Webhook", "remindAfter": "2s"}),
    )?;
    let requests = wait_requests(&receiver, 2)?;
    for (request, is_reminder) in requests.iter().zip([false, true]) {
        let data = request.json()["data"].take();
        assert_eq!(data["event"], "AwaitingApproval");
        assert_eq!(data["digest"], digest);
        assert_eq!(data["reminder"], is_reminder);
        assert_eq!(
            data["command"],
            format!("kubectl ashlar plan app -n {}", namespace.name)
        );
    }
    assert_ne!(requests[0].id(), requests[1].id());
    Ok(())
}

// Guards: guarantee no-notification-is-lost
#[test]
fn a_message_keeps_its_id_until_it_is_acknowledged() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "resend")?, Receiver::start()?);
    let operator = Operator::start(&namespace, &[])?;
    let limited = Answer::RetryAfter {
        status: 429,
        seconds: 4,
    };
    receiver.answer_next([limited, Answer::Drop, Answer::Delay(Duration::from_secs(4))]);
    notify(&namespace, HOOK, &receiver, json!({"type": "Webhook"}))?;
    namespace.apply_workspace("app", &inline("{"))?;
    wait_requests(&receiver, 3)?;
    // The operator waits for the delayed answer, and records it.
    let _operator = operator.restart(&namespace, &[])?;
    namespace.patch("app", &json!({"spec": inline("")}))?;
    wait_counts(&namespace, HOOK, 2, 0)?;

    let requests = receiver.requests();
    assert_eq!(
        events(&receiver, "app"),
        ["Failed", "Failed", "Failed", "Recovered"]
    );
    assert!(requests[1].received_at - requests[0].received_at >= Duration::from_secs(4));
    for retry in &requests[1..3] {
        assert_eq!((retry.id(), &retry.body), (requests[0].id(), &requests[0].body));
    }
    Ok(())
}

// Guards: guarantee no-notification-is-lost
#[test]
fn failures_are_reported_without_the_url() -> Result<()> {
    let (namespace, receiver) = (
        Namespace::new(&Bench::open()?, "undelivered")?,
        Receiver::start()?,
    );
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let operator = Operator::start(&namespace, &["--metrics-address", &address])?;
    receiver.answer_next([Answer::Status(410), Answer::Redirect(receiver.url("/moved"))]);
    notify(&namespace, HOOK, &receiver, json!({"type": "Webhook"}))?;
    for name in ["first", "second"] {
        namespace.apply_workspace(name, &inline("{"))?;
    }
    wait_counts(&namespace, HOOK, 0, 2)?;
    eventually("the metrics count the failures", || {
        Ok(scrape(&address)?.contains("ashlar_notification_total{result=\"failed\"} 2\n"))
    })?;
    let mut log = fs::read_to_string(operator.log())?;

    // This flag replaces the permission for loopback that the other scenarios have.
    let operator = operator.restart(&namespace, &["--permit-network", "192.0.2.0/24"])?;
    namespace.apply_workspace("third", &inline("{"))?;
    let notifier = wait_counts(&namespace, HOOK, 0, 3)?;
    let failures = &notifier["status"]["failures"];
    for (index, text) in ["loopback", "Redirects are not followed", "410"]
        .into_iter()
        .enumerate()
    {
        let error = failures[index]["error"].as_str().unwrap_or_default();
        assert!(error.contains(text), "{failures:#}");
    }
    assert_eq!(failures[0]["workspace"], "third");
    assert_eq!(reason(&notifier, "Ready").as_deref(), Some("DeliveryFailed"));
    assert!(message(&notifier, "Ready").contains("loopback"), "{notifier:#}");
    let requests = receiver.requests();
    assert_eq!(requests.len(), 2);
    assert_eq!(failures[2]["id"], requests[0].id());
    log += &fs::read_to_string(operator.log())?;
    assert!(!notifier.to_string().contains(TOKEN) && !log.contains(TOKEN));
    Ok(())
}

// Guards: guarantee secrets-stay-secret
#[test]
fn chat_messages_contain_no_values() -> Result<()> {
    const VALUE: &str = "correct-horse";
    const VALID: &str = r#"
variable "word" {}
resource "terraform_data" "a" {
  for_each = toset([var.word])
  input    = var.word
}
output "word" { value = var.word }
"#;
    const INVALID: &str = r#"
variable "word" {
  validation {
    condition     = var.word == ""
    error_message = "The word ${var.word} is wrong."
  }
}
"#;
    let namespace = Namespace::new(&Bench::open()?, "chat")?;
    let _operator = Operator::start(&namespace, &[])?;
    let (slack, teams) = (Receiver::start()?, Receiver::start()?);
    let events = ["Applied", "Failed"];
    notify(
        &namespace,
        "slack",
        &slack,
        json!({"type": "Slack", "events": events}),
    )?;
    notify(
        &namespace,
        "teams",
        &teams,
        json!({"type": "Teams", "events": events}),
    )?;
    for (name, module) in [("valid", VALID), ("invalid", INVALID)] {
        let mut spec = inline(module);
        spec["approval"] = json!({"policy": "Auto"});
        spec["variables"] = json!([{"name": "word", "value": VALUE}]);
        namespace.apply_workspace(name, &spec)?;
    }
    for (name, receiver, format) in [("slack", &slack, "plain_text"), ("teams", &teams, "AdaptiveCard")] {
        wait_counts(&namespace, name, 2, 0)?;
        let text: String = receiver
            .requests()
            .iter()
            .map(|request| request.json().to_string())
            .collect();
        for part in [
            format,
            "/valid has applied a plan",
            "+1 ~0 -0",
            "/invalid has failed",
        ] {
            assert!(text.contains(part), "{part} is not in {text}");
        }
        assert!(
            !text.contains(VALUE) && !text.contains("terraform_data"),
            "{text}"
        );
    }
    let requests = slack.requests();
    assert!(requests[1].received_at - requests[0].received_at >= Duration::from_secs(1));
    Ok(())
}
