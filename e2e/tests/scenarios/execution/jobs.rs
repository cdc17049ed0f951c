//! Runs in Jobs. `cargo xtask e2e --jobs` also repeats the other scenarios with this executor.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::kiln::{self, NAME};

const MODULE: &str = r#"
resource "kiln_pot" "base" { name = "base" }
resource "terraform_data" "slow" {
  input = kiln_pot.base.id
  provisioner "local-exec" { command = "cd $KILN_DIR; echo >> started; until test -e finish; do sleep 0.2; done" }
}
resource "kiln_pot" "after" {
  name  = "after"
  glaze = terraform_data.slow.output
}
"#;

/// Starts an apply that continues once the file `finish` exists.
fn start_apply(prefix: &str) -> Result<(Namespace, Operator)> {
    let values = ["jobs.mode=optional", "allowLocalExec=true"].map(str::to_owned);
    let namespace = Namespace::with_values(&Bench::open()?, prefix, &values)?;
    let operator = Operator::start(&namespace, &[])?;
    namespace.apply(&kiln::workspace(
        &namespace,
        MODULE,
        json!({"execution": {"mode": "Job"}}),
    ))?;
    namespace.approve(NAME, &namespace.pending(NAME, "")?)?;
    eventually("the apply runs", || {
        Ok(namespace.world.path().join("started").exists())
    })?;
    Ok((namespace, operator))
}

/// Creates a Workspace that manages one pot of the same name.
pub(super) fn create_pot(namespace: &Namespace, name: &str, spec: Value) -> Result<()> {
    let module = format!(r#"resource "kiln_pot" "it" {{ name = "{name}" }}"#);
    let manifest: Value = serde_json::from_str(&kiln::workspace(namespace, &module, spec))?;
    namespace.apply_workspace(name, &manifest["spec"])
}

/// The names of the Jobs that have had a Pod, including the deleted ones.
pub(super) fn started_jobs(namespace: &Namespace) -> Result<Vec<String>> {
    let path = format!(
        "/api/v1/namespaces/{}/events?fieldSelector=reason%3DSuccessfulCreate",
        namespace.name
    );
    let events = namespace.api().get(&path)?;
    let items = events["items"].as_array().into_iter().flatten();
    Ok(items
        .filter_map(|event| Some(event["involvedObject"]["name"].as_str()?.to_owned()))
        .collect())
}

pub(super) fn wait_cleaned_up(namespace: &Namespace) -> Result<()> {
    eventually("the Job and its Secrets are deleted", || {
        let is_for_job = |secret: &Value| secret["metadata"]["name"].to_string().contains("job");
        Ok(namespace.list("jobs")?.is_empty() && !namespace.list("secrets")?.iter().any(is_for_job))
    })
}

#[test]
fn an_apply_continues_without_the_operator() -> Result<()> {
    let (namespace, operator) = start_apply("job")?;
    let holder = namespace.wait(NAME, "the lock is reported", |workspace| {
        workspace["status"]["lock"]["holder"].as_str().map(str::to_owned)
    })?;
    assert!(holder.starts_with("job/pots-apply-"), "{holder}");
    let master_key = namespace.kubectl(&["get", "secret", "ashlar-key", "--output=jsonpath={.data.key}"])?;
    let given = namespace.kubectl(&[
        "get",
        "jobs,secrets",
        "--selector=ashlar.dev/workspace-uid",
        "--output=json",
    ])?;
    assert!(given.contains("kubeconfig") && !given.contains(&master_key) && !given.contains("ashlar-key"));

    assert!(operator.stop()?.success());
    std::fs::write(namespace.world.path().join("finish"), "")?;
    namespace.kubectl(&[
        "wait",
        "jobs",
        "--all",
        "--for=condition=Complete",
        "--timeout=2m",
    ])?;
    let _operator = Operator::start(&namespace, &[])?;
    let workspace = namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 3);
    assert_eq!(namespace.world.count("start", "create", "")?, 2);
    let outcomes = namespace.kubectl(&["get", "runs", "--output=jsonpath={.items[*].status.outcome}"])?;
    assert_eq!(outcomes, "Succeeded Succeeded");
    wait_cleaned_up(&namespace)
}

