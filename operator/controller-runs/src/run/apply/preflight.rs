//! Compares an apply's destinations with the reviewed ones, and consumes the approval only if the apply can begin.
//!
//! A *destination* is a provider setting that selects where changes go, such as a host, an account or a role. The apply
//! evaluates the settings again to renew their credentials.
//!
//! A *block* is a provider configuration, or a data source or ephemeral resource that supplies a provider's arguments.
//! Each block is compared with the plan before its provider is configured. The approval is consumed as late as
//! possible: after all preparation that can precede the first change. [`crate::run::stored::bound_arguments`] describes the
//! whole design.

use std::{
    collections::BTreeSet,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::states::state_record::StateRecord;
use ashlar_diag::{Diag, Diags};
use ashlar_provenance::{Block, BlockArguments};
use ashlar_runner::Preflight;
use ashlar_store::kube::Attempt;
use ashlar_value::Value;
use async_trait::async_trait;
use parking_lot::Mutex;

use crate::run::{
    context::{hooks::RunHooks, session::RunSession, storage_limit::StorageLimit},
    lock::LockedState,
    stored::bound_arguments::{BoundDestinations, list},
};

/// The write with which an apply begins, and which consumes its approval.
pub(super) struct ApplyStart<'a> {
    pub(super) session: &'a RunSession,
    pub(super) locked: &'a LockedState,
    pub(super) digest: &'a str,
    /// Identifies what is applied. It is the same for all retries of an apply; see [`LockedState::begin`].
    pub(super) attempt: Attempt,
    pub(super) record: &'a StateRecord,
}

impl ApplyStart<'_> {
    pub(super) async fn begin(&self) -> Result<(), Diags> {
        let attempt = Some(self.attempt.clone());
        self.locked
            .begin(self.session, self.digest, attempt, self.record)
            .await
    }
}

/// Stops an apply whose providers would use other destinations than the plan did, or whose Job lacks storage.
pub(super) struct DestinationCheck<'a> {
    start: &'a ApplyStart<'a>,
    reviewed: &'a BoundDestinations,
    hooks: &'a RunHooks<'a>,
    /// The values that the apply identity replaces, and its own; see `BoundDestinations::contradictions`.
    replaced: &'a [(String, String)],
    has_begun: AtomicBool,
    /// The names of the settings that differ from the plan.
    changed: Mutex<BTreeSet<String>>,
    /// Set if the apply's Job would be evicted for its use of ephemeral storage.
    storage_problem: OnceLock<String>,
}

impl<'a> DestinationCheck<'a> {
    pub(super) fn new(
        start: &'a ApplyStart<'a>,
        reviewed: &'a BoundDestinations,
        hooks: &'a RunHooks<'a>,
        replaced: &'a [(String, String)],
    ) -> Self {
        Self {
            start,
            reviewed,
            hooks,
            replaced,
            has_begun: AtomicBool::new(false),
            changed: Mutex::default(),
            storage_problem: OnceLock::new(),
        }
    }

    pub(super) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    pub(super) fn storage_problem(&self) -> Option<&String> {
        self.storage_problem.get()
    }

    /// The names of the arguments that have stopped the apply.
    pub(super) fn changed(&self) -> BTreeSet<String> {
        self.compare(BlockArguments::new())
    }

    /// Compares `blocks`, and the data sources and ephemeral resources that were read since the last call, with the
    /// plan.
    ///
    /// The result names all differences so far, including those of earlier calls. After the first difference, every
    /// call therefore reports one, and no further provider is used.
    fn compare(&self, blocks: BlockArguments) -> BTreeSet<String> {
        let keys = &self.start.session.env.keys;
        let mut changed = self.changed.lock();
        for (block, arguments) in self.hooks.take_reads().into_iter().chain(blocks) {
            changed.extend(
                self.reviewed
                    .contradictions(&block, &arguments, self.replaced, keys),
            );
        }
        changed.clone()
    }

    fn verify_storage(&self) -> Result<(), Diags> {
        let job = self.start.session.env.job.as_ref();
        let Some(problem) = job.and_then(|job| job.storage.iter().find_map(StorageLimit::problem)) else {
            return Ok(());
        };
        let problem = self.storage_problem.get_or_init(|| problem);
        Err(Diag::error("Not enough ephemeral storage", problem.clone()).into())
    }

    fn verify(&self, blocks: BlockArguments) -> Result<(), Diags> {
        let Some(description) = describe_changes(&self.compare(blocks)) else {
            return Ok(());
        };
        let detail = format!("{description} The provider was not used, and its changes need a new plan.");
        Err(Diag::error("Provider settings differ from the plan", detail).into())
    }
}

pub(super) fn describe_changes(names: &BTreeSet<String>) -> Option<String> {
    if names.is_empty() {
        return None;
    }
    Some(format!(
        "These provider settings changed after the plan was created: {}.",
        list(names)
    ))
}

#[async_trait]
impl Preflight for DestinationCheck<'_> {
    fn select_arguments(
        &self,
        config: &ProviderConfig,
        planned: Option<&Value>,
        renewed: Value,
    ) -> Result<Value, Diags> {
        let block = Block::Provider(config.clone());
        let keys = &self.start.session.env.keys;
        self.verify([(block.clone(), renewed.clone())].into())?;

        Ok(match planned {
            Some(planned) => self.reviewed.combine(&block, planned, renewed, keys),
            None => renewed,
        })
    }

    async fn begin(&self) -> Result<(), Diags> {
        self.verify(BlockArguments::new())?;
        self.verify_storage()?;
        self.start.begin().await?;
        self.has_begun.store(true, Ordering::Relaxed);
        Ok(())
    }
}
