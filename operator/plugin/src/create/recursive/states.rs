//! Separates the states of a module's environments, and reports the Workspaces that still share one.
//!
//! A *draft* is a future Workspace for one environment of a module. Environments that differ only in their variable
//! files, such as `prod.tfvars` and `dev.tfvars`, select the same state unless each has its own Terraform workspace.
//! `create --recursive` first calls [`assume_workspaces`] to guess those workspaces, and then [`note_shared`] to report
//! the conflicts that remain.

use std::collections::{BTreeMap, BTreeSet};

use super::draft::Draft;
use crate::create::{
    answer::{Answer, asked, option},
    backend,
    checkout::Checkout,
    environment::ENVIRONMENT,
    evidence::Choice,
    module::RootModule,
    note::{Note, abridge},
    stack::Stack,
    survey::DialectChoice,
    terraform_workspace::{WorkspaceHint, declared},
};

/// Where a repository uses Terraform workspaces, gives each draft the workspace that is named after its environment.
///
/// This is a guess, but it is safer than `default`. A wrong name selects no state, which the operator reports, whereas
/// `default` can select the state of another environment.
pub(super) fn assume_workspaces(drafts: &mut [Draft]) {
    let sharing = sharing(drafts);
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

/// A note if only the user knows where the state is, and so whether the module has several.
pub(super) fn unknown_environments(draft: &Draft) -> Option<Note> {
    let notes = || draft.notes.iter().filter(|note| note.is_about(Choice::Backend));
    let has = |is_wanted: fn(&Answer) -> bool| notes().flat_map(|note| &note.answers).any(is_wanted);
    let is_unknown = has(|answer| matches!(answer, Answer::Selection(_)))
        && !has(|answer| matches!(answer, Answer::Environments(_)));

    let text = format!(
        "No file shows how many states the module has. If there are several, add --environment NAME,NAME to its command, and \
         put {ENVIRONMENT} in the backend settings."
    );
    (is_unknown && draft.environment.is_none())
        .then(|| Note::need("--environment, if it has several states", text))
}

/// Adds a note to each draft that selects the same state as another, or as one of the `unselected` root modules.
pub(super) fn note_shared(drafts: &mut [Draft], unselected: impl Iterator<Item = Checkout>) {
    let mut users = BTreeMap::<_, Vec<(Option<usize>, String)>>::new();
    for (index, draft) in drafts.iter().enumerate() {
        if let Some(location) = location(&draft.stack) {
            users
                .entry(location)
                .or_default()
                .push((Some(index), draft.name.clone()));
        }
    }
    for root in unselected {
        if let Some(group) = default_location(&root).and_then(|location| users.get_mut(&location)) {
            group.push((None, format!("./{}", root.path)));
        }
    }

    for group in users.values().filter(|group| group.len() > 1) {
        let names = abridge(&Vec::from_iter(group.iter().map(|(_, name)| name)));
        for index in group.iter().filter_map(|(index, _)| *index) {
            let (other_index, other) = &group[usize::from(group[0].0 == Some(index))];
            let mut note = Note::need(
                format!("its own state (same state as {other})"),
                format!(
                    "These Workspaces select the same state: {names}. Give each its own with {ENVIRONMENT} in \
                     --terraform-workspace or --backend-config, or apply only one."
                ),
            )
            .opens(Choice::Backend, "another Workspace selects the same state");

            // If an option has selected the state, only the user can correct that option.
            let environment = &drafts[index].stack.environment;
            let is_undeclared = environment.terraform_workspace.is_none()
                && environment.backend.location_settings().next().is_none();
            if is_undeclared
                && other_index.is_some_and(|other| drafts[other].directory == drafts[index].directory)
            {
                note = note.answered_by(Answer::Separation(asked(
                    "--terraform-workspace",
                    "",
                    "WORKSPACES",
                )));
            }
            drafts[index].notes.insert(0, note);
        }
    }
}

/// A stack with invalid backend settings has no location, and does not become a Workspace.
fn location(stack: &Stack) -> Option<String> {
    let workspace = stack.environment.terraform_workspace.as_deref();
    backend::location(&stack.module, &stack.backend_values().ok()?, workspace)
}

/// The state that a module's backend block selects without any option.
fn default_location(root: &Checkout) -> Option<String> {
    let module = RootModule::read(root, &BTreeMap::new(), DialectChoice::default(), &mut Vec::new()).ok()?;
    backend::location(&module, &module.backend_arguments, None)
        .filter(|_| backend::is_complete(&module) && !module.reads_workspace)
}

/// The indices of the drafts that select the same state as another.
fn sharing(drafts: &[Draft]) -> BTreeSet<usize> {
    let mut groups = BTreeMap::<_, Vec<usize>>::new();
    for (index, draft) in drafts.iter().enumerate() {
        if let Some(location) = location(&draft.stack) {
            groups.entry(location).or_default().push(index);
        }
    }
    groups
        .into_values()
        .filter(|group| group.len() > 1)
        .flatten()
        .collect()
}