#[test]
fn a_killed_job_is_reported_and_its_changes_are_recovered() -> Result<()> {
    let (namespace, _operator) = start_apply("killed")?;
    namespace.signal_jobs(Signal::KILL);
    let workspace = namespace.wait_reason(NAME, "RunLost")?;
    assert!(
        message(&workspace, "Ready").contains("exited with code 137"),
        "{workspace:#}"
    );
    namespace.pending(
        NAME,
        workspace["status"]["plan"]["digest"].as_str().unwrap_or_default(),
    )?;
    let status = namespace.workspace(NAME)?["status"].take();
    assert_eq!(status["failures"], 1);
    let changes = status["plan"]["changes"].to_string();
    assert!(
        changes.contains("kiln_pot.after") && !changes.contains("kiln_pot.base"),
        "{changes}"
    );
    Ok(())
}

#[test]
fn the_job_of_a_removed_workspace_saves_the_state_and_cleans_up() -> Result<()> {
    let (namespace, _operator) = start_apply("orphan")?;
    namespace.kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    namespace.patch(NAME, &json!({"metadata": {"finalizers": null}}))?;
    eventually("the Job is cancelled", || {
        let secrets = namespace.kubectl(&[
            "get",
            "secrets",
            "--field-selector=type=ashlar.dev/job",
            "--output=json",
        ])?;
        Ok(secrets.contains("\"orphaned\""))
    })?;
    std::fs::write(namespace.world.path().join("finish"), "")?;
    wait_cleaned_up(&namespace)?;
    let mut pull = namespace.bench.cli();
    pull.args(["state", "pull", "--namespace", &namespace.name, "--suffix", NAME]);
    let state: Value = serde_json::from_slice(&pull.output()?.stdout)?;
    assert_eq!(state["resources"].as_array().map(Vec::len), Some(2), "{state:#}");
    Ok(())
}

#[test]
fn the_job_of_a_workspace_that_was_removed_without_the_operator_is_swept() -> Result<()> {
    let (namespace, operator) = start_apply("sweep")?;
    assert!(operator.stop()?.success());
    namespace.kubectl(&["delete", "workspace", NAME, "--wait=false"])?;
    namespace.patch(NAME, &json!({"metadata": {"finalizers": null}}))?;
    std::fs::write(namespace.world.path().join("finish"), "")?;
    namespace.kubectl(&[
        "wait",
        "jobs",
        "--all",
        "--for=condition=Complete",
        "--timeout=2m",
    ])?;
    let secrets = namespace.kubectl(&["get", "secrets", "--output=name"])?;
    assert!(secrets.contains("ashlar-job-"), "{secrets}");
    let _operator = Operator::start(&namespace, &[])?;
    wait_cleaned_up(&namespace)
}

#[test]
fn a_job_whose_pod_is_terminated_is_reported_as_stopping() -> Result<()> {
    let (namespace, _operator) = start_apply("stopping")?;
    namespace.signal_jobs(Signal::TERM);
    let workspace = namespace.wait_reason(NAME, "Stopping")?;
    assert!(
        message(&workspace, "Ready").contains("deleted or evicted"),
        "{workspace:#}"
    );
    Ok(std::fs::write(namespace.world.path().join("finish"), "")?)
}

#[test]
fn a_job_fits_a_limit_range() -> Result<()> {
    let namespace = Namespace::with_values(&Bench::open()?, "quota", &["jobs.mode=required".to_owned()])?;
    // With two LimitRanges, it is undefined which default applies.
    namespace.kubectl(&["delete", "limitranges", "--all"])?;
    let defaults = json!({"memory": "8Gi", "cpu": "4"});
    let limits = json!([{"type": "Container", "default": defaults, "max": {"ephemeral-storage": "500Mi"}}]);
    let range = json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "small"}, "spec": {"limits": limits}});
    namespace.apply(&range.to_string())?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply(&kiln::workspace(&namespace, "", json!({})))?;
    namespace.wait_reason(NAME, "NoChanges").map(drop)
}

#[test]
fn a_job_runs_with_a_tiny_request_under_a_small_storage_quota() -> Result<()> {
    let namespace = Namespace::with_values(&Bench::open()?, "small", &["jobs.mode=required".to_owned()])?;
    namespace.kubectl(&["delete", "limitranges", "--all"])?;
    let limits =
        json!([{"type": "Container", "default": {"ephemeral-storage": "1Gi", "memory": "8Gi", "cpu": "4"}}]);
    let range = json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "small"}, "spec": {"limits": limits}});
    namespace.apply(&range.to_string())?;
    let hard = "--hard=requests.ephemeral-storage=2Gi,limits.ephemeral-storage=4Gi";
    namespace.kubectl(&["create", "quota", "small", hard])?;
    let _operator = Operator::start(&namespace, &[])?;
    let execution = json!({"resources": {"requests": {"memory": "512m"}}});
    namespace.apply(&kiln::workspace(&namespace, "", json!({"execution": execution})))?;
    namespace.wait_reason(NAME, "NoChanges")?;
    namespace.wait(NAME, "the request is reported", |workspace| {
        let warnings = workspace["status"]["warnings"].to_string();
        warnings.contains("requests.memory is 512m").then_some(())
    })
}

