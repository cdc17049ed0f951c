//! Sets up a namespace as `docs/production.md` does, so that tests for the default values also run under the production values.
//!
//! The guide lists what a reader of the other guides must do differently. This module does those things for a test: it adds the
//! ServiceAccount and the encryption key to each Workspace, and gives the approvals that only the production values require.

use std::{
    fs,
    os::unix::process::CommandExt,
    sync::mpsc::{self, RecvTimeoutError, Sender},
    thread::{self, JoinHandle},
    time::Duration,
};

use anyhow::{Context, Result};
use ashlar_testkit::{cluster::Api, layout, process};
use serde_json::{Value, json};

use crate::{Bench, Reader, eventually};

/// The Secret with the key that encrypts the states.
const KEY_SECRET: &str = "state-keys";
const POLL: Duration = Duration::from_secs(1);
const ADMISSION: &str = "/apis/admissionregistration.k8s.io/v1beta1";
/// The endings of the names of the chart's PlanPolicies, as a message names their rules.
const CHART_POLICIES: [&str; 2] = ["-two-person/", "-confirm-destroys/"];

/// Runs the guide's `onboard` command with `more` options, and creates the encryption key. `role_prefix` is that of the
/// chart's ClusterRoles.
pub fn onboard(bench: &Bench, namespace: &str, role_prefix: &str, more: &[&str]) -> Result<()> {
    let manifests = onboard_manifests(bench, namespace, role_prefix, more)?;
    bench.kubectl_with(&["create", "--validate=false", "--filename=-"], &manifests)?;

    let key = json!({"metadata": {"name": KEY_SECRET}, "stringData": {"first": "test-only".repeat(4)}});
    Api::of(&bench.kubeconfig).post(&format!("/api/v1/namespaces/{namespace}/secrets"), &key)
}

/// The output of the guide's `onboard` command with `more` options, without the outputs Secret of the guide's Workspace.
pub fn onboard_manifests(bench: &Bench, namespace: &str, role_prefix: &str, more: &[&str]) -> Result<String> {
    let page = fs::read_to_string(layout::root().join("docs/production.md"))?;
    let (_, rest) = page
        .split_once("kubectl ashlar onboard team-a-infra --create-namespace")
        .context("the guide has no such command")?;
    let options = rest.split_whitespace().take_while(|word| *word != "|");

    let mut command = bench.cli();
    command
        .arg0("kubectl-ashlar")
        .args(["onboard", namespace, "--role-prefix", role_prefix])
        .args(options.filter(|word| *word != "\\" && !word.starts_with("--output-secret=")))
        .args(more);
    process::output(&mut command)
}

/// The options with which kubectl acts as the [`developer`].
pub(crate) const AS_DEVELOPER: [&str; 2] = ["--as=erin", "--as-group=developers"];

/// The client of a member of the guide's group `developers`, who has only the editor role.
pub(crate) fn developer(admin: &Api) -> Api {
    admin.impersonate("erin", &["developers"])
}

/// Completes the Workspaces of a namespace and approves their plans, until it is dropped.
pub struct Colleagues {
    stop: Sender<()>,
    thread: Option<JoinHandle<()>>,
}

impl Colleagues {
    /// Call [`onboard`] first.
    pub fn start(bench: &Bench, namespace: &str) -> Result<Self> {
        let admin = Api::of(&bench.kubeconfig);
        complete_workspaces(&admin, namespace)?;

        let (stop, stopped) = mpsc::channel();
        let namespace = namespace.to_owned();
        let thread = thread::spawn(move || {
            while stopped.recv_timeout(POLL) == Err(RecvTimeoutError::Timeout) {
                // A test that needs the approval times out with the Workspace's status.
                let _ = approve_plans(&admin, &namespace);
            }
        });
        Ok(Self {
            stop,
            thread: Some(thread),
        })
    }
}

