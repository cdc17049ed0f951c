//! Checks and writes the replica of a state. Problems are reported, and never fail a run.
//!
//! The *replica* is a copy of the state in an object store, which `spec.state.replica` selects. An apply calls
//! [`Replica::check`] before it begins, and [`Replica::follow`] while it runs. Between applies, `replicate` updates the
//! replica.
//!
//! The [`Ledger`] is stored with the state. It lists the location and hash of each *version* of the replica that Ashlar
//! knows, and may therefore overwrite. A version enters the ledger before it is written, so no crash or lost response
//! can make Ashlar's own write look like another writer's. A run that has lost the state lock cannot save the ledger,
//! so it cannot start a write.

use std::{sync::OnceLock, time::Duration};

use ashlar_api::ReplicaPhase;
use ashlar_config::Encryption;
use ashlar_controller_model::{
    reporting::message::{format_errors, truncate},
    settings::inputs::RunInputs,
    sources::bundle::Bundle,
    states::{replica::ReplicaReport, state::api_int},
};
use ashlar_diag::Diags;
use ashlar_port::StopFlag;
use ashlar_runner::{WriteOutcome, until_stopped, with_evaluation_limits};
use ashlar_state::{State, portable_file};
use ashlar_store::kube::{KubeStore, peek, peek_replica_record};
use ashlar_value::Dialect;
use tokio::{
    sync::Notify,
    time::{Instant, sleep},
};

use super::{
    access::{CHECK_TIMEOUT, TRANSFER_TIMEOUT, bounded},
    ledger::{Ledger, Version, loss},
};
use crate::run::{
    backend::{BackendError, ExternalObject, ExternalState},
    context::session::RunSession,
    inputs::credentials::Credentials,
};

/// Cloud Storage accepts one write per second to an object.
const MIN_PAUSE: Duration = Duration::from_secs(1);
/// The pause after a write is this multiple of the write's duration, so that replicating takes little of an apply's
/// time.
const PAUSE_FACTOR: u32 = 4;
const PAUSE_AFTER_PROBLEM: Duration = Duration::from_secs(30);
const MAX_WRITE_ATTEMPTS: usize = 3;

pub(in crate::run) struct Replica<'a> {
    session: &'a RunSession,
    external: ExternalState,
    /// Whether OpenTofu would encrypt this state.
    module_encrypts: bool,
    /// Where the replica was written before, if its location has changed.
    former_location: OnceLock<String>,
}

/// What the replica's location contains.
pub(super) struct Contents {
    pub(super) object: Option<ExternalObject>,
    /// The holder of the lock. An error is stored instead of returned, so that it does not hide a conflict in `object`.
    pub(super) lock: Result<Option<String>, BackendError>,
}

impl<'a> Replica<'a> {
    /// Returns `None` if the run has no replica to maintain.
    pub(in crate::run) fn open(
        session: &'a RunSession,
        bundle: &Bundle,
        inputs: &RunInputs,
        credentials: &'a Credentials,
    ) -> Option<Result<Self, ReplicaReport>> {
        if session.history.is_read_only {
            return None;
        }
        Self::open_to_compare(session, bundle, inputs, credentials)
    }

    /// Like [`Self::open`], but also in a read-only mode, in which the caller may use only [`Self::compare`].
    pub(super) fn open_to_compare(
        session: &'a RunSession,
        bundle: &Bundle,
        inputs: &RunInputs,
        credentials: &'a Credentials,
    ) -> Option<Result<Self, ReplicaReport>> {
        session.settings.replica.as_ref()?;

        let external = ExternalState::replica(session, bundle, inputs, credentials);
        Some(external.map_err(backend_problem).and_then(|external| {
            require_known_location(session, external.location())?;
            Ok(Self {
                session,
                external,
                module_encrypts: module_encrypts(bundle, inputs),
                former_location: OnceLock::new(),
            })
        }))
    }

    pub(super) async fn read(&self) -> Result<Contents, ReplicaReport> {
        // The lock is read first. In the other order, an apply that ends between the two requests would go unnoticed.
        let requests = async {
            let lock = self.external.lock().await;
            let object = self.external.read().await?;
            Ok(Contents { object, lock })
        };
        self.wait(CHECK_TIMEOUT, requests).await
    }

