//! kubectl's flags for selecting a cluster, namespace and user.

use std::path::PathBuf;

use anyhow::Context;
use ashlar_store::kube::request_client;
use kube::{
    Client, Config,
    config::{KubeConfigOptions, Kubeconfig},
};

#[derive(clap::Args, Default)]
#[command(next_help_heading = "Connection options")]
pub(super) struct ConnectionArgs {
    /// Namespace of the Workspace. Defaults to the namespace of the context.
    #[arg(short, long, global = true, value_parser = super::names::parse)]
    namespace: Option<String>,
    /// Path of the kubeconfig file.
    #[arg(long, global = true)]
    kubeconfig: Option<PathBuf>,
    /// Name of the kubeconfig context to use.
    #[arg(long, global = true)]
    context: Option<String>,
    /// User to impersonate.
    #[arg(long = "as", global = true)]
    user: Option<String>,
    /// Group to impersonate. Repeat for several.
    #[arg(long = "as-group", global = true, value_name = "GROUP")]
    groups: Vec<String>,
}

impl ConnectionArgs {
    pub(super) fn namespace(&self) -> Option<&str> {
        self.namespace.as_deref()
    }

    pub(super) async fn client(&self) -> anyhow::Result<Client> {
        self.client_in(self.namespace()).await
    }

    /// A client whose default namespace is `namespace`, or else that of the context.
    pub(super) async fn client_in(&self, namespace: Option<&str>) -> anyhow::Result<Client> {
        let mut config = self
            .load()
            .await
            .context("Failed to load the kubeconfig (check `kubectl config get-contexts`)")?;

        if let Some(namespace) = namespace {
            config.default_namespace = namespace.to_owned();
        }
        if self.user.is_some() || !self.groups.is_empty() {
            config.auth_info.impersonate = self.user.clone();
            config.auth_info.impersonate_groups = Some(self.groups.clone());
        }

        Ok(request_client(config)?)
    }

    async fn load(&self) -> anyhow::Result<Config> {
        let options = KubeConfigOptions {
            context: self.context.clone(),
            ..KubeConfigOptions::default()
        };
        Ok(match (&self.kubeconfig, &self.context) {
            (Some(path), _) => Config::from_custom_kubeconfig(Kubeconfig::read_from(path)?, &options).await?,
            (None, Some(_)) => Config::from_kubeconfig(&options).await?,
            (None, None) => Config::infer().await?,
        })
    }
}
