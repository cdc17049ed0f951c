//! The current operator takes over the objects that an earlier operator left when it was killed.

use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use ashlar_e2e::{condition, reason};
use serde_json::{Value, json};

use crate::{
    compare::{assert_continued, assert_second_release, ensure_contains},
    interface::check_examples,
    restore::{read_object, restore},
    support::{
        Build, decode,
        git::{CLUSTER_ADDRESS, GitServer},
        installation::{Installation, is_true},
        interface::crd,
        list_files, members, poll, read, read_json, text,
    },
};

/// Checks the cases `cluster` and `interface` of a fixture set on one control plane.
pub(crate) fn check(build: &Build, set: &Path) -> Result<()> {
    let fixture = set.join("cluster");
    let cluster = Installation::new(build)?;
    cluster.install_crd(&read(&set.join("interface/crd.yaml"))?)?;
    restore(&cluster, &fixture)?;
    cluster.install_crd(&crd(build)?)?;
    let upgrade = Upgrade::open(&cluster, &fixture)?;
    check_examples(&cluster, &set.join("interface"))?;

    let git = GitServer::start(build, CLUSTER_ADDRESS)?;
    git.restore("root", &fixture)?;
    git.restore("child", &fixture)?;
    let _operator = cluster.start_operator()?;
    upgrade.check_pending_plans()?;
    for name in [
        "small", "chunked", "backend", "path", "region-1", "named", "pinned",
    ] {
        upgrade.check_no_changes(name)?;
    }
    upgrade.check_updates()?;
    upgrade.check_module_pin()?;
    upgrade.check_uncertain_change()?;
    for name in ["git-gone", "configmap-gone"] {
        upgrade.check_destroy_without_source(name)?;
    }
    assert_eq!(
        cluster.get("secret", "ashlar-key")?["data"],
        upgrade.recorded("secrets", "ashlar-key")?["data"]
    );
    Ok(())
}

pub(crate) fn check_plan_files(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    restore(&cluster, fixture)?;
    let upgrade = Upgrade::open(&cluster, fixture)?;
    let git = GitServer::start(build, CLUSTER_ADDRESS)?;
    git.restore("root", fixture)?;
    let _operator = cluster.start_operator()?;
    upgrade.check_stored_plan_applied("archive")?;
    let (recorded, current) = upgrade.states("archive")?;
    assert_continued(recorded, &current);
    for output in ["planned", "applied", "repacked"] {
        assert_eq!(
            current["outputs"][output],
            text(&recorded["outputs"]["planned"])?,
            "{output}"
        );
    }
    Ok(())
}

/// A restored fixture.
struct Upgrade<'a> {
    cluster: &'a Installation<'a>,
    fixture: &'a Path,
    /// The recorded summary of each state, by Secret name.
    states: Value,
}

impl<'a> Upgrade<'a> {
    /// Checks, before the operator starts, that every state is complete and no Workspace field is pruned.
    fn open(cluster: &'a Installation<'a>, fixture: &'a Path) -> Result<Self> {
        let states = read_json(&fixture.join("states.json"))?;
        for (secret, recorded) in members(&states) {
            assert_eq!(&cluster.state(secret)?, recorded, "{secret}");
        }
        for path in list_files(&fixture.join("objects/workspaces"))? {
            let recorded = read_object(&path)?;
            let name = text(&recorded["metadata"]["name"])?;
            let current = cluster.get("workspace", name)?;
            for part in ["spec", "status"] {
                ensure_contains(&recorded[part], &current[part], &format!("{name}.{part}"))?;
            }
        }
        Ok(Self {
            cluster,
            fixture,
            states,
        })
    }

    fn recorded(&self, resource: &str, name: &str) -> Result<Value> {
        read_object(&self.fixture.join(format!("objects/{resource}/{name}.json")))
    }

    fn recorded_status(&self, name: &str) -> Result<Value> {
        Ok(self.recorded("workspaces", name)?["status"].take())
    }

    /// Returns the recorded and the current state of a Workspace.
    fn states(&self, name: &str) -> Result<(&Value, Value)> {
        let workspace = self.cluster.get("workspace", name)?;
        let secret = text(&workspace["status"]["state"]["secret"])?;
        let recorded = self
            .states
            .get(secret)
            .with_context(|| format!("Workspace {name} moved to the Secret {secret}"))?;
        Ok((recorded, self.cluster.state(secret)?))
    }

