//! The temporary directories of one test, and default plugin settings.

use std::{collections::BTreeMap, ffi::OsString, fs, path::PathBuf, sync::Arc, time::Duration};

use ashlar_addr::Provider as Address;
use ashlar_install::{Cache, Mirrors};
use ashlar_provider::{
    Binary, Environment, LaunchOptions, Launcher, PluginOptions, Plugins, SandboxMode, SchemaCache, Timeouts,
};
use tempfile::TempDir;

use super::unused_host::UnusedHost;

/// The first ABI of Landlock that has every feature of the sandbox.
pub(crate) const FULL_LANDLOCK: u32 = 6;

/// The Landlock ABI that a test machine declares, or 0 if it has no Landlock. It is not probed, so that a broken probe
/// cannot weaken the tests.
pub(crate) fn landlock_abi() -> u32 {
    std::env::var("ASHLAR_TEST_LANDLOCK").map_or(FULL_LANDLOCK, |abi| abi.parse().unwrap())
}

/// The strictest mode in which a program starts if it needs this ABI.
pub(crate) fn sandbox_mode(needed_abi: u32) -> SandboxMode {
    if landlock_abi() >= needed_abi {
        SandboxMode::Required
    } else {
        SandboxMode::BestEffort
    }
}

/// A temporary directory. Plugins run in its `world` subdirectory, and `s` contains their private directories.
pub(crate) struct TestDirectories(TempDir);

impl TestDirectories {
    pub(crate) fn new() -> Self {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("world")).unwrap();
        Self(root)
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// The writable working directory of plugins.
    pub(crate) fn work_dir(&self) -> PathBuf {
        self.path("world")
    }

    /// Returns the binary of the provider's newest version in `mirror`.
    pub(crate) fn binary(&self, mirror: PathBuf, provider: &Address) -> PathBuf {
        let mirrors = Mirrors {
            folders: vec![mirror],
            cache: Cache::new(self.path("cache"), Cache::DEFAULT_MAX_BYTES),
        };
        let package = mirrors.select(provider, &Default::default()).unwrap();
        mirrors.binary(provider, &package).unwrap()
    }

    /// Returns options for sandboxed processes with these variables.
    pub(crate) fn launch(&self, launcher: Launcher, variables: Vec<(OsString, OsString)>) -> LaunchOptions {
        LaunchOptions {
            launcher,
            fence: sandbox_mode(1),
            bounds: Default::default(),
            environment: Environment::Only(variables),
            working_folder: self.work_dir(),
            scratch: self.path("s"),
            readable: Vec::new(),
            writable: vec![self.work_dir()],
            redact: Arc::new(str::to_owned),
            handshake: Duration::from_secs(60),
        }
    }

    /// Counts the running processes by their private directories.
    pub(crate) fn running(&self) -> usize {
        fs::read_dir(self.path("s")).map_or(0, Iterator::count)
    }
}

/// Returns options with the default timeouts and no secret listener.
pub(crate) fn options(launch: LaunchOptions) -> PluginOptions {
    PluginOptions {
        launch,
        timeouts: Timeouts::default(),
        terraform_version: "1.15.5".to_owned(),
        secrets: Arc::new(|_, _| {}),
    }
}

pub(crate) fn plugins(
    binaries: BTreeMap<Address, Binary>,
    options: PluginOptions,
    schemas: Arc<SchemaCache>,
) -> Plugins {
    Plugins::new(
        binaries,
        options,
        schemas,
        Arc::new(UnusedHost),
        Arc::new(UnusedHost),
    )
}
