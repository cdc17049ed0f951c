//! The users' actions in the cluster, and the start of the operator.

use std::thread::sleep;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::git_hosts::GitHost as _;
use ashlar_testkit::process;
use ashlar_testkit::testbed::Api;
use jiff::Timestamp;
use serde_json::{Value, json};

use super::Play;
use crate::stories::api::{ASHLAR, CORE, DECISION_INTERVAL};
use crate::stories::mixed::event::Stack;
use crate::stories::mixed::manifest::{self, DENY_LABEL, REPOSITORY};
use crate::stories::mixed::setup::Tree;
use crate::stories::operator::{POLL, STEP_TIMEOUT};

impl Play<'_> {
    pub(super) fn create(&mut self, tree: &Tree) -> Result<()> {
        let files = [
            manifest::fixed_files(self.options),
            manifest::changed_files(&Tree::new(), tree),
        ];
        self.commit_files(&self.default_branch, &self.default_branch, &files.concat())?;
        for index in 0..self.options.namespaces() {
            let secrets = format!("{CORE}/namespaces/{}/secrets", self.site.namespaces[index]);
            self.api.post(&secrets, &manifest::secret(&self.host.token()))?;
            let repository = manifest::repository(self.host.provider().name(), &self.site);
            self.api
                .post(&self.collection(index, "repositories"), &repository)?;
        }
        self.create_login()?;
        if self.options.database.unique_names {
            self.world.require_unique_names()?;
        }
        for (&stack, name) in &self.names {
            let spec = manifest::spec(stack, self.options, &self.site);
            self.api.create_workspace(self.namespace(stack), name, &spec)?;
        }
        self.start_operator()
    }

    /// Returns after the operator's first request to the host's API.
    pub(super) fn start_operator(&mut self) -> Result<()> {
        let id = self.unique_name(&self.site.namespaces[0].clone());
        let (launcher, requests) = (&self.environment.launcher, self.host.api_requests()?.len());
        let replica = launcher.start_with_clock(
            id,
            &self.site.namespaces,
            self.operator.api_relay,
            self.clock.as_ref(),
        )?;
        self.operator.attach(replica)?;
        self.wait_for("poll the host", |play| {
            Ok(play.host.api_requests()?.len() > requests)
        })
    }

    pub(super) fn wait_for(&mut self, action: &str, is_done: impl Fn(&Self) -> Result<bool>) -> Result<()> {
        let start = Instant::now();
        while !is_done(self)? {
            self.operator.check_running()?;
            ensure!(
                start.elapsed() < STEP_TIMEOUT,
                "the operator did not {action} in {STEP_TIMEOUT:?}"
            );
            sleep(POLL);
        }
        Ok(())
    }

    /// Approves or rejects a plan in the view, with the plugin.
    pub(in crate::stories::mixed) fn decide(
        &mut self,
        verb: &str,
        stack: Stack,
        number: Option<usize>,
    ) -> Result<()> {
        let plan = self
            .view
            .plans
            .get(&(stack, number))
            .context("no plan is pending")?;
        if verb == "approve" && stack == Stack::App {
            self.facts.approved_hosts.push(plan.host.clone());
        }

        let has_database = self.options.database.stack == Some(stack);
        self.facts.database.is_approved |= verb == "approve" && has_database;

        let has_moved = stack == Stack::App && plan.host != self.provider_host;
        let (path, digest) = (self.workspace(stack), plan.digest.clone());

        let mut command = self.environment.testbed.plugin_command(self.namespace(stack));
        command.args([verb, &self.names[&stack], "--yes", "--digest", &plan.digest]);
        match number {
            Some(number) => drop(command.arg(format!("--pull-request={}", self.numbers[&number]))),
            // The user has seen the deletions.
            None => self.merged_deletions.clear(),
        }
        self.align_holds(&path)?;
        sleep(DECISION_INTERVAL);
        self.write(|api| {
            // The plugin fails if it sees that the apply has found another host, or an object that was missing.
            let plan = api.get(&path)?["status"]["plan"].take();
            let may_lack_object =
                has_database && (plan["kind"] == "Destroy" || plan["summary"]["drift"] != 0);
            let is_superseded = |status: &Value| {
                let is_replaced = status["plan"]["digest"] != digest && status["lastAppliedPlan"] != digest;
                (has_moved || may_lack_object) && (status["approval"]["state"] == "Superseded" || is_replaced)
            };
            match process::output(&mut command) {
                Err(_) if is_superseded(&api.get(&path)?["status"]) => Ok(()),
                result => result.map(drop),
            }
        })
    }

    /// Moves the start of each hold from the operator's advanced clock to that of the API server, which dates the
    /// approvals. An approval would otherwise look older than the hold that it follows.
    fn align_holds(&self, path: &str) -> Result<()> {
        let now = Timestamp::from_second(Timestamp::now().as_second())?;
        let mut status = self.api.get(path)?["status"].take();
        let mut holds = status["holds"].take();
        let mut is_moved = false;
        for hold in holds.as_array_mut().into_iter().flatten() {
            if serde_json::from_value::<Timestamp>(hold["since"].clone())? > now {
                hold["since"] = json!(now);
                is_moved = true;
            }
        }

        if is_moved {
            // The state has a copy of the holds, and the higher version wins.
            let version = status["holdsVersion"].as_i64().unwrap_or_default() + 1;
            let patch = json!({"status": {"holds": holds, "holdsVersion": version}});
            self.write(|api| api.patch(&format!("{path}/status"), &patch))?;
        }
        Ok(())
    }

    pub(super) fn label_namespaces(&self, denies_deletions: bool) -> Result<()> {
        let patch = json!({"metadata": {"labels": {DENY_LABEL: denies_deletions.to_string()}}});
        let mut namespaces = self.site.namespaces[..self.options.namespaces()].iter();
        namespaces
            .try_for_each(|name| self.write(|api| api.patch(&format!("{CORE}/namespaces/{name}"), &patch)))
    }

    /// Makes the Repositories poll the host, as a webhook does.
    pub(super) fn request_poll(&mut self) -> Result<()> {
        self.serial += 1;
        let patch = json!({"status": {"lastEventAt": format!("2000-01-01T00:00:00.{:06}Z", self.serial)}});
        for index in 0..self.options.namespaces() {
            let path = format!("{}/{REPOSITORY}/status", self.collection(index, "repositories"));
            self.write(|api| api.patch(&path, &patch))?;
        }
        Ok(())
    }

    /// Makes the Workspaces fetch their source, as a webhook does.
    pub(super) fn request_fetch(&mut self) -> Result<()> {
        let mut stacks = self.options.stacks().into_iter();
        stacks.try_for_each(|stack| self.annotate(stack, "ashlar.dev/check-source"))
    }

    pub(super) fn annotate(&mut self, stack: Stack, key: &str) -> Result<()> {
        let value = self.unique_name("request");
        self.patch(stack, &json!({"metadata": {"annotations": {key: value}}}))
    }

    pub(super) fn edit(&self, stack: Stack, spec: &Value) -> Result<()> {
        self.patch(stack, &json!({"spec": spec}))
    }

    fn patch(&self, stack: Stack, patch: &Value) -> Result<()> {
        self.write_workspace(stack, |api, path| api.patch(path, patch))
    }

    /// `request` gets the path of the Workspace. Does nothing if the deletion of the Workspace has ended.
    pub(super) fn write_workspace(
        &self,
        stack: Stack,
        request: impl FnOnce(&Api, &str) -> Result<()>,
    ) -> Result<()> {
        match self.write(|api| request(api, &self.workspace(stack))) {
            Err(error) if error.to_string().contains("failed (404)") => Ok(()),
            result => result,
        }
    }

    /// Returns when the operator has received the write.
    pub(super) fn write(&self, request: impl FnOnce(&Api) -> Result<()>) -> Result<()> {
        let transfers = self.operator.traffic.transfers();
        request(self.api)?;
        self.operator.wait_for_transfer(transfers);
        Ok(())
    }

    pub(super) fn namespace(&self, stack: Stack) -> &str {
        &self.site.namespaces[stack.namespace()]
    }

    /// The path of a collection in Ashlar's API group, in the namespace with this index.
    pub(super) fn collection(&self, index: usize, resource: &str) -> String {
        format!("{ASHLAR}/namespaces/{}/{resource}", self.site.namespaces[index])
    }

    /// The path of a stack's current Workspace.
    pub(super) fn workspace(&self, stack: Stack) -> String {
        format!(
            "{}/{}",
            self.collection(stack.namespace(), "workspaces"),
            self.names[&stack]
        )
    }
}
