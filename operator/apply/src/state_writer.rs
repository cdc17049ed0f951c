//! Holds the state during an apply and schedules its saves.
//!
//! One save runs at a time, and changes made during it go into the next. Large states are slow to save, so each save is
//! followed by a pause of four times its duration, up to five seconds. The journal covers unsaved changes. A failed
//! save is retried so that completed changes are not lost, but no new change starts afterwards.

use std::sync::Arc;

use ashlar_addr::{DeposedKey, ProviderConfig, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_port::{DeposedKeyChange, HostServices, Provider, Record, RunStore, StateEncoder};
use ashlar_state::{Object, State};
use parking_lot::Mutex;

use crate::{
    Persistence,
    journal_writer::{JournalWriter, ObjectOutcome},
};

/// The longest pause between two saves, and the delay before a retry.
const MAX_SAVE_DELAY_MS: u64 = 5_000;

/// The ratio between the pause after a save and the duration of that save.
const PAUSE_FACTOR: u64 = 4;

/// Whether a change affects anything other than the state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effects {
    /// The change cannot safely be repeated, so its step waits until its record is durable.
    External,
    /// A crash can lose the change without harm.
    StateOnly,
}

impl Effects {
    pub(crate) fn of(provider: &dyn Provider) -> Self {
        if provider.has_effects() {
            Self::External
        } else {
            Self::StateOnly
        }
    }
}

/// Applies each change to the in-memory state and the journal, in an order that is safe against crashes.
pub(crate) struct StateWriter<'a> {
    store: &'a dyn RunStore,
    host: &'a dyn HostServices,
    pub(crate) journal: JournalWriter<'a>,
    version: &'a str,
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    /// The current state. A save shares it while encoding it, so a change during that time makes a copy.
    state: Arc<State>,
    /// Whether the state has changes that no save includes.
    dirty: bool,
    /// The earliest start of the next save, in monotonic milliseconds.
    not_before: u64,
    /// Whether any save has failed. A later success does not reset it.
    failed: bool,
    /// The error of the most recent save.
    last_error: Option<Diags>,
}

impl<'a> StateWriter<'a> {
    /// Creates a writer that starts from `state`. `dirty` means that it must be saved even if no step changes it.
    pub(crate) fn new(
        store: &'a dyn RunStore,
        host: &'a dyn HostServices,
        version: &'a str,
        state: State,
        dirty: bool,
    ) -> Self {
        let inner = Inner {
            state: Arc::new(state),
            dirty,
            ..Inner::default()
        };
        Self {
            store,
            host,
            journal: JournalWriter::new(store),
            version,
            inner: Mutex::new(inner),
        }
    }

    pub(crate) fn read<T>(&self, inspect: impl FnOnce(&State) -> T) -> T {
        inspect(&self.inner.lock().state)
    }

    /// The current object of an instance, or the deposed object with the given key.
    pub(crate) fn object(
        &self,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
    ) -> Option<Arc<Object>> {
        self.read(|state| state.object(address, deposed).cloned())
    }

    /// Modifies the state without a journal record. A crash before the next save loses the modification.
    pub(crate) fn update(&self, update: impl FnOnce(&mut State)) {
        let mut inner = self.inner.lock();
        update(Arc::make_mut(&mut inner.state));
        inner.dirty = true;
    }

    /// Records the result of a provider call in the state and the journal. An `object` of `None` removes the object.
    ///
    /// Waits for the journal write only if the change had external effects.
    pub(crate) async fn record_outcome(
        &self,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        provider: &ProviderConfig,
        object: Option<Arc<Object>>,
        effects: Effects,
    ) -> Result<(), Diags> {
        let outcome = ObjectOutcome {
            address: address.clone(),
            deposed,
            provider: provider.clone(),
            object: object.clone(),
        };
        let record = match effects {
            Effects::External => Some(outcome.encode()?),
            Effects::StateOnly => None,
        };

        // Crash safety: update the state first. A save lets the store drop every durable record, so the state must
        // contain a change before its record can become durable.
        self.update(|state| state.set(address, deposed, provider, object));
        match record {
            Some(record) => self.journal.write_record(record).await,
            None => self.journal.enqueue_without_effects(outcome),
        }
        Ok(())
    }

