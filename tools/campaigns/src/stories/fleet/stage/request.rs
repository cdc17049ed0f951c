//! The events that are more than a change of the manifests.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use ashlar_testkit::process;
use serde_json::json;

use super::Stage;
use crate::stories::api::{CHECK_SOURCE, REQUESTED_AT, has_status, object};
use crate::stories::fleet::event::Event;
use crate::stories::fleet::manifest::CONFIRM_LABEL;
use crate::stories::fleet::setup::{Life, Namespace};
use crate::stories::fleet::situation::Workspace;
use crate::stories::operator::STEP_TIMEOUT;
use crate::stories::team::User;

/// Exceeds the time in which the operator releases a namespace without Workspaces.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(120);
/// After the release, one attempt of the namespace controller may be in progress, and the next one may have a conflict.
const MAX_ATTEMPTS: usize = 3;
const NAMESPACE_POLL: Duration = Duration::from_secs(1);

/// `Some` holds an error of the request, which the judge must see. `Err` is a failure of the testbed.
pub(super) type Reply = Result<Option<String>>;

impl Stage<'_> {
    /// Runs before the setup changes.
    pub(super) fn request(&mut self, event: &Event) -> Reply {
        match event {
            Event::Reconcile { stack } => {
                self.annotate(REQUESTED_AT, |workspace| workspace.is_selected(stack.as_deref()))?
            }
            Event::Poll { stack } => {
                self.annotate(CHECK_SOURCE, |workspace| workspace.is_selected(stack.as_deref()))?
            }
            Event::Retry => self.annotate(REQUESTED_AT, Workspace::has_failed)?,
            Event::Approve { stack } => self.approve(stack)?,
            Event::Retain { stack } => {
                let stack = &self.now.setup.stacks[stack];
                // It has no manifest any longer.
                if stack.life != Life::Declared {
                    self.patch_workspace(&stack.workspace, &json!({"spec": {"deletionPolicy": "Retain"}}))?;
                }
            }
            Event::ConfirmDestroys => {
                let patch = json!({"metadata": {"labels": {CONFIRM_LABEL: "true"}}});
                self.api.patch(&self.namespace(), &patch)?;
            }
            Event::Argo(event) => return self.request_argo(event),
            Event::Adopt { stack } => return self.adopt(stack),
            Event::Backup => self.back_up()?,
            Event::Restore { workspaces_first } => {
                self.lose_cluster()?;
                self.start_operator()?;
                if !*workspaces_first {
                    self.restore_secrets()?;
                }
                self.restore_workspaces()?;
            }
            Event::RestoreSecrets => self.restore_secrets()?,
            Event::DeleteNamespace => return self.delete_namespace(),
            Event::CreateNamespace => return self.create_namespace(),
            Event::Stop => self.operator.stop()?,
            Event::Start => self.start_operator()?,
            #[rustfmt::skip]
            Event::Begin | Event::Add { .. } | Event::Use { .. } | Event::Replace { .. } | Event::Commit { .. }
            | Event::Rename { .. } | Event::Delete { .. } | Event::Destroy { .. } | Event::Manage { .. }
            | Event::Recreate { .. } | Event::Prune { .. } | Event::PruneKey { .. } | Event::ApplyInputs
            | Event::Encrypt { .. } | Event::RotateKey { .. } | Event::MinimalRefresh => {}
        }
        Ok(None)
    }

    fn annotate(&self, annotation: &str, is_selected: impl Fn(&Workspace) -> bool) -> Result<()> {
        let patch = json!({"metadata": {"annotations": {annotation: self.unique_name()}}});
        for workspace in self
            .now
            .workspaces
            .iter()
            .filter(|workspace| is_selected(workspace))
        {
            match self.patch_workspace(&workspace.name, &patch) {
                // An earlier request has let its deletion end.
                Err(error) if has_status(&error, 404) => {}
                result => result?,
            }
        }
        Ok(())
    }

    fn approve(&mut self, stack: &str) -> Result<()> {
        let workspaces = self.now.workspaces_of(stack).into_iter();
        let mut workspaces = workspaces.filter(|workspace| self.now.is_approvable(workspace));
        let pending =
            workspaces.find_map(|workspace| Some((workspace.name.clone(), workspace.pending.clone()?)));
        let (name, digest) = pending.context("no plan is pending")?;
        self.approved.insert(digest.clone());
        if self.now.setup.namespace == Namespace::Deleted {
            return self.patch_workspace(&name, &json!({"spec": {"approval": {"approvedPlan": digest}}}));
        }
        let spec = json!({"workspace": name, "digest": digest, "decision": "Approve", "approver": User::Admin.username()});
        let approval = object("PlanApproval", &self.unique_name(), &spec);
        self.api.post(&self.collection("planapprovals"), &approval)
    }

    fn adopt(&self, stack: &str) -> Reply {
        let message = &self
            .now
            .current(stack)
            .context("the Workspace does not exist")?
            .message;
        let mut quoted = message.split('`');
        let Some(arguments) = quoted.find_map(|text| text.strip_prefix("kubectl ashlar state adopt ")) else {
            return Ok(Some(format!("the message has no command: {message}")));
        };
        let mut command = self.environment.testbed.plugin_command(&self.name);
        command
            .args(["state", "adopt"])
            .args(arguments.split_whitespace());
        Ok(process::output(&mut command)
            .err()
            .map(|error| format!("{error:#}")))
    }

    fn delete_namespace(&self) -> Reply {
        match self.api.delete(&self.namespace()) {
            Err(error) if has_status(&error, 403) || has_status(&error, 422) => Ok(Some(error.to_string())),
            result => result.map(|()| None),
        }
    }

    /// The namespace controller deletes one object at a time, so an attempt can take minutes on a busy machine. Only failed
    /// attempts show that something holds the namespace.
    fn create_namespace(&self) -> Reply {
        // An update ends the controller's backoff. It also makes an attempt in progress fail, so it is not repeated.
        let update = json!({"metadata": {"annotations": {"example.test/awaited": "true"}}});
        match self.api.patch(&self.namespace(), &update) {
            Err(error) if has_status(&error, 404) => {}
            result => result?,
        }
        let (start, mut earlier_attempts) = (Instant::now(), 0);
        loop {
            let attempts = self
                .environment
                .testbed
                .cluster
                .namespace_deletion_attempts(&self.name)?;
            let namespace = match self.api.get(&self.namespace()) {
                Err(error) if has_status(&error, 404) => break,
                result => result?,
            };
            if start.elapsed() < RELEASE_TIMEOUT {
                earlier_attempts = attempts;
            } else if attempts >= earlier_attempts + MAX_ATTEMPTS
                || start.elapsed() > RELEASE_TIMEOUT + STEP_TIMEOUT
            {
                return Ok(Some(namespace["status"]["conditions"].to_string()));
            }
            sleep(NAMESPACE_POLL);
        }
        self.environment.testbed.create_namespace(&self.name)?;
        Ok(None)
    }

    fn namespace(&self) -> String {
        format!("/api/v1/namespaces/{}", self.name)
    }

    fn unique_name(&self) -> String {
        format!("step-{:03}", self.history.steps.len())
    }
}
