//! A map whose keys are known in advance and whose values are loaded on first use.
//!
//! A large provider has a thousand resource types, but a configuration needs the schemas of only a few.

use std::{
    collections::BTreeMap,
    fmt,
    sync::{Arc, OnceLock},
};

/// Loads the value for a name. On failure, it reports the error itself and returns `None`.
pub type Loader<T> = Arc<dyn Fn(&str) -> Option<T> + Send + Sync>;

/// A map that loads each value at most once, on first use.
#[derive(Clone)]
pub struct LazyMap<T> {
    entries: BTreeMap<Arc<str>, OnceLock<Option<T>>>,
    loader: Option<Loader<T>>,
}

impl<T> LazyMap<T> {
    /// Creates a map with the given names, whose values come from `loader`.
    pub fn with_loader(names: impl IntoIterator<Item = Arc<str>>, loader: Loader<T>) -> Self {
        Self {
            entries: names.into_iter().map(|name| (name, OnceLock::new())).collect(),
            loader: Some(loader),
        }
    }

    fn load<'s>(&'s self, name: &str, entry: &'s OnceLock<Option<T>>) -> Option<&'s T> {
        entry
            .get_or_init(|| self.loader.as_ref().and_then(|loader| loader(name)))
            .as_ref()
    }

    /// Returns the value for a name, or `None` if it is absent or fails to load.
    pub fn get(&self, name: &str) -> Option<&T> {
        self.load(name, self.entries.get(name)?)
    }

    /// Like [`Self::get`], but also returns the stored name.
    pub fn get_key_value(&self, name: &str) -> Option<(&Arc<str>, &T)> {
        let (name, entry) = self.entries.get_key_value(name)?;
        Some((name, self.load(name, entry)?))
    }

    /// Whether the name exists. This does not load its value.
    pub fn contains_key(&self, name: &str) -> bool {
        self.entries.contains_key(name)
    }

    /// The names in sorted order. This loads no values.
    pub fn keys(&self) -> impl Iterator<Item = &Arc<str>> {
        self.entries.keys()
    }

    /// Loads and returns the entries in name order, skipping those that fail to load.
    pub fn iter(&self) -> impl Iterator<Item = (&Arc<str>, &T)> {
        self.entries
            .iter()
            .filter_map(|(name, entry)| Some((name, self.load(name, entry)?)))
    }

    /// The number of names.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether the map has no names.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Inserts or replaces an entry.
    pub fn insert(&mut self, name: Arc<str>, value: T) {
        self.entries.insert(name, OnceLock::from(Some(value)));
    }
}

impl<T> Default for LazyMap<T> {
    fn default() -> Self {
        Self {
            entries: BTreeMap::new(),
            loader: None,
        }
    }
}

/// Prints only the names, to avoid loading the values.
impl<T> fmt::Debug for LazyMap<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.entries.keys()).finish()
    }
}

impl<T> FromIterator<(Arc<str>, T)> for LazyMap<T> {
    fn from_iter<I: IntoIterator<Item = (Arc<str>, T)>>(entries: I) -> Self {
        let loaded = |(name, value)| (name, OnceLock::from(Some(value)));
        Self {
            entries: entries.into_iter().map(loaded).collect(),
            loader: None,
        }
    }
}

impl<T, const N: usize> From<[(Arc<str>, T); N]> for LazyMap<T> {
    fn from(entries: [(Arc<str>, T); N]) -> Self {
        entries.into_iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    use super::*;

    #[test]
    fn entries_are_loaded_once_on_first_use() {
        let loaded: Arc<Mutex<Vec<String>>> = Arc::default();
        let seen = loaded.clone();
        let loader: Loader<usize> = Arc::new(move |name: &str| {
            seen.lock().unwrap().push(name.to_owned());
            (name != "broken").then_some(name.len())
        });
        let names = ["one", "three", "broken"].map(Arc::from);
        let mut map = LazyMap::with_loader(names, loader);
        assert!(map.contains_key("one") && map.keys().count() == 3 && map.len() == 3);
        assert!(loaded.lock().unwrap().is_empty(), "listing names loads no values");
        assert_eq!(map.get("three"), Some(&5));
        assert_eq!(map.get("three"), Some(&5));
        assert_eq!(map.get("other"), None);
        assert_eq!(*loaded.lock().unwrap(), ["three"]);
        assert_eq!(map.get("broken"), None, "a value that fails to load is absent");
        map.insert("two".into(), 2);
        let all: Vec<(&str, usize)> = map.iter().map(|(name, value)| (&**name, *value)).collect();
        assert_eq!(all, [("one", 3), ("three", 5), ("two", 2)]);
        assert_eq!(*loaded.lock().unwrap(), ["three", "broken", "one"]);
    }
}
