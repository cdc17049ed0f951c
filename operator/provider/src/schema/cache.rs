//! Caches provider schemas in memory and on disk, so that each binary is asked for its schema once.
//!
//! The memory cache is keyed by file metadata. The disk cache is keyed by the binary's SHA-256, so it survives restarts
//! and can be shared between processes. Files are written atomically, and corrupt ones are removed. A cache failure
//! never fails a run: the schema is requested again.

use std::{
    collections::HashMap,
    fs, io,
    path::{Path, PathBuf},
    sync::{Arc, OnceLock, Weak},
};

use ashlar_value::schema::ProviderSchema;
use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::OwnedMutexGuard;

use super::{
    Binary, BinaryId, FileDigest, LoadedSchema,
    directory::{SUFFIX, is_digest, read_file, write_file},
    unpack,
};

/// Maximum number of schemas in memory.
const MAX_LOADED: usize = 64;

/// A cache of schemas in another process, such as the operator's cache for a run in a Job. The schemas are *packed*,
/// which means that they have the format of the cache files. `digest` is the hexadecimal SHA-256 of a provider's
/// executable.
///
/// An implementation must authenticate what it returns. It ignores failures, because a schema can be requested again.
#[async_trait]
pub trait UpstreamSchemas: Send + Sync {
    /// Returns a schema if the cache has it.
    async fn get(&self, digest: &str) -> Option<Vec<u8>>;

    /// Offers the schema that the executable has returned.
    async fn put(&self, digest: &str, packed: &[u8]);
}

/// A cache of provider schemas, shared by all runs in this process.
#[derive(Default)]
pub struct SchemaCache {
    /// The schemas in memory.
    loaded: Mutex<HashMap<BinaryId, Arc<LoadedSchema>>>,
    /// The schemas that providers have reported in a tenant's own environment. They are not shared, because the
    /// environment can make a required argument optional. Each lasts only while a process or a run uses it.
    private: Mutex<HashMap<[u8; 32], Weak<ProviderSchema>>>,
    pub(super) directory: Option<PathBuf>,
    upstream: OnceLock<Arc<dyn UpstreamSchemas>>,
    /// One lock for each schema that is being loaded or requested.
    requests: Mutex<HashMap<RequestKey, Weak<tokio::sync::Mutex<()>>>>,
}

/// Identifies a schema request. Copies of a binary share a cache file, and therefore a request.
#[derive(PartialEq, Eq, Hash)]
enum RequestKey {
    File(PathBuf),
    Binary(BinaryId),
}

impl SchemaCache {
    /// Creates a cache that also stores schemas in `directory`, which is created on demand. Other processes may use the
    /// directory concurrently.
    pub fn with_directory(directory: PathBuf) -> Self {
        Self {
            directory: Some(directory),
            ..Self::default()
        }
    }

    /// Also asks `upstream` for schemas that the directory lacks, and offers it new ones. Only the first call has an effect.
    pub fn use_upstream(&self, upstream: Arc<dyn UpstreamSchemas>) {
        self.upstream.get_or_init(|| upstream);
    }

    /// Whether other processes can read the cached schemas.
    pub(crate) fn is_shared(&self) -> bool {
        self.directory.is_some()
    }

    /// Returns the schema if it is in memory.
    pub(crate) fn loaded(&self, id: &BinaryId) -> Option<Arc<LoadedSchema>> {
        self.loaded.lock().get(id).cloned()
    }

    /// Returns a tenant's own schema. `key` covers the tenant, the environment and the binary.
    pub(crate) fn private(&self, key: &[u8; 32]) -> Option<Arc<ProviderSchema>> {
        self.private.lock().get(key)?.upgrade()
    }

    pub(crate) fn put_private(&self, key: [u8; 32], schema: &Arc<ProviderSchema>) {
        let mut private = self.private.lock();
        private.retain(|_, schema| schema.strong_count() > 0);
        private.insert(key, Arc::downgrade(schema));
    }

    /// Waits until no other run is loading or requesting this schema. If that run fails or is canceled, it drops its
    /// guard and the next run makes its own request.
    pub(crate) async fn lock_request(&self, binary: &Binary, id: &BinaryId) -> OwnedMutexGuard<()> {
        let key = match self.file(binary, id) {
            Some(file) => RequestKey::File(file),
            None => RequestKey::Binary(id.clone()),
        };
        let lock = {
            let mut requests = self.requests.lock();
            requests.retain(|_, lock| lock.strong_count() > 0);
            let lock = requests.get(&key).and_then(Weak::upgrade).unwrap_or_default();
            requests.insert(key, Arc::downgrade(&lock));
            lock
        };
        lock.lock_owned().await
    }

