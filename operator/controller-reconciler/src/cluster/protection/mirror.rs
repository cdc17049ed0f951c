//! A *mirror* holds a summary of each object that one watch has reported. Pure.
//!
//! `watches` passes each event to a mirror, and `view` derives the annotations of namespaces from the mirrors. A
//! summary has only what those annotations depend on, so most events change nothing and cause no work.

use std::collections::BTreeMap;

use kube::{Resource, ResourceExt, runtime::watcher::Event};

/// A namespace, which is empty for a cluster-scoped object, and a name.
pub(super) type Key = (String, String);

/// The namespace in the key of a cluster-scoped object.
pub(super) const CLUSTER_SCOPED: &str = "";

pub(super) struct Mirror<T> {
    items: BTreeMap<Key, T>,
    /// Whether the watch has listed all objects. False while a list is in progress.
    pub(super) is_listed: bool,
}

/// The objects whose summaries an event has changed.
pub(super) enum Changed {
    Nothing,
    Object(Key),
    Everything,
}

impl<T> Default for Mirror<T> {
    fn default() -> Self {
        Self {
            items: BTreeMap::new(),
            is_listed: false,
        }
    }
}

impl<T: PartialEq> Mirror<T> {
    /// Applies a watch event. An object for which `summarize` returns `None` is treated as absent.
    pub(super) fn apply<K: Resource>(&mut self, event: Event<K>, summarize: fn(K) -> Option<T>) -> Changed {
        let key_of = |object: &K| (object.namespace().unwrap_or_default(), object.name_any());
        let (key, summary) = match event {
            Event::Init => {
                *self = Self::default();
                return Changed::Nothing;
            }
            Event::InitDone => {
                self.is_listed = true;
                return Changed::Everything;
            }
            Event::InitApply(object) | Event::Apply(object) => (key_of(&object), summarize(object)),
            Event::Delete(object) => (key_of(&object), None),
        };

        if self.items.get(&key) == summary.as_ref() {
            return Changed::Nothing;
        }
        match summary {
            Some(summary) => self.items.insert(key.clone(), summary),
            None => self.items.remove(&key),
        };

        // During a list, single changes are not reported, because `InitDone` will report `Everything`.
        if self.is_listed {
            Changed::Object(key)
        } else {
            Changed::Nothing
        }
    }

    pub(super) fn get(&self, namespace: &str, name: &str) -> Option<&T> {
        self.items.get(&(namespace.to_owned(), name.to_owned()))
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &T> {
        self.items.values()
    }

    /// The names and summaries of the objects in a namespace, sorted by name.
    pub(super) fn within<'a>(&'a self, namespace: &'a str) -> impl Iterator<Item = (&'a str, &'a T)> {
        self.items
            .range((namespace.to_owned(), String::new())..)
            .take_while(move |(key, _)| key.0 == namespace)
            .map(|(key, summary)| (key.1.as_str(), summary))
    }
}
