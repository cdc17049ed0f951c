//! Reads the states of a namespace for `terraform_remote_state`, and remembers the outputs that their Workspaces withhold.
//!
//! A destroy must not depend on a state that was moved or destroyed first. It follows a state out of a terminating namespace,
//! and uses the last known value of each output that is gone.

mod last_known;

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use ashlar_plan::lock;
use ashlar_port::{ClusterAccess, StatePlace, States};
use ashlar_state::State;
use ashlar_store::{
    Recovered,
    kube::{SecretStates, Slot},
};
use ashlar_value::Value;
use async_trait::async_trait;
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client};

use self::last_known::LastKnown;
use super::{session::RunSession, stored_plan};
use crate::model::{
    message::{api_error, format_errors},
    state_record::StateRecord,
    withheld::{NamedSecret, secrets},
    workspace_ref::Relocation,
};

pub(super) struct RemoteStates {
    states: SecretStates,
    /// Present if the namespace is terminating.
    moved: Option<MovedStates>,
    /// Empty unless the run destroys.
    last_known: LastKnown,
    withheld: Mutex<Vec<NamedSecret>>,
}

/// The states that have left a terminating namespace.
struct MovedStates {
    /// Has the operator's permissions.
    client: Client,
    namespace: String,
    operator_namespace: String,
    /// False for a Workspace with a ServiceAccount, which may lack access to the original key Secret.
    may_decrypt: bool,
}

impl RemoteStates {
    /// The states that a run may read: those of its Workspace's namespace. `own` is the Workspace's state.
    pub(super) async fn for_run(session: &RunSession, own: &State, destroys: bool) -> Arc<Self> {
        let workspace = &session.workspace;
        let mut last_known = LastKnown::default();
        if destroys {
            // A destroy that failed may already have removed the data sources from the state.
            if let Some(digest) = &session.history.last_applied
                && let Ok(Some(applied)) = stored_plan::load(session, digest).await
            {
                last_known.add(&applied.plan.prior_state);
            }
            last_known.add(own);
        }
        Arc::new(Self {
            states: SecretStates::OfNamespace(session.tenant_client(), workspace.namespace.clone()),
            moved: workspace.relocation.as_ref().map(|relocation| MovedStates {
                client: session.client().clone(),
                namespace: workspace.namespace.clone(),
                operator_namespace: relocation.namespace.clone(),
                may_decrypt: session.settings.service_account.is_none(),
            }),
            last_known,
            withheld: Mutex::default(),
        })
    }

    pub(super) fn withheld(&self) -> Vec<NamedSecret> {
        lock(&self.withheld).clone()
    }

    /// Tries the original location first. That checks the Workspace's permission, and a move deletes the original last.
    async fn read(&self, place: &StatePlace, workspace: &str) -> Result<Option<Recovered>, String> {
        match (self.states.read(place, workspace).await?, &self.moved, place) {
            (None, Some(moved), StatePlace::Kubernetes { suffix, .. }) => moved.read(suffix, workspace).await,
            (stored, ..) => Ok(stored),
        }
    }
}

impl MovedStates {
    /// An unreadable state counts as missing, because it cannot be repaired in its own namespace.
    async fn read(&self, suffix: &str, workspace: &str) -> Result<Option<Recovered>, String> {
        let namespaces = Api::<Namespace>::all(self.client.clone());
        let namespace = namespaces.get_metadata(&self.namespace).await;
        let namespace =
            namespace.map_err(|error| format!("Failed to read the namespace: {}.", api_error(&error)))?;
        let uid = namespace.metadata.uid.unwrap_or_default();
        let target = Slot::new(&self.namespace, workspace, suffix, BTreeMap::new())
            .and_then(|original| Relocation::of(&self.operator_namespace, &uid, &original).slot(workspace))
            .map_err(|diags| format_errors(&diags))?;
        let place = StatePlace::Kubernetes {
            namespace: None,
            suffix: target.suffix().to_owned(),
            access: ClusterAccess::default(),
        };
        let states = SecretStates::OfNamespace(self.client.clone(), self.operator_namespace.clone());
        let stored = states.read(&place, workspace).await.unwrap_or_else(|error| {
            tracing::warn!(
                error,
                "failed to read a moved state; using its last known outputs"
            );
            None
        });
        Ok(stored.filter(|stored| self.may_decrypt || stored.encryption_key.is_none()))
    }
}

#[async_trait]
impl States for RemoteStates {
    async fn outputs(
        &self,
        place: &StatePlace,
        workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        let last_known = self.last_known.outputs(place, workspace);
        let Some(stored) = self.read(place, workspace).await? else {
            return Ok(last_known);
        };
        for (name, positions) in StateRecord::read(&stored).baseline.withheld {
            let output = stored.state.outputs.get(&*name);
            lock(&self.withheld).extend(
                output
                    .iter()
                    .flat_map(|output| secrets(&output.value, &positions)),
            );
        }
        let mut outputs = last_known.unwrap_or_default();
        outputs.extend(stored.state.marked_outputs());
        Ok(Some(outputs))
    }

    fn unmarked_secrets(&self) -> Vec<String> {
        lock(&self.withheld)
            .iter()
            .map(|secret| secret.text.clone())
            .collect()
    }
}
