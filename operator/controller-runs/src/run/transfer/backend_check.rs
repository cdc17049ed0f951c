//! Notices a state that another tool has written to the module's backend since the *cut-over*, which copied the state
//! from that backend into the Workspace's Secret.
//!
//! The serials of the two states advance independently, so versions are compared by the hash of their content. The
//! [`Ledger`] lists the versions that Ashlar has copied, written or accepted. If a plan finds another writer's version,
//! the plan needs approval, and its digest covers that version. An approval therefore accepts only the version that the
//! plan reported.

use ashlar_addr::Mode;
use ashlar_api::{HCP_CUTOVER_ADVICE, Reason};
use ashlar_controller_model::{
    run::{
        request::{Configuration, Inputs, PlanParams},
        result::RunError,
    },
    states::state::is_absent,
};
use ashlar_diag::{Diag, Diags};
use ashlar_state::{State, encryption_error, portable_state, same_content};
use ashlar_store::{
    Recovered,
    kube::{KubeStore, Slot, peek_replica_record},
};

use super::{
    access::{Access, CHECK_TIMEOUT, bounded},
    ledger::{Ledger, Version},
};
use crate::run::{
    backend::ExternalState,
    context::session::{RunSession, require_inputs},
};

const UNCHECKED: &str = "The backend cannot be checked for other writers";

/// How the state in the backend relates to the Workspace's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Relation {
    /// The ledger has this version.
    Known,
    /// It has the content of the Workspace's state, as after `ashlar state push`.
    Equal,
    /// It has the lineage of the Workspace's state and a lower serial, and no version of the backend is on record. It is
    /// presumed to be the version that was copied.
    Presumed,
    /// Another tool wrote it. `is_later` is set if it has the lineage of the Workspace's state, and at least its serial.
    Changed {
        serial: u64,
        is_later: bool,
    },
    Empty,
    Undecodable,
}

/// The result of comparing the backend with the Workspace's state. The default value means that it was not compared.
#[derive(Default)]
pub(in crate::run) struct BackendCheck {
    found: Option<(Version, Relation)>,
    pub(in crate::run) warning: Option<Diag>,
}

/// What was read from the backend.
struct BackendContents {
    location: String,
    /// Empty if the backend has no state.
    bytes: Vec<u8>,
    /// A warning that HCP Terraform can still write the state.
    advice: Option<Diag>,
}

pub(in crate::run) fn is_needed(session: &RunSession, own: &Recovered) -> bool {
    session.settings.backend.is_some() && !is_absent(own)
}

/// Checks the backend for a plan. Another writer's version normally causes only a warning. The plan fails if the
/// Workspace is about to adopt an existing state Secret that lacks later changes in the backend.
pub(in crate::run) async fn for_plan(
    session: &RunSession,
    slot: &Slot,
    own: &Recovered,
    params: &PlanParams,
) -> Result<BackendCheck, RunError> {
    if !is_needed(session, own) {
        return Ok(BackendCheck::default());
    }

    let record = peek_replica_record(session.client(), slot).await;
    let ledger = Ledger::parse(record.map_err(RunError::with_reason(Reason::PlanFailed))?);
    let check = run(
        session,
        &own.state,
        &ledger,
        &params.configuration,
        &params.inputs,
    )
    .await;

    let is_owner = matches!(&own.owner, Some(owner) if owner.uid == session.workspace.uid);
    let is_adopting = !is_owner && session.history.applied_plan().is_none() && !params.scope.deleting;
    if is_adopting
        && let Some((
            version,
            Relation::Changed {
                serial,
                is_later: true,
            },
        )) = &check.found
    {
        let message = format!(
            "Nothing is planned, because {} has changes (serial {serial}) that the state Secret (serial {}) lacks. Stop \
             applying with Terraform. Then set spec.state.replica to {{}} and run `{}`, or copy the state with \
             `ashlar state push`. To discard those changes instead, remove spec.state.backend.",
            version.location,
            own.state.serial,
            session.workspace.command("recover", &[])
        );
        return Err(RunError::failed(Reason::BackendFailed, message));
    }
    Ok(check)
}

/// Compares the backend with `own`. A backend that cannot be read only causes a warning, because it may have been retired.
pub(in crate::run) async fn run(
    session: &RunSession,
    own: &State,
    ledger: &Ledger,
    configuration: &Configuration,
    inputs: &Inputs,
) -> BackendCheck {
    match Box::pin(read(session, configuration, inputs)).await {
        Ok(Some(contents)) => {
            let mut check = BackendCheck::of(&contents.location, &contents.bytes, own, ledger);
            check.warning = check.warning.or(contents.advice);
            check
        }
        Err(RunError::Failed { message, .. }) => BackendCheck {
            found: None,
            warning: Some(Diag::warning(UNCHECKED, message)),
        },
        Ok(None) | Err(_) => BackendCheck::default(),
    }
}

