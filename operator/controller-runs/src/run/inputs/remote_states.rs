//! Reads states in the cluster for `terraform_remote_state`.
//!
//! The *reader* is the Workspace of this run, and the *producer* is the Workspace that owns the state. A producer
//! *withholds* an output that contains a secret but is not marked sensitive. This module collects those secrets, so
//! that the reader can hide them too.
//!
//! A destroy must succeed even if a state that it reads was moved or destroyed first. It therefore reads a state that
//! has left a terminating namespace at its new location, and uses the last known value of each output that is gone.

mod last_known;
pub(crate) mod shared;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_controller_model::{
    kubernetes::workspace_ref::{Relocation, WorkspaceRef},
    reporting::message::{api_error, format_errors},
    run::{job, request::lane},
    states::{
        sharing::{ProducerStatus, StateName, StateOutputs},
        withheld::NamedSecret,
    },
};
use ashlar_port::{ClusterAccess, RemoteStateLocation, RemoteStateReader};
use ashlar_state::State;
use ashlar_store::{
    Recovered,
    kube::{SecretStates, Slot},
};
use ashlar_value::Value;
use async_trait::async_trait;
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client};
use parking_lot::Mutex;

use self::{last_known::LastKnown, shared::Channel};
use crate::run::{context::session::RunSession, stored::stored_plan};

pub(in crate::run) struct RemoteStates {
    reader: WorkspaceRef,
    /// The states of the reader's namespace, with the reader's permissions.
    states: SecretStates,
    /// The operator's client, or that of a Job's storage account.
    client: Client,
    /// Present in a Job.
    job: Option<Channel>,
    destroys: bool,
    /// Empty unless the run destroys.
    last_known: LastKnown,
    withheld: Mutex<Vec<NamedSecret>>,
    /// Set for an untrusted preview: the states that the Workspace already reads, according to the data sources in its
    /// own state. To read any other state, the preview needs a ServiceAccount that has access to that state.
    already_read: Option<LastKnown>,
    /// Whether the run uses a ServiceAccount.
    has_account: bool,
}

impl RemoteStates {
    /// The states that a run may read: those of its namespace, and shared ones. `own` is the Workspace's state.
    pub(in crate::run) async fn for_run(session: &RunSession, own: &State, destroys: bool) -> Arc<Self> {
        let workspace = &session.workspace;
        let mut last_known = LastKnown::default();
        if destroys {
            // A destroy that failed may already have removed the data sources from the state.
            if let Some(digest) = &session.history.last_applied
                && let Ok(Some(applied)) = stored_plan::load(session, digest).await
            {
                last_known.add(&applied.plan.prior_state, &workspace.namespace);
            }
            last_known.add(own, &workspace.namespace);
        }

        let is_untrusted = matches!(&session.preview, Some(preview) if preview.is_untrusted);
        let already_read = is_untrusted.then(|| {
            let mut known = LastKnown::default();
            known.add(own, &workspace.namespace);
            known
        });

        let is_job = session.env.shared.account_client.is_some();
        Arc::new(Self {
            already_read,
            has_account: session.settings.service_account.is_some(),
            reader: workspace.clone(),
            client: session.client().clone(),
            job: is_job.then(|| Channel {
                client: session.client().clone(),
                namespace: workspace.namespace.clone(),
                secret: job::secret_name(&lane(workspace, session.preview.as_ref())),
                stop: session.handle.stop.clone(),
            }),
            destroys,
            states: SecretStates::OfNamespace(session.tenant_client(), workspace.namespace.clone()),
            last_known,
            withheld: Mutex::default(),
        })
    }

    pub(in crate::run) fn withheld(&self) -> Vec<NamedSecret> {
        self.withheld.lock().clone()
    }

    async fn read_shared(&self, name: &StateName) -> Result<Option<StateOutputs>, String> {
        match &self.job {
            Some(job) => job.read(name).await,
            None => shared::read(&self.client, &self.reader.namespace, name).await,
        }
    }

    /// Reads the status of the producer, which says which version of the state to expect.
    ///
    /// Returns an empty status, which accepts any state, in two cases: the run is a destroy, which must not depend on
    /// the producer, or the state is in another namespace.
    async fn producer(&self, name: &StateName) -> Result<ProducerStatus, String> {
        if self.destroys || name.namespace != self.reader.namespace {
            return Ok(ProducerStatus::default());
        }
        match &self.job {
            Some(job) => job.producer(name).await,
            None => shared::producer(&self.client, name).await,
        }
    }

    /// Reads a state of the reader's namespace, and follows it if it has left that namespace.
    ///
    /// The original location is tried first, for two reasons. That read checks the Workspace's permission. Also, a move
    /// deletes the original last, so a missing original means that the copy is complete.
    async fn read(&self, place: &RemoteStateLocation, workspace: &str) -> Result<Option<Recovered>, String> {
        let stored = self.states.read(place, workspace).await?;
        match (stored, &self.reader.relocation, place) {
            (None, Some(relocation), RemoteStateLocation::Kubernetes { suffix, .. }) => {
                self.read_moved(&relocation.namespace, suffix, workspace).await
            }
            (stored, ..) => Ok(stored),
        }
    }

