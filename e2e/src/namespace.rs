//! A namespace for one test, with helpers that write objects, read them and wait for them.

use std::{
    path::Path,
    thread::sleep,
    time::{Duration, Instant, SystemTime},
};

use anyhow::{Context, Result, bail};
use ashlar_testkit::{
    cluster::{Api, quota},
    release::{Release, production_values},
};
use rustix::process::Signal;
use serde_json::Value;

use crate::{
    Bench, JobRunner, World, apply, chart,
    production::{self, Colleagues},
    reader::Reader,
};

/// How long a scenario waits for one result, on a slow and busy machine.
const TIMEOUT: Duration = Duration::from_secs(180);

/// The options with which `onboard` lets the core scenarios use their Secrets under the production values.
const SCENARIO_SECRETS: [&str; 5] = [
    "--secret=git",
    "--secret=login",
    "--secret=s",
    "--secret=shared",
    "--output-secret=demo:demo-outputs",
];

/// Sleeps between two polls of a wait that times out at `end`. A poll may start kubectl, so long waits poll less often.
fn pause(end: Instant) {
    let waited = TIMEOUT.saturating_sub(end.saturating_duration_since(Instant::now()));
    sleep((waited / 5).clamp(Duration::from_millis(400), Duration::from_millis(1500)));
}

/// The namespace of one scenario. It remains until the control plane is removed.
pub struct Namespace {
    /// The control plane and the programs.
    pub bench: Bench,
    /// Its name.
    pub name: String,
    /// The objects that the test provider manages.
    pub world: World,
    jobs: Option<JobRunner>,
    checks: Option<Box<Namespace>>,
    reader: Reader,
    /// Set under the production values.
    colleagues: Option<Colleagues>,
    /// The API paths of the chart's cluster-scoped objects.
    cluster_objects: Vec<String>,
}

impl Namespace {
    /// Creates a namespace whose name starts with `prefix`, and installs the chart in it.
    pub fn new(bench: &Bench, prefix: &str) -> Result<Self> {
        Self::with_values(bench, prefix, &[])
    }

