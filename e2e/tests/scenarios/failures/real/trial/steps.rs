//! The steps of a trial. Each compares `Ready` with the server's real objects.

use std::{cell::Cell, fs};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Namespace, condition, eventually};
use ashlar_testkit::{layout, testbed::gateway::Outage};
use serde_json::{Value, json};

use super::{PASSWORD, Production, Subject};
use crate::{
    gate::late_approval::run_check,
    team::APP,
    workspaces::unattended::{causes, ready},
};

const MODULES: &str = "e2e/tests/scenarios/failures/real/trial";

pub(super) struct Trial<'a, S> {
    production: &'a Production,
    subject: &'a S,
    /// The variable whose change renames the objects.
    pub(super) name: String,
    /// The variable whose change updates the objects.
    pub(super) revision: u32,
    requests: Cell<u32>,
}

impl<'a, S: Subject> Trial<'a, S> {
    pub(super) fn create(production: &'a Production, subject: &'a S) -> Result<Self> {
        let trial = Self {
            production,
            subject,
            name: "shop".to_owned(),
            revision: 1,
            requests: Cell::new(0),
        };
        let pending = trial.write()?;
        ensure!(subject.objects()?.is_empty(), "an object precedes the approval");
        expect(&trial.approve(&pending)?, "Applied")?;
        Ok(trial)
    }

    /// Scheduled checks find no changes, and have no warnings.
    pub(super) fn stay_idle(&self) -> Result<()> {
        for _ in 0..3 {
            run_check(self.namespace(), APP)?;
            let workspace = self.settled(|_| true)?;
            expect(&workspace, "NoChanges")?;
            let is_quiet = condition(&workspace, "Drifted").as_deref() == Some("False")
                && causes(&workspace).is_empty()
                && workspace["status"]["plan"]["warnings"].is_null();
            ensure!(is_quiet, "the check has a finding: {:#}", workspace["status"]);
        }
        Ok(())
    }

    /// If the provider takes the outage for a deletion, the recreation is approved, and fails.
    pub(super) fn fail_read(&self) -> Result<()> {
        self.subject.gateway().set(Outage::Total);
        let workspace = self.reconcile()?;
        if ready(&workspace) == "AwaitingApproval" {
            expect(&self.approve(&workspace)?, "ApplyFailed")?;
        } else {
            expect(&workspace, "PlanFailed")?;
        }

        self.subject.gateway().set(Outage::None);
        expect(&self.reconcile()?, "NoChanges")
    }

    /// Applies the current variables during an outage. At most one more approval completes the change.
    pub(super) fn fail_write(&self, outage: Outage) -> Result<()> {
        let pending = self.write()?;
        self.subject.gateway().set(outage);
        expect(&self.approve(&pending)?, "ApplyFailed")?;
        self.subject.gateway().set(Outage::None);

        let retry = self.reconcile()?;
        if ready(&retry) == "NoChanges" {
            return Ok(());
        }
        expect(&retry, "AwaitingApproval")?;
        // If the deletion of a replacement took effect despite its error, the object counts as missing.
        let is_missing = causes(&retry).iter().any(|cause| cause.ends_with("Missing"));
        let is_edit = is_missing || condition(&retry, "Drifted").as_deref() == Some("False");
        ensure!(is_edit, "the failed edit has become drift: {:#}", retry["status"]);
        expect(&self.approve(&retry)?, "Applied")?;
        expect(&self.reconcile()?, "NoChanges")
    }

    /// The plan keeps its digest through scheduled checks, and can then be applied.
    pub(super) fn approve_late(&self) -> Result<()> {
        let (before, pending) = (self.subject.objects()?, self.write()?);
        for _ in 0..2 {
            ensure!(
                run_check(self.namespace(), APP)? == digest(&pending)?,
                "a check has replaced the plan"
            );
        }
        ensure!(
            self.subject.objects()? == before,
            "a change precedes the approval"
        );
        expect(&self.approve(&pending)?, "Applied")
    }

