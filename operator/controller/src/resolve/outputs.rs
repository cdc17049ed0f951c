//! Reads the outputs that `valueFrom.outputRef` selects from the states of other Workspaces.

use std::collections::BTreeMap;

use ashlar_api::{Workspace, WorkspaceKey, WorkspaceSpec};
use ashlar_state::OutputState;
use ashlar_store::{Recovered, kube::peek};
use kube::Client;

use crate::{
    cluster::dependencies::shares_with,
    model::{message::format_errors, state::state_identity, workspace_ref::WorkspaceRef},
};

/// The outputs of each dependency whose state is readable, or else why it is not.
pub(crate) type DependencyOutputs =
    BTreeMap<WorkspaceKey, Result<BTreeMap<std::sync::Arc<str>, OutputState>, String>>;

/// A state is read with the Workspace's own permissions, `tenant`, unless its owner shares it with the namespace.
pub(crate) async fn read(
    operator: &Client,
    tenant: &Client,
    namespace: &str,
    spec: &WorkspaceSpec,
    dependencies: &BTreeMap<WorkspaceKey, Workspace>,
) -> DependencyOutputs {
    let mut outputs = DependencyOutputs::new();
    for reference in spec.output_refs() {
        let key = WorkspaceKey::new(&reference.name, reference.namespace.as_deref(), namespace);
        let Some(producer) = dependencies.get(&key).filter(|_| !outputs.contains_key(&key)) else {
            continue;
        };
        let is_shared = shares_with(producer, namespace);
        let read = async {
            let slot = WorkspaceRef::of(producer).slot()?;
            peek(if is_shared { operator } else { tenant }, &slot).await
        };
        let read = match read.await {
            // An optional reference would otherwise take its default.
            Ok(stored) if !is_current(producer, &stored) => {
                Err("Its state is missing, or is not the one in its status.".to_owned())
            }
            // A Workspace can name any state in its namespace, but can share only its own.
            Ok(stored) if is_shared && stored.owner.as_ref().is_none_or(|owner| owner.name != key.name) => {
                Err("It does not own a state yet.".to_owned())
            }
            Ok(stored) => Ok(stored.state.outputs),
            Err(_) if key.namespace != namespace => Err("Its state cannot be read.".to_owned()),
            Err(diags) => Err(format_errors(&diags)),
        };
        outputs.insert(key, read);
    }
    outputs
}

fn is_current(producer: &Workspace, stored: &Recovered) -> bool {
    let (expected, found) = (
        producer.status.as_ref().and_then(|status| status.state.as_ref()),
        state_identity(stored),
    );
    expected.is_none_or(|expected| expected.lineage == found.lineage && expected.serial <= found.serial)
}
