//! A restored cluster fixture, and the checks that several cases share.

use std::{collections::BTreeSet, path::Path};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::{
    compare::ensure_contains,
    restore::is_custom,
    support::{
        decode,
        installation::{Installation, is_true, plan_digest},
        members, poll, read_json, resource_name, text,
    },
};

/// A restored fixture.
pub(crate) struct Upgrade<'a> {
    pub(crate) cluster: &'a Installation<'a>,
    objects: Vec<Value>,
    /// The recorded summary of each state, by Secret name.
    states: Value,
}

impl<'a> Upgrade<'a> {
    /// Checks, before the operator starts, that every state is complete and no field of Ashlar's kinds is pruned.
    pub(crate) fn open(cluster: &'a Installation<'a>, fixture: &Path, objects: Vec<Value>) -> Result<Self> {
        let states = read_json(&fixture.join("states.json"))?;
        for (secret, recorded) in members(&states) {
            assert_eq!(&cluster.state(secret)?, recorded, "{secret}");
        }
        let custom = || objects.iter().filter(|object| is_custom(object));
        let kinds = BTreeSet::from_iter(custom().filter_map(|object| object["kind"].as_str()));
        let stored = cluster.list(&[&Vec::from_iter(kinds).join(",")])?;
        for recorded in custom() {
            let name = text(&recorded["metadata"]["name"])?;
            let current = stored
                .iter()
                .find(|object| object["metadata"]["uid"] == recorded["metadata"]["uid"])
                .with_context(|| format!("{} {name} no longer exists", recorded["kind"]))?;
            for (part, value) in members(recorded).filter(|(part, _)| *part != "metadata") {
                ensure_contains(value, &current[part], &format!("{name}.{part}"))?;
            }
        }
        Ok(Self {
            cluster,
            objects,
            states,
        })
    }

    pub(crate) fn objects(&self) -> &[Value] {
        &self.objects
    }

    pub(crate) fn recorded(&self, resource: &str, name: &str) -> Result<Value> {
        self.recorded_list(resource)
            .find(|object| object["metadata"]["name"] == name)
            .cloned()
            .with_context(|| format!("the fixture has no {resource}/{name}"))
    }

    pub(crate) fn recorded_list(&self, resource: &str) -> impl Iterator<Item = &Value> {
        self.objects
            .iter()
            .filter(move |object| resource_name(object).is_ok_and(|name| name == resource))
    }

    pub(crate) fn recorded_status(&self, name: &str) -> Result<Value> {
        Ok(self.recorded("workspaces", name)?["status"].take())
    }

    pub(crate) fn recorded_digest(&self, name: &str) -> Result<String> {
        plan_digest(&self.recorded("workspaces", name)?)
    }

    /// Returns the recorded and the current state of a Workspace.
    pub(crate) fn states(&self, name: &str) -> Result<(&Value, Value)> {
        let workspace = self.cluster.get("workspace", name)?;
        let secret = text(&workspace["status"]["state"]["secret"])?;
        let recorded = self
            .states
            .get(secret)
            .with_context(|| format!("Workspace {name} moved to the Secret {secret}"))?;
        Ok((recorded, self.cluster.state(secret)?))
    }

    /// Requests a plan and returns the status after the current build has planned.
    pub(crate) fn replan(&self, name: &str, condition: &str) -> Result<Value> {
        self.cluster.annotate(name, "ashlar.dev/requestedAt", "upgrade")?;
        let mut workspace = self
            .cluster
            .wait(name, "the requested plan is complete", |workspace| {
                let status = &workspace["status"];
                status["lastHandledReconcileAt"] == "upgrade"
                    && status["run"].is_null()
                    && is_true(workspace, condition)
            })?;
        Ok(workspace["status"].take())
    }

    pub(crate) fn check_no_changes(&self, name: &str) -> Result<()> {
        let status = self.replan(name, "Ready")?;
        assert_eq!(status["plan"]["standing"], "Empty", "{name}");
        assert_eq!(
            status["lastAppliedPlan"],
            self.recorded_status(name)?["lastAppliedPlan"],
            "{name}"
        );
        let (recorded, current) = self.states(name)?;
        for part in ["lineage", "resources", "outputs"] {
            assert_eq!(current[part], recorded[part], "{name}");
        }
        Ok(())
    }

    pub(crate) fn check_state_unchanged(&self, name: &str) -> Result<()> {
        let (recorded, current) = self.states(name)?;
        assert_eq!(&current, recorded, "{name}");
        Ok(())
    }

    /// Waits until the plan in the recorded status is applied, and checks that the apply used the recorded copy of it.
    pub(crate) fn check_stored_plan_applied(&self, name: &str) -> Result<()> {
        let digest = self.recorded_digest(name)?;
        let is_applied = |workspace: &Value| {
            is_true(workspace, "Ready") && workspace["status"]["lastAppliedPlan"] == digest
        };
        let workspace = self
            .cluster
            .wait(name, "the approved plan is applied", |workspace| {
                is_applied(workspace)
                    || workspace["status"]["plan"]["digest"] != digest
                    || workspace["status"]["lastFailure"].is_object()
            })?;
        ensure!(
            is_applied(&workspace),
            "Workspace {name} did not apply its stored plan {digest}: {:#}",
            workspace["status"]
        );
        self.check_stored_plan_kept(&digest)
    }

    /// Planning again could yield the same digest and hide an unreadable stored plan, but it rewrites the manifest.
    pub(crate) fn check_stored_plan_kept(&self, digest: &str) -> Result<()> {
        // The export for checks has the same digest, and is deleted after the apply.
        let is_export = |secret: &Value| {
            text(&secret["metadata"]["name"]).is_ok_and(|name| name.starts_with("ashlar-export-"))
        };
        let recorded = self
            .recorded_list("secrets")
            .filter(|secret| !is_export(secret))
            .find(|secret| {
                decode(&secret["data"]["manifest"])
                    .is_ok_and(|manifest| String::from_utf8_lossy(&manifest).contains(digest))
            })
            .with_context(|| format!("the fixture has no stored plan {digest}"))?;
        let current = self.cluster.get("secret", text(&recorded["metadata"]["name"])?)?;
        ensure!(
            current["data"] == recorded["data"],
            "the stored plan {digest} was replaced"
        );
        Ok(())
    }

    /// Waits until a Run records the successful apply of a plan, and returns that Run.
    pub(crate) fn apply_run(&self, digest: &str) -> Result<Value> {
        poll(&format!("a Run records the apply of {digest}"), || {
            Ok(self.cluster.list(&["runs"])?.into_iter().find(|run| {
                run["spec"]["type"] == "Apply"
                    && run["spec"]["digest"] == digest
                    && run["status"]["outcome"] == "Succeeded"
            }))
        })
    }
}
