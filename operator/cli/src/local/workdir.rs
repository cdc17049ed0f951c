//! The directories and runner settings of a local command.

use std::{
    collections::BTreeMap,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::Context;
use ashlar_addr::Provider;
use ashlar_provider::{Launcher, REATTACH_VARIABLE, SandboxMode, SchemaCache, Sidecar};
use ashlar_provisioner::{LocalExecPolicy, ProvisionerPolicy};
use ashlar_runner::Settings;
use ashlar_sources::EgressPolicy;

use super::{cli_config, credentials::UserStates, installer, paths::cache_dir};
use crate::{args::RootArgs, ui::Printer};

/// The root module's directory, and the settings with which to run providers for it.
pub(crate) struct Workdir {
    pub(crate) path: PathBuf,
    pub(crate) settings: Settings,
    /// The directory of `settings.scratch`, which is removed on drop.
    _scratch: tempfile::TempDir,
}

impl Workdir {
    pub(crate) fn open(root: &RootArgs, printer: &Printer) -> anyhow::Result<Self> {
        let path = absolute(&root.dir)?;
        let scratch = create_temp_dir()?;
        Ok(Self {
            settings: settings(root, &path, scratch.path(), printer)?,
            path,
            _scratch: scratch,
        })
    }
}

pub(crate) fn absolute(dir: &Path) -> anyhow::Result<PathBuf> {
    std::path::absolute(dir).with_context(|| format!("Failed to resolve directory {}", dir.display()))
}

/// Creates a temporary directory that only the owner can access.
pub(crate) fn create_temp_dir() -> anyhow::Result<tempfile::TempDir> {
    let dir = tempfile::Builder::new()
        .prefix("ashlar-")
        .permissions(PermissionsExt::from_mode(0o700))
        .tempdir();
    dir.context("Failed to create a temporary directory (check TMPDIR)")
}

/// This executable's `launch` command.
pub(crate) fn launcher() -> anyhow::Result<Launcher> {
    Ok(Launcher {
        program: std::env::current_exe().context("Failed to locate the ashlar executable")?,
        arguments: vec!["launch".into()],
    })
}

/// The runner settings for local commands: providers run without a sandbox, in the user's environment.
pub(crate) fn settings(
    root: &RootArgs,
    dir: &Path,
    scratch: &Path,
    printer: &Printer,
) -> anyhow::Result<Settings> {
    let launcher = launcher()?;
    Ok(Settings {
        installer: installer::installer(root, dir, printer)?,
        scratch: scratch.to_owned(),
        writable: Vec::new(),
        launcher,
        fence: SandboxMode::Off,
        bounds: Default::default(),
        inherit_environment: true,
        provisioners: ProvisionerPolicy {
            programs: LocalExecPolicy::Allowed,
            reach: EgressPolicy::unrestricted(),
            agent: std::env::var_os("SSH_AUTH_SOCK").map(PathBuf::from),
        },
        states: Some(Arc::new(UserStates(cli_config::load(printer)?))),
        credentials: None,
        pinned_versions: Default::default(),
        allowed_providers: Default::default(),
        // Provider processes are not reused: each run starts and stops its own.
        warm: None,
        sidecars: Arc::new(reattached_providers()?),
        turns: Default::default(),
        evaluation: root.evaluation.settings(),
        schemas: Arc::new(SchemaCache::with_directory(cache_dir(dir).join("schemas"))),
    })
}

/// The running providers listed in `TF_REATTACH_PROVIDERS`.
fn reattached_providers() -> anyhow::Result<BTreeMap<Provider, Sidecar>> {
    let text = std::env::var(REATTACH_VARIABLE).unwrap_or_default();
    Sidecar::parse_reattach(&text).map_err(|reason| anyhow::anyhow!("Invalid {REATTACH_VARIABLE}: {reason}"))
}
