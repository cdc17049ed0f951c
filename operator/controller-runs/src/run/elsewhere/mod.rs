//! Stops a Workspace whose resources may be recorded in another state, because it would create them a second time.
//!
//! The state Secret is the state of record, but a missing or empty one does not prove that no resources exist. A
//! Workspace without resources therefore first looks for [`StateEvidence`] of another state. It looks in the cluster,
//! in its source, in its Terraform backend, and in its *replica*, the external location to which each saved state is
//! copied. A backend or replica that cannot be read stops the Workspace too; it never counts as empty.
//!
//! The reconciler looks for [`StateEvidence::Cluster`], because a run cannot list states. A run looks for the other kinds.

pub(super) mod source;

use ashlar_api::Reason;
use ashlar_config::backend_type;
use ashlar_controller_model::{
    run::{
        request::{Configuration, Inputs, RunSettings},
        result::RunError,
    },
    sources::bundle::{Bundle, engine_dialect},
    states::state::{has_managed_resources, is_absent},
};
use ashlar_plan::{Action, Change, Mode, Plan};
use ashlar_runner::with_evaluation_limits;
use ashlar_store::{Recovered, kube::Slot};

use self::source::{in_source, in_spec};
use super::{
    context::session::{RunSession, require_inputs},
    stored::stored_plan,
    transfer::access::Access,
};

/// A sign of another state.
#[derive(Clone, Copy, Debug)]
pub enum StateEvidence {
    /// A state Secret with the same name or origin, or an annotation that shows that the Workspace had a state.
    Cluster,
    /// A state file or a backend block in the root module, or `spec.state.backend.type` in place of that block.
    Source,
    /// Any state in the backend or the replica. `spec.state.ignoreExternal` does not disable this check.
    Occupied,
}

/// The condition of the Workspace's own state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OwnState {
    Absent,
    WithoutResources,
    WithResources,
}

impl StateEvidence {
    /// Whether this kind of evidence stops a Workspace.
    pub fn counts(self, settings: &RunSettings, own: OwnState, has_applied: bool) -> bool {
        let may_duplicate = settings.check_external_state && own != OwnState::WithResources;
        match self {
            Self::Cluster => may_duplicate && !has_applied,
            Self::Source => may_duplicate,
            Self::Occupied => settings.requires_vacancy() && own == OwnState::Absent,
        }
    }

    /// Like [`Self::counts`], for the Workspace of a run and its `stored` state.
    pub(super) fn counts_in(self, session: &RunSession, stored: &Recovered) -> bool {
        let own = if has_managed_resources(stored) {
            OwnState::WithResources
        } else if is_absent(stored) {
            OwnState::Absent
        } else {
            OwnState::WithoutResources
        };
        self.counts(&session.settings, own, session.history.applied_plan().is_some())
    }
}

/// Fails if the plan is at risk, and the cluster or the source has evidence of another state. A plan is at risk if it
/// creates resources, or if it destroys or refreshes an absent state.
pub(super) async fn check_plan(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    plan: &Plan,
    bundle: &Bundle,
) -> Result<(), RunError> {
    let is_created = |change: &&Change| change.action == Action::Create;
    let created = || plan.changes.iter().filter(is_created);
    // A destroy or a refresh of an absent state would succeed without having seen any resource.
    let is_vacuous = plan.options.mode != Mode::Normal && plan.options.invoke.is_empty() && is_absent(stored);
    let is_at_risk = is_vacuous || created().next().is_some();
    if !is_at_risk || !StateEvidence::Source.counts_in(session, stored) {
        return Ok(());
    }

    let dialect = engine_dialect(session.settings.dialect);
    let search = |bundle: &Bundle| with_evaluation_limits(|| in_source(bundle, dialect, slot));
    let backend = backend_type(&bundle.root_files(dialect), dialect);
    // Before the first apply, search the cluster, then the source, then the spec, and use the first evidence.
    let evidence = match session.history.applied_plan() {
        None => {
            let uses_provider = is_vacuous || created().any(|change| !change.provider.provider.is_builtin());
            // Some evidence concerns only real infrastructure. It does not stop a plan that creates nothing but objects
            // of the built-in provider, such as `terraform_data`.
            let in_cluster = session.history.elsewhere.as_ref();
            let in_cluster = in_cluster.filter(|found| uses_provider || !found.is_of_provider_objects);
            in_cluster
                .map(|found| found.text.clone())
                .or_else(|| search(bundle))
                .or_else(|| match (&session.settings.backend, &backend) {
                    (Some(settings), None) => in_spec(settings),
                    _ => None,
                })
        }
        // After the first apply, only creations are checked.
        Some(_) if is_vacuous => None,
        // A Workspace that has destroyed its resources can create them again. Evidence therefore counts only if the
        // source of the last applied plan had none.
        Some(digest) => {
            let applied = stored_plan::load(session, digest).await.ok().flatten();
            let was_present = || applied.is_some_and(|applied| search(&applied.bundle).is_some());
            search(bundle).filter(|_| !was_present())
        }
    };
    let Some(evidence) = evidence else { return Ok(()) };

    let risk = if is_vacuous { "overlooked" } else { "created again" };
    let mut message = format!(
        "Nothing is applied, because existing resources could be {risk}: this Workspace's state is empty, \
         but {evidence}. If no resources exist yet, set spec.state.ignoreExternal to true instead."
    );
    let supports_cutover = matches!(
        backend.as_deref(),
        Some("s3" | "gcs" | "azurerm" | "http" | "remote" | "cloud")
    );
    if session.settings.backend.is_none() && supports_cutover {
        let cutover = session.workspace.command("cutover", &[]);
        message +=
            &format!(" To copy the state without an export, set spec.state.backend and run `{cutover}`.");
    }
    Err(RunError::failed(Reason::StateElsewhere, message))
}

