//! Maps each referenced object to the Workspaces that must be reconciled when it changes.
//!
//! Missing objects are indexed too, so that creating one resumes the Workspaces that wait for it.
//!
//! Some references, such as indirect dependencies, are indexed only after the reconcile has read the referenced object.
//! If the object changes between the read and the indexing, its watch event finds no Workspace to reconcile. The index
//! therefore remembers the recent changes. At its end, the reconcile calls `has_changes_since` to detect a missed one.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub use ashlar_controller_model::kubernetes::object_key::ObjectKey;
use parking_lot::Mutex;

/// How many changes are remembered for the reconciles in progress.
const MAX_CHANGES: usize = 4096;

/// The namespace and name of a Workspace.
type Reader = (String, String);

#[derive(Default)]
struct Tables {
    /// The Workspaces that reference each object.
    readers: BTreeMap<ObjectKey, BTreeSet<Reader>>,
    /// The inverse: the objects that each Workspace references.
    reads: BTreeMap<Reader, BTreeSet<ObjectKey>>,
    /// The Workspaces with a reference that was added after its object was read.
    late_readers: BTreeSet<Reader>,
    /// The most recently changed objects, newest first.
    changes: VecDeque<ObjectKey>,
    /// The number of all changes so far, including those that `changes` no longer has.
    change_count: usize,
}

impl Tables {
    /// Returns whether the reference is new.
    fn add(&mut self, reader: Reader, object: ObjectKey) -> bool {
        let readers = self.readers.entry(object.clone()).or_default();
        readers.insert(reader.clone());
        self.reads.entry(reader).or_default().insert(object)
    }
}

/// Written by reconciles and read by watches.
#[derive(Default)]
pub struct ReferenceIndex(Mutex<Tables>);

impl ReferenceIndex {
    /// Replaces the references of a Workspace. An empty set removes the Workspace.
    pub fn set(&self, namespace: &str, workspace: &str, objects: BTreeSet<ObjectKey>) {
        let mut tables = self.0.lock();
        let reader = (namespace.to_owned(), workspace.to_owned());
        tables.late_readers.remove(&reader);
        if tables.reads.get(&reader) == Some(&objects) {
            return;
        }

        for object in tables.reads.remove(&reader).unwrap_or_default() {
            if let Some(readers) = tables.readers.get_mut(&object) {
                readers.remove(&reader);
                if readers.is_empty() {
                    tables.readers.remove(&object);
                }
            }
        }

        for object in objects {
            tables.add(reader.clone(), object);
        }
    }

    /// Adds a reference that was found in an object other than the Workspace. The next [`Self::set`] removes it.
    pub fn add(&self, namespace: &str, workspace: &str, object: ObjectKey) {
        let reader = (namespace.to_owned(), workspace.to_owned());
        let mut tables = self.0.lock();
        if tables.add(reader.clone(), object) {
            tables.late_readers.insert(reader);
        }
    }

    /// Remembers that an object has changed. Call this before [`Self::readers`], so that a Workspace that adds the
    /// reference later also finds the change.
    pub fn record_change(&self, object: &ObjectKey) {
        let mut tables = self.0.lock();
        tables.changes.truncate(MAX_CHANGES - 1);
        tables.changes.push_front(object.clone());
        tables.change_count = tables.change_count.wrapping_add(1);
    }

    pub(crate) fn change_count(&self) -> usize {
        self.0.lock().change_count
    }

    /// Whether the Workspace may have missed a change since [`Self::change_count`] returned `count`.
    pub(crate) fn has_changes_since(&self, namespace: &str, workspace: &str, count: usize) -> bool {
        let tables = self.0.lock();
        let reader = (namespace.to_owned(), workspace.to_owned());
        if !tables.late_readers.contains(&reader) {
            return false;
        }
        let Some(reads) = tables.reads.get(&reader) else {
            return false;
        };

        // A change that is no longer remembered may have been relevant.
        let new_count = tables.change_count.wrapping_sub(count);
        let mut new_changes = tables.changes.iter().take(new_count);
        new_count > MAX_CHANGES || new_changes.any(|object| reads.contains(object))
    }

    /// The Workspaces that reference the object.
    pub fn readers(&self, object: &ObjectKey) -> Vec<Reader> {
        let tables = self.0.lock();
        tables
            .readers
            .get(object)
            .into_iter()
            .flatten()
            .cloned()
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_between_a_read_and_its_reference_is_found() {
        let index = ReferenceIndex::default();
        let [direct, indirect, other] = ["a", "b", "c"].map(|name| ObjectKey::new("Workspace", "team", name));
        let reconcile = |changes: &[&ObjectKey]| {
            let count = index.change_count();
            index.set("team", "app", [direct.clone()].into());
            changes.iter().for_each(|object| index.record_change(object));
            index.add("team", "app", indirect.clone());
            index.has_changes_since("team", "app", count)
        };
        assert!(reconcile(&[&indirect, &other]));
        assert!(!reconcile(&[&other]));
        let others = vec![&other; MAX_CHANGES];
        assert!(!reconcile(&others));
        assert!(reconcile(&[vec![&indirect], others].concat()));
    }

    #[test]
    fn a_busy_cluster_does_not_repeat_a_reconcile_whose_references_were_all_watched() {
        let index = ReferenceIndex::default();
        let [direct, other] = ["a", "b"].map(|name| ObjectKey::new("Workspace", "team", name));
        index.add("team", "app", other.clone());
        index.set("team", "app", [direct.clone()].into());
        (0..=MAX_CHANGES).for_each(|_| index.record_change(&other));
        index.add("team", "app", direct);
        assert!(!index.has_changes_since("team", "app", 0));
    }

    #[test]
    fn only_the_workspaces_that_reference_an_object_are_found() {
        let object = ObjectKey::new;
        let secret = |name: &str| object("Secret", "one", name);
        let index = ReferenceIndex::default();
        let check = |object: &ObjectKey, want: &[(&str, &str)]| {
            let found = index.readers(object);
            let found: Vec<(&str, &str)> = found.iter().map(|(space, name)| (&**space, &**name)).collect();
            assert_eq!(found, want, "{object:?}");
        };
        index.set("one", "a", [secret("x"), secret("y")].into());
        index.set("one", "b", [secret("x")].into());
        index.set("two", "c", [object("Secret", "two", "x")].into());
        check(&secret("x"), &[("one", "a"), ("one", "b")]);
        index.set("one", "a", [secret("y")].into());
        check(&secret("x"), &[("one", "b")]);
        check(&secret("y"), &[("one", "a")]);
        check(&object("ConfigMap", "one", "x"), &[]);
        index.set("one", "b", BTreeSet::new());
        check(&secret("x"), &[]);
        // A Flux source can be in another namespace.
        index.set("one", "b", [object("Bucket", "two", "x")].into());
        check(&object("Bucket", "two", "x"), &[("one", "b")]);
    }
}