    /// Creates a namespace for a release in another one to watch.
    pub fn without_release(bench: &Bench, prefix: &str) -> Result<Self> {
        let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH)?;
        let name = format!("{prefix}-{}-{}", std::process::id(), since.subsec_nanos());
        let reader = Reader::new(&bench.kubeconfig);
        let manifest =
            serde_json::json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}});
        reader.api().post("/api/v1/namespaces", &manifest)?;
        if bench.is_strict() {
            quota::install(reader.api(), &name)?;
        }

        Ok(Self {
            bench: bench.clone(),
            name,
            world: World::new()?,
            jobs: None,
            checks: None,
            reader,
            colleagues: None,
            cluster_objects: Vec::new(),
        })
    }

    /// Like [`Self::new`], with chart values (`name=value`) that override the usual ones.
    pub fn with_values(bench: &Bench, prefix: &str, more: &[String]) -> Result<Self> {
        Self::without_release(bench, prefix)?.with_chart(more)
    }

    /// Installs the chart in a namespace that has no release.
    pub fn with_chart(mut self, more: &[String]) -> Result<Self> {
        let list = |name: &str, path: &Path| format!("{name}={{{}}}", path.display());
        // Scenarios run concurrently, so each operator watches only its own namespace.
        let values = [
            "protectNamespaces=false,rbac.aggregate=false".to_owned(),
            format!("watchNamespaces={{{}}}", self.name),
            "log.filter=info\\,ashlar_controller=debug".to_owned(),
            // Sources of the tests are served on loopback.
            "sources.permittedNetworks={127.0.0.0/8,::1/128}".to_owned(),
            list("providerMirrors", &self.bench.mirror),
            list("writableFolders", self.world.path()),
        ];
        let as_jobs = std::env::var_os("ASHLAR_E2E_JOBS")
            .map(|_| "jobs.mode=default,jobs.shareProviderSecret=true".to_owned());
        let is_production = std::env::var_os("ASHLAR_E2E_PRODUCTION").is_some();
        let production = is_production
            .then(production_values)
            .transpose()?
            .unwrap_or_default();
        let values = [&values, as_jobs.as_slice(), &production, more].concat();
        if values.iter().any(|value| value.starts_with("jobs.mode=")) {
            self.jobs = Some(JobRunner::start(
                &self.bench.ashlar,
                &self.bench.kubeconfig,
                &self.name,
            )?);
        }

        let world = self.world.path().to_string_lossy();
        let mut unique = vec![&*world];
        unique.extend(self.checks.as_ref().map(|checks| checks.name.as_str()));
        self.cluster_objects =
            chart::install(&self.bench, &self.name, &values, &unique).context("cannot install the chart")?;

        if is_production {
            let role_prefix = format!("ashlar-{}", self.name);
            production::onboard(&self.bench, &self.name, &role_prefix, &SCENARIO_SECRETS)?;
            self.colleagues = Some(Colleagues::start(&self.bench, &self.name)?);
        }
        Ok(self)
    }

    /// Like [`Self::with_values`], with a second namespace in which the Pods of checks run. It enforces Pod Security `restricted`.
    pub fn with_checks(bench: &Bench, prefix: &str, more: &[String]) -> Result<Self> {
        let mut checks = Self::without_release(bench, "checks")?;
        let labels =
            serde_json::json!({"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "restricted"}}});
        checks
            .api()
            .patch(&format!("/api/v1/namespaces/{}", checks.name), &labels)?;
        checks.jobs = Some(JobRunner::start(&bench.ashlar, &bench.kubeconfig, &checks.name)?);
        let mut values = more.to_vec();
        values.push(format!("checks.namespace={}", checks.name));
        let mut namespace = Self::without_release(bench, prefix)?;
        namespace.checks = Some(Box::new(checks));
        namespace.with_chart(&values)
    }

    /// The namespace for checks and their files.
    pub fn checks(&self) -> Result<&Self> {
        self.checks
            .as_deref()
            .context("checks are disabled: use `Namespace::with_checks`")
    }

    /// Sends a signal to the process of every running Job, as a node would.
    pub fn signal_jobs(&self, signal: Signal) {
        self.jobs.iter().for_each(|jobs| jobs.signal(signal));
    }

    /// The chart's release in this namespace.
    pub fn release(&self) -> Release {
        Release {
            helm: self.bench.helm.clone(),
            kubeconfig: self.bench.kubeconfig.clone(),
            namespace: self.name.clone(),
        }
    }

    /// An administrator's client, which is much cheaper than kubectl.
    pub fn api(&self) -> &Api {
        self.reader.api()
    }

    /// Runs kubectl in the namespace.
    pub fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        let mut all = vec!["--namespace", &self.name];
        all.extend(arguments);
        self.bench.kubectl(&all)
    }

    /// Whether the chart has the production values.
    pub fn is_production(&self) -> bool {
        self.colleagues.is_some()
    }

    /// The client that writes Workspaces. Under the production values, it has only the editor role.
    pub fn editor(&self) -> Api {
        match self.colleagues {
            Some(_) => production::developer(self.api()),
            None => self.api().clone(),
        }
    }

    /// Applies a manifest.
    pub fn apply(&self, manifest: &str) -> Result<()> {
        let is_workspace = ["kind: Workspace", r#""kind":"Workspace""#]
            .iter()
            .any(|text| manifest.contains(text));
        let is_by_developer = is_workspace && self.is_production();
        let writer = Reader::with_api(if is_workspace {
            self.editor()
        } else {
            self.api().clone()
        });
        if apply::without_kubectl(&writer, &self.name, manifest).is_some() {
            return Ok(());
        }

        // Parsing the OpenAPI description for a patch doubles kubectl's CPU time.
        let arguments = [
            "--namespace",
            &self.name,
            "apply",
            "--openapi-patch=false",
            "-f",
            "-",
        ];
        let user = if is_by_developer {
            &production::AS_DEVELOPER[..]
        } else {
            &[]
        };
        self.bench
            .kubectl_with(&[&arguments, user].concat(), manifest)
            .map(drop)
    }

    /// Applies several objects with one command.
    ///
    /// For a `List`, kubectl would download the OpenAPI v2 document, which a busy API server cannot build within kubectl's timeout.
    pub fn apply_all(&self, objects: impl IntoIterator<Item = Value>) -> Result<()> {
        self.apply(&String::from_iter(
            objects.into_iter().map(|object| format!("{object}\n")),
        ))
    }

    /// Reads an object, if it exists.
    pub fn get(&self, kind: &str, name: &str) -> Result<Option<Value>> {
        if let Some(collection) = Reader::collection(&self.name, kind) {
            return self.reader.get(&collection, name);
        }
        let text = self.kubectl(&["get", kind, name, "--ignore-not-found", "-o", "json"])?;
        if text.trim().is_empty() {
            Ok(None)
        } else {
            Ok(Some(serde_json::from_str(&text)?))
        }
    }

    /// Lists the objects of a kind that has a [`Reader::collection`].
    pub fn list(&self, kind: &str) -> Result<Vec<Value>> {
        let collection = Reader::collection(&self.name, kind)
            .with_context(|| format!("cannot list {kind}: add it to `Reader::collection`"))?;
        self.reader.list(&collection)
    }

    /// Reads a Workspace, which must exist.
    pub fn workspace(&self, name: &str) -> Result<Value> {
        self.get("workspaces.ashlar.dev", name)?
            .with_context(|| format!("Workspace {name} does not exist"))
    }

    /// Changes a Workspace by a merge patch.
    pub fn patch(&self, name: &str, patch: &Value) -> Result<()> {
        self.editor().patch_workspace(&self.name, name, patch)
    }

    /// Approves the plan with this digest.
    pub fn approve(&self, name: &str, digest: &str) -> Result<()> {
        self.patch(
            name,
            &serde_json::json!({ "spec": { "approval": { "approvedPlan": digest } } }),
        )
    }

    /// Polls a Workspace until `wanted` returns a value. The timeout error has `what` and the last status.
    pub fn wait<T>(&self, name: &str, what: &str, wanted: impl Fn(&Value) -> Option<T>) -> Result<T> {
        let end = Instant::now() + TIMEOUT;
        loop {
            let workspace = self.workspace(name)?;
            if let Some(found) = wanted(&workspace) {
                return Ok(found);
            }
            if Instant::now() > end {
                bail!(
                    "timed out waiting until {what}; the status is {:#}",
                    workspace["status"]
                );
            }
            pause(end);
        }
    }

    /// Waits until a plan other than `old` awaits approval, and returns its digest.
    pub fn pending(&self, name: &str, old: &str) -> Result<String> {
        self.wait(name, "a new plan awaits approval", |workspace| {
            let digest = workspace["status"]["plan"]["digest"].as_str()?;
            let waits = condition(workspace, "AwaitingApproval").as_deref() == Some("True");
            (waits && digest != old).then(|| digest.to_owned())
        })
    }

    /// Requests an immediate plan.
    pub fn request(&self, name: &str, token: &str) -> Result<()> {
        self.patch(
            name,
            &serde_json::json!({ "metadata": { "annotations": { "ashlar.dev/requestedAt": token } } }),
        )
    }

    /// Waits until a Workspace's condition has this status.
    pub fn wait_for(&self, name: &str, kind: &str, status: &str) -> Result<Value> {
        self.wait(name, &format!("{kind} is {status}"), |workspace| {
            (condition(workspace, kind).as_deref() == Some(status)).then(|| workspace.clone())
        })
    }

    /// Waits until Ready has this reason at the current generation.
    pub fn wait_reason(&self, name: &str, wanted: &str) -> Result<Value> {
        self.wait(name, &format!("Ready has the reason {wanted}"), |workspace| {
            let found = condition(workspace, "Ready").and(reason(workspace, "Ready"))?;
            (found == wanted).then(|| workspace.clone())
        })
    }

    /// Creates or updates a Workspace with this spec.
    pub fn apply_workspace(&self, name: &str, spec: &Value) -> Result<()> {
        let manifest = serde_json::json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec,
        });
        self.apply(&manifest.to_string())
    }

    /// Waits until a Workspace is gone.
    pub fn wait_gone(&self, name: &str) -> Result<()> {
        let end = Instant::now() + TIMEOUT;
        while let Some(workspace) = self.get("workspaces.ashlar.dev", name)? {
            if Instant::now() > end {
                bail!(
                    "timed out waiting until {name} is gone; the status is {:#}",
                    workspace["status"]
                );
            }
            pause(end);
        }
        Ok(())
    }
}

