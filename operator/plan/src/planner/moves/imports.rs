//! Finds the pending move that an import would prevent by occupying its destination.
//!
//! Only a read-only plan needs this (see `Hooks::only_reads`). Such a plan reads the objects to import into its target
//! addresses, and the `moved` blocks are not applied to the stored state. If a block moves `a.old` to `a.new`, an
//! import into `a.new` would occupy the destination, so `a.old` could no longer move.

use std::{borrow::Cow, collections::BTreeMap};

use ashlar_addr::{InstanceKey, ResourceInstance, Target};
use ashlar_diag::{Diag, Diags};
use ashlar_state::{ResourceState, State};

use super::{Moves, apply};
use crate::planner::inputs::Inputs;

impl Moves {
    /// Fails if importing the plan's targets would prevent one of these moves.
    ///
    /// Depending on its block, a move needs its destination instance, resource or module to be empty. To find out
    /// whether an import occupies it, this adds each target to a copy of the state, applies the moves again and
    /// compares the results.
    pub(crate) async fn check_imports(&self, inputs: &Inputs<'_>) -> Result<(), Diags> {
        for target in &inputs.options.selection.targets {
            let address = match target {
                Target::Instance(instance) => instance.clone(),
                Target::Resource(resource) => resource.instance(InstanceKey::None),
                Target::Module(_) => continue,
            };

            let mut state = Cow::Owned(addresses_with(inputs, &address));
            let repeated = apply(inputs.tree, &mut state, inputs.schemas, inputs.providers).await?;
            let is_prevented = |to, from| repeated.from.get(to) != Some(from);
            if let Some((to, from)) = self.from.iter().find(|&(to, from)| is_prevented(to, from)) {
                let detail = format!(
                    "Importing into {address} would prevent the move of {from} to {to}. Apply the move first."
                );
                return Err(Diags::from(Diag {
                    context: self.span_of(&to.resource),
                    ..Diag::error("Import conflicts with a pending move", detail)
                }));
            }
        }
        Ok(())
    }
}

/// Returns a copy of the state with an entry for `address`, if its resource is declared.
///
/// Only the addresses matter, so the copy has no current objects. A move to another resource type then has no object to
/// convert, and does not call a provider.
fn addresses_with(inputs: &Inputs<'_>, address: &ResourceInstance) -> State {
    let mut state = inputs.state.clone();
    for resource in state.resources.values_mut() {
        for instance in resource.instances.values_mut() {
            instance.current = None;
        }
    }

    if let Some(config) = inputs.tree.resource(&address.resource.config()) {
        let resource = state
            .resources
            .entry(address.resource.clone())
            .or_insert_with(|| ResourceState {
                provider: config.provider_config.clone(),
                instances: BTreeMap::new(),
            });
        resource.instances.entry(address.key.clone()).or_default();
    }
    state
}