    /// Checks that the replica is unlocked, and that overwriting it would lose nothing. `own` is the Workspace's state,
    /// and the result also holds for its later versions. Returns the replica's current object, and a ledger that
    /// includes that object.
    pub(in crate::run) async fn check(
        &self,
        store: &KubeStore,
        own: &State,
    ) -> Result<(Option<ExternalObject>, Ledger), ReplicaReport> {
        let location = self.external.location();
        let mut ledger = Ledger::parse(store.replica_record().await);
        let has_operations = store.has_operations().await;
        if let Some(former) = ledger.former_replica(&Version::of(location, &[]), has_operations) {
            self.former_location.get_or_init(|| former);
        }

        let Contents { object, lock } = self.read().await?;
        if let Some(object) = &object {
            let version = Version::of(location, &object.bytes);
            let is_new = !ledger.contains(&version);
            if is_new && let Some(found) = loss(&object.bytes, own) {
                return Err(self.conflict(&found));
            }
            ledger.add(version);
            // Save the ledger now. Once the Workspace's state changes, it no longer matches this object, and only the
            // ledger shows that the object may be overwritten.
            if is_new && !own.lineage.is_empty() {
                self.save(store, &ledger).await?;
            }
        }

        self.require_unlocked(lock)?;
        Ok((object, ledger))
    }

    /// Like [`Self::check`], but needs no lock and writes nothing.
    pub(super) async fn compare(&self) -> Result<ReplicaReport, ReplicaReport> {
        let Contents { object, lock } = self.read().await?;
        if let Some(object) = object {
            let client = self.session.client();
            let unreadable = |diags| self.store_problem(&diags);
            let slot = self.session.slot().map_err(unreadable)?;
            let own = peek(client, &slot).await.map_err(unreadable)?;
            let ledger = Ledger::parse(peek_replica_record(client, &slot).await.map_err(unreadable)?);

            if !ledger.contains(&Version::of(self.external.location(), &object.bytes))
                && let Some(found) = loss(&object.bytes, &own.state)
            {
                return Err(self.conflict(&found));
            }
        }

        self.require_unlocked(lock)?;
        Ok(checked(self.problem(ReplicaPhase::Pending, String::new())))
    }

    fn require_unlocked(&self, lock: Result<Option<String>, BackendError>) -> Result<(), ReplicaReport> {
        let Some(holder) = lock.map_err(|error| self.located(backend_problem(error)))? else {
            return Ok(());
        };
        let message = format!(
            "The replica {} is locked by {holder}. Applies wait until the lock is released. If that run has ended, \
             use `terraform force-unlock`.",
            self.external.location()
        );
        Err(self.problem(ReplicaPhase::Locked, message))
    }

    /// Writes the state that was saved last, in a form that earlier Terraform releases can read.
    pub(super) async fn update(&self, store: &KubeStore) -> ReplicaReport {
        Box::pin(self.try_update(store))
            .await
            .unwrap_or_else(|problem| problem)
    }

    async fn try_update(&self, store: &KubeStore) -> Result<ReplicaReport, ReplicaReport> {
        let bytes = store
            .state_file()
            .await
            .map_err(|diags| self.store_problem(&diags))?;
        let Some(bytes) = bytes.filter(|bytes| !bytes.is_empty()) else {
            let none = State::default();
            return self.check(store, &none).await.map(|_| self.current(&none));
        };
        let own = ashlar_state::read(&bytes).map_err(|diags| self.store_problem(&diags))?;
        let bytes = portable_file(&bytes, &own).map_err(|diags| self.store_problem(&diags))?;

        let location = self.external.location();
        for _ in 0..MAX_WRITE_ATTEMPTS {
            let (found, mut ledger) = self.check(store, &own).await?;
            self.require_plaintext().map_err(checked)?;

            // Store the hash first. After a crash, the write would otherwise look like another writer's.
            ledger.add_written(Version::of(location, &bytes));
            self.save(store, &ledger).await.map_err(checked)?;

            // Equal content is written too, because an interrupted write can leave an outdated DynamoDB digest.
            let write = self.external.write(&bytes, found.as_ref());
            let outcome = self.wait(TRANSFER_TIMEOUT, write).await.map_err(checked)?;
            if matches!(outcome, WriteOutcome::Written) {
                return Ok(self.current(&own));
            }
        }

        let message = format!("{location} changed during each of {MAX_WRITE_ATTEMPTS} attempts to write it.");
        Err(self.problem(ReplicaPhase::Unreachable, message))
    }

    /// Runs `apply`, and meanwhile updates the replica whenever `saved` announces a new state. The apply never waits
    /// for an update. Returns the apply's result, and the report of the last update.
    pub(in crate::run) async fn follow<T>(
        &self,
        store: &KubeStore,
        saved: &Notify,
        apply: impl Future<Output = T>,
    ) -> (T, ReplicaReport) {
        let ended = StopFlag::new();
        let apply = async {
            let result = apply.await;
            ended.set();
            result
        };

        let updates = async {
            while until_stopped(&ended, saved.notified()).await.is_some() && !ended.is_set() {
                let start = Instant::now();
                let report = self.update(store).await;
                let pause = match report.phase {
                    ReplicaPhase::Current => MIN_PAUSE.max(start.elapsed() * PAUSE_FACTOR),
                    ReplicaPhase::Unreachable | ReplicaPhase::Pending if ended.is_set() => return report,
                    _ => {
                        // Try again after the pause, even if no further state is saved.
                        saved.notify_one();
                        PAUSE_AFTER_PROBLEM
                    }
                };
                until_stopped(&ended, sleep(pause)).await;
            }
            self.update(store).await
        };
        tokio::join!(apply, updates)
    }

