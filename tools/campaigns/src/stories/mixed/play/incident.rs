//! The incidents of the database, and the drift checks and retries that notice them.

use anyhow::{Context, Result};
use ashlar_testkit::testbed::kiln::{OutageDeletes, UpdateFailure};
use serde_json::json;

use super::Play;
use crate::stories::api::{REQUESTED_AT, make_run_due, object, reason};
use crate::stories::mixed::event::{Attribute, Failure, Incident, Interruption, Object, Stack};
use crate::stories::mixed::manifest::database::{DRIFTED_COMMENT, DRIFTED_LIMIT};
use crate::stories::mixed::setup::Setup;
use crate::stories::operator::QUIET_POLLS;
use crate::stories::team::User;

impl Play<'_> {
    pub(super) fn have_incident(&mut self, incident: Incident, setup: &Setup, next: &Setup) -> Result<()> {
        let stack = self.options.database.stack.context("the story has no database")?;
        match incident {
            Incident::FailUpdates { object, failure } => {
                return self.world.fail_updates(&pattern(object), update_failure(failure));
            }
            Incident::Interrupt { how } => return self.interrupt(stack, how, setup, next),
            Incident::Outage { object } => self
                .world
                .begin_outage(&pattern(object), OutageDeletes::Pretend)?,
            Incident::Recover => self.world.recover()?,
            Incident::Lose { object } => self.delete_object(object)?,
            Incident::Drift { attribute } => {
                let (attribute, value) = match attribute {
                    Attribute::Limit => ("connection_limit", json!(DRIFTED_LIMIT)),
                    Attribute::Comment => ("comment", json!(DRIFTED_COMMENT)),
                };
                self.world
                    .edit_role(self.real_id(Object::Owner)?, attribute, value)?;
            }
            Incident::Renew => self.world.age_cert(self.real_id(Object::Cert)?)?,
            Incident::CheckDrift => {}
        }

        // A pending destroy keeps its plan, so that its apply finds another situation than the plan did.
        if next.is_managed(stack) {
            self.plan_again(stack)?;
        }
        Ok(())
    }

    /// Lets the back-off pass once, if the last run of the database's Workspace failed.
    pub(super) fn retry_failed_run(&mut self) -> Result<()> {
        if let Some(stack) = self.options.database.stack
            && self.facts.database.has_failed()
        {
            self.write_workspace(stack, make_run_due)?;
            self.settle()?;
        }
        Ok(())
    }

    /// Makes the next check or retry due. A Workspace that has neither waits for a user anyway, who requests a plan.
    fn plan_again(&mut self, stack: Stack) -> Result<()> {
        let database = &self.facts.database;
        if database.is_ready || database.has_failed() || database.reason == "AwaitingApproval" {
            self.write_workspace(stack, make_run_due)
        } else {
            self.annotate(stack, REQUESTED_AT)
        }
    }

    /// Stops the apply while it updates `owner`, on which `release` depends. The creation has then not begun, so its
    /// outcome is not uncertain.
    fn interrupt(&mut self, stack: Stack, how: Interruption, setup: &Setup, next: &Setup) -> Result<()> {
        let blocked = self.world.count("blocked", "update", "")?;
        self.world.block("update", &pattern(Object::Owner))?;
        self.world
            .begin_outage(&pattern(Object::Release), OutageDeletes::Pretend)?;
        self.commit(&setup.main, &next.main)?;
        self.wait_for("update the owner", |play| {
            Ok(play.world.count("blocked", "update", "")? > blocked)
        })?;
        self.operator.wait_until_quiet(QUIET_POLLS);

        match how {
            Interruption::Kill => {
                self.operator
                    .kill(self.environment.testbed, &self.site.namespaces[0])?;
                self.world.unblock()?;
                self.start_operator()?;
                // The outcome of the update is uncertain until the next plan has read `owner`.
                self.settle()?;
                self.retry_failed_run()
            }
            Interruption::Cancel => self.cancel(stack),
        }
    }

    fn cancel(&mut self, stack: Stack) -> Result<()> {
        let spec =
            json!({"type": "Cancel", "workspace": self.names[&stack], "requester": User::Admin.username()});
        let operation = object("Operation", &self.unique_name("cancel"), &spec);
        self.write(|api| api.post(&self.collection(stack.namespace(), "operations"), &operation))?;
        self.wait_for("stop the apply", |play| {
            Ok(reason(&play.api.get(&play.workspace(stack))?["status"]) == "Stopping")
        })?;

        self.world.unblock()?;
        self.settle()?;
        self.annotate(stack, REQUESTED_AT)
    }
}

/// Matches the object under all its names.
fn pattern(object: Object) -> String {
    format!("{}*", object.name())
}

fn update_failure(failure: Failure) -> UpdateFailure {
    match failure {
        Failure::Unreachable => UpdateFailure::Unreachable,
        Failure::RolledBack => UpdateFailure::RolledBack,
        Failure::RenameUnanswered => UpdateFailure::RenameUnanswered,
        Failure::AfterRename => UpdateFailure::AfterRename,
        Failure::AfterWrite => UpdateFailure::AfterWrite,
    }
}
