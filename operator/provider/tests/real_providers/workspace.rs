//! A test Workspace that starts its providers as child processes.

use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use ashlar_addr::Provider as Address;
use ashlar_port::{Provider, Providers};
use ashlar_provider::{
    LaunchOptions, PluginOptions, Plugins, ProcessLimits, SchemaCache, SecretListener, Timeouts,
};

use crate::{
    launcher, mirror,
    setup::{
        change::configure,
        directories::{self, TestDirectories},
    },
    until,
};

/// The directories of one test, and settings that it can change before it creates a run.
pub(crate) struct Workspace {
    pub(crate) directories: TestDirectories,
    pub(crate) schemas: Arc<SchemaCache>,
    pub(crate) variables: Vec<(OsString, OsString)>,
    pub(crate) timeouts: Timeouts,
    pub(crate) bounds: ProcessLimits,
    pub(crate) handshake: Duration,
    pub(crate) secrets: SecretListener,
}

impl Workspace {
    pub(crate) fn new() -> Self {
        let directories = TestDirectories::new();
        let work_dir = directories.work_dir().into_os_string();
        Self {
            directories,
            schemas: Arc::default(),
            variables: vec![("KILN_DIR".into(), work_dir)],
            timeouts: Timeouts::default(),
            bounds: ProcessLimits::default(),
            handshake: Duration::from_secs(60),
            secrets: Arc::new(|_, _| {}),
        }
    }

    pub(crate) fn work_dir(&self) -> PathBuf {
        self.directories.work_dir()
    }

    pub(crate) fn running(&self) -> usize {
        self.directories.running()
    }

    /// Creates a run with the newest mirrored version of each provider.
    pub(crate) fn plugins(&self, sources: &[&str]) -> Plugins {
        let binaries = sources.iter().map(|source| {
            let provider: Address = source.parse().unwrap();
            let binary = self.directories.binary(mirror(), &provider);
            (provider, binary)
        });
        self.with(binaries.collect())
    }

    pub(crate) fn with(&self, binaries: BTreeMap<Address, PathBuf>) -> Plugins {
        let launch = LaunchOptions {
            handshake: self.handshake,
            bounds: self.bounds,
            ..self.directories.launch(launcher(), self.variables.clone())
        };
        let options = PluginOptions {
            timeouts: self.timeouts,
            secrets: self.secrets.clone(),
            ..directories::options(launch)
        };
        let binaries = binaries
            .into_iter()
            .map(|(provider, path)| (provider, path.into()));
        directories::plugins(binaries.collect(), options, self.schemas.clone())
    }

    /// Asserts that starting a shell script as a provider fails with the expected text.
    pub(crate) async fn assert_start_fails(&self, script: &str, expected: &str) {
        let path = self.work_dir().join("terraform-provider-fake");
        write_program(&path, script);
        let plugins = self.with(BTreeMap::from([(fake(), path)]));
        let error = match plugins.start(&fake()).await {
            Err(diags) => diags.to_string(),
            Ok(_) => panic!("the script was accepted as a provider"),
        };
        assert!(
            error.contains("forge.test/studio/fake") && error.contains(expected),
            "{error}"
        );
        until(|| self.running() == 0).await;
    }
}

/// The provider address for scripts.
pub(crate) fn fake() -> Address {
    "forge.test/studio/fake".parse().unwrap()
}

/// Writes an executable shell script.
pub(crate) fn write_program(path: &Path, script: &str) {
    fs::write(path, format!("#!/bin/sh\n{script}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// Starts a provider with its default configuration.
pub(crate) async fn configured(plugins: &Plugins, source: &str) -> Arc<dyn Provider> {
    let provider = plugins
        .start(&source.parse().unwrap())
        .await
        .unwrap_or_else(|diags| panic!("{diags}"));
    configure(&*provider).await;
    provider
}
