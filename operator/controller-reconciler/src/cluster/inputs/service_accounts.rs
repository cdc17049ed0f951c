//! Decides which identity reads the objects that a Workspace references.

use ashlar_api::{ALLOW_APPLIES, ALLOW_WORKSPACES, WorkspaceSpec};
use ashlar_controller_model::{
    kubernetes::impersonation::{impersonate, username},
    run::job::STORAGE_ACCOUNT,
    settings::inputs::InputError,
};
use k8s_openapi::api::{authentication::v1::SelfSubjectReview, core::v1::ServiceAccount};
use kube::{Api, Client, ResourceExt, api::PostParams};

use crate::cluster::watches::index::ObjectKey;

/// Whether Workspaces may or must name a ServiceAccount.
#[derive(clap::ValueEnum, Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ServiceAccountMode {
    /// A Workspace that names one is invalid.
    #[default]
    Disabled,
    /// A Workspace may name one.
    Optional,
    /// A Workspace that names none is invalid.
    Required,
}

/// The installation's rules for `spec.serviceAccountName`.
#[derive(Default)]
pub struct ServiceAccounts {
    mode: ServiceAccountMode,
    /// The operator's own username.
    operator: String,
    /// If empty, all names are allowed.
    allowed_names: Vec<String>,
}

impl ServiceAccounts {
    pub async fn new(
        client: &Client,
        mode: ServiceAccountMode,
        allowed_names: Vec<String>,
    ) -> kube::Result<Self> {
        if mode == ServiceAccountMode::Disabled {
            return Ok(Self::default());
        }

        let review = Api::all(client.clone())
            .create(&PostParams::default(), &SelfSubjectReview::default())
            .await?;
        let operator = review
            .status
            .and_then(|status| status.user_info?.username)
            .unwrap_or_default();
        Ok(Self {
            mode,
            operator,
            allowed_names,
        })
    }

    /// Returns the client that reads the objects that a Workspace references. It impersonates `account`, if one is
    /// named.
    ///
    /// The inner error says why the Workspace's choice of account is rejected. The outer error is a failed API request.
    pub async fn client(
        &self,
        client: &Client,
        namespace: &str,
        account: Option<&str>,
    ) -> kube::Result<Result<Client, InputError>> {
        if let Some(problem) = self.rejection("spec.serviceAccountName", namespace, account) {
            return Ok(Err(InputError::Invalid(problem)));
        }
        let Some(account) = account else {
            return Ok(Ok(client.clone()));
        };

        let key = ObjectKey::new("ServiceAccount", namespace, account);
        let problem = match Marks::read(client, namespace, account).await? {
            Some(Marks { applies: true, .. }) => format!(
                "{key} has the annotation {ALLOW_APPLIES}, so only spec.applyIdentity can name it. Choose another account \
                 for plans."
            ),
            Some(Marks { workspaces: true, .. }) => return Ok(Ok(impersonate(client, namespace, account))),
            Some(_) => format!("{key} lacks the annotation {ALLOW_WORKSPACES}: \"true\"."),
            None => format!("{key} does not exist."),
        };

        Ok(Err(InputError::missing_from(key, problem)))
    }