/// Reads the backend. Returns `None` if the backend is the state Secret itself, or the *replica*, to which Ashlar
/// copies the state. Both have their own checks.
async fn read(
    session: &RunSession,
    configuration: &Configuration,
    inputs: &Inputs,
) -> Result<Option<BackendContents>, RunError> {
    let inputs = require_inputs(inputs, Reason::BackendFailed)?;
    let access = Access::open(session, configuration, inputs).await?;
    let backend = access.backend()?;
    let location = backend.location();
    let has_replica = session.settings.replica.is_some() && !session.history.is_read_only;
    let is_same_location = |replica: ExternalState| replica.location() == location;
    if backend.is_own_state() || (has_replica && access.replica().is_ok_and(is_same_location)) {
        return Ok(None);
    }

    let requests = async {
        // HCP Terraform can still apply unless its workspace is locked. The lock only decides whether to warn, so a
        // failure to read it must not skip the comparison. A `PlanOnly` plan needs the warning too, because it remains
        // the current plan when the mode changes to `Manage`.
        let may_run = backend.is_hcp() && !matches!(backend.lock().await, Ok(Some(_)));
        Ok((backend.read().await?, may_run))
    };
    let found = bounded(&session.handle.stop, CHECK_TIMEOUT, location, requests).await;
    let (object, may_run) =
        found.map_err(|error| RunError::failed(Reason::BackendFailed, error.to_string()))?;

    let advice = may_run.then(|| {
        let detail = format!("No lock was found on {location}. {HCP_CUTOVER_ADVICE}");
        Diag::warning("HCP Terraform can still apply this stack", detail)
    });
    Ok(Some(BackendContents {
        location: location.to_owned(),
        bytes: object.map(|object| object.bytes).unwrap_or_default(),
        advice,
    }))
}

fn compare(version: &Version, bytes: &[u8], own: &State, ledger: &Ledger) -> Relation {
    if bytes.is_empty() {
        return Relation::Empty;
    }
    if ledger.accounts_for(version) {
        return Relation::Known;
    }
    let Ok(found) = ashlar_state::read(bytes) else {
        return Relation::Undecodable;
    };

    let has_resources = found
        .objects()
        .any(|(address, ..)| address.resource.resource.mode == Mode::Managed);
    let is_same_lineage = found.lineage == own.lineage;
    if is_same_lineage && same_content(&portable_state(&found), &portable_state(own)) {
        Relation::Equal
    } else if !has_resources {
        Relation::Empty
    } else if is_same_lineage && found.serial < own.serial && !ledger.knows_backend(version) {
        Relation::Presumed
    } else {
        Relation::Changed {
            serial: found.serial,
            is_later: is_same_lineage && found.serial >= own.serial,
        }
    }
}

impl BackendCheck {
    fn of(location: &str, bytes: &[u8], own: &State, ledger: &Ledger) -> Self {
        let version = Version::of(location, bytes);
        let relation = compare(&version, bytes, own, ledger);
        let warning = match relation {
            Relation::Changed { serial, .. } => Some(Diag::warning(
                "Another tool has written the state in the backend",
                format!("{location} has changes (serial {serial}) that the Workspace's state lacks."),
            )),
            Relation::Presumed => Some(Diag::warning(
                "The version of the backend that was copied is unknown",
                format!(
                    "{location} has a lower serial than the Workspace's state, so only later writes are detected."
                ),
            )),
            Relation::Empty if ledger.knows_backend(&version) => Some(Diag::warning(
                "The state in the backend was emptied",
                format!(
                    "{location} no longer has resources. If the backend is retired, remove spec.state.backend."
                ),
            )),
            Relation::Undecodable => {
                let detail = match encryption_error(bytes) {
                    Some(error) => format!("Failed to read {location}. {error}"),
                    None => format!("{location} does not contain a valid Terraform state."),
                };
                Some(Diag::warning(UNCHECKED, detail))
            }
            Relation::Known | Relation::Equal | Relation::Empty => None,
        };
        Self {
            found: Some((version, relation)),
            warning,
        }
    }

    /// Whether the backend has another writer's state, if that is known.
    pub(in crate::run) fn is_changed(&self) -> Option<bool> {
        let (_, relation) = self.found.as_ref()?;
        match relation {
            Relation::Changed { .. } => Some(true),
            Relation::Known | Relation::Equal | Relation::Presumed => Some(false),
            Relation::Empty | Relation::Undecodable => None,
        }
    }

