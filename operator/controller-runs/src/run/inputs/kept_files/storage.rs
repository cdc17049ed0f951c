//! Loads and saves the *kept files*, which an apply wrote and later runs receive.
//!
//! They are one encrypted entry, which can be in two places:
//!
//! - The *state's entry* is the normal place. It is stored under the state's name and keys, so that the next Workspace
//!   that uses the state finds it.
//! - The *own entry* is in the Workspace's own plan store. Earlier releases wrote it, and it is still written after the
//!   state has left a terminating namespace. It takes precedence if both exist.

use std::collections::BTreeSet;

use ashlar_controller_model::{
    reporting::message::format_errors,
    states::kept_files::{STATE_ENTRY, entry_name, state_slot},
};
use ashlar_diag::{Diag, Diags};
use ashlar_store::kube::{PlanStore, Slot, WorkspaceKeys};
use serde::{Deserialize, Serialize};

use crate::run::{context::session::RunSession, inputs::workdir::Changes};

/// The files that applies have written. A stored format.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(super) struct KeptFiles {
    pub(super) files: Changes,
    /// Why the last apply could not keep all of its files.
    pub(super) warnings: Vec<String>,
    /// The paths in resource attributes that refer to a file that was not kept, or to the directory of such a file.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) unkept: BTreeSet<String>,
}

pub(super) async fn load(session: &RunSession) -> Result<KeptFiles, Diags> {
    if let Some(kept) = load_own(session).await? {
        return Ok(kept);
    }
    let Some((keys, slot)) = of_state(session) else {
        return Ok(KeptFiles::default());
    };
    let stores = [session.cached_client(), session.client()]
        .map(|client| PlanStore::of_state(client, keys.clone(), &slot));
    Ok(read(stores, STATE_ENTRY).await?.unwrap_or_default())
}

pub(super) async fn save(session: &RunSession, kept: &KeptFiles) -> Result<(), Diags> {
    if load(session).await.is_ok_and(|stored| stored == *kept) {
        return Ok(());
    }
    replace(session, kept).await
}

/// Copies the own entry, which an earlier release wrote, to the state's entry. The own entry remains until the files
/// change, so that the operator can be rolled back.
pub(super) async fn migrate(session: &RunSession) {
    if let Err(diags) = copy_to_state(session).await {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to copy the kept files to the state"
        );
    }
}

async fn copy_to_state(session: &RunSession) -> Result<(), Diags> {
    let Some((keys, slot)) = of_writable_state(session) else {
        return Ok(());
    };
    let Some(kept) = load_own(session).await? else {
        return Ok(());
    };

    let store = |client| PlanStore::of_state(client, keys.clone(), &slot);
    let stores = [session.cached_client(), session.client()].map(store);
    if read(stores, STATE_ENTRY).await?.as_ref() == Some(&kept) {
        return Ok(());
    }

    let owned = store(session.client()).owned_by_state(&slot).await?;
    write(&owned, STATE_ENTRY, &kept).await
}

/// Prepares the files for a state that outlives its Workspace. Copies them to the state's entry, and makes the state's
/// Secret their owner, so that they are garbage collected with the state.
pub(in crate::run) async fn release(session: &RunSession) {
    migrate(session).await;

    let Some((keys, slot)) = of_writable_state(session) else {
        return;
    };
    let store = PlanStore::of_state(session.client(), keys.clone(), &slot);
    if let Err(diags) = store.restore_owner(&slot, STATE_ENTRY).await {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to set the owner of the kept files"
        );
    }
}

/// The keys and the location of the entry that belongs to the state.
fn of_state(session: &RunSession) -> Option<(&WorkspaceKeys, Slot)> {
    Some((
        session.settings.file_keys.as_ref()?,
        state_slot(&session.workspace)?,
    ))
}

/// Like [`of_state`], but returns `None` if the state has left a terminating namespace, because nothing can be created
/// in that namespace.
fn of_writable_state(session: &RunSession) -> Option<(&WorkspaceKeys, Slot)> {
    if session.workspace.relocation.is_some() {
        return None;
    }
    of_state(session)
}

/// Loads the entry in the Workspace's own plan store.
async fn load_own(session: &RunSession) -> Result<Option<KeptFiles>, Diags> {
    let name = entry_name(&session.env.keys);
    let workspace = &session.workspace;
    let clients = [session.cached_client(), session.client()];
    let stores = clients.map(|client| session.plans(client));
    let kept = read(stores, &name).await?;
    if kept.is_some() || workspace.relocation.is_none() {
        return Ok(kept);
    }

    // The state has left a terminating namespace, but the entry may still be in that namespace.
    let stores = clients.map(|client| session.plans_in(client, &workspace.namespace));
    read(stores, &name).await
}

/// Reads an entry through the cache, and directly if that fails. For a damaged entry, returns a warning and no files.
async fn read([cached, uncached]: [PlanStore; 2], name: &str) -> Result<Option<KeptFiles>, Diags> {
    let bytes = match cached.load(name).await {
        Ok(None) => return Ok(None),
        Ok(bytes) => bytes,
        Err(_) => uncached.load_if_intact(name).await?,
    };
    let decoded = bytes.and_then(|bytes| rmp_serde::from_slice(&bytes).ok());
    Ok(Some(decoded.unwrap_or_else(|| KeptFiles {
        warnings: vec!["Their stored copy is damaged. The next apply replaces it.".to_owned()],
        ..KeptFiles::default()
    })))
}

async fn replace(session: &RunSession, kept: &KeptFiles) -> Result<(), Diags> {
    let own = session.plans(session.client());
    let name = entry_name(&session.env.keys);
    let Some((keys, slot)) = of_writable_state(session) else {
        return write(&own, &name, kept).await;
    };

    let store = PlanStore::of_state(session.client(), keys.clone(), &slot);
    write(&store.owned_by_state(&slot).await?, STATE_ENTRY, kept).await?;
    own.remove(&name).await
}

async fn write(store: &PlanStore, name: &str, kept: &KeptFiles) -> Result<(), Diags> {
    if *kept == KeptFiles::default() {
        return store.remove(name).await;
    }
    let bytes = rmp_serde::to_vec_named(kept)
        .map_err(|error| Diag::error("Failed to encode the files", format!("{error}.")))?;
    store.save(name, &bytes).await
}
