//! Waits for the Workspaces of a case, and runs the commands that their messages name.

use anyhow::{Context, Result};
use ashlar_e2e::{condition, eventually, reason};
use jiff::Timestamp;
use serde_json::{Value, json};

use super::case::{Case, items, poll};

impl Case {
    pub(crate) fn workspace(&self, name: &str) -> Result<Value> {
        self.find(&workspaces_in(&self.namespace), name)?
            .with_context(|| format!("Workspace {name} does not exist"))
    }

    /// Changes a Workspace by a merge patch.
    pub(crate) fn patch(&self, name: &str, patch: &Value) -> Result<()> {
        self.installation
            .api
            .patch_workspace(&self.namespace, name, patch)
    }

    /// Waits until a Workspace exists and is as wanted. `what` continues a sentence that begins with the Workspace.
    pub(crate) fn wait(&self, name: &str, what: &str, wanted: impl Fn(&Value) -> bool) -> Result<Value> {
        poll(&format!("Workspace {name} {what}"), || {
            let workspace = self.find(&workspaces_in(&self.namespace), name)?;
            Ok(workspace.filter(&wanted))
        })
    }

    pub(crate) fn wait_reason(&self, name: &str, wanted: &str) -> Result<Value> {
        self.wait(name, &format!("has the reason {wanted}"), |workspace| {
            ready_reason(workspace).as_deref() == Some(wanted)
        })
    }

    pub(crate) fn wait_ready(&self, name: &str) -> Result<Value> {
        self.wait(name, "is ready", is_ready)
    }

    /// Waits until an existing Workspace is being deleted and is as wanted. Fails as soon as it is gone.
    pub(crate) fn wait_deleted(
        &self,
        name: &str,
        what: &str,
        wanted: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let what = format!("Workspace {name} is being deleted and {what}");
        poll(&what, || {
            let workspace = self
                .workspace(name)
                .with_context(|| format!("waiting until {what}"))?;
            Ok((is_terminating(&workspace) && wanted(&workspace)).then_some(workspace))
        })
    }

    pub(crate) fn wait_terminating(&self, name: &str) -> Result<Value> {
        self.wait_deleted(name, "still exists", |_| true)
    }

    /// Waits until a deleted Workspace names the Application that delays its destroy.
    pub(crate) fn wait_delayed_by(&self, name: &str, application: &str) -> Result<Value> {
        self.wait_deleted(name, &format!("names Application {application}"), |workspace| {
            messages(workspace).contains(application)
        })
    }

    /// Waits until a destroy awaits approval because the Workspace may still be desired.
    pub(crate) fn wait_still_desired(&self, name: &str) -> Result<Value> {
        self.wait_deleted(name, "awaits approval because it is still desired", |workspace| {
            ready_reason(workspace).as_deref() == Some("AwaitingApproval")
                && items(&workspace["status"]["conditions"])
                    .iter()
                    .any(|condition| condition["type"] == "StillDesired" && condition["status"] == "True")
        })
    }

    pub(crate) fn wait_gone(&self, name: &str) -> Result<()> {
        eventually(&format!("Workspace {name} is gone"), || {
            Ok(self.find(&workspaces_in(&self.namespace), name)?.is_none())
        })
    }

    /// Waits until a condition names a command that starts with `prefix`, and returns the messages of the conditions.
    pub(crate) fn wait_advice(&self, name: &str, prefix: &str) -> Result<String> {
        let workspace = self.wait(name, &format!("names the command `{prefix}`"), |workspace| {
            command(&messages(workspace), prefix).is_ok()
        })?;
        Ok(messages(&workspace))
    }

    /// Like [`Self::wait_advice`], and runs that command.
    pub(crate) fn follow_advice(&self, name: &str, prefix: &str) -> Result<()> {
        self.run(command(&self.wait_advice(name, prefix)?, prefix)?)
            .map(drop)
    }

    /// Waits until a deleted Workspace is still desired, and runs the handover that it names. Returns the plugin's output.
    pub(crate) fn hand_over(&self, name: &str) -> Result<String> {
        let advice = messages(&self.wait_still_desired(name)?);
        let printed = self.run(command(&advice, "kubectl ashlar handover")?)?;
        Ok(format!("{}\n{}", printed.stdout, printed.stderr))
    }

    /// Waits until a plan awaits approval, and returns its digest.
    pub(crate) fn wait_digest(&self, name: &str) -> Result<String> {
        let workspace = self.wait_reason(name, "AwaitingApproval")?;
        let digest = workspace["status"]["plan"]["digest"].as_str();
        Ok(digest.context("no plan awaits the approval")?.to_owned())
    }

    /// Waits until a plan awaits approval, and approves it with the plugin.
    pub(crate) fn approve(&self, name: &str) -> Result<()> {
        let digest = self.wait_digest(name)?;
        self.run(&format!("kubectl ashlar approve {name} --digest {digest} --yes"))
            .map(drop)
    }

    /// Requests a plan of a deleted Workspace and waits for it, so that the status reflects what has happened so far.
    pub(crate) fn plan_destroy_again(&self, name: &str) -> Result<()> {
        let token = Timestamp::now().to_string();
        self.patch(
            name,
            &json!({"metadata": {"annotations": {"ashlar.dev/requestedAt": token}}}),
        )?;
        self.wait_deleted(name, "has planned again", |workspace| {
            workspace["status"]["lastHandledReconcileAt"] == token
        })
        .map(drop)
    }
}

pub(super) fn workspaces_in(namespace: &str) -> String {
    format!("/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/workspaces")
}

pub(super) fn is_ready(workspace: &Value) -> bool {
    !is_terminating(workspace) && condition(workspace, "Ready").as_deref() == Some("True")
}

pub(crate) fn is_terminating(object: &Value) -> bool {
    !object["metadata"]["deletionTimestamp"].is_null()
}

/// Whether the second of this timestamp has ended. Kubernetes stores whole seconds, so only then is the next event a later one.
pub(crate) fn has_passed(timestamp: &Value) -> bool {
    let time = timestamp.as_str().and_then(|text| text.parse::<Timestamp>().ok());
    time.is_some_and(|time| time.as_second() < Timestamp::now().as_second())
}

/// The reason of `Ready`, if it describes the current generation.
pub(crate) fn ready_reason(workspace: &Value) -> Option<String> {
    condition(workspace, "Ready").and(reason(workspace, "Ready"))
}

/// The messages of all conditions, each on its own lines.
pub(crate) fn messages(workspace: &Value) -> String {
    let conditions = items(&workspace["status"]["conditions"]).iter();
    Vec::from_iter(conditions.filter_map(|condition| condition["message"].as_str())).join("\n")
}

/// The first command that `text` has between backticks and that starts with `prefix`.
pub(crate) fn command<'a>(text: &'a str, prefix: &str) -> Result<&'a str> {
    text.lines()
        .flat_map(|line| line.split('`').skip(1).step_by(2))
        .find(|command| command.starts_with(prefix))
        .with_context(|| format!("this text does not name the command `{prefix}`: {text}"))
}
