//! Writes journal records in order, and batches those of concurrent steps (group commit).
//!
//! The *journal* is a write-ahead log of the changes since the last save of the state. An *intent* is the record that is
//! written before a provider is called, and an *outcome* the one that is written afterwards.
//!
//! Each step queues its record, and the step that acquires the write lock writes the whole queue. After a failed write,
//! all intents are rejected, so no new change starts. Records of completed changes stay queued and are retried.
//!
//! A change *without external effects*, such as one of the built-in provider, affects only the state, so a crash can
//! lose it without harm. No step waits for its outcome to be written. The outcome is encoded only when a batch includes
//! it, and is discarded if a saved state includes it first.

use std::sync::Arc;

use ashlar_addr::{DeposedKey, ProviderConfig, ResourceInstance};
use ashlar_diag::Diags;
use ashlar_port::{Intent, Outcome, Record, RunStore, Subject};
use ashlar_state::{Object, encode_journal_object};
use parking_lot::Mutex;

/// Queues journal records and writes them to the store.
pub(crate) struct JournalWriter<'a> {
    store: &'a dyn RunStore,
    queue: Mutex<Queue>,
    /// Held during a write, so that only one runs at a time.
    write_lock: async_lock::Mutex<()>,
}

/// An outcome that is not encoded yet. It shares its object with the state.
pub(crate) struct ObjectOutcome {
    pub(crate) address: ResourceInstance,
    pub(crate) deposed: Option<DeposedKey>,
    pub(crate) provider: ProviderConfig,
    pub(crate) object: Option<Arc<Object>>,
}

impl ObjectOutcome {
    pub(crate) fn encode(&self) -> Result<Record, Diags> {
        let encode = |object| encode_journal_object(&self.address, self.deposed, &self.provider, object);
        Ok(Record::Outcome(Outcome {
            subject: Subject::Object(self.address.clone(), self.deposed),
            object: self.object.as_deref().map(encode).transpose()?,
        }))
    }
}

enum QueuedRecord {
    Encoded(Record),
    /// The outcome of a change without external effects.
    WithoutEffects(ObjectOutcome),
}

impl QueuedRecord {
    fn encode(&self) -> Result<Record, Diags> {
        match self {
            Self::Encoded(record) => Ok(record.clone()),
            Self::WithoutEffects(outcome) => outcome.encode(),
        }
    }
}

#[derive(Default)]
struct Queue {
    /// The records that are neither written nor being written, in order.
    records: Vec<QueuedRecord>,
    /// The sequence number of the last queued record. Numbers start at 1.
    last_sequence: usize,
    /// Every record up to this sequence number is durable or was discarded.
    processed: usize,
    /// The number of records that were written successfully.
    durable_count: usize,
    failure: Option<WriteFailure>,
}

/// The first write that failed.
struct WriteFailure {
    errors: Diags,
    /// The value of [`Queue::processed`] when it failed.
    processed: usize,
}

impl<'a> JournalWriter<'a> {
    pub(crate) fn new(store: &'a dyn RunStore) -> Self {
        Self {
            store,
            queue: Mutex::default(),
            write_lock: async_lock::Mutex::new(()),
        }
    }

    /// Makes an intent and all earlier records durable. Always fails once a write has failed.
    ///
    /// Crash safety: the caller may start the change only if this returns `Ok`.
    pub(crate) async fn write_intent(&self, intent: Intent) -> Result<(), Diags> {
        if let Some(failure) = self.failure() {
            return Err(failure);
        }

        let sequence = self.enqueue(Record::Intent(intent));
        self.write_batch(sequence).await;

        let queue = self.queue.lock();
        match &queue.failure {
            // An intent that became durable before the failure remains valid.
            Some(failure) if sequence > failure.processed => Err(failure.errors.clone()),
            _ => Ok(()),
        }
    }

    /// Writes the record of a completed change. If the write fails, the record stays queued for the next one.
    pub(crate) async fn write_record(&self, record: Record) {
        let sequence = self.enqueue(record);
        self.write_batch(sequence).await;
    }

    /// Writes any queued records.
    pub(crate) async fn flush(&self) {
        let sequence = {
            let queue = self.queue.lock();
            if queue.records.is_empty() {
                return;
            }
            queue.last_sequence
        };
        self.write_batch(sequence).await;
    }

    /// Queues a record for the next write, and returns its sequence number. No later record becomes durable before it.
    pub(crate) fn enqueue(&self, record: Record) -> usize {
        self.queue.lock().push(QueuedRecord::Encoded(record))
    }

    /// Like [`Self::enqueue`], for the outcome of a change that had no external effects.
    pub(crate) fn enqueue_without_effects(&self, outcome: ObjectOutcome) {
        self.queue.lock().push(QueuedRecord::WithoutEffects(outcome));
    }

    /// Checks whether saving the state now makes the queued records unnecessary. That is the case if all unwritten
    /// records are outcomes without external effects. If so, returns the sequence number of the last record, for
    /// [`Self::discard_saved`].
    ///
    /// Crash safety: if another step writes a record during the save, its batch includes these outcomes after all.
    /// Replaying them over the saved state is harmless, because each only sets an object.
    pub(crate) fn replaceable_by_save(&self) -> Option<usize> {
        let queue = self.queue.lock();
        let has_no_effects = |record: &QueuedRecord| matches!(record, QueuedRecord::WithoutEffects(_));
        let is_replaceable = queue.is_idle() && queue.records.iter().all(has_no_effects);
        is_replaceable.then_some(queue.last_sequence)
    }

