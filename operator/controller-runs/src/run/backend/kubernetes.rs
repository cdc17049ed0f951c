//! Reads the module's `kubernetes` backend, in the Workspace's own cluster and namespace.
//!
//! Arguments such as `config_path`, `token` and `exec` describe how a workstation connects, so they are ignored. An argument
//! that selects a cluster is an error, because this cluster may have another environment's state under the same name.

use ashlar_controller_model::reporting::message::format_errors;
use ashlar_diag::Diags;
use ashlar_sources::{BackendEnvironment, BackendLock};
use ashlar_store::kube::{Slot, lock_holder, pull};
use ashlar_value::{Type, convert::convert};
use kube::Client;

use super::{arguments::Arguments, error::BackendError};
use crate::run::{context::session::RunSession, elsewhere::source::CLUSTER_ARGUMENTS};

pub(super) struct SecretBackend {
    /// The location of the state that the backend names.
    slot: Slot,
    /// Whether the backend names the Workspace's own state.
    pub(super) is_own: bool,
    workspace_name: String,
    secret_client: Client,
    lease_client: Client,
}

impl SecretBackend {
    pub(super) fn new(
        session: &RunSession,
        arguments: &Arguments,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self, String> {
        let workspace = &session.workspace;
        let text = |name: &str| {
            let value = convert(arguments.values.get(name)?, &Type::String).ok()?;
            let text = value.as_str()?.to_string();
            (!text.is_empty()).then_some(text)
        };

        let suffix = text("secret_suffix")
            .ok_or("The kubernetes backend has no secret_suffix. Set it in spec.state.backend.config.")?;
        let namespace = text("namespace").or_else(|| environment.variable("KUBE_NAMESPACE"));
        let namespace = namespace.as_deref().unwrap_or("default");
        if namespace != workspace.namespace {
            return Err(format!(
                "The kubernetes backend is in namespace {namespace:?}, but a Workspace reads it only in its own namespace. \
                 Create the Workspace there, or remove the field and copy the state with `ashlar state push`."
            ));
        }
        if let Some(name) = CLUSTER_ARGUMENTS.into_iter().find(|name| text(name).is_some()) {
            return Err(format!(
                "The kubernetes backend selects a cluster with {name}, but a Workspace reads it only in its own cluster. If that \
                 is the same cluster, set {name} to \"\" in spec.state.backend.config. Otherwise use `ashlar state push`."
            ));
        }

        let slot = Slot::new(
            namespace,
            &workspace.terraform_workspace,
            &suffix,
            Default::default(),
        )
        .map_err(|diags| format_errors(&diags))?;
        let is_own = workspace.slot().is_ok_and(|own| own == slot);
        // The Workspace's own state is read with its encryption keys and the operator's client. Any other Secret is
        // selected by the Workspace's author, so it is read as the Workspace's ServiceAccount, if there is one.
        let (slot, secret_client) = if is_own {
            let keyed = session.slot().map_err(|diags| format_errors(&diags))?;
            (keyed, session.client().clone())
        } else {
            (slot, session.tenant_client())
        };
        Ok(Self {
            slot,
            is_own,
            workspace_name: workspace.name.clone(),
            secret_client,
            lease_client: session.client().clone(),
        })
    }

    pub(super) fn describe(&self) -> String {
        format!("kubernetes://{}/{}", self.slot.namespace(), self.slot.secret())
    }

    pub(super) async fn read(&self) -> Result<Option<Vec<u8>>, BackendError> {
        let pulled = pull(&self.secret_client, &self.slot).await.map_err(unavailable)?;
        match pulled.recovered.owner {
            // Copying the state of another Workspace would make both Workspaces manage the same resources.
            Some(owner) if !self.is_own && owner.name != self.workspace_name => {
                Err(BackendError::Invalid(format!(
                    "The state belongs to Workspace {:?}. To use that state, replace spec.state.backend with \
                 spec.state.secretSuffix: {:?}.",
                    owner.name,
                    self.slot.suffix()
                )))
            }
            _ => Ok(pulled.bytes),
        }
    }

    /// Returns the lock that another process holds on the backend's state, if any. It does not take the lock.
    pub(super) async fn lock(&self) -> Result<Option<BackendLock>, BackendError> {
        // The lock on the Workspace's own state is taken by this run, so it is not reported.
        if self.is_own {
            return Ok(None);
        }
        let holder = lock_holder(&self.lease_client, &self.slot)
            .await
            .map_err(unavailable)?;
        let Some(holder) = holder else {
            return Ok(None);
        };
        let info = serde_json::to_vec(&holder.info).unwrap_or_default();
        Ok(Some(BackendLock::parse(&info)))
    }
}

fn unavailable(diags: Diags) -> BackendError {
    BackendError::Unavailable(format_errors(&diags))
}
