//! Runs commands with only the built-in provider.
#![allow(clippy::unwrap_used, reason = "a failed setup should fail the test")]

mod context;
mod memory;
mod opentofu;
mod unsaved_apply;

use std::path::Path;

use ashlar_install::{Cache, Installer};
use ashlar_provider::{Launcher, SandboxMode};
use ashlar_provisioner::{LocalExecPolicy, ProvisionerPolicy};
use ashlar_runner::Settings;
use ashlar_sources::EgressPolicy;

fn settings(scratch: &Path) -> Settings {
    Settings {
        installer: Installer::from_mirror_dirs(Vec::new(), Cache::new(scratch.join("cache"), 1 << 30)),
        scratch: scratch.to_owned(),
        writable: Vec::new(),
        launcher: Launcher {
            program: "/nowhere".into(),
            arguments: Vec::new(),
        },
        fence: SandboxMode::Off,
        bounds: Default::default(),
        inherit_environment: false,
        provisioners: ProvisionerPolicy {
            programs: LocalExecPolicy::Refused("Tests run no local programs."),
            reach: EgressPolicy::restricted(Vec::new()),
            agent: None,
        },
        states: None,
        credentials: None,
        pinned_versions: Default::default(),
        allowed_providers: Default::default(),
        warm: None,
        sidecars: Default::default(),
        turns: Default::default(),
        evaluation: Default::default(),
        schemas: Default::default(),
    }
}
