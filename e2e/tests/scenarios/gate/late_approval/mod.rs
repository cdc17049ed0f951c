//! Approvals that arrive after the plan's credentials have expired, or after its destination has changed.
//!
//! The tests in `eks` and `vault` use real providers and servers. The others guard the same promises with `kiln`.

mod destinations;
mod eks;
mod noise;
mod renewal;
mod reviews;
pub(crate) mod vault;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, condition};
use serde_json::{Value, json};

use crate::{kiln::PROVIDERS, team::User};

/// The default `kiln` provider takes its host and password from a data source.
pub(crate) const LOGIN: &str = r#"
provider "kiln" { alias = "authority" }
data "kiln_login" "main" {
  provider = kiln.authority
  name     = "main"
}
provider "kiln" {
  host     = data.kiln_login.main.host
  username = data.kiln_login.main.username
  password = data.kiln_login.main.password
}
"#;
/// Every password of `kiln_login` starts with this text.
pub(crate) const PASSWORDS: &str = "issued.";

const ACCOUNT: &str = "terraform";

/// A namespace with an operator. The operator is the first field, so that it stops first.
struct Site {
    operator: Operator,
    namespace: Namespace,
}

impl Site {
    fn start(prefix: &str, values: &[String]) -> Result<Self> {
        Self::start_in(Namespace::with_values(&Bench::open()?, prefix, values)?)
    }

    fn start_in(namespace: Namespace) -> Result<Self> {
        let operator = Operator::start(&namespace, &[])?;
        Ok(Self { operator, namespace })
    }

    /// Creates or updates a Workspace under `Manual` that can use `kiln`. `spec` has further fields, and further `env`.
    fn put(&self, name: &str, module: &str, mut spec: Value) -> Result<()> {
        let mut env = vec![json!({"name": "KILN_DIR", "value": self.namespace.world.path()})];
        env.extend(spec["env"].as_array().cloned().unwrap_or_default());
        spec["env"] = env.into();
        self.put_files(name, json!({"main.tf": format!("{PROVIDERS}{module}")}), spec)
    }

    fn put_files(&self, name: &str, files: Value, mut spec: Value) -> Result<()> {
        spec["source"] = json!({"inline": {"files": files}});
        spec["retryInterval"] = json!("2s");
        self.namespace.apply_workspace(name, &spec)
    }

    fn put_secret(&self, name: &str, data: Value) -> Result<()> {
        let secret =
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
        self.namespace.apply(&secret.to_string())
    }

    /// Approves a plan, and waits until it is applied.
    fn apply(&self, name: &str, digest: &str) -> Result<()> {
        self.namespace.approve(name, digest)?;
        self.wait_applied(name, digest)
    }

    fn wait_applied(&self, name: &str, digest: &str) -> Result<()> {
        self.namespace
            .wait(name, &format!("{digest} is applied"), |workspace| {
                let is_ready = condition(workspace, "Ready")? == "True";
                (is_ready && workspace["status"]["lastAppliedPlan"] == digest).then_some(())
            })
    }

    /// Deletes a Workspace, and returns the digest of its destroy.
    fn delete(&self, name: &str, applied: &str) -> Result<String> {
        self.namespace
            .kubectl(&["delete", "workspace", name, "--wait=false"])?;
        self.namespace.pending(name, applied)
    }

    /// Requests a plan, and returns the digest of the latest plan after it.
    fn plan_again(&self, name: &str, token: &str) -> Result<String> {
        self.namespace.request(name, token)?;
        self.namespace.wait(name, "the request is handled", |workspace| {
            let status = &workspace["status"];
            (status["lastHandledReconcileAt"] == token)
                .then(|| status["plan"]["digest"].as_str().map(str::to_owned))?
        })
    }

