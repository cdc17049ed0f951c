//! Reads, locks and saves a state in a local file or in a cluster.
//!
//! The commands that inspect or edit a state without planning use this module, such as `state mv` and `taint`. Commands
//! that plan a directory lock its state through `local::session` instead. A `Slot` names the Secret and the Lease of
//! one state in a cluster.

use std::{path::Path, time::Duration};

use anyhow::{Context, bail};
use ashlar_command::interrupts::defer_interrupt;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_port::RunStore;
use ashlar_state::{State, same_content};
use ashlar_store::{
    LockInfo, PulledState, Recovered,
    file::{FileStore, StateFile},
    kube::{KubeStore, Lock, LockAttempt, Slot, acquire_for_cli, owner_of, request_client},
};
use ashlar_value::Dialect;

use crate::{
    args::StateArgs,
    local::{
        backend::{BackendRecord, Scope},
        encryption::{self, Writes},
        workspace,
    },
    ui::Printer,
};

/// How long acquiring a lock in a cluster can take before the command says what it is waiting for.
const SLOW_LOCK: Duration = Duration::from_secs(3);

pub(crate) enum StateLocation {
    File(StateFile, BackendRecord),
    Cluster(kube::Client, Slot),
}

impl StateLocation {
    /// Locates the state that the arguments select. For a directory, this is the state of the selected workspace.
    pub(crate) async fn resolve(selector: &StateArgs, printer: &Printer) -> anyhow::Result<Self> {
        if let Some((client, slot)) = Self::in_cluster(selector, printer).await? {
            return Ok(Self::Cluster(client, slot));
        }
        let selected = workspace::selected(&selector.dir, selector.backend_args, Scope::AllFiles, printer)?;
        Ok(Self::File(selected.state, selected.record))
    }

    /// Like [`Self::resolve`], for a command that writes the state. Ashlar cannot encrypt a file as OpenTofu does, so
    /// this fails if the configuration enforces that encryption. The setting does not apply to a state in a Secret.
    pub(crate) async fn resolve_writable(selector: &StateArgs, printer: &Printer) -> anyhow::Result<Self> {
        let location = Self::resolve(selector, printer).await?;
        if matches!(location, Self::File(..)) {
            encryption::check(&selector.dir, Writes::State, printer)?;
        }
        Ok(location)
    }

    /// Returns the client and the location of a state in a cluster, or `None` if the arguments select a local state.
    pub(crate) async fn in_cluster(
        selector: &StateArgs,
        printer: &Printer,
    ) -> anyhow::Result<Option<(kube::Client, Slot)>> {
        let (Some(namespace), Some(suffix)) = (&selector.namespace, &selector.suffix) else {
            return Ok(None);
        };

        let slot = Slot::new(namespace, &selector.workspace, suffix, Default::default())
            .map_err(printer.reporter())?;
        let config = kube::Config::infer()
            .await
            .context("Failed to load a kubeconfig or in-cluster configuration (check KUBECONFIG)")?;
        Ok(Some((request_client(config)?, slot)))
    }
}

impl std::fmt::Display for StateLocation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::File(file, _) => write!(f, "{}", file.path().display()),
            Self::Cluster(_, slot) => write!(f, "Secret {}/{}", slot.namespace(), slot.secret()),
        }
    }
}

/// A state that stays locked until [`Self::close`].
pub(crate) enum LockedState {
    File(FileStore),
    Cluster(Box<KubeStore>, Lock),
}

impl LockedState {
    /// Locks and reads the state. Fails without waiting if another process holds the lock.
    pub(crate) async fn open(
        store: StateLocation,
        operation: &str,
        printer: &Printer,
    ) -> anyhow::Result<(Self, Recovered)> {
        let report = printer.reporter();
        let (locked, recovered) = match store {
            StateLocation::File(file, record) => {
                let (store, recovered) = FileStore::open(file, operation).await.map_err(report)?;
                record.save()?;
                (Self::File(store), recovered)
            }
            StateLocation::Cluster(client, slot) => open_in_cluster(&client, &slot, operation, *printer)
                .await
                .map_err(report)?,
        };
        printer.diags(&recovered.warnings, &Sources::new());
        Ok((locked, recovered))
    }

    /// Saves `after` with the next serial, unless its content equals `before`.
    pub(crate) async fn save(&self, before: &State, mut after: State) -> Result<(), Diags> {
        if same_content(before, &after) {
            return Ok(());
        }
        if after.lineage.is_empty() {
            after.lineage = new_lineage();
        }
        after.serial = before.serial + 1;

        self.save_as_is(&after).await
    }

