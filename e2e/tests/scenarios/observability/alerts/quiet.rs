//! What must not raise an alert.

use std::time::Instant;

use anyhow::Result;
use ashlar_e2e::eventually;
use serde_json::json;

use super::site::{FULL, Site};

#[test]
#[ignore = "measures two hours of rule time without an alert"]
fn intended_waits_raise_no_alert() -> Result<()> {
    let site = Site::start("quiet", FULL)?;
    let namespace = &site.namespace;
    let wait_an_hour = || {
        let start = Instant::now();
        eventually("an hour has passed", || {
            Ok(site.rule_minutes(start.elapsed()) >= 60)
        })
    };

    // The cluster is empty.
    let _operator = site.start_replica(0)?;
    site.wait_query(r#"ashlar_problem_seconds{kind="Operator"} == 0"#)?;
    wait_an_hour()?;
    site.ensure_never_fired(r#"alertname=~".+""#)?;

    // The first apply fails. Its retry is quick, or lasts as long as the test.
    for (name, retry_faults) in [
        ("retried", json!([])),
        ("retried-slowly", json!([{"op": "create", "block": true}])),
    ] {
        site.refuse(name, "create")?;
        site.create(name, json!({"retryInterval": "10s"}))?;
        namespace.wait_reason(name, "ApplyFailed")?;
        site.world(name)?.faults(&retry_faults)?;
    }
    site.world("long-apply")?.block("create", "")?;
    site.create("long-apply", json!({}))?;
    site.create("plan-only", json!({"mode": "PlanOnly"}))?;
    site.create("suspended", json!({"suspend": true}))?;
    for name in ["long-apply", "plan-only", "suspended"] {
        site.create(&format!("after-{name}"), json!({"dependsOn": [{"name": name}]}))?;
    }

    namespace.wait_reason("retried", "Applied")?;
    for name in ["retried-slowly", "long-apply"] {
        site.world(name)?.wait_blocked("create", "a")?;
    }
    site.create_policy(json!({"freeze": true}))?;
    site.create("frozen", json!({}))?;
    namespace.wait_reason("frozen", "Frozen")?;

    wait_an_hour()?;
    site.wait_query("sum(ashlar_apply_in_progress) == 2")?;
    for name in ["retried-slowly", "long-apply"] {
        site.world(name)?.release()?;
    }
    site.ensure_never_fired(r#"alertname=~".+""#)
}