    /// Fails unless the latest plan has a warning with this text or, if the text is empty, no warning.
    fn assert_warning(&self, name: &str, text: &str) -> Result<()> {
        let warnings = self.namespace.workspace(name)?["status"]["plan"]["warnings"].take();
        let is_found = warnings
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str)
            .any(|warning| warning.contains(text));
        ensure!(
            is_found != text.is_empty(),
            "{name}: expected {text:?}, but the warnings are {warnings:#}"
        );
        Ok(())
    }

    /// The output of `kubectl ashlar plan`.
    fn review(&self, name: &str) -> Result<String> {
        let binding = [
            "create",
            "rolebinding",
            name,
            "--clusterrole=cluster-admin",
            "--user=reviewer",
        ];
        if self.namespace.get("rolebinding", name)?.is_none() {
            self.namespace.kubectl(&binding)?;
        }
        User::new(&self.namespace, "reviewer").plugin(&format!("plan {name}"))
    }

    fn assert_unpublished(&self, is_secret: impl Fn(&str) -> bool) -> Result<()> {
        assert_unpublished(&self.namespace, &self.operator, is_secret)
    }
}

fn from_secret(name: &str, secret: &str, key: &str) -> Value {
    json!({"name": name, "valueFrom": {"secretKeyRef": {"name": secret, "key": key}}})
}

fn is_running(workspace: &Value) -> bool {
    workspace["status"]["run"]["phase"]
        .as_str()
        .is_some_and(|phase| phase != "Ended")
}

/// Makes the next drift check due, and returns the digest of the latest plan after it.
pub(crate) fn run_check(namespace: &Namespace, name: &str) -> Result<String> {
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces/{name}/status",
        namespace.name
    );
    let past = "2000-01-01T00:00:00Z";
    let is_scheduled =
        |workspace: &Value| workspace["status"]["nextRunAt"].is_string() && !is_running(workspace);
    // A check that belongs to a group can keep its next time.
    let times = |workspace: &Value| {
        ["nextRunAt", "lastFullRefreshAt"].map(|field| workspace["status"][field].clone())
    };
    let before = namespace.wait(name, "a check is scheduled", |workspace| {
        is_scheduled(workspace).then(|| times(workspace))
    })?;
    // Both times have a resolution of one second.
    std::thread::sleep(Duration::from_secs(1));
    namespace
        .api()
        .patch(&path, &json!({"status": {"nextRunAt": past}}))?;

    let status = namespace.wait(name, "the check has ended", |workspace| {
        let next = &workspace["status"]["nextRunAt"];
        (is_scheduled(workspace) && *next != past && times(workspace) != before)
            .then(|| workspace["status"].clone())
    })?;
    ensure!(status["lastFailure"].is_null(), "the check failed: {status:#}");
    Ok(status["plan"]["digest"]
        .as_str()
        .context("there is no plan")?
        .to_owned())
}

/// Searches the objects that are readable without access to Secrets, and the operator's log.
pub(crate) fn assert_unpublished(
    namespace: &Namespace,
    operator: &Operator,
    is_secret: impl Fn(&str) -> bool,
) -> Result<()> {
    let objects = namespace.kubectl(&[
        "get",
        "workspaces,plans,runs,pullrequests,events,configmaps",
        "--output=json",
    ])?;
    let log = std::fs::read_to_string(operator.log())?;
    for line in objects.lines().chain(log.lines()) {
        ensure!(!is_secret(line), "a secret was published: {line:.2000}");
    }
    Ok(())
}

/// Creates [`ACCOUNT`], which may do anything.
fn create_account(namespace: &Namespace) -> Result<()> {
    let subject = format!("--serviceaccount={}:{ACCOUNT}", namespace.name);
    namespace.kubectl(&["create", "serviceaccount", ACCOUNT])?;
    namespace.kubectl(&[
        "annotate",
        "serviceaccount",
        ACCOUNT,
        "ashlar.dev/allow-workspaces=true",
    ])?;
    namespace.kubectl(&[
        "create",
        "clusterrolebinding",
        &namespace.name,
        "--clusterrole=cluster-admin",
        &subject,
    ])?;
    Ok(())
}

/// The code block of the guide that starts with a comment with this file name.
fn example(file: &str) -> Result<&'static str> {
    let mut blocks = include_str!("../../../../../docs/short-lived-credentials.md").split("```");
    let found = blocks.find_map(|block| {
        block
            .split_once('\n')
            .filter(|(_, text)| text.starts_with(&format!("# {file}\n")))
    });
    Ok(found.with_context(|| format!("the guide has no {file}"))?.1)
}
