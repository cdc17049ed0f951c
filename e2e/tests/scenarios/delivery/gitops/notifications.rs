//! Events as Flux's notification-controller receives them.

use std::fs;

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Collector, Namespace, Operator, eventually};
use serde_json::{Value, json};

fn spec(module: &str) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}})
}

#[test]
fn events_are_posted_in_the_format_of_flux() -> Result<()> {
    let (namespace, receiver) = (Namespace::new(&Bench::open()?, "notify")?, Collector::start()?);
    let _operator = Operator::start(&namespace, &["--events-address", &receiver.endpoint])?;
    namespace.apply_workspace("valid", &spec(r#"resource "terraform_data" "a" {}"#))?;
    namespace.apply_workspace("invalid", &spec("{"))?;
    for (name, reason, severity) in [
        ("valid", "Applied", "info"),
        ("invalid", "InvalidConfiguration", "error"),
    ] {
        let find = || {
            let mut events = receiver.bodies("/").into_iter();
            events.find(|event| event["involvedObject"]["name"] == name && event["reason"] == reason)
        };
        eventually("the event is posted", || Ok(find().is_some()))?;
        let event = find().context("no event")?;
        assert_eq!(event["severity"], severity);
        assert_eq!(event["involvedObject"]["kind"], "Workspace");
        assert_eq!(event["involvedObject"]["namespace"], namespace.name);
        assert_eq!(event["reportingController"], "ashlar");
        assert!(event["metadata"]["ashlar.dev/token"].is_string());
        event["timestamp"]
            .as_str()
            .context("no timestamp")?
            .parse::<jiff::Timestamp>()?;
    }
    Ok(())
}

// Guards: guarantee an-outage-blocks-no-reconciliation
#[test]
fn a_failing_receiver_does_not_affect_runs() -> Result<()> {
    let (namespace, receiver) = (
        Namespace::new(&Bench::open()?, "notify-down")?,
        Collector::start()?,
    );
    let address = format!("{}/unavailable", receiver.endpoint);
    let operator = Operator::start(&namespace, &["--events-address", &address])?;
    namespace.apply_workspace("valid", &spec(r#"resource "terraform_data" "a" {}"#))?;
    namespace.wait_reason("valid", "Applied")?;
    eventually("the failure is logged", || {
        Ok(fs::read_to_string(operator.log())?.contains("failed to send to --events-address"))
    })
}