impl Drop for Namespace {
    /// Deletes the scenario's cluster-scoped objects, which the API server and later operators would keep processing.
    ///
    /// The namespace is not deleted. No operator is left to remove the finalizers of its Workspaces, so the namespace
    /// controller would list all its resources again every few seconds.
    fn drop(&mut self) {
        let own = ["planpolicies", "clusterproviderconfigs"]
            .map(|resource| format!("/apis/ashlar.dev/v1alpha1/{resource}/{}", self.name));
        for path in self.cluster_objects.iter().chain(&own) {
            // An object that remains only costs time.
            let _ = self.api().delete(path);
        }
    }
}

fn find<'a>(workspace: &'a Value, kind: &str) -> Option<&'a Value> {
    workspace["status"]["conditions"]
        .as_array()?
        .iter()
        .find(|condition| condition["type"] == kind)
}

/// The status of a condition of the object's current generation.
pub fn condition(workspace: &Value, kind: &str) -> Option<String> {
    let found = find(workspace, kind)?;
    let current = found["observedGeneration"] == workspace["metadata"]["generation"];
    current
        .then(|| found["status"].as_str().map(str::to_owned))
        .flatten()
}

/// The reason of a condition.
pub fn reason(workspace: &Value, kind: &str) -> Option<String> {
    find(workspace, kind)?["reason"].as_str().map(str::to_owned)
}

/// The message of a condition; empty if there is no such condition.
pub fn message<'a>(workspace: &'a Value, kind: &str) -> &'a str {
    find(workspace, kind)
        .and_then(|found| found["message"].as_str())
        .unwrap_or_default()
}

/// The value of an output in the status.
pub fn output(workspace: &Value, name: &str) -> Result<Value> {
    let mut outputs = workspace["status"]["outputs"].as_array().into_iter().flatten();
    let value = outputs
        .find(|output| output["name"] == name)
        .and_then(|output| output["value"].as_str());
    Ok(serde_json::from_str(
        value.with_context(|| format!("the status has no output {name}"))?,
    )?)
}

/// Polls until `reached` returns true. `what` describes the expected result for the timeout error.
pub fn eventually(what: &str, reached: impl Fn() -> Result<bool>) -> Result<()> {
    let end = Instant::now() + TIMEOUT;
    while !reached()? {
        if Instant::now() > end {
            bail!("timed out waiting until {what}");
        }
        pause(end);
    }
    Ok(())
}
