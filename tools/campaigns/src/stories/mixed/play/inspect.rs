//! Detects when the operator has settled, and reads the cluster, the host, the states and the provider's log.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::{GitHost as _, StatusState};
use serde_json::Value;

use super::Play;
use super::database::{DATABASE_PROVIDER, approval_obstacles, ids_in_state};
use crate::stories::api::{
    CORE, condition, has_open_request, is_run_due, is_working, items, list, reason, text,
};
use crate::stories::canary;
use crate::stories::mixed::event::Stack;
use crate::stories::mixed::history::{Change, SPLIT_OBSTACLE};
use crate::stories::mixed::manifest::NOISY_OBJECT;
use crate::stories::mixed::situation::Plan;
use crate::stories::operator::{POLL, QUIET_POLLS, STEP_TIMEOUT};

/// Exceeds the delay of a report on work in progress. Only the time in which the operator is idle counts.
const PATIENCE: Duration = Duration::from_secs(7);
/// Only this many polls of a quiet period check the operator's threads.
const THREAD_CHECKS: u32 = 2;
/// A Workspace with one of these reasons does not fetch or plan.
const WAITS: [&str; 6] = [
    "Destroyed",
    "Suspended",
    "DependencyNotReady",
    "DependencyCycle",
    "DependentsExist",
    "StateConflict",
];

