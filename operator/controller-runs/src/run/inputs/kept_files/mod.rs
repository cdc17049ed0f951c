//! Keeps the files that an apply writes, so that a resource such as `local_file` finds them in later runs.
//!
//! These *kept files* are stored as one encrypted entry that belongs to the state. The encryption keys are derived from
//! the state's name.
//!
//! A plan run restores the kept files, and stores them in the plan with the files that the run itself writes. The
//! plan's digest therefore covers them, and the apply receives exactly those files. Configuration and variables never
//! come from kept files, only from the *bundle*: the files that were fetched from the source.
//!
//! `capture` selects the files after an apply, `paths` finds the paths that resources refer to, and `storage` loads and
//! saves the entry.

mod capture;
mod paths;
mod storage;

use std::{cell::OnceCell, collections::BTreeSet};

use ashlar_addr::Mode;
use ashlar_api::Reason;
use ashlar_controller_model::{
    reporting::message::{Redactor, format_errors},
    run::result::RunError,
    sources::bundle::Bundle,
    states::state_record::StateRecord,
};
use ashlar_diag::{Diag, Diags};
use ashlar_runner::{ApplyOutcome, Persistence};
use ashlar_state::State;
use ashlar_store::{Recovered, kube::KubeStore};

pub(in crate::run) use self::{capture::AppliedDirectory, paths::users_of, storage::release};
use self::{
    paths::{SourcePaths, named_in},
    storage::KeptFiles,
};
use super::workdir::{Changes, Snapshot};
use crate::run::context::session::RunSession;

const NOT_KEPT: &str = "Some files that an apply wrote were not kept";
/// The value of `Baseline::files` until an apply has stored its files.
pub(in crate::run) const UNFINISHED: &str = "unfinished";
/// The size limit of the kept files is `plan_files_limit` divided by this. It is lower because the kept files are
/// stored several times: also with the pending plan, and with the last applied plans.
const LIMIT_DIVISOR: u64 = 4;

/// Whether a plan has received all the files that earlier applies wrote.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::run) enum Completeness {
    #[default]
    Complete,
    /// Some files could not be kept, or the last apply was killed.
    Partial,
    /// The stored files are missing, or are not those whose hash the last apply recorded.
    Lost,
}

/// The files of earlier applies that a plan receives.
#[derive(Default)]
pub(in crate::run) struct Restored {
    pub(in crate::run) files: Changes,
    pub(in crate::run) warnings: Vec<Diag>,
    pub(in crate::run) completeness: Completeness,
    /// The paths in resource attributes that refer to a missing file: one that an apply wrote, but that is not in
    /// `files`.
    pub(in crate::run) unkept: BTreeSet<String>,
}

fn warnings(kept: &KeptFiles) -> Vec<Diag> {
    kept.warnings
        .iter()
        .map(|text| Diag::warning(NOT_KEPT, text))
        .collect()
}

/// A keyed hash of the kept files, for `Baseline::files`. `None` if there are no files.
fn fingerprint(session: &RunSession, files: &Changes) -> Option<String> {
    let keys = session.settings.file_keys.as_ref()?;
    if files.is_empty() {
        return None;
    }
    Some(format!("{:.16}", keys.keyed_hash(&files.fingerprint())))
}