    /// Fails if the state is meant to be encrypted, and the Workspace does not permit a replica in plain text.
    fn require_plaintext(&self) -> Result<(), ReplicaReport> {
        let settings = &self.session.settings;
        let encryption = match &settings.replica {
            Some(replica) if replica.allow_plaintext => return Ok(()),
            _ if settings.is_encrypted => "spec.state.encryption",
            _ if self.module_encrypts => {
                "OpenTofu's state encryption (the encryption block or TF_ENCRYPTION)"
            }
            _ => return Ok(()),
        };
        let message = format!(
            "The state is not replicated, because {encryption} would not protect the replica. To write it in plain text, set \
             spec.state.replica.allowPlaintext to true."
        );
        Err(self.problem(ReplicaPhase::Invalid, message))
    }

    async fn save(&self, store: &KubeStore, ledger: &Ledger) -> Result<(), ReplicaReport> {
        let saved = store.save_replica_record(ledger.encode()).await;
        saved.map_err(|diags| self.store_problem(&diags))
    }

    async fn wait<T>(
        &self,
        limit: Duration,
        request: impl Future<Output = Result<T, BackendError>>,
    ) -> Result<T, ReplicaReport> {
        let stop = &self.session.handle.stop;
        let result = bounded(stop, limit, self.external.location(), request).await;
        result.map_err(|error| {
            if stop.is_set() {
                self.problem(ReplicaPhase::Pending, String::new())
            } else {
                self.located(backend_problem(error))
            }
        })
    }

    pub(super) fn current(&self, state: &State) -> ReplicaReport {
        self.located(ReplicaReport {
            phase: ReplicaPhase::Current,
            version: Some((state.lineage.clone(), api_int(state.serial))),
            ..ReplicaReport::default()
        })
    }

    fn conflict(&self, found: &str) -> ReplicaReport {
        let recover = self.session.workspace.command("recover", &[]);
        let message = format!(
            "The replica {} has {found}. It is not overwritten, and applies wait. If it belongs to another stack, correct \
             spec.state.replica. To continue from it, run `{recover}`. To keep the \
             Workspace's state instead, move the object away.",
            self.external.location()
        );
        self.problem(ReplicaPhase::Conflict, message)
    }

    fn store_problem(&self, diags: &Diags) -> ReplicaReport {
        self.problem(ReplicaPhase::Unreachable, format_errors(diags))
    }

    fn problem(&self, phase: ReplicaPhase, message: String) -> ReplicaReport {
        self.located(ReplicaReport::problem(phase, message))
    }

    /// Adds the replica's current and former location to a report.
    fn located(&self, report: ReplicaReport) -> ReplicaReport {
        ReplicaReport {
            location: self.external.location().to_owned(),
            former_location: self.former_location.get().cloned(),
            ..report
        }
    }
}

/// Marks a report that follows a check without a conflict.
fn checked(report: ReplicaReport) -> ReplicaReport {
    ReplicaReport {
        is_checked: true,
        ..report
    }
}

fn module_encrypts(bundle: &Bundle, inputs: &RunInputs) -> bool {
    let variable = inputs
        .env
        .iter()
        .find(|variable| variable.name == Encryption::VARIABLE);
    let text = variable.map_or("", |variable| &variable.value);
    let files = bundle.root_files(Dialect::OpenTofu);
    with_evaluation_limits(|| Encryption::read(&files, text).state.is_encrypted())
}

/// Fails if the replica has moved away from `location`, which must then be neither checked nor written.
///
/// This affects only a run that uses an earlier configuration. For such a run, `replica_location` is the current
/// location according to the Workspace's status.
fn require_known_location(session: &RunSession, location: &str) -> Result<(), ReplicaReport> {
    match &session.settings.replica_location {
        Some(known) if *known != truncate(location) => Err(ReplicaReport::problem(
            ReplicaPhase::Invalid,
            format!(
                "{known} is not updated, because the Workspace's inputs are unavailable and the last applied configuration \
                 names {location}. Restore the inputs."
            ),
        )),
        _ => Ok(()),
    }
}

fn backend_problem(error: BackendError) -> ReplicaReport {
    match error {
        BackendError::Invalid(message) => ReplicaReport::problem(ReplicaPhase::Invalid, message),
        BackendError::Unavailable(message) => ReplicaReport::problem(ReplicaPhase::Unreachable, message),
    }
}
