//! Reads a state and its metadata without taking the lock.

use ::kube::Client;
use ashlar_diag::Diags;
use k8s_openapi::api::core::v1::Secret;
use serde::de::DeserializeOwned;

use super::{
    journal, state,
    stored_keys::{key_reference, state_metadata, with_stored_keys},
};
use crate::{
    PulledState, Recovered, StateOwner,
    kube::{
        api::request::{OrDiags, get_metadata, get_optional},
        names::{HISTORY, OPERATIONS, OWNER, RECORD, REPLICA, STARTED_PLAN, Slot},
        secrets::guarded::annotation,
    },
    recovery::recover,
};

pub(super) const READ_FAILED: &str = "Failed to read state";

/// How many times a reader without the lock tries to get a consistent state and journal.
const MAX_READ_ATTEMPTS: u32 = 5;

/// The Workspace that owns a state. The state itself need not be readable.
pub async fn owner_of(client: &Client, slot: &Slot) -> Result<Option<StateOwner>, Diags> {
    let metadata = state_metadata(client, slot).await.or_diags(READ_FAILED)?;
    Ok(metadata.and_then(|metadata| serde_json::from_str(metadata.annotations?.get(OWNER)?).ok()))
}

/// Reads the *replica record*, which describes the external copies of the state. Unlike `KubeStore::replica_record`,
/// this takes no lock.
pub async fn peek_replica_record(client: &Client, slot: &Slot) -> Result<Option<String>, Diags> {
    let Some(metadata) = state_metadata(client, slot).await.or_diags(READ_FAILED)? else {
        return Ok(None);
    };

    let slot = with_stored_keys(client, slot, Some(&metadata))
        .await
        .or_diags(READ_FAILED)?;
    let secret = Secret {
        metadata,
        ..Secret::default()
    };
    Ok(state::decrypt_annotation(&slot, &secret, REPLICA))
}

/// Reads the state and its journal without locking, so the result may already be outdated.
pub async fn peek(client: &Client, slot: &Slot) -> Result<Recovered, Diags> {
    Ok(read_unlocked(client, slot).await?.0)
}

/// Like [`peek`], but also returns the encoded state file.
pub async fn pull(client: &Client, slot: &Slot) -> Result<PulledState, Diags> {
    let (recovered, stored) = read_unlocked(client, slot).await?;
    PulledState::new(recovered, stored)
}

/// Reads the state and applies its journal. Also returns the state file as it is stored, if there is one.
async fn read_unlocked(client: &Client, slot: &Slot) -> Result<(Recovered, Option<Vec<u8>>), Diags> {
    let api = slot.secrets(client);
    let name = slot.journal();
    let mut attempts = 0;
    loop {
        let journal = get_optional(&api, &name).await.or_diags(READ_FAILED)?;
        let journal = journal.unwrap_or_default();
        let result = read_with_journal(client, slot, &journal).await;
        attempts += 1;
        if attempts >= MAX_READ_ATTEMPTS {
            return result;
        }

        // Retry if a concurrent writer changed the journal, because the journal and the state might then not match.
        // Also retry after an error: a large state is split into *chunks*, which the writer may have deleted during the
        // read.
        let current = get_metadata(&api, &name).await.or_diags(READ_FAILED)?;
        let version = current.and_then(|metadata| metadata.resource_version);
        if result.is_ok() && version == journal.metadata.resource_version {
            return result;
        }
    }
}

async fn read_with_journal(
    client: &Client,
    slot: &Slot,
    journal: &Secret,
) -> Result<(Recovered, Option<Vec<u8>>), Diags> {
    let secret = get_optional(&slot.secrets(client), &slot.secret()).await;
    let secret = secret.or_diags(READ_FAILED)?;
    let metadata = secret.as_ref().map(|secret| &secret.metadata);
    let slot = &*with_stored_keys(client, slot, metadata)
        .await
        .or_diags(READ_FAILED)?;

    let (bytes, needs_reencryption) = match &secret {
        Some(secret) => {
            let stored = state::read_state(client, slot, secret)
                .await
                .or_diags(READ_FAILED)?;
            (stored.bytes, stored.needs_reencryption)
        }
        None => (None, false),
    };

    let (journal, _) = journal::read(client, slot, journal).await?;
    let checkpoint = secret.as_ref().and_then(|secret| state::checkpoint(slot, secret));
    let mut recovered = recover(bytes.as_deref(), &journal, checkpoint.as_ref())?;
    recovered.needs_reencryption = needs_reencryption;
    if let Some(secret) = &secret {
        add_metadata(&mut recovered, secret);
    }
    Ok((recovered, bytes))
}

/// Copies the state Secret's annotations to `recovered`.
pub(super) fn add_metadata(recovered: &mut Recovered, secret: &Secret) {
    recovered.begun = annotation(secret, STARTED_PLAN).map(str::to_owned);
    recovered.record = annotation(secret, RECORD).map(str::to_owned);
    recovered.owner = parse_annotation(secret, OWNER);
    recovered.operations = parse_annotation(secret, OPERATIONS).unwrap_or_default();
    recovered.history = parse_annotation(secret, HISTORY).unwrap_or_default();
    recovered.encryption_key = key_reference(&secret.metadata).map(|reference| reference.key);
}

pub(super) fn parse_annotation<T: DeserializeOwned>(secret: &Secret, key: &str) -> Option<T> {
    serde_json::from_str(annotation(secret, key)?).ok()
}