    /// Returns the binary's schema from memory, from disk or from the upstream cache.
    pub(crate) async fn get(&self, binary: &Binary, id: &BinaryId) -> Option<Arc<LoadedSchema>> {
        if let Some(loaded) = self.loaded(id) {
            return Some(loaded);
        }

        let file = self.file(binary, id)?;
        let schema = match tokio::task::spawn_blocking(move || read(&file)).await.ok()? {
            Some(schema) => schema,
            None => {
                let (upstream, digest) = self.upstream(binary, id)?;
                unpack(upstream.get(digest).await?.into()).ok()?
            }
        };

        let loaded = Arc::new(LoadedSchema::new(schema).ok()?);
        // If another run loaded the schema first, share its copy and the types that it has decoded.
        Some(self.insert_loaded(id, loaded))
    }

    /// Adds a schema to the memory cache unless it is present, and returns the cached copy. A full cache is cleared,
    /// because schemas can be reloaded from disk.
    fn insert_loaded(&self, id: &BinaryId, loaded: Arc<LoadedSchema>) -> Arc<LoadedSchema> {
        let mut all = self.loaded.lock();
        if all.len() >= MAX_LOADED && !all.contains_key(id) {
            all.clear();
        }
        all.entry(id.clone()).or_insert(loaded).clone()
    }

    /// Stores a schema in memory. Also writes its packed form to disk and offers it to the upstream cache, unless the
    /// binary no longer has its expected digest. `digest` is the function that hashes the binary for that check.
    pub(crate) async fn put(
        &self,
        binary: &Binary,
        id: BinaryId,
        loaded: Arc<LoadedSchema>,
        packed: Bytes,
        digest: FileDigest,
    ) {
        self.insert_loaded(&id, loaded);
        let Some(file) = self.file(binary, &id) else {
            return;
        };

        let upstream = self.upstream(binary, &id);
        let binary = binary.clone();
        let content = packed.clone();
        let written = tokio::task::spawn_blocking(move || {
            let is_valid = is_unchanged(&binary, &id, &digest)?;
            if is_valid {
                write_file(&file, &content)?;
            }
            io::Result::Ok(is_valid)
        })
        .await;
        let written = written.unwrap_or_else(|error| Err(io::Error::other(error)));

        match (written, upstream) {
            (Ok(true), Some((upstream, digest))) => upstream.put(digest, &packed).await,
            (Ok(_), _) => {}
            (Err(error), _) => {
                tracing::warn!(%error, "failed to cache a provider schema; it will be requested again");
            }
        }
    }

    /// Returns the upstream cache, and the binary's digest as the key for it. Returns `None` if environment variables may
    /// affect the schema, because that key does not cover them.
    fn upstream<'a>(
        &'a self,
        binary: &'a Binary,
        id: &BinaryId,
    ) -> Option<(&'a dyn UpstreamSchemas, &'a str)> {
        if !id.variables.is_empty() {
            return None;
        }
        let upstream = self.upstream.get()?;
        Some((&**upstream, hex_digest(binary)?))
    }

    /// The cache file, or `None` if there is no directory or the binary has no digest.
    fn file(&self, binary: &Binary, id: &BinaryId) -> Option<PathBuf> {
        let digest = hex_digest(binary)?;
        let name = match &*id.variables {
            "" => format!("{digest}{SUFFIX}"),
            hash => format!("{digest}.{hash}{SUFFIX}"),
        };
        Some(self.directory.as_ref()?.join(name))
    }
}

fn hex_digest(binary: &Binary) -> Option<&str> {
    let digest = binary.digest.as_deref()?.strip_prefix("sha256:")?;
    is_digest(digest).then_some(digest)
}

/// Reads a cache file, and removes it if it is corrupt.
fn read(file: &Path) -> Option<ProviderSchema> {
    if let Ok(schema) = unpack(read_file(file)?.into()) {
        return Some(schema);
    }
    tracing::warn!(file = %file.display(), "cached provider schema is corrupt or outdated; requesting it again");
    let _ = fs::remove_file(file);
    None
}

/// Checks that the binary that returned a schema has the expected digest. It may have been replaced after it was hashed.
fn is_unchanged(binary: &Binary, id: &BinaryId, digest: &FileDigest) -> io::Result<bool> {
    let digest = format!("sha256:{}", digest(&binary.path)?);
    Ok(binary.digest.as_deref() == Some(&*digest) && BinaryId::of(&binary.path)?.is_same_file(id))
}

#[cfg(test)]
mod tests {
    use sha2::{Digest, Sha256};

    use super::*;
    use crate::{
        proto::tfplugin6 as v6,
        schema::{binary::read_digest, packed::pack},
    };

    /// A binary and a cache directory.
    struct Setup {
        root: tempfile::TempDir,
        binary: Binary,
        upstream: Option<Arc<Upstream>>,
    }