impl Play<'_> {
    /// Waits until the operator is quiet and shows the latest commits and pull requests. It may rightly ignore some of
    /// them, so that wait is limited.
    pub(in crate::stories::mixed) fn settle(&mut self) -> Result<()> {
        let (start, mut idle) = (Instant::now(), Duration::ZERO);
        loop {
            let observation = self.operator.wait_until_quiet(THREAD_CHECKS);
            self.operator.check_running()?;
            let (workspaces, requests) = (self.list_all("workspaces")?, self.list_all("pullrequests")?);
            let working = workspaces
                .iter()
                .flatten()
                .find(|workspace| is_working(workspace));
            if working.is_none() && self.operator.is_quiet_since(&observation) {
                idle += POLL * QUIET_POLLS;
                self.idle += POLL * QUIET_POLLS;
                let is_current = self.has_fetched(&workspaces)?
                    && !self.awaits_ready_dependency(&workspaces)
                    && !workspaces.iter().flatten().any(is_run_due)
                    && self.has_reported(&requests)?;
                if idle > PATIENCE || is_current {
                    if self.skip_backoff(&workspaces[0])? {
                        continue;
                    }
                    self.read_plans(&workspaces, &requests);
                    self.read_hosts();
                    self.read_leaks()?;
                    self.read_statuses()?;
                    self.read_orphans(&workspaces)?;
                    self.read_database(&workspaces[0])?;
                    return self.read_log();
                }
            }
            ensure!(
                start.elapsed() < STEP_TIMEOUT,
                "the operator is still busy after {STEP_TIMEOUT:?}: {}",
                working.map_or(&Value::Null, |workspace| &workspace["status"]["conditions"])
            );
        }
    }

    /// The objects of each namespace.
    fn list_all(&self, resource: &str) -> Result<Vec<Vec<Value>>> {
        let indices = 0..self.options.namespaces();
        indices
            .map(|index| list(self.api, &self.collection(index, resource)))
            .collect()
    }

    fn has_fetched(&self, workspaces: &[Vec<Value>]) -> Result<bool> {
        let head = self.host.head(&self.default_branch)?;
        Ok(workspaces.iter().flatten().all(|workspace| {
            let status = &workspace["status"];
            // A destroy fetches only for a poll or a request to reconcile, not for a push.
            let has_commits = workspace["spec"]["mode"] == "Destroy"
                || text(&status["source"]["revision"]).ends_with(&head);
            WAITS.contains(&reason(status))
                || workspace["metadata"]["deletionTimestamp"].is_string()
                || (has_commits && !has_open_request(workspace))
        }))
    }

    /// Whether a dependent still waits although `net` is ready. The operator is quiet until the watch event for `net` arrives.
    fn awaits_ready_dependency(&self, workspaces: &[Vec<Value>]) -> bool {
        let is_ready_dependency = |workspace: &Value| {
            let name = self.names.get(&Stack::Net);
            name.is_some_and(|name| workspace["metadata"]["name"] == *name)
                && ["Applied", "NoChanges"].contains(&reason(&workspace["status"]))
        };
        let is_waiting = |workspace: &Value| reason(&workspace["status"]) == "DependencyNotReady";

        workspaces.iter().flatten().any(is_ready_dependency) && workspaces.iter().flatten().any(is_waiting)
    }

    /// Whether the PullRequests match the host, and the host shows their results.
    fn has_reported(&self, requests: &[Vec<Value>]) -> Result<bool> {
        for (index, objects) in requests.iter().enumerate() {
            for (&number, pull) in &self.pulls {
                let status = status_of(objects, number);
                let is_current = if pull.state == "Open" {
                    let shown = self.status(number, index)?.map(|status| status.description);
                    status["state"] == pull.state
                        && status["targetBranch"] == pull.target
                        && status["headCommit"] == self.host.head(&pull.branch)?
                        && items(&status["workspaces"]).all(|entry| entry["phase"] != "Pending")
                        && (pull.target != self.default_branch
                            || shown.as_deref() == status["message"].as_str())
                } else {
                    status["state"] != "Open"
                };
                if !is_current {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    fn read_plans(&mut self, workspaces: &[Vec<Value>], requests: &[Vec<Value>]) {
        self.view.reasons.clear();
        self.view.plans.clear();
        self.facts.problems.clear();
        for (&stack, name) in &self.names {
            let mut candidates = workspaces[stack.namespace()].iter();
            let Some(workspace) = candidates.find(|workspace| workspace["metadata"]["name"] == *name) else {
                continue;
            };
            let reason = reason(&workspace["status"]);
            self.view.reasons.insert(stack, reason.to_owned());
            if !["Applied", "NoChanges"].contains(&reason) {
                self.facts.problems.push(format!("{} is {reason}", stack.name()));
            }
            self.view
                .plans
                .extend(pending_plan(&workspace["status"]).map(|plan| ((stack, None), plan)));
            for (&number, &host_number) in &self.numbers {
                let mut entries = items(&status_of(&requests[stack.namespace()], host_number)["workspaces"]);
                let entry = entries.find(|entry| entry["name"] == *name && entry["phase"] == "Planned");
                self.view
                    .plans
                    .extend(entry.map(|entry| ((stack, Some(number)), preview(entry))));
            }
        }
    }

    fn read_hosts(&mut self) {
        for (_, plan) in self
            .view
            .plans
            .iter_mut()
            .filter(|((stack, _), _)| *stack == Stack::App)
        {
            let first = self.plan_hosts.entry(plan.digest.clone());
            plan.host
                .clone_from(first.or_insert_with(|| self.provider_host.clone()));
        }

        let pending = self.view.plans.get(&(Stack::App, None));
        let stable = pending.filter(|plan| {
            let is_noisy = plan.changes.iter().any(|(_, address)| address == NOISY_OBJECT);
            plan.accepts_approval && plan.host == self.provider_host && !is_noisy
        });
        self.facts.stable_digest = stable.map(|plan| plan.digest.clone());
    }

    fn read_leaks(&mut self) -> Result<()> {
        if self.options.login.is_some() {
            let published = self.operator.take_published(self.api, false)?;
            self.facts.leaks.extend(canary::find(&published));
        }
        Ok(())
    }

    fn read_statuses(&mut self) -> Result<()> {
        self.facts.green.clear();
        for (&number, &host_number) in &self.numbers {
            for index in 0..self.options.namespaces() {
                let status = self.status(host_number, index)?;
                if status.is_some_and(|status| status.state == StatusState::Success) {
                    self.facts.green.insert((number, index));
                }
            }
        }
        Ok(())
    }

    fn read_orphans(&mut self, workspaces: &[Vec<Value>]) -> Result<()> {
        let mut managed = BTreeSet::new();
        for (namespace, workspaces) in self.site.namespaces.iter().zip(workspaces) {
            for secret in list(
                self.api,
                &format!("{CORE}/namespaces/{namespace}/secrets?labelSelector=tfstate"),
            )? {
                let names_state = |workspace: &Value| {
                    let suffix = text(&workspace["spec"]["state"]["secretSuffix"]);
                    secret["metadata"]["name"] == format!("tfstate-default-{suffix}")
                };
                if workspaces.iter().any(names_state) {
                    managed.extend(ids_in_state(&secret)?);
                }
            }
        }
        let pots = self.world.read_pots()?.into_iter();
        self.facts.orphans = pots
            .filter(|pot| !managed.contains(&pot.id))
            .map(|pot| pot.name)
            .collect();
        Ok(())
    }

    fn read_log(&mut self) -> Result<()> {
        let entries = self.world.log_from(self.log_lines)?;
        self.log_lines += entries.len();
        for entry in entries {
            if entry.provider == DATABASE_PROVIDER {
                self.record_call(&entry);
                continue;
            }
            if entry.event != "finish" || !entry.is_change() {
                continue;
            }

            self.record_write(&entry);
            if entry.result == "ok" {
                let (object, attributes) = (entry.key, &entry.detail["object"]);
                let value =
                    (entry.op != "delete").then(|| format!("{} {}", attributes["glaze"], attributes["clay"]));
                match &value {
                    Some(value) => drop(self.view.objects.insert(object.clone(), value.clone())),
                    None => {
                        self.view.objects.remove(&object);
                        self.facts
                            .merged_deletions
                            .extend(self.merged_deletions.remove_entry(&object));
                    }
                }
                self.facts.changes.push(Change { object, value });
            }
        }
        Ok(())
    }
}

/// The status of a PullRequest, or null.
fn status_of(objects: &[Value], number: u64) -> &Value {
    let object = objects.iter().find(|object| object["spec"]["number"] == number);
    object.map_or(&Value::Null, |object| &object["status"])
}

fn pending_plan(status: &Value) -> Option<Plan> {
    let obstacles = approval_obstacles(status);
    let accepts_approval = match reason(status) {
        _ if obstacles.contains(SPLIT_OBSTACLE) => false,
        "AwaitingApproval" | "ApprovalRejected" => true,
        // A correction that `spec.driftDetection` withholds leaves the Workspace ready.
        _ if obstacles.contains("DriftDetected") && condition(status, "Ready")["status"] == "True" => true,
        "AwaitingWindow" => false,
        _ => return None,
    };
    let change = |change: &Value| {
        (
            text(&change["action"]).to_owned(),
            text(&change["address"]).to_owned(),
        )
    };
    let changes = BTreeSet::from_iter(items(&status["plan"]["changes"]).map(change));
    Some(Plan {
        digest: text(&status["plan"]["digest"]).to_owned(),
        held: changes.clone(),
        changes,
        accepts_approval,
        host: String::new(),
    })
}

fn preview(entry: &Value) -> Plan {
    let changes = |plan: &Value| {
        let mut changes = BTreeSet::new();
        for (action, addresses) in plan["changes"].as_object().into_iter().flatten() {
            changes.extend(items(addresses).map(|address| (action.clone(), text(address).to_owned())));
        }
        changes
    };
    let plan = &entry["plan"];
    Plan {
        digest: text(&plan["digest"]).to_owned(),
        changes: changes(plan),
        held: items(&entry["earlierPlans"])
            .chain([plan])
            .flat_map(changes)
            .collect(),
        accepts_approval: true,
        host: String::new(),
    }
}
