//! Reads the outputs of a state whose Workspace lists the reader's namespace in `spec.outputs.shareWith`.
//!
//! The Workspace that owns the state is the *producer*. Only the operator can read the producer, so a run in a Job
//! writes its query to the Job's Secret, and the operator responds there. A reader cannot distinguish a missing state
//! from one that is not shared.

use std::time::Duration;

use ashlar_api::Workspace;
use ashlar_controller_model::{
    kubernetes::{field_manager::patch_params, workspace_ref::WorkspaceRef},
    reporting::message::{api_error, format_errors},
    run::job::{self, key},
    states::{
        sharing::{
            OutputsQuery, OutputsResponse, ProducerStatus, StateName, StateOutputs, is_current, shares_with,
        },
        state_record::StateRecord,
    },
};
use ashlar_ownership::replica::awaits_comparison;
use ashlar_port::{ClusterAccess, RemoteStateLocation, StopFlag};
use ashlar_runner::until_stopped;
use ashlar_store::kube::{SecretStates, Slot, StateEntry};
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client, ResourceExt, api::Patch};
use tokio::time::{sleep, timeout};

/// How long a Job waits for a response. This is long enough to outlast an upgrade of the operator.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(300);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Reads the outputs of a state with the operator's client, for a Workspace in `reader_namespace`. Returns `None` if the
/// state is missing, or is not shared with that namespace.
pub(crate) async fn read(
    operator: &Client,
    reader_namespace: &str,
    name: &StateName,
) -> Result<Option<StateOutputs>, String> {
    let Some(slot) = name.slot() else { return Ok(None) };
    let producer = match owner(operator, &slot).await {
        Ok(Owner::Found(owner)) if shares_with(&owner, reader_namespace) => *owner,
        Ok(_) | Err(kube::Error::SerdeError(_)) => return Ok(None),
        // The operator does not watch that namespace.
        Err(kube::Error::Api(status)) if status.code == 403 => return Ok(None),
        Err(error) => return Err(lookup_failure(&error)),
    };

    let place = RemoteStateLocation::Kubernetes {
        namespace: None,
        suffix: name.suffix.clone(),
        access: ClusterAccess::default(),
    };
    let states = SecretStates::OfNamespace(operator.clone(), name.namespace.clone());
    let producer_name = producer.name_any();
    let subject = format!("The state of Workspace {}/{producer_name}", name.namespace);
    // The cause is omitted, because it can describe other parts of the state.
    let stored = states.read(&place, &name.workspace).await.map_err(|_| {
        format!("{subject} is unreadable, or too large for terraform_remote_state. Check that Workspace, or use valueFrom.outputRef.")
    })?;

    let is_owned = |owner: &ashlar_store::StateOwner| owner.name == producer_name;
    let Some(stored) = stored.filter(|stored| stored.owner.as_ref().is_some_and(is_owned)) else {
        return Ok(None);
    };
    if !is_current(&producer, &stored) {
        return Err(format!(
            "{subject} is not the one in its status. Check that Workspace."
        ));
    }
    if awaits_comparison(&producer) {
        return Err(may_be_outdated(&subject));
    }

    let reported = producer.status.map(|status| status.outputs).unwrap_or_default();
    StateOutputs::of(&stored, &reported).map(Some)
}

/// The error for a state that awaits its first comparison with its replica. `subject` names the state.
pub(super) fn may_be_outdated(subject: &str) -> String {
    format!(
        "{subject} may be outdated, because no comparison with its replica has succeeded yet. Check its Workspace, or restore it."
    )
}

/// The Workspace that owns a state and still uses it. Other Workspaces can name the same state in their specs, but only
/// the owner can share it.
async fn owner(client: &Client, slot: &Slot) -> kube::Result<Owner> {
    let secrets = Api::<Secret>::namespaced(client.clone(), slot.namespace());
    let secret = secrets.get_metadata_opt(&slot.secret()).await?;
    let metadata = secret.map(|secret| secret.metadata).unwrap_or_default();
    let Some(StateEntry {
        owner: Some(owner),
        record,
        ..
    }) = StateEntry::from_metadata(&metadata)
    else {
        return Ok(Owner::None);
    };

    let workspaces = Api::<Workspace>::namespaced(client.clone(), slot.namespace());
    let uses_state =
        |workspace: &Workspace| WorkspaceRef::of(workspace).slot().is_ok_and(|used| used == *slot);
    let is_released = || StateRecord::parse(record.as_deref()).released.is_some();
    Ok(match workspaces.get_opt(&owner.name).await? {
        Some(workspace) if uses_state(&workspace) => Owner::Found(Box::new(workspace)),
        None if StateEntry::has_replica(&metadata) && !is_released() => Owner::Awaited,
        _ => Owner::None,
    })
}

