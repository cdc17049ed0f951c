//! Writes journal records in order, and batches those of concurrent steps (group commit).
//!
//! Each step queues its record, and the step that acquires the write lock writes the whole queue. After a failed write,
//! all intents are rejected, so no new change starts. Records of completed changes stay queued and are retried.

use ashlar_diag::Diags;
use ashlar_port::{Intent, Record, RunStore};
use parking_lot::Mutex;

pub(crate) struct JournalWriter<'a> {
    store: &'a dyn RunStore,
    queue: Mutex<Queue>,
    write_lock: async_lock::Mutex<()>,
}

#[derive(Default)]
struct Queue {
    records: Vec<Record>,
    /// The sequence number of the last queued record. Numbers start at 1.
    last_sequence: usize,
    /// Every record up to this sequence number is durable or was discarded.
    processed: usize,
    durable_count: usize,
    /// The first write error, and the value of `processed` when it occurred.
    failure: Option<(Diags, usize)>,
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
            Some((diags, processed)) if sequence > *processed => Err(diags.clone()),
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
        let mut queue = self.queue.lock();
        queue.records.push(record);
        queue.last_sequence += 1;
        queue.last_sequence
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
        let result = self.store.journal(records.clone()).await;
        let mut queue = self.queue.lock();
        match result {
            Ok(()) => {
                queue.durable_count += records.len();
                queue.processed = batch_end;
            }
            Err(diags) => {
                let later = std::mem::replace(&mut queue.records, records);
                queue.records.extend(later);
                queue.discard_intents();
                let processed = queue.processed;
                queue.failure.get_or_insert((diags, processed));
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
        queue.failure.as_ref().map(|(diags, _)| diags.clone())
    }
}

impl Queue {
    /// The changes of these intents will not start. Writing the intents later would report them as uncertain.
    fn discard_intents(&mut self) {
        self.records.retain(|record| !matches!(record, Record::Intent(_)));
    }
}

#[cfg(test)]
mod tests {
    use ashlar_port::{Outcome, Subject};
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
