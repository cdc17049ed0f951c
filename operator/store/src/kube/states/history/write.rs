//! Writes a history entry. The writer can be paused between any two requests, and lose its lock to a *successor* meanwhile.
//!
//! An *entry* is a Secret that holds an earlier version of the state. A lock holder *claims* the state Secret by
//! writing its fencing number to it, and that number increases with each holder. A successor claims the state Secret
//! before it reads the history. A write therefore has these steps:
//!
//! 1. Read the entry's resource version.
//! 2. Check that the state Secret is still claimed by this writer.
//! 3. Write the entry, on the condition that it still has that version. This fails if a successor has written it since.
//! 4. Check the claim again. A new entry has no resource version, so step 3 cannot detect a successor in that case.

use ::kube::ResourceExt;
use k8s_openapi::api::core::v1::Secret;

use super::{CHUNKED, DESCRIPTION, Entry, History, KEY, PURPOSE};
use crate::kube::{
    api::request::{RETRY_DELAYS, StoreResult, Verb, put, send, with_retries},
    names::{FENCE, new_secret},
    secrets::{
        blob,
        chunks::Manifest,
        guarded::{GuardedSecret, annotate, remove_version},
    },
    states::{
        state::encode,
        stored_keys::{key_reference, state_metadata},
    },
};

impl History {
    /// Creates or replaces an entry. `claimed` is the state Secret.
    pub(super) async fn write(
        &self,
        entry: &Entry,
        bytes: &[u8],
        claimed: &GuardedSecret,
    ) -> StoreResult<()> {
        let chunks = self.chunks(&entry.name);
        let note = format!("An earlier version of {}.", self.slot.secret());
        let (value, manifest) = blob::store(&chunks, encode(&self.slot, bytes)?, note).await?;

        let mut secret = new_secret(&entry.name, None, KEY, value);
        secret.labels_mut().extend(self.labels());
        // Each holder writes a different fencing number, so its write changes the resource version even if the rest of
        // the entry is the same. Step 3 relies on that.
        annotate(&mut secret, FENCE, claimed.fence());
        annotate(&mut secret, DESCRIPTION, serde_json::json!(entry.state));
        if let Some(purpose) = &entry.purpose {
            annotate(&mut secret, PURPOSE, serde_json::json!(purpose));
        }
        if manifest.is_some() {
            annotate(&mut secret, CHUNKED, true);
        }

        if let Err(error) = self.store(&entry.name, secret, claimed).await {
            // After a transient error, the API server may still store the write, so it is not rolled back.
            if !error.is_transient()
                && let Err(error) = self.roll_back(entry, manifest.as_ref(), claimed).await
            {
                tracing::warn!(%error, "failed to clean up after a failed write to the state history");
            }
            return Err(error);
        }

        if entry.is_chunked || manifest.is_some() {
            let keep: Vec<&Manifest> = manifest.iter().collect();
            chunks.sweep_fenced(&keep, claimed).await?;
        }
        Ok(())
    }

    /// Writes the entry's Secret, and repeats a write whose response was lost.
    async fn store(&self, name: &str, mut secret: Secret, claimed: &GuardedSecret) -> StoreResult<()> {
        let mut delays = RETRY_DELAYS.into_iter();
        while let Err(error) = self.try_store(name, &mut secret, claimed).await {
            match delays.next() {
                Some(delay) if error.is_retryable() => tokio::time::sleep(delay).await,
                _ => return Err(error),
            }
        }
        claimed.confirm_claim().await
    }

    async fn try_store(&self, name: &str, secret: &mut Secret, claimed: &GuardedSecret) -> StoreResult<()> {
        let object = self.slot.describe("Secret", name);
        let current = send(Verb::Read, &object, self.api.get_metadata_opt(name)).await?;
        claimed.confirm_claim().await?;
        secret.metadata.resource_version = current.and_then(|current| current.metadata.resource_version);
        put(&self.api, Verb::Write, name, secret).await.map(drop)
    }

    /// Deletes the entry and chunks of a failed write, unless a successor can use them.
    async fn roll_back(
        &self,
        entry: &Entry,
        manifest: Option<&Manifest>,
        claimed: &GuardedSecret,
    ) -> StoreResult<()> {
        let name = entry.name.as_str();
        let fence = claimed.fence().to_string();
        let object = self.slot.describe("Secret", name);
        let current = with_retries(Verb::Read, &object, || self.api.get_metadata_opt(name)).await?;

        // If the entry has this writer's fencing number, the API server stored the write although an error was
        // reported. The entry then stays if it replaced an earlier entry, or if a successor can read it.
        if let Some(own) = current.filter(|current| current.annotations().get(FENCE) == Some(&fence)) {
            let was_replaced = entry.resource_version.is_some();
            if was_replaced || self.is_usable(name).await? {
                return Ok(());
            }
            remove_version(&self.api, name, own.resource_version()).await?;
        }

        if let Some(manifest) = manifest {
            self.chunks(name).remove(manifest).await;
        }
        Ok(())
    }

    /// Whether an entry that this writer stored after losing its lock is readable. A successor may have deleted its chunks as
    /// orphans, changed the key, or deleted the state.
    async fn is_usable(&self, name: &str) -> StoreResult<bool> {
        let state = state_metadata(&self.client, &self.slot).await?;
        if state.is_none_or(|state| key_reference(&state) != self.slot.keyring().reference()) {
            return Ok(false);
        }
        match self.read(name).await {
            Err(error) if error.is_not_found() => Ok(false),
            result => result.map(|_| true),
        }
    }
}
