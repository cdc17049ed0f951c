//! Compares an apply's destinations with the reviewed ones, and consumes the approval only if the apply can begin.

use std::{
    collections::BTreeSet,
    sync::atomic::{AtomicBool, Ordering},
};

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::state_record::StateRecord;
use ashlar_diag::{Diag, Diags};
use ashlar_provenance::{Block, BlockArguments};
use ashlar_runner::Preflight;
use ashlar_value::Value;
use async_trait::async_trait;
use parking_lot::Mutex;

use super::{
    bound_arguments::{BoundDestinations, list},
    hooks::RunHooks,
    lock::LockedState,
    session::RunSession,
};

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
    hooks: &'a RunHooks<'a>,
    has_begun: AtomicBool,
    changed: Mutex<BTreeSet<String>>,
}

impl<'a> DestinationCheck<'a> {
    pub(super) fn new(
        start: &'a ApplyStart<'a>,
        reviewed: &'a BoundDestinations,
        hooks: &'a RunHooks<'a>,
    ) -> Self {
        Self {
            start,
            reviewed,
            hooks,
            has_begun: false.into(),
            changed: Mutex::default(),
        }
    }

    pub(super) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    /// Explains which arguments stopped the apply, if any did.
    pub(super) fn refusal(&self) -> Option<String> {
        self.compare(BlockArguments::new())
    }

    /// Compares `blocks` and all reads so far with the plan. After one difference, no further provider is used.
    fn compare(&self, blocks: BlockArguments) -> Option<String> {
        let (mut changed, keys) = (self.changed.lock(), &self.start.session.env.keys);
        for (block, arguments) in self.hooks.take_reads().into_iter().chain(blocks) {
            changed.extend(self.reviewed.contradictions(&block, &arguments, keys));
        }
        describe_changes(&changed)
    }

    fn verify(&self, blocks: BlockArguments) -> Result<(), Diags> {
        self.compare(blocks).map_or(Ok(()), |description| {
            let detail = format!("{description} The provider was not used, and its changes need a new plan.");
            Err(Diag::error("Provider settings differ from the plan", detail).into())
        })
    }
}

pub(super) fn describe_changes(names: &BTreeSet<String>) -> Option<String> {
    (!names.is_empty()).then(|| {
        format!(
            "These provider settings changed after the plan was created: {}.",
            list(names)
        )
    })
}

#[async_trait]
impl Preflight for DestinationCheck<'_> {
    fn select_arguments(
        &self,
        config: &ProviderConfig,
        planned: Option<&Value>,
        renewed: Value,
    ) -> Result<Value, Diags> {
        let (block, keys) = (Block::Provider(config.clone()), &self.start.session.env.keys);
        self.verify([(block.clone(), renewed.clone())].into())?;

        Ok(match planned {
            Some(planned) => self.reviewed.combine(&block, planned, renewed, keys),
            None => renewed,
        })
    }

    async fn begin(&self) -> Result<(), Diags> {
        self.verify(BlockArguments::new())?;
        self.start.begin().await?;
        self.has_begun.store(true, Ordering::Relaxed);
        Ok(())
    }
}
