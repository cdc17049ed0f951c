//! Decides which stored responses are current. It performs no I/O.
//!
//! Events and responses arrive in any order. They are ordered by resource version, which increases within one resource.
//!
//! The cache calls `observe` for each watch event, and `lookup` before a read. For a request that goes to the API
//! server, it calls `begin` before sending, and `found` or `not_found` with the response.
//!
//! For example, a response with version 7 of a Secret is stored, and answers reads. When the watch reports version 9,
//! the two versions differ, so the next read goes to the API server. A late response with version 8 is discarded.

use std::collections::HashMap;

use ashlar_ownership::metadata::validated_metadata;
use bytes::Bytes;
use kube::api::ObjectMeta;
use quick_cache::{Weighter, unsync::Cache};
use serde::Deserialize;

use super::path::ApiPath;

const CAPACITY_BYTES: u64 = 32 << 20;
/// The memory that is assumed for a stored response in addition to its body.
const ENTRY_OVERHEAD_BYTES: u64 = 256;
const EMPTY_LIST: &[u8] = br#"{"metadata":{},"items":[]}"#;

/// A resource, and a namespace or the empty string.
pub(super) type WatchId = (String, String);

/// The stored responses, and the versions that the watches have reported. A stored response is current if it has the
/// version that its watch expects.
pub(super) struct Table {
    watches: HashMap<WatchId, Watch>,
    bodies: Cache<ApiPath, Stored, BySize>,
}

/// What the events of one watch have shown.
#[derive(Default)]
struct Watch {
    /// Whether the watch has no selector. Only then does an unreported object certainly not exist.
    is_complete: bool,
    /// Whether its initial list has ended.
    is_listed: bool,
    has_failed: bool,
    /// Increases each time the watch starts to list its objects, which invalidates all responses stored before.
    epoch: u64,
    /// Increases with each event and write, which invalidates the stored lists.
    changes: u64,
    /// The highest version in any event.
    newest: u64,
    /// The newest known version of each object, by namespace and name. If the watch is complete, an object that is not
    /// here does not exist.
    versions: HashMap<(String, String), u64>,
}

struct Stored {
    epoch: u64,
    /// The version of an object, or [`Watch::changes`] for a list.
    version: u64,
    body: Bytes,
}

#[derive(Clone)]
struct BySize;

impl Weighter<ApiPath, Stored> for BySize {
    fn weight(&self, _: &ApiPath, stored: &Stored) -> u64 {
        stored.body.len() as u64 + ENTRY_OVERHEAD_BYTES
    }
}

#[derive(Debug, PartialEq)]
pub(super) enum Lookup {
    Found(Bytes),
    /// The watch shows that the object does not exist.
    Absent,
    /// A watch covers the path, but no current response is stored.
    Unknown,
    /// No working watch covers the path.
    NotWatched,
}

/// An event of a watch.
#[derive(Clone, Copy)]
pub(super) enum Change<'a> {
    ListStarted,
    ListEnded,
    Stored(&'a ObjectMeta),
    Deleted(&'a ObjectMeta),
    Failed,
}

/// Whether a request reads or writes.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Access {
    Read,
    Write,
}

/// A request in progress, with the state of the watch at the time it was sent.
pub(super) struct Ticket {
    path: ApiPath,
    access: Access,
    watch: WatchId,
    epoch: u64,
    version: Option<u64>,
}

impl Watch {
    /// Whether the namespace is known to have no objects. The empty string means all namespaces.
    fn is_empty(&self, namespace: &str) -> bool {
        let is_elsewhere = |(other, _): &(String, String)| !namespace.is_empty() && other != namespace;
        self.is_complete && self.versions.keys().all(is_elsewhere)
    }

    /// The version that a stored response for `path` must have. `None` if the object is not known to exist.
    fn version(&self, path: &ApiPath) -> Option<u64> {
        match object_key(path) {
            Some(key) => self.versions.get(&key).copied(),
            None => Some(self.changes),
        }
    }
}

impl Default for Table {
    fn default() -> Self {
        Self {
            watches: HashMap::new(),
            bodies: Cache::with_weighter(CAPACITY_BYTES, BySize),
        }
    }
}

impl Table {
    pub(super) fn register(&mut self, collection: &ApiPath, is_complete: bool) -> WatchId {
        let id = (collection.resource.clone(), collection.namespace.clone());
        self.watches.entry(id.clone()).or_default().is_complete = is_complete;
        id
    }

