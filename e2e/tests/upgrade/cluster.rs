//! The current operator takes over the objects that an earlier operator left when it was killed.

use std::path::Path;

use anyhow::Result;
use ashlar_e2e::{condition, reason};
use serde_json::{Value, json};

use crate::{
    compare::{assert_continued, assert_second_release, ensure_contains},
    interface::check_examples,
    restore::restore,
    support::{
        Build, decode,
        git::{CLUSTER_ADDRESS, GitServer},
        installation::Installation,
        interface::crd,
        poll, read, text,
    },
    upgrade::Upgrade,
};

/// Checks the cases `cluster` and `interface` of a fixture set on one control plane.
pub(crate) fn check(build: &Build, set: &Path) -> Result<()> {
    let fixture = set.join("cluster");
    let cluster = Installation::new(build)?;
    cluster.install_crd(&read(&set.join("interface/crd.yaml"))?)?;
    let objects = restore(&cluster, &fixture)?;
    cluster.install_crd(&crd(build)?)?;
    let upgrade = Upgrade::open(&cluster, &fixture, objects)?;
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
    for name in ["small", "chunked"] {
        upgrade.check_owners_removed(name)?;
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
    let objects = restore(&cluster, fixture)?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;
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

impl Upgrade<'_> {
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
