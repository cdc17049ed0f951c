//! A Workspace in the `default` namespace, driven with kubectl.

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{condition, message, reason};
use serde_json::{Value, json};

use crate::environment::{apply_manifest, kubectl, read, wait_for};

pub(crate) struct Workspace(&'static str);

impl Workspace {
    /// A Workspace that the test creates in another way.
    pub(crate) const fn named(name: &'static str) -> Self {
        Self(name)
    }

    /// Applies the quickstart manifest unchanged.
    pub(crate) fn quickstart() -> Result<Self> {
        kubectl("apply --filename=examples/quickstart/workspace.yaml")?;
        Ok(Self("quickstart"))
    }

    pub(crate) fn create(name: &'static str, spec: &Value) -> Result<Self> {
        let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec});
        apply_manifest(&manifest)?;
        Ok(Self(name))
    }

    pub(crate) fn get(&self) -> Result<Value> {
        read(&format!(
            "/apis/ashlar.dev/v1alpha1/namespaces/default/workspaces/{}",
            self.0
        ))
    }

    /// Waits for a plan that needs approval and returns it.
    pub(crate) fn pending_plan(&self) -> Result<Value> {
        let status = self.wait("a pending plan", |object| is_true(object, "AwaitingApproval"))?;
        Ok(status["plan"].clone())
    }

    pub(crate) fn approve(&self, plan: &Value) -> Result<()> {
        let patch = json!({"spec": {"approval": {"approvedPlan": plan["digest"]}}});
        kubectl(&format!(
            "patch workspace {} --type=merge --patch={patch}",
            self.0
        ))
        .map(drop)
    }

    /// Approves `plan` and waits until that plan is applied and the Workspace is Ready.
    pub(crate) fn apply(&self, plan: &Value) -> Result<()> {
        self.approve(plan)?;
        let status = self.wait("the apply", |object| {
            let superseded =
                is_true(object, "AwaitingApproval") && object["status"]["plan"]["digest"] != plan["digest"];
            superseded || is_true(object, "Ready")
        })?;
        ensure!(
            status["lastAppliedPlan"] == plan["digest"],
            "the approved plan was not applied"
        );
        ensure!(
            status["plan"]["standing"] != "Pending",
            "changes remain after the apply"
        );
        Ok(())
    }

    /// Requests a new plan and returns it.
    pub(crate) fn replan(&self) -> Result<Value> {
        let token = self.get()?["metadata"]["resourceVersion"].clone();
        let token = token.as_str().context("the Workspace has no resourceVersion")?;
        kubectl(&format!(
            "annotate workspace {} --overwrite ashlar.dev/requestedAt={token}",
            self.0
        ))?;
        let status = self.wait("the requested plan", |object| {
            object["status"]["lastHandledReconcileAt"] == token
                && object["status"]["plan"]["standing"] != "Applied"
                && (is_true(object, "Ready") || is_true(object, "AwaitingApproval"))
        })?;
        Ok(status["plan"].clone())
    }

    /// Returns the condition's message.
    pub(crate) fn wait_for_reason(&self, kind: &str, expected: &str) -> Result<String> {
        wait_for(expected, || {
            let object = self.get()?;
            Ok((reason(&object, kind).as_deref() == Some(expected))
                .then(|| message(&object, kind).to_owned()))
        })
    }

    /// Waits until the Workspace is Ready and its replica is current, and returns the status.
    pub(crate) fn wait_until_replicated(&self) -> Result<Value> {
        self.wait("the replica", |object| {
            is_true(object, "Ready") && is_true(object, "Replicated")
        })
    }

    /// The value of a string output.
    pub(crate) fn output(&self, name: &str) -> Result<String> {
        let object = self.get()?;
        let mut outputs = object["status"]["outputs"].as_array().into_iter().flatten();
        let value = outputs
            .find(|output| output["name"] == name)
            .and_then(|output| output["value"].as_str());
        Ok(value
            .with_context(|| format!("output {name} is missing"))?
            .trim_matches('"')
            .to_owned())
    }

    /// Waits until `done` accepts the object and returns its status. A failed run is an error, even if a retry would succeed.
    fn wait(&self, description: &str, done: impl Fn(&Value) -> bool) -> Result<Value> {
        wait_for(description, || {
            let object = self.get()?;
            let status = &object["status"];
            for failure in [&status["lastFailure"], &status["source"]["failure"]] {
                ensure!(failure.is_null(), "a run failed: {}", failure["message"]);
            }
            ensure!(
                !is_true(&object, "Stalled"),
                "the Workspace stalled: {}",
                status["conditions"]
            );
            Ok(done(&object).then(|| status.clone()))
        })
    }
}

fn is_true(object: &Value, kind: &str) -> bool {
    condition(object, kind).as_deref() == Some("True")
}
