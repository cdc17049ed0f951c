//! Stores encrypted plans in Secrets, by digest.
//!
//! The same type also stores two other kinds of entry, which its methods call plans too. An *export* is the JSON form
//! of a plan, for checks. The *files* of a state are those that an apply has written.
//!
//! Each entry consists of chunks and a manifest Secret that lists them. The manifest is written after the chunks, so an
//! incomplete plan is never read. Two plans with the same digest can differ in timestamps and IDs. Saving the second
//! replaces the first.

use std::collections::BTreeMap;

use ::kube::{Api, Client, api::ListParams};
use ashlar_diag::{Diag, Diags};
use k8s_openapi::{api::core::v1::Secret, apimachinery::pkg::apis::meta::v1::OwnerReference};
use serde::{Deserialize, Serialize};

use super::{
    envelope::{self, Binding, Envelope},
    key::{OperatorKey, WorkspaceKeys},
};
use crate::kube::{
    api::request::{
        OrDiags, StoreError, StoreResult, Verb, get_metadata, get_optional, list_names, remove, send,
        with_retries, write_params,
    },
    names::{Slot, new_secret, short_hash},
    secrets::{
        chunks::{CHUNK_BYTES, Chunks, Manifest, set_owner},
        guarded::into_entry,
    },
    states::stored_keys::state_metadata,
};

const STORE_FAILED: &str = "Failed to store the plan";
const READ_FAILED: &str = "Failed to read plan";
const KEY: &str = "manifest";
const EXPORT_PREFIX: &str = "ashlar-export";
/// The size limit of a compressed export. The operator holds an export in memory while it sends it, even if a Job has
/// stored it.
const MAX_EXPORT_BYTES: usize = 64 << 20;
/// The label on manifests, whose value is the ID of the store.
const PLANS_OF: &str = "ashlar.dev/plans-of";
/// The label on chunks, whose value is the ID of the store. Chunks cannot use `PLANS_OF`, because earlier releases
/// treat every Secret with that label as a manifest.
const CHUNKS_OF: &str = "ashlar.dev/plan-chunks-of";

/// The plans of one workspace, their exports, or the files of one state.
pub struct PlanStore {
    client: Client,
    api: Api<Secret>,
    keys: WorkspaceKeys,
    namespace: String,
    /// The ID of the store, which separates its entries from those of other stores. It is the UID of the Workspace, or a
    /// hash of the state's name or of the exports' scope.
    id: String,
    /// The prefix of the Secrets' names, which shows whether they hold plans, exports or files.
    prefix: &'static str,
    /// The owner of new entries. When it is deleted, they are garbage collected.
    owner: Option<OwnerReference>,
}

/// The content of a manifest Secret. A stored format.
#[derive(Serialize, Deserialize)]
struct StoredPlan {
    digest: String,
    seal: Envelope,
    manifest: Manifest,
}

impl PlanStore {
    /// The plans of the Workspace `owner`. They are garbage collected with it.
    pub fn new(client: &Client, key: &OperatorKey, namespace: &str, owner: OwnerReference) -> Self {
        Self::with_keys(client, key.workspace(&owner.uid), namespace, owner)
    }

    /// Like [`Self::new`], for a caller that has the owner's derived keys but not the master key.
    pub fn with_keys(client: &Client, keys: WorkspaceKeys, namespace: &str, owner: OwnerReference) -> Self {
        Self {
            client: client.clone(),
            api: Api::namespaced(client.clone(), namespace),
            keys,
            namespace: namespace.to_owned(),
            id: owner.uid.clone(),
            prefix: "ashlar-plan",
            owner: Some(owner),
        }
    }

    /// The store for the files that belong to a state, whichever Workspace uses it. `keys` must not depend on a Workspace.
    pub fn of_state(client: &Client, keys: WorkspaceKeys, slot: &Slot) -> Self {
        Self {
            client: client.clone(),
            api: slot.secrets(client),
            keys,
            namespace: slot.namespace().to_owned(),
            id: short_hash(&[&slot.secret()]),
            prefix: "ashlar-files",
            owner: None,
        }
    }

