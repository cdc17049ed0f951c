//! In format 1, the state Secret owned its journal and chunks. The first plan of the current operator removes those references.

use anyhow::{Result, ensure};
use serde_json::Value;

use crate::{
    support::{items, poll, text},
    upgrade::Upgrade,
};

impl Upgrade<'_> {
    /// Checks that the parts of a Workspace's state still exist, and no longer have an owner.
    pub(crate) fn check_owners_removed(&self, name: &str) -> Result<()> {
        let status = self.recorded_status(name)?;
        let state = text(&status["state"]["secret"])?;
        let is_part = |secret: &&Value| {
            items(&secret["metadata"]["ownerReferences"])
                .any(|owner| owner["kind"] == "Secret" && owner["name"] == state)
        };
        let parts = Vec::from_iter(self.recorded_list("secrets").filter(is_part));
        ensure!(!parts.is_empty(), "Secret {state} owns no Secret in the fixture");
        for recorded in parts {
            let part = text(&recorded["metadata"]["name"])?;
            poll(&format!("Secret {part} has no owner"), || {
                let current = self.cluster.get("secret", part)?;
                let metadata = &current["metadata"];
                ensure!(
                    metadata["uid"] == recorded["metadata"]["uid"],
                    "Secret {part} was deleted or replaced"
                );
                Ok(metadata["ownerReferences"].is_null().then_some(()))
            })?;
        }
        Ok(())
    }
}
