//! Saves and restores a namespace as `docs/backup.md` describes.

use anyhow::Result;
use serde_json::{Value, json};

use super::{Stage, secrets};
use crate::stories::api::{has_status, list, text};
use crate::stories::fleet::manifest::{self, Inputs};
use crate::stories::fleet::setup::Namespace;

/// The objects without their statuses, UIDs, finalizers and owners.
#[derive(Default)]
pub(super) struct Backup {
    secrets: Vec<Value>,
    workspaces: Vec<Value>,
}

impl Stage<'_> {
    pub(super) fn back_up(&mut self) -> Result<()> {
        let save = |collection: String| -> Result<Vec<Value>> {
            let mut objects = list(self.api, &collection)?;
            objects.retain(|object| {
                let name = text(&object["metadata"]["name"]);
                !name.starts_with("ashlar-plan-") && !name.starts_with("ashlar-job-")
            });
            Ok(objects.into_iter().map(without_identity).collect())
        };
        let backup = Backup {
            secrets: save(secrets(&self.name))?,
            workspaces: save(self.collection("workspaces"))?,
        };
        self.backup = backup;
        Ok(())
    }

    /// Simulates a new cluster, which has only the inputs. They do not come from the backup.
    pub(super) fn lose_cluster(&mut self) -> Result<()> {
        self.operator.stop()?;
        for workspace in &self.now.workspaces {
            self.patch_workspace(&workspace.name, &json!({"metadata": {"finalizers": null}}))?;
        }
        for collection in [
            self.collection("workspaces"),
            self.collection("planapprovals"),
            secrets(&self.name),
            format!("/apis/coordination.k8s.io/v1/namespaces/{}/leases", self.name),
        ] {
            self.api.delete(&collection)?;
        }
        // The states of an earlier namespace are not in the backup, so their installation must survive.
        if self.now.setup.namespace == Namespace::Original {
            self.api.delete(&secrets(&self.operator_namespace()))?;
        }
        let mut inputs = manifest::inputs(&self.now.setup, &self.site);
        inputs.retain(|(collection, _), _| *collection == secrets(&self.name));
        self.change_inputs(&Inputs::new(), &inputs)
    }

    /// Like a backup tool, it skips the objects that exist.
    pub(super) fn restore_secrets(&self) -> Result<()> {
        for secret in &self.backup.secrets {
            match self.api.post(&secrets(&self.name), secret) {
                Err(error) if has_status(&error, 409) => {}
                result => result?,
            }
        }
        Ok(())
    }

    pub(super) fn restore_workspaces(&self) -> Result<()> {
        let collection = self.collection("workspaces");
        let mut workspaces = self.backup.workspaces.iter();
        workspaces.try_for_each(|workspace| self.api.post(&collection, workspace))
    }
}

fn without_identity(mut object: Value) -> Value {
    if let Some(metadata) = object["metadata"].as_object_mut() {
        metadata.retain(|field, _| ["name", "labels", "annotations"].contains(&field.as_str()));
    }
    if let Some(fields) = object.as_object_mut() {
        fields.remove("status");
    }
    object
}