    /// Replaces a current object just before a provider call. The intent of that call makes the record durable.
    ///
    /// This causes no save, because the result of the call replaces the object again.
    pub(crate) fn record_before_call(
        &self,
        address: &ResourceInstance,
        provider: &ProviderConfig,
        object: Arc<Object>,
    ) -> Result<(), Diags> {
        let outcome = ObjectOutcome {
            address: address.clone(),
            deposed: None,
            provider: provider.clone(),
            object: Some(object),
        };
        let record = outcome.encode()?;

        // Crash safety: update the state first, as in `record_outcome`.
        Arc::make_mut(&mut self.inner.lock().state).set(address, None, provider, outcome.object);
        self.journal.enqueue(record);
        Ok(())
    }

    /// Deposes an object or restores it. A single record covers the move, so a crash neither duplicates nor loses the
    /// object.
    pub(crate) async fn relocate(
        &self,
        address: &ResourceInstance,
        from: Option<DeposedKey>,
        to: Option<DeposedKey>,
        provider: &ProviderConfig,
        effects: Effects,
    ) -> Result<(), Diags> {
        let Some(object) = self.object(address, from) else {
            return Ok(());
        };
        let object = ashlar_state::encode_journal_object(address, from, provider, &object)?;
        self.update(|state| state.relocate(address, from, to));

        let moved = DeposedKeyChange {
            address: address.clone(),
            from,
            to,
            object,
        };
        if effects == Effects::External {
            self.journal.write_record(Record::Moved(moved)).await;
        } else {
            self.journal.enqueue(Record::Moved(moved));
        }
        Ok(())
    }

    /// Whether any journal write or save has failed, in which case no new change may start.
    pub(crate) fn has_failed(&self) -> bool {
        self.journal.failure().is_some() || self.inner.lock().failed
    }

    /// Milliseconds until a save is due; `None` if nothing changed since the last one.
    pub(crate) fn due_in(&self) -> Option<u64> {
        let inner = self.inner.lock();
        inner
            .dirty
            .then(|| inner.not_before.saturating_sub(self.host.monotonic_ms()))
    }

    /// Saves the current state. Afterwards, each record that was queued is in the saved state or in the journal, unless
    /// the journal cannot be written either.
    pub(crate) async fn save(&self) {
        // Queued records are normally written before the save. If they are all outcomes without external effects, the
        // save makes them unnecessary, so they are held back. `replaced` is then the sequence number of the last one.
        let replaced = self.journal.replaceable_by_save();
        if replaced.is_none() {
            self.journal.flush().await;
        }

        let started = self.host.monotonic_ms();
        // Crash safety: the store may drop the first `covered` records once the state is saved. The records are counted
        // before `start_save` takes its snapshot, so that the snapshot contains all of their changes.
        let covered = self.journal.durable_count();
        let encoder = self.start_save();
        let result = self.store.save_streamed(encoder, covered).await;
        let is_saved = result.is_ok();
        self.finish_save(result, started);

        if is_saved && let Some(sequence) = replaced {
            self.journal.discard_saved(sequence);
        }

        // After a successful save, retry the outcomes that could not be written. Otherwise, the journal would show that
        // their changes started but not how they ended, and recovery would report them as uncertain.
        //
        // After a failed save, write the records that were held back above.
        if is_saved || replaced.is_some() {
            self.journal.flush().await;
        }
    }

    /// Increments the serial, and returns an encoder of the state as it is now.
    fn start_save(&self) -> StateEncoder {
        let mut inner = self.inner.lock();
        inner.dirty = false;
        Arc::make_mut(&mut inner.state).serial += 1;

        let state = inner.state.clone();
        let version = self.version.to_owned();
        Box::new(move |sink| ashlar_state::write_streamed(&state, &version, sink))
    }

