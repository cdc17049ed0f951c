//! Writes the credential files of a run, renews its tokens, and removes the files when the run ends.
//!
//! Providers can read the directory, but not write to it. The empty directory remains after the run, because the sandbox
//! of an idle provider process refers to its inode, and the next run may reuse that process.

mod relocation;
mod secret_parts;
mod token;

use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs,
    io::{self, Write as _},
    num::NonZeroU32,
    os::unix::fs::{OpenOptionsExt, fchown},
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_addr::Provider;
use ashlar_controller_model::{
    kubernetes::{
        kubeconfig::{cluster_entry, kubeconfig},
        workspace_ref::WorkspaceRef,
    },
    previews::preview::PreviewInfo,
    reporting::message::Redactor,
    settings::{
        credentials::{FileContent, FileRequest},
        inputs::RunInputs,
    },
};
use ashlar_provider::{DEFAULT_KUBECONFIG, PrivateInputs};
use ashlar_runner::CredentialFiles;
use kube::{Api, Client, Config};
use parking_lot::Mutex;
use serde_json::{Value as Json, json};
use tokio::task::JoinSet;

pub use self::token::TokenSource;
use self::{
    relocation::Relocation,
    secret_parts::add_secret_file,
    token::{CredentialError, Token},
};

/// Contains the files that only one provider may read. It cannot collide with a Workspace's directory, because no
/// Workspace's name starts with a dot.
const PROVIDERS_DIRECTORY: &str = ".providers";
/// Contains the ordinary files of an apply whose providers have an apply identity. A backend can read only the files of
/// its own directory, so the author's settings for it cannot select those of the providers.
const ORDINARY_DIRECTORY: &str = ".ordinary";

/// The directory tree in which the runs of this process have their credential files.
pub struct CredentialStore {
    base: PathBuf,
    /// The `cluster` entry of a kubeconfig for the operator's API server.
    cluster: Json,
    tokens: TokenSource,
    owner: Option<NonZeroU32>,
}

/// The files of one run. Dropping this removes them.
#[derive(Default)]
pub(in crate::run) struct Credentials {
    /// The directories that hold the files. The first is the one that all providers can read.
    directories: Vec<PathBuf>,
    /// A directory such as that of a preview. No later run uses it, so it is removed together with the files.
    temporary: Option<PathBuf>,
    /// Fills in the paths that one credential file has of another.
    relocation: Relocation,
    writer: Arc<Writer>,
    variables: Vec<Variable>,
    providers: BTreeMap<Provider, PrivateInputs>,
    renewals: JoinSet<()>,
}

/// An environment variable with the path of a file, or with a token.
struct Variable {
    name: String,
    value: OsString,
    is_secret: bool,
}

impl Variable {
    fn path(name: &str, path: &Path) -> Self {
        Self {
            name: name.to_owned(),
            value: path.into(),
            is_secret: false,
        }
    }

    fn entry(&self) -> (OsString, OsString) {
        ((&self.name).into(), self.value.clone())
    }
}

/// Writes the files of one run, both at its start and whenever a token is renewed.
#[derive(Default)]
struct Writer(Mutex<WriterState>);

#[derive(Default)]
struct WriterState {
    /// Redacts the current and all earlier secrets.
    redactor: Redactor,
    /// Set when the run has ended, so that a late renewal does not create a file again.
    closed: bool,
    owner: Option<NonZeroU32>,
}

impl CredentialStore {
    pub fn new(base: PathBuf, config: &Config, tokens: TokenSource) -> Self {
        Self {
            base,
            cluster: cluster_entry(config),
            tokens,
            owner: None,
        }
    }

    /// Gives the files to the user that providers run as, if that is not the operator's.
    pub fn with_owner(self, owner: Option<NonZeroU32>) -> Self {
        Self { owner, ..self }
    }

