//! Reads the outputs that `valueFrom.outputRef` selects from the states of other Workspaces.

use std::collections::BTreeMap;

use ashlar_api::{ObservedInput, OutputRef, Workspace, WorkspaceKey, WorkspaceSpec, plugin_command};
use ashlar_controller_model::{
    reporting::message::format_errors,
    states::{
        sharing::{is_current, observed_state, shares_with},
        state_record::StateRecord,
        withheld::{self, NamedSecret},
    },
};
use ashlar_ownership::replica::awaits_comparison;
use ashlar_state::OutputState;
use ashlar_store::Recovered;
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

/// What the states of a Workspace's dependencies supply.
#[derive(Default)]
pub(crate) struct ReferencedOutputs {
    pub(crate) outputs: DependencyOutputs,
    /// The secret strings in the referenced outputs that are *withheld*: not declared sensitive, but known to contain a
    /// secret.
    pub(crate) withheld: Vec<NamedSecret>,
    /// Identifies each state that was read from a *peer*, a dependency with the same source.
    pub(crate) peer_states: Vec<ObservedInput>,
}

/// Reads the state of each *producer*, a Workspace whose outputs `spec` references.
///
/// `namespace` is that of the reading Workspace. If the producer lists it in `spec.outputs.shareWith`, the client
/// `operator` reads the state. Otherwise the client `tenant` does, which has the permissions of the reading Workspace.
pub(crate) async fn read(
    operator: &Client,
    tenant: &Client,
    namespace: &str,
    spec: &WorkspaceSpec,
    dependencies: &Dependencies,
) -> ReferencedOutputs {
    let key_of =
        |reference: &OutputRef| WorkspaceKey::new(&reference.name, reference.namespace.as_deref(), namespace);

    let mut found = ReferencedOutputs::default();
    for reference in spec.output_refs() {
        let key = key_of(reference);
        // A dependency that is missing or not visible gets no entry. Resolving its variable reports that.
        let Some(producer) = dependencies.workspaces.get(&key) else {
            continue;
        };
        if found.outputs.contains_key(&key) {
            continue;
        }

        let (client, account) = if shares_with(producer, namespace) {
            (operator, None)
        } else {
            (tenant, spec.service_account_name.as_deref())
        };
        let stored = match dependencies.states.read(client, account, producer).await {
            Ok(stored) => check_state(&key, producer, &stored, namespace).map(|()| stored),
            // The error is not shown to a tenant in another namespace.
            Err(_) if key.namespace != namespace => Err(unreadable("Its state cannot be read.")),
            Err(diags) => Err(unreadable(explain(format_errors(&diags), account, namespace))),
        };

        if let Ok(stored) = &stored {
            let references = spec.output_refs().filter(|other| key_of(other) == key);
            found
                .withheld
                .extend(withheld_secrets(producer, stored, references));
            if dependencies.peers.iter().any(|peer| peer.key == key) {
                found.peer_states.push(observed_state(&key, stored));
            }
        }
        found
            .outputs
            .insert(key, stored.map(|stored| stored.state.outputs.clone()));
    }
    found
}

/// Checks that a Workspace in `namespace` can use the outputs in the producer's state.
fn check_state(
    key: &WorkspaceKey,
    producer: &Workspace,
    stored: &Recovered,
    namespace: &str,
) -> Result<(), OutputsError> {
    // The producer has no state of its own until its *cut-over*, which copies the state from its Terraform backend.
    // That must be an error, or an optional reference would silently fall back to the variable's default.
    if producer
        .status
        .as_ref()
        .is_some_and(|status| status.backend.is_some())
    {
        let command = plugin_command("cutover", key, &[]);
        return Err(unreadable(format!(
            "Its state is still in its backend. Run `{command}` first."
        )));
    }
    if !is_current(producer, stored) {
        return Err(unreadable(
            "Its state is missing, or is not the one in its status.",
        ));
    }
    if awaits_comparison(producer) {
        return Err(unreadable(
            "It has not compared its state with its replica yet, so the state may be outdated.",
        ));
    }
    if !shares_with(producer, namespace) {
        return Ok(());
    }

    // A Workspace can name any state in its namespace, but can share only its own.
    match &stored.owner {
        Some(owner) if owner.name == key.name => Ok(()),
        None if stored.state.lineage.is_empty() => Err(OutputsError::NoState),
        _ => Err(unreadable("It does not own a state yet.")),
    }
}

/// The strings that the producer withholds in the outputs that `references` select.
fn withheld_secrets<'a>(
    producer: &Workspace,
    stored: &Recovered,
    references: impl Iterator<Item = &'a OutputRef>,
) -> Vec<NamedSecret> {
    let reported = producer.status.as_ref().map_or(&[][..], |status| &status.outputs);
    let withheld = withheld::with_reported(StateRecord::read(stored).baseline.withheld, reported);

    let mut secrets = Vec::new();
    for reference in references {
        if let Some(output) = stored.state.outputs.get(&*reference.output)
            && let Some(positions) = withheld.get(&reference.output)
        {
            secrets.extend(withheld::secrets(&output.value, positions));
        }
    }
    secrets
}

fn unreadable(cause: impl Into<String>) -> OutputsError {
    OutputsError::Unreadable(cause.into())
}

/// Replaces a permission error with the advice to share the outputs, which grants less than access to the Secrets would.
///
/// `account` is the ServiceAccount that failed to read the state.
fn explain(error: String, account: Option<&str>, namespace: &str) -> String {
    // These are the API server's words, which the store quotes.
    match account {
        Some(account) if error.contains(" is forbidden: ") => format!(
            "ServiceAccount {account:?} may not read its state. Add {namespace:?} to spec.outputs.shareWith of that Workspace."
        ),
        _ => error,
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
