//! Reduces Workspaces and Runs to rows while they are decoded, so that a watch of thousands needs little memory.
//!
//! `fleet` watches [`Summarized`] in place of the real type. It requests the same API resource, but its `Deserialize`
//! retains only the [`Row`] that a list page shows.

use std::{borrow::Cow, cmp::Reverse, fmt::Debug, sync::Arc};

use ashlar_api::{PULL_REQUEST_LABEL, Run, Workspace, WorkspaceKey};
use jiff::Timestamp;
use k8s_openapi::NamespaceResourceScope;
use kube::{Resource, api::ObjectMeta, runtime::watcher::Config};
use serde::{
    Deserialize, Deserializer,
    de::{DeserializeOwned, Error as _},
};
use serde_json::value::RawValue;

use crate::model::{
    activity::{MAX_RUNS, RunSummary},
    summary::Summary,
};

/// What a list shows of one object.
pub(crate) trait Row: Clone + Debug + PartialEq + Send + Sync + 'static {
    type Object: Resource<DynamicType = ()> + DeserializeOwned;
    type Key: Clone + Ord + Send + Sync;
    /// A watch holds this many rows, in the order of their keys.
    const LIMIT: usize = usize::MAX;

    /// Builds the row of an object. For an object that cannot be decoded, `object` is `Err` with its metadata.
    fn new(object: Result<&Self::Object, &ObjectMeta>) -> Self;

    fn key(&self) -> Self::Key;

    /// Adjusts the watch's selectors and page size for this kind.
    fn select(config: Config) -> Config {
        config
    }
}

impl Row for Summary {
    type Object = Workspace;
    type Key = WorkspaceKey;

    fn new(object: Result<&Workspace, &ObjectMeta>) -> Self {
        object.map_or_else(Self::undecodable, Self::of)
    }

    fn key(&self) -> WorkspaceKey {
        self.key.clone()
    }
}

impl Row for RunSummary {
    type Object = Run;
    type Key = (Reverse<Timestamp>, String);
    /// Twice as many as the activity page covers, so that the page stays full when some Runs are deleted.
    const LIMIT: usize = 2 * MAX_RUNS;

    fn new(object: Result<&Run, &ObjectMeta>) -> Self {
        object.map_or_else(Self::of_metadata, Self::of)
    }

    fn key(&self) -> Self::Key {
        (Reverse(self.time), format!("{}/{}", self.namespace, self.name))
    }

    /// Excludes the Runs of previews, and lists in smaller pages, because a Run has up to 64 KiB of log.
    fn select(config: Config) -> Config {
        config.labels(&format!("!{PULL_REQUEST_LABEL}")).page_size(100)
    }
}

/// Takes the place of an object in a watch. Of its metadata, only the resource version remains.
#[derive(Clone, Debug)]
pub(super) struct Summarized<T> {
    metadata: ObjectMeta,
    pub(super) summary: Arc<T>,
}

impl<T: Row> Resource for Summarized<T> {
    type DynamicType = ();
    type Scope = NamespaceResourceScope;

    fn kind((): &()) -> Cow<'_, str> {
        T::Object::kind(&())
    }

    fn group((): &()) -> Cow<'_, str> {
        T::Object::group(&())
    }

    fn version((): &()) -> Cow<'_, str> {
        T::Object::version(&())
    }

    fn plural((): &()) -> Cow<'_, str> {
        T::Object::plural(&())
    }

    fn meta(&self) -> &ObjectMeta {
        &self.metadata
    }

    fn meta_mut(&mut self) -> &mut ObjectMeta {
        &mut self.metadata
    }
}

/// If an object cannot be decoded, its row is built from the metadata alone, so that the list of the others does not fail.
impl<'de, T: Row> Deserialize<'de> for Summarized<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        struct Header {
            metadata: ObjectMeta,
        }

        let text = Box::<RawValue>::deserialize(deserializer)?;
        let (summary, resource_version) = match serde_json::from_str::<T::Object>(text.get()) {
            Ok(object) => (T::new(Ok(&object)), object.meta().resource_version.clone()),
            Err(_) => {
                let Header { metadata } = serde_json::from_str(text.get()).map_err(D::Error::custom)?;
                (T::new(Err(&metadata)), metadata.resource_version)
            }
        };

        Ok(Self {
            metadata: ObjectMeta {
                resource_version,
                ..ObjectMeta::default()
            },
            summary: Arc::new(summary),
        })
    }
}