    /// Makes the state's Secret the owner of the entries that this store saves, so that they are garbage collected with it.
    /// Fails if that Secret does not exist.
    pub async fn owned_by_state(self, slot: &Slot) -> Result<Self, Diags> {
        let metadata = state_metadata(&self.client, slot).await.or_diags(STORE_FAILED)?;
        let missing = || Diag::error(STORE_FAILED, format!("Secret {} does not exist.", slot.secret()));
        let owner = OwnerReference {
            api_version: "v1".to_owned(),
            kind: "Secret".to_owned(),
            name: slot.secret(),
            uid: metadata.and_then(|metadata| metadata.uid).ok_or_else(missing)?,
            ..OwnerReference::default()
        };
        Ok(self.owned_by(owner))
    }

    /// Converts the store of a Workspace's plans into the store of their exports. With `pull_request`, the result
    /// stores the exports of that pull request's previews instead.
    ///
    /// An entry of one store cannot be decrypted as an entry of another.
    #[must_use]
    pub fn exports(self, pull_request: Option<&str>) -> Self {
        Self {
            id: short_hash(&["exports", &self.id, pull_request.unwrap_or_default()]),
            prefix: EXPORT_PREFIX,
            ..self
        }
    }

    /// Makes `owner` the owner of the entries that this store saves, so that they are garbage collected with it.
    #[must_use]
    pub fn owned_by(self, owner: OwnerReference) -> Self {
        Self {
            owner: Some(owner),
            ..self
        }
    }

    /// Makes this store save plans without an owner reference, so that they remain until they are removed explicitly.
    #[must_use]
    pub fn without_owner(self) -> Self {
        Self { owner: None, ..self }
    }

    /// Removes the owner references of a stored plan.
    pub async fn disown(&self, digest: &str) -> Result<(), Diags> {
        let name = self.name(digest);
        let secret = get_optional(&self.api, &name).await.or_diags(STORE_FAILED)?;
        let Some(secret) = secret.filter(|secret| secret.metadata.owner_references.is_some()) else {
            return Ok(());
        };

        self.change_owner(&name, secret, None)
            .await
            .or_diags(STORE_FAILED)
    }

    /// Makes the state's Secret the owner of an entry that has none, as after a restore.
    pub async fn restore_owner(self, slot: &Slot, digest: &str) -> Result<(), Diags> {
        let name = self.name(digest);
        let secret = get_optional(&self.api, &name).await.or_diags(STORE_FAILED)?;
        let Some(secret) = secret.filter(|secret| secret.metadata.owner_references.is_none()) else {
            return Ok(());
        };

        let store = self.owned_by_state(slot).await?;
        store
            .change_owner(&name, secret, store.owner.as_ref())
            .await
            .or_diags(STORE_FAILED)
    }

    /// Sets the owner of an entry's chunks and of its manifest, which is `secret`. The manifest changes last, so that
    /// an interrupted change is repeated.
    async fn change_owner(
        &self,
        name: &str,
        secret: Secret,
        owner: Option<&OwnerReference>,
    ) -> StoreResult<()> {
        let stored = secret
            .data
            .and_then(|data| serde_json::from_slice::<StoredPlan>(&data.get(KEY)?.0).ok());
        let chunks = stored.iter().flat_map(|stored| stored.manifest.names());
        // A manifest that a user has edited must not affect other Secrets.
        for chunk in chunks.filter(|chunk| chunk.starts_with(name)) {
            set_owner(&self.api, chunk, owner).await?;
        }
        set_owner(&self.api, name, owner).await
    }

    /// Deletes one plan.
    pub async fn remove(&self, digest: &str) -> Result<(), Diags> {
        self.delete_plan(&self.name(digest)).await.or_diags(STORE_FAILED)
    }

    /// The workspace's keys.
    pub fn keys(&self) -> &WorkspaceKeys {
        &self.keys
    }

