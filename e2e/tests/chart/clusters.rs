//! Settings for autoscalers, resources, IPv6, admission and uninstalling.

use std::{fs, process::Command};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

use crate::{Deployment, RELEASED_VALUES};

const LOOKUP: &str = r#"lookup "apps/v1" "Deployment" .Release.Namespace """#;
const STORAGE: &str = "ephemeral-storage";
const TEMPLATE: &str = "template ashlar ./ashlar";

/// Replacements for the chart's lookup: with a cluster, with one that denies it, and without one.
const ALLOWED: &str = r#"dict "items" list"#;
const FORBIDDEN: &str = r#"fail "forbidden""#;
const OFFLINE: &str = LOOKUP;

fn helm(command: &str, values: &str, lookup: &str, reuses_values: bool) -> Result<String> {
    let directory = tempfile::tempdir()?;
    let directory = directory.path();
    let chart = layout::root().join("charts/ashlar");
    process::output(Command::new("cp").arg("-R").arg(chart).arg(directory))?;
    fs::write(directory.join("user.yaml"), values)?;
    if reuses_values {
        fs::write(directory.join("ashlar/values.yaml"), RELEASED_VALUES)?;
    }
    let path = directory.join("ashlar/templates/uninstall-hook.yaml");
    let template = fs::read_to_string(&path)?;
    ensure!(template.contains(LOOKUP), "the lookup has changed");
    fs::write(path, template.replace(LOOKUP, lookup))?;
    let helm = ashlar_e2e::tool("ASHLAR_HELM")?;
    let arguments = command
        .split(' ')
        .chain(["--values=user.yaml", "--set=crds.install=false"]);
    process::output(Command::new(helm).args(arguments).current_dir(directory))
}

fn render(values: &str, lookup: &str, reuses_values: bool) -> Result<Vec<Value>> {
    let yaml = helm(TEMPLATE, values, lookup, reuses_values)?;
    Ok(serde_saphyr::from_multiple(&yaml)?)
}

fn find<'a>(objects: &'a [Value], kind: &str) -> Result<&'a Value> {
    let found = objects.iter().find(|object| object["kind"] == kind);
    found.with_context(|| format!("the chart has no {kind}"))
}

fn storage(container: &Value) -> Value {
    json!(["requests", "limits"].map(|kind| &container["resources"][kind][STORAGE]))
}

fn hooks(values: &str, lookup: &str, reuses_values: bool) -> Result<Vec<Value>> {
    let mut objects = render(values, lookup, reuses_values)?;
    objects.retain(|object| object["metadata"]["annotations"]["helm.sh/hook"] == "pre-delete");
    Ok(objects)
}

#[test]
fn metrics_listen_on_both_address_families() -> Result<()> {
    let deployment = Deployment::render("metrics: {port: 8080}")?;
    assert_eq!(deployment.env("ASHLAR_METRICS_ADDRESS"), Some("[::]:8080"));
    Ok(())
}

#[test]
fn the_default_storage_fits_a_small_quota_and_yields_to_the_users() -> Result<()> {
    for (values, expected) in [
        ("", json!(["1Gi", null])),
        ("resources: null", json!(["1Gi", null])),
        ("resources: {requests: {ephemeral-storage: 0}}", json!([0, null])),
        (
            "resources: {limits: {ephemeral-storage: 500Mi}}",
            json!([null, "500Mi"]),
        ),
    ] {
        assert_eq!(
            storage(Deployment::render(values)?.container()),
            expected,
            "{values}"
        );
    }
    Ok(())
}

#[test]
fn only_the_hook_reads_from_the_cluster() -> Result<()> {
    for entry in fs::read_dir(layout::root().join("charts/ashlar/templates"))? {
        let path = entry?.path();
        let others = fs::read_to_string(&path)?.replace(LOOKUP, "");
        assert!(!others.contains("lookup "), "{}", path.display());
    }
    assert!(render("", FORBIDDEN, false).is_err());
    render("uninstallHook: false", FORBIDDEN, false).map(drop)
}

#[test]
fn a_wrong_unit_is_an_error_in_a_limit_and_a_warning_in_a_request() -> Result<()> {
    const INSTALL: &str = "install ashlar ./ashlar --dry-run=client";
    for (values, expected) in [
        (
            "resources: {KIND: {memory: 512m}}",
            "resources.KIND.memory is 512m",
        ),
        (
            "jobs: {mode: optional, resources: {KIND: {ephemeral-storage: 512}}}",
            "jobs.resources.KIND.ephemeral-storage is 512",
        ),
    ] {
        let install = |kind: &str| helm(INSTALL, &values.replace("KIND", kind), OFFLINE, false);
        let error = install("limits").unwrap_err().to_string();
        assert!(error.contains(&expected.replace("KIND", "limits")), "{error}");
        let warning = format!("WARNING: {}", expected.replace("KIND", "requests"));
        assert!(install("requests")?.contains(&warning), "{warning}");
    }
    assert!(!helm(INSTALL, "", OFFLINE, false)?.contains("less than 1Mi"));
    Ok(())
}

