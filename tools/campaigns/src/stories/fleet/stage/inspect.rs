//! Reads the Workspaces, the provider's log and objects, the output objects and the states.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use serde_json::Value;

use super::{Stage, secrets};
use crate::stories::api::{CORE, condition, has_open_request, is_working, items, list, text};
use crate::stories::fleet::history::{Call, Ending, Object, Outputs, stacks_of};
use crate::stories::fleet::manifest::OUTPUTS_LABEL;
use crate::stories::fleet::situation::Workspace;
use crate::stories::refresh::{Access, RefreshStatus};

impl Stage<'_> {
    /// The log is read last, so that it has every call that the Workspaces show.
    pub(super) fn inspect(&mut self) -> Result<()> {
        let workspaces = list(self.api, &self.collection("workspaces"))?;
        let entries = self.world.log_from(self.log_lines)?;
        self.log_lines += entries.len();
        for entry in entries {
            self.accesses.extend(Access::of(&entry));
            if entry.event == "finish" && entry.result == "ok" && entry.is_change() {
                let call = match entry.op.as_str() {
                    "delete" => Call::Delete(text(&entry.detail["id"]).to_owned()),
                    _ => Call::Write(object(&entry.detail["object"])?),
                };
                call.apply_to(&mut self.objects);
                self.calls.push(call);
            }
        }
        self.now.observe(
            workspaces.iter().map(workspace).collect(),
            stacks_of(&self.objects),
        );
        Ok(())
    }

    /// Only the Workspaces under Argo CD have output objects.
    pub(super) fn outputs(&self) -> Result<Outputs> {
        let mut outputs = Outputs::new();
        if self.argo.is_none() {
            return Ok(outputs);
        }
        for resource in ["secrets", "configmaps"] {
            let path = format!(
                "{CORE}/namespaces/{}/{resource}?labelSelector={OUTPUTS_LABEL}",
                self.name
            );
            for output in list(self.api, &path)? {
                let (name, uid) = (
                    text(&output["metadata"]["name"]),
                    text(&output["metadata"]["uid"]),
                );
                outputs.insert(format!("{name}.{resource}"), uid.to_owned());
            }
        }
        Ok(outputs)
    }

    /// Records the final objects, and reads the state of each stack with `ashlar state pull`.
    pub(in crate::stories::fleet) fn end(&mut self) -> Result<()> {
        let mut ending = Ending::default();
        for pot in self.world.read_pots()? {
            let attributes = self.world.attributes(&pot.id).unwrap_or_default();
            ending.objects.insert(pot.id, object(&attributes)?);
        }
        let mut states = Vec::new();
        for namespace in [self.name.clone(), self.operator_namespace()] {
            states.extend(list(
                self.api,
                &format!("{}?labelSelector=tfstate", secrets(&namespace)),
            )?);
        }
        // A lock alone creates a Secret without a state.
        states.retain(|secret| !text(&secret["data"]["tfstate"]).is_empty());
        for (name, stack) in &self.now.setup.stacks {
            let secret = format!("tfstate-default-{}", stack.suffix);
            let origin = format!("{}/{secret}", self.name);
            let mut all = states.iter().map(|state| &state["metadata"]);
            let found = all.find(|metadata| match stack.is_state_moved {
                true => text(&metadata["annotations"]["ashlar.dev/moved-from"]) == origin,
                false => text(&metadata["name"]) == secret,
            });
            if let Some(metadata) = found {
                let (namespace, suffix) =
                    (&metadata["namespace"], &metadata["labels"]["tfstateSecretSuffix"]);
                let pots = self
                    .environment
                    .testbed
                    .pots_in_state(text(namespace), text(suffix));
                let ids = pots.map(|pots| BTreeSet::from_iter(pots.into_iter().map(|pot| pot.id)));
                ending
                    .states
                    .insert(name.clone(), ids.map_err(|error| format!("{error:#}")));
            }
        }
        self.history.ending = Some(ending);
        Ok(())
    }
}

fn object(attributes: &Value) -> Result<Object> {
    Object::of(attributes).with_context(|| format!("unexpected object {attributes}"))
}

fn workspace(object: &Value) -> Workspace {
    let (metadata, status) = (&object["metadata"], &object["status"]);
    let ready = condition(status, "Ready");
    let reason = text(&ready["reason"]);
    let digest = status["plan"]["digest"]
        .as_str()
        .filter(|_| reason == "AwaitingApproval");
    Workspace {
        name: text(&metadata["name"]).to_owned(),
        uid: text(&metadata["uid"]).to_owned(),
        resource_version: text(&metadata["resourceVersion"]).to_owned(),
        reason: reason.to_owned(),
        message: text(&ready["message"]).to_owned(),
        is_ready: ready["status"] == "True" && ready["observedGeneration"] == metadata["generation"],
        is_deleting: metadata["deletionTimestamp"].is_string(),
        has_finalizer: metadata["finalizers"][0].is_string(),
        is_working: is_working(object)
            || items(&metadata["finalizers"]).any(|name| name == "foregroundDeletion"),
        has_open_request: has_open_request(object),
        pending: digest.map(str::to_owned),
        refresh: RefreshStatus::of(status),
    }
}