    pub(super) fn observe(&mut self, id: &WatchId, change: Change<'_>) {
        let Some(watch) = self.watches.get_mut(id) else {
            return;
        };
        watch.changes += 1;
        watch.has_failed = matches!(change, Change::Failed);

        let metadata = match change {
            Change::Stored(metadata) | Change::Deleted(metadata) => metadata,
            Change::ListStarted => {
                watch.is_listed = false;
                watch.newest = 0;
                watch.epoch += 1;
                watch.versions.clear();
                return;
            }
            Change::ListEnded => {
                watch.is_listed = true;
                return;
            }
            Change::Failed => return,
        };

        let key = (
            metadata.namespace.clone().unwrap_or_default(),
            metadata.name.clone().unwrap_or_default(),
        );
        // A non-numeric version matches no stored response, so reads of the object go to the API server.
        let version = numeric_version(metadata).unwrap_or(u64::MAX);
        watch.newest = watch.newest.max(version);

        let known = watch.versions.get(&key).copied().unwrap_or(0);
        // If a newer version than the deleted one is known, the object has been created again, so it stays.
        if matches!(change, Change::Deleted(_)) && known <= version {
            watch.versions.remove(&key);
            let (namespace, name) = key;
            let (resource, _) = id;
            self.bodies.remove(&ApiPath {
                resource: resource.clone(),
                namespace,
                name: Some(name),
            });
        } else {
            watch.versions.insert(key, known.max(version));
        }
    }

    pub(super) fn lookup(&self, path: &ApiPath) -> Lookup {
        let watch = self.watch_of(path).and_then(|id| self.watches.get(&id));
        let Some(watch) = watch.filter(|watch| !watch.has_failed) else {
            return Lookup::NotWatched;
        };

        match (watch.version(path), self.bodies.get(path)) {
            (None, _) if watch.is_complete => Lookup::Absent,
            (Some(version), Some(stored)) if (stored.epoch, stored.version) == (watch.epoch, version) => {
                Lookup::Found(stored.body.clone())
            }
            _ if path.name.is_none() && watch.is_empty(&path.namespace) => {
                Lookup::Found(Bytes::from_static(EMPTY_LIST))
            }
            _ => Lookup::Unknown,
        }
    }

    /// Registers a request. A write invalidates the cached object now, because its response may never arrive.
    pub(super) fn begin(&mut self, path: ApiPath, access: Access) -> Option<Ticket> {
        let id = self.watch_of(&path)?;
        let watch = self.watches.get_mut(&id)?;

        if access == Access::Write {
            watch.changes += 1;
            self.bodies.remove(&path);
            if let Some(key) = object_key(&path) {
                // The write may create the object, so `lookup` must no longer report it as absent.
                watch.versions.entry(key).or_insert(watch.newest);
            }
        }

        Some(Ticket {
            version: watch.version(&path),
            epoch: watch.epoch,
            watch: id,
            access,
            path,
        })
    }

    /// Stores a successful response, unless the watch shows that it is outdated.
    pub(super) fn found(&mut self, mut ticket: Ticket, body: Bytes) {
        let Some(watch) = self.watches.get_mut(&ticket.watch) else {
            return;
        };
        if watch.epoch != ticket.epoch {
            return;
        }

        let is_list = ticket.access == Access::Read && ticket.path.name.is_none();
        let version = if is_list {
            ticket.version.unwrap_or_default()
        } else {
            let Some((name, version)) = name_and_version(&body) else {
                return;
            };
            let key = (ticket.path.namespace.clone(), name.clone());
            // Discard the response if the watch has already reported a newer version or a deletion.
            let is_outdated = match watch.versions.get(&key) {
                Some(known) => version < *known,
                // The watch has passed this version and does not have the object, so the object counts as deleted.
                None => version <= watch.newest,
            };
            if is_outdated {
                return;
            }

            watch.versions.insert(key, version);
            ticket.path.name = Some(name);
            version
        };

        let epoch = ticket.epoch;
        self.bodies.insert(ticket.path, Stored { epoch, version, body });
    }

    /// Records that an object does not exist, unless its version has changed since the request was sent.
    pub(super) fn not_found(&mut self, ticket: &Ticket) {
        if let Some(watch) = self.watches.get_mut(&ticket.watch)
            && let Some(key) = object_key(&ticket.path)
            && watch.epoch == ticket.epoch
            && watch.version(&ticket.path) == ticket.version
        {
            watch.versions.remove(&key);
        }
    }

    /// The watch of the path's namespace, or else that of the whole cluster. A watch counts only once its initial list
    /// has ended.
    fn watch_of(&self, path: &ApiPath) -> Option<WatchId> {
        [&*path.namespace, ""]
            .map(|namespace| (path.resource.clone(), namespace.to_owned()))
            .into_iter()
            .find(|id| self.watches.get(id).is_some_and(|watch| watch.is_listed))
    }
}

fn object_key(path: &ApiPath) -> Option<(String, String)> {
    Some((path.namespace.clone(), path.name.clone()?))
}

fn numeric_version(metadata: &ObjectMeta) -> Option<u64> {
    metadata.resource_version.as_ref()?.parse().ok()
}

fn name_and_version(body: &[u8]) -> Option<(String, u64)> {
    #[derive(Deserialize)]
    struct Object {
        #[serde(deserialize_with = "validated_metadata")]
        metadata: ObjectMeta,
    }

    let Object { metadata } = serde_json::from_slice(body).ok()?;
    Some((metadata.name.clone()?, numeric_version(&metadata)?))
}

#[cfg(test)]
mod tests;