#[test]
fn jobs_request_storage_and_are_not_evicted_by_autoscalers() -> Result<()> {
    for reuses_values in [false, true] {
        let objects = render("jobs: {mode: optional}", OFFLINE, reuses_values)?;
        let deployment = Deployment(find(&objects, "Deployment")?.clone());
        let template: Value =
            serde_json::from_str(deployment.env("ASHLAR_JOB_TEMPLATE").context("no template")?)?;
        assert_eq!(storage(&template["spec"]["containers"][0]), json!(["1Gi", null]));
        assert_eq!(
            template["metadata"]["annotations"],
            json!({"cluster-autoscaler.kubernetes.io/safe-to-evict": "false", "karpenter.sh/do-not-disrupt": "true"})
        );
    }
    Ok(())
}

#[test]
fn helm_stops_the_operator_before_it_deletes_anything() -> Result<()> {
    for reuses_values in [false, true] {
        let hooks = hooks("providers: {uid: 65533}", ALLOWED, reuses_values)?;
        let pod = &find(&hooks, "Job")?["spec"]["template"]["spec"];
        assert_eq!(pod["containers"][0]["args"][0], "stop-operator");
        assert_eq!(pod["securityContext"]["runAsNonRoot"], true);
        assert_eq!(pod["containers"][0]["securityContext"].get("runAsUser"), None);
        assert_eq!(
            pod["serviceAccountName"],
            find(&hooks, "ServiceAccount")?["metadata"]["name"]
        );
        assert_eq!(
            pod["serviceAccountName"],
            find(&hooks, "RoleBinding")?["subjects"][0]["name"]
        );
    }
    Ok(())
}

#[test]
fn the_hooks_pod_has_its_own_labels_and_network_policies() -> Result<()> {
    let own = json!({"app.kubernetes.io/name": "ashlar-uninstall"});
    for (affinity, team) in [
        ("{}", json!("a")),
        (
            "{podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: []}}",
            Value::Null,
        ),
    ] {
        let values = format!(
            "podLabels: {{team: a}}\nnetworkPolicy: {{enabled: true, cilium: true}}\naffinity: {affinity}"
        );
        let hooks = hooks(&values, ALLOWED, false)?;
        let labels = &find(&hooks, "Job")?["spec"]["template"]["metadata"]["labels"];
        assert_eq!(labels["app.kubernetes.io/name"], own["app.kubernetes.io/name"]);
        assert_eq!(labels.get("app.kubernetes.io/instance"), None);
        assert_eq!(labels["team"], team);
        for (kind, field) in [
            ("NetworkPolicy", "podSelector"),
            ("CiliumNetworkPolicy", "endpointSelector"),
        ] {
            assert_eq!(find(&hooks, kind)?["spec"][field]["matchLabels"], own);
        }
    }
    assert!(find(&hooks("", ALLOWED, false)?, "NetworkPolicy").is_err());
    Ok(())
}

#[test]
fn the_hook_is_omitted_where_it_is_harmful_or_useless() -> Result<()> {
    assert!(
        hooks("", OFFLINE, false)?.is_empty(),
        "kubectl apply would run the hook"
    );
    for values in ["uninstallHook: false", "replicaCount: 0", "rbac: {create: false}"] {
        assert!(hooks(values, ALLOWED, false)?.is_empty(), "{values}");
    }
    Ok(())
}

#[test]
fn argo_cd_deletes_the_operators_permissions_after_its_deployment() -> Result<()> {
    let wave = |object: &Value| object["metadata"]["annotations"]["argocd.argoproj.io/sync-wave"].clone();
    for values in ["", "{watchNamespaces: [a], protectNamespaces: false}"] {
        let objects = render(values, OFFLINE, false)?;
        assert_eq!(wave(find(&objects, "Deployment")?), Value::Null);
        assert_eq!(wave(find(&objects, "ServiceAccount")?), "-1");
        let bindings = Vec::from_iter(objects.iter().filter(|object| object["roleRef"].is_object()));
        assert!(bindings.len() >= 3);
        for binding in bindings {
            let reference = &binding["roleRef"];
            let is_role = |role: &&Value| {
                role["kind"] == reference["kind"] && role["metadata"]["name"] == reference["name"]
            };
            let role = objects.iter().find(is_role).context("a binding has no role")?;
            assert_eq!([wave(binding), wave(role)], ["-1", "-1"], "{reference}");
        }
    }
    Ok(())
}

/// A starting API server may be unable to resolve a custom `paramKind` for half a minute, although it reports ready.
#[test]
fn admission_policies_have_no_parameters_and_fail_closed() -> Result<()> {
    let objects = render("{}", OFFLINE, false)?;
    let policies = objects
        .iter()
        .filter(|object| object["kind"] == "ValidatingAdmissionPolicy");
    let mut names = String::new();
    for policy in policies {
        assert!(policy["spec"]["paramKind"].is_null(), "{policy:#}");
        assert_eq!(policy["spec"]["failurePolicy"], "Fail", "{policy:#}");
        names += &policy["metadata"]["name"].to_string();
    }
    assert!(names.contains("keep-inputs"), "{names}");
    Ok(())
}