    /// Records the result of a save, and schedules the next one.
    fn finish_save(&self, result: Result<(), Diags>, started: u64) {
        let ended = self.host.monotonic_ms();
        let pause = match &result {
            Ok(()) => ended.saturating_sub(started) * PAUSE_FACTOR,
            Err(_) => MAX_SAVE_DELAY_MS,
        };

        let mut inner = self.inner.lock();
        inner.not_before = ended + pause.min(MAX_SAVE_DELAY_MS);
        inner.dirty |= result.is_err();
        inner.failed |= result.is_err();
        inner.last_error = result.err();
    }

    /// Saves the remaining changes. Returns the state, where it was stored, and any storage diagnostics.
    pub(crate) async fn finish(self) -> (State, Persistence, Diags) {
        if self.due_in().is_some() {
            self.save().await;
        } else {
            self.journal.flush().await;
        }

        let journal_error = self.journal.failure();
        let is_journal_incomplete = self.journal.has_queued_records();
        let inner = self.inner.into_inner();
        let persistence = match (&inner.last_error, is_journal_incomplete) {
            (None, _) => Persistence::State,
            (Some(_), false) => Persistence::Journal,
            (Some(_), true) => Persistence::Nowhere,
        };
        let diags = match (inner.last_error, journal_error) {
            (Some(last_error), _) => last_error,
            (None, Some(cause)) => delayed_save_warning(&cause),
            (None, None) if inner.failed => delayed_save_warning(&Diags::new()),
            (None, None) => Diags::new(),
        };
        (Arc::unwrap_or_clone(inner.state), persistence, diags)
    }
}

/// The warning for an apply that halted because a write failed, although the final save succeeded.
fn delayed_save_warning(cause: &Diags) -> Diags {
    let reason = cause.iter().next().map(|diag| format!(" {}", diag.detail));
    let reason = reason.unwrap_or_default();
    let detail = format!(
        "Ashlar stopped starting new changes because state storage was temporarily unavailable. All \
         completed changes have now been saved.{reason}"
    );
    Diag::warning("Saving the state was delayed", detail).into()
}

#[cfg(test)]
mod tests {
    use ashlar_state::Status;
    use futures::executor::block_on;

    use super::*;
    use crate::tests::fake::FakeStore;

    fn object(id: &str) -> Arc<Object> {
        Arc::new(Object {
            schema_version: 0,
            attributes: format!("{{\"id\":\"{id}\"}}").into_bytes().into(),
            sensitive: Vec::new(),
            private: Arc::default(),
            status: Status::Ready,
            dependencies: Arc::default(),
            create_before_destroy: false,
            skip_destroy: false,
            is_flat: false,
            identity: None,
        })
    }

