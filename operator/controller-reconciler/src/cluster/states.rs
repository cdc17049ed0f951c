//! Lists the states of a namespace.

use ashlar_store::kube::StateEntry;
use kube::{Client, api::ListParams};

use super::requests::api_errors::failed_to;

/// The states in a namespace. The error is a message for the status.
pub(crate) async fn list_states(client: &Client, namespace: &str) -> Result<Vec<StateEntry>, String> {
    let states = StateEntry::list(client, Some(namespace), ListParams::default()).await;
    states.map_err(failed_to("list the states"))
}
