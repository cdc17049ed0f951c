//! Test doubles for the store, the clock and provisioners.

use std::task::Poll;

use ashlar_addr::DeposedKey;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{HostServices, ProviderDiag, ProvisionRequest, Provisioners, Record, RunStore};
use async_trait::async_trait;
use parking_lot::Mutex;

#[derive(Default)]
pub(crate) struct FakeStore {
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    failures: usize,
    journal: Vec<String>,
    saved: String,
    time: u64,
}

impl FakeStore {
    /// Makes the next `times` writes fail.
    pub(crate) fn fail(&self, times: usize) {
        self.inner.lock().failures = times;
    }

    pub(crate) fn sleep(&self, ms: u64) {
        self.inner.lock().time += ms;
    }

    /// Summarizes the journal. Intents end with `?`.
    pub(crate) fn journal_summary(&self) -> String {
        self.inner.lock().journal.join(" ")
    }

    /// The serial and the object addresses of the last saved state.
    pub(crate) fn saved(&self) -> String {
        self.inner.lock().saved.clone()
    }

    fn attempt(&self) -> Result<(), Diags> {
        let mut inner = self.inner.lock();
        if inner.failures == 0 {
            return Ok(());
        }
        inner.failures -= 1;
        Err(Diag::error("Failed to store", "The store is unavailable.").into())
    }
}

/// Provisioners that succeed without doing anything.
pub(crate) struct NoProvisioners;

#[async_trait]
impl Provisioners for NoProvisioners {
    async fn provision(&self, _: ProvisionRequest<'_>) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn stop(&self) {}
}

#[async_trait]
impl RunStore for FakeStore {
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags> {
        // Yield once, so that concurrent steps run during the write.
        let mut is_first_poll = true;
        futures::future::poll_fn(|context| {
            if std::mem::take(&mut is_first_poll) {
                context.waker().wake_by_ref();
                return Poll::Pending;
            }
            Poll::Ready(())
        })
        .await;
        self.attempt()?;
        let slot = |key: Option<DeposedKey>| key.map_or("current".to_owned(), |key| key.to_string());
        let summaries = records.iter().map(|record| match record {
            Record::Intent(intent) => format!("{}?", intent.subject),
            Record::Outcome(outcome) => outcome.subject.to_string(),
            Record::Moved(moved) => {
                format!("{}:{}->{}", moved.address, slot(moved.from), slot(moved.to))
            }
        });
        self.inner.lock().journal.extend(summaries);
        Ok(())
    }

    async fn save(&self, state: Vec<u8>, _: usize) -> Result<(), Diags> {
        self.attempt()?;
        let state = ashlar_state::read(&state)?;
        let objects = state.objects().map(|(address, ..)| format!(" {address}"));
        self.inner.lock().saved = format!("{}{}", state.serial, objects.collect::<String>());
        Ok(())
    }
}

#[async_trait]
impl HostServices for FakeStore {
    fn now(&self) -> String {
        "2026-01-02T03:04:05Z".to_owned()
    }

    fn unix_ms(&self) -> u64 {
        self.inner.lock().time
    }

    fn uuid(&self) -> String {
        "u".to_owned()
    }

    fn deposed_key(&self) -> DeposedKey {
        DeposedKey(7)
    }

    fn monotonic_ms(&self) -> u64 {
        self.inner.lock().time
    }

    async fn pause(&self, ms: u64) {
        self.sleep(ms);
    }
}
