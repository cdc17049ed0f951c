//! The result of the applies that precede a workload. Each trial starts from a copy of it.

use anyhow::Result;
use ashlar_testkit::testbed::kiln::World;
use serde_json::{Value, json};

use super::namespace::{CORE, Namespace};
use super::secret::{Role, Secret};
use super::workload::Workload;

/// The annotations that describe the stored data. The others refer to the Workspace and the lock of the baseline.
const FORMAT: [&str; 4] = [
    "encoding",
    "ashlar.dev/encryption",
    "ashlar.dev/archived-state",
    "ashlar.dev/chunked",
];
/// The annotations with which a state refers to its journal and its history.
const REFERENCES: [&str; 2] = ["ashlar.dev/journal-covered", "ashlar.dev/history"];

pub(super) struct Baseline {
    world: World,
    secrets: Vec<(Secret, Value)>,
}

impl Baseline {
    pub(super) fn capture(namespace: &Namespace<'_>, world: World) -> Result<Self> {
        let objects = namespace.list(CORE, "secrets")?.into_iter();
        Ok(Self {
            world,
            secrets: objects.map(|object| (Secret::parse(&object), object)).collect(),
        })
    }

    /// Copies the provider's objects and the state, and returns the new Secrets. Only a rotation gets the journal and
    /// the history, so that the other workloads create theirs.
    pub(super) fn restore(
        &self,
        workload: Workload,
        namespace: &Namespace<'_>,
        world: &World,
    ) -> Result<Vec<Secret>> {
        world.copy_from(&self.world)?;
        let is_complete = workload == Workload::Rotation;
        let is_wanted =
            |secret: &Secret| secret.role == Role::State || (is_complete && secret.role.uses_state_key());
        let names: Vec<&String> = self
            .secrets
            .iter()
            .filter(|(secret, _)| is_wanted(secret))
            .flat_map(|(secret, _)| secret.chunks.iter().chain([&secret.name]))
            .collect();
        let mut copies = Vec::new();
        for (secret, object) in self
            .secrets
            .iter()
            .filter(|(secret, _)| names.contains(&&secret.name))
        {
            let mut copy = secret.clone();
            if let Some(annotations) = copy.annotations.as_object_mut() {
                annotations.retain(|key, _| {
                    FORMAT.contains(&key.as_str()) || (is_complete && REFERENCES.contains(&key.as_str()))
                });
            }
            let manifest = json!({
                "metadata": {"name": copy.name, "labels": object["metadata"]["labels"], "annotations": copy.annotations},
                "immutable": object["immutable"],
                "data": object["data"],
            });
            namespace
                .api()
                .post(&namespace.path(CORE, "secrets"), &manifest)?;
            copies.push(copy);
        }
        Ok(copies)
    }
}
