//! Says what happens to the resources of a Workspace whose manifest is removed or renamed.
//!
//! A GitOps tool deletes the Workspace in both cases. A new Workspace that selects the same state is its *successor*.

use ashlar_api::{DeletionPolicy, Mode, PreviewPhase, Reason, Workspace, WorkspacePreview, WorkspaceSpec};

/// Records the removal of `workspace` in its entry. `added` has the names and specs of the new Workspaces.
pub fn record(entry: &mut WorkspacePreview, workspace: &Workspace, added: &[(&str, &WorkspaceSpec)]) {
    if workspace.spec.deletion_protection {
        entry.phase = PreviewPhase::Failed;
        entry.reason = Some(Reason::InvalidConfiguration.as_str().to_owned());
        entry.message = Some(
            "The manifest is removed, but spec.deletionProtection prevents the deletion. Set it to false in an earlier change."
                .to_owned(),
        );
        return;
    }

    let state = workspace.status.as_ref().and_then(|status| status.state.as_ref());
    let count = state.map(|state| state.resource_count);
    let resources = match count {
        Some(1) => "its 1 resource".to_owned(),
        Some(count) => format!("its {count} resources"),
        None => "all of its resources".to_owned(),
    };

    entry.phase = PreviewPhase::Removed;
    entry.notes = vec![if destroys_on_deletion(&workspace.spec) {
        entry.submission.get_or_insert_default().destroys = count;
        format!(
            "The manifest is removed. Deleting the Workspace destroys {resources}, because its deletionPolicy is Destroy, unless another Workspace has taken over its state. PlanPolicies and approvals apply to that destroy, and are not evaluated here."
        )
    } else {
        format!(
            "The manifest is removed. Deleting the Workspace destroys nothing, and leaves {resources} unmanaged."
        )
    }];

    let is_lookalike = |spec: &WorkspaceSpec| spec.source == workspace.spec.source;
    if let Some((name, _)) = added.iter().find(|(_, spec)| is_lookalike(spec)) {
        entry.notes.push(format!(
            "The new Workspace {name} has the same source, but another state, so it creates its own resources. To rename this \
             Workspace instead, set spec.state.secretSuffix to {:?} there.",
            workspace.state_suffix()
        ));
    }
}

/// The note for a Workspace whose manifest gets this name and spec, and still selects its state.
pub fn rename_note(workspace: &Workspace, name: &str, spec: &WorkspaceSpec) -> String {
    let risk = if !destroys_on_deletion(&workspace.spec) {
        "That destroys nothing."
    } else if spec.mode == Mode::Manage {
        "That destroys nothing if the new Workspace is created before this one is deleted."
    } else {
        "Deleting this Workspace can destroy its resources, because the new one is not in Manage mode."
    };
    format!("The Workspace is renamed to {name}, which takes over its state. {risk}")
}

fn destroys_on_deletion(spec: &WorkspaceSpec) -> bool {
    spec.deletion_policy == DeletionPolicy::Destroy && spec.mode.changes_infrastructure()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_removal_says_whether_it_destroys() {
        for (fields, phase, destroys, text) in [
            (
                json!({}),
                PreviewPhase::Removed,
                None,
                "leaves its 3 resources unmanaged",
            ),
            (
                json!({"deletionPolicy": "Destroy"}),
                PreviewPhase::Removed,
                Some(3),
                "destroys its 3 resources",
            ),
            (
                json!({"deletionPolicy": "Destroy", "mode": "PlanOnly"}),
                PreviewPhase::Removed,
                None,
                "destroys nothing",
            ),
            (
                json!({"deletionProtection": true}),
                PreviewPhase::Failed,
                None,
                "prevents the deletion",
            ),
        ] {
            let mut spec = fields;
            spec["source"] = json!({});
            let mut workspace = Workspace::new("app", serde_json::from_value(spec).unwrap());
            let state = workspace
                .status
                .get_or_insert_default()
                .state
                .get_or_insert_default();
            state.resource_count = 3;
            let mut entry = WorkspacePreview::default();

            record(&mut entry, &workspace, &[]);

            let found = entry.submission.and_then(|submission| submission.destroys);
            assert_eq!((entry.phase, found), (phase, destroys));
            assert!(
                format!("{:?} {:?}", entry.notes, entry.message).contains(text),
                "{text}"
            );
        }
    }
}
