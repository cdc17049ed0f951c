//! Stores the results of filesystem functions that are called repeatedly, and what is computed from a file's text.
//!
//! A file that is used repeatedly is thus read, decoded or parsed a constant number of times.
//!
//! Files can change during a run. Each result therefore has a [`FileWatch`], which records the metadata of the files
//! that the call used. The result is reused only if that metadata is unchanged. A file that was written very recently
//! is read again, because its timestamp is too coarse to show a second write.

use std::{any::Any, collections::BTreeMap, sync::Arc};

use ashlar_funcs::{Budget, FileWatch};
use ashlar_value::{Marks, Value};
use parking_lot::Mutex;

use super::store::{Contents, Store};

/// A result is stored once the same call has been made this many times. A file that only one instance uses is thus not
/// retained.
const MIN_CALLS: u32 = 4;

/// The approximate size of an entry, excluding its arguments and its watch.
const ENTRY_BYTES: u64 = 192;

/// The results of the filesystem functions in scopes that have the same files.
#[derive(Default)]
pub(crate) struct FileCache(Store<Files>);

#[derive(Default)]
struct Files {
    calls: BTreeMap<Call, Slot>,
    /// The results that were computed from each stored string, such as its parsed template. The key is the string's
    /// address in memory, which cannot be reused while `calls` holds the string.
    derived: BTreeMap<usize, Vec<Derived>>,
    overhead: u64,
}

/// A function and its unmarked arguments.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Call {
    pub(crate) function: &'static str,
    pub(crate) args: Vec<Arc<str>>,
}

/// What the cache knows about a call.
#[derive(Clone)]
pub(crate) enum Slot {
    /// The number of calls so far.
    Counted(u32),
    /// The next result is to be stored.
    Wanted,
    Stored(Arc<FileResult>),
}

/// The latest result of a call.
pub(crate) struct FileResult {
    /// The function and its arguments. The `Arc` is replaced whenever the value changes, so its pointer identifies a
    /// revision of the result without retaining the value.
    pub(crate) revision: Arc<Call>,
    /// The unmarked value, or `None` if the call failed.
    pub(crate) value: Option<Value>,
    pub(crate) watch: Option<FileWatch>,
    /// The run checks that a result agrees with the earlier calls of the run and of its plan. This lists the usages for
    /// which that check has passed, so that it is not repeated.
    pub(crate) accepted: Mutex<Vec<ReadUsage>>,
}

/// The circumstances of a read. `is_early` means that the result is not needed yet, and is read only so that apply can
/// detect a change. `is_sensitive` means that messages must omit the arguments. See [`ashlar_funcs::FileCall`].
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct ReadUsage {
    pub(crate) is_early: bool,
    pub(crate) is_sensitive: bool,
}

/// A call that an expression made, with what is needed to repeat it.
#[derive(Clone)]
pub(crate) struct FileRead {
    /// The function and its arguments. The pointer identifies the result that was read: see [`FileResult::revision`].
    pub(crate) revision: Arc<Call>,
    /// The marks of the arguments, including inherited ones.
    pub(crate) marks: Marks,
    pub(crate) is_early: bool,
}

/// The name of a computation on a text, and the marks that it depends on.
pub(crate) type Derivation = (&'static str, Marks);

/// The cached result of one [`Derivation`] on one text.
struct Derived {
    derivation: Derivation,
    result: Box<dyn Any + Send>,
    overhead: u64,
}

impl FileCache {
    /// Counts a call, and returns what the cache then knows about it.
    pub(crate) fn look_up(&self, budget: Option<&Budget>, call: &Call) -> Slot {
        self.0.update(budget, |files| match files.calls.get_mut(call) {
            Some(slot) => {
                if let Slot::Counted(count) = *slot {
                    *slot = match count + 1 {
                        MIN_CALLS => Slot::Wanted,
                        count => Slot::Counted(count),
                    };
                }
                slot.clone()
            }
            None => {
                files.replace(call, Slot::Counted(1));
                Slot::Counted(1)
            }
        })
    }

    /// Stores the latest result of a call. If the value is unchanged, the new entry shares the previous entry's revision
    /// and memory.
    pub(crate) fn store(
        &self,
        budget: Option<&Budget>,
        call: &Call,
        value: Option<Value>,
        watch: Option<FileWatch>,
    ) -> Arc<FileResult> {
        self.0.update(budget, |files| {
            let (revision, value) = match files.calls.get(call) {
                Some(Slot::Stored(old)) if old.value == value => (old.revision.clone(), old.value.clone()),
                _ => (Arc::new(call.clone()), value),
            };
            let result = Arc::new(FileResult {
                revision,
                value,
                watch,
                accepted: Mutex::default(),
            });
            files.replace(call, Slot::Stored(result.clone()));
            result
        })
    }

    /// Returns the result of `compute`. If `text` is the stored result of a call, the computed result is cached too, so
    /// `compute` runs only once. `overhead` returns the size in bytes of the computed result, without its `Value`s.
    pub(crate) fn derive<T: Any + Clone + Send, E>(
        &self,
        budget: Option<&Budget>,
        text: &Arc<str>,
        derivation: Derivation,
        compute: impl FnOnce() -> Result<T, E>,
        overhead: impl FnOnce(&T) -> u64,
    ) -> Result<T, E> {
        let earlier = self.0.read(|files| {
            let mut derived = files.derived.get(&address(text))?.iter();
            let found = derived.find(|derived| derived.derivation == derivation);
            Some(found.and_then(|derived| derived.result.downcast_ref::<T>().cloned()))
        });
        let result = match earlier {
            // The text is not a stored result.
            None => return compute(),
            Some(Some(result)) => return Ok(result),
            // The text is stored, but this derivation is not yet.
            Some(None) => compute()?,
        };

        self.0.update(budget, |files| {
            if let Some(derived) = files.derived.get_mut(&address(text)) {
                let overhead = ENTRY_BYTES + overhead(&result);
                files.overhead += overhead;
                derived.push(Derived {
                    derivation,
                    result: Box::new(result.clone()),
                    overhead,
                });
            }
        });
        Ok(result)
    }
}

impl Files {
    fn replace(&mut self, call: &Call, slot: Slot) {
        let text = slot.text_address();
        self.overhead += slot.overhead(call);
        if let Some(text) = text {
            self.derived.entry(text).or_default();
        }

        let Some(old) = self.calls.insert(call.clone(), slot) else {
            return;
        };

        // What was derived from the old text stays valid only if the new slot has the same text.
        self.overhead -= old.overhead(call);
        if let Some(old_text) = old.text_address()
            && Some(old_text) != text
            && let Some(outdated) = self.derived.remove(&old_text)
        {
            self.overhead -= outdated.iter().map(|derived| derived.overhead).sum::<u64>();
        }
    }
}

impl Contents for Files {
    fn overhead(&self) -> u64 {
        self.overhead
    }
}

impl Slot {
    fn stored(&self) -> Option<&FileResult> {
        match self {
            Self::Stored(result) => Some(result),
            Self::Counted(_) | Self::Wanted => None,
        }
    }

    fn text_address(&self) -> Option<usize> {
        self.stored()?.value.as_ref()?.as_str().map(address)
    }

    fn overhead(&self, call: &Call) -> u64 {
        let watch = self.stored().and_then(|result| result.watch.as_ref());
        let args: usize = call.args.iter().map(|arg| arg.len()).sum();
        ENTRY_BYTES + args as u64 + watch.map_or(0, FileWatch::size)
    }
}

fn address(text: &Arc<str>) -> usize {
    Arc::as_ptr(text).addr()
}

#[cfg(test)]
mod tests;
