//! Reads the statuses and the provider's objects until every Workspace whose provider does not hang is at rest.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::testbed::{LONG_AGO, Replica};
use serde_json::{Value, json};

use super::Stage;
use crate::stories::api::{condition, is_run_due, is_working, list, reason, text};
use crate::stories::operator::STEP_TIMEOUT;
use crate::stories::production::event::Stack;
use crate::stories::production::situation::Workspace;

const POLL: Duration = Duration::from_millis(200);
/// A Workspace has no Job for a moment between two of its runs.
const QUIET_POLLS: usize = 3;
/// How long the garbage collector may take.
const CLEAN_UP_TIMEOUT: Duration = Duration::from_secs(60);

impl Stage<'_> {
    pub(super) fn settle(&mut self) -> Result<()> {
        let mut quiet_polls = 0;
        self.wait_for("settle", |stage| {
            quiet_polls = if stage.inspect()? { quiet_polls + 1 } else { 0 };
            Ok(quiet_polls >= QUIET_POLLS || !stage.known_failures.is_empty())
        })?;

        self.now.objects.clear();
        for pot in self.world.read_pots()? {
            let stack = Stack::ALL.into_iter().find(|stack| stack.name() == pot.name);
            stack.into_iter().for_each(|stack| {
                self.now
                    .objects
                    .entry(stack)
                    .or_default()
                    .push(pot.glaze.clone().unwrap_or_default());
            });
        }

        for run in list(self.api, &self.collection("runs"))? {
            if run["status"]["outcome"] == "Failed" {
                self.note_failure(&run["status"]["message"]);
            }
        }
        Ok(())
    }

    pub(super) fn wait_for(
        &mut self,
        action: &str,
        mut is_done: impl FnMut(&mut Self) -> Result<bool>,
    ) -> Result<()> {
        let start = Instant::now();
        while !is_done(self)? {
            self.replicas.iter_mut().try_for_each(Replica::check_running)?;
            let reasons = Vec::from_iter(
                self.now
                    .workspaces
                    .iter()
                    .map(|(stack, found)| (stack, &found.reason)),
            );
            ensure!(
                start.elapsed() < STEP_TIMEOUT,
                "the operator did not {action} in {STEP_TIMEOUT:?}: {reasons:?}"
            );
            sleep(POLL);
        }
        Ok(())
    }

    /// Returns the Jobs and their Secrets that do not disappear.
    pub(super) fn wait_for_clean_up(&self) -> Result<Vec<String>> {
        let collections = [
            format!("/apis/batch/v1/namespaces/{}/jobs", self.name),
            self.core("secrets?fieldSelector=type%3Dashlar.dev/reusable-job"),
            self.run_secrets(),
        ];
        let start = Instant::now();
        loop {
            let mut names = Vec::new();
            for collection in &collections {
                names.extend(
                    list(self.api, collection)?
                        .iter()
                        .map(|object| text(&object["metadata"]["name"]).to_owned()),
                );
            }
            if names.is_empty() || start.elapsed() > CLEAN_UP_TIMEOUT {
                return Ok(names);
            }
            sleep(POLL);
        }
    }

    /// Reads the Workspaces, and returns whether they are at rest.
    fn inspect(&mut self) -> Result<bool> {
        let workspaces = list(self.api, &self.collection("workspaces"))?;
        let runs = list(self.api, &self.run_secrets())?;

        let mut is_at_rest = true;
        self.now.workspaces.clear();
        for stack in Stack::ALL {
            let Some(workspace) = workspaces
                .iter()
                .find(|found| found["metadata"]["name"] == stack.name())
            else {
                continue;
            };
            let status = &workspace["status"];
            self.note_failure(&status["lastFailure"]["message"]);
            self.expire_lost_lock(stack, status)?;

            let awaits_approval = condition(status, "AwaitingApproval")["status"] == "True";
            let pending = awaits_approval.then(|| text(&status["plan"]["digest"]).to_owned());
            self.now.workspaces.insert(
                stack,
                Workspace {
                    reason: reason(status).to_owned(),
                    pending,
                },
            );

            let has_run = runs
                .iter()
                .any(|secret| secret["metadata"]["annotations"]["ashlar.dev/workspace-name"] == stack.name());
            let is_deleted = self.now.intents[&stack].is_deleted;
            let is_busy =
                has_run || is_working(workspace) || is_run_due(workspace) || (is_deleted && !awaits_approval);
            is_at_rest &= !is_busy || self.now.hanging.contains(&stack);
        }
        Ok(is_at_rest)
    }

    /// Lets the minute pass for which a killed Job still holds the state lock.
    fn expire_lost_lock(&self, stack: Stack, status: &Value) -> Result<()> {
        if reason(status) != "LockHeld" {
            return Ok(());
        }
        let path = format!(
            "/apis/coordination.k8s.io/v1/namespaces/{}/leases/lock-tfstate-default-{}",
            self.name,
            stack.name()
        );
        let lease = self.api.get(&path)?;

        // The status may be outdated, and a live Job may have the lock by now.
        let holder = text(&status["lock"]["id"]);
        if !holder.is_empty() && lease["spec"]["holderIdentity"] == holder {
            let version = &lease["metadata"]["resourceVersion"];
            // A conflict means that the lock has just changed hands.
            let _ = self.api.patch(
                &path,
                &json!({"metadata": {"resourceVersion": version}, "spec": {"renewTime": LONG_AGO}}),
            );
        }
        Ok(())
    }

    fn note_failure(&mut self, message: &Value) {
        if let Some(message) = message.as_str()
            && self.known_failures.insert(message.to_owned())
        {
            self.new_failures.push(message.to_owned());
        }
    }

    fn run_secrets(&self) -> String {
        self.core("secrets?fieldSelector=type%3Dashlar.dev/job")
    }
}