    fn state_writer(store: &FakeStore) -> StateWriter<'_> {
        let state = State {
            lineage: "l".to_owned(),
            ..State::default()
        };
        StateWriter::new(store, store, "1.15.5", state, false)
    }

    async fn record_create(state_writer: &StateWriter<'_>, address: &str) {
        let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
        state_writer
            .record_outcome(
                &address.parse().unwrap(),
                None,
                &provider,
                Some(object(address)),
                Effects::External,
            )
            .await
            .unwrap();
    }

    #[test]
    fn queued_record_is_written_before_later_ones() {
        let store = FakeStore::default();
        let state_writer = state_writer(&store);
        let provider = "provider[\"terraform.io/builtin/terraform\"]".parse().unwrap();
        block_on(async {
            state_writer
                .record_outcome(
                    &"t.a".parse().unwrap(),
                    None,
                    &provider,
                    Some(object("a")),
                    Effects::StateOnly,
                )
                .await
                .unwrap();
            assert_eq!(store.journal_summary(), "", "the record is only queued");
            record_create(&state_writer, "t.b").await;
            assert_eq!(store.journal_summary(), "t.a t.b");
        });
    }

    #[test]
    fn an_outcome_without_effects_is_journaled_only_if_the_save_fails() {
        for (fails, saved, journal, expected) in [
            (false, "1 t.a", "", Persistence::State),
            (true, "", "t.a", Persistence::Journal),
        ] {
            let store = FakeStore::default();
            let state_writer = state_writer(&store);
            let provider = "provider[\"terraform.io/builtin/terraform\"]".parse().unwrap();
            block_on(async {
                state_writer
                    .record_outcome(
                        &"t.a".parse().unwrap(),
                        None,
                        &provider,
                        Some(object("a")),
                        Effects::StateOnly,
                    )
                    .await
                    .unwrap();
                store.fail(usize::from(fails));
                assert_eq!(state_writer.finish().await.1, expected);
            });
            assert_eq!((&*store.saved(), &*store.journal_summary()), (saved, journal));
        }
    }

    #[test]
    fn failed_save_is_retried_after_a_delay() {
        let store = FakeStore::default();
        let state_writer = state_writer(&store);
        block_on(async {
            record_create(&state_writer, "t.a").await;
            assert_eq!(state_writer.due_in(), Some(0));
            store.fail(1);
            state_writer.save().await;
            assert!(state_writer.has_failed());
            assert_eq!(state_writer.due_in(), Some(MAX_SAVE_DELAY_MS));
            store.sleep(MAX_SAVE_DELAY_MS);
            assert_eq!(state_writer.due_in(), Some(0));
            state_writer.save().await;
            assert_eq!((state_writer.due_in(), store.saved()), (None, "2 t.a".to_owned()));
            // The apply stays halted even though the retry succeeded.
            assert!(state_writer.has_failed());
            let (_, persistence, diags) = state_writer.finish().await;
            assert_eq!(persistence, Persistence::State);
            assert!(!diags.has_errors() && diags.len() == 1, "{diags}");
        });
    }

    #[test]
    fn final_save_includes_results_after_a_failure() {
        let store = FakeStore::default();
        let state_writer = state_writer(&store);
        block_on(async {
            store.fail(4);
            record_create(&state_writer, "t.a").await;
            state_writer.save().await;
            record_create(&state_writer, "t.b").await;
            let (state, persistence, diags) = state_writer.finish().await;
            assert_eq!(persistence, Persistence::State);
            assert_eq!(state.objects().count(), 2);
            assert!(!diags.has_errors(), "{diags}");
        });
        assert_eq!(
            (store.saved(), store.journal_summary()),
            ("2 t.a t.b".to_owned(), "t.a t.b".to_owned())
        );
    }

    #[test]
    fn failed_final_save_is_an_error() {
        for (journal_works, expected) in [(true, Persistence::Journal), (false, Persistence::Nowhere)] {
            let store = FakeStore::default();
            let state_writer = state_writer(&store);
            block_on(async {
                if !journal_works {
                    store.fail(usize::MAX);
                }
                record_create(&state_writer, "t.a").await;
                store.fail(usize::MAX);
                let (_, persistence, diags) = state_writer.finish().await;
                assert!(diags.has_errors());
                assert_eq!(persistence, expected);
            });
        }
    }

    #[test]
    fn deposing_an_object_writes_one_record() {
        let store = FakeStore::default();
        let state_writer = state_writer(&store);
        let (address, provider) = (
            "t.a".parse().unwrap(),
            "provider[\"h.example/n/t\"]".parse().unwrap(),
        );
        let key = Some(DeposedKey(7));
        block_on(async {
            record_create(&state_writer, "t.a").await;
            state_writer
                .relocate(&address, None, key, &provider, Effects::External)
                .await
                .unwrap();
            assert!(state_writer.read(
                |state| state.object(&address, key).is_some() && state.object(&address, None).is_none()
            ));
            state_writer
                .relocate(&address, key, None, &provider, Effects::External)
                .await
                .unwrap();
            assert!(state_writer.read(|state| state.object(&address, None).is_some()));
        });
        assert_eq!(
            store.journal_summary(),
            "t.a t.a:current->00000007 t.a:00000007->current"
        );
    }
}