/// The files to add to `source` for a plan, with their directories.
pub(in crate::run) async fn restore(
    session: &RunSession,
    stored: &Recovered,
    bundle: &Bundle,
    source: &Snapshot,
) -> Result<Restored, RunError> {
    let state = &stored.state;
    if !has_resources(state) {
        return Ok(Restored::default());
    }

    if session.preview.is_none() {
        storage::migrate(session).await;
    }
    let mut kept = storage::load(session).await.map_err(|diags| {
        let message = format!(
            "Failed to load the files of earlier applies. {}",
            format_errors(&diags)
        );
        RunError::failed(Reason::PlanFailed, message)
    })?;

    let expected = StateRecord::read(stored).baseline.files;
    let completeness = match expected.as_deref() {
        Some(UNFINISHED) => Completeness::Partial,
        Some(_) if expected != fingerprint(session, &kept.files) => Completeness::Lost,
        _ if kept.warnings.is_empty() => Completeness::Complete,
        _ => Completeness::Partial,
    };
    if completeness == Completeness::Lost && kept.warnings.is_empty() {
        kept.warnings
            .push("Their stored copy is missing or outdated. The next apply replaces it.".to_owned());
    }

    // Restore a file only if the source is known to have none at its path, or if an attribute in the state still refers
    // to it. The second case covers a resource that was removed from the configuration. The bundle then no longer shows
    // whether the source has a file at that path, but destroying the resource must still delete its file.
    let paths = SourcePaths::of(bundle);
    let named = OnceCell::new();
    let is_named = |name: &str| {
        named
            .get_or_init(|| named_in(state, &bundle.root, None))
            .contains(name)
    };
    kept.files
        .retain(|path| !paths.is_lock_file(path) && (paths.is_free(path) || paths.names(path).any(is_named)));

    // A commit can add a file at a path where an apply has kept one. The source's file takes precedence, so the apply's
    // file counts as not kept.
    let shadowed = kept
        .files
        .new_contents(source)
        .filter(|path| source.contains(path));
    kept.unkept
        .extend(shadowed.flat_map(|path| paths.names(path)).map(str::to_owned));

    Ok(Restored {
        warnings: warnings(&kept),
        files: source.additions(kept.files),
        completeness,
        unkept: kept.unkept,
    })
}

/// Stores the files of an apply, whether or not it succeeded. Problems become warnings of the apply.
pub(in crate::run) async fn keep(
    session: &RunSession,
    store: &KubeStore,
    directory: AppliedDirectory<'_>,
    redactor: &Redactor,
    outcome: &mut ApplyOutcome,
) {
    // A run that could store no results may have lost its lock, so it must not replace the kept files either.
    if outcome.kept == Persistence::Nowhere {
        return;
    }
    let Some(state) = &outcome.state else {
        return;
    };

    let mut kept = KeptFiles::default();
    if has_resources(state) {
        let limit = session.env.shared.plan_files_limit / LIMIT_DIVISOR;
        let named = named_in(state, &directory.bundle.root, Some(directory.workdir.path()));
        kept = tokio::task::block_in_place(|| directory.capture(&named, limit));
        let redactor = redactor.with_engine(outcome.redact.clone());
        kept.warnings = kept.warnings.iter().map(|text| redactor.redact(text)).collect();

        // A partial plan has not written every missing file again, so files that were not kept earlier are still missing.
        if !directory.is_complete
            && let Ok(mut earlier) = storage::load(session).await
        {
            earlier
                .unkept
                .retain(|name| named.contains(name) && !kept.files.contains(name));
            kept.unkept.append(&mut earlier.unkept);
        }
    }

    outcome.diags.extend(warnings(&kept));
    // Write both the fingerprint and the files, even if one write fails. The two then disagree, so the next plan
    // notices the failure.
    let recorded = record(store, fingerprint(session, &kept.files)).await;
    if let Err(diags) = storage::save(session, &kept).await.and(recorded) {
        let error = format_errors(&diags);
        tracing::warn!(error, "failed to store the files that the apply wrote");
        outcome.diags.push(Diag::warning(NOT_KEPT, error));
    }
}

/// Stores the fingerprint of the kept files in the state's record.
async fn record(store: &KubeStore, fingerprint: Option<String>) -> Result<(), Diags> {
    let mut record = StateRecord::parse(store.stored_record().await.as_deref());
    if record.baseline.files == fingerprint {
        return Ok(());
    }
    record.baseline.files = fingerprint;
    store.replace_record(record.encode()).await
}

fn has_resources(state: &State) -> bool {
    state
        .objects()
        .any(|(address, ..)| address.resource.resource.mode == Mode::Managed)
}
