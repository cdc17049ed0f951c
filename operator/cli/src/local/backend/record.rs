//! The files in which Ashlar and `terraform init` record the backend that was last used.
//!
//! Read-only commands do not write Ashlar's record. Terraform's is never written.
//!
//! The parent module compares both records with the current `backend` block. A difference can mean that the state is
//! still at its old path, and that a plan would start from an empty one.
//!
//! Behavior reference: Terraform `internal/command/workdir/backend_state.go`.

use std::path::{Path, PathBuf};

use anyhow::Context;
use ashlar_command::terraform::data_dir;
use ashlar_config::LocalBackend;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::local::private_file;

const RECORD_PATH: &str = ".ashlar/backend.json";

/// The file in which `terraform init` records the backend.
pub(super) fn terraform_record(dir: &Path) -> PathBuf {
    dir.join(data_dir()).join("terraform.tfstate")
}

/// The arguments of a local backend block. Both are `None` if there is no block.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct BackendPaths {
    path: Option<String>,
    workspace_dir: Option<String>,
}

impl From<LocalBackend> for BackendPaths {
    fn from(backend: LocalBackend) -> Self {
        Self {
            path: backend.path.map(|path| path.to_string()),
            workspace_dir: backend.workspace_dir.map(|dir| dir.to_string()),
        }
    }
}

impl From<BackendPaths> for LocalBackend {
    fn from(last_used: BackendPaths) -> Self {
        Self {
            path: last_used.path.map(Into::into),
            workspace_dir: last_used.workspace_dir.map(Into::into),
            is_clear: true,
        }
    }
}

/// The current backend, to be saved in [`RECORD_PATH`].
pub(crate) struct BackendRecord {
    path: PathBuf,
    current: BackendPaths,
}

impl BackendRecord {
    pub(super) fn new(dir: &Path, backend: Option<LocalBackend>) -> Self {
        Self {
            path: dir.join(RECORD_PATH),
            current: backend.map(BackendPaths::from).unwrap_or_default(),
        }
    }

    /// Writes the record if it changed. Call this after locking a state or creating a workspace.
    pub(crate) fn save(&self) -> anyhow::Result<()> {
        let before = read_paths(&self.path)?.unwrap_or_default();
        if before == self.current {
            return Ok(());
        }
        private_file::write(&self.path, &self.current)
    }
}

/// The backend in Ashlar's record, if there is one.
pub(super) fn last_used(dir: &Path) -> anyhow::Result<Option<LocalBackend>> {
    Ok(read_paths(&dir.join(RECORD_PATH))?.map(LocalBackend::from))
}

fn read_paths(path: &Path) -> anyhow::Result<Option<BackendPaths>> {
    const ADVICE: &str = "it records the previous state path; delete it if the backend block has not changed";
    // Earlier releases wrote `null` if there was no backend block.
    let read: Option<Option<BackendPaths>> = read(path, ADVICE)?;
    Ok(read.map(Option::unwrap_or_default))
}

/// The backend that `terraform init` recorded.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum TerraformBackend {
    Local(LocalBackend),
    /// Any other backend, with its type.
    Remote(String),
}

/// The relevant fields of Terraform's record.
#[derive(Deserialize)]
struct TerraformRecord {
    backend: Option<RecordedBackend>,
    state_store: Option<RecordedBackend>,
}

#[derive(Deserialize)]
struct RecordedBackend {
    #[serde(rename = "type")]
    kind: String,
    config: Option<serde_json::Map<String, serde_json::Value>>,
}

/// The backend in Terraform's record, if there is one.
pub(super) fn initialized(dir: &Path) -> anyhow::Result<Option<TerraformBackend>> {
    const ADVICE: &str = "it records Terraform's backend; run `terraform init -reconfigure` to recreate it";
    let Some(record): Option<TerraformRecord> = read(&terraform_record(dir), ADVICE)? else {
        return Ok(None);
    };

    Ok(match (record.backend, record.state_store) {
        (Some(backend), _) if backend.kind == "local" => {
            let config = backend.config.unwrap_or_default();
            let text = |name: &str| {
                let value = config.get(name).and_then(|value| value.as_str());
                value.filter(|text| !text.is_empty()).map(Into::into)
            };
            Some(TerraformBackend::Local(LocalBackend {
                path: text("path"),
                workspace_dir: text("workspace_dir"),
                is_clear: true,
            }))
        }
        (Some(backend), _) | (None, Some(backend)) => Some(TerraformBackend::Remote(backend.kind)),
        (None, None) => None,
    })
}

/// Reads a JSON file if it exists. `advice` is included in errors.
fn read<T: DeserializeOwned>(path: &Path, advice: &str) -> anyhow::Result<Option<T>> {
    let context = || format!("Failed to read {} ({advice})", path.display());
    match std::fs::read(path) {
        Ok(bytes) => Ok(Some(serde_json::from_slice(&bytes).with_context(context)?)),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error).with_context(context),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn current_and_earlier_record_formats_are_read() {
        let dir = tempfile::tempdir().unwrap();
        let dir = dir.path();
        let block = LocalBackend {
            path: Some("a".into()),
            workspace_dir: None,
            is_clear: true,
        };
        // The default backend needs no record.
        BackendRecord::new(dir, None).save().unwrap();
        assert!(!dir.join(".ashlar").exists());
        BackendRecord::new(dir, Some(block.clone())).save().unwrap();
        assert_eq!(last_used(dir).unwrap(), Some(block));
        assert_eq!(fs::read_to_string(dir.join(".ashlar/.gitignore")).unwrap(), "*\n");
        BackendRecord::new(dir, None).save().unwrap();
        let none = Some(BackendPaths::default().into());
        assert_eq!(last_used(dir).unwrap(), none);
        fs::write(dir.join(RECORD_PATH), "null").unwrap();
        assert_eq!(last_used(dir).unwrap(), none);
        fs::write(dir.join(RECORD_PATH), "").unwrap();
        assert!(last_used(dir).unwrap_err().to_string().contains("delete it"));
    }

    #[test]
    fn terraforms_record_names_its_backend() {
        let dir = tempfile::tempdir().unwrap();
        let dir = dir.path();
        assert_eq!(initialized(dir).unwrap(), None);
        fs::create_dir(dir.join(".terraform")).unwrap();
        let check = |text: &str, expected: Option<TerraformBackend>| {
            fs::write(dir.join(".terraform/terraform.tfstate"), text).unwrap();
            assert_eq!(initialized(dir).unwrap(), expected, "{text}");
        };
        let local = |path: Option<&str>| {
            Some(TerraformBackend::Local(LocalBackend {
                path: path.map(Into::into),
                workspace_dir: None,
                is_clear: true,
            }))
        };
        check(r#"{"version": 3, "terraform_version": "1.15.5"}"#, None);
        check(
            r#"{"version": 3, "backend": {"type": "local", "config": {"path": "a", "workspace_dir": null}, "hash": 1}}"#,
            local(Some("a")),
        );
        check(
            r#"{"version": 3, "backend": {"type": "local", "config": null, "hash": 1}}"#,
            local(None),
        );
        for text in [
            r#"{"version": 3, "backend": {"type": "s3", "config": {"bucket": "b"}, "hash": 1}}"#,
            r#"{"version": 3, "state_store": {"type": "s3", "provider": {}, "hash": 1}}"#,
        ] {
            check(text, Some(TerraformBackend::Remote("s3".to_owned())));
        }
        fs::write(dir.join(".terraform/terraform.tfstate"), "").unwrap();
        assert!(initialized(dir).is_err());
    }
}
