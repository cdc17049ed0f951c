//! Reads the outputs of other states for `terraform_remote_state`, with the permissions of one run.
//!
//! A *confined* run, as in the operator, can read no file outside its source. A *local* run can read any file, as in
//! Terraform. The `local` backend is unrelated to this distinction, and is available to both.
//!
//! - `backends`: downloads and decodes the states of the backends that are reached over HTTP
//! - `hcp`: does the same for HCP Terraform
//! - `access`: the client, and the choice of credentials for a backend
//! - `environment`: the variables and files that a backend may read

mod access;
mod backends;
mod environment;
mod hcp;

use std::{collections::BTreeMap, path::Path, sync::Arc};

use ashlar_funcs::{FileError, FunctionContext};
use ashlar_port::{HcpBackend, ObjectBackend, RemoteStateLocation, RemoteStateReader, S3Storage};
use ashlar_provider::SecretListener;
use ashlar_value::{Mark, Value};
use async_trait::async_trait;
use tokio::sync::Mutex;

pub use self::access::BackendAccess;
pub(crate) use self::backends::Backends;
use self::backends::{MAX_STATE_BYTES, Outputs};
use crate::filesystem::RunFiles;

/// A state's location, in any of the forms that [`RemoteStateReader`] takes.
#[derive(PartialEq)]
enum Location {
    Basic(RemoteStateLocation),
    Object(ObjectBackend),
    Hcp(HcpBackend),
}

/// Reads the `local` backend through the run's file access, and delegates the other backends.
pub(crate) struct RemoteStates {
    files: RunFiles,
    /// Reads the `kubernetes` backend, if the run has cluster access. It can also supply a login token for HCP Terraform.
    cluster: Option<Arc<dyn RemoteStateReader>>,
    /// Reads the `s3`, `gcs`, `azurerm`, `http` and `remote` backends.
    backends: Backends,
    /// Receives sensitive outputs for redaction.
    secrets: SecretListener,
    /// The states that have been read. A confined run reads each state only once, and a local run does not use the cache.
    cache: Mutex<Vec<CachedState>>,
}

struct CachedState {
    location: Location,
    workspace: String,
    outputs: Outputs,
}

impl RemoteStates {
    pub(crate) fn new(
        backends: Backends,
        cluster: Option<Arc<dyn RemoteStateReader>>,
        secrets: SecretListener,
    ) -> Self {
        Self {
            files: backends.files.clone(),
            cluster,
            backends,
            secrets,
            cache: Mutex::default(),
        }
    }

    async fn read(&self, location: &Location, workspace: &str) -> Result<Outputs, String> {
        match location {
            Location::Basic(location) => self.read_basic(location, workspace).await,
            Location::Hcp(backend) => {
                hcp::read(&self.backends, self.cluster.as_deref(), backend, workspace).await
            }
            Location::Object(backend) => self.backends.read_object(backend, workspace).await,
        }
    }

    async fn read_basic(&self, location: &RemoteStateLocation, workspace: &str) -> Result<Outputs, String> {
        match location {
            RemoteStateLocation::Local {
                path,
                workspace_folder: workspace_directory,
            } => {
                let path = local_path(path.as_deref(), workspace_directory.as_deref(), workspace)?;
                let files = self.files.clone();
                tokio::task::spawn_blocking(move || read(&files, &path))
                    .await
                    .unwrap_or_else(|_| Err("Reading the state was interrupted.".to_owned()))
            }
            RemoteStateLocation::S3(backend) => {
                let backend = ObjectBackend::S3(Box::new(S3Storage::from((**backend).clone())));
                self.backends.read_object(&backend, workspace).await
            }
            RemoteStateLocation::Http(backend) => self.backends.read_http(backend, workspace).await,
            RemoteStateLocation::Kubernetes { .. } => match &self.cluster {
                Some(cluster) => cluster.outputs(location, workspace).await,
                None => Err(
                    "The kubernetes backend is unavailable, because this run has no cluster access."
                        .to_owned(),
                ),
            },
        }
    }