    /// Encrypts a plan and stores it under its digest.
    pub async fn save(&self, digest: &str, plan: &[u8]) -> Result<(), Diags> {
        let binding = self.binding(digest);
        let encrypted = envelope::encrypt(&self.keys, binding, plan);
        let (envelope, pieces) =
            encrypted.map_err(|error| Diag::error(STORE_FAILED, format!("Encryption failed: {error}.")))?;
        self.write(digest, envelope, &pieces).await.or_diags(STORE_FAILED)
    }

    /// Writes the chunks and then the manifest. If that replaces an earlier manifest, deletes the earlier chunks.
    async fn write(&self, digest: &str, envelope: Envelope, pieces: &[Vec<u8>]) -> StoreResult<()> {
        self.check_size(pieces.len())?;
        let name = self.name(digest);
        let chunks = self.chunks(&name);
        let manifest = chunks.put(pieces).await?;

        let stored = StoredPlan {
            digest: digest.to_owned(),
            seal: envelope,
            manifest,
        };
        let json = serde_json::to_vec(&stored)
            .map_err(|_| StoreError::unusable("the manifest", "JSON encoding failed"))?;
        let object = self.describe(&name);
        let mut secret = new_secret(&name, self.owner.as_ref(), KEY, json);
        let labels = secret.metadata.labels.get_or_insert_default();
        labels.insert(PLANS_OF.to_owned(), self.id.clone());
        secret.type_ = Some("Opaque".to_owned());

        let params = write_params();
        match with_retries(Verb::Create, &object, || self.api.create(&params, &secret)).await {
            Err(error) if error.is_already_exists() => {
                let mut current = with_retries(Verb::Read, &object, || self.api.get(&name)).await?;
                current.data = secret.data;
                // A restore removes owner references.
                if current.metadata.owner_references.is_none() {
                    current.metadata.owner_references = secret.metadata.owner_references;
                }
                send(Verb::Write, &object, self.api.replace(&name, &params, &current)).await?;
            }
            // After a definite rejection, such as by a quota, nothing refers to the chunks.
            Err(error) if !error.is_transient() => {
                chunks.remove(&stored.manifest).await;
                return Err(error);
            }
            // The manifest was created, or a transient error leaves that unknown. Do not delete other chunks of this
            // plan: they may belong to a writer that is about to replace the manifest. Any leftovers are deleted with
            // the plan.
            result => return result.map(drop),
        }

        if let Err(error) = chunks.sweep(&[&stored.manifest]).await {
            tracing::warn!(%error, "failed to delete the chunks of an earlier plan");
        }
        Ok(())
    }

    /// Whether a plan was saved under this digest. Its content is not verified.
    pub async fn contains(&self, digest: &str) -> Result<bool, Diags> {
        let metadata = get_metadata(&self.api, &self.name(digest)).await;
        Ok(metadata.or_diags(READ_FAILED)?.is_some())
    }

    /// Returns the plan with this digest, if it exists. Fails if it is corrupt or cannot be decrypted.
    pub async fn load(&self, digest: &str) -> Result<Option<Vec<u8>>, Diags> {
        self.read(digest).await.or_diags(READ_FAILED)
    }

    /// Like [`Self::load`], but returns `None` for a plan that is corrupt or cannot be decrypted.
    pub async fn load_if_intact(&self, digest: &str) -> Result<Option<Vec<u8>>, Diags> {
        match self.read(digest).await {
            Err(error) if error.is_unreadable() => Ok(None),
            result => result.or_diags(READ_FAILED),
        }
    }

    /// Like [`Self::load_if_intact`], but returns the plan compressed with Zstandard, as it is stored.
    pub async fn load_compressed_if_intact(&self, digest: &str) -> Result<Option<Vec<u8>>, Diags> {
        match self.read_compressed(digest).await {
            Err(error) if error.is_unreadable() => Ok(None),
            result => result.or_diags(READ_FAILED),
        }
    }

