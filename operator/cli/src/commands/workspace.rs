//! `ashlar workspace`: manages separate local states for one configuration.
//!
//! Behavior reference: Terraform `internal/command/workspace_*.go`, `meta.go`.

use std::process::ExitCode;

use anyhow::bail;
use ashlar_addr::Mode;
use ashlar_diag::{Diag, Sources};
use ashlar_port::RunStore;
use ashlar_store::file::{DEFAULT, FileStore, Workspaces, is_workspace_name};

use crate::{
    args::{DeleteWorkspaceArgs, NewWorkspaceArgs, SelectWorkspaceArgs, WorkspaceArgs, WorkspaceCommand},
    local::{
        backend::{BackendRecord, Scope},
        workspace::{self, env_override},
    },
    state_store::{self, TERRAFORM_VERSION},
    ui::Printer,
};

const OVERRIDE_NOTE: &str = "The TF_WORKSPACE environment variable overrides the selected workspace.";

fn locate_all(root: &WorkspaceArgs, printer: &Printer) -> anyhow::Result<(Workspaces, BackendRecord)> {
    workspace::locate_all(&root.dir, root.backend_args, Scope::AllFiles, printer)
}

fn selected_name(root: &WorkspaceArgs, printer: &Printer) -> anyhow::Result<String> {
    Ok(workspace::selected(&root.dir, root.backend_args, Scope::AllFiles, printer)?.name)
}

pub(crate) async fn run(command: &WorkspaceCommand, printer: &Printer) -> anyhow::Result<ExitCode> {
    match command {
        WorkspaceCommand::List(root) => list(root, printer)?,
        WorkspaceCommand::Show(root) => printer.result(&format!("{}\n", selected_name(root, printer)?)),
        WorkspaceCommand::New(args) => new(args, printer).await?,
        WorkspaceCommand::Select(args) => select(args, printer)?,
        WorkspaceCommand::Delete(args) => delete(args, printer).await?,
    }
    Ok(ExitCode::SUCCESS)
}

fn list(root: &WorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let current = selected_name(root, printer)?;
    for name in names(&locate_all(root, printer)?.0, printer)? {
        let mark = if name == current { "*" } else { " " };
        printer.result(&format!("{mark} {name}\n"));
    }
    if env_override()?.is_some() {
        printer.note(OVERRIDE_NOTE);
    }
    Ok(())
}

fn names(workspaces: &Workspaces, printer: &Printer) -> anyhow::Result<Vec<String>> {
    workspaces.all().map_err(printer.reporter())
}

fn check_name(name: &str) -> anyhow::Result<()> {
    if !is_workspace_name(name) {
        bail!(
            "Invalid workspace name {name:?}: the name must be valid in a file path and a URL. Use \
             letters, digits, hyphens and underscores."
        );
    }
    Ok(())
}

async fn new(args: &NewWorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let NewWorkspaceArgs { root, state, name } = args;
    check_name(name)?;
    if env_override()?.is_some_and(|current| current != *name) {
        bail!("{OVERRIDE_NOTE} Unset it, or set it to {name:?}.");
    }
    let (workspaces, record) = locate_all(root, printer)?;
    if names(&workspaces, printer)?.contains(name) {
        bail!("Workspace {name:?} already exists");
    }
    // Read the state first, so that an invalid file does not leave an empty workspace behind.
    let state = match state {
        Some(path) => Some(state_store::read_file(path, printer)?),
        None => None,
    };
    workspaces.create(name).map_err(printer.reporter())?;
    record.save()?;
    workspaces.select(name).map_err(printer.reporter())?;
    printer.result(&format!(
        "Created and switched to workspace {name:?}!\n\nThis workspace has its own state, separate from \
         other workspaces.\n"
    ));
    if let Some(mut state) = state {
        let opened = FileStore::open(workspaces.state(name), "workspace-new").await;
        let (store, _) = opened.map_err(printer.reporter())?;
        state.lineage = state_store::new_lineage();
        state.serial = 1;
        let bytes = ashlar_state::write(&state, TERRAFORM_VERSION).map_err(printer.reporter())?;
        store.save(bytes, 0).await.map_err(printer.reporter())?;
    }
    Ok(())
}

fn select(args: &SelectWorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let SelectWorkspaceArgs {
        root,
        or_create,
        name,
    } = args;
    check_name(name)?;
    if env_override()?.is_some() {
        bail!("{OVERRIDE_NOTE} Unset it, or set it to {name:?}.");
    }
    let (workspaces, record) = locate_all(root, printer)?;
    // An invalid selection is not an error here, because this command is how the user repairs it.
    if workspaces.selected().is_ok_and(|current| current == *name) {
        return Ok(());
    }
    let exists = names(&workspaces, printer)?.contains(name);
    if !exists && !or_create {
        bail!(
            "Workspace {name:?} doesn't exist. Create it with `ashlar workspace new {name}`, or pass \
             --or-create."
        );
    }
    if !exists {
        workspaces.create(name).map_err(printer.reporter())?;
        record.save()?;
    }
    workspaces.select(name).map_err(printer.reporter())?;
    let verb = if exists {
        "Switched"
    } else {
        "Created and switched"
    };
    printer.result(&format!("{verb} to workspace {name:?}.\n"));
    Ok(())
}

async fn delete(args: &DeleteWorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let DeleteWorkspaceArgs { root, force, name } = args;
    let (workspaces, record) = locate_all(root, printer)?;
    if !names(&workspaces, printer)?.contains(name) {
        bail!("Workspace {name:?} doesn't exist.");
    }
    if selected_name(root, printer)? == *name {
        bail!("Cannot delete {name:?} while it is the active workspace. Select another one first.");
    }
    if name == DEFAULT {
        bail!("The default workspace cannot be deleted.");
    }
    let opened = FileStore::open(workspaces.state(name), "workspace-delete").await;
    let (store, recovered) = opened.map_err(printer.reporter())?;
    record.save()?;
    let managed: Vec<String> = recovered
        .state
        .objects()
        .filter(|(address, ..)| address.resource.resource.mode == Mode::Managed)
        .map(|(address, deposed, _)| match deposed {
            None => format!("\n  - {address}"),
            Some(key) => format!("\n  - {address} (deposed object {key})"),
        })
        .collect();
    if !managed.is_empty() && !force {
        let detail = format!(
            "Workspace {name:?} still manages these resources:{}\n\nDestroy them first, or pass --force to \
             delete the workspace and leave them unmanaged.",
            managed.concat()
        );
        let diag = Diag::error("Workspace is not empty", detail);
        return Err(printer.report(&diag.into(), &Sources::new()));
    }
    drop(store);
    workspaces.remove(name).map_err(printer.reporter())?;
    printer.result(&format!("Deleted workspace {name:?}!\n"));
    if !managed.is_empty() {
        printer.note(&format!(
            "Warning: the remote objects of {name:?} were not destroyed, and no state tracks them now."
        ));
    }
    Ok(())
}