    /// Like [`Self::client`], for the account of `spec.applyIdentity`.
    pub(crate) async fn apply_client(
        &self,
        client: &Client,
        namespace: &str,
        account: &str,
    ) -> kube::Result<Result<Client, InputError>> {
        // The operator reads any Secret for a Workspace without an account, including those of Jobs.
        if self.mode != ServiceAccountMode::Required {
            let problem = "spec.applyIdentity needs every Workspace to have a ServiceAccount. Ask an administrator to set \
                           the chart value identity.serviceAccounts to required.";
            return Ok(Err(InputError::Invalid(problem.to_owned())));
        }
        if let Some(problem) =
            self.rejection("spec.applyIdentity.serviceAccountName", namespace, Some(account))
        {
            return Ok(Err(InputError::Invalid(problem)));
        }

        let key = ObjectKey::new("ServiceAccount", namespace, account);
        let problem = match Marks::read(client, namespace, account).await? {
            // Earlier releases do not know `ALLOW_APPLIES`, so they would let a plan use this account.
            Some(Marks { workspaces: true, .. }) => format!(
                "{key} has the annotation {ALLOW_WORKSPACES}, which is for the accounts of plans. Choose another \
                 account, or ask an administrator to remove the annotation."
            ),
            Some(Marks { applies: true, .. }) => return Ok(Ok(impersonate(client, namespace, account))),
            Some(_) => format!(
                "{key} lacks the annotation {ALLOW_APPLIES}: \"true\". Choose the namespace's apply account, or ask an \
                 administrator to annotate this one."
            ),
            None => format!(
                "{key} does not exist. An administrator can create it by repeating the namespace's whole kubectl \
                 ashlar onboard command with --apply-account."
            ),
        };

        Ok(Err(
            InputError::missing_from(key, problem).within("spec.applyIdentity")
        ))
    }

    /// Why the installation does not allow this value of `field`, or `None` if it does.
    pub(crate) fn rejection(&self, field: &str, namespace: &str, account: Option<&str>) -> Option<String> {
        let is_allowed = |account: &str| {
            self.allowed_names.is_empty() || self.allowed_names.iter().any(|name| name == account)
        };

        let problem = match (self.mode, account) {
            (ServiceAccountMode::Required, None) => {
                format!("This installation requires {field}. Set it to a ServiceAccount in this namespace.")
            }
            (ServiceAccountMode::Disabled, Some(_)) => {
                format!(
                    "{field} is disabled. Remove it, or ask an administrator to set the chart value identity.serviceAccounts."
                )
            }
            (_, Some(account)) if username(namespace, account) == self.operator => {
                format!("{field} names the operator's own ServiceAccount. Choose another.")
            }
            (_, Some(STORAGE_ACCOUNT)) => {
                format!("{field} names the account with which Jobs store states. Choose another.")
            }
            (_, Some(account)) if !is_allowed(account) => {
                let names = self.allowed_names.join(", ");
                format!(
                    "{field} must be one of: {names}. To use {account:?}, ask an administrator to add it to the chart \
                     value identity.allowedNames."
                )
            }
            _ => return None,
        };
        Some(problem)
    }
}

/// The annotations with which an administrator says what a ServiceAccount is for.
struct Marks {
    workspaces: bool,
    applies: bool,
}

impl Marks {
    /// Returns `None` if the account does not exist.
    async fn read(client: &Client, namespace: &str, account: &str) -> kube::Result<Option<Self>> {
        let api = Api::<ServiceAccount>::namespaced(client.clone(), namespace);
        Ok(api.get_metadata_opt(account).await?.map(|object| {
            let has = |annotation| {
                object
                    .annotations()
                    .get(annotation)
                    .is_some_and(|value| value == "true")
            };
            Self {
                workspaces: has(ALLOW_WORKSPACES),
                applies: has(ALLOW_APPLIES),
            }
        }))
    }
}

/// Whether providers get a kubeconfig. `spec.providers.kubeconfig` decides, if it is set.
///
/// Otherwise, they get one only if `allows_default` is true, and the Workspace names a ServiceAccount and sets no
/// `KUBE_*` variable of its own.
pub(crate) fn wants_kubeconfig(spec: &WorkspaceSpec, allows_default: bool) -> bool {
    let explicit = spec.providers.as_ref().and_then(|providers| providers.kubeconfig);
    let files = spec.credential_files.iter().filter_map(|file| file.env.as_ref());
    let mut variables = spec.env.iter().map(|variable| &variable.name).chain(files);
    let has_own_settings = variables.any(|name| name.starts_with("KUBE_"));
    explicit.unwrap_or(allows_default && spec.service_account_name.is_some() && !has_own_settings)
}
