//! A state that a command holds the lock of: a folder's, or one in a cluster.

use std::time::Duration;

use anyhow::Context;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_port::{RunStore, StopFlag};
use ashlar_state::{State, same_content};
use ashlar_store::{
    LockInfo, Recovered,
    file::{FileStore, StateFile},
    kube::{Asked, KubeStore, Lock, Slot, acquire_by_hand, owner_of, peek, request_client},
};

use super::{VERSION, new_lineage};
use crate::{
    args::StatePlace,
    local::{
        backend::{Note, Scope},
        workspace,
    },
    printer::Printer,
};

/// How long acquiring a lock in a cluster can take before the command says what it is waiting for.
const SLOW_LOCK: Duration = Duration::from_secs(3);

/// Where a state is.
pub(crate) enum Found {
    /// A state file, and what is to be noted once its lock is taken.
    Folder(StateFile, Note),
    /// A Secret.
    Cluster(kube::Client, Slot),
}

impl Found {
    /// Follows the arguments: of a folder it is the state of the workspace that is selected.
    pub(crate) async fn at(place: &StatePlace, printer: &Printer) -> anyhow::Result<Self> {
        if let Some((client, slot)) = Self::in_cluster(place, printer).await? {
            return Ok(Self::Cluster(client, slot));
        }
        let elsewhere = place.backends.elsewhere();
        let (_, state, note) =
            workspace::selected_to_change(&place.dir, elsewhere, Scope::AllFiles, printer)?;
        Ok(Self::Folder(state, note))
    }

    /// Returns `None` if the arguments select a local state.
    pub(super) async fn in_cluster(
        place: &StatePlace,
        printer: &Printer,
    ) -> anyhow::Result<Option<(kube::Client, Slot)>> {
        let (Some(namespace), Some(suffix)) = (&place.namespace, &place.suffix) else {
            return Ok(None);
        };
        let slot = Slot::new(namespace, &place.workspace, suffix, Default::default())
            .map_err(|diags| printer.told(&diags, &Sources::new()))?;
        let config = kube::Config::infer()
            .await
            .context("Failed to load a kubeconfig or in-cluster configuration (check KUBECONFIG)")?;
        Ok(Some((request_client(config)?, slot)))
    }
}

impl std::fmt::Display for Found {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Folder(file, _) => write!(f, "{}", file.path().display()),
            Self::Cluster(_, slot) => write!(f, "Secret {}/{}", slot.namespace(), slot.secret()),
        }
    }
}

/// Held until it is closed.
pub(crate) enum Held {
    Folder(FileStore),
    Cluster(Box<KubeStore>, Lock),
}

impl Held {
    /// Takes the lock for an operation and reads the state. A lock that someone else holds is not waited for.
    pub(crate) async fn open(
        found: Found,
        operation: &str,
        printer: &Printer,
    ) -> anyhow::Result<(Self, Recovered)> {
        let opened = match found {
            Found::Folder(folder, note) => match FileStore::open(folder, operation).await {
                Ok((store, recovered)) => {
                    note.keep()?;
                    Ok((Self::Folder(store), recovered))
                }
                Err(diags) => Err(diags),
            },
            Found::Cluster(client, slot) => open_in_cluster(&client, &slot, operation, *printer).await,
        };
        let (held, recovered) = opened.map_err(|diags| printer.told(&diags, &Sources::new()))?;
        printer.diags(&recovered.warnings, &Sources::new());
        Ok((held, recovered))
    }

    fn store(&self) -> &dyn RunStore {
        match self {
            Self::Folder(store) => store,
            Self::Cluster(store, _) => &**store,
        }
    }

    /// Saves a state that followed from `before`, as the next one of its line; what says the same is not saved.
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
        if let Self::Folder(store) = self {
            store.keep_backup().await?;
        }
        self.store().save(ashlar_state::write(state, VERSION)?, 0).await
    }

    /// Gives the lock back.
    pub(crate) async fn close(self) -> Result<(), Diags> {
        match self {
            Self::Folder(store) => {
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

/// Lets the command release its lock after an interrupt, which sets the returned flag. A second interrupt exits immediately: a
/// save is atomic, and the lock expires.
pub(crate) fn defer_interrupt(printer: Printer) -> StopFlag {
    let stop = StopFlag::new();
    let flag = stop.clone();
    tokio::spawn(async move {
        if tokio::signal::ctrl_c().await.is_err() {
            return;
        }
        flag.set();
        printer.note(
            "Interrupted: the command will exit after it releases the state lock. Interrupt it again to exit \
             now and let the lock expire.",
        );
        if tokio::signal::ctrl_c().await.is_ok() {
            std::process::exit(130);
        }
    });
    stop
}

/// Reads a state without its lock, for a question that nobody should be kept waiting by.
pub(crate) async fn glance(place: &StatePlace, printer: &Printer) -> anyhow::Result<State> {
    let peeked = match Found::at(place, printer).await? {
        Found::Folder(folder, _) => FileStore::peek(folder).await,
        Found::Cluster(client, slot) => peek(&client, &slot).await,
    };
    let recovered = peeked.map_err(|diags| printer.told(&diags, &Sources::new()))?;
    Ok(recovered.state)
}

async fn open_in_cluster(
    client: &kube::Client,
    slot: &Slot,
    operation: &str,
    printer: Printer,
) -> Result<(Held, Recovered), Diags> {
    let notice = tokio::spawn(async move {
        tokio::time::sleep(SLOW_LOCK).await;
        printer.note("Waiting for the state lock. Taking over an expired lock takes 20 seconds.");
    });
    let info = LockInfo::here(operation).expiring();
    let asked = acquire_by_hand(client, slot, info, defer_interrupt(printer)).await;
    notice.abort();
    let lock = match asked? {
        Asked::Held(lock) => lock,
        Asked::Busy(holder) => {
            // No Workspace may own the state. The lock is the error to report, even if the owner cannot be read.
            let detail = match owner_of(client, slot).await {
                Ok(Some(owner)) => holder.describe_for(slot.namespace(), &owner.name),
                Ok(None) | Err(_) => holder.describe_state(slot),
            };
            return Err(Diag::error("Error acquiring the state lock", detail).into());
        }
    };
    match KubeStore::open(client, &lock, None).await {
        Ok((store, recovered)) => Ok((Held::Cluster(Box::new(store), lock), recovered)),
        Err(diags) => {
            let released = lock.release().await;
            Err(released.err().into_iter().fold(diags, |mut all, more| {
                all.extend(more);
                all
            }))
        }
    }
}

/// Changes a state under its lock, and saves what came of it.
pub(crate) async fn change<T>(
    place: &StatePlace,
    operation: &str,
    printer: &Printer,
    edit: impl FnOnce(&mut State) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let (held, recovered) = Held::open(Found::at(place, printer).await?, operation, printer).await?;
    let mut state = recovered.state.clone();
    let told = |diags: Diags| printer.told(&diags, &Sources::new());
    let done = match edit(&mut state) {
        Ok(done) => held
            .save(&recovered.state, state)
            .await
            .map(|()| done)
            .map_err(told),
        Err(error) => Err(error),
    };
    held.close().await.map_err(told)?;
    done
}
