//! The stored form of a plan and its files, and the digest that an approval refers to.
//!
//! The digest covers what the apply uses, and has two versions:
//!
//! - Version 1 hashes whole objects.
//! - Version 2 hashes the values that the apply evaluates again, and the provider settings for which an approval is
//!   valid. A renewed credential therefore does not change it.
//!
//! The CLI and plans without changes always use version 1. Another plan uses version 1 if an earlier release gave it
//! that digest, because an approval may name it.
//!
//! The *formats* that fields mention are versions of the storage format, and are unrelated to those of the digest.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry},
    sync::Arc,
};

use ashlar_config::source::clean;
use ashlar_controller_model::{
    changes::applied_inputs::AppliedInputs,
    hash::canonical,
    sources::{bundle::Bundle, path::escapes},
    states::baseline::Baseline,
};
use ashlar_diag::{Diag, Diags};
use ashlar_plan::{
    Plan,
    digest::{self, keyed_bytes},
    wire,
};
use ashlar_provenance::Reads;
use ashlar_store::Recovered;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::bound_arguments::BoundDestinations;
use crate::run::{
    context::{hooks::Preserved, session::RunSession},
    inputs::workdir::Changes,
};

pub(in crate::run) struct StoredPlan {
    pub(in crate::run) plan: Plan,
    pub(in crate::run) bundle: Bundle,
    /// What earlier applies and planning wrote to the working directory. `None` in format 1.
    pub(in crate::run) written: Option<Changes>,
    pub(in crate::run) notes: PlanNotes,
}

/// What a plan passes on to its apply and to later plans.
///
/// Of these notes, the digest covers only the [`Coverage`]. Some of the other notes affect how the apply plans each
/// instance again. They cannot change the approved result, because the apply fails unless it arrives at the planned
/// values.
#[derive(Default, Serialize, Deserialize)]
pub(in crate::run) struct PlanNotes {
    /// The attributes whose drift the plan does not revert.
    pub(in crate::run) preserved: Preserved,
    /// The facts that the apply stores with the state, which later plans use to explain their changes.
    pub(in crate::run) baseline: Option<Baseline>,
    /// A hash of the provider settings, the ServiceAccount and the ephemeral variables. Plans of earlier releases have
    /// none.
    #[serde(default)]
    pub(in crate::run) binding: Option<String>,
    /// The inputs as reviewers saw them. The review of a later plan compares its own inputs with these.
    #[serde(default)]
    pub(in crate::run) inputs: Option<AppliedInputs>,
    /// How secrets can reach the outputs that are not sensitive.
    #[serde(default)]
    pub(in crate::run) exposure: Option<crate::run::output_guard::Exposure>,
    /// The paths in `StoredPlan::written` that come from earlier applies, and not from planning.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(in crate::run) restored: BTreeSet<String>,
    /// See [`Coverage::evaluated`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::run) evaluated: Option<String>,
    /// The hashes of the provider settings for which an approval is valid. Plans of earlier releases have none, so
    /// their apply neither renews credentials nor compares settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::run) destinations: Option<BoundDestinations>,
    /// The attributes that the plan's changes refer to. A later drift check compares their values.
    #[serde(default)]
    pub(in crate::run) reads: Reads,
    /// Whether the plan has only changes that return after every apply.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(in crate::run) is_recurring: bool,
}

/// What a digest covers in addition to the plan and its files.
pub(in crate::run) struct Coverage {
    /// See [`PlanNotes::binding`].
    pub(in crate::run) binding: Option<String>,
    /// A hash of the values that the apply evaluates again, and of the provider settings in `PlanNotes::destinations`.
    /// Without it, the digest has version 1.
    pub(in crate::run) evaluated: Option<String>,
}

impl PlanNotes {
    pub(in crate::run) fn coverage(&self) -> Coverage {
        Coverage {
            binding: self.binding.clone(),
            evaluated: self.evaluated.clone(),
        }
    }
}

pub(in crate::run) async fn save(
    session: &RunSession,
    digest: &str,
    encoded: Vec<u8>,
    bundle: Bundle,
    written: Changes,
    notes: PlanNotes,
) -> Result<(), Diags> {
    let envelope = Envelope {
        notes,
        ..Envelope::new(&encoded, bundle, written)
    };
    let bytes = envelope.encode()?;
    // A plan can be large, so free its other copies before the slow write.
    drop(envelope);
    drop(encoded);
    session.plans(session.client()).save(digest, &bytes).await
}