    /// Reads a state that has left the terminating namespace. An unreadable state counts as missing, because it cannot be
    /// repaired in its own namespace.
    async fn read_moved(
        &self,
        operator_namespace: &str,
        suffix: &str,
        workspace: &str,
    ) -> Result<Option<Recovered>, String> {
        let namespaces = Api::<Namespace>::all(self.client.clone());
        let namespace = namespaces.get_metadata(&self.reader.namespace).await;
        let namespace =
            namespace.map_err(|error| format!("Failed to read the namespace: {}.", api_error(&error)))?;
        let uid = namespace.metadata.uid.unwrap_or_default();

        let target = Slot::new(&self.reader.namespace, workspace, suffix, BTreeMap::new())
            .and_then(|original| Relocation::of(operator_namespace, &uid, &original).slot(workspace))
            .map_err(|diags| format_errors(&diags))?;
        let place = RemoteStateLocation::Kubernetes {
            namespace: None,
            suffix: target.suffix().to_owned(),
            access: ClusterAccess::default(),
        };
        let states = SecretStates::OfNamespace(self.client.clone(), operator_namespace.to_owned());

        let stored = states.read(&place, workspace).await.unwrap_or_else(|error| {
            tracing::warn!(
                error,
                "failed to read a moved state; using its last known outputs"
            );
            None
        });
        // The operator's client has decrypted the state, but the Workspace's ServiceAccount may have lacked access to the
        // original key Secret. For such a Workspace, an encrypted state therefore counts as missing.
        Ok(stored.filter(|stored| !self.has_account || stored.encryption_key.is_none()))
    }
}

fn not_shared(state: &StateName, reader: &str) -> String {
    let (namespace, suffix) = (&state.namespace, &state.suffix);
    format!(
        "The state {suffix:?} in namespace {namespace:?} does not exist, or is not shared with this Workspace's \
         own namespace. Add {reader:?} to spec.outputs.shareWith of the state's Workspace, which permits \
         terraform_remote_state and valueFrom.outputRef. Until that Workspace manages the state, only outputRef works."
    )
}

#[async_trait]
impl RemoteStateReader for RemoteStates {
    async fn outputs(
        &self,
        place: &RemoteStateLocation,
        workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        let RemoteStateLocation::Kubernetes {
            namespace,
            suffix,
            access,
        } = place
        else {
            return self.states.outputs(place, workspace).await;
        };

        let own = &self.reader.namespace;
        let name = StateName {
            namespace: namespace.as_ref().unwrap_or(own).clone(),
            workspace: workspace.to_owned(),
            suffix: suffix.clone(),
        };

        let last_known = self.last_known.outputs(&name);
        let is_new = self
            .already_read
            .as_ref()
            .is_some_and(|states| states.outputs(&name).is_none());
        if is_new && !self.has_account {
            return Err("This preview can read only the states that the Workspace reads already. For another state, set \
                        spec.pullRequests.serviceAccountName to an account that may read it."
                .to_owned());
        }

        // Read the owner's status before the state. In the other order, an apply that ends between the two reads would
        // make the state look outdated.
        let producer = self.producer(&name).await;
        let found = match self.read(place, workspace).await {
            Ok(Some(stored)) => {
                let producer = producer?;
                if !producer.accepts(&stored) {
                    return Err(format!(
                        "The state {suffix:?} is not the one in its Workspace's status. Check that Workspace."
                    ));
                }
                if producer.awaits_comparison {
                    return Err(shared::may_be_outdated(&format!("The state {suffix:?}")));
                }
                StateOutputs::of(&stored, &producer.withheld)?
            }
            Ok(None) => return Ok(last_known),
            // Shared outputs are no fallback for a state that is new to an untrusted preview, or for a data source that
            // has its own settings for cluster access.
            Err(error) if is_new || *access != ClusterAccess::default() => return Err(error),
            // The reader may not read the state's Secrets. It still gets the outputs if the owner shares them with its
            // namespace in `spec.outputs.shareWith`.
            Err(error) => match self.read_shared(&name).await? {
                Some(shared) => shared,
                None if name.namespace == *own => return Err(error),
                None => return last_known.map(Some).ok_or_else(|| not_shared(&name, own)),
            },
        };

        let mut outputs = last_known.unwrap_or_default();
        outputs.extend(found.values()?);
        self.withheld.lock().extend(found.withheld);
        Ok(Some(outputs))
    }

    fn unmarked_secrets(&self) -> Vec<String> {
        let withheld = self.withheld.lock();
        withheld.iter().map(|secret| secret.text.clone()).collect()
    }
}
