//! The *record*: the facts about a Workspace that are stored with its state, in an annotation of the state's Secret.
//!
//! A Workspace that is restored from a backup has no status and a new UID, so it recovers these facts from the record.
//! They include the pins of modules and providers, the one-time operations that were applied, and the *holds*, which
//! list changes that need approval in any later plan.

use ashlar_api::{Hold, ModulePin, ProviderVersion, WorkspaceStatus};
use ashlar_store::Recovered;
use serde::{Deserialize, Serialize};

use crate::states::{baseline::Baseline, state::state_identity};

/// The annotations of one object may total 256 KiB.
const MAX_BYTES: usize = 200 << 10;

/// The size limit of `status.spentPlans`.
const MAX_SPENT_PLANS: usize = 10;
/// The size limit of `status.replaced` and of `status.invoked`.
const MAX_ONE_TIME_ADDRESSES: usize = 64;

/// The size limit of `status.dependencies`.
pub const MAX_DEPENDENCIES: usize = 500;

/// The size limit of `status.requesters`. A full list may have omitted a user, so the authors count as unknown.
pub const MAX_REQUESTERS: usize = 32;

/// Adds a user to `status.requesters`, unless the list is full or has the user.
pub fn add_requester(requesters: &mut Vec<String>, requester: &str) {
    if requesters.len() < MAX_REQUESTERS && !requesters.iter().any(|known| known == requester) {
        requesters.push(requester.to_owned());
    }
}

/// Identifies a version of a state by its lineage, serial and resource count. It needs no key, so it stays valid in a
/// restored cluster. The result is stored, so its format must not change.
pub fn version(stored: &Recovered) -> String {
    let identity = state_identity(stored);
    format!(
        "{:.64} {} {}",
        identity.lineage, identity.serial, identity.resource_count
    )
}

/// The record of one state. It is stored as JSON, which later releases must be able to read. Each field before `origin`
/// copies the status field of the same name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct StateRecord {
    spent_plans: Vec<String>,
    replaced: Vec<String>,
    invoked: Vec<String>,
    pub providers: Vec<ProviderVersion>,
    pub last_handled_provider_upgrade: Option<String>,
    /// The pinned revisions of child modules. Anyone who can write Secrets can forge a pin, so a pin must not select
    /// content from a cache that tenants share.
    pub modules: Vec<ModulePin>,
    pub last_handled_upgrade: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<Hold>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holds_version: Option<i32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dependencies: Vec<String>,
    /// Identifies the settings with which the objects were created; see [`super::origin`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<String>,
    /// The namespaces that `spec.outputs.shareWith` lists or has listed. Their Workspaces may depend on this one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shared_with: Vec<String>,
    /// The users whose Operations have edited the state since the last apply or plan without changes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requesters: Vec<String>,
    /// The [`version`] of the state when its last Workspace was deleted. With it, the next Workspace detects edits made
    /// in between. The next apply, or the next plan without changes, clears this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub released: Option<String>,
    /// Whether a user handed the state over when its Workspace was deleted. The resources then still exist, and still
    /// use that Workspace's dependencies. This field is cleared together with `released`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub handed_over: bool,
    /// Who had suspended the deleted Workspace and why, if a GitOps tool tracked it. The next Workspace of the state
    /// inherits the suspension. This field is cleared together with `released`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub suspension: Option<String>,
    /// Facts from the last apply or empty plan, with which later plans explain their changes. Runs read and update them
    /// in the stored record, so this field is empty in a run's request.
    #[serde(skip_serializing_if = "Baseline::is_empty")]
    pub baseline: Baseline,
}

impl StateRecord {
    pub fn of(status: &WorkspaceStatus) -> Self {
        let source = status.source.clone().unwrap_or_default();
        Self {
            spent_plans: status.spent_plans.clone(),
            replaced: status.replaced.clone(),
            invoked: status.invoked.clone(),
            providers: status.providers.clone(),
            last_handled_provider_upgrade: status.last_handled_provider_upgrade.clone(),
            modules: source.modules,
            last_handled_upgrade: source.last_handled_upgrade,
            holds: status.holds.clone(),
            holds_version: (status.holds_version > 0).then_some(status.holds_version),
            dependencies: status.dependencies.clone(),
            origin: None,
            shared_with: Vec::new(),
            requesters: Vec::new(),
            released: None,
            handed_over: false,
            suspension: None,
            baseline: Baseline::default(),
        }
    }

    /// Reads the record of a state, even if a Workspace with another name wrote it.
    pub fn read(stored: &Recovered) -> Self {
        Self::parse(stored.record.as_deref())
    }

    pub fn parse(text: Option<&str>) -> Self {
        text.and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or_default()
    }

    /// The record as JSON. If it is too large, module pins are dropped until it fits.
    pub fn encode(mut self) -> String {
        let text = serde_json::to_string(&self).unwrap_or_default();
        if text.len() <= MAX_BYTES || self.modules.is_empty() {
            return text;
        }

        self.modules.truncate(self.modules.len() / 2);
        self.encode()
    }

    /// Copies the record to a status that has no state yet, as after a restore from a backup.
    pub fn restore(&self, status: &mut WorkspaceStatus) {
        // The Secret may have been edited, and a list beyond the schema's limit would make every status update fail.
        let limited = |list: &[String], limit| list.iter().take(limit).cloned().collect();
        status.spent_plans = limited(&self.spent_plans, MAX_SPENT_PLANS);
        status.replaced = limited(&self.replaced, MAX_ONE_TIME_ADDRESSES);
        status.invoked = limited(&self.invoked, MAX_ONE_TIME_ADDRESSES);
        status.dependencies = limited(&self.dependencies, MAX_DEPENDENCIES);

        status.providers.clone_from(&self.providers);
        status
            .last_handled_provider_upgrade
            .clone_from(&self.last_handled_provider_upgrade);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERSION_1: &str = r#"{"spentPlans":["sha256:aa"],"replaced":["a.b"],"invoked":["action.c.d"],"providers":[{"source":"registry.terraform.io/hashicorp/random","version":"3.7.2"}],"lastHandledProviderUpgrade":"1","modules":[{"source":"git::https://example.com/m.git","revision":"abc","digest":"sha256:bb"}],"lastHandledUpgrade":"2"}"#;

    #[test]
    fn the_stored_format_is_read_completely() {
        let record = StateRecord::read(&Recovered {
            record: Some(VERSION_1.to_owned()),
            ..Recovered::default()
        });
        let mut status = WorkspaceStatus::default();
        record.restore(&mut status);
        assert_eq!(
            (&*status.replaced[0], &*status.providers[0].version),
            ("a.b", "3.7.2")
        );
        assert_eq!(record.encode(), VERSION_1);
    }
}
