//! A namespace in which each Workspace has a rule of the same name, with a check that the test can observe and pause.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, eventually, reason};
use serde_json::{Value, json};

const POLICIES: &str = "/apis/ashlar.dev/v1alpha1/planpolicies";
/// A script that matches a plan with a public ACL.
pub(super) const SCAN: &str = "! grep -o public-read /ashlar/plan.json";

pub(super) struct Fixture {
    pub(super) namespace: Namespace,
}

impl Fixture {
    pub(super) fn new(prefix: &str, values: &[&str]) -> Result<Self> {
        let values = Vec::from_iter(values.iter().map(|value| (*value).to_owned()));
        Ok(Self {
            namespace: Namespace::with_checks(&Bench::open()?, prefix, &values)?,
        })
    }

    /// A rule for the Workspace `name`. `check` has any other fields of the check.
    pub(super) fn rule(&self, name: &str, effect: &str, script: &str, mut check: Value) -> Value {
        let prelude =
            "cp -f /ashlar/plan.json $0.json; echo >> $0.starts; while test -e $0.pause; do sleep 0.1; done";
        check["command"] = json!(["sh", "-c", format!("{prelude}; {script}"), self.file(name, "")]);
        if check["image"].is_null() {
            check["image"] = json!("scanner.test/shell");
        }
        json!({"name": name, "effect": effect, "expression": format!("workspace.name == '{name}'"), "check": check})
    }

    /// Creates the PlanPolicy, and starts an operator.
    pub(super) fn start(&self, rules: &[Value]) -> Result<Operator> {
        let name = &self.namespace.name;
        let policy = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": name},
            "spec": {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": name}}, "rules": rules},
        });
        self.namespace.api().post(POLICIES, &policy)?;
        Operator::start(&self.namespace, &[])
    }

    /// Creates a Workspace under `Auto`, whose one resource has the expression `acl`. `overrides` are fields of the spec.
    pub(super) fn create(&self, name: &str, acl: &str, overrides: Value) -> Result<()> {
        let mut spec = json!({"source": bucket(acl), "approval": {"policy": "Auto"}});
        for (field, value) in overrides.as_object().into_iter().flatten() {
            spec[field] = value.clone();
        }
        self.namespace
            .api()
            .create_workspace(&self.namespace.name, name, &spec)
    }

    pub(super) fn edit(&self, name: &str, acl: &str) -> Result<()> {
        self.namespace
            .patch(name, &json!({"spec": {"source": bucket(acl)}}))
    }

    pub(super) fn patch_status(&self, name: &str, status: Value) -> Result<()> {
        let path = format!(
            "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces/{name}/status",
            self.namespace.name
        );
        self.namespace.api().patch(&path, &json!({"status": status}))
    }

    pub(super) fn file(&self, name: &str, extension: &str) -> PathBuf {
        self.namespace.world.path().join(name).with_extension(extension)
    }

    /// Makes the checks of a Workspace wait before their script, until [`Self::resume`].
    pub(super) fn pause(&self, name: &str) -> Result<()> {
        Ok(fs::write(self.file(name, "pause"), "")?)
    }

    pub(super) fn resume(&self, name: &str) -> Result<()> {
        Ok(fs::remove_file(self.file(name, "pause"))?)
    }

    /// The number of times that the tool has started.
    pub(super) fn starts(&self, name: &str) -> usize {
        fs::read(self.file(name, "starts")).unwrap_or_default().len()
    }

    pub(super) fn wait_starts(&self, name: &str, count: usize) -> Result<()> {
        self.namespace
            .wait(name, &format!("check {count} of {name} starts"), |_| {
                (self.starts(name) >= count).then_some(())
            })
    }

    /// Waits until the check has this phase, and `Ready` or `AwaitingApproval` has this reason. Returns the result.
    pub(super) fn wait(&self, name: &str, phase: &str, wanted: &str) -> Result<Value> {
        self.namespace
            .wait(name, &format!("{name} is {phase} and {wanted}"), |workspace| {
                let result = &workspace["status"]["checks"][0];
                let has_reason = ["Ready", "AwaitingApproval"]
                    .iter()
                    .any(|kind| reason(workspace, kind).as_deref() == Some(wanted));
                let is_current =
                    workspace["status"]["observedGeneration"] == workspace["metadata"]["generation"];
                (is_current && has_reason && result["phase"] == phase).then(|| result.clone())
            })
    }

    /// Like [`Self::wait`], and fails if the Workspace has ever started an apply.
    pub(super) fn wait_held(&self, name: &str, phase: &str, wanted: &str) -> Result<Value> {
        let result = self.wait(name, phase, wanted)?;
        let runs = list(&self.namespace, "apis/ashlar.dev/v1alpha1", "runs")?;
        let is_apply = |run: &Value| run["spec"]["type"] == "Apply" && run["spec"]["workspace"] == name;
        ensure!(!runs.iter().any(is_apply), "{name} was applied: {result:#}");
        Ok(result)
    }

    /// The published output of a result.
    pub(super) fn output(&self, result: &Value) -> Result<String> {
        let plan = self.namespace.get("plans", text(&result["output"]["name"]))?;
        Ok(text(&plan.with_context(|| format!("no output: {result:#}"))?["spec"]["text"]).to_owned())
    }

    /// The `jobs`, `pods` or `secrets` of the current attempts.
    pub(super) fn attempts(&self, resource: &str) -> Result<Vec<Value>> {
        let group = if resource == "jobs" {
            "apis/batch/v1"
        } else {
            "api/v1"
        };
        list(
            self.namespace.checks()?,
            group,
            &format!("{resource}?labelSelector=app.kubernetes.io/component%3Dcheck"),
        )
    }

    pub(super) fn wait_cleaned_up(&self) -> Result<()> {
        ["jobs", "pods", "secrets"].iter().try_for_each(|resource| {
            eventually(&format!("the {resource} of the checks are deleted"), || {
                Ok(self.attempts(resource)?.is_empty())
            })
        })
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        // Every other operator watches the policy.
        let _ = self
            .namespace
            .api()
            .delete(&format!("{POLICIES}/{}", self.namespace.name));
    }
}

fn bucket(acl: &str) -> Value {
    source(&format!(
        "resource \"terraform_data\" \"bucket\" {{ input = {{ acl = {acl} }} }}"
    ))
}

pub(super) fn source(module: &str) -> Value {
    json!({"inline": {"files": {"main.tf": module}}})
}

pub(super) fn list(namespace: &Namespace, group: &str, resource: &str) -> Result<Vec<Value>> {
    let mut list = namespace
        .api()
        .get(&format!("/{group}/namespaces/{}/{resource}", namespace.name))?;
    Ok(serde_json::from_value(list["items"].take())?)
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
