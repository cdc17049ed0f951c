//! Runs commands with only the built-in provider.
#![allow(clippy::unwrap_used, reason = "a failed setup should fail the test")]

mod context;
mod opentofu;

use std::path::Path;

use ashlar_install::{Cache, Installer};
use ashlar_provider::{Fence, Launcher};
use ashlar_provisioner::{LocalPrograms, Rules};
use ashlar_runner::Settings;
use ashlar_sources::Reach;

fn settings(scratch: &Path) -> Settings {
    Settings {
        installer: Installer::of_folders(Vec::new(), Cache::new(scratch.join("cache"), 1 << 30)),
        scratch: scratch.to_owned(),
        writable: Vec::new(),
        launcher: Launcher {
            program: "/nowhere".into(),
            arguments: Vec::new(),
        },
        fence: Fence::Off,
        bounds: Default::default(),
        inherit_environment: false,
        provisioners: Rules {
            programs: LocalPrograms::Refused("Tests run no local programs."),
            reach: Reach::guarded(Vec::new()),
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