    impl Setup {
        fn new() -> Self {
            let root = tempfile::tempdir().unwrap();
            let path = root.path().join("terraform-provider-x");
            fs::write(&path, "program").unwrap();
            let digest = Some(format!("sha256:{}", hex::encode(Sha256::digest("program"))));
            let binary = Binary { path, digest };
            Self {
                root,
                binary,
                upstream: None,
            }
        }

        fn cache(&self) -> SchemaCache {
            let cache = SchemaCache::with_directory(self.directory());
            if let Some(upstream) = &self.upstream {
                cache.use_upstream(upstream.clone());
            }
            cache
        }

        fn directory(&self) -> PathBuf {
            self.root.path().join("schemas")
        }

        fn id(&self) -> BinaryId {
            BinaryId::of(&self.binary.path).unwrap()
        }

        fn files(&self) -> Vec<PathBuf> {
            let files = fs::read_dir(self.directory()).map_or_else(|_| Vec::new(), Iterator::collect);
            files.into_iter().map(|entry| entry.unwrap().path()).collect()
        }

        async fn put(&self) {
            let response = v6::SchemaResponse {
                provider: Some(v6::Schema::default()),
                resource_schemas: HashMap::from([("a_pot".to_owned(), v6::Schema::default())]),
                ..Default::default()
            };
            let packed: Bytes = pack(response, HashMap::new()).unwrap().into();
            let loaded = LoadedSchema::new(unpack(packed.clone()).unwrap()).unwrap();
            self.cache()
                .put(
                    &self.binary,
                    self.id(),
                    loaded.into(),
                    packed,
                    Arc::new(read_digest),
                )
                .await;
        }

        /// Whether a new cache finds the schema on disk.
        async fn is_cached(&self) -> bool {
            let loaded = self.cache().get(&self.binary, &self.id()).await;
            loaded.is_some_and(|loaded| loaded.schema.resources.get("a_pot").is_some())
        }
    }

    #[tokio::test]
    async fn schema_survives_a_restart() {
        let setup = Setup::new();
        assert!(!setup.is_cached().await);
        setup.put().await;
        assert!(setup.is_cached().await);
        assert_eq!(setup.files().len(), 1, "no temporary file remains");
    }

    #[tokio::test]
    async fn corrupt_file_is_removed_and_rewritten() {
        let setup = Setup::new();
        setup.put().await;
        let file = setup.files().remove(0);
        let content = fs::read(&file).unwrap();
        for corrupt in [&b""[..], b"ashlar schema 2\n", &content[..content.len() - 1]] {
            fs::write(&file, corrupt).unwrap();
            assert!(!setup.is_cached().await);
            assert!(!file.exists(), "the corrupt file is removed");
            setup.put().await;
            assert!(setup.is_cached().await);
        }
    }

    #[test]
    fn provider_variables_are_part_of_the_key() {
        let setup = Setup::new();
        let id = |variables: &[(&str, &str)]| {
            let variables = variables.iter().map(|(name, value)| (name.into(), value.into()));
            setup.id().with_variables("my-cloud", variables)
        };
        let plain = id(&[("PATH", "/bin")]);
        assert!(plain == setup.id() && id(&[("PATH", "/")]) == plain);
        let beta = id(&[("MY_CLOUD_BETA", "1"), ("PATH", "/bin")]);
        assert!(beta != plain && beta != id(&[("MY_CLOUD_BETA", "2")]));
        assert!(beta.is_same_file(&plain));
        let cache = SchemaCache::with_directory(setup.directory());
        assert_ne!(
            cache.file(&setup.binary, &beta),
            cache.file(&setup.binary, &plain)
        );
    }

    #[tokio::test]
    async fn schema_is_not_stored_without_a_matching_digest() {
        let setup = Setup::new();
        fs::write(&setup.binary.path, "other program").unwrap();
        setup.put().await;
        assert!(setup.files().is_empty());
        let unnamed = Setup {
            binary: setup.binary.path.clone().into(),
            ..setup
        };
        unnamed.put().await;
        assert!(unnamed.files().is_empty());
    }

    #[derive(Default)]
    struct Upstream(Mutex<HashMap<String, Vec<u8>>>);

    #[async_trait]
    impl UpstreamSchemas for Upstream {
        async fn get(&self, digest: &str) -> Option<Vec<u8>> {
            self.0.lock().get(digest).cloned()
        }

        async fn put(&self, digest: &str, packed: &[u8]) {
            self.0.lock().insert(digest.to_owned(), packed.to_vec());
        }
    }

    #[tokio::test]
    async fn an_empty_directory_gets_the_schema_from_upstream() {
        let upstream = Arc::new(Upstream::default());
        let setup = || Setup {
            upstream: Some(upstream.clone()),
            ..Setup::new()
        };
        let replaced = setup();
        fs::write(&replaced.binary.path, "other program").unwrap();
        replaced.put().await;
        assert!(!setup().is_cached().await);
        setup().put().await;
        assert!(setup().is_cached().await);
    }
}
