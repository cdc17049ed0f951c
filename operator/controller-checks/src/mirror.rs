//! A copy of the objects of one kind in the namespace for checks, which a watch keeps current.

use std::{collections::BTreeMap, fmt::Debug, sync::Arc, time::Duration};

use futures::StreamExt;
use kube::{
    Api, Resource, ResourceExt,
    api::{ListParams, ObjectMeta},
    runtime::watcher::{self, Event},
};
use parking_lot::Mutex;
use serde::de::DeserializeOwned;

/// How long one watch request lasts. It must be shorter than the read timeout of the client.
const WATCH_SECONDS: u32 = 45;
const FIRST_RETRY: Duration = Duration::from_secs(1);
const MAX_RETRY: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Read {
    /// Uses the copy, or the API server while the watch is not synchronized.
    Cached,
    /// Always asks the API server.
    Live,
}

pub(crate) struct Mirror<K> {
    pub(crate) api: Api<K>,
    selector: Option<String>,
    /// `None` until the first list is complete, and after a failure.
    objects: Mutex<Option<BTreeMap<String, Arc<K>>>>,
}

impl<K: Resource<DynamicType = ()> + Clone + DeserializeOwned + Debug + Send + Sync + 'static> Mirror<K> {
    pub(crate) fn new(api: Api<K>, selector: Option<&str>) -> Self {
        Self {
            api,
            selector: selector.map(str::to_owned),
            objects: Mutex::new(None),
        }
    }

    pub(crate) fn is_synchronized(&self) -> bool {
        self.objects.lock().is_some()
    }

    pub(crate) async fn get(&self, name: &str, read: Read) -> kube::Result<Option<Arc<K>>> {
        if read == Read::Cached
            && let Some(objects) = self.objects.lock().as_ref()
        {
            return Ok(objects.get(name).cloned());
        }
        Ok(self.api.get_opt(name).await?.map(Arc::new))
    }

    pub(crate) async fn list(&self, read: Read) -> kube::Result<Vec<Arc<K>>> {
        if read == Read::Cached
            && let Some(objects) = self.objects.lock().as_ref()
        {
            return Ok(objects.values().cloned().collect());
        }

        let params = ListParams {
            label_selector: self.selector.clone(),
            ..ListParams::default()
        };
        Ok(self.api.list(&params).await?.into_iter().map(Arc::new).collect())
    }

    /// Never returns. Calls `changed` after each change, and with `None` if changes may have been missed.
    pub(crate) async fn watch(&self, changed: &(dyn Fn(Option<&ObjectMeta>) + Sync)) {
        let mut delay = FIRST_RETRY;
        loop {
            let started = tokio::time::Instant::now();
            // A watcher does not report when it has recovered from a failure, so the copy could not be trusted again. Each
            // failure therefore starts a new watcher, which lists the objects.
            self.follow(changed).await;
            *self.objects.lock() = None;

            if started.elapsed() > MAX_RETRY {
                delay = FIRST_RETRY;
            }
            tokio::time::sleep(delay).await;
            delay = MAX_RETRY.min(delay * 2);
        }
    }

    /// Lists the objects and applies their changes, until the watch fails.
    async fn follow(&self, changed: &(dyn Fn(Option<&ObjectMeta>) + Sync)) {
        let config = watcher::Config {
            label_selector: self.selector.clone(),
            timeout: Some(WATCH_SECONDS),
            ..watcher::Config::default()
        };
        let mut events = watcher::watcher(self.api.clone(), config).boxed();

        let mut listed = BTreeMap::new();
        while let Some(event) = events.next().await {
            match event {
                Ok(Event::Init) => *self.objects.lock() = None,
                Ok(Event::InitApply(object)) => drop(listed.insert(object.name_any(), Arc::new(object))),
                Ok(Event::InitDone) => {
                    *self.objects.lock() = Some(std::mem::take(&mut listed));
                    changed(None);
                }
                Ok(Event::Apply(object)) => {
                    let object = Arc::new(object);
                    if let Some(objects) = self.objects.lock().as_mut() {
                        objects.insert(object.name_any(), object.clone());
                    }
                    changed(Some(object.meta()));
                }
                Ok(Event::Delete(object)) => {
                    if let Some(objects) = self.objects.lock().as_mut() {
                        objects.remove(&object.name_any());
                    }
                    changed(Some(object.meta()));
                }
                // An expired resource version is routine.
                Err(watcher::Error::WatchError(status)) if status.code == 410 => return,
                Err(error) => {
                    tracing::warn!(%error, url = self.api.resource_url(), "failed to watch the namespace for checks");
                    return;
                }
            }
        }
    }
}
