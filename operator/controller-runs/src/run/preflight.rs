//! Compares an apply's destinations with the reviewed ones, and consumes the approval only if the apply can begin.

use std::{
    collections::BTreeSet,
    sync::atomic::{AtomicBool, Ordering},
};

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::{message::join_truncated, state_record::StateRecord};
use ashlar_diag::{Diag, Diags};
use ashlar_runner::Preflight;
use ashlar_value::Value;
use async_trait::async_trait;
use parking_lot::Mutex;

use super::{bound_arguments::BoundDestinations, lock::LockedState, session::RunSession};

const MAX_LIST_BYTES: usize = 400;

pub(super) struct ApplyStart<'a> {
    pub(super) session: &'a RunSession,
    pub(super) locked: &'a LockedState,
    pub(super) digest: &'a str,
    /// The same for all retries of an apply.
    pub(super) change: String,
    pub(super) record: &'a StateRecord,
}

impl ApplyStart<'_> {
    pub(super) async fn begin(&self) -> Result<(), Diags> {
        let change = Some(self.change.clone());
        self.locked
            .begin(self.session, self.digest, change, self.record)
            .await
    }
}

pub(super) struct DestinationCheck<'a> {
    start: &'a ApplyStart<'a>,
    reviewed: &'a BoundDestinations,
    has_begun: AtomicBool,
    changed: Mutex<BTreeSet<String>>,
}

impl<'a> DestinationCheck<'a> {
    pub(super) fn new(start: &'a ApplyStart<'a>, reviewed: &'a BoundDestinations) -> Self {
        Self {
            start,
            reviewed,
            has_begun: false.into(),
            changed: Mutex::default(),
        }
    }

    pub(super) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    /// Explains which arguments stopped the apply, if any did.
    pub(super) fn refusal(&self) -> Option<String> {
        describe_changes(&self.changed.lock())
    }
}

pub(super) fn describe_changes(names: &BTreeSet<String>) -> Option<String> {
    let list = join_truncated(&Vec::from_iter(names.iter().cloned()), ", ", MAX_LIST_BYTES);
    (!names.is_empty())
        .then(|| format!("These provider settings changed after the plan was created: {list}."))
}

#[async_trait]
impl Preflight for DestinationCheck<'_> {
    fn select_arguments(
        &self,
        config: &ProviderConfig,
        planned: Option<&Value>,
        renewed: Value,
    ) -> Result<Value, Diags> {
        let config = config.to_string();
        let changed = self
            .reviewed
            .contradictions(&config, &renewed, &self.start.session.env.keys);
        if let Some(description) = describe_changes(&changed) {
            self.changed.lock().extend(changed);
            let detail = format!("{description} The provider was not used, and its changes need a new plan.");
            return Err(Diag::error("Provider settings differ from the plan", detail).into());
        }

        Ok(match planned {
            Some(planned) => self.reviewed.combine(&config, planned, renewed),
            None => renewed,
        })
    }

    async fn begin(&self) -> Result<(), Diags> {
        self.start.begin().await?;
        self.has_begun.store(true, Ordering::Relaxed);
        Ok(())
    }
}
