//! Caches provider schemas in memory and on disk, so that each binary is asked for its schema once.
//!
//! The memory cache is keyed by file metadata. The disk cache is keyed by the binary's SHA-256, so it survives restarts
//! and can be shared between processes. Files are written atomically, and corrupt ones are removed. A cache failure
//! never fails a run: the schema is requested again.

use std::{
    collections::HashMap,
    fs,
    io::{self, Read, Write},
    path::{Path, PathBuf},
    sync::{Arc, Weak},
    time::{Duration, SystemTime},
};

use ashlar_value::schema::ProviderSchema;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::OwnedMutexGuard;

use super::{Binary, BinaryId, FileDigest, LoadedSchema, unpack};

/// The schema of a large provider takes about 1 MiB.
const MAX_DIRECTORY_BYTES: u64 = 256 << 20;
/// Maximum number of schemas in memory.
const MAX_LOADED: usize = 64;
/// A larger file is treated as corrupt.
const MAX_FILE_BYTES: u64 = 256 << 20;
/// A temporary file of this age is no longer being written.
const STALE_TEMP_FILE_AGE: Duration = Duration::from_secs(600);
const SUFFIX: &str = ".schema";

/// A cache of provider schemas, shared by all runs in this process.
#[derive(Default)]
pub struct SchemaCache {
    loaded: Mutex<HashMap<BinaryId, Arc<LoadedSchema>>>,
    directory: Option<PathBuf>,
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

    /// Whether other processes can read the cached schemas.
    pub(crate) fn is_shared(&self) -> bool {
        self.directory.is_some()
    }

    /// Returns the schema if it is in memory.
    pub(crate) fn loaded(&self, id: &BinaryId) -> Option<Arc<LoadedSchema>> {
        self.loaded.lock().get(id).cloned()
    }

    /// Waits until no other run is loading or requesting this schema. If that run fails or is canceled, it drops its
    /// guard and the next run makes its own request.
    pub(crate) async fn lock_request(&self, binary: &Binary, id: &BinaryId) -> OwnedMutexGuard<()> {
        let key = self
            .file(binary, id)
            .map_or_else(|| RequestKey::Binary(id.clone()), RequestKey::File);
        let lock = {
            let mut requests = self.requests.lock();
            requests.retain(|_, lock| lock.strong_count() > 0);
            let lock = requests.get(&key).and_then(Weak::upgrade).unwrap_or_default();
            requests.insert(key, Arc::downgrade(&lock));
            lock
        };
        lock.lock_owned().await
    }

