//! Reads the outputs that `valueFrom.outputRef` selects from the states of other Workspaces.

use std::collections::BTreeMap;

use ashlar_api::{ObservedInput, OutputRef, WorkspaceKey, WorkspaceSpec, plugin_command};
use ashlar_controller_model::{
    message::format_errors,
    sharing::{is_current, observed_state, shares_with},
    state_record::StateRecord,
    withheld::{self, NamedSecret},
};
use ashlar_state::OutputState;
use kube::Client;

use crate::cluster::dependencies::Dependencies;

/// Why the outputs of a dependency are unavailable. Each message is a sentence about that Workspace.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum OutputsError {
    /// The Workspace shares its outputs, and has never saved a state.
    #[error("It does not have a state yet.")]
    NoState,
    #[error("{0}")]
    Unreadable(String),
}

/// The outputs of each dependency whose state is readable, or else why it is not.
pub(crate) type DependencyOutputs =
    BTreeMap<WorkspaceKey, Result<BTreeMap<std::sync::Arc<str>, OutputState>, OutputsError>>;

/// A state is read with the Workspace's own permissions, `tenant`, unless its owner shares it with the namespace.
///
/// Also returns the strings in the referenced outputs that their Workspaces withhold, and which states of peers were read.
pub(crate) async fn read(
    operator: &Client,
    tenant: &Client,
    namespace: &str,
    spec: &WorkspaceSpec,
    dependencies: &Dependencies,
) -> (DependencyOutputs, Vec<NamedSecret>, Vec<ObservedInput>) {
    let (mut outputs, mut secrets, mut observed) = (DependencyOutputs::new(), Vec::new(), Vec::new());
    let key_of =
        |reference: &OutputRef| WorkspaceKey::new(&reference.name, reference.namespace.as_deref(), namespace);
    let unreadable = |cause: &str| Err(OutputsError::Unreadable(cause.to_owned()));

    for reference in spec.output_refs() {
        let key = key_of(reference);
        let Some(producer) = dependencies
            .workspaces
            .get(&key)
            .filter(|_| !outputs.contains_key(&key))
        else {
            continue;
        };
        let is_shared = shares_with(producer, namespace);
        let account = spec.service_account_name.as_deref().filter(|_| !is_shared);
        let client = if is_shared { operator } else { tenant };
        let status = producer.status.as_ref();
        let read = match dependencies.states.read(client, account, producer).await {
            // Report an error, or an optional reference would silently fall back to the variable's default.
            Ok(_) if status.is_some_and(|status| status.backend.is_some()) => unreadable(&format!(
                "Its state is still in its backend. Run `{}` first.",
                plugin_command("cutover", &key, &[])
            )),
            Ok(stored) if !is_current(producer, &stored) => {
                unreadable("Its state is missing, or is not the one in its status.")
            }
            Ok(stored) if is_shared && stored.owner.is_none() && stored.state.lineage.is_empty() => {
                Err(OutputsError::NoState)
            }
            // A Workspace can name any state in its namespace, but can share only its own.
            Ok(stored) if is_shared && stored.owner.as_ref().is_none_or(|owner| owner.name != key.name) => {
                unreadable("It does not own a state yet.")
            }
            Ok(stored) => {
                let reported = status.map_or(&[][..], |status| &status.outputs);
                let withheld =
                    withheld::with_reported(StateRecord::read(&stored).baseline.withheld, reported);
                for other in spec.output_refs().filter(|other| key_of(other) == key) {
                    if let Some(output) = stored.state.outputs.get(&*other.output)
                        && let Some(positions) = withheld.get(&other.output)
                    {
                        secrets.extend(withheld::secrets(&output.value, positions));
                    }
                }
                if dependencies.peers.iter().any(|peer| peer.key == key) {
                    observed.push(observed_state(&key, &stored));
                }
                Ok(stored.state.outputs.clone())
            }
            Err(_) if key.namespace != namespace => unreadable("Its state cannot be read."),
            Err(diags) => unreadable(&explain(format_errors(&diags), account, namespace)),
        };
        outputs.insert(key, read);
    }
    (outputs, secrets, observed)
}

/// `account` is the ServiceAccount that failed to read the state. Sharing grants it less than access to the Secrets would.
fn explain(error: String, account: Option<&str>, namespace: &str) -> String {
    // These are the API server's words, which the store quotes.
    match account.filter(|_| error.contains(" is forbidden: ")) {
        Some(account) => format!(
            "ServiceAccount {account:?} may not read its state. Add {namespace:?} to spec.outputs.shareWith of that Workspace."
        ),
        None => error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sharing_is_the_remedy_only_if_the_service_account_was_denied() {
        let denied =
            r#"secrets "s" is forbidden: User "u" cannot get resource "secrets". Grant this RBAC permission"#;
        let message = explain(denied.to_owned(), Some("infra"), "team");
        assert!(
            message.contains(r#"Add "team" to spec.outputs.shareWith"#) && !message.contains("RBAC"),
            "{message}"
        );
        for (error, account) in [(denied, None), ("The state is corrupt.", Some("infra"))] {
            assert_eq!(explain(error.to_owned(), account, "team"), error);
        }
    }
}