enum Owner {
    Found(Box<Workspace>),
    /// The state has a replica, and its Workspace is missing without having released it. A restore creates the Secrets
    /// before the Workspaces, so nothing has compared this state with the replica yet.
    Awaited,
    None,
}

/// The status of the Workspace that owns a state. If no Workspace owns it, the result accepts any state.
pub(crate) async fn producer(operator: &Client, name: &StateName) -> Result<ProducerStatus, String> {
    let found = match name.slot() {
        Some(slot) => owner(operator, &slot).await,
        None => Ok(Owner::None),
    };
    match found {
        Ok(Owner::Found(owner)) => Ok(ProducerStatus::of(&owner)),
        Ok(Owner::Awaited) => Ok(ProducerStatus::before_restore()),
        Ok(Owner::None) => Ok(ProducerStatus::default()),
        Err(kube::Error::SerdeError(_)) => {
            Err("The Workspace of the state cannot be decoded. Check that Workspace.".to_owned())
        }
        Err(error) => Err(lookup_failure(&error)),
    }
}

fn lookup_failure(error: &kube::Error) -> String {
    format!("Failed to find the Workspace of the state: {}.", api_error(error))
}

/// What a Job asks the operator about a state.
#[derive(Clone, Copy, PartialEq)]
enum Question {
    Outputs,
    ProducerStatus,
}

/// A Job's connection to the operator. The runner reads one state at a time, so a Job has at most one open query.
pub(super) struct Channel {
    pub(super) client: Client,
    pub(super) namespace: String,
    /// The name of the Job's Secret.
    pub(super) secret: String,
    /// The Job waits for a response until this is set.
    pub(super) stop: StopFlag,
}

impl Channel {
    /// Asks the operator to call [`read`].
    pub(super) async fn read(&self, name: &StateName) -> Result<Option<StateOutputs>, String> {
        let Some(payload) = self.ask(name, Question::Outputs).await?.outputs? else {
            return Ok(None);
        };
        let bytes = payload
            .read(&self.client, &self.namespace)
            .await
            .map_err(|diags| format_errors(&diags))?;
        rmp_serde::from_slice(&bytes)
            .map(Some)
            .map_err(|_| "Failed to decode the shared outputs.".to_owned())
    }

    /// Asks the operator to call [`producer`].
    pub(super) async fn producer(&self, name: &StateName) -> Result<ProducerStatus, String> {
        let response = self.ask(name, Question::ProducerStatus).await?;
        // `outputs` holds the error of a failed query, even if the query asked only for the status.
        response.outputs?;
        Ok(response.producer)
    }

    async fn ask(&self, name: &StateName, question: Question) -> Result<OutputsResponse, String> {
        let exchange = timeout(RESPONSE_TIMEOUT, self.exchange(name, question));
        let Some(answer) = until_stopped(&self.stop, exchange).await else {
            return Err(
                "The run was stopped while it waited for the outputs of another Workspace.".to_owned(),
            );
        };
        let Ok(response) = answer else {
            return Err(
                "The operator did not respond to the Job's request for outputs. Check that it is running."
                    .to_owned(),
            );
        };
        response.map_err(|error| {
            format!(
                "Failed to request outputs from the operator: {}.",
                api_error(&error)
            )
        })
    }

    /// Writes a query to the Job's Secret, and polls that Secret for the response.
    async fn exchange(&self, state: &StateName, question: Question) -> kube::Result<OutputsResponse> {
        let api = Api::<Secret>::namespaced(self.client.clone(), &self.namespace);
        let name = &self.secret;
        let secret = api.get(name).await?;
        // Each query changes the Secret, so its version is a unique ID.
        let query = OutputsQuery {
            id: secret.resource_version().unwrap_or_default(),
            state: state.clone(),
            only_status: question == Question::ProducerStatus,
        };
        let patch = Patch::Merge(job::patch(&secret, key::OUTPUTS_QUERY, &query));
        api.patch(name, &patch_params(), &patch).await?;

        loop {
            sleep(POLL_INTERVAL).await;
            let response = job::decode::<OutputsResponse>(&api.get(name).await?, key::OUTPUTS_RESPONSE);
            if let Some(response) = response.filter(|response| response.id == query.id) {
                return Ok(response);
            }
        }
    }
}
