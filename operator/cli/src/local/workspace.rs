//! Determines the selected Terraform workspace and its state file.

use std::path::Path;

use anyhow::bail;
use ashlar_store::{
    Recovered,
    file::{FileStore, StateFile, Workspaces, is_workspace_name},
};

use super::backend::{self, BackendRecord, Scope};
use crate::{args::BackendArgs, ui::Printer};

/// The workspace that a command uses.
pub(crate) struct Selected {
    pub(crate) name: String,
    pub(crate) state: StateFile,
    /// The record of the backend in use, which the caller must save after it has locked the state.
    pub(crate) record: BackendRecord,
}

pub(crate) fn selected(
    dir: &Path,
    backend_args: BackendArgs,
    scope: Scope,
    printer: &Printer,
) -> anyhow::Result<Selected> {
    let (workspaces, record) = locate_all(dir, backend_args, scope, printer)?;
    let name = match env_override()? {
        Some(name) => name,
        None => workspaces.selected().map_err(printer.reporter())?,
    };
    let state = workspaces.state(&name);
    Ok(Selected { name, state, record })
}

/// Returns the name and the state of the selected workspace, without locking the state.
pub(crate) async fn read_state(
    dir: &Path,
    backend_args: BackendArgs,
    printer: &Printer,
) -> anyhow::Result<(String, Recovered)> {
    let Selected { name, state, .. } = selected(dir, backend_args, Scope::AllFiles, printer)?;
    Ok((name, FileStore::peek(state).await.map_err(printer.reporter())?))
}

/// Locates the states of all workspaces. See [`backend::workspaces`].
pub(crate) fn locate_all(
    dir: &Path,
    backend_args: BackendArgs,
    scope: Scope,
    printer: &Printer,
) -> anyhow::Result<(Workspaces, BackendRecord)> {
    let name = |all: &Workspaces| env_override().ok().flatten().or_else(|| all.selected().ok());
    backend::workspaces(dir, backend_args, scope, name, printer)
}

const OVERRIDE_VARIABLE: &str = "TF_WORKSPACE";

/// The workspace that the environment selects, which overrides `workspace select`.
pub(crate) fn env_override() -> anyhow::Result<Option<String>> {
    match std::env::var(OVERRIDE_VARIABLE) {
        Ok(name) if name.is_empty() => Ok(None),
        Ok(name) if is_workspace_name(&name) => Ok(Some(name)),
        Ok(name) => bail!(
            "Invalid workspace name {name:?} in {OVERRIDE_VARIABLE}. Use letters, digits, hyphens and underscores."
        ),
        Err(std::env::VarError::NotPresent) => Ok(None),
        Err(std::env::VarError::NotUnicode(_)) => bail!("{OVERRIDE_VARIABLE} must be valid UTF-8."),
    }
}