    /// Writes the files of a run. Those of a preview have a separate directory, which is removed with them.
    pub(in crate::run) async fn write(
        &self,
        client: &Client,
        workspace: &WorkspaceRef,
        preview: Option<&PreviewInfo>,
        inputs: &RunInputs,
    ) -> Result<Credentials, CredentialError> {
        let WorkspaceRef { namespace, name, .. } = workspace;
        let mut credentials = Credentials::default();
        credentials.temporary = match self.tokens {
            TokenSource::Given(_) => Some(self.path(ORDINARY_DIRECTORY)),
            _ => preview.map(|preview| self.path(&preview.directory(&workspace.uid))),
        };
        let base = credentials
            .temporary
            .clone()
            .unwrap_or_else(|| self.path(namespace));

        let directories = [PathBuf::from(name), Path::new(PROVIDERS_DIRECTORY).join(name)];
        let moves =
            directories.map(|directory| (self.path(namespace).join(&directory), base.join(directory)));
        credentials.relocation = Relocation(moves.into());
        self.write_below(credentials, &base, name, client, namespace, inputs)
            .await
    }

    /// Writes the files for a group of drift checks that share provider processes. `directory` must come from
    /// [`Self::path`], and the caller removes it.
    pub(in crate::run) async fn write_in(
        &self,
        directory: &Path,
        client: &Client,
        namespace: &str,
        inputs: &RunInputs,
    ) -> Result<Credentials, CredentialError> {
        let credentials = Credentials::default();
        self.write_below(credentials, directory, "shared", client, namespace, inputs)
            .await
    }

    pub(in crate::run) fn path(&self, name: &str) -> PathBuf {
        self.base.join(name)
    }

    /// Writes the files for all providers to `base/name`, and those of individual providers to their own directories.
    async fn write_below(
        &self,
        mut credentials: Credentials,
        base: &Path,
        name: &str,
        client: &Client,
        namespace: &str,
        inputs: &RunInputs,
    ) -> Result<Credentials, CredentialError> {
        if inputs.files.is_empty() && inputs.providers.is_empty() {
            return Ok(credentials);
        }

        credentials.writer.0.lock().owner = self.owner;
        let shared = base.join(name);
        credentials.variables = self
            .fill(&mut credentials, &shared, client, namespace, &inputs.files)
            .await?;
        if let Some(file_name) = default_kubeconfig(inputs) {
            let path = shared.join(file_name);
            credentials
                .variables
                .push(Variable::path(DEFAULT_KUBECONFIG, &path));
        }

        for private in &inputs.providers {
            let provider = private
                .provider
                .parse()
                .map_err(|_| io::Error::other("a provider address is invalid"))?;
            let directory = base.join(PROVIDERS_DIRECTORY).join(name).join(&private.provider);
            let variables = self
                .fill(&mut credentials, &directory, client, namespace, &private.files)
                .await?;
            for variable in &private.env {
                if inputs.redactor.finds_secret(&variable.value) {
                    let mut state = credentials.writer.0.lock();
                    state.redactor.add_with_parts(&variable.value);
                }
            }

            let values = private
                .env
                .iter()
                .map(|variable| ((&variable.name).into(), (&variable.value).into()));
            let env = values.chain(variables.iter().map(Variable::entry)).collect();
            credentials
                .providers
                .insert(provider, PrivateInputs { env, directory });
        }
        Ok(credentials)
    }