    /// The providers' errors have published no password.
    pub(super) fn check_unpublished(&self) -> Result<()> {
        let objects = self
            .namespace()
            .kubectl(&["get", "workspaces,runs,events", "--output=json"])?;
        let text = objects + &self.production.team.operator_log()?;
        let leak = text.lines().find(|line| line.contains(PASSWORD));
        ensure!(leak.is_none(), "a password was published: {leak:?}");
        Ok(())
    }

    /// The first attempt meets an outage.
    pub(super) fn destroy(&self) -> Result<()> {
        let (namespace, before) = (self.namespace(), self.subject.objects()?);
        let applied = namespace.workspace(APP)?;
        self.production
            .team
            .user("author")
            .kubectl(&format!("delete workspace {APP} --wait=false"), "")?;
        namespace.pending(APP, digest(&applied)?)?;

        // A deletion has no known author, so it needs two approvers.
        let carol = self.production.team.user("carol");
        self.subject.gateway().set(Outage::Writes);
        carol.approve(digest(&namespace.workspace(APP)?)?)?;
        let failed = self.approve(&namespace.workspace(APP)?)?;
        expect(&failed, "ApplyFailed")?;
        ensure!(self.subject.objects()? == before, "an object was deleted");
        self.subject.gateway().set(Outage::None);

        let retry = self.reconcile()?;
        carol.approve(digest(&retry)?)?;
        self.production.team.user("bob").approve(digest(&retry)?)?;
        namespace.wait_gone(APP)?;
        let remaining = self.subject.objects()?;
        ensure!(remaining.is_empty(), "objects remain: {remaining:?}");
        Ok(())
    }

    fn namespace(&self) -> &Namespace {
        &self.production.team.namespace
    }

    /// Writes the Workspace with the current variables, and returns it when its plan awaits approval.
    fn write(&self) -> Result<Value> {
        let module = fs::read_to_string(layout::root().join(MODULES).join(format!("{}.tf", S::PROVIDER)))?;
        let mut variables = self.subject.variables()?;
        variables["name"] = json!(self.name);
        variables["revision"] = json!(self.revision);
        self.production.write(&module, &variables)?;

        let workspace = self.settled(|_| true)?;
        expect(&workspace, "AwaitingApproval").map(|()| workspace)
    }

    /// Approves the plan of `pending` as a second person, and returns the Workspace after the apply.
    fn approve(&self, pending: &Value) -> Result<Value> {
        let team = &self.production.team;
        let latest = || anyhow::Ok(team.applies()?.pop().unwrap_or_default());
        let earlier = latest()?;
        team.user("bob").approve(digest(pending)?)?;
        eventually("the apply has ended", || {
            let run = latest()?;
            Ok(
                run["metadata"]["name"] != earlier["metadata"]["name"]
                    && run["status"]["outcome"].is_string(),
            )
        })?;
        self.settled(|workspace| ready(workspace) != "AwaitingApproval")
    }

    fn reconcile(&self) -> Result<Value> {
        self.requests.set(self.requests.get() + 1);
        let token = format!("request-{}", self.requests.get());
        self.namespace().request(APP, &token)?;
        self.settled(|workspace| workspace["status"]["lastHandledReconcileAt"] == token)
    }

    /// Waits until `is_reached`, and nothing runs. Fails if the Workspace is ready although the real objects differ.
    fn settled(&self, is_reached: impl Fn(&Value) -> bool) -> Result<Value> {
        let workspace = self
            .namespace()
            .wait(APP, "the Workspace has settled", |workspace| {
                (condition(workspace, "Ready")? != "Unknown" && is_reached(workspace))
                    .then(|| workspace.clone())
            })?;

        if condition(&workspace, "Ready").as_deref() == Some("True") {
            let (real, expected) = (self.subject.objects()?, S::expected(&self.name, self.revision));
            ensure!(
                real == expected,
                "ready with {real:?} instead of {expected:?}: {:#}",
                workspace["status"]
            );
        }
        Ok(workspace)
    }
}

fn expect(workspace: &Value, reason: &str) -> Result<()> {
    ensure!(
        ready(workspace) == reason,
        "expected {reason}: {:#}",
        workspace["status"]
    );
    Ok(())
}

fn digest(workspace: &Value) -> Result<&str> {
    workspace["status"]["plan"]["digest"]
        .as_str()
        .context("there is no plan")
}
