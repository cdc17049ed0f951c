//! Workspaces whose specs keep changing.
//!
//! Generation N creates pot N + 1, updates pot N and deletes pot N - 1. A pot's name includes its Workspace, so an
//! operation and a name identify one intended change in the provider's log.

use std::path::{Path, PathBuf};

use anyhow::Result;
use ashlar_testkit::testbed::{Testbed, Workspace, kiln};
use serde_json::{Value, json};

pub(super) const NAMESPACE: &str = "chaos";

pub(super) struct Workload {
    world: PathBuf,
    /// Number of Workspaces to keep changing.
    active: usize,
    /// The last generation written for each Workspace.
    generations: Vec<u64>,
}

impl Workload {
    pub(super) fn new(world: &Path, active: usize) -> Self {
        Self {
            world: world.to_owned(),
            active,
            generations: Vec::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.generations.len()
    }

    /// Edits the Workspaces that are Ready. Adds new ones for those that have stopped or wait for a `killed` replica's lock.
    pub(super) fn advance(&mut self, testbed: &Testbed, killed: &[String]) -> Result<()> {
        let mut remaining = self.active;
        let mut index = 0;
        while remaining > 0 {
            let name = name(index);
            if let Some(generation) = self.generations.get_mut(index) {
                let (is_blocked, is_ready) =
                    testbed
                        .watch
                        .workspaces()
                        .get(&name)
                        .map_or((false, false), |workspace| {
                            (
                                is_blocked(workspace, killed),
                                workspace.generation == *generation && workspace.is_ready(),
                            )
                        });
                if is_ready {
                    *generation += 1;
                    let patch = json!({"spec": {"source": source(index, *generation)}});
                    testbed.api.patch_workspace(NAMESPACE, &name, &patch)?;
                }
                remaining -= usize::from(!is_blocked);
            } else {
                let spec = json!({
                    "source": source(index, 1),
                    "env": [{"name": "KILN_DIR", "value": self.world}],
                    "approval": {"policy": "Auto"},
                    "interval": "24h",
                    "retryInterval": "2s",
                });
                testbed.api.create_workspace(NAMESPACE, &name, &spec)?;
                self.generations.push(1);
                remaining -= 1;
            }
            index += 1;
        }
        Ok(())
    }

    /// Number of Workspaces that are Ready or have stopped with `UncertainChanges` at their last generation.
    pub(super) fn converged(&self, testbed: &Testbed) -> usize {
        let workspaces = testbed.watch.workspaces();
        let has_converged = |(index, generation): &(usize, &u64)| {
            workspaces.get(&name(*index)).is_some_and(|workspace| {
                workspace.generation == **generation
                    && (workspace.is_ready() || workspace.has_stopped_as_uncertain())
            })
        };
        self.generations.iter().enumerate().filter(has_converged).count()
    }
}

/// Whether `replica` holds the lock of the Workspace that manages the pot named `pot`.
pub(super) fn is_locked_by(testbed: &Testbed, pot: &str, replica: &str) -> bool {
    let workspaces = testbed.watch.workspaces();
    pot.split_once('-')
        .and_then(|(workspace, _)| workspaces.get(workspace)?.status.lock.as_ref())
        .is_some_and(|lock| lock.holder.contains(replica))
}

fn is_blocked(workspace: &Workspace, killed: &[String]) -> bool {
    let lock = workspace.status.lock.as_ref();
    workspace.has_stopped_as_uncertain()
        || lock.is_some_and(|lock| killed.iter().any(|id| lock.holder.contains(id)))
}

fn name(index: usize) -> String {
    format!("w{index}")
}

/// The name in the provider of the pot at `address`, such as `w3-p7` for `kiln_pot.p7`.
pub(super) fn pot_name(workspace: &str, address: &str) -> String {
    format!("{workspace}-{}", address.trim_start_matches("kiln_pot."))
}

fn source(index: usize, generation: u64) -> Value {
    let pot = |number: u64, glaze: &str| {
        let name = pot_name(&name(index), &format!("p{number}"));
        // Varying delays let a kill interrupt any combination of operations, not always the create.
        let delay = 2000 + 1000 * ((index as u64 * 3 + number * 2) % 5);
        format!(
            "resource \"kiln_pot\" \"p{number}\" {{\n  name = \"{name}\"\n  glaze = \"{glaze}\"\n  delay_ms = {delay}\n}}\n"
        )
    };
    kiln::source(&(pot(generation, "updated") + &pot(generation + 1, "created")))
}