    /// Writes the files of one directory, and returns the variables that name them.
    async fn fill(
        &self,
        credentials: &mut Credentials,
        directory: &Path,
        client: &Client,
        namespace: &str,
        files: &[FileRequest],
    ) -> Result<Vec<Variable>, CredentialError> {
        fs::create_dir_all(directory)?;
        credentials.directories.push(directory.to_owned());

        let mut variables = Vec::new();
        for FileRequest { name, env, content } in files {
            let writer = credentials.writer.clone();
            let path = directory.join(name);
            variables.extend(env.iter().map(|name| Variable::path(name, &path)));
            match content {
                FileContent::Secret(text) => writer.write_secret(&path, text)?,
                FileContent::Public(text) => {
                    writer.write(&path, &credentials.relocation.apply(text, directory))?
                }
                FileContent::Kubeconfig { token_file } => {
                    let user = json!({"tokenFile": directory.join(token_file).to_string_lossy()});
                    writer.write(&path, &kubeconfig(&self.cluster, namespace, &user))?;
                }
                FileContent::Token { account, settings } => {
                    let token = Token {
                        api: Api::namespaced(client.clone(), namespace),
                        account: account.clone(),
                        settings: settings.clone(),
                        source: self.tokens.clone(),
                    };
                    let (text, delay) = token.obtain().await?;
                    writer.write_secret(&path, &text)?;
                    if let Some(name) = settings.env.clone() {
                        variables.push(Variable {
                            name,
                            value: text.into(),
                            is_secret: true,
                        });
                    }
                    credentials
                        .renewals
                        .spawn(token.renew(delay, move |text| writer.write_secret(&path, text)));
                }
            }
        }
        Ok(variables)
    }
}

/// The name of the kubeconfig file that the Workspace receives by default. `None` if it has no kubeconfig, or requests
/// one explicitly with `spec.providers.kubeconfig`.
pub(in crate::run) fn default_kubeconfig(inputs: &RunInputs) -> Option<&str> {
    let mut files = inputs.files.iter();
    let file = files.find(|file| matches!(file.content, FileContent::Kubeconfig { .. }))?;
    (!inputs.settings.contains_key("providers.kubeconfig")).then_some(file.name.as_str())
}

impl Credentials {
    /// The environment of providers, including the paths of the files.
    pub(in crate::run) fn env(&self, inputs: &RunInputs) -> Vec<(OsString, OsString)> {
        let own = self.variables.iter().map(Variable::entry);
        inputs.process_env().into_iter().chain(own).collect()
    }

    /// The names of the environment variables whose values may appear in messages.
    pub(in crate::run) fn public_env(&self, inputs: &RunInputs) -> Vec<String> {
        let own = self
            .variables
            .iter()
            .filter(|variable| !variable.is_secret)
            .map(|variable| variable.name.clone());
        inputs.public_env().into_iter().chain(own).collect()
    }

    /// Describes the files to the runner. Returns `None` if the run has none.
    pub(in crate::run) fn files(&self) -> Option<CredentialFiles> {
        let writer = self.writer.clone();
        Some(CredentialFiles {
            directory: self.directories.first()?.clone(),
            providers: self.providers.clone(),
            redact: Arc::new(move |text: &str| writer.0.lock().redactor.redact(text)),
        })
    }
}

impl Drop for Credentials {
    fn drop(&mut self) {
        self.writer.0.lock().closed = true;
        for entry in self.directories.iter().flat_map(fs::read_dir).flatten().flatten() {
            if let Err(error) = fs::remove_file(entry.path()) {
                tracing::warn!(%error, "failed to remove a credential file");
            }
        }
        if let Some(directory) = &self.temporary {
            super::workdir::remove(directory);
        }
    }
}

impl Writer {
    /// Replaces a file atomically, unless the run has ended.
    fn write(&self, path: &Path, text: &str) -> io::Result<()> {
        let state = self.0.lock();
        if state.closed {
            return Ok(());
        }

        let draft = path.with_file_name(".draft");
        // Some clients, such as that of PostgreSQL, reject a key that other users can read.
        let mut file = fs::File::options()
            .write(true)
            .create(true)
            .truncate(true)
            .mode(0o600)
            .open(&draft)?;
        file.write_all(text.as_bytes())?;
        if let Some(owner) = state.owner {
            fchown(&file, Some(owner.get()), Some(owner.get()))?;
        }
        fs::rename(draft, path)
    }

    fn write_secret(&self, path: &Path, text: &str) -> io::Result<()> {
        add_secret_file(&mut self.0.lock().redactor, text);
        self.write(path, text)
    }
}

#[cfg(test)]
mod tests;
