//! Metrics as a real Prometheus sees them, the dashboard's queries, traces, and the fields of log lines.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    process::Command,
};

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Collector, Namespace, Operator, Prometheus, eventually, promtool, scrape};
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

const SECRET: &str = "correct-horse";
const MODULE: &str = r#"
resource "random_pet" "first" {}
resource "random_pet" "second" { prefix = sensitive("correct-horse") }
"#;

fn free_address() -> Result<String> {
    Ok(ashlar_testkit::ports::reserve()?.to_string())
}

fn spec(policy: &str, execution: &str) -> Value {
    json!({
        "source": {"inline": {"files": {"main.tf": MODULE}}},
        "approval": {"policy": policy},
        "execution": {"mode": execution},
    })
}

fn wait_for_value(prometheus: &Prometheus, query: &str, expected: &[f64]) -> Result<()> {
    eventually(&format!("{query} is {expected:?}"), || {
        Ok(prometheus.query(query).is_ok_and(|values| values == expected))
    })
    .with_context(|| format!("the result is {:?}", prometheus.query(query)))
}

#[test]
fn prometheus_and_a_collector_observe_runs_in_the_operator_and_in_jobs() -> Result<()> {
    let (address, collector) = (free_address()?, Collector::start()?);
    let prometheus = Prometheus::start(&address)?;
    let values = [
        "jobs.mode=optional,metrics.port=8080,metrics.service.enabled=true".to_owned(),
        "metrics.dashboard.enabled=true,networkPolicy.enabled=true".to_owned(),
        "log.filter=info\\,ashlar::plugin=trace".to_owned(),
        format!("otel.endpoint={}", collector.endpoint),
    ];
    let namespace = Namespace::with_values(&Bench::open()?, "monitoring", &values)?;
    let operator = Operator::start(&namespace, &["--metrics-address", &address])?;
    // Rates need a sample from before the runs.
    wait_for_value(&prometheus, "sum(ashlar_queue_depth)", &[0.0])?;
    namespace.apply_workspace("job", &spec("Auto", "Job"))?;
    namespace.apply_workspace("local", &spec("Manual", "InProcess"))?;
    namespace.apply_workspace("waiting", &spec("Manual", "InProcess"))?;
    namespace.apply_workspace(
        "invalid",
        &json!({"source": {"inline": {"files": {"main.tf": "{"}}}}),
    )?;
    let lease = json!({
        "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
        "metadata": {"name": "lock-tfstate-default-locked"}, "spec": {"holderIdentity": "left-behind"},
    });
    namespace.apply(&lease.to_string())?;
    namespace.apply_workspace("locked", &spec("Auto", "InProcess"))?;
    namespace.approve("local", &namespace.pending("local", "")?)?;

    for (query, value) in [
        (r#"count(ashlar_condition{type="Ready", status="True"})"#, 2.0),
        (
            r#"ashlar_condition{name="invalid", type="Stalled", status="True"}"#,
            1.0,
        ),
        (r#"ashlar_apply_total{result="succeeded"}"#, 2.0),
        ("ashlar_apply_duration_seconds_count", 2.0),
        (r#"ashlar_plan_total{result="succeeded"} >= bool 3"#, 1.0),
        (r#"ashlar_plan_total{result="failed"}"#, 1.0),
        (r#"ashlar_approval_total{path="Auto"}"#, 1.0),
        (r#"ashlar_approval_total{path="ApprovedPlan"}"#, 1.0),
        (
            r#"ashlar_resource_operation_duration_seconds_count{action="create"}"#,
            4.0,
        ),
        (r#"ashlar_queue_wait_seconds_count{lane="apply"}"#, 1.0),
        (r#"ashlar_planned_changes{action="create"}"#, 2.0),
        ("count(ashlar_lock_wait_seconds > 0)", 1.0),
        ("count(ashlar_awaiting_approval_seconds > 0)", 1.0),
        (r#"count(ashlar_state_bytes{name=~"job|local"} > 0)"#, 2.0),
        ("sum(ashlar_apply_in_progress) + sum(ashlar_queue_depth)", 0.0),
    ] {
        wait_for_value(&prometheus, query, &[value])?;
    }
    let metrics = scrape(&address)?;
    assert!(!metrics.contains("random_pet") && !metrics.contains(SECRET));
    check_dashboard(&namespace, &prometheus)?;
    check_metric_names(&metrics)?;

    let log = fs::read_to_string(operator.log())?;
    assert!(!log.contains(SECRET));
    check_apply_trace(&namespace, &collector, "job")?;
    let (run, trace) = check_apply_trace(&namespace, &collector, "local")?;
    let fields = [
        "workspace=\"local\"",
        &run,
        &trace,
        "plan=\"sha256:",
        "address=\"random_pet.second\"",
    ];
    let has_fields = |line: &str| fields.iter().all(|field| line.contains(field));
    assert!(log.lines().any(has_fields), "no line has {fields:?}:\n{log}");

    // The plan started this provider process, and the apply reused it.
    let is_of_provider = |line: &str| line.contains("ashlar::plugin") && line.contains(&run);
    assert!(log.lines().any(is_of_provider), "no provider output names {run}");

    namespace.kubectl(&["delete", "workspaces.ashlar.dev", "waiting"])?;
    wait_for_value(&prometheus, r#"count({name="waiting"})"#, &[])?;
    wait_for_value(&prometheus, "count(ashlar_suspended)", &[4.0])?;

    let Some(mut promtool) = promtool() else {
        return Ok(());
    };
    let file = tempfile::NamedTempFile::new()?;
    fs::write(&file, &metrics)?;
    process::output(promtool.args(["check", "metrics"]).stdin(File::open(&file)?)).map(drop)
}

fn check_dashboard(namespace: &Namespace, prometheus: &Prometheus) -> Result<()> {
    let object = namespace
        .get("configmap", "ashlar-dashboard")?
        .context("no dashboard")?;
    let dashboard: Value = serde_json::from_str(object["data"]["ashlar.json"].as_str().context("no JSON")?)?;
    for panel in dashboard["panels"].as_array().context("no panels")? {
        for target in panel["targets"].as_array().context("no targets")? {
            let query = target["expr"].as_str().context("no query")?;
            let query = query
                .replace("$job", "ashlar")
                .replace("$namespace", &namespace.name)
                .replace("$__rate_interval", "10m");
            let values = prometheus.query(&query)?;
            assert!(
                values.iter().any(|value| value.is_finite()),
                "{query}: {values:?}"
            );
        }
    }
    Ok(())
}

/// The alert tests invent their series, so they cannot notice a wrong name.
fn check_metric_names(metrics: &str) -> Result<()> {
    for file in ["templates/prometheus-rule.yaml", "dashboards/ashlar.json"] {
        let text = fs::read_to_string(layout::root().join("charts/ashlar").join(file))?;
        let words = text.split(|character: char| !character.is_alphanumeric() && character != '_');
        for name in words.filter(|word| word.starts_with("ashlar_")) {
            let is_sample = |line: &str| line.split(['{', ' ']).next() == Some(name);
            assert!(
                metrics.lines().any(is_sample),
                "{file} uses the unknown metric {name}"
            );
        }
    }
    Ok(())
}

fn attribute<'a>(span: &'a Value, key: &str) -> Option<&'a str> {
    let mut attributes = span["attributes"].as_array()?.iter();
    attributes.find(|attribute| attribute["key"] == key)?["value"]["stringValue"].as_str()
}

/// Returns the name of the Run and the ID of its trace.
fn check_apply_trace(
    namespace: &Namespace,
    collector: &Collector,
    workspace: &str,
) -> Result<(String, String)> {
    let is_root =
        |span: &Value| span["name"] == "apply" && attribute(span, "ashlar.workspace") == Some(workspace);
    eventually("the trace arrives", || Ok(collector.spans().iter().any(is_root)))?;
    let spans = collector.spans();
    assert!(!json!(spans).to_string().contains(SECRET));
    let root = spans.iter().find(|span| is_root(span)).context("no root span")?;
    let children = spans.iter().filter(|span| span["parentSpanId"] == root["spanId"]);
    let mut addresses = Vec::new();
    for child in children {
        assert_eq!(
            (&child["traceId"], &child["name"]),
            (&root["traceId"], &json!("create random_pet"))
        );
        let (start, end) = ("startTimeUnixNano", "endTimeUnixNano");
        let times = [&root[start], &child[start], &child[end], &root[end]];
        assert!(times.map(Value::as_str).is_sorted(), "{times:?}");
        addresses.extend(attribute(child, "ashlar.address"));
    }
    addresses.sort_unstable();
    assert_eq!(addresses, ["random_pet.first", "random_pet.second"]);
    let run = attribute(root, "ashlar.run").context("no run")?;
    assert!(namespace.get("runs.ashlar.dev", run)?.is_some());
    Ok((
        run.to_owned(),
        root["traceId"].as_str().context("no trace")?.to_owned(),
    ))
}

#[test]
fn gauges_move_to_the_replica_that_takes_a_workspace() -> Result<()> {
    const COUNT: usize = 20;
    let namespace = Namespace::new(&Bench::open()?, "gauges")?;
    let start =
        |id, address: &str| Operator::start(&namespace, &["--replica-id", id, "--metrics-address", address]);
    let reported = |address: &str| -> BTreeSet<String> {
        let metrics = scrape(address).unwrap_or_default();
        let samples = metrics
            .lines()
            .filter(|line| line.starts_with("ashlar_suspended{"));
        samples.map(str::to_owned).collect()
    };
    let items = (0..COUNT).map(|index| {
        json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": format!("w{index}")},
            "spec": {"suspend": true, "source": {"inline": {"files": {"main.tf": ""}}}},
        })
    });
    namespace.apply_all(items)?;
    let first = free_address()?;
    let _first = start("first", &first)?;
    eventually("one replica reports all Workspaces", || {
        Ok(reported(&first).len() == COUNT)
    })?;
    assert!(reported(&first).iter().all(|sample| sample.ends_with("} 1")));
    let second = free_address()?;
    let _second = start("second", &second)?;
    eventually("each Workspace is reported once", || {
        let (kept, moved) = (reported(&first), reported(&second));
        Ok(!moved.is_empty() && kept.is_disjoint(&moved) && kept.len() + moved.len() == COUNT)
    })
}

#[test]
fn a_failing_collector_causes_one_warning_and_does_not_affect_runs() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "collector")?;
    let endpoint = format!("{}/unknown", Collector::start()?.endpoint);
    let operator = Operator::start(&namespace, &["--otlp-endpoint", &endpoint])?;
    namespace.apply_workspace("pets", &spec("Auto", "InProcess"))?;
    namespace.wait_for("pets", "Ready", "True")?;
    let mut log = File::open(operator.log())?;
    assert!(operator.stop()?.success());
    let log = std::io::read_to_string(&mut log)?;
    assert_eq!(
        log.matches("failed to send to --otlp-endpoint").count(),
        1,
        "{log}"
    );
    Ok(())
}

#[test]
fn an_invalid_collector_url_stops_the_operator() -> Result<()> {
    let (bench, directory) = (Bench::open()?, tempfile::tempdir()?);
    for (endpoint, message) in [
        ("collector.test:4318", "must be an http or https URL"),
        (
            "http://user:correct-horse@collector.test",
            "must not contain credentials",
        ),
    ] {
        let output = Command::new(&bench.ashlar)
            .args([
                "run",
                "--otlp-endpoint",
                endpoint,
                "--work-dir=work",
                "--cache-dir=cache",
            ])
            .env("KUBECONFIG", "missing")
            .current_dir(directory.path())
            .output()?;
        let error = String::from_utf8(output.stderr)?;
        assert!(
            !output.status.success() && error.contains(message) && !error.contains(SECRET),
            "{error}"
        );
    }
    Ok(())
}
