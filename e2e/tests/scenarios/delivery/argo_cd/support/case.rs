//! What belongs to one case: a namespace, a Git repository, the test provider's objects and a user's shell.

use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
    fs,
    path::PathBuf,
    process::Stdio,
    sync::Arc,
};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::eventually;
use ashlar_testkit::{
    process,
    testbed::{Repository, kiln::World},
};
use serde_json::{Value, json};

use super::installation::Installation;

pub(crate) struct Case {
    pub(crate) installation: Arc<Installation>,
    /// The namespace that the case deploys to, which is named after it.
    pub(crate) namespace: String,
    pub(crate) repository_url: String,
    pub(super) world: World,
    repository: RefCell<Repository>,
    /// The contents of the next commit, by path.
    files: RefCell<BTreeMap<String, String>>,
    kubeconfig: PathBuf,
}

/// The output of a command that has succeeded.
pub(crate) struct Printed {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl Case {
    pub(super) fn new(installation: Arc<Installation>, name: &str) -> Result<Self> {
        let namespace = name.replace("::", "-").replace('_', "-");
        let manifest = json!({"metadata": {"name": namespace}});
        installation.api.post("/api/v1/namespaces", &manifest)?;
        let (repository, repository_url) = installation.argo_cd.create_repository(&namespace)?;
        let mut config: Value = serde_json::from_slice(&fs::read(installation.cluster.kubeconfig())?)?;
        config["contexts"][0]["context"]["namespace"] = json!(namespace);
        let kubeconfig = installation.scratch.path.join(format!("{namespace}.kubeconfig"));
        fs::write(&kubeconfig, config.to_string())?;
        Ok(Self {
            world: World::create(installation.worlds.join(&namespace))?,
            installation,
            namespace,
            repository_url,
            repository: RefCell::new(repository),
            files: RefCell::default(),
            kubeconfig,
        })
    }

    /// Adds a file to the next commit.
    pub(crate) fn write(&self, path: &str, text: &str) {
        self.files.borrow_mut().insert(path.to_owned(), text.to_owned());
    }

    /// Removes a directory from the next commit.
    pub(super) fn remove_directory(&self, directory: &str) {
        let prefix = format!("{directory}/");
        self.files
            .borrow_mut()
            .retain(|path, _| !path.starts_with(&prefix));
    }

    /// An Application sees the commit at its next refresh.
    pub(crate) fn commit(&self) -> Result<()> {
        let files = self.files.borrow();
        let files = Vec::from_iter(files.iter().map(|(path, text)| (path.as_str(), text.clone())));
        self.repository.borrow_mut().commit(&files)
    }

    pub(super) fn head(&self) -> Result<String> {
        self.repository.borrow().head()
    }

    /// Runs a shell line with `argocd`, `kubectl` and the plugin, as an administrator whose context has the case's namespace.
    pub(crate) fn run(&self, line: &str) -> Result<Printed> {
        let mut shell = self.installation.argo_cd.shell(line);
        shell.env("KUBECONFIG", &self.kubeconfig).stdin(Stdio::null());
        let output = process::capture(&mut shell, process::TIMEOUT)?;
        let [stdout, stderr] =
            [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes).into_owned());
        ensure!(
            output.status.success(),
            "`{line}` failed ({}): {stdout}{stderr}",
            output.status
        );
        Ok(Printed { stdout, stderr })
    }

    /// Reads an object of the collection at this API path, if it exists.
    pub(crate) fn find(&self, collection: &str, name: &str) -> Result<Option<Value>> {
        let path = format!("{collection}?fieldSelector=metadata.name%3D{name}");
        let list = self.installation.api.get(&path)?;
        Ok(items(&list["items"]).first().cloned())
    }

    /// The API path of a collection of the core group, such as `secrets`, in the case's namespace.
    pub(crate) fn collection(&self, resource: &str) -> String {
        format!("/api/v1/namespaces/{}/{resource}", self.namespace)
    }
}

/// The elements of a list. An absent list has none.
pub(crate) fn items(list: &Value) -> &[Value] {
    list.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// Polls until `probe` returns a value. `what` describes the expected result for the timeout error.
pub(super) fn poll<T>(what: &str, probe: impl Fn() -> Result<Option<T>>) -> Result<T> {
    let found = Cell::new(None);
    eventually(what, || {
        let value = probe()?;
        let is_found = value.is_some();
        found.set(value);
        Ok(is_found)
    })?;
    found.into_inner().context("the wait ended without a value")
}