    /// Reads the outputs of a state. In a confined run, also caches them, charges them to the run's budget, and registers
    /// their secrets for redaction.
    ///
    /// A local run drops sensitivity marks, as Terraform does. A confined run preserves them. Otherwise a sensitive
    /// output could appear in a Workspace's status, which more users can read than the state's Secret.
    async fn read_for_run(&self, location: Location, workspace: &str) -> Result<Outputs, String> {
        let workspace = if workspace.is_empty() {
            "default"
        } else {
            workspace
        };

        if !self.files.is_confined() {
            let plain = |(name, value): (Arc<str>, Value)| (name, value.unmark_deep().0);
            let outputs = self.read(&location, workspace).await?;
            return Ok(outputs.map(|outputs| outputs.into_iter().map(plain).collect()));
        }

        let mut cache = self.cache.lock().await;
        let is_requested =
            |cached: &&CachedState| cached.location == location && cached.workspace == workspace;
        if let Some(cached) = cache.iter().find(is_requested) {
            return Ok(cached.outputs.clone());
        }

        let outputs = self.read(&location, workspace).await?;
        let values = outputs.iter().flat_map(BTreeMap::values);
        let bytes = values.clone().map(Value::weight).fold(0, u64::saturating_add);
        if !self.files.grant(usize::try_from(bytes).unwrap_or(usize::MAX)) {
            return Err(
                "The outputs of the remote state exceed this run's memory limit. Pass the values as \
                 variables instead."
                    .to_owned(),
            );
        }

        for value in values.filter(|value| is_secret(value)) {
            (self.secrets)(&Value::null(value.ty()), value);
        }
        for text in self.cluster.iter().flat_map(|cluster| cluster.unmarked_secrets()) {
            (self.secrets)(&Value::dynamic(), &Value::string(text));
        }

        cache.push(CachedState {
            location,
            workspace: workspace.to_owned(),
            outputs: outputs.clone(),
        });
        Ok(outputs)
    }
}

#[async_trait]
impl RemoteStateReader for RemoteStates {
    async fn outputs(&self, location: &RemoteStateLocation, workspace: &str) -> Result<Outputs, String> {
        self.read_for_run(Location::Basic(location.clone()), workspace)
            .await
    }

    async fn hcp_outputs(&self, backend: &HcpBackend, workspace: &str) -> Result<Outputs, String> {
        self.read_for_run(Location::Hcp(backend.clone()), workspace).await
    }

    async fn object_outputs(&self, backend: &ObjectBackend, workspace: &str) -> Result<Outputs, String> {
        self.read_for_run(Location::Object(backend.clone()), workspace)
            .await
    }
}

fn is_secret(value: &Value) -> bool {
    value.marks_deep().contains(Mark::Sensitive)
}

/// The path of a state in the `local` backend.
///
/// Behavior reference: Terraform `internal/backend/local/backend.go`.
fn local_path(path: Option<&str>, directory: Option<&str>, workspace: &str) -> Result<String, String> {
    const FILE: &str = "terraform.tfstate";
    if workspace == "default" {
        return Ok(path.unwrap_or(FILE).to_owned());
    }
    if workspace.contains('/') || matches!(workspace, "." | "..") {
        return Err(format!(
            "Invalid workspace name {workspace:?}: the name cannot contain a slash or be \".\" or \"..\"."
        ));
    }

    let directory = Path::new(directory.unwrap_or("terraform.tfstate.d"));
    Ok(directory.join(workspace).join(FILE).display().to_string())
}