    /// Fails if this store holds exports, and an entry with this many chunks is too large.
    fn check_size(&self, chunks: usize) -> StoreResult<()> {
        if self.prefix == EXPORT_PREFIX && chunks > MAX_EXPORT_BYTES.div_ceil(CHUNK_BYTES) {
            return Err(StoreError::unusable(
                "the exported plan",
                "it exceeds 64 MiB after compression. Split the Workspace",
            ));
        }
        Ok(())
    }

    async fn read(&self, digest: &str) -> StoreResult<Option<Vec<u8>>> {
        let compressed = self.read_compressed(digest).await?;
        let plan = compressed.as_deref().map(envelope::decompress).transpose();
        plan.map_err(|error| StoreError::unusable(self.describe(&self.name(digest)), error.to_string()))
    }

    async fn read_compressed(&self, digest: &str) -> StoreResult<Option<Vec<u8>>> {
        let name = self.name(digest);
        let object = self.describe(&name);
        let Some(secret) = get_optional(&self.api, &name).await? else {
            return Ok(None);
        };

        let json = into_entry(secret, KEY);
        let stored: StoredPlan = serde_json::from_slice(&json)
            .map_err(|_| StoreError::unusable(&object, "its plan manifest is missing or corrupt"))?;
        if stored.digest != digest {
            return Err(StoreError::unusable(
                &object,
                "it contains a plan with a different digest",
            ));
        }

        self.check_size(stored.manifest.names().count())?;
        let pieces = self.chunks(&name).get(&stored.manifest).await?;
        let plan = envelope::decrypt_compressed(&self.keys, self.binding(digest), &stored.seal, &pieces);
        plan.map(Some)
            .map_err(|error| StoreError::unusable(object, error.to_string()))
    }

    /// Deletes all plans of this Workspace except these. If `digests` is empty, this also deletes the chunks of
    /// unfinished saves.
    pub async fn retain(&self, digests: &[&str]) -> Result<(), Diags> {
        self.try_retain(digests).await.or_diags(STORE_FAILED)
    }

    async fn try_retain(&self, digests: &[&str]) -> StoreResult<()> {
        let keep: Vec<String> = digests.iter().map(|digest| self.name(digest)).collect();
        for name in self.names_with_label(PLANS_OF).await? {
            if !keep.contains(&name) {
                self.delete_plan(&name).await?;
            }
        }

        // A save needs no lock, so a chunk without a manifest may belong to a save in progress. Such chunks are
        // therefore deleted only when no plan is retained.
        if digests.is_empty() {
            for name in self.names_with_label(CHUNKS_OF).await? {
                remove(&self.api, &name).await?;
            }
        }
        Ok(())
    }

    /// The names of the Secrets in which this label has the store's ID.
    async fn names_with_label(&self, label: &str) -> StoreResult<Vec<String>> {
        let params = ListParams::default().labels(&format!("{label}={}", self.id));
        list_names(&self.api, &params).await
    }

    /// Deletes the chunks and the manifest of a plan. The manifest is deleted last, so that an interrupted deletion
    /// is repeated.
    async fn delete_plan(&self, name: &str) -> StoreResult<()> {
        self.chunks(name).sweep(&[]).await?;
        remove(&self.api, name).await
    }

    fn binding<'a>(&'a self, digest: &'a str) -> Binding<'a> {
        Binding {
            namespace: &self.namespace,
            uid: &self.id,
            digest,
        }
    }

    fn name(&self, digest: &str) -> String {
        format!("{}-{}", self.prefix, short_hash(&[&self.id, digest]))
    }

    fn describe(&self, name: &str) -> String {
        format!("Secret {}/{name}", self.namespace)
    }

    fn chunks(&self, name: &str) -> Chunks {
        Chunks::new(&self.client, &self.namespace, name.to_owned(), self.owner.clone())
            .with_labels(BTreeMap::from([(CHUNKS_OF.to_owned(), self.id.clone())]))
    }
}
