//! Writes Workspaces with the field manager and the tracking ID of an Argo CD sync. No Application exists.

use anyhow::Result;
use serde_json::{Value, json};

use super::installation::{Installation, NAMESPACE, manifest};

const MANAGER: &str = "--field-manager=argocd-controller";

/// The annotations by which an Application tracks a Workspace.
pub(crate) fn tracking_id(application: &str, name: &str) -> Value {
    json!({"argocd.argoproj.io/tracking-id": format!("{application}:ashlar.dev/Workspace:{NAMESPACE}/{name}")})
}

impl Installation<'_> {
    /// Creates a Workspace with a client-side apply. It has the approval policy `Auto` and a short history.
    pub(crate) fn sync_workspace(&self, application: &str, name: &str, mut spec: Value) -> Result<()> {
        spec["approval"] = json!({"policy": "Auto"});
        spec["history"] = json!({"runs": 1, "plans": 1});
        let metadata = json!({"name": name, "annotations": tracking_id(application, name)});
        self.submit(&["apply", MANAGER], &manifest("Workspace", &metadata, &spec))
            .map(drop)
    }

    pub(crate) fn sync_patch(&self, name: &str, patch: &Value) -> Result<()> {
        self.kubectl(&[
            "patch",
            "workspace",
            name,
            MANAGER,
            "--type=merge",
            "-p",
            &patch.to_string(),
        ])
        .map(drop)
    }
}
