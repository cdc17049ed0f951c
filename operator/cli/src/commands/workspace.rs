//! `ashlar workspace`: manages separate local states for one configuration.
//!
//! Behavior reference: Terraform `internal/command/workspace_*.go`, `meta.go`.

use std::path::Path;

use anyhow::{bail, ensure};
use ashlar_addr::Mode;
use ashlar_diag::Diag;
use ashlar_port::RunStore;
use ashlar_state::State;
use ashlar_store::file::{DEFAULT, FileStore, Workspaces, is_workspace_name};

use crate::{
    args::{DeleteWorkspaceArgs, NewWorkspaceArgs, SelectWorkspaceArgs, WorkspaceArgs, WorkspaceCommand},
    local::{
        backend::{BackendRecord, Scope},
        encryption::{self, Writes},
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

pub(crate) async fn run(command: &WorkspaceCommand, printer: &Printer) -> anyhow::Result<()> {
    match command {
        WorkspaceCommand::List(root) => list(root, printer)?,
        WorkspaceCommand::Show(root) => printer.result(&format!("{}\n", selected_name(root, printer)?)),
        WorkspaceCommand::New(args) => new(args, printer).await?,
        WorkspaceCommand::Select(args) => select(args, printer)?,
        WorkspaceCommand::Delete(args) => delete(args, printer).await?,
    }
    Ok(())
}

fn list(root: &WorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let current = selected_name(root, printer)?;
    let (workspaces, _) = locate_all(root, printer)?;
    for name in names(&workspaces, printer)? {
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

fn overridden(name: &str) -> String {
    format!("{OVERRIDE_NOTE} Unset it, or set it to {name:?}.")
}

async fn new(args: &NewWorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let name = &args.name;
    let report = printer.reporter();
    check_name(name)?;
    let (workspaces, record) = locate_all(&args.root, printer)?;
    ensure!(
        env_override()?.is_none_or(|other| other == *name),
        overridden(name)
    );
    let exists = names(&workspaces, printer)?.contains(name);
    ensure!(!exists, "Workspace {name:?} already exists");

    let initial_state = match &args.state {
        Some(path) => Some(copy_state(&args.root, path, printer)?),
        None => None,
    };
    workspaces.create(name).map_err(report)?;
    record.save()?;
    if let Some(bytes) = initial_state {
        let opened = FileStore::open(workspaces.state(name), "workspace-new").await;
        let (store, _) = opened.map_err(report)?;
        store.save(bytes, 0).await.map_err(report)?;
    }

    workspaces.select(name).map_err(report)?;
    printer.result(&format!(
        "Created and switched to workspace {name:?}!\n\nThis workspace has its own state, separate from \
         other workspaces.\n"
    ));
    Ok(())
}

/// Encodes the state in a file as the first version of a new lineage.
fn copy_state(root: &WorkspaceArgs, path: &Path, printer: &Printer) -> anyhow::Result<Vec<u8>> {
    encryption::check(&root.dir, Writes::State, printer)?;
    let state = State {
        lineage: state_store::new_lineage(),
        serial: 1,
        ..state_store::read_file(path, printer)?
    };
    ashlar_state::write(&state, TERRAFORM_VERSION).map_err(printer.reporter())
}

/// One indented line for each managed object, each after a line break.
fn managed_objects(state: &State) -> String {
    let mut list = String::new();
    for (address, deposed, _) in state.objects() {
        if address.resource.resource.mode == Mode::Managed {
            let suffix = deposed.map_or_else(String::new, |key| format!(" (deposed object {key})"));
            list += &format!("\n  {address}{suffix}");
        }
    }
    list
}

fn select(args: &SelectWorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let name = &args.name;
    check_name(name)?;
    let (workspaces, record) = locate_all(&args.root, printer)?;
    ensure!(env_override()?.is_none(), overridden(name));

    let outcome = match workspaces.selected() {
        Ok(current) if current == *name => return Ok(()),
        _ if names(&workspaces, printer)?.contains(name) => "Switched",
        _ if args.or_create => {
            workspaces.create(name).map_err(printer.reporter())?;
            record.save()?;
            "Created and switched"
        }
        _ => bail!("Cannot select {name:?}: no such workspace. To create it, add --or-create."),
    };

    workspaces.select(name).map_err(printer.reporter())?;
    printer.result(&format!("{outcome} to workspace {name:?}.\n"));
    Ok(())
}

async fn delete(args: &DeleteWorkspaceArgs, printer: &Printer) -> anyhow::Result<()> {
    let name = &args.name;
    let report = printer.reporter();
    ensure!(
        *name != selected_name(&args.root, printer)?,
        "Cannot delete {name:?} while it is the active workspace. Select another one first."
    );
    ensure!(name != DEFAULT, "The default workspace cannot be deleted.");
    let (workspaces, record) = locate_all(&args.root, printer)?;
    let exists = names(&workspaces, printer)?.contains(name);
    ensure!(exists, "Workspace {name:?} doesn't exist.");

    let opened = FileStore::open(workspaces.state(name), "workspace-delete").await;
    let (store, recovered) = opened.map_err(report)?;
    record.save()?;
    let list = managed_objects(&recovered.state);
    if !list.is_empty() && !args.force {
        let detail = format!(
            "Workspace {name:?} still manages these resources:{list}\n\nDestroy them first, or pass --force \
             to delete the workspace and leave them unmanaged."
        );
        return Err(report(Diag::error("Workspace is not empty", detail).into()));
    }

    // Close the store first, because it has files open in the directory that is removed.
    drop(store);
    workspaces.remove(name).map_err(report)?;
    printer.result(&format!("Deleted workspace {name:?}!\n"));
    if !list.is_empty() {
        printer.note(&format!(
            "Warning: the remote objects of {name:?} were not destroyed, and no state tracks them now."
        ));
    }
    Ok(())
}