/// Returns an encoded [`Envelope`].
async fn load_bytes(session: &RunSession, digest: &str) -> Result<Option<Vec<u8>>, Diags> {
    // A stored plan is authenticated, so a copy from the cache is valid. If the cache has no copy, it may be outdated,
    // so the API server is asked.
    if let Ok(Some(bytes)) = session.plans(session.cached_client()).load(digest).await {
        return Ok(Some(bytes));
    }
    let bytes = session.plans(session.client()).load(digest).await?;
    if bytes.is_some() || session.workspace.relocation.is_none() {
        return Ok(bytes);
    }

    // The state was moved out of its terminating namespace. A plan from before the move is still stored there.
    let original = session.plans_in(session.client(), &session.workspace.namespace);
    original.load(digest).await
}

/// Returns `None` if the plan is missing or unreadable.
pub(in crate::run) async fn load_notes(session: &RunSession, digest: &str) -> Option<PlanNotes> {
    let bytes = load_bytes(session, digest).await.ok()??;
    Some(Envelope::decode(&bytes).ok()?.notes)
}

/// The size of a readable plan in the engine's format, which includes the state.
pub(in crate::run) async fn size(session: &RunSession, digest: &str) -> Option<u64> {
    let bytes = load_bytes(session, digest).await.ok()??;
    Some(Envelope::decode(&bytes).ok()?.plan.len() as u64)
}

pub(in crate::run) async fn load(session: &RunSession, digest: &str) -> Result<Option<StoredPlan>, Diags> {
    let Some(bytes) = load_bytes(session, digest).await? else {
        return Ok(None);
    };

    let mut envelope = Envelope::decode(&bytes)?;
    let written = envelope.written.take();
    let notes = std::mem::take(&mut envelope.notes);
    let (encoded, bundle) = envelope.open();
    Ok(Some(StoredPlan {
        plan: wire::decode(encoded)?,
        bundle,
        written,
        notes,
    }))
}

/// The digest of a plan. It covers all files, because a plan does not record which of them its providers read.
///
/// The digest never equals that of a plan whose approval is already consumed. After a state is restored from a backup,
/// the same plan could otherwise match an old approval that is still in the spec.
pub(in crate::run) fn digest(
    session: &RunSession,
    state: &Recovered,
    plan: &Plan,
    bundle: &Bundle,
    written: &Changes,
    coverage: &Coverage,
) -> String {
    let key = session.env.keys.hash_key();
    let files = keyed_bytes(key, &canonical(bundle.parts()));
    let mut identity = format!("{} {files}", session.workspace.uid);
    if !written.is_empty() {
        identity = format!("{identity} {}", keyed_bytes(key, &written.fingerprint()));
    }
    if let Some(account) = session.workspace_account() {
        identity = format!("{identity} serviceaccount:{account}");
    }
    for binding in &session.settings.bindings {
        identity = format!("{identity} {binding}");
    }
    if let Some(binding) = &coverage.binding {
        identity = format!("{identity} inputs:{binding}");
    }

    let seeded = |last_begun: Option<&str>| {
        let seed = digest::Seed {
            workspace_uid: &identity,
            last_begun,
            key,
        };
        match &coverage.evaluated {
            Some(evaluated) => digest::digest_v2(plan, seed, evaluated),
            None => digest::digest(plan, seed),
        }
    };

    // While the digest is a consumed one, derive another by adding a counter to the seed.
    let last_apply = state.begun.as_deref();
    let consumed = &session.history.consumed_approvals;
    let mut digest = seeded(last_apply);
    for round in 0..=consumed.len() {
        if !consumed.contains(&digest) {
            break;
        }
        digest = seeded(Some(&format!("{} {round}", last_apply.unwrap_or_default())));
    }
    digest
}

