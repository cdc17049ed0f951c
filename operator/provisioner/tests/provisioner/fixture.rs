//! Runs a provisioner in a temporary directory, and captures its output.

use std::{
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
};

use ashlar_config::{connection_schema, provisioner_schema};
use ashlar_funcs::{FileError, FileKind, FunctionContext};
use ashlar_port::{ProvisionRequest, Provisioners};
use ashlar_provider::{Environment, LaunchOptions, Launcher, SandboxMode};
use ashlar_provisioner::{LocalExecPolicy, ProvisionerPolicy, ProvisionerRunner};
use ashlar_sources::EgressPolicy;
use ashlar_value::{Type, Value, convert, schema::Block};

pub(crate) struct Fixture {
    pub(crate) directory: tempfile::TempDir,
    pub(crate) runner: Arc<ProvisionerRunner>,
}

/// File access that is limited to the test's module directory.
struct ModuleFiles(PathBuf);

impl FunctionContext for ModuleFiles {
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        if path.starts_with('/') {
            return Err(FileError::Refused("outside the module".to_owned()));
        }
        std::fs::read(self.0.join(path)).map_err(|_| FileError::Absent)
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        let path = self.0.join(path);
        Ok(match (path.is_dir(), path.exists()) {
            (true, _) => FileKind::Directory,
            (_, true) => FileKind::Regular,
            _ => return Err(FileError::Absent),
        })
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        let entries = std::fs::read_dir(self.0.join(path)).map_err(|_| FileError::Absent)?;
        let named = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        Ok(named
            .map(|name| {
                let kind = self.file_kind(&format!("{path}/{name}")).unwrap();
                (name, kind)
            })
            .collect())
    }

    fn cwd(&self) -> Result<String, FileError> {
        Ok(self.0.display().to_string())
    }

    fn home(&self) -> Result<String, FileError> {
        Err(FileError::Absent)
    }

    fn timestamp(&self) -> Option<String> {
        None
    }

    fn plan_timestamp(&self) -> Option<String> {
        None
    }

    fn random(&self) -> Option<[u8; 16]> {
        Some([7; 16])
    }
}

/// A substitute for `ashlar launch` without a sandbox. It skips the flags, restores prefixed variables and runs the
/// program.
const LAUNCH: &str = r#"#!/bin/bash
while [ "$1" != -- ]; do shift; done
shift
while IFS= read -r -d '' entry; do
  name=${entry%%=*}
  case $name in ASHLAR_FOR_PROGRAM_*) export "${name#ASHLAR_FOR_PROGRAM_}=${entry#*=}"; unset "$name";; esac
done < /proc/self/environ
exec "$@"
"#;

impl Fixture {
    pub(crate) fn new() -> Self {
        Self::with(|_| {})
    }

    pub(crate) fn with(change: impl FnOnce(&mut ProvisionerPolicy)) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let launch = directory.path().join("launch");
        std::fs::write(&launch, LAUNCH).unwrap();
        std::fs::set_permissions(&launch, std::fs::Permissions::from_mode(0o755)).unwrap();
        std::fs::create_dir(directory.path().join("module")).unwrap();
        let module = directory.path().join("module");
        let options = LaunchOptions {
            launcher: Launcher {
                program: launch,
                arguments: Vec::new(),
            },
            fence: SandboxMode::Off,
            bounds: Default::default(),
            environment: Environment::Only(Vec::new()),
            working_folder: module.clone(),
            scratch: directory.path().join("scratch"),
            readable: Vec::new(),
            writable: Vec::new(),
            redact: Arc::new(|text| text.replace("hunter2", "***")),
            handshake: std::time::Duration::from_secs(1),
        };
        let mut policy = ProvisionerPolicy {
            programs: LocalExecPolicy::Allowed,
            reach: EgressPolicy::unrestricted(),
            agent: None,
        };
        change(&mut policy);
        let caps = Arc::new(ModuleFiles(module.clone()));
        Self {
            directory,
            runner: Arc::new(ProvisionerRunner::new(policy, options, module, caps)),
        }
    }

    pub(crate) fn module(&self) -> PathBuf {
        self.directory.path().join("module")
    }

    /// Runs a provisioner, and returns its output lines and its result.
    pub(crate) async fn run(
        &self,
        kind: &str,
        config: &[(&str, Value)],
        connection: &[(&str, Value)],
    ) -> (Vec<String>, Result<(), String>) {
        let output = Mutex::new(Vec::new());
        let hearer = |line: &str| output.lock().unwrap().push(line.to_owned());
        let config = block_value(provisioner_schema(kind).unwrap(), config);
        let connection = if connection.is_empty() {
            Value::null(connection_schema().ty())
        } else {
            block_value(connection_schema(), connection)
        };
        let request = ProvisionRequest {
            kind,
            config: &config,
            connection: &connection,
            is_secret: false,
            hearer: &hearer,
        };
        let diags = self.runner.provision(request).await;
        let result = match diags.into_iter().next() {
            None => Ok(()),
            Some(diag) => {
                assert_eq!(diag.summary, format!("{kind} provisioner error"));
                Err(diag.detail)
            }
        };
        (output.into_inner().unwrap(), result)
    }
}

/// Builds a value of the block's type, in which omitted arguments are null.
fn block_value(block: &Block, arguments: &[(&str, Value)]) -> Value {
    let attrs = block.attributes.keys().map(|name| {
        let argument = arguments.iter().find(|(key, _)| *key == &**name);
        let value = argument.map_or_else(|| Value::null(Type::Dynamic), |(_, value)| value.clone());
        (name.clone(), value)
    });
    let object = Value::object(attrs.collect::<Vec<_>>());
    convert(&object, &block.ty()).unwrap()
}

pub(crate) fn text(text: impl AsRef<str>) -> Value {
    Value::string(text.as_ref())
}

pub(crate) fn texts(items: &[&str]) -> Value {
    Value::tuple(items.iter().map(Value::string).collect())
}

pub(crate) async fn wait_for_file(path: &Path) {
    let wait = async {
        while !path.exists() {
            tokio::time::sleep(std::time::Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(std::time::Duration::from_secs(60), wait)
        .await
        .unwrap();
}
