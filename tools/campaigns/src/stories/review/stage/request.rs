//! The part of an event that happens in the cluster, the provider or the receiver.

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::GitHost as _;
use ashlar_testkit::receiver::Answer;
use serde_json::{Value, json};

use super::Stage;
use super::host::REVIEWER;
use crate::stories::api::{CORE, items, make_run_due, object};
use crate::stories::review::event::{Event, HostOutage, ReceiverOutage, Stack};
use crate::stories::review::manifest::{self, DENY_LABEL, HOST_SECRET, RECEIVER_SECRET, REPOSITORY};
use crate::stories::review::situation::Situation;
use crate::stories::team::User;

impl Stage<'_> {
    pub(super) fn request(&mut self, event: &Event, next: &Situation) -> Result<()> {
        match *event {
            Event::Create { .. } => self.create(),
            Event::Manual { ref stacks, reviews } => {
                let reviewer = self.host.user(REVIEWER)?.id;
                let reviews = reviews.then(|| json!({"url": self.site.url, "users": [reviewer]}));
                let patch =
                    json!({"spec": {"approval": {"policy": "Manual", "pullRequestReviews": reviews}}});
                stacks
                    .iter()
                    .try_for_each(|stack| self.patch_workspace(*stack, &patch))
            }
            Event::ApprovePreview { number, .. } => self.decide(event, "Approve", Some(number)),
            Event::RejectPreview { number, .. } => self.decide(event, "Reject", Some(number)),
            Event::Approve { .. } => self.decide(event, "Approve", None),
            Event::Drift { stack } => self.change_outside(stack, next),
            Event::Reconcile { stack } => self.patch_workspace(stack, &self.plan_request()),
            Event::Wait { stack } => make_run_due(
                self.api,
                &format!("{}/{}", self.collection("workspaces"), stack.name()),
            ),
            Event::MinimalRefresh | Event::Depend { .. } | Event::UpstreamOutputs => {
                Stack::ALL.into_iter().try_for_each(|stack| {
                    let patch = manifest::settings(stack, &self.site, &next.setup);
                    self.patch_workspace(stack, &patch)
                })
            }
            Event::Deny | Event::Allow => {
                let labels = json!({DENY_LABEL: next.setup.denies_deletions.to_string()});
                let path = format!("{CORE}/namespaces/{}", self.name);
                self.api.patch(&path, &json!({"metadata": {"labels": labels}}))
            }
            Event::Suspend { stack } => self.patch_workspace(stack, &json!({"spec": {"suspend": true}})),
            Event::Resume { stack } => self.patch_workspace(stack, &json!({"spec": {"suspend": false}})),
            Event::Fail { run } => self.world.faults(&manifest::faults(Some(run))),
            Event::Repair => {
                self.world.faults(&manifest::faults(None))?;
                self.retry()
            }
            Event::GitUp => self.retry(),
            Event::HostUp => self.request_poll(),
            Event::ReceiverDown { outage } => {
                self.receiver.answer_always(match outage {
                    ReceiverOutage::ServerError => Answer::Status(500),
                    ReceiverOutage::Gone => Answer::Status(410),
                    ReceiverOutage::Drop => Answer::Drop,
                });
                Ok(())
            }
            Event::ReceiverUp => {
                self.receiver.answer_always(Answer::Status(200));
                self.touch_secret(RECEIVER_SECRET)
            }
            Event::Restart => {
                self.operator.stop()?;
                self.start_operator()
            }
            Event::Kill => {
                self.operator.kill(self.environment.testbed, &self.name)?;
                self.start_operator()
            }
            // These happen only on the host.
            #[rustfmt::skip]
            Event::Begin | Event::End | Event::Open { .. } | Event::Push { .. } | Event::Rebase { .. } | Event::Close { .. }
            | Event::Reopen { .. } | Event::Merge { .. } | Event::Commit { .. } | Event::Review { .. }
            | Event::HostDown { .. } | Event::LoseResponse | Event::GitDown => Ok(()),
        }
    }

    /// The Notifier precedes the Workspaces, because it reports no earlier applies.
    fn create(&mut self) -> Result<()> {
        for secret in manifest::secrets(&self.site) {
            self.api.post(&self.secrets(), &secret)?;
        }
        self.api
            .post(&self.collection("notifiers"), &manifest::notifier())?;
        self.api.post(
            &self.collection("repositories"),
            &manifest::repository(&self.site),
        )?;
        for stack in Stack::ALL {
            let spec = manifest::spec(stack, &self.site);
            self.api.create_workspace(&self.name, stack.name(), &spec)?;
        }
        self.start_operator()?;
        let url = format!(
            "http://{}/hooks/{}/{REPOSITORY}",
            self.operator.webhook_address(),
            self.name
        );
        self.host.add_webhook(&url, &manifest::webhook_secret())
    }

    /// Creates the PlanApprovals that the plugin would, for the previews of `number` or for a Workspace's own plan.
    fn decide(&self, event: &Event, decision: &str, number: Option<usize>) -> Result<()> {
        let mut objects = self.pull_requests.iter();
        let request = objects.find(|request| request["spec"]["number"] == json!(number));
        for (stack, digest) in self.now().decided_plans(event) {
            let workspace = self.mirror.get("workspaces", stack.name());
            let mut entries = request
                .into_iter()
                .flat_map(|request| items(&request["status"]["workspaces"]));
            let preview = entries.find(|entry| entry["name"] == stack.name());
            let plan = &preview.unwrap_or(&workspace["status"])["plan"];
            let spec = json!({
                "workspace": stack.name(),
                "digest": digest,
                "inputs": plan["basis"]["inputs"],
                "pullRequest": request.map(|request| &request["metadata"]["name"]),
                "decision": decision,
                "approver": User::Admin.username(),
            });
            let name = format!("{}-{}", stack.name(), self.unique_name());
            let mut approval = object("PlanApproval", &name, &spec);
            approval["metadata"]["labels"] =
                json!({"ashlar.dev/workspace-uid": workspace["metadata"]["uid"]});
            if decision == "Approve" {
                let (kind, owner) =
                    request.map_or(("Workspace", workspace), |request| ("PullRequest", request));
                approval["metadata"]["ownerReferences"] = json!([{
                    "apiVersion": "ashlar.dev/v1alpha1",
                    "kind": kind,
                    "name": owner["metadata"]["name"],
                    "uid": owner["metadata"]["uid"],
                }]);
            }
            self.api.post(&self.collection("planapprovals"), &approval)?;
        }
        Ok(())
    }

    fn change_outside(&self, stack: Stack, next: &Situation) -> Result<()> {
        let mut pots = self.world.read_pots()?.into_iter();
        let pot = pots.find(|pot| pot.name == stack.name());
        let id = pot.context("the object does not exist")?.id;
        let mut attributes = self.world.attributes(&id).context("cannot read the object")?;
        attributes["glaze"] = json!(next.objects.get(&stack));
        self.world.put_pot_attributes(&id, &attributes)
    }

    /// Requests plans, which also repeats the previews. Those of a suspended Workspace are repeated only after an edit.
    fn retry(&self) -> Result<()> {
        for stack in Stack::ALL {
            let mut patch = self.plan_request();
            if self.now().setup.suspended.contains(&stack) {
                patch["spec"] = json!({"timeout": format!("{}m", 60 + self.steps.len())});
            }
            self.patch_workspace(stack, &patch)?;
        }
        Ok(())
    }

    /// Ends the Repository's backoff, as a webhook does. Only a changed Secret ends a `Retry-After` period.
    fn request_poll(&self) -> Result<()> {
        if self.now().setup.host_outage == Some(HostOutage::RateLimit) {
            return self.touch_secret(HOST_SECRET);
        }
        let path = format!("{}/{REPOSITORY}/status", self.collection("repositories"));
        let time = format!("2000-01-01T00:00:00.{:06}Z", self.steps.len());
        self.api.patch(&path, &json!({"status": {"lastEventAt": time}}))
    }

    fn touch_secret(&self, name: &str) -> Result<()> {
        let patch = json!({"stringData": {"changed": self.unique_name()}});
        self.api.patch(&format!("{}/{name}", self.secrets()), &patch)
    }

    fn plan_request(&self) -> Value {
        json!({"metadata": {"annotations": {"ashlar.dev/requestedAt": self.unique_name()}}})
    }

    fn patch_workspace(&self, stack: Stack, patch: &Value) -> Result<()> {
        self.api.patch_workspace(&self.name, stack.name(), patch)
    }

    fn unique_name(&self) -> String {
        format!("step-{:03}", self.steps.len())
    }
}