    /// Requests a plan and returns the status after the current build has planned.
    fn replan(&self, name: &str, condition: &str) -> Result<Value> {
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

    fn check_no_changes(&self, name: &str) -> Result<()> {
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

    fn check_stored_plan_applied(&self, name: &str) -> Result<()> {
        let plan = &self.recorded_status(name)?["plan"];
        let workspace = self
            .cluster
            .wait(name, "the approved plan is applied", |workspace| {
                is_true(workspace, "Ready")
                    || workspace["status"]["plan"]["digest"] != plan["digest"]
                    || workspace["status"]["lastFailure"].is_object()
            })?;
        let status = &workspace["status"];
        ensure!(
            is_true(&workspace, "Ready") && status["lastAppliedPlan"] == plan["digest"],
            "Workspace {name} did not apply its stored plan {}: {status:#}",
            plan["digest"]
        );
        // Planning again could yield the same digest and hide an unreadable stored plan, but it rewrites the manifest.
        for path in list_files(&self.fixture.join("objects/secrets"))? {
            let recorded = read_object(&path)?;
            let manifest = decode(&recorded["data"]["manifest"]).unwrap_or_default();
            if String::from_utf8(manifest)?.contains(text(&plan["digest"])?) {
                let current = self.cluster.get("secret", text(&recorded["metadata"]["name"])?)?;
                ensure!(
                    current["data"] == recorded["data"],
                    "Workspace {name} replaced its stored plan"
                );
                return Ok(());
            }
        }
        bail!("the fixture has no stored plan for Workspace {name}")
    }

    fn check_pending_plans(&self) -> Result<()> {
        for name in ["approved", "approved-first", "approved-git"] {
            self.check_stored_plan_applied(name)?;
        }
        let status = self.replan("unapproved", "AwaitingApproval")?;
        assert_eq!(
            status["plan"]["digest"],
            self.recorded_status("unapproved")?["plan"]["digest"]
        );
        let (recorded, current) = self.states("unapproved")?;
        assert_eq!(&current, recorded);
        self.cluster.approve("unapproved")?;
        self.cluster.wait_for("unapproved", "Ready")?;
        for name in ["approved", "approved-git", "unapproved"] {
            let (recorded, current) = self.states(name)?;
            assert_second_release(recorded, &current);
        }
        Ok(())
    }

    /// Workspaces that own a state still apply automatically and update their outputs Secret.
    fn check_updates(&self) -> Result<()> {
        for name in ["small", "backend", "region-1", "named"] {
            self.cluster.set_variable(name, "release", "second")?;
            self.cluster.wait_for(name, "Ready")?;
            let (recorded, current) = self.states(name)?;
            assert_continued(recorded, &current);
            assert_eq!(current["outputs"]["release"], "second", "{name}");
        }
        let secret = poll("the outputs Secret is updated", || {
            let secret = self.cluster.get("secret", "outputs")?;
            Ok((decode(&secret["data"]["release"])? == b"second").then_some(secret))
        })?;
        assert_eq!(decode(&secret["data"]["password"])?, b"from-secret");
        assert_eq!(
            secret["metadata"]["uid"],
            self.recorded("secrets", "outputs")?["metadata"]["uid"]
        );
        Ok(())
    }

    fn check_module_pin(&self) -> Result<()> {
        assert_eq!(self.replan("approved-git", "Ready")?["plan"]["standing"], "Empty");
        for name in ["pinned", "approved-git"] {
            let pins = &self.recorded_status(name)?["source"]["modules"];
            assert!(pins[0]["revision"].is_string());
            ensure_contains(
                pins,
                &self.cluster.get("workspace", name)?["status"]["source"]["modules"],
                name,
            )?;
        }
        // The newer commit was available: only the pin held the module back.
        self.cluster
            .annotate("pinned", "ashlar.dev/upgradeModules", "upgrade")?;
        self.cluster
            .wait("pinned", "the module is upgraded", |workspace| {
                workspace["status"]["outputs"][0]["value"] == "\"newer\""
            })
            .map(drop)
    }

    fn check_uncertain_change(&self) -> Result<()> {
        let name = "interrupted";
        let blocked = |workspace: &Value| {
            condition(workspace, "Ready").as_deref() == Some("False")
                && reason(workspace, "Ready").as_deref() == Some("UncertainChanges")
        };
        let workspace = self
            .cluster
            .wait(name, "the uncertain change is reported", blocked)?;
        assert_eq!(
            workspace["status"]["run"]["uncertain"],
            json!([{"address": "time_sleep.slow", "action": "create"}])
        );
        self.cluster.set_variable(name, "duration", "1ms")?;
        self.cluster.wait(name, "the new plan is blocked too", blocked)?;
        let (recorded, current) = self.states(name)?;
        assert_eq!(current["resources"], recorded["resources"]);

        self.cluster
            .annotate(name, "ashlar.dev/settled", "time_sleep.slow")?;
        let workspace = self.cluster.wait_for(name, "Ready")?;
        assert_eq!(workspace["status"]["run"]["uncertain"], Value::Null);
        assert_eq!(workspace["status"]["state"]["resourceCount"], 3);
        assert_continued(recorded, &self.states(name)?.1);
        Ok(())
    }

    /// The only remaining copy of the configuration is in the last applied plan.
    fn check_destroy_without_source(&self, name: &str) -> Result<()> {
        self.cluster
            .patch(name, &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
        self.cluster
            .kubectl(&["delete", "workspace", name, "--wait=false"])?;
        let plan = &self.cluster.wait_for(name, "AwaitingApproval")?["status"]["plan"];
        assert_eq!(plan["kind"], "Destroy", "{name}");
        assert_eq!(plan["summary"]["deletes"], 3, "{name}");
        self.cluster.approve(name)?;
        self.cluster
            .wait(name, "the Workspace is deleted", Value::is_null)?;
        // The operator deletes a state only when it is empty.
        assert_eq!(
            self.cluster.get("secret", &format!("tfstate-default-{name}"))?,
            Value::Null
        );
        Ok(())
    }
}