    /// Returns the binary's schema from memory or from disk.
    pub(crate) async fn get(&self, binary: &Binary, id: &BinaryId) -> Option<Arc<LoadedSchema>> {
        if let Some(loaded) = self.loaded(id) {
            return Some(loaded);
        }
        let file = self.file(binary, id)?;
        let read = tokio::task::spawn_blocking(move || read(&file)).await.ok()??;
        let loaded = Arc::new(LoadedSchema::new(read).ok()?);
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

    /// Stores a schema in memory, and its packed form on disk.
    pub(crate) async fn put(
        &self,
        binary: &Binary,
        id: BinaryId,
        loaded: Arc<LoadedSchema>,
        packed: Bytes,
        digest: FileDigest,
    ) {
        self.insert_loaded(&id, loaded);
        let Some((directory, file)) = self.directory.clone().zip(self.file(binary, &id)) else {
            return;
        };
        let binary = binary.clone();
        let written = tokio::task::spawn_blocking(move || {
            if is_unchanged(&binary, &id, &digest)? {
                write_schema(&directory, &file, &packed)?;
            }
            io::Result::Ok(())
        })
        .await;
        if let Err(error) = written.unwrap_or_else(|error| Err(io::Error::other(error))) {
            tracing::warn!(%error, "failed to cache a provider schema; it will be requested again");
        }
    }

    fn file(&self, binary: &Binary, id: &BinaryId) -> Option<PathBuf> {
        let digest = binary.digest.as_deref()?.strip_prefix("sha256:")?;
        let is_digest = digest.len() == 64 && digest.bytes().all(|byte| byte.is_ascii_hexdigit());
        let directory = self.directory.as_ref().filter(|_| is_digest)?;
        Some(directory.join(match &*id.variables {
            "" => format!("{digest}{SUFFIX}"),
            hash => format!("{digest}.{hash}{SUFFIX}"),
        }))
    }
}

/// Reads a cache file, and removes it if it is corrupt.
fn read(file: &Path) -> Option<ProviderSchema> {
    let opened = fs::File::open(file).ok()?;
    let length = usize::try_from(opened.metadata().ok()?.len().min(MAX_FILE_BYTES)).ok()?;
    // The extra byte lets `read_to_end` detect the end without reallocating.
    let mut bytes = Vec::with_capacity(length.saturating_add(1));
    let read = (&opened).take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes);
    let is_complete = read.is_ok() && bytes.len() as u64 <= MAX_FILE_BYTES;
    if is_complete && let Ok(schema) = unpack(bytes.into()) {
        // Record the use for eviction. Errors are ignored, so that a read-only cache still works.
        let _ = opened.set_modified(SystemTime::now());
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

/// Evicts old schemas and writes the new one atomically.
fn write_schema(directory: &Path, file: &Path, packed: &[u8]) -> io::Result<()> {
    fs::create_dir_all(directory)?;
    evict(directory, packed.len() as u64)?;
    // The name is random because replicas can have the same process ID.
    let mut temporary = tempfile::Builder::new().prefix(".").tempfile_in(directory)?;
    temporary.write_all(packed)?;
    temporary.as_file().sync_all()?;
    temporary.persist(file)?;
    Ok(())
}

/// Removes stale temporary files, and then the least recently used schemas until `needed` more bytes fit.
fn evict(directory: &Path, needed: u64) -> io::Result<()> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let Ok(metadata) = entry.metadata() else { continue };
        let used = metadata.modified().unwrap_or(SystemTime::UNIX_EPOCH);
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if name.starts_with('.') {
            if used.elapsed().is_ok_and(|age| age > STALE_TEMP_FILE_AGE) {
                let _ = fs::remove_file(entry.path());
            }
        } else if name.ends_with(SUFFIX) {
            files.push((used, metadata.len(), entry.path()));
        }
    }
    let mut total = needed + files.iter().map(|(_, length, _)| length).sum::<u64>();
    files.sort();
    for (_, length, path) in files {
        if total <= MAX_DIRECTORY_BYTES {
            break;
        }
        fs::remove_file(path)?;
        total -= length;
    }
    Ok(())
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
    }

    impl Setup {
        fn new() -> Self {
            let root = tempfile::tempdir().unwrap();
            let path = root.path().join("terraform-provider-x");
            fs::write(&path, "program").unwrap();
            let digest = Some(format!("sha256:{}", hex::encode(Sha256::digest("program"))));
            let binary = Binary { path, digest };
            Self { root, binary }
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
            let cache = SchemaCache::with_directory(self.directory());
            cache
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
            let cache = SchemaCache::with_directory(self.directory());
            let loaded = cache.get(&self.binary, &self.id()).await;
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

    #[test]
    fn evicts_the_least_recently_used_schema() {
        let root = tempfile::tempdir().unwrap();
        let put = |name: &str, length: u64, age: u64| {
            let file = fs::File::create(root.path().join(name)).unwrap();
            file.set_len(length).unwrap();
            let then = SystemTime::now() - Duration::from_secs(age);
            file.set_modified(then).unwrap();
        };
        put("old.schema", MAX_DIRECTORY_BYTES / 2, 90);
        put("used.schema", MAX_DIRECTORY_BYTES / 2, 10);
        put(".1-1", 1, 2 * STALE_TEMP_FILE_AGE.as_secs());
        put(".2-1", 1, 1);
        put("other", MAX_DIRECTORY_BYTES, 900);
        evict(root.path(), 1).unwrap();
        let mut remaining: Vec<_> = fs::read_dir(root.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        remaining.sort();
        assert_eq!(remaining, [".2-1", "other", "used.schema"]);
    }
}
