//! Explains a pull request that removes or moves the root module of a Workspace. Pure.

use ashlar_api::{DeletionPolicy, Workspace};

use crate::preview::evaluation::Evaluation;

/// The result of the preview. Nothing can be planned, so the preview fails unless the state is known to be empty.
pub(super) fn evaluate(workspace: &Workspace) -> Evaluation {
    let path = workspace.spec.source.path.as_deref().unwrap_or(".");
    let removal =
        format!("The pull request removes or moves the directory {path:.200}, or its configuration files.");

    let state = workspace.status.as_ref().and_then(|status| status.state.as_ref());
    let resources = match state.map(|state| state.resource_count) {
        Some(0) => {
            return Evaluation::Removed {
                note: format!(
                    "{removal} The Workspace has no resources. Delete it, or update spec.source.path."
                ),
                has_resources: false,
            };
        }
        Some(1) => "1 resource".to_owned(),
        Some(count) => format!("{count} resources"),
        None => "all of its resources".to_owned(),
    };

    let (effect, policy) = match workspace.spec.deletion_policy {
        DeletionPolicy::Destroy => ("destroy", "Destroy"),
        DeletionPolicy::Retain => ("retain", "Retain"),
    };
    Evaluation::Removed {
        note: format!(
            "{removal} Deleting the Workspace would {effect} {resources}, because its deletionPolicy is {policy}. \
             To retire it, first delete the Workspace, or destroy its resources by setting spec.mode to Destroy. \
             To move it, first set spec.source.path to the new directory, which this pull request then previews."
        ),
        has_resources: true,
    }
}
