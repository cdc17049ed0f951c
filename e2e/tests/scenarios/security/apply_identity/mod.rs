//! `spec.applyIdentity` under the production values. The provider logs the ServiceAccount and the key of each call.

mod authors;
mod plan_requests;
mod pods;
mod stacks;

use std::thread::sleep;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, eventually, message, production};
use ashlar_testkit::{release, testbed::kiln::Entry, tools::KubernetesVersion};
use serde_json::{Value, json};

use crate::{
    kiln::with_providers,
    team::{ACTIVATION_DELAY, APP, User},
};

pub(crate) const READER: &str = "terraform";
pub(crate) const WRITER: &str = "terraform-apply";
const WRITE_KEY: &str = "write-key-0";
/// The Secret with the write key, and an ordinary one from which the apply inherits a setting.
const KEY_SECRET: &str = "write-key";
const INHERITED_SECRET: &str = "settings";

/// Alice edits, and the others approve.
struct Site {
    operator: Operator,
    namespace: Namespace,
}

impl Site {
    /// Returns `None` if this Kubernetes version cannot record authors.
    fn start(prefix: &str, values: &[&str]) -> Result<Option<Self>> {
        let Some(namespace) = install(prefix, values)? else {
            return Ok(None);
        };
        let operator = Operator::start(&namespace, &[])?;
        onboard(&namespace)?;
        Ok(Some(Self { operator, namespace }))
    }

    /// Runs kubectl or its plugin as Alice, who has only the editor role.
    fn edit(&self, line: &str, input: &str) -> Result<String> {
        User::new(&self.namespace, "alice").kubectl(&format!("{line} --as-group=developers"), input)
    }

    /// Creates or updates a Workspace. The fields of `overrides` replace those of [`spec`].
    fn write(&self, name: &str, module: &str, overrides: Value) -> Result<()> {
        let mut spec = spec(&self.namespace);
        spec["source"] = json!({"inline": {"files": {"main.tf": with_providers(module)}}});
        for (field, value) in overrides.as_object().into_iter().flatten() {
            spec[field] = value.clone();
        }
        if let Some(fields) = spec.as_object_mut() {
            fields.retain(|_, value| !value.is_null());
        }

        let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec});
        let line = "apply --server-side --force-conflicts --validate=false -f -";
        self.edit(line, &manifest.to_string()).map(drop)
    }

    /// Waits until a plan other than `previous` is pending, and returns its digest.
    fn pending(&self, previous: &str) -> Result<String> {
        self.namespace.pending(APP, previous)
    }

    fn approve_as(&self, user: &str, digest: &str) -> Result<()> {
        let approval = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanApproval", "metadata": {"generateName": "approval-"},
            "spec": {"workspace": APP, "digest": digest, "approver": user},
        });
        let path = format!(
            "/apis/ashlar.dev/v1alpha1/namespaces/{}/planapprovals",
            self.namespace.name
        );
        self.namespace
            .api()
            .impersonate(user, &["sre"])
            .post(&path, &approval)
    }

    /// Gives the two approvals that a plan needs if one of its authors is unknown.
    fn approve(&self, digest: &str) -> Result<()> {
        ["bob", "carol"]
            .iter()
            .try_for_each(|user| self.approve_as(user, digest))
    }

    fn wait_applied(&self, digest: &str) -> Result<()> {
        self.namespace.wait(APP, "the plan is applied", |workspace| {
            let is_ready = condition(workspace, "Ready").as_deref() == Some("True");
            (is_ready && workspace["status"]["lastAppliedPlan"] == digest).then_some(())
        })
    }

    /// Approves and applies the plan that follows `previous`, and returns its digest.
    fn apply_next(&self, previous: &str) -> Result<String> {
        let digest = self.pending(previous)?;
        self.approve(&digest)?;
        self.wait_applied(&digest).map(|()| digest)
    }

    /// Waits until the message of `Ready` contains `text`, and returns that message.
    fn wait_message(&self, name: &str, text: &str) -> Result<String> {
        self.namespace.wait(name, text, |workspace| {
            let found = condition(workspace, "Ready").map(|_| message(workspace, "Ready"))?;
            found.contains(text).then(|| found.to_owned())
        })
    }

    fn set_secret(&self, name: &str, value: &str) -> Result<()> {
        let path = format!("/api/v1/namespaces/{}/secrets/{name}", self.namespace.name);
        self.namespace
            .api()
            .patch(&path, &json!({"stringData": {"value": value}}))
    }

    /// The provider's calls that had the apply account or a write key.
    fn privileged_calls(&self) -> Result<Vec<Entry>> {
        let mut calls = self.namespace.world.log()?;
        calls.retain(|call| {
            call.event == "start" && (call.account == WRITER || call.access_key.starts_with("write"))
        });
        Ok(calls)
    }

    /// Each create, update and delete, with its account and key.
    fn changes(&self) -> Result<Vec<String>> {
        let calls = self.namespace.world.log()?.into_iter();
        let changes = calls.filter(|call| call.event == "start" && call.is_change());
        Ok(changes
            .map(|call| {
                format!(
                    "{} {} as {} with {}",
                    call.op, call.key, call.account, call.access_key
                )
            })
            .collect())
    }
}