    /// After a successful save, discards the records up to the `sequence` that [`Self::replaceable_by_save`] returned.
    /// Does nothing if a write has taken them since.
    pub(crate) fn discard_saved(&self, sequence: usize) {
        let mut queue = self.queue.lock();
        if queue.is_idle() && queue.processed < sequence {
            let count = sequence - queue.processed;
            queue.records.drain(..count);
            queue.processed = sequence;
        }
    }

    /// Writes the whole queue, unless another step has already written the record with this sequence number.
    async fn write_batch(&self, sequence: usize) {
        let _guard = self.write_lock.lock().await;
        let (records, batch_end) = {
            let mut queue = self.queue.lock();
            if queue.failure.is_some() {
                queue.discard_intents();
            }
            if queue.processed >= sequence || queue.records.is_empty() {
                return;
            }
            (std::mem::take(&mut queue.records), queue.last_sequence)
        };

        let encoded: Result<Vec<Record>, Diags> = records.iter().map(QueuedRecord::encode).collect();
        let result = match encoded {
            Ok(encoded) => self.store.journal(encoded).await,
            Err(diags) => Err(diags),
        };

        let mut queue = self.queue.lock();
        match result {
            Ok(()) => {
                queue.durable_count += records.len();
                queue.processed = batch_end;
            }
            Err(errors) => {
                // Put the batch back, in front of the records that were queued during the write.
                let later = std::mem::replace(&mut queue.records, records);
                queue.records.extend(later);
                queue.discard_intents();

                let processed = queue.processed;
                queue.failure.get_or_insert(WriteFailure { errors, processed });
            }
        }
    }

    /// The number of records that were written successfully.
    pub(crate) fn durable_count(&self) -> usize {
        self.queue.lock().durable_count
    }

    pub(crate) fn has_queued_records(&self) -> bool {
        !self.queue.lock().records.is_empty()
    }

    /// The error of the first failed write.
    pub(crate) fn failure(&self) -> Option<Diags> {
        let queue = self.queue.lock();
        queue.failure.as_ref().map(|failure| failure.errors.clone())
    }
}

impl Queue {
    fn push(&mut self, record: QueuedRecord) -> usize {
        self.records.push(record);
        self.last_sequence += 1;
        self.last_sequence
    }

    /// Whether no write has failed or is in progress, so that `records` are exactly those after `processed`.
    fn is_idle(&self) -> bool {
        self.failure.is_none() && self.processed + self.records.len() == self.last_sequence
    }

    /// Drops the queued intents. Their changes will not start, so recovery must not report them as uncertain.
    fn discard_intents(&mut self) {
        self.records
            .retain(|record| !matches!(record, QueuedRecord::Encoded(Record::Intent(_))));
    }
}

#[cfg(test)]
mod tests {
    use futures::executor::block_on;

    use super::*;
    use crate::tests::fake::FakeStore;

    fn intent(address: &str) -> Intent {
        Intent {
            subject: Subject::Object(address.parse().unwrap(), None),
            action: "create".to_owned(),
        }
    }

    fn outcome(address: &str) -> Record {
        Record::Outcome(Outcome {
            subject: Subject::Object(address.parse().unwrap(), None),
            object: None,
        })
    }

    #[test]
    fn failure_rejects_intents_and_retries_outcomes() {
        let store = FakeStore::default();
        let journal = JournalWriter::new(&store);
        block_on(async {
            journal.write_intent(intent("t.a")).await.unwrap();
            store.fail(2);
            journal.write_record(outcome("t.a")).await;
            assert!(journal.write_intent(intent("t.b")).await.is_err());
            journal.write_record(outcome("t.c")).await;
            assert_eq!(
                (store.journal_summary(), journal.durable_count()),
                ("t.a?".to_owned(), 1)
            );
            journal.flush().await;
            assert_eq!(store.journal_summary(), "t.a? t.a t.c");
            assert_eq!(journal.durable_count(), 3);
            assert!(journal.write_intent(intent("t.d")).await.is_err());
            journal.write_record(outcome("t.e")).await;
            assert_eq!(store.journal_summary(), "t.a? t.a t.c t.e");
        });
    }

    #[test]
    fn a_save_replaces_only_outcomes_without_effects_that_no_write_has_taken() {
        let store = FakeStore::default();
        let journal = JournalWriter::new(&store);
        let enqueue = |address: &str| {
            journal.enqueue_without_effects(ObjectOutcome {
                address: address.parse().unwrap(),
                deposed: None,
                provider: "provider[\"h.example/n/t\"]".parse().unwrap(),
                object: None,
            });
            journal.replaceable_by_save()
        };
        block_on(async {
            let saved = enqueue("t.saved").unwrap();
            let overtaken = enqueue("t.a").unwrap();
            journal.discard_saved(saved);
            let during_write = async {
                assert_eq!(enqueue("t.c"), None);
                journal.discard_saved(overtaken);
            };
            futures::join!(journal.write_record(outcome("t.b")), during_write);
            journal.discard_saved(overtaken);
            journal.enqueue(outcome("t.d"));
            assert_eq!(journal.replaceable_by_save(), None);
            journal.flush().await;
            assert_eq!(
                (&*store.journal_summary(), journal.durable_count()),
                ("t.a t.b t.c t.d", 4)
            );
        });
    }

    #[test]
    fn an_intent_that_failed_is_not_written_later() {
        let store = FakeStore::default();
        let journal = JournalWriter::new(&store);
        block_on(async {
            store.fail(1);
            // The second intent is queued while the first write fails. The outcome's write must not include it.
            let (first, second, ()) = futures::join!(
                journal.write_intent(intent("t.a")),
                journal.write_intent(intent("t.b")),
                journal.write_record(outcome("t.c"))
            );
            assert!(first.is_err() && second.is_err());
            assert_eq!(store.journal_summary(), "t.c");
        });
    }
}
