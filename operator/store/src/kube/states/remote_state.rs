//! Outputs of states in Secrets, for `terraform_remote_state`.

use std::{collections::BTreeMap, path::PathBuf, sync::Arc};

use ::kube::{
    Client, Config,
    config::{KubeConfigOptions, Kubeconfig, KubeconfigError},
};
use ashlar_diag::Diags;
use ashlar_port::{ClusterAccess, RemoteStateLocation, RemoteStateReader};
use ashlar_value::Value;
use async_trait::async_trait;

use super::read::pull;
use crate::{
    Recovered,
    kube::{
        api::client::{ClientError, request_client},
        names::Slot,
    },
};

/// Reads remote states from the `kubernetes` backend.
pub enum SecretStates {
    /// For the CLI: reads any namespace with the user's credentials. The backend's arguments select the cluster.
    /// Without them, Terraform's variables such as `KUBE_CONFIG_PATH` select it, and finally `KUBECONFIG`.
    OfPerson,
    /// For a Workspace: reads only this namespace, with this client.
    OfNamespace(Client, String),
}

/// The largest remote state that a Workspace can read. It is limited because all runs share the operator's memory.
const MAX_STATE_BYTES: u64 = 8 << 20;

/// Terraform's own default.
const DEFAULT_NAMESPACE: &str = "default";

