//! Records every version of a Workspace, so that a test cannot miss a short-lived status.

use std::{
    cell::{Cell, RefCell},
    fs,
    process::{Child, Command},
};

use anyhow::{Context, Result};
use ashlar_e2e::{Namespace, condition, eventually, reason};
use ashlar_testkit::tools;
use serde_json::Value;
use tempfile::NamedTempFile;

pub(super) struct Watch {
    kubectl: Child,
    events: NamedTempFile,
    /// Number of versions that [`Self::until`] has consumed.
    position: Cell<usize>,
}

impl Watch {
    /// Records the versions that follow `workspace`.
    pub(super) fn start(namespace: &Namespace, workspace: &Value) -> Result<Self> {
        let field = |name: &str| {
            workspace["metadata"][name]
                .as_str()
                .context("incomplete metadata")
        };
        let url = format!(
            "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces?watch=true&fieldSelector=metadata.name={}&resourceVersion={}",
            namespace.name,
            field("name")?,
            field("resourceVersion")?,
        );
        let events = NamedTempFile::new()?;
        let kubectl = Command::new(tools::kubectl()?)
            .args(["get", "--raw", &url])
            .env("KUBECONFIG", &namespace.bench.kubeconfig)
            .stdout(events.reopen()?)
            .spawn()?;
        Ok(Self {
            kubectl,
            events,
            position: Cell::new(0),
        })
    }

    /// All versions so far, including their managed fields.
    pub(super) fn versions(&self) -> Result<Vec<Value>> {
        fs::read(self.events.path())?
            .split_inclusive(|byte| *byte == b'\n')
            .filter(|line| line.ends_with(b"\n"))
            .map(|line| Ok(serde_json::from_slice::<Value>(line)?["object"].take()))
            .collect()
    }

    /// Waits for the next version that `matches`, and consumes the versions up to it.
    pub(super) fn until(&self, what: &str, matches: impl Fn(&Value) -> bool) -> Result<Value> {
        let latest = RefCell::new(Value::Null);
        eventually(what, || {
            for version in self.versions()?.into_iter().skip(self.position.get()) {
                self.position.set(self.position.get() + 1);
                latest.replace(version);
                if matches(&latest.borrow()) {
                    return Ok(true);
                }
            }
            Ok(false)
        })
        .with_context(|| format!("the last status was {:#}", latest.borrow()["status"]))?;
        Ok(latest.into_inner())
    }

    /// Waits for the next version whose `Ready` condition has this reason at the current generation.
    pub(super) fn reason(&self, wanted: &str) -> Result<Value> {
        self.until(&format!("Ready has the reason {wanted}"), |workspace| {
            condition(workspace, "Ready")
                .and(reason(workspace, "Ready"))
                .as_deref()
                == Some(wanted)
        })
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        // kubectl may have exited already.
        let _ = self.kubectl.kill();
        let _ = self.kubectl.wait();
    }
}

pub(super) fn plan_digest(workspace: &Value) -> Result<&str> {
    workspace["status"]["plan"]["digest"]
        .as_str()
        .context("the Workspace has no plan")
}
