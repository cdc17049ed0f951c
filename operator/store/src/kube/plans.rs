//! Plans in Secrets: sealed, in chunks, found by digest.
//!
//! The manifest Secret is written last, so a plan is never read before it is complete. Planning again with the same digest
//! gives other bytes (times, ids) for the same change: the manifest then points at the new ones.

use std::collections::BTreeMap;

use ::kube::{Api, Client, api::ListParams};
use ashlar_diag::{Diag, Diags};
use k8s_openapi::{ByteString, api::core::v1::Secret, apimachinery::pkg::apis::meta::v1::OwnerReference};
use serde::{Deserialize, Serialize};

use super::{
    call::{Fault, as_ashlar, call, persist},
    chunks::{Chunks, Manifest, disown},
    key::{OperatorKey, WorkspaceKeys},
    names::{ours, short_hash},
    sealed::{self, Place, Seal},
    state::remove,
};

const KEEPING: &str = "Failed to store the plan";
const READING: &str = "Failed to read plan";
const KEY: &str = "manifest";
/// On manifests: the uid of the workspace.
const PLANS_OF: &str = "ashlar.dev/plans-of";
/// On chunks: the same UID. Earlier releases would mistake a chunk with the other label for a manifest.
const CHUNKS_OF: &str = "ashlar.dev/plan-chunks-of";

/// The plans of one workspace.
pub struct PlanStore {
    client: Client,
    api: Api<Secret>,
    keys: WorkspaceKeys,
    namespace: String,
    owner: OwnerReference,
    is_owned: bool,
}

#[derive(Serialize, Deserialize)]
struct Kept {
    digest: String,
    seal: Seal,
    manifest: Manifest,
}