    /// Whether the backend's version is harmless but not in the ledger. It must be recorded now, because it would look
    /// like another writer's once the Workspace's state changes.
    pub(in crate::run) fn is_unrecorded(&self) -> bool {
        matches!(self.found, Some((_, Relation::Equal | Relation::Presumed)))
    }

    /// The suffix for a plan's *binding*, which is a text that the plan's digest covers. The suffix identifies another
    /// writer's version, and is empty if the backend has no such version.
    pub(in crate::run) fn binding(&self, session: &RunSession) -> String {
        match &self.found {
            Some((version, Relation::Changed { .. })) => {
                format!(
                    " backend:{}",
                    session.env.keys.keyed_hash(version.hash.as_bytes())
                )
            }
            _ => String::new(),
        }
    }

    /// Whether the plan with this binding covers the other writer's version. True if there is no such version.
    pub(in crate::run) fn is_covered_by(&self, session: &RunSession, binding: Option<&str>) -> bool {
        binding.unwrap_or_default().ends_with(&self.binding(session))
    }

    /// Records the backend's version in the ledger, so that later plans no longer report it. Another writer's version is
    /// recorded only if `is_approved`.
    pub(in crate::run) async fn accept(&self, store: &KubeStore, is_approved: bool) -> Result<(), Diags> {
        let (Some((version, _)), Some(is_changed)) = (&self.found, self.is_changed()) else {
            return Ok(());
        };
        if is_changed && !is_approved {
            return Ok(());
        }

        let mut ledger = Ledger::parse(store.replica_record().await);
        if ledger.accept_backend(version) {
            store.save_replica_record(ledger.encode()).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn file(lineage: &str, serial: u64, ids: &[&str]) -> Vec<u8> {
        let resources = ids.iter().map(|id| {
            json!({
                "mode": "managed", "type": "terraform_data", "name": id,
                "provider": "provider[\"terraform.io/builtin/terraform\"]",
                "instances": [{"schema_version": 0, "attributes": {"id": id}}],
            })
        });
        let resources = Vec::from_iter(resources);
        json!({"version": 4, "terraform_version": "1.15.5", "lineage": lineage, "serial": serial, "resources": resources})
            .to_string()
            .into()
    }

    /// The result and whether it warns, for a Workspace at serial 9.
    fn check(found: &[u8], ledger: &Ledger) -> (Option<bool>, bool) {
        let own = ashlar_state::read(&file("own", 9, &["a", "b"])).unwrap();
        let check = BackendCheck::of("s3://a/b", found, &own, ledger);
        (check.is_changed(), check.warning.is_some())
    }

    #[test]
    fn every_version_but_the_copied_one_is_another_writers_whatever_its_serial() {
        let copied = file("own", 5, &["a"]);
        // An earlier release recorded only the copy.
        let mut ledger = Ledger::default();
        ledger.add(Version::of("s3://a/b", &copied));
        for (case, found, expected) in [
            ("the copy", copied, (Some(false), false)),
            (
                "a pushed state",
                file("own", 12, &["a", "b"]),
                (Some(false), false),
            ),
            ("a lower serial", file("own", 6, &["a", "c"]), (Some(true), true)),
            (
                "a higher serial",
                file("own", 10, &["a", "c"]),
                (Some(true), true),
            ),
            ("another lineage", file("other", 1, &["c"]), (Some(true), true)),
            ("an emptied state", file("own", 6, &[]), (None, true)),
            ("a deleted object", Vec::new(), (None, true)),
            ("another document", b"[]".to_vec(), (None, true)),
        ] {
            assert_eq!(check(&found, &ledger), expected, "{case}");
        }
    }

    #[test]
    fn an_accepted_version_is_known_but_may_not_be_overwritten() {
        let (pushed, applied) = (file("own", 5, &["a"]), file("own", 6, &["a", "c"]));
        let mut ledger = Ledger::default();
        assert_eq!(check(&[], &ledger), (None, false));
        assert_eq!(check(&pushed, &ledger), (Some(false), true));
        ledger.accept_backend(&Version::of("s3://a/b", &pushed));
        assert_eq!(check(&applied, &ledger), (Some(true), true));
        let version = Version::of("s3://a/b", &applied);
        ledger.accept_backend(&version);
        assert_eq!(check(&applied, &ledger), (Some(false), false));
        assert!(!ledger.contains(&version));
    }
}