/// The MessagePack document that the plan store encrypts. The names and order of its fields are a stored format.
#[derive(Serialize, Deserialize)]
struct Envelope<'a> {
    #[serde(borrow, with = "serde_bytes")]
    plan: &'a [u8],
    files: BTreeMap<String, ByteBuf>,
    #[serde(default = "top_directory")]
    root: String,
    #[serde(default, rename = "held")]
    directories: BTreeSet<String>,
    /// Files whose content equals that of another file, as for a module that is called several times.
    #[serde(default, rename = "same")]
    duplicates: BTreeMap<String, String>,
    /// Absent in format 1.
    #[serde(default)]
    executables: BTreeSet<String>,
    /// Absent in format 1.
    #[serde(default)]
    written: Option<Changes>,
    /// Absent before format 6.
    #[serde(default)]
    notes: PlanNotes,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    variable_files: Vec<String>,
}

fn top_directory() -> String {
    ".".to_owned()
}

impl<'a> Envelope<'a> {
    fn new(plan: &'a [u8], bundle: Bundle, written: Changes) -> Self {
        let mut files = BTreeMap::new();
        let mut duplicates = BTreeMap::new();
        let mut first_paths = HashMap::<Arc<[u8]>, String>::new();
        for (path, bytes) in bundle.files {
            match first_paths.entry(bytes) {
                Entry::Occupied(first) => {
                    duplicates.insert(path, first.get().clone());
                }
                Entry::Vacant(entry) => {
                    files.insert(path.clone(), ByteBuf::from(entry.key().to_vec()));
                    entry.insert(path);
                }
            }
        }

        Self {
            plan,
            files,
            root: bundle.root,
            directories: bundle.directories,
            duplicates,
            executables: bundle.executables,
            written: Some(written),
            notes: PlanNotes::default(),
            variable_files: bundle.variable_files,
        }
    }

    /// Returns the plan in the engine's format, and its files.
    fn open(self) -> (&'a [u8], Bundle) {
        let files = self.files.into_iter();
        let mut files: BTreeMap<String, Arc<[u8]>> = files
            .map(|(path, bytes)| (path, bytes.into_vec().into()))
            .collect();
        for (path, first) in self.duplicates {
            if let Some(bytes) = files.get(&first).cloned() {
                files.insert(path, bytes);
            }
        }

        let bundle = Bundle {
            root: self.root,
            files,
            executables: self.executables,
            directories: self.directories,
            // The plan records where its modules are.
            modules: None,
            variable_files: self.variable_files,
            ..Bundle::default()
        };
        (self.plan, bundle)
    }

    fn encode(&self) -> Result<Vec<u8>, Diags> {
        // Named fields let an older build skip the ones that it does not know.
        rmp_serde::to_vec_named(self)
            .map_err(|error| Diag::error("Failed to store the plan", format!("{error}.")).into())
    }

    fn decode(bytes: &'a [u8]) -> Result<Self, Diags> {
        let is_inside_source = |root: &str| !root.starts_with('/') && !escapes(&clean(root));
        match rmp_serde::from_slice::<Self>(bytes) {
            Ok(envelope) if is_inside_source(&envelope.root) => Ok(envelope),
            _ => {
                let detail = "The stored plan is damaged or was written by a newer version of Ashlar.";
                Err(Diag::error("Failed to read the plan", detail).into())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_envelope_round_trips() {
        let bundle = Bundle {
            root: "a/b".to_owned(),
            files: ["a/b/x.zip", "a/b/y.zip"]
                .map(|path| (path.to_owned(), vec![7; 5000].into()))
                .into(),
            executables: ["a/b/y.zip".to_owned()].into(),
            directories: ["a/b".to_owned()].into(),
            variable_files: vec!["x.zip".to_owned()],
            ..Bundle::default()
        };
        let envelope = Envelope::new(&[1, 2, 255], bundle.clone(), Changes::default());
        let encoded = envelope.encode().unwrap();
        assert!(encoded.len() < 6000, "equal files are stored once");
        let read = Envelope::decode(&encoded).unwrap();
        assert_eq!(read.open(), (&[1_u8, 2, 255][..], bundle));
        assert!(Envelope::decode(b"nonsense").is_err());
    }

    #[test]
    fn an_envelope_with_only_text_files_is_readable() {
        let files = BTreeMap::from([("t/x.tpl", "x")]);
        let old = rmp_serde::to_vec(&(ByteBuf::from([1, 2, 255]), files)).unwrap();
        let bundle = Bundle::of_texts([("t/x.tpl".to_owned(), "x".to_owned())].into());
        assert_eq!(
            Envelope::decode(&old).unwrap().open(),
            (&[1_u8, 2, 255][..], bundle)
        );
    }
}
