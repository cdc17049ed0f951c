//! kubectl's flags for selecting a cluster, namespace and user.

use std::{env, ffi::OsString, path::PathBuf};

use anyhow::Context;
use ashlar_store::kube::request_client;
use kube::{
    Client, Config,
    config::{KubeConfigOptions, Kubeconfig},
};

#[derive(clap::Args, Default)]
#[command(next_help_heading = "Connection options")]
pub(crate) struct ConnectionArgs {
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
    pub(crate) fn namespace(&self) -> Option<&str> {
        self.namespace.as_deref()
    }

    pub(crate) async fn client(&self) -> anyhow::Result<Client> {
        self.client_in(self.namespace()).await
    }

    /// A client whose default namespace is `namespace`, or else that of the context.
    pub(crate) async fn client_in(&self, namespace: Option<&str>) -> anyhow::Result<Client> {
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

        if let Some(exec) = config.auth_info.exec.as_mut().filter(|_| cfg!(windows)) {
            exec.command = exec
                .command
                .as_deref()
                .and_then(find_on_windows)
                .or(exec.command.take());
        }

        Ok(request_client(config)?)
    }

    async fn load(&self) -> anyhow::Result<Config> {
        let options = KubeConfigOptions {
            context: self.context.clone(),
            ..KubeConfigOptions::default()
        };
        let default = || default_on_windows().filter(|_| cfg!(windows));
        Ok(match (self.kubeconfig.clone().or_else(default), &self.context) {
            (Some(path), _) => Config::from_custom_kubeconfig(Kubeconfig::read_from(path)?, &options).await?,
            (None, Some(_)) => Config::from_kubeconfig(&options).await?,
            (None, None) => Config::infer().await?,
        })
    }
}

/// On Windows, kubectl uses the first of three home directories that has a kubeconfig. kube knows only the last.
fn default_on_windows() -> Option<PathBuf> {
    let variable = |name: &str| env::var_os(name).filter(|value| !value.is_empty());
    if variable("KUBECONFIG").is_some() {
        return None;
    }

    let home_drive = || {
        Some(OsString::from_iter([
            variable("HOMEDRIVE")?,
            variable("HOMEPATH")?,
        ]))
    };
    let homes = [variable("HOME"), home_drive(), variable("USERPROFILE")];
    let mut files = homes
        .into_iter()
        .flatten()
        .map(|home| PathBuf::from(home).join(".kube/config"));
    files.find(|file| file.exists())
}

/// kubectl also runs a credential plugin that is a batch file, such as `az.cmd`. Rust tries only the extension `exe`.
fn find_on_windows(command: &str) -> Option<String> {
    let directories = env::var_os("PATH")?;
    let directories = env::split_paths(&directories).filter(|directory| directory.is_absolute());
    let mut files = directories.flat_map(|directory| {
        ["exe", "bat", "cmd"].map(|extension| directory.join(format!("{command}.{extension}")))
    });
    Some(files.find(|file| file.is_file())?.to_str()?.to_owned())
}
