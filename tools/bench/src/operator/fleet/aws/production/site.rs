//! An installation with the production values, in a new cluster on the node.

use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};
use std::{env, fs};

use anyhow::{Context, Result, bail, ensure};
use ashlar_testkit::testbed::{Api, OPERATOR_NAMESPACE, Watch, Workspace};
use ashlar_testkit::{layout, process};
use base64::{Engine as _, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use super::super::Bench;
use super::super::workload::CREDENTIALS_SECRET;
use super::POLL;

const TIMEOUT: Duration = Duration::from_secs(600);
const KEY_SECRET: &str = "state-keys";
/// The node has no DNS and does not route Services, so Jobs reach the provider cache at the Pod's address. It also has
/// no Prometheus Operator.
const NODE_VALUES: &str = "image.repository=localhost/ashlar,replicaCount=1,providers.secret=registry,\
    hostAliases[0].hostnames={registry.terraform.io},\
    extraEnv[0].name=POD_IP,extraEnv[0].valueFrom.fieldRef.fieldPath=status.podIP,\
    extraArgs[0]=--job-provider-cache-host=$(POD_IP),\
    metrics.serviceMonitor.enabled=false,metrics.prometheusRule.enabled=false";

/// A chart, and the tag of its image on the node.
pub(super) struct Release {
    chart: PathBuf,
    tag: &'static str,
}

impl Release {
    pub(super) fn current(has_providers: bool) -> Result<Self> {
        let tag = if has_providers { "providers" } else { "default" };
        if has_providers {
            build_image(tag, &["--build-arg=PROVIDERS=hashicorp/aws hashicorp/random"])?;
        }
        Ok(Self {
            chart: layout::root().join("charts/ashlar"),
            tag,
        })
    }

    pub(super) fn earlier(chart: &Path, program: &Path) -> Result<Self> {
        let files = tempfile::tempdir()?;
        process::output(
            Command::new("strip")
                .arg("-o")
                .arg(files.path().join("ashlar"))
                .arg(program),
        )?;
        for name in ["LICENSE", "THIRD-PARTY-NOTICES"] {
            fs::write(files.path().join(name), "")?;
        }

        // The later stages need a command that an earlier release lacks.
        let context = format!("--build-context=build={}", files.path().display());
        build_image("baseline", &["--target=runtime", &context])?;
        Ok(Self {
            chart: chart.to_owned(),
            tag: "baseline",
        })
    }
}

fn variable(name: &str) -> Result<String> {
    env::var(name).with_context(|| format!("{name} is not set"))
}

/// Builds an image, unless an earlier setup has.
fn build_image(tag: &str, options: &[&str]) -> Result<()> {
    let log = env::temp_dir().join(format!("image-{tag}.log"));
    if log.exists() {
        return Ok(());
    }
    let mut build = Command::new(variable("ASHLAR_NODE_BUILD")?);
    build
        .arg(format!("localhost/ashlar:{tag}"))
        .args(options)
        .arg("--file")
        .arg(layout::root().join("Dockerfile"));
    process::logged("image", &mut build, &log, TIMEOUT)
}

pub(super) struct Site {
    pub(super) api: Api,
    pub(super) watch: Watch,
    ashlar: PathBuf,
}

impl Site {
    pub(super) fn install(bench: &Bench, release: &Release, values: &[&str]) -> Result<Self> {
        let reset = variable("ASHLAR_NODE_RESET")?;
        fs::write(&reset, "")?;
        wait("a new cluster", POLL, || Ok(!fs::exists(&reset)?))?;

        let api = Api::of(Path::new(&variable("KUBECONFIG")?));
        api.post(
            "/api/v1/namespaces",
            &json!({"metadata": {"name": OPERATOR_NAMESPACE}}),
        )?;
        let authority = fs::read_to_string(Path::new(&variable("ASHLAR_NODE_REGISTRY")?).join("ca.crt"))?;
        let secret = json!({"metadata": {"name": "registry"}, "stringData": {"ca.crt": authority}});
        api.post(
            &format!("/api/v1/namespaces/{OPERATOR_NAMESPACE}/secrets"),
            &secret,
        )?;

        let own = format!(
            "image.tag={},hostAliases[0].ip={}",
            release.tag,
            variable("ASHLAR_NODE_ADDRESS")?
        );
        let extra = bench.settings.values.iter().map(String::as_str);
        let values = [NODE_VALUES, &own]
            .into_iter()
            .chain(values.iter().copied())
            .chain(extra);
        let mut helm = Command::new(bench.tools.path("ASHLAR_HELM")?);
        helm.args(["install", "ashlar", "--wait", "--namespace", OPERATOR_NAMESPACE])
            .arg(&release.chart)
            .arg("--values")
            .arg(release.chart.join("values-production.yaml"))
            .args(values.flat_map(|value| ["--set", value]));
        process::output(&mut helm)?;

        // The policy that records authors fails with 503 until the API server has loaded the schema of the new CRD.
        wait("the schema of Workspaces", Duration::from_millis(500), || {
            let probe = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "probe"}});
            let path = "/apis/ashlar.dev/v1alpha1/namespaces/default/workspaces?dryRun=All";
            let error = api.post(path, &probe).err();
            Ok(error.is_none_or(|error| !error.to_string().contains("(503)")))
        })?;

        Ok(Self {
            watch: Watch::start(api.clone()),
            api,
            ashlar: bench.ashlar.clone(),
        })
    }

    pub(super) fn plugin(&self) -> Command {
        let mut command = Command::new(&self.ashlar);
        command.arg0("kubectl-ashlar");
        command
    }

    /// Sets up a namespace as the production guide does.
    pub(super) fn onboard(&self, namespace: &str) -> Result<()> {
        let mut onboard = self.plugin();
        onboard.args(["onboard", namespace, "--create-namespace"]);
        onboard.args(["--secret", KEY_SECRET, "--secret", CREDENTIALS_SECRET]);
        let manifest = tempfile::NamedTempFile::new()?;
        fs::write(&manifest, process::output(&mut onboard)?)?;
        process::output(
            Command::new("kubectl")
                .args(["create", "--filename"])
                .arg(manifest.path()),
        )?;

        let key = json!({"metadata": {"name": KEY_SECRET}, "stringData": {"first": BASE64_STANDARD.encode([7; 32])}});
        self.create_secret(namespace, &key)
    }

    pub(super) fn create_secret(&self, namespace: &str, secret: &Value) -> Result<()> {
        self.api
            .post(&format!("/api/v1/namespaces/{namespace}/secrets"), secret)
    }

    /// Creates a Workspace with the account and the key that the production values require.
    pub(super) fn create_workspace(&self, namespace: &str, name: &str, mut spec: Value) -> Result<()> {
        spec["serviceAccountName"] = json!("terraform");
        spec["state"] = json!({"encryption": {"secretRef": {"name": KEY_SECRET}, "activeKey": "first"}});
        self.api.create_workspace(namespace, name, &spec)
    }

    /// Waits until the Workspace satisfies `is_done`. Any failure of a run is an error.
    pub(super) fn wait_for(&self, name: &str, is_done: impl Fn(&Workspace) -> bool) -> Result<()> {
        wait(name, POLL, || {
            let workspaces = self.watch.workspaces();
            let Some(workspace) = workspaces.get(name) else {
                return Ok(false);
            };
            if let Some(failure) = &workspace.status.last_failure {
                bail!("Workspace {name} has failed: {}", failure.message);
            }
            Ok(is_done(workspace))
        })
    }

    pub(super) fn job_pods(&self) -> Result<usize> {
        self.count("/api/v1/pods?labelSelector=app.kubernetes.io/name%3Dashlar-job")
    }

    /// The number of Pods that Jobs have had so far.
    pub(super) fn started_pods(&self) -> Result<usize> {
        self.count("/api/v1/events?fieldSelector=reason%3DSuccessfulCreate,involvedObject.kind%3DJob")
    }

    fn count(&self, path: &str) -> Result<usize> {
        Ok(self.api.get(path)?["items"].as_array().map_or(0, Vec::len))
    }

    /// Waits until no Job has a Pod.
    pub(super) fn wait_for_rest(&self) -> Result<()> {
        wait("the end of all Jobs", Duration::from_secs(1), || {
            Ok(self.job_pods()? == 0)
        })
    }

    /// Ends the reusable Jobs, which would stay for two minutes after a plan.
    pub(super) fn end_jobs(&self) -> Result<()> {
        let selector = "--field-selector=type=ashlar.dev/reusable-job";
        process::output(Command::new("kubectl").args(["delete", "secrets", "--all-namespaces", selector]))?;
        self.wait_for_rest()
    }
}

fn wait(subject: &str, interval: Duration, is_done: impl Fn() -> Result<bool>) -> Result<()> {
    let start = Instant::now();
    while !is_done()? {
        ensure!(start.elapsed() < TIMEOUT, "timed out waiting for {subject}");
        sleep(interval);
    }
    Ok(())
}
