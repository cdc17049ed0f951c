//! Keeps the files that an apply writes, so that a resource such as `local_file` finds them in later runs.
//!
//! The plan store holds them as one encrypted entry. A plan restores them, and stores them with the files that it writes itself,
//! so its digest covers them and its apply receives exactly those. Configuration and variables come only from the bundle.

mod capture;
mod paths;

use std::collections::BTreeSet;

use ashlar_addr::Mode;
use ashlar_api::Reason;
use ashlar_controller_model::{
    bundle::Bundle,
    kept_files::entry_name,
    message::{Redactor, format_errors},
    path::parents,
    result::RunError,
};
use ashlar_diag::{Diag, Diags};
use ashlar_runner::{ApplyOutcome, Persistence};
use ashlar_state::State;
use serde::{Deserialize, Serialize};

pub(super) use self::capture::AppliedDirectory;
use self::paths::{SourcePaths, named_in};
use super::{
    session::RunSession,
    workdir::{Changes, Snapshot},
};

const NOT_KEPT: &str = "Some files that an apply wrote were not kept";
/// Divides the limit for the files of a plan. Kept files are also stored with the pending plan and the last applied ones.
const LIMIT_DIVISOR: u64 = 4;

/// A stored format.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(super) struct KeptFiles {
    pub(super) files: Changes,
    /// Why the last apply could not keep all of its files.
    warnings: Vec<String>,
}

impl KeptFiles {
    pub(super) fn warnings(&self) -> impl Iterator<Item = Diag> {
        self.warnings.iter().map(|text| Diag::warning(NOT_KEPT, text))
    }
}

/// The files to add to `source` for a plan, with their directories.
pub(super) async fn restore(
    session: &RunSession,
    state: &State,
    bundle: &Bundle,
    source: &Snapshot,
) -> Result<KeptFiles, RunError> {
    if !has_resources(state) {
        return Ok(KeptFiles::default());
    }
    let mut kept = load(session).await.map_err(|diags| {
        let message = format!(
            "Failed to load the files of earlier applies. {}",
            format_errors(&diags)
        );
        RunError::failed(Reason::PlanFailed, message)
    })?;
    let (paths, mut named) = (SourcePaths::of(bundle), None::<BTreeSet<String>>);
    // A resource that was removed from the configuration no longer selects its path, but still has to delete its file.
    kept.files.retain(|path| {
        let list = || named_in(state, &bundle.root, None);
        let mut names = parents(path)
            .filter(|parent| paths.is_kept_whole(parent))
            .chain([path]);
        !paths.is_lock_file(path)
            && (paths.is_free(path) || names.any(|name| named.get_or_insert_with(list).contains(name)))
    });
    kept.files = source.additions(kept.files);
    Ok(kept)
}

/// Stores the files of an apply, whether or not it succeeded. Problems become warnings of the apply.
pub(super) async fn keep(
    session: &RunSession,
    directory: AppliedDirectory<'_>,
    redactor: &Redactor,
    outcome: &mut ApplyOutcome,
) {
    // A run that could store no results may have lost its lock.
    let is_stored = outcome.kept != Persistence::Nowhere;
    let Some(state) = outcome.state.as_ref().filter(|_| is_stored) else {
        return;
    };
    let mut kept = KeptFiles::default();
    if has_resources(state) {
        let limit = session.env.shared.plan_files_limit / LIMIT_DIVISOR;
        let named = named_in(state, &directory.bundle.root, Some(directory.workdir.path()));
        let (files, warnings) = tokio::task::block_in_place(|| directory.capture(&named, limit));
        let redactor = redactor.with_engine(outcome.redact.clone());
        let warnings = warnings.iter().map(|text| redactor.redact(text)).collect();
        kept = KeptFiles { files, warnings };
    }
    outcome.diags.extend(kept.warnings());
    if let Err(diags) = save(session, &kept).await {
        let error = format_errors(&diags);
        tracing::warn!(error, "failed to store the files that the apply wrote");
        outcome.diags.push(Diag::warning(NOT_KEPT, error));
    }
}

fn has_resources(state: &State) -> bool {
    state
        .objects()
        .any(|(address, ..)| address.resource.resource.mode == Mode::Managed)
}

async fn load(session: &RunSession) -> Result<KeptFiles, Diags> {
    let name = entry_name(&session.env.keys);
    let bytes = match session.plans(session.cached_client()).load(&name).await {
        Ok(None) if session.workspace.relocation.is_some() => {
            let original = session.plans_in(session.client(), &session.workspace.namespace);
            match original.load_if_intact(&name).await? {
                None => return Ok(KeptFiles::default()),
                bytes => bytes,
            }
        }
        Ok(None) => return Ok(KeptFiles::default()),
        Ok(bytes) => bytes,
        Err(_) => session.plans(session.client()).load_if_intact(&name).await?,
    };
    let decoded = bytes.and_then(|bytes| rmp_serde::from_slice(&bytes).ok());
    Ok(decoded.unwrap_or_else(|| KeptFiles {
        files: Changes::default(),
        warnings: vec!["Their stored copy is damaged. The next apply replaces it.".to_owned()],
    }))
}

async fn save(session: &RunSession, kept: &KeptFiles) -> Result<(), Diags> {
    if load(session).await.is_ok_and(|stored| stored == *kept) {
        return Ok(());
    }
    let (store, name) = (session.plans(session.client()), entry_name(&session.env.keys));
    if *kept == KeptFiles::default() {
        return store.remove(&name).await;
    }
    let bytes = rmp_serde::to_vec_named(kept)
        .map_err(|error| Diag::error("Failed to encode the files", format!("{error}.")))?;
    store.save(&name, &bytes).await
}