impl SecretStates {
    /// Resolves the backend's `namespace` argument. A Workspace must not read another namespace.
    fn namespace(&self, named: Option<&str>) -> Result<String, String> {
        match (self, named) {
            (Self::OfPerson, Some(named)) => Ok(named.to_owned()),
            (Self::OfPerson, None) => {
                Ok(variable("KUBE_NAMESPACE").unwrap_or_else(|| DEFAULT_NAMESPACE.to_owned()))
            }
            (Self::OfNamespace(_, own), None) => Ok(own.clone()),
            (Self::OfNamespace(_, own), Some(named)) if own == named => Ok(own.clone()),
            (Self::OfNamespace(_, own), Some(named)) => Err(format!(
                "A Workspace can read states only in its own namespace, {own:?}, but this state is in \
                 {named:?}. Publish the other Workspace's outputs and pass them as variables instead."
            )),
        }
    }
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// The kubeconfig files, selected with the same precedence as in Terraform's backend.
fn config_paths(access: &ClusterAccess, variable: impl Fn(&str) -> Option<String>) -> Vec<PathBuf> {
    let paths: Vec<PathBuf> = if let Some(path) = &access.config_path {
        vec![path.into()]
    } else if let Some(path) = variable("KUBE_CONFIG_PATH") {
        vec![path.into()]
    } else if !access.config_paths.is_empty() {
        access.config_paths.iter().map(PathBuf::from).collect()
    } else if let Some(list) = variable("KUBE_CONFIG_PATHS") {
        std::env::split_paths(&list).collect()
    } else {
        Vec::new()
    };
    paths.into_iter().map(expand_home).collect()
}

fn expand_home(path: PathBuf) -> PathBuf {
    match (path.strip_prefix("~"), std::env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => path,
    }
}

/// Merges the kubeconfig files at `paths`. Without any, reads the default ones.
fn read_kubeconfig(paths: &[PathBuf]) -> Result<Kubeconfig, KubeconfigError> {
    let Some((first, others)) = paths.split_first() else {
        return Kubeconfig::read();
    };
    let mut merged = Kubeconfig::read_from(first)?;
    for path in others {
        merged = merged.merge(Kubeconfig::read_from(path)?)?;
    }
    Ok(merged)
}

/// Connects with the user's credentials.
///
/// Behavior reference: Terraform `internal/backend/remote-state/kubernetes/backend.go`.
async fn user_client(access: &ClusterAccess) -> Result<Client, String> {
    let by_variable =
        || variable("KUBE_IN_CLUSTER_CONFIG").is_some_and(|value| matches!(&*value, "1" | "true"));
    if access.in_cluster.unwrap_or_else(by_variable) {
        let config = Config::incluster().map_err(|error| error.to_string())?;
        return connect(config);
    }

    let context = access.context.clone().or_else(|| variable("KUBE_CTX"));
    let paths = config_paths(access, variable);
    if paths.is_empty() && context.is_none() {
        return connect(Config::infer().await.map_err(|error| error.to_string())?);
    }

    let kubeconfig = read_kubeconfig(&paths).map_err(|error| error.to_string())?;
    let options = KubeConfigOptions {
        context,
        ..KubeConfigOptions::default()
    };
    let config = Config::from_custom_kubeconfig(kubeconfig, &options).await;
    connect(config.map_err(|error| error.to_string())?)
}

fn connect(config: Config) -> Result<Client, String> {
    request_client(config).map_err(|error| match error {
        ClientError::Proxy(error) => error.text,
        ClientError::Config(error) => error.to_string(),
    })
}

#[async_trait]
impl RemoteStateReader for SecretStates {
    async fn outputs(
        &self,
        location: &RemoteStateLocation,
        workspace: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        let stored = self.read(location, workspace).await?;
        Ok(stored.map(|stored| stored.state.marked_outputs()))
    }
}

impl SecretStates {
    /// Reads the whole state with its annotations. Returns `None` if it does not exist.
    pub async fn read(
        &self,
        location: &RemoteStateLocation,
        workspace: &str,
    ) -> Result<Option<Recovered>, String> {
        let RemoteStateLocation::Kubernetes {
            namespace,
            suffix,
            access,
        } = location
        else {
            return Err("The state does not use the kubernetes backend.".to_owned());
        };

        let client = match self {
            Self::OfPerson => user_client(access)
                .await
                .map_err(|reason| format!("Failed to connect to the cluster: {reason}."))?,
            Self::OfNamespace(client, _) if *access == ClusterAccess::default() => client.clone(),
            Self::OfNamespace(..) => {
                let reason = "A Workspace can read states only in its own cluster. Remove config_path, \
                    config_paths, config_context and in_cluster_config.";
                return Err(reason.to_owned());
            }
        };

        let namespace = self.namespace(namespace.as_deref())?;
        let details = |diags: Diags| {
            let details: Vec<&str> = diags.iter().map(|diag| &*diag.detail).collect();
            details.join(" ")
        };
        let mut slot = Slot::new(&namespace, workspace, suffix, BTreeMap::new()).map_err(details)?;
        if matches!(self, Self::OfNamespace(..)) {
            slot = slot.with_max_bytes(MAX_STATE_BYTES);
        }
        let pulled = pull(&client, &slot).await.map_err(details)?;
        Ok(pulled.bytes.map(|_| pulled.recovered))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_workspace_reads_only_its_own_namespace() {
        assert_eq!(
            SecretStates::OfPerson.namespace(Some("any")).as_deref(),
            Ok("any")
        );
        let config = ::kube::Config::new("http://127.0.0.1:1".parse().unwrap());
        let own = SecretStates::OfNamespace(Client::try_from(config).unwrap(), "own".to_owned());
        assert_eq!(own.namespace(None).as_deref(), Ok("own"));
        assert_eq!(own.namespace(Some("own")).as_deref(), Ok("own"));
        let elsewhere = RemoteStateLocation::Kubernetes {
            namespace: None,
            suffix: "s".to_owned(),
            access: ClusterAccess {
                config_path: Some("/etc/kubernetes/admin.conf".to_owned()),
                ..ClusterAccess::default()
            },
        };
        let reason = own.outputs(&elsewhere, "default").await.unwrap_err();
        assert!(reason.contains("Remove config_path"), "{reason}");
        let foreign = RemoteStateLocation::Kubernetes {
            namespace: Some("other".to_owned()),
            suffix: "s".to_owned(),
            access: ClusterAccess::default(),
        };
        // The read is rejected before any request is sent.
        let reason = own.outputs(&foreign, "default").await.unwrap_err();
        assert!(reason.contains("own namespace"), "{reason}");
    }

    #[test]
    fn kubeconfig_paths_have_terraforms_precedence() {
        let check = |path: Option<&str>, paths: &[&str], variables: &[(&str, &str)], expected: &[&str]| {
            let access = ClusterAccess {
                config_path: path.map(str::to_owned),
                config_paths: paths.iter().map(|path| (*path).to_owned()).collect(),
                ..ClusterAccess::default()
            };
            let variable = |name: &str| {
                let entry = variables.iter().find(|(known, _)| *known == name);
                entry.map(|(_, value)| (*value).to_owned())
            };
            assert_eq!(
                config_paths(&access, variable),
                expected.iter().map(PathBuf::from).collect::<Vec<_>>()
            );
        };
        let both = [("KUBE_CONFIG_PATH", "/e"), ("KUBE_CONFIG_PATHS", "/f:/g")];
        check(None, &[], &[], &[]);
        check(Some("/a"), &["/b"], &both, &["/a"]);
        check(None, &["/b"], &both, &["/e"]);
        check(None, &["/b", "/c"], &both[1..], &["/b", "/c"]);
        check(None, &[], &both[1..], &["/f", "/g"]);
    }
}