impl PlanStore {
    /// The plans of the workspace that `owner` refers to; with it they go.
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
            owner,
            is_owned: true,
        }
    }

    /// Saves plans without an owner reference, so that they remain until they are removed explicitly.
    #[must_use]
    pub fn without_owner(self) -> Self {
        Self {
            is_owned: false,
            ..self
        }
    }

    /// Removes the owner references of a stored plan.
    pub async fn disown(&self, digest: &str) -> Result<(), Diags> {
        self.try_disown(&self.name(digest))
            .await
            .map_err(|fault| fault.diags(KEEPING))
    }

    async fn try_disown(&self, name: &str) -> Result<(), Fault> {
        let secret = persist("read", &self.what(name), || self.api.get_opt(name)).await?;
        let Some(secret) = secret.filter(|secret| secret.metadata.owner_references.is_some()) else {
            return Ok(());
        };
        let kept = secret
            .data
            .and_then(|data| serde_json::from_slice::<Kept>(&data.get(KEY)?.0).ok());
        // A manifest that a user has edited must not affect other Secrets.
        for chunk in kept
            .iter()
            .flat_map(|kept| kept.manifest.names())
            .filter(|chunk| chunk.starts_with(name))
        {
            disown(&self.api, chunk).await?;
        }
        disown(&self.api, name).await
    }

    /// Deletes one plan.
    pub async fn remove(&self, digest: &str) -> Result<(), Diags> {
        self.drop_plan(&self.name(digest), &self.chunks(digest))
            .await
            .map_err(|fault| fault.diags(KEEPING))
    }

    /// The workspace's keys.
    pub fn keys(&self) -> &WorkspaceKeys {
        &self.keys
    }

    /// Keeps a plan under its digest.
    pub async fn save(&self, digest: &str, plan: &[u8]) -> Result<(), Diags> {
        let place = self.place(digest);
        let sealed = sealed::seal(&self.keys, place, plan);
        let (seal, pieces) =
            sealed.map_err(|error| Diag::error(KEEPING, format!("Encryption failed: {error}.")))?;
        self.write(digest, seal, &pieces)
            .await
            .map_err(|fault| fault.diags(KEEPING))
    }

    async fn write(&self, digest: &str, seal: Seal, pieces: &[Vec<u8>]) -> Result<(), Fault> {
        let manifest = self.chunks(digest).put(pieces).await?;
        let kept = Kept {
            digest: digest.to_owned(),
            seal,
            manifest,
        };
        let json =
            serde_json::to_vec(&kept).map_err(|_| Fault::damaged("the manifest", "JSON encoding failed"))?;
        let name = self.name(digest);
        let what = self.what(&name);
        let data = BTreeMap::from([(KEY.to_owned(), ByteString(json))]);
        let mut metadata = ours(&name, self.is_owned.then_some(&self.owner));
        metadata
            .labels
            .get_or_insert_default()
            .insert(PLANS_OF.to_owned(), self.owner.uid.clone());
        let fresh = Secret {
            metadata,
            data: Some(data),
            type_: Some("Opaque".to_owned()),
            ..Secret::default()
        };
        let params = as_ashlar();
        match persist("create", &what, || self.api.create(&params, &fresh)).await {
            Err(fault) if fault.is_already_exists() => {
                let mut found = persist("read", &what, || self.api.get(&name)).await?;
                found.data = fresh.data;
                call("write", &what, self.api.replace(&name, &params, &found)).await?;
            }
            // After a refusal, such as by a quota, nothing refers to the chunks.
            Err(fault) if !fault.is_passing() => {
                self.chunks(digest).remove(&kept.manifest).await;
                return Err(fault);
            }
            // Other chunks of this plan are deleted with it. They may belong to a writer that is about to replace the manifest.
            result => return result.map(drop),
        }
        if let Err(error) = self.chunks(digest).sweep(&[&kept.manifest]).await {
            tracing::warn!(%error, "failed to delete the chunks of an earlier plan");
        }
        Ok(())
    }

    /// The plan with this digest, if there is one. One that cannot be opened any more is an error: make it anew.
    pub async fn load(&self, digest: &str) -> Result<Option<Vec<u8>>, Diags> {
        let name = self.name(digest);
        let what = self.what(&name);
        let fault = |fault: Fault| fault.diags(READING);
        let Some(secret) = persist("read", &what, || self.api.get_opt(&name))
            .await
            .map_err(fault)?
        else {
            return Ok(None);
        };
        let json = secret
            .data
            .and_then(|mut data| data.remove(KEY))
            .unwrap_or_default()
            .0;
        let kept: Kept = serde_json::from_slice(&json)
            .map_err(|_| fault(Fault::damaged(&what, "its plan manifest is missing or corrupt")))?;
        if kept.digest != digest {
            return Err(fault(Fault::damaged(
                &what,
                "it contains a plan with a different digest",
            )));
        }
        let pieces = self.chunks(digest).get(&kept.manifest).await.map_err(fault)?;
        let plan = sealed::open(&self.keys, self.place(digest), &kept.seal, &pieces);
        plan.map(Some)
            .map_err(|error| fault(Fault::damaged(what, error.to_string())))
    }

    /// Deletes all plans of this Workspace but these. Without any digest, this also deletes the chunks of unfinished saves.
    pub async fn retain(&self, digests: &[&str]) -> Result<(), Diags> {
        self.try_retain(digests)
            .await
            .map_err(|fault| fault.diags(KEEPING))
    }

    async fn try_retain(&self, digests: &[&str]) -> Result<(), Fault> {
        let keep: Vec<String> = digests.iter().map(|digest| self.name(digest)).collect();
        for name in self.labelled(PLANS_OF).await? {
            if !keep.contains(&name) {
                self.drop_plan(&name, &self.chunks_of(&name)).await?;
            }
        }
        // Otherwise, a chunk without a manifest may belong to a save in progress, which needs no lock.
        if digests.is_empty() {
            for name in self.labelled(CHUNKS_OF).await? {
                remove(&self.api, &name).await?;
            }
        }
        Ok(())
    }

    /// The names of the Secrets in which this label has the Workspace's UID.
    async fn labelled(&self, label: &str) -> Result<Vec<String>, Fault> {
        let params = ListParams::default().labels(&format!("{label}={}", self.owner.uid));
        let what = format!("Secrets in {}", self.namespace);
        let found = persist("list", &what, || self.api.list_metadata(&params)).await?;
        Ok(found
            .items
            .into_iter()
            .filter_map(|object| object.metadata.name)
            .collect())
    }

    /// The manifest is deleted last, so that an interrupted deletion is repeated.
    async fn drop_plan(&self, name: &str, chunks: &Chunks) -> Result<(), Fault> {
        chunks.sweep(&[]).await?;
        remove(&self.api, name).await
    }

    fn place<'a>(&'a self, digest: &'a str) -> Place<'a> {
        Place {
            namespace: &self.namespace,
            uid: &self.owner.uid,
            digest,
        }
    }

    fn name(&self, digest: &str) -> String {
        format!("ashlar-plan-{}", short_hash(&[&self.owner.uid, digest]))
    }

    fn what(&self, name: &str) -> String {
        format!("Secret {}/{name}", self.namespace)
    }

    fn chunks(&self, digest: &str) -> Chunks {
        self.chunks_of(&self.name(digest))
    }

    fn chunks_of(&self, name: &str) -> Chunks {
        Chunks::new(
            &self.client,
            &self.namespace,
            name.to_owned(),
            self.is_owned.then(|| self.owner.clone()),
        )
        .with_labels(BTreeMap::from([(CHUNKS_OF.to_owned(), self.owner.uid.clone())]))
    }
}