impl Drop for Colleagues {
    fn drop(&mut self) {
        let _ = self.stop.send(());
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

/// Lets the API server add the guide's ServiceAccount and key to each Workspace that has none.
fn complete_workspaces(admin: &Api, namespace: &str) -> Result<()> {
    let name = format!("complete-{namespace}");
    let defaults = format!(
        "Object{{spec: Object.spec{{
            serviceAccountName: object.spec.?serviceAccountName.orValue('terraform'),
            state: Object.spec.state{{encryption: Object.spec.state.encryption{{
                secretRef: Object.spec.state.encryption.secretRef{{name: '{KEY_SECRET}'}},
                activeKey: object.spec.?state.?encryption.?activeKey.orValue('first')
            }}}}
        }}}}"
    );
    let rule = json!({"apiGroups": ["ashlar.dev"], "apiVersions": ["*"], "resources": ["workspaces"], "operations": ["CREATE"]});
    let policy = json!({
        "reinvocationPolicy": "Never",
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "resourceRules": [rule],
        },
        "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": defaults}}],
    });
    for (resource, spec) in [
        ("mutatingadmissionpolicies", policy),
        ("mutatingadmissionpolicybindings", json!({"policyName": name})),
    ] {
        let object = json!({"metadata": {"name": name}, "spec": spec});
        admin.post(&format!("{ADMISSION}/{resource}"), &object)?;
    }

    let spec = json!({"source": {"inline": {"files": {"main.tf": ""}}}});
    let probe = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "probe"}, "spec": spec});
    let path = format!("{}?dryRun=All", collection(namespace, "workspace")?);
    eventually(
        "a developer's Workspace is completed, and its author is recorded",
        || {
            let Ok(response) = developer(admin).request("POST", &path, &probe.to_string()) else {
                return Ok(false);
            };
            let stored: Value = serde_json::from_reader(response)?;
            let has_author = stored["metadata"]["annotations"]["ashlar.dev/author"].is_string();
            Ok(has_author && stored["spec"]["serviceAccountName"].is_string())
        },
    )
}

/// Approves each plan that the default values would apply, as members of the guide's group `sre`.
fn approve_plans(admin: &Api, namespace: &str) -> Result<()> {
    let workspaces = admin.get(&collection(namespace, "workspace")?)?;
    for workspace in workspaces["items"].as_array().into_iter().flatten() {
        let (Some(missing), Some(digest)) = (
            missing_approvals(workspace),
            workspace["status"]["plan"]["digest"].as_str(),
        ) else {
            continue;
        };

        for approver in ["sam", "toni"].into_iter().take(missing) {
            // The name prevents a second approval before the status shows the first.
            let used = workspace["status"]["lastAppliedPlan"]
                .as_str()
                .unwrap_or_default();
            let name = format!("{approver}-{}-{}", suffix(digest), suffix(used));
            let approval = json!({
                "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanApproval", "metadata": {"name": format!("{name}a")},
                "spec": {"workspace": workspace["metadata"]["name"], "digest": digest, "approver": approver},
            });
            let _ = admin
                .impersonate(approver, &["sre"])
                .post(&collection(namespace, "planapproval")?, &approval);
        }
    }
    Ok(())
}

/// The number of approvals that the plan lacks, if it would need no more of them without the chart's policies.
fn missing_approvals(workspace: &Value) -> Option<usize> {
    let status = &workspace["status"];
    let obstacles = status["obstacles"].as_array()?;
    let of_gate = Vec::from_iter(obstacles.iter().filter(|obstacle| obstacle["effect"] != "Delay"));

    let is_from_chart = |obstacle: &&Value| {
        let message = obstacle["message"].as_str().unwrap_or_default();
        CHART_POLICIES.iter().any(|policy| message.contains(policy))
    };
    // An obstacle without a requirement of its own needs one approval, but stays listed until the whole plan is approved.
    // Without the chart's policies, `approvedPlan` would be that approval.
    let has_approval = workspace["spec"]["approval"]["approvedPlan"] == status["plan"]["digest"]
        || of_gate
            .iter()
            .any(|obstacle| obstacle["approvals"]["present"].as_u64() > Some(0));
    let is_approved = |obstacle: &&Value| {
        has_approval && obstacle["effect"] == "NeedsApproval" && obstacle["approvals"].is_null()
    };
    let is_current = status["observedGeneration"] == workspace["metadata"]["generation"];
    let is_blocked = of_gate
        .iter()
        .any(|obstacle| !is_from_chart(obstacle) && !is_approved(obstacle));
    if !is_current || is_blocked {
        return None;
    }

    let missing = |obstacle: &&Value| {
        let approvals = &obstacle["approvals"];
        Some(
            approvals["required"]
                .as_u64()?
                .saturating_sub(approvals["present"].as_u64()?) as usize,
        )
    };
    of_gate.iter().filter_map(missing).max()
}

fn suffix(digest: &str) -> &str {
    &digest[digest.len().saturating_sub(12)..]
}

fn collection(namespace: &str, kind: &str) -> Result<String> {
    Reader::collection(namespace, kind).with_context(|| format!("the kind {kind} has no collection"))
}