    /// Saves a state with its own lineage and serial.
    pub(crate) async fn save_as_is(&self, state: &State) -> Result<(), Diags> {
        let store: &dyn RunStore = match self {
            Self::File(store) => {
                store.use_timestamped_backup().await?;
                store
            }
            Self::Cluster(store, _) => &**store,
        };
        store
            .save(ashlar_state::write(state, TERRAFORM_VERSION)?, 0)
            .await
    }

    /// Releases the lock.
    pub(crate) async fn close(self) -> Result<(), Diags> {
        match self {
            Self::File(store) => {
                drop(store);
                Ok(())
            }
            Self::Cluster(store, lock) => {
                let closed = store.close().await;
                closed.and(lock.release().await)
            }
        }
    }
}

/// Reads a state without locking it.
pub(crate) async fn peek(selector: &StateArgs, printer: &Printer) -> anyhow::Result<State> {
    let peeked = match StateLocation::resolve(selector, printer).await? {
        StateLocation::File(file, _) => FileStore::peek(file).await,
        StateLocation::Cluster(client, slot) => ashlar_store::kube::peek(&client, &slot).await,
    };
    let recovered = peeked.map_err(printer.reporter())?;
    Ok(recovered.state)
}

async fn open_in_cluster(
    client: &kube::Client,
    slot: &Slot,
    operation: &str,
    printer: Printer,
) -> Result<(LockedState, Recovered), Diags> {
    let notice = tokio::spawn(async move {
        tokio::time::sleep(SLOW_LOCK).await;
        printer.note("Waiting for the state lock. Taking over an expired lock takes 20 seconds.");
    });

    let info = LockInfo::here(operation).expiring();
    let attempt = acquire_for_cli(client, slot, info, defer_interrupt(printer.notes())).await;
    notice.abort();

    let lock = match attempt? {
        LockAttempt::Held(lock) => lock,
        LockAttempt::Busy(holder) => {
            // The message names the Workspace that owns the state, if there is one. A failure to read the owner is
            // ignored, because the held lock is the error to report.
            let detail = match owner_of(client, slot).await {
                Ok(Some(owner)) => holder.describe_for(slot.namespace(), &owner.name),
                Ok(None) | Err(_) => holder.describe_state(slot),
            };
            return Err(Diag::error("Error acquiring the state lock", detail).into());
        }
    };

    match KubeStore::open(client, &lock, None).await {
        Ok((store, recovered)) => Ok((LockedState::Cluster(Box::new(store), lock), recovered)),
        Err(mut diags) => {
            diags.take(lock.release().await);
            Err(diags)
        }
    }
}

/// Locks a state, edits it, and saves it if the edit succeeds.
pub(crate) async fn update<T>(
    selector: &StateArgs,
    operation: &str,
    printer: &Printer,
    edit: impl FnOnce(&mut State) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let location = StateLocation::resolve_writable(selector, printer).await?;
    let (locked, recovered) = LockedState::open(location, operation, printer).await?;

    let mut state = recovered.state.clone();
    let report = printer.reporter();
    let result = match edit(&mut state) {
        Ok(result) => locked
            .save(&recovered.state, state)
            .await
            .map(|()| result)
            .map_err(report),
        Err(error) => Err(error),
    };

    locked.close().await.map_err(report)?;
    result
}

pub(crate) fn read_file(path: &Path, printer: &Printer) -> anyhow::Result<State> {
    let bytes =
        std::fs::read(path).with_context(|| format!("Failed to read state file {}", path.display()))?;
    ashlar_state::read(&bytes).map_err(printer.reporter())
}

/// The Terraform version that is recorded in edited states.
pub(crate) const TERRAFORM_VERSION: &str = Dialect::Terraform.version();

pub(crate) fn new_lineage() -> String {
    use ashlar_port::HostServices as _;
    ashlar_runner::SystemHost::default().uuid()
}

/// Reads a state without locking it, including the changes in its journal. Fails if there is no state.
pub(crate) async fn pull(selector: &StateArgs, printer: &Printer) -> anyhow::Result<PulledState> {
    let store = StateLocation::resolve(selector, printer).await?;
    let location = store.to_string();
    let pulled = match store {
        StateLocation::File(file, _) => FileStore::pull(file).await,
        StateLocation::Cluster(client, slot) => ashlar_store::kube::pull(&client, &slot).await,
    };

    let pulled = pulled.map_err(printer.reporter())?;
    printer.diags(&pulled.recovered.warnings, &Sources::new());

    if pulled.bytes.as_ref().is_none_or(Vec::is_empty) {
        let options = match selector.namespace {
            Some(_) => "--namespace, --suffix and the Terraform workspace",
            None => "--dir and the selected workspace",
        };
        bail!("No state found in {location}. Check {options}.");
    }
    Ok(pulled)
}
