//! Separates the states of a module's environments, and reports the Workspaces that still share one.
//!
//! A *draft* is a future Workspace for one environment of a module. Environments that differ only in their variable
//! files, such as `prod.tfvars` and `dev.tfvars`, select the same state unless each has its own Terraform workspace.
//! `create --recursive` first calls [`assume_workspaces`] to guess those workspaces, and then [`note_shared`] to report
//! the conflicts that remain.

use std::collections::{BTreeMap, BTreeSet};

use super::draft::Draft;
use crate::create::{
    answer::{Answer, option},
    backend,
    environment::ENVIRONMENT,
    evidence::Choice,
    note::{Note, abridge},
    terraform_workspace::{WorkspaceHint, declared},
};

/// Where a repository uses Terraform workspaces, gives each draft the workspace that is named after its environment.
///
/// This is a guess, but it is safer than `default`. A wrong name selects no state, which the operator reports, whereas
/// `default` can select the state of another environment.
pub(super) fn assume_workspaces(drafts: &mut [Draft]) {
    let sharing: BTreeSet<_> = shared(drafts).into_iter().flatten().collect();
    let sharing_directories: BTreeSet<_> = sharing
        .iter()
        .map(|index| drafts[*index].directory.clone())
        .collect();

    for (index, draft) in drafts.iter_mut().enumerate() {
        let stack = &mut draft.stack;
        let (Some(environment), Ok(values)) = (&draft.environment, stack.backend_values()) else {
            continue;
        };

        let is_shared = sharing.contains(&index);
        let name = match WorkspaceHint::find(stack, &values) {
            // HCP Terraform with `workspaces.prefix`: the name is the part after the prefix.
            Some(WorkspaceHint::Required) if values.contains_key("workspaces.prefix") => {
                Some(environment.clone())
            }
            // HCP Terraform with tags: a workspace's name is unique in the organization, so it rarely equals the
            // environment's name. Look for a declaration of the workspace in the repository instead.
            Some(WorkspaceHint::Required) => declared(&stack.checkout, environment),
            // The module uses workspaces, and no backend file or setting separates this environment's state.
            Some(WorkspaceHint::Module(_)) if stack.environment.backend.is_empty() => {
                Some(environment.clone())
            }
            // Even a weak hint is enough if the draft would otherwise share its state.
            Some(_) if is_shared => Some(environment.clone()),
            // This draft has its own state, but others of its module share one. It gets a note instead of a guess.
            Some(WorkspaceHint::Document(_)) if sharing_directories.contains(&draft.directory) => {
                let hint =
                    WorkspaceHint::Module("other environments of the module use workspaces".to_owned());
                draft.notes.push(hint.note());
                None
            }
            _ => None,
        };

        if let Some(name) = name {
            draft.notes.push(Note::need(
                format!("confirm --terraform-workspace {name}"),
                "spec.terraformWorkspace was derived from the name of the variable file, and cannot be changed later. \
                 Compare it with `terraform workspace list`.",
            ).opens(Choice::TerraformWorkspace, "it was derived from the name of the environment")
            .answered_by(Answer::Selection(option("--terraform-workspace", if name == *environment { ENVIRONMENT } else { &name }))));
            stack.environment.terraform_workspace = Some(name);
        }
    }
}

/// Adds a note to each draft that selects the same state as another.
pub(super) fn note_shared(drafts: &mut [Draft]) {
    for group in shared(drafts) {
        let names: Vec<_> = group.iter().map(|index| &drafts[*index].name).collect();
        let names = abridge(&names);
        for &index in &group {
            let other_index = if index == group[0] { group[1] } else { group[0] };
            let other = &drafts[other_index].name;
            let note = Note::need(
                format!("its own state (same state as {other})"),
                format!(
                    "These Workspaces select the same state: {names}. Give each its own with --terraform-workspace or \
                     --backend-config, or apply only one."
                ),
            );
            let mut note = note.opens(Choice::Backend, "another Workspace selects the same state");
            if drafts[other_index].directory == drafts[index].directory {
                note = note.answered_by(Answer::Separation(option("--terraform-workspace", ENVIRONMENT)));
            }
            drafts[index].notes.insert(0, note);
        }
    }
}

/// The groups of drafts that select the same state. Each group has two or more indices into `drafts`.
fn shared(drafts: &[Draft]) -> Vec<Vec<usize>> {
    let mut groups = BTreeMap::<_, Vec<usize>>::new();
    for (index, Draft { stack, .. }) in drafts.iter().enumerate() {
        let workspace = stack.environment.terraform_workspace.as_deref();
        // A draft with invalid backend settings does not become a Workspace.
        if let Ok(values) = stack.backend_values()
            && let Some(location) = backend::location(&stack.module, &values, workspace)
        {
            groups.entry(location).or_default().push(index);
        }
    }
    groups.into_values().filter(|group| group.len() > 1).collect()
}