/// Installs the chart with the production values. Returns `None` if this Kubernetes version cannot record authors.
pub(crate) fn install(prefix: &str, values: &[&str]) -> Result<Option<Namespace>> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(None);
    }
    let mut all = release::production_values()?;
    all.extend(values.iter().map(|value| (*value).to_owned()));
    Namespace::with_values(&Bench::open()?, prefix, &all).map(Some)
}

/// Creates the accounts and Secrets for [`spec`], and waits until the admission policies are in effect.
pub(crate) fn onboard(namespace: &Namespace) -> Result<()> {
    let options = [
        "--apply-secret",
        KEY_SECRET,
        "--secret",
        INHERITED_SECRET,
        "--secret=git",
    ];
    let name = &namespace.name;
    production::onboard(&namespace.bench, name, &format!("ashlar-{name}"), &options)?;
    for (secret, value) in [(KEY_SECRET, WRITE_KEY), (INHERITED_SECRET, "inherited-0")] {
        let object = json!({"metadata": {"name": secret}, "stringData": {"value": value}});
        namespace
            .api()
            .post(&format!("/api/v1/namespaces/{name}/secrets"), &object)?;
    }

    let mut probe =
        json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "probe"}});
    probe["spec"] = spec(namespace);
    probe["spec"]["source"] = json!({"inline": {"files": {"main.tf": ""}}});
    let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{name}/workspaces?dryRun=All");
    let alice = namespace.api().impersonate("alice", &["developers"]);
    eventually("authors are recorded", || {
        let Ok(response) = alice.request("POST", &path, &probe.to_string()) else {
            return Ok(false);
        };
        let stored: Value = serde_json::from_reader(response)?;
        Ok(stored["metadata"]["annotations"]["ashlar.dev/author"].is_string())
    })?;
    sleep(ACTIVATION_DELAY);
    Ok(())
}

/// A spec without a source. Under the default values, it would be applied without an approval.
pub(crate) fn spec(namespace: &Namespace) -> Value {
    json!({
        "serviceAccountName": READER,
        "env": [
            {"name": "KILN_DIR", "value": namespace.world.path()},
            {"name": "KILN_ACCESS_KEY", "value": "read-key"},
            from_secret("GLAZE_COLOUR", INHERITED_SECRET),
        ],
        "credentialFiles": [{"name": "token", "env": "KILN_TOKEN_FILE", "serviceAccountToken": {"audience": "kiln"}}],
        "applyIdentity": {"serviceAccountName": WRITER, "env": [from_secret("KILN_ACCESS_KEY", KEY_SECRET)]},
        "state": {"encryption": {"secretRef": {"name": "state-keys"}, "activeKey": "first"}},
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
        "retryInterval": "1s",
    })
}

fn from_secret(variable: &str, secret: &str) -> Value {
    json!({"name": variable, "valueFrom": {"secretKeyRef": {"name": secret, "key": "value"}}})
}

/// A data source whose `result.value` is the output of a shell command.
fn external(name: &str, command: &str) -> String {
    let script = format!("printf '{{\"value\": \"%s\"}}' \"$({command})\"");
    format!(
        "data \"external\" \"{name}\" {{\n  program = [\"sh\", \"-c\", {}]\n}}\n",
        json!(script)
    )
}