/// Reads the outputs of the state file at `path`, for the `local` backend.
fn read(files: &RunFiles, path: &str) -> Result<Outputs, String> {
    let bytes = match files.read_file(path) {
        Ok(bytes) => bytes,
        Err(FileError::Absent) => return Ok(None),
        Err(error @ (FileError::Failed(_) | FileError::Refused(_))) => {
            return Err(format!("Cannot read state file {path:?}: {error}."));
        }
    };

    if files.is_confined() && (bytes.len() > MAX_STATE_BYTES || !files.grant(bytes.len())) {
        return Err(format!(
            "The state file {path:?} is larger than {MAX_STATE_BYTES} bytes or exceeds this run's memory limit. \
             Pass the values as variables instead."
        ));
    }

    let state = ashlar_state::read(&bytes).map_err(|diags| {
        let reason: Vec<String> = diags.iter().map(|diag| diag.detail.clone()).collect();
        format!("{path:?} is not a valid state file. {}", reason.join(" "))
    })?;
    Ok(Some(state.marked_outputs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_workspace_has_a_file() {
        let check = |path: Option<&str>, directory: Option<&str>, workspace: &str, expected: Option<&str>| {
            assert_eq!(local_path(path, directory, workspace).ok().as_deref(), expected);
        };
        check(None, None, "default", Some("terraform.tfstate"));
        check(Some("a/b"), Some("c"), "default", Some("a/b"));
        check(
            Some("a/b"),
            None,
            "blue",
            Some("terraform.tfstate.d/blue/terraform.tfstate"),
        );
        check(None, Some("c"), "blue", Some("c/blue/terraform.tfstate"));
        check(None, None, "../x", None);
        check(None, None, "..", None);
    }

    pub(super) fn files(directory: &Path, confined: bool) -> RunFiles {
        RunFiles {
            confines: confined.then(|| directory.to_owned()),
            ..RunFiles::confined_to(directory)
        }
    }

    fn remote_states(files: RunFiles, secrets: SecretListener) -> RemoteStates {
        RemoteStates::new(backends::tests::without_credentials(files), None, secrets)
    }

    fn local_state(path: &str) -> RemoteStateLocation {
        RemoteStateLocation::Local {
            path: Some(path.to_owned()),
            workspace_folder: None,
        }
    }

    #[tokio::test]
    async fn only_a_confined_run_marks_and_redacts_sensitive_outputs() {
        let directory = tempfile::tempdir().unwrap();
        let state =
            br#"{"version":4,"serial":1,"lineage":"l","outputs":{"o":{"value":"open","type":"string"},
            "s":{"value":"secret","type":"string","sensitive":true}},"resources":[]}"#;
        std::fs::write(directory.path().join("state"), state).unwrap();
        let reported = Arc::new(std::sync::Mutex::new(Vec::new()));
        let states = |confined: bool| {
            let reported = reported.clone();
            let listener: SecretListener =
                Arc::new(move |_, value| reported.lock().unwrap().push(value.clone().unmark_deep().0));
            remote_states(files(directory.path(), confined), listener)
        };
        let local = states(false);
        let outputs = local
            .outputs(&local_state("state"), "default")
            .await
            .unwrap()
            .unwrap();
        assert!(!is_secret(&outputs["s"]) && reported.lock().unwrap().is_empty());
        let confined = states(true);
        let outputs = confined
            .outputs(&local_state("state"), "default")
            .await
            .unwrap()
            .unwrap();
        assert!(is_secret(&outputs["s"]) && !is_secret(&outputs["o"]));
        assert!(*reported.lock().unwrap() == [Value::string("secret")]);
        // Only a confined run caches the state.
        std::fs::remove_file(directory.path().join("state")).unwrap();
        assert!(
            confined
                .outputs(&local_state("state"), "default")
                .await
                .unwrap()
                .is_some()
        );
        assert!(
            local
                .outputs(&local_state("state"), "default")
                .await
                .unwrap()
                .is_none()
        );
    }

    #[tokio::test]
    async fn remote_states_respect_size_and_memory_limits() {
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("large"), vec![b' '; MAX_STATE_BYTES + 1]).unwrap();
        let small = br#"{"version":4,"serial":1,"lineage":"l","outputs":{},"resources":[]}"#;
        std::fs::write(directory.path().join("small"), small).unwrap();
        let files = files(directory.path(), true);
        let states = remote_states(files.clone(), Arc::new(|_, _| {}));
        let reason = states
            .outputs(&local_state("large"), "default")
            .await
            .unwrap_err();
        assert!(reason.contains("larger than"), "{reason}");
        // Remote states share the memory limit with the rest of the run.
        while files.grant(100 << 20) {}
        assert!(states.outputs(&local_state("small"), "default").await.is_err());
    }

    #[tokio::test]
    async fn a_confined_run_reads_no_state_outside_its_source() {
        let parent = tempfile::tempdir().unwrap();
        let directory = parent.path().join("bundle");
        std::fs::create_dir(&directory).unwrap();
        let state = br#"{"version":4,"serial":1,"lineage":"l","outputs":{"o":{"value":"v","type":"string"}},"resources":[]}"#;
        std::fs::write(parent.path().join("outer"), state).unwrap();
        std::fs::write(directory.join("inner"), state).unwrap();
        let states = remote_states(files(&directory, true), Arc::new(|_, _| {}));
        let outputs = states
            .outputs(&local_state("inner"), "default")
            .await
            .unwrap()
            .unwrap();
        assert!(outputs["o"] == Value::string("v"));
        assert!(
            states
                .outputs(&local_state("none"), "default")
                .await
                .unwrap()
                .is_none()
        );
        for outside in ["../outer", "/etc/hosts"] {
            let reason = states
                .outputs(&local_state(outside), "default")
                .await
                .unwrap_err();
            assert!(reason.contains("is outside"), "{reason}");
        }
        let secret = RemoteStateLocation::Kubernetes {
            namespace: None,
            suffix: "s".to_owned(),
            access: ashlar_port::ClusterAccess::default(),
        };
        assert!(states.outputs(&secret, "default").await.is_err());
    }
}