#[test]
fn settings_that_cannot_work_are_reported() -> Result<()> {
    let namespace = Namespace::with_values(&Bench::open()?, "required", &["jobs.mode=required".to_owned()])?;
    let _operator = Operator::start(&namespace, &[])?;
    for (execution, expected) in [
        (json!({"mode": "InProcess"}), "requires Jobs"),
        (json!({"image": "other:1"}), "jobs.allowedImages"),
        (
            json!({"resources": {"limits": {"memory": "512m"}}}),
            "less than 1Mi",
        ),
        (
            json!({"resources": {"requests": {"cpu": 2}, "limits": {"cpu": 1}}}),
            "must be less than or equal to cpu limit",
        ),
    ] {
        namespace.apply(&kiln::workspace(
            &namespace,
            "",
            json!({"execution": execution, "retryInterval": "1h"}),
        ))?;
        namespace.wait(NAME, expected, |workspace| {
            message(workspace, "Ready").contains(expected).then_some(())
        })?;
    }
    // The edit does not wait for this.
    namespace.apply(&kiln::workspace(&namespace, "", json!({"retryInterval": "1h"})))?;
    namespace.wait_reason(NAME, "NoChanges")?;
    wait_cleaned_up(&namespace)
}

#[test]
fn a_job_checks_a_pending_plan_again() -> Result<()> {
    let namespace = Namespace::with_values(&Bench::open()?, "recheck", &["jobs.mode=required".to_owned()])?;
    let _operator = Operator::start(&namespace, &[])?;
    let module = r#"resource "kiln_pot" "base" { name = "base" }"#;
    namespace.apply(&kiln::workspace(&namespace, module, json!({})))?;
    let digest = namespace.pending(NAME, "")?;

    namespace.patch(
        NAME,
        &json!({"metadata": {"annotations": {"ashlar.dev/requestedAt": "again"}}}),
    )?;
    let outcomes = || namespace.kubectl(&["get", "runs", "--output=jsonpath={.items[*].status.outcome}"]);
    let workspace = namespace.wait(NAME, "the request is handled", |workspace| {
        (workspace["status"]["lastHandledReconcileAt"] == "again").then(|| workspace.clone())
    })?;
    assert!(!outcomes()?.contains("Failed"), "{workspace:#}");
    assert_eq!(namespace.pending(NAME, "")?, digest);
    namespace.approve(NAME, &digest)?;
    namespace.wait_reason(NAME, "Applied")?;
    Ok(())
}

#[test]
fn jobs_get_their_provider_and_schema_from_the_operator() -> Result<()> {
    // A Job would run the provider of an unpacked mirror without a transfer.
    let (bench, mirror) = (Bench::open()?, tempfile::tempdir()?);
    crate::providers::installation::write_mirror(&bench, mirror.path())?;
    let values = [
        "jobs.mode=optional,jobs.providerCache.enabled=true".to_owned(),
        format!("providerMirrors={{{}}}", mirror.path().display()),
    ];
    let namespace = Namespace::with_values(&bench, "cache", &values)?;
    let operator = Operator::start(&namespace, &[])?;
    let module = r#"resource "kiln_pot" "base" { name = "base" }"#;
    namespace.apply(&kiln::workspace(
        &namespace,
        module,
        json!({"execution": {"mode": "Job"}}),
    ))?;
    namespace.approve(NAME, &namespace.pending(NAME, "")?)?;
    namespace.wait_reason(NAME, "Applied")?;
    assert_eq!(namespace.world.pots()?.len(), 1);

    // The plan's Job requested the schema from the provider, and the apply's Job received it from the cache.
    let log = std::fs::read_to_string(operator.log())?;
    let lines = |text| log.lines().filter(move |line| line.contains(text));
    assert!(lines("sent a provider to a Job").count() >= 2, "{log}");
    let found = Vec::from_iter(lines("a Job requested a schema").map(|line| line.contains("found=true")));
    assert!(found.starts_with(&[false, true]), "{log}");
    Ok(())
}
