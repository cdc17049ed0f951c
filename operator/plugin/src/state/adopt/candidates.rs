//! Lists the retained states that the user can see, each with the command that adopts it.
//!
//! `kubectl ashlar state adopt` prints this list if it has no `--from`. A state is *retained* if its Workspace was
//! deleted without a destroy. Its *origin* is that Workspace's namespace, even if the operator has since moved the
//! Secret.

use anyhow::Context;
use ashlar_ownership::state_users::StateUsers;
use ashlar_store::kube::StateEntry;
use kube::{Client, api::ListParams};

use crate::{cluster::api_error, names, output::table, printer::Printer};

/// Prints the table of retained states. Each command in it adopts the state into `workspace`, or if that is `None`, into the
/// Workspace that last owned the state.
pub(super) async fn list(
    client: &Client,
    workspace: Option<&str>,
    operator_namespace: &str,
    printer: &Printer,
) -> anyhow::Result<()> {
    let current_namespace = client.default_namespace();
    let entries = match visible(client, None).await? {
        Some(entries) => entries,
        None => visible_in(client, vec![current_namespace, operator_namespace], printer).await?,
    };

    let retained = StateUsers::retained(client, entries).await.map_err(api_error);
    let mut retained = retained.context("Failed to list Workspaces")?;
    if retained.is_empty() {
        printer.note("No retained states found.");
        return Ok(());
    }

    // The states of the current namespace come first.
    retained.sort_by_cached_key(|entry| (entry.origin() != current_namespace, original_secret(entry)));
    let target = workspace.map(|name| (current_namespace, name));
    let rows = retained.iter().map(|entry| row(entry, target));
    printer.result(&table(
        &["ORIGIN", "LAST WORKSPACE", "ENCRYPTED", "COMMAND"],
        rows,
    ));
    Ok(())
}

/// Lists the states in these namespaces. This is the fallback for a user who may not list Secrets in all namespaces.
async fn visible_in(
    client: &Client,
    mut namespaces: Vec<&str>,
    printer: &Printer,
) -> anyhow::Result<Vec<StateEntry>> {
    namespaces.dedup();

    let mut entries = Vec::new();
    for namespace in namespaces {
        match visible(client, Some(namespace)).await? {
            Some(found) => entries.extend(found),
            None => printer.note(&format!(
                "Warning: you cannot list Secrets in namespace {namespace:?}, so its states are not shown."
            )),
        }
    }
    Ok(entries)
}

/// `None` if the user may not list the Secrets.
async fn visible(client: &Client, namespace: Option<&str>) -> anyhow::Result<Option<Vec<StateEntry>>> {
    match StateEntry::list(client, namespace, ListParams::default()).await {
        Err(kube::Error::Api(status)) if status.code == 403 => Ok(None),
        entries => entries
            .map(Some)
            .map_err(api_error)
            .context("Failed to list the states"),
    }
}

/// The table row of a state. `target` is the namespace and name of the Workspace that should adopt it.
fn row(entry: &StateEntry, target: Option<(&str, &str)>) -> Vec<String> {
    // The name is validated, because anyone who can write the Secret chooses it, and the command is pasted into a shell.
    let owner = entry
        .owner
        .as_ref()
        .and_then(|owner| names::parse(&owner.name).ok());
    let (namespace, name) = target.unwrap_or((entry.origin(), owner.as_deref().unwrap_or("WORKSPACE")));
    let command = format!(
        "kubectl ashlar state adopt {name} --from {}/{} -n {namespace}",
        entry.slot.namespace(),
        entry.slot.secret()
    );

    vec![
        original_secret(entry),
        owner.unwrap_or_else(|| "<none>".to_owned()),
        entry.is_encrypted.to_string(),
        command,
    ]
}

/// The state's `NAMESPACE/SECRET` before the operator moved it. If both a state's Secret and a backup of that Secret
/// were moved, only their original names distinguish them.
fn original_secret(entry: &StateEntry) -> String {
    match &entry.moved_from {
        Some((namespace, secret)) => format!("{namespace}/{secret}"),
        None => format!("{}/{}", entry.slot.namespace(), entry.slot.secret()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_row_names_the_original_secret() {
        for (moved_from, expected) in [
            (None, "system/tfstate-default-kept"),
            (Some("team/tfstate-default-app"), "team/tfstate-default-app"),
            (
                Some("team/tfstate-default-app-backup"),
                "team/tfstate-default-app-backup",
            ),
        ] {
            let mut metadata = json!({
                "namespace": "system", "name": "tfstate-default-kept",
                "labels": {"tfstateWorkspace": "default", "tfstateSecretSuffix": "kept"},
            });
            if let Some(path) = moved_from {
                metadata["annotations"] = json!({"ashlar.dev/moved-from": path});
            }
            let entry = StateEntry::from_metadata(&serde_json::from_value(metadata).unwrap()).unwrap();
            let cells = row(&entry, None);
            assert_eq!(cells[0], expected);
            assert!(
                cells[3].contains("--from system/tfstate-default-kept "),
                "{cells:?}"
            );
        }
    }
}
