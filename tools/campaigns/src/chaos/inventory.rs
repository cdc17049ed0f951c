//! Reads the provider's objects, the states and the reported uncertain changes.

use anyhow::Result;
use ashlar_testkit::testbed::Testbed;
use ashlar_testkit::testbed::kiln::World;

use super::check::Inventory;
use super::workload::{NAMESPACE, pot_name};

pub(super) fn read(testbed: &Testbed, world: &World) -> Result<Inventory> {
    let mut inventory = Inventory {
        objects: world.read_pots()?,
        ..Inventory::default()
    };
    let mut with_state = Vec::new();
    for (name, workspace) in testbed.watch.workspaces().iter() {
        inventory
            .uncertain
            .extend(workspace.uncertain().map(|address| pot_name(name, address)));
        if workspace.status.state.is_some() {
            with_state.push(name.clone());
        }
    }
    for name in with_state {
        let pots = testbed.pots_in_state(NAMESPACE, &name)?;
        inventory.in_state.extend(pots.into_iter().map(|pot| pot.id));
    }
    Ok(inventory)
}
