//! Checks what the Workspaces of a case have created: the test provider's pots, and the output objects.

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use ashlar_testkit::testbed::kiln::Pot;
use serde_json::Value;

use super::case::{Case, poll};

/// The pots, each with the UIDs of the output objects that have its name.
#[derive(Debug, PartialEq)]
pub(crate) struct Snapshot(Vec<(Pot, Vec<Value>)>);

impl Case {
    /// Waits until there are pots and each has both output objects.
    pub(crate) fn snapshot(&self) -> Result<Snapshot> {
        poll("each pot has its output objects", || {
            let snapshot = self.read_snapshot()?;
            let is_complete = !snapshot.0.is_empty() && snapshot.0.iter().all(|(_, uids)| uids.len() == 2);
            Ok(is_complete.then_some(snapshot))
        })
    }

    /// Fails if a pot has been created, updated or destroyed, or if an output object has been deleted.
    pub(crate) fn expect_unchanged(&self, before: &Snapshot) -> Result<()> {
        let now = self.read_snapshot()?;
        ensure!(
            now == *before,
            "the pots or their output objects have changed from {before:?} to {now:?}"
        );
        Ok(())
    }

    /// `expected` has the sorted IDs of all pots.
    pub(crate) fn expect_pots(&self, expected: &[&str]) -> Result<()> {
        let ids = Vec::from_iter(self.pots()?.into_iter().map(|pot| pot.id));
        ensure!(
            ids == expected,
            "expected the pots {expected:?}, but found {ids:?}"
        );
        Ok(())
    }

    /// Waits until the first pot that had this name has this glaze.
    pub(crate) fn wait_glaze(&self, name: &str, glaze: &str) -> Result<()> {
        let id = format!("pot-{name}-1");
        eventually(&format!("{id} has the glaze {glaze}"), || {
            Ok(self
                .world
                .attributes(&id)
                .is_some_and(|pot| pot["glaze"] == glaze))
        })
    }

    pub(crate) fn wait_outputs_deleted(&self, name: &str) -> Result<()> {
        eventually(&format!("the output objects {name} are deleted"), || {
            Ok(self.output_uids(name)?.is_empty())
        })
    }

    /// The names of the pots in the order in which they were destroyed.
    pub(crate) fn destroyed(&self) -> Result<Vec<String>> {
        let entries = self.world.log()?.into_iter();
        let deletions = entries.filter(|entry| entry.event == "finish" && entry.op == "delete");
        Ok(deletions.map(|entry| entry.key).collect())
    }

    pub(super) fn pots(&self) -> Result<Vec<Pot>> {
        self.world.read_pots()
    }

    fn read_snapshot(&self) -> Result<Snapshot> {
        let mut pots = Vec::new();
        for pot in self.pots()? {
            let uids = self.output_uids(&pot.name)?;
            pots.push((pot, uids));
        }
        Ok(Snapshot(pots))
    }

    fn output_uids(&self, name: &str) -> Result<Vec<Value>> {
        let mut uids = Vec::new();
        for resource in ["secrets", "configmaps"] {
            let object = self.find(&self.collection(resource), name)?;
            uids.extend(object.map(|object| object["metadata"]["uid"].clone()));
        }
        Ok(uids)
    }
}
