//! Plans of local files and manifests, which `kubectl ashlar plan` submits as PlanRequests.

mod access;
mod limits;
mod manifests;
mod parity;
mod terminal;

use std::{fs, os::unix::process::CommandExt, process::Output};

use anyhow::{Context, Result};
use ashlar_e2e::{Namespace, eventually};
use ashlar_testkit::process;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    kiln::with_providers,
    team::{APP, Team, User},
};

/// A directory on the user's machine.
pub(crate) struct Checkout(TempDir);

impl Checkout {
    /// Creates a directory with this root module.
    pub(crate) fn with_module(module: &str) -> Result<Self> {
        let checkout = Self(tempfile::tempdir()?);
        checkout.write("main.tf", with_providers(module))?;
        Ok(checkout)
    }

    /// Returns the full path of the file.
    pub(crate) fn write(&self, name: &str, content: impl AsRef<[u8]>) -> Result<String> {
        let path = self.0.path().join(name);
        fs::create_dir_all(path.parent().context("the file has no directory")?)?;
        fs::write(&path, content)?;
        Ok(path.display().to_string())
    }

    /// The option that uploads the directory.
    pub(crate) fn option(&self) -> String {
        format!("--source-dir={}", self.0.path().display())
    }
}

/// The end of one `kubectl ashlar plan`.
#[derive(Debug)]
pub(crate) struct Printed {
    pub(crate) code: Option<i32>,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl From<Output> for Printed {
    fn from(output: Output) -> Self {
        Self {
            code: output.status.code(),
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }
}

impl Printed {
    /// Checks the exit code, and that the output has each of `texts`.
    #[track_caller]
    pub(crate) fn expect(self, code: i32, texts: &[&str]) -> Self {
        let all = format!("{}\n{}", self.stdout, self.stderr);
        assert_eq!(self.code, Some(code), "{all}");
        for text in texts {
            assert!(all.contains(text), "{text:?} is not in:\n{all}");
        }
        self
    }

    #[track_caller]
    pub(crate) fn expect_no(self, text: &str) -> Self {
        assert!(
            !self.stdout.contains(text) && !self.stderr.contains(text),
            "{text:?} is in {self:#?}"
        );
        self
    }

    pub(crate) fn json(&self) -> Result<Value> {
        serde_json::from_str(&self.stdout).with_context(|| format!("{self:#?}"))
    }
}

/// Runs `kubectl ashlar plan --detailed-exitcode` with these options and this standard input.
pub(crate) fn plan(user: &User<'_>, options: &str, input: &str) -> Result<Printed> {
    let line = format!("ashlar plan --detailed-exitcode {options}");
    Ok(user.output(&line, input)?.into())
}

/// The manifest of a Workspace with an inline module. The fields of `overrides` replace those of its spec.
fn manifest(namespace: &Namespace, name: &str, module: &str, overrides: Value) -> Value {
    let mut spec = json!({
        "source": {"inline": {"files": {"main.tf": with_providers(module)}}},
        "env": [{"name": "KILN_DIR", "value": namespace.world.path()}],
        "approval": {"policy": "Auto"},
    });
    for (field, value) in overrides.as_object().into_iter().flatten() {
        spec[field] = value.clone();
    }
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec})
}

/// Creates the Workspace `app`, waits until it is applied, and returns its manifest.
fn create_app(team: &Team, module: &str, overrides: Value) -> Result<Value> {
    let manifest = manifest(&team.namespace, APP, module, overrides);
    team.namespace.apply(&manifest.to_string())?;
    team.namespace.wait_reason(APP, "Applied")?;
    Ok(manifest)
}

/// Creates a ServiceAccount that can read these Secrets.
fn onboard(namespace: &Namespace, account: &str, secrets: &[&str]) -> Result<()> {
    let name = &namespace.name;
    let mut command = namespace.bench.cli();
    command
        .arg0("kubectl-ashlar")
        .args([
            "onboard",
            name,
            "--role-prefix",
            &format!("ashlar-{name}"),
            "--service-account",
            account,
        ])
        .args(secrets.iter().map(|secret| format!("--secret={secret}")));

    let arguments = ["apply", "--validate=false", "--openapi-patch=false", "-f", "-"];
    namespace
        .bench
        .kubectl_with(&arguments, &process::output(&mut command)?)
        .map(drop)
}

/// Creates the account `planner`, and a ProviderConfig with the key `read-key`.
pub(crate) fn onboard_planner(namespace: &Namespace, config: &str, secrets: &[&str]) -> Result<()> {
    onboard(namespace, "planner", secrets)?;

    let env = json!([{"name": "KILN_DIR", "value": namespace.world.path()}, {"name": "KILN_ACCESS_KEY", "value": "read-key"}]);
    let spec = json!({"provider": "forge.test/studio/kiln", "env": env});
    namespace.apply(&json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "ProviderConfig", "metadata": {"name": config}, "spec": spec}).to_string())
}

/// Creates a PlanRequest without the plugin, as this user.
pub(crate) fn create_request(namespace: &Namespace, user: &str, metadata: Value, spec: Value) -> Result<()> {
    let request = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanRequest", "metadata": metadata, "spec": spec});
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/planrequests",
        namespace.name
    );
    namespace.api().impersonate(user, &[]).post(&path, &request)
}

/// Waits until the request is in this phase, and returns its status.
fn wait_phase(namespace: &Namespace, name: &str, phase: &str) -> Result<Value> {
    let read = || Ok(namespace.get("planrequests", name)?.unwrap_or_default()["status"].take());
    let reached = eventually(&format!("{name} is {phase}"), || {
        read().map(|status| status["phase"] == phase)
    });
    let status: Result<Value> = read();
    reached.with_context(|| format!("{status:#?}"))?;
    status
}

/// Waits until no PlanRequest, and no Job, Secret or diff of one, remains.
pub(crate) fn wait_until_removed(namespace: &Namespace) -> Result<()> {
    eventually("the requests and their objects are gone", || {
        let mut remaining = namespace.list("planrequests")?;
        for kind in ["jobs", "secrets", "plans"] {
            let is_of_request =
                |object: &Value| object["metadata"]["labels"]["ashlar.dev/pull-request-uid"].is_string();
            remaining.extend(namespace.list(kind)?.into_iter().filter(is_of_request));
        }
        Ok(remaining.is_empty())
    })
}

/// A data source whose read can be blocked by its `key`.
pub(crate) fn slow_read(key: &str) -> String {
    format!("data \"kiln_echo\" \"slow\" {{\n  input = \"{key}\"\n}}\n")
}

pub(crate) fn block_reads(namespace: &Namespace) -> Result<()> {
    namespace
        .world
        .faults(&json!([{"op": "read_data", "type": "kiln_echo", "block": true}]))
}