/// Fails if the Workspace has no state, and its backend or replica has one or cannot be read.
pub(super) async fn check_vacancy(
    session: &RunSession,
    own: &Recovered,
    configuration: &Configuration,
    inputs: &Inputs,
) -> Result<(), RunError> {
    if !StateEvidence::Occupied.counts_in(session, own) {
        return Ok(());
    }

    let inputs = require_inputs(inputs, Reason::PlanFailed)?;
    let access = Access::open(session, configuration, inputs).await?;
    let (reason, message) = match Box::pin(find_occupied(session, &access)).await {
        Ok(Some(found)) => (
            Reason::StateElsewhere,
            format!(
                "Nothing is planned or applied, because existing resources could be created again: this Workspace has no state, but {found}"
            ),
        ),
        Err(RunError::Failed { reason, message }) => (
            reason,
            format!(
                "This Workspace has no state, and waits until it can check whether its backend or replica has one. {message}"
            ),
        ),
        Ok(None) => return Ok(()),
        Err(error) => return Err(error),
    };
    Err(RunError::failed(reason, message))
}

/// Describes the state that was found, and the command that copies it.
async fn find_occupied(session: &RunSession, access: &Access<'_>) -> Result<Option<String>, RunError> {
    let cutover = session.workspace.command("cutover", &[]);
    let recover = session.workspace.command("recover", &[]);
    let backend = session.settings.backend.as_ref().map(|_| access.backend());

    // The replica comes first. After the *cut-over*, which copies the state from the backend to the Secret, only the
    // replica is updated. A backend at another location then has an outdated state.
    if session.settings.replica.is_some() {
        let replica = access.replica()?;
        if access.is_occupied(&replica).await? {
            let location = replica.location();
            let mut text = format!("its replica {location} has one. To recover it, run `{recover}`.");
            if matches!(&backend, Some(Ok(backend)) if backend.location() == location) {
                text += &format!(" If Terraform has managed it until now, run `{cutover}` instead.");
            }
            return Ok(Some(text));
        }
    }

    let Some(backend) = backend.transpose()? else {
        return Ok(None);
    };
    if !access.is_occupied(&backend).await? {
        return Ok(None);
    }
    let location = backend.location();
    Ok(Some(format!(
        "its backend {location} has one. To take it over, run `{cutover}`."
    )))
}

#[cfg(test)]
mod tests {
    use super::{OwnState::*, StateEvidence::*, *};

    #[test]
    fn only_evidence_in_the_source_counts_after_an_apply() {
        let mut spec = serde_json::json!({"source": {"inline": {"files": {}}}, "state": {"backend": {}}});
        let counted = |spec: &serde_json::Value, own, has_applied| {
            let settings = RunSettings::of(&serde_json::from_value(spec.clone()).unwrap());
            [Cluster, Source].map(|evidence| evidence.counts(&settings, own, has_applied))
        };
        assert_eq!(counted(&spec, Absent, false), [true, true]);
        assert_eq!(counted(&spec, WithoutResources, false), [true, true]);
        assert_eq!(counted(&spec, WithoutResources, true), [false, true]);
        assert_eq!(counted(&spec, WithResources, false), [false, false]);
        for (mode, expected) in [("PlanOnly", false), ("Observe", true), ("Destroy", true)] {
            spec["mode"] = mode.into();
            assert_eq!(counted(&spec, Absent, false), [expected; 2], "{mode}");
        }
        spec["state"]["ignoreExternal"] = true.into();
        assert_eq!(counted(&spec, WithoutResources, false), [false, false]);
    }
}
